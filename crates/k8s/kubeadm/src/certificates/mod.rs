//! The certificates of a control plane node, with their subjects and CAs
//! (`phases/certs/certlist.go`).
//!
//! [`generate`] generates missing ones, [`disk`] reads and writes them, [`shared`] completes those
//! of a joining control plane node, [`expiration`] reports their expiry and [`renew`] renews them.
//! Left out: CSRs for an external CA, and curves other than P-256.

pub(crate) mod disk;
pub(crate) mod expiration;
pub(crate) mod generate;
pub(crate) mod renew;
pub(crate) mod shared;

use pki::extension::{CLIENT_AUTH, SERVER_AUTH};

use crate::config::{Config, string_list};

/// The set of SANs that a certificate gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SanSet {
    None,
    ApiServer,
    Etcd,
    EtcdPeer,
}

/// A certificate of a control plane.
#[derive(Debug)]
pub(crate) struct Spec {
    pub(crate) name: &'static str,
    /// Its description in messages.
    pub(crate) long_name: &'static str,
    /// Its path in the certificate directory, without an extension.
    pub(crate) file: &'static str,
    /// The name of the authority that signs it; none for an authority.
    pub(crate) authority: Option<&'static str>,
    /// Empty for the node's name.
    common_name: &'static str,
    organization: &'static str,
    usages: &'static [&'static [u8]],
    names: SanSet,
}

const fn authority_spec(
    name: &'static str,
    long_name: &'static str,
    file: &'static str,
    common_name: &'static str,
) -> Spec {
    let organization = "";
    let names = SanSet::None;
    Spec { name, long_name, file, authority: None, common_name, organization, usages: &[], names }
}

const SERVER_AND_CLIENT: &[&[u8]] = &[SERVER_AUTH, CLIENT_AUTH];
/// The group with full access, to which kubeadm's admin belongs.
pub(crate) const ADMINS: &str = "kubeadm:cluster-admins";

/// In the order in which `kubeadm init` makes them.
pub(crate) static ALL: [Spec; 10] = [
    authority_spec(
        "ca",
        "self-signed Kubernetes CA to provision identities for other Kubernetes components",
        "ca",
        "kubernetes",
    ),
    Spec {
        name: "apiserver",
        long_name: "certificate for serving the Kubernetes API",
        file: "apiserver",
        authority: Some("ca"),
        common_name: "kube-apiserver",
        organization: "",
        usages: &[SERVER_AUTH],
        names: SanSet::ApiServer,
    },
    Spec {
        name: "apiserver-kubelet-client",
        long_name: "certificate for the API server to connect to kubelet",
        file: "apiserver-kubelet-client",
        authority: Some("ca"),
        common_name: "kube-apiserver-kubelet-client",
        organization: "",
        usages: &[CLIENT_AUTH],
        names: SanSet::None,
    },
    authority_spec(
        "front-proxy-ca",
        "self-signed CA to provision identities for front proxy",
        "front-proxy-ca",
        "front-proxy-ca",
    ),
    Spec {
        name: "front-proxy-client",
        long_name: "certificate for the front proxy client",
        file: "front-proxy-client",
        authority: Some("front-proxy-ca"),
        common_name: "front-proxy-client",
        organization: "",
        usages: &[CLIENT_AUTH],
        names: SanSet::None,
    },
    authority_spec(
        "etcd-ca",
        "self-signed CA to provision identities for etcd",
        "etcd/ca",
        "etcd-ca",
    ),
    Spec {
        name: "etcd-server",
        long_name: "certificate for serving etcd",
        file: "etcd/server",
        authority: Some("etcd-ca"),
        common_name: "",
        organization: "",
        usages: SERVER_AND_CLIENT,
        names: SanSet::Etcd,
    },
    Spec {
        name: "etcd-peer",
        long_name: "certificate for etcd nodes to communicate with each other",
        file: "etcd/peer",
        authority: Some("etcd-ca"),
        common_name: "",
        organization: "",
        usages: SERVER_AND_CLIENT,
        names: SanSet::EtcdPeer,
    },
    Spec {
        name: "etcd-healthcheck-client",
        long_name: "certificate for liveness probes to healthcheck etcd",
        file: "etcd/healthcheck-client",
        authority: Some("etcd-ca"),
        common_name: "kube-etcd-healthcheck-client",
        organization: "",
        usages: &[CLIENT_AUTH],
        names: SanSet::None,
    },
    Spec {
        name: "apiserver-etcd-client",
        long_name: "certificate the apiserver uses to access etcd",
        file: "apiserver-etcd-client",
        authority: Some("etcd-ca"),
        common_name: "kube-apiserver-etcd-client",
        organization: "",
        usages: &[CLIENT_AUTH],
        names: SanSet::None,
    },
];

/// # Panics
/// If the name is unknown.
pub(crate) fn find_spec(name: &str) -> &'static Spec {
    ALL.iter().find(|spec| spec.name == name).expect("a certificate's name")
}

/// Names of hosts, sorted, and addresses in their order; each once.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct AltNames {
    pub(crate) names: Vec<String>,
    pub(crate) addresses: Vec<String>,
}

impl AltNames {
    fn add(&mut self, host: &str) {
        let list = match host.parse::<core::net::IpAddr>() {
            Ok(_) => &mut self.addresses,
            Err(_) => &mut self.names,
        };
        if !list.iter().any(|known| known == host) {
            list.push(host.into());
        }
        self.names.sort();
    }

    pub(crate) fn all(&self) -> Vec<String> {
        self.names.iter().chain(&self.addresses).cloned().collect()
    }
}

impl Spec {
    pub(crate) fn is_authority(&self) -> bool {
        self.authority.is_none()
    }

    /// Whether kubeadm manages it. An external etcd comes with its own certificates.
    pub(crate) fn is_managed(&self, config: &Config) -> bool {
        config.external_etcd().is_none() || self.authority.unwrap_or(self.name) != "etcd-ca"
    }

    /// The subject's common name.
    fn common_name(&self, config: &Config) -> String {
        if self.common_name.is_empty() { config.node_name() } else { self.common_name.into() }
    }

    /// The subject alternative names.
    pub(crate) fn alt_names(&self, config: &Config) -> AltNames {
        let mut hosts = AltNames::default();
        let node = config.node_name();
        let address = config.advertise_address();
        let mut add = |all: &[String]| all.iter().for_each(|host| hosts.add(host));
        let own: &[String] = &match self.names {
            SanSet::None => Vec::new(),
            SanSet::ApiServer => {
                let domain =
                    format!("kubernetes.default.svc.{}", config.networking_field("dnsDomain"));
                let names = ["kubernetes", "kubernetes.default", "kubernetes.default.svc", &domain];
                add(&names.map(String::from));
                add(&[node, config.service_address(1), address]);
                let endpoint = config.control_plane_url();
                let endpoint = endpoint.trim_start_matches("https://");
                add(&[endpoint.rsplit_once(':').map_or(endpoint, |(host, _)| host).into()]);
                string_list(&config.cluster["apiServer"]["certSANs"])
            }
            SanSet::Etcd | SanSet::EtcdPeer => {
                add(&[node, "localhost".into(), address, "127.0.0.1".into(), "::1".into()]);
                let field =
                    if self.names == SanSet::Etcd { "serverCertSANs" } else { "peerCertSANs" };
                string_list(&config.cluster["etcd"]["local"][field])
            }
        };
        add(own);
        hosts
    }
}

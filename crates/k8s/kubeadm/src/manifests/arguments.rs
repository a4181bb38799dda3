//! The command lines of the control plane components. kubeadm's own flags are sorted; `extraArgs`
//! replace flags of the same name and come last.

use apimachinery::Value;

use crate::certificates::generate;
use crate::config::{self, Argument, Config};
use crate::context::{Context, KUBERNETES_DIR};
use crate::etcd::peer_url;

use super::{API_SERVER, CONTROLLER_MANAGER, SCHEDULER};

/// A component's section of the configuration.
pub(super) fn component_config<'c>(config: &'c Config, name: &str) -> &'c Value {
    match name {
        API_SERVER => &config.cluster["apiServer"],
        CONTROLLER_MANAGER => &config.cluster["controllerManager"],
        SCHEDULER => &config.cluster["scheduler"],
        _ => &config.cluster["etcd"]["local"],
    }
}

/// A component's `extraArgs`.
pub(super) fn extra_args(config: &Config, name: &str) -> Vec<Argument> {
    config::parse_extra_args(&component_config(config, name)["extraArgs"])
}

/// Where etcd's clients reach this member.
pub(super) fn client_url(config: &Config) -> String {
    format!("https://{}:2379", config.advertise_address())
}

/// A program's name and all its flags.
pub(super) fn command_line(context: &Context, config: &Config, name: &str) -> Vec<String> {
    let mut base: Vec<Argument> = match name {
        API_SERVER => api_server_args(config),
        CONTROLLER_MANAGER => controller_manager_args(context, config),
        SCHEDULER => kubeconfig_args("scheduler.conf"),
        _ => etcd_args(config),
    };
    base.sort();
    let own = extra_args(config, name);
    base.retain(|(name, _)| !own.iter().any(|(other, _)| other == name));
    let all = base.into_iter().chain(own).map(|(name, value)| format!("--{name}={value}"));
    std::iter::once(name.to_string()).chain(all).collect()
}

fn from_pairs<const N: usize>(arguments: [(&str, &str); N]) -> Vec<Argument> {
    arguments.map(|(name, value)| (name.into(), value.into())).into()
}

fn kubeconfig_args(file: &str) -> Vec<Argument> {
    let path = &format!("{KUBERNETES_DIR}/{file}");
    from_pairs([
        ("authentication-kubeconfig", path),
        ("authorization-kubeconfig", path),
        ("bind-address", "127.0.0.1"),
        ("kubeconfig", path),
        ("leader-elect", "true"),
    ])
}

/// Flags whose values are files in the certificate directory.
fn certificate_args<const N: usize>(config: &Config, files: [(&str, &str); N]) -> Vec<Argument> {
    let dir = config.certificates_dir();
    files.map(|(name, file)| (name.into(), format!("{dir}/{file}"))).into()
}

fn api_server_args(config: &Config) -> Vec<Argument> {
    let domain = config.networking_field("dnsDomain");
    let mut all = from_pairs([
        ("advertise-address", &config.advertise_address()),
        ("allow-privileged", "true"),
        ("authorization-mode", "Node,RBAC"),
        ("enable-admission-plugins", "NodeRestriction"),
        ("enable-bootstrap-token-auth", "true"),
        ("etcd-servers", "https://127.0.0.1:2379"),
        ("kubelet-preferred-address-types", "InternalIP,ExternalIP,Hostname"),
        ("requestheader-allowed-names", "front-proxy-client"),
        ("requestheader-extra-headers-prefix", "X-Remote-Extra-"),
        ("requestheader-group-headers", "X-Remote-Group"),
        ("requestheader-username-headers", "X-Remote-User"),
        ("secure-port", &config.port().to_string()),
        ("service-account-issuer", &format!("https://kubernetes.default.svc.{domain}")),
        ("service-cluster-ip-range", &config.networking_field("serviceSubnet")),
    ]);
    all.extend(certificate_args(
        config,
        [
            ("client-ca-file", "ca.crt"),
            ("etcd-cafile", "etcd/ca.crt"),
            ("etcd-certfile", "apiserver-etcd-client.crt"),
            ("etcd-keyfile", "apiserver-etcd-client.key"),
            ("kubelet-client-certificate", "apiserver-kubelet-client.crt"),
            ("kubelet-client-key", "apiserver-kubelet-client.key"),
            ("proxy-client-cert-file", "front-proxy-client.crt"),
            ("proxy-client-key-file", "front-proxy-client.key"),
            ("requestheader-client-ca-file", "front-proxy-ca.crt"),
            ("service-account-key-file", "sa.pub"),
            ("service-account-signing-key-file", "sa.key"),
            ("tls-cert-file", "apiserver.crt"),
            ("tls-private-key-file", "apiserver.key"),
        ],
    ));
    if let Some(external) = config.external_etcd() {
        all.retain(|(name, _)| !name.starts_with("etcd-"));
        all.push(("etcd-servers".into(), config::string_list(&external["endpoints"]).join(",")));
        for field in config::EXTERNAL_FILES {
            let flag = format!("etcd-{}", field.to_lowercase());
            all.extend(external[field].as_str().map(|path| (flag, path.into())));
        }
    }
    if super::find_argument(&extra_args(config, API_SERVER), "authorization-config").is_some() {
        all.retain(|(name, _)| name != "authorization-mode");
    }
    all
}

fn controller_manager_args(context: &Context, config: &Config) -> Vec<Argument> {
    let mut all = kubeconfig_args("controller-manager.conf");
    all.extend(certificate_args(
        config,
        [
            ("client-ca-file", "ca.crt"),
            ("cluster-signing-cert-file", "ca.crt"),
            ("cluster-signing-key-file", "ca.key"),
            ("requestheader-client-ca-file", "front-proxy-ca.crt"),
            ("root-ca-file", "ca.crt"),
            ("service-account-private-key-file", "sa.key"),
        ],
    ));
    // With an external CA there is no key to sign with.
    if matches!(generate::is_external_ca(context, config), Ok(true)) {
        let signing = all.iter_mut().filter(|(name, _)| name.starts_with("cluster-signing-"));
        signing.for_each(|(_, value)| value.clear());
    }
    all.extend(from_pairs([
        ("cluster-name", &config.cluster_name()),
        ("controllers", "*,bootstrapsigner,tokencleaner"),
        ("use-service-account-credentials", "true"),
    ]));
    let pods = config.networking_field("podSubnet");
    if !pods.is_empty() {
        all.extend(from_pairs([
            ("allocate-node-cidrs", "true"),
            ("cluster-cidr", &pods),
            ("service-cluster-ip-range", &config.networking_field("serviceSubnet")),
        ]));
    }
    all
}

fn etcd_args(config: &Config) -> Vec<Argument> {
    let node = config.node_name();
    let client = client_url(config);
    let peer = peer_url(config);
    let of_member = |(name, url): &(String, String)| format!("{name}={url}");
    let initial: Vec<String> = config.initial_cluster.iter().map(of_member).collect();
    let initial = if initial.is_empty() { format!("{node}={peer}") } else { initial.join(",") };
    let mut all = from_pairs([
        ("advertise-client-urls", &client),
        ("client-cert-auth", "true"),
        ("data-dir", &config.etcd_data_dir()),
        ("feature-gates", "InitialCorruptCheck=true"),
        ("initial-advertise-peer-urls", &peer),
        ("initial-cluster", &initial),
        ("listen-client-urls", &format!("https://127.0.0.1:2379,{client}")),
        ("listen-metrics-urls", "http://127.0.0.1:2381"),
        ("listen-peer-urls", &peer),
        ("name", &node),
        ("peer-client-cert-auth", "true"),
        ("snapshot-count", "10000"),
        ("watch-progress-notify-interval", "5s"),
    ]);
    if !config.initial_cluster.is_empty() {
        all.extend(from_pairs([("initial-cluster-state", "existing")]));
    }
    all.extend(certificate_args(
        config,
        [
            ("cert-file", "etcd/server.crt"),
            ("key-file", "etcd/server.key"),
            ("peer-cert-file", "etcd/peer.crt"),
            ("peer-key-file", "etcd/peer.key"),
            ("peer-trusted-ca-file", "etcd/ca.crt"),
            ("trusted-ca-file", "etcd/ca.crt"),
        ],
    ));
    all
}

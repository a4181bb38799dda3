//! The phases of `kubeadm init`, in their order.

use super::{Init, cluster, local, preflight};
use crate::workflow::{Phase, leaf_phase};

/// The flags of the whole command.
pub(crate) const FLAGS: &[&str] = &[
    "apiserver-advertise-address",
    "apiserver-bind-port",
    "apiserver-cert-extra-sans",
    "cert-dir",
    "certificate-key",
    "config",
    "control-plane-endpoint",
    "cri-socket",
    "dry-run",
    "feature-gates",
    "ignore-preflight-errors",
    "image-repository",
    "kubernetes-version",
    "node-name",
    "patches",
    "pod-network-cidr",
    "service-cidr",
    "service-dns-domain",
    "skip-certificate-key-print",
    "skip-phases",
    "skip-token-print",
    "token",
    "token-ttl",
    "upload-certs",
];

const CERTIFICATE: &[&str] = &["cert-dir", "config", "dry-run", "kubernetes-version"];
const ALL_CERTIFICATES: &[&str] = &[
    "apiserver-advertise-address",
    "apiserver-cert-extra-sans",
    "cert-dir",
    "config",
    "control-plane-endpoint",
    "dry-run",
    "kubernetes-version",
    "service-cidr",
    "service-dns-domain",
];
const KUBECONFIG: &[&str] = &[
    "apiserver-advertise-address",
    "apiserver-bind-port",
    "cert-dir",
    "config",
    "control-plane-endpoint",
    "dry-run",
    "kubeconfig-dir",
    "kubernetes-version",
];
const KUBECONFIG_OF_NODE: &[&str] = &[
    "apiserver-advertise-address",
    "apiserver-bind-port",
    "cert-dir",
    "config",
    "control-plane-endpoint",
    "dry-run",
    "kubeconfig-dir",
    "kubernetes-version",
    "node-name",
];
const ETCD: &[&str] = &["cert-dir", "config", "dry-run", "image-repository", "patches"];
const MANIFEST: &[&str] =
    &["cert-dir", "config", "dry-run", "image-repository", "kubernetes-version", "patches"];
const API_SERVER: &[&str] = &[
    "apiserver-advertise-address",
    "apiserver-bind-port",
    "cert-dir",
    "config",
    "control-plane-endpoint",
    "dry-run",
    "feature-gates",
    "image-repository",
    "kubernetes-version",
    "patches",
    "service-cidr",
];
const CONTROLLER_MANAGER: &[&str] = &[
    "cert-dir",
    "config",
    "dry-run",
    "image-repository",
    "kubernetes-version",
    "patches",
    "pod-network-cidr",
];
const ALL_MANIFESTS: &[&str] = &[
    "apiserver-advertise-address",
    "apiserver-bind-port",
    "cert-dir",
    "config",
    "control-plane-endpoint",
    "dry-run",
    "feature-gates",
    "image-repository",
    "kubernetes-version",
    "patches",
    "pod-network-cidr",
    "service-cidr",
];
const UPLOAD: &[&str] = &["config", "cri-socket", "dry-run", "kubeconfig"];
const COREDNS: &[&str] = &[
    "config",
    "dry-run",
    "feature-gates",
    "image-repository",
    "kubeconfig",
    "kubernetes-version",
    "patches",
    "print-manifest",
    "service-cidr",
    "service-dns-domain",
];
const KUBE_PROXY: &[&str] = &[
    "apiserver-advertise-address",
    "apiserver-bind-port",
    "config",
    "control-plane-endpoint",
    "dry-run",
    "image-repository",
    "kubeconfig",
    "kubernetes-version",
    "pod-network-cidr",
    "print-manifest",
];
const ADDONS: &[&str] = &[
    "apiserver-advertise-address",
    "apiserver-bind-port",
    "config",
    "control-plane-endpoint",
    "dry-run",
    "feature-gates",
    "image-repository",
    "kubeconfig",
    "kubernetes-version",
    "patches",
    "pod-network-cidr",
    "service-cidr",
    "service-dns-domain",
];

pub(crate) static PHASES: &[Phase<Init>] = &[
    leaf_phase(
        "preflight",
        "Run pre-flight checks",
        &["config", "cri-socket", "dry-run", "ignore-preflight-errors", "image-repository"],
        |init| Box::pin(preflight::run(init)),
    ),
    Phase {
        name: "certs",
        short: "Certificate generation",
        flags: ALL_CERTIFICATES,
        run: Some(|init| Box::pin(local::announce_certificates_dir(init))),
        all_description: "Generate all certificates",
        subphases: CERTIFICATES,
    },
    Phase {
        name: "kubeconfig",
        short: "Generate all kubeconfig files necessary to establish the control plane and the \
                admin kubeconfig file",
        flags: KUBECONFIG_OF_NODE,
        run: Some(|init| Box::pin(local::announce_kubeconfig_dir(init))),
        all_description: "Generate all kubeconfig files",
        subphases: KUBECONFIGS,
    },
    Phase {
        name: "etcd",
        short: "Generate static Pod manifest file for local etcd",
        flags: &[],
        run: None,
        all_description: "",
        subphases: &[leaf_phase(
            "local",
            "Generate the static Pod manifest file for a local, single-node local etcd instance",
            ETCD,
            |init| Box::pin(local::write_etcd_manifest(init)),
        )],
    },
    Phase {
        name: "control-plane",
        short: "Generate all static Pod manifest files necessary to establish the control plane",
        flags: ALL_MANIFESTS,
        run: Some(|init| Box::pin(local::announce_manifest_dir(init))),
        all_description: "Generate all static Pod manifest files",
        subphases: MANIFESTS,
    },
    leaf_phase(
        "kubelet-start",
        "Write kubelet settings and (re)start the kubelet",
        &["config", "cri-socket", "dry-run", "image-repository", "node-name", "patches"],
        |init| Box::pin(local::start_kubelet(init)),
    ),
    leaf_phase(
        "wait-control-plane",
        "Wait for the control plane to start",
        &["config", "dry-run"],
        |init| Box::pin(cluster::wait_for_control_plane(init)),
    ),
    Phase {
        name: "upload-config",
        short: "Upload the kubeadm and kubelet configuration to a ConfigMap",
        flags: UPLOAD,
        run: None,
        all_description: "Upload all configuration to a config map",
        subphases: &[
            leaf_phase(
                "kubeadm",
                "Upload the kubeadm ClusterConfiguration to a ConfigMap",
                UPLOAD,
                |init| Box::pin(cluster::upload_kubeadm_config(init)),
            ),
            leaf_phase(
                "kubelet",
                "Upload the kubelet component config to a ConfigMap",
                UPLOAD,
                |init| Box::pin(cluster::upload_kubelet_config(init)),
            ),
        ],
    },
    leaf_phase(
        "upload-certs",
        "Upload certificates to kubeadm-certs",
        &[
            "certificate-key",
            "config",
            "dry-run",
            "kubeconfig",
            "skip-certificate-key-print",
            "upload-certs",
        ],
        |init| Box::pin(cluster::upload_certificates(init)),
    ),
    leaf_phase(
        "mark-control-plane",
        "Mark a node as a control-plane",
        &["config", "dry-run", "node-name"],
        |init| Box::pin(cluster::run_mark_control_plane(init)),
    ),
    leaf_phase(
        "bootstrap-token",
        "Generates bootstrap tokens used to join a node to a cluster",
        &["config", "dry-run", "kubeconfig", "skip-token-print"],
        |init| Box::pin(cluster::create_bootstrap_tokens(init)),
    ),
    Phase {
        name: "kubelet-finalize",
        short: "Updates settings relevant to the kubelet after TLS bootstrap",
        flags: &["cert-dir", "config", "dry-run"],
        run: None,
        all_description: "Run all kubelet-finalize phases",
        subphases: &[leaf_phase(
            "enable-client-cert-rotation",
            "Enable kubelet client certificate rotation",
            &["cert-dir", "config", "dry-run"],
            |init| Box::pin(local::enable_cert_rotation(init)),
        )],
    },
    Phase {
        name: "addon",
        short: "Install required addons for passing conformance tests",
        flags: ADDONS,
        run: None,
        all_description: "Install all the addons",
        subphases: &[
            leaf_phase(
                "coredns",
                "Install the CoreDNS addon to a Kubernetes cluster",
                COREDNS,
                |init| Box::pin(cluster::install_coredns(init)),
            ),
            leaf_phase(
                "kube-proxy",
                "Install the kube-proxy addon to a Kubernetes cluster",
                KUBE_PROXY,
                |init| Box::pin(cluster::install_kube_proxy(init)),
            ),
        ],
    },
    leaf_phase(
        "show-join-command",
        "Show the join command for control-plane and worker node",
        &[],
        |init| Box::pin(cluster::show_join_command(init)),
    ),
];

const CERTIFICATES: &[Phase<Init>] = &[
    leaf_phase(
        "ca",
        "Generate the self-signed Kubernetes CA to provision identities for other Kubernetes \
         components",
        CERTIFICATE,
        |init| Box::pin(local::generate_certificate(init, "ca")),
    ),
    leaf_phase(
        "apiserver",
        "Generate the certificate for serving the Kubernetes API",
        ALL_CERTIFICATES,
        |init| Box::pin(local::generate_certificate(init, "apiserver")),
    ),
    leaf_phase(
        "apiserver-kubelet-client",
        "Generate the certificate for the API server to connect to kubelet",
        CERTIFICATE,
        |init| Box::pin(local::generate_certificate(init, "apiserver-kubelet-client")),
    ),
    leaf_phase(
        "front-proxy-ca",
        "Generate the self-signed CA to provision identities for front proxy",
        CERTIFICATE,
        |init| Box::pin(local::generate_certificate(init, "front-proxy-ca")),
    ),
    leaf_phase(
        "front-proxy-client",
        "Generate the certificate for the front proxy client",
        CERTIFICATE,
        |init| Box::pin(local::generate_certificate(init, "front-proxy-client")),
    ),
    leaf_phase(
        "etcd-ca",
        "Generate the self-signed CA to provision identities for etcd",
        CERTIFICATE,
        |init| Box::pin(local::generate_certificate(init, "etcd-ca")),
    ),
    leaf_phase("etcd-server", "Generate the certificate for serving etcd", CERTIFICATE, |init| {
        Box::pin(local::generate_certificate(init, "etcd-server"))
    }),
    leaf_phase(
        "etcd-peer",
        "Generate the certificate for etcd nodes to communicate with each other",
        CERTIFICATE,
        |init| Box::pin(local::generate_certificate(init, "etcd-peer")),
    ),
    leaf_phase(
        "etcd-healthcheck-client",
        "Generate the certificate for liveness probes to healthcheck etcd",
        CERTIFICATE,
        |init| Box::pin(local::generate_certificate(init, "etcd-healthcheck-client")),
    ),
    leaf_phase(
        "apiserver-etcd-client",
        "Generate the certificate the apiserver uses to access etcd",
        CERTIFICATE,
        |init| Box::pin(local::generate_certificate(init, "apiserver-etcd-client")),
    ),
    leaf_phase(
        "sa",
        "Generate a private key for signing service account tokens along with its public key",
        CERTIFICATE,
        |init| Box::pin(local::generate_service_account_key(init)),
    ),
];

const KUBECONFIGS: &[Phase<Init>] = &[
    leaf_phase(
        "admin",
        "Generate a kubeconfig file for the admin to use and for kubeadm itself",
        KUBECONFIG,
        |init| Box::pin(local::write_kubeconfig(init, "admin.conf")),
    ),
    leaf_phase(
        "super-admin",
        "Generate a kubeconfig file for the super-admin",
        KUBECONFIG,
        |init| Box::pin(local::write_kubeconfig(init, "super-admin.conf")),
    ),
    leaf_phase(
        "kubelet",
        "Generate a kubeconfig file for the kubelet to use *only* for cluster bootstrapping \
         purposes",
        KUBECONFIG_OF_NODE,
        |init| Box::pin(local::write_kubeconfig(init, "kubelet.conf")),
    ),
    leaf_phase(
        "controller-manager",
        "Generate a kubeconfig file for the controller manager to use",
        KUBECONFIG,
        |init| Box::pin(local::write_kubeconfig(init, "controller-manager.conf")),
    ),
    leaf_phase(
        "scheduler",
        "Generate a kubeconfig file for the scheduler to use",
        KUBECONFIG,
        |init| Box::pin(local::write_kubeconfig(init, "scheduler.conf")),
    ),
];

const MANIFESTS: &[Phase<Init>] = &[
    leaf_phase(
        "apiserver",
        "Generates the kube-apiserver static Pod manifest",
        API_SERVER,
        |init| Box::pin(local::write_manifest(init, "kube-apiserver")),
    ),
    leaf_phase(
        "controller-manager",
        "Generates the kube-controller-manager static Pod manifest",
        CONTROLLER_MANAGER,
        |init| Box::pin(local::write_manifest(init, "kube-controller-manager")),
    ),
    leaf_phase("scheduler", "Generates the kube-scheduler static Pod manifest", MANIFEST, |init| {
        Box::pin(local::write_manifest(init, "kube-scheduler"))
    }),
];

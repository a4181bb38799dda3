//! The phases of `kubeadm join`, in their order.

use super::{Join, control_plane, node};
use crate::workflow::{Phase, leaf_phase};

/// The flags of the whole command.
pub(crate) const FLAGS: &[&str] = &[
    "apiserver-advertise-address",
    "apiserver-bind-port",
    "certificate-key",
    "config",
    "control-plane",
    "cri-socket",
    "discovery-file",
    "discovery-token",
    "discovery-token-ca-cert-hash",
    "discovery-token-unsafe-skip-ca-verification",
    "dry-run",
    "ignore-preflight-errors",
    "node-name",
    "patches",
    "skip-phases",
    "tls-bootstrap-token",
    "token",
];
const PREFLIGHT: &[&str] = &[
    "apiserver-advertise-address",
    "apiserver-bind-port",
    "certificate-key",
    "config",
    "control-plane",
    "cri-socket",
    "discovery-file",
    "discovery-token",
    "discovery-token-ca-cert-hash",
    "discovery-token-unsafe-skip-ca-verification",
    "dry-run",
    "ignore-preflight-errors",
    "node-name",
    "tls-bootstrap-token",
    "token",
];
const PREPARE: &[&str] = &[
    "apiserver-advertise-address",
    "apiserver-bind-port",
    "certificate-key",
    "config",
    "control-plane",
    "discovery-file",
    "discovery-token",
    "discovery-token-ca-cert-hash",
    "discovery-token-unsafe-skip-ca-verification",
    "dry-run",
    "node-name",
    "patches",
    "tls-bootstrap-token",
    "token",
];
const WITH_KEY: &[&str] = &[
    "certificate-key",
    "config",
    "control-plane",
    "discovery-file",
    "discovery-token",
    "discovery-token-ca-cert-hash",
    "discovery-token-unsafe-skip-ca-verification",
    "dry-run",
    "tls-bootstrap-token",
    "token",
];
const CERTIFICATES: &[&str] = &[
    "apiserver-advertise-address",
    "config",
    "control-plane",
    "discovery-file",
    "discovery-token",
    "discovery-token-ca-cert-hash",
    "discovery-token-unsafe-skip-ca-verification",
    "dry-run",
    "node-name",
    "tls-bootstrap-token",
    "token",
];
const KUBELET: &[&str] = &[
    "config",
    "cri-socket",
    "discovery-file",
    "discovery-token",
    "discovery-token-ca-cert-hash",
    "discovery-token-unsafe-skip-ca-verification",
    "dry-run",
    "node-name",
    "patches",
    "tls-bootstrap-token",
    "token",
];
const JOINED: &[&str] =
    &["apiserver-advertise-address", "config", "control-plane", "dry-run", "node-name", "patches"];

pub(crate) static PHASES: &[Phase<Join>] = &[
    leaf_phase("preflight", "Run join pre-flight checks", PREFLIGHT, |join| {
        Box::pin(node::preflight(join))
    }),
    Phase {
        name: "control-plane-prepare",
        short: "Prepare the machine for serving a control plane",
        flags: PREPARE,
        run: None,
        all_description: "Prepare the machine for serving a control plane",
        subphases: &[
            leaf_phase(
                "download-certs",
                "Download certificates shared among control-plane nodes from the kubeadm-certs \
                 Secret",
                WITH_KEY,
                |join| Box::pin(control_plane::download_certificates(join)),
            ),
            leaf_phase(
                "certs",
                "Generate the certificates for the new control plane components",
                CERTIFICATES,
                |join| Box::pin(control_plane::generate_certificates(join)),
            ),
            leaf_phase(
                "kubeconfig",
                "Generate the kubeconfig for the new control plane components",
                WITH_KEY,
                |join| Box::pin(control_plane::write_kubeconfigs(join)),
            ),
            leaf_phase(
                "control-plane",
                "Generate the manifests for the new control plane components",
                &[
                    "apiserver-advertise-address",
                    "apiserver-bind-port",
                    "config",
                    "control-plane",
                    "dry-run",
                    "patches",
                ],
                |join| Box::pin(control_plane::write_manifests(join)),
            ),
        ],
    },
    // Hidden from the help and not a subcommand, but it can be skipped.
    leaf_phase("check-etcd", "", &[], |join| Box::pin(control_plane::check_etcd(join))),
    leaf_phase(
        "kubelet-start",
        "Write kubelet settings, certificates and (re)start the kubelet",
        KUBELET,
        |join| Box::pin(node::start_kubelet(join)),
    ),
    leaf_phase("etcd-join", "Join etcd for control plane nodes", JOINED, |join| {
        Box::pin(control_plane::join_etcd(join))
    }),
    leaf_phase(
        "kubelet-wait-bootstrap",
        "Wait for the kubelet to bootstrap itself",
        &["config", "cri-socket", "dry-run"],
        |join| Box::pin(node::finish_tls_bootstrap(join)),
    ),
    Phase {
        name: "control-plane-join",
        short: "Join a machine as a control plane instance",
        flags: JOINED,
        run: None,
        all_description: "Join a machine as a control plane instance",
        subphases: &[leaf_phase(
            "mark-control-plane",
            "Mark a node as a control-plane",
            &["config", "control-plane", "dry-run", "node-name"],
            |join| Box::pin(control_plane::run_mark_control_plane(join)),
        )],
    },
    leaf_phase("wait-control-plane", "Wait for the control plane to start", &[], |join| {
        Box::pin(control_plane::wait_until_healthy(join))
    }),
];

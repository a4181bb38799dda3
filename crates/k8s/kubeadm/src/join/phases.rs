//! The phases of `kubeadm join`, in their order.

use super::{Join, control_plane, node};
use crate::workflow::{Phase, one};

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
    one("preflight", "Run join pre-flight checks", PREFLIGHT, |join| {
        Box::pin(node::preflight(join))
    }),
    Phase {
        name: "control-plane-prepare",
        short: "Prepare the machine for serving a control plane",
        flags: PREPARE,
        run: None,
        all: "Prepare the machine for serving a control plane",
        below: &[
            one(
                "download-certs",
                "Download certificates shared among control-plane nodes from the kubeadm-certs \
                 Secret",
                WITH_KEY,
                |join| Box::pin(control_plane::download_certificates(join)),
            ),
            one(
                "certs",
                "Generate the certificates for the new control plane components",
                CERTIFICATES,
                |join| Box::pin(control_plane::certificates(join)),
            ),
            one(
                "kubeconfig",
                "Generate the kubeconfig for the new control plane components",
                WITH_KEY,
                |join| Box::pin(control_plane::kubeconfigs(join)),
            ),
            one(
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
                |join| Box::pin(control_plane::manifests(join)),
            ),
        ],
    },
    // Hidden from the help and not a subcommand, but it can be skipped.
    one("check-etcd", "", &[], |join| Box::pin(control_plane::check_etcd(join))),
    one(
        "kubelet-start",
        "Write kubelet settings, certificates and (re)start the kubelet",
        KUBELET,
        |join| Box::pin(node::kubelet_start(join)),
    ),
    one("etcd-join", "Join etcd for control plane nodes", JOINED, |join| {
        Box::pin(control_plane::join_etcd(join))
    }),
    one(
        "kubelet-wait-bootstrap",
        "Wait for the kubelet to bootstrap itself",
        &["config", "cri-socket", "dry-run"],
        |join| Box::pin(node::kubelet_wait(join)),
    ),
    Phase {
        name: "control-plane-join",
        short: "Join a machine as a control plane instance",
        flags: JOINED,
        run: None,
        all: "Join a machine as a control plane instance",
        below: &[one(
            "mark-control-plane",
            "Mark a node as a control-plane",
            &["config", "control-plane", "dry-run", "node-name"],
            |join| Box::pin(control_plane::mark_this(join)),
        )],
    },
    one("wait-control-plane", "Wait for the control plane to start", &[], |join| {
        Box::pin(control_plane::wait(join))
    }),
];

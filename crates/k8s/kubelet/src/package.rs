//! The files that a node's packages install besides programs: the containerd and kubelet units,
//! with the drop-in that kubeadm relies on.

/// Paths with their texts.
pub const FILES: [(&str, &str); 4] = [
    ("/lib/systemd/system/containerd.service", CONTAINERD),
    ("/lib/systemd/system/kubelet.service", KUBELET),
    ("/lib/systemd/system/kubelet.service.d/10-kubeadm.conf", KUBEADM),
    ("/etc/crictl.yaml", "runtime-endpoint: unix:///run/containerd/containerd.sock\n"),
];

const CONTAINERD: &str = "\
[Unit]
Description=containerd container runtime
Documentation=https://containerd.io

[Service]
ExecStart=/usr/bin/containerd
Type=notify
Restart=always
RestartSec=5

[Install]
WantedBy=multi-user.target
";

const KUBELET: &str = "\
[Unit]
Description=kubelet: The Kubernetes Node Agent
Documentation=https://kubernetes.io/docs/

[Service]
ExecStart=/usr/bin/kubelet
Restart=always
StartLimitInterval=0
RestartSec=10

[Install]
WantedBy=multi-user.target
";

const KUBEADM: &str = r#"[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
# kubeadm writes this one as a node begins.
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
# Flags of your own: KUBELET_EXTRA_ARGS.
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
"#;

//! Configuration defaults (`apis/kubeadm/v1beta4/defaults.go`, `componentconfigs`).

use apimachinery::{ResourceExt, Value, yaml};
use serde_json::json;

use super::{BOOTSTRAP_GROUP, Config, VERSION, control_plane_taint, merge, validation};

pub(super) const REGISTRY: &str = "registry.k8s.io";
const SOCKET: &str = "unix:///var/run/containerd/containerd.sock";
const API_VERSION: &str = "kubeadm.k8s.io/v1beta4";

/// As `kubeadm config print` has them; the others have one field more.
pub(crate) const RESET: &str = include_str!("../data/reset-defaults.yaml");
pub(crate) const UPGRADE: &str = include_str!("../data/upgrade-defaults.yaml");
const KUBELET: &str = include_str!("../data/kubelet.yaml");
const PROXY: &str = include_str!("../data/kube-proxy.yaml");

fn timeouts() -> Value {
    json!({
        "controlPlaneComponentHealthCheck": "4m0s",
        "discovery": "5m0s",
        "etcdAPICall": "2m0s",
        "kubeletHealthCheck": "4m0s",
        "kubernetesAPICall": "1m0s",
        "tlsBootstrap": "5m0s",
        "upgradeManifests": "5m0s",
    })
}

fn node_registration(name: &str) -> Value {
    json!({
        "criSocket": SOCKET,
        "imagePullPolicy": "IfNotPresent",
        "imagePullSerial": true,
        "name": name,
        "taints": null,
    })
}

/// The defaults of a bootstrap token.
pub(crate) fn token() -> Value {
    json!({
        "groups": [BOOTSTRAP_GROUP],
        "ttl": "24h0m0s",
        "usages": ["signing", "authentication"],
    })
}

pub(super) fn init_configuration() -> Value {
    json!({
        "apiVersion": API_VERSION,
        "bootstrapTokens": [token()],
        "kind": "InitConfiguration",
        "localAPIEndpoint": { "advertiseAddress": "", "bindPort": 6443 },
        "nodeRegistration": node_registration(""),
        "timeouts": timeouts(),
    })
}

pub(super) fn cluster_configuration() -> Value {
    json!({
        "apiServer": {},
        "apiVersion": API_VERSION,
        "caCertificateValidityPeriod": "87600h0m0s",
        "certificateValidityPeriod": "8760h0m0s",
        "certificatesDir": "/etc/kubernetes/pki",
        "clusterName": "kubernetes",
        "controllerManager": {},
        "dns": {},
        "encryptionAlgorithm": "RSA-2048",
        "etcd": { "local": { "dataDir": "/var/lib/etcd" } },
        "imageRepository": REGISTRY,
        "kind": "ClusterConfiguration",
        "kubernetesVersion": "stable-1",
        "networking": { "dnsDomain": "cluster.local", "serviceSubnet": "10.96.0.0/12" },
        "proxy": {},
        "scheduler": {},
    })
}

/// `JoinConfiguration`.
pub(crate) fn join_configuration(node: &str) -> Value {
    let token = "abcdef.0123456789abcdef";
    json!({
        "apiVersion": API_VERSION,
        "caCertPath": "/etc/kubernetes/pki/ca.crt",
        "discovery": {
            "bootstrapToken": {
                "apiServerEndpoint": "kube-apiserver:6443",
                "token": token,
                "unsafeSkipCAVerification": true,
            },
            "tlsBootstrapToken": token,
        },
        "kind": "JoinConfiguration",
        "nodeRegistration": node_registration(node),
        "timeouts": timeouts(),
    })
}

impl Config {
    /// As `kubeadm config print init-defaults` shows it.
    pub(crate) fn example() -> Config {
        let mut config = Config::static_defaults();
        config.init["bootstrapTokens"][0]["token"] = "abcdef.0123456789abcdef".into();
        config.init["localAPIEndpoint"]["advertiseAddress"] = "1.2.3.4".into();
        config.init["nodeRegistration"]["name"] = "node".into();
        config.cluster["kubernetesVersion"] = "1.37.0".into();
        config.set_component_defaults();
        config
    }

    /// Defaults alone, before anything is known of the machine.
    pub(super) fn static_defaults() -> Config {
        Config {
            init: init_configuration(),
            cluster: cluster_configuration(),
            kubelet: Value::Null,
            proxy: Value::Null,
            has_custom_kubelet: false,
            has_custom_proxy: false,
            initial_cluster: Vec::new(),
        }
    }

    /// Merges the user's kubelet and kube-proxy settings over their defaults.
    pub(super) fn set_component_defaults(&mut self) {
        let known = "a configuration in this program is YAML";
        let mut kubelet = yaml::read(KUBELET).expect(known);
        let authority = format!("{}/ca.crt", self.certificates_dir());
        kubelet["authentication"]["x509"]["clientCAFile"] = authority.into();
        kubelet["clusterDNS"] = json!([self.service_address(validation::DNS_INDEX)]);
        kubelet["clusterDomain"] = self.networking_field("dnsDomain").into();
        merge_overrides(&mut kubelet, &self.kubelet);
        self.kubelet = kubelet;
        let mut proxy = yaml::read(PROXY).expect(known);
        proxy["clusterCIDR"] = self.networking_field("podSubnet").into();
        merge_overrides(&mut proxy, &self.proxy);
        self.proxy = proxy;
    }

    /// Adds the control plane taint unless the user has set taints.
    pub(super) fn set_default_taints(&mut self) {
        let taints = &mut self.init["nodeRegistration"]["taints"];
        if taints.is_null() {
            *taints = json!([control_plane_taint()]);
        }
    }

    /// Resolves a label such as `stable-1` to the lab's version.
    pub(crate) fn resolve_version(&mut self) -> Result<(), String> {
        let wanted = self.cluster["kubernetesVersion"].string();
        let version = validation::parse_version(&wanted)?;
        self.cluster["kubernetesVersion"] = version.unwrap_or_else(|| VERSION.into()).into();
        Ok(())
    }
}

fn merge_overrides(into: &mut Value, given: &Value) {
    if given.is_object() {
        merge(into, given);
    }
}

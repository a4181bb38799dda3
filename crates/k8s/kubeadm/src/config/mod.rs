//! kubeadm's configuration, `kubeadm.k8s.io/v1beta4`, from flags or a file, plus defaults.
//!
//! It stays a JSON tree, so that `kubeadm-config` and `kubeadm config print` show exactly the
//! values in use. [`load`] reads files, [`validation`] validates, and [`defaults`] has the
//! defaults. Left out: patches, feature gates, and dual stack.

mod defaults;
mod load;
mod schema;
mod validation;

use apimachinery::{ResourceExt, Value, yaml};
use serde_json::json;

pub(crate) use defaults::{RESET, UPGRADE, join_configuration};
pub(crate) use load::{
    check_mixed_flags, find_document, host_address, invalid_token_error, random_token,
    read_documents,
};
pub(crate) use validation::{ErrorList, is_token, is_token_id};

pub(crate) const VERSION: &str = "v1.37.2";
pub(crate) const ETCD_TAG: &str = "3.7.4-0";
pub(crate) const COREDNS_TAG: &str = "v1.14.6";
pub(crate) const PAUSE_TAG: &str = "3.10.2";
/// The fields of `etcd.external` that name files.
pub(crate) const EXTERNAL_FILES: [&str; 3] = ["caFile", "certFile", "keyFile"];
/// The group of bootstrap token users.
pub(crate) const BOOTSTRAP_GROUP: &str = "system:bootstrappers:kubeadm:default-node-token";

/// The complete configuration of a control plane node.
#[derive(Clone, Debug)]
pub(crate) struct Config {
    /// `InitConfiguration`: this node.
    pub(crate) init: Value,
    /// `ClusterConfiguration`: shared by all nodes.
    pub(crate) cluster: Value,
    pub(crate) kubelet: Value,
    pub(crate) proxy: Value,
    /// The kubelet's configuration is the user's own.
    pub(crate) has_custom_kubelet: bool,
    pub(crate) has_custom_proxy: bool,
    /// The names and peer URLs for etcd's initial cluster. Empty to start a new cluster.
    pub(crate) initial_cluster: Vec<(String, String)>,
}

/// A flag for a program of the control plane.
pub(crate) type Argument = (String, String);

pub(crate) fn string_list(value: &Value) -> Vec<String> {
    value.items().iter().map(Value::string).collect()
}

/// `extraArgs`.
pub(crate) fn parse_extra_args(value: &Value) -> Vec<Argument> {
    let all = value.items().iter();
    all.map(|argument| (argument["name"].string(), argument["value"].string())).collect()
}

impl Config {
    pub(crate) fn node_name(&self) -> String {
        self.init["nodeRegistration"]["name"].string()
    }

    /// The advertise address of this node's API server.
    pub(crate) fn advertise_address(&self) -> String {
        self.init["localAPIEndpoint"]["advertiseAddress"].string()
    }

    pub(crate) fn port(&self) -> u64 {
        self.init["localAPIEndpoint"]["bindPort"].as_u64().unwrap_or(6443)
    }

    /// The URL of this node's API server.
    pub(crate) fn local_server_url(&self) -> String {
        format!("https://{}:{}", self.advertise_address(), self.port())
    }

    /// The URL of the control plane endpoint.
    pub(crate) fn control_plane_url(&self) -> String {
        match self.cluster["controlPlaneEndpoint"].string() {
            endpoint if endpoint.is_empty() => self.local_server_url(),
            endpoint => format!("https://{endpoint}"),
        }
    }

    pub(crate) fn certificates_dir(&self) -> String {
        self.cluster["certificatesDir"].string()
    }

    pub(crate) fn cluster_name(&self) -> String {
        self.cluster["clusterName"].string()
    }

    pub(crate) fn version(&self) -> String {
        self.cluster["kubernetesVersion"].string()
    }

    /// `etcd.external`, if kubeadm does not run etcd itself.
    pub(crate) fn external_etcd(&self) -> Option<&Value> {
        self.cluster["etcd"].get("external")
    }

    /// Merges a `ClusterConfiguration` over the defaults, of which an external etcd replaces the local.
    fn apply_cluster_config(&mut self, mut cluster: Value) {
        omit_empty(&mut cluster, &[]);
        if cluster["etcd"]["external"].is_object() {
            self.cluster["etcd"] = json!({});
        }
        merge(&mut self.cluster, &cluster);
    }

    pub(crate) fn etcd_data_dir(&self) -> String {
        self.cluster["etcd"]["local"]["dataDir"].string()
    }

    pub(crate) fn cri_socket(&self) -> String {
        self.init["nodeRegistration"]["criSocket"].string()
    }

    /// `podSubnet`, `serviceSubnet`, `dnsDomain`.
    pub(crate) fn networking_field(&self, field: &str) -> String {
        self.cluster["networking"][field].string()
    }

    /// The address at this index in the service subnet, such as 10 for DNS.
    pub(crate) fn service_address(&self, number: u32) -> String {
        validation::nth_address(&self.networking_field("serviceSubnet"), number).unwrap_or_default()
    }

    /// The image of a control plane component.
    pub(crate) fn image(&self, name: &str) -> String {
        let repository = self.cluster["imageRepository"].string();
        let own = match name {
            "etcd" => &self.cluster["etcd"]["local"],
            "coredns" => &self.cluster["dns"],
            _ => &Value::Null,
        };
        let own_text = |field: &str, otherwise: &str| match own[field].string() {
            own if own.is_empty() => otherwise.to_string(),
            own => own,
        };
        let version = self.version();
        let tag = match name {
            "etcd" => ETCD_TAG,
            "coredns" => COREDNS_TAG,
            "pause" => PAUSE_TAG,
            _ => &version,
        };
        let repository = own_text("imageRepository", &repository);
        // CoreDNS has its own subpath in the Kubernetes registry.
        let dir =
            if name == "coredns" && repository == defaults::REGISTRY { "/coredns" } else { "" };
        format!("{repository}{dir}/{name}:{}", own_text("imageTag", tag))
    }

    /// All of them, as `kubeadm config images list` has them.
    pub(crate) fn images(&self) -> Vec<String> {
        let mut names = vec!["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
        let is_on = |addon: &str| self.cluster[addon]["disabled"] != true;
        names.extend(is_on("proxy").then_some("kube-proxy"));
        names.extend(is_on("dns").then_some("coredns"));
        names.extend(["pause", "etcd"]);
        names.into_iter().map(|name| self.image(name)).collect()
    }

    /// The bootstrap tokens, as strings.
    pub(crate) fn tokens(&self) -> Vec<String> {
        let tokens = self.init["bootstrapTokens"].items().iter();
        tokens.map(|token| token["token"].string()).collect()
    }

    /// A configured timeout, in microseconds.
    pub(crate) fn timeout_us(&self, field: &str) -> u64 {
        let ns = golang::duration::parse_ns(self.init["timeouts"][field].text()).unwrap_or(0);
        u64::try_from(ns / 1_000).unwrap_or(0)
    }

    /// The YAML stored in `kubeadm-config`.
    pub(crate) fn cluster_yaml(&self) -> String {
        yaml::write(&self.cluster)
    }
}

/// Puts `more` into `into`, field by field.
pub(crate) fn merge(into: &mut Value, more: &Value) {
    match (into, more) {
        (Value::Object(fields), Value::Object(more)) => {
            for (name, value) in more {
                merge(fields.entry(name).or_insert(Value::Null), value);
            }
        }
        (into, more) => *into = more.clone(),
    }
}

/// Emulates Go's `omitempty`: drops nulls, empty strings and empty lists, except the fields in
/// `kept`.
pub(crate) fn omit_empty(value: &mut Value, kept: &[&str]) {
    let Value::Object(fields) = value else { return };
    let is_empty = |value: &Value| match value {
        Value::Null => true,
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        _ => false,
    };
    fields.retain(|name, value| kept.contains(&name.as_str()) || !is_empty(value));
    fields.values_mut().for_each(|value| omit_empty(value, kept));
}

/// A node's taint as Kubernetes writes it: `KEY=VALUE:EFFECT`.
pub(crate) fn format_taint(taint: &Value) -> String {
    let key = taint["key"].string();
    let value = taint["value"].string();
    let effect = taint["effect"].string();
    if value.is_empty() { format!("{key}:{effect}") } else { format!("{key}={value}:{effect}") }
}

pub(crate) fn control_plane_taint() -> Value {
    json!({ "effect": "NoSchedule", "key": "node-role.kubernetes.io/control-plane" })
}

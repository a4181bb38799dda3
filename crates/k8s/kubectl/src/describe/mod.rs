//! `kubectl describe` (`pkg/describe`): a human-readable description of an object and related
//! objects. There is one file per family of kinds. Other kinds are shown as a tree of fields.

mod certificate;
mod config;
mod containers;
mod description;
mod generic;
mod job;
mod network;
mod node;
mod pod;
mod policy;
mod rbac;
mod related;
mod resources;
mod storage;
mod time;
mod value;
mod volumes;
mod workload;

use apimachinery::{ResourceExt, Value};

use crate::client::Failure;
pub(crate) use description::{Description, format_taint};
pub(crate) use pod::write_template;
pub(crate) use related::{Describer, is_controlled_by, template_without_hash};
pub(crate) use time::parse_unix_s;
pub(crate) use value::{controller_ref, format_selector};

impl Describer<'_> {
    /// Describes an object that has already been fetched.
    pub(crate) async fn describe(&self, object: &Value) -> Result<String, Failure> {
        let version = object["apiVersion"].text();
        let group = version.split_once('/').map_or("", |(group, _)| group);
        let page = match (group, object["kind"].text()) {
            ("", "Pod") => pod::pod(self, object).await,
            ("", "Secret") => config::secret(object),
            ("", "Service") => network::service(self, object).await,
            ("", "ServiceAccount") => config::service_account(self, object).await,
            ("", "Node") => node::node(self, object).await?,
            ("", "LimitRange") => config::limit_range(object),
            ("", "ResourceQuota") => config::quota(object),
            ("", "PersistentVolume") => storage::persistent_volume(self, object).await,
            ("", "PersistentVolumeClaim") => storage::persistent_claim(self, object).await?,
            ("", "Namespace") => config::namespace(self, object).await?,
            ("", "Endpoints") => network::endpoints(self, object).await,
            ("", "ConfigMap") => config::config_map(self, object).await,
            ("", "ReplicationController") => workload::replication_controller(self, object).await?,
            ("discovery.k8s.io", "EndpointSlice") => network::endpoint_slice(self, object).await,
            ("autoscaling", "HorizontalPodAutoscaler") => policy::autoscaler(self, object).await,
            ("networking.k8s.io", "Ingress") => network::ingress(self, object).await,
            ("networking.k8s.io", "IngressClass") => network::ingress_class(self, object).await,
            ("networking.k8s.io", "NetworkPolicy") => policy::network_policy(object),
            ("batch", "Job") => job::job(self, object).await,
            ("batch", "CronJob") => job::cron_job(self, object).await,
            ("apps", "Deployment") => workload::deployment(self, object).await,
            ("apps", "ReplicaSet") => workload::replica_set(self, object).await,
            ("apps", "DaemonSet") => workload::daemon_set(self, object).await?,
            ("apps", "StatefulSet") => workload::stateful_set(self, object).await?,
            ("networking.k8s.io", "ServiceCIDR") => certificate::service_cidr(self, object).await,
            ("networking.k8s.io", "IPAddress") => certificate::ip_address(self, object).await,
            ("certificates.k8s.io", "CertificateSigningRequest") => {
                certificate::signing_request(self, object).await?
            }
            ("storage.k8s.io", "StorageClass") => storage::class(self, object).await,
            ("storage.k8s.io", "VolumeAttributesClass") => {
                storage::attributes_class(self, object).await
            }
            ("storage.k8s.io", "CSINode") => storage::csi_node(self, object).await,
            ("policy", "PodDisruptionBudget") => policy::disruption_budget(self, object).await,
            ("rbac.authorization.k8s.io", "Role" | "ClusterRole") => rbac::role(object),
            ("rbac.authorization.k8s.io", "RoleBinding" | "ClusterRoleBinding") => {
                rbac::binding(object)
            }
            ("scheduling.k8s.io", "PriorityClass") => storage::priority_class(self, object).await,
            _ => generic::generic(self, object).await,
        };
        Ok(page.into_aligned())
    }
}

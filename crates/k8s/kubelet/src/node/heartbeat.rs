//! Node registration, node status and Lease heartbeats (`kubelet_node_status.go`, `nodelease`).

use std::rc::Rc;

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use client_go::{format_timestamp, with_timeout};
use serde_json::json;

use super::{Node, RETRY_US};
use crate::klog::log;

/// The request timeout (`nodeStatusUpdateFrequency`).
const TIMEOUT_US: u64 = 10_000_000;
/// In-tree volume plugins that were migrated to CSI.
const MIGRATED: &str = "kubernetes.io/aws-ebs,kubernetes.io/azure-disk,kubernetes.io/azure-file,kubernetes.io/cinder,\
                        kubernetes.io/gce-pd,kubernetes.io/portworx-volume,kubernetes.io/vsphere-volume";

/// An owner reference to the node, for garbage collection.
fn owner_reference(node: &Value) -> Value {
    let meta = &node["metadata"];
    json!({ "apiVersion": "v1", "kind": "Node", "name": meta["name"], "uid": meta["uid"] })
}

impl Node {
    /// Registers the node, then sends heartbeats. A deleted node is only registered again when the
    /// kubelet restarts.
    pub(crate) async fn run_heartbeats(self: Rc<Self>) {
        let path = format!("/api/v1/nodes/{}", self.config.name);
        let mut is_known = false;
        let mut is_refused = false;
        loop {
            let update = async {
                if !is_known {
                    self.create_node_objects(&path).await?;
                }
                self.heartbeat(&path).await
            };
            // A hung request must not block the next attempt.
            let update = with_timeout(&**self.kernel(), TIMEOUT_US, update).await;
            match update.unwrap_or_else(|| Err(self.timeout_error(&path))) {
                Ok(()) if !is_known => {
                    let name = self.config.name.as_str();
                    let text = "Successfully registered node";
                    log(&self.process, 'I', "kubelet_node_status.go:78", text, &[("node", name)])
                        .await;
                    (is_known, is_refused) = (true, false);
                }
                Ok(()) => is_refused = false,
                Err(status) => {
                    if !is_refused {
                        let text = if is_known {
                            "Error updating node status, will retry"
                        } else {
                            "Unable to register node with API server"
                        };
                        let pairs = [("err", status.message.as_str()), ("node", &self.config.name)];
                        log(&self.process, 'E', "kubelet_node_status.go:107", text, &pairs).await;
                    }
                    is_refused = true;
                    self.kernel().sleep_us(RETRY_US).await;
                    continue;
                }
            }
            let until_us = self.kernel().now_us() + self.config.lease_s * 250_000;
            // Report a change in network readiness immediately.
            let before = self.check_network().is_ok();
            while self.kernel().now_us() < until_us && self.check_network().is_ok() == before {
                self.kernel().sleep_us(RETRY_US).await;
            }
        }
    }

    fn timeout_error(&self, path: &str) -> Status {
        let url = self.api.url(&format!("{path}?timeout={}s", TIMEOUT_US / 1_000_000));
        let why = "net/http: request canceled (Client.Timeout exceeded while awaiting headers)";
        let text = format!("error getting node \"{}\": Get \"{url}\": {why}", self.config.name);
        Status::new(504, "Timeout", text)
    }

    /// Creates the Node and its CSINode.
    async fn create_node_objects(&self, path: &str) -> Result<(), Status> {
        let node = self.register(path).await?;
        self.create_csi_node(&node).await
    }

    async fn register(&self, path: &str) -> Result<Value, Status> {
        let config = &self.config;
        let mut labels = json!({
            "beta.kubernetes.io/arch": "amd64",
            "beta.kubernetes.io/os": "linux",
            "kubernetes.io/arch": "amd64",
            "kubernetes.io/hostname": config.name,
            "kubernetes.io/os": "linux",
        });
        for (key, value) in &config.labels {
            labels[key] = value.as_str().into();
        }
        let node = json!({
            "apiVersion": "v1",
            "kind": "Node",
            "metadata": {
                "name": config.name,
                "labels": labels,
                "annotations": { "volumes.kubernetes.io/controller-managed-attach-detach": "true" },
            },
            "spec": if config.taints.is_empty() { json!({}) } else { json!({ "taints": config.taints }) },
        });
        match self.api.create("/api/v1/nodes", &node).await {
            Err(status) if status.code == 409 => self.api.get(path).await,
            created => created,
        }
    }

    /// Creates the CSINode, which lists no drivers (`volume/csi/nodeinfomanager`). One left by an
    /// older node of the same name is deleted first.
    async fn create_csi_node(&self, node: &Value) -> Result<(), Status> {
        const PATH: &str = "/apis/storage.k8s.io/v1/csinodes";
        let path = format!("{PATH}/{}", self.config.name);
        let owner = owner_reference(node);
        match self.api.get(&path).await {
            Ok(old) if old["metadata"]["ownerReferences"][0]["uid"] == owner["uid"] => {
                return Ok(());
            }
            Ok(_) => drop(self.api.delete(&path, &json!({})).await?),
            Err(status) if status.code == 404 => {}
            Err(status) => return Err(status),
        }
        let drivers = json!({
            "apiVersion": "storage.k8s.io/v1",
            "kind": "CSINode",
            "metadata": {
                "name": self.config.name,
                "annotations": { "storage.alpha.kubernetes.io/migrated-plugins": MIGRATED },
                "ownerReferences": [owner],
            },
            "spec": { "drivers": [] },
        });
        self.api.create(PATH, &drivers).await.map(drop)
    }

    /// Renews the Lease, and updates the status if it has changed.
    async fn heartbeat(&self, path: &str) -> Result<(), Status> {
        let node = self.api.get(path).await.map_err(|status| {
            let message =
                format!("error getting node \"{}\": {}", self.config.name, status.message);
            Status { message, ..status }
        })?;
        let status = self.node_status(&node["status"]);
        let same = |field: &str| node["status"][field] == status[field];
        let ready = |status: &Value| {
            let ready = status["conditions"].items().iter().find(|it| it["type"] == "Ready");
            ready.map(|it| (it["status"].clone(), it["message"].clone()))
        };
        if !same("addresses") || ready(&node["status"]) != ready(&status) {
            let mut node = node.clone();
            node["status"] = status;
            self.api.replace(&format!("{path}/status"), &node).await?;
        }
        self.renew_lease(&node).await
    }

    fn node_status(&self, old: &Value) -> Value {
        let now = format_timestamp(self.kernel().wall_us());
        let condition = |kind: &str, is_true: bool, reason: &str, message: &str| {
            let wanted = if is_true { "True" } else { "False" };
            let known = old["conditions"].items().iter();
            let known = known.clone().find(|old| old["type"] == kind && old["status"] == wanted);
            json!({
                "type": kind, "status": wanted, "reason": reason, "message": message, "lastHeartbeatTime": now,
                "lastTransitionTime": known.map_or_else(|| now.clone().into(), |it| it["lastTransitionTime"].clone()),
            })
        };
        let ready = match self.check_network() {
            Ok(()) => condition("Ready", true, "KubeletReady", "kubelet is posting ready status"),
            Err(why) => condition("Ready", false, "KubeletNotReady", &why),
        };
        let size = |memory: &str, disk: &str| json!({ "cpu": "2", "memory": memory, "pods": "110", "ephemeral-storage": disk });
        json!({
            "addresses": [
                { "type": "InternalIP", "address": self.config.node_ip },
                { "type": "Hostname", "address": self.config.name },
            ],
            "capacity": size("4028920Ki", "19221248Ki"),
            // Capacity minus the eviction thresholds: 100 MiB of memory and 10% of the disk.
            "allocatable": size("3926520Ki", "17714302157"),
            "conditions": [
                condition("MemoryPressure", false, "KubeletHasSufficientMemory", "kubelet has sufficient memory available"),
                condition("DiskPressure", false, "KubeletHasNoDiskPressure", "kubelet has no disk pressure"),
                condition("PIDPressure", false, "KubeletHasSufficientPID", "kubelet has sufficient PID available"),
                ready,
            ],
            "daemonEndpoints": { "kubeletEndpoint": { "Port": self.config.port } },
            "nodeInfo": {
                "architecture": "amd64", "bootID": "", "containerRuntimeVersion": "containerd://2.1.4",
                "kernelVersion": "6.12.0", "kubeProxyVersion": "", "kubeletVersion": "v1.37.2", "machineID": "",
                "operatingSystem": "linux", "osImage": "Debian GNU/Linux 13 (trixie)", "systemUUID": "",
            },
        })
    }

    async fn renew_lease(&self, node: &Value) -> Result<(), Status> {
        let now = self.kernel().wall_us();
        let name = &self.config.name;
        let renewed =
            format!("{}.{:06}Z", posix::format_date(now, "%Y-%m-%dT%H:%M:%S"), now % 1_000_000);
        let path = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
        let patch = json!({ "spec": { "renewTime": renewed } });
        match self.api.merge_patch(&format!("{path}/{name}"), &patch).await {
            Err(status) if status.code == 404 => {
                let lease = json!({
                    "apiVersion": "coordination.k8s.io/v1",
                    "kind": "Lease",
                    "metadata": {
                        "name": name, "namespace": "kube-node-lease", "ownerReferences": [owner_reference(node)],
                    },
                    "spec": { "holderIdentity": name, "leaseDurationSeconds": self.config.lease_s, "renewTime": renewed },
                });
                self.api.create(path, &lease).await.map(drop)
            }
            patched => patched.map(drop),
        }
    }
}

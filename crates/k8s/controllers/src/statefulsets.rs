//! The StatefulSet controller (`pkg/controller/statefulset`): pods with stable names, created and
//! replaced in order.
//!
//! Each pod gets its PersistentVolumeClaims, which are retained. Left out: deleting claims, which
//! is reported as unsupported.

use std::collections::BTreeMap;
use std::rc::Rc;

use apimachinery::{ResourceExt, Value};
use client_go::{Api, record_event};
use serde_json::json;

use crate::deployments::{resolve_percent, template_hash};
use crate::manager::Stores;
use crate::replicasets::{is_owned, is_ready, is_terminated, owner_references};
use crate::revisions::{HASH, sync_history};

const NAME: &str = "statefulset-controller";
const CLAIMS: &str = "/api/v1/namespaces";

/// The inputs of one reconcile.
struct Reconciler<'a> {
    api: &'a Api,
    stores: &'a Stores,
    set: &'a Value,
    /// The update revision and the current revision.
    update_revision: String,
    current_revision: String,
    /// The first ordinal and the number of replicas.
    first_ordinal: u64,
    replicas: u64,
}

pub(crate) async fn reconcile(program: &Api, stores: &Stores) {
    let api = program.for_component(NAME);
    for set in stores.statefulsets.all() {
        if set["metadata"]["deletionTimestamp"].is_null() {
            let work = sync_stateful_set(&api, stores, &set);
            stores.state.retries.try_with_backoff(&api, NAME, &set, work).await;
        }
    }
}

async fn sync_stateful_set(api: &Api, stores: &Stores, set: &Value) -> Result<(), String> {
    let spec = &set["spec"];
    let policy = &spec["persistentVolumeClaimRetentionPolicy"];
    if ["whenDeleted", "whenScaled"].iter().any(|when| policy[*when] == "Delete") {
        let why = "taking claims away (persistentVolumeClaimRetentionPolicy) is not in this lab";
        record_event(api, set, NAME, "FailedSync", why).await;
        return Err(why.into());
    }
    let hash = template_hash(&spec["template"]);
    sync_history(api, stores, set, &hash).await;
    let update_revision = format!("{}-{hash}", set.name());
    let current_revision =
        set["status"]["currentRevision"].as_str().unwrap_or(&update_revision).to_string();
    let first_ordinal = spec["ordinals"]["start"].as_u64().unwrap_or(0);
    let replicas = spec["replicas"].as_u64().unwrap_or(1);
    let look =
        Reconciler { api, stores, set, update_revision, current_revision, first_ordinal, replicas };
    look.step().await;
    stores.statefulsets.set_status(api, set, look.status()).await;
    Ok(())
}

fn is_terminating(pod: &Value) -> bool {
    !pod["metadata"]["deletionTimestamp"].is_null()
}

impl Reconciler<'_> {
    /// The set's pods by ordinal.
    fn pods(&self) -> BTreeMap<u64, Rc<Value>> {
        let begins = format!("{}-", self.set.name());
        let own = self.stores.pods.all().into_iter().filter(|pod| is_owned(pod, self.set));
        own.filter_map(|pod| Some((pod.name().strip_prefix(&begins)?.parse().ok()?, pod))).collect()
    }

    fn is_desired_ordinal(&self, number: u64) -> bool {
        number >= self.first_ordinal && number - self.first_ordinal < self.replicas
    }

    /// Takes the next step. With ordered pod management, each step waits for the previous one.
    async fn step(&self) {
        let in_order = self.set["spec"]["podManagementPolicy"] != "Parallel";
        let pods = self.pods();
        for number in self.first_ordinal..self.first_ordinal + self.replicas {
            match pods.get(&number) {
                None => self.create_pod(number).await,
                Some(pod) if is_terminated(pod) && !is_terminating(pod) => {
                    self.delete_pod(pod).await
                }
                Some(pod) if !is_terminating(pod) && is_ready(pod) => continue,
                Some(_) => {}
            }
            if in_order {
                return;
            }
        }
        for (_, pod) in pods.iter().rev().filter(|(number, _)| !self.is_desired_ordinal(**number)) {
            if !is_terminating(pod) {
                self.delete_pod(pod).await;
            }
            if in_order {
                return;
            }
        }
        self.delete_outdated_pods(&pods).await;
    }

    /// Deletes outdated pods, highest ordinal first, within `maxUnavailable`.
    async fn delete_outdated_pods(&self, pods: &BTreeMap<u64, Rc<Value>>) {
        let strategy = &self.set["spec"]["updateStrategy"];
        if strategy["type"] == "OnDelete" {
            return;
        }
        let rolling = &strategy["rollingUpdate"];
        let kept = self.first_ordinal + rolling["partition"].as_u64().unwrap_or(0);
        let may_lack = resolve_percent(&rolling["maxUnavailable"], self.replicas, false).max(1);
        let own = || pods.iter().filter(|(number, _)| self.is_desired_ordinal(**number));
        let unavailable =
            own().filter(|(_, pod)| is_terminating(pod) || !is_ready(pod)).count() as u64;
        let is_old = |pod: &Value| {
            pod["metadata"]["labels"][HASH] != self.update_revision.as_str() && !is_terminating(pod)
        };
        let old = own().rev().filter(|(number, pod)| **number >= kept && is_old(pod));
        let count = usize::try_from(may_lack.saturating_sub(unavailable)).unwrap_or(usize::MAX);
        for (_, pod) in old.take(count) {
            self.delete_pod(pod).await;
        }
    }

    /// The template and revision for the pod with this ordinal.
    fn template(&self, number: u64) -> (Value, &str) {
        let rolling = &self.set["spec"]["updateStrategy"]["rollingUpdate"];
        let is_kept = number - self.first_ordinal < rolling["partition"].as_u64().unwrap_or(0);
        let before = self.stores.revisions.get(self.set.namespace(), &self.current_revision);
        match before.filter(|_| is_kept) {
            Some(revision) => {
                let mut template = revision["data"]["spec"]["template"].clone();
                template.as_object_mut().map(|fields| fields.remove("$patch"));
                (template, &self.current_revision)
            }
            None => (self.set["spec"]["template"].clone(), &self.update_revision),
        }
    }

    async fn create_pod(&self, number: u64) {
        let name = self.set.name();
        let namespace = self.set.namespace();
        let own = format!("{name}-{number}");
        let (template, revision) = self.template(number);
        let mut pod = json!({
            "apiVersion": "v1", "kind": "Pod", "metadata": template["metadata"], "spec": template["spec"],
        });
        let fields = &mut pod["metadata"];
        fields["name"] = own.clone().into();
        fields["namespace"] = namespace.into();
        fields["ownerReferences"] = owner_references(self.set);
        fields["labels"]["apps.kubernetes.io/pod-index"] = number.to_string().into();
        fields["labels"][HASH] = revision.into();
        fields["labels"]["statefulset.kubernetes.io/pod-name"] = own.clone().into();
        pod["spec"]["hostname"] = own.clone().into();
        if let Some(service) = self.set["spec"]["serviceName"].as_str() {
            pod["spec"]["subdomain"] = service.into();
        }
        let mut volumes = pod["spec"]["volumes"].items().to_vec();
        for claim in self.set["spec"]["volumeClaimTemplates"].items() {
            let claim_name = format!("{}-{own}", claim.name());
            self.create_claim(claim, &claim_name, &own).await;
            volumes.retain(|volume| volume["name"] != claim["metadata"]["name"]);
            volumes.push(json!({
                "name": claim.name(), "persistentVolumeClaim": { "claimName": claim_name },
            }));
        }
        if !volumes.is_empty() {
            pod["spec"]["volumes"] = volumes.into();
        }
        let action = format!("create Pod {own} in StatefulSet {name}");
        let created =
            self.api.create(&self.stores.pods.resource.url_path(namespace, ""), &pod).await;
        match created {
            Ok(pod) => {
                self.stores.pods.cache_object(pod);
                self.record_event("SuccessfulCreate", &format!("{action} successful")).await;
            }
            Err(status) => {
                let text = format!("{action} failed error: {}", status.message);
                self.record_event("FailedCreate", &text).await;
            }
        }
    }

    /// Creates a pod's claim unless it already exists.
    async fn create_claim(&self, template: &Value, name: &str, pod: &str) {
        let mut claim = template.clone();
        claim["apiVersion"] = "v1".into();
        claim["kind"] = "PersistentVolumeClaim".into();
        claim["metadata"]["name"] = name.into();
        claim["metadata"]["labels"] = self.set["spec"]["selector"]["matchLabels"].clone();
        claim.as_object_mut().map(|fields| fields.remove("status"));
        let namespace = self.set.namespace();
        let target = format!("{CLAIMS}/{namespace}/persistentvolumeclaims");
        let action = format!("create Claim {name} Pod {pod} in StatefulSet {}", self.set.name());
        match self.api.create(&target, &claim).await {
            Ok(_) => self.record_event("SuccessfulCreate", &format!("{action} success")).await,
            Err(status) if status.code == 409 => drop(self.api.take_error()),
            Err(status) => {
                self.record_event(
                    "FailedCreate",
                    &format!("{action} failed error: {}", status.message),
                )
                .await;
            }
        }
    }

    async fn delete_pod(&self, pod: &Value) {
        self.stores.pods.delete(self.api, pod, &json!({})).await;
        let pod = pod.name();
        let set = self.set.name();
        let text = format!("delete Pod {pod} in StatefulSet {set} successful");
        self.record_event("SuccessfulDelete", &text).await;
    }

    async fn record_event(&self, reason: &str, text: &str) {
        record_event(self.api, self.set, NAME, reason, text).await;
    }

    fn status(&self) -> Value {
        let pods = self.pods();
        let count = |fits: &dyn Fn(&Value) -> bool| pods.values().filter(|pod| fits(pod)).count();
        let of = |revision: &str| {
            count(&|pod| !is_terminating(pod) && pod["metadata"]["labels"][HASH] == revision)
        };
        let ready = count(&|pod| is_ready(pod));
        let updated = of(&self.update_revision);
        let is_over = self.set["spec"]["updateStrategy"]["type"] != "OnDelete"
            && [ready, updated, pods.len()].iter().all(|count| *count as u64 == self.replicas);
        let current = if is_over { &self.update_revision } else { &self.current_revision };
        let mut status = json!({
            "availableReplicas": ready,
            "collisionCount": 0,
            "currentRevision": current,
            "observedGeneration": self.set["metadata"]["generation"],
            "replicas": pods.len(),
            "updateRevision": self.update_revision,
        });
        for (field, count) in [
            ("currentReplicas", of(current)),
            ("readyReplicas", ready),
            ("updatedReplicas", updated),
        ] {
            if count > 0 {
                status[field] = count.into();
            }
        }
        status
    }
}

//! The StatefulSet controller (`pkg/controller/statefulset`): pods with stable names, created and
//! replaced in order.
//!
//! Each pod gets its PersistentVolumeClaims, which are retained. Left out: deleting claims, which
//! is reported as unsupported.

use std::collections::BTreeMap;
use std::rc::Rc;

use apimachinery::{ResourceExt, Value};
use client_go::{Api, record};
use serde_json::json;

use crate::deployments::{hash, share};
use crate::manager::Stores;
use crate::replicasets::{has_ended, is_owned, is_ready, owner};
use crate::revisions::{HASH, revise};

const NAME: &str = "statefulset-controller";
const CLAIMS: &str = "/api/v1/namespaces";

/// The inputs of one reconcile.
struct Look<'a> {
    api: &'a Api,
    stores: &'a Stores,
    set: &'a Value,
    /// The update revision and the current revision.
    update: String,
    current: String,
    /// The first ordinal and the number of replicas.
    first: u64,
    wanted: u64,
}

pub(crate) async fn reconcile(program: &Api, stores: &Stores) {
    let api = program.by(NAME);
    for set in stores.statefulsets.all() {
        if set["metadata"]["deletionTimestamp"].is_null() {
            let work = look(&api, stores, &set);
            stores.memory.attempts.try_at(&api, NAME, &set, work).await;
        }
    }
}

async fn look(api: &Api, stores: &Stores, set: &Value) -> Result<(), String> {
    let spec = &set["spec"];
    let policy = &spec["persistentVolumeClaimRetentionPolicy"];
    if ["whenDeleted", "whenScaled"].iter().any(|when| policy[*when] == "Delete") {
        let why = "taking claims away (persistentVolumeClaimRetentionPolicy) is not in this lab";
        record(api, set, NAME, "FailedSync", why).await;
        return Err(why.into());
    }
    let hash = hash(&spec["template"]);
    revise(api, stores, set, &hash).await;
    let update = format!("{}-{hash}", set.name());
    let current = set["status"]["currentRevision"].as_str().unwrap_or(&update).to_string();
    let first = spec["ordinals"]["start"].as_u64().unwrap_or(0);
    let wanted = spec["replicas"].as_u64().unwrap_or(1);
    let look = Look { api, stores, set, update, current, first, wanted };
    look.step().await;
    stores.statefulsets.set_status(api, set, look.status()).await;
    Ok(())
}

fn leaves(pod: &Value) -> bool {
    !pod["metadata"]["deletionTimestamp"].is_null()
}

impl Look<'_> {
    /// The set's pods by ordinal.
    fn pods(&self) -> BTreeMap<u64, Rc<Value>> {
        let begins = format!("{}-", self.set.name());
        let own = self.stores.pods.all().into_iter().filter(|pod| is_owned(pod, self.set));
        own.filter_map(|pod| Some((pod.name().strip_prefix(&begins)?.parse().ok()?, pod))).collect()
    }

    fn is_wanted(&self, number: u64) -> bool {
        number >= self.first && number - self.first < self.wanted
    }

    /// Takes the next step. With ordered pod management, each step waits for the previous one.
    async fn step(&self) {
        let in_order = self.set["spec"]["podManagementPolicy"] != "Parallel";
        let pods = self.pods();
        for number in self.first..self.first + self.wanted {
            match pods.get(&number) {
                None => self.start(number).await,
                Some(pod) if has_ended(pod) && !leaves(pod) => self.end(pod).await,
                Some(pod) if !leaves(pod) && is_ready(pod) => continue,
                Some(_) => {}
            }
            if in_order {
                return;
            }
        }
        for (_, pod) in pods.iter().rev().filter(|(number, _)| !self.is_wanted(**number)) {
            if !leaves(pod) {
                self.end(pod).await;
            }
            if in_order {
                return;
            }
        }
        self.replace(&pods).await;
    }

    /// Deletes outdated pods, highest ordinal first, within `maxUnavailable`.
    async fn replace(&self, pods: &BTreeMap<u64, Rc<Value>>) {
        let strategy = &self.set["spec"]["updateStrategy"];
        if strategy["type"] == "OnDelete" {
            return;
        }
        let rolling = &strategy["rollingUpdate"];
        let kept = self.first + rolling["partition"].as_u64().unwrap_or(0);
        let may_lack = share(&rolling["maxUnavailable"], self.wanted, false).max(1);
        let own = || pods.iter().filter(|(number, _)| self.is_wanted(**number));
        let lacking = own().filter(|(_, pod)| leaves(pod) || !is_ready(pod)).count() as u64;
        let is_old =
            |pod: &Value| pod["metadata"]["labels"][HASH] != self.update.as_str() && !leaves(pod);
        let old = own().rev().filter(|(number, pod)| **number >= kept && is_old(pod));
        let count = usize::try_from(may_lack.saturating_sub(lacking)).unwrap_or(usize::MAX);
        for (_, pod) in old.take(count) {
            self.end(pod).await;
        }
    }

    /// The template and revision for the pod with this ordinal.
    fn template(&self, number: u64) -> (Value, &str) {
        let rolling = &self.set["spec"]["updateStrategy"]["rollingUpdate"];
        let is_kept = number - self.first < rolling["partition"].as_u64().unwrap_or(0);
        let before = self.stores.revisions.get(self.set.namespace(), &self.current);
        match before.filter(|_| is_kept) {
            Some(revision) => {
                let mut template = revision["data"]["spec"]["template"].clone();
                template.as_object_mut().map(|fields| fields.remove("$patch"));
                (template, &self.current)
            }
            None => (self.set["spec"]["template"].clone(), &self.update),
        }
    }

    async fn start(&self, number: u64) {
        let (name, namespace) = (self.set.name(), self.set.namespace());
        let own = format!("{name}-{number}");
        let (template, revision) = self.template(number);
        let mut pod = json!({
            "apiVersion": "v1", "kind": "Pod", "metadata": template["metadata"], "spec": template["spec"],
        });
        let fields = &mut pod["metadata"];
        fields["name"] = own.clone().into();
        fields["namespace"] = namespace.into();
        fields["ownerReferences"] = owner(self.set);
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
            self.claim(claim, &claim_name, &own).await;
            volumes.retain(|volume| volume["name"] != claim["metadata"]["name"]);
            volumes.push(json!({
                "name": claim.name(), "persistentVolumeClaim": { "claimName": claim_name },
            }));
        }
        if !volumes.is_empty() {
            pod["spec"]["volumes"] = volumes.into();
        }
        let what = format!("create Pod {own} in StatefulSet {name}");
        let made = self.api.create(&self.stores.pods.resource.path(namespace, ""), &pod).await;
        match made {
            Ok(pod) => {
                self.stores.pods.keep(pod);
                self.tell("SuccessfulCreate", &format!("{what} successful")).await;
            }
            Err(status) => {
                let text = format!("{what} failed error: {}", status.message);
                self.tell("FailedCreate", &text).await;
            }
        }
    }

    /// Creates a pod's claim unless it already exists.
    async fn claim(&self, template: &Value, name: &str, pod: &str) {
        let mut claim = template.clone();
        claim["apiVersion"] = "v1".into();
        claim["kind"] = "PersistentVolumeClaim".into();
        claim["metadata"]["name"] = name.into();
        claim["metadata"]["labels"] = self.set["spec"]["selector"]["matchLabels"].clone();
        claim.as_object_mut().map(|fields| fields.remove("status"));
        let namespace = self.set.namespace();
        let target = format!("{CLAIMS}/{namespace}/persistentvolumeclaims");
        let what = format!("create Claim {name} Pod {pod} in StatefulSet {}", self.set.name());
        match self.api.create(&target, &claim).await {
            Ok(_) => self.tell("SuccessfulCreate", &format!("{what} success")).await,
            Err(status) if status.code == 409 => drop(self.api.refusal()),
            Err(status) => {
                self.tell("FailedCreate", &format!("{what} failed error: {}", status.message))
                    .await;
            }
        }
    }

    async fn end(&self, pod: &Value) {
        self.stores.pods.delete(self.api, pod, &json!({})).await;
        let (pod, set) = (pod.name(), self.set.name());
        let text = format!("delete Pod {pod} in StatefulSet {set} successful");
        self.tell("SuccessfulDelete", &text).await;
    }

    async fn tell(&self, reason: &str, text: &str) {
        record(self.api, self.set, NAME, reason, text).await;
    }

    fn status(&self) -> Value {
        let pods = self.pods();
        let count = |fits: &dyn Fn(&Value) -> bool| pods.values().filter(|pod| fits(pod)).count();
        let of = |revision: &str| {
            count(&|pod| !leaves(pod) && pod["metadata"]["labels"][HASH] == revision)
        };
        let (ready, updated) = (count(&|pod| is_ready(pod)), of(&self.update));
        let is_over = self.set["spec"]["updateStrategy"]["type"] != "OnDelete"
            && [ready, updated, pods.len()].iter().all(|count| *count as u64 == self.wanted);
        let current = if is_over { &self.update } else { &self.current };
        let mut status = json!({
            "availableReplicas": ready,
            "collisionCount": 0,
            "currentRevision": current,
            "observedGeneration": self.set["metadata"]["generation"],
            "replicas": pods.len(),
            "updateRevision": self.update,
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

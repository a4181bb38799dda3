//! Deleting objects, including graceful deletion and finalizers.

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use serde_json::json;

use crate::request::Request;
use crate::responses::Outcome;
use crate::{crds, graceful_deletion, meta};

use super::*;

/// Namespaces that a cluster cannot do without.
const IMMORTAL: [&str; 3] = ["default", "kube-public", "kube-system"];

impl ObjectRef<'_> {
    /// The eviction that `kubectl drain` requests. PodDisruptionBudgets are not checked.
    pub(crate) async fn evict(&self, request: &Request) -> Outcome<Value> {
        let options = DeleteOptions::for_eviction(request, self.name)?;
        ObjectRef { subresource: "", ..*self }.delete(&options).await?;
        Ok(Status::new(201, "", "").to_json())
    }

    /// Deletes a value only if it is unreadable (`corrupt_obj_deleter.go`). Its finalizers and
    /// dependents are unknown, so there is no waiting and no cleanup.
    pub(crate) async fn delete_corrupt(&self, options: &DeleteOptions) -> Outcome<Value> {
        let etcd = &self.server.etcd;
        let key = self.key();
        let named = &self.resource.name;
        for _ in 0..ATTEMPTS_MAX {
            let stored = self.read_from_etcd().await?;
            if stored.object().is_ok() {
                let why =
                    "unsafe deletion is not allowed because the object is decodable from storage";
                return Err(self.precondition_error(why));
            }
            if !options.is_dry_run() {
                let written = storage::delete(etcd, &key, stored.revision).await;
                if let WriteResult::Conflict(_) = written.map_err(|error| error.to_status())? {
                    continue;
                }
            }
            let details = Some(json!({ "name": self.name, "kind": named.kind }));
            return Ok(Status { details, ..Status::new(200, "", "") }.to_json());
        }
        Err(named.modified_error(self.name))
    }

    pub(crate) async fn delete(&self, options: &DeleteOptions) -> Outcome<Value> {
        let is_dry = options.is_dry_run();
        let waits_for = options.finalizer();
        let options = &options.0;
        let named = &self.resource.name;
        if named.kind == "Namespace" && IMMORTAL.contains(&self.name) {
            let message = format!(
                "namespaces \"{}\" is forbidden: this namespace may not be deleted",
                self.name
            );
            return Err(Status::new(403, "Forbidden", message));
        }
        if named.kind == "Namespace" {
            self.server.terminating_namespaces.add(self.name, self.server.kernel.now_us());
        }
        let kernel = &self.server.kernel;
        let now = meta::now(kernel);
        let left = std::cell::Cell::new(false);
        let object = self.guaranteed_update(is_dry, |before| {
            for (field, name) in [("uid", "UID"), ("resourceVersion", "ResourceVersion")] {
                let wanted = &options["preconditions"][field];
                let is = before.meta_text(field);
                if let Some(wanted) = wanted.as_str().filter(|wanted| *wanted != is) {
                    return Err(named.conflict_error(
                        self.name,
                        &format!(
                            "the {name} in the precondition ({wanted}) does not match the {name} in record ({is}). The \
                             object might have been deleted and then recreated"
                        ),
                    ));
                }
            }
            let mut object = before.clone();
            if self.resource.is_crd() {
                crds::mark_terminating(&mut object, &now);
            }
            if let Some(ending) = graceful_deletion::mark_terminating(before, options, kernel) {
                left.set(true);
                return Ok(WriteAction::Put(ending));
            }
            let fields = meta::metadata_mut(&mut object);
            let mut finalizers: Vec<Value> =
                fields.get("finalizers").and_then(Value::as_array).cloned().unwrap_or_default();
            finalizers.extend(waits_for.filter(|it| !finalizers.contains(&json!(it))).map(Value::from));
            left.set(!finalizers.is_empty());
            if finalizers.is_empty() {
                return Ok(WriteAction::Delete);
            }
            fields.insert("finalizers".into(), finalizers.into());
            // The grace period is already zero, so nothing changes.
            if before["metadata"]["deletionGracePeriodSeconds"] == 0 {
                return Ok(WriteAction::Put(before.clone()));
            }
            fields.insert("deletionTimestamp".into(), now.clone().into());
            fields.insert("deletionGracePeriodSeconds".into(), 0.into());
            let generation = fields.get("generation").and_then(Value::as_i64).unwrap_or(0);
            fields.insert("generation".into(), (generation + 1).into());
            Ok(WriteAction::Put(object))
        });
        let object = object.await?;
        if left.get() {
            return Ok(object);
        }
        Ok(json!({
            "kind": "Status",
            "apiVersion": "v1",
            "metadata": {},
            "status": "Success",
            "details": {
                "name": self.name, "group": named.group, "kind": named.plural, "uid": object["metadata"]["uid"],
            },
        }))
    }
}

//! Deleting objects, including graceful deletion and finalizers.

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use serde_json::json;

use crate::answer::Outcome;
use crate::request::Request;
use crate::{definitions, endings, meta};

use super::*;

/// Namespaces that a cluster cannot do without.
const IMMORTAL: [&str; 3] = ["default", "kube-public", "kube-system"];

impl ObjectRef<'_> {
    /// The eviction that `kubectl drain` requests. PodDisruptionBudgets are not checked.
    pub(crate) async fn evict(&self, request: &Request) -> Outcome<Value> {
        let options = DeleteOptions::of_eviction(request, self.name)?;
        ObjectRef { subresource: "", ..*self }.delete(&options).await?;
        Ok(Status::new(201, "", "").to_json())
    }

    /// Deletes a value only if it is unreadable (`corrupt_obj_deleter.go`). Its finalizers and
    /// dependents are unknown, so there is no waiting and no cleanup.
    pub(crate) async fn delete_corrupt(&self, options: &DeleteOptions) -> Outcome<Value> {
        let (etcd, key, named) = (&self.server.etcd, self.key(), &self.resource.named);
        for _ in 0..ROUNDS_MAX {
            let stored = self.stored().await?;
            if stored.object.is_ok() {
                let why =
                    "unsafe deletion is not allowed because the object is decodable from storage";
                return Err(self.invalid_object(why));
            }
            if !options.is_dry() {
                let written = storage::delete(etcd, &key, stored.revision).await;
                if let Written::Changed(_) = written.map_err(|error| error.told())? {
                    continue;
                }
            }
            let details = Some(json!({ "name": self.name, "kind": named.kind }));
            return Ok(Status { details, ..Status::new(200, "", "") }.to_json());
        }
        Err(named.modified(self.name))
    }

    pub(crate) async fn delete(&self, options: &DeleteOptions) -> Outcome<Value> {
        let (is_dry, waits_for, options) = (options.is_dry(), options.finalizer(), &options.0);
        let named = &self.resource.named;
        if named.kind == "Namespace" && IMMORTAL.contains(&self.name) {
            let message = format!(
                "namespaces \"{}\" is forbidden: this namespace may not be deleted",
                self.name
            );
            return Err(Status::new(403, "Forbidden", message));
        }
        if named.kind == "Namespace" {
            self.server.ending_namespaces.add(self.name, self.server.kernel.now_us());
        }
        let kernel = &self.server.kernel;
        let now = meta::now(kernel);
        let left = std::cell::Cell::new(false);
        let object = self.change(is_dry, |before| {
            for (field, name) in [("uid", "UID"), ("resourceVersion", "ResourceVersion")] {
                let (wanted, is) = (&options["preconditions"][field], before.meta_text(field));
                if let Some(wanted) = wanted.as_str().filter(|wanted| *wanted != is) {
                    return Err(named.conflict(
                        self.name,
                        &format!(
                            "the {name} in the precondition ({wanted}) does not match the {name} in record ({is}). The \
                             object might have been deleted and then recreated"
                        ),
                    ));
                }
            }
            let mut object = before.clone();
            if self.resource.is_definition() {
                definitions::end(&mut object, &now);
            }
            if let Some(ending) = endings::begin(before, options, kernel) {
                left.set(true);
                return Ok(Next::Put(ending));
            }
            let fields = meta::of(&mut object);
            let mut finalizers: Vec<Value> =
                fields.get("finalizers").and_then(Value::as_array).cloned().unwrap_or_default();
            finalizers.extend(waits_for.filter(|it| !finalizers.contains(&json!(it))).map(Value::from));
            left.set(!finalizers.is_empty());
            if finalizers.is_empty() {
                return Ok(Next::Delete);
            }
            fields.insert("finalizers".into(), finalizers.into());
            // The grace period is already zero, so nothing changes.
            if before["metadata"]["deletionGracePeriodSeconds"] == 0 {
                return Ok(Next::Put(before.clone()));
            }
            fields.insert("deletionTimestamp".into(), now.clone().into());
            fields.insert("deletionGracePeriodSeconds".into(), 0.into());
            let generation = fields.get("generation").and_then(Value::as_i64).unwrap_or(0);
            fields.insert("generation".into(), (generation + 1).into());
            Ok(Next::Put(object))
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

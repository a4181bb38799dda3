//! Kind-specific subresources: `pods/binding` and `namespaces/finalize`.

use apimachinery::{ResourceExt, Value};
use serde_json::json;

use crate::managed_fields::{self};
use crate::meta;
use crate::request::Request;
use crate::responses::Outcome;

use super::*;

impl ObjectRef<'_> {
    /// `pods/binding`: assigns a pod to a node.
    pub(crate) async fn bind(&self, request: &Request, binding: &Value) -> Outcome<Value> {
        let node = &binding["target"]["name"];
        let bound = self.guaranteed_update(request.is_dry_run(), |before| {
            let old = before["spec"]["nodeName"].text();
            if !old.is_empty() {
                let why = format!("pod {} is already assigned to node \"{old}\"", self.name);
                return Err(self.resource.name.conflict_error(self.name, &why));
            }
            let mut pod = before.clone();
            pod["spec"]["nodeName"] = node.clone();
            let now = meta::now(&self.server.kernel);
            pod["status"]["conditions"] = json!([{
                "type": "PodScheduled", "status": "True", "lastProbeTime": null, "lastTransitionTime": now,
            }]);
            managed_fields::update(before, &mut pod, &self.field_manager(request));
            Ok(WriteAction::Put(pod))
        });
        bound.await?;
        Ok(json!({ "kind": "Status", "apiVersion": "v1", "metadata": {}, "status": "Success" }))
    }

    /// `namespaces/finalize`: updates the finalizers once the namespace is empty.
    pub(crate) async fn finalize(&self, request: &Request, namespace: &Value) -> Outcome<Value> {
        let finalizers = &namespace["spec"]["finalizers"];
        let merge = |before: &Value| {
            let mut next = before.clone();
            next["spec"]["finalizers"] = finalizers.clone();
            self.prepare_update(request, before, next)
        };
        self.guaranteed_update(request.is_dry_run(), merge).await
    }
}

//! The `scale` subresource.

use apimachinery::kinds::to_typed_struct;
use apimachinery::{ResourceExt, Value};
use serde_json::json;

use crate::request::Request;
use crate::responses::{Outcome, type_mismatch_error};
use crate::table::{set_at_path, value_at_path};

use super::*;

impl ObjectRef<'_> {
    /// `Scale` of a custom resource.
    pub(super) fn to_scale(&self, object: &Value) -> Outcome<Value> {
        let paths = self.resource.scale.as_ref().ok_or_else(resource_not_found_error)?;
        let meta = &object["metadata"];
        let own = ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"];
        let meta = own.into_iter().filter(|name| !meta[*name].is_null());
        let meta = meta.map(|name| (name.to_string(), object["metadata"][name].clone())).collect();
        let count = |path: &str| value_at_path(object, path).int();
        let mut scale = json!({
            "kind": "Scale",
            "apiVersion": "autoscaling/v1",
            "metadata": Value::Object(meta),
            "spec": { "replicas": count(&paths.spec_replicas) },
            "status": { "replicas": count(&paths.status_replicas) },
        });
        let selector =
            paths.selector.as_ref().and_then(|path| value_at_path(object, path).as_str());
        if let Some(selector) = selector.filter(|selector| !selector.is_empty()) {
            scale["status"]["selector"] = selector.into();
        }
        Ok(scale)
    }

    /// `PUT` and `PATCH` of `Scale`.
    pub(super) async fn update_scale(
        &self,
        request: &Request,
        edit: impl Fn(&mut Value) -> Outcome<()>,
    ) -> Outcome<Value> {
        let paths = self.resource.scale.as_ref().ok_or_else(resource_not_found_error)?;
        let object = self.guaranteed_update(request.is_dry_run(), |before| {
            let mut scale = self.to_scale(before)?;
            edit(&mut scale)?;
            to_typed_struct("Scale", &scale)
                .map_err(|why| type_mismatch_error("Scale", "v1", &why))?;
            let revision = scale.meta_text("resourceVersion");
            if !revision.is_empty() && revision != before.meta_text("resourceVersion") {
                return Err(self.resource.name.modified_error(self.name));
            }
            let mut object = before.clone();
            set_at_path(&mut object, &paths.spec_replicas, scale["spec"]["replicas"].int().into());
            self.prepare_update(request, before, object)
        });
        self.to_scale(&object.await?)
    }
}

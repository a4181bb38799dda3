//! The `scale` subresource.

use apimachinery::kinds::typed_part;
use apimachinery::{ResourceExt, Value};
use serde_json::json;

use crate::answer::{Outcome, unfit};
use crate::request::Request;
use crate::table::{at, put_at};

use super::*;

impl ObjectRef<'_> {
    /// `Scale` of a custom resource.
    pub(super) fn scale(&self, object: &Value) -> Outcome<Value> {
        let paths = self.resource.scale.as_ref().ok_or_else(resource_not_found)?;
        let meta = &object["metadata"];
        let own = ["name", "namespace", "uid", "resourceVersion", "creationTimestamp"];
        let meta = own.into_iter().filter(|name| !meta[*name].is_null());
        let meta = meta.map(|name| (name.to_string(), object["metadata"][name].clone())).collect();
        let count = |path: &str| at(object, path).int();
        let mut scale = json!({
            "kind": "Scale",
            "apiVersion": "autoscaling/v1",
            "metadata": Value::Object(meta),
            "spec": { "replicas": count(&paths.wanted) },
            "status": { "replicas": count(&paths.present) },
        });
        let selector = paths.selector.as_ref().and_then(|path| at(object, path).as_str());
        if let Some(selector) = selector.filter(|selector| !selector.is_empty()) {
            scale["status"]["selector"] = selector.into();
        }
        Ok(scale)
    }

    /// `PUT` and `PATCH` of `Scale`.
    pub(super) async fn rescale(
        &self,
        request: &Request,
        edit: impl Fn(&mut Value) -> Outcome<()>,
    ) -> Outcome<Value> {
        let paths = self.resource.scale.as_ref().ok_or_else(resource_not_found)?;
        let object = self.change(request.is_dry(), |before| {
            let mut scale = self.scale(before)?;
            edit(&mut scale)?;
            typed_part("Scale", &scale).map_err(|why| unfit("Scale", "v1", &why))?;
            let revision = scale.meta_text("resourceVersion");
            if !revision.is_empty() && revision != before.meta_text("resourceVersion") {
                return Err(self.resource.named.modified(self.name));
            }
            let mut object = before.clone();
            put_at(&mut object, &paths.wanted, scale["spec"]["replicas"].int().into());
            self.merged(request, before, object)
        });
        self.scale(&object.await?)
    }
}

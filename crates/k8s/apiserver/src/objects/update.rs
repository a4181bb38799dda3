//! `PUT` and `PATCH`, server-side apply among them.

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value, patch, strategic};
use serde_json::json;

use crate::managed_fields::{self};
use crate::request::Request;
use crate::responses::{FieldError, Outcome, bad_request_error};
use crate::{built_in, graceful_deletion, meta};

use super::*;

impl ObjectRef<'_> {
    /// Validates an update from `before` to `new`, and decides whether to store or delete the
    /// object.
    pub(super) fn prepare_update(
        &self,
        request: &Request,
        before: &Value,
        mut new: Value,
    ) -> Outcome<WriteAction> {
        let named = &self.resource.name;
        let text = |object: &Value, field: &str| object.meta_text(field).to_string();
        if !["", self.name].contains(&new.name()) {
            return Err(bad_request_error(format!(
                "the name of the object ({}) does not match the name on the URL ({})",
                new.name(),
                self.name
            )));
        }
        if self.namespace.is_some_and(|own| !["", own].contains(&new.namespace())) {
            return Err(bad_request_error(
                "the namespace of the provided object does not match the namespace sent on the request",
            ));
        }
        let mut revision = text(&new, "resourceVersion");
        if !revision.is_empty() {
            let number = golang::number::parse_uint(&revision, 10);
            // Zero asks for an unconditional update, as no version does.
            if number.map_err(|why| Status::new(500, "", why))? == 0 {
                revision.clear();
            }
        }
        if revision.is_empty() && self.resource.is_crd() && self.subresource.is_empty() {
            let cause = FieldError::invalid(
                "metadata.resourceVersion",
                "0x0",
                "must be specified for an update",
            );
            return Err(named.invalid_error(self.name, &[cause]));
        }
        if !revision.is_empty() && revision != text(before, "resourceVersion") {
            return Err(named.modified_error(self.name));
        }
        let wanted = text(&new, "uid");
        let uid = text(before, "uid");
        if !wanted.is_empty() && wanted != uid {
            return Err(self.precondition_error(&format!(
                "Precondition failed: UID in precondition: {wanted}, UID in object meta: {uid}"
            )));
        }
        let old_meta = &before["metadata"];
        let fields = meta::metadata_mut(&mut new);
        for kept in [
            "creationTimestamp",
            "deletionGracePeriodSeconds",
            "deletionTimestamp",
            "generation",
            "name",
            "namespace",
            "resourceVersion",
            "uid",
        ] {
            match old_meta.get(kept) {
                Some(value) => fields.insert(kept.into(), value.clone()),
                None => fields.remove(kept),
            };
        }
        self.split_spec_and_status(before, &mut new);
        if self.resource.is_crd() && self.subresource.is_empty() {
            crate::crds::add_stored_version(&mut new);
        }
        // An apply has already updated the managed fields.
        if request.header("Content-Type") != APPLY_CONTENT_TYPE {
            managed_fields::update(before, &mut new, &self.field_manager(request));
        }
        if self.is_built_in() && self.subresource.is_empty() {
            let revised = built_in::prepare_for_update(self, before, &mut new);
            revised.map_err(|cause| named.invalid_error(self.name, &[cause]))?;
        }
        self.validate(&new, Some(before))?;
        let is_over = !new["metadata"]["deletionTimestamp"].is_null()
            && new["metadata"]["deletionGracePeriodSeconds"].as_u64().unwrap_or(0) == 0
            && new["metadata"]["finalizers"].as_array().is_none_or(Vec::is_empty)
            && !graceful_deletion::has_contents(&new);
        Ok(if is_over { WriteAction::Delete } else { WriteAction::Put(new) })
    }

    /// An object update keeps the old status, and a status update keeps the rest. A spec change
    /// increments the generation.
    pub(super) fn split_spec_and_status(&self, before: &Value, new: &mut Value) {
        if self.subresource == "status" {
            let mut kept = before.clone();
            kept["status"] = new["status"].take();
            if !new["metadata"]["managedFields"].is_null() {
                kept["metadata"]["managedFields"] = new["metadata"]["managedFields"].take();
            }
            if kept["status"].is_null()
                && let Some(fields) = kept.as_object_mut()
            {
                fields.remove("status");
            }
            *new = kept;
            return;
        }
        if self.resource.has_status
            && let Some(fields) = new.as_object_mut()
        {
            match before.get("status") {
                Some(status) => fields.insert("status".into(), status.clone()),
                None => fields.remove("status"),
            };
        }
        let differs = |one: &Value, other: &Value| {
            let mut fields = one.as_object().into_iter().flatten();
            fields.any(|(name, value)| name != "metadata" && other.get(name) != Some(value))
        };
        if !before["metadata"]["generation"].is_null()
            && (differs(before, new) || differs(new, before))
        {
            let generation = before["metadata"]["generation"].int();
            meta::metadata_mut(new).insert("generation".into(), (generation + 1).into());
        }
    }

    pub(crate) async fn replace(
        &self,
        request: &Request,
        body: Value,
    ) -> Outcome<(Value, Vec<String>)> {
        self.check_namespace_for_update().await?;
        if self.subresource == "scale" {
            let scaled = self.update_scale(request, |scale| {
                *scale = body.clone();
                Ok(())
            });
            return Ok((scaled.await?, Vec::new()));
        }
        let (object, warnings) = self.decode_body(request, body)?;
        let merge = |before: &Value| self.prepare_update(request, before, object.clone());
        Ok((self.guaranteed_update(request.is_dry_run(), merge).await?, warnings))
    }

    pub(crate) async fn patch(&self, request: &Request) -> Outcome<(Value, Vec<String>)> {
        let kind = request.header("Content-Type").split(';').next().unwrap_or_default();
        if kind == APPLY_CONTENT_TYPE {
            return self.apply(request).await;
        }
        self.check_namespace_for_update().await?;
        let typed = self.resource.kind();
        let is_strategic = kind == "application/strategic-merge-patch+json";
        let is_list = match kind {
            "application/json-patch+json" => true,
            "application/merge-patch+json" => false,
            _ if is_strategic && typed.is_some() => false,
            _ => return Err(Status::new(415, "UnsupportedMediaType", PATCH_TYPE_ERROR)),
        };
        let body = request.json().map_err(|_| bad_request_error("invalid JSON patch"))?;
        let edit = |object: &mut Value| {
            if let Some(kind) = typed.filter(|_| is_strategic) {
                *object = strategic::apply(kind, object, &body).map_err(bad_request_error)?;
                return Ok(());
            }
            if !is_list {
                patch::apply_merge(object, &body);
                return Ok(());
            }
            patch::apply_json(object, &body).map_err(|_| {
                let text = "the server rejected our request due to an error in our request";
                Status { details: Some(json!({})), ..Status::new(422, "Invalid", text) }
            })
        };
        if self.subresource == "scale" {
            return Ok((self.update_scale(request, edit).await?, Vec::new()));
        }
        let warnings = std::cell::RefCell::new(Vec::new());
        let object = self.guaranteed_update(request.is_dry_run(), |before| {
            let mut object = before.clone();
            edit(&mut object)?;
            let (object, unknown) = self.decode_body(request, object)?;
            warnings.replace(unknown);
            self.prepare_update(request, before, object)
        });
        let object = object.await?;
        Ok((object, warnings.take()))
    }

    /// Server-side apply.
    pub(super) async fn apply(&self, request: &Request) -> Outcome<(Value, Vec<String>)> {
        let text = std::str::from_utf8(request.body())
            .map_err(|error| bad_request_error(error.to_string()))?;
        let body = match serde_json::from_str(text) {
            Ok(body) => body,
            Err(_) => apimachinery::yaml::read(text)
                .map_err(|error| bad_request_error(format!("error decoding YAML: {error}")))?,
        };
        let manager = self.field_manager(request);
        let (config, warnings) = self.decode_apply_config(request, body)?;
        let is_forced = request.is_query_set("force");
        let changed = self.guaranteed_update(request.is_dry_run(), |before| {
            let object = managed_fields::server_side_apply(before, &config, &manager, is_forced)?;
            let (object, _) = self.decode_body(request, object)?;
            self.prepare_update(request, before, object)
        });
        let changed = match self.check_namespace_for_update().await {
            Ok(()) => changed.await,
            Err(status) => Err(status),
        };
        match changed {
            Err(status) if status.reason == "NotFound" => {
                let mut object = config.clone();
                self.init_metadata(&mut object);
                let bare = json!({ "metadata": {} });
                let owned = managed_fields::server_side_apply(&bare, &config, &manager, true)?;
                object["metadata"]["managedFields"] = owned["metadata"]["managedFields"].clone();
                let (object, _) = self.decode_body(request, object)?;
                Ok((self.admit_and_store(request, object).await?, warnings))
            }
            object => Ok((object?, warnings)),
        }
    }
}

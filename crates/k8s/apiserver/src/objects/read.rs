//! Decodes and validates request bodies.

use apimachinery::kinds::{into_typed, unknown_fields};
use apimachinery::{ResourceExt, Value};

use crate::request::Request;
use crate::responses::{Outcome, bad_request_error, type_mismatch_error};
use crate::schema;
use crate::storage::Encoding;
use crate::table::value_at_path;
use crate::{built_in, crds, meta};

use super::*;

impl ObjectRef<'_> {
    /// Decodes a body as an object of this resource: checks its kind, fills in defaults, and drops
    /// or rejects unknown fields.
    pub(super) fn decode_body(
        &self,
        request: &Request,
        mut object: Value,
    ) -> Outcome<(Value, Vec<String>)> {
        let kind = &self.resource.name.kind;
        let version = self.resource.api_version();
        // For built-in kinds, a missing kind or version is taken from the path.
        if let Some(fields) = object.as_object_mut().filter(|_| self.resource.kind().is_some()) {
            fields.entry("kind").or_insert_with(|| kind.as_str().into());
            fields.entry("apiVersion").or_insert_with(|| version.as_str().into());
        }
        let given = |field: &str| object[field].string();
        let given_kind = given("kind");
        let given_version = given("apiVersion");
        if given_kind.is_empty() {
            return Err(bad_request_error("Object 'Kind' is missing in the request body"));
        }
        if given_version != version {
            return Err(bad_request_error(format!(
                "the API version in the data ({given_version}) does not match the expected API version ({version})"
            )));
        }
        if given_kind != *kind {
            return Err(bad_request_error(format!(
                "{given_kind} in version \"{}\" cannot be handled as a {kind}: no kind \"{given_kind}\" is registered \
                 for version \"{version}\"",
                self.resource.version
            )));
        }
        let unknown = self.prune_unknown_fields(&mut object)?;
        let texts: Vec<String> =
            unknown.iter().map(|field| format!("unknown field \"{field}\"")).collect();
        if request.query("fieldValidation") == Some("Strict") && !texts.is_empty() {
            let why = format!("strict decoding error: {}", texts.join(", "));
            return Err(type_mismatch_error(kind, &self.resource.version, &why));
        }
        let should_report = request.query("fieldValidation") != Some("Ignore");
        schema::set_defaults(&mut object, &self.resource.schema);
        if self.resource.is_crd() {
            crds::set_defaults(&mut object);
        } else if self.resource.encoding == Encoding::BuiltIn {
            built_in::set_defaults(&mut object);
        }
        Ok((object, if should_report { texts } else { Vec::new() }))
    }

    /// Removes unknown fields and returns their paths.
    pub(super) fn prune_unknown_fields(&self, object: &mut Value) -> Outcome<Vec<String>> {
        let Some(kind) = self.resource.kind() else {
            return Ok(schema::prune(object, &self.resource.schema));
        };
        let unknown = unknown_fields(kind, object);
        *object = into_typed(kind, object.take())
            .map_err(|why| type_mismatch_error(kind.name, &self.resource.version, &why))?;
        Ok(unknown)
    }

    /// Validates an object, and an update against the object it replaces.
    pub(super) fn validate(&self, object: &Value, before: Option<&Value>) -> Outcome<()> {
        let mut causes = meta::validate(object);
        if let Some(before) = before {
            causes.extend(check_no_new_finalizers(before, object));
        }
        causes.extend(schema::validate(object, &self.resource.schema));
        if self.resource.is_crd() {
            causes.extend(crds::validate(object));
        } else if self.resource.encoding == Encoding::BuiltIn {
            causes.extend(built_in::validate(object, before));
        }
        // Ratcheting: an invalid field that has not changed does not block the update.
        if let Some(before) = before {
            causes.retain(|cause| {
                let old = value_at_path(before, &cause.field);
                let new = value_at_path(object, &cause.field);
                old != new || old.is_null()
            });
        }
        if causes.is_empty() {
            Ok(())
        } else {
            Err(self.resource.name.invalid_error(self.name, &causes))
        }
    }

    /// Decodes an apply configuration without defaults, so the manager owns only the fields it set.
    pub(super) fn decode_apply_config(
        &self,
        request: &Request,
        body: Value,
    ) -> Outcome<(Value, Vec<String>)> {
        let (_, warnings) = self.decode_body(request, body.clone())?;
        let mut config = body;
        if self.resource.kind().is_none() {
            schema::prune(&mut config, &self.resource.schema);
        }
        Ok((config, warnings))
    }
}

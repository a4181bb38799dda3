//! Decodes and validates request bodies.

use apimachinery::kinds::{into_typed, unknown};
use apimachinery::{ResourceExt, Value};

use crate::answer::{Outcome, bad_request, unfit};
use crate::request::Request;
use crate::schema;
use crate::storage::Form;
use crate::table::at;
use crate::{built_in, definitions, meta};

use super::*;

impl ObjectRef<'_> {
    /// Decodes a body as an object of this resource: checks its kind, fills in defaults, and drops
    /// or rejects unknown fields.
    pub(super) fn read(
        &self,
        request: &Request,
        mut object: Value,
    ) -> Outcome<(Value, Vec<String>)> {
        let (kind, version) = (&self.resource.named.kind, self.resource.api_version());
        // For built-in kinds, a missing kind or version is taken from the path.
        if let Some(fields) = object.as_object_mut().filter(|_| self.resource.kind().is_some()) {
            fields.entry("kind").or_insert_with(|| kind.as_str().into());
            fields.entry("apiVersion").or_insert_with(|| version.as_str().into());
        }
        let given = |field: &str| object[field].string();
        let (given_kind, given_version) = (given("kind"), given("apiVersion"));
        if given_kind.is_empty() {
            return Err(bad_request("Object 'Kind' is missing in the request body"));
        }
        if given_version != version {
            return Err(bad_request(format!(
                "the API version in the data ({given_version}) does not match the expected API version ({version})"
            )));
        }
        if given_kind != *kind {
            return Err(bad_request(format!(
                "{given_kind} in version \"{}\" cannot be handled as a {kind}: no kind \"{given_kind}\" is registered \
                 for version \"{version}\"",
                self.resource.version
            )));
        }
        let unknown = self.known_fields(&mut object)?;
        let texts: Vec<String> =
            unknown.iter().map(|field| format!("unknown field \"{field}\"")).collect();
        if request.query("fieldValidation") == Some("Strict") && !texts.is_empty() {
            let why = format!("strict decoding error: {}", texts.join(", "));
            return Err(unfit(kind, &self.resource.version, &why));
        }
        let is_told = request.query("fieldValidation") != Some("Ignore");
        schema::fill(&mut object, &self.resource.schema);
        if self.resource.is_definition() {
            definitions::fill(&mut object);
        } else if self.resource.form == Form::BuiltIn {
            built_in::fill(&mut object);
        }
        Ok((object, if is_told { texts } else { Vec::new() }))
    }

    /// Removes unknown fields and returns their paths.
    pub(super) fn known_fields(&self, object: &mut Value) -> Outcome<Vec<String>> {
        let Some(kind) = self.resource.kind() else {
            return Ok(schema::prune(object, &self.resource.schema));
        };
        let unknown = unknown(kind, object);
        *object = into_typed(kind, object.take())
            .map_err(|why| unfit(kind.name, &self.resource.version, &why))?;
        Ok(unknown)
    }

    /// Validates an object, and an update against the object it replaces.
    pub(super) fn check(&self, object: &Value, before: Option<&Value>) -> Outcome<()> {
        let mut causes = meta::check(object);
        if let Some(before) = before {
            causes.extend(new_finalizers(before, object));
        }
        causes.extend(schema::check(object, &self.resource.schema));
        if self.resource.is_definition() {
            causes.extend(definitions::check(object));
        } else if self.resource.form == Form::BuiltIn {
            causes.extend(built_in::check(object, before));
        }
        // Ratcheting: an invalid field that has not changed does not block the update.
        if let Some(before) = before {
            causes.retain(|cause| {
                let (old, new) = (at(before, &cause.field), at(object, &cause.field));
                old != new || old.is_null()
            });
        }
        match causes.is_empty() {
            true => Ok(()),
            false => Err(self.resource.named.invalid(self.name, &causes)),
        }
    }

    /// Decodes an apply configuration without defaults, so the manager owns only the fields it set.
    pub(super) fn read_config(
        &self,
        request: &Request,
        body: Value,
    ) -> Outcome<(Value, Vec<String>)> {
        let (_, warnings) = self.read(request, body.clone())?;
        let mut config = body;
        if self.resource.kind().is_none() {
            schema::prune(&mut config, &self.resource.schema);
        }
        Ok((config, warnings))
    }
}

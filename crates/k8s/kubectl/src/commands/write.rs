//! Sends changes to the server, after cli-runtime's `resource.Helper`, and handles the flags common
//! to all writing commands.

use apimachinery::Value;
use proto::http::Header;

use crate::client::{Request, Resource, encode_query};
use crate::context::{Context, DryRun};
use crate::failure::{Failure, Outcome};
use crate::targets::Target;
use apimachinery::field_path::get_or_insert;

/// The patch type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PatchType {
    Json,
    Merge,
    Strategic,
    Apply,
}

impl PatchType {
    pub(super) fn content_type(self) -> &'static str {
        match self {
            PatchType::Json => "application/json-patch+json",
            PatchType::Merge => "application/merge-patch+json",
            PatchType::Strategic => "application/strategic-merge-patch+json",
            PatchType::Apply => "application/apply-patch+yaml",
        }
    }
}

/// The common options of a command that writes objects.
pub(super) struct Writer<'c> {
    context: &'c Context,
    pub(super) dry_run: DryRun,
    pub(super) manager: String,
    /// Empty where the command has no `--validate`.
    validation: &'static str,
    subresource: &'c str,
}

impl<'c> Writer<'c> {
    pub(super) async fn new(context: &'c Context) -> Outcome<Writer<'c>> {
        let dry_run = context.dry_run().await?;
        let flags = &context.flags;
        let validation = match flags.find("validate") {
            Some(_) => field_validation(context)?,
            None => "",
        };
        let manager = flags.text("field-manager").into();
        let subresource = flags.text("subresource");
        Ok(Writer { context, dry_run, manager, validation, subresource })
    }

    /// A copy that uses another field manager.
    pub(super) fn with_field_manager(&self, name: &str) -> Writer<'c> {
        Writer { manager: name.into(), ..*self }
    }

    fn query_string(&self, more: &[(&str, &str)]) -> String {
        let dry_run = if self.dry_run == DryRun::Server { "All" } else { "" };
        let mut pairs = vec![
            ("dryRun", dry_run),
            ("fieldManager", &self.manager),
            ("fieldValidation", self.validation),
        ];
        pairs.extend(more);
        encode_query(&pairs)
    }

    fn path(&self, target: &Target) -> String {
        match self.subresource {
            "" => target.path(),
            name => format!("{}/{name}", target.path()),
        }
    }

    pub(super) async fn get(&self, target: &Target) -> Outcome<Value> {
        self.context.client().await?.fetch_object(target.get_request()).await
    }

    pub(super) async fn create(&self, target: &Target) -> Outcome<Value> {
        let mut object = target.object.clone();
        if let Some(metadata) = object["metadata"].as_object_mut() {
            metadata.remove("resourceVersion");
        }
        self.create_in_namespace(&target.resource, &target.namespace, &object).await
    }

    pub(super) async fn create_in_namespace(
        &self,
        resource: &Resource,
        namespace: &str,
        object: &Value,
    ) -> Outcome<Value> {
        let path = format!("{}{}", resource.path(namespace), self.query_string(&[]));
        let request = Request::with_body("POST", path, object).with_subject(resource.full_name());
        self.context.client().await?.fetch_object(request).await
    }

    /// An object without a `resourceVersion` unconditionally replaces the live one.
    pub(super) async fn replace(&self, target: &Target) -> Outcome<Value> {
        let mut object = target.object.clone();
        if object["metadata"]["resourceVersion"].as_str().is_none_or(str::is_empty) {
            let existing = self.get(target).await?;
            *get_or_insert(&mut object, &["metadata", "resourceVersion"]) =
                existing["metadata"]["resourceVersion"].clone();
        }
        let path = format!("{}{}", self.path(target), self.query_string(&[]));
        let request = Request::with_body("PUT", path, &object).with_subject(target.error_subject());
        self.context.client().await?.fetch_object(request).await
    }

    pub(super) async fn patch(
        &self,
        target: &Target,
        kind: PatchType,
        patch: &str,
    ) -> Outcome<Value> {
        self.patch_with_params(target, kind, patch, &[]).await
    }

    pub(super) async fn patch_with_params(
        &self,
        target: &Target,
        kind: PatchType,
        patch: &str,
        more: &[(&str, &str)],
    ) -> Outcome<Value> {
        let request = Request {
            method: "PATCH",
            target: format!("{}{}", self.path(target), self.query_string(more)),
            headers: vec![Header::new("Content-Type", kind.content_type())],
            body: patch.into(),
            subject: target.error_subject(),
        };
        self.context.client().await?.fetch_object(request).await
    }
}

/// Maps `--validate` to the server's `fieldValidation` parameter.
pub(super) fn field_validation(context: &Context) -> Outcome<&'static str> {
    let given = context.flags.text("validate");
    match golang::number::parse_bool(given) {
        Ok(true) => return Ok("Strict"),
        Ok(false) => return Ok("Ignore"),
        Err(_) => {}
    }
    match given {
        "strict" | "" => Ok("Strict"),
        "warn" => Ok("Warn"),
        "ignore" => Ok("Ignore"),
        _ => Err(Failure::Text(format!(
            "invalid - validate option \"{given}\"; must be one of: strict (or true), warn, ignore (or false)"
        ))),
    }
}

pub(crate) const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

/// Stores the object in its last-applied annotation, for a later `apply`.
pub(crate) fn save_config(object: &mut Value) {
    let text = last_applied(object);
    *get_or_insert(object, &["metadata", "annotations", LAST_APPLIED]) = text.into();
}

/// The value of the last-applied annotation: the object as one line of JSON, without that
/// annotation.
pub(super) fn last_applied(object: &Value) -> String {
    let mut object = object.clone();
    let annotations = get_or_insert(&mut object, &["metadata", "annotations"]);
    match annotations.as_object_mut() {
        Some(annotations) => drop(annotations.remove(LAST_APPLIED)),
        None => *annotations = Value::Object(serde_json::Map::new()),
    }
    apimachinery::json::marshal(&object) + "\n"
}

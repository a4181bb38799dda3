//! Parses and validates `DeleteOptions` (`endpoints/handlers/delete.go`).

use apimachinery::json::marshal;
use apimachinery::kinds::to_typed_struct;
use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use golang::number::parse_int;
use serde_json::json;

use crate::request::Request;
use crate::responses::{FieldError, Outcome, ResourceName, bad_request_error};

const KIND: &str = "DeleteOptions";
/// Asks for the deletion of a value that cannot be read.
const UNSAFE: &str = "ignoreStoreReadErrorWithClusterBreakingPotential";
const POLICY: &str = "propagationPolicy";
const ORPHANS: &str = "orphanDependents";
const GRACE: &str = "gracePeriodSeconds";
const POLICIES: [&str; 3] = ["Foreground", "Background", "Orphan"];

/// Options that have been checked.
#[derive(Default)]
pub(crate) struct DeleteOptions(pub(super) Value);

impl DeleteOptions {
    /// Reads the options from the body, or from the query if there is no body.
    pub(crate) fn from_request(request: &Request) -> Outcome<DeleteOptions> {
        if !request.body().is_empty() {
            return DeleteOptions::from_json(&request.json()?);
        }
        let mut given = json!({ "dryRun": request.query_values("dryRun").collect::<Value>() });
        if let Some(text) = request.query(GRACE) {
            given[GRACE] = parse_int(text, 10).map_err(bad_request_error)?.into();
        }
        if let Some(policy) = request.query(POLICY) {
            given[POLICY] = policy.into();
        }
        for name in [ORPHANS, UNSAFE] {
            if let Some(text) = request.query(name) {
                given[name] = (text != "0" && !text.eq_ignore_ascii_case("false")).into();
            }
        }
        DeleteOptions::from_json(&given)
    }

    /// Null is treated as no options.
    fn from_json(given: &Value) -> Outcome<DeleteOptions> {
        let options = DeleteOptions(to_typed_struct(KIND, given).map_err(bad_request_error)?);
        let is_set = |name: &&str| !options.0[name].is_null();
        let policy = &options.0[POLICY];
        let dry_run = &options.0["dryRun"];
        let mut causes = Vec::new();
        if is_set(&POLICY) && is_set(&ORPHANS) {
            let why = "orphanDependents and deletionPropagation cannot be both set";
            causes.push(FieldError::invalid(POLICY, &marshal(policy), why));
        }
        if policy.as_str().is_some_and(|policy| !POLICIES.contains(&policy)) {
            let known: Vec<_> =
                POLICIES.iter().chain(&["nil"]).map(|it| format!("\"{it}\"")).collect();
            causes.push(FieldError::unsupported(POLICY, &marshal(policy), &known));
        }
        if dry_run.items().iter().any(|stage| stage != "All") {
            causes.push(FieldError::unsupported("dryRun", &marshal(dry_run), &["\"All\"".into()]));
        }
        if options.is_unsafe() {
            for name in [POLICY, ORPHANS, GRACE, "preconditions"].into_iter().filter(is_set) {
                let why = format!("cannot be set together with .{name}");
                causes.push(FieldError::invalid(UNSAFE, "true", &why));
            }
        }
        if causes.is_empty() { Ok(options) } else { Err(invalid_options_error(&causes)) }
    }

    /// The options of a collection delete.
    pub(crate) fn for_collection(request: &Request) -> Outcome<DeleteOptions> {
        let options = DeleteOptions::from_request(request)?;
        if options.is_unsafe() {
            let why = "is not allowed with DELETECOLLECTION, try again after removing the option";
            return Err(invalid_options_error(&[FieldError::invalid(UNSAFE, "true", why)]));
        }
        Ok(options)
    }

    /// The options inside an `Eviction`. Its query may also request a dry run.
    pub(super) fn for_eviction(request: &Request, pod: &str) -> Outcome<DeleteOptions> {
        let mut options = DeleteOptions::from_json(&request.json()?["deleteOptions"])?;
        if options.is_unsafe() {
            let why = "can not be set for pod eviction, try after removing the option";
            let cause = FieldError::invalid(&format!("deleteOptions.{UNSAFE}"), "true", why);
            return Err(resource_name("policy", "Eviction").invalid_error(pod, &[cause]));
        }
        if request.is_dry_run() {
            options.0["dryRun"] = json!(["All"]);
        }
        Ok(options)
    }

    pub(crate) fn is_unsafe(&self) -> bool {
        self.0[UNSAFE] == true
    }

    pub(super) fn is_dry_run(&self) -> bool {
        !self.0["dryRun"][0].is_null()
    }

    /// The finalizer that keeps the object until the garbage collector has handled its dependents.
    pub(super) fn finalizer(&self) -> Option<&'static str> {
        match self.0[POLICY].as_str() {
            Some("Foreground") => Some("foregroundDeletion"),
            Some("Orphan") => Some("orphan"),
            _ => (self.0[ORPHANS] == true).then_some("orphan"),
        }
    }
}

fn invalid_options_error(causes: &[FieldError]) -> Status {
    resource_name("meta.k8s.io", KIND).invalid_error("", causes)
}

fn resource_name(group: &str, kind: &str) -> ResourceName {
    ResourceName { group: group.into(), plural: String::new(), kind: kind.into() }
}

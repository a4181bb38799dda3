//! Lists: resource versions, pagination, selectors and expiry errors (`storage/cacher`,
//! `apis/meta/internalversion/validation`).

use std::rc::Rc;

use apimachinery::selector::{Selector, fields};
use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use bytes::Bytes;
use golang::base64::{decode_padded, encode_padded};
use golang::quote::quote;
use proto::etcdserverpb::RangeRequest;
use serde_json::json;

use crate::cache::BLOCK_US;
use crate::etcd::{Failure, prefix_end};
use crate::registry::Resource;
use crate::request::Request;
use crate::responses::{FieldError, Outcome, ResourceName, bad_request_error, expired_error};
use crate::serve::Server;
use crate::storage::StoredObject;
use crate::table::{IncludeObject, value_at_path};

const TOO_OLD: &str = "The resourceVersion for the provided list is too old.";
const CONTINUE_TOO_OLD: &str = "The provided continue parameter is too old to display a consistent list result. You can \
    start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder \
    of the results. Continuing with the provided token results in an inconsistent list - objects that were created, \
    modified, or deleted between the time the first chunk was returned and now may show up in the list.";
/// The error when a request's `timeout` ends before its revision is reached.
pub(crate) const TIMEOUT_ERROR: &str =
    "Timeout: request did not complete within the allotted timeout";
/// The version field of a continue token.
const TOKEN_VERSION: &str = "meta.k8s.io/v1";

/// The resource and namespace of a list or watch.
pub(crate) struct ListScope<'s> {
    pub(crate) server: &'s Server,
    pub(crate) resource: &'s Resource,
    pub(crate) namespace: Option<&'s str>,
}

pub(crate) struct Selectors {
    labels: Selector,
    fields: fields::Selector,
}

impl Selectors {
    pub(crate) fn from_request(request: &Request, resource: &Resource) -> Outcome<Selectors> {
        let text = |name: &str| request.query(name).unwrap_or_default();
        let labels = Selector::parse(text("labelSelector")).map_err(bad_request_error)?;
        let fields = fields::Selector::parse(text("fieldSelector")).map_err(bad_request_error)?;
        for field in fields.terms.iter().map(|term| &term.field) {
            let is_usual = ["metadata.name", "metadata.namespace"].contains(&field.as_str());
            if !is_usual && !resource.selectable.iter().any(|known| known == field) {
                return Err(bad_request_error(format!("field label not supported: {field}")));
            }
        }
        Ok(Selectors { labels, fields })
    }

    pub(crate) fn match_object(&self, object: &Value) -> bool {
        let field = |name: &str| match value_at_path(object, &format!(".{name}")) {
            Value::Null => String::new(),
            Value::String(text) => text.clone(),
            value => value.to_string(),
        };
        self.labels.matches(object.labels()) && self.fields.matches(field)
    }

    fn are_empty(&self) -> bool {
        self.labels.is_everything() && self.fields.terms.is_empty()
    }
}

/// A continue token.
struct ContinueToken {
    revision: i64,
    /// The last key of the page before, below the scope's prefix, and a zero byte.
    start: String,
}

impl ContinueToken {
    fn decode(text: &str) -> Outcome<ContinueToken> {
        let wrong = |why: &str| {
            bad_request_error(format!("invalid continue token: continue key is not valid: {why}"))
        };
        let padded = format!("{text}{}", "=".repeat((4 - text.len() % 4) % 4));
        let bytes = decode_padded(&padded.replace('-', "+").replace('_', "/"));
        let bytes = bytes.ok_or_else(|| wrong("illegal base64 data at input byte 0"))?;
        golang::unmarshal::unmarshal(&bytes).map_err(|why| wrong(&why))?;
        let token: Value =
            serde_json::from_slice(&bytes).map_err(|error| wrong(&error.to_string()))?;
        if token["v"] != TOKEN_VERSION {
            return Err(wrong("server does not recognize this encoded version"));
        }
        let start = token["start"].as_str().filter(|start| !start.is_empty());
        let start = start.ok_or_else(|| wrong("encoded start key is missing or not valid"))?;
        Ok(ContinueToken { revision: token["rv"].int(), start: start.into() })
    }

    fn encode(&self) -> String {
        let start = golang::json::encode_string(&self.start);
        let json =
            format!("{{\"v\":\"{TOKEN_VERSION}\",\"rv\":{},\"start\":{start}}}", self.revision);
        encode_padded(json.as_bytes())
            .replace('+', "-")
            .replace('/', "_")
            .trim_end_matches('=')
            .into()
    }
}

/// Validates the options of a list or watch. `ListOptions` are refused as an object without a name.
pub(crate) fn check_options(request: &Request, is_watch: bool) -> Outcome<()> {
    const MATCH: &str = "resourceVersionMatch";
    const INITIAL: &str = "sendInitialEvents";
    let has = |name: &str| request.query(name).is_some();
    let matching = request.query(MATCH);
    let mut causes = Vec::new();
    let mut forbid = |is_wrong: bool, field: &str, why: &str| {
        causes.extend(is_wrong.then(|| FieldError::forbidden(field, why)));
    };
    if is_watch {
        let why = "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan";
        forbid(has(INITIAL) && matching != Some("NotOlderThan"), MATCH, why);
        let why =
            "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided";
        forbid(has(MATCH) && !has(INITIAL), MATCH, why);
    } else {
        let why = "resourceVersionMatch is forbidden unless resourceVersion is provided";
        forbid(has(MATCH) && !has("resourceVersion"), MATCH, why);
        let why = "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\"";
        forbid(
            matching == Some("Exact") && request.query("resourceVersion") == Some("0"),
            MATCH,
            why,
        );
        forbid(has(INITIAL), INITIAL, "sendInitialEvents is forbidden for list");
    }
    let why = "resourceVersionMatch is forbidden when continue is provided";
    forbid(has(MATCH) && has("continue"), MATCH, why);
    let known: &[&str] = if is_watch { &["NotOlderThan"] } else { &["Exact", "NotOlderThan", ""] };
    if let Some(matching) = matching.filter(|it| !known.contains(it)) {
        let known: Vec<String> = known.iter().map(|it| quote(it.as_bytes())).collect();
        causes.push(FieldError::unsupported(MATCH, &quote(matching.as_bytes()), &known));
    }
    if causes.is_empty() {
        return Ok(());
    }
    let named =
        ResourceName { group: String::new(), plural: String::new(), kind: "ListOptions".into() };
    Err(named.invalid_error("", &causes))
}

/// The error for a revision that the server has not reached.
pub(crate) fn too_large_revision_error(wanted: i64, current: i64) -> Status {
    let cause =
        json!({ "reason": "ResourceVersionTooLarge", "message": "Too large resource version" });
    let message = format!("Timeout: Too large resource version: {wanted}, current: {current}");
    Status { details: Some(json!({ "causes": [cause] })), ..Status::new(504, "Timeout", message) }
}

impl ListScope<'_> {
    /// The key prefix, without a trailing slash.
    pub(crate) fn prefix(&self) -> String {
        let namespace = self.namespace.map(|namespace| format!("/{namespace}")).unwrap_or_default();
        format!("{}{}{namespace}", self.server.prefix, self.resource.dir)
    }

    pub(crate) fn requested_revision(request: &Request) -> Outcome<Option<i64>> {
        let wrong = |text: &str, why: String| {
            let value = quote(text.as_bytes());
            bad_request_error(format!(
                "invalid resource version: resourceVersion: Invalid value: {value}: {why}"
            ))
        };
        let Some(text) = request.query("resourceVersion") else { return Ok(None) };
        match golang::number::parse_uint(text, 10) {
            Ok(number) => Ok(Some(i64::try_from(number).unwrap_or(i64::MAX))),
            Err(why) => Err(wrong(text, why)),
        }
    }

    /// Whether lists and watches use the watch cache. Events do not: they are numerous and seldom
    /// read.
    pub(crate) fn has_cache(&self) -> bool {
        self.server.etcd.settings.has_cache && self.resource.name.kind != "Event"
    }

    /// Waits until the cache is at least as new as a revision.
    pub(crate) async fn wait_for_revision(&self, request: &Request, revision: i64) -> Outcome<()> {
        let cache = &self.resource.cache;
        let etcd = &self.server.etcd;
        cache.wait_until_ready().await;
        let timeout_ns =
            request.query("timeout").and_then(|text| golang::duration::parse_ns(text).ok());
        let requested_us =
            timeout_ns.and_then(|ns| u64::try_from(ns / 1_000).ok()).filter(|us| *us > 0);
        let wait_us = requested_us.map_or(BLOCK_US, |requested_us| requested_us.min(BLOCK_US));
        match cache.wait_for_revision(etcd, revision, etcd.kernel.now_us() + wait_us).await {
            true => Ok(()),
            false if wait_us < BLOCK_US => Err(Status::new(504, "Timeout", TIMEOUT_ERROR)),
            false => Err(too_large_revision_error(revision, cache.revision())),
        }
    }

    /// All objects as they were at a revision. `too_old` is the error if it has been compacted.
    async fn list_at_revision(
        &self,
        request: &Request,
        revision: i64,
        too_old: &str,
    ) -> Outcome<Vec<Rc<StoredObject>>> {
        if self.has_cache()
            && revision >= self.server.etcd.compacted_revision(&(self.prefix() + "/"))
        {
            self.wait_for_revision(request, revision).await?;
            if let Some(objects) = self.resource.cache.objects_at(revision) {
                return Ok(objects);
            }
        }
        match self.list_from_etcd(revision).await {
            Ok((objects, _)) => Ok(objects),
            Err(Failure::Status(status)) if status.message.ends_with("has been compacted") => {
                Err(expired_error(too_old))
            }
            Err(Failure::Status(status)) if status.message.ends_with("is a future revision") => {
                Err(too_large_revision_error(revision, 0))
            }
            Err(error) => Err(error.to_status()),
        }
    }

    /// The newest objects with their revision, which is at least `min_revision`. Without
    /// `min_revision` the read is consistent: it sees every write that etcd has acknowledged.
    async fn list_latest(
        &self,
        request: &Request,
        min_revision: Option<i64>,
    ) -> Outcome<(Vec<Rc<StoredObject>>, i64)> {
        let cache = &self.resource.cache;
        let etcd = &self.server.etcd;
        let is_cached = self.has_cache()
            && match min_revision {
                Some(min_revision) => {
                    self.wait_for_revision(request, min_revision).await.map(|()| true)?
                }
                None if etcd.supports_progress() => {
                    cache.catch_up(etcd).await.map_err(|it| it.to_status())?
                }
                None => false,
            };
        if is_cached {
            return Ok((cache.objects(), cache.revision()));
        }
        let (objects, now) = self.list_from_etcd(0).await.map_err(|error| error.to_status())?;
        min_revision
            .filter(|min_revision| *min_revision > now)
            .map_or(Ok((objects, now)), |it| Err(too_large_revision_error(it, now)))
    }

    /// Reads the objects from etcd at a revision (0 for the latest). Also returns etcd's current
    /// revision.
    pub(crate) async fn list_from_etcd(
        &self,
        revision: i64,
    ) -> Result<(Vec<Rc<StoredObject>>, i64), Failure> {
        let prefix = self.prefix() + "/";
        let range = RangeRequest {
            key: Bytes::from(prefix.clone()),
            range_end: prefix_end(&prefix),
            revision,
            ..RangeRequest::default()
        };
        let answer = self.server.etcd.range(&range).await?;
        let stored = |kv| {
            Rc::new(StoredObject::decode(self.server.etcd.encryption(), kv, self.resource.encoding))
        };
        let now = answer.header.map_or(0, |header| header.revision);
        Ok((answer.kvs.iter().map(stored).collect(), now))
    }

    /// The objects that a request selects, with the list's metadata.
    pub(crate) async fn list(&self, request: &Request) -> Outcome<(Vec<Value>, Value)> {
        let prefix = self.prefix() + "/";
        let selectors = Selectors::from_request(request, self.resource)?;
        check_options(request, false)?;
        let revision = Self::requested_revision(request)?;
        let limit = request.query_number("limit")?;
        let token = request.query("continue").map(ContinueToken::decode).transpose()?;
        if token.is_some() && revision.is_some_and(|revision| revision > 0) {
            return Err(bad_request_error(
                "specifying resource version is not allowed when using continue",
            ));
        }
        // With `resourceVersion=0` the cache ignores the limit.
        let is_any = self.has_cache() && revision == Some(0) && token.is_none();
        let limit = limit.filter(|limit| *limit > 0 && !is_any);
        // A first page is read at exactly its revision unless the request says otherwise.
        let is_exact =
            request.query("resourceVersionMatch").map_or(limit.is_some(), |it| it == "Exact");
        let (all, at) = match (&token, revision) {
            (Some(ContinueToken { revision: at @ 1.., .. }), _) => {
                (self.list_at_revision(request, *at, CONTINUE_TOO_OLD).await?, *at)
            }
            (Some(_), _) => self.list_latest(request, None).await?,
            (None, Some(at @ 1..)) if is_exact => {
                (self.list_at_revision(request, at, TOO_OLD).await?, at)
            }
            (None, min_revision) => self.list_latest(request, min_revision).await?,
        };
        let from = token.map(|token| self.prefix() + &token.start).unwrap_or_default();
        let mut objects = Vec::new();
        let mut last = String::new();
        let mut left = 0_u64;
        for stored in all.iter().filter(|it| it.key.starts_with(&prefix) && it.key >= from) {
            let object =
                stored.object().as_ref().map_err(|why| self.corrupt_object_error(stored, why))?;
            if !selectors.match_object(object) {
                continue;
            }
            if limit.is_some_and(|limit| objects.len() as u64 == limit) {
                left += 1;
                continue;
            }
            last.clone_from(&stored.key);
            objects.push(self.to_served_version(object.clone()));
        }
        let mut meta = json!({ "continue": "", "resourceVersion": at.to_string() });
        if left > 0 {
            let start = format!("{}\0", &last[self.prefix().len()..]);
            meta["continue"] = ContinueToken { revision: at, start }.encode().into();
            if selectors.are_empty() {
                meta["remainingItemCount"] = left.into();
            }
        }
        Ok((objects, meta))
    }

    pub(crate) fn to_served_version(&self, mut object: Value) -> Value {
        object["apiVersion"] = self.resource.api_version().into();
        object
    }

    pub(crate) fn corrupt_object_error(&self, stored: &StoredObject, why: &str) -> Status {
        let message = format!(
            "failed to read one or more {} from the storage: {}",
            self.resource.name.qualified(),
            StoredObject::corrupt_error(&stored.key, why)
        );
        Status::new(500, "StorageReadError", message)
    }
}

/// Whether the client asks for a table, and which part of each object its rows include.
pub(crate) fn wants_table(request: &Request) -> Option<IncludeObject> {
    let is_table = request.header("Accept").split(',').next()?.contains("as=Table");
    is_table.then(|| match request.query("includeObject") {
        Some("Object") => IncludeObject::Object,
        Some("None") => IncludeObject::Nothing,
        _ => IncludeObject::Metadata,
    })
}

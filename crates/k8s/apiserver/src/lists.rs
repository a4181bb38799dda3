//! Lists: resource versions, pagination, selectors and expiry errors (`storage/cacher`,
//! `apis/meta/internalversion/validation`).

use std::rc::Rc;

use apimachinery::selector::{Selector, fields};
use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use bytes::Bytes;
use proto::base64::{decode_padded, encode_padded};
use proto::etcdserverpb::RangeRequest;
use serde_json::json;

use crate::answer::{Cause, Named, Outcome, bad_request, expired};
use crate::etcd::{Failure, prefix_end};
use crate::registry::Resource;
use crate::request::Request;
use crate::serve::Server;
use crate::storage::Stored;
use crate::table::{Include, at};

const TOO_OLD: &str = "The resourceVersion for the provided list is too old.";
const CONTINUE_TOO_OLD: &str = "The provided continue parameter is too old to display a consistent list result. You can \
    start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder \
    of the results. Continuing with the provided token results in an inconsistent list - objects that were created, \
    modified, or deleted between the time the first chunk was returned and now may show up in the list.";
/// The version field of a continue token.
const TOKEN_VERSION: &str = "meta.k8s.io/v1";

/// The resource and namespace of a list or watch.
pub(crate) struct Scope<'s> {
    pub(crate) server: &'s Server,
    pub(crate) resource: &'s Resource,
    pub(crate) namespace: Option<&'s str>,
}

pub(crate) struct Selectors {
    labels: Selector,
    fields: fields::Selector,
}

impl Selectors {
    pub(crate) fn read(request: &Request, resource: &Resource) -> Outcome<Selectors> {
        let text = |name: &str| request.query(name).unwrap_or_default();
        let labels = Selector::parse(text("labelSelector")).map_err(bad_request)?;
        let fields = fields::Selector::parse(text("fieldSelector")).map_err(bad_request)?;
        for field in fields.terms.iter().map(|term| &term.field) {
            let is_usual = ["metadata.name", "metadata.namespace"].contains(&field.as_str());
            if !is_usual && !resource.selectable.iter().any(|known| known == field) {
                return Err(bad_request(format!("field label not supported: {field}")));
            }
        }
        Ok(Selectors { labels, fields })
    }

    pub(crate) fn match_object(&self, object: &Value) -> bool {
        let field = |name: &str| match at(object, &format!(".{name}")) {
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
struct Token {
    revision: i64,
    /// The last key of the page before, below the scope's prefix, and a zero byte.
    start: String,
}

impl Token {
    fn read(text: &str) -> Outcome<Token> {
        let wrong = |why: &str| {
            bad_request(format!("invalid continue token: continue key is not valid: {why}"))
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
        Ok(Token { revision: token["rv"].int(), start: start.into() })
    }

    fn text(&self) -> String {
        let start = golang::json::string(&self.start);
        let json =
            format!("{{\"v\":\"{TOKEN_VERSION}\",\"rv\":{},\"start\":{start}}}", self.revision);
        encode_padded(json.as_bytes())
            .replace('+', "-")
            .replace('/', "_")
            .trim_end_matches('=')
            .into()
    }
}

/// `ListOptions` are refused as an object without a name.
fn bad_options(cause: Cause) -> Status {
    let named = Named { group: String::new(), plural: String::new(), kind: "ListOptions".into() };
    Status { code: 422, ..named.invalid("", &[cause]) }
}

impl Scope<'_> {
    /// The key prefix, without a trailing slash.
    pub(crate) fn prefix(&self) -> String {
        let namespace = self.namespace.map(|namespace| format!("/{namespace}")).unwrap_or_default();
        format!("{}{}{namespace}", self.server.prefix, self.resource.dir)
    }

    pub(crate) fn revision(request: &Request) -> Outcome<Option<i64>> {
        let wrong = |text: &str, why: String| {
            let value = golang::quote::quote(text.as_bytes());
            bad_request(format!(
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
        self.server.etcd.settings.has_cache && self.resource.named.kind != "Event"
    }

    /// All objects as they were at that revision.
    async fn at(&self, revision: i64) -> Option<Vec<Rc<Stored>>> {
        let known = self.resource.cache.objects_at(revision).filter(|_| self.has_cache());
        match known {
            Some(objects) => Some(objects),
            None => self.stored(revision).await.ok().map(|(objects, _)| objects),
        }
    }

    /// Reads the objects from etcd at a revision (0 for the latest). Also returns etcd's current
    /// revision.
    pub(crate) async fn stored(&self, revision: i64) -> Result<(Vec<Rc<Stored>>, i64), Failure> {
        let prefix = self.prefix() + "/";
        let range = RangeRequest {
            key: Bytes::from(prefix.clone()),
            range_end: prefix_end(&prefix),
            revision,
            ..RangeRequest::default()
        };
        let answer = self.server.etcd.range(&range).await?;
        let stored =
            |kv| Rc::new(Stored::of(self.server.etcd.encryption(), kv, self.resource.form));
        let now = answer.header.map_or(0, |header| header.revision);
        Ok((answer.kvs.iter().map(stored).collect(), now))
    }

    /// The objects that a request selects, with the list's metadata.
    pub(crate) async fn list(&self, request: &Request) -> Outcome<(Vec<Value>, Value)> {
        let (cache, prefix) = (&self.resource.cache, self.prefix() + "/");
        let selectors = Selectors::read(request, self.resource)?;
        let (revision, matching) =
            (Self::revision(request)?, request.query("resourceVersionMatch"));
        if matching.is_some() && revision.is_none() {
            let why = "resourceVersionMatch is forbidden unless resourceVersion is provided";
            return Err(bad_options(Cause::forbidden("resourceVersionMatch", why)));
        }
        let token = request.query("continue").map(Token::read).transpose()?;
        let has_cache = self.has_cache();
        let is_any = has_cache && revision == Some(0) && token.is_none();
        if is_any {
            cache.ready().await;
        } else if has_cache {
            cache.catch_up(&self.server.etcd).await.map_err(|error| error.told())?;
        }
        let exact = token.as_ref().map(|token| token.revision);
        let exact = exact.or(revision.filter(|_| matching == Some("Exact")));
        let (all, at) = match exact {
            None if has_cache => (cache.objects(), cache.revision()),
            None => self.stored(0).await.map_err(|error| error.told())?,
            Some(exact) => match self.at(exact).await {
                Some(objects) => (objects, exact),
                None if token.is_some() => return Err(expired(CONTINUE_TOO_OLD)),
                None => return Err(expired(TOO_OLD)),
            },
        };
        let from = token.map(|token| self.prefix() + &token.start).unwrap_or_default();
        // With `resourceVersion=0` the cache ignores the limit.
        let limit = request.number("limit")?.filter(|limit| *limit > 0 && !is_any);
        let (mut objects, mut last, mut left) = (Vec::new(), String::new(), 0_u64);
        for stored in all.iter().filter(|it| it.key.starts_with(&prefix) && it.key >= from) {
            let object = stored.object.clone().map_err(|why| self.damaged(stored, &why))?;
            if !selectors.match_object(&object) {
                continue;
            }
            if limit.is_some_and(|limit| objects.len() as u64 == limit) {
                left += 1;
                continue;
            }
            last.clone_from(&stored.key);
            objects.push(self.served(object));
        }
        let mut meta = json!({ "continue": "", "resourceVersion": at.to_string() });
        if left > 0 {
            let start = format!("{}\0", &last[self.prefix().len()..]);
            meta["continue"] = Token { revision: at, start }.text().into();
            if selectors.are_empty() {
                meta["remainingItemCount"] = left.into();
            }
        }
        Ok((objects, meta))
    }

    pub(crate) fn served(&self, mut object: Value) -> Value {
        object["apiVersion"] = self.resource.api_version().into();
        object
    }

    fn damaged(&self, stored: &Stored, why: &str) -> Status {
        let message = format!(
            "failed to read one or more {} from the storage: {}",
            self.resource.named.qualified(),
            Stored::damage(&stored.key, why)
        );
        Status::new(500, "StorageReadError", message)
    }
}

/// Whether the client asks for a table, and which part of each object its rows include.
pub(crate) fn wants_table(request: &Request) -> Option<Include> {
    let is_table = request.header("Accept").split(',').next()?.contains("as=Table");
    is_table.then(|| match request.query("includeObject") {
        Some("Object") => Include::Object,
        Some("None") => Include::Nothing,
        _ => Include::Metadata,
    })
}

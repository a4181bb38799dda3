//! Single-object verbs (`registry/generic/registry/store.go`): validation and defaulting in
//! upstream's order, and conditional writes for optimistic concurrency.

mod create;
mod delete;
mod options;
mod read;
mod scales;
mod status;
mod update;

use std::rc::Rc;

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use bytes::Bytes;

use crate::lists::{ListScope, too_large_revision_error};
use crate::managed_fields::Manager;
use crate::registry::{Resource, group_version};
use crate::request::Request;
use crate::responses::{FieldError, Outcome, internal_error};
use crate::serve::Server;
use crate::storage::{self, Encoding, StoredObject, WriteResult, with_revision};
use crate::{built_in, meta};

pub(crate) use options::DeleteOptions;

/// The maximum number of attempts at a write that keeps conflicting.
const ATTEMPTS_MAX: u32 = 5;
const PATCH_TYPE_ERROR: &str = "the body of the request was in an unknown format - accepted media types include: \
    application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml";

/// One object that a request is about.
pub(crate) struct ObjectRef<'s> {
    pub(crate) server: &'s Server,
    pub(crate) resource: &'s Resource,
    pub(crate) namespace: Option<&'s str>,
    pub(crate) name: &'s str,
    /// `status`, `scale`, or empty.
    pub(crate) subresource: &'s str,
}

/// The action to take on an object.
pub(crate) enum WriteAction {
    Put(Value),
    Delete,
}

impl ObjectRef<'_> {
    pub(crate) fn key(&self) -> String {
        self.server.prefix.clone() + &self.unprefixed_key()
    }

    /// The key without the etcd prefix, as some errors show it.
    fn unprefixed_key(&self) -> String {
        let namespace = self.namespace.map(|namespace| format!("/{namespace}")).unwrap_or_default();
        format!("{}{namespace}/{}", self.resource.dir, self.name)
    }

    fn decoded_object(&self, stored: &StoredObject) -> Outcome<Value> {
        let damaged =
            |why: &String| internal_error(StoredObject::corrupt_error(&self.unprefixed_key(), why));
        stored
            .object()
            .clone()
            .map_err(|why| damaged(&why))
            .map(|object| self.to_served_version(object))
    }

    /// In the version that was asked for.
    fn to_served_version(&self, mut object: Value) -> Value {
        object["apiVersion"] = self.resource.api_version().into();
        object
    }

    fn field_manager(&self, request: &Request) -> Manager {
        let is_scale = self.subresource == "scale";
        Manager {
            name: request.field_manager(),
            api_version: self.resource.api_version(),
            subresource: self.subresource.into(),
            claimed_path: self
                .resource
                .scale
                .as_ref()
                .filter(|_| is_scale)
                .map(|it| it.spec_replicas.clone()),
            time: meta::now(&self.server.kernel),
        }
    }

    /// Reads the current value from etcd.
    async fn read_from_etcd(&self) -> Outcome<StoredObject> {
        let stored = storage::get(&self.server.etcd, &self.key(), self.resource.encoding).await;
        stored
            .map_err(|error| error.to_status())?
            .ok_or_else(|| self.resource.name.not_found_error(self.name))
    }

    /// The conflict error for a stored object that fails the request's preconditions.
    fn precondition_error(&self, why: &str) -> Status {
        let why = format!(
            "StorageError: invalid object, Code: 4, Key: {}, ResourceVersion: 0, AdditionalErrorMsg: {why}",
            self.key()
        );
        self.resource.name.conflict_error(self.name, &why)
    }

    pub(crate) async fn get(&self) -> Outcome<Value> {
        self.response_object(&self.read_from_etcd().await?)
    }

    /// Like `get`, but from the cache if the request names a `resourceVersion`. That needs no quorum.
    pub(crate) async fn get_for_request(&self, request: &Request) -> Outcome<Value> {
        let ObjectRef { server, resource, namespace, .. } = *self;
        let scope = ListScope { server, resource, namespace };
        match ListScope::requested_revision(request)? {
            Some(min_revision) if scope.has_cache() => {
                scope.wait_for_revision(request, min_revision).await?
            }
            Some(min_revision) => {
                let now =
                    server.etcd.revision(&self.key()).await.map_err(|error| error.to_status())?;
                return if min_revision > now {
                    Err(too_large_revision_error(min_revision, now))
                } else {
                    self.get().await
                };
            }
            None => return self.get().await,
        }
        let stored = resource.cache.get(&self.key());
        self.response_object(&*stored.ok_or_else(|| resource.name.not_found_error(self.name))?)
    }

    /// The `apiVersion` of a custom resource in etcd, whichever version the request uses.
    fn storage_api_version(&self) -> Option<String> {
        let Resource { name, storage_version, encoding, .. } = self.resource;
        (*encoding == Encoding::Custom).then(|| group_version(&name.group, storage_version))
    }

    /// Encodes an object for etcd.
    fn encode(&self, object: &Value) -> Outcome<Bytes> {
        let converted = self.storage_api_version().map(|version| {
            let mut object = object.clone();
            object["apiVersion"] = version.into();
            object
        });
        storage::encode_object(&self.server.etcd, converted.as_ref().unwrap_or(object))
            .map_err(internal_error)
    }

    /// Whether an update must rewrite a value with the current key and storage version.
    fn is_stale(&self, stored: &StoredObject) -> bool {
        let version = stored.object().as_ref().map_or("", |object| object["apiVersion"].text());
        stored.is_stale || self.storage_api_version().is_some_and(|wanted| wanted != version)
    }

    fn response_object(&self, stored: &StoredObject) -> Outcome<Value> {
        let object = self.decoded_object(stored)?;
        match self.subresource {
            "scale" => self.to_scale(&object),
            _ => Ok(object),
        }
    }

    /// Replaces an object with the result of `change`, retrying on conflicts.
    pub(crate) async fn guaranteed_update(
        &self,
        is_dry: bool,
        change: impl Fn(&Value) -> Outcome<WriteAction>,
    ) -> Outcome<Value> {
        let server = self.server;
        let key = self.key();
        let mut known = self.resource.cache.get(&key);
        // The cached object may be stale.
        let mut is_sure = false;
        for _ in 0..ATTEMPTS_MAX {
            let stored = match known.take() {
                Some(stored) => stored,
                None => {
                    is_sure = true;
                    Rc::new(self.read_from_etcd().await?)
                }
            };
            let attempt =
                self.decoded_object(&stored).and_then(|before| Ok((change(&before)?, before)));
            let (next, before) = match attempt {
                Err(_) if !is_sure => continue,
                attempt => attempt?,
            };
            let is_gone = matches!(next, WriteAction::Delete);
            let written = match next {
                WriteAction::Put(object) => {
                    let same = object == before && !self.is_stale(&stored);
                    if same && !is_sure {
                        continue;
                    }
                    if same || is_dry {
                        return Ok(object);
                    }
                    let bytes = self.encode(&object)?;
                    let written = storage::put(&server.etcd, &key, bytes, stored.revision, 0).await;
                    (written, object)
                }
                WriteAction::Delete if is_dry => return Ok(before),
                WriteAction::Delete => {
                    let written = storage::delete(&server.etcd, &key, stored.revision).await;
                    (written, before.clone())
                }
            };
            match (written.0.map_err(|error| error.to_status())?, written.1) {
                (WriteResult::Done(revision), object) => {
                    match (self.is_built_in(), is_gone) {
                        (true, true) => built_in::after_delete(self, &object).await,
                        (true, false) => built_in::after_update(self, &before, &object).await,
                        _ => {}
                    }
                    return Ok(with_revision(object, revision));
                }
                (WriteResult::Conflict(existing), _) => {
                    is_sure = true;
                    known = existing.map(|kv| {
                        Rc::new(StoredObject::decode(
                            server.etcd.encryption(),
                            &kv,
                            self.resource.encoding,
                        ))
                    });
                    if known.is_none() {
                        return Err(self.resource.name.not_found_error(self.name));
                    }
                }
            }
        }
        Err(self.resource.name.modified_error(self.name))
    }
}

/// The content type of a server-side apply.
const APPLY_CONTENT_TYPE: &str = "application/apply-patch+yaml";

pub(crate) fn resource_not_found_error() -> Status {
    Status::new(404, "NotFound", "the server could not find the requested resource")
}

/// Rejects finalizers added to an object that is being deleted.
fn check_no_new_finalizers(before: &Value, new: &Value) -> Option<FieldError> {
    if before["metadata"]["deletionTimestamp"].is_null() {
        return None;
    }
    let of = |object: &Value| object["metadata"]["finalizers"].items().to_vec();
    let before = of(before);
    let new: Vec<String> =
        of(new).iter().filter(|it| !before.contains(it)).map(ToString::to_string).collect();
    (!new.is_empty()).then(|| {
        let why = format!(
            "no new finalizers can be added if the object is being deleted, found new finalizers []string{{{}}}",
            new.join(", ")
        );
        FieldError::forbidden("metadata.finalizers", &why)
    })
}

/// The name of a new object, which may be left to the server.
pub(crate) fn resolve_name(server: &Rc<Server>, object: &Value) -> String {
    let name = object.name();
    let begins = object.meta_text("generateName");
    if name.is_empty() && !begins.is_empty() {
        return format!("{begins}{}", meta::random_suffix(&server.kernel));
    }
    name.into()
}

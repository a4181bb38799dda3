//! Creating objects.

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use serde_json::json;

use crate::managed_fields::{self};
use crate::request::Request;
use crate::responses::{Outcome, bad_request_error};
use crate::storage::{self, Encoding, WriteResult, with_revision};
use crate::{built_in, crds, meta};

use super::*;

/// `missingNamespaceWait`.
const MISSING_NAMESPACE_US: u64 = 50_000;

impl ObjectRef<'_> {
    pub(crate) async fn create(
        &self,
        request: &Request,
        body: Value,
    ) -> Outcome<(Value, Vec<String>)> {
        let (mut object, warnings) = self.decode_body(request, body)?;
        if !object.meta_text("resourceVersion").is_empty() {
            return Err(bad_request_error(
                "resourceVersion should not be set on objects to be created",
            ));
        }
        self.check_namespace().await?;
        self.init_metadata(&mut object);
        let manager = self.field_manager(request);
        let bare = json!({ "metadata": {} });
        if object["metadata"]["managedFields"].is_null() {
            managed_fields::update(&bare, &mut object, &manager);
        }
        Ok((self.admit_and_store(request, object).await?, warnings))
    }

    /// Rejects objects in a missing or terminating namespace (`NamespaceLifecycle`), if this server
    /// has namespaces.
    pub(super) async fn check_namespace(&self) -> Outcome<()> {
        let all = self.server.registry.get("", "v1", "namespaces");
        let (Some(resource), Some(name)) = (all, self.namespace) else { return Ok(()) };
        let place = self.namespace_ref(&resource, name);
        let namespace = match place.cached_namespace().await {
            Some(namespace) => namespace,
            None => place.get().await?,
        };
        if namespace["status"]["phase"] != "Terminating" {
            return Ok(());
        }
        let message = format!(
            "{} \"{}\" is forbidden: unable to create new content in namespace {name} because it is being terminated",
            self.resource.name.qualified(),
            self.name
        );
        Err(Status::new(403, "Forbidden", message))
    }

    /// Rejects changes to an object whose namespace is gone. It can still be deleted.
    pub(super) async fn check_namespace_for_update(&self) -> Outcome<()> {
        let all = self.server.registry.get("", "v1", "namespaces");
        let (Some(resource), Some(name)) = (all, self.namespace) else { return Ok(()) };
        let place = self.namespace_ref(&resource, name);
        if resource.cache.get(&place.key()).is_some() {
            return Ok(());
        }
        // A missing object is reported first.
        self.read_from_etcd().await?;
        place.get().await.map(drop)
    }

    fn namespace_ref<'n>(&'n self, resource: &'n Resource, name: &'n str) -> ObjectRef<'n> {
        ObjectRef { server: self.server, resource, namespace: None, name, subresource: "" }
    }

    /// The cached namespace, after a short wait if it is missing. `None` if etcd must be asked.
    async fn cached_namespace(&self) -> Option<Value> {
        let cache = &self.resource.cache;
        let known = || cache.get(&self.key()).and_then(|stored| self.decoded_object(&stored).ok());
        if cache.revision() > 0 && known().is_none() {
            self.server.kernel.sleep_us(MISSING_NAMESPACE_US).await;
        }
        let is_ending =
            self.server.terminating_namespaces.contains(self.name, self.server.kernel.now_us());
        known().filter(|namespace| !is_ending || namespace["status"]["phase"] != "Active")
    }

    /// Admits, validates and stores a new object. Fields added from here on have no manager.
    pub(super) async fn admit_and_store(
        &self,
        request: &Request,
        mut object: Value,
    ) -> Outcome<Value> {
        if self.is_built_in() {
            built_in::admit(self, &mut object).await?;
            // A CertificateSigningRequest records its requester.
            if object["kind"] == "CertificateSigningRequest" && request.user.is_authenticated() {
                object["spec"]["username"] = request.user.name.as_str().into();
                object["spec"]["groups"] = json!(request.user.groups);
            }
        } else if self.resource.is_crd() {
            crds::init_status(&mut object);
        }
        let added = match self.validate(&object, None) {
            Ok(()) => self.store_new(request, object.clone()).await,
            Err(status) => Err(status),
        };
        if self.is_built_in() {
            match &added {
                Ok(object) if !request.is_dry_run() => {
                    built_in::after_update(self, &Value::Null, object).await
                }
                _ => built_in::after_delete(self, &object).await,
            }
        }
        added
    }

    pub(super) fn is_built_in(&self) -> bool {
        self.resource.encoding == Encoding::BuiltIn && !self.resource.is_crd()
    }

    pub(super) async fn store_new(&self, request: &Request, object: Value) -> Outcome<Value> {
        if request.is_dry_run() {
            let existing = storage::get(&self.server.etcd, &self.key(), self.resource.encoding)
                .await
                .map_err(|error| error.to_status())?;
            return match existing {
                Some(_) => Err(self.resource.name.already_exists_error(self.name)),
                None => Ok(object),
            };
        }
        let etcd = &self.server.etcd;
        let bytes = self.encode(&object)?;
        let lease = match self.resource.name.kind.as_str() {
            "Event" => etcd.event_lease(&self.key()).await.map_err(|error| error.to_status())?,
            _ => 0,
        };
        let written = storage::put(etcd, &self.key(), bytes, 0, lease).await;
        match written.map_err(|error| error.to_status())? {
            WriteResult::Done(revision) => Ok(with_revision(object, revision)),
            WriteResult::Conflict(_) => Err(self.resource.name.already_exists_error(self.name)),
        }
    }

    /// Sets the server-generated metadata of a new object.
    pub(super) fn init_metadata(&self, object: &mut Value) {
        let kernel = &self.server.kernel;
        let uid = meta::new_uid(kernel);
        let now = meta::now(kernel);
        let name = self.name;
        let namespace = self.namespace;
        let fields = meta::metadata_mut(object);
        for gone in
            ["deletionTimestamp", "deletionGracePeriodSeconds", "selfLink", "resourceVersion"]
        {
            fields.remove(gone);
        }
        fields.insert("name".into(), name.into());
        fields.insert("uid".into(), uid.into());
        fields.insert("creationTimestamp".into(), now.into());
        fields.insert("generation".into(), 1.into());
        match namespace {
            Some(namespace) => fields.insert("namespace".into(), namespace.into()),
            None => fields.remove("namespace"),
        };
        if self.resource.has_status
            && let Some(fields) = object.as_object_mut()
        {
            fields.remove("status");
        }
    }
}

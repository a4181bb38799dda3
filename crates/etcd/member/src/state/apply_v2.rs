//! Applies v2 requests (`etcdserver/apply_v2.go`) and mirrors cluster changes in the v2 store.
//!
//! A v2 entry is a bare marshalled `Request`. In 3.4 and 3.5, members publish their names and the
//! leader sets the cluster version that way. [`crate::Membership`] is authoritative, and the tree
//! under `/0` mirrors it so that a snapshot file contains both. Two cases that are fatal in etcd
//! are ignored here: unparsable attributes or versions, and attributes of an unknown member.

use std::sync::Arc;

use proto::etcdserverpb::Request;
use proto::membershippb::Attributes;
use proto::{Profile, Status};
use v2store::{Code, Error, Event, Precondition, TtlOptionSet};

use super::attributes::{
    MEMBERS, REMOVED_MEMBERS, VERSION, attributes_json, attributes_path, member_id_from_path,
    raft_attributes_json, read_attributes,
};
use super::{PERMS, State};
use crate::MemberConfig;
use crate::conf_change::{Change, Kind};
use crate::version::Version;

/// The result of a request: an event, or `None` if no client waits for it.
pub(crate) type V2Result = Result<Option<Arc<Event>>, Error>;

const V2_STAGE: &str = "for stage --v2-deprecation=write-only";

const PERMANENT: TtlOptionSet = TtlOptionSet { expire_ns: None, refresh: false };

impl State {
    /// Applies one v2 request.
    pub(crate) fn apply_v2(&mut self, request: &Request, unix_ns: i64) -> V2Result {
        let path = &request.path;
        let prev = Precondition {
            prev_value: request.prev_value.as_str(),
            prev_index: request.prev_index,
        };
        let compares = !prev.prev_value.is_empty() || prev.prev_index != 0;
        let store = &mut self.v2;
        let value = request.val.as_str();
        let event = match request.method.as_str() {
            "POST" => {
                store.create(path, request.dir, value, true, ttl_options(request), unix_ns)?
            }
            "PUT" => match request.prev_exist {
                Some(false) => {
                    store.create(path, request.dir, value, false, ttl_options(request), unix_ns)?
                }
                Some(true) if !compares => {
                    if self.profile >= Profile::V3_5 && value.is_empty() {
                        refuse_directory(store, path)?;
                    }
                    store.update(path, value, ttl_options(request), unix_ns)?
                }
                _ if compares => {
                    store.compare_and_swap(path, prev, value, ttl_options(request), unix_ns)?
                }
                _ => return self.set_v2(request, unix_ns),
            },
            "DELETE" if compares => store.compare_and_delete(path, prev, unix_ns)?,
            "DELETE" => store.delete(path, request.dir, request.recursive, unix_ns)?,
            "QGET" => Arc::new(store.get(path, request.recursive, unix_ns)?),
            "SYNC" => {
                store.delete_expired_keys(request.time, unix_ns);
                return Ok(None);
            }
            // etcd's ErrUnknownMethod, which no client waits for.
            _ => return Ok(None),
        };
        Ok(Some(event))
    }

    /// A plain PUT: a user's, a member's attributes, or the cluster's version.
    fn set_v2(&mut self, request: &Request, unix_ns: i64) -> V2Result {
        if let Some(id) = member_id_from_path(&request.path) {
            if let Some(Attributes { name, client_urls }) = read_attributes(&request.val) {
                self.publish(id, name, client_urls, unix_ns);
            }
            return Ok(None);
        }
        if request.path == VERSION {
            if Version::parse(&request.val).is_some() {
                self.set_cluster_version(&request.val, unix_ns);
            }
            return Ok(None);
        }
        let path = &request.path;
        let value = &request.val;
        self.v2.set(path, request.dir, value, ttl_options(request), unix_ns).map(Some)
    }

    /// Sets a member's name and client URLs.
    pub(super) fn publish(&mut self, id: u64, name: String, urls: Vec<String>, unix_ns: i64) {
        if self.membership.get(id).is_none() {
            return;
        }
        let json = attributes_json(&name, &urls);
        self.membership.update_attributes(id, name, urls);
        self.mirror_to_v2(|v2| v2.set(&attributes_path(id), false, &json, PERMANENT, unix_ns));
    }

    pub(super) fn set_cluster_version(&mut self, version: &str, unix_ns: i64) {
        self.membership.set_cluster_version(version.to_owned());
        self.mirror_to_v2(|v2| v2.set(VERSION, false, version, PERMANENT, unix_ns));
    }

    /// Bootstrap entries (id 0) are the same on every member and need no validation.
    pub(crate) fn check_conf_change(
        &self,
        config: &MemberConfig,
        change: &Change,
    ) -> Result<(), Status> {
        if change.id == 0 { Ok(()) } else { self.membership.validate(change, config.max_learners) }
    }

    /// Applies a validated membership change.
    pub(crate) fn apply_conf_change(&mut self, change: &Change, unix_ns: i64) {
        self.membership.apply(change, self.profile);
        let id = change.node_id;
        let path = format!("{MEMBERS}/{id:x}/raftAttributes");
        let json = self.membership.get(id).map(raft_attributes_json).unwrap_or_default();
        match &change.kind {
            Kind::Add { promote: false, .. } => {
                self.mirror_to_v2(|v2| v2.create(&path, false, &json, false, PERMANENT, unix_ns));
            }
            Kind::Add { .. } | Kind::Update { .. } => {
                self.mirror_to_v2(|v2| v2.update(&path, &json, PERMANENT, unix_ns));
            }
            Kind::Remove => {
                let member = format!("{MEMBERS}/{id:x}");
                let removed = format!("{REMOVED_MEMBERS}/{id:x}");
                self.mirror_to_v2(|v2| v2.delete(&member, true, true, unix_ns));
                self.mirror_to_v2(|v2| v2.create(&removed, false, "", false, PERMANENT, unix_ns));
            }
            Kind::Nothing => {}
        }
    }

    /// Whether the v2 store has a user's keys, users or roles (`IsMetaStoreOnly`, negated).
    pub(crate) fn has_custom_v2_content(&self) -> bool {
        let dirs =
            [v2store::KEYS_PREFIX.into(), format!("{PERMS}/users"), format!("{PERMS}/roles")];
        dirs.iter().any(|dir| self.v2.child_names(dir).next().is_some())
    }

    /// 3.6 refuses a snapshot with custom v2 content (`AssertNoV2StoreContent`). 3.7 does not check.
    ///
    /// # Errors
    /// etcd's message.
    pub(super) fn check_v2_content(&self, config: &MemberConfig) -> Result<(), String> {
        if refuses_v2(config) && self.has_custom_v2_content() {
            return Err(format!("detected disallowed custom content in v2store {V2_STAGE}"));
        }
        Ok(())
    }

    /// Mirrors a change that is already decided. Errors are ignored: they mean that the tree
    /// disagrees, which only a foreign snapshot can cause.
    fn mirror_to_v2(
        &mut self,
        write: impl FnOnce(&mut v2store::Store) -> Result<Arc<Event>, Error>,
    ) {
        let _recorded = write(&mut self.v2);
    }
}

/// Whether a v2 request is anything but a member's attributes or the cluster version.
pub(crate) fn is_custom_v2_request(request: &Request) -> bool {
    let is_about_cluster = member_id_from_path(&request.path).is_some() || request.path == VERSION;
    request.method != "PUT" || !is_about_cluster
}

/// 3.6 cannot apply a custom v2 request (`v2ToV3Request`).
///
/// # Errors
/// The text of etcd's panic.
pub(crate) fn check_v2_request(config: &MemberConfig, request: &Request) -> Result<(), String> {
    if refuses_v2(config) && is_custom_v2_request(request) {
        return Err(format!("detected disallowed v2 WAL {V2_STAGE}"));
    }
    Ok(())
}

/// A session can enable the v2 API in any profile, although 3.6 has no flag for it.
fn refuses_v2(config: &MemberConfig) -> bool {
    config.profile == Profile::V3_6 && !config.enable_v2
}

/// Since 3.5 an update checks the result of writing the value, which fails for a directory even if
/// the value is empty. A directory's TTL therefore cannot be updated this way. Nothing is changed
/// or counted.
fn refuse_directory(store: &v2store::Store, path: &str) -> Result<(), Error> {
    if path == v2store::KEYS_PREFIX || !store.is_dir(path) {
        return Ok(());
    }
    let why = Error::new(Code::NotFile, "", 0);
    Err(Error::new(Code::RaftInternal, format!("nodePath {path} : {why}"), 0))
}

/// A request without an expiration makes the key permanent.
fn ttl_options(request: &Request) -> TtlOptionSet {
    let expire_ns = Some(request.expiration).filter(|expire_ns| *expire_ns != 0);
    TtlOptionSet { expire_ns, refresh: request.refresh.unwrap_or(false) }
}

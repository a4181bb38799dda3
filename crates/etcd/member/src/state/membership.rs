//! The cluster membership as built from the log, and the rules for changing it
//! (`etcdserver/api/membership/cluster.go`).
//!
//! There are two kinds of checks: the deterministic ones that every member makes when it applies a
//! change ([`Membership::validate`]), and the strict reconfiguration checks for a started quorum
//! that the receiving member makes before it proposes ([`Membership::is_ready_to_add`] and
//! similar). Connectivity is not checked here.

use std::collections::{BTreeMap, BTreeSet};

use proto::{Profile, Status, error};
use reconfig::{Connection, Peer};
use serde::{Deserialize, Serialize};

use super::{Pairs, attributes};
use crate::MemberInfo;
use crate::conf_change::{Change, Kind};

/// Keys of the bucket `cluster`.
const CLUSTER_VERSION: &[u8] = b"clusterVersion";
const DOWNGRADE: &[u8] = b"downgrade";

/// A downgrade as stored in that bucket.
#[derive(Serialize, Deserialize)]
struct Downgrade {
    #[serde(rename = "target-version")]
    target_version: String,
    enabled: bool,
}

/// All members by id, which is also the order in which etcd lists them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Membership {
    members: BTreeMap<u64, MemberInfo>,
    /// Removed ids, which may never be reused.
    removed: BTreeSet<u64>,
    /// `3.4.0` once the leader has set it.
    cluster_version: Option<String>,
    /// The target version of a downgrade in progress.
    downgrade: Option<String>,
}

impl Membership {
    /// A cluster of these members, with no removed ids.
    pub fn new(members: impl IntoIterator<Item = MemberInfo>) -> Self {
        let members =
            primitives::collect_ordered(members.into_iter().map(|member| (member.id, member)));
        Membership { members, ..Membership::default() }
    }

    pub fn members(&self) -> impl Iterator<Item = &MemberInfo> {
        self.members.values()
    }

    pub fn voters(&self) -> impl Iterator<Item = &MemberInfo> {
        self.members.values().filter(|member| !member.is_learner)
    }

    pub fn get(&self, id: u64) -> Option<&MemberInfo> {
        self.members.get(&id)
    }

    pub fn is_removed(&self, id: u64) -> bool {
        self.removed.contains(&id)
    }

    pub fn removed(&self) -> impl Iterator<Item = u64> {
        self.removed.iter().copied()
    }

    pub fn cluster_version(&self) -> Option<&str> {
        self.cluster_version.as_deref()
    }

    pub(crate) fn downgrade_target(&self) -> Option<&str> {
        self.downgrade.as_deref()
    }

    pub(super) fn set_downgrade(&mut self, target: Option<String>) {
        self.downgrade = target;
    }

    pub(super) fn set_cluster_version(&mut self, version: String) {
        self.cluster_version = Some(version);
    }

    /// A started member's name and client URLs. Unknown ids are ignored, as etcd does.
    pub(super) fn update_attributes(&mut self, id: u64, name: String, client_urls: Vec<String>) {
        if let Some(member) = self.members.get_mut(&id) {
            member.name = name;
            member.client_urls = client_urls;
        }
    }

    /// Whether a committed change may take effect. The result is the same on every member.
    ///
    /// # Errors
    /// etcd's error for the caller; the change is then applied as a no-op.
    pub fn validate(&self, change: &Change, max_learners: u32) -> Result<(), Status> {
        let id = change.node_id;
        if self.removed.contains(&id) {
            return Err(error::member_not_found());
        }
        let known = self.members.get(&id);
        match (&change.kind, known) {
            (Kind::Add { promote: true, .. }, None) => Err(error::member_not_found()),
            (Kind::Add { promote: true, .. }, Some(member)) if !member.is_learner => {
                Err(error::member_not_learner())
            }
            (Kind::Add { promote: true, .. }, Some(_)) => Ok(()),
            (Kind::Add { .. }, Some(_)) => Err(error::member_exists()),
            (Kind::Add { member, .. }, None) => {
                self.check_urls(id, &member.peer_urls)?;
                let learners = self.members.values().filter(|member| member.is_learner).count();
                if member.is_learner && learners >= max_learners as usize {
                    return Err(error::too_many_learners());
                }
                Ok(())
            }
            (Kind::Remove | Kind::Update { .. } | Kind::Nothing, None) => {
                Err(error::member_not_found())
            }
            (Kind::Update { member }, Some(_)) => self.check_urls(id, &member.peer_urls),
            (Kind::Remove | Kind::Nothing, Some(_)) => Ok(()),
        }
    }

    /// No two members may share a peer URL.
    fn check_urls(&self, id: u64, peer_urls: &[String]) -> Result<(), Status> {
        let others = self.members.values().filter(|member| member.id != id);
        let mut taken = others.flat_map(|member| &member.peer_urls);
        if taken.any(|url| peer_urls.contains(url)) {
            Err(error::peer_url_exists())
        } else {
            Ok(())
        }
    }

    /// Applies a validated change.
    pub(super) fn apply(&mut self, change: &Change, profile: Profile) {
        let keeps_learners = profile >= Profile::V3_6;
        let id = change.node_id;
        match &change.kind {
            Kind::Add { promote: true, .. } => {
                if let Some(member) = self.members.get_mut(&id) {
                    member.is_learner = false;
                }
            }
            Kind::Add { member, .. } => {
                self.members.insert(id, member.clone());
            }
            Kind::Remove => {
                self.members.remove(&id);
                self.removed.insert(id);
            }
            Kind::Update { member } => {
                if let Some(known) = self.members.get_mut(&id) {
                    known.peer_urls = member.peer_urls.clone();
                    // `member update` sends no learner flag, which etcd up to 3.5 took to mean
                    // false.
                    known.is_learner = member.is_learner || (keeps_learners && known.is_learner);
                }
            }
            Kind::Nothing => {}
        }
    }

    /// The members, for etcd's checks of a change.
    pub(crate) fn peers(&self, connection: impl Fn(u64) -> Connection) -> Vec<Peer> {
        let peer = |member: &MemberInfo| Peer {
            id: member.id,
            is_learner: member.is_learner,
            is_started: member.is_started(),
            connection: connection(member.id),
        };
        self.members.values().map(peer).collect()
    }

    /// Whether the started voters still form a quorum after adding one that has not started.
    pub fn is_ready_to_add(&self) -> bool {
        reconfig::is_ready_to_add(&self.peers(|_| Connection::Stable))
    }

    /// Whether the started voters still form a quorum without this one.
    pub fn is_ready_to_remove(&self, id: u64) -> bool {
        reconfig::is_ready_to_remove(&self.peers(|_| Connection::Stable), id)
    }

    /// Whether the started voters form a quorum when this learner is counted as a voter.
    pub fn is_ready_to_promote(&self, id: u64) -> bool {
        reconfig::is_ready_to_promote(&self.peers(|_| Connection::Stable), id)
    }

    /// Members and removed ids as etcd's buckets `members` and `members_removed` hold them, and the
    /// bucket `cluster`.
    /// Those of `stored` that this cluster has never had are kept too.
    pub(super) fn buckets(&self, stored: &[MemberInfo]) -> Vec<(&'static str, Pairs)> {
        let hex = |id: u64| format!("{id:x}").into_bytes();
        let json =
            |member: &MemberInfo| serde_json::to_vec(member).expect("a member is plain data");
        let is_foreign =
            |it: &&MemberInfo| !self.members.contains_key(&it.id) && !self.removed.contains(&it.id);
        let all = self.members.values().chain(stored.iter().filter(is_foreign));
        let mut members: Vec<_> = all.map(|m| (hex(m.id), json(m))).collect();
        let mut removed: Vec<_> =
            self.removed.iter().map(|id| (hex(*id), b"removed".to_vec())).collect();
        primitives::sort(&mut members);
        primitives::sort(&mut removed);
        let version = self.cluster_version.iter();
        let mut cluster: Vec<_> =
            version.map(|v| (CLUSTER_VERSION.to_vec(), v.clone().into_bytes())).collect();
        if let Some(target) = &self.downgrade {
            let info = Downgrade { target_version: target.clone(), enabled: true };
            let json = serde_json::to_vec(&info).expect("a downgrade is plain data");
            cluster.push((DOWNGRADE.to_vec(), json));
        }
        vec![("cluster", cluster), ("members", members), ("members_removed", removed)]
    }

    /// Reads the members from the v2 store (`membersFromStore`). Names that are not published yet
    /// come from the backend, which has those of the initial members from their bootstrap entries.
    pub(super) fn from_v2(v2: &v2store::Store, backend: &Membership) -> Result<Self, String> {
        let mut this = Membership::default();
        for name in v2.child_names(attributes::MEMBERS) {
            let id = parse_id(name)?;
            let at = |part: &str| v2.value(&format!("{}/{name}/{part}", attributes::MEMBERS));
            let raft = at("raftAttributes").and_then(attributes::read_raft_attributes);
            let (peer_urls, is_learner) =
                raft.ok_or_else(|| format!("unmarshal raftAttributes of member {name} failed"))?;
            let (name, client_urls) = match at("attributes") {
                Some(json) => {
                    let read = attributes::read_attributes(json);
                    let attributes = read
                        .ok_or_else(|| format!("unmarshal attributes of member {name} failed"))?;
                    (attributes.name, attributes.client_urls)
                }
                None => (backend.get(id).map_or(String::new(), |m| m.name.clone()), Vec::new()),
            };
            this.members.insert(id, MemberInfo { id, peer_urls, is_learner, name, client_urls });
        }
        this.removed = primitives::collect_ordered(
            v2.child_names(attributes::REMOVED_MEMBERS)
                .map(parse_id)
                .collect::<Result<Vec<_>, _>>()?,
        );
        this.cluster_version = v2.value(attributes::VERSION).map(str::to_owned);
        Ok(this)
    }

    /// Takes the members of `stored` if it has any and their ids differ. Returns the equivalent
    /// changes, additions first so that a voter always remains.
    pub(super) fn replace_if_different(&mut self, stored: Membership) -> Vec<Change> {
        if stored.members.is_empty() || stored.members.keys().eq(self.members.keys()) {
            return Vec::new();
        }
        let added = stored
            .members()
            .map(|member| (member.id, Kind::Add { member: member.clone(), promote: false }));
        let gone = self.members.keys().filter(|id| stored.get(**id).is_none());
        let changes = added.chain(gone.map(|id| (*id, Kind::Remove)));
        let changes = changes.map(|(node_id, kind)| Change { id: 0, node_id, kind }).collect();
        self.members = stored.members;
        changes
    }

    /// The reverse of [`Membership::buckets`].
    #[cold]
    pub(super) fn from_buckets<'a>(
        find: impl Fn(&str) -> &'a [(Vec<u8>, Vec<u8>)],
    ) -> Result<Self, String> {
        let mut this = Membership::default();
        for (_, value) in find("members") {
            let member: MemberInfo = serde_json::from_slice(value)
                .map_err(|e| format!("failed to unmarshal member: {e}"))?;
            this.members.insert(member.id, member);
        }
        for (key, _) in find("members_removed") {
            let text = String::from_utf8_lossy(key);
            this.removed.insert(parse_id(&text)?);
        }
        for (key, value) in find("cluster") {
            if key == CLUSTER_VERSION {
                this.cluster_version = Some(String::from_utf8_lossy(value).into_owned());
            } else if key == DOWNGRADE {
                let info: Downgrade = serde_json::from_slice(value)
                    .map_err(|e| format!("failed to unmarshal downgrade information: {e}"))?;
                this.downgrade = Some(info.target_version).filter(|_| info.enabled);
            }
        }
        Ok(this)
    }
}

fn parse_id(hex: &str) -> Result<u64, String> {
    u64::from_str_radix(hex, 16).map_err(|e| format!("failed to parse a member's id: {e}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn membership_round_trips_through_its_buckets() {
        let member = |id, name: &str| MemberInfo { id, name: name.into(), ..MemberInfo::default() };
        let mut membership = Membership::new([member(0xab, "m1"), member(0x2, "")]);
        membership.removed.insert(0x9);
        membership.set_cluster_version("3.4.0".into());
        membership.set_downgrade(Some("3.3.0".into()));
        let buckets = membership.buckets(&[]);
        let find = |name: &str| {
            buckets.iter().find(|(known, _)| *known == name).map_or(&[][..], |(_, kvs)| kvs)
        };
        assert_eq!(Membership::from_buckets(find).unwrap(), membership);
    }
}

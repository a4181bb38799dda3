//! Read-only inspection of this member's stored data, for completion, panels, drills and lessons.
//! It is not an input, so it has no effect on counters, traces or pending requests.

use mvcc::RangeOptions;
use proto::authpb::permission::Type;
use proto::etcdserverpb::{AuthRoleGetRequest, AuthUserGetRequest};
use proto::mvccpb::KeyValue;
use store_report::{
    AuthView, KeyQuery, KeyQueryRange, KeyReply, KnownMember, LeaseView, NodeView, PairView,
    PairsView, PermissionView,
};

use super::{PERMS, State, key_tree};
use crate::MemberInfo;

impl State {
    /// Returns the requested data, labelled with these member and cluster ids.
    #[cold]
    pub(crate) fn query(&self, look: &KeyQuery, member_id: u64, cluster_id: u64) -> KeyReply {
        KeyReply {
            member_id,
            cluster_id,
            applied: self.applied,
            revision: self.store.rev(),
            compact_revision: self.store.compact_rev(),
            ranges: look
                .ranges
                .iter()
                .map(|range| self.query_range(range, look.revision))
                .collect(),
            leases: if look.leases { self.query_leases() } else { Vec::new() },
            auth: if look.auth { self.query_auth() } else { AuthView::default() },
            v2: if look.v2 { self.query_v2(v2store::KEYS_PREFIX) } else { Vec::new() },
            v2_security: if look.v2 { self.query_v2(PERMS) } else { Vec::new() },
            v2_index: self.v2.index(),
            members: self.query_members(),
            alarms: self.query_alarms(),
        }
    }

    fn query_range(&self, range: &KeyQueryRange, rev: i64) -> PairsView {
        let last = i64::from(range.skip) + i64::from(range.limit);
        // Tree rows group keys, so the limit can be applied only after all keys are read.
        let limit = if range.limit == 0 || range.as_tree { 0 } else { last };
        let options = RangeOptions { rev, limit, ..RangeOptions::default() };
        // A compacted or future revision gives an empty view.
        let Ok(found) = self.store.range(&range.key, &range.range_end, options) else {
            return PairsView::default();
        };
        let count = u64::try_from(found.count).unwrap_or(0);
        let skip = range.skip as usize;
        let limit = range.limit as usize;
        if !range.as_tree {
            let pairs = found.kvs.iter().skip(skip).map(|kv| self.pair_view(kv, range)).collect();
            return PairsView { pairs, count, pair_count: count };
        }
        // A key of one zero byte selects all keys and is not a prefix.
        let from = if range.key == [0] { 0 } else { range.key.len() };
        let rows = key_tree::group_rows(&found.kvs, from);
        let wanted = rows.iter().skip(skip).take(if limit == 0 { usize::MAX } else { limit });
        let pair = |row: &&[KeyValue]| match key_tree::group_prefix(&row[0].key, from) {
            None => self.pair_view(&row[0], range),
            Some(prefix) => PairView {
                key: prefix.to_vec(),
                mod_revision: row.iter().map(|kv| kv.mod_revision).max().unwrap_or(0),
                below: row.len() as u64,
                ..PairView::default()
            },
        };
        PairsView { pairs: wanted.map(pair).collect(), count, pair_count: rows.len() as u64 }
    }

    fn pair_view(&self, kv: &KeyValue, range: &KeyQueryRange) -> PairView {
        let shown = match range.value_bytes_max {
            _ if range.keys_only => 0,
            0 => kv.value.len(),
            bytes_max => kv.value.len().min(bytes_max as usize),
        };
        let lease = self.lessor.time_to_live(kv.lease, 0);
        PairView {
            key: kv.key.to_vec(),
            value: kv.value[..shown].to_vec(),
            create_revision: kv.create_revision,
            mod_revision: kv.mod_revision,
            version: kv.version,
            lease: kv.lease,
            lease_ttl_s: lease.map_or(0, |lease| lease.granted_ttl_s),
            value_bytes: kv.value.len() as u64,
            below: 0,
        }
    }

    fn query_leases(&self) -> Vec<LeaseView> {
        let lessor = &self.lessor;
        let mut ids = lessor.lease_ids();
        primitives::sort_by(&mut ids, Ord::cmp);
        let view = |id: i64| LeaseView {
            id,
            // Only the leader knows the remaining TTL; every member knows the granted one.
            granted_ttl_s: lessor.time_to_live(id, 0).map_or(0, |lease| lease.granted_ttl_s),
            keys: lessor.keys(id).map(|key| key.to_vec()).collect(),
        };
        ids.into_iter().map(view).collect()
    }

    fn query_auth(&self) -> AuthView {
        let auth = &self.auth;
        let roles_of = |name: &str| {
            let user = auth.user_get(&AuthUserGetRequest { name: name.to_string() });
            user.map(|user| user.roles).unwrap_or_default()
        };
        let permissions_of = |role: &str| {
            let role = auth.role_get(&AuthRoleGetRequest { role: role.to_string() });
            role.map(|role| role.perm).unwrap_or_default()
        };
        let permission = |permission: proto::authpb::Permission| PermissionView {
            read: permission.perm_type() != Type::Write,
            write: permission.perm_type() != Type::Read,
            key: permission.key.to_vec(),
            range_end: permission.range_end.to_vec(),
        };
        AuthView {
            enabled: auth.is_enabled(),
            users: auth.users().map(|user| (user.to_string(), roles_of(user))).collect(),
            roles: auth
                .roles()
                .map(|role| {
                    let permissions = permissions_of(role).into_iter().map(permission);
                    (role.to_string(), permissions.collect())
                })
                .collect(),
        }
    }

    fn query_v2(&self, prefix: &str) -> Vec<NodeView> {
        let views = self.v2.descendants(prefix);
        let view = |(key, node): (String, v2store::NodeExtern)| NodeView {
            key,
            value: node.value,
            has_ttl: node.expiration_ns.is_some(),
            expires_us: node.expiration_ns.map_or(0, |ns| u64::try_from(ns / 1000).unwrap_or(0)),
            created_index: node.created_index,
            modified_index: node.modified_index,
        };
        views.into_iter().map(view).collect()
    }

    fn query_members(&self) -> Vec<KnownMember> {
        let known = |member: &MemberInfo| KnownMember {
            id: member.id,
            name: member.name.clone(),
            peer_urls: member.peer_urls.clone(),
            client_urls: member.client_urls.clone(),
            is_learner: member.is_learner,
        };
        self.membership.members().map(known).collect()
    }

    fn query_alarms(&self) -> Vec<(u64, String)> {
        let alarms = self.alarms.get(0);
        alarms.map(|a| (a.member_id, a.alarm().as_str_name().to_string())).collect()
    }
}

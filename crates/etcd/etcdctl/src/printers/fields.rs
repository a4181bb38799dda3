//! `-w fields`: one `"Name" : value` per line, with Go-quoted strings. As upstream, it does not
//! support users, membership changes or newer replies.

use std::fmt::{Display, Write};

use proto::Profile;
use proto::authpb::permission::Type;
use proto::etcdserverpb::{AlarmType, ResponseHeader};
use proto::mvccpb::KeyValue;

use super::{Health, Printer as Settings, Reply};
use golang::quote::quote;

pub(super) fn print(settings: &Settings, reply: &Reply<'_>) -> Option<String> {
    let mut fields = FieldWriter { text: String::new(), settings: *settings };
    match reply {
        Reply::Get(get) => {
            fields.write_header(get.header);
            for kv in &get.kvs {
                fields.write_key_value("", kv);
            }
            fields.write_field("More", get.more);
            fields.write_field("Count", get.count);
        }
        Reply::Put(put) => {
            fields.write_header(put.header);
            if let Some(kv) = &put.prev_kv {
                fields.write_key_value("Prev", kv);
            }
        }
        Reply::Del(del) => {
            fields.write_header(del.header);
            fields.write_field("Deleted", del.deleted);
            for kv in &del.prev_kvs {
                fields.write_key_value("Prev", kv);
            }
        }
        Reply::Members(members) => fields.write_members(members),
        Reply::Health(list) => list.iter().for_each(|health| fields.write_health(health)),
        Reply::Status(list) => {
            for (endpoint, status) in *list {
                fields.write_status(endpoint, status);
            }
        }
        Reply::Snapshot(status) => {
            fields.write_field("Hash", status.hash);
            fields.write_field("Revision", status.revision);
            fields.write_field("Keys", status.total_key);
            fields.write_field("Size", status.total_size_bytes);
            if settings.profile >= Profile::V3_6 {
                fields.write_field("Version", &status.version);
            }
        }
        Reply::FileHash(hash) => {
            fields.write_field("Hash", hash.hash);
            fields.write_field("Hash revision", hash.hash_revision);
            fields.write_field("Compact revision", hash.compact_revision);
        }
        Reply::HashKv(list) => {
            for (endpoint, reply) in *list {
                fields.write_header(reply.header);
                fields.write_quoted("Endpoint", endpoint.as_bytes());
                fields.write_field("Hash", reply.hash);
                if settings.profile >= Profile::V3_6 {
                    fields.write_field("HashRevision", reply.hash_revision);
                }
                fields.write_blank_line();
            }
        }
        Reply::Txn(txn) => {
            fields.write_header(txn.header);
            fields.write_field("Succeeded", txn.succeeded);
            let inner = super::txn_replies(txn).filter_map(|reply| print(settings, &reply));
            fields.text.extend(inner);
        }
        Reply::Watch(watched) => {
            fields.write_header(Some(watched.header));
            for event in watched.events.iter().flatten() {
                fields.write_field("Type", super::event_type(event));
                for (prefix, kv) in [("Prev", &event.prev_kv), ("", &event.kv)] {
                    if let Some(kv) = kv {
                        fields.write_key_value(prefix, kv);
                    }
                }
            }
        }
        Reply::Grant(lease) => fields.write_lease(lease.header, lease.id, lease.ttl),
        Reply::KeepAlive(lease) => fields.write_lease(lease.header, lease.id, lease.ttl),
        Reply::TimeToLive(lease, _) => {
            fields.write_lease(lease.header, lease.id, lease.ttl);
            fields.write_field("GrantedTTL", lease.granted_ttl);
            for key in &lease.keys {
                fields.write_quoted("Key", key);
            }
        }
        Reply::Leases(list) => {
            fields.write_header(list.header);
            for lease in &list.leases {
                fields.write_lease_id("ID", lease.id);
            }
        }
        Reply::Alarms(list) => {
            fields.write_header(list.header);
            for alarm in &list.alarms {
                let kind = AlarmType::try_from(alarm.alarm).unwrap_or(AlarmType::None);
                fields.write_id("MemberID", alarm.member_id);
                fields.write_field("AlarmType", kind.as_str_name());
                fields.write_blank_line();
            }
        }
        Reply::RoleGet(_, role) => {
            fields.write_header(role.header);
            for perm in &role.perm {
                let kind = Type::try_from(perm.perm_type).unwrap_or(Type::Read);
                // The second blank is etcd's.
                fields.write_field("PermType", format_args!(" {}", kind.as_str_name()));
                fields.write_quoted("Key", &perm.key);
                fields.write_quoted("RangeEnd", &perm.range_end);
            }
        }
        Reply::RoleList(list) => {
            fields.write_header(list.header);
            let names: String =
                list.roles.iter().map(|role| format!(" {}", quote(role.as_bytes()))).collect();
            fields.text.push_str(&format!("\"Roles\" :{names}\n"));
        }
        Reply::HeaderOnly(done) if done.supports_fields => fields.write_header(done.header),
        Reply::Membership(..)
        | Reply::MemberAdded(..)
        | Reply::UserGet(..)
        | Reply::UserList(_)
        | Reply::AuthStatus(_)
        | Reply::HeaderOnly(_) => return None,
    }
    Some(fields.text)
}

struct FieldWriter {
    text: String,
    settings: Settings,
}

impl FieldWriter {
    fn write_field(&mut self, name: &str, value: impl Display) {
        writeln!(self.text, "\"{name}\" : {value}").expect("a String takes every write");
    }

    /// `--hex` is for ids too from 3.6 on.
    fn has_hex_ids(&self) -> bool {
        self.settings.hex && self.settings.profile >= Profile::V3_6
    }

    fn write_id(&mut self, name: &str, id: u64) {
        if self.has_hex_ids() {
            self.write_field(name, format_args!("{id:x}"))
        } else {
            self.write_field(name, id)
        }
    }

    fn write_lease_id(&mut self, name: &str, id: i64) {
        if self.has_hex_ids() {
            self.write_field(name, format_args!("{id:016x}"))
        } else {
            self.write_field(name, id)
        }
    }

    fn write_quoted(&mut self, name: &str, value: &[u8]) {
        self.write_field(name, quote(value));
    }

    fn write_blank_line(&mut self) {
        self.text.push('\n');
    }

    fn write_header(&mut self, header: Option<ResponseHeader>) {
        let header = header.unwrap_or_default();
        self.write_id("ClusterID", header.cluster_id);
        self.write_id("MemberID", header.member_id);
        if header.revision != 0 || self.settings.profile < Profile::V3_6 {
            self.write_field("Revision", header.revision);
        }
        self.write_field("RaftTerm", header.raft_term);
    }

    fn write_key_value(&mut self, prefix: &str, kv: &KeyValue) {
        self.write_quoted(&format!("{prefix}Key"), &kv.key);
        self.write_field(&format!("{prefix}CreateRevision"), kv.create_revision);
        self.write_field(&format!("{prefix}ModRevision"), kv.mod_revision);
        self.write_field(&format!("{prefix}Version"), kv.version);
        self.write_quoted(&format!("{prefix}Value"), &kv.value);
        self.write_lease_id(&format!("{prefix}Lease"), kv.lease);
    }

    fn write_lease(&mut self, header: Option<ResponseHeader>, id: i64, ttl: i64) {
        self.write_header(header);
        self.write_lease_id("ID", id);
        self.write_field("TTL", ttl);
    }

    fn write_members(&mut self, list: &proto::etcdserverpb::MemberListResponse) {
        self.write_header(list.header);
        for member in &list.members {
            self.write_id("ID", member.id);
            self.write_quoted("Name", member.name.as_bytes());
            for url in &member.peer_ur_ls {
                self.write_quoted("PeerURL", url.as_bytes());
            }
            for url in &member.client_ur_ls {
                self.write_quoted("ClientURL", url.as_bytes());
            }
            if self.settings.profile > Profile::V3_3 {
                self.write_field("IsLearner", member.is_learner);
            }
            self.write_blank_line();
        }
    }

    fn write_health(&mut self, health: &Health) {
        self.write_quoted("Endpoint", health.endpoint.as_bytes());
        self.write_field("Health", health.healthy);
        self.write_field("Took", &health.took);
        self.write_field("Error", &health.error);
        self.write_blank_line();
    }

    fn write_status(&mut self, endpoint: &str, status: &proto::etcdserverpb::StatusResponse) {
        let profile = self.settings.profile;
        self.write_header(status.header);
        self.write_quoted("Version", status.version.as_bytes());
        if profile >= Profile::V3_6 {
            self.write_quoted("StorageVersion", status.storage_version.as_bytes());
        }
        self.write_field("DBSize", status.db_size);
        if profile >= Profile::V3_6 {
            self.write_field("DBSizeInUse", status.db_size_in_use);
            self.write_field("DBSizeQuota", status.db_size_quota);
        }
        self.write_field("Leader", status.leader);
        if profile > Profile::V3_3 {
            self.write_field("IsLearner", status.is_learner);
        }
        self.write_field("RaftIndex", status.raft_index);
        // From 3.6 on the term appears only in the header.
        if profile < Profile::V3_6 {
            self.write_field("RaftTerm", status.raft_term);
        }
        if profile > Profile::V3_3 {
            self.write_field("RaftAppliedIndex", status.raft_applied_index);
            self.write_field("Errors", format_args!("[{}]", status.errors.join(" ")));
        }
        self.write_quoted("Endpoint", endpoint.as_bytes());
        if profile >= Profile::V3_6 {
            let info = status.downgrade_info.clone().unwrap_or_default();
            self.write_quoted("DowngradeTargetVersion", info.target_version.as_bytes());
            self.write_field("DowngradeEnabled", info.enabled);
        }
        self.write_blank_line();
    }
}

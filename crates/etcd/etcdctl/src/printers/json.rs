//! `-w json`: one line, as Go's encoding/json prints the messages' structs: fields in order of
//! their tags, empty ones left out.

use golang::base64::encode_padded;
use proto::Profile;
use proto::authpb::Permission;
use proto::etcdserverpb::{
    AlarmMember, DowngradeInfo, HashKvResponse, Member, MemberListResponse, ResponseHeader,
    StatusResponse, TxnResponse,
};
use proto::mvccpb::{Event, KeyValue};

use super::{Health, Printer, Reply};
use golang::json::{Object, encode_array, encode_string};

pub(super) fn print(display: &Printer, reply: &Reply<'_>) -> String {
    format_reply(display, reply) + "\n"
}

fn format_reply(display: &Printer, reply: &Reply<'_>) -> String {
    match reply {
        Reply::Get(get) => object_with_header(get.header)
            .array_omit_empty("kvs", get.kvs.iter().map(format_key_value).collect())
            .bool_omit_empty("more", get.more)
            .number_omit_empty("count", get.count)
            .finish(),
        Reply::Put(put) => object_with_header(put.header)
            .raw_omit_empty("prev_kv", put.prev_kv.as_ref().map(format_key_value))
            .finish(),
        Reply::Del(del) => object_with_header(del.header)
            .number_omit_empty("deleted", del.deleted)
            .array_omit_empty("prev_kvs", del.prev_kvs.iter().map(format_key_value).collect())
            .finish(),
        Reply::Txn(txn) => object_with_header(txn.header)
            .bool_omit_empty("succeeded", txn.succeeded)
            .array_omit_empty("responses", format_txn_responses(display, txn))
            .finish(),
        Reply::Watch(watched) => Object::new()
            .raw("Header", header_object(&watched.header).finish())
            .raw(
                "Events",
                match &watched.events {
                    // 3.7 no longer copies the events into a slice of its own.
                    Some(events) if events.is_empty() && display.profile >= Profile::V3_7 => {
                        "null".to_string()
                    }
                    Some(events) => encode_array(events.iter().map(format_event).collect()),
                    None => "null".to_string(),
                },
            )
            .raw("CompactRevision", watched.compact_revision)
            .raw("Canceled", watched.canceled)
            .raw("Created", false)
            .raw_omit_empty(
                "CancelReason",
                (display.profile >= Profile::V3_7).then(|| encode_string(&watched.cancel_reason)),
            )
            .finish(),
        Reply::Grant(lease) => object_with_embedded_header(&lease.header)
            .raw("ID", lease.id)
            .raw("TTL", lease.ttl)
            .string("Error", &lease.error)
            .finish(),
        Reply::KeepAlive(lease) => object_with_embedded_header(&lease.header)
            .raw("ID", lease.id)
            .raw("TTL", lease.ttl)
            .finish(),
        Reply::TimeToLive(lease, _) => object_with_embedded_header(&lease.header)
            .raw("id", lease.id)
            .raw("ttl", lease.ttl)
            .raw("granted-ttl", lease.granted_ttl)
            .raw(
                "keys",
                match &lease.keys[..] {
                    [] => "null".to_string(),
                    keys => encode_array(
                        keys.iter().map(|key| format!("\"{}\"", encode_padded(key))).collect(),
                    ),
                },
            )
            .finish(),
        Reply::Leases(list) => {
            let ids = list.leases.iter().map(|lease| Object::new().raw("id", lease.id).finish());
            object_with_embedded_header(&list.header)
                .raw("leases", encode_array(ids.collect()))
                .finish()
        }
        Reply::Members(list) | Reply::Membership(list, _)
            if display.hex && display.profile >= Profile::V3_7 =>
        {
            format_hex_membership(list.header, None, &list.members)
        }
        Reply::MemberAdded(reply, _) if display.hex && display.profile >= Profile::V3_7 => {
            format_hex_membership(reply.header, reply.member.as_ref(), &reply.members)
        }
        Reply::Members(list) if display.hex && display.profile > Profile::V3_4 => {
            format_hex_members(display.profile, list)
        }
        Reply::MemberAdded(reply, _) => object_with_header(reply.header)
            .raw_omit_empty("member", reply.member.as_ref().map(format_member))
            .array_omit_empty("members", reply.members.iter().map(format_member).collect())
            .finish(),
        Reply::Alarms(list) => object_with_header(list.header)
            .array_omit_empty("alarms", list.alarms.iter().map(format_alarm).collect())
            .finish(),
        Reply::UserGet(_, user) => object_with_header(user.header)
            .array_omit_empty("roles", quote_strings(&user.roles))
            .finish(),
        Reply::UserList(list) => object_with_header(list.header)
            .array_omit_empty("users", quote_strings(&list.users))
            .finish(),
        Reply::RoleGet(_, role) => object_with_header(role.header)
            .array_omit_empty("perm", role.perm.iter().map(format_permission).collect())
            .finish(),
        Reply::RoleList(list) => object_with_header(list.header)
            .array_omit_empty("roles", quote_strings(&list.roles))
            .finish(),
        Reply::AuthStatus(status) => object_with_header(status.header)
            .bool_omit_empty("enabled", status.enabled)
            .number_omit_empty("authRevision", status.auth_revision)
            .finish(),
        Reply::HeaderOnly(done) => object_with_header(done.header).finish(),
        Reply::Members(list) | Reply::Membership(list, _) => object_with_header(list.header)
            .array_omit_empty("members", list.members.iter().map(format_member).collect())
            .finish(),
        // From 3.6 these lists begin as Go's nil.
        Reply::Health([]) | Reply::Status([]) | Reply::HashKv([])
            if display.profile >= Profile::V3_6 =>
        {
            "null".into()
        }
        Reply::Health(list) => encode_array(list.iter().map(format_health).collect()),
        Reply::Status(list) => {
            encode_array(list.iter().map(|(ep, reply)| format_status(ep, reply)).collect())
        }
        Reply::Snapshot(status) => Object::new()
            .raw("hash", status.hash)
            .raw("revision", status.revision)
            .raw("totalKey", status.total_key)
            .raw("totalSize", status.total_size_bytes)
            .raw_omit_empty(
                "version",
                (display.profile >= Profile::V3_6).then(|| encode_string(&status.version)),
            )
            .finish(),
        Reply::FileHash(hash) => Object::new()
            .raw("hash", hash.hash)
            .raw("hashRevision", hash.hash_revision)
            .raw("compactRevision", hash.compact_revision)
            .finish(),
        Reply::HashKv(list) => {
            encode_array(list.iter().map(|(ep, reply)| format_hash_kv(ep, reply)).collect())
        }
    }
}

/// The replies inside a transaction's, each under the name of its field: Go's name in 3.4, the
/// protocol's from 3.5 on.
fn format_txn_responses(display: &Printer, txn: &TxnResponse) -> Vec<String> {
    let old = display.profile <= Profile::V3_4;
    let named = |reply: Reply<'_>| {
        let name = match reply {
            Reply::Get(_) if old => "ResponseRange",
            Reply::Get(_) => "response_range",
            Reply::Put(_) if old => "ResponsePut",
            Reply::Put(_) => "response_put",
            _ if old => "ResponseDeleteRange",
            _ => "response_delete_range",
        };
        let inner = Object::new().raw(name, format_reply(display, &reply)).finish();
        Object::new().raw("Response", inner).finish()
    };
    super::txn_replies(txn).map(named).collect()
}

/// From 3.7 on, `--hex` prints IDs as hex strings in every reply that lists members.
fn format_hex_membership(
    head: Option<ResponseHeader>,
    added: Option<&Member>,
    members: &[Member],
) -> String {
    let hex = |id: u64| format!("\"{id:x}\"");
    let head = head.unwrap_or_default();
    let member = |member: &Member| {
        Object::new()
            .raw("ID", hex(member.id))
            .string_omit_empty("name", &member.name)
            .array_omit_empty("peerURLs", quote_strings(&member.peer_ur_ls))
            .array_omit_empty("clientURLs", quote_strings(&member.client_ur_ls))
            .bool_omit_empty("isLearner", member.is_learner)
            .finish()
    };
    let head = Object::new()
        .raw("cluster_id", hex(head.cluster_id))
        .raw("member_id", hex(head.member_id))
        .number_omit_empty("revision", head.revision)
        .number_omit_empty("raft_term", head.raft_term)
        .finish();
    Object::new()
        .raw("header", head)
        .raw_omit_empty("member", added.map(member))
        .raw("members", encode_array(members.iter().map(member).collect()))
        .finish()
}

/// 3.5 and 3.6 build the JSON of `member list --hex` by hand. 3.5 writes `clientURLS` and a
/// hexadecimal term.
fn format_hex_members(profile: Profile, list: &MemberListResponse) -> String {
    let head = list.header.unwrap_or_default();
    let old = profile < Profile::V3_6;
    // An empty list is nil after protobuf decoding.
    let urls = |urls: &[String]| match urls {
        [] => "null".to_string(),
        urls => encode_array(quote_strings(urls)),
    };
    let member = |member: &Member| {
        Object::new()
            .raw("ID", format_args!("\"{:x}\"", member.id))
            .raw("name", format_args!("\"{}\"", member.name))
            .raw("peerURLs", urls(&member.peer_ur_ls))
            .raw(if old { "clientURLS" } else { "clientURLs" }, urls(&member.client_ur_ls))
            .finish()
    };
    let head = Object::new()
        .raw("cluster_id", format_args!("\"{:x}\"", head.cluster_id))
        .raw("member_id", format_args!("\"{:x}\"", head.member_id))
        .raw(
            "raft_term",
            if old { format!("{:x}", head.raft_term) } else { head.raft_term.to_string() },
        )
        .finish();
    Object::new()
        .raw("header", head)
        .array_omit_empty("members", list.members.iter().map(member).collect())
        .finish()
}

fn header_object(header: &ResponseHeader) -> Object {
    Object::new()
        .number_omit_empty("cluster_id", header.cluster_id)
        .number_omit_empty("member_id", header.member_id)
        .number_omit_empty("revision", header.revision)
        .number_omit_empty("raft_term", header.raft_term)
}

/// A Go struct that embeds the header.
fn object_with_embedded_header(head: &Option<ResponseHeader>) -> Object {
    header_object(&head.unwrap_or_default())
}

fn object_with_header(head: Option<ResponseHeader>) -> Object {
    Object::new().raw_omit_empty("header", head.map(|head| header_object(&head).finish()))
}

fn format_event(event: &Event) -> String {
    Object::new()
        .number_omit_empty("type", event.r#type)
        .raw_omit_empty("kv", event.kv.as_ref().map(format_key_value))
        .raw_omit_empty("prev_kv", event.prev_kv.as_ref().map(format_key_value))
        .finish()
}

fn format_alarm(alarm: &AlarmMember) -> String {
    Object::new()
        .number_omit_empty("memberID", alarm.member_id)
        .number_omit_empty("alarm", alarm.alarm)
        .finish()
}

fn format_permission(perm: &Permission) -> String {
    Object::new()
        .number_omit_empty("permType", perm.perm_type)
        .bytes_omit_empty("key", &perm.key)
        .bytes_omit_empty("range_end", &perm.range_end)
        .finish()
}

fn format_key_value(kv: &KeyValue) -> String {
    Object::new()
        .bytes_omit_empty("key", &kv.key)
        .number_omit_empty("create_revision", kv.create_revision)
        .number_omit_empty("mod_revision", kv.mod_revision)
        .number_omit_empty("version", kv.version)
        .bytes_omit_empty("value", &kv.value)
        .number_omit_empty("lease", kv.lease)
        .finish()
}

fn quote_strings(list: &[String]) -> Vec<String> {
    list.iter().map(|text| encode_string(text)).collect()
}

fn format_member(member: &Member) -> String {
    Object::new()
        .number_omit_empty("ID", member.id)
        .string_omit_empty("name", &member.name)
        .array_omit_empty("peerURLs", quote_strings(&member.peer_ur_ls))
        .array_omit_empty("clientURLs", quote_strings(&member.client_ur_ls))
        .bool_omit_empty("isLearner", member.is_learner)
        .finish()
}

fn format_health(health: &Health) -> String {
    Object::new()
        .string("endpoint", &health.endpoint)
        .raw("health", health.healthy)
        .string("took", &health.took)
        .string_omit_empty("error", &health.error)
        .finish()
}

fn format_status(endpoint: &str, status: &StatusResponse) -> String {
    let inner = object_with_header(status.header)
        .string_omit_empty("version", &status.version)
        .number_omit_empty("dbSize", status.db_size)
        .number_omit_empty("leader", status.leader)
        .number_omit_empty("raftIndex", status.raft_index)
        .number_omit_empty("raftTerm", status.raft_term)
        .number_omit_empty("raftAppliedIndex", status.raft_applied_index)
        .array_omit_empty("errors", quote_strings(&status.errors))
        .number_omit_empty("dbSizeInUse", status.db_size_in_use)
        .bool_omit_empty("isLearner", status.is_learner)
        .string_omit_empty("storageVersion", &status.storage_version)
        .number_omit_empty("dbSizeQuota", status.db_size_quota)
        .raw_omit_empty("downgradeInfo", status.downgrade_info.as_ref().map(format_downgrade_info))
        .finish();
    Object::new().string("Endpoint", endpoint).raw("Status", inner).finish()
}

fn format_downgrade_info(info: &DowngradeInfo) -> String {
    Object::new()
        .bool_omit_empty("enabled", info.enabled)
        .string_omit_empty("targetVersion", &info.target_version)
        .finish()
}

fn format_hash_kv(endpoint: &str, reply: &HashKvResponse) -> String {
    let inner = object_with_header(reply.header)
        .number_omit_empty("hash", reply.hash)
        .number_omit_empty("compact_revision", reply.compact_revision)
        .number_omit_empty("hash_revision", reply.hash_revision)
        .finish();
    Object::new().string("Endpoint", endpoint).raw("HashKV", inner).finish()
}

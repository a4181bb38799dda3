//! How 3.3 and 3.6 differ from the recorded releases, 3.4 and 3.5.

use member::{MemberConfig, Profile};
use proto::etcdserverpb::{
    AuthRoleAddRequest, AuthRoleGrantPermissionRequest, AuthStatusRequest, AuthStatusResponse,
    HashKvRequest, HashKvResponse, MemberAddRequest, MemberAddResponse, MemberPromoteRequest,
    MemberPromoteResponse, RangeRequest, RangeResponse, StatusRequest, StatusResponse,
};
use proto::{Code, method};

use crate::support::{S, TestCluster};

fn start_cluster(members: usize, profile: Profile) -> TestCluster {
    TestCluster::with_config(members, |config| config.profile = profile)
}

fn status(lab: &mut TestCluster) -> StatusResponse {
    lab.call(0, method::maintenance::STATUS, &StatusRequest::default()).unwrap()
}

#[test]
fn status_has_the_fields_of_its_release() {
    let mut old = start_cluster(1, Profile::V3_3);
    let reply = status(&mut old);
    assert_eq!(reply.version, "3.3.27");
    assert!(reply.raft_index > 0 && reply.db_size > 0);
    assert_eq!((reply.raft_applied_index, reply.db_size_in_use), (0, 0), "fields of 3.4");
    let mut new = start_cluster(1, Profile::V3_6);
    let reply = status(&mut new);
    assert_eq!((reply.version.as_str(), reply.storage_version.as_str()), ("3.6.17", "3.6.0"));
    assert_eq!(reply.db_size_quota, 2 * 1024 * 1024 * 1024);
    let downgrade = reply.downgrade_info.unwrap();
    assert_eq!((downgrade.enabled, downgrade.target_version.as_str()), (false, ""));
    for profile in [Profile::V3_4, Profile::V3_5] {
        let reply = status(&mut start_cluster(1, profile));
        assert!(reply.raft_applied_index > 0 && reply.db_size_in_use > 0);
        assert_eq!((reply.storage_version.as_str(), reply.downgrade_info), ("", None));
    }
}

/// 3.3 ignores the `is_learner` field and has no MemberPromote method.
#[test]
fn learners_are_voters_in_3_3() {
    for (profile, learner) in [(Profile::V3_3, false), (Profile::V3_4, true)] {
        let mut lab = start_cluster(1, profile);
        lab.run_for(6 * S);
        let request =
            MemberAddRequest { peer_ur_ls: vec!["http://10.0.0.9:2380".into()], is_learner: true };
        let added: MemberAddResponse = lab.call(0, method::cluster::MEMBER_ADD, &request).unwrap();
        assert_eq!(added.member.unwrap().is_learner, learner);
        let promote = MemberPromoteRequest { id: 1 };
        if profile == Profile::V3_3 {
            let refused: Result<MemberPromoteResponse, _> =
                lab.call(0, method::cluster::MEMBER_PROMOTE, &promote);
            assert_eq!(refused.unwrap_err().code, Code::Unimplemented);
        }
    }
}

/// HashKV reports `hash_revision` since 3.6.
#[test]
fn hashes_report_their_revision_in_3_6() {
    for (profile, reply) in [(Profile::V3_3, 0), (Profile::V3_5, 0), (Profile::V3_6, 2)] {
        let mut lab = start_cluster(1, profile);
        lab.put(0, "a", "1");
        let hash: HashKvResponse =
            lab.call(0, method::maintenance::HASH_KV, &HashKvRequest::default()).unwrap();
        assert_eq!(hash.hash_revision, reply, "{profile:?}");
    }
}

#[test]
fn an_unknown_order_is_refused_in_3_6() {
    for (profile, refuses) in
        [(Profile::V3_3, false), (Profile::V3_5, false), (Profile::V3_6, true)]
    {
        let mut lab = start_cluster(1, profile);
        let request = RangeRequest { key: "a".into(), sort_order: 7, ..RangeRequest::default() };
        let answer: Result<RangeResponse, _> = lab.call(0, method::kv::RANGE, &request);
        let text = answer.err().map(|status| status.message);
        let refusal = refuses.then(|| "etcdserver: invalid sort option".to_string());
        assert_eq!(text, refusal, "{profile:?}");
    }
}

/// Late patches reject a permission on an empty range.
#[test]
fn a_permission_on_an_empty_range_is_refused_in_3_6() {
    for (profile, refuses) in
        [(Profile::V3_3, false), (Profile::V3_4, false), (Profile::V3_6, true)]
    {
        let mut lab = start_cluster(1, profile);
        let add = AuthRoleAddRequest { name: "r".into() };
        let _: proto::etcdserverpb::AuthRoleAddResponse =
            lab.call(0, method::auth::ROLE_ADD, &add).unwrap();
        let perm =
            proto::authpb::Permission { perm_type: 0, key: "b".into(), range_end: "a".into() };
        let grant = AuthRoleGrantPermissionRequest { name: "r".into(), perm: Some(perm) };
        let granted: Result<proto::etcdserverpb::AuthRoleGrantPermissionResponse, _> =
            lab.call(0, method::auth::ROLE_GRANT_PERMISSION, &grant);
        assert_eq!(granted.is_err(), refuses, "{profile:?}");
    }
}

#[test]
fn auth_status_exists_since_3_5() {
    for profile in Profile::ALL {
        let mut lab = start_cluster(1, profile);
        let answer: Result<AuthStatusResponse, _> =
            lab.call(0, method::auth::AUTH_STATUS, &AuthStatusRequest {});
        assert_eq!(answer.is_ok(), profile >= Profile::V3_5, "{profile:?}");
    }
}

/// The defaults of `--snapshot-count` and `--enable-v2`.
#[test]
fn flags_have_the_defaults_of_their_release() {
    let counts = Profile::ALL
        .map(|profile| MemberConfig { profile, ..MemberConfig::default() }.snapshot_entries());
    assert_eq!(counts, [100_000, 100_000, 100_000, 10_000, 10_000]);
    let v2 = Profile::ALL.map(MemberConfig::serves_v2_by_default);
    assert_eq!(v2, [true, false, false, false, false]);
}

/// A tombstone exactly at the compacted revision.
#[test]
fn a_tombstone_at_the_compacted_revision_stays_in_3_6() {
    let kept = |profile: Profile| {
        let mut lab = start_cluster(1, profile);
        lab.put(0, "a", "1");
        lab.call::<proto::etcdserverpb::DeleteRangeResponse>(
            0,
            method::kv::DELETE_RANGE,
            &proto::etcdserverpb::DeleteRangeRequest { key: "a".into(), ..Default::default() },
        )
        .unwrap();
        lab.call::<proto::etcdserverpb::CompactionResponse>(
            0,
            method::kv::COMPACT,
            &proto::etcdserverpb::CompactionRequest { revision: 3, physical: true },
        )
        .unwrap();
        lab.stop(0);
        let file = bytes::Bytes::from(lab.members[0].disk.files["member/snap/db"].clone());
        let db = bolt::Db::open(file).unwrap();
        let bucket = db.bucket(b"key").unwrap().unwrap();
        db.pairs(&bucket).unwrap().count()
    };
    assert_eq!(Profile::ALL.map(kept), [0, 0, 0, 1, 1]);
}

/// `/livez` and `/readyz` exist only since 3.6.
#[test]
fn a_kubelet_can_probe_3_6() {
    let mut lab = start_cluster(3, Profile::V3_6);
    lab.run_for(6 * S);
    let follower = lab.follower();
    let plain = "Content-Type: text/plain; charset=utf-8\nX-Content-Type-Options: nosniff\n";
    let well = |text: &str| format!("200\n{plain}{text}ok\n");
    let all = "[+]data_corruption ok\n[+]serializable_read ok\n[+]linearizable_read ok\n\
               [+]non_learner ok\n";
    let two = "[+]data_corruption ok\n[+]serializable_read ok\n";
    for (target, answer) in [
        ("/livez", well("")),
        ("/livez?verbose", well("[+]serializable_read ok\n")),
        ("/readyz", well("")),
        ("/readyz?verbose", well(all)),
        ("/readyz?verbose&exclude=linearizable_read&exclude=non_learner", well(two)),
        ("/readyz/linearizable_read?verbose", well("[+]linearizable_read ok\n")),
    ] {
        assert_eq!(lab.curl_at(follower, target), answer, "{target}");
    }
    assert!(lab.curl_at(follower, "-XPOST /livez").starts_with("405\nAllow: GET\n"));
    assert!(lab.curl_at(follower, "/livez/linearizable_read").starts_with("404\n"));
    lab.isolate(follower);
    let cut_off = lab.curl_at(follower, "/readyz");
    assert!(cut_off.starts_with("503\n") && cut_off.contains("\n[-]linearizable_read failed: "));
    assert!(cut_off.contains("[+]serializable_read ok\n"), "{cut_off}");
    assert_eq!(lab.curl_at(follower, "/livez"), well(""));
    lab.run_for(6 * S);
    assert!(lab.curl_at(follower, "/health").starts_with("503\n"));
    assert!(lab.curl_at(follower, "/health?serializable=true").starts_with("200\n"));
    let mut older = self::start_cluster(1, Profile::V3_5);
    assert!(older.curl_at(0, "/livez").starts_with("404\n"));
}

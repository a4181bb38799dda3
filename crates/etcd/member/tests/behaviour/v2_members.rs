//! `/v2/members`, `/v2/stats`, `/version` and `/health`: answers recorded from etcd 3.4.23.

use proto::etcdserverpb::alarm_request::AlarmAction;
use proto::etcdserverpb::{
    AlarmRequest, AlarmResponse, AlarmType, MemberListRequest, MemberListResponse,
};
use proto::{Profile, method};

use crate::support::http::{assert_responses, use_recorded_config, with_v2};
use crate::support::{S, TestCluster};

const JSON: &str = "-H content-type:application/json";

fn member_ids(lab: &mut TestCluster) -> Vec<u64> {
    let list: MemberListResponse =
        lab.call(0, method::cluster::MEMBER_LIST, &MemberListRequest::default()).expect("a list");
    list.members.iter().map(|member| member.id).collect()
}

#[test]
fn invalid_membership_changes_are_rejected() {
    let mut lab = TestCluster::with_config(1, use_recorded_config);
    let message = |text: &str| format!("{{\"message\":\"{text}\"}}");
    for (method, json, text) in [
        ("POST", "{}", "no valid URLs given"),
        ("POST", "", "unexpected end of JSON input"),
        ("POST", "{\"peerURLs\":[\"x\"]}", "URL scheme must be http, https, unix, or unixs: x"),
        (
            "POST",
            "{\"peerURLs\":[\"http://h\"]}",
            "URL address does not have the form \\\"host:port\\\": http://h",
        ),
        ("POST", "{\"peerURLs\":[\"http://h:1/p\"]}", "URL must not contain a path: http://h:1/p"),
        (
            "POST",
            "{\"peerURLs\":[\"ftp://h:1\"]}",
            "URL scheme must be http, https, unix, or unixs: ftp://h:1",
        ),
    ] {
        let data = if json.is_empty() { String::new() } else { format!("-d {json}") };
        let words = format!("{JSON} -X{method} /v2/members {data}");
        assert_responses(&mut lab, &[(&words, 400, &message(text))]);
    }
    let urls = "-d {\"peerURLs\":[\"http://127.0.0.1:42799\"]}";
    assert_responses(
        &mut lab,
        &[
            (
                "-XPOST /v2/members -d {}",
                415,
                &message(
                    "Bad Content-Type application/x-www-form-urlencoded, accept application/json",
                ),
            ),
            (
                &format!(
                    "{JSON} -XPOST /v2/members -d {{\"peerURLs\":[\"http://127.0.0.1:2380\"]}}"
                ),
                409,
                &message("membership: peerURL exists"),
            ),
            ("-XDELETE /v2/members/zz", 404, &message("No such member: zz")),
            ("-XDELETE /v2/members/12", 404, &message("No such member: 12")),
            (&format!("{JSON} -XPUT /v2/members/12 {urls}"), 404, &message("No such member: 12")),
            ("/v2/members/x", 404, &message("Not found")),
            ("/v2/members/8c8085115b3ba2d4", 404, &message("Not found")),
            ("-XDELETE /v2/members", 405, "Method Not Allowed\n"),
            ("-XPATCH /v2/members", 405, "Method Not Allowed\n"),
            (
                "/v2/members/leader",
                200,
                "{\"id\":\"8c8085115b3ba2d4\",\"name\":\"m1\",\"peerURLs\":[\"http://127.0.0.1:2380\"],\"clientURLs\":[\"http://127.0.0.1:2379\"]}\n",
            ),
        ],
    );
}

/// Produces the same log entries and membership as the v3 API.
#[test]
fn members_are_added_updated_and_removed() {
    let mut lab = TestCluster::with_config(3, with_v2);
    let before = member_ids(&mut lab);
    let added = lab
        .curl(&format!("{JSON} -XPOST /v2/members -d {{\"peerURLs\":[\"http://10.0.0.4:2380\"]}}"));
    let new = *member_ids(&mut lab).iter().find(|id| !before.contains(id)).expect("a new member");
    let body = format!(
        "{{\"id\":\"{new:x}\",\"name\":\"\",\"peerURLs\":[\"http://10.0.0.4:2380\"],\"clientURLs\":[]}}\n"
    );
    assert!(added.starts_with("201\n") && added.ends_with(&body), "{added}");
    let update =
        format!("{JSON} -XPUT /v2/members/{new:x} -d {{\"peerURLs\":[\"http://10.0.0.4:2390\"]}}");
    assert!(lab.curl(&update).starts_with("204\n"));
    for at in 0..3 {
        lab.run_for(S);
        let list = lab.curl_at(at, "/v2/members");
        assert!(
            list.contains("\"peerURLs\":[\"http://10.0.0.4:2390\"],\"clientURLs\":[]"),
            "{list}"
        );
    }
    let removal = format!("-XDELETE /v2/members/{new:x}");
    assert!(lab.curl(&removal).starts_with("204\n"));
    let again = lab.curl(&removal);
    let body = format!("{{\"message\":\"Member permanently removed: {new:x}\"}}");
    assert!(again.starts_with("410\n") && again.ends_with(&body), "{again}");
    assert_eq!(member_ids(&mut lab), before);
    // Publishing and the version took an index each, and so did these four.
    let set = lab.curl("-XPUT /v2/keys/a -d value=1");
    assert!(set.contains("\"modifiedIndex\":12,"), "{set}");
}

#[test]
fn a_change_without_a_quorum_of_started_members_is_an_internal_error() {
    let mut lab = TestCluster::with_config(3, with_v2);
    let follower = lab.follower();
    lab.isolate(follower);
    lab.run_for(10 * S);
    let words = format!("{JSON} -XPOST /v2/members -d {{\"peerURLs\":[\"http://10.0.0.4:2380\"]}}");
    let answer = lab.curl_at(follower, &words);
    assert!(
        answer.starts_with("500\n") && answer.ends_with("{\"message\":\"Internal Server Error\"}"),
        "{answer}"
    );
    let leader = lab.curl_at(follower, "/v2/members/leader");
    assert!(
        leader.starts_with("503\n") && leader.ends_with("{\"message\":\"During election\"}"),
        "{leader}"
    );
}

#[test]
fn followers_and_leaders_report_their_statistics() {
    let mut lab = TestCluster::with_config(3, with_v2);
    let leader = lab.leader();
    let follower = lab.follower();
    lab.curl("-XPUT /v2/keys/a -d value=1");
    let stats = lab.curl_at(leader, "/v2/stats/leader");
    assert_eq!(stats.matches("\"latency\"").count(), 2, "{stats}");
    assert!(!stats.contains("\"success\":0"), "{stats}");
    let refused = lab.curl_at(follower, "/v2/stats/leader");
    assert!(
        refused.starts_with("403\n") && refused.ends_with("{\"message\":\"not current leader\"}")
    );
    let own = lab.curl_at(follower, "/v2/stats/self");
    let id = lab.members[leader].id;
    assert!(own.contains("\"state\":\"StateFollower\""), "{own}");
    assert!(
        own.contains(&format!("\"leaderInfo\":{{\"leader\":\"{id:x}\",\"uptime\":\"")),
        "{own}"
    );
    assert!(!own.contains("\"recvAppendRequestCnt\":0,"), "{own}");
    let machines = "http://10.0.0.1:2379, http://10.0.0.2:2379, http://10.0.0.3:2379";
    assert_responses(&mut lab, &[("/v2/machines", 200, machines)]);
}

#[test]
fn health_looks_at_alarms_leader_and_log() {
    for profile in Profile::ALL {
        for enable_v2 in [false, true] {
            let mut lab = TestCluster::with_config(3, |config| {
                (config.profile, config.enable_v2) = (profile, enable_v2)
            });
            let reason = |why: &str| match profile {
                Profile::V3_3 | Profile::V3_4 => String::new(),
                _ => format!(",\"reason\":\"{why}\""),
            };
            let healthy = format!(
                "200\nContent-Type: text/plain; charset=utf-8\n{{\"health\":\"true\"{}}}",
                reason("")
            );
            let ill = |why: &str| {
                let head = "503\nContent-Type: text/plain; charset=utf-8\nX-Content-Type-Options: nosniff\n";
                format!("{head}{{\"health\":\"false\"{}}}\n", reason(why))
            };
            let follower = lab.follower();
            let applied = lab.status(0).applied;
            assert_eq!(lab.curl_at(follower, "/health"), healthy);
            // Recorded: v2's read is an entry of the log.
            let by_log = u64::from(profile <= Profile::V3_4 || enable_v2);
            lab.run_for(S);
            assert_eq!(lab.status(0).applied, applied + by_log);
            let alarm = AlarmRequest {
                action: AlarmAction::Activate as i32,
                member_id: lab.members[0].id,
                alarm: AlarmType::Nospace as i32,
            };
            let _: AlarmResponse =
                lab.call(0, method::maintenance::ALARM, &alarm).expect("an alarm");
            lab.run_for(S);
            assert_eq!(lab.curl_at(follower, "/health"), ill("ALARM NOSPACE"));
            assert_eq!(lab.curl_at(follower, "/health?exclude=NOSPACE"), healthy);
            lab.isolate(follower);
            // The follower has not yet noticed that it has lost its leader.
            let start_us = lab.now;
            let silent = lab.curl_at(follower, "/health?exclude=NOSPACE");
            assert_eq!(silent, ill("RANGE ERROR:context deadline exceeded"));
            // v3's read waits for the request timeout.
            assert_eq!((lab.now - start_us) / S, if by_log == 1 { 1 } else { 7 });
            lab.run_for(5 * S);
            assert_eq!(lab.curl_at(follower, "/health?exclude=NOSPACE"), ill("RAFT NO LEADER"));
            assert!(lab.curl_at(follower, "-XPOST /health").starts_with("405\nAllow: GET\n"));
        }
    }
}

#[test]
fn a_new_cluster_missing_a_member_has_the_minimum_version() {
    let mut lab = TestCluster::unstarted(3, |config| config.profile = Profile::V3_5);
    lab.start(0);
    lab.start(1);
    lab.run_for(8 * S);
    assert_responses(
        &mut lab,
        &[
            ("/version", 200, "{\"etcdserver\":\"3.5.1\",\"etcdcluster\":\"3.0.0\"}"),
            ("-XPOST /version", 405, "Method Not Allowed\n"),
        ],
    );
    lab.start(2);
    lab.run_for(12 * S);
    assert_responses(
        &mut lab,
        &[("/version", 200, "{\"etcdserver\":\"3.5.1\",\"etcdcluster\":\"3.5.0\"}")],
    );
}

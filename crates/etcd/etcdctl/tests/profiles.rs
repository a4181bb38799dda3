//! Differences between releases in commands, flags, formats and messages.

#![allow(clippy::unwrap_used)]

use std::cell::RefCell;

use bytes::Bytes;
use etcdctl::CallError;
use etcdctl::memory::{Call, MemorySystem};
use prost::Message;
use proto::etcdserverpb::*;
use proto::{Profile, error, method};

use crate::cluster::Member;

const OLD: Profile = Profile::V3_3;
const NEW: Profile = Profile::V3_6;
const NEWEST: Profile = Profile::V3_7;

/// Runs one v3 command line against a scripted member. Returns the status, stdout and stderr.
fn run_line(profile: Profile, line: &str) -> (i32, String, String) {
    // From 3.4 on the variable is not needed, and 3.6 warns about it.
    run_line_with_api(profile, line, if profile == OLD { "3" } else { "" })
}

fn run_line_with_api(profile: Profile, line: &str, api: &str) -> (i32, String, String) {
    let mut member = Member::new();
    member.profile = profile;
    let mut system = MemorySystem::with_server(|call| member.serve_call(call))
        .with_streams(|_, call, event| member.serve_stream(call, event));
    system.profile = profile;
    if !api.is_empty() {
        system.env.push(("ETCDCTL_API".into(), api.into()));
    }
    let status = system.run(&line.split(' ').collect::<Vec<_>>()).unwrap();
    let text = |bytes: &RefCell<Vec<u8>>| String::from_utf8(bytes.take()).unwrap();
    let result = (status, text(&system.stdout), text(&system.stderr));
    drop(system);
    result
}

/// Whether a release has a command: one that has prints its help.
fn has_command(profile: Profile, command: &str) -> bool {
    let (_, out, _) = run_line(profile, &format!("{command} --help"));
    match profile {
        Profile::V3_6 => out.starts_with(&format!("NAME:\n  {command} - ")),
        Profile::V3_7 => out.contains(&format!("\nUsage:\n  etcdctl {command} ")),
        _ => out.starts_with(&format!("NAME:\n\t{command} - ")),
    }
}

/// 3.3 defaults to API v2. 3.6 has no v2 and warns about `ETCDCTL_API`.
#[test]
fn each_release_has_its_default_api() {
    let versions = [
        (OLD, "", "etcdctl version: 3.3.27\nAPI version: 2\n"),
        (Profile::V3_4, "2", "etcdctl version: 3.4.23\nAPI version: 2\n"),
    ];
    for (profile, api, expected) in versions {
        assert_eq!(run_line_with_api(profile, "--version", api).1, expected);
    }
    let (_, out, _) = run_line_with_api(OLD, "version", "3");
    assert_eq!(out, "etcdctl version: 3.3.27\nAPI version: 3.3\n");
    for api in ["", "2", "3"] {
        let (status, out, err) = run_line_with_api(NEW, "put a b", api);
        assert_eq!((status, out.as_str()), (0, "OK\n"));
        assert_eq!(err.contains("unrecognized environment variable"), !api.is_empty(), "{err}");
    }
    let (_, out, _) = run_line(NEW, "version");
    assert_eq!(out, "etcdctl version: 3.6.17\nAPI version: 3.6\n");
}

#[test]
fn each_release_has_its_commands() {
    let spans = [
        ("member promote", Profile::V3_4, NEWEST),
        ("auth status", Profile::V3_5, NEWEST),
        ("migrate", OLD, Profile::V3_4),
        ("snapshot status", OLD, Profile::V3_5),
        ("snapshot restore", OLD, Profile::V3_5),
        ("snapshot save", OLD, NEWEST),
        ("downgrade validate", NEW, NEWEST),
        ("downgrade enable", NEW, NEWEST),
        ("downgrade cancel", NEW, NEWEST),
        ("check perf", OLD, NEWEST),
        ("make-mirror", OLD, NEWEST),
        ("completion", NEW, NEWEST),
        ("options", NEWEST, NEWEST),
    ];
    for (command, first, last) in spans {
        for profile in Profile::ALL {
            let is_available = (first..=last).contains(&profile);
            // The recorded build of 3.4.23 has it too.
            let is_available =
                is_available || (command == "completion" && profile == Profile::V3_4);
            assert_eq!(has_command(profile, command), is_available, "{command} {profile:?}");
        }
    }
}

#[test]
fn each_release_has_its_flags() {
    let spans = [
        ("get", "min-create-rev", NEW, NEWEST),
        ("get", "max-create-rev", NEW, NEWEST),
        ("get", "min-mod-rev", NEW, NEWEST),
        ("get", "max-mod-rev", NEW, NEWEST),
        ("del", "range", NEW, NEWEST),
        ("defrag", "data-dir", OLD, Profile::V3_5),
        ("member add", "learner", Profile::V3_4, NEWEST),
        ("member list", "consistency", NEW, NEWEST),
        ("user add", "no-password", Profile::V3_4, NEWEST),
        ("get", "password", Profile::V3_4, NEWEST),
        ("get", "discovery-srv-name", Profile::V3_4, NEWEST),
        ("get", "max-request-bytes", NEW, NEWEST),
        ("get", "max-recv-bytes", NEW, NEWEST),
        ("watch", "progress-notify", Profile::V3_5, NEWEST),
    ];
    for (command, flag, first, last) in spans {
        for profile in Profile::ALL {
            let (_, mut out, _) = run_line(profile, &format!("{command} --help"));
            if profile == NEWEST {
                // 3.7 lists the global flags in `etcdctl options`.
                out += &run_line(profile, "options").1;
            }
            let is_available =
                ["=", "[", " ", "\n"].iter().any(|end| out.contains(&format!("--{flag}{end}")));
            assert_eq!(
                is_available,
                (first..=last).contains(&profile),
                "{command} {flag} {profile:?}"
            );
        }
    }
}

/// The simple format has the same columns.
#[test]
fn tables_have_the_columns_of_their_release() {
    let heading = |profile, line: &str| -> Vec<String> {
        let (_, out, _) = run_line(profile, line);
        let row = out.lines().nth(1).unwrap().trim_matches('|');
        row.split('|').map(|cell| cell.trim().to_string()).collect()
    };
    let old = ["ENDPOINT", "ID", "VERSION", "DB SIZE", "IS LEADER", "RAFT TERM", "RAFT INDEX"];
    assert_eq!(heading(OLD, "endpoint status -w table"), old);
    let new = [
        "ENDPOINT",
        "ID",
        "VERSION",
        "STORAGE VERSION",
        "DB SIZE",
        "IN USE",
        "PERCENTAGE NOT IN USE",
        "QUOTA",
        "IS LEADER",
        "IS LEARNER",
        "RAFT TERM",
        "RAFT INDEX",
        "RAFT APPLIED INDEX",
        "ERRORS",
        "DOWNGRADE TARGET VERSION",
        "DOWNGRADE ENABLED",
    ];
    assert_eq!(heading(NEW, "endpoint status -w table"), new);
    let (_, out, _) = run_line(NEW, "endpoint status");
    let row = "127.0.0.1:2379, 8c8085115b3ba2d4, 3.6.17, , 20 kB, 16 kB, 20%, 0 B, true, false, 2, 6, 6, , , false\n";
    assert_eq!(out, row);
    let (_, out, _) = run_line(OLD, "endpoint status");
    assert_eq!(out, "127.0.0.1:2379, 8c8085115b3ba2d4, 3.3.27, 20 kB, true, 2, 6\n");
    assert_eq!(heading(OLD, "member list -w table").last().unwrap(), "CLIENT ADDRS");
    assert_eq!(heading(NEW, "member list -w table").last().unwrap(), "IS LEARNER");
    let (_, out, _) = run_line(OLD, "member list");
    assert_eq!(
        out,
        "8c8085115b3ba2d4, started, m1, http://127.0.0.1:2380, http://127.0.0.1:2379\n"
    );
    assert_eq!(heading(OLD, "endpoint hashkv -w table"), ["ENDPOINT", "HASH"]);
    assert_eq!(heading(NEW, "endpoint hashkv -w table"), ["ENDPOINT", "HASH", "HASH REVISION"]);
}

#[test]
fn fields_and_json_output_follow_the_release() {
    let names = |profile, line: &str| -> String {
        let (_, out, _) = run_line(profile, line);
        let name = |line: &str| Some(line.split('"').nth(1)?.to_string());
        out.lines().filter_map(name).collect::<Vec<_>>().join(" ")
    };
    let head = "ClusterID MemberID Revision RaftTerm";
    assert_eq!(
        names(OLD, "endpoint status -w fields"),
        format!("{head} Version DBSize Leader RaftIndex RaftTerm Endpoint")
    );
    let new = "Version StorageVersion DBSize DBSizeInUse DBSizeQuota Leader IsLearner RaftIndex \
               RaftAppliedIndex Errors Endpoint DowngradeTargetVersion DowngradeEnabled";
    assert_eq!(names(NEW, "endpoint status -w fields"), format!("{head} {new}"));
    // The list's header has no revision, which 3.6 does not show then.
    let member = "ID Name PeerURL ClientURL";
    assert_eq!(names(OLD, "member list -w fields"), format!("{head} {member}"));
    let new = format!("ClusterID MemberID RaftTerm {member} IsLearner");
    assert_eq!(names(NEW, "member list -w fields"), new);
    let (_, out, _) = run_line(NEW, "member list -w fields --hex");
    assert!(out.contains("\"ID\" : 8c8085115b3ba2d4\n") && out.contains("\"ClusterID\" : 7\n"));
    let (_, out, _) = run_line(NEW, "member list -w json --hex");
    assert!(
        out.contains("\"clientURLs\":[") && out.contains("\"ID\":\"8c8085115b3ba2d4\""),
        "{out}"
    );
}

#[test]
fn a_range_is_not_deleted_without_a_warning_in_3_6() {
    let (_, out, err) = run_line(NEW, "del a c");
    assert_eq!(out, "0\n");
    assert!(err.starts_with("Warning: Keys between \"a\" and \"c\" will be deleted."), "{err}");
    for line in ["del a c --range", "del a", "del a --prefix"] {
        assert_eq!(run_line(NEW, line).2, "", "{line}");
    }
    assert_eq!(run_line(Profile::V3_5, "del a c").2, "");
}

/// An invalid combination of bounds exits with 4.
#[test]
fn bounds_on_revisions_are_sent_and_checked() {
    let last_request = RefCell::new(RangeRequest::default());
    let serve = |call: &Call<'_>| {
        last_request.replace(RangeRequest::decode(call.request).unwrap());
        (Some(1_000), Ok(Bytes::new()))
    };
    let mut system = MemorySystem::with_server(serve);
    system.profile = NEW;
    let line = "get a --min-create-rev=2 --max-create-rev=3 --min-mod-rev=4 --max-mod-rev=5";
    assert_eq!(system.run(&line.split(' ').collect::<Vec<_>>()), Some(0));
    let sent = last_request.borrow();
    let bounds = [
        sent.min_create_revision,
        sent.max_create_revision,
        sent.min_mod_revision,
        sent.max_mod_revision,
    ];
    assert_eq!(bounds, [2, 3, 4, 5]);
    assert_eq!(run_line(NEW, "get a --min-mod-rev=5 --max-mod-rev=4").0, 4);
    assert_eq!(run_line(NEW, "member list --consistency=x").0, 4);
}

#[test]
fn downgrade_commands_send_their_requests() {
    let serve = |call: &Call<'_>| {
        assert_eq!(call.method, method::maintenance::DOWNGRADE);
        let request = DowngradeRequest::decode(call.request).unwrap();
        let version = "3.6.0".to_string();
        let reply = DowngradeResponse { version, ..DowngradeResponse::default() };
        match request.version.as_str() {
            "3.4" => (Some(1), Err(CallError::Status(error::invalid_downgrade_target_version()))),
            _ => (Some(1), Ok(Bytes::from(reply.encode_to_vec()))),
        }
    };
    for (line, status, text) in [
        ("downgrade validate 3.5", 0, "Downgrade validate success, cluster version 3.6.0\n"),
        ("downgrade enable 3.5", 0, "Downgrade enable success, cluster version 3.6.0\n"),
        ("downgrade cancel", 0, "Downgrade cancel success, cluster version 3.6.0\n"),
        ("downgrade validate", 128, "Error: TARGET_VERSION not provided\n"),
        ("downgrade validate 3.5 3.6", 128, "Error: too many arguments\n"),
    ] {
        let mut system = MemorySystem::with_server(serve);
        system.profile = NEW;
        assert_eq!(system.run(&line.split(' ').collect::<Vec<_>>()), Some(status), "{line}");
        assert_eq!(String::from_utf8(system.terminal.take()).unwrap(), text);
    }
    let mut system = MemorySystem::with_server(serve);
    system.profile = NEW;
    assert_eq!(system.run(&["downgrade", "enable", "3.4"]), Some(1));
}

#[test]
fn defrag_reports_its_duration_in_3_6() {
    let line = "Finished defragmenting etcd member[127.0.0.1:2379]";
    assert_eq!(run_line(NEW, "defrag").1, format!("{line}. took 2.5ms\n"));
    assert_eq!(run_line(OLD, "defrag").1, format!("{line}\n"));
}

/// The retry interceptor that logs warnings was added in 3.4.
#[test]
fn the_client_of_3_3_does_not_warn() {
    for (profile, warns) in [(OLD, false), (Profile::V3_4, true), (NEW, true)] {
        let (status, _, err) = run_line(profile, "lease revoke 12");
        assert_eq!((status, err.contains("retrying of unary invoker")), (1, warns), "{err}");
    }
}

/// Reversed revision bounds are checked last, and a negative maximum means no bound.
#[test]
fn revisions_are_compared_after_everything_else_in_3_6() {
    let bad_feature = 4;
    for (flags, error) in [
        ("--min-create-rev=3 --max-create-rev=2", "getMinCreateRev(=3) > getMaxCreateRev(=2)"),
        ("--min-mod-rev=3 --max-mod-rev=2", "getMinModRev(=3) > getMaxModRev(=2)"),
        ("--min-mod-rev=3 --max-mod-rev=2 --order=up", "bad sort order up"),
    ] {
        let (status, _, err) = run_line(NEW, &format!("get a {flags}"));
        assert_eq!((status, err), (bad_feature, format!("Error: {error}\n")));
    }
    assert_eq!(run_line(NEW, "get a --min-mod-rev=3 --max-mod-rev=-1").0, 0);
}

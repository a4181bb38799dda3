//! The commands of `etcd-lab ctl` for single clients and requests, and those that change the data.

use super::*;

/// Sends a request about the key `a` through the gateway.
pub(super) fn post(address: &str, route: &str) -> TcpStream {
    let body = r#"{"key":"YQ==","value":"Yg==","create_request":{"key":"YQ=="}}"#;
    send(address, &format!("POST /v3/{route}"), "", body)
}

#[test]
fn settle_and_wait_fail_while_a_request_would() {
    let dir = TempDir::new("up-settle");
    for fault in ["kill A;kill B", "pause A;pause B", "cut L|A,B", "cut A,B>L", "cut clients|L"] {
        let up = UpProcess::start(&dir, &[]);
        let status: Value = serde_json::from_str(&up.ctl("status --json")).unwrap();
        let mut names = ["m1", "m2", "m3"];
        names.sort_by_key(|name| status["leader"] != *name);
        let fill =
            |line: &str| line.replace('L', names[0]).replace('A', names[1]).replace('B', names[2]);
        up.ctl("settle");
        fault.split(';').for_each(|line| drop(up.ctl(&fill(line))));
        for line in ["settle --timeout 200ms", "wait L --timeout=0.2"] {
            let (status, _, error) = up.try_ctl(&[&fill(line)]);
            assert!(
                status == 1 && error.starts_with("lab: not healthy after 200ms: "),
                "{fault}: {error}"
            );
        }
    }
}

#[test]
fn a_named_client_is_cut_off_before_it_connects_and_discovers_only_its_own_ports() {
    let dir = TempDir::new("up-named");
    let up = UpProcess::start(&dir, &["--members=1", "--client=holder"]);
    up.ctl("cut holder|m1");
    let held = post(&up.client("holder"), "kv/put");
    assert_silent(&held);
    let (_, list) = read_response(post(&up.client("rival"), "cluster/member/list"));
    assert_contains(&list, &up.client("rival"));
    assert_contains(&up.etcdctl("member list"), &up.client("admin"));
    assert_eq!(up.etcdctl("get a"), "");
    up.ctl("heal");
    assert_eq!(read_response(held).0, 200);
    assert_eq!(up.requests("--key a"), ["admin Range a -", "holder Put a -"]);
}

#[cfg(target_os = "linux")]
#[test]
fn two_processes_of_one_program_are_two_clients_and_a_later_one_inherits_a_name() {
    let dir = TempDir::new("up-instances");
    let up = UpProcess::start(&dir, &["--members=1"]);
    let etcdctl = |verb| etcd_lab(&["etcdctl", "--endpoints", &up.members[0], verb, "a"]);
    let mut watch = etcdctl("watch").spawn().unwrap();
    wait_until(|| up.requests("--key a").len() == 1);
    run(&mut etcdctl("get"));
    watch.kill().and_then(|()| watch.wait()).unwrap();
    run(&mut etcdctl("del"));
    let requests = up.requests("--key a");
    let name = requests[0].split(' ').next().unwrap();
    assert_eq!(requests[1..], [format!("{name}-2 Range a -"), format!("{name} DeleteRange a -")]);
}

#[test]
fn a_write_is_applied_without_an_answer_in_three_ways() {
    let dir = TempDir::new("up-unknown");
    let up = UpProcess::start(&dir, &["--members=1"]);
    let shop = up.client("shop");
    for fault in ["cut m1>shop", "latency 1h --client shop", "drop-reply"] {
        up.etcdctl("del a");
        up.ctl(fault);
        assert_eq!(up.etcdctl("get a"), "");
        let mut put = post(&shop, "kv/put");
        wait_until(|| up.etcdctl("get a") == "a\nb\n");
        up.ctl("reset --client admin");
        assert_silent(&put);
        up.ctl("heal");
        if fault == "drop-reply" {
            up.ctl("reset --client shop --member m1");
            assert_eq!(put.read(&mut [0]).unwrap_err().kind(), ErrorKind::ConnectionReset);
        } else {
            assert_eq!(read_response(put).0, 200);
        }
    }
    assert_eq!(up.requests("--client shop")[1..], ["shop Put a -", "shop Put a reply dropped"]);
}

#[test]
fn only_matching_requests_fail_and_they_are_not_applied() {
    let dir = TempDir::new("up-fail");
    let up = UpProcess::start(&dir, &["--members=1"]);
    up.ctl("fail 'space exceeded' --method put --key a* --count 2");
    assert_eq!(up.etcdctl("put b 1"), "OK\n");
    assert_contains(&up.etcdctl("put ab 1"), "Error: etcdserver: mvcc: database space exceeded");
    assert_eq!(up.etcdctl("get ab"), "");
    assert_contains(&up.ctl("status"), "--method Put --key a* --count 1");
    let body = r#"{"code":8,"message":"etcdserver: mvcc: database space exceeded"}"#;
    assert_eq!(read_response(post(&up.members[0], "kv/put")), (429, body.into()));
    assert_eq!(up.etcdctl("put ab 1"), "OK\n");
    up.ctl("fail no-leader --method Watch");
    assert_contains(&read_response(post(&up.client("shop"), "watch")).1, r#"{"error":{"code":14"#);
    read_response(post(&up.client("shop"), "lease/revoke"));
    let expected = [
        "shop Watch a etcdserver: no leader",
        "shop LeaseRevoke - etcdserver: requested lease not found",
    ];
    assert_eq!(up.requests("--client shop"), expected);
}

#[test]
fn leases_tokens_and_revisions_expire_on_command_while_authentication_is_enabled() {
    let dir = TempDir::new("up-expire");
    for profile in ["3.4", "3.7"] {
        let up = UpProcess::start(&dir, &["--profile", profile]);
        let shop = up.client("shop");
        read_response(send(&shop, "POST /v3/lease/grant", "", r#"{"ID":26,"TTL":999}"#));
        let lease = up.etcdctl("lease grant 999")[6..22].to_string();
        for line in [
            "put a 1 --lease=1a",
            &format!("put b 2 --lease={lease}"),
            "user add root:x",
            "auth enable",
        ] {
            up.etcdctl(line);
        }
        assert_eq!(up.ctl("expire leases --client shop"), "lease 000000000000001a expired\n");
        assert_eq!(up.etcdctl("--user=root:x get a c"), "b\n2\n");
        up.ctl(&format!("expire lease {lease}"));
        assert_eq!(up.ctl("compact"), "compacted revision 5\n");
        assert_contains(&up.etcdctl("--user=root:x watch a --rev=2"), "has been compacted");
        assert_eq!(
            up.requests("--method Watch"),
            ["admin Watch a etcdserver: mvcc: required revision has been compacted"]
        );

        let login =
            up.call_gateway("/v3/auth/authenticate", &json!({"name": "root", "password": "x"}));
        let header = format!("Authorization: {}\r\n", login["token"].as_str().unwrap());
        let read = || read_response(send(&shop, "POST /v3/kv/range", &header, r#"{"key":"YQ=="}"#));
        assert_eq!(read().0, 200);
        up.ctl("expire tokens");
        assert_contains(&read().1, "invalid auth token");
        up.ctl("settle --timeout 60s");
    }
}

#[test]
fn members_come_and_go_and_a_restore_takes_the_current_ones_back() {
    let dir = TempDir::new("up-members");
    let up = UpProcess::start(&dir, &[]);
    up.etcdctl("put a b");
    up.ctl("snapshot");
    up.etcdctl("put a lost");
    let m4 = up.ctl("member add --learner").trim().replace("m4 http://", "");
    up.ctl("settle --timeout 60s");
    assert_contains(&read_response(post(&m4, "kv/put")).1, "not supported for learner");
    up.ctl("member promote m4");
    up.ctl("member remove m2");
    for (line, revision) in [("restore", 2), ("restore --bump-revision 100", 102)] {
        up.ctl(line);
        up.ctl("settle --timeout 60s");
        let (_, body) = read_response(post(&m4, "kv/range"));
        assert_contains(&body, &format!(r#""revision":"{revision}""#));
        assert_contains(&body, r#""value":"Yg==""#);
    }
    assert_eq!(up.etcdctl("endpoint health").matches("is healthy").count(), 3);
}

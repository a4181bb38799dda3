//! What a client observes before, during and after a fault.

use super::faults::post;
use super::*;

/// A gateway stream on which the test sends and reads single chunks.
struct ChunkedStream(BufReader<TcpStream>);

impl ChunkedStream {
    fn open(address: &str, route: &str, first: &str) -> ChunkedStream {
        let mut stream = ChunkedStream(BufReader::new(connect(address)));
        let head = format!(
            "POST /v3/{route} HTTP/1.1\r\nHost: {address}\r\nTransfer-Encoding: chunked\r\n\r\n"
        );
        stream.0.get_mut().write_all(head.as_bytes()).expect("the head is sent");
        stream.send(first);
        while !stream.read_line().is_empty() {}
        stream
    }

    fn send(&mut self, text: &str) {
        write!(self.0.get_mut(), "{:x}\r\n{text}\r\n", text.len()).expect("the chunk is sent");
    }

    fn read_line(&mut self) -> String {
        let mut line = String::new();
        self.0.read_line(&mut line).expect("a line");
        line.trim_end().into()
    }

    /// Like etcd3gw, parses a whole chunk as one value.
    fn read_chunk(&mut self) -> Value {
        let mut chunk = vec![0; usize::from_str_radix(&self.read_line(), 16).expect("a chunk") + 2];
        self.0.read_exact(&mut chunk).expect("a whole chunk");
        serde_json::from_slice(&chunk).expect("one JSON value")
    }
}

#[test]
fn messages_that_are_ready_together_get_a_chunk_each() {
    let dir = TempDir::new("up-chunks");
    let up = UpProcess::start(&dir, &["--members=1"]);
    let creates = r#"{"create_request":{"key":"YQ=="}}"#.repeat(5);
    let mut watch = ChunkedStream::open(&up.members[0], "watch", &creates);
    (0..5).for_each(|_| assert_eq!(watch.read_chunk()["result"]["created"], true));
    up.etcdctl("put a 1");
    (0..5).for_each(|_| assert!(watch.read_chunk()["result"]["events"].is_array()));
}

#[test]
fn a_dropped_reply_hits_one_renewal_or_the_next_write_of_any_kind() {
    let dir = TempDir::new("up-drop");
    let up = UpProcess::start(&dir, &["--members=1"]);
    let renewal = |id| json!({"ID": id}).to_string();
    let mut stream = ChunkedStream::open(&up.members[0], "lease/keepalive", &renewal(1));
    assert_eq!(stream.read_chunk()["result"]["ID"], "1");
    up.ctl("drop-reply --method LeaseKeepAlive");
    stream.send(&(renewal(2) + &renewal(3)));
    assert_eq!(stream.read_chunk()["result"]["ID"], "3");
    for route in ["lease/grant", "lease/revoke", "kv/compaction", "auth/role/add"] {
        up.ctl("drop-reply");
        assert_eq!(read_response(post(&up.members[0], "lease/leases")).0, 200);
        let write = post(&up.members[0], route);
        wait_until(|| !up.ctl("status").contains("fault:"));
        assert_silent(&write);
    }
}

#[test]
fn a_stopping_member_finishes_its_calls_and_a_restart_brings_it_back() {
    let dir = TempDir::new("up-drain");
    let up = UpProcess::start(&dir, &["--members=1"]);
    up.ctl("disk m1 slow 1s");
    assert_contains(&up.ctl("status"), "fault: disk m1 slow 1000ms");
    let puts = [(); 3].map(|()| post(&up.members[0], "kv/put"));
    wait_until(|| up.requests("--method Put").len() == 3);
    up.ctl("restart m1");
    assert_eq!(puts.map(|put| read_response(put).0), [200; 3]);
    up.ctl("disk m1 heal");
    assert!(!up.ctl("status").contains("fault:"));
    assert_eq!(up.etcdctl("get a"), "a\nb\n");
}

#[test]
fn only_the_member_that_defragments_is_slow_to_answer() {
    let dir = TempDir::new("up-defragment");
    let up = UpProcess::start(&dir, &[]);
    // 12 MB, for which a defragmentation takes 120 ms of simulated time.
    for key in ["YQ==", "Yg==", "Yw==", "ZA=="].repeat(3) {
        up.call_gateway("/v3/kv/put", &json!({"key": key, "value": "AAAA".repeat(333_333)}));
    }
    assert_eq!(read_response(post(&up.members[1], "maintenance/defragment")).0, 200);
    let log: Value = serde_json::from_str(&up.ctl("requests --json --method Defragment")).unwrap();
    assert!(log[0]["duration_ms"].as_f64() > Some(100.0), "{log}");
}

#[test]
fn roles_name_the_members_of_a_fault() {
    let dir = TempDir::new("up-roles");
    let up = UpProcess::start(&dir, &[]);
    let status = || serde_json::from_str::<Value>(&up.ctl("status --json")).unwrap();
    let leader = status()["leader"].clone();
    let followers = up.ctl("cut leader|followers");
    assert!(!followers.contains(leader.as_str().unwrap()), "{followers}");
    wait_until(|| status()["leader"].is_string() && status()["leader"] != leader);
    up.ctl("heal");
    up.ctl("settle");
    let killed = up.ctl("kill follower");
    let name = killed.trim().strip_prefix("follower: ").unwrap();
    assert!(status()["leader"].is_string() && status()["leader"] != name);
    let port = up.page.rsplit(':').next().unwrap();
    assert_eq!(up.try_ctl(&["start", name, "--port", port]).0, 0);
}

#[cfg(target_os = "linux")]
#[test]
fn no_other_program_gets_the_port_of_a_killed_member() {
    let dir = TempDir::new("up-port");
    let up = UpProcess::start(&dir, &["--members=1"]);
    up.ctl("kill m1");
    assert_eq!(TcpListener::bind(&up.members[0]).unwrap_err().kind(), ErrorKind::AddrInUse);
    up.ctl("start m1");
    up.ctl("wait m1");
    assert_eq!(read_response(post(&up.members[0], "kv/put")).0, 200);
}

#[test]
fn the_clock_expires_jwt_tokens() {
    let dir = TempDir::new("up-jwt");
    std::fs::write(dir.0.join("key"), "secret").unwrap();
    let flag = format!(
        "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key={}",
        dir.0.join("key").display()
    );
    let up = UpProcess::start(&dir, &["--members=1", "--", &flag]);
    for line in ["user add root:x", "auth enable"] {
        up.etcdctl(line);
    }
    let login = up.call_gateway("/v3/auth/authenticate", &json!({"name": "root", "password": "x"}));
    let header = format!("Authorization: {}\r\n", login["token"].as_str().unwrap());
    let put =
        || read_response(send(&up.members[0], "POST /v3/kv/put", &header, r#"{"key":"YQ=="}"#)).0;
    assert_eq!((header.matches('.').count(), put()), (2, 200));
    up.ctl("compact");
    assert_contains(&up.try_ctl(&["expire tokens"]).2, "clock client");
    up.ctl("clock client +2h");
    wait_until(|| put() == 401);
    up.ctl("clock client -2h");
    wait_until(|| put() == 200);
}

//! `etcd-lab up` and `etcd-lab ctl`, over real sockets on free ports.

mod faults;
mod fixtures;
mod observed;
mod options;

use std::io::{BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, Stdio};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use serde_json::{Value, json};

use crate::support::{TempDir, etcd_lab, run};

const DEADLINE: Duration = Duration::from_secs(120);
/// How long a silent connection is watched. A slow machine cannot make it speak.
const SILENCE: Duration = Duration::from_millis(200);

/// A running `etcd-lab up`, which is killed when this is dropped.
struct UpProcess {
    child: Child,
    state: std::path::PathBuf,
    /// The members' and the page's `host:port`.
    members: Vec<String>,
    page: String,
    token: String,
}

impl UpProcess {
    fn start(dir: &TempDir, flags: &[&str]) -> UpProcess {
        let mut command = etcd_lab(&["up", "--client-port=0", "--port=0"]);
        let state = dir.0.join("state");
        command
            .args(flags)
            .env("ETCD_LAB_STATE_DIR", &state)
            .stdout(Stdio::piped())
            .stderr(Stdio::null());
        let mut child = command.spawn().expect("the program starts");
        let output = BufReader::new(child.stdout.take().expect("a pipe"));
        let lines: Vec<String> = output.lines().map_while(Result::ok).take(3).collect();
        let field = |name| {
            let value = lines.iter().find_map(|line| line.strip_prefix(name));
            value.unwrap_or_else(|| panic!("no {name} in {lines:?}")).trim().replace("http://", "")
        };
        let members = field("Endpoints:").split(',').map(String::from).collect();
        let url = field("Page:");
        let (page, token) = url.split_once("/#token=").expect("a URL with a token");
        UpProcess { child, state, members, page: page.into(), token: token.into() }
    }

    fn try_ctl(&self, words: &[&str]) -> (i32, String, String) {
        let mut command = etcd_lab(&["ctl"]);
        run(command.args(words).env("ETCD_LAB_STATE_DIR", &self.state).env_remove("ETCD_LAB_URL"))
    }

    fn ctl(&self, line: &str) -> String {
        let (status, output, error) = self.try_ctl(&[line]);
        assert_eq!((status, error.as_str()), (0, ""), "{line}");
        output
    }

    /// Runs etcdctl as the named client `admin`, and returns its output or its error.
    fn etcdctl(&self, line: &str) -> String {
        let endpoints = self.ctl("client admin");
        let mut command = etcd_lab(&[
            "etcdctl",
            "--command-timeout=60s",
            "--dial-timeout=60s",
            "--endpoints",
            endpoints.trim(),
        ]);
        let (_, output, error) = run(command.args(line.split(' ')));
        output + &error
    }

    /// The first `host:port` of a named client.
    fn client(&self, name: &str) -> String {
        self.ctl(&format!("client {name}"))
            .split([',', '\n'])
            .next()
            .expect("the output of ctl")
            .replace("http://", "")
    }

    /// The logged requests as `CLIENT METHOD KEY ERROR`.
    fn requests(&self, filter: &str) -> Vec<String> {
        let all: Vec<Value> = serde_json::from_str(&self.ctl(&format!("requests --json {filter}")))
            .expect("the output of ctl");
        let line = |it: &Value| {
            ["client", "method", "key", "error"]
                .map(|field| it[field].as_str().unwrap_or("-"))
                .join(" ")
        };
        all.iter().map(line).collect()
    }

    /// Calls the first member's HTTP gateway.
    fn call_gateway(&self, path: &str, request: &Value) -> Value {
        let (_, body) = read_response(send(
            &self.members[0],
            &format!("POST {path}"),
            "",
            &request.to_string(),
        ));
        serde_json::from_str(&body).expect(&body)
    }
}

impl Drop for UpProcess {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

#[track_caller]
fn wait_until(condition: impl Fn() -> bool) {
    let start = std::time::Instant::now();
    while !condition() {
        assert!(start.elapsed() < DEADLINE, "timed out");
        std::thread::sleep(Duration::from_millis(20));
    }
}

#[track_caller]
fn assert_contains(text: &str, part: &str) {
    assert!(text.contains(part), "no '{part}' in: {text}");
}

fn connect(address: &str) -> TcpStream {
    let stream = TcpStream::connect(address).expect("the port is open");
    stream.set_read_timeout(Some(DEADLINE)).expect("a timeout");
    stream
}

/// Sends a request with HTTP/1.0, so that the response ends with the connection.
fn send(address: &str, request: &str, headers: &str, body: &str) -> TcpStream {
    let mut stream = connect(address);
    let host =
        if headers.contains("Host:") { String::new() } else { format!("Host: {address}\r\n") };
    let text = format!(
        "{request} HTTP/1.0\r\n{host}{headers}Content-Length: {}\r\n\r\n{body}",
        body.len()
    );
    stream.write_all(text.as_bytes()).expect("the request is sent");
    stream
}

fn read_response(mut stream: TcpStream) -> (u16, String) {
    let mut text = String::new();
    stream.read_to_string(&mut text).expect("a response");
    let (head, body) = text.split_once("\r\n\r\n").expect(&text);
    (head[9..12].parse().expect(head), body.into())
}

/// Asserts that the connection neither delivers a byte nor closes.
fn assert_silent(stream: &TcpStream) {
    stream.set_read_timeout(Some(SILENCE)).expect("a timeout");
    let kind = stream.peek(&mut [0]).map_err(|error| error.kind());
    assert!(matches!(kind, Err(ErrorKind::WouldBlock | ErrorKind::TimedOut)), "{kind:?}");
    stream.set_read_timeout(Some(DEADLINE)).expect("a timeout");
}

/// An HTTP/2 connection on which only pings are sent.
struct Pinger(TcpStream);

impl Pinger {
    fn connect(address: &str) -> Pinger {
        let mut stream = connect(address);
        stream
            .write_all(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0")
            .expect("the preface is sent");
        Pinger(stream)
    }

    /// A connection on which the server has nothing more to say. It sends its window update after
    /// the first pong at the latest.
    fn established(address: &str) -> Pinger {
        let mut pinger = Pinger::connect(address);
        assert!(pinger.ping().wait_for_pong() && pinger.ping().wait_for_pong());
        pinger
    }

    fn ping(&mut self) -> &mut Pinger {
        self.0.write_all(b"\0\0\x08\x06\0\0\0\0\x0012345678").expect("the ping is sent");
        self
    }

    /// Waits for a pong. False if the connection breaks instead.
    fn wait_for_pong(&mut self) -> bool {
        loop {
            let mut head = [0; 9];
            if let Err(error) = self.0.read_exact(&mut head) {
                assert!(!matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::TimedOut));
                return false;
            }
            let length = usize::from(u16::from_be_bytes([head[1], head[2]]));
            self.0.read_exact(&mut vec![0; length]).expect("a whole frame");
            if head[3] == 6 {
                return true;
            }
        }
    }
}

#[test]
fn members_advertise_their_real_ports_and_keep_data_across_a_lost_leader() {
    let dir = TempDir::new("up-data");
    let up = UpProcess::start(&dir, &[]);
    let list = up.call_gateway("/v3/cluster/member/list", &json!({})).to_string();
    assert!(up.members.iter().all(|it| list.contains(&format!("\"http://{it}\""))), "{list}");
    up.call_gateway("/v3/kv/put", &json!({"key": "YQ==", "value": "Yg=="}));
    up.ctl("kill leader");
    let status = up.ctl("status");
    let killed = status.lines().find(|line| line.contains("stopped")).expect(&status);
    up.ctl(&format!("start {}", &killed[..2]));
    up.ctl("settle");
    assert_eq!(up.call_gateway("/v3/kv/range", &json!({"key": "YQ=="}))["kvs"][0]["value"], "Yg==");
}

#[test]
fn a_killed_member_refuses_and_breaks_connections_and_a_paused_one_hangs() {
    let dir = TempDir::new("up-process");
    let up = UpProcess::start(&dir, &[]);
    let mut open = Pinger::established(&up.members[1]);
    up.ctl("pause m2");
    assert_silent(&open.ping().0);
    up.ctl("resume m2");
    assert!(open.wait_for_pong());
    up.ctl("kill m2");
    assert!(!open.wait_for_pong());
    let refused = TcpStream::connect(&up.members[1]).map(drop).map_err(|error| error.kind());
    assert_eq!(refused, Err(ErrorKind::ConnectionRefused));
    up.ctl("start m2");
    Pinger::established(&up.members[1]);
}

#[test]
fn a_blackhole_silences_old_and_new_connections_until_it_is_healed() {
    let dir = TempDir::new("up-blackhole");
    let up = UpProcess::start(&dir, &[]);
    let mut old = Pinger::established(&up.members[0]);
    up.ctl("lab cut 'clients|m1'");
    let mut new = Pinger::connect(&up.members[0]);
    assert_silent(&old.ping().0);
    assert_silent(&new.ping().0);
    Pinger::established(&up.members[1]);
    assert!(up.ctl("status").contains("cut links: clients>m1 m1>clients\n"));
    up.ctl("heal");
    assert!(old.wait_for_pong() && new.wait_for_pong());

    // The client does not even learn that the member has died.
    let mut unaware = Pinger::established(&up.members[0]);
    up.ctl("cut clients|m1");
    up.ctl("kill m1");
    assert_silent(&unaware.0);
    up.ctl("heal");
    assert!(!unaware.wait_for_pong());
}

#[test]
fn clients_are_named_by_user_agent_bounded_in_number_and_cut_off_singly() {
    let dir = TempDir::new("up-names");
    let up = UpProcess::start(&dir, &["--members", "1"]);
    let send_request =
        |agent: &str| send(&up.members[0], "GET /version", &format!("User-Agent: {agent}\r\n"), "");
    for agent in ["shop/1.2 grpc-go/1.70", "m1", "a'b|c"] {
        assert_eq!(read_response(send_request(agent)).0, 200);
    }
    assert!(up.ctl("status").contains("clients: shop m1-app abc\n"));
    up.ctl("cut shop|m1");
    let cut_off = send_request("shop/2");
    for number in 0..30 {
        assert_eq!(read_response(send_request(&format!("app{number}"))).0, 200);
    }
    let status = up.ctl("status");
    let names = status.lines().find_map(|line| line.strip_prefix("clients: ")).unwrap();
    assert!(names.starts_with("shop ") && names.split(' ').count() <= 8, "{names}");
    assert_silent(&cut_off);
    up.ctl("heal");
    assert_eq!(read_response(cut_off).0, 200);
}

#[test]
fn only_a_request_with_the_right_host_origin_and_token_controls_the_lab() {
    let dir = TempDir::new("up-guards");
    dir.write("index.html", "<html lang=\"en\">");
    dir.write("service-worker.js", "");
    let up = UpProcess::start(&dir, &["--page", dir.0.to_str().unwrap(), "--seed", "987654321"]);
    let port = up.page.rsplit(':').next().unwrap();
    let token = format!("Authorization: Bearer {}\r\n", up.token);
    let status =
        |request, headers: &str| read_response(send(&up.page, request, headers, "kill\0m1\0")).0;
    for request in ["POST /lab/command", "POST /lab/attach", "POST /lab/send/1"] {
        for (headers, expected) in [
            (String::new(), 401),
            ("Authorization: Bearer \r\n".into(), 401),
            (format!("Authorization: Bearer {}\r\n", &up.token[1..]), 401),
            (format!("{token}Host: rebound.example:{port}\r\n"), 403),
            (format!("{token}Host: 127.0.0.1:1\r\n"), 403),
            (format!("{token}Origin: http://site.example\r\n"), 403),
            (format!("{token}Origin: http://127.0.0.1:1\r\n"), 403),
            (format!("{token}Origin: null\r\n"), 403),
        ] {
            assert_eq!(status(request, &headers), expected, "{request} {headers}");
        }
    }
    assert_eq!(status("GET /lab/command", &token), 405);
    assert_eq!(status("POST /lab/send/1", &token), 400);
    assert!(!up.ctl("status").contains("stopped"));
    assert_eq!(status("POST /lab/command", &format!("{token}Origin: http://{}\r\n", up.page)), 200);
    assert!(up.ctl("status").starts_with("m1  stopped"));

    let get = |request, headers: &str| read_response(send(&up.page, request, headers, ""));
    assert_eq!(get("GET /", &format!("Host: rebound.example:{port}\r\n")).0, 403);
    // Neither the token nor the seed is in a file that needs no token.
    let attached = "<html data-attached=\"members=3&amp;profile=3.7\" lang=\"en\">";
    assert_eq!(get("GET /", ""), (200, attached.into()));
    assert_eq!(get("GET /manual/", "").0, 302);
    assert_eq!(get("GET /standalone/", ""), (200, "<html lang=\"en\">".into()));
}

#[test]
fn ctl_finds_the_lab_through_a_private_file_and_reports_as_lab_does() {
    let dir = TempDir::new("up-ctl");
    let first = UpProcess::start(&dir, &[]);
    let second = UpProcess::start(&dir, &["--members", "1"]);
    #[cfg(unix)]
    for file in std::fs::read_dir(&first.state).unwrap() {
        let mode = std::os::unix::fs::MetadataExt::mode(&file.unwrap().metadata().unwrap());
        assert_eq!(mode & 0o077, 0);
    }
    let (status, _, error) = first.try_ctl(&["status"]);
    assert!(status == 2 && error.contains("several labs are running"), "{error}");
    let port = second.page.rsplit(':').next().unwrap();
    assert!(!first.try_ctl(&["--port", port, "status"]).1.contains("m2"));
    let url = |token| format!("--url=http://{}/#token={token}", first.page);
    assert!(first.try_ctl(&[&url(&first.token), "status"]).1.contains("m2"));
    let (status, _, error) = first.try_ctl(&[&url(&second.token), "status"]);
    assert!(status == 2 && error.contains("has another token"), "{error}");

    // The file of a killed lab no longer counts.
    drop(second);
    for (line, error) in [
        ("kill m9", "no member named 'm9'"),
        ("fly", "unknown command 'fly'; see 'etcd-lab ctl help'"),
        ("hold", "this lab runs in real time, because real clients keep wall time"),
        (
            "manual on",
            "'manual' needs manual mode, but this lab runs in real time, because real clients keep \
             wall time",
        ),
        (
            "fail 'no leader' --client shop",
            "no client named 'shop'; add it with 'client shop', or see 'status'",
        ),
        ("fail on fire", "no etcd error contains 'on fire'; 'fail --list' lists them"),
        ("drop-reply --count", "--count needs a value"),
        ("reset --key a", "reset does not take '--key' here; see 'etcd-lab ctl help'"),
        ("latency -1s", "'-1s' is not a time such as 200ms or 10s"),
        ("expire lease 7", "no lease matches"),
        ("compact 99", "etcdserver: mvcc: required revision is a future revision"),
        ("restore", "there is no snapshot; run 'snapshot' first"),
        ("member promote m1", "etcdserver: can only promote a learner member"),
        ("start m4", "no member named 'm4'"),
        ("cut shop|m1", "no member or client named 'shop'; see 'etcd-lab ctl status'"),
    ] {
        assert_eq!(first.try_ctl(&[line]), (1, String::new(), format!("lab: {error}\n")));
    }
}

#[test]
fn a_port_in_use_is_one_sentence() {
    let taken = TcpListener::bind("127.0.0.1:0").unwrap();
    let port = taken.local_addr().unwrap().port().to_string();
    for (flag, other) in [("--client-port", "--port=0"), ("--port", "--client-port=0")] {
        let error = format!(
            "etcd-lab up: port {port} on 127.0.0.1 is already in use; choose another with {flag}, or 0 for a free one\n"
        );
        assert_eq!(run(&mut etcd_lab(&["up", flag, &port, other])), (2, String::new(), error));
    }
}

#[test]
fn tokens_repeat_only_with_a_seed_and_the_clock_is_real() {
    let dir = TempDir::new("up-tokens");
    let token = |flags: &[&str]| {
        let up = UpProcess::start(&dir, &[&["--members=1"], flags].concat());
        let root = json!({"name": "root", "password": "secret"});
        up.call_gateway("/v3/auth/user/add", &root);
        up.call_gateway("/v3/auth/role/add", &json!({"name": "root"}));
        up.call_gateway("/v3/auth/user/grant", &json!({"user": "root", "role": "root"}));
        up.call_gateway("/v3/auth/enable", &json!({}));
        up.call_gateway("/v3/auth/authenticate", &root)["token"]
            .as_str()
            .expect("a token")
            .to_string()
    };
    assert_ne!(token(&[]), token(&[]));
    assert_eq!(token(&["--seed=5"]), token(&["--seed=5"]));

    let now_s = || SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs() as f64;
    let before = now_s();
    let up = UpProcess::start(&dir, &["--members=1"]);
    let (_, metrics) = read_response(send(&up.members[0], "GET /metrics", "", ""));
    let started = metrics.lines().find_map(|line| line.strip_prefix("process_start_time_seconds "));
    let started: f64 = started.expect(&metrics).parse().unwrap();
    assert!((before - 60.0..now_s() + 60.0).contains(&started), "{started}");
}

#[test]
fn ctl_passes_on_the_commands_of_lab() {
    let dir = TempDir::new("up-lab-commands");
    let up = UpProcess::start(&dir, &["--profile=3.6"]);
    assert!(up.ctl("help").contains("partition"));
    for line in ["partition m1|m2,m3", "heal", "reseed 7", "kill m3", "upgrade m3 3.7", "start m3"]
    {
        up.ctl(line);
    }
    up.ctl("wait m3 --timeout 120s");
    let (_, version) = read_response(send(&up.members[2], "GET /version", "", ""));
    assert!(version.contains(r#""etcdserver":"3.7"#), "{version}");
}

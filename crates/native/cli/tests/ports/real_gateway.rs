//! Sends the requests in `real_gateway.txt` to the machine's real etcd and to ours as the same
//! release, and compares statuses, headers, bodies and the ends of streams.

use std::collections::BTreeMap;
use std::net::TcpStream;
use std::panic::{AssertUnwindSafe, catch_unwind};

use nix::sys::signal::Signal;
use serde_json::Value;
use tungstenite::{ClientRequestBuilder, Message, WebSocket};

use super::calls::Client;
use super::http_client::{HttpCall, connect};
use super::process::{Etcd, Port, retry_until_ok};

const SCRIPT: &str = include_str!("real_gateway.txt");
/// The values of these fields depend on timing, randomness or the layout of the database file.
const VARYING_FIELDS: &str =
    "raft_term raftTerm raftIndex raftAppliedIndex dbSize dbSizeInUse token blob remaining_bytes";
/// These headers belong to the HTTP library.
const FRAMING_HEADERS: [&str; 5] =
    ["connection:", "content-length:", "date:", "trailer:", "transfer-encoding:"];

enum Stream {
    Http(HttpCall),
    WebSocket(Box<WebSocket<TcpStream>>),
}

/// One run of the script.
#[derive(Default)]
struct Run {
    address: String,
    headers: Vec<String>,
    variables: BTreeMap<&'static str, String>,
    streams: BTreeMap<String, Stream>,
}

fn split_word(text: &str) -> (&str, &str) {
    text.split_once(' ').unwrap_or((text, ""))
}

impl Run {
    fn execute(&mut self, line: &str) -> String {
        let line = self
            .variables
            .iter()
            .fold(line.to_owned(), |it, (name, value)| it.replace(name, value));
        let (command, rest) = split_word(&line);
        let (name, argument) = split_word(rest);
        match command {
            "headers" => self.headers = rest.split_terminator(" | ").map(String::from).collect(),
            "post" | "open" => {
                let (route, body) = split_word(argument);
                let call =
                    self.start(&format!("POST /v3/{route}"), (command == "post").then_some(body));
                self.streams.insert(name.into(), Stream::Http(call));
            }
            "websocket" => return self.open_websocket(name, argument),
            "send" => match self.streams.get_mut(name).expect("a stream") {
                Stream::Http(call) => call.send_chunk(argument),
                Stream::WebSocket(socket) => {
                    socket.send(Message::text(argument)).expect("a socket")
                }
            },
            "read" => return self.read(name),
            "GET" | "PUT" | "POST" | "OPTIONS" => {
                return self.call(&format!("{command} {name}"), argument);
            }
            route => {
                // etcd 3.4 can answer a membership change before Raft has marked it as applied. Raft
                // then drops the next change, whose request never ends. Listing the alarms goes
                // through the log, so its answer comes after that mark.
                if route.starts_with("cluster/member/") {
                    self.call("POST /v3/maintenance/alarm", "{}");
                }
                return self.call(&format!("POST /v3/{route}"), rest);
            }
        }
        String::new()
    }

    fn start(&self, request: &str, body: Option<&str>) -> HttpCall {
        HttpCall::start(&self.address, request, &self.headers, body)
    }

    fn call(&mut self, request: &str, body: &str) -> String {
        let mut call = self.start(request, Some(body));
        let mut lines: Vec<_> =
            std::iter::from_fn(|| call.read_line()).map(|it| self.normalise(&it)).collect();
        // The number of chunks depends on the file's size; the last one holds the checksum.
        if request.ends_with("snapshot") {
            lines.retain(|line| !line.contains("remaining_bytes"));
        }
        format!("{} {}", describe_head(&mut call), lines.concat())
    }

    fn open_websocket(&mut self, name: &str, route: &str) -> String {
        let mut request = ClientRequestBuilder::new(
            format!("ws://{}/v3/{route}", self.address).parse().expect("a URL"),
        );
        for (name, value) in self.headers.iter().filter_map(|header| header.split_once(": ")) {
            request = request.with_header(name, value);
        }
        let (socket, response) =
            tungstenite::client(request, connect(&self.address)).expect("an upgrade");
        self.streams.insert(name.into(), Stream::WebSocket(Box::new(socket)));
        format!("{:?}", response.headers().get("sec-websocket-protocol"))
    }

    fn read(&mut self, name: &str) -> String {
        let (head, line) = match self.streams.get_mut(name).expect("a stream") {
            Stream::Http(call) => (describe_head(call), call.read_line()),
            Stream::WebSocket(socket) => match socket.read() {
                Ok(Message::Text(text)) => ("text".into(), Some(text.to_string())),
                other => (format!("{other:?}"), None),
            },
        };
        format!("{head} {}", line.map_or("END".into(), |line| self.normalise(&line)))
    }

    /// Records the variables in a line, and removes the parts that differ between two runs.
    fn normalise(&mut self, line: &str) -> String {
        // protojson deliberately varies its spaces from build to build.
        let Ok(mut value) = serde_json::from_str::<Value>(&line.replace('\u{a0}', " ")) else {
            return line.into();
        };
        for (name, pointer) in [
            ("$token", "/token"),
            ("$self", "/header/member_id"),
            ("$added", "/member/ID"),
            ("$rev", "/leader/rev"),
        ] {
            self.variables
                .extend(value.pointer(pointer).and_then(Value::as_str).map(|it| (name, it.into())));
        }
        mask(&mut value);
        let text = format!("{value}{}", &line[line.trim_end().len()..]);
        self.variables.get("$added").map_or(text.clone(), |id| text.replace(id, "$added"))
    }
}

fn mask(value: &mut Value) {
    let Value::Object(fields) = value else { return };
    let has_remaining_ttl = fields.contains_key("grantedTTL");
    // HashKV is exact, but Hash covers the whole database.
    let is_database_hash = !fields.contains_key("compact_revision");
    for (name, field) in fields {
        match (name.as_str(), field) {
            // They are sorted by id, and that of a new member depends on the time.
            ("members", Value::Array(members)) => members.sort_by_key(|it| it["name"].is_null()),
            ("TTL", field) if has_remaining_ttl => *field = "*".into(),
            ("hash", field) if is_database_hash => *field = "*".into(),
            (_, field) if VARYING_FIELDS.split(' ').any(|it| it == name) => *field = "*".into(),
            (_, field) => mask(field),
        }
    }
}

fn describe_head(call: &mut HttpCall) -> String {
    let mut head = call.head().to_vec();
    head.retain(|line| !FRAMING_HEADERS.iter().any(|name| line.starts_with(name)));
    head[1..].sort();
    head.join("; ")
}

/// Starts a new cluster, and returns its release and each line of the script with its answer.
async fn run_script(etcd: &mut Etcd, peers: &[Port; 2]) -> (String, Vec<(&'static str, String)>) {
    etcd.start().await;
    let release = Client::for_member(etcd).await.status().await.expect("a status").version;
    let mut run = Run { address: etcd.client.address.clone(), ..Run::default() };
    let has_versions = async || {
        let page = run.execute("GET /version");
        if page.contains("not_decided") || page.contains("unknown") { Err(page) } else { Ok(()) }
    };
    retry_until_ok("the cluster's version", has_versions).await;
    run.variables.extend(
        ["$peer1", "$peer2"]
            .into_iter()
            .zip(peers.iter().map(|it| format!("http://{}", it.address))),
    );
    run.variables.insert("$large", "A".repeat(2_200_000));
    let lines = SCRIPT.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let lines = lines.filter_map(|line| match line.strip_prefix("since ").map(split_word) {
        Some((first, line)) => (release.as_str() >= first).then_some(line),
        None => Some(line),
    });
    let mut answer = |line| {
        catch_unwind(AssertUnwindSafe(|| run.execute(line)))
            .unwrap_or_else(|_| panic!("{} did not answer `{line}`", etcd.program[0]))
    };
    let answers = lines.map(|line| (line, answer(line))).collect();
    etcd.stop(Signal::SIGKILL).await;
    std::fs::remove_dir_all(etcd.path("data")).expect("a data directory");
    (release, answers)
}

#[tokio::test]
#[ignore = "needs etcd"]
async fn every_route_answers_as_in_etcd() {
    let real = real_etcd::find_etcd().expect("etcd is installed");
    // Both use the same ports, from which the ids follow.
    let mut etcd = Etcd::new();
    etcd.set_flags("bcrypt-cost=4 strict-reconfig-check=false");
    let peers = [Port::new(), Port::new()];
    let ours = std::mem::replace(&mut etcd.program, vec![real.display().to_string()]);
    let (release, expected) = run_script(&mut etcd, &peers).await;
    etcd.program = ours;
    etcd.env.insert("ETCD_LAB_PROFILE", release.clone());
    let (_, found) = run_script(&mut etcd, &peers).await;
    drop(etcd);
    let different = expected.iter().zip(&found).filter(|(expected, found)| expected != found);
    let report: String = different
        .map(|((line, expected), (_, found))| {
            format!("{line}\n  etcd: {expected}\n  ours: {found}\n")
        })
        .collect();
    assert!(report.is_empty(), "differences from etcd {release}:\n{report}");
}

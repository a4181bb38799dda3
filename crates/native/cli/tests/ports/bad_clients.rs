//! Clients that send malformed or oversized input, stay idle, or never read.

use std::collections::BTreeMap;

use nix::sys::resource::{Resource, getrlimit, setrlimit};
use proto::{Code, Status, method};
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpStream;

use super::calls::{Client, exchange_bytes, revisions};
use super::process::{Etcd, PROGRAM, with_deadline};

const MIB: u64 = 1 << 20;
/// HTTP/2's connection preface and an empty SETTINGS frame.
pub(super) const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0";

/// Only Linux reports the memory of a process.
fn assert_growth_below(etcd: &Etcd, before: Option<u64>, bytes_max: u64) {
    let before = before.expect("the memory of a process");
    let now = real_etcd::resident_bytes(etcd.pid()).expect("the memory of a process");
    assert!(now < before + bytes_max, "from {before} to {now} bytes");
}

/// The status of a call with this body.
async fn rejection_status(client: &Client, method: &str, body: &[u8]) -> Status {
    let (mut sender, mut receiver) = client.open_stream(method).await;
    sender.send_raw(body).expect("an open stream");
    let _ = sender.close();
    with_deadline("a refusal", receiver.next()).await.expect_err("a refusal")
}

#[tokio::test]
async fn malformed_and_oversized_input_fails_alone() {
    let mut etcd = Etcd::new();
    etcd.start().await;
    let client = Client::for_member(&etcd).await;
    let mut watch = client.watch("key0", 1).await;

    let after_preface = |frame: &[u8]| [PREFACE, frame].concat();
    for bytes in [
        b"\x16\x03\x01\x02\x00\x01 a TLS handshake on a plain port\r\n\r\n".to_vec(),
        [b"GET /health HTTP/1.1\r\nLong: ".to_vec(), vec![b'x'; 2 << 20]].concat(),
        // DATA on stream 0, HEADERS with invalid HPACK, and a frame of 16 MiB.
        after_preface(b"\0\0\x01\0\0\0\0\0\0x"),
        after_preface(b"\0\0\x01\x01\x04\0\0\0\x01\x80"),
        after_preface(b"\xff\xff\xff\0\0\0\0\0\x01"),
    ] {
        for port in [&etcd.client, &etcd.peer] {
            exchange_bytes(&port.address, &bytes).await;
        }
    }

    for (body, code, text) in [
        (&b"\0\0\0\0\x02\xff\xff"[..], Code::Internal, "grpc: error unmarshalling request"),
        (b"\0\0\0\0\x09torn", Code::Internal, "unexpected EOF"),
        (b"\x01\0\0\0\0", Code::Internal, "grpc: compressed flag set"),
        (b"\0\xff\xff\xff\xff", Code::ResourceExhausted, "max (4294967295 vs. 2097152)"),
    ] {
        for method in [method::kv::PUT, method::watch::WATCH] {
            let status = rejection_status(&client, method, body).await;
            assert!(status.code == code && status.message.contains(text), "{method}: {status}");
        }
    }
    let large = client.try_put("key0", &vec![0; 1_600_000]).await;
    assert_eq!(large, Err(proto::error::request_too_large()));

    let written = client.put_keys("key", 1).await;
    assert_eq!(revisions(&watch.next().await).next(), Some(2));
    assert_eq!(Client::for_member(&etcd).await.keys().await, written);
}

#[tokio::test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs /proc/self/status")]
async fn a_thousand_idle_connections_cost_little_and_exceed_the_soft_limit_of_open_files() {
    const CONNECTIONS: usize = 1000;
    const OWN_FILES: u64 = 2048;
    let (soft, hard) = getrlimit(Resource::RLIMIT_NOFILE).unwrap();
    setrlimit(Resource::RLIMIT_NOFILE, soft.max(OWN_FILES), hard)
        .expect("a hard limit of 2,048 files");
    let mut etcd = Etcd::new();
    let script = r#"ulimit -Sn 256 && exec "$0" etcd "$@""#;
    etcd.program = ["/bin/sh", "-c", script, PROGRAM].map(String::from).into();
    etcd.start().await;
    let before = real_etcd::resident_bytes(etcd.pid());
    let mut idle = Vec::new();
    for number in 0..CONNECTIONS {
        let mut socket =
            with_deadline("a connection", TcpStream::connect(&etcd.client.address)).await.unwrap();
        socket.write_all([b"", &b"GET /heal"[..], PREFACE][number % 3]).await.unwrap();
        idle.push(socket);
        // Connections are accepted in order, so this also keeps the listener's backlog from filling.
        if number % 100 == 99 {
            Client::for_member(&etcd).await.put("key", b"value").await;
        }
    }
    assert_growth_below(&etcd, before, 100 * MIB);
}

#[tokio::test]
#[cfg_attr(not(target_os = "linux"), ignore = "needs /proc/self/status")]
async fn a_client_that_does_not_read_costs_bounded_memory_and_misses_no_event() {
    const WATCHERS: usize = 100;
    let mut etcd = Etcd::new();
    etcd.start().await;
    let client = Client::for_member(&etcd).await;
    let mut reading = client.watch("key", 1).await;
    let mut slow = Client::for_member(&etcd).await.watch("key", 1).await;
    let mut stalled = Client::for_member(&etcd).await.watch("key", WATCHERS).await;
    let before = real_etcd::resident_bytes(etcd.pid());

    // Twice the flow control window of a stream, and 800 MiB for the stalled one.
    let mut last = 0;
    let mut seen = Vec::new();
    for _ in 0..128 {
        last = client.put("key", &[7; 64 << 10]).await;
        while seen.last() < Some(&last) {
            seen.extend(revisions(&reading.next().await));
        }
    }
    assert_growth_below(&etcd, before, 200 * MIB);
    assert_eq!(seen, (2..=last).collect::<Vec<_>>());

    let mut late = Vec::new();
    while late.last() < Some(&last) {
        late.extend(revisions(&slow.next().await));
    }
    assert_eq!(late, seen);

    client.compact(last).await.unwrap();
    let mut reached = BTreeMap::new();
    let mut cancelled = 0;
    while cancelled < WATCHERS {
        let response = stalled.next().await;
        let reached = reached.entry(response.watch_id).or_insert(1);
        for revision in revisions(&response) {
            *reached += 1;
            assert_eq!(revision, *reached);
        }
        assert_eq!(response.compact_revision, if response.canceled { last } else { 0 });
        cancelled += usize::from(response.canceled);
    }
}

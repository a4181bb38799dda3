//! The behaviour that etcd gets from grpc-go: unknown methods, pings, gzip, deadlines and draining.

use std::io::Write as _;

use nix::sys::signal::Signal;
use prost::Message as _;
use proto::etcdserverpb::PutRequest;
use proto::{Code, Status, method};

use super::bad_clients::PREFACE;
use super::calls::{Client, exchange_bytes, http_request};
use super::process::{Etcd, retry_until_ok, with_deadline};

async fn start() -> (Etcd, Client) {
    let mut etcd = Etcd::new();
    etcd.start().await;
    let client = Client::for_member(&etcd).await;
    (etcd, client)
}

/// The status of a call whose client sends nothing and keeps its side open.
async fn wait_for_status(client: &Client, method: &str) -> Status {
    let (_sender, mut receiver) = client.open_stream(method).await;
    with_deadline(method, receiver.next()).await.expect_err("an error")
}

fn encode_put(value: Vec<u8>) -> Vec<u8> {
    PutRequest { key: "key".into(), value: value.into(), ..PutRequest::default() }.encode_to_vec()
}

#[tokio::test]
async fn an_unknown_method_is_refused_by_its_headers_which_may_be_large() {
    let (_etcd, client) = start().await;
    let client = Client(client.0.with_header("large", &"x".repeat(100_000)));
    for (method, text) in [
        (
            "/grpc.reflection.v1.ServerReflection/Info",
            "unknown service grpc.reflection.v1.ServerReflection",
        ),
        ("/etcdserverpb.KV/Get", "unknown method Get for service etcdserverpb.KV"),
        (proto::http::METHOD, "malformed method name: \"/http\""),
    ] {
        assert_eq!(wait_for_status(&client, method).await, Status::new(Code::Unimplemented, text));
    }
}

#[tokio::test]
async fn the_fourth_ping_without_a_call_closes_the_connection() {
    let (etcd, _) = start().await;
    let pings = b"\0\0\x08\x06\0\0\0\0\0abcdefgh".repeat(4);
    let answer = exchange_bytes(&etcd.client.address, &[PREFACE, &pings].concat()).await;
    assert!(
        answer.ends_with(b"\0\0\x16\x07\0\0\0\0\0\0\0\0\0\0\0\0\x0btoo_many_pings"),
        "{answer:?}"
    );
}

#[tokio::test]
async fn a_request_in_gzip_is_served_if_it_is_small_enough_uncompressed() {
    let (_etcd, client) = start().await;
    let client = Client(client.0.with_header("grpc-encoding", "gzip"));
    for (size, expected) in [(1000, None), (3 << 20, Some(Code::ResourceExhausted))] {
        let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
        encoder.write_all(&encode_put(vec![7; size])).unwrap();
        let mut frame = transport::grpc::encode_frame(&encoder.finish().unwrap()).to_vec();
        frame[0] = 1;
        let (mut sender, mut receiver) = client.open_stream(method::kv::PUT).await;
        sender.send_raw(&frame).unwrap();
        let _ = sender.close();
        assert_eq!(with_deadline("a put", receiver.next()).await.err().map(|it| it.code), expected);
    }
    assert_eq!(client.keys().await["key"].0, vec![7; 1000]);
}

#[tokio::test]
async fn a_deadline_ends_a_call_and_cancels_it_in_the_member() {
    let (etcd, client) = start().await;
    let hurried = Client(client.0.with_header("grpc-timeout", "50m"));
    assert_eq!(wait_for_status(&hurried, method::watch::WATCH).await.code, Code::DeadlineExceeded);

    let address = &etcd.client.address;
    http_request(address, "POST /v3/lease/grant", r#"{"ID":1,"TTL":1000}"#).await;
    http_request(address, "POST /v3/lease/grant", r#"{"ID":2,"TTL":1000}"#).await;
    http_request(address, "POST /v3/lock/lock", r#"{"name":"bA==","lease":1}"#).await;
    let request = proto::v3lockpb::LockRequest { name: "l".into(), lease: 2 };
    let waited = hurried.call::<()>(method::lock::LOCK, &request).await;
    assert_eq!(waited.unwrap_err().code, Code::DeadlineExceeded);
    let has_left = async || client.keys().await.remove("l/2").map_or(Ok(()), Err);
    retry_until_ok("the waiter's removal", has_left).await;
}

#[tokio::test]
async fn sigterm_closes_the_port_finishes_accepted_calls_and_then_breaks_streams() {
    let (mut etcd, client) = start().await;
    let (mut put, mut response) = client.open_stream(method::kv::PUT).await;
    let (_sender, mut watch) = client.open_stream(method::watch::WATCH).await;
    // Streams are accepted in order.
    client.status().await.unwrap();
    etcd.send_signal(Signal::SIGTERM);
    etcd.wait_for_log("closing etcd server").await;
    assert!(std::net::TcpStream::connect(&etcd.client.address).is_err());
    put.send(&encode_put(Vec::new())).unwrap();
    put.close().unwrap();
    assert!(with_deadline("a put", response.next()).await.unwrap().is_some());
    let end = with_deadline("the watch's end", watch.next()).await.unwrap_err();
    assert!(end.code == Code::Unavailable && !end.message.contains("etcdserver"), "{end}");
    etcd.wait_for_exit().await;
}

#[tokio::test]
async fn a_unary_call_need_not_be_closed_but_its_headers_must_be_valid() {
    let (etcd, _) = start().await;
    for (name, value, is_served) in [
        ("grpc-encoding", "", true),
        ("grpc-timeout", "99999999S", true),
        ("grpc-timeout", "100000000S", false),
    ] {
        let client = Client(Client::for_member(&etcd).await.0.with_header(name, value));
        let (mut sender, mut receiver) = client.open_stream(method::maintenance::STATUS).await;
        let _ = sender.send(&[]);
        assert_eq!(with_deadline(name, receiver.next()).await.is_ok(), is_served, "{value}");
    }
}

//! etcdctl with the real network, against the front end on loopback.

mod support;

use bytes::Bytes;
use client::Network;
use etcdctl::dial::{Address, DialError, Dialer as _, KeepAlive, Target, TlsSettings};
use etcdctl::{CallError, Files as _};
use member::TlsInfo;
use pki::{Certificate, Issuer, PrivateKey, Subject, Usage};
use prost::Message as _;
use proto::etcdserverpb::{RangeRequest, RangeResponse};
use proto::mvccpb::KeyValue;
use proto::{Code, Metadata, Profile, Status, http, method};
use tokio::io::AsyncWriteExt as _;
use transport::tls::{ServerSettings, ServerTls};

use support::{Host, listen, run_with_timeout, serve};

/// A `get` that outlasts a starved CPU.
const GET: &str = "--command-timeout=200s get --print-value-only";

fn range_response(value: impl Into<Bytes>) -> Result<Vec<u8>, Status> {
    let kvs = vec![KeyValue { value: value.into(), ..KeyValue::default() }];
    Ok(RangeResponse { kvs, ..RangeResponse::default() }.encode_to_vec())
}

fn target(address: &str, tls: Option<TlsSettings>) -> Target {
    Target { address: Address::Tcp(address.into()), tls }
}

/// A CA, and a certificate with its key for `alice` at 127.0.0.1, all as PEM.
fn certificates(seed: &str) -> [Vec<u8>; 3] {
    let subject = |common_name, usage| Subject {
        common_name,
        organization: "",
        hosts: &["127.0.0.1"],
        usage,
        not_before_s: 1_000_000_000,
        not_after_s: 4_000_000_000,
    };
    let ca_key = PrivateKey::from_seed(seed.as_bytes());
    let key = PrivateKey::from_seed(b"leaf");
    let ca = pki::issue(
        &subject(seed, Usage::Authority),
        &ca_key.public_key(),
        Issuer::SelfSigned(&ca_key),
    );
    let parsed = Certificate::parse(&ca).expect("a certificate");
    let issuer = Issuer::Authority(&parsed, &ca_key);
    let leaf = pki::issue(&subject("alice", Usage::ServerAndClient), &key.public_key(), issuer);
    let pem = |der: &[u8]| pki::pem::encode("CERTIFICATE", der);
    [pem(&ca), pem(&leaf), key.to_pem()].map(String::into_bytes)
}

/// A server that requires a certificate and answers with the client's name.
async fn serve_tls([ca, cert, key]: [Vec<u8>; 3]) -> String {
    let info = TlsInfo { cert, key, trusted_ca: Some(ca), ..TlsInfo::default() };
    let tls = ServerTls::new(ServerSettings { info, ..ServerSettings::default() });
    let (listener, address) = listen().await;
    serve(listener, Some(tls.expect("valid settings")), |metadata, _| {
        range_response(metadata.common_name.clone().unwrap_or_default())
    });
    address
}

#[tokio::test]
async fn a_call_carries_its_token_and_returns_its_value_or_status() {
    run_with_timeout(async {
        let (listener, address) = listen().await;
        serve(listener, None, |metadata, _| match &metadata.token {
            Some(token) => range_response(token.clone()),
            None => Err(proto::error::permission_denied()),
        });
        let host = Host::new(Profile::V3_7);
        let line = format!("--endpoints={address} {GET} k");
        assert_eq!(host.etcdctl(&format!("{line} --auth-jwt-token=t")).await, (0, "t\n".into()));
        let (status, output) = host.etcdctl(&line).await;
        assert_eq!(status, 1);
        assert!(output.contains(&format!("Peer{{Addr: '{address}'")), "{output}");
        assert!(output.ends_with("Error: etcdserver: permission denied\n"), "{output}");
    })
    .await;
}

#[tokio::test]
async fn a_response_larger_than_the_flow_control_window_arrives_whole() {
    run_with_timeout(async {
        let (listener, address) = listen().await;
        serve(listener, None, |_, _| Ok(vec![7; 5 << 20]));
        let connection =
            Network::new(Profile::V3_7).dial(target(&address, None), None).await.unwrap();
        let response = connection.call(method::kv::RANGE, Metadata::default(), Bytes::new()).await;
        assert_eq!(response.map(|bytes| bytes.len()), Ok(5 << 20));
    })
    .await;
}

#[tokio::test]
async fn an_endpoint_that_never_answers_does_not_get_the_call() {
    run_with_timeout(async {
        let (_silent, first) = listen().await;
        let (listener, second) = listen().await;
        serve(listener, None, |_, request| {
            range_response(RangeRequest::decode(request).unwrap().key)
        });
        let line = format!("--endpoints={first},{second} {GET} k");
        assert_eq!(Host::new(Profile::V3_7).etcdctl(&line).await, (0, "k\n".into()));
    })
    .await;
}

#[cfg(unix)]
#[tokio::test]
async fn a_socket_file_is_dialled_and_a_missing_one_is_named() {
    use transport::socket;
    run_with_timeout(async {
        let path = format!("/tmp/etcd-lab-{:x}.sock", transport::os::random_u64());
        let target = Target { address: Address::Unix(path.clone()), tls: None };
        let why = format!("dial unix {path}: connect: no such file or directory");
        let failed = Network::new(Profile::V3_7).dial(target, None).await.err();
        assert_eq!(failed, Some(DialError::Connect(why)));
        let listener = socket::Listener::bind(&socket::Address::Unix(path.clone())).await.unwrap();
        serve(listener, None, |_, _| range_response("v"));
        let line = format!("--endpoints=unix://{path} {GET} k");
        assert_eq!(Host::new(Profile::V3_7).etcdctl(&line).await, (0, "v\n".into()));
    })
    .await;
}

#[tokio::test]
async fn the_server_gets_the_name_in_the_clients_certificate() {
    run_with_timeout(async {
        let host = Host::new(Profile::V3_7);
        for (name, pem) in ["ca", "cert", "key"].into_iter().zip(certificates("ca")) {
            host.files.write_file(name, &pem).unwrap();
        }
        let address = serve_tls(certificates("ca")).await;
        let line = format!("--endpoints={address} --cacert=ca --cert=cert --key=key {GET} k");
        assert_eq!(host.etcdctl(&line).await, (0, "alice\n".into()));
    })
    .await;
}

#[tokio::test]
async fn a_failed_handshake_reports_its_cause() {
    run_with_timeout(async {
        let [ca, ..] = certificates("ca");
        let [other, ..] = certificates("other");
        let address = serve_tls(certificates("ca")).await;
        let unknown = DialError::Handshake("x509: certificate signed by unknown authority".into());
        let required = DialError::Read("remote error: tls: certificate required".into());
        let network = Network::new(Profile::V3_7);
        for (roots, error) in [(Some(other), &unknown), (None, &unknown), (Some(ca), &required)] {
            let tls = TlsSettings { roots, ..TlsSettings::default() };
            let failed = network.dial(target(&address, Some(tls)), None).await.err();
            assert_eq!(failed.as_ref(), Some(error));
        }
    })
    .await;
}

#[tokio::test]
async fn pings_end_the_call_to_a_server_that_has_stopped_answering() {
    run_with_timeout(async {
        const EMPTY_SETTINGS: [u8; 9] = [0, 0, 0, 4, 0, 0, 0, 0, 0];
        let (listener, address) = listen().await;
        let keep_alive = Some(KeepAlive { time_us: 10_000, timeout_us: 10_000 });
        let dialling = Network::new(Profile::V3_7).dial(target(&address, None), keep_alive);
        let (mut socket, _) = listener.accept().await;
        socket.write_all(&EMPTY_SETTINGS).await.unwrap();
        let connection = dialling.await.unwrap();
        let result = connection.call(method::kv::RANGE, Metadata::default(), Bytes::new()).await;
        let why = "keepalive ping failed to receive ACK within timeout";
        assert_eq!(result, Err(CallError::Status(Status::new(Code::Unavailable, why))));
        assert!(!connection.is_open());
    })
    .await;
}

#[tokio::test]
async fn the_v2_client_sends_its_request_over_http() {
    run_with_timeout(async {
        let (listener, address) = listen().await;
        serve(listener, None, |_, request| {
            let http::Request { method, target, body, .. } =
                http::Request::decode(request).unwrap();
            let seen = format!("{method} {target} {}", String::from_utf8_lossy(&body));
            let body = format!(r#"{{"action":"set","node":{{"key":"/k","value":"{seen}"}}}}"#);
            let response = http::Response { status: 201, headers: Vec::new(), body: body.into() };
            Ok(response.encode_to_vec())
        });
        let limits = "--timeout=200s --total-timeout=200s";
        let line = format!("--endpoints=http://{address} --no-sync {limits} set /k v");
        let expected = (0, "PUT /v2/keys/k value=v\n".into());
        assert_eq!(Host::new(Profile::V3_3).etcdctl(&line).await, expected);
    })
    .await;
}

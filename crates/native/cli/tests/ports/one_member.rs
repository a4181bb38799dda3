//! One member: its port, its restart, its release, TLS, tokens and failpoints.

use nix::sys::signal::Signal;
use proto::etcdserverpb::{
    AuthEnableRequest, AuthRoleAddRequest, AuthUserAddRequest, AuthUserGrantRoleRequest,
    AuthenticateRequest, AuthenticateResponse,
};
use proto::{Code, method};

use super::calls::{Client, http_request, revisions};
use super::certificates::Authority;
use super::process::{Etcd, PROGRAM, Port, retry_until_ok};

#[tokio::test]
async fn one_port_serves_grpc_and_http_and_a_restart_keeps_the_keys() {
    let mut etcd = Etcd::new();
    etcd.start().await;
    let client = Client::for_member(&etcd).await;
    assert!(client.status().await.unwrap().version.starts_with("3.7."));
    let mut watch = client.watch("key1", 1).await;
    let written = client.put_keys("key", 3).await;
    assert_eq!(client.keys().await, written);
    let event = watch.next().await.events.remove(0).kv.unwrap();
    assert_eq!(event.value, written["key1"].0);
    let healthy = async || match http_request(&etcd.client.address, "GET /health", "").await {
        (200, body) => Ok(body),
        other => Err(other),
    };
    assert_eq!(retry_until_ok("health", healthy).await.trim(), r#"{"health":"true","reason":""}"#);

    drop(watch);
    etcd.stop(Signal::SIGTERM).await;
    assert!(etcd.log().contains("closed etcd server"));
    assert_eq!(client.try_put("late", b"").await.unwrap_err().code, Code::Unavailable);
    etcd.start().await;
    assert_eq!(Client::for_member(&etcd).await.keys().await, written);
}

#[tokio::test]
async fn a_link_named_etcd_is_the_server_of_the_chosen_release() {
    let mut etcd = Etcd::new();
    std::os::unix::fs::symlink(PROGRAM, etcd.path("etcd")).unwrap();
    etcd.program = vec![etcd.path("etcd").display().to_string()];
    etcd.env.insert("ETCD_LAB_PROFILE", "2.3".into());
    etcd.spawn();
    assert_eq!(etcd.wait_for_exit().await.code(), Some(1));
    assert!(etcd.log().contains(r#"ETCD_LAB_PROFILE="2.3" is not a release"#));

    etcd.env.insert("ETCD_LAB_PROFILE", "3.5".into());
    etcd.start().await;
    assert!(Client::for_member(&etcd).await.status().await.unwrap().version.starts_with("3.5."));
}

#[tokio::test]
async fn only_clients_with_a_certificate_of_the_trusted_authority_are_served() {
    let mut etcd = Etcd::new();
    let trusted = Authority::new("trusted");
    trusted.secure_clients(&mut etcd);
    etcd.start().await;
    for (own, reason) in [
        (None, "tls: client didn't provide a certificate"),
        (Some(Authority::new("other").issue("client")), "certificate signed by unknown authority"),
    ] {
        let put =
            async { trusted.connect(&etcd.client.address, own).await?.try_put("no", b"").await };
        assert_eq!(put.await.unwrap_err().code, Code::Unavailable);
        etcd.wait_for_log(reason).await;
    }
    let own = Some(trusted.issue("client"));
    let client = trusted.connect(&etcd.client.address, own).await.unwrap();
    let written = client.put_keys("key", 1).await;
    assert_eq!(client.keys().await, written);
}

#[tokio::test]
async fn the_same_requests_give_another_token_in_another_run() {
    let mut etcd = Etcd::new();
    let mut tokens = Vec::new();
    let root = || String::from("root");
    for _ in 0..2 {
        etcd.start().await;
        let client = Client::for_member(&etcd).await;
        let user = AuthUserAddRequest { name: root(), password: root(), ..Default::default() };
        client.call::<()>(method::auth::USER_ADD, &user).await.unwrap();
        client
            .call::<()>(method::auth::ROLE_ADD, &AuthRoleAddRequest { name: root() })
            .await
            .unwrap();
        let grant = AuthUserGrantRoleRequest { user: root(), role: root() };
        client.call::<()>(method::auth::USER_GRANT_ROLE, &grant).await.unwrap();
        client.call::<()>(method::auth::AUTH_ENABLE, &AuthEnableRequest::default()).await.unwrap();
        let login = AuthenticateRequest { name: root(), password: root() };
        let response: AuthenticateResponse =
            client.call(method::auth::AUTHENTICATE, &login).await.unwrap();
        // The rest is the index of the log entry.
        tokens.push(response.token.split_once('.').unwrap().0.to_owned());
        etcd.stop(Signal::SIGKILL).await;
        std::fs::remove_dir_all(etcd.path("data")).unwrap();
    }
    assert_ne!(tokens[0], tokens[1]);
}

#[tokio::test]
async fn failpoints_are_listed_set_and_deleted_over_http() {
    let mut etcd = Etcd::new();
    let gofail = Port::new();
    etcd.env.insert("GOFAIL_HTTP", gofail.address.clone());
    etcd.start().await;
    let client = Client::for_member(&etcd).await;
    let address = &gofail.address;
    assert!(http_request(address, "GET /", "").await.1.contains("\nraftBeforeSave=\n"));
    assert_eq!(http_request(address, "PUT /raftDropHeartbeat", "panic").await.0, 400);
    assert_eq!(http_request(address, "PUT /raftBeforeSave", "return").await.0, 400);

    let mut watch = client.watch("key", 1).await;
    assert_eq!(http_request(address, "PUT /beforeSendWatchResponse", "1*sleep(1)").await.0, 204);
    assert!(
        http_request(address, "GET /", "")
            .await
            .1
            .contains("\nbeforeSendWatchResponse=1*sleep(1)\n")
    );
    let count = async || http_request(address, "GET /beforeSendWatchResponse/count", "").await.1;
    assert_eq!(count().await, "0");
    client.put("key", b"").await;
    assert_eq!(revisions(&watch.next().await).next(), Some(2));
    assert_eq!(count().await, "1");
    assert_eq!(http_request(address, "DELETE /beforeSendWatchResponse", "").await.0, 204);
    assert_eq!(http_request(address, "GET /beforeSendWatchResponse", "").await.0, 404);

    assert_eq!(http_request(address, "PUT /raftBeforeSave", "panic").await.0, 204);
    assert!(client.try_put("lost", b"").await.is_err());
    assert_eq!(etcd.wait_for_exit().await.code(), Some(2));
    etcd.start().await;
    assert_eq!(
        Client::for_member(&etcd).await.keys().await.into_keys().collect::<Vec<_>>(),
        ["key"]
    );
}

#[tokio::test]
async fn a_data_directory_of_an_earlier_version_opens_whole() {
    let transcripts = test_support::stored_files("data.txt");
    // A killed member of 552d11cd leaves up to 256 KiB of zeros after its log.
    for (file, zeros) in transcripts.iter().flat_map(|it| [(it, 0), (it, 256 * 1024)]) {
        let mut etcd = Etcd::new();
        let mut copy = std::process::Command::new("cp");
        assert!(
            copy.arg("-R")
                .arg(file.with_file_name("data"))
                .arg(etcd.path("data"))
                .status()
                .unwrap()
                .success()
        );
        let segment = etcd.path("data/member/wal/0000000000000000-0000000000000000.wal");
        let mut log = std::fs::read(&segment).unwrap();
        log.resize(log.len() + zeros, 0);
        std::fs::write(&segment, log).unwrap();
        etcd.start().await;
        let expected = std::fs::read_to_string(file).unwrap();
        let mut transcript = String::new();
        for command in expected.lines().filter_map(|line| line.strip_prefix("$ ")) {
            let line = format!(
                "etcdctl --endpoints={} --command-timeout=120s {command}",
                etcd.client.address
            );
            let (_, output, errors) = crate::support::run_line(&line);
            transcript += &format!("$ {command}\n{output}{errors}");
        }
        assert_eq!(transcript, expected);
    }
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn metrics_and_variables_describe_the_real_process() {
    let mut etcd = Etcd::new();
    let script = r#"ulimit -n 777 && exec "$0" etcd "$@""#;
    etcd.program = ["/bin/sh", "-c", script, PROGRAM].map(String::from).into();
    etcd.start().await;
    let (_, page) = http_request(&etcd.client.address, "GET /metrics", "").await;
    let values = |name: &str| -> Vec<f64> {
        page.lines().filter_map(|line| line.strip_prefix(name)?.trim().parse().ok()).collect()
    };
    assert_eq!(values("process_max_fds"), [777.0]);
    assert!(matches!(values("process_resident_memory_bytes")[..], [1e6..1e9]));
    assert_eq!(values("process_cpu_seconds_total").len(), 1);

    let (_, page) = http_request(&etcd.client.address, "GET /debug/vars", "").await;
    let variables: serde_json::Value = serde_json::from_str(&page).unwrap();
    assert_eq!(variables["cmdline"][0], PROGRAM);
    assert_eq!(variables["file_descriptor_limit"], 777);
    assert_eq!(variables["raft.status"]["raftState"], "StateLeader");
}

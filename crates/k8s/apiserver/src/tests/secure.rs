//! The server as kubeadm configures it: TLS to its clients and to etcd, and the log lines when that
//! fails.

use certs::DialError;

use super::session::Session;

const NO_REPLACEMENT: (&str, &str) = ("", "");
const MAPS: &str = "/api/v1/namespaces/default/configmaps";

#[test]
fn clients_and_server_authenticate_with_certificates() {
    let session = Session::new();
    session.start(NO_REPLACEMENT, "");
    let admin = session.client("ca", "admin");
    session.wait_until_ready(&admin);
    let (status, body) = session.request(&admin, "GET", "/api/v1/namespaces/default", "").unwrap();
    assert!(status == 200 && body.contains("\"Active\""), "{body}");

    let distrusts = session.client("etcd-ca", "admin");
    let why = "tls: failed to verify certificate: x509: certificate signed by unknown authority";
    let answer = session.request(&distrusts, "GET", "/version", "");
    assert!(
        matches!(&answer, Err(DialError::Untrusted(text)) if text.starts_with(why)),
        "{answer:?}"
    );

    // An untrusted certificate passes the handshake, and then gets a 401.
    for (name, why) in [
        ("client", "x509: certificate signed by unknown authority"),
        ("old", "x509: certificate has expired or is not yet valid: current time "),
    ] {
        let (status, body) =
            session.request(&session.client("ca", name), "GET", "/version", "").unwrap();
        assert!(status == 401 && body.contains("\"message\":\"Unauthorized\""), "{body}");
        let log = session.log();
        let last = log.lines().last().unwrap();
        assert!(
            last.contains(
                "authentication.go:76] \"Unable to authenticate the request\" err=\"verifying"
            ),
            "{last}"
        );
        assert!(last.contains(why), "{last}");
    }

    let plain = std::rc::Rc::new(certs::Peer::new("127.0.0.1:6443", None));
    let expected = (400, "Client sent an HTTP request to an HTTPS server.\n".to_string());
    assert_eq!(session.request(&plain, "GET", "/readyz", ""), Ok(expected));
}

#[test]
fn tls_sessions_are_renewed_after_either_server_restarts() {
    let session = Session::new();
    session.start(NO_REPLACEMENT, "");
    let admin = session.client("ca", "admin");
    session.wait_until_ready(&admin);
    session.restart_etcd();
    assert_eq!(session.request(&admin, "GET", "/healthz/etcd", ""), Ok((200, "ok".into())));
    session.kill();
    let refused = "dial tcp 127.0.0.1:6443: connect: connection refused";
    assert_eq!(
        session.request(&admin, "GET", "/version", ""),
        Err(DialError::Dial(refused.into()))
    );
    session.start(NO_REPLACEMENT, "");
    session.wait_until_ready(&admin);
}

#[test]
fn the_log_says_why_etcd_cannot_be_reached() {
    let late = "etcd grpc connection not ready: context deadline exceeded\n";
    let from = "{Addr: \"127.0.0.1:2999\", ServerName: \"127.0.0.1:2999\", }. Err: connection error: desc = \"transport: \
                Error while dialing: dial tcp 127.0.0.1:2999: connect: connection refused\"\n";
    let distrust = "desc = \"transport: authentication handshake failed: tls: failed to verify certificate: x509: \
                    certificate signed by unknown authority\"\n";
    let alert = "desc = \"error reading server preface: remote error: tls: bad certificate\"\n";
    for (flag, warning, end) in [
        (("127.0.0.1:2379", "127.0.0.1:2999"), from, late),
        (("--etcd-cafile=etcd-ca.crt", "--etcd-cafile=ca.crt"), distrust, late),
        (
            ("client.crt --etcd-keyfile=client.key", "admin.crt --etcd-keyfile=admin.key"),
            alert,
            late,
        ),
        (("=client.crt", "=nofile.crt"), "", "open nofile.crt: no such file or directory\n"),
        (("=client.key", "=admin.key"), "", "tls: private key does not match public key\n"),
    ] {
        let session = Session::new();
        let status = session.start(flag, "");
        session.advance(19_900_000);
        assert_eq!(status.get().is_some(), warning.is_empty(), "{}", session.log());
        session.advance(200_000);
        assert_eq!(status.get(), Some(255));
        let log = session.log();
        let last = "] Error creating leases: error creating storage factory: ";
        assert!(log.contains(warning) && log.ends_with(&format!("{last}{end}")), "{log}");
        // Three channels, each after about 0, 1, 2.6, 5, 9 and 16 seconds.
        let warnings = log.matches("createTransport").count();
        assert!(
            if warning.is_empty() { warnings == 0 } else { (15..=21).contains(&warnings) },
            "{log}"
        );
    }
}

#[test]
fn a_missing_file_stops_startup() {
    for (flag, why) in [
        (("apiserver.crt", "nofile"), "open nofile: no such file or directory"),
        (("apiserver.key", "ca.key"), "tls: private key does not match public key"),
        (
            ("client-ca-file=ca.crt", "client-ca-file=nofile"),
            "open nofile: no such file or directory",
        ),
        (
            ("client-ca-file=ca.crt", "client-ca-file=ca.key"),
            "error loading CA bundle for \\\"client-ca-bundle::ca.key\\\": data does not contain any valid RSA or ECDSA \
             certificates",
        ),
        (
            ("--client-ca-file=ca.crt", "--encryption-provider-config=nofile"),
            "error while parsing file: error while loading file: error reading encryption provider configuration file \
             \\\"nofile\\\": open nofile: no such file or directory",
        ),
        (
            ("--client-ca-file=ca.crt", "--authorization-mode=Foo"),
            "authorization-mode \\\"Foo\\\" is not a valid mode",
        ),
    ] {
        let session = Session::new();
        let status = session.start(flag, "");
        session.advance(1_000_000);
        let log = session.log();
        assert_eq!(status.get(), Some(1), "{log}");
        assert!(log.ends_with(&format!("run.go:72] \"command failed\" err=\"{why}\"\n")), "{log}");
    }
    let session = Session::new();
    let status = session.start(NO_REPLACEMENT, "--bogus");
    session.advance(1_000_000);
    assert_eq!((status.get(), session.log().as_str()), (Some(1), "Error: unknown flag: --bogus\n"));
}

#[test]
fn a_secret_is_encrypted_on_its_way_to_etcd() {
    let session = Session::new();
    session.write(
        "enc.yaml",
        "kind: EncryptionConfiguration\napiVersion: apiserver.config.k8s.io/v1\nresources:\n- resources: [secrets]\n  \
         providers: [aescbc: {keys: [{name: key1, secret: AAECAwQFBgcICQoLDA0ODw==}]}]\n",
    );
    session.start(NO_REPLACEMENT, "--encryption-provider-config=enc.yaml");
    let admin = session.client("ca", "admin");
    session.wait_until_ready(&admin);
    let secrets = "/api/v1/namespaces/default/secrets";
    let body = "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"metadata\":{\"name\":\"db\"},\"stringData\":{\"a\":\"s3cr3t\"}}";
    assert_eq!(session.request(&admin, "POST", secrets, body).unwrap().0, 201);
    let value = session.value("/registry/secrets/default/db");
    assert!(value.starts_with(b"k8s:enc:aescbc:v1:key1:"));
    let (_, read) = session.request(&admin, "GET", &format!("{secrets}/db"), "").unwrap();
    assert!(read.contains("\"a\":\"czNjcjN0\""), "{read}");
}

#[test]
fn health_is_reported_per_check() {
    let session = Session::new();
    session.start(NO_REPLACEMENT, "--authorization-mode=Node,RBAC");
    let admin = session.client("ca", "admin");
    let alice = session.client("ca", "alice");
    session.wait_until_ready(&admin);
    let (_, all) = session.request(&alice, "GET", "/readyz?verbose", "").unwrap();
    assert!(all.starts_with("[+]ping ok\n[+]log ok\n[+]etcd ok\n[+]etcd-readiness ok\n"), "{all}");
    assert!(all.ends_with("[+]shutdown ok\nreadyz check passed\n"), "{all}");
    let target = "/livez?verbose&exclude=etcd&exclude=foo";
    let (_, some) = session.request(&admin, "GET", target, "").unwrap();
    assert!(some.contains("\n[+]etcd excluded: ok\n"), "{some}");
    let warning =
        "warn: some health checks cannot be excluded: no matches for \"foo\"\nlivez check passed\n";
    assert!(some.ends_with(warning), "{some}");
    assert_eq!(session.request(&admin, "GET", "/livez/nope", "").unwrap().0, 404);
    // Overall health is public, but individual checks need permission.
    let (status, why) = session.request(&alice, "GET", "/healthz/etcd", "").unwrap();
    assert!(status == 403 && why.contains("cannot get path \\\"/healthz/etcd\\\""), "{why}");
    assert_eq!(session.request(&alice, "GET", MAPS, "").unwrap().0, 403);
}

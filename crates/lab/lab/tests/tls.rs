//! TLS between etcdctl and an `etcd` started at the console: which clients are accepted, and the
//! error of each failing handshake.

use std::collections::BTreeMap;

use bytes::Bytes;
use host::{Host, HostOptions};
use lab::{EPOCH_US, InProcess, Lab, LabEvent, SessionOptions, WorldOptions};
use member::MemberConfig;
use pki::{Certificate, Issuer, PrivateKey, Subject, Usage, issue, pem};

const START_S: i64 = (EPOCH_US / 1_000_000) as i64;
const DAY_S: i64 = 86_400;

/// Certificates by file, with their keys.
#[derive(Default)]
struct PkiFiles(BTreeMap<String, Bytes>);

type CertifiedKey = (Certificate, PrivateKey);

impl PkiFiles {
    fn issue(
        &mut self,
        name: &str,
        subject: Subject<'_>,
        issuer: Option<&CertifiedKey>,
    ) -> CertifiedKey {
        let key = PrivateKey::from_seed(name.as_bytes());
        let signer =
            issuer.map_or(Issuer::SelfSigned(&key), |(by, key)| Issuer::Authority(by, key));
        let der = issue(&subject, &key.public_key(), signer);
        self.0.insert(format!("{name}.crt"), pem::encode("CERTIFICATE", &der).into());
        self.0.insert(format!("{name}.key"), key.to_pem().into());
        (Certificate::parse(&der).expect("a certificate"), key)
    }
}

fn subject<'a>(common_name: &'a str, usage: Usage, hosts: &'a [&'a str]) -> Subject<'a> {
    let not_before_s = START_S - DAY_S;
    let not_after_s = START_S + DAY_S;
    Subject { common_name, organization: "", hosts, usage, not_before_s, not_after_s }
}

fn pki_files() -> BTreeMap<String, Bytes> {
    let mut files = PkiFiles::default();
    let ca = files.issue("ca", subject("lab-ca", Usage::Authority, &[]), None);
    let other = files.issue("other", subject("lab-ca", Usage::Authority, &[]), None);
    let by = Some(&ca);
    files.issue("server", subject("t1", Usage::ServerAndClient, &["127.0.0.1"]), by);
    for name in ["root", "alice"] {
        files.issue(name, subject(name, Usage::Client, &[]), by);
    }
    files.issue("stranger", subject("root", Usage::Client, &[]), Some(&other));
    files.issue("wrong", subject("root", Usage::Server, &[]), by);
    let old =
        |usage| Subject { not_after_s: START_S - 1, ..subject("root", usage, &["127.0.0.1"]) };
    files.issue("old", old(Usage::ServerAndClient), by);
    files.0
}

struct Session(InProcess);

impl Session {
    fn new(profile: &str) -> Session {
        let options =
            SessionOptions { members: 1, profile: profile.into(), ..SessionOptions::default() };
        let flags = MemberConfig::default();
        let lab = Lab::from_config(
            lab::LabConfig { world: WorldOptions::new(1), flags, ..lab::LabConfig::new(options) },
            |options| Box::new(Host::new(HostOptions { files: pki_files(), ..options })),
        );
        let mut session = InProcess::new(lab.expect("good options"));
        session.run_to_first_leader(60_000_000).expect("a leader");
        Session(session)
    }

    /// Exit status and output of a line.
    fn run(&mut self, line: &str) -> (i32, String) {
        let until = self.0.lab().now() + 60_000_000;
        self.0.exec(line, until).unwrap_or_else(|| panic!("it does not end: {line}"))
    }

    /// A line's exit status, output and tips.
    fn run_with_tips(&mut self, line: &str) -> (i32, String, String) {
        self.0.take_events();
        let exec = self.0.lab_mut().try_exec("client", line).expect("there is a client");
        let until = self.0.lab().now() + 60_000_000;
        let mut tips = String::new();
        loop {
            for event in self.0.take_events() {
                match event {
                    LabEvent::Hint { tip, .. } => tips += &tip.text.to_string(),
                    LabEvent::Done { exec: ended, code, output, .. } if ended == exec => {
                        return (code, output, tips);
                    }
                    _ => {}
                }
            }
            assert!(self.0.run_window(until), "it does not end: {line}");
        }
    }

    /// The output of a line that must succeed.
    fn run_ok(&mut self, line: &str) -> String {
        let (status, output) = self.run(line);
        assert_eq!(status, 0, "{line}: {output}");
        output
    }

    /// Starts a cluster of one with these TLS flags, as `t1`.
    fn start_etcd(&mut self, tls: &str) {
        self.run_ok(&format!("{} {tls} > t1.log 2>&1 &", etcd_command("https")));
        self.run_ok("lab wait http://127.0.0.1:42379");
    }

    /// The error in etcdctl's warning for a call that cannot connect.
    fn connection_error(&mut self, flags: &str) -> String {
        let line = format!("etcdctl {flags} get a --command-timeout=1s");
        let (status, output) = self.run(&line);
        assert_eq!(status, 1, "{line}: {output}");
        let start = "rpc error: code = DeadlineExceeded desc = latest balancer error: last \
                     connection error: ";
        let rest = output.split_once(start).unwrap_or_else(|| panic!("{line}: {output}")).1;
        let text = rest.split_once("\"}\n").expect("the end of a JSON line").0;
        let text = text.replace("\\\\\\\"", "'").replace("\\\"", "\"");
        text.trim_start_matches("connection error: desc = ").trim_matches('"').to_string()
    }
}

fn etcd_command(scheme: &str) -> String {
    format!(
        "etcd --name t1 --listen-client-urls {scheme}://127.0.0.1:42379 --advertise-client-urls \
         {scheme}://127.0.0.1:42379 --listen-peer-urls http://127.0.0.1:42380 \
         --initial-advertise-peer-urls http://127.0.0.1:42380 --initial-cluster \
         t1=http://127.0.0.1:42380 --enable-v2"
    )
}

const SERVER_FLAGS: &str =
    "--cert-file=server.crt --key-file=server.key --trusted-ca-file=ca.crt --client-cert-auth";
const ENDPOINT_FLAG: &str = "--endpoints=https://127.0.0.1:42379";

fn client_flags(name: &str) -> String {
    format!("{ENDPOINT_FLAG} --cacert=ca.crt --cert={name}.crt --key={name}.key")
}

const HANDSHAKE_FAILED: &str = "transport: authentication handshake failed: ";
const UNKNOWN_AUTHORITY: &str = "x509: certificate signed by unknown authority";

#[test]
fn every_failing_handshake_has_its_text() {
    let mut lab = Session::new("3.5");
    lab.start_etcd(SERVER_FLAGS);
    assert_eq!(lab.run_ok(&format!("etcdctl {} put a 1", client_flags("alice"))), "OK\n");
    let bad = "remote error: tls: bad certificate";
    let hint = format!(
        "{UNKNOWN_AUTHORITY} (possibly because of 'x509: ECDSA verification failure' while trying to verify \
         candidate authority certificate 'lab-ca')"
    );
    let alice = "--cert=alice.crt --key=alice.key";
    for (flags, text) in [
        (format!("{ENDPOINT_FLAG} --cacert=ca.crt"), bad),
        (client_flags("stranger"), bad),
        (client_flags("wrong"), bad),
        (client_flags("old"), bad),
        (format!("{ENDPOINT_FLAG} {alice}"), UNKNOWN_AUTHORITY),
        (ENDPOINT_FLAG.to_string(), UNKNOWN_AUTHORITY),
        // Without any other TLS flag, this one is ignored.
        (format!("{ENDPOINT_FLAG} --insecure-skip-tls-verify"), UNKNOWN_AUTHORITY),
        (format!("{ENDPOINT_FLAG} --cacert=other.crt {alice}"), &hint),
        (
            format!("--endpoints=https://localhost:42379 --cacert=ca.crt {alice}"),
            "x509: certificate is not valid for any names, but wanted to match localhost",
        ),
        (format!("--endpoints=https://127.0.0.1:2379 --cacert=ca.crt {alice}"), "EOF"),
    ] {
        assert_eq!(lab.connection_error(&flags), format!("{HANDSHAKE_FAILED}{text}"), "{flags}");
    }
    assert_eq!(lab.connection_error("--endpoints=http://127.0.0.1:42379"), "connection closed");
    let skip = format!("etcdctl {ENDPOINT_FLAG} --insecure-skip-tls-verify {alice} get a");
    assert_eq!(lab.run_ok(&skip), "a\n1\n");
}

#[test]
fn an_expired_server_certificate_is_refused() {
    let mut lab = Session::new("3.5");
    lab.start_etcd("--cert-file=old.crt --key-file=old.key");
    let text = lab.connection_error(&format!("{ENDPOINT_FLAG} --cacert=ca.crt"));
    let start = "x509: certificate has expired or is not yet valid: current time 2026-01-01T00:00:";
    assert!(text.starts_with(&format!("{HANDSHAKE_FAILED}{start}")), "{text}");
    assert!(text.ends_with("Z is after 2025-12-31T23:59:59Z"), "{text}");
}

#[test]
fn a_certificates_name_is_the_user_and_a_claim_is_not() {
    let mut lab = Session::new("3.4");
    lab.start_etcd(SERVER_FLAGS);
    let root = client_flags("root");
    let alice = client_flags("alice");
    for line in ["user add root:root", "user add alice:a", "role add r"] {
        lab.run_ok(&format!("etcdctl {root} {line}"));
    }
    lab.run_ok(&format!("etcdctl {root} role grant-permission r readwrite mine"));
    lab.run_ok(&format!("etcdctl {root} user grant-role alice r"));
    lab.run_ok(&format!("etcdctl {root} auth enable"));
    assert_eq!(lab.run_ok(&format!("etcdctl {alice} put mine 1")), "OK\n");
    let (status, output) = lab.run(&format!("etcdctl {alice} put other 1"));
    assert_eq!(status, 1);
    assert!(output.ends_with("Error: etcdserver: permission denied\n"), "{output}");
    assert_eq!(lab.run_ok(&format!("etcdctl {root} get mine")), "mine\n1\n");
    // A login takes precedence over the certificate.
    assert_eq!(lab.run_ok(&format!("etcdctl {alice} --user=root:root put other 1")), "OK\n");
}

/// A restarted server does not know the previous process's sessions, so the client reconnects.
#[test]
fn a_keep_alive_continues_after_a_server_restart() {
    let mut lab = Session::new("3.5");
    lab.start_etcd(SERVER_FLAGS);
    let root = client_flags("root");
    lab.run_ok(&format!("ID=$(etcdctl {root} lease grant 60 | cut -d' ' -f2)"));
    lab.run_ok(&format!("etcdctl {root} lease keep-alive $ID > seen.txt 2>&1 &"));
    lab.run_ok("sleep 1; lab kill t1; sleep 1; lab start t1; lab wait http://127.0.0.1:42379");
    lab.run_ok("sleep 50");
    assert_eq!(lab.run_ok("grep -v 'keepalived with TTL(60)' seen.txt | wc -l"), "0\n");
    let renewals: u32 = lab.run_ok("wc -l < seen.txt").trim().parse().expect("a number");
    assert!(renewals >= 3, "{renewals}");
}

#[test]
fn the_v2_api_supports_tls() {
    let mut lab = Session::new("3.4");
    lab.start_etcd(SERVER_FLAGS);
    let at = format!("ETCDCTL_API=2 etcdctl {ENDPOINT_FLAG} --ca-file=ca.crt");
    let alice = "--cert-file=alice.crt --key-file=alice.key";
    assert_eq!(lab.run_ok(&format!("{at} {alice} set /k v")), "v\n");
    for (flags, why) in [
        (at.clone(), "remote error: tls: bad certificate"),
        (at.replace("ca.crt", "root.crt") + " " + alice, UNKNOWN_AUTHORITY),
    ] {
        let (status, output) = lab.run(&format!("{flags} get /k"));
        assert_eq!(status, 4, "{output}");
        assert!(output.ends_with(&format!("\nerror #0: {why}\n\n")), "{output}");
    }
}

#[test]
fn auto_tls_generates_a_certificate() {
    let mut lab = Session::new("3.4");
    lab.start_etcd("--auto-tls");
    let insecure = "--insecure-transport=false --insecure-skip-tls-verify";
    let put = format!("etcdctl --endpoints=127.0.0.1:42379 {insecure} put a 1");
    assert_eq!(lab.run_ok(&put), "OK\n");
    let (status, output) = lab.run(&put.replace(" --insecure-skip-tls-verify", ""));
    assert_eq!(status, 1, "{output}");
}

#[test]
fn etcd_does_not_start_with_invalid_tls_files() {
    let mut lab = Session::new("3.4");
    for (flags, text) in [
        (
            "",
            "TLS key/cert (--cert-file, --key-file) must be provided for client url \
             https://127.0.0.1:42379 with HTTPS scheme",
        ),
        (
            "--cert-file=server.crt",
            "KeyFile and CertFile must both be present[key: , cert: server.crt]",
        ),
        ("--cert-file=no.crt --key-file=server.key", "open no.crt: no such file or directory"),
        (
            "--cert-file=server.crt --key-file=root.key",
            "tls: private key does not match public key",
        ),
        (
            "--cert-file=server.crt --key-file=server.key --trusted-ca-file=no.crt",
            "open no.crt: no such file or directory",
        ),
        (
            "--auto-tls --listen-peer-urls https://127.0.0.1:42380",
            "cannot listen on TLS for 127.0.0.1:42380: KeyFile and CertFile are not presented",
        ),
    ] {
        let (status, output) = lab.run(&format!("{} {flags}", etcd_command("https")));
        assert_eq!(status, 1, "{flags}: {output}");
        assert!(output.ends_with(&format!(" C | etcdmain: {text}\n")), "{flags}: {output}");
    }
}

/// Certificates in kubeadm's locations, used and misused as in course notes. The matrix was
/// measured on 3.5.1. The last column is a substring of the expected tip.
#[test]
fn the_certificates_of_the_course_notes() {
    let mut lab = Session::new("3.5");
    lab.start_etcd(SERVER_FLAGS);
    lab.run_ok("mkdir -p /etc/kubernetes/pki/etcd; cp ca.crt server.crt server.key /etc/kubernetes/pki/etcd");
    lab.run_ok("export P=/etc/kubernetes/pki/etcd ETCDCTL_ENDPOINTS=https://127.0.0.1:42379");
    let all = "--cacert $P/ca.crt --cert $P/server.crt --key $P/server.key";
    for key in ["/registry/a", "/registry/b"] {
        lab.run_ok(&format!("etcdctl {all} put {key} x"));
    }
    let keys = "/registry/a\n\n/registry/b\n\n";
    let late = "Error: context deadline exceeded\n";
    let list = "get / --prefix --keys-only";
    for (line, status, end, expected_tip) in [
        (format!("etcdctl {all} {list}"), 0, keys, ""),
        (
            format!(
                "sh -c \"ETCDCTL_API=3 etcdctl --cert=$P/server.crt --key=$P/server.key --cacert=$P/ca.crt {list}\""
            ),
            0,
            keys,
            "",
        ),
        (
            format!(
                "sh -c \"ETCDCTL_API=3 etcdctl get / \\\n --prefix --keys-only --limit=1 \\\n {all}\""
            ),
            0,
            "/registry/a\n\n",
            "",
        ),
        (
            format!("etcdctl get / \\\n --prefix --keys-only --limit=10 / \\\n {all}"),
            128,
            "Error: too many arguments, only accept one argument when `--prefix` or `--from-key` is set\n",
            "one key only",
        ),
        (
            format!(
                "ETCDCTL_CACERT=$P/ca.crt ETCDCTL_CERT=$P/server.crt ETCDCTL_KEY=$P/server.key etcdctl {list}"
            ),
            0,
            keys,
            "",
        ),
        (format!("etcdctl --cacert $P/ca.crt {list}"), 1, late, "--cert=FILE --key=FILE"),
        (
            format!("etcdctl --cert $P/server.crt --key $P/server.key {list}"),
            1,
            late,
            "--cacert=FILE",
        ),
        (
            format!("etcdctl --cacert $P/ca.crt --cert $P/server.crt {list}"),
            128,
            "Error: KeyFile and CertFile must both be present[key: , cert: /etc/kubernetes/pki/etcd/server.crt]\n",
            "also needs its private key",
        ),
        (
            format!("etcdctl --cacert /nope/ca.crt {list}"),
            128,
            "Error: open /nope/ca.crt: no such file or directory\n",
            "no file /nope/ca.crt",
        ),
        (format!("ETCDCTL_ENDPOINTS=127.0.0.1:42379 etcdctl {list}"), 1, late, "requires TLS"),
        (
            "ETCDCTL_ENDPOINTS=127.0.0.1:42379 etcdctl endpoint health".into(),
            1,
            "127.0.0.1:42379 is unhealthy: failed to commit proposal: context deadline exceeded\nError: unhealthy cluster\n",
            "",
        ),
        (
            "ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 etcdctl get a --cacert $P/ca.crt".into(),
            1,
            late,
            "http",
        ),
    ] {
        let (code, output, tips) = lab.run_with_tips(&line);
        assert!(code == status && output.ends_with(end), "{line}: {code} {output}");
        assert!(
            if expected_tip.is_empty() {
                tips.is_empty() || code != 0
            } else {
                tips.contains(expected_tip)
            },
            "{line}: {tips}\n{output}"
        );
    }
}

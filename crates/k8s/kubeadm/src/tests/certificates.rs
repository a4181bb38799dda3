//! Certificate subjects, validity and renewal.

use pki::extension::Content;
use pki::{Certificate, ExtKeyUsage, VerifyOptions, pem, verify};

use super::bench::EPOCH_US;
use super::{bench, run_ok};

/// The output of real kubeadm.
const FIRST_OUTPUT: &str = r#"[certs] Using certificateDir folder "/etc/kubernetes/pki"
[certs] Generating "ca" certificate and key
[certs] Generating "apiserver" certificate and key
[certs] apiserver serving cert is signed for DNS names [controlplane kubernetes kubernetes.default kubernetes.default.svc kubernetes.default.svc.cluster.local] and IPs [10.96.0.1 172.30.1.2]
[certs] Generating "apiserver-kubelet-client" certificate and key
[certs] Generating "front-proxy-ca" certificate and key
[certs] Generating "front-proxy-client" certificate and key
[certs] Generating "etcd/ca" certificate and key
[certs] Generating "etcd/server" certificate and key
[certs] etcd/server serving cert is signed for DNS names [controlplane localhost] and IPs [172.30.1.2 127.0.0.1 ::1]
[certs] Generating "etcd/peer" certificate and key
[certs] etcd/peer serving cert is signed for DNS names [controlplane localhost] and IPs [172.30.1.2 127.0.0.1 ::1]
[certs] Generating "etcd/healthcheck-client" certificate and key
[certs] Generating "apiserver-etcd-client" certificate and key
[certs] Generating "sa" key and public key
"#;
const REPEAT_OUTPUT: &str = r#"[certs] Using certificateDir folder "/etc/kubernetes/pki"
[certs] Using existing ca certificate authority
[certs] Using existing apiserver certificate and key on disk
[certs] Using existing apiserver-kubelet-client certificate and key on disk
[certs] Using existing front-proxy-ca certificate authority
[certs] Using existing front-proxy-client certificate and key on disk
[certs] Using existing etcd/ca certificate authority
[certs] Using existing etcd/server certificate and key on disk
[certs] Using existing etcd/peer certificate and key on disk
[certs] Using existing etcd/healthcheck-client certificate and key on disk
[certs] Using existing apiserver-etcd-client certificate and key on disk
[certs] Using the existing "sa" key
"#;
const TABLE: &str = include_str!("../../tests/recorded/check-expiration.txt");

fn certificate(text: &str) -> Certificate {
    Certificate::parse(&pem::parse_blocks(text.as_bytes())[0].bytes).unwrap()
}

#[test]
fn certificates_are_generated_once_with_the_right_usages() {
    let bench = bench();
    assert_eq!(run_ok(&bench, "init phase certs all --config c.yaml"), FIRST_OUTPUT);
    let read = |file: &str| certificate(&bench.read(&format!("/etc/kubernetes/pki/{file}.crt")));
    let now_s = (EPOCH_US / 1_000_000) as i64;
    // Subject, CA, a valid host, and usage.
    for (file, subject, by, host, usage) in [
        ("apiserver", "kube-apiserver", "ca", Some("10.96.0.1"), ExtKeyUsage::ServerAuth),
        (
            "apiserver-kubelet-client",
            "kube-apiserver-kubelet-client",
            "ca",
            None,
            ExtKeyUsage::ClientAuth,
        ),
        (
            "front-proxy-client",
            "front-proxy-client",
            "front-proxy-ca",
            None,
            ExtKeyUsage::ClientAuth,
        ),
        ("etcd/server", "controlplane", "etcd/ca", Some("::1"), ExtKeyUsage::ServerAuth),
        ("etcd/peer", "controlplane", "etcd/ca", Some("localhost"), ExtKeyUsage::ClientAuth),
        (
            "etcd/healthcheck-client",
            "kube-etcd-healthcheck-client",
            "etcd/ca",
            None,
            ExtKeyUsage::ClientAuth,
        ),
        (
            "apiserver-etcd-client",
            "kube-apiserver-etcd-client",
            "etcd/ca",
            None,
            ExtKeyUsage::ClientAuth,
        ),
    ] {
        let own = read(file);
        let roots = [read(by)];
        assert_eq!(
            (own.common_name.as_str(), own.subject_name().last_value("O")),
            (subject, ""),
            "{file}"
        );
        assert_eq!(own.not_after_s - own.not_before_s, 365 * 86_400 + 300, "{file}");
        let options = VerifyOptions { roots: &roots, host, now_s, usage };
        assert_eq!(verify(&[own], &options), Ok(()), "{file}");
    }
    let authority = read("ca");
    assert_eq!(authority.dns_names, ["kubernetes"]);
    assert_eq!(authority.not_after_s - authority.not_before_s, 3_650 * 86_400 + 300);
    let kinds: Vec<Option<Content>> =
        authority.extensions.iter().map(|one| one.content()).collect();
    assert!(matches!(kinds[0], Some(Content::KeyUsage(0b1010_0100_0000_0000))), "{kinds:?}");
    for (file, mode) in [("ca.key", 0o600), ("ca.crt", 0o644), ("sa.key", 0o600), ("sa.pub", 0o600)]
    {
        assert_eq!(bench.mode(&format!("/etc/kubernetes/pki/{file}")), mode, "{file}");
    }
    assert_eq!(run_ok(&bench, "init phase certs all --config c.yaml"), REPEAT_OUTPUT);
}

#[test]
fn certificates_are_renewed_in_place() {
    let bench = bench();
    run_ok(&bench, "init phase certs all --config c.yaml");
    let output = run_ok(&bench, "init phase kubeconfig all --config c.yaml");
    assert!(
        output.ends_with("[kubeconfig] Writing \"scheduler.conf\" kubeconfig file\n"),
        "{output}"
    );
    let again = run_ok(&bench, "init phase kubeconfig admin --config c.yaml");
    assert_eq!(
        again,
        "[kubeconfig] Using existing kubeconfig file: \"/etc/kubernetes/admin.conf\"\n"
    );
    // The recording was made one second later.
    bench.advance_s(1);
    assert_eq!(run_ok(&bench, "certs check-expiration --config c.yaml"), TABLE);
    let crt = "/etc/kubernetes/pki/etcd/server.crt";
    let key = "/etc/kubernetes/pki/etcd/server.key";
    let before = (certificate(&bench.read(crt)), bench.read(key));
    bench.advance_s(100 * 86_400);
    let renewed = run_ok(&bench, "certs renew etcd-server --config c.yaml");
    assert_eq!(renewed, "certificate for serving etcd renewed\n");
    let after = (certificate(&bench.read(crt)), bench.read(key));
    assert_eq!(after.0.ip_addresses, before.0.ip_addresses);
    assert_eq!((&after.0.subject, &after.0.dns_names), (&before.0.subject, &before.0.dns_names));
    assert!(after.0.not_after_s - before.0.not_after_s >= 100 * 86_400 && after.1 != before.1);
    let table = run_ok(&bench, "certs check-expiration --config c.yaml");
    assert!(table.contains("etcd-peer                  Dec 24, 2027 01:44 UTC   264d"), "{table}");
    assert!(table.contains("etcd-server                Apr 02, 2028"), "{table}");
    bench.remove("/etc/kubernetes/scheduler.conf");
    let all = run_ok(&bench, "certs renew all --config c.yaml");
    let missing =
        "MISSING! certificate embedded in the kubeconfig file for the scheduler manager to use\n";
    assert!(all.contains(missing) && all.matches(" renewed\n").count() == 10, "{all}");
    let admin = bench.read("/etc/kubernetes/admin.conf");
    assert!(admin.contains("server: https://172.30.1.2:6443\n"), "{admin}");
}

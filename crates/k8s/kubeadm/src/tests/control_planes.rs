//! Multiple control plane nodes: shared certificates, and preflight failures. Complete joins are
//! tested in `lab`, which has several machines.

use super::bench::{Bench, CommandOutput};
use super::members::member;
use super::{CONFIGURATION, bench, run_ok};

const KEY: &str = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";
const HINT: &str = "To see the stack trace of this error execute with --v=5 or higher\n";
const SECRET: &str = "/api/v1/namespaces/kube-system/secrets/kubeadm-certs";

/// A cluster that more control planes can join.
fn joinable_cluster() -> Bench {
    let bench = bench();
    bench.write(
        "/root/c.yaml",
        &format!("{CONFIGURATION}controlPlaneEndpoint: controlplane:6443\n"),
    );
    run_ok(&bench, "init --config c.yaml --upload-certs");
    bench
}

/// Joins the machine to its own cluster under another node name, as far as that can get.
fn join(bench: &Bench, more: &str) -> CommandOutput {
    let command = run_ok(bench, "token create --print-join-command");
    bench.remove("/etc/kubernetes/kubelet.conf");
    bench.remove("/etc/kubernetes/admin.conf");
    bench.write("/etc/hosts", "172.30.1.2 controlplane\n172.30.2.2 other\n");
    let command = command.trim_start_matches("kubeadm ").trim();
    bench.kubeadm(&format!("{command} --control-plane --node-name other {more}"))
}

#[test]
fn uploaded_certificates_can_be_downloaded_with_the_key() {
    let bench = joinable_cluster();
    let secret = bench.objects.borrow()[SECRET].clone();
    let all = secret["data"].as_object().unwrap();
    assert_eq!(
        all.keys().map(String::as_str).collect::<std::collections::BTreeSet<_>>(),
        [
            "ca.crt",
            "ca.key",
            "etcd-ca.crt",
            "etcd-ca.key",
            "front-proxy-ca.crt",
            "front-proxy-ca.key",
            "sa.key",
            "sa.pub"
        ]
        .into()
    );
    let owner = &secret["metadata"]["ownerReferences"][0]["name"];
    let token = format!("/api/v1/namespaces/kube-system/secrets/{}", owner.as_str().unwrap());
    assert!(bench.objects.borrow().contains_key(&token), "{token}");
    // The token lasts two hours and has no usages.
    let list = run_ok(&bench, "token list");
    let own = list.lines().find(|line| line.contains("Proxy for managing TTL")).unwrap();
    assert!(
        own.contains("   1h          2026-12-24T03:44:") && own.contains("   <none>  "),
        "{own}"
    );

    let again =
        run_ok(&bench, &format!("init phase upload-certs --upload-certs --certificate-key {KEY}"));
    let expected = format!(
        "[upload-certs] Storing the certificates in Secret \"kubeadm-certs\" in the \"kube-system\" \
         Namespace\n[upload-certs] Using certificate key:\n{KEY}\n"
    );
    assert_eq!(again, expected);
    let command =
        run_ok(&bench, &format!("token create --print-join-command --certificate-key {KEY}"));
    assert!(command.ends_with(&format!(" --control-plane --certificate-key {KEY}\n")), "{command}");

    // The key is enough to download the files.
    let before = bench.read("/etc/kubernetes/pki/etcd/ca.key");
    bench.remove("/etc/kubernetes/pki/etcd");
    let done = join(&bench, &format!("--certificate-key {KEY} --ignore-preflight-errors=all"));
    let saved = "[download-certs] Saving the certificates to the folder: \"/etc/kubernetes/pki\"\n";
    assert!(done.out.contains(saved), "{done:?}");
    assert_eq!(bench.read("/etc/kubernetes/pki/etcd/ca.key"), before);
    assert_eq!(bench.mode("/etc/kubernetes/pki/etcd/ca.key"), 0o600);
}

#[test]
fn a_wrong_key_or_expired_secret_fails_the_download() {
    let bench = joinable_cluster();
    let with_key = format!("--certificate-key {KEY} --ignore-preflight-errors=all");
    let phase = "error: error execution phase control-plane-prepare/download-certs: error \
                 downloading certs: ";
    let done = join(&bench, &with_key);
    let why = "error decoding secret data with provided key: cipher: message authentication failed";
    assert!(done.err.ends_with(&format!("{phase}{why}\n{HINT}")), "{done:?}");

    let bench = joinable_cluster();
    bench.objects.borrow_mut().remove(SECRET);
    let done = join(&bench, &with_key);
    let why = "error downloading the secret: Secret \"kubeadm-certs\" was not found in the \
               \"kube-system\" Namespace. This Secret might have expired. Please, run `kubeadm init \
               phase upload-certs --upload-certs` on a control plane to generate a new one";
    assert!(done.err.ends_with(&format!("{phase}{why}\n{HINT}")), "{done:?}");

    let done = bench.kubeadm("init phase upload-certs --upload-certs --certificate-key 0011");
    let why = "certificateKey: Invalid value: \"0011\": invalid certificate key size 2, the key \
               must be an AES key of size 32";
    assert_eq!(done.err, format!("error: {why}\n{HINT}"));
    let done = join(&joinable_cluster(), "--certificate-key xyz");
    let why = "controlPlane.certificateKey: Invalid value: \"xyz\": certificate key decoding error: \
               encoding/hex: invalid byte: U+0078 'x'";
    assert_eq!(done.err, format!("error: {why}\n{HINT}"));
}

/// The full error message around a reason.
fn not_ready_error(why: &str) -> String {
    format!(
        "error: error execution phase preflight:\x20
One or more conditions for hosting a new control plane instance is not satisfied.

{why}

Please ensure that:
* The cluster has a stable controlPlaneEndpoint address.
* The certificates that must be shared among control plane instances are provided.


{HINT}"
    )
}

#[test]
fn a_cluster_without_an_endpoint_has_one_control_plane() {
    let bench = bench();
    run_ok(&bench, "init --config c.yaml");
    let why = "unable to add a new control plane instance to a cluster that doesn't have a stable \
               controlPlaneEndpoint address";
    let done = join(&bench, "");
    assert_eq!((done.status, done.err), (1, not_ready_error(why)));
}

#[test]
fn certificates_copied_by_hand_must_be_all_there_and_only_the_shared_ones() {
    let bench = joinable_cluster();
    let folder = "/etc/kubernetes/pki";
    let missing = |called: &str, noun: &str, file: &str| {
        format!(
            "failure loading {noun} for {called}: couldn't load the {} file {folder}/{file}: open \
             {folder}/{file}: no such file or directory",
            if noun == "key" { "private key" } else { noun }
        )
    };
    bench.remove(&format!("{folder}/sa.key"));
    bench.remove(&format!("{folder}/etcd/ca.crt"));
    let why = format!(
        "[{}, {}]",
        missing("service account", "key", "sa.key"),
        missing("etcd CA", "certificate", "etcd/ca.crt")
    );
    assert_eq!(join(&bench, "").err, not_ready_error(&why));

    // The whole directory was copied, including the other machine's certificates.
    let done = join(&joinable_cluster(), "--ignore-preflight-errors=all");
    let why = "error: error execution phase control-plane-prepare/certs: error creating PKI assets: \
               failed to write or validate certificate \"apiserver\": certificate apiserver is \
               invalid: x509: certificate is valid for controlplane, kubernetes, \
               kubernetes.default, kubernetes.default.svc, kubernetes.default.svc.cluster.local, \
               not other\n";
    assert!(done.err.ends_with(&format!("{why}{HINT}")), "{done:?}");
}

#[test]
fn reset_removes_the_local_etcd_member() {
    let bench = joinable_cluster();
    let all = [member(1, "controlplane", "172.30.1.2"), member(2, "other", "172.30.2.2")];
    bench.members.all.replace(all.into());
    run_ok(&bench, "reset -f");
    let left: Vec<u64> = bench.members.all.borrow().iter().map(|member| member.id).collect();
    assert_eq!(left, [2]);
}

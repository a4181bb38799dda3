//! `kube-apiserver` as kubeadm sets it up: TLS to its clients and to etcd, encryption at rest, and
//! its log when etcd is unreachable.

use std::collections::BTreeMap;

use bytes::Bytes;
use host::{Host, HostOptions};
use lab::{EPOCH_US, InProcess, Lab, SessionOptions, WorldOptions};
use pki::{Certificate, Issuer, PrivateKey, Subject, Usage, issue, pem};

const START_S: i64 = (EPOCH_US / 1_000_000) as i64;
const DAY_S: i64 = 86_400;

/// Certificates by file, with their keys.
#[derive(Default)]
struct PkiFiles(BTreeMap<String, Bytes>);

type CertifiedKey = (Certificate, PrivateKey);

impl PkiFiles {
    /// `identity` is a common name, optionally followed by `/` and an organization.
    fn issue(
        &mut self,
        name: &str,
        identity: &str,
        usage: Usage,
        issuer: Option<&CertifiedKey>,
    ) -> CertifiedKey {
        let key = PrivateKey::from_seed(name.as_bytes());
        let signer =
            issuer.map_or(Issuer::SelfSigned(&key), |(by, key)| Issuer::Authority(by, key));
        let (common_name, organization) = identity.split_once('/').unwrap_or((identity, ""));
        let hosts: &[&str] = if usage == Usage::ServerAndClient { &["127.0.0.1"] } else { &[] };
        let not_after_s = if name == "old" { START_S - 1 } else { START_S + DAY_S };
        let not_before_s = START_S - DAY_S;
        let subject =
            Subject { common_name, organization, hosts, usage, not_before_s, not_after_s };
        let der = issue(&subject, &key.public_key(), signer);
        self.0.insert(format!("{name}.crt"), pem::encode("CERTIFICATE", &der).into());
        self.0.insert(format!("{name}.key"), key.to_pem().into());
        (Certificate::parse(&der).expect("a certificate"), key)
    }
}

const ENCRYPTION: &str = "\
kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources:
- resources: [secrets]
  providers:
  - aescbc: {keys: [{name: key1, secret: AAECAwQFBgcICQoLDA0ODw==}]}
  - identity: {}
";

const KUBECONFIG: &str = "\
apiVersion: v1
kind: Config
current-context: own
contexts: [{name: own, context: {cluster: here, user: admin}}]
clusters:
- name: elsewhere
  cluster: {server: 'https://127.0.0.1:1'}
- name: here
  cluster: {server: 'https://127.0.0.1:6443', certificate-authority: ca.crt}
users: [{name: admin, user: {client-certificate: admin.crt, client-key: admin.key}}]
";

fn initial_files() -> BTreeMap<String, Bytes> {
    let mut files = PkiFiles::default();
    let ca = files.issue("ca", "kubernetes", Usage::Authority, None);
    let etcd_ca = files.issue("etcd-ca", "etcd-ca", Usage::Authority, None);
    files.issue("apiserver", "kube-apiserver", Usage::ServerAndClient, Some(&ca));
    files.issue("admin", "kubernetes-admin/system:masters", Usage::Client, Some(&ca));
    files.issue("alice", "alice", Usage::Client, Some(&ca));
    files.issue("manager", "system:kube-controller-manager", Usage::Client, Some(&ca));
    files.issue("old", "kubernetes-admin/system:masters", Usage::Client, Some(&ca));
    files.issue("etcd", "t1", Usage::ServerAndClient, Some(&etcd_ca));
    files.issue("client", "kube-apiserver-etcd-client", Usage::Client, Some(&etcd_ca));
    files.0.insert("enc.yaml".into(), ENCRYPTION.into());
    files.0.insert("admin.conf".into(), KUBECONFIG.into());
    files.0
}

struct Session(InProcess);

impl Session {
    /// A session with an etcd on port 42379 that requires client certificates.
    fn new() -> Session {
        let options =
            SessionOptions { members: 1, profile: "3.7".into(), ..SessionOptions::default() };
        let lab = Lab::from_config(
            lab::LabConfig { world: WorldOptions::new(1), ..lab::LabConfig::new(options) },
            |it| {
                Box::new(Host::new(HostOptions {
                    files: initial_files(),
                    has_kubernetes: true,
                    ..it
                }))
            },
        );
        let mut session = InProcess::new(lab.expect("good options"));
        session.run_to_first_leader(60_000_000).expect("a leader");
        let mut session = Session(session);
        session.run_ok(
            "etcd --name t1 --listen-client-urls https://127.0.0.1:42379 --advertise-client-urls \
             https://127.0.0.1:42379 --listen-peer-urls http://127.0.0.1:42380 \
             --initial-advertise-peer-urls http://127.0.0.1:42380 --initial-cluster \
             t1=http://127.0.0.1:42380 --cert-file=etcd.crt --key-file=etcd.key \
             --trusted-ca-file=etcd-ca.crt --client-cert-auth > t1.log 2>&1 &",
        );
        session.run_ok("lab wait http://127.0.0.1:42379");
        session
    }

    /// Exit status and output of a line.
    fn run(&mut self, line: &str) -> (i32, String) {
        let until = self.0.lab().now() + 300_000_000;
        self.0.exec(line, until).unwrap_or_else(|| panic!("it does not end: {line}"))
    }

    /// The output of a line that must succeed.
    fn run_ok(&mut self, line: &str) -> String {
        let (status, output) = self.run(line);
        assert_eq!(status, 0, "{line}: {output}");
        output
    }

    /// Starts the server and waits until it is ready.
    fn start_server(&mut self, more: &str) {
        self.run_ok(&format!("{SERVER} {more} > api.log 2>&1 & API=$!"));
        let ready = format!(
            "for n in $(seq 50); do {KUBECTL} get --raw=/readyz > ready.txt 2>&1 && break; sleep 0.1; done; grep -q ^ok \
             ready.txt || {{ cat ready.txt api.log; false; }}"
        );
        self.run_ok(&ready);
    }
}

const SERVER: &str = "kube-apiserver --etcd-servers=https://127.0.0.1:42379 \
    --etcd-cafile=etcd-ca.crt --etcd-certfile=client.crt --etcd-keyfile=client.key \
    --tls-cert-file=apiserver.crt --tls-private-key-file=apiserver.key --client-ca-file=ca.crt";
const KUBECTL: &str = "kubectl --kubeconfig=admin.conf";
const ETCDCTL: &str = "etcdctl --endpoints=https://127.0.0.1:42379 --cacert=etcd-ca.crt \
    --cert=client.crt --key=client.key";

#[test]
fn clients_and_server_authenticate_with_certificates() {
    let mut lab = Session::new();
    lab.start_server("");
    assert!(lab.run_ok(&format!("{KUBECTL} get ns default")).contains("default   Active"));
    let plain = "kubectl --server=https://127.0.0.1:6443";
    let admin = "--client-certificate=admin.crt --client-key=admin.key";
    for (line, expected) in [
        (
            format!("{plain} --certificate-authority=etcd-ca.crt {admin} get ns"),
            "tls: failed to verify certificate: x509: certificate signed by unknown authority",
        ),
        (
            format!(
                "{plain} --certificate-authority=ca.crt --client-certificate=old.crt --client-key=old.key get ns"
            ),
            "error: You must be logged in to the server (Unauthorized)",
        ),
        (
            format!(
                "{plain} --certificate-authority=ca.crt --client-certificate=client.crt --client-key=client.key get ns"
            ),
            "error: You must be logged in to the server (Unauthorized)",
        ),
        ("curl -si http://127.0.0.1:6443/readyz; false".into(), "400 Bad Request"),
    ] {
        let (status, output) = lab.run(&line);
        assert!(status != 0 && output.contains(expected), "{line}: {output}");
    }
    let text = lab.run_ok("curl -s http://127.0.0.1:6443/readyz");
    assert_eq!(text, "Client sent an HTTP request to an HTTPS server.\n");
}

/// A restarted server does not know the previous process's sessions.
#[test]
fn clients_reconnect_after_a_server_restart() {
    let mut lab = Session::new();
    lab.start_server("");
    lab.run_ok("kube-controller-manager --leader-elect=false --kubeconfig=admin.conf > manager.log 2>&1 & disown");
    let account = |name: &str| {
        let probe = format!("{KUBECTL} get sa default -n {name} > /dev/null 2>&1");
        format!("{KUBECTL} create ns {name} && until {probe}; do sleep 0.1; done")
    };
    lab.run_ok(&account("before"));
    lab.run_ok("kill $API; wait $API; true");
    lab.start_server("");
    lab.run_ok(&account("after-the-server"));
    lab.run_ok("lab kill t1; sleep 1; lab start t1; lab wait http://127.0.0.1:42379");
    lab.run_ok(&account("after-etcd"));
    assert_eq!(lab.run_ok("cat manager.log"), "");
    assert!(lab.run_ok(&format!("{KUBECTL} get cs")).contains("controller-manager   Healthy"));
}

#[test]
fn the_log_reports_why_etcd_is_unreachable() {
    let mut lab = Session::new();
    let fatal = "] Error creating leases: error creating storage factory: ";
    for (from, to, warning, end) in [
        (
            "127.0.0.1:42379",
            "127.0.0.1:2999",
            "{Addr: \"127.0.0.1:2999\", ServerName: \"127.0.0.1:2999\", }. Err: connection error: desc = \
             \"transport: Error while dialing: dial tcp 127.0.0.1:2999: connect: connection refused\"\n",
            "etcd grpc connection not ready: context deadline exceeded\n",
        ),
        (
            "--etcd-cafile=etcd-ca.crt",
            "--etcd-cafile=ca.crt",
            "desc = \"transport: authentication handshake failed: tls: failed to verify certificate: x509: certificate \
             signed by unknown authority\"\n",
            "etcd grpc connection not ready: context deadline exceeded\n",
        ),
        (
            "--etcd-certfile=client.crt --etcd-keyfile=client.key",
            "--etcd-certfile=admin.crt --etcd-keyfile=admin.key",
            "desc = \"error reading server preface: remote error: tls: unknown certificate authority\"\n",
            "etcd grpc connection not ready: context deadline exceeded\n",
        ),
        ("client.crt", "nofile.crt", "", "open nofile.crt: no such file or directory\n"),
        ("client.key", "admin.key", "", "tls: private key does not match public key\n"),
    ] {
        let line = SERVER.replace(from, to);
        let (status, output) = lab.run(&format!("time {line}"));
        assert_eq!(status, 255, "{output}");
        assert!(output.contains(warning), "{output}");
        assert!(output.contains(&format!("{fatal}{end}")), "{output}");
        assert_eq!(output.contains("real\t0m20."), !warning.is_empty(), "{output}");
    }
}

#[test]
fn secrets_are_encrypted_and_old_ones_when_they_are_written_again() {
    let mut lab = Session::new();
    lab.start_server("");
    let create =
        |name: &str| format!("{KUBECTL} create secret generic {name} --from-literal=a=s3cr3t");
    let raw =
        |name: &str| format!("{ETCDCTL} get /registry/secrets/default/{name} --print-value-only");
    lab.run_ok(&create("old"));
    lab.run_ok("kill $API; wait $API; true");
    lab.start_server("--encryption-provider-config=enc.yaml");
    lab.run_ok(&create("new"));
    assert!(lab.run_ok(&raw("old")).contains("s3cr3t"));
    assert!(lab.run_ok(&raw("new")).starts_with("k8s:enc:aescbc:v1:key1:"));
    lab.run_ok(&format!("{KUBECTL} get secrets -A -o json | {KUBECTL} replace -f -"));
    assert!(lab.run_ok(&raw("old")).starts_with("k8s:enc:aescbc:v1:key1:"));
    let value =
        lab.run_ok(&format!("{KUBECTL} get secret old -o jsonpath='{{.data.a}}' | base64 -d"));
    assert_eq!(value, "s3cr3t");
    // It cannot be read without its key.
    lab.run_ok("kill $API; wait $API; sed -i s/key1/key2/ enc.yaml");
    lab.run_ok(&format!("{SERVER} --encryption-provider-config=enc.yaml > api.log 2>&1 & sleep 3"));
    let (_, output) = lab.run(&format!("{KUBECTL} get --raw=/readyz"));
    assert!(output.contains("[-]informer-sync failed"), "{output}");
    let (status, output) = lab.run(&format!("{KUBECTL} get secret old"));
    let why = "no matching key was found for the provided AES transformer";
    assert!(status == 1 && output.contains(why), "{output}");
}

#[test]
fn a_server_without_etcd_is_not_ready() {
    let mut lab = Session::new();
    lab.start_server("");
    let all = lab.run_ok(&format!("{KUBECTL} get --raw='/readyz?verbose'"));
    assert!(all.starts_with("[+]ping ok\n[+]log ok\n[+]etcd ok\n"), "{all}");
    assert!(all.ends_with("[+]shutdown ok\nreadyz check passed\n"), "{all}");
    // The result of the etcd health check is cached for a second.
    lab.run_ok("lab kill t1; sleep 1");
    let (_, output) = lab.run(&format!("{KUBECTL} get --raw=/readyz"));
    assert!(output.contains("[-]etcd failed: reason withheld"), "{output}");
    let (_, output) = lab.run(&format!("{KUBECTL} get --raw=/healthz/etcd"));
    assert!(output.contains("error getting data from etcd: context deadline exceeded"), "{output}");
    lab.run_ok("lab start t1; lab wait http://127.0.0.1:42379; sleep 3");
    assert_eq!(lab.run_ok(&format!("{KUBECTL} get --raw=/healthz/etcd")), "ok");
}

#[test]
fn rbac_is_enforced_when_enabled() {
    let mut lab = Session::new();
    lab.start_server("--authorization-mode=Node,RBAC");
    let kubectl =
        |name: &str| format!("{KUBECTL} --client-certificate={name}.crt --client-key={name}.key");
    let (status, output) = lab.run(&format!("{} get pods", kubectl("alice")));
    let why = "Error from server (Forbidden): pods is forbidden: User \"alice\" cannot list resource \"pods\" in API \
               group \"\" in the namespace \"default\"\n";
    assert_eq!((status, output.as_str()), (1, why));
    assert_eq!(lab.run(&format!("{KUBECTL} auth can-i list pods --as=alice")), (1, "no\n".into()));
    lab.run_ok(&format!("{KUBECTL} create rolebinding see --clusterrole=view --user=alice"));
    // A controller acts with the permissions of its role.
    lab.run_ok(
        "sed 's/admin.crt/manager.crt/; s/admin.key/manager.key/' admin.conf > manager.conf",
    );
    lab.run_ok("kube-controller-manager --kubeconfig=manager.conf > manager.log 2>&1 & disown");
    // `view` is an aggregated role, whose rules a controller fills in.
    lab.run_ok(&format!("until {} get pods 2> /dev/null; do sleep 0.1; done", kubectl("alice")));
    let probe = format!("{KUBECTL} get rs -o name 2> /dev/null | grep -q web");
    lab.run_ok(&format!("{KUBECTL} create deployment web --image=nginx"));
    lab.run_ok(&format!("until {probe}; do sleep 0.1; done"));
    lab.run_ok(&format!("until {KUBECTL} get pods -o name | grep -q web; do sleep 0.1; done"));
}

/// The setup of the scene `api-server`.
#[test]
fn without_certificates_every_request_is_allowed() {
    let mut lab = Session::new();
    lab.run_ok("kube-apiserver --etcd-servers=http://127.0.0.1:2379 > api.log 2>&1 & disown");
    lab.run_ok("kubectl config set-cluster own --server=https://127.0.0.1:6443 --insecure-skip-tls-verify=true");
    lab.run_ok("kubectl config set-credentials admin --token=admin");
    lab.run_ok(
        "kubectl config set-context own --cluster=own --user=admin; kubectl config use-context own",
    );
    lab.run_ok("containerd > /dev/null 2>&1 & disown");
    lab.run_ok("mkdir -p /etc/cni/net.d && echo '{}' > /etc/cni/net.d/10-own.conf");
    for program in
        ["kube-controller-manager", "kube-scheduler", "kubelet --hostname-override=node01"]
    {
        lab.run_ok(&format!("{program} --kubeconfig=/root/.kube/config > /dev/null 2>&1 & disown"));
    }
    lab.run_ok("until kubectl get nodes 2> /dev/null | grep -q node01; do sleep 0.1; done");
    lab.run_ok("kubectl create deployment web --image=nginx");
    lab.run_ok("kubectl wait --for=condition=Available deployment/web --timeout=60s");
}

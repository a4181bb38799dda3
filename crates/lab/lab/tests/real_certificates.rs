//! Certificate interoperability. Real members and a real etcdctl use TLS with certificates created
//! in the lab, and the lab's members use certificates from real openssl and cfssl.

#![allow(clippy::disallowed_methods)] // real programs with real files

use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use crate::handmade::run;

/// Maximum attempts, a quarter of a second apart.
const TRIES_MAX: u32 = 120;

/// Creates a CA and a member certificate with cfssl, and a second CA, member and client with
/// openssl.
const CREATE_CERTIFICATES: &str = r#"
echo '{"CN": "one", "key": {"algo": "rsa", "size": 2048}}' | cfssl gencert -initca - | cfssljson -bare ca1
echo '{"CN": "m1", "hosts": ["127.0.0.1"]}' | cfssl gencert -ca ca1.pem -ca-key ca1-key.pem - | cfssljson -bare m1
openssl req -x509 -newkey rsa:2048 -nodes -keyout ca2-key.pem -subj /CN=two -days 30 -out ca2.pem
printf 'subjectAltName=IP:127.0.0.1\nextendedKeyUsage=clientAuth,serverAuth\n' > member.ext
printf 'extendedKeyUsage=clientAuth\n' > client.ext
openssl genrsa -out m2-key.pem 2048
openssl req -new -key m2-key.pem -subj /CN=m2 -out m2.csr
openssl x509 -req -in m2.csr -CA ca2.pem -CAkey ca2-key.pem -CAcreateserial -extfile member.ext -days 9 -out m2.pem
openssl ecparam -name prime256v1 -genkey -noout -out client-key.pem
openssl req -new -key client-key.pem -subj /CN=root -out client.csr
openssl x509 -req -in client.csr -CA ca2.pem -CAkey ca2-key.pem -extfile client.ext -days 9 -out client.pem
cat ca1.pem ca2.pem > both.pem
"#;

const FILES: [&str; 7] =
    ["both.pem", "m1.pem", "m1-key.pem", "m2.pem", "m2-key.pem", "client.pem", "client-key.pem"];

/// The path of a real program: next to `ETCD_LAB_REAL_ETCD`, or else on the `PATH`.
fn program_path(name: &str) -> PathBuf {
    let named = std::env::var_os("ETCD_LAB_REAL_ETCD").map(PathBuf::from);
    let sibling = named.map(|etcd| etcd.with_file_name(name)).filter(|path| path.is_file());
    sibling.unwrap_or_else(|| name.into())
}

/// A real member's process, which is killed on drop.
struct Member(Child);

impl Drop for Member {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

fn now_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).expect("a clock").as_secs()
}

fn run_etcdctl(dir: &Path, words: &[&str]) -> Output {
    let mut command = Command::new(program_path("etcdctl"));
    command.args(words).current_dir(dir).env("ETCDCTL_API", "3").stdin(Stdio::null());
    command.output().expect("etcdctl comes with etcd")
}

#[test]
#[ignore = "needs etcd, etcdctl"]
fn real_members_take_certificates_that_were_made_in_the_lab() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let clock = format!("date -s @{}", now_s() - 60);
    let show = format!("for f in {}; do echo \"== $f\"; cat $f; done", FILES.join(" "));
    let printed = run(&[&clock, CREATE_CERTIFICATES, &show]);
    for part in printed.split("== ").skip(1) {
        let (name, text) = part.split_once('\n').expect("a file");
        assert!(text.starts_with("-----BEGIN "), "{name}: {text}");
        std::fs::write(dir.path().join(name), text).expect("a file");
    }
    let held = [(); 4].map(|()| TcpListener::bind("127.0.0.1:0").expect("a port"));
    let ports = held.each_ref().map(|port| port.local_addr().expect("an address").port());
    drop(held);
    let url = |port: u16| format!("https://127.0.0.1:{port}");
    let cluster = format!("m1={},m2={}", url(ports[1]), url(ports[3]));
    let start = |name: &str, client: u16, peer: u16| {
        let mut command = Command::new(program_path("etcd"));
        command.args(["--name", name, "--data-dir", name, "--initial-cluster", &cluster]);
        for flag in ["listen-client-urls", "advertise-client-urls"] {
            command.arg(format!("--{flag}={}", url(client)));
        }
        for flag in ["listen-peer-urls", "initial-advertise-peer-urls"] {
            command.arg(format!("--{flag}={}", url(peer)));
        }
        for side in ["", "peer-"] {
            command.arg(format!("--{side}cert-file={name}.pem"));
            command.arg(format!("--{side}key-file={name}-key.pem"));
            command.arg(format!("--{side}trusted-ca-file=both.pem"));
            command.arg(format!("--{side}client-cert-auth"));
        }
        let log = std::fs::File::create(dir.path().join(format!("{name}.log"))).expect("a file");
        command.current_dir(dir.path()).stdin(Stdio::null()).stdout(Stdio::null()).stderr(log);
        Member(command.spawn().expect("it ran before"))
    };
    let _members = [start("m1", ports[0], ports[1]), start("m2", ports[2], ports[3])];
    let endpoints = format!("--endpoints={},{}", url(ports[0]), url(ports[2]));
    let trusted = [&endpoints, "--cacert=both.pem"];
    let known = [&trusted[..], &["--cert=client.pem", "--key=client-key.pem"]].concat();
    let is_healthy = |_: &u32| {
        std::thread::sleep(Duration::from_millis(250));
        run_etcdctl(dir.path(), &[&known[..], &["endpoint", "health"]].concat()).status.success()
    };
    let log = |name: &str| std::fs::read_to_string(dir.path().join(name)).unwrap_or_default();
    let both = || format!("{}\n{}", log("m1.log"), log("m2.log"));
    assert!((0..TRIES_MAX).any(|at| is_healthy(&at)), "{}", both());
    let put = run_etcdctl(dir.path(), &[&known[..], &["put", "a", "1"]].concat());
    assert_eq!(String::from_utf8_lossy(&put.stdout), "OK\n", "{}", both());
    // A client without a certificate is refused.
    let anonymous = [&trusted[..], &["--command-timeout=1s", "put", "a", "2"]].concat();
    assert!(!run_etcdctl(dir.path(), &anonymous).status.success());
}

#[test]
#[ignore = "needs openssl"]
fn members_of_the_lab_take_certificates_of_the_real_openssl_and_cfssl() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let script = "set -e
        for ca in ca1 ca2; do
            openssl req -x509 -newkey rsa:2048 -nodes -keyout $ca-key.pem -subj /CN=$ca -days 9 -out $ca.pem
        done
        printf 'subjectAltName=IP:127.0.0.1\\nextendedKeyUsage=clientAuth,serverAuth\\n' > member.ext
        openssl genrsa -out m1-key.pem 2048
        openssl ecparam -name prime256v1 -genkey -noout -out m2-key.pem
        openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out client-key.pem
        for who in m1 m2 client; do
            ca=ca1; [ $who = m1 ] || ca=ca2
            openssl req -new -key $who-key.pem -subj /CN=$who -out $who.csr
            openssl x509 -req -in $who.csr -CA $ca.pem -CAkey $ca-key.pem -CAcreateserial -extfile member.ext \\
                -days 9 -out $who.pem
        done
        if command -v cfssl cfssljson; then
            echo '{\"CN\": \"m2\", \"hosts\": [\"127.0.0.1\"]}' | cfssl gencert -ca ca2.pem -ca-key ca2-key.pem - |
                cfssljson -bare m2
        fi
        cat ca1.pem ca2.pem > both.pem";
    let created = Command::new("sh").args(["-c", script]).current_dir(dir.path()).output();
    let created = created.expect("a shell");
    assert!(created.status.success(), "{}", String::from_utf8_lossy(&created.stderr));
    let mut write = format!("date -s @{}\n", now_s() + 60);
    for name in FILES {
        let text = std::fs::read_to_string(dir.path().join(name)).expect(name);
        write += &format!("cat > {name} <<END\n{text}END\n");
    }
    let start = r#"
member() {
  tls="cert-file=$1.pem key-file=$1-key.pem trusted-ca-file=both.pem client-cert-auth"
  for flag in $tls; do all="$all --$flag --peer-$flag"; done
  exec etcd --name $1 --data-dir $1 --listen-client-urls https://127.0.0.1:$2 \
    --advertise-client-urls https://127.0.0.1:$2 --listen-peer-urls https://127.0.0.1:$3 \
    --initial-advertise-peer-urls https://127.0.0.1:$3 \
    --initial-cluster m1=https://127.0.0.1:5001,m2=https://127.0.0.1:5002 $all
}
member m1 4001 5001 > m1.log 2>&1 &
member m2 4002 5002 > m2.log 2>&1 &
sleep 3"#;
    let put = "etcdctl --endpoints=https://127.0.0.1:4002 --cacert=both.pem --cert=client.pem \
               --key=client-key.pem put a 1 || cat m1.log m2.log";
    assert_eq!(run(&[&write, start, put]), "OK\n");
}

//! Which certificates a member accepts. OpenSSL makes them, and the machine's real etcd, if it has
//! one, must give the same verdicts.

use std::process::Command;

use nix::sys::signal::Signal;
use real_etcd::Connection;
use transport::socket::{self, Address};
use transport::tls::{ClientTls, H2, Identity, Trust};

use super::calls::Client;
use super::process::Etcd;

/// `cert NAME ISSUER EXTENSIONS [FLAGS]` writes NAME.crt with its chain, and NAME.key.
const SCRIPT: &str = r#"
: > index; echo 01 > serial
printf '%s\n' '[ca]' default_ca=d '[d]' database=index serial=serial new_certs_dir=. \
  default_md=sha256 policy=p unique_subject=no '[p]' commonName=supplied > ca.cnf
cert() {
  name=$1 issuer=$2 extensions=$3; shift 3
  openssl req -new -newkey $key -nodes -keyout $name.key -subj /CN=${name#forged-} -out csr
  printf "$extensions\n" > ext
  if [ $issuer = $name ]; then by=-selfsign; else by="-cert $issuer.crt"; fi
  openssl ca -batch -notext -config ca.cnf $by -keyfile $issuer.key -in csr -out $name.crt \
    ${extensions:+-extfile ext} -days 30 "$@"
  [ $issuer = $name ] || cat $issuer.crt >> $name.crt
}
CA=basicConstraints=critical,CA:TRUE CLIENT=extendedKeyUsage=clientAuth
OLD='-startdate 20200101000000Z -enddate 20210101000000Z'
key='ec -pkeyopt ec_paramgen_curve:P-256'
cert ca ca $CA
cert version-1 ca ''
cert sha-512 ca $CLIENT -md sha512
cert sha-1 ca $CLIENT -md sha1
cert is-ca ca $CA
cert below-intermediate is-ca $CLIENT
cert below-version-1 version-1 $CLIENT
cert expired ca $CLIENT $OLD
cert server-only ca extendedKeyUsage=serverAuth
cert critical-policy ca certificatePolicies=critical,1.2.3
cert critical-unknown ca 1.2.3=critical,ASN1:NULL
cert forged-ca forged-ca $CA; cert below-forged forged-ca $CLIENT
cert old old $CA $OLD; cert below-expired old $CLIENT
cert pinned pinned basicConstraints=CA:FALSE; cert below-leaf pinned $CLIENT
cert pinned-server pinned-server extendedKeyUsage=serverAuth
NAMES='permitted;DNS:a.test,excluded;DNS:x.a.test,permitted;IP:127.0.0.0/255.0.0.0'
cert limited limited "$CA,pathlen:0\nnameConstraints=critical,$NAMES"
cert permitted limited subjectAltName=DNS:m.a.test,IP:127.0.0.1
cert other-name limited subjectAltName=DNS:ba.test
cert other-address limited subjectAltName=IP:::1
cert excluded limited subjectAltName=DNS:m.x.a.test
cert deep limited $CA; cert too-deep deep $CLIENT
cert strict ca "$CA\npolicyConstraints=critical,requireExplicitPolicy:0\ncertificatePolicies=1.2.3"
cert same-policy strict certificatePolicies=1.2.3
cert other-policy strict certificatePolicies=1.2.4
cert no-policy strict $CLIENT
cert critical-key-id ca authorityKeyIdentifier=critical,keyid
cert unknown-name ca 'subjectAltName=critical,otherName:1.2.3.4;UTF8:x'
cert revoked ca $CA; cert below-revoked revoked $CLIENT
openssl ca -config ca.cnf -cert ca.crt -keyfile ca.key -revoke revoked.crt
openssl ca -config ca.cnf -cert ca.crt -keyfile ca.key -gencrl -crldays 30 -out list.crl
key=rsa:2048
cert rsa ca $CA
key=ed25519
cert ed25519 rsa $CLIENT -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:digest
key='ec -pkeyopt ec_paramgen_curve:P-384'
cert server ca subjectAltName=IP:127.0.0.1
cat ca.crt old.crt pinned.crt pinned-server.crt limited.crt > pool.crt
"#;

const ACCEPTED: &str = "version-1 sha-512 is-ca below-intermediate critical-policy pinned permitted rsa ed25519 server";
/// These need a newer Go than that of Debian's etcd.
const SINCE_GO_1_24: [(&str, bool); 4] = [
    ("same-policy", true),
    ("other-policy", false),
    ("no-policy", false),
    ("critical-key-id", false),
];
const REFUSED: &str = "sha-1 below-version-1 expired server-only critical-unknown below-forged \
    below-expired below-leaf pinned-server other-name other-address excluded too-deep unknown-name \
    revoked below-revoked";

async fn is_accepted(etcd: &Etcd, name: &str) -> bool {
    let read = |file: &str| std::fs::read(etcd.path(file)).expect("a file");
    let identity =
        Identity::new(&read(&format!("{name}.crt")), &read(&format!("{name}.key")), None);
    let tls = ClientTls::new(Trust::Roots(&read("ca.crt")), Some(identity.expect(name)), H2);
    let address = &etcd.client.address;
    let socket = socket::dial(&Address::from_url(address)).await.expect("a connection");
    let Ok(socket) = tls.expect("settings").connect("127.0.0.1", socket).await else {
        return false;
    };
    let Ok(connection) = Connection::from_socket(socket, address).await else { return false };
    Client(connection).status().await.is_ok()
}

async fn assert_verdicts(etcd: &mut Etcd, more: &[(&str, bool)]) {
    etcd.start().await;
    for &(names, expected) in [(ACCEPTED, true), (REFUSED, false)].iter().chain(more) {
        for name in names.split(' ') {
            assert_eq!(is_accepted(etcd, name).await, expected, "{name} at {:?}", etcd.program);
        }
    }
    etcd.wait_for_log("x509: certificate has expired or is not yet valid: current time").await;
    etcd.stop(Signal::SIGKILL).await;
    std::fs::remove_dir_all(etcd.path("data")).expect("a data directory");
}

/// A member, not yet started, with the certificates of [`SCRIPT`].
fn member_with_certificates() -> Etcd {
    let mut etcd = Etcd::new();
    let made = Command::new("sh")
        .args(["-ec", SCRIPT])
        .current_dir(&etcd.dir.0)
        .output()
        .expect("sh starts");
    assert!(made.status.success(), "{}", String::from_utf8_lossy(&made.stderr));
    etcd.set_client_url(&format!("https://{}", etcd.client.address));
    etcd.set_flags("cert-file=server.crt key-file=server.key");
    etcd.set_flags("trusted-ca-file=pool.crt client-cert-auth=true client-crl-file=list.crl");
    etcd
}

#[tokio::test]
#[ignore = "needs openssl"]
async fn certificates_are_accepted_and_refused_as_by_go() {
    let mut etcd = member_with_certificates();
    for version in ["TLS1.2", "TLS1.3"] {
        etcd.env.insert("ETCD_TLS_MAX_VERSION", version.into());
        assert_verdicts(&mut etcd, &SINCE_GO_1_24).await;
    }
}

#[tokio::test]
#[ignore = "needs openssl, etcd"]
async fn real_etcd_accepts_and_refuses_the_same_certificates() {
    let mut etcd = member_with_certificates();
    etcd.env.insert("ETCD_TLS_MAX_VERSION", "TLS1.3".into());
    let real = real_etcd::find_etcd().expect("etcd is installed");
    etcd.program = vec![real.display().to_string()];
    assert_verdicts(&mut etcd, &[]).await;
}

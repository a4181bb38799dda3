//! Certificates for members and clients on loopback.

use pki::{Certificate, Issuer, PrivateKey, Subject, Usage, issue, pem};
use proto::Status;
use real_etcd::Connection;
use transport::socket::{self, Address};
use transport::tls::{ClientTls, H2, Identity, Trust};

use super::calls::Client;
use super::process::Etcd;

const DAY_S: i64 = 86_400;

pub(super) struct Authority {
    der: Vec<u8>,
    key: PrivateKey,
}

fn subject(common_name: &str, usage: Usage) -> Subject<'_> {
    let now_s = (transport::os::wall_us() / 1_000_000) as i64;
    let not_before_s = now_s - DAY_S;
    let not_after_s = now_s + DAY_S;
    Subject {
        common_name,
        organization: "",
        hosts: &["127.0.0.1"],
        usage,
        not_before_s,
        not_after_s,
    }
}

impl Authority {
    pub(super) fn new(name: &str) -> Authority {
        let key = PrivateKey::from_seed(name.as_bytes());
        let der =
            issue(&subject(name, Usage::Authority), &key.public_key(), Issuer::SelfSigned(&key));
        Authority { der, key }
    }

    /// A certificate and its key, as PEM.
    pub(super) fn issue(&self, name: &str) -> (String, String) {
        let own = Certificate::parse(&self.der).expect("a certificate");
        let key = PrivateKey::from_seed(name.as_bytes());
        let issuer = Issuer::Authority(&own, &self.key);
        let der = issue(&subject(name, Usage::ServerAndClient), &key.public_key(), issuer);
        (pem::encode("CERTIFICATE", &der), key.to_pem())
    }

    fn write_files(&self, etcd: &Etcd) {
        let (certificate, key) = self.issue(&etcd.name);
        etcd.dir.write("ca.crt", pem::encode("CERTIFICATE", &self.der));
        etcd.dir.write("own.crt", certificate);
        etcd.dir.write("own.key", key);
    }

    /// Makes a member require certificates of this authority from its clients.
    pub(super) fn secure_clients(&self, etcd: &mut Etcd) {
        self.write_files(etcd);
        etcd.set_client_url(&format!("https://{}", etcd.client.address));
        etcd.set_flags(
            "cert-file=own.crt key-file=own.key trusted-ca-file=ca.crt client-cert-auth=true",
        );
    }

    pub(super) fn secure_peers(&self, etcd: &mut Etcd) {
        self.write_files(etcd);
        etcd.set_peer_url(&format!("https://{}", etcd.peer.address));
        etcd.set_flags("peer-cert-file=own.crt peer-key-file=own.key");
        etcd.set_flags("peer-trusted-ca-file=ca.crt peer-client-cert-auth=true");
    }

    /// Connects to a server with a certificate of this authority.
    pub(super) async fn connect(
        &self,
        address: &str,
        own: Option<(String, String)>,
    ) -> Result<Client, Status> {
        let identity = own.map(|(certificate, key)| {
            Identity::new(certificate.as_bytes(), key.as_bytes(), None).expect("a key pair")
        });
        let roots = pem::encode("CERTIFICATE", &self.der);
        let tls = ClientTls::new(Trust::Roots(roots.as_bytes()), identity, H2).expect("settings");
        let socket = socket::dial(&Address::from_url(address)).await.expect("a connection");
        let socket = tls.connect("127.0.0.1", socket).await.expect("a trusted server");
        Connection::from_socket(socket, address).await.map(Client)
    }
}

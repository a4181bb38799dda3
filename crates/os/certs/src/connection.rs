//! A TLS client for programs other than etcdctl: fetches the server's chain and establishes a
//! session.

use pki::handshake::{ClientConfig, ClientHandshake, RANDOM_BYTES, RemoteServer};
use pki::{Certificate, ExtKeyUsage, VerifyOptions, verify};
use posix::{CallResult, Process};
use prost::Message as _;
use proto::tls::{FINISHED, HELLO, Negotiated, Offer, TLS_1_2, TLS_1_3, closed};
use proto::{Code, Metadata};

use crate::openssl::verification_error;
use crate::{now_s, random_bytes};

/// A server that has sent its certificate chain, which is not verified yet.
#[derive(Clone, Debug)]
pub struct PendingHandshake {
    address: String,
    server: RemoteServer,
    /// The chain as received, leaf first. Never empty.
    pub chain: Vec<Certificate>,
    pub(crate) negotiated: Negotiated,
}

/// Why there is no connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConnectError {
    Refused,
    Lost,
    /// The server does not speak TLS.
    NoTls,
    /// The server rejected the client with this alert.
    Alert(String),
}

/// OpenSSL's error code, text and number for an alert that Go names as given.
pub fn openssl_alert(alert: &str) -> (String, &'static str, u32) {
    let (number, text) = match alert.trim_start_matches("tls: ") {
        "handshake failure" => (40, "sslv3 alert handshake failure"),
        "expired certificate" => (45, "sslv3 alert certificate expired"),
        "unknown certificate authority" => (48, "tlsv1 alert unknown ca"),
        "error decrypting message" => (51, "tlsv1 alert decrypt error"),
        "protocol version not supported" => (70, "tlsv1 alert protocol version"),
        "internal error" => (80, "tlsv1 alert internal error"),
        "certificate required" => (116, "tlsv13 alert certificate required"),
        _ => (42, "sslv3 alert bad certificate"),
    };
    (format!("0A{:06X}", 1_000 + number), text, number)
}

/// Starts a handshake with an IP address and port.
pub async fn start_handshake(
    process: &Process,
    address: &str,
) -> Result<PendingHandshake, ConnectError> {
    start_handshake_with(process, address, &Offer::default()).await
}

/// The same, but offers only some versions or cipher suites.
pub async fn start_handshake_with(
    process: &Process,
    address: &str,
    offer: &Offer,
) -> Result<PendingHandshake, ConnectError> {
    let greeting = ClientHandshake::new(random_bytes(process, RANDOM_BYTES));
    let hello = [greeting.hello_message(), offer.encode_to_vec()].concat().into();
    let answer = match process.kernel.call(address, HELLO, Metadata::default(), hello).await {
        CallResult::Reply(Ok(answer)) => answer,
        CallResult::Reply(Err(status)) if status.code == Code::Unauthenticated => {
            return Err(ConnectError::Alert(status.message));
        }
        CallResult::Reply(Err(_)) => return Err(ConnectError::NoTls),
        CallResult::Refused => return Err(ConnectError::Refused),
        CallResult::ConnectionLost => return Err(ConnectError::Lost),
    };
    let server = greeting.read_server_hello(&answer).ok_or(ConnectError::NoTls)?;
    // Servers other than etcd do not negotiate. They accept TLS 1.2 and 1.3.
    let negotiated = Negotiated::decode(answer).ok().filter(|it| it.version != 0);
    let negotiated = match (negotiated, offer.max_version) {
        (Some(negotiated), _) => negotiated,
        (None, 1..TLS_1_2) => {
            return Err(ConnectError::Alert("tls: protocol version not supported".into()));
        }
        (None, TLS_1_2) => {
            let default_suite = || "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256".into();
            Negotiated {
                version: TLS_1_2,
                cipher_suite: offer.cipher_suites.first().cloned().unwrap_or_else(default_suite),
            }
        }
        (None, _) => Negotiated { version: TLS_1_3, cipher_suite: "TLS_AES_128_GCM_SHA256".into() },
    };
    let chain: Vec<_> =
        server.chain.iter().filter_map(|der| Certificate::parse(der).ok()).collect();
    if chain.is_empty() {
        Err(ConnectError::Lost)
    } else {
        Ok(PendingHandshake { address: address.into(), server, chain, negotiated })
    }
}

impl PendingHandshake {
    /// OpenSSL's reason for rejecting the server as `host`, if there is one.
    pub fn verification_error(
        &self,
        process: &Process,
        roots: &[Certificate],
        host: &str,
    ) -> Option<String> {
        verification_error(&self.chain, roots, host, now_s(process))
    }

    /// Verifies the chain against `roots` at the current time, without checking the host name.
    ///
    /// # Errors
    /// If the chain is not valid.
    pub fn verify_chain(&self, process: &Process, roots: &[Certificate]) -> Result<(), pki::Error> {
        let usage = ExtKeyUsage::ServerAuth;
        let options = VerifyOptions { roots, host: None, now_s: now_s(process), usage };
        verify(&self.chain, &options)
    }

    /// Finishes the handshake, sending the client certificate if requested. Returns the session ID
    /// for the metadata of calls.
    pub async fn finish(
        &self,
        process: &Process,
        config: &ClientConfig,
    ) -> Result<u64, ConnectError> {
        let finished = self.server.finished_message(config).into();
        let call = process.kernel.call(&self.address, FINISHED, Metadata::default(), finished);
        match call.await {
            CallResult::Reply(Ok(_)) => Ok(self.server.session),
            CallResult::Reply(Err(status)) if status != closed() => {
                Err(ConnectError::Alert(status.message))
            }
            _ => Err(ConnectError::Lost),
        }
    }
}

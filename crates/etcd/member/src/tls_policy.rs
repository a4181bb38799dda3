//! The decisions of an etcd listener in a TLS handshake, with Go's errors and alerts
//! (`crypto/tls`, `pkg/transport/listener.go`). Client and peer listeners share them.

use pki::handshake::ClientAuthError;
use pki::{Certificate, PublicKey};
use proto::tls::{Negotiated, Offer, TLS_1_2, TLS_1_3};

use crate::{MemberConfig, TlsInfo};

/// Why a listener ends a handshake.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rejection {
    /// For the listener's log.
    pub error: String,
    /// The alert that the client reports after `remote error: tls: `.
    pub alert: &'static str,
}

impl Rejection {
    pub fn new(error: impl Into<String>, alert: &'static str) -> Rejection {
        Rejection { error: error.into(), alert }
    }
}

/// The versions and cipher suites that a member supports. Older releases pin TLS 1.2.
pub fn offer(config: &MemberConfig, info: &TlsInfo) -> Offer {
    let newest = if config.is_since(25, 8) { TLS_1_3 } else { TLS_1_2 };
    Offer {
        min_version: info.min_version.max(TLS_1_2),
        max_version: if info.max_version == 0 { newest } else { info.max_version },
        cipher_suites: info.cipher_suites.clone(),
    }
}

/// Selects the newest common version and a cipher suite that fits the server's certificate.
///
/// # Errors
/// The two sides have no version or cipher suite in common.
pub fn negotiate(
    server: &Offer,
    certificate: Option<&Certificate>,
    client: &Offer,
) -> Result<Negotiated, Rejection> {
    let version = match client.max_version {
        0 => server.max_version,
        max => max.min(server.max_version),
    };
    if version < server.min_version.max(client.min_version) {
        let newest = if client.max_version == 0 { TLS_1_3 } else { client.max_version };
        let oldest = client.min_version.max(newest.min(TLS_1_2));
        let offered: Vec<String> =
            (oldest..=newest).rev().take(4).map(|v| format!("{v:x}")).collect();
        let error =
            format!("tls: client offered only unsupported versions: [{}]", offered.join(" "));
        return Err(Rejection::new(error, "protocol version not supported"));
    }

    // Go does not let a program configure the cipher suites of TLS 1.3.
    if version == TLS_1_3 {
        return Ok(Negotiated { version, cipher_suite: "TLS_AES_128_GCM_SHA256".into() });
    }

    let is_rsa = certificate.is_some_and(|own| matches!(own.public_key, PublicKey::Rsa(_)));
    let key = if is_rsa { "RSA" } else { "ECDSA" };
    let defaults = ["AES_128_GCM_SHA256", "AES_256_GCM_SHA384", "CHACHA20_POLY1305_SHA256"]
        .map(|cipher| format!("TLS_ECDHE_{key}_WITH_{cipher}"));
    let own = if server.cipher_suites.is_empty() { &defaults[..] } else { &server.cipher_suites };
    let fits = |suite: &&String| {
        let is_offered = client.cipher_suites.is_empty() || client.cipher_suites.contains(suite);
        is_offered && suite.contains(&format!("_{key}_WITH"))
    };
    let error = "tls: no cipher suite supported by both client and server";
    let suite = own.iter().find(fits).ok_or_else(|| Rejection::new(error, "handshake failure"))?;
    Ok(Negotiated { version, cipher_suite: suite.clone() })
}

/// The rejection of a client's certificate. Releases built with Go 1.21 or later send specific
/// alerts.
pub fn reject(config: &MemberConfig, version: u32, fault: &ClientAuthError) -> Rejection {
    let is_specific = config.is_since(31, 13);
    let (error, alert) = match fault {
        ClientAuthError::NoCertificate => (
            "tls: client didn't provide a certificate".to_string(),
            if version == TLS_1_3 { "certificate required" } else { "handshake failure" },
        ),
        ClientAuthError::Refused(error) => {
            let noun = if is_specific { "certificate" } else { "client certificate" };
            let alert = match error {
                pki::Error::UnknownAuthority(_) => "unknown certificate authority",
                pki::Error::Expired(_) => "expired certificate",
                _ => "bad certificate",
            };
            (format!("tls: failed to verify {noun}: {error}"), alert)
        }
        ClientAuthError::NoProof => {
            let error = "tls: invalid signature by the client certificate";
            return Rejection::new(error, "error decrypting message");
        }
    };
    Rejection::new(error, if is_specific { alert } else { "bad certificate" })
}

/// Applies `--peer-cert-allowed-cn` and the `--*-cert-allowed-hostname` flags.
///
/// # Errors
/// The certificate has none of the allowed names.
pub fn check_allowed(info: &TlsInfo, client: &Certificate) -> Result<(), Rejection> {
    let allows = |names: &str, matches: &dyn Fn(&str) -> bool| {
        names.is_empty() || names.split(',').any(matches)
    };
    let is_allowed = allows(&info.allowed_cn, &|name| name == client.common_name)
        && allows(&info.allowed_hostname, &|name| client.verify_host(name).is_ok());
    if is_allowed {
        Ok(())
    } else {
        Err(Rejection::new("client certificate authentication failed", "bad certificate"))
    }
}

/// The certificates that the HTTP gateway presents, if they are not the listener's own.
pub(crate) fn gateway_certificates(info: &TlsInfo) -> Option<Vec<Certificate>> {
    let blocks = pki::pem::parse_blocks(info.gateway_cert.as_ref()?);
    Some(blocks.iter().filter_map(|block| Certificate::parse(&block.bytes).ok()).collect())
}

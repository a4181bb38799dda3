//! rustls's errors in the words of Go's `crypto/tls` and `crypto/x509`.

use std::io;

use rustls::{AlertDescription, CertificateError, Error, PeerIncompatible};

/// The message that a Go program would print for a failed handshake, read or write. A certificate
/// that does not verify gives the bare `x509:` message, whose prefix depends on the Go version.
pub fn go_error(error: &io::Error) -> String {
    let Some(error) = error.get_ref().and_then(|inner| inner.downcast_ref::<Error>()) else {
        return match error.kind() {
            io::ErrorKind::UnexpectedEof => "EOF".into(),
            _ => crate::os::go_error(error),
        };
    };
    match error {
        Error::AlertReceived(alert) => format!("remote error: tls: {}", alert_text(*alert)),
        Error::InvalidCertificate(error) => describe_certificate_error(error),
        Error::InvalidMessage(_) => "tls: first record does not look like a TLS handshake".into(),
        Error::NoCertificatesPresented => "tls: client didn't provide a certificate".into(),
        Error::PeerIncompatible(PeerIncompatible::NoCipherSuitesInCommon) => {
            "tls: no cipher suite supported by both client and server".into()
        }
        Error::PeerIncompatible(
            PeerIncompatible::Tls12NotOffered
            | PeerIncompatible::Tls12NotOfferedOrEnabled
            | PeerIncompatible::SupportedVersionsExtensionRequired,
        ) => "tls: client offered only unsupported versions".into(),
        Error::DecryptError => "local error: tls: bad record MAC".into(),
        other => format!("tls: {other}"),
    }
}

fn describe_certificate_error(error: &CertificateError) -> String {
    let time = |time: &rustls::pki_types::UnixTime| {
        let text = golang::time::format_iso8601_ms(time.as_secs().saturating_mul(1_000_000));
        text.replace(".000Z", "Z")
    };
    let expired = |now, relation: &str, limit| {
        pki::Error::Expired(format!("current time {} is {relation} {}", time(now), time(limit)))
    };
    match error {
        CertificateError::UnknownIssuer | CertificateError::BadSignature => {
            pki::Error::UnknownAuthority(None).to_string()
        }
        CertificateError::ExpiredContext { time, not_after } => {
            expired(time, "after", not_after).to_string()
        }
        CertificateError::NotValidYetContext { time, not_before } => {
            expired(time, "before", not_before).to_string()
        }
        CertificateError::InvalidPurpose | CertificateError::InvalidPurposeContext { .. } => {
            pki::Error::IncompatibleUsage.to_string()
        }
        CertificateError::NotValidForName => "client certificate authentication failed".into(),
        CertificateError::Other(other) if other.0.is::<pki::Error>() => other.0.to_string(),
        other => format!("x509: {other}"),
    }
}

fn alert_text(alert: AlertDescription) -> String {
    let text = match alert {
        AlertDescription::BadCertificate => "bad certificate",
        AlertDescription::CertificateExpired => "expired certificate",
        AlertDescription::CertificateRequired => "certificate required",
        AlertDescription::CertificateRevoked => "revoked certificate",
        AlertDescription::CertificateUnknown => "unknown certificate",
        AlertDescription::DecryptError => "error decrypting message",
        AlertDescription::HandshakeFailure => "handshake failure",
        AlertDescription::InternalError => "internal error",
        AlertDescription::NoApplicationProtocol => "no application protocol",
        AlertDescription::ProtocolVersion => "protocol version not supported",
        AlertDescription::UnknownCA => "unknown certificate authority",
        AlertDescription::UnsupportedCertificate => "unsupported certificate",
        other => return format!("alert({})", u8::from(other)),
    };
    text.into()
}

//! rustls's errors in the words of Go's `crypto/tls` and `crypto/x509`.

use std::cell::Cell;
use std::io;

use rustls::{AlertDescription, CertificateError, Error, PeerIncompatible};

tokio::task_local! {
    /// Why the current handshake rejected a certificate. rustls derives the alert from its error,
    /// and those of its errors that give Go's alerts have no room for a text.
    static REJECTION: Cell<Option<pki::Error>>;
}

/// Runs a handshake and returns Go's message if it fails. A certificate that does not verify gives
/// the bare `x509:` message, whose prefix depends on the Go version.
pub(super) async fn run_handshake<T>(
    handshake: impl Future<Output = io::Result<T>>,
) -> Result<T, String> {
    let describe =
        |error| REJECTION.with(Cell::take).map_or_else(|| go_error(&error), |it| it.to_string());
    REJECTION.scope(Cell::new(None), async { handshake.await.map_err(describe) }).await
}

/// Records the reason for [`run_handshake`], and returns an error for which rustls sends Go's alert.
pub(super) fn reject_certificate(reason: pki::Error, usage: pki::ExtKeyUsage) -> Error {
    let error = match (&reason, usage) {
        (pki::Error::UnknownAuthority(_), pki::ExtKeyUsage::ClientAuth) => {
            CertificateError::UnknownIssuer
        }
        (pki::Error::Expired(_), pki::ExtKeyUsage::ClientAuth) => CertificateError::Expired,
        // The alert `bad certificate`.
        _ => CertificateError::BadEncoding,
    };
    let _ = REJECTION.try_with(|slot| slot.set(Some(reason)));
    error.into()
}

/// The message that a Go program would print for a failed handshake, read or write.
pub fn go_error(error: &io::Error) -> String {
    let Some(error) = error.get_ref().and_then(|inner| inner.downcast_ref::<Error>()) else {
        return match error.kind() {
            io::ErrorKind::UnexpectedEof => "EOF".into(),
            _ => crate::os::go_error(error),
        };
    };
    match error {
        Error::AlertReceived(alert) => format!("remote error: tls: {}", alert_text(*alert)),
        Error::InvalidCertificate(CertificateError::NotValidForName) => {
            "client certificate authentication failed".into()
        }
        Error::InvalidCertificate(_) => {
            "tls: invalid signature by the certificate, or a kind of key that is not in this lab"
                .into()
        }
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

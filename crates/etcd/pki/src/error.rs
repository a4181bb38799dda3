//! Errors from loading files and verifying certificates, with Go's messages.

use std::fmt;

/// A loading or verification error. The messages are those of `crypto/tls` and `crypto/x509`,
/// except for [`Error::Unsupported`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Error {
    /// A certificate file without any PEM block.
    NoCertificateData,
    /// A certificate file with a key in it.
    KeyForCertificate,
    /// A certificate file with other blocks only; their labels.
    NoCertificateBlock(Vec<String>),
    /// A key file without any PEM block.
    NoKeyData,
    /// A key file with a certificate in it.
    CertificateForKey,
    /// A key file with other blocks only; their labels.
    NoKeyBlock(Vec<String>),
    /// A private key block that does not parse.
    BadKey,
    KeyTypeMismatch,
    KeyMismatch,
    /// A certificate that does not parse; which part of it.
    Malformed(&'static str),
    /// The named feature is supported by real tools but not by the lab.
    Unsupported(&'static str),
    /// Expired or not yet valid; holds Go's comparison of the two times.
    Expired(String),
    /// No chain to a trusted CA. The hint describes a candidate with a matching subject: why it was
    /// rejected, and its name.
    UnknownAuthority(Option<(Box<Error>, String)>),
    /// The certificate is not valid for the host; holds the whole message.
    HostName(String),
    IncompatibleUsage,
    NotAuthorizedToSign,
    TooManyIntermediates,
    UnhandledCriticalExtension,
    /// A parent that may not sign certificates.
    ParentCannotSign,
    BadSignature,
    /// A bad signature by an RSA key.
    BadRsaSignature,
    /// The signature algorithm does not match the key type; holds Go's names for both.
    AlgorithmMismatch(&'static str, &'static str),
    /// The limit on signature checks was reached.
    TooManySignatures,
}

impl std::error::Error for Error {}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::NoCertificateBlock(labels) => {
                f.write_str(
                    "tls: failed to find \"CERTIFICATE\" PEM block in certificate input after \
                     skipping PEM blocks of the following types: ",
                )?;
                write_go_list(f, labels)
            }
            Error::NoKeyBlock(labels) => {
                f.write_str(
                    "tls: failed to find PEM block with type ending in \"PRIVATE KEY\" in key \
                     input after skipping PEM blocks of the following types: ",
                )?;
                write_go_list(f, labels)
            }
            Error::Malformed(part) => write!(f, "x509: malformed {part}"),
            Error::Unsupported(feature) => {
                write!(f, "not in this lab: {feature}; it knows RSA and ECDSA P-256")
            }
            Error::Expired(detail) => {
                write!(f, "x509: certificate has expired or is not yet valid: {detail}")
            }
            Error::UnknownAuthority(hint) => {
                f.write_str("x509: certificate signed by unknown authority")?;
                let Some((why, name)) = hint else { return Ok(()) };
                write!(
                    f,
                    " (possibly because of {:?} while trying to verify candidate authority \
                     certificate {name:?})",
                    why.to_string()
                )
            }
            Error::HostName(text) => f.write_str(text),
            Error::AlgorithmMismatch(algorithm, key) => write!(
                f,
                "x509: signature algorithm specifies an {algorithm} public key, but have public key of \
                 type {key}"
            ),
            plain => f.write_str(plain.text()),
        }
    }
}

impl Error {
    /// The messages that have no parameters.
    fn text(&self) -> &'static str {
        match self {
            Error::NoCertificateData => "tls: failed to find any PEM data in certificate input",
            Error::KeyForCertificate => {
                "tls: failed to find certificate PEM data in certificate input, but did find a \
                 private key; PEM inputs may have been switched"
            }
            Error::NoKeyData => "tls: failed to find any PEM data in key input",
            Error::CertificateForKey => {
                "tls: found a certificate rather than a key in the PEM for the private key"
            }
            Error::BadKey => "tls: failed to parse private key",
            Error::KeyTypeMismatch => "tls: private key type does not match public key type",
            Error::KeyMismatch => "tls: private key does not match public key",
            Error::IncompatibleUsage => "x509: certificate specifies an incompatible key usage",
            Error::NotAuthorizedToSign => {
                "x509: certificate is not authorized to sign other certificates"
            }
            Error::TooManyIntermediates => {
                "x509: too many intermediates for path length constraint"
            }
            Error::UnhandledCriticalExtension => "x509: unhandled critical extension",
            Error::ParentCannotSign => {
                "x509: invalid signature: parent certificate cannot sign this kind of certificate"
            }
            Error::BadSignature => "x509: ECDSA verification failure",
            Error::BadRsaSignature => "crypto/rsa: verification error",
            Error::TooManySignatures => {
                "x509: signature check attempts limit reached while verifying certificate chain"
            }
            _ => "",
        }
    }
}

/// A list as Go's `%v` prints it.
fn write_go_list(f: &mut fmt::Formatter<'_>, items: &[String]) -> fmt::Result {
    write!(f, "[{}]", items.join(" "))
}

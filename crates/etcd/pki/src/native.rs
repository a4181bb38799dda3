//! Verification for real connections, whose certificates come from any tool.
//!
//! The chain is built as in the simulation, but the caller checks the signatures, and name
//! and policy constraints are enforced. No wasm module calls this code.

use crate::der::{self, InvalidDer, Reader};
use crate::extension::{AlternativeName, Content, Extension};
use crate::verify::{Checks, verify_with};
use crate::{Certificate, Error, VerifyOptions, name_constraints, policies};

/// Go parses them, but etcd does not act on them.
const CRL_DISTRIBUTION_POINTS: &[u8] = &[0x55, 0x1d, 31];

/// The encoded parts of a certificate. An algorithm is the contents of its AlgorithmIdentifier.
#[derive(Clone, Copy, Debug)]
pub struct RawParts<'a> {
    pub tbs: &'a [u8],
    pub signature_algorithm: &'a [u8],
    /// The whole SubjectPublicKeyInfo.
    pub key_info: &'a [u8],
    pub key_algorithm: &'a [u8],
    pub key: &'a [u8],
}

impl RawParts<'_> {
    /// Splits a certificate in DER, of any version.
    pub fn parse(certificate: &[u8]) -> Result<RawParts<'_>, Error> {
        split(certificate).map_err(|InvalidDer| Error::Malformed("certificate"))
    }
}

fn split(certificate: &[u8]) -> Result<RawParts<'_>, InvalidDer> {
    let tbs = Reader::new(certificate).read_nested(der::SEQUENCE)?.read_element(der::SEQUENCE)?;
    let mut fields = Reader::new(tbs.contents);
    fields.read_optional(der::context_tag(0))?;
    fields.read_element(der::INTEGER)?;
    let signature_algorithm = fields.read_contents(der::SEQUENCE)?;
    // The issuer, the validity and the subject.
    for _ in 0..3 {
        fields.read_element(der::SEQUENCE)?;
    }
    let key_info = fields.read_element(der::SEQUENCE)?;
    let mut key = Reader::new(key_info.contents);
    Ok(RawParts {
        tbs: tbs.raw,
        signature_algorithm,
        key_info: key_info.raw,
        key_algorithm: key.read_contents(der::SEQUENCE)?,
        key: key.read_bit_string()?,
    })
}

/// Parses a certificate for [`verify`], which handles more critical extensions than the simulation.
pub fn parse_certificate(der: &[u8]) -> Result<Certificate, Error> {
    let is_handled = |extension: &Extension| match extension.content() {
        Some(Content::Other) => {
            extension.oid == CRL_DISTRIBUTION_POINTS
                || policies::OIDS.contains(&&extension.oid[..])
                || name_constraints::is_handled(extension)
        }
        Some(Content::NetscapeCertType(_) | Content::NetscapeComment(_)) | None => false,
        Some(Content::AlternativeNames(names)) => {
            names.iter().any(|name| !matches!(name, AlternativeName::Other(_)))
        }
        // Go does not even parse a certificate in which these are critical.
        Some(Content::SubjectKeyId(_) | Content::AuthorityKeyId(_)) => false,
        Some(_) => true,
    };
    let mut certificate = Certificate::parse(der)?;
    certificate.has_unhandled_critical =
        certificate.extensions.iter().any(|it| it.is_critical && !is_handled(it));
    Ok(certificate)
}

/// Like [`crate::verify()`]. `check_signature` gets a certificate and a candidate for its issuer.
pub fn verify(
    chain: &[Certificate],
    options: &VerifyOptions<'_>,
    check_signature: &dyn Fn(&Certificate, &Certificate) -> Result<(), Error>,
) -> Result<(), Error> {
    let constraints = |chain: &[&Certificate]| {
        policies::check(chain)?;
        (1..chain.len()).try_for_each(|at| name_constraints::check(chain[at], &chain[..at]))
    };
    verify_with(chain, options, &Checks { signature: check_signature, constraints })
}

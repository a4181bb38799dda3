//! Hash functions and signature algorithms.

use sha2::{Digest as _, Sha256, Sha384, Sha512};

use crate::der::{self, InvalidDer, Reader};

/// The hash function applied to a message before signing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Digest {
    Sha256,
    Sha384,
    Sha512,
}

impl Digest {
    pub const ALL: [Digest; 3] = [Digest::Sha256, Digest::Sha384, Digest::Sha512];

    pub fn compute(self, message: &[u8]) -> Vec<u8> {
        match self {
            Digest::Sha256 => Sha256::digest(message).to_vec(),
            Digest::Sha384 => Sha384::digest(message).to_vec(),
            Digest::Sha512 => Sha512::digest(message).to_vec(),
        }
    }

    pub(crate) fn oid(self) -> &'static [u8] {
        match self {
            Digest::Sha256 => &[0x60, 0x86, 0x48, 1, 0x65, 3, 4, 2, 1],
            Digest::Sha384 => &[0x60, 0x86, 0x48, 1, 0x65, 3, 4, 2, 2],
            Digest::Sha512 => &[0x60, 0x86, 0x48, 1, 0x65, 3, 4, 2, 3],
        }
    }

    /// `SHA256`.
    pub fn name(self) -> &'static str {
        match self {
            Digest::Sha256 => "SHA256",
            Digest::Sha384 => "SHA384",
            Digest::Sha512 => "SHA512",
        }
    }
}

/// How a signature was made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SignatureAlgorithm {
    pub is_rsa: bool,
    pub digest: Digest,
}

const ECDSA: [(&[u8], Digest); 3] = [
    (&[0x2a, 0x86, 0x48, 0xce, 0x3d, 4, 3, 2], Digest::Sha256),
    (&[0x2a, 0x86, 0x48, 0xce, 0x3d, 4, 3, 3], Digest::Sha384),
    (&[0x2a, 0x86, 0x48, 0xce, 0x3d, 4, 3, 4], Digest::Sha512),
];
const RSA: [(&[u8], Digest); 3] = [
    (&[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 1, 11], Digest::Sha256),
    (&[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 1, 12], Digest::Sha384),
    (&[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 1, 13], Digest::Sha512),
];

impl SignatureAlgorithm {
    /// From the contents of an AlgorithmIdentifier; None for one that the lab does not know.
    pub(crate) fn parse(identifier: &[u8]) -> Result<Option<SignatureAlgorithm>, InvalidDer> {
        let oid = Reader::new(identifier).read_contents(der::OID)?;
        let of = |is_rsa, table: [(&[u8], Digest); 3]| {
            let found = table.into_iter().find(|(known, _)| *known == oid);
            found.map(|(_, digest)| SignatureAlgorithm { is_rsa, digest })
        };
        Ok(of(false, ECDSA).or(of(true, RSA)))
    }

    /// AlgorithmIdentifier.
    pub(crate) fn to_der(self) -> Vec<u8> {
        let table = if self.is_rsa { RSA } else { ECDSA };
        let oid = table.into_iter().find(|(_, digest)| *digest == self.digest).map(|(oid, _)| oid);
        let mut parts = vec![der::write(der::OID, oid.unwrap_or_default())];
        if self.is_rsa {
            parts.push(der::write(der::NULL, &[]));
        }
        der::write_constructed(der::SEQUENCE, &parts)
    }
}

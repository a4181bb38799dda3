//! Certificate signing requests (PKCS #10): a public key, a subject and the requested extensions.

use crate::der::{self, InvalidDer, Reader};
use crate::digest::{Digest, SignatureAlgorithm};
use crate::extension::{self, Extension};
use crate::name::Name;
use crate::{Error, PrivateKey, PublicKey};

const EXTENSION_REQUEST: &[u8] = &[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 9, 14];

/// A parsed request whose signature has not been verified.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    pub der: Vec<u8>,
    tbs: Vec<u8>,
    /// In DER.
    pub subject: Vec<u8>,
    pub public_key: PublicKey,
    pub extensions: Vec<Extension>,
    /// None for one that the lab does not know.
    pub algorithm: Option<SignatureAlgorithm>,
    pub signature: Vec<u8>,
}

impl Request {
    /// Reads one. The error is [`Error::Malformed`].
    pub fn parse(der: &[u8]) -> Result<Request, Error> {
        parse(der).map_err(|InvalidDer| Error::Malformed("certificate request"))
    }

    pub fn subject_name(&self) -> Name {
        Name::parse(&self.subject).unwrap_or_default()
    }

    /// Verifies the request's self-signature.
    pub fn check_signature(&self) -> Result<(), Error> {
        let algorithm = self.algorithm.ok_or(Error::Unsupported("signatures of this kind"))?;
        self.public_key.verify(algorithm, &self.tbs, &self.signature)
    }
}

fn parse(bytes: &[u8]) -> Result<Request, InvalidDer> {
    let mut reader = Reader::new(bytes);
    let mut outer = reader.read_nested(der::SEQUENCE)?;
    reader.expect_end()?;
    let tbs = outer.read_element(der::SEQUENCE)?;
    let algorithm = outer.read_contents(der::SEQUENCE)?;
    let signature = outer.read_bit_string()?.to_vec();
    outer.expect_end()?;
    let mut body = Reader::new(tbs.contents);
    body.read_u32()?;
    let subject = body.read_element(der::SEQUENCE)?.raw.to_vec();
    Name::parse(&subject)?;
    let public_key = PublicKey::parse(body.read_element(der::SEQUENCE)?.contents)?;
    let mut extensions = Vec::new();
    if let Some(mut attributes) = body.read_optional(der::context_tag(0))? {
        while !attributes.is_empty() {
            let mut attribute = attributes.read_nested(der::SEQUENCE)?;
            if attribute.read_contents(der::OID)? == EXTENSION_REQUEST {
                let mut values = attribute.read_nested(der::SET)?;
                extensions = extension::read_all(values.read_nested(der::SEQUENCE)?)?;
            }
        }
    }
    let der = bytes.to_vec();
    let tbs = tbs.raw.to_vec();
    let algorithm = SignatureAlgorithm::parse(algorithm)?;
    Ok(Request { der, tbs, subject, public_key, extensions, algorithm, signature })
}

/// Creates a signed request. `subject` is in DER.
pub fn create_request(
    subject: &[u8],
    key: &PrivateKey,
    extensions: &[Extension],
    digest: Digest,
) -> Vec<u8> {
    let attributes = match extensions {
        [] => Vec::new(),
        some => {
            let values = der::write(der::SET, &extension::write_all(some));
            der::write_constructed(
                der::SEQUENCE,
                &[der::write(der::OID, EXTENSION_REQUEST), values],
            )
        }
    };
    let parts = [
        der::write_unsigned(&[]),
        subject.to_vec(),
        key.public_key().to_der(),
        der::write(der::context_tag(0), &attributes),
    ];
    let signed = der::write_constructed(der::SEQUENCE, &parts);
    let algorithm = key.algorithm(digest);
    let signature = der::write_bits(&key.sign(digest, &signed));
    der::write_constructed(der::SEQUENCE, &[signed, algorithm.to_der(), signature])
}

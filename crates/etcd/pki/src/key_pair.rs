//! Certificate and key files, loaded as Go's `tls.X509KeyPair` and etcd's `tlsutil` load them.

use crate::{Certificate, Error, PrivateKey, pem};

/// A certificate with its key, and the certificates that came with it.
#[derive(Clone, Debug)]
pub struct KeyPair {
    /// The leaf first, then its issuers. Never empty.
    pub chain: Vec<Certificate>,
    pub(crate) key: PrivateKey,
}

impl KeyPair {
    /// Reads both files (PEM), and checks that they belong together.
    pub fn parse(cert_file: &[u8], key_file: &[u8]) -> Result<KeyPair, Error> {
        let chain = parse_certificates(cert_file)?;
        let key = PrivateKey::parse(&find_key_block(key_file)?);
        let key = key?;
        match (&chain[0].public_key, key.public_key()) {
            (own, public) if *own == public => Ok(KeyPair { chain, key }),
            (own, public) if own.type_name() != public.type_name() => Err(Error::KeyTypeMismatch),
            _ => Err(Error::KeyMismatch),
        }
    }
}

/// Parses a certificate file. Only the first certificate must parse: Go parses the others during
/// verification, where the chain ends at a malformed one.
fn parse_certificates(file: &[u8]) -> Result<Vec<Certificate>, Error> {
    let (found, skipped): (Vec<_>, Vec<_>) =
        pem::parse_blocks(file).into_iter().partition(|block| block.label == "CERTIFICATE");
    let Some((first, others)) = found.split_first() else {
        let labels: Vec<String> = skipped.into_iter().map(|block| block.label).collect();
        return Err(match &labels[..] {
            [] => Error::NoCertificateData,
            [label] if label.ends_with("PRIVATE KEY") => Error::KeyForCertificate,
            _ => Error::NoCertificateBlock(labels),
        });
    };
    let mut chain = vec![Certificate::parse(&first.bytes)?];
    chain.extend(others.iter().map_while(|block| Certificate::parse(&block.bytes).ok()));
    Ok(chain)
}

/// The first block labelled as a private key.
pub(crate) fn find_key_block(file: &[u8]) -> Result<Vec<u8>, Error> {
    let mut skipped = Vec::new();
    for block in pem::parse_blocks(file) {
        if block.label == "PRIVATE KEY" || block.label.ends_with(" PRIVATE KEY") {
            return Ok(block.bytes);
        }
        skipped.push(block.label);
    }
    Err(match &skipped[..] {
        [] => Error::NoKeyData,
        [label] if label == "CERTIFICATE" => Error::CertificateForKey,
        _ => Error::NoKeyBlock(skipped),
    })
}

/// Parses a CA file. A file without PEM blocks is an empty pool, which trusts nothing; a block that
/// is not a certificate is an error.
pub fn parse_cert_pool(file: &[u8]) -> Result<Vec<Certificate>, Error> {
    pem::parse_blocks(file).iter().map(|block| Certificate::parse(&block.bytes)).collect()
}

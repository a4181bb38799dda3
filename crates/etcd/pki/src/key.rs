//! Keys: RSA, and ECDSA on P-256. Signatures are deterministic (RFC 6979).

use p256::ecdsa::signature::hazmat::{PrehashSigner, PrehashVerifier};
use p256::ecdsa::{Signature, SigningKey, VerifyingKey};
use sha2::{Digest as _, Sha256};

use crate::der::{self, InvalidDer, Reader};
use crate::digest::{Digest, SignatureAlgorithm};
use crate::memo::Memo;
use crate::rsa::{RsaPrivateKey, RsaPublicKey};
use crate::{Error, pem};

const EC_PUBLIC_KEY: &[u8] = &[0x2a, 0x86, 0x48, 0xce, 0x3d, 2, 1];
const PRIME256V1: &[u8] = &[0x2a, 0x86, 0x48, 0xce, 0x3d, 3, 1, 7];
const RSA_ENCRYPTION: &[u8] = &[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 1, 1];
const OTHER: &str = "keys of this kind";

/// By public key, digest and signature.
static IS_VALID: Memo<bool> = Memo::new();
/// By scalar.
static SIGNING_KEYS: Memo<Option<SigningKey>> = Memo::new();

/// Derives the public key too.
fn signing_key(scalar: &[u8]) -> Option<SigningKey> {
    SIGNING_KEYS.get_or_compute(&[scalar], || SigningKey::from_slice(scalar).ok())
}

/// A certificate's key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PublicKey {
    /// A point of P-256, uncompressed (SEC1).
    P256([u8; 65]),
    Rsa(RsaPublicKey),
    /// One that the lab cannot check signatures with.
    Other {
        /// ECDSA on another curve.
        is_ec: bool,
        /// The algorithm, the curve and the key in DER.
        der: Vec<u8>,
    },
}

impl PublicKey {
    /// Reads a SubjectPublicKeyInfo, the contents of a `PUBLIC KEY` block.
    pub fn from_der(bytes: &[u8]) -> Option<PublicKey> {
        PublicKey::parse(Reader::new(bytes).read_contents(der::SEQUENCE).ok()?).ok()
    }

    /// The contents of a SubjectPublicKeyInfo.
    pub(crate) fn parse(info: &[u8]) -> Result<PublicKey, InvalidDer> {
        let mut reader = Reader::new(info);
        let mut algorithm = reader.read_nested(der::SEQUENCE)?;
        let key = reader.read_bit_string()?;
        reader.expect_end()?;
        let kind = algorithm.read_contents(der::OID)?;
        let is_ec = kind == EC_PUBLIC_KEY;
        if is_ec && algorithm.read_contents(der::OID)? == PRIME256V1 {
            let point = VerifyingKey::from_sec1_bytes(key).map_err(|_| InvalidDer)?;
            return Ok(PublicKey::from_p256(&point));
        }
        if kind == RSA_ENCRYPTION
            && let Ok(key) = RsaPublicKey::parse(key)
        {
            return Ok(PublicKey::Rsa(key));
        }
        Ok(PublicKey::Other { is_ec, der: info.to_vec() })
    }

    fn from_p256(key: &VerifyingKey) -> PublicKey {
        let mut bytes = [0; 65];
        bytes.copy_from_slice(key.to_sec1_point(false).as_bytes());
        PublicKey::P256(bytes)
    }

    /// SubjectPublicKeyInfo.
    pub fn to_der(&self) -> Vec<u8> {
        match self {
            PublicKey::P256(_) => der::write_constructed(
                der::SEQUENCE,
                &[ec_algorithm(), der::write_bits(&self.raw_bytes())],
            ),
            PublicKey::Rsa(_) => der::write_constructed(
                der::SEQUENCE,
                &[rsa_algorithm(), der::write_bits(&self.raw_bytes())],
            ),
            PublicKey::Other { der, .. } => der::write(der::SEQUENCE, der),
        }
    }

    /// The raw key bits, from which the key ID is hashed.
    pub fn raw_bytes(&self) -> Vec<u8> {
        match self {
            PublicKey::P256(point) => point.to_vec(),
            PublicKey::Rsa(key) => key.to_der(),
            PublicKey::Other { der, .. } => der.clone(),
        }
    }

    /// As Go names its type.
    pub(crate) fn type_name(&self) -> &'static str {
        match self {
            PublicKey::P256(_) | PublicKey::Other { is_ec: true, .. } => "*ecdsa.PublicKey",
            PublicKey::Rsa(_) => "*rsa.PublicKey",
            PublicKey::Other { .. } => "ed25519.PublicKey",
        }
    }

    /// Verifies a signature over `message`.
    pub(crate) fn verify(
        &self,
        algorithm: SignatureAlgorithm,
        message: &[u8],
        signature: &[u8],
    ) -> Result<(), Error> {
        match self {
            PublicKey::Rsa(key) if algorithm.is_rsa => {
                let is_own = key.verify(algorithm.digest, message, signature);
                if is_own { Ok(()) } else { Err(Error::BadRsaSignature) }
            }
            PublicKey::P256(point) if !algorithm.is_rsa => {
                let digest = algorithm.digest.compute(message);
                let is_valid = IS_VALID.get_or_compute(&[point, &digest, signature], || {
                    let parsed = VerifyingKey::from_sec1_bytes(point)
                        .ok()
                        .zip(read_signature(signature).ok());
                    parsed.is_some_and(|(key, signature)| {
                        key.verify_prehash(&digest, &signature).is_ok()
                    })
                });
                if is_valid { Ok(()) } else { Err(Error::BadSignature) }
            }
            PublicKey::Other { .. } => Err(Error::Unsupported("signatures by other keys")),
            key => Err(Error::AlgorithmMismatch(
                if algorithm.is_rsa { "RSA" } else { "ECDSA" },
                key.type_name(),
            )),
        }
    }

    /// Verifies a signature that [`PrivateKey::sign`] made with SHA-256.
    pub(crate) fn verify_sha256(&self, message: &[u8], signature: &[u8]) -> Result<(), Error> {
        let is_rsa = matches!(self, PublicKey::Rsa(_));
        self.verify(SignatureAlgorithm { is_rsa, digest: Digest::Sha256 }, message, signature)
    }
}

/// A key that signs.
#[derive(Clone)]
pub struct PrivateKey(Secret);

#[derive(Clone)]
enum Secret {
    P256(SigningKey),
    Rsa(Box<RsaPrivateKey>),
}

impl std::fmt::Debug for PrivateKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("PrivateKey")
    }
}

impl PrivateKey {
    /// Derives a P-256 key from a seed. It is only as secret as the seed.
    pub fn from_seed(seed: &[u8]) -> PrivateKey {
        let mut scalar = Sha256::digest(seed);
        loop {
            // Only about one hash in 2^32 is not a valid scalar.
            match signing_key(&scalar) {
                Some(key) => return PrivateKey(Secret::P256(key)),
                None => scalar = Sha256::digest(scalar),
            }
        }
    }

    /// Derives an RSA key from a seed. Also returns the number of candidates tried for each prime.
    pub fn rsa_from_seed(bits: usize, seed: &[u8]) -> (PrivateKey, [u32; 2]) {
        let (key, tried) = RsaPrivateKey::generate(bits, seed);
        (PrivateKey(Secret::Rsa(Box::new(key))), tried)
    }

    /// Parses the first private key block of a PEM file.
    pub fn parse_pem(file: &[u8]) -> Result<PrivateKey, Error> {
        PrivateKey::parse(&crate::key_pair::find_key_block(file)?)
    }

    /// Parses a DER key in PKCS #1, SEC1 or PKCS #8, regardless of its PEM label.
    pub(crate) fn parse(bytes: &[u8]) -> Result<PrivateKey, Error> {
        if let Ok(inner) = parse_pkcs8(bytes) {
            return inner.map_err(Error::Unsupported)?.map_err(|InvalidDer| Error::BadKey);
        }
        parse_sec1(bytes)
            .or_else(|InvalidDer| parse_pkcs1(bytes))
            .map_err(|InvalidDer| Error::BadKey)
    }

    pub fn public_key(&self) -> PublicKey {
        match &self.0 {
            Secret::P256(key) => PublicKey::from_p256(key.verifying_key()),
            Secret::Rsa(key) => PublicKey::Rsa(key.public.clone()),
        }
    }

    /// How its signatures are made.
    pub fn algorithm(&self, digest: Digest) -> SignatureAlgorithm {
        SignatureAlgorithm { is_rsa: matches!(self.0, Secret::Rsa(_)), digest }
    }

    /// A signature over the message: with ECDSA two integers in DER.
    pub(crate) fn sign(&self, digest: Digest, message: &[u8]) -> Vec<u8> {
        let key = match &self.0 {
            Secret::P256(key) => key,
            Secret::Rsa(key) => return key.sign(digest, message),
        };
        let digest = digest.compute(message);
        let signature: Signature =
            key.sign_prehash(&digest).expect("a digest of 32 bytes and more can always be signed");
        let (r, s) = signature.split_bytes();
        let signature = der::write_constructed(
            der::SEQUENCE,
            &[der::write_unsigned(&r), der::write_unsigned(&s)],
        );

        let point = key.verifying_key().to_sec1_point(false);
        IS_VALID.get_or_compute(&[point.as_bytes(), &digest, &signature], || true);
        signature
    }

    /// `EC PRIVATE KEY` or `RSA PRIVATE KEY`, as Go and older tools write them.
    pub fn to_pem(&self) -> String {
        match &self.0 {
            Secret::P256(key) => pem::encode("EC PRIVATE KEY", &write_sec1(key, true)),
            Secret::Rsa(key) => pem::encode("RSA PRIVATE KEY", &key.to_der()),
        }
    }

    /// `PRIVATE KEY`: PKCS #8.
    pub fn to_pkcs8_pem(&self) -> String {
        let (algorithm, key) = match &self.0 {
            Secret::P256(key) => (ec_algorithm(), write_sec1(key, false)),
            Secret::Rsa(key) => (rsa_algorithm(), key.to_der()),
        };
        let parts = [der::write_unsigned(&[]), algorithm, der::write(der::OCTET_STRING, &key)];
        pem::encode("PRIVATE KEY", &der::write_constructed(der::SEQUENCE, &parts))
    }

    /// An RSA key's secret exponent, its primes, the exponents modulo each, and the coefficient.
    pub fn rsa_components(&self) -> Vec<Vec<u8>> {
        match &self.0 {
            Secret::P256(_) => Vec::new(),
            Secret::Rsa(key) => key.private_components().collect(),
        }
    }

    /// The private scalar of an EC key.
    pub fn scalar(&self) -> Option<Vec<u8>> {
        match &self.0 {
            Secret::P256(key) => Some(key.to_bytes().to_vec()),
            Secret::Rsa(_) => None,
        }
    }
}

/// Encodes an ECPrivateKey. PKCS #8 omits the curve here and names it in the wrapper.
fn write_sec1(key: &SigningKey, with_curve: bool) -> Vec<u8> {
    let point = key.verifying_key().to_sec1_point(false);
    let mut parts = vec![der::write_unsigned(&[1]), der::write(der::OCTET_STRING, &key.to_bytes())];
    if with_curve {
        parts.push(der::write(der::context_tag(0), &der::write(der::OID, PRIME256V1)));
    }
    parts.push(der::write(der::context_tag(1), &der::write_bits(point.as_bytes())));
    der::write_constructed(der::SEQUENCE, &parts)
}

fn ec_algorithm() -> Vec<u8> {
    let oids = [der::write(der::OID, EC_PUBLIC_KEY), der::write(der::OID, PRIME256V1)];
    der::write_constructed(der::SEQUENCE, &oids)
}

fn rsa_algorithm() -> Vec<u8> {
    let parts = [der::write(der::OID, RSA_ENCRYPTION), der::write(der::NULL, &[])];
    der::write_constructed(der::SEQUENCE, &parts)
}

/// The contents of PKCS #8: a parsed key, or the name of the unsupported feature.
type Pkcs8Contents = Result<Result<PrivateKey, InvalidDer>, &'static str>;

fn parse_pkcs8(bytes: &[u8]) -> Result<Pkcs8Contents, InvalidDer> {
    let mut reader = Reader::new(bytes).read_nested(der::SEQUENCE)?;
    reader.read_u32()?;
    let mut algorithm = reader.read_nested(der::SEQUENCE)?;
    let key = reader.read_contents(der::OCTET_STRING)?;
    Ok(match algorithm.read_contents(der::OID)? {
        EC_PUBLIC_KEY if algorithm.read_contents(der::OID)? == PRIME256V1 => Ok(parse_sec1(key)),
        RSA_ENCRYPTION => Ok(parse_pkcs1(key)),
        _ => Err(OTHER),
    })
}

fn parse_pkcs1(bytes: &[u8]) -> Result<PrivateKey, InvalidDer> {
    Ok(PrivateKey(Secret::Rsa(Box::new(RsaPrivateKey::parse(bytes)?))))
}

/// Parses an ECPrivateKey. The curve is optional, since PKCS #8 names it in the wrapper.
fn parse_sec1(bytes: &[u8]) -> Result<PrivateKey, InvalidDer> {
    let mut reader = Reader::new(bytes).read_nested(der::SEQUENCE)?;
    if reader.read_u32()? != 1 {
        return Err(InvalidDer);
    }
    let scalar = reader.read_contents(der::OCTET_STRING)?;
    if let Some(mut curve) = reader.read_optional(der::context_tag(0))?
        && curve.read_contents(der::OID)? != PRIME256V1
    {
        return Err(InvalidDer);
    }
    signing_key(scalar).map(|key| PrivateKey(Secret::P256(key))).ok_or(InvalidDer)
}

fn read_signature(bytes: &[u8]) -> Result<Signature, InvalidDer> {
    let mut outer = Reader::new(bytes);
    let mut pair = outer.read_nested(der::SEQUENCE)?;
    outer.expect_end()?;
    let mut scalars = [0; 64];
    for half in scalars.chunks_mut(32) {
        let digits = der::parse_unsigned(pair.read_contents(der::INTEGER)?)?;
        let start = half.len().checked_sub(digits.len()).ok_or(InvalidDer)?;
        half[start..].copy_from_slice(digits);
    }
    pair.expect_end()?;
    Signature::from_slice(&scalars).map_err(|_| InvalidDer)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_and_signatures_are_determined_by_the_seed() {
        let key = PrivateKey::from_seed(b"a");
        let signature = key.sign(Digest::Sha256, b"message");
        assert_eq!(signature, PrivateKey::from_seed(b"a").sign(Digest::Sha256, b"message"));
        assert_eq!(key.public_key().verify_sha256(b"message", &signature), Ok(()));
        // The memo has answered that, so the curve is asked too.
        let Secret::P256(own) = &key.0 else { unreachable!() };
        let read = read_signature(&signature).unwrap();
        assert!(own.verifying_key().verify_prehash(&Sha256::digest(b"message"), &read).is_ok());
        let wrong = Err(Error::BadSignature);
        assert_eq!(key.public_key().verify_sha256(b"massage", &signature), wrong);
        let other = PrivateKey::from_seed(b"b").public_key();
        assert_eq!(other.verify_sha256(b"message", &signature), wrong);
        assert_eq!(key.public_key().verify_sha256(b"message", &[0x30, 0]), wrong);
    }

    #[test]
    fn a_signature_is_the_one_of_rfc_6979() {
        // A.2.5 of the RFC: P-256 with SHA-256, message "sample".
        let hex = |text: &str| -> Vec<u8> {
            let digits = text.as_bytes().chunks(2);
            let pair = |pair: &[u8]| u8::from_str_radix(std::str::from_utf8(pair).unwrap(), 16);
            digits.map(|digits| pair(digits).unwrap()).collect()
        };
        let scalar = hex("C9AFA9D845BA75166B5C215767B1D6934E50C3DB36E89B127B8A622B120F6721");
        let key = PrivateKey(Secret::P256(SigningKey::from_slice(&scalar).unwrap()));
        let r = hex("EFD48B2AACB6A8FD1140DD9CD45E81D69D2C877B56AAF991C34D0EA84EAF3716");
        let s = hex("F7CB1C942D657C41D436C7A1B6E29F65F3E900DBB9AFF4064DC4AB2F843ACDA8");
        let parts = [der::write_unsigned(&r), der::write_unsigned(&s)];
        assert_eq!(
            key.sign(Digest::Sha256, b"sample"),
            der::write_constructed(der::SEQUENCE, &parts)
        );
    }
}

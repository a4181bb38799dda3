//! The signing methods of JSON Web Tokens, with ring. Crate `pki` only parses files here: its own
//! arithmetic is not constant-time.
//!
//! Left out, as ring does not have them: ES512, and private RSA keys outside 2,048 to 4,096 bits.

use ring::hmac;
use ring::rand::SystemRandom;
use ring::signature::{
    self as sig, EcdsaKeyPair, EcdsaSigningAlgorithm, Ed25519KeyPair, KeyPair as _, RsaEncoding,
    RsaKeyPair, UnparsedPublicKey, VerificationAlgorithm,
};

const MISSING_KEY: &str = "auth: missing key data";
const KEY_MISMATCH: &str = "auth: public and private keys don't match";
const VERIFY_ONLY: &str = "auth: token signing attempted with verify-only key";
const NOT_PEM: &str = "invalid key: Key must be a PEM encoded PKCS1 or PKCS8 key";

/// A value of `sign-method`.
#[derive(Clone, Copy)]
pub(super) enum Method {
    Hmac(hmac::Algorithm),
    Asymmetric(Family, &'static dyn VerificationAlgorithm),
}

#[derive(Clone, Copy)]
pub(super) enum Family {
    Rsa(&'static dyn RsaEncoding),
    Ecdsa(&'static EcdsaSigningAlgorithm),
    Ed25519,
}

impl Method {
    pub(super) fn from_name(name: &str) -> Option<Method> {
        use Family::{Ecdsa, Ed25519, Rsa};
        use Method::{Asymmetric, Hmac};
        Some(match name {
            "HS256" => Hmac(hmac::HMAC_SHA256),
            "HS384" => Hmac(hmac::HMAC_SHA384),
            "HS512" => Hmac(hmac::HMAC_SHA512),
            "RS256" => Asymmetric(Rsa(&sig::RSA_PKCS1_SHA256), &sig::RSA_PKCS1_2048_8192_SHA256),
            "RS384" => Asymmetric(Rsa(&sig::RSA_PKCS1_SHA384), &sig::RSA_PKCS1_2048_8192_SHA384),
            "RS512" => Asymmetric(Rsa(&sig::RSA_PKCS1_SHA512), &sig::RSA_PKCS1_2048_8192_SHA512),
            "PS256" => Asymmetric(Rsa(&sig::RSA_PSS_SHA256), &sig::RSA_PSS_2048_8192_SHA256),
            "PS384" => Asymmetric(Rsa(&sig::RSA_PSS_SHA384), &sig::RSA_PSS_2048_8192_SHA384),
            "PS512" => Asymmetric(Rsa(&sig::RSA_PSS_SHA512), &sig::RSA_PSS_2048_8192_SHA512),
            "ES256" => Asymmetric(
                Ecdsa(&sig::ECDSA_P256_SHA256_FIXED_SIGNING),
                &sig::ECDSA_P256_SHA256_FIXED,
            ),
            "ES384" => Asymmetric(
                Ecdsa(&sig::ECDSA_P384_SHA384_FIXED_SIGNING),
                &sig::ECDSA_P384_SHA384_FIXED,
            ),
            "EdDSA" => Asymmetric(Ed25519, &sig::ED25519),
            _ => return None,
        })
    }
}

pub(super) enum Key {
    Shared(hmac::Key),
    /// Without a private key, tokens can only be verified.
    Pair(Option<Box<PrivateKey>>, UnparsedPublicKey<Vec<u8>>),
}

pub(super) enum PrivateKey {
    Rsa(RsaKeyPair, &'static dyn RsaEncoding),
    Ecdsa(EcdsaKeyPair),
    Ed25519(Ed25519KeyPair),
}

impl Key {
    /// Takes the contents of the two key files, each empty if it is not given.
    pub(super) fn new(method: Method, private: &[u8], public: &[u8]) -> Result<Key, String> {
        let (family, verification) = match method {
            Method::Hmac(_) if private.is_empty() => return Err(MISSING_KEY.into()),
            Method::Hmac(algorithm) => return Ok(Key::Shared(hmac::Key::new(algorithm, private))),
            Method::Asymmetric(family, verification) => (family, verification),
        };
        let private =
            first_pem_block(private)?.map(|der| family.parse_private_key(&der)).transpose()?;
        let public =
            first_pem_block(public)?.map(|der| family.parse_public_key(&der)).transpose()?;
        let public = match (private.as_ref().map(PrivateKey::public_key), public) {
            (Some(derived), Some(public)) if derived != public => return Err(KEY_MISMATCH.into()),
            (derived, public) => derived.or(public).ok_or(MISSING_KEY)?,
        };
        Ok(Key::Pair(private.map(Box::new), UnparsedPublicKey::new(verification, public)))
    }

    pub(super) fn sign(&self, message: &[u8]) -> Result<Vec<u8>, &'static str> {
        match self {
            Key::Shared(key) => Ok(hmac::sign(key, message).as_ref().into()),
            Key::Pair(Some(key), _) => key.sign(message).ok_or("key is invalid"),
            Key::Pair(None, _) => Err(VERIFY_ONLY),
        }
    }

    pub(super) fn verify(&self, message: &[u8], signature: &[u8]) -> bool {
        match self {
            Key::Shared(key) => hmac::verify(key, message, signature).is_ok(),
            Key::Pair(_, key) => key.verify(message, signature).is_ok(),
        }
    }
}

impl PrivateKey {
    fn public_key(&self) -> Vec<u8> {
        match self {
            PrivateKey::Rsa(key, _) => key.public_key().as_ref().into(),
            PrivateKey::Ecdsa(key) => key.public_key().as_ref().into(),
            PrivateKey::Ed25519(key) => key.public_key().as_ref().into(),
        }
    }

    fn sign(&self, message: &[u8]) -> Option<Vec<u8>> {
        let random = SystemRandom::new();
        match self {
            PrivateKey::Rsa(key, padding) => {
                let mut signature = vec![0; key.public().modulus_len()];
                key.sign(*padding, &random, message, &mut signature).ok().map(|()| signature)
            }
            PrivateKey::Ecdsa(key) => Some(key.sign(&random, message).ok()?.as_ref().into()),
            PrivateKey::Ed25519(key) => Some(key.sign(message).as_ref().into()),
        }
    }
}

impl Family {
    fn invalid_key_error(self, which: &str) -> String {
        let name = match self {
            Family::Rsa(_) => "RSA",
            Family::Ecdsa(_) => "ECDSA",
            Family::Ed25519 => "Ed25519",
        };
        format!("key is not a valid {name} {which} key")
    }

    /// Reads PKCS #8, or the family's own format: PKCS #1 or SEC 1.
    fn parse_private_key(self, der: &[u8]) -> Result<PrivateKey, String> {
        let key = match self {
            Family::Rsa(padding) => {
                let key = RsaKeyPair::from_pkcs8(der).or_else(|_| RsaKeyPair::from_der(der));
                key.ok().map(|key| PrivateKey::Rsa(key, padding))
            }
            Family::Ecdsa(curve) => EcdsaKeyPair::from_pkcs8(curve, der, &SystemRandom::new())
                .ok()
                .or_else(|| parse_sec1_key(curve, der))
                .map(PrivateKey::Ecdsa),
            Family::Ed25519 => {
                Ed25519KeyPair::from_pkcs8_maybe_unchecked(der).ok().map(PrivateKey::Ed25519)
            }
        };
        key.ok_or_else(|| self.invalid_key_error("private"))
    }

    /// Reads a SubjectPublicKeyInfo, a certificate or PKCS #1, and returns the key as ring takes it.
    fn parse_public_key(self, der: &[u8]) -> Result<Vec<u8>, String> {
        use pki::PublicKey::{Other, P256, Rsa};
        const INTEGER: u8 = 0x02;
        // etcd's JWT library takes no certificate for EdDSA.
        let certified =
            pki::Certificate::parse(der).ok().filter(|_| !matches!(self, Family::Ed25519));
        let key = pki::PublicKey::from_der(der).or(certified.map(|it| it.public_key));
        let bits = match (self, key) {
            (Family::Rsa(_), Some(key @ Rsa(_)))
            | (Family::Ecdsa(_), Some(key @ (P256(_) | Other { is_ec: true, .. })))
            | (Family::Ed25519, Some(key @ Other { is_ec: false, .. })) => {
                last_bit_string(&key.to_der())
            }
            (Family::Rsa(_), None) => {
                matches!(parse_der_sequence(der)[..], [(INTEGER, _), (INTEGER, _)])
                    .then(|| der.to_vec())
            }
            _ => None,
        };
        bits.ok_or_else(|| self.invalid_key_error("public"))
    }
}

/// The contents of a file's first PEM block; `None` for an empty file.
fn first_pem_block(file: &[u8]) -> Result<Option<Vec<u8>>, &'static str> {
    match pki::pem::parse_blocks(file).into_iter().next() {
        None if !file.is_empty() => Err(NOT_PEM),
        block => Ok(block.map(|block| block.bytes)),
    }
}

/// `ECPrivateKey` of RFC 5915: a version, the scalar, the curve and the point.
fn parse_sec1_key(curve: &'static EcdsaSigningAlgorithm, der: &[u8]) -> Option<EcdsaKeyPair> {
    let [_, (_, scalar), .., (_, point)] = parse_der_sequence(der)[..] else { return None };
    let (_, point, _) = parse_der_element(point)?;
    let point = point.get(1..)?;
    let random = SystemRandom::new();
    EcdsaKeyPair::from_private_key_and_public_key(curve, scalar, point, &random).ok()
}

/// The BIT STRING at the end of a SEQUENCE, without its count of unused bits.
fn last_bit_string(der: &[u8]) -> Option<Vec<u8>> {
    Some(parse_der_sequence(der).last()?.1.get(1..)?.into())
}

/// The tags and contents of the elements in a DER SEQUENCE.
fn parse_der_sequence(der: &[u8]) -> Vec<(u8, &[u8])> {
    let mut rest = parse_der_element(der).unwrap_or_default().1;
    let mut fields = Vec::new();
    while let Some((tag, contents, after)) = parse_der_element(rest) {
        fields.push((tag, contents));
        rest = after;
    }
    fields
}

/// The tag and contents of the first DER element, and the bytes after it.
fn parse_der_element(der: &[u8]) -> Option<(u8, &[u8], &[u8])> {
    let (tag, length, rest) = match der {
        [tag, length @ 0..=0x7f, rest @ ..] | [tag, 0x81, length, rest @ ..] => {
            (tag, usize::from(*length), rest)
        }
        [tag, 0x82, high, low, rest @ ..] => (tag, u16::from_be_bytes([*high, *low]).into(), rest),
        _ => return None,
    };
    let (contents, rest) = rest.split_at_checked(length)?;
    Some((*tag, contents, rest))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(method: &str, private: &str, public: &str) -> Result<Key, String> {
        Key::new(Method::from_name(method).expect("known"), private.as_bytes(), public.as_bytes())
    }

    fn public_pem(key: &pki::PrivateKey) -> String {
        pki::pem::encode("PUBLIC KEY", &key.public_key().to_der())
    }

    #[test]
    fn the_public_key_alone_verifies_but_does_not_sign() {
        let (rsa, _) = pki::PrivateKey::rsa_from_seed(2048, b"a");
        let ec = pki::PrivateKey::from_seed(b"a");
        for (method, pair) in [("RS256", &rsa), ("PS512", &rsa), ("ES256", &ec)] {
            let verifier = key(method, "", &public_pem(pair)).unwrap();
            assert_eq!(verifier.sign(b"text"), Err(VERIFY_ONLY));
            for private in [pair.to_pem(), pair.to_pkcs8_pem()] {
                let signer = key(method, &private, &public_pem(pair)).unwrap();
                let signature = signer.sign(b"text").unwrap();
                assert!(verifier.verify(b"text", &signature), "{method}");
                assert!(!verifier.verify(b"other", &signature), "{method}");
            }
        }
    }

    #[test]
    fn unsuitable_keys_are_rejected() {
        let one = pki::PrivateKey::from_seed(b"a");
        let other = pki::PrivateKey::from_seed(b"b");
        let private = one.to_pem();
        let public = public_pem(&other);
        for (result, expected) in [
            (key("ES256", &private, &public), KEY_MISMATCH),
            (key("ES256", "text", ""), NOT_PEM),
            (key("ES384", &private, ""), "key is not a valid ECDSA private key"),
            (key("RS256", "", &public), "key is not a valid RSA public key"),
            (key("EdDSA", &private, ""), "key is not a valid Ed25519 private key"),
        ] {
            assert_eq!(result.err().as_deref(), Some(expected));
        }
    }
}

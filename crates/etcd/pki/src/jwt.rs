//! Signed JSON Web Tokens (RFC 7519, 7515).
//!
//! Supports `RS256` and `ES256`, as Kubernetes issues them. Left out: encrypted tokens and
//! symmetric keys.

use p256::ecdsa::Signature;
use sha2::{Digest as _, Sha256};

use crate::key::{PrivateKey, PublicKey};
use crate::{Digest, der};

fn encode_base64_url(bytes: &[u8]) -> String {
    golang::base64::RAW_URL.encode(bytes)
}

fn algorithm_name(key: &PublicKey) -> &'static str {
    if matches!(key, PublicKey::Rsa(_)) { "RS256" } else { "ES256" }
}

/// A token with these claims, which are JSON.
pub fn sign(key: &PrivateKey, claims: &str) -> String {
    let public = key.public_key();
    let id = encode_base64_url(&Sha256::digest(public.to_der()));
    let head = format!("{{\"alg\":\"{}\",\"kid\":\"{id}\"}}", algorithm_name(&public));
    let text =
        format!("{}.{}", encode_base64_url(head.as_bytes()), encode_base64_url(claims.as_bytes()));
    let signature = key.sign(Digest::Sha256, text.as_bytes());
    let signature = match public {
        PublicKey::Rsa(_) => signature,
        _ => Signature::from_der(&signature).map_or(signature, |it| it.to_bytes().to_vec()),
    };
    format!("{text}.{}", encode_base64_url(&signature))
}

/// The claims of a token that this key's owner has signed.
pub fn verified_claims(key: &PublicKey, token: &str) -> Option<Vec<u8>> {
    let (text, signature) = token.rsplit_once('.')?;
    let (_, claims) = text.split_once('.')?;
    let signature = golang::base64::RAW_URL.decode(signature)?;
    let signature = match key {
        PublicKey::Rsa(_) => signature,
        _ => {
            let (r, s) = signature.split_at_checked(32)?;
            der::write_constructed(der::SEQUENCE, &[der::write_unsigned(r), der::write_unsigned(s)])
        }
    };
    key.verify_sha256(text.as_bytes(), &signature).ok()?;
    golang::base64::RAW_URL.decode(claims)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_verifies_only_with_its_signing_key() {
        let own = PrivateKey::from_seed(b"a");
        let other = PrivateKey::from_seed(b"b");
        let token = sign(&own, "{\"sub\":\"x\"}");
        assert_eq!(
            verified_claims(&own.public_key(), &token).as_deref(),
            Some(&b"{\"sub\":\"x\"}"[..])
        );
        assert_eq!(verified_claims(&other.public_key(), &token), None);
        let changed = token.replacen('.', ".e", 1);
        assert_eq!(verified_claims(&own.public_key(), &changed), None);
        for torn in ["", ".", "a.b", "a.b.c"] {
            assert_eq!(verified_claims(&own.public_key(), torn), None, "{torn}");
        }
    }
}

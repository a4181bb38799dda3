//! The detached JWS with which a joining node verifies `cluster-info`
//! (`cluster-bootstrap/token/jws`): HS256, keyed with a bootstrap token's secret.

use golang::base64::RAW_URL;
use hmac::{Hmac, KeyInit, Mac};
use serde_json::json;
use sha2::Sha256;

/// Signs `text` with a bootstrap token.
pub fn sign(text: &str, id: &str, secret: &str) -> String {
    let head = json!({ "alg": "HS256", "kid": id }).to_string();
    let head = RAW_URL.encode(head.as_bytes());
    let signed = format!("{head}.{}", RAW_URL.encode(text.as_bytes()));
    let signature = hmac_sha256(secret.as_bytes(), signed.as_bytes());
    format!("{head}..{}", RAW_URL.encode(&signature))
}

/// HMAC with SHA-256 (RFC 2104).
fn hmac_sha256(key: &[u8], text: &[u8]) -> Vec<u8> {
    let mac = Hmac::<Sha256>::new_from_slice(key).expect("HMAC accepts a key of any length");
    mac.chain_update(text).finalize().into_bytes().to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The expected signatures are upstream's.
    #[test]
    fn signatures_are_the_real_ones() {
        let text = "Hello from the other side. I must have called a thousand times.";
        let head = "eyJhbGciOiJIUzI1NiIsImtpZCI6Impvc2h1YSJ9";
        for (text, secret, signature) in [
            (text, "my voice is my passcode", "VShe2taLd-YTrmWuRkcL_8QTNDHYxQIEBsAYYiIj1_8"),
            ("", "my voice is my passcode", "7Ui1ALizW4jXphVUB7xUqC9vLYLL9RZeOFfVLoB7Tgk"),
            (text, "", "UfkqvDGiIFxrMnFseDj9LYJOLNrvjW8aHhF71mvvAs8"),
        ] {
            assert_eq!(sign(text, "joshua", secret), format!("{head}..{signature}"));
        }
    }

    /// RFC 4231, 4.7.
    #[test]
    fn a_long_hmac_key_is_hashed_first() {
        let text = b"Test Using Larger Than Block-Size Key - Hash Key First";
        let start = [0x60, 0xe4, 0x31, 0x59, 0x1e, 0xe0, 0xb6, 0x7f];
        assert_eq!(hmac_sha256(&[0xaa; 131], text)[..8], start);
    }
}

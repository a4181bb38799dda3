//! Shares certificates between control plane nodes (`phases/copycerts`) through the `kubeadm-certs`
//! Secret, encrypted with a key that is not stored in the cluster.
//!
//! The Secret is owned by a token that expires after two hours, and is deleted with it.

use aes_gcm::aead::Aead;
use aes_gcm::{Aes256Gcm, KeyInit};
use apimachinery::{ResourceExt, Value};
use golang::base64::{decode_padded, encode_padded};
use pki::{PrivateKey, pem};
use serde_json::json;

use crate::api::Client;
use crate::config::{Config, EXTERNAL_FILES, random_token};
use crate::context::Context;
use crate::failure::{Outcome, WrapErr};
use crate::objects;

const SECRET: &str = "kubeadm-certs";
/// Paths in the certificate directory. A missing file becomes an empty entry in the Secret.
const FILES: [&str; 8] = [
    "ca.crt",
    "ca.key",
    "etcd/ca.crt",
    "etcd/ca.key",
    "front-proxy-ca.crt",
    "front-proxy-ca.key",
    "sa.key",
    "sa.pub",
];
const KEY_BYTES: usize = 32;
const NONCE_BYTES: usize = 12;

/// A new certificate key, in hex.
pub(crate) fn new_key(context: &Context) -> String {
    context.random_bytes(KEY_BYTES).iter().map(|byte| format!("{byte:02x}")).collect()
}

/// The bytes of a key. The error is Go's (`encoding/hex`).
fn decode_key(key: &str) -> Result<Vec<u8>, String> {
    if let Some(wrong) = key.chars().find(|digit| !digit.is_ascii_hexdigit()) {
        return Err(format!("encoding/hex: invalid byte: U+{:04X} '{wrong}'", u32::from(wrong)));
    }
    if key.len() % 2 == 1 {
        return Err("encoding/hex: odd length hex string".into());
    }
    let pair = |at: usize| u8::from_str_radix(&key[at..at + 2], 16).unwrap_or_default();
    Ok((0..key.len()).step_by(2).map(pair).collect())
}

/// Why a certificate key is invalid, if it is.
pub(crate) fn key_error(key: &str) -> Option<String> {
    match decode_key(key) {
        Err(why) => Some(format!("certificate key decoding error: {why}")),
        Ok(bytes) if bytes.len() != KEY_BYTES => Some(format!(
            "invalid certificate key size {}, the key must be an AES key of size {KEY_BYTES}",
            bytes.len()
        )),
        Ok(_) => None,
    }
}

fn new_cipher(key: &str) -> Outcome<Aes256Gcm> {
    let key = decode_key(key).wrap_err("error decoding certificate key")?;
    let size = key.len();
    Ok(Aes256Gcm::new_from_slice(&key)
        .map_err(|_| format!("crypto/aes: invalid key size {size}"))?)
}

/// Encrypts a file. The nonce comes first, then the ciphertext.
fn encrypt(cipher: &Aes256Gcm, nonce: &[u8], file: &[u8]) -> Vec<u8> {
    let nonce: [u8; NONCE_BYTES] = nonce.try_into().expect("the nonce has this length");
    let sealed = cipher.encrypt(&nonce.into(), file).expect("no file is too large");
    [&nonce[..], &sealed].concat()
}

/// The error is Go's.
fn decrypt(cipher: &Aes256Gcm, sealed: &[u8]) -> Result<Vec<u8>, &'static str> {
    let (nonce, data) =
        sealed.split_first_chunk::<NONCE_BYTES>().ok_or("size of data is less than the nonce")?;
    let opened = cipher.decrypt(&(*nonce).into(), data);
    opened.map_err(|_| "cipher: message authentication failed")
}

/// The shared files: each one's key in the Secret, and its path.
fn shared_files(config: &Config) -> Vec<(String, String)> {
    let own =
        FILES.iter().filter(|it| config.external_etcd().is_none() || !it.starts_with("etcd/"));
    let own =
        own.map(|file| (file.replace('/', "-"), format!("{}/{file}", config.certificates_dir())));
    let entries = ["external-etcd-ca.crt", "external-etcd.crt", "external-etcd.key"];
    let external = entries.into_iter().zip(EXTERNAL_FILES).filter_map(|(entry, field)| {
        Some((entry.into(), config.external_etcd()?[field].as_str()?.into()))
    });
    own.chain(external).collect()
}

/// Uploads this machine's certificates to the Secret.
pub(crate) async fn upload(
    context: &Context,
    config: &Config,
    admin: &Client,
    key: &str,
) -> Outcome {
    let text = format!(
        "[upload-certs] Storing the certificates in Secret \"{SECRET}\" in the \"kube-system\" \
         Namespace"
    );
    context.print_line(text).await?;
    let cipher = new_cipher(key)?;
    let token = json!({
        "token": random_token(context),
        "description": "Proxy for managing TTL for the kubeadm-certs secret",
        "ttl": "2h0m0s",
    });
    let token = objects::token_secret(&token, context.now_s());
    admin.create_or_update(&token).await.wrap_err("error creating token")?;
    let name = token.name();
    let owner = admin.get_object("Secret", "kube-system", name).await;
    let owner = owner.wrap_err("error to get token reference")?;
    let mut data = json!({});
    for (entry, path) in shared_files(config) {
        let sealed = if context.exists(&path) {
            encrypt(&cipher, &context.random_bytes(NONCE_BYTES), &context.read_file(&path)?)
        } else {
            Vec::new()
        };
        data[entry] = encode_padded(&sealed).into();
    }
    let secret = json!({
        "apiVersion": "v1",
        "data": data,
        "kind": "Secret",
        "metadata": {
            "name": SECRET,
            "namespace": "kube-system",
            "ownerReferences": [{
                "apiVersion": "v1",
                "blockOwnerDeletion": true,
                "controller": true,
                "kind": "Secret",
                "name": name,
                "uid": owner["metadata"]["uid"],
            }],
        },
    });
    admin.create_or_update(&secret).await?;
    for object in objects::rbac_objects("kubeadm:kubeadm-certs") {
        admin.create_or_update(&object).await?;
    }
    Ok(())
}

/// Copies the shared certificates that exist into another directory.
pub(crate) fn copy_to_dir(context: &Context, from: &str, to: &str) -> Outcome {
    for file in FILES {
        let path = format!("{from}/{file}");
        if context.exists(&path) {
            context.write_file(&format!("{to}/{file}"), context.read_file(&path)?, 0o600)?;
        }
    }
    Ok(())
}

/// Downloads the certificates from the Secret into the certificate directory.
pub(crate) async fn download(
    context: &Context,
    config: &Config,
    client: &Client,
    key: &str,
) -> Outcome {
    let text = format!(
        "[download-certs] Downloading the certificates in Secret \"{SECRET}\" in the \
         \"kube-system\" Namespace"
    );
    context.print_line(text).await?;
    let cipher = new_cipher(key)?;
    let secret = client.get_object("Secret", "kube-system", SECRET).await.map_err(|status| {
        let gone = format!(
            "Secret \"{SECRET}\" was not found in the \"kube-system\" Namespace. This Secret might \
             have expired. Please, run `kubeadm init phase upload-certs --upload-certs` on a \
             control plane to generate a new one"
        );
        if status.reason == "NotFound" { gone } else { status.message }
    });
    let secret: Value = secret.wrap_err("error downloading the secret")?;
    let mut files = Vec::new();
    for (entry, path) in shared_files(config) {
        let Some(sealed) = secret["data"][&entry].as_str().and_then(decode_padded) else {
            return Err(format!(
                "the Secret does not include the required certificate or key - name: {entry}, \
                 path: {path}"
            )
            .into());
        };
        if !sealed.is_empty() {
            let opened = decrypt(&cipher, &sealed);
            files.push((path, opened.wrap_err("error decoding secret data with provided key")?));
        }
    }
    let folder = config.certificates_dir();
    context
        .print_line(format!("[download-certs] Saving the certificates to the folder: \"{folder}\""))
        .await?;
    for (path, bytes) in files {
        let mode = match PrivateKey::parse_pem(&bytes) {
            Ok(_) => 0o600,
            Err(_) if !pem::parse_blocks(&bytes).is_empty() => 0o644,
            Err(_) => return Err("unknown data found in Secret entry".into()),
        };
        context.write_file(&path, bytes, mode)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: &str = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";

    /// Encrypted with another library, in the format that real kubeadm reads.
    const ENCRYPTED: &str = "BwcHBwcHBwcHBwcHbkrFOR17vpKv/nL05aN3Shh9ffMRMWDnX+gPPyQ=";

    #[test]
    fn ciphertext_from_another_library_is_decrypted() {
        let sealed = decode_padded(ENCRYPTED).unwrap();
        assert_eq!(decrypt(&new_cipher(KEY).unwrap(), &sealed), Ok(b"a certificate".to_vec()));
        assert_eq!(encrypt(&new_cipher(KEY).unwrap(), &[7; NONCE_BYTES], b"a certificate"), sealed);
        let other = new_cipher(&KEY.replace("00", "01")).unwrap();
        assert_eq!(decrypt(&other, &sealed), Err("cipher: message authentication failed"));
        assert_eq!(decrypt(&other, b"x"), Err("size of data is less than the nonce"));
    }

    #[test]
    fn keys_have_32_bytes() {
        assert_eq!(key_error(KEY), None);
        for (key, why) in [
            ("xyz", "certificate key decoding error: encoding/hex: invalid byte: U+0078 'x'"),
            ("abc", "certificate key decoding error: encoding/hex: odd length hex string"),
            ("0011", "invalid certificate key size 2, the key must be an AES key of size 32"),
        ] {
            assert_eq!(key_error(key).as_deref(), Some(why));
        }
    }
}

//! Certificates and keys as files (`util/pkiutil`).

use pki::{Certificate, PrivateKey, PublicKey, pem};

use crate::context::Context;
use crate::failure::{Outcome, WrapErr};

/// A CA certificate with its key.
pub(crate) struct Authority {
    pub(crate) certificate: Certificate,
    pub(crate) key: PrivateKey,
}

pub(crate) fn encode_certificate(certificate: &[u8]) -> String {
    pem::encode("CERTIFICATE", certificate)
}

/// The first certificate of a file's contents.
pub(crate) fn first_certificate(bytes: &[u8]) -> Result<Certificate, String> {
    let blocks = pem::parse_blocks(bytes);
    let block = blocks.iter().find(|block| block.label == "CERTIFICATE");
    let block = block.ok_or("data does not contain any valid RSA or ECDSA certificates")?;
    Certificate::parse(&block.bytes).map_err(|error| error.to_string())
}

pub(crate) fn load_certificate(context: &Context, dir: &str, file: &str) -> Outcome<Certificate> {
    let path = format!("{dir}/{file}.crt");
    let read = context.read_file(&path).and_then(|bytes| {
        first_certificate(&bytes).map_err(|why| format!("error reading {path}: {why}"))
    });
    read.wrap_err(&format!("couldn't load the certificate file {path}"))
}

pub(crate) fn load_key(context: &Context, dir: &str, file: &str) -> Outcome<PrivateKey> {
    let path = format!("{dir}/{file}.key");
    load_key_file(context, &path).wrap_err(&format!("couldn't load the private key file {path}"))
}

fn load_key_file(context: &Context, path: &str) -> Outcome<PrivateKey> {
    let bytes = context.read_file(path)?;
    PrivateKey::parse_pem(&bytes).map_err(|error| match error {
        pki::Error::Unsupported(_) => error.into(),
        _ => {
            let why = "data does not contain a valid RSA or ECDSA private key";
            format!("error reading private key file {path}: {why}").into()
        }
    })
}

/// An authority's certificate and key.
pub(crate) fn load_pair(context: &Context, dir: &str, file: &str) -> Outcome<Authority> {
    let certificate =
        load_certificate(context, dir, file).wrap_err("failed to load certificate")?;
    let key = load_key(context, dir, file).wrap_err("failed to load key")?;
    Ok(Authority { certificate, key })
}

/// Loads a CA for signing, with the error messages of the phases that use it.
pub(crate) fn load_authority(context: &Context, dir: &str, file: &str) -> Outcome<Authority> {
    let exists = ["crt", "key"].iter().any(|end| context.exists(&format!("{dir}/{file}.{end}")));
    if !exists {
        return Err(format!("couldn't load {file} certificate authority from {dir}").into());
    }
    let error_prefix = format!("failure loading {file} certificate authority");
    let authority = load_pair(context, dir, file).wrap_err(&error_prefix)?;
    if authority.certificate.can_sign() {
        Ok(authority)
    } else {
        Err(format!("{file} certificate is not a certificate authority").into())
    }
}

/// Writes a certificate, in DER, and its key.
pub(crate) fn write_pair(
    context: &Context,
    dir: &str,
    file: &str,
    certificate: &[u8],
    key: &PrivateKey,
) -> Outcome {
    context.write_file(&format!("{dir}/{file}.key"), key.to_pem(), 0o600)?;
    context.write_file(&format!("{dir}/{file}.crt"), encode_certificate(certificate), 0o644)
}

pub(crate) fn encode_public_key(key: &PublicKey) -> String {
    pem::encode("PUBLIC KEY", &key.to_der())
}

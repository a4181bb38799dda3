//! Makes certificates, as etcd does for `--auto-tls` and as an operator's tools do.

use sha2::{Digest as _, Sha256};

use crate::certificate::Certificate;
use crate::der;
use crate::digest::Digest;
use crate::extension::{
    self, AlternativeName, CERT_SIGN, CLIENT_AUTH, CRL_SIGN, Content, DIGITAL_SIGNATURE, Extension,
    KEY_ENCIPHERMENT, SERVER_AUTH,
};
use crate::time::write_time;
use crate::{PrivateKey, PublicKey};

/// The purpose of a certificate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Usage {
    /// Signs others.
    Authority,
    Server,
    Client,
    /// Both, as members' certificates often are.
    ServerAndClient,
}

/// The subject and validity of a certificate.
#[derive(Clone, Debug)]
pub struct Subject<'a> {
    /// Empty for none.
    pub common_name: &'a str,
    /// Empty for none.
    pub organization: &'a str,
    /// Names for which a server may use it: DNS names and addresses.
    pub hosts: &'a [&'a str],
    pub usage: Usage,
    /// First and last second of validity, Unix time.
    pub not_before_s: i64,
    pub not_after_s: i64,
}

/// The signer of a certificate.
#[derive(Clone, Copy, Debug)]
pub enum Issuer<'a> {
    /// Self-signed.
    SelfSigned(&'a PrivateKey),
    Authority(&'a Certificate, &'a PrivateKey),
}

/// The contents of a certificate to be signed.
#[derive(Clone, Copy, Debug)]
pub struct Template<'a> {
    /// In DER.
    pub issuer: &'a [u8],
    /// In DER.
    pub subject: &'a [u8],
    pub not_before_s: i64,
    pub not_after_s: i64,
    pub public_key: &'a PublicKey,
    pub extensions: &'a [Extension],
}

impl Template<'_> {
    /// The encoded fields that follow the serial number.
    fn encode_after_serial(&self, key: &PrivateKey, digest: Digest) -> Vec<u8> {
        let validity = [write_time(self.not_before_s), write_time(self.not_after_s)];
        let extensions = match self.extensions {
            [] => Vec::new(),
            some => der::write(der::context_tag(3), &extension::write_all(some)),
        };
        [
            key.algorithm(digest).to_der(),
            self.issuer.to_vec(),
            der::write_constructed(der::SEQUENCE, &validity),
            self.subject.to_vec(),
            self.public_key.to_der(),
            extensions,
        ]
        .concat()
    }

    /// Signs the certificate and returns its DER. Without extensions it is X.509 v1.
    pub fn sign(&self, serial: &[u8], key: &PrivateKey, digest: Digest) -> Vec<u8> {
        let version = match self.extensions {
            [] => Vec::new(),
            _ => der::write(der::context_tag(0), &der::write_unsigned(&[2])),
        };
        let parts = [version, der::write_unsigned(serial), self.encode_after_serial(key, digest)];
        let signed = der::write_constructed(der::SEQUENCE, &parts);
        let signature = der::write_bits(&key.sign(digest, &signed));
        der::write_constructed(der::SEQUENCE, &[signed, key.algorithm(digest).to_der(), signature])
    }
}

/// Issues a certificate for `key`, in DER. The serial number is a hash of its contents.
pub fn issue(subject: &Subject<'_>, key: &PublicKey, issuer: Issuer<'_>) -> Vec<u8> {
    let name = distinguished_name(subject);
    let (signer, issuer_name, authority_id) = match issuer {
        Issuer::SelfSigned(key) => (key, &name[..], &[][..]),
        Issuer::Authority(certificate, key) => {
            (key, &certificate.subject[..], &certificate.subject_key_id[..])
        }
    };
    // Key IDs distinguish CAs with the same name. They are a truncated hash of the key.
    let key_id = &Sha256::digest(key.to_der())[..20];
    let template = Template {
        issuer: issuer_name,
        subject: &name,
        not_before_s: subject.not_before_s,
        not_after_s: subject.not_after_s,
        public_key: key,
        extensions: &extensions(subject, key_id, authority_id),
    };
    let digest = Digest::Sha256;
    let mut serial = Sha256::digest(template.encode_after_serial(signer, digest))[..16].to_vec();
    serial[0] = serial[0] & 0x7f | 0x40;
    template.sign(&serial, signer, digest)
}

fn distinguished_name(subject: &Subject<'_>) -> Vec<u8> {
    use crate::name::{Attribute, KINDS, Name, StringStyle};
    let parts = [("O", subject.organization), ("CN", subject.common_name)];
    let given = parts.into_iter().filter(|(_, text)| !text.is_empty());
    let attributes = given.filter_map(|(short, text)| {
        let kind = KINDS.into_iter().find(|kind| kind.short == short)?;
        Some(Attribute { kind, text: text.to_string(), is_joined: false })
    });
    Name(attributes.collect()).to_der(StringStyle::OpenSsl)
}

fn extensions(subject: &Subject<'_>, key_id: &[u8], authority_id: &[u8]) -> Vec<Extension> {
    let is_ca = subject.usage == Usage::Authority;
    let usage = if is_ca { CERT_SIGN | CRL_SIGN } else { DIGITAL_SIGNATURE | KEY_ENCIPHERMENT };
    let mut list = vec![
        Extension::new(true, &Content::KeyUsage(usage)),
        Extension::new(true, &Content::BasicConstraints { is_ca, path_len_max: None }),
        Extension::new(false, &Content::SubjectKeyId(key_id.to_vec())),
    ];
    if !authority_id.is_empty() {
        list.push(Extension::new(false, &Content::AuthorityKeyId(authority_id.to_vec())));
    }
    let purposes: &[&[u8]] = match subject.usage {
        Usage::Authority => &[],
        Usage::Server => &[SERVER_AUTH],
        Usage::Client => &[CLIENT_AUTH],
        Usage::ServerAndClient => &[SERVER_AUTH, CLIENT_AUTH],
    };
    if !purposes.is_empty() {
        let purposes = purposes.iter().map(|oid| oid.to_vec()).collect();
        list.push(Extension::new(false, &Content::ExtKeyUsage(purposes)));
    }
    if !subject.hosts.is_empty() {
        let names = subject.hosts.iter().map(|host| AlternativeName::from_host(host)).collect();
        list.push(Extension::new(false, &Content::AlternativeNames(names)));
    }
    list
}

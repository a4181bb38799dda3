//! Generates missing certificates: the `certs/*` phases of `kubeadm init`.

use apimachinery::ResourceExt;
use pki::extension::{
    AlternativeName, CERT_SIGN, Content, DIGITAL_SIGNATURE, Extension, KEY_ENCIPHERMENT,
};
use pki::name::{Attribute, KINDS, Name, StringStyle};
use pki::{Certificate, Digest, PrivateKey, Template};
use sha2::{Digest as _, Sha256};

use super::disk::{self, Authority};
use super::{AltNames, Spec, find_spec};
use crate::config::Config;
use crate::context::Context;
use crate::failure::{Failure, Outcome, WrapErr};

/// Certificates are backdated to allow for clock skew.
const BACKDATE_S: i64 = 300;

/// A certificate's subject, usages and SANs.
pub(crate) struct CertConfig<'w> {
    pub(crate) common_name: &'w str,
    pub(crate) organization: &'w str,
    pub(crate) usages: &'w [&'w [u8]],
    pub(crate) alt_names: &'w AltNames,
}

/// A new key of the kind that the configuration asks for.
pub(crate) fn new_key(context: &Context, config: &Config) -> Outcome<PrivateKey> {
    let algorithm = config.cluster["encryptionAlgorithm"].text();
    let seed = context.random_bytes(32);
    match algorithm.split_once('-') {
        Some(("ECDSA", "P256")) => Ok(PrivateKey::from_seed(&seed)),
        Some(("RSA", bits)) => {
            let bits = bits.parse().unwrap_or(2_048);
            Ok(PrivateKey::rsa_from_seed(bits, &seed).0)
        }
        _ => Err(Failure::unsupported(format!("encryptionAlgorithm {algorithm}"))),
    }
}

/// In seconds, from a field such as `certificateValidityPeriod`.
fn validity_s(config: &Config, field: &str) -> i64 {
    let text = config.cluster[field].text();
    golang::duration::parse_ns(text).unwrap_or(0) / 1_000_000_000
}

fn encode_subject(common_name: &str, organization: &str) -> Vec<u8> {
    let parts = [("O", organization), ("CN", common_name)];
    let attributes =
        parts.into_iter().filter(|(_, text)| !text.is_empty()).filter_map(|(short, text)| {
            let kind = KINDS.into_iter().find(|kind| kind.short == short)?;
            Some(Attribute { kind, text: text.into(), is_joined: false })
        });
    Name(attributes.collect()).to_der(StringStyle::Go)
}

/// The subject key id that Go derives by default.
fn key_id(key: &PrivateKey) -> Vec<u8> {
    Sha256::digest(key.public_key().raw_bytes())[..20].to_vec()
}

fn alt_names_extension(hosts: &AltNames) -> Option<Extension> {
    let names: Vec<AlternativeName> =
        hosts.all().iter().map(|host| AlternativeName::from_host(host)).collect();
    (!names.is_empty()).then(|| Extension::new(false, &Content::AlternativeNames(names)))
}

/// A positive number of 63 bits.
fn random_serial(context: &Context) -> Vec<u8> {
    let mut serial = context.random_bytes(8);
    serial[0] &= 0x7f;
    serial
}

/// An authority's certificate, signed by itself, in DER.
fn new_self_signed(context: &Context, config: &Config, name: &str, key: &PrivateKey) -> Vec<u8> {
    let names = AltNames { names: vec![name.into()], addresses: Vec::new() };
    let mut extensions = vec![
        Extension::new(true, &Content::KeyUsage(DIGITAL_SIGNATURE | KEY_ENCIPHERMENT | CERT_SIGN)),
        Extension::new(true, &Content::BasicConstraints { is_ca: true, path_len_max: None }),
        Extension::new(false, &Content::SubjectKeyId(key_id(key))),
    ];
    extensions.extend(alt_names_extension(&names));
    let subject = encode_subject(name, "");
    let template = Template {
        issuer: &subject,
        subject: &subject,
        not_before_s: context.now_s() - BACKDATE_S,
        not_after_s: context.now_s() + validity_s(config, "caCertificateValidityPeriod"),
        public_key: &key.public_key(),
        extensions: &extensions,
    };
    template.sign(&random_serial(context), key, Digest::Sha256)
}

/// A certificate of that key, signed by an authority, in DER.
pub(crate) fn new_signed(
    context: &Context,
    config: &Config,
    wanted: &CertConfig<'_>,
    key: &PrivateKey,
    authority: &Authority,
) -> Outcome<Vec<u8>> {
    if authority.key.public_key() != authority.certificate.public_key {
        let why = "x509: provided PrivateKey doesn't match parent's PublicKey";
        return Err(format!("unable to sign certificate: {why}").into());
    }
    let usages = wanted.usages.iter().map(|usage| usage.to_vec()).collect();
    let of_authority = authority.certificate.subject_key_id.clone();
    let mut extensions = vec![
        Extension::new(true, &Content::KeyUsage(DIGITAL_SIGNATURE | KEY_ENCIPHERMENT)),
        Extension::new(false, &Content::ExtKeyUsage(usages)),
        Extension::new(true, &Content::BasicConstraints { is_ca: false, path_len_max: None }),
        Extension::new(false, &Content::AuthorityKeyId(of_authority)),
    ];
    extensions.extend(alt_names_extension(wanted.alt_names));
    let template = Template {
        issuer: &authority.certificate.subject,
        subject: &encode_subject(wanted.common_name, wanted.organization),
        not_before_s: context.now_s() - BACKDATE_S,
        not_after_s: context.now_s() + validity_s(config, "certificateValidityPeriod"),
        public_key: &key.public_key(),
        extensions: &extensions,
    };
    Ok(template.sign(&random_serial(context), &authority.key, Digest::Sha256))
}

/// Generates one certificate unless it exists.
pub(crate) async fn ensure_certificate(
    context: &Context,
    config: &Config,
    spec: &'static Spec,
) -> Outcome {
    if !spec.is_managed(config) {
        let noun = if spec.is_authority() { "certificate authority" } else { "certificate" };
        let text = format!("[certs] External etcd mode: Skipping {} {noun} generation", spec.file);
        return Ok(context.print_line(text).await?);
    }
    match spec.authority {
        Some(name) => ensure_leaf(context, config, spec, self::find_spec(name)).await,
        None => new_authority(context, config, spec).await,
    }
}

async fn new_authority(context: &Context, config: &Config, spec: &Spec) -> Outcome {
    let dir = config.certificates_dir();
    let file = spec.file;
    if disk::load_certificate(context, &dir, file).is_ok() {
        let kind = match disk::load_key(context, &dir, file) {
            Ok(_) => "",
            Err(_) => "keyless ",
        };
        return Ok(context
            .print_line(format!("[certs] Using existing {file} {kind}certificate authority"))
            .await?);
    }
    let key = new_key(context, config)?;
    let certificate = new_self_signed(context, config, &spec.common_name(config), &key);
    context.print_line(format!("[certs] Generating \"{file}\" certificate and key")).await?;
    disk::write_pair(context, &dir, file, &certificate, &key)
}

async fn ensure_leaf(context: &Context, config: &Config, spec: &Spec, by: &Spec) -> Outcome {
    let dir = config.certificates_dir();
    let file = spec.file;
    let load = format!("couldn't load CA certificate {}", by.name);
    if let Ok(certificate) = disk::load_certificate(context, &dir, file) {
        let authority = disk::load_certificate(context, &dir, by.file).wrap_err(&load)?;
        check_signer(&certificate, &authority).wrap_err(&format!(
            "[certs] certificate {file} not signed by CA certificate {}",
            by.file
        ))?;
        let text = format!("[certs] Using existing {file} certificate and key on disk");
        return Ok(context.print_line(text).await?);
    }
    let authority = disk::load_authority(context, &dir, by.file).wrap_err(&load)?;
    new_leaf(context, config, spec, &authority).await
}

/// Generates a leaf certificate and its key.
pub(crate) async fn new_leaf(
    context: &Context,
    config: &Config,
    spec: &Spec,
    authority: &Authority,
) -> Outcome {
    let dir = config.certificates_dir();
    let file = spec.file;
    let key = new_key(context, config)?;
    let hosts = spec.alt_names(config);
    let wanted = CertConfig {
        common_name: &spec.common_name(config),
        organization: spec.organization,
        usages: spec.usages,
        alt_names: &hosts,
    };
    let certificate = new_signed(context, config, &wanted, &key, authority)?;
    context.print_line(format!("[certs] Generating \"{file}\" certificate and key")).await?;
    disk::write_pair(context, &dir, file, &certificate, &key)?;
    if spec.usages.contains(&pki::extension::SERVER_AUTH) {
        let names = hosts.names.join(" ");
        let addresses = hosts.addresses.join(" ");
        context
            .print_line(format!(
                "[certs] {file} serving cert is signed for DNS names [{names}] and IPs \
                 [{addresses}]"
            ))
            .await?;
    }
    Ok(())
}

/// Checks that the CA signed the certificate, ignoring validity dates.
pub(crate) fn check_signer(certificate: &Certificate, authority: &Certificate) -> Outcome {
    certificate
        .check_signed_by(authority)
        .map_err(|_| Failure::from("x509: certificate signed by unknown authority"))
}

/// The key that signs the tokens of service accounts.
pub(crate) async fn ensure_service_account_key(context: &Context, config: &Config) -> Outcome {
    let dir = config.certificates_dir();
    let path = format!("{dir}/sa.key");
    if context.exists(&path) {
        if let Err(why) = disk::load_key(context, &dir, "sa") {
            let prefix = format!("couldn't load the private key file {path}: ");
            let text = why.text();
            let text = text.strip_prefix(&prefix).unwrap_or(&text);
            let error_prefix = "file sa.key existed but it could not be loaded properly";
            return Err(format!("{error_prefix}: {text}").into());
        }
        return Ok(context.print_line("[certs] Using the existing \"sa\" key").await?);
    }
    let key = new_key(context, config)?;
    context.print_line("[certs] Generating \"sa\" key and public key").await?;
    context.write_file(&path, key.to_pem(), 0o600)?;
    let public = disk::encode_public_key(&key.public_key());
    context.write_file(&format!("{dir}/sa.pub"), public, 0o600)
}

/// Whether the CA is external, meaning that its key is absent (`UsingExternalCA`). Fails if it is
/// and some of its certificates are missing.
pub(crate) fn is_external_ca(context: &Context, config: &Config) -> Outcome<bool> {
    let dir = config.certificates_dir();
    let Ok(authority) = disk::load_certificate(context, &dir, "ca") else { return Ok(false) };
    if context.exists(&format!("{dir}/ca.key")) {
        return Ok(false);
    }
    for name in ["apiserver", "apiserver-kubelet-client"] {
        let incomplete = "invalid or incomplete external CA";
        let key = disk::load_key(context, &dir, name);
        key.wrap_err(&format!("failure loading key for {name}")).wrap_err(incomplete)?;
        let description =
            if name == "apiserver" { "API server" } else { "API server kubelet client" };
        let certificate = disk::load_certificate(context, &dir, name);
        let certificate = certificate
            .wrap_err(&format!("failure loading certificate for {description}"))
            .wrap_err(incomplete)?;
        check_signer(&certificate, &authority)
            .wrap_err(&format!("certificate {description} is not signed by corresponding CA"))
            .wrap_err(incomplete)?;
    }
    Ok(true)
}

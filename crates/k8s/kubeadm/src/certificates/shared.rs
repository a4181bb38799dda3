//! The certificates of a joining control plane node. The shared ones must exist, and the rest are
//! generated from them (`certs.SharedCertificateExists`, `certs.CreatePKIAssets`).

use super::disk::{self, Authority};
use super::generate::{check_signer, new_leaf};
use super::{ALL, Spec, generate};
use crate::config::Config;
use crate::context::Context;
use crate::failure::{Failure, Outcome, WrapErr};

/// Each CA's file and its name in messages. The service account key is checked after the first.
const AUTHORITIES: [(&str, &str); 3] =
    [("ca", "CA"), ("front-proxy-ca", "front-proxy CA"), ("etcd/ca", "etcd CA")];

/// Fails if a shared certificate is missing. A missing CA key is only a warning, since the CA may
/// be external.
pub(crate) async fn check_present(context: &Context, config: &Config) -> Outcome {
    let dir = config.certificates_dir();
    let mut faults: Vec<String> = Vec::new();
    for (file, called) in AUTHORITIES {
        if file == "etcd/ca" && config.external_etcd().is_some() {
            continue;
        }
        match disk::load_certificate(context, &dir, file) {
            Err(why) => {
                faults.push(format!("failure loading certificate for {called}: {}", why.text()));
            }
            Ok(authority) if !authority.can_sign() => {
                faults.push(format!("certificate {called} is not a CA"));
            }
            Ok(_) => {
                if let Err(why) = disk::load_key(context, &dir, file) {
                    let text = format!("assuming external key for {called}: {}", why.text());
                    context.warn("certs.go:522", &text).await?;
                }
            }
        }
        if file == "ca"
            && let Err(why) = check_service_account_key(context, &dir)
        {
            faults.push(format!("failure loading key for service account: {}", why.text()));
        }
    }
    match &faults[..] {
        [] => Ok(()),
        [one] => Err(one.as_str().into()),
        more => Err(format!("[{}]", more.join(", ")).into()),
    }
}

fn check_service_account_key(context: &Context, dir: &str) -> Outcome {
    disk::load_key(context, dir, "sa")?;
    let path = format!("{dir}/sa.pub");
    context.read_file(&path).wrap_err(&format!("couldn't load the public key file {path}"))?;
    Ok(())
}

/// Generates missing certificates and validates existing ones, rejecting those of another machine.
pub(crate) async fn ensure_certificates(context: &Context, config: &Config) -> Outcome {
    let dir = config.certificates_dir();
    context.print_line(format!("[certs] Using certificateDir folder \"{dir}\"")).await?;
    for by in ALL.iter().filter(|spec| spec.is_authority() && spec.is_managed(config)) {
        let certificate = disk::load_certificate(context, &dir, by.file)?;
        let key = disk::load_key(context, &dir, by.file).ok();
        let authority = key.map(|key| Authority { certificate: certificate.clone(), key });
        for spec in ALL.iter().filter(|spec| spec.authority == Some(by.name)) {
            let is_there = ["crt", "key"]
                .iter()
                .any(|end| context.exists(&format!("{dir}/{}.{end}", spec.file)));
            match &authority {
                Some(authority) if !is_there => {
                    new_leaf(context, config, spec, authority).await?;
                }
                Some(_) => {
                    let error_prefix =
                        format!("failed to write or validate certificate \"{}\"", spec.name);
                    validate_for_node(context, config, spec, &certificate)
                        .wrap_err(&error_prefix)?;
                    let text =
                        format!("[certs] Using the existing \"{}\" certificate and key", spec.file);
                    context.print_line(text).await?;
                }
                None => {
                    let error_prefix = format!(
                        "could not load expected certificate \"{}\" or validate the existence of \
                         key \"{}\" for it",
                        spec.name, by.name
                    );
                    load_and_verify(context, config, spec, &certificate).wrap_err(&error_prefix)?;
                }
            }
        }
    }
    let text = format!("[certs] Valid certificates and keys now exist in \"{dir}\"");
    context.print_line(text).await?;
    generate::ensure_service_account_key(context, config).await
}

/// Loads a certificate and key, and checks that the CA signed the certificate.
fn load_and_verify(
    context: &Context,
    config: &Config,
    spec: &Spec,
    authority: &pki::Certificate,
) -> Outcome<pki::Certificate> {
    let dir = config.certificates_dir();
    let file = spec.file;
    disk::load_key(context, &dir, file).wrap_err(&format!("failure loading {file} key"))?;
    let certificate = disk::load_certificate(context, &dir, file);
    let certificate = certificate.wrap_err(&format!("failure loading {file} certificate"))?;
    check_signer(&certificate, authority).map_err(|_| {
        Failure::from(format!("certificate {file} is not signed by corresponding CA"))
    })?;
    Ok(certificate)
}

/// Like `load_and_verify`, and also checks that it is valid for this machine's names.
fn validate_for_node(
    context: &Context,
    config: &Config,
    spec: &Spec,
    authority: &pki::Certificate,
) -> Outcome {
    let certificate = load_and_verify(context, config, spec, authority)?;
    let invalid = format!("certificate {} is invalid", spec.file);
    for host in spec.alt_names(config).all() {
        certificate.verify_host(&host).wrap_err(&invalid)?;
    }
    Ok(())
}

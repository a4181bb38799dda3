//! `kubeadm certs renew`: reissues an existing certificate with a new key and validity period
//! (`phases/certs/renewal`).

use apimachinery::yaml;
use golang::base64::encode_padded;
use pki::Certificate;
use pki::extension::Content;

use super::disk;
use super::generate::{CertConfig, new_key, new_signed};
use super::{ALL, AltNames, Spec, find_spec, generate};
use crate::config::Config;
use crate::context::{Context, KUBERNETES_DIR};
use crate::failure::Outcome;
use crate::kubeconfig;

/// A certificate that can be renewed.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Renewable {
    File(&'static Spec),
    Kubeconfig(&'static kubeconfig::Spec),
}

/// All of them, by name.
pub(crate) fn all() -> Vec<Renewable> {
    let files = ALL.iter().filter(|spec| !spec.is_authority()).map(Renewable::File);
    let kubeconfigs = kubeconfig::ALL.iter().filter(|spec| !spec.long_name.is_empty());
    let mut all: Vec<Renewable> = files.chain(kubeconfigs.map(Renewable::Kubeconfig)).collect();
    all.sort_by_key(|one| one.name());
    all
}

/// Those that a cluster with this configuration has.
pub(crate) fn managed_certificates(config: &Config) -> Vec<Renewable> {
    all().into_iter().filter(|one| one.authority().is_managed(config)).collect()
}

impl Renewable {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Renewable::File(spec) => spec.name,
            Renewable::Kubeconfig(spec) => spec.file,
        }
    }

    pub(crate) fn long_name(self) -> &'static str {
        match self {
            Renewable::File(spec) => spec.long_name,
            Renewable::Kubeconfig(spec) => spec.long_name,
        }
    }

    pub(crate) fn authority(self) -> &'static Spec {
        match self {
            Renewable::File(own) => find_spec(own.authority.unwrap_or("ca")),
            Renewable::Kubeconfig(_) => find_spec("ca"),
        }
    }

    pub(crate) fn exists(self, context: &Context, config: &Config) -> bool {
        match self {
            Renewable::File(spec) => {
                context.exists(&format!("{}/{}.crt", config.certificates_dir(), spec.file))
            }
            Renewable::Kubeconfig(spec) => {
                context.exists(&format!("{KUBERNETES_DIR}/{}", spec.file))
            }
        }
    }

    pub(crate) fn read(self, context: &Context, config: &Config) -> Outcome<Certificate> {
        match self {
            Renewable::File(spec) => {
                disk::load_certificate(context, &config.certificates_dir(), spec.file)
            }
            Renewable::Kubeconfig(spec) => kubeconfig::embedded_certificate(context, spec.file),
        }
    }

    /// Renews the certificate. Returns false if its CA is external.
    pub(crate) fn renew(self, context: &Context, config: &Config) -> Outcome<bool> {
        let dir = config.certificates_dir();
        let by = self.authority().file;
        if context.exists(&format!("{dir}/{by}.crt")) && !context.exists(&format!("{dir}/{by}.key"))
        {
            return Ok(false);
        }
        let old = self.read(context, config)?;
        let authority = disk::load_authority(context, &dir, by)?;
        let usages = old.extensions.iter().find_map(|extension| match extension.content() {
            Some(Content::ExtKeyUsage(usages)) => Some(usages),
            _ => None,
        });
        let usages = usages.unwrap_or_default();
        let usages: Vec<&[u8]> = usages.iter().map(Vec::as_slice).collect();
        let name = old.subject_name();
        let addresses = old.ip_addresses.iter().map(ToString::to_string).collect();
        let wanted = CertConfig {
            common_name: &old.common_name,
            organization: name.last_value("O"),
            usages: &usages,
            alt_names: &AltNames { names: old.dns_names.clone(), addresses },
        };
        let key = new_key(context, config)?;
        let certificate = new_signed(context, config, &wanted, &key, &authority)?;
        match self {
            Renewable::File(spec) => {
                disk::write_pair(context, &dir, spec.file, &certificate, &key)?
            }
            Renewable::Kubeconfig(spec) => {
                let path = format!("{KUBERNETES_DIR}/{}", spec.file);
                let mut kubeconfig = kubeconfig::read(context, &path)?;
                let user = apimachinery::kubeconfig::first_user(&mut kubeconfig);
                let certificate = disk::encode_certificate(&certificate);
                user["client-certificate-data"] = encode_padded(certificate.as_bytes()).into();
                user["client-key-data"] = encode_padded(key.to_pem().as_bytes()).into();
                context.write_file(&path, yaml::write(&kubeconfig), 0o600)?;
            }
        }
        Ok(true)
    }
}

/// Renews one certificate and prints the result.
pub(crate) async fn renew(context: &Context, config: &Config, one: Renewable) -> Outcome {
    let long_name = one.long_name();
    if !one.exists(context, config) {
        return Ok(context.print_line(format!("MISSING! {long_name}")).await?);
    }
    let text = if one.renew(context, config)? {
        format!("{long_name} renewed")
    } else {
        generate::is_external_ca(context, config)?;
        format!("Detected external {}, {long_name} can't be renewed", one.authority().file)
    };
    Ok(context.print_line(text).await?)
}

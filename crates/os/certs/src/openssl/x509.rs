//! `openssl x509`: shows and converts certificates, and signs requests.

use pki::extension::Extension;
use pki::name::Name;
use pki::{Certificate, PublicKey, Request, create_request, pem};
use posix::format_time;

use super::Invocation;
use super::config::Config;
use super::sign::UnsignedCertificate;
use super::sums::Hash;
use super::text::{
    extension_name, format_certificate, format_colon_hex, format_date, format_extension,
    format_hex, format_name,
};
use crate::{Outcome, now_s};

impl Invocation<'_> {
    pub(super) async fn x509(&self) -> Outcome {
        let given = &self.args;
        if !given.operands.is_empty() {
            return Err(self.command_error("Use -help for summary."));
        }
        self.is_der("inform")?;
        let own_key = match given.value("signkey").or(given.value("key")) {
            Some(name) => Some(self.load_key(name, "private key").await?),
            None => None,
        };
        let (config, section) = self.load_extension_file().await?;
        let unsigned = if given.has("req") {
            let request = self.load_request().await?;
            self.verify_request(&request).await?;
            UnsignedCertificate::from_request(
                &request,
                self.should_copy_extensions()? && !given.has("clrext"),
            )
        } else {
            let name = given.value("in").unwrap_or_default();
            let certificate = self.load_certificates(name, "certificate").await?.remove(0);
            if own_key.is_none() && !given.has("CA") && !given.has("x509toreq") {
                return self.print_certificate(&certificate).await;
            }
            let Certificate { subject, public_key, mut extensions, serial, .. } = certificate;
            if given.has("clrext") || given.has("x509toreq") && !self.should_copy_extensions()? {
                extensions.clear();
            }
            UnsignedCertificate { subject, public_key, extensions, serial: Some(serial) }
        };
        // With `-fingerprint`, an older digest applies to the fingerprint only.
        let hash = given
            .digest
            .filter(|hash| matches!(hash, Hash::Signing(_)) || !given.has("fingerprint"));
        let digest = self.signing_digest(hash)?;
        if given.has("x509toreq") {
            let text = "Must specify request signing key using -key\n";
            let key = own_key.ok_or_else(|| text.to_string())?;
            let parsed = Request::parse(&create_request(
                &unsigned.subject,
                &key,
                &unsigned.extensions,
                digest,
            ));
            return self
                .print_request(&parsed.map_err(|error| self.command_error(&error.to_string()))?)
                .await;
        }
        let certificate = self.sign(unsigned, own_key, &config, section.as_deref(), digest).await?;
        self.print_certificate(&certificate).await
    }

    /// The file of `-extfile`, and its section with the extensions.
    async fn load_extension_file(&self) -> Outcome<(Config, Option<String>)> {
        let named = self.args.value("extensions");
        let Some(name) = self.args.value("extfile") else {
            if named.is_some() {
                self.process
                    .eprint("Warning: ignoring -extensions option without -extfile\n")
                    .await?;
            }
            return Ok((Config::default(), None));
        };
        let config = self.load_config(name).await?;
        let section =
            named.or(config.value("default", "extensions")).unwrap_or("default").to_string();
        if config.section(&section).is_none() {
            return Err(format!("Error checking extension section {section}\n").into());
        }
        Ok((config, Some(section)))
    }

    pub(super) async fn print_certificate(&self, certificate: &Certificate) -> Outcome {
        let given = &self.args;
        let mut text = String::new();
        for name in given.names() {
            text += &self.format_display_option(name, certificate)?;
        }
        let mut status = 0;
        if let Some(left_s) = self.number_option("checkend")? {
            let ends = certificate.not_after_s < now_s(self.process).saturating_add(left_s);
            text +=
                if ends { "Certificate will expire\n" } else { "Certificate will not expire\n" };
            status = i32::from(ends);
        }
        let mut output = text.into_bytes();
        if !given.has("noout") && !given.has("nocert") && !given.has("checkend") {
            output.extend(self.encode_output("CERTIFICATE", &certificate.der)?);
        }
        self.write_output(&output).await?;
        Ok(status)
    }

    /// A line such as `subject=CN = a`, in the style of `-nameopt`.
    pub(super) fn format_name_line(&self, label: &str, name: &Name) -> Outcome<String> {
        let style = self.args.value("nameopt").unwrap_or_default();
        let text = format_name(name, style)
            .ok_or_else(|| self.unsupported_error(&format!("-nameopt {style}")))?;
        Ok(format!("{label}={text}\n"))
    }

    /// The output of one display option for a certificate.
    fn format_display_option(&self, option: &str, certificate: &Certificate) -> Outcome<String> {
        let times = [certificate.not_before_s, certificate.not_after_s];
        let [from, to] = match self.args.value("dateopt") {
            None | Some("rfc_822") => times.map(format_date),
            Some("iso_8601") => times.map(|s| format_time(s.saturating_mul(1_000_000), "%F %TZ")),
            Some(other) => return Err(format!("Invalid date format: {other}\n").into()),
        };
        Ok(match option {
            "text" => format_certificate(certificate, self.omitted_parts("certopt")?),
            "subject" => self.format_name_line(option, &certificate.subject_name())?,
            "issuer" => self.format_name_line(option, &certificate.issuer_name())?,
            "startdate" => format!("notBefore={from}\n"),
            "enddate" => format!("notAfter={to}\n"),
            "dates" => format!("notBefore={from}\nnotAfter={to}\n"),
            "serial" => format!("serial={}\n", format_hex(&certificate.serial)),
            "modulus" | "pubkey" => format_key_option(option, &certificate.public_key),
            "fingerprint" => {
                let sum = format_colon_hex(
                    &self.args.digest.unwrap_or(Hash::Sha1).digest(&certificate.der),
                );
                let name =
                    self.args.digest.map_or("SHA1".into(), |hash| hash.name().to_lowercase());
                format!("{name} Fingerprint={sum}\n")
            }
            "ext" => format_extensions(certificate, self.args.value("ext").unwrap_or_default()),
            "checkhost" | "checkip" => {
                let wanted = self.args.value(option).unwrap_or_default();
                let fits = matches_host(certificate, wanted);
                let label = if option == "checkip" { "IP" } else { "Hostname" };
                let verb = if fits { "does" } else { "does NOT" };
                format!("{label} {wanted} {verb} match certificate\n")
            }
            _ => String::new(),
        })
    }
}

/// The output of `-modulus` or `-pubkey`.
pub(super) fn format_key_option(option: &str, key: &PublicKey) -> String {
    match (option, key) {
        ("pubkey", _) => pem::encode("PUBLIC KEY", &key.to_der()),
        (_, PublicKey::Rsa(key)) => format!("Modulus={}\n", format_hex(&key.modulus)),
        _ => "Modulus=No modulus for this public key type\n".into(),
    }
}

/// Matches a host as openssl does, using the common name only if there are no DNS names.
pub(super) fn matches_host(certificate: &Certificate, wanted: &str) -> bool {
    let is_common = certificate.dns_names.is_empty()
        && wanted.parse::<core::net::IpAddr>().is_err()
        && certificate.common_name.eq_ignore_ascii_case(wanted);
    is_common || certificate.verify_host(wanted).is_ok()
}

fn format_extensions(certificate: &Certificate, wanted: &str) -> String {
    if certificate.extensions.is_empty() {
        return "No extensions in certificate\n".into();
    }
    let is_wanted = |extension: &&Extension| {
        let name = extension_name(extension);
        !name.is_empty() && wanted.split(',').any(|word| word.trim() == name)
    };
    let list = certificate.extensions.iter().filter(is_wanted);
    let text: String = list.map(|extension| format_extension(extension, 0)).collect();
    if text.is_empty() { "No extensions in certificate\n".into() } else { text }
}

//! `openssl x509`: shows certificates, and signs requests.

use pki::extension::{Content, Extension};
use pki::{Certificate, Digest, PrivateKey, PublicKey, Request, Template, pem};
use posix::NOT_FOUND;
use sha1::{Digest as _, Sha1};

use super::Run;
use super::config::KeyIds;
use super::req::{DAY_S, with_subject_id};
use super::text::{
    certificate_text, colons, date, extension_name, extension_text, name_text, numbers,
};
use crate::{Outcome, Stop, key_id, now_s, random_serial};

impl Run<'_> {
    pub(super) async fn x509(&self) -> Outcome {
        let given = &self.given;
        if !given.operands.is_empty() {
            return Err(self.refusal("Use -help for summary."));
        }
        let certificate = match given.has("req") {
            true => self.signed_request().await?,
            false if given.has("CA") || given.has("signkey") || given.has("key") => {
                return Err(self.absent("signing a certificate anew; -req signs a request"));
            }
            false => {
                let name = given.value("in").unwrap_or_default();
                self.load_certificates(name, "certificate").await?.remove(0)
            }
        };
        let mut text = String::new();
        let mut status = 0;
        for name in given.names() {
            text += &self.shown(name, &certificate)?;
            if name == "checkend" {
                let left_s = self.number("checkend")?.unwrap_or(0);
                let ends = certificate.not_after_s < now_s(self.process).saturating_add(left_s);
                text += if ends {
                    "Certificate will expire\n"
                } else {
                    "Certificate will not expire\n"
                };
                status = i32::from(ends);
            }
        }
        if !given.has("noout") && !given.has("nocert") && !given.has("checkend") {
            if given.value("outform").is_some_and(|form| form.eq_ignore_ascii_case("der")) {
                self.write(&certificate.der).await?;
                return Ok(status);
            }
            text += &pem::encode("CERTIFICATE", &certificate.der);
        }
        self.write(text.as_bytes()).await?;
        Ok(status)
    }

    /// The output of one display option for a certificate.
    fn shown(&self, option: &str, certificate: &Certificate) -> Outcome<String> {
        let style = self.given.value("nameopt").unwrap_or_default();
        let name = |name: &pki::name::Name| {
            name_text(name, style).ok_or_else(|| self.absent(&format!("-nameopt {style}")))
        };
        let (from, to) = (date(certificate.not_before_s), date(certificate.not_after_s));
        Ok(match option {
            "text" => certificate_text(certificate, self.parts("certopt")?),
            "subject" => format!("subject={}\n", name(&certificate.subject_name())?),
            "issuer" => format!("issuer={}\n", name(&certificate.issuer_name())?),
            "startdate" => format!("notBefore={from}\n"),
            "enddate" => format!("notAfter={to}\n"),
            "dates" => format!("notBefore={from}\nnotAfter={to}\n"),
            "serial" => format!("serial={}\n", numbers(&certificate.serial)),
            "modulus" => match &certificate.public_key {
                PublicKey::Rsa(key) => format!("Modulus={}\n", numbers(&key.modulus)),
                _ => "Modulus=No modulus for this public key type\n".into(),
            },
            "pubkey" => pem::encode("PUBLIC KEY", &certificate.public_key.to_der()),
            "fingerprint" => match self.given.digest {
                Some(digest) => {
                    let sum = colons(&digest.of(&certificate.der));
                    format!("{} Fingerprint={sum}\n", digest.name().to_lowercase())
                }
                None => format!("SHA1 Fingerprint={}\n", colons(&Sha1::digest(&certificate.der))),
            },
            "ext" => extensions_text(certificate, self.given.value("ext").unwrap_or_default()),
            "checkhost" | "checkip" => {
                let wanted = self.given.value(option).unwrap_or_default();
                let fits = has_name(certificate, wanted);
                let what = if option == "checkip" { "IP" } else { "Hostname" };
                let verb = if fits { "does" } else { "does NOT" };
                format!("{what} {wanted} {verb} match certificate\n")
            }
            "purpose" => return Err(self.absent("-purpose")),
            _ => String::new(),
        })
    }

    /// Signs the request of `-in`, by an authority or by its own key.
    async fn signed_request(&self) -> Outcome<Certificate> {
        let given = &self.given;
        let own_key = given.value("signkey").or(given.value("key"));
        if own_key.is_none() && given.value("CA").is_none() {
            let text =
                "We need a private key to sign with, use -key or -CAkey or -CA with private key\n";
            // The request is read before that is noticed.
            self.verify_request(&self.load_request().await?).await?;
            return Err(Stop::Said(text.into()));
        }
        let config = match given.value("extfile") {
            Some(_) => Some(self.config("extfile").await?),
            None => None,
        };
        let request = self.load_request().await?;
        if let (Some(config), Some(section)) = (&config, given.value("extensions"))
            && config.section(section).is_none()
        {
            return Err(Stop::Said(format!("Error checking extension section {section}\n")));
        }
        self.verify_request(&request).await?;
        let (issuer, key) = match given.value("CA") {
            Some(name) => {
                let authority = self.load_certificates(name, "CA certificate").await?.remove(0);
                let key = given.value("CAkey").unwrap_or(name);
                let key = self.load_key(key, "CA private key").await?;
                if key.public_key() != authority.public_key {
                    let text = "CA certificate and CA private key do not match\n";
                    return Err(Stop::Said(text.into()));
                }
                (Some(authority), key)
            }
            None => (None, self.load_key(own_key.unwrap_or_default(), "private key").await?),
        };
        let ids = KeyIds {
            subject: key_id(&request.public_key),
            issuer: match &issuer {
                Some(authority) if !authority.subject_key_id.is_empty() => {
                    authority.subject_key_id.clone()
                }
                _ => key_id(&key.public_key()),
            },
        };
        let mut list = match given.value("copy_extensions") {
            Some("copy" | "copyall") => request.extensions.clone(),
            Some("none") | None => Vec::new(),
            Some(other) => {
                return Err(self.refusal(&format!("Invalid extension copy option: {other}")));
            }
        };
        if let Some(config) = &config {
            // Without `-extensions`, use the section that the `extensions` setting names, or else
            // `default`.
            let section = given.value("extensions").or(config.value("default", "extensions"));
            let section = section.unwrap_or("default");
            list.extend(self.section_extensions(config, Some(section), Some(&ids))?);
        }
        with_subject_id(&mut list, &ids);
        let has_issuer = |e: &Extension| matches!(e.content(), Some(Content::AuthorityKeyId(_)));
        if issuer.is_some() && !list.is_empty() && !list.iter().any(has_issuer) {
            list.push(Extension::new(false, &Content::AuthorityKeyId(ids.issuer.clone())));
        }
        let der = self.sign(&request, issuer.as_ref(), &key, &list).await?;
        Certificate::parse(&der).map_err(|error| self.refusal(&error.to_string()))
    }

    async fn sign(
        &self,
        request: &Request,
        issuer: Option<&Certificate>,
        key: &PrivateKey,
        extensions: &[Extension],
    ) -> Outcome<Vec<u8>> {
        let now_s = now_s(self.process);
        let days = self.number("days")?.unwrap_or(30);
        let template = Template {
            issuer: issuer.map_or(&request.subject, |issuer| &issuer.subject),
            subject: &request.subject,
            not_before_s: now_s,
            not_after_s: now_s.saturating_add(days.saturating_mul(DAY_S)),
            public_key: &request.public_key,
            extensions,
        };
        let serial = match (self.given.value("set_serial"), issuer) {
            (Some(text), _) => self.serial(text)?,
            (None, Some(_)) => self.next_serial().await?,
            (None, None) => random_serial(self.process),
        };
        if let Some(name) = &self.given.unknown_digest {
            const ERROR_LIBRARY: &str = "digital envelope routines";
            let fetch = format!(
                "0308010C:{ERROR_LIBRARY}:inner_evp_generic_fetch:unsupported:../crypto/evp/evp_fetch.c:386:Global default \
                 library context, Algorithm ({name} : 0), Properties (<null>)"
            );
            let begin = format!(
                "03000086:{ERROR_LIBRARY}:do_sigver_init:initialization error:../crypto/evp/m_sigver.c:251:"
            );
            return Err(Stop::Said(self.queued(&fetch) + &self.queued(&begin)));
        }
        Ok(template.sign(&serial, key, self.given.digest.unwrap_or(Digest::Sha256)))
    }

    /// Increments the CA's serial file, creating it if requested, and returns the new serial
    /// number.
    async fn next_serial(&self) -> Outcome<Vec<u8>> {
        let given = &self.given;
        let authority = given.value("CA").unwrap_or_default();
        let stem = match authority.rsplit_once('.') {
            Some((stem, ending)) if !ending.contains('/') => stem,
            _ => authority,
        };
        let usual = format!("{stem}.srl");
        let name = given.value("CAserial").unwrap_or(&usual);
        let mut serial = match self.process.files().read(&self.process.path(name)) {
            Ok(bytes) => {
                let digits = String::from_utf8_lossy(&bytes).trim().to_string();
                let pairs = (0..digits.len() / 2).map(|at| digits.get(2 * at..2 * at + 2));
                let bytes = pairs.map(|pair| u8::from_str_radix(pair.unwrap_or("x"), 16).ok());
                let bytes: Option<Vec<u8>> = bytes.collect();
                bytes
                    .filter(|bytes| !bytes.is_empty() && digits.len().is_multiple_of(2))
                    .ok_or_else(|| Stop::Said(format!("Unable to load number from {name}\n")))?
            }
            Err(NOT_FOUND) if given.has("CAcreateserial") => random_serial(self.process),
            // Without a serial file, use a random number.
            Err(NOT_FOUND) if given.value("CAserial").is_none() => {
                return Ok(random_serial(self.process));
            }
            Err(error) => return Err(Stop::Said(format!("{name}: {error}\n"))),
        };
        for byte in serial.iter_mut().rev() {
            *byte = byte.wrapping_add(1);
            if *byte != 0 {
                break;
            }
        }
        self.write_to(name, (numbers(&serial) + "\n").as_bytes(), false).await?;
        Ok(serial)
    }
}

/// Matches a host as openssl does, using the common name only if there are no DNS names.
pub(super) fn has_name(certificate: &Certificate, wanted: &str) -> bool {
    let is_common = certificate.dns_names.is_empty()
        && wanted.parse::<core::net::IpAddr>().is_err()
        && certificate.common_name.eq_ignore_ascii_case(wanted);
    is_common || certificate.verify_host(wanted).is_ok()
}

fn extensions_text(certificate: &Certificate, wanted: &str) -> String {
    if certificate.extensions.is_empty() {
        return "No extensions in certificate\n".into();
    }
    let is_wanted = |extension: &&Extension| {
        let name = extension_name(extension);
        !name.is_empty() && wanted.split(',').any(|word| word.trim() == name)
    };
    let list = certificate.extensions.iter().filter(is_wanted);
    let text: String = list.map(|extension| extension_text(extension, 0)).collect();
    if text.is_empty() { "No extensions in certificate\n".into() } else { text }
}

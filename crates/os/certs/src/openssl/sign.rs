//! Signs certificates for `openssl x509` and `openssl req`: the CA, serial number and extensions.

use pki::extension::{Content, Extension};
use pki::{Certificate, Digest, PrivateKey, PublicKey, Request, Template};
use posix::NOT_FOUND;

use super::Invocation;
use super::config::{Authority, Config, KeyIds, build_extensions};
use super::sums::Hash;
use super::text::format_hex;
use crate::{EarlyExit, Outcome, key_id, now_s, random_serial};

const DAY_S: i64 = 86_400;

/// The parts of a new certificate that come from a request or from an earlier certificate.
pub(super) struct UnsignedCertificate {
    /// In DER.
    pub(super) subject: Vec<u8>,
    pub(super) public_key: PublicKey,
    pub(super) extensions: Vec<Extension>,
    /// A certificate that signs itself again keeps its serial number.
    pub(super) serial: Option<Vec<u8>>,
}

impl UnsignedCertificate {
    pub(super) fn from_request(request: &Request, with_extensions: bool) -> UnsignedCertificate {
        UnsignedCertificate {
            subject: request.subject.clone(),
            public_key: request.public_key.clone(),
            extensions: if with_extensions { request.extensions.clone() } else { Vec::new() },
            serial: None,
        }
    }
}

/// Appends extensions. Each replaces an earlier one of its kind.
fn merge_extensions(list: &mut Vec<Extension>, newer: Vec<Extension>) {
    for extension in newer {
        list.retain(|older| older.oid != extension.oid);
        list.push(extension);
    }
}

impl Invocation<'_> {
    /// Signs with the CA of `-CA`, or else with `own_key`. `section` lists further extensions.
    pub(super) async fn sign(
        &self,
        unsigned: UnsignedCertificate,
        own_key: Option<PrivateKey>,
        config: &Config,
        section: Option<&str>,
        digest: Digest,
    ) -> Outcome<Certificate> {
        let UnsignedCertificate { subject, mut public_key, extensions: mut list, serial } =
            unsigned;
        let (ca, key) = match (self.args.value("CA"), own_key) {
            (Some(name), _) => {
                let (ca, key) = self.load_authority(name).await?;
                (Some(ca), key)
            }
            (None, Some(key)) => {
                public_key = key.public_key();
                (None, key)
            }
            (None, None) => {
                let text = "We need a private key to sign with, use -key or -CAkey or -CA with private key\n";
                return Err(EarlyExit::Message(text.into()));
            }
        };
        let serial = match self.args.value("set_serial") {
            Some(text) => self.parse_serial(text)?,
            None if ca.is_some() && self.command == "x509" => self.next_serial().await?,
            None => serial.unwrap_or_else(|| random_serial(self.process)),
        };
        let own_id = key_id(&public_key);
        let ca_id = ca.as_ref().map(|ca| ca.subject_key_id.clone()).filter(|id| !id.is_empty());
        let ca_id = ca_id.unwrap_or_else(|| key_id(&key.public_key()));
        let authority = Authority {
            key_id: ca_id.clone(),
            issuer: ca.as_ref().map_or(&subject, |ca| &ca.issuer),
            serial: ca.as_ref().map_or(&serial, |ca| &ca.serial),
        };
        let ids = KeyIds { subject: own_id.clone(), authority: Some(authority) };
        merge_extensions(&mut list, self.section_extensions(config, section, &ids)?);
        merge_extensions(&mut list, self.added_extensions(config, &ids)?);
        // A certificate with any extension also gets the key identifiers.
        let defaults = [
            Some(Content::SubjectKeyId(own_id)),
            ca.is_some().then_some(Content::AuthorityKeyId(ca_id)),
        ];
        for extension in defaults.iter().flatten().map(|content| Extension::new(false, content)) {
            if !list.is_empty() && list.iter().all(|own| own.oid != extension.oid) {
                list.push(extension);
            }
        }
        let now_s = now_s(self.process);
        let days = self.number_option("days")?.unwrap_or(30);
        let template = Template {
            issuer: ca.as_ref().map_or(&subject, |ca| &ca.subject),
            subject: &subject,
            not_before_s: now_s,
            not_after_s: now_s.saturating_add(days.saturating_mul(DAY_S)),
            public_key: &public_key,
            extensions: &list,
        };
        let der = template.sign(&serial, &key, digest);
        Certificate::parse(&der).map_err(|error| self.command_error(&error.to_string()))
    }

    async fn load_authority(&self, name: &str) -> Outcome<(Certificate, PrivateKey)> {
        let ca = self.load_certificates(name, "CA certificate").await?.remove(0);
        let key = self.load_key(self.args.value("CAkey").unwrap_or(name), "CA private key").await?;
        if key.public_key() != ca.public_key {
            return Err(EarlyExit::Message(
                "CA certificate and CA private key do not match\n".into(),
            ));
        }
        Ok((ca, key))
    }

    pub(super) fn signing_digest(&self, hash: Option<Hash>) -> Outcome<Digest> {
        if let Some(name) = &self.args.unknown_digest {
            const ERROR_LIBRARY: &str = "digital envelope routines";
            let fetch = format!(
                "0308010C:{ERROR_LIBRARY}:inner_evp_generic_fetch:unsupported:../crypto/evp/evp_fetch.c:386:Global default \
                 library context, Algorithm ({name} : 0), Properties (<null>)"
            );
            let begin = format!(
                "03000086:{ERROR_LIBRARY}:do_sigver_init:initialization error:../crypto/evp/m_sigver.c:251:"
            );
            return Err(EarlyExit::Message(
                self.error_queue_line(&fetch) + &self.error_queue_line(&begin),
            ));
        }
        match hash {
            None => Ok(Digest::Sha256),
            Some(Hash::Signing(digest)) => Ok(digest),
            Some(older) => {
                Err(self.unsupported_error(&format!("signatures with {}", older.name())))
            }
        }
    }

    pub(super) fn should_copy_extensions(&self) -> Outcome<bool> {
        match self.args.value("copy_extensions") {
            Some("copy" | "copyall") => Ok(true),
            Some("none") | None => Ok(false),
            Some(other) => {
                Err(self.command_error(&format!("Invalid extension copy option: {other}")))
            }
        }
    }

    /// The extensions of a section of a configuration.
    pub(super) fn section_extensions(
        &self,
        config: &Config,
        section: Option<&str>,
        ids: &KeyIds<'_>,
    ) -> Outcome<Vec<Extension>> {
        let Some(section) = section else { return Ok(Vec::new()) };
        let kind = match self.command {
            "x509" => "",
            _ if ids.authority.is_some() => "x509 ",
            _ => "request ",
        };
        let failed = || format!("Error checking {kind}extension section {section}\n");
        let Some(settings) = config.section(section) else {
            return Err(EarlyExit::Message(failed()));
        };
        build_extensions(config, &settings, ids)
            .map_err(|why| EarlyExit::Message(format!("{}{}: {why}\n", failed(), self.command)))
    }

    /// The extensions given with `-addext`.
    pub(super) fn added_extensions(
        &self,
        config: &Config,
        ids: &KeyIds<'_>,
    ) -> Outcome<Vec<Extension>> {
        let mut settings = Vec::new();
        for word in self.args.values("addext") {
            let Some((name, value)) = word.split_once('=') else {
                return Err(self.command_error(&format!(
                    "Error on line 1 of -addext: missing equal sign: {word}"
                )));
            };
            settings.push((name.trim(), value.trim()));
        }
        build_extensions(config, &settings, ids).map_err(|why| {
            self.command_error(&format!("Error checking extensions defined using -addext: {why}"))
        })
    }

    /// A serial number in decimal or, after `0x`, in hexadecimal.
    fn parse_serial(&self, text: &str) -> Outcome<Vec<u8>> {
        let number = match text.strip_prefix("0x") {
            Some(digits) => u128::from_str_radix(digits, 16),
            None => text.parse(),
        };
        number
            .map(|number| number.to_be_bytes().to_vec())
            .map_err(|_| self.command_error(&format!("Can't parse serial number \"{text}\"")))
    }

    /// Increments the CA's serial file, creating it if requested, and returns the new serial
    /// number.
    async fn next_serial(&self) -> Outcome<Vec<u8>> {
        let given = &self.args;
        let authority = given.value("CA").unwrap_or_default();
        let stem = match authority.rsplit_once('.') {
            Some((stem, ending)) if !ending.contains('/') => stem,
            _ => authority,
        };
        let default_path = format!("{stem}.srl");
        let name = given.value("CAserial").unwrap_or(&default_path);
        let mut serial = match self.process.files().read(&self.process.absolute_path(name)) {
            Ok(bytes) => {
                let digits = String::from_utf8_lossy(&bytes).trim().to_string();
                let pairs = (0..digits.len() / 2).map(|at| digits.get(2 * at..2 * at + 2));
                let bytes = pairs.map(|pair| u8::from_str_radix(pair.unwrap_or("x"), 16).ok());
                let bytes: Option<Vec<u8>> = bytes.collect();
                bytes
                    .filter(|bytes| !bytes.is_empty() && digits.len().is_multiple_of(2))
                    .ok_or_else(|| {
                        EarlyExit::Message(format!("Unable to load number from {name}\n"))
                    })?
            }
            Err(NOT_FOUND) if given.has("CAcreateserial") => random_serial(self.process),
            // Without a serial file, use a random number.
            Err(NOT_FOUND) if given.value("CAserial").is_none() => {
                return Ok(random_serial(self.process));
            }
            Err(error) => return Err(EarlyExit::Message(format!("{name}: {error}\n"))),
        };
        for byte in serial.iter_mut().rev() {
            *byte = byte.wrapping_add(1);
            if *byte != 0 {
                break;
            }
        }
        self.write_file(name, (format_hex(&serial) + "\n").as_bytes(), false).await?;
        Ok(serial)
    }
}

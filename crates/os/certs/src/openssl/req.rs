//! `openssl req`: certificate signing requests and self-signed certificates.

use std::collections::BTreeMap;

use pki::extension::{Content, Extension};
use pki::name::{Attribute, KINDS, Name, Strings};
use pki::{Digest, PrivateKey, Request, Template, pem, request};

use super::Run;
use super::config::{Config, DEFAULT, KeyIds, extensions};
use super::options::digest;
use super::text::{PARTS, name_text, request_text, usual_name};
use crate::{Outcome, Stop, key_id, now_s, random_serial};

pub(super) const DAY_S: i64 = 86_400;

const ASKED: &str = "\
You are about to be asked to enter information that will be incorporated
into your certificate request.
What you are about to enter is what is called a Distinguished Name or a DN.
There are quite a few fields but you can leave some blank
For some fields there will be a default value,
If you enter '.', the field will be left blank.
-----
";

impl Run<'_> {
    /// Loads the configuration file that an option names, or the default.
    pub(super) async fn config(&self, option: &str) -> Outcome<Config> {
        let text = match self.given.value(option) {
            Some(name) => String::from_utf8_lossy(&self.read(name).await?).into_owned(),
            None => DEFAULT.to_string(),
        };
        let parsed = Config::parse(&text, &self.process.env_texts());
        parsed.map_err(|error| Stop::Said(format!("Error on configuration file: {error}\n")))
    }

    pub(super) async fn req(&self) -> Outcome {
        let given = &self.given;
        if let Some(word) = given.operands.first() {
            let text = format!("Extra option: \"{word}\"\nreq: Use -help for summary.");
            return Err(self.refusal(&text));
        }
        let makes = given.has("new") || given.has("newkey") || given.has("x509");
        if !makes {
            return self.show_request().await;
        }
        if given.has("x509") && given.has("in") {
            return Err(self.absent("-x509 with -in"));
        }
        let config = self.config("config").await?;
        let setting = |name: &str| config.value("req", name);
        let key = self.request_key(&config).await?;
        let subject = match given.value("subj") {
            Some(text) => self.subject(text).await?,
            None => self.ask_subject(&config).await?,
        };
        let kind =
            given.digest.or(setting("default_md").and_then(digest)).unwrap_or(Digest::Sha256);
        let subject = subject.to_der(Strings::OpenSsl);
        let section = given
            .value("extensions")
            .or(given.value("reqexts"))
            .or(setting(if given.has("x509") { "x509_extensions" } else { "req_extensions" }));
        let id = key_id(&key.public_key());
        let ids = KeyIds { subject: id.clone(), issuer: id };
        let ids = given.has("x509").then_some(&ids);
        let mut list = self.section_extensions(&config, section, ids)?;
        list.extend(self.added_extensions(&config, ids)?);
        let (label, made) = match ids {
            None => ("CERTIFICATE REQUEST", request(&subject, &key, &list, kind)),
            Some(ids) => {
                with_subject_id(&mut list, ids);
                let now_s = now_s(self.process);
                let days = self.number("days")?.unwrap_or(30);
                let template = Template {
                    issuer: &subject,
                    subject: &subject,
                    not_before_s: now_s,
                    not_after_s: now_s.saturating_add(days.saturating_mul(DAY_S)),
                    public_key: &key.public_key(),
                    extensions: &list,
                };
                let serial = match given.value("set_serial") {
                    Some(text) => self.serial(text)?,
                    None => random_serial(self.process),
                };
                ("CERTIFICATE", template.sign(&serial, &key, kind))
            }
        };
        let text = if given.has("noout") { String::new() } else { pem::encode(label, &made) };
        self.write(text.as_bytes()).await?;
        Ok(0)
    }

    /// The key of `-key`, or a new one.
    async fn request_key(&self, config: &Config) -> Outcome<PrivateKey> {
        if let Some(name) = self.given.value("key")
            && !self.given.has("newkey")
        {
            return self.load_key(name, "private key").await;
        }
        let setting = |name: &str| config.value("req", name);
        let bits = setting("default_bits").unwrap_or("2048");
        let wanted = self.given.value("newkey").unwrap_or("rsa");
        let is_open = self.given.has("nodes")
            || self.given.has("noenc")
            || setting("encrypt_key") == Some("no");
        if !is_open {
            return Err(self.absent("encrypted keys; add -nodes"));
        }
        let mut options: Vec<&str> = self.given.all("pkeyopt").collect();
        let (algorithm, length) = wanted.split_once(':').unwrap_or((wanted, bits));
        let length = format!("rsa_keygen_bits:{length}");
        if algorithm.eq_ignore_ascii_case("rsa") {
            options.insert(0, &length);
        }
        let key = self.new_key(algorithm, &options, true).await?;
        self.process.err("-----\n").await?;
        let name =
            self.given.value("keyout").or(setting("default_keyfile")).unwrap_or("privkey.pem");
        self.write_to(name, key.to_pkcs8_pem().as_bytes(), true).await?;
        Ok(key)
    }

    /// A subject such as `/O=Kubernetes/CN=etcd`.
    async fn subject(&self, text: &str) -> Outcome<Name> {
        let Some(rest) = text.strip_prefix('/') else {
            return Err(self.refusal(&format!(
                "subject name is expected to be in the format /type0=value0/type1=value1/type2=... where \
                 characters may be escaped by \\. This name is not in that format: '{text}'"
            )));
        };
        let mut name = Name::default();
        for part in split(rest, '/').iter().filter(|part| !part.is_empty()) {
            for (at, part) in split(part, '+').iter().enumerate() {
                let Some((kind, value)) = part.split_once('=') else {
                    return Err(self.refusal(&format!(
                        "Missing '=' after RDN type string '{part}' in subject name string"
                    )));
                };
                let Some(kind) = find_kind(kind.trim()) else {
                    let text = format!("Skipping unknown subject name attribute \"{kind}\"");
                    self.process.err(format!("req warning: {text}\n")).await?;
                    continue;
                };
                if value.is_empty() {
                    let text = format!(
                        "No value provided for subject name attribute \"{}\", skipped",
                        kind.short
                    );
                    self.process.err(format!("req warning: {text}\n")).await?;
                    continue;
                }
                let text = split(value, '\0').concat();
                name.0.push(Attribute { kind, text, is_joined: at > 0 });
            }
        }
        Ok(name)
    }

    /// Asks for the parts of a subject, one after another; a configuration may give them all.
    async fn ask_subject(&self, config: &Config) -> Outcome<Name> {
        let section = config.value("req", "distinguished_name");
        let Some(fields) = section.and_then(|section| config.section(section)) else {
            let text = "Unable to find 'distinguished_name' in config\n";
            return Err(Stop::Said(text.into()));
        };
        // Repeated attributes have a numeric prefix, as in `0.organizationName`.
        let kind = |name: &str| {
            let plain = name.split_once('.').map_or(name, |(_, name)| name);
            find_kind(plain).or(find_kind(name))
        };
        let mut name = Name::default();
        if config.value("req", "prompt") == Some("no") {
            for (field, value) in fields {
                if let Some(kind) = kind(field) {
                    name.0.push(Attribute { kind, text: value.into(), is_joined: false });
                }
            }
            return Ok(name);
        }
        let mut stdin = self.process.stdin();
        let is_quiet = self.given.has("batch");
        if !is_quiet {
            self.process.err(ASKED).await?;
        }
        if !fields.iter().any(|(field, _)| kind(field).is_some()) {
            let text = "No template, please set one up.\nError making certificate request\n";
            return Err(Stop::Said(text.into()));
        }
        let defaults: BTreeMap<&str, &str> = fields.iter().copied().collect();
        for (field, question) in &fields {
            let Some(kind) = kind(field) else { continue };
            let default = defaults.get(format!("{field}_default").as_str()).copied();
            let default = default.unwrap_or_default();
            let line = match is_quiet {
                true => Some((Vec::new(), true)),
                false => {
                    self.process.err(format!("{question} [{default}]:")).await?;
                    stdin.line().await
                }
            };
            let Some((line, _)) = line else {
                return Err(Stop::Said("Error making certificate request\n".into()));
            };
            let typed = String::from_utf8_lossy(&line).trim().to_string();
            let text = match typed.as_str() {
                "" => default.to_string(),
                "." => continue,
                _ => typed,
            };
            if kind.short == "C" && !text.is_empty() && text.len() != 2 {
                let which = if text.len() < 2 {
                    "short, it needs to be at least"
                } else {
                    "long, it needs to be no more than"
                };
                let text = format!("String too {which}  2 bytes long\n");
                return Err(Stop::Said(text + "Error making certificate request\n"));
            }
            if !text.is_empty() {
                name.0.push(Attribute { kind, text, is_joined: false });
            }
        }
        if !self.given.has("x509") && !is_quiet {
            let section = config.value("req", "attributes").and_then(|name| config.section(name));
            let questions = section.unwrap_or_default();
            if !questions.is_empty() {
                let text = "\nPlease enter the following 'extra' attributes\nto be sent with your \
                            certificate request\n";
                self.process.err(text).await?;
            }
            for (_, question) in questions {
                self.process.err(format!("{question} []:")).await?;
                if stdin.line().await.is_some_and(|(line, _)| !line.trim_ascii().is_empty()) {
                    return Err(self.absent("attributes of requests"));
                }
            }
        }
        Ok(name)
    }

    /// The extensions of a section of a configuration.
    pub(super) fn section_extensions(
        &self,
        config: &Config,
        section: Option<&str>,
        ids: Option<&KeyIds>,
    ) -> Outcome<Vec<Extension>> {
        let Some(section) = section else { return Ok(Vec::new()) };
        let failed = || format!("Error checking extension section {section}\n");
        let Some(settings) = config.section(section) else { return Err(Stop::Said(failed())) };
        extensions(config, &settings, ids)
            .map_err(|why| Stop::Said(format!("{}{}: {why}\n", failed(), self.command)))
    }

    /// The extensions given with `-addext`.
    fn added_extensions(&self, config: &Config, ids: Option<&KeyIds>) -> Outcome<Vec<Extension>> {
        let mut settings = Vec::new();
        for word in self.given.all("addext") {
            let Some((name, value)) = word.split_once('=') else {
                return Err(self
                    .refusal(&format!("Error on line 1 of -addext: missing equal sign: {word}")));
            };
            settings.push((name.trim(), value.trim()));
        }
        extensions(config, &settings, ids).map_err(|why| {
            self.refusal(&format!("Error checking extensions defined using -addext: {why}"))
        })
    }

    /// A serial number in decimal or, after `0x`, in hexadecimal.
    pub(super) fn serial(&self, text: &str) -> Outcome<Vec<u8>> {
        let number = match text.strip_prefix("0x") {
            Some(digits) => u128::from_str_radix(digits, 16),
            None => text.parse(),
        };
        number
            .map(|number| number.to_be_bytes().to_vec())
            .map_err(|_| self.refusal(&format!("Can't parse serial number \"{text}\"")))
    }

    async fn show_request(&self) -> Outcome {
        let given = &self.given;
        let request = self.load_request().await?;
        let mut text = String::new();
        for name in given.names() {
            match name {
                "verify" => match request.check_signature() {
                    Ok(()) => {
                        self.process.err("Certificate request self-signature verify OK\n").await?;
                    }
                    Err(_) => {
                        let text = "Certificate request self-signature verify failure\n";
                        return Err(Stop::Said(text.into()));
                    }
                },
                "subject" => {
                    let style = given.value("nameopt").unwrap_or_default();
                    let name = name_text(&request.subject_name(), style);
                    let name = name.ok_or_else(|| self.absent(&format!("-nameopt {style}")))?;
                    text += &format!("subject={name}\n");
                }
                "pubkey" => text += &pem::encode("PUBLIC KEY", &request.public_key.to_der()),
                "text" => text += &request_text(&request, self.parts("reqopt")?),
                _ => {}
            }
        }
        if !given.has("noout") {
            text += &pem::encode("CERTIFICATE REQUEST", &request.der);
        }
        self.write(text.as_bytes()).await?;
        Ok(0)
    }

    /// The value of `-certopt` or `-reqopt`.
    pub(super) fn parts(&self, option: &str) -> Outcome<&str> {
        let value = self.given.value(option).unwrap_or_default();
        let mut words = value.split(',').filter(|word| !word.is_empty());
        match words.find(|word| !PARTS.contains(word)) {
            Some(word) => Err(self.absent(&format!("-{option} {word}"))),
            None => Ok(value),
        }
    }

    /// The request of `-in`.
    pub(super) async fn load_request(&self) -> Outcome<Request> {
        let what =
            if self.command == "x509" { "certificate request input" } else { "X509 request" };
        let unable = format!("Unable to load {what}\n");
        let bytes = match self.read(self.given.value("in").unwrap_or_default()).await {
            Ok(bytes) => bytes,
            Err(Stop::Said(text)) => return Err(Stop::Said(text + &unable)),
            Err(exit) => return Err(exit),
        };
        let blocks = pem::blocks(&bytes);
        let block = blocks.iter().find(|block| block.label.ends_with("CERTIFICATE REQUEST"));
        let request = block.and_then(|block| Request::parse(&block.bytes).ok());
        request.ok_or_else(|| {
            let line = "0480006C:PEM routines:get_name:no start line:../crypto/pem/pem_lib.c:760:Expecting: \
                        CERTIFICATE REQUEST";
            Stop::Said(unable + &self.queued(line))
        })
    }

    /// Verifies a CSR's signature and prints its subject.
    pub(super) async fn verify_request(&self, request: &Request) -> Outcome<()> {
        if request.check_signature().is_err() {
            let text = "Certificate request self-signature did not match the contents\n";
            return Err(Stop::Said(text.into()));
        }
        let name = usual_name(&request.subject_name());
        let text = format!("Certificate request self-signature ok\nsubject={name}\n");
        Ok(self.process.err(text).await?)
    }
}

/// Adds a subject key identifier if the certificate has any other extension.
pub(super) fn with_subject_id(list: &mut Vec<Extension>, ids: &KeyIds) {
    let has_id = |e: &Extension| matches!(e.content(), Some(Content::SubjectKeyId(_)));
    if !list.is_empty() && !list.iter().any(has_id) {
        list.push(Extension::new(false, &Content::SubjectKeyId(ids.subject.clone())));
    }
}

fn find_kind(name: &str) -> Option<pki::name::Kind> {
    KINDS
        .into_iter()
        .find(|kind| name.eq_ignore_ascii_case(kind.short) || name.eq_ignore_ascii_case(kind.long))
}

/// Splits at each unescaped `at`. With `\0`, only removes the backslashes.
fn split(text: &str, at: char) -> Vec<String> {
    let mut parts = vec![String::new()];
    let mut letters = text.chars();
    while let Some(letter) = letters.next() {
        let last = parts.last_mut();
        match (letter, last) {
            ('\\', Some(last)) => {
                // Keep the backslash for the next split.
                if at != '\0' {
                    last.push('\\');
                }
                last.extend(letters.next());
            }
            (letter, _) if letter == at => parts.push(String::new()),
            (letter, Some(last)) => last.push(letter),
            _ => {}
        }
    }
    parts
}

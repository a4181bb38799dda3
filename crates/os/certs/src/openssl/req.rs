//! `openssl req`: certificate signing requests, and certificates made in one step.

use pki::name::StringStyle;
use pki::{PrivateKey, Request, create_request, pem};

use super::Invocation;
use super::config::{Config, DEFAULT, KeyIds};
use super::keys::EC_PARAMETERS;
use super::sign::UnsignedCertificate;
use super::sums::Hash;
use super::text::{OPTIONAL_PARTS, format_name_default, format_request};
use crate::{EarlyExit, Outcome, key_id};

/// The paths of the default configuration, which is built in unless such a file exists.
const DEFAULT_PATHS: [&str; 2] = ["/etc/ssl/openssl.cnf", "/usr/lib/ssl/openssl.cnf"];

impl Invocation<'_> {
    /// Loads a configuration file.
    pub(super) async fn load_config(&self, name: &str) -> Outcome<Config> {
        let env = self.process.env_texts();
        let text = match self.read_file(name).await {
            Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
            Err(_) if DEFAULT_PATHS.contains(&name) => DEFAULT.to_string(),
            Err(stop) => return Err(stop),
        };
        Config::parse(&text, &env).map_err(|(line, why)| {
            let queue = self.error_queue_line(&format!(
                "07000065:configuration file routines::{why}:line {line}"
            ));
            let text =
                format!("Error on line {line} of config file \"{name}\"\n{}", queue.trim_end());
            self.command_error(&text)
        })
    }

    /// A setting of the section that `-section` names.
    pub(super) fn setting<'c>(&self, config: &'c Config, name: &str) -> Option<&'c str> {
        config.value(self.args.value("section").unwrap_or("req"), name)
    }

    pub(super) fn should_make_certificate(&self) -> bool {
        self.args.has("x509") || self.args.has("CA")
    }

    pub(super) async fn req(&self) -> Outcome {
        let given = &self.args;
        let help = "req: Use -help for summary.";
        if let Some(word) = given.operands.first() {
            return Err(self.command_error(&format!("Extra option: \"{word}\"\n{help}")));
        }
        match self.number_option("days")? {
            Some(days @ ..=0) => {
                let text = format!("Non-positive number \"{days}\" for option -days\n{help}");
                return Err(self.command_error(&text));
            }
            Some(_) if !self.should_make_certificate() => {
                let text = "Ignoring -days without -x509; not generating a certificate\n";
                self.process.eprint(text).await?;
            }
            _ => {}
        }
        let is_new = given.has("new") || given.has("newkey");
        if !is_new && !self.should_make_certificate() {
            if given.has("subj") {
                return Err(self.unsupported_error("changing the subject of a request"));
            }
            return self.print_request(&self.load_request().await?).await;
        }
        let variable = self.process.env.get("OPENSSL_CONF").map(ToString::to_string);
        let name = given.value("config").or(variable.as_deref()).unwrap_or(DEFAULT_PATHS[0]);
        let config = self.load_config(name).await?;
        let hash = given.digest.or(self.setting(&config, "default_md").and_then(Hash::from_name));
        let digest = self.signing_digest(hash)?;
        let (request, key) = if given.has("in") && !is_new {
            let key = match given.value("key") {
                Some(name) => Some(self.load_key(name, "private key").await?),
                None => None,
            };
            (self.load_request().await?, key)
        } else {
            let key = self.load_or_generate_key(&config).await?;
            let subject = self.request_subject(&config).await?.to_der(StringStyle::OpenSsl);
            let mut list = Vec::new();
            if !self.should_make_certificate() {
                let section = given.value("reqexts").or(self.setting(&config, "req_extensions"));
                let ids = KeyIds { subject: key_id(&key.public_key()), authority: None };
                list = self.section_extensions(&config, section, &ids)?;
                if given.has("addext") && !list.is_empty() {
                    // OpenSSL 3.0 cannot add to the extensions of a request.
                    return Err("Error adding extensions defined via -addext\n".to_string().into());
                }
                list.extend(self.added_extensions(&config, &ids)?);
            }
            let parsed = Request::parse(&create_request(&subject, &key, &list, digest));
            (parsed.map_err(|error| self.command_error(&error.to_string()))?, Some(key))
        };
        if !self.should_make_certificate() {
            return self.print_request(&request).await;
        }
        if !request.extensions.is_empty() && !given.has("copy_extensions") {
            let text =
                "Warning: No -copy_extensions given; ignoring any extensions in the request\n";
            self.process.eprint(text).await?;
        }
        let mut unsigned =
            UnsignedCertificate::from_request(&request, self.should_copy_extensions()?);
        if given.has("in") && given.has("subj") {
            unsigned.subject = self.request_subject(&config).await?.to_der(StringStyle::OpenSsl);
        }
        let section = given.value("extensions").or(self.setting(&config, "x509_extensions"));
        let certificate = self.sign(unsigned, key, &config, section, digest).await?;
        self.print_certificate(&certificate).await
    }

    /// The key of `-key`, or a new one.
    async fn load_or_generate_key(&self, config: &Config) -> Outcome<PrivateKey> {
        let given = &self.args;
        let is_open = given.has("nodes")
            || given.has("noenc")
            || self.setting(config, "encrypt_key") == Some("no");
        let key = match given.value("key") {
            Some(name) if !given.has("keyout") => return self.load_key(name, "private key").await,
            _ if !is_open => return Err(self.unsupported_error("encrypted keys; add -nodes")),
            Some(name) => self.load_key(name, "private key").await?,
            None => self.generate_key(config).await?,
        };
        let name = given.value("keyout").or(self.setting(config, "default_keyfile"));
        self.write_file(name.unwrap_or("-"), key.to_pkcs8_pem().as_bytes(), true).await?;
        Ok(key)
    }

    /// The key that `-newkey` describes: `rsa`, `rsa:BITS`, `BITS`, `ec` or `ec:FILE`.
    async fn generate_key(&self, config: &Config) -> Outcome<PrivateKey> {
        let wanted = self.args.value("newkey").unwrap_or("rsa");
        let (algorithm, parameter) = match wanted.split_once(':') {
            Some((algorithm, parameter)) => (algorithm, Some(parameter)),
            None if wanted.parse::<u32>().is_ok() => ("rsa", Some(wanted)),
            None => (wanted, None),
        };
        let bits = parameter.or(self.setting(config, "default_bits")).unwrap_or("2048");
        let length = format!("rsa_keygen_bits:{bits}");
        let mut options: Vec<&str> = self.args.values("pkeyopt").collect();
        if algorithm.eq_ignore_ascii_case("rsa") {
            options.insert(0, &length);
        } else if let Some(file) = parameter {
            if !self.read_file(file).await?.starts_with(EC_PARAMETERS.as_bytes()) {
                return Err(self.unsupported_error("parameters other than those of P-256"));
            }
            options.insert(0, "ec_paramgen_curve:P-256");
        }
        let key = self.new_key(algorithm, &options, true).await?;
        self.process.eprint("-----\n").await?;
        Ok(key)
    }

    pub(super) async fn print_request(&self, request: &Request) -> Outcome {
        let given = &self.args;
        if given.has("verify") {
            if request.check_signature().is_err() {
                let text = "Certificate request self-signature verify failure\n";
                return Err(EarlyExit::Message(text.into()));
            }
            self.process.eprint("Certificate request self-signature verify OK\n").await?;
        }
        let mut text = String::new();
        for name in ["pubkey", "text", "subject", "modulus"] {
            text += &match name {
                _ if !given.has(name) => continue,
                "text" => format_request(request, self.omitted_parts("reqopt")?),
                "subject" => self.format_name_line("subject", &request.subject_name())?,
                _ => super::x509::format_key_option(name, &request.public_key),
            };
        }
        let mut output = text.into_bytes();
        if !given.has("noout") {
            let label =
                if given.has("newhdr") { "NEW CERTIFICATE REQUEST" } else { "CERTIFICATE REQUEST" };
            output.extend(self.encode_output(label, &request.der)?);
        }
        self.write_output(&output).await?;
        Ok(0)
    }

    /// The value of `-certopt` or `-reqopt`.
    pub(super) fn omitted_parts(&self, option: &str) -> Outcome<&str> {
        let value = self.args.value(option).unwrap_or_default();
        let mut words = value.split(',').filter(|word| !word.is_empty());
        match words.find(|word| !OPTIONAL_PARTS.contains(word)) {
            Some(word) => Err(self.unsupported_error(&format!("-{option} {word}"))),
            None => Ok(value),
        }
    }

    /// The request of `-in`.
    pub(super) async fn load_request(&self) -> Outcome<Request> {
        let description =
            if self.command == "x509" { "certificate request input" } else { "X509 request" };
        let unable = format!("Unable to load {description}\n");
        let bytes = match self.read_file(self.args.value("in").unwrap_or_default()).await {
            Ok(bytes) => bytes,
            Err(EarlyExit::Message(text)) => return Err(EarlyExit::Message(text + &unable)),
            Err(exit) => return Err(exit),
        };
        let blocks = pem::parse_blocks(&bytes);
        let block = blocks.iter().find(|block| block.label.ends_with("CERTIFICATE REQUEST"));
        let der =
            if self.is_der("inform")? { Some(&bytes) } else { block.map(|block| &block.bytes) };
        let request = der.and_then(|der| Request::parse(der).ok());
        request.ok_or_else(|| {
            let line = "0480006C:PEM routines:get_name:no start line:../crypto/pem/pem_lib.c:760:Expecting: \
                        CERTIFICATE REQUEST";
            EarlyExit::Message(unable + &self.error_queue_line(line))
        })
    }

    /// Verifies a CSR's signature and prints its subject.
    pub(super) async fn verify_request(&self, request: &Request) -> Outcome<()> {
        if request.check_signature().is_err() {
            let text = "Certificate request self-signature did not match the contents\n";
            return Err(EarlyExit::Message(text.into()));
        }
        let name = format_name_default(&request.subject_name());
        let text = format!("Certificate request self-signature ok\nsubject={name}\n");
        Ok(self.process.eprint(text).await?)
    }
}

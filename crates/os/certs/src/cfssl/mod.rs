//! `cfssl` and `cfssljson`: create certificates from JSON descriptions, as in Kubernetes the Hard
//! Way and etcd's documentation.
//!
//! Left out: remote CAs, bundles, revocation, scans and the server.

mod csr_spec;
mod json;
mod output;
mod policy;

use pki::extension::{Content, Extension};
use pki::name::StringStyle;
use pki::{
    Certificate, Digest, PrivateKey, PublicKey, Request, Template, create_request, format_decimal,
    pem,
};
use posix::{OptionSupport, Process, ToolResult, format_time};

use crate::{EarlyExit, Outcome, key_id, now_s, random_bytes, random_serial};
use csr_spec::CsrSpec;
use json::{Error, quote_string};
use policy::{CaConfig, Policy, Profile};

pub(crate) use output::cfssljson;

const VERSION: &str = "Version: 1.2.0\nRevision: dev\nRuntime: go1.19.8\n";
const TOO_FEW_ARGUMENTS: &str = "not enough arguments are supplied --- please refer to the usage\n";
/// Commands of the real cfssl that are not supported.
const UNSUPPORTED_COMMANDS: [&str; 12] = [
    "bundle",
    "gencrl",
    "info",
    "ocspdump",
    "ocsprefresh",
    "ocspserve",
    "ocspsign",
    "revoke",
    "scan",
    "selfsign",
    "serve",
    "crl",
];
const COMMANDS: &str = "\tcertinfo\n\tgencert\n\tgenkey\n\tprint-defaults\n\tsign\n\tversion\n";

const USAGE: &str = "\tcfssl gencert -- generate a new key and signed certificate

Usage of gencert:
    Generate a new key and cert from CSR:
        cfssl gencert -initca CSRJSON
        cfssl gencert -ca cert -ca-key key [-config config] [-profile profile] [-hostname hostname] CSRJSON
        cfssl gencert -remote remote_host [-config config] [-profile profile] [-label label] [-hostname hostname] CSRJSON

    Re-generate a CA cert with the CA key and CSR:
        cfssl gencert -initca -ca-key key CSRJSON

    Re-generate a CA cert with the CA key and certificate:
        cfssl gencert -renewca -ca cert -ca-key key

Arguments:
        CSRJSON:    JSON file containing the request, use '-' for reading JSON from stdin

Flags:
  -initca=false: initialise new CA
  -remote=\"\": remote CFSSL server
  -ca=\"\": CA used to sign the new certificate
  -ca-key=\"\": CA private key
  -config=\"\": path to configuration file
  -hostname=\"\": Hostname for the cert, could be a comma-separated hostname list
  -profile=\"\": signing profile to use
  -label=\"\": key label to use in remote CFSSL server
  -loglevel=1: Log level (0 = DEBUG, 5 = FATAL)
";

const NO_HOSTS: &str = "This certificate lacks a \"hosts\" field. This makes it unsuitable for
websites. For more information see the Baseline Requirements for the Issuance and Management
of Publicly-Trusted Certificates, v.1.1.6, from the CA/Browser Forum (https://cabforum.org);
specifically, section 10.2.3 (\"Information Requirements\").";

/// The log levels in use.
const INFO: i64 = 1;
const WARNING: i64 = 2;
const ERROR: i64 = 3;

/// How a flag is handled.
pub(crate) fn flag_effect(flag: &str) -> Option<OptionSupport> {
    json::Flags::effect(flag)
}

/// One invocation of a command.
struct Invocation<'a> {
    process: &'a Process,
    flags: json::Flags,
}

pub(crate) async fn cfssl(process: Process) -> ToolResult {
    run_and_report(&process, &process.text_arguments()).await
}

/// `cfssl-certinfo` is `cfssl certinfo` as a program of its own.
pub(crate) async fn cfssl_certinfo(process: Process) -> ToolResult {
    let words = [vec!["certinfo".to_string()], process.text_arguments()].concat();
    run_and_report(&process, &words).await
}

async fn run_and_report(process: &Process, words: &[String]) -> ToolResult {
    match run(process, words).await {
        Ok(status) => Ok(status),
        Err(EarlyExit::Exit(exit)) => Err(exit),
        Err(EarlyExit::Message(text)) => {
            process.eprint(text).await?;
            Ok(1)
        }
    }
}

async fn run(process: &Process, words: &[String]) -> Outcome {
    let Some((command, words)) = words.split_first() else {
        let text = format!("No command is given.\nUsage:\nAvailable commands:\n{COMMANDS}");
        return Err(EarlyExit::Message(text));
    };
    if UNSUPPORTED_COMMANDS.contains(&command.as_str()) {
        return Err(EarlyExit::Message(format!("cfssl {command}: not in this lab\n")));
    }
    let flags = match json::Flags::parse(words) {
        Ok(flags) => flags,
        Err(json::FlagError::Unsupported(name)) => {
            return Err(EarlyExit::Message(format!("cfssl {command}: -{name}: not in this lab\n")));
        }
        Err(json::FlagError::Other(text)) => {
            process.eprint(text + if command == "gencert" { USAGE } else { "" }).await?;
            return Ok(2);
        }
    };
    let run = Invocation { process, flags };
    match command.as_str() {
        "version" => {
            process.print(VERSION).await?;
            Ok(0)
        }
        "print-defaults" => run.print_defaults().await,
        "certinfo" => run.certinfo().await,
        "gencert" if run.flags.is_on("renewca") => run.renew_ca().await,
        "sign" if !run.flags.value("csr").is_empty() => run.sign().await,
        "gencert" | "genkey" | "sign" if run.flags.operands.is_empty() => {
            Err(EarlyExit::Message(TOO_FEW_ARGUMENTS.into()))
        }
        "gencert" => run.gencert().await,
        "genkey" => run.genkey().await,
        "sign" => run.sign().await,
        _ => {
            let text = format!("Command {command} is not defined.\nUsage:\nAvailable commands:\n");
            Err(EarlyExit::Message(text + COMMANDS))
        }
    }
}

/// A private key and a CSR signed with it.
struct KeyAndCsr {
    key: PrivateKey,
    request: Vec<u8>,
}

impl Invocation<'_> {
    async fn log(&self, level: i64, text: &str) -> Outcome<()> {
        if level < self.flags.value("loglevel").parse().unwrap_or(INFO) {
            return Ok(());
        }
        let name = ["DEBUG", "INFO", "WARNING", "ERROR"][level.clamp(0, 3) as usize];
        let now_us = i64::try_from(self.process.kernel.wall_us()).unwrap_or(i64::MAX);
        let time = format_time(now_us, "%Y/%m/%d %H:%M:%S");
        Ok(self.process.eprint(format!("{time} [{name}] {text}\n")).await?)
    }

    /// A file's bytes, with Go's error.
    async fn read_file(&self, name: &str) -> Result<Vec<u8>, Error> {
        match self.process.open(name).await {
            Ok(mut reader) => Ok(reader.read_to_end().await),
            Err(error) => {
                let (first, rest) = error.split_at(1.min(error.len()));
                Err(Error::Plain(format!("open {name}: {}{rest}", first.to_lowercase())))
            }
        }
    }

    /// The description in the command's first operand.
    async fn load_csr_spec(&self) -> Outcome<CsrSpec> {
        let bytes = self.read_file(&self.flags.operands[0]).await?;
        Ok(CsrSpec::parse(&bytes)?)
    }

    async fn load_policy(&self) -> Outcome<Option<Policy>> {
        let name = self.flags.value("config");
        if name.is_empty() {
            return Ok(None);
        }
        let bytes = self
            .read_file(name)
            .await
            .map_err(|_| Error::config("could not read configuration file"));
        let policy = bytes.and_then(|bytes| Policy::parse(&bytes));
        // The real cfssl also omits the trailing newline.
        policy
            .map(Some)
            .map_err(|error| EarlyExit::Message(format!("Failed to load config file: {error}")))
    }

    async fn gencert(&self) -> Outcome {
        let policy = self.load_policy().await?;
        let mut wanted = self.load_csr_spec().await?;
        wanted.override_common_name(self.flags.value("cn"));
        if self.flags.is_on("initca") {
            return self.init_ca(&wanted).await;
        }
        if wanted.authority.is_some() {
            return Err(Error::plain("ca section only permitted in initca").into());
        }
        wanted.override_hosts(self.flags.value("hostname"));
        if policy.is_none() {
            for (flag, description) in [("ca", "certificate"), ("ca-key", "key")] {
                if self.flags.value(flag).is_empty() {
                    let text = format!("need a CA {description} (provide one with -{flag})");
                    self.log(ERROR, &text).await?;
                    return Ok(0);
                }
            }
        }
        let generated = self.generate_csr(&wanted, None).await?;
        let policy = policy.unwrap_or_default();
        let certificate = self.sign_csr(&generated.request, &policy).await?;
        if wanted.hosts.is_empty() {
            self.log(WARNING, NO_HOSTS).await?;
        }
        self.print_results(Some(&certificate), Some(&generated.request), Some(&generated.key)).await
    }

    async fn genkey(&self) -> Outcome {
        let wanted = self.load_csr_spec().await?;
        if self.flags.is_on("initca") {
            let generated = self.generate_csr(&wanted, None).await?;
            let certificate = self.self_sign(&wanted, &generated).await?;
            return self
                .print_results(Some(&certificate), Some(&generated.request), Some(&generated.key))
                .await;
        }
        if wanted.authority.is_some() {
            return Err(Error::plain("ca section only permitted in initca").into());
        }
        let generated = self.generate_csr(&wanted, None).await?;
        self.print_results(None, Some(&generated.request), Some(&generated.key)).await
    }

    /// Creates a self-signed CA with a new key, or with the one in `-ca-key`.
    async fn init_ca(&self, wanted: &CsrSpec) -> Outcome {
        let key = match self.flags.value("ca-key") {
            "" => {
                let text = "generating a new CA key and certificate from CSR";
                self.log(INFO, text).await?;
                None
            }
            name => {
                self.log(INFO, "re-generate a CA certificate from CSR and CA key").await?;
                match self.load_private_key(name).await {
                    Ok(key) => Some(key),
                    Err(error) => {
                        self.log(ERROR, &error.to_string()).await?;
                        return Err(error.into());
                    }
                }
            }
        };
        let generated = self.generate_csr(wanted, key).await?;
        let certificate = self.self_sign(wanted, &generated).await?;
        self.print_results(Some(&certificate), Some(&generated.request), Some(&generated.key)).await
    }

    /// Signs the certificate of `-ca` again, with the same key, subject and length of validity.
    async fn renew_ca(&self) -> Outcome {
        self.log(INFO, "re-generate a CA certificate from CA cert and key").await?;
        let old = self.load_certificate(self.flags.value("ca")).await?;
        let key = self.load_private_key(self.flags.value("ca-key")).await?;
        if key.public_key() != old.public_key {
            return Err(Error::coded(2_300, "Private key does not match public key").into());
        }
        let path_len_max = old.extensions.iter().find_map(|extension| match extension.content() {
            Some(Content::BasicConstraints { path_len_max, .. }) => path_len_max,
            _ => None,
        });
        let expiry_s = Some(old.not_after_s - old.not_before_s);
        let authority = Some(CaConfig { expiry_s, path_len_max });
        let wanted = CsrSpec { subject: old.subject_name(), authority, ..CsrSpec::default() };
        let generated = self.generate_csr(&wanted, Some(key)).await?;
        let certificate = self.self_sign(&wanted, &generated).await?;
        self.print_results(Some(&certificate), None, None).await
    }

    async fn load_certificate(&self, name: &str) -> Result<Certificate, Error> {
        let blocks = pem::parse_blocks(&self.read_file(name).await?);
        let found = blocks.first().and_then(|block| Certificate::parse(&block.bytes).ok());
        found.ok_or(Error::coded(1_002, "Failed to decode certificate"))
    }

    async fn load_private_key(&self, name: &str) -> Result<PrivateKey, Error> {
        let bytes = self.read_file(name).await?;
        PrivateKey::parse_pem(&bytes)
            .map_err(|_| Error::coded(2_002, "Failed to decode private key"))
    }

    /// Builds a CSR from the description, generating a key if none is given.
    async fn generate_csr(&self, wanted: &CsrSpec, key: Option<PrivateKey>) -> Outcome<KeyAndCsr> {
        let key = match key {
            Some(key) => key,
            None => {
                self.log(INFO, "generate received request").await?;
                if !wanted.has_subject() {
                    let error = Error::coded(5_300, "missing subject information");
                    self.log(WARNING, &format!("invalid request: {error}")).await?;
                    self.log(ERROR, &format!("failed to process request: {error}")).await?;
                    return Err(error.into());
                }
                self.log(INFO, "received CSR").await?;
                let algorithm = &wanted.algorithm;
                let size = wanted.size;
                self.log(INFO, &format!("generating key: {algorithm}-{size}")).await?;
                match generate_key(self.process, algorithm, size) {
                    Ok(key) => key,
                    Err(error) => {
                        self.log(ERROR, &format!("failed to process request: {error}")).await?;
                        return Err(error.into());
                    }
                }
            }
        };
        let subject = wanted.subject.to_der(StringStyle::Go);
        let extensions = wanted.extensions();
        let request =
            create_request(&subject, &key, &extensions, digest_for_key(&key.public_key()));
        self.log(INFO, "encoded CSR").await?;
        Ok(KeyAndCsr { key, request })
    }

    /// Creates the CA's self-signed certificate.
    async fn self_sign(&self, wanted: &CsrSpec, generated: &KeyAndCsr) -> Outcome<Vec<u8>> {
        let subject = wanted.subject.to_der(StringStyle::Go);
        let profile = Profile::for_ca(wanted.authority.as_ref());
        let public = generated.key.public_key();
        let extensions = profile.extensions(&key_id(&public), None, &[]);
        self.issue_certificate(&profile, &subject, &subject, &public, &extensions, &generated.key)
            .await
    }

    /// Signs a CSR with the CA in `-ca`.
    async fn sign_csr(&self, request: &[u8], policy: &Policy) -> Outcome<Vec<u8>> {
        let name = self.flags.value("ca");
        let key = self.flags.value("ca-key");
        if name.is_empty() || key.is_empty() {
            return Err(Error::coded(2_000, "Unknown private key error").into());
        }
        let authority = self.load_certificate(name).await?;
        let key = self.load_private_key(key).await.map_err(|error| match error {
            Error::Plain(text) => Error::coded(1_001, &text),
            error => error,
        })?;
        let profile = policy.profile(self.flags.value("profile"))?;
        if key.public_key() != authority.public_key {
            let text = "x509: provided PrivateKey doesn't match parent's PublicKey";
            return Err(Error::coded(1_000, text).into());
        }
        let request = Request::parse(request)
            .map_err(|_| Error::coded(9_002, "certificate request is malformed"))?;
        let mut hosts = CsrSpec::default();
        hosts.override_hosts(self.flags.value("hostname"));
        let names = if hosts.hosts.is_empty() {
            csr_spec::requested_sans(&request)
        } else {
            hosts.alternative_names()
        };
        let id = key_id(&request.public_key);
        let extensions = profile.extensions(&id, Some(&authority.subject_key_id), &names);
        let issuer = &authority.subject;
        let subject = &request.subject;
        self.issue_certificate(&profile, issuer, subject, &request.public_key, &extensions, &key)
            .await
    }

    async fn issue_certificate(
        &self,
        profile: &Profile,
        issuer: &[u8],
        subject: &[u8],
        public_key: &PublicKey,
        extensions: &[Extension],
        key: &PrivateKey,
    ) -> Outcome<Vec<u8>> {
        // Round to the nearest minute and backdate to allow for clock skew.
        let not_before_s = (now_s(self.process) + 30).div_euclid(60) * 60 - profile.backdate_s;
        let not_after_s = not_before_s.saturating_add(profile.expiry_s);
        let template =
            Template { issuer, subject, not_before_s, not_after_s, public_key, extensions };
        let serial = random_serial(self.process);
        let certificate = template.sign(&serial, key, digest_for_key(&key.public_key()));
        let text = format!("signed certificate with serial number {}", format_decimal(&serial));
        self.log(INFO, &text).await?;
        Ok(certificate)
    }

    async fn sign(&self) -> Outcome {
        let policy = self.load_policy().await?.unwrap_or_default();
        let flag = Some(self.flags.value("csr")).filter(|name| !name.is_empty());
        let mut names = flag.into_iter().chain(self.flags.operands.iter().map(String::as_str));
        let file = self.read_file(names.next().unwrap_or_default()).await?;
        if names.next().is_some() {
            return Err(Error::plain("cfssl sign: a subject file: not in this lab").into());
        }
        let blocks = pem::parse_blocks(&file);
        let block = blocks.iter().find(|block| block.label.ends_with("CERTIFICATE REQUEST"));
        let block = block.ok_or(Error::coded(9_002, "certificate request is malformed"))?;
        let certificate = self.sign_csr(&block.bytes, &policy).await?;
        self.print_results(Some(&certificate), Some(&block.bytes), None).await
    }

    /// Prints the results as one line of JSON.
    async fn print_results(
        &self,
        certificate: Option<&[u8]>,
        request: Option<&[u8]>,
        key: Option<&PrivateKey>,
    ) -> Outcome {
        let certificate = certificate.map(|der| ("cert", pem::encode("CERTIFICATE", der)));
        let request = request.map(|der| ("csr", pem::encode("CERTIFICATE REQUEST", der)));
        let key = key.map(|key| ("key", key.to_pem()));
        let parts = [certificate, request, key].into_iter().flatten();
        let parts: Vec<String> =
            parts.map(|(name, value)| format!("\"{name}\":{}", quote_string(&value))).collect();
        self.process.print(format!("{{{}}}\n", parts.join(","))).await?;
        Ok(0)
    }
}

fn generate_key(process: &Process, algorithm: &str, size: u64) -> Result<PrivateKey, Error> {
    let wrong = |text: &str| Err(Error::coded(2_400, text));
    match (algorithm, size) {
        ("rsa", ..2_048) => wrong("RSA key is too weak"),
        ("rsa", 8_193..) => wrong("RSA key size too large"),
        ("rsa", 4_097..) => Err(Error::plain("not in this lab: RSA keys of more than 4096 bits")),
        ("rsa", size) => Ok(PrivateKey::rsa_from_seed(size as usize, &random_bytes(process, 32)).0),
        ("ecdsa", 256) => Ok(PrivateKey::from_seed(&random_bytes(process, 32))),
        ("ecdsa", 384 | 521) => Err(Error::plain("not in this lab: curves beside P-256")),
        ("ecdsa", _) => wrong("invalid curve"),
        _ => wrong("invalid algorithm"),
    }
}

/// The signature digest for a key of this size.
fn digest_for_key(key: &PublicKey) -> Digest {
    match key {
        PublicKey::Rsa(key) if key.modulus.len() >= 512 => Digest::Sha512,
        PublicKey::Rsa(key) if key.modulus.len() >= 384 => Digest::Sha384,
        _ => Digest::Sha256,
    }
}

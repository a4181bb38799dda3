//! `openssl`: dispatches to its subcommands.

mod config;
mod files;
mod keys;
mod options;
mod req;
mod s_client;
mod sign;
mod subject;
mod sums;
mod text;
mod verify;
mod x509;

use pki::{Certificate, pem};
use posix::{OptionSupport, Process, ToolResult};

use crate::{EarlyExit, Outcome};
pub use config::DEFAULT as DEFAULT_CONFIG;
use options::ParsedArgs;

/// The version in Debian 12, which the machine mirrors.
const VERSION: &str = "OpenSSL 3.0.19 27 Jan 2026 (Library: OpenSSL 3.0.19 27 Jan 2026)";

/// Commands of the real openssl that are not supported.
const UNSUPPORTED_COMMANDS: &str = "asn1parse ca ciphers cmp cms crl crl2pkcs7 dhparam dsa dsaparam engine errstr \
    fipsinstall gendsa help info kdf list mac nseq ocsp passwd pkcs12 pkcs7 pkeyparam pkeyutl prime rehash \
    rsautl s_server s_time sess_id smime speed spkac srp storeutl ts aes-128-cbc aes-256-cbc des3 rmd160 \
    sha3-256 sha3-512 sha512-256 blake2b512 blake2s256";

/// OpenSSL's verification error for a server's chain and host name or address, if there is one.
pub(crate) fn verification_error(
    chain: &[Certificate],
    trusted: &[Certificate],
    host: &str,
    now_s: i64,
) -> Option<String> {
    let (leaf, untrusted) = chain.split_first()?;
    let purpose = Some(pki::ExtKeyUsage::ServerAuth);
    let wanted = verify::VerifyParams { trusted, untrusted, now_s, purpose, ..Default::default() };
    let (_, faults) = verify::verify_chain(leaf, &wanted);
    if let Some(fault) = faults.first() {
        return Some(format!("SSL certificate problem: {}", fault.text));
    }
    // Unlike the openssl command, clients use the common name only if there are no alternative
    // names at all.
    let has_names = !leaf.ip_addresses.is_empty() && leaf.verify_host(host).is_err();
    let is_other = has_names || !x509::matches_host(leaf, host);
    is_other.then(|| {
        format!("SSL: no alternative certificate subject name matches target host name '{host}'")
    })
}

/// How a command handles an option.
pub(crate) fn option_effect(command: &str, option: &str) -> Option<OptionSupport> {
    options::table_for_command(command)?.effect(option)
}

/// One invocation of a command.
struct Invocation<'a> {
    process: &'a Process,
    /// Its name.
    command: &'a str,
    args: ParsedArgs,
}

pub(crate) async fn openssl(process: Process) -> ToolResult {
    let end = match run(&process).await {
        Ok(status) => return Ok(status),
        Err(end) => end,
    };
    match end {
        EarlyExit::Exit(exit) => Err(exit),
        EarlyExit::Message(text) => {
            process.eprint(text).await?;
            Ok(1)
        }
    }
}

async fn run(process: &Process) -> Outcome {
    let Some(command) = process.arguments().first() else {
        return Err("openssl: not in this lab: the list of all commands\n".to_string().into());
    };
    let command = command.text().into_owned();
    let Some(table) = options::table_for_command(&command) else {
        return Err(EarlyExit::Message(
            if UNSUPPORTED_COMMANDS.split(' ').any(|absent| absent == command) {
                format!("openssl: {command}: not in this lab\n")
            } else {
                format!("Invalid command '{command}'; type \"help\" for a list.\n")
            },
        ));
    };
    let args = ParsedArgs::parse(&command, &process.arguments()[1..], &table)?;
    let run = Invocation { process, command: &command, args };
    match run.command {
        "version" => {
            let short = VERSION.split(" (").next().unwrap_or(VERSION);
            // `-a` and similar options, which print build details, are not supported.
            let text = if run.args.has("v") { short } else { VERSION };
            process.print(format!("{text}\n")).await?;
            Ok(0)
        }
        "genrsa" => run.genrsa().await,
        "ecparam" => run.ecparam().await,
        "genpkey" => run.genpkey().await,
        "rsa" | "ec" | "pkey" | "pkcs8" => run.convert_key().await,
        "req" => run.req().await,
        "x509" => run.x509().await,
        "verify" => run.verify().await,
        "s_client" => run.s_client().await,
        "base64" | "enc" => run.base64().await,
        "rand" => run.rand().await,
        _ => run.dgst().await,
    }
}

impl Invocation<'_> {
    /// An error that begins with the command's name.
    fn command_error(&self, text: &str) -> EarlyExit {
        EarlyExit::Message(format!("{}: {text}\n", self.command))
    }

    /// The error for an unsupported feature.
    fn unsupported_error(&self, feature: &str) -> EarlyExit {
        EarlyExit::Message(format!("openssl {}: not in this lab: {feature}\n", self.command))
    }

    /// Whether `-inform` or `-outform` asks for DER rather than PEM.
    fn is_der(&self, option: &str) -> Outcome<bool> {
        let Some(form) = self.args.value(option) else { return Ok(false) };
        match form.to_ascii_lowercase().as_str() {
            "pem" => Ok(false),
            "der" => Ok(true),
            _ => Err(self.command_error(&format!(
                "Bad format \"{form}\"\n{0}: Invalid format \"{form}\" for option -{option}\n\
                 {0}: Use -help for summary.",
                self.command
            ))),
        }
    }

    /// `der` in the format of `-outform`.
    fn encode_output(&self, label: &str, der: &[u8]) -> Outcome<Vec<u8>> {
        Ok(if self.is_der("outform")? { der.to_vec() } else { pem::encode(label, der).into() })
    }

    /// A number that an option gives.
    fn number_option(&self, name: &str) -> Outcome<Option<i64>> {
        let Some(text) = self.args.value(name) else { return Ok(None) };
        let wrong = || {
            let help = format!("{}: Use -help for summary.", self.command);
            self.command_error(&format!("Can't parse \"{text}\" as a number\n{help}"))
        };
        text.parse().map(Some).map_err(|_| wrong())
    }
}

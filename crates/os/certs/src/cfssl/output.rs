//! cfssl's informational output, and `cfssljson`, which writes cfssl's JSON output to files.

use golang::unmarshal::{Value, unmarshal};
use pki::name::Name;
use pki::{Certificate, format_decimal, pem};
use posix::{Process, ToolResult, format_time};

use super::json::{Error, quote_string};
use super::{Invocation, TOO_FEW_ARGUMENTS};
use crate::{EarlyExit, Outcome};

const CONFIG: &str = r#"{
    "signing": {
        "default": {
            "expiry": "168h"
        },
        "profiles": {
            "www": {
                "expiry": "8760h",
                "usages": [
                    "signing",
                    "key encipherment",
                    "server auth"
                ]
            },
            "client": {
                "expiry": "8760h",
                "usages": [
                    "signing",
                    "key encipherment",
                    "client auth"
                ]
            }
        }
    }
}

"#;

const CSR: &str = r#"{
    "CN": "example.net",
    "hosts": [
        "example.net",
        "www.example.net"
    ],
    "key": {
        "algo": "ecdsa",
        "size": 256
    },
    "names": [
        {
            "C": "US",
            "ST": "CA",
            "L": "San Francisco"
        }
    ]
}

"#;

impl Invocation<'_> {
    pub(super) async fn print_defaults(&self) -> Outcome {
        let known = match self.flags.operands.first().map(String::as_str) {
            Some("config") => CONFIG,
            Some("csr") => CSR,
            Some(_) => "Default configurations are available for:\n\tconfig\n\tcsr\n",
            None => return Err(EarlyExit::Message(TOO_FEW_ARGUMENTS.into())),
        };
        self.process.print(known).await?;
        Ok(0)
    }

    pub(super) async fn certinfo(&self) -> Outcome {
        let name = match (self.flags.value("cert"), self.flags.value("csr")) {
            ("", "") => {
                let text = "Must specify certinfo target through -cert, -csr, or -domain";
                return Err(Error::plain(text).into());
            }
            ("", _) => return Err(Error::plain("cfssl certinfo: -csr: not in this lab").into()),
            (name, _) => name,
        };
        let certificate = self.load_certificate(name).await?;
        self.process.print(format_certinfo(&certificate)).await?;
        Ok(0)
    }
}

fn format_certinfo(certificate: &Certificate) -> String {
    let date = |unix_s: i64| {
        quote_string(&format_time(unix_s.saturating_mul(1_000_000), "%Y-%m-%dT%H:%M:%SZ"))
    };
    // Without zeros in front, as Go prints a byte.
    let id = |id: &[u8]| {
        let bytes: Vec<String> = id.iter().map(|byte| format!("{byte:X}")).collect();
        quote_string(&bytes.join(":"))
    };
    let mut fields = vec![
        format!("\"subject\": {}", format_name(&certificate.subject_name())),
        format!("\"issuer\": {}", format_name(&certificate.issuer_name())),
        format!("\"serial_number\": {}", quote_string(&format_decimal(&certificate.serial))),
    ];
    let addresses = certificate.ip_addresses.iter().map(ToString::to_string);
    let hosts: Vec<String> = certificate.dns_names.iter().cloned().chain(addresses).collect();
    if !hosts.is_empty() {
        fields.push(format!("\"sans\": {}", format_list(&hosts, 4)));
    }
    fields.push(format!("\"not_before\": {}", date(certificate.not_before_s)));
    fields.push(format!("\"not_after\": {}", date(certificate.not_after_s)));
    let algorithm = certificate.algorithm.map_or(String::new(), |algorithm| {
        let digest = algorithm.digest.name();
        if algorithm.is_rsa { format!("{digest}WithRSA") } else { format!("ECDSAWith{digest}") }
    });
    fields.push(format!("\"sigalg\": {}", quote_string(&algorithm)));
    fields.push(format!("\"authority_key_id\": {}", id(&certificate.authority_key_id())));
    fields.push(format!("\"subject_key_id\": {}", id(&certificate.subject_key_id)));
    fields
        .push(format!("\"pem\": {}", quote_string(&pem::encode("CERTIFICATE", &certificate.der))));
    format!("{{\n  {}\n}}\n", fields.join(",\n  "))
}

fn format_name(name: &Name) -> String {
    let kinds = [
        ("common_name", "CN"),
        ("country", "C"),
        ("organization", "O"),
        ("organizational_unit", "OU"),
        ("locality", "L"),
        ("province", "ST"),
    ];
    let given = kinds.into_iter().filter(|(_, short)| !name.last_value(short).is_empty());
    let mut fields: Vec<String> = given
        .map(|(field, short)| format!("\"{field}\": {}", quote_string(name.last_value(short))))
        .collect();
    let all: Vec<String> = name.0.iter().map(|part| part.text.clone()).collect();
    fields.push(format!("\"names\": {}", format_list(&all, 6)));
    format!("{{\n    {}\n  }}", fields.join(",\n    "))
}

fn format_list(items: &[String], indent: usize) -> String {
    let lines: Vec<String> =
        items.iter().map(|item| format!("{:indent$}{}", "", quote_string(item))).collect();
    format!("[\n{}\n{:width$}]", lines.join(",\n"), "", width = indent - 2)
}

const CFSSLJSON_USAGE: &str = "Usage of cfssljson:
  -bare
    \tthe response from CFSSL is not wrapped in the API standard response
  -f string
    \tJSON input (default \"-\")
  -stdout
    \toutput the response instead of saving to a file
";

/// The files in cfssl's output: suffix, JSON field and mode.
const FILES: [(&str, &str, u32); 3] =
    [(".pem", "cert", 0o644), ("-key.pem", "key", 0o600), (".csr", "csr", 0o644)];

pub(crate) async fn cfssljson(process: Process) -> ToolResult {
    let mut is_bare = false;
    let mut to_stdout = false;
    let mut input = "-".to_string();
    let mut base = None;
    let mut words = process.text_arguments().into_iter();
    while let Some(word) = words.next() {
        // Go's flags end at the first operand, and cfssljson ignores all words after that.
        if !word.starts_with('-') || word == "-" || word == "--" {
            base = if word == "--" { words.next() } else { Some(word) };
            break;
        }
        let name = word.trim_start_matches('-');
        let is_on = |value| !matches!(value, "0" | "f" | "F" | "false" | "FALSE" | "False");
        match name.split_once('=').unwrap_or((name, "")) {
            ("bare", value) => is_bare = is_on(value),
            ("stdout", value) => to_stdout = is_on(value),
            ("f", "") => input = words.next().unwrap_or_default(),
            ("f", name) => input = name.into(),
            (name, _) => {
                let text = format!("flag provided but not defined: -{name}\n{CFSSLJSON_USAGE}");
                process.eprint(text).await?;
                return Ok(2);
            }
        }
    }
    let base = base.unwrap_or("cert".into());
    let bytes = match process.open(&input).await {
        Ok(mut reader) => reader.read_to_end().await,
        Err(error) => {
            let error = error.to_lowercase();
            process.eprint(format!("Failed to read input: open {input}: {error}\n")).await?;
            return Ok(1);
        }
    };
    let answer = match unmarshal(&bytes) {
        Ok(answer) => answer,
        Err(error) => {
            process.eprint(format!("Failed to parse input: {error}\n")).await?;
            return Ok(1);
        }
    };
    let result = if is_bare { &answer } else { answer.field("result") };
    if !is_bare && *answer.field("success") != Value::Bool(true) {
        process.eprint("Request failed:\n").await?;
        for error in answer.field("errors").items() {
            process.eprint(format!("\t{}\n", error.field("message").text())).await?;
        }
        return Ok(1);
    }
    for (ending, field, mode) in FILES {
        let long = match field {
            "cert" => "certificate",
            "key" => "private_key",
            _ => "certificate_request",
        };
        let contents = [field, long].map(|name| result.field(name).text());
        let Some(contents) = contents.into_iter().find(|text| !text.is_empty()) else { continue };
        if to_stdout {
            process.print(format!("{contents}\n")).await?;
            continue;
        }
        let path = process.absolute_path(format!("{base}{ending}"));
        let files = process.files();
        let is_new = !files.exists(&path);
        let written = files.write(&path, contents.as_bytes(), process.user);
        let written = written.and_then(|()| {
            if is_new && mode == 0o600 { files.set_mode(&path, mode) } else { Ok(()) }
        });
        if let Err(error) = written {
            let error = error.to_lowercase();
            process.eprint(format!("open {base}{ending}: {error}\n")).await?;
            return Ok(1);
        }
    }
    Ok(0)
}

//! Certificates, requests and keys as text, as `-text` prints them.

use core::net::IpAddr;

use pki::extension::{AlternativeName, Content, Extension};
use pki::name::Name;
use pki::{Certificate, PrivateKey, PublicKey, Request, SignatureAlgorithm};
use posix::format_time;

/// Key usages in the order of their bits: in configurations, and as text.
pub(super) const KEY_USAGES: [(&str, &str); 9] = [
    ("digitalSignature", "Digital Signature"),
    ("nonRepudiation", "Non Repudiation"),
    ("keyEncipherment", "Key Encipherment"),
    ("dataEncipherment", "Data Encipherment"),
    ("keyAgreement", "Key Agreement"),
    ("keyCertSign", "Certificate Sign"),
    ("cRLSign", "CRL Sign"),
    ("encipherOnly", "Encipher Only"),
    ("decipherOnly", "Decipher Only"),
];

/// Netscape's certificate types in the order of their bits: in configurations, and as text.
pub(super) const CERT_TYPES: [(&str, &str); 8] = [
    ("client", "SSL Client"),
    ("server", "SSL Server"),
    ("email", "S/MIME"),
    ("objsign", "Object Signing"),
    ("reserved", "Unused"),
    ("sslCA", "SSL CA"),
    ("emailCA", "S/MIME CA"),
    ("objCA", "Object Signing CA"),
];

pub(super) struct ExtUsage {
    pub(super) oid: &'static [u8],
    short: &'static str,
    long: &'static str,
}

impl ExtUsage {
    /// Whether `word` is its short name, its long name or its dotted identifier.
    pub(super) fn has_name(&self, word: &str) -> bool {
        [self.short, self.long, &format_oid(self.oid)].contains(&word)
    }
}

const fn ext_usage(oid: &'static [u8], short: &'static str, long: &'static str) -> ExtUsage {
    ExtUsage { oid, short, long }
}

pub(super) const EXT_USAGES: [ExtUsage; 7] = [
    ext_usage(pki::extension::SERVER_AUTH, "serverAuth", "TLS Web Server Authentication"),
    ext_usage(pki::extension::CLIENT_AUTH, "clientAuth", "TLS Web Client Authentication"),
    ext_usage(&[0x2b, 6, 1, 5, 5, 7, 3, 3], "codeSigning", "Code Signing"),
    ext_usage(&[0x2b, 6, 1, 5, 5, 7, 3, 4], "emailProtection", "E-mail Protection"),
    ext_usage(&[0x2b, 6, 1, 5, 5, 7, 3, 8], "timeStamping", "Time Stamping"),
    ext_usage(&[0x2b, 6, 1, 5, 5, 7, 3, 9], "OCSPSigning", "OCSP Signing"),
    ext_usage(pki::extension::ANY_EXT_KEY_USAGE, "anyExtendedKeyUsage", "Any Extended Key Usage"),
];

/// `Dec 23 16:45:08 2026 GMT`.
pub(super) fn format_date(unix_s: i64) -> String {
    format_time(unix_s.saturating_mul(1_000_000), "%b %e %H:%M:%S %Y GMT")
}

/// `2A2EB4`.
pub(super) fn format_hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02X}")).collect()
}

/// `2A:2E:B4`.
pub(super) fn format_colon_hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02X}")).collect::<Vec<_>>().join(":")
}

/// A name as openssl shows it; `style` is the value of `-nameopt`.
pub(super) fn format_name(name: &Name, style: &str) -> Option<String> {
    let parts = name.0.iter();
    let one = |between: &'static str, equals: &'static str, quotes: bool| {
        let mut text = String::new();
        for (at, part) in parts.clone().enumerate() {
            text += match (at, part.is_joined) {
                (0, _) => "",
                (_, true) => " + ",
                (_, false) => between,
            };
            let is_odd = quotes && part.text.contains([',', '+', '"', '\\', '<', '>', ';']);
            let value = if is_odd {
                format!("\"{}\"", part.text.replace('\\', "\\\\").replace('"', "\\\""))
            } else {
                part.text.clone()
            };
            let escaped = value.bytes().map(|byte| match byte {
                0x80.. => format!("\\{byte:02X}"),
                _ => char::from(byte).into(),
            });
            text += &format!("{}{equals}{}", part.kind.short, escaped.collect::<String>());
        }
        text
    };
    match style {
        "" | "oneline" => Some(one(", ", " = ", true)),
        "compat" => {
            let part = |part: &pki::name::Attribute| format!("/{}={}", part.kind.short, part.text);
            Some(parts.map(part).collect())
        }
        "RFC2253" | "rfc2253" => {
            let escaped = |text: &str| -> String {
                let odd =
                    |c: char| if ",+\"\\<>;".contains(c) { format!("\\{c}") } else { c.into() };
                text.chars().map(odd).collect()
            };
            let part = |part: &pki::name::Attribute| {
                format!("{}={}", part.kind.short, escaped(&part.text))
            };
            Some(parts.rev().map(part).collect::<Vec<_>>().join(","))
        }
        "multiline" => {
            let part = |part: &pki::name::Attribute| {
                format!("\n    {:<25} = {}", part.kind.long, part.text)
            };
            Some(parts.map(part).collect())
        }
        _ => None,
    }
}

pub(super) fn format_name_default(name: &Name) -> String {
    format_name(name, "").unwrap_or_default()
}

/// Hex bytes, `in_line` per line.
fn hex_dump(bytes: &[u8], in_line: usize, indent: usize) -> String {
    let lines: Vec<String> = bytes
        .chunks(in_line)
        .map(|line| {
            let shown: Vec<String> = line.iter().map(|byte| format!("{byte:02x}")).collect();
            format!("{:indent$}{}", "", shown.join(":"))
        })
        .collect();
    lines.join(":\n") + "\n"
}

/// A big integer, with a leading zero byte if its top bit is set.
fn dump_number(bytes: &[u8], indent: usize) -> String {
    let zero = if bytes.first().is_some_and(|first| *first >= 0x80) { &[0][..] } else { &[] };
    hex_dump(&[zero, bytes].concat(), 15, indent)
}

fn format_exponent(bytes: &[u8]) -> String {
    let value = bytes.iter().fold(0u64, |value, byte| value << 8 | u64::from(*byte));
    format!("{value} (0x{value:x})")
}

fn algorithm_name(algorithm: Option<SignatureAlgorithm>) -> String {
    match algorithm {
        Some(SignatureAlgorithm { is_rsa: true, digest }) => {
            format!("{}WithRSAEncryption", digest.name().to_lowercase())
        }
        Some(SignatureAlgorithm { is_rsa: false, digest }) => {
            format!("ecdsa-with-{}", digest.name())
        }
        None => "not in this lab".into(),
    }
}

fn format_public_key(key: &PublicKey) -> String {
    let head = "        Subject Public Key Info:\n            Public Key Algorithm: ";
    match key {
        PublicKey::Rsa(key) => format!(
            "{head}rsaEncryption\n                Public-Key: ({} bit)\n                Modulus:\n{}\
             {:16}Exponent: {}\n",
            modulus_bits(&key.modulus),
            dump_number(&key.modulus, 20),
            "",
            format_exponent(&key.exponent)
        ),
        PublicKey::P256(point) => format!(
            "{head}id-ecPublicKey\n                Public-Key: (256 bit)\n                pub:\n{}\
             {:16}ASN1 OID: prime256v1\n{:16}NIST CURVE: P-256\n",
            hex_dump(point, 15, 20),
            "",
            ""
        ),
        PublicKey::Other { .. } => format!("{head}not in this lab\n"),
    }
}

pub(super) fn modulus_bits(modulus: &[u8]) -> usize {
    let zeros = modulus.first().map_or(0, |first| first.leading_zeros() as usize);
    modulus.len() * 8 - zeros
}

fn format_signature(algorithm: Option<SignatureAlgorithm>, signature: &[u8]) -> String {
    let name = algorithm_name(algorithm);
    format!("    Signature Algorithm: {name}\n    Signature Value:\n{}", hex_dump(signature, 18, 8))
}

/// An extension's name and its value on one line.
fn extension_parts(extension: &Extension) -> (&'static str, String) {
    let Some(content) = extension.content() else {
        return ("X509v3 extension", "<invalid>".into());
    };
    match content {
        Content::BasicConstraints { is_ca, path_len_max } => {
            let path =
                path_len_max.map_or(String::new(), |path_len| format!(", pathlen:{path_len}"));
            (
                "X509v3 Basic Constraints",
                format!("CA:{}{path}", if is_ca { "TRUE" } else { "FALSE" }),
            )
        }
        Content::KeyUsage(usage) => {
            let all = KEY_USAGES.iter().enumerate();
            let given =
                all.filter(|(bit, _)| usage >> (15 - bit) & 1 == 1).map(|(_, names)| names.1);
            ("X509v3 Key Usage", given.collect::<Vec<_>>().join(", "))
        }
        Content::ExtKeyUsage(usages) => {
            let name = |oid: &Vec<u8>| {
                let known = EXT_USAGES.iter().find(|usage| usage.oid == oid);
                known.map_or_else(|| format_oid(oid), |usage| usage.long.to_string())
            };
            let names: Vec<String> = usages.iter().map(name).collect();
            ("X509v3 Extended Key Usage", names.join(", "))
        }
        Content::AlternativeNames(names) => {
            let names: Vec<String> = names.iter().map(format_alternative_name).collect();
            ("X509v3 Subject Alternative Name", names.join(", "))
        }
        Content::SubjectKeyId(id) => ("X509v3 Subject Key Identifier", format_colon_hex(&id)),
        Content::AuthorityKeyId(id) => {
            let text = match extension.authority_certificate() {
                Some((issuer, serial)) => {
                    let issuer = format_name(&issuer, "compat").unwrap_or_default();
                    format!(
                        "keyid:{}\nDirName:{issuer}\nserial:{}",
                        format_colon_hex(&id),
                        format_colon_hex(&serial)
                    )
                }
                None => format_colon_hex(&id),
            };
            ("X509v3 Authority Key Identifier", text)
        }
        Content::NetscapeCertType(bits) => {
            let given = (0..8).filter(|bit| bits >> (7 - bit) & 1 == 1);
            let names: Vec<&str> = given.map(|bit: usize| CERT_TYPES[bit].1).collect();
            ("Netscape Cert Type", names.join(", "))
        }
        Content::NetscapeComment(text) => ("Netscape Comment", text),
        Content::Other => ("", format_hex(&extension.value)),
    }
}

fn format_alternative_name(name: &AlternativeName) -> String {
    match name {
        AlternativeName::Dns(name) => format!("DNS:{name}"),
        AlternativeName::Email(name) => format!("email:{name}"),
        AlternativeName::Uri(name) => format!("URI:{name}"),
        AlternativeName::Ip(IpAddr::V4(address)) => format!("IP Address:{address}"),
        AlternativeName::Ip(IpAddr::V6(address)) => {
            let parts: Vec<String> =
                address.segments().iter().map(|part| format!("{part:X}")).collect();
            format!("IP Address:{}", parts.join(":"))
        }
        AlternativeName::Other(_) => "othername:<unsupported>".into(),
    }
}

/// `1.3.6.1`.
fn format_oid(oid: &[u8]) -> String {
    let mut numbers = Vec::new();
    let mut value = 0u64;
    for byte in oid {
        value = value << 7 | u64::from(byte & 0x7f);
        if byte & 0x80 == 0 {
            if numbers.is_empty() {
                let first = (value / 40).min(2);
                numbers.extend([first, value - 40 * first]);
            } else {
                numbers.push(value);
            }
            value = 0;
        }
    }
    numbers.iter().map(u64::to_string).collect::<Vec<_>>().join(".")
}

pub(super) fn format_extension(extension: &Extension, indent: usize) -> String {
    let (name, text) = extension_parts(extension);
    let name = if name.is_empty() { format_oid(&extension.oid) } else { name.to_string() };
    let critical = if extension.is_critical { "critical" } else { "" };
    let text = text.replace('\n', &format!("\n{:indent$}    ", ""));
    format!("{:indent$}{name}: {critical}\n{:indent$}    {text}\n", "", "")
}

/// The names by which `-ext` asks for extensions.
pub(super) fn extension_name(extension: &Extension) -> &'static str {
    match extension.content() {
        Some(Content::BasicConstraints { .. }) => "basicConstraints",
        Some(Content::KeyUsage(_)) => "keyUsage",
        Some(Content::ExtKeyUsage(_)) => "extendedKeyUsage",
        Some(Content::AlternativeNames(_)) => "subjectAltName",
        Some(Content::SubjectKeyId(_)) => "subjectKeyIdentifier",
        Some(Content::AuthorityKeyId(_)) => "authorityKeyIdentifier",
        Some(Content::NetscapeCertType(_)) => "nsCertType",
        Some(Content::NetscapeComment(_)) => "nsComment",
        _ => "",
    }
}

/// Parts that `-certopt` and `-reqopt` can leave out.
pub(super) const OPTIONAL_PARTS: [&str; 12] = [
    "no_header",
    "no_version",
    "no_serial",
    "no_signame",
    "no_validity",
    "no_subject",
    "no_issuer",
    "no_pubkey",
    "no_sigdump",
    "no_aux",
    "no_extensions",
    "no_attributes",
];

pub(super) fn format_certificate(certificate: &Certificate, without: &str) -> String {
    let has = |part: &str| !without.split(',').any(|word| word == part);
    let mut text = String::new();
    let mut add = |part: &str, more: String| {
        if has(part) {
            text += &more;
        }
    };
    add("no_header", "Certificate:\n    Data:\n".into());
    let version = if certificate.is_v3 { "3 (0x2)" } else { "1 (0x0)" };
    add("no_version", format!("        Version: {version}\n"));
    add("no_serial", format_serial(&certificate.serial));
    let name = algorithm_name(certificate.algorithm);
    add("no_signame", format!("        Signature Algorithm: {name}\n"));
    add(
        "no_issuer",
        format!("        Issuer: {}\n", format_name_default(&certificate.issuer_name())),
    );
    let from = format_date(certificate.not_before_s);
    let to = format_date(certificate.not_after_s);
    let validity = format!("            Not Before: {from}\n            Not After : {to}\n");
    add("no_validity", format!("        Validity\n{validity}"));
    add(
        "no_subject",
        format!("        Subject: {}\n", format_name_default(&certificate.subject_name())),
    );
    add("no_pubkey", format_public_key(&certificate.public_key));
    if !certificate.extensions.is_empty() {
        let list = certificate.extensions.iter().map(|extension| format_extension(extension, 12));
        add("no_extensions", format!("        X509v3 extensions:\n{}", list.collect::<String>()));
    }
    add("no_sigdump", format_signature(certificate.algorithm, &certificate.signature));
    text
}

/// Short numbers are shown in decimal, too.
fn format_serial(serial: &[u8]) -> String {
    if serial.len() < 8 {
        let value = serial.iter().fold(0u64, |value, byte| value << 8 | u64::from(*byte));
        return format!("        Serial Number: {value} (0x{value:x})\n");
    }
    let shown: Vec<String> = serial.iter().map(|byte| format!("{byte:02x}")).collect();
    format!("        Serial Number:\n            {}\n", shown.join(":"))
}

pub(super) fn format_request(request: &Request, without: &str) -> String {
    let has = |part: &str| !without.split(',').any(|word| word == part);
    let mut text = String::new();
    let mut add = |part: &str, more: String| {
        if has(part) {
            text += &more;
        }
    };
    add("no_header", "Certificate Request:\n    Data:\n".into());
    add("no_version", "        Version: 1 (0x0)\n".into());
    add(
        "no_subject",
        format!("        Subject: {}\n", format_name_default(&request.subject_name())),
    );
    add("no_pubkey", format_public_key(&request.public_key));
    let none = if request.extensions.is_empty() { "            (none)\n" } else { "" };
    add("no_attributes", format!("        Attributes:\n{none}"));
    let list = request.extensions.iter().map(|extension| format_extension(extension, 16));
    add(
        "no_extensions",
        format!("            Requested Extensions:\n{}", list.collect::<String>()),
    );
    add("no_sigdump", format_signature(request.algorithm, &request.signature));
    text
}

/// A private key, with all its secrets.
pub(super) fn format_private_key(key: &PrivateKey) -> String {
    match key.public_key() {
        PublicKey::Rsa(public) => {
            let names =
                ["privateExponent", "prime1", "prime2", "exponent1", "exponent2", "coefficient"];
            let parts = names.into_iter().zip(key.rsa_components());
            let parts = parts.map(|(name, number)| format!("{name}:\n{}", dump_number(&number, 4)));
            format!(
                "Private-Key: ({} bit, 2 primes)\nmodulus:\n{}publicExponent: {}\n{}",
                modulus_bits(&public.modulus),
                dump_number(&public.modulus, 4),
                format_exponent(&public.exponent),
                parts.collect::<String>()
            )
        }
        public => format!(
            "Private-Key: (256 bit)\npriv:\n{}pub:\n{}ASN1 OID: prime256v1\nNIST CURVE: P-256\n",
            hex_dump(&key.scalar().unwrap_or_default(), 15, 4),
            hex_dump(&public.raw_bytes(), 15, 4)
        ),
    }
}

#[cfg(test)]
mod tests {
    use pki::{Digest, KeyPair, create_request, pem};
    use test_support::mutations;

    use super::*;

    macro_rules! fixture {
        ($name:literal) => {
            include_bytes!(concat!("../../../../etcd/pki/tests/files/", $name))
        };
    }

    const EC: (&[u8], &[u8]) = (fixture!("ec.crt"), fixture!("ec.key"));
    const RSA: (&[u8], &[u8]) = (fixture!("rsa.crt"), fixture!("rsa.key"));

    /// Damaged versions of a PEM file, and of the DER inside it.
    fn damaged_copies(file: &[u8]) -> Vec<Vec<u8>> {
        let block = pem::parse_blocks(file).pop().expect("a block");
        let encoded = |der: Vec<u8>| pem::encode(&block.label, &der).into_bytes();
        // Keeping the length lets most changes reach the inner parsers.
        let flipped = (0..block.bytes.len()).map(|at| {
            let mut der = block.bytes.clone();
            der[at] = der[at].wrapping_add(1 << (at % 8));
            der
        });
        mutations(&block.bytes, 100)
            .chain(flipped)
            .map(encoded)
            .chain(mutations(file, 100))
            .collect()
    }

    #[test]
    fn damaged_certificates_keys_and_requests_are_shown_or_rejected() {
        for (certificate, key) in [EC, RSA] {
            let parsed =
                Certificate::parse(&pem::parse_blocks(certificate)[0].bytes).expect("valid");
            let own = PrivateKey::parse_pem(key).expect("valid");
            for file in damaged_copies(certificate) {
                for other in pki::parse_cert_pool(&file).unwrap_or_default() {
                    format_certificate(&other, "");
                    let _ = other.check_signed_by(&other);
                }
            }
            for file in damaged_copies(key).iter().step_by(7) {
                let _ = KeyPair::parse(certificate, file);
                if let Ok(other) = PrivateKey::parse_pem(file) {
                    format_private_key(&other);
                    create_request(&parsed.subject, &other, &[], Digest::Sha256);
                }
            }
            let der = create_request(&parsed.subject, &own, &parsed.extensions, Digest::Sha256);
            for file in damaged_copies(pem::encode("CERTIFICATE REQUEST", &der).as_bytes()) {
                for other in
                    pem::parse_blocks(&file).iter().flat_map(|block| Request::parse(&block.bytes))
                {
                    format_request(&other, "");
                }
            }
        }
    }
}

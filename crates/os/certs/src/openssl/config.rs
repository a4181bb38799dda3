//! openssl's configuration files: sections of names and values, and the extensions that they describe.
//!
//! Left out: `.include`, and the extensions that etcd's certificates do not have.

use std::collections::BTreeMap;

use pki::extension::{AlternativeName, Content, Extension};

use super::text::{CERT_TYPES, EXT_USAGES, KEY_USAGES};

/// The request settings of the default `/etc/ssl/openssl.cnf`.
pub const DEFAULT: &str = "\
[ req ]
default_bits = 2048
default_keyfile = privkey.pem
distinguished_name = req_distinguished_name
attributes = req_attributes
x509_extensions = v3_ca
[ req_distinguished_name ]
countryName = Country Name (2 letter code)
countryName_default = AU
stateOrProvinceName = State or Province Name (full name)
stateOrProvinceName_default = Some-State
localityName = Locality Name (eg, city)
0.organizationName = Organization Name (eg, company)
0.organizationName_default = Internet Widgits Pty Ltd
organizationalUnitName = Organizational Unit Name (eg, section)
commonName = Common Name (e.g. server FQDN or YOUR name)
emailAddress = Email Address
[ req_attributes ]
challengePassword = A challenge password
unstructuredName = An optional company name
[ v3_ca ]
subjectKeyIdentifier=hash
authorityKeyIdentifier=keyid:always,issuer
basicConstraints = critical,CA:true
[ v3_req ]
basicConstraints = CA:FALSE
keyUsage = nonRepudiation, digitalSignature, keyEncipherment
[ usr_cert ]
basicConstraints = CA:FALSE
subjectKeyIdentifier=hash
authorityKeyIdentifier=keyid,issuer
";

/// openssl's limit for a value after variables are expanded.
const VALUE_BYTES_MAX: usize = 65_536;

/// A file's sections. Settings before the first header are in the section `default`.
#[derive(Clone, Debug, Default)]
pub(super) struct Config {
    sections: Vec<(String, Vec<(String, String)>)>,
}

impl Config {
    /// Reads a file; the variables of `$ENV::NAME` are in `env`. The error is a line number
    /// and a reason.
    pub(super) fn parse(
        text: &str,
        env: &BTreeMap<String, String>,
    ) -> Result<Config, (usize, &'static str)> {
        let mut config = Config { sections: vec![("default".into(), Vec::new())] };
        let mut lines = text.trim_start_matches('\u{feff}').lines().enumerate();
        while let Some((number, line)) = lines.next() {
            let mut line = strip_comment(line).to_string();
            while line.ends_with('\\') {
                line.pop();
                line += lines.next().map_or("", |(_, more)| strip_comment(more));
            }
            let line = line.trim();
            if line.is_empty() {
                continue;
            }
            if let Some(rest) = line.strip_prefix('[') {
                let Some((name, _)) = rest.split_once(']') else {
                    return Err((number + 1, "missing close square bracket"));
                };
                config.sections.push((name.trim().to_string(), Vec::new()));
                continue;
            }
            if line.starts_with(".include") {
                return Err((number + 1, ".include: not in this lab"));
            }
            let Some((name, value)) = line.split_once('=') else {
                return Err((number + 1, "missing equal sign"));
            };
            let value = match unquote(value.trim()) {
                Some(quoted) => quoted.to_string(),
                None => {
                    config.expand_variables(value.trim(), env).map_err(|why| (number + 1, why))?
                }
            };
            if let Some((_, settings)) = config.sections.last_mut() {
                settings.push((name.trim().to_string(), value));
            }
        }
        Ok(config)
    }

    /// A value with `$name`, `${name}` and `$section::name` in it.
    fn expand_variables(
        &self,
        value: &str,
        env: &BTreeMap<String, String>,
    ) -> Result<String, &'static str> {
        let mut out = String::new();
        let mut rest = value;
        while let Some(at) = rest.find('$') {
            out += &rest[..at];
            let after = &rest[at + 1..];
            let (name, end) = match after.strip_prefix(['{', '(']) {
                Some(inner) => {
                    let length = inner.find(['}', ')']).unwrap_or(inner.len());
                    (&inner[..length], (length + 2).min(after.len()))
                }
                None => {
                    let is_end = |c: char| !c.is_alphanumeric() && c != '_' && c != ':';
                    let length = after.find(is_end).unwrap_or(after.len());
                    (&after[..length], length)
                }
            };
            let here = self.sections.last().map_or("default", |(name, _)| name);
            let found = match name.split_once("::") {
                Some(("ENV", name)) => {
                    env.get(name).map(String::as_str).or(self.value("default", name))
                }
                Some((section, name)) => self.value(section, name),
                None => self.value(here, name),
            };
            out += found.ok_or("variable has no value")?;
            if out.len() > VALUE_BYTES_MAX {
                return Err("variable expansion too long");
            }
            rest = &after[end..];
        }
        Ok(out + rest)
    }

    /// The settings of a section. Sections with the same name are merged, and a repeated name keeps
    /// only its last value.
    pub(super) fn section(&self, name: &str) -> Option<Vec<(&str, &str)>> {
        let mut of_name = self.sections.iter().filter(|(known, _)| known == name).peekable();
        of_name.peek()?;
        let mut all: Vec<(&str, &str)> = Vec::new();
        for (name, value) in of_name.flat_map(|(_, settings)| settings) {
            all.retain(|(earlier, _)| earlier != name);
            all.push((name, value));
        }
        Some(all)
    }

    /// A setting of a section, or else of the section `default`.
    pub(super) fn value(&self, section: &str, name: &str) -> Option<&str> {
        let settings = ["default", section].map(|name| self.section(name).unwrap_or_default());
        let settings = settings.concat();
        settings.into_iter().rev().find(|(known, _)| *known == name).map(|(_, value)| value)
    }
}

fn strip_comment(line: &str) -> &str {
    let mut quote = None;
    for (at, character) in line.char_indices() {
        match (character, quote) {
            ('#', None) => return &line[..at],
            ('"' | '\'', None) => quote = Some(character),
            (character, Some(open)) if character == open => quote = None,
            _ => {}
        }
    }
    line.trim_end()
}

fn unquote(value: &str) -> Option<&str> {
    let inside = |quote: char| value.strip_prefix(quote)?.strip_suffix(quote);
    inside('"').or_else(|| inside('\''))
}

/// The values that the key identifier extensions are made from.
pub(super) struct KeyIds<'a> {
    pub(super) subject: Vec<u8>,
    /// `None` for a request.
    pub(super) authority: Option<Authority<'a>>,
}

/// The CA's key ID, and the issuer and serial number of its certificate.
pub(super) struct Authority<'a> {
    pub(super) key_id: Vec<u8>,
    pub(super) issuer: &'a [u8],
    pub(super) serial: &'a [u8],
}

/// Builds the extensions of a section. The error is openssl's, or names an unsupported feature.
pub(super) fn build_extensions(
    config: &Config,
    settings: &[(&str, &str)],
    ids: &KeyIds<'_>,
) -> Result<Vec<Extension>, String> {
    let mut list = Vec::new();
    for (name, value) in settings {
        let (is_critical, value) = match value.split_once(',') {
            Some((first, rest)) if first.trim() == "critical" => (true, rest.trim()),
            _ => (false, *value),
        };
        let Some(content) = parse_extension_content(config, name, value, ids)? else { continue };
        list.push(match (&content, &ids.authority) {
            (Content::AuthorityKeyId(id), Some(ca)) if value.contains("issuer:always") => {
                Extension::with_authority_certificate(id, ca.issuer, ca.serial)
            }
            _ => Extension::new(is_critical, &content),
        });
    }
    Ok(list)
}

fn parse_extension_content(
    config: &Config,
    name: &str,
    value: &str,
    ids: &KeyIds<'_>,
) -> Result<Option<Content>, String> {
    let wrong = || Err(format!("error in extension: name={name}, value={value}"));
    let words = || value.split(',').map(str::trim).filter(|word| !word.is_empty());
    Ok(Some(match name {
        "basicConstraints" => {
            let mut is_ca = false;
            let mut path_len_max = None;
            for word in words() {
                match word.split_once(':').map(|(name, value)| (name.trim(), value.trim())) {
                    Some(("CA", "TRUE" | "true" | "Y" | "y" | "YES" | "yes")) => is_ca = true,
                    Some(("CA", "FALSE" | "false" | "N" | "n" | "NO" | "no")) => is_ca = false,
                    Some(("pathlen", path_len)) if path_len.parse::<u32>().is_ok() => {
                        path_len_max = path_len.parse().ok();
                    }
                    _ => return wrong(),
                }
            }
            Content::BasicConstraints { is_ca, path_len_max }
        }
        "keyUsage" => {
            let mut usage = 0;
            for word in words() {
                let found =
                    KEY_USAGES.iter().position(|(short, long)| [*short, *long].contains(&word));
                let Some(bit) = found else { return wrong() };
                usage |= 1 << (15 - bit);
            }
            Content::KeyUsage(usage)
        }
        "extendedKeyUsage" => {
            let mut usages = Vec::new();
            for word in words() {
                let found = EXT_USAGES.iter().find(|usage| usage.has_name(word));
                let Some(usage) = found else { return wrong() };
                usages.push(usage.oid.to_vec());
            }
            Content::ExtKeyUsage(usages)
        }
        "subjectAltName" => Content::AlternativeNames(parse_alternative_names(config, value)?),
        "subjectKeyIdentifier" => match value {
            "hash" => Content::SubjectKeyId(ids.subject.clone()),
            "none" => return Ok(None),
            _ => return wrong(),
        },
        "authorityKeyIdentifier" => {
            let known = ["keyid", "keyid:always", "issuer", "issuer:always", "none"];
            match &ids.authority {
                _ if words().any(|word| !known.contains(&word)) => return wrong(),
                Some(ca) if value != "none" => Content::AuthorityKeyId(ca.key_id.clone()),
                _ => return Ok(None),
            }
        }
        "nsCertType" => {
            let mut bits = 0;
            for word in words() {
                let found = CERT_TYPES.iter().position(|(short, _)| *short == word);
                let Some(bit) = found else { return wrong() };
                bits |= 0x80 >> bit;
            }
            Content::NetscapeCertType(bits)
        }
        "nsComment" => Content::NetscapeComment(value.into()),
        _ => return Err(format!("not in this lab: the extension {name}")),
    }))
}

/// `DNS:a,IP:10.0.0.1`, or `@section` with a name in each line.
fn parse_alternative_names(config: &Config, value: &str) -> Result<Vec<AlternativeName>, String> {
    let mut names = Vec::new();
    let words: Vec<(String, String)> = match value.strip_prefix('@') {
        Some(section) => {
            let settings = config.section(section.trim());
            let settings = settings.ok_or(format!("no such section: section={section}"))?;
            let kind = |name: &str| name.split('.').next().unwrap_or_default().to_string();
            settings.iter().map(|(name, value)| (kind(name), value.to_string())).collect()
        }
        None => value
            .split(',')
            .map(|word| {
                let (kind, name) = word.split_once(':').unwrap_or((word, ""));
                let kind = kind.split('.').next().unwrap_or_default();
                (kind.trim().to_string(), name.trim().to_string())
            })
            .collect(),
    };
    for (kind, name) in words {
        names.push(match (kind.as_str(), name.parse()) {
            _ if name.is_empty() => return Err(format!("invalid null value: name={kind}")),
            ("IP", Ok(address)) => AlternativeName::Ip(address),
            ("IP", Err(_)) => return Err(format!("bad ip address: value={name}")),
            ("DNS", _) => AlternativeName::Dns(name),
            ("email", _) => AlternativeName::Email(name),
            ("URI", _) => AlternativeName::Uri(name),
            ("RID" | "dirName" | "otherName", _) => {
                return Err(format!("not in this lab: alternative names of the kind {kind}"));
            }
            _ => return Err(format!("unsupported option: name={kind}")),
        });
    }
    Ok(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_support_variables_quotes_and_comments() {
        let env = BTreeMap::from([("SAN".to_string(), "DNS:b".to_string())]);
        let text = "dir = /etc\n[ a ] # one\nx = $dir/ca \\\n  more\ny = \"q # r\" # not this\n\
                    subjectAltName=${ENV::SAN},DNS:$a::x\n[b]\n[a]\nz=1\n";
        let config = Config::parse(text, &env).expect("a file");
        assert_eq!(config.value("a", "x"), Some("/etc/ca   more"));
        assert_eq!(config.value("a", "y"), Some("q # r"));
        assert_eq!(config.value("a", "subjectAltName"), Some("DNS:b,DNS:/etc/ca   more"));
        assert_eq!(config.section("a").map(|settings| settings.len()), Some(4));
        assert_eq!((config.section("b"), config.section("c")), (Some(vec![]), None));
        for (text, error) in [
            ("a=1\nb", (2, "missing equal sign")),
            ("[a", (1, "missing close square bracket")),
            ("a=$ENV::UNSET", (1, "variable has no value")),
        ] {
            assert_eq!(Config::parse(text, &env).err(), Some(error));
        }
    }

    #[test]
    fn a_damaged_file_gives_extensions_or_an_error() {
        let more = "[ x ]\nhost = a\nsubjectAltName = @names\nnsCertType = client\nnsComment = \"b\"\n\
                    [ names ]\nDNS.1 = ${x::host}.$(ENV::A)\nIP.1 = ::1 \\\n\n";
        let env = BTreeMap::from([("A".to_string(), "b".to_string())]);
        let authority = Authority { key_id: vec![1], issuer: &[0x30, 0], serial: &[1] };
        let ids = KeyIds { subject: vec![2], authority: Some(authority) };
        let valid = format!("{DEFAULT}{more}");
        assert!(Config::parse(&valid, &env).is_ok());
        for damaged in test_support::mutations(valid.as_bytes(), 1_000) {
            let Ok(config) = Config::parse(&String::from_utf8_lossy(&damaged), &env) else {
                continue;
            };
            for settings in ["v3_ca", "v3_req", "x"].iter().filter_map(|name| config.section(name))
            {
                let _ = build_extensions(&config, &settings, &ids);
            }
        }
    }

    #[test]
    fn invalid_extensions_are_reported() {
        let config = Config::parse("[n]\nDNS.1=a\nIP.1=::1\n", &BTreeMap::new()).expect("a file");
        let ids = KeyIds { subject: Vec::new(), authority: None };
        let of = |name, value| build_extensions(&config, &[(name, value)], &ids);
        for (name, value, wrong) in [
            (
                "keyUsage",
                "digitalSignature, foo",
                "error in extension: name=keyUsage, value=digitalSignature, foo",
            ),
            ("subjectAltName", "IP:x", "bad ip address: value=x"),
            ("subjectAltName", "@m", "no such section: section=m"),
            ("crlDistributionPoints", "x", "not in this lab: the extension crlDistributionPoints"),
        ] {
            assert_eq!(of(name, value), Err(wrong.to_string()));
        }
        let names = vec![AlternativeName::from_host("a"), AlternativeName::from_host("::1")];
        let expected = Extension::new(true, &Content::AlternativeNames(names));
        assert_eq!(of("subjectAltName", "critical,@n"), Ok(vec![expected]));
    }
}

//! openssl's configuration files: sections of names and values, and the extensions that they describe.
//!
//! Left out: `.include`, and the extensions that etcd's certificates do not have.

use std::collections::BTreeMap;

use pki::extension::{AlternativeName, Content, Extension};

use super::text::{EXT_USAGES, KEY_USAGES};

/// The request settings of the default `/etc/ssl/openssl.cnf`.
pub(super) const DEFAULT: &str = "\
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
";

/// A file's sections. Settings before the first header are in the section `default`.
#[derive(Clone, Debug, Default)]
pub(super) struct Config {
    sections: Vec<(String, Vec<(String, String)>)>,
}

impl Config {
    /// Reads a file; the variables of `$ENV::NAME` are in `env`. The error names the line.
    pub(super) fn parse(text: &str, env: &BTreeMap<String, String>) -> Result<Config, String> {
        let mut config = Config { sections: vec![("default".into(), Vec::new())] };
        let mut lines = text.lines().enumerate();
        while let Some((number, line)) = lines.next() {
            let mut line = uncommented(line).to_string();
            while line.ends_with('\\') {
                line.pop();
                line += lines.next().map_or("", |(_, more)| uncommented(more));
            }
            let line = line.trim();
            if line.is_empty() {
                continue;
            }
            if let Some(rest) = line.strip_prefix('[') {
                let Some((name, _)) = rest.split_once(']') else {
                    return Err(format!("missing close square bracket: line {}", number + 1));
                };
                config.sections.push((name.trim().to_string(), Vec::new()));
                continue;
            }
            let Some((name, value)) = line.split_once('=') else {
                return Err(format!("missing equal sign: line {}", number + 1));
            };
            let value = config.expanded(unquoted(value.trim()), env);
            if let Some((_, settings)) = config.sections.last_mut() {
                settings.push((name.trim().to_string(), value));
            }
        }
        Ok(config)
    }

    /// A value with `$name`, `${name}` and `$section::name` in it.
    fn expanded(&self, value: &str, env: &BTreeMap<String, String>) -> String {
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
            out += match name.split_once("::") {
                Some(("ENV", name)) => env.get(name).map_or("", String::as_str),
                Some((section, name)) => self.value(section, name).unwrap_or_default(),
                None => self.value(here, name).or(self.value("default", name)).unwrap_or_default(),
            };
            rest = &after[end..];
        }
        out + rest
    }

    /// The settings of a section. Sections with the same name are merged.
    pub(super) fn section(&self, name: &str) -> Option<Vec<(&str, &str)>> {
        let mut of_name = self.sections.iter().filter(|(known, _)| known == name).peekable();
        of_name.peek()?;
        let settings = of_name.flat_map(|(_, settings)| settings);
        Some(settings.map(|(name, value)| (name.as_str(), value.as_str())).collect())
    }

    pub(super) fn value(&self, section: &str, name: &str) -> Option<&str> {
        let settings = self.section(section)?;
        settings.into_iter().rev().find(|(known, _)| *known == name).map(|(_, value)| value)
    }
}

fn uncommented(line: &str) -> &str {
    let mut quote = None;
    for (at, letter) in line.char_indices() {
        match (letter, quote) {
            ('#', None) => return &line[..at],
            ('"' | '\'', None) => quote = Some(letter),
            (letter, Some(open)) if letter == open => quote = None,
            _ => {}
        }
    }
    line.trim_end()
}

fn unquoted(value: &str) -> &str {
    let inside = |quote: char| value.strip_prefix(quote)?.strip_suffix(quote);
    inside('"').or_else(|| inside('\'')).unwrap_or(value)
}

/// A certificate's subject and authority key IDs.
pub(super) struct KeyIds {
    pub(super) subject: Vec<u8>,
    pub(super) issuer: Vec<u8>,
}

/// Builds the extensions of a section. The error is openssl's, or names an unsupported feature.
pub(super) fn extensions(
    config: &Config,
    settings: &[(&str, &str)],
    ids: Option<&KeyIds>,
) -> Result<Vec<Extension>, String> {
    let mut list = Vec::new();
    for (name, value) in settings {
        let (is_critical, value) = match value.split_once(',') {
            Some((first, rest)) if first.trim() == "critical" => (true, rest.trim()),
            _ => (false, *value),
        };
        if let Some(content) = content(config, name, value, ids)? {
            list.push(Extension::new(is_critical, &content));
        }
    }
    Ok(list)
}

fn content(
    config: &Config,
    name: &str,
    value: &str,
    ids: Option<&KeyIds>,
) -> Result<Option<Content>, String> {
    let wrong = || Err(format!("error in extension: name={name}, value={value}"));
    let words = || value.split(',').map(str::trim).filter(|word| !word.is_empty());
    Ok(Some(match name {
        "basicConstraints" => {
            let (mut is_ca, mut path_len_max) = (false, None);
            for word in words() {
                match word.split_once(':') {
                    Some(("CA", flag)) if flag.eq_ignore_ascii_case("true") => is_ca = true,
                    Some(("CA", flag)) if flag.eq_ignore_ascii_case("false") => is_ca = false,
                    Some(("pathlen", most)) if most.parse::<u32>().is_ok() => {
                        path_len_max = most.parse().ok();
                    }
                    _ => return wrong(),
                }
            }
            Content::BasicConstraints { is_ca, path_len_max }
        }
        "keyUsage" => {
            let mut usage = 0;
            for word in words() {
                let found = KEY_USAGES.iter().position(|(short, _)| *short == word);
                let Some(bit) = found else { return wrong() };
                usage |= 1 << (15 - bit);
            }
            Content::KeyUsage(usage)
        }
        "extendedKeyUsage" => {
            let mut usages = Vec::new();
            for word in words() {
                let found = EXT_USAGES.iter().find(|usage| usage.short == word);
                let Some(usage) = found else { return wrong() };
                usages.push(usage.oid.to_vec());
            }
            Content::ExtKeyUsage(usages)
        }
        "subjectAltName" => Content::AlternativeNames(alternative_names(config, value)?),
        "subjectKeyIdentifier" => match (value, ids) {
            ("hash", Some(ids)) => Content::SubjectKeyId(ids.subject.clone()),
            // No key ID for a CSR, or if it is set to `none`.
            ("hash" | "none", _) => return Ok(None),
            _ => return wrong(),
        },
        "authorityKeyIdentifier" => {
            let known = ["keyid", "keyid:always", "issuer", "none"];
            match words().find(|word| !known.contains(word)) {
                Some("issuer:always") => {
                    return Err("not in this lab: authorityKeyIdentifier=issuer:always".into());
                }
                Some(_) => return wrong(),
                None => {}
            }
            match ids.filter(|_| value != "none") {
                Some(ids) => Content::AuthorityKeyId(ids.issuer.clone()),
                None => return Ok(None),
            }
        }
        _ => return Err(format!("not in this lab: the extension {name}")),
    }))
}

/// `DNS:a,IP:10.0.0.1`, or `@section` with a name in each line.
fn alternative_names(config: &Config, value: &str) -> Result<Vec<AlternativeName>, String> {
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
                (kind.trim().to_string(), name.trim().to_string())
            })
            .collect(),
    };
    for (kind, name) in words {
        names.push(match (kind.as_str(), name.parse()) {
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
            ("a=1\nb", "missing equal sign: line 2"),
            ("[a", "missing close square bracket: line 1"),
        ] {
            assert_eq!(Config::parse(text, &env).err().as_deref(), Some(error));
        }
    }

    #[test]
    fn invalid_extensions_are_reported() {
        let config = Config::parse("[n]\nDNS.1=a\nIP.1=::1\n", &BTreeMap::new()).expect("a file");
        let of = |name, value| extensions(&config, &[(name, value)], None);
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
        let names = vec![AlternativeName::of_host("a"), AlternativeName::of_host("::1")];
        let expected = Extension::new(true, &Content::AlternativeNames(names));
        assert_eq!(of("subjectAltName", "critical,@n"), Ok(vec![expected]));
    }
}

//! The description of a certificate: `{"CN": ..., "hosts": [...], "key": {...}, "names": [...]}`.

use core::net::IpAddr;

use golang::unmarshal::{Value, unmarshal};
use pki::Request;
use pki::extension::{AlternativeName, Content, Extension};
use pki::name::{Attribute, KINDS, Name};

use super::json::Error;
use super::policy::{CaConfig, parse_expiry};

/// Name attributes in the order they appear in a subject.
const NAME_ATTRIBUTES: [&str; 5] = ["C", "ST", "L", "O", "OU"];

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct CsrSpec {
    pub(super) subject: Name,
    pub(super) hosts: Vec<String>,
    pub(super) algorithm: String,
    pub(super) size: u64,
    pub(super) authority: Option<CaConfig>,
}

impl CsrSpec {
    pub(super) fn parse(bytes: &[u8]) -> Result<CsrSpec, Error> {
        let json = unmarshal(bytes).map_err(Error::Plain)?;
        check_types(&json)?;
        let mut subject = Name::default();
        let mut add = |short: &str, text: &str, is_joined| {
            let kind = KINDS.into_iter().find(|kind| kind.short == short);
            if let Some(kind) = kind.filter(|_| !text.is_empty()) {
                subject.0.push(Attribute { kind, text: text.into(), is_joined });
            }
        };
        for part in NAME_ATTRIBUTES {
            let texts = json.field("names").items().iter().map(|name| name.field(part).text());
            let texts = texts.filter(|text| !text.is_empty());
            texts.enumerate().for_each(|(at, text)| add(part, text, at > 0));
        }
        add("CN", json.field("CN").text(), false);
        let key = json.field("key");
        let ca = json.field("ca");
        let (algorithm, size) = match key {
            Value::Null => ("ecdsa".to_string(), 256),
            key => (key.field("algo").text().to_string(), key.field("size").uint()),
        };
        let authority = match ca {
            Value::Null => None,
            ca => {
                let has_expiry = !ca.field("expiry").text().is_empty();
                let path_len = ca.field("pathlen").uint() as u32;
                let may_be_zero = *ca.field("pathlenzero") == Value::Bool(true);
                Some(CaConfig {
                    expiry_s: has_expiry.then(|| parse_expiry(ca.field("expiry"))).transpose()?,
                    path_len_max: (path_len > 0 || may_be_zero).then_some(path_len),
                })
            }
        };
        let hosts = json.field("hosts").texts();
        Ok(CsrSpec { subject, hosts, algorithm, size, authority })
    }

    pub(super) fn has_subject(&self) -> bool {
        !self.subject.0.is_empty() || !self.hosts.is_empty()
    }

    /// Replaces the common name with that of `-cn`, if it is given.
    pub(super) fn override_common_name(&mut self, name: &str) {
        let kind = KINDS.into_iter().find(|kind| kind.short == "CN");
        if let Some(kind) = kind.filter(|_| !name.is_empty()) {
            self.subject.0.retain(|attribute| attribute.kind != kind);
            self.subject.0.push(Attribute { kind, text: name.into(), is_joined: false });
        }
    }

    /// Replaces the hosts with those of `-hostname`, if it is given.
    pub(super) fn override_hosts(&mut self, list: &str) {
        if !list.is_empty() {
            self.hosts = list.split(',').map(|host| host.trim().to_string()).collect();
        }
    }

    /// The hosts as subject alternative names: DNS names, then email addresses, then IP addresses.
    pub(super) fn alternative_names(&self) -> Vec<AlternativeName> {
        let mut names: Vec<AlternativeName> =
            self.hosts.iter().map(|host| host_to_san(host)).collect();
        names.sort_by_key(|name| match name {
            AlternativeName::Dns(_) => 0,
            AlternativeName::Email(_) => 1,
            _ => 2,
        });
        names
    }

    /// The extensions that the CSR requests.
    pub(super) fn extensions(&self) -> Vec<Extension> {
        let names = self.alternative_names();
        let names =
            (!names.is_empty()).then(|| Extension::new(false, &Content::AlternativeNames(names)));
        let authority = self.authority.as_ref().map(|authority| {
            let path_len_max = authority.path_len_max;
            Extension::new(true, &Content::BasicConstraints { is_ca: true, path_len_max })
        });
        names.into_iter().chain(authority).collect()
    }
}

/// Go's error for a field of the wrong JSON type.
fn check_types(json: &Value) -> Result<(), Error> {
    for (field, wanted, go_type) in [
        ("CN", "string", "string"),
        ("hosts", "array", "[]string"),
        ("names", "array", "[]csr.Name"),
    ] {
        let found = match json.field(field) {
            Value::Null => continue,
            Value::Bool(_) => "bool",
            Value::Number(_) => "number",
            Value::Text(_) => "string",
            Value::Array(_) => "array",
            Value::Object(_) => "object",
        };
        if found != wanted {
            return Err(Error::Plain(format!(
                "json: cannot unmarshal {found} into Go struct field CertificateRequest.{field} of type {go_type}"
            )));
        }
    }
    Ok(())
}

fn host_to_san(host: &str) -> AlternativeName {
    match host.parse::<IpAddr>() {
        Ok(address) => AlternativeName::Ip(address),
        Err(_) if host.contains('@') => AlternativeName::Email(host.into()),
        Err(_) => AlternativeName::Dns(host.into()),
    }
}

/// The names that a request asks for.
pub(super) fn requested_sans(request: &Request) -> Vec<AlternativeName> {
    let contents = request.extensions.iter().filter_map(Extension::content);
    let names = contents.filter_map(|content| match content {
        Content::AlternativeNames(names) => Some(names),
        _ => None,
    });
    names.flatten().collect()
}

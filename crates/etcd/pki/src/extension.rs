//! Extensions of certificates and requests, read and written.
//!
//! Left out: those that neither Go's checks nor `openssl x509 -text` of etcd's certificates need; they are
//! kept as bytes.

use core::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use crate::der::{self, InvalidDer, Reader};
use crate::name::Name;

const KEY_USAGE: &[u8] = &[0x55, 0x1d, 15];
const ALTERNATIVE_NAMES: &[u8] = &[0x55, 0x1d, 17];
const BASIC_CONSTRAINTS: &[u8] = &[0x55, 0x1d, 19];
const EXT_KEY_USAGE: &[u8] = &[0x55, 0x1d, 37];
const SUBJECT_KEY_ID: &[u8] = &[0x55, 0x1d, 14];
const AUTHORITY_KEY_ID: &[u8] = &[0x55, 0x1d, 35];
const NETSCAPE_CERT_TYPE: &[u8] = &[0x60, 0x86, 0x48, 1, 0x86, 0xf8, 0x42, 1, 1];
const NETSCAPE_COMMENT: &[u8] = &[0x60, 0x86, 0x48, 1, 0x86, 0xf8, 0x42, 1, 13];

/// Usages that an extended key usage lists.
pub const ANY_EXT_KEY_USAGE: &[u8] = &[0x55, 0x1d, 37, 0];
pub const SERVER_AUTH: &[u8] = &[0x2b, 6, 1, 5, 5, 7, 3, 1];
pub const CLIENT_AUTH: &[u8] = &[0x2b, 6, 1, 5, 5, 7, 3, 2];

/// Key usages by their bit, the first bit being the highest of the first byte.
pub const DIGITAL_SIGNATURE: u16 = 1 << 15;
pub const KEY_ENCIPHERMENT: u16 = 1 << 13;
pub const CERT_SIGN: u16 = 1 << 10;
pub const CRL_SIGN: u16 = 1 << 9;

/// An extension in encoded form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Extension {
    pub oid: Vec<u8>,
    pub is_critical: bool,
    pub value: Vec<u8>,
}

/// The parsed contents of an extension.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Content {
    BasicConstraints {
        is_ca: bool,
        path_len_max: Option<u32>,
    },
    KeyUsage(u16),
    /// Each in DER, without its tag.
    ExtKeyUsage(Vec<Vec<u8>>),
    AlternativeNames(Vec<AlternativeName>),
    SubjectKeyId(Vec<u8>),
    /// The key's id; empty for none.
    AuthorityKeyId(Vec<u8>),
    /// Purposes by their bit, from the highest: client, server, and so on. Go ignores them.
    NetscapeCertType(u8),
    NetscapeComment(String),
    Other,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AlternativeName {
    Dns(String),
    Ip(IpAddr),
    Email(String),
    Uri(String),
    /// Its tag.
    Other(u8),
}

pub(crate) const EMAIL: u8 = der::context_primitive_tag(1);
pub(crate) const DNS: u8 = der::context_primitive_tag(2);
pub(crate) const URI: u8 = der::context_primitive_tag(6);
pub(crate) const IP: u8 = der::context_primitive_tag(7);

impl AlternativeName {
    /// An address or a name of a host.
    pub fn from_host(host: &str) -> AlternativeName {
        match host.parse() {
            Ok(address) => AlternativeName::Ip(address),
            Err(_) => AlternativeName::Dns(host.to_string()),
        }
    }

    fn read(name: der::Element<'_>) -> Result<AlternativeName, InvalidDer> {
        let text = || {
            if name.contents.is_ascii() {
                Ok(String::from_utf8_lossy(name.contents).into_owned())
            } else {
                Err(InvalidDer)
            }
        };
        Ok(match name.tag {
            DNS => AlternativeName::Dns(text()?),
            EMAIL => AlternativeName::Email(text()?),
            URI => AlternativeName::Uri(text()?),
            IP => AlternativeName::Ip(match name.contents.len() {
                4 => IpAddr::V4(Ipv4Addr::from(to_array(name.contents)?)),
                16 => IpAddr::V6(Ipv6Addr::from(to_array::<16>(name.contents)?)),
                _ => return Err(InvalidDer),
            }),
            tag => AlternativeName::Other(tag),
        })
    }

    fn to_der(&self) -> Vec<u8> {
        match self {
            AlternativeName::Dns(name) => der::write(DNS, name.as_bytes()),
            AlternativeName::Email(name) => der::write(EMAIL, name.as_bytes()),
            AlternativeName::Uri(name) => der::write(URI, name.as_bytes()),
            AlternativeName::Ip(IpAddr::V4(address)) => der::write(IP, &address.octets()),
            AlternativeName::Ip(IpAddr::V6(address)) => der::write(IP, &address.octets()),
            AlternativeName::Other(tag) => der::write(*tag, &[]),
        }
    }
}

fn to_array<const N: usize>(bytes: &[u8]) -> Result<[u8; N], InvalidDer> {
    bytes.try_into().map_err(|_| InvalidDer)
}

impl Extension {
    pub fn new(is_critical: bool, content: &Content) -> Extension {
        let (oid, value) = content.to_der();
        Extension { oid: oid.to_vec(), is_critical, value }
    }

    /// An authority key ID that also identifies the CA's certificate, by its issuer (in DER) and
    /// serial number.
    pub fn with_authority_certificate(key_id: &[u8], issuer: &[u8], serial: &[u8]) -> Extension {
        let mut serial = der::write_unsigned(serial);
        serial[0] = der::context_primitive_tag(2);
        let issuer = der::write(der::context_tag(1), &der::write(der::context_tag(4), issuer));
        let parts = [der::write(der::context_primitive_tag(0), key_id), issuer, serial];
        let value = der::write_constructed(der::SEQUENCE, &parts);
        Extension { oid: AUTHORITY_KEY_ID.to_vec(), is_critical: false, value }
    }

    /// The issuer and serial number in an authority key ID, if it has them.
    pub fn authority_certificate(&self) -> Option<(Name, Vec<u8>)> {
        let mut parts = Reader::new(&self.value).read_nested(der::SEQUENCE).ok()?;
        parts.read_optional(der::context_primitive_tag(0)).ok()?;
        let issuer =
            parts.read_nested(der::context_tag(1)).ok()?.read_contents(der::context_tag(4)).ok()?;
        let serial =
            der::parse_unsigned(parts.read_contents(der::context_primitive_tag(2)).ok()?).ok()?;
        Some((Name::parse(issuer).ok()?, serial.to_vec()))
    }

    pub(crate) fn parse(mut reader: Reader<'_>) -> Result<Extension, InvalidDer> {
        let oid = reader.read_contents(der::OID)?.to_vec();
        let is_critical = reader.read_optional_bool()?;
        let value = reader.read_contents(der::OCTET_STRING)?.to_vec();
        reader.expect_end()?;
        Ok(Extension { oid, is_critical, value })
    }

    pub(crate) fn to_der(&self) -> Vec<u8> {
        let critical =
            if self.is_critical { der::write(der::BOOLEAN, &[0xff]) } else { Vec::new() };
        let value = der::write(der::OCTET_STRING, &self.value);
        der::write_constructed(der::SEQUENCE, &[der::write(der::OID, &self.oid), critical, value])
    }

    /// The parsed contents; `None` if they are malformed.
    pub fn content(&self) -> Option<Content> {
        self.parse_content().ok()
    }

    pub(crate) fn parse_content(&self) -> Result<Content, InvalidDer> {
        let mut value = Reader::new(&self.value);
        Ok(match &self.oid[..] {
            BASIC_CONSTRAINTS => {
                let mut constraints = value.read_nested(der::SEQUENCE)?;
                let is_ca = constraints.read_optional_bool()?;
                let has_length = !constraints.is_empty();
                let path_len_max = has_length.then(|| constraints.read_u32()).transpose()?;
                Content::BasicConstraints { is_ca, path_len_max }
            }
            KEY_USAGE => {
                let bits = value.read_contents(der::BIT_STRING)?;
                let byte = |at: usize| u16::from(bits.get(at).copied().unwrap_or(0));
                Content::KeyUsage(byte(1) << 8 | byte(2))
            }
            EXT_KEY_USAGE => {
                let mut usages = value.read_nested(der::SEQUENCE)?;
                let mut listed = Vec::new();
                while !usages.is_empty() {
                    listed.push(usages.read_contents(der::OID)?.to_vec());
                }
                Content::ExtKeyUsage(listed)
            }
            ALTERNATIVE_NAMES => {
                let mut names = value.read_nested(der::SEQUENCE)?;
                let mut listed = Vec::new();
                while !names.is_empty() {
                    listed.push(AlternativeName::read(names.read_any()?)?);
                }
                Content::AlternativeNames(listed)
            }
            SUBJECT_KEY_ID => {
                Content::SubjectKeyId(value.read_contents(der::OCTET_STRING)?.to_vec())
            }
            AUTHORITY_KEY_ID => {
                let id = value.read_nested(der::SEQUENCE).and_then(|mut parts| parts.read_any());
                let is_id = |part: &der::Element<'_>| part.tag == der::context_primitive_tag(0);
                let id = id.ok().filter(is_id).map_or(&[][..], |part| part.contents);
                Content::AuthorityKeyId(id.to_vec())
            }
            NETSCAPE_CERT_TYPE => match value.read_contents(der::BIT_STRING) {
                Ok([_, bits]) => Content::NetscapeCertType(*bits),
                _ => Content::Other,
            },
            NETSCAPE_COMMENT => match value.read_contents(der::IA5_STRING) {
                Ok(text) => Content::NetscapeComment(String::from_utf8_lossy(text).into()),
                Err(InvalidDer) => Content::Other,
            },
            _ => Content::Other,
        })
    }
}

impl Content {
    fn to_der(&self) -> (&'static [u8], Vec<u8>) {
        match self {
            Content::BasicConstraints { is_ca, path_len_max } => {
                let is_ca = is_ca.then(|| der::write(der::BOOLEAN, &[0xff]));
                let path = path_len_max.map(|limit| der::write_unsigned(&limit.to_be_bytes()));
                let parts: Vec<Vec<u8>> = is_ca.into_iter().chain(path).collect();
                (BASIC_CONSTRAINTS, der::write_constructed(der::SEQUENCE, &parts))
            }
            Content::KeyUsage(usage) => {
                let bytes = usage.to_be_bytes();
                let used = if bytes[1] == 0 { &bytes[..1] } else { &bytes[..] };
                let unused = used.last().map_or(0, |last| last.trailing_zeros().min(7)) as u8;
                (KEY_USAGE, der::write(der::BIT_STRING, &[&[unused], used].concat()))
            }
            Content::ExtKeyUsage(usages) => {
                let usages: Vec<_> = usages.iter().map(|oid| der::write(der::OID, oid)).collect();
                (EXT_KEY_USAGE, der::write_constructed(der::SEQUENCE, &usages))
            }
            Content::AlternativeNames(names) => {
                let names: Vec<_> = names.iter().map(AlternativeName::to_der).collect();
                (ALTERNATIVE_NAMES, der::write_constructed(der::SEQUENCE, &names))
            }
            Content::SubjectKeyId(id) => (SUBJECT_KEY_ID, der::write(der::OCTET_STRING, id)),
            Content::AuthorityKeyId(id) => {
                let id = der::write(der::context_primitive_tag(0), id);
                (AUTHORITY_KEY_ID, der::write(der::SEQUENCE, &id))
            }
            Content::NetscapeCertType(bits) => {
                let unused = bits.trailing_zeros().min(7) as u8;
                (NETSCAPE_CERT_TYPE, der::write(der::BIT_STRING, &[unused, *bits]))
            }
            Content::NetscapeComment(text) => {
                (NETSCAPE_COMMENT, der::write(der::IA5_STRING, text.as_bytes()))
            }
            Content::Other => (&[], Vec::new()),
        }
    }
}

/// The extensions of a list.
pub(crate) fn read_all(mut list: Reader<'_>) -> Result<Vec<Extension>, InvalidDer> {
    let mut found = Vec::new();
    while !list.is_empty() {
        found.push(Extension::parse(list.read_nested(der::SEQUENCE)?)?);
    }
    Ok(found)
}

pub(crate) fn write_all(extensions: &[Extension]) -> Vec<u8> {
    der::write_constructed(
        der::SEQUENCE,
        &extensions.iter().map(Extension::to_der).collect::<Vec<_>>(),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn extensions_round_trip() {
        for content in [
            Content::BasicConstraints { is_ca: true, path_len_max: Some(0) },
            Content::BasicConstraints { is_ca: false, path_len_max: None },
            Content::KeyUsage(CERT_SIGN | CRL_SIGN),
            Content::KeyUsage(DIGITAL_SIGNATURE | 1 << 7),
            Content::ExtKeyUsage(vec![SERVER_AUTH.to_vec(), CLIENT_AUTH.to_vec()]),
            Content::AlternativeNames(vec![
                AlternativeName::from_host("10.0.0.1"),
                AlternativeName::from_host("::1"),
                AlternativeName::from_host("a.b"),
                AlternativeName::Email("a@b".into()),
                AlternativeName::Uri("a:b".into()),
            ]),
            Content::SubjectKeyId(vec![1, 2]),
            Content::AuthorityKeyId(vec![1, 2]),
            Content::NetscapeCertType(0xc0),
            Content::NetscapeComment("text".into()),
        ] {
            let extension = Extension::new(true, &content);
            assert_eq!(extension.content(), Some(content));
            let bytes = write_all(std::slice::from_ref(&extension));
            let list = Reader::new(&bytes).read_nested(der::SEQUENCE).expect("a list");
            assert_eq!(read_all(list), Ok(vec![extension]));
        }
    }
}

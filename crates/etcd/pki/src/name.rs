//! Distinguished names, as used for a certificate's subject and issuer.

use crate::der::{self, InvalidDer, Reader};

/// An attribute's kind: its identifier, its short and its long name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AttributeKind {
    pub oid: &'static [u8],
    pub short: &'static str,
    pub long: &'static str,
}

const fn attribute_kind(
    oid: &'static [u8],
    short: &'static str,
    long: &'static str,
) -> AttributeKind {
    AttributeKind { oid, short, long }
}

const OTHER: AttributeKind = attribute_kind(&[], "", "");

/// The commonly used attribute types.
pub const KINDS: [AttributeKind; 12] = [
    attribute_kind(&[0x55, 4, 6], "C", "countryName"),
    attribute_kind(&[0x55, 4, 8], "ST", "stateOrProvinceName"),
    attribute_kind(&[0x55, 4, 7], "L", "localityName"),
    attribute_kind(&[0x55, 4, 10], "O", "organizationName"),
    attribute_kind(&[0x55, 4, 11], "OU", "organizationalUnitName"),
    attribute_kind(&[0x55, 4, 3], "CN", "commonName"),
    attribute_kind(&[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 1, 9, 1], "emailAddress", "emailAddress"),
    attribute_kind(&[0x55, 4, 9], "street", "streetAddress"),
    attribute_kind(&[0x55, 4, 17], "postalCode", "postalCode"),
    attribute_kind(&[0x55, 4, 5], "serialNumber", "serialNumber"),
    attribute_kind(
        &[0x09, 0x92, 0x26, 0x89, 0x93, 0xf2, 0x2c, 0x64, 1, 25],
        "DC",
        "domainComponent",
    ),
    attribute_kind(&[0x09, 0x92, 0x26, 0x89, 0x93, 0xf2, 0x2c, 0x64, 1, 1], "UID", "userId"),
];

/// One part of a name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attribute {
    pub kind: AttributeKind,
    pub text: String,
    /// It is in the same relative distinguished name as the previous attribute.
    pub is_joined: bool,
}

/// Which tool's choice of ASN.1 string types to follow.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StringStyle {
    /// UTF8String, except for countries and email addresses.
    OpenSsl,
    /// PrintableString where the text allows it.
    Go,
}

/// A name from the outermost part to the innermost.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Name(pub Vec<Attribute>);

impl Name {
    /// From a Name in DER.
    pub(crate) fn parse(name: &[u8]) -> Result<Name, InvalidDer> {
        let mut found = Vec::new();
        let mut sets = Reader::new(name).read_nested(der::SEQUENCE)?;
        while !sets.is_empty() {
            let mut set = sets.read_nested(der::SET)?;
            let mut is_joined = false;
            while !set.is_empty() {
                let mut attribute = set.read_nested(der::SEQUENCE)?;
                let oid = attribute.read_contents(der::OID)?;
                let text = String::from_utf8_lossy(attribute.read_any()?.contents).into_owned();
                let kind = KINDS.into_iter().find(|kind| kind.oid == oid).unwrap_or(OTHER);
                found.push(Attribute { kind, text, is_joined });
                is_joined = true;
            }
        }
        Ok(Name(found))
    }

    pub fn to_der(&self, strings: StringStyle) -> Vec<u8> {
        let mut sets: Vec<Vec<Vec<u8>>> = Vec::new();
        for Attribute { kind, text, is_joined } in &self.0 {
            let tag = match strings {
                StringStyle::OpenSsl if kind.short == "C" => der::PRINTABLE_STRING,
                _ if kind.short == "emailAddress" || kind.short == "DC" => der::IA5_STRING,
                StringStyle::Go if text.bytes().all(is_printable) => der::PRINTABLE_STRING,
                _ => der::UTF8_STRING,
            };
            let parts = [der::write(der::OID, kind.oid), der::write(tag, text.as_bytes())];
            let attribute = der::write_constructed(der::SEQUENCE, &parts);
            match sets.last_mut().filter(|_| *is_joined) {
                Some(set) => set.push(attribute),
                None => sets.push(vec![attribute]),
            }
        }
        let sets = sets.into_iter().map(|mut set| {
            set.sort();
            der::write_constructed(der::SET, &set)
        });
        der::write_constructed(der::SEQUENCE, &sets.collect::<Vec<_>>())
    }

    /// The last text of this kind; empty for none.
    pub fn last_value(&self, short: &str) -> &str {
        let found = self.0.iter().rev().find(|attribute| attribute.kind.short == short);
        found.map_or("", |attribute| &attribute.text)
    }
}

fn is_printable(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b" '()+,-./:=?*&".contains(&byte)
}

//! The name constraints of a CA (RFC 5280, section 4.2.1.10).
//!
//! As in Go, they apply to DNS names, IP addresses, email addresses and URIs, and not to subjects.

use core::net::IpAddr;

use crate::der::{self, Element, InvalidDer, Reader};
use crate::extension::{AlternativeName, Content, DNS, EMAIL, Extension, IP, URI};
use crate::{Certificate, Error};

const OID: &[u8] = &[0x55, 0x1d, 30];

struct Constraints<'a> {
    permitted: Vec<Element<'a>>,
    excluded: Vec<Element<'a>>,
}

fn parse(extension: &Extension) -> Result<Constraints<'_>, InvalidDer> {
    let mut lists = Reader::new(&extension.value).read_nested(der::SEQUENCE)?;
    let mut read_list = |number| {
        let mut names = Vec::new();
        if let Some(mut list) = lists.read_optional(der::context_tag(number))? {
            while !list.is_empty() {
                names.push(list.read_nested(der::SEQUENCE)?.read_any()?);
            }
        }
        Ok(names)
    };
    let constraints = Constraints { permitted: read_list(0)?, excluded: read_list(1)? };
    lists.expect_end().map(|()| constraints)
}

/// Whether this extension holds name constraints, and only of the kinds that [`check`] enforces.
pub(crate) fn is_handled(extension: &Extension) -> bool {
    let is_known = |name: &Element<'_>| [DNS, EMAIL, IP, URI].contains(&name.tag);
    extension.oid == OID
        && parse(extension).is_ok_and(|it| it.permitted.iter().chain(&it.excluded).all(is_known))
}

/// Checks the alternative names of the certificates below a CA.
pub(crate) fn check(ca: &Certificate, below: &[&Certificate]) -> Result<(), Error> {
    for extension in ca.extensions.iter().filter(|it| it.oid == OID) {
        let constraints =
            parse(extension).map_err(|InvalidDer| Error::Malformed("name constraints"))?;
        for content in below.iter().flat_map(|it| &it.extensions).filter_map(Extension::content) {
            if let Content::AlternativeNames(names) = content {
                names.iter().try_for_each(|name| constraints.check_name(name))?;
            }
        }
    }
    Ok(())
}

impl Constraints<'_> {
    fn check_name(&self, name: &AlternativeName) -> Result<(), Error> {
        let (tag, kind, text) = match name {
            AlternativeName::Dns(name) => (DNS, "DNS name", name.clone()),
            AlternativeName::Ip(address) => (IP, "IP address", address.to_string()),
            AlternativeName::Email(address) => (EMAIL, "email address", address.clone()),
            AlternativeName::Uri(uri) => (URI, "URI", uri.clone()),
            AlternativeName::Other(_) => return Ok(()),
        };
        let mut excluded = self.excluded.iter().filter(|it| it.tag == tag);
        let mut permitted = self.permitted.iter().filter(|it| it.tag == tag).peekable();
        let problem = if excluded
            .any(|it| matches(name, it.contents) || wildcard_covers(&text, it.contents))
        {
            "is excluded by a constraint"
        } else if permitted.peek().is_some() && !permitted.any(|it| matches(name, it.contents)) {
            "is not permitted by any constraint"
        } else {
            return Ok(());
        };
        Err(Error::HostName(format!(
            "x509: a root or intermediate certificate is not authorized to sign for this name: \
             {kind} {text:?} {problem}"
        )))
    }
}

fn matches(name: &AlternativeName, constraint: &[u8]) -> bool {
    let text = String::from_utf8_lossy(constraint);
    match name {
        AlternativeName::Dns(name) => is_in_domain(name, &text),
        AlternativeName::Ip(IpAddr::V4(address)) => is_in_network(&address.octets(), constraint),
        AlternativeName::Ip(IpAddr::V6(address)) => is_in_network(&address.octets(), constraint),
        AlternativeName::Email(address) if text.contains('@') => {
            address.eq_ignore_ascii_case(&text)
        }
        AlternativeName::Email(address) => is_in_domain(strip_user(address), &text),
        AlternativeName::Uri(uri) => {
            let authority = uri.split(['/', '?', '#']).nth(2).unwrap_or_default();
            is_in_domain(strip_user(authority).split(':').next().unwrap_or_default(), &text)
        }
        AlternativeName::Other(_) => false,
    }
}

fn strip_user(address: &str) -> &str {
    address.rsplit_once('@').map_or(address, |(_, host)| host)
}

/// A domain with a leading dot stands only for its subdomains.
fn is_in_domain(name: &str, domain: &str) -> bool {
    name.to_ascii_lowercase().strip_suffix(&domain.to_ascii_lowercase()).is_some_and(|rest| {
        rest.is_empty() || rest.ends_with('.') || domain.is_empty() || domain.starts_with('.')
    })
}

/// Whether `name` is a wildcard that would be valid for the host `constraint`.
fn wildcard_covers(name: &str, constraint: &[u8]) -> bool {
    let parent = constraint.splitn(2, |byte| *byte == b'.').nth(1);
    name.strip_prefix("*.")
        .zip(parent)
        .is_some_and(|(own, parent)| own.as_bytes().eq_ignore_ascii_case(parent))
}

/// `network` is an address followed by its mask.
fn is_in_network(address: &[u8], network: &[u8]) -> bool {
    let (base, mask) = network.split_at(network.len() / 2);
    base.len() == address.len()
        && address.iter().zip(base).zip(mask).all(|((own, base), mask)| own & mask == base & mask)
}

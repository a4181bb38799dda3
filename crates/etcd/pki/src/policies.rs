//! Certificate policies (`policiesValid` in Go's `crypto/x509`; RFC 5280, section 6.1).
//!
//! etcd asks for no particular policy, so they matter only if a CA requires an explicit one. It is
//! then enough to know which policies the next certificate may name, without Go's graph.

use std::collections::BTreeSet;

use crate::der::{self, InvalidDer, Reader};
use crate::{Certificate, Error};

const POLICIES: &[u8] = &[0x55, 0x1d, 32];
const MAPPINGS: &[u8] = &[0x55, 0x1d, 33];
const CONSTRAINTS: &[u8] = &[0x55, 0x1d, 36];
const INHIBIT_ANY_POLICY: &[u8] = &[0x55, 0x1d, 54];
pub(crate) const OIDS: [&[u8]; 4] = [POLICIES, MAPPINGS, CONSTRAINTS, INHIBIT_ANY_POLICY];
const ANY_POLICY: &[u8] = &[0x55, 0x1d, 32, 0];

/// The policy extensions of one certificate.
struct Policies<'a> {
    named: BTreeSet<&'a [u8]>,
    /// From the issuer's policy to the subject's.
    mappings: Vec<(&'a [u8], &'a [u8])>,
    /// How many more certificates may follow until a policy is required, until mappings are
    /// forbidden, and until `anyPolicy` is.
    limits: [u32; 3],
}

/// Checks a chain from its leaf to its root. The root's own policies do not count.
pub(crate) fn check(chain: &[&Certificate]) -> Result<(), Error> {
    let mut expected = BTreeSet::from([ANY_POLICY]);
    let mut limits = [u32::MAX; 3];
    for (at, certificate) in chain.iter().enumerate().rev().skip(1) {
        let own =
            parse(certificate).map_err(|InvalidDer| Error::Malformed("certificate policies"))?;
        let is_self_issued_ca = at > 0 && certificate.issuer == certificate.subject;
        let [_, mapping_limit, any_limit] = limits;
        let is_expected = |it: &&[u8]| expected.contains(it) || expected.contains(ANY_POLICY);
        let named = own.named.iter().copied().filter(|it| *it != ANY_POLICY);
        let mut valid: BTreeSet<&[u8]> = named.filter(is_expected).collect();
        if own.named.contains(ANY_POLICY) && (any_limit > 0 || is_self_issued_ca) {
            valid.append(&mut expected);
        }
        let mappings = if at > 0 { &own.mappings[..] } else { &[] };
        let mapped = mappings.iter().filter(|(from, _)| mapping_limit > 0 && valid.contains(from));
        expected = mapped.map(|(_, to)| *to).collect();
        expected.extend(valid.iter().filter(|it| mappings.iter().all(|(from, _)| from != *it)));
        for (limit, own_limit) in limits.iter_mut().zip(own.limits) {
            *limit = limit.saturating_sub(u32::from(!is_self_issued_ca)).min(own_limit);
        }
    }
    if limits[0] == 0 && expected.is_empty() {
        let text = "x509: no valid chains built: 1 candidate chains with invalid policies";
        return Err(Error::HostName(text.into()));
    }
    Ok(())
}

fn parse(certificate: &Certificate) -> Result<Policies<'_>, InvalidDer> {
    let mut found =
        Policies { named: BTreeSet::new(), mappings: Vec::new(), limits: [u32::MAX; 3] };
    for extension in certificate.extensions.iter().filter(|it| OIDS.contains(&&it.oid[..])) {
        let mut value = Reader::new(&extension.value);
        if extension.oid == INHIBIT_ANY_POLICY {
            found.limits[2] = value.read_u32()?;
            continue;
        }
        let mut items = value.read_nested(der::SEQUENCE)?;
        while !items.is_empty() {
            let item = items.read_any()?;
            let mut fields = Reader::new(item.contents);
            if extension.oid == POLICIES {
                found.named.insert(fields.read_contents(der::OID)?);
            } else if extension.oid == MAPPINGS {
                found
                    .mappings
                    .push((fields.read_contents(der::OID)?, fields.read_contents(der::OID)?));
            } else {
                let count = Reader::new(&der::write(der::INTEGER, item.contents)).read_u32()?;
                found.limits[usize::from(item.tag != der::context_primitive_tag(0))] = count;
            }
        }
    }
    Ok(found)
}

//! Verifies certificate chains up to a trusted CA (Go's `Certificate.Verify`).
//!
//! The checks are in Go's order, because the first failure determines the message: the leaf, its
//! host names, the chain, then key usages.

use crate::extension::CERT_SIGN;
use crate::time::format_rfc3339;
use crate::{Certificate, Error};

/// The maximum number of signature checks, which bounds the search among CAs with the same name.
const SIGNATURES_MAX: u32 = 100;

/// The purpose for which a certificate is presented.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExtKeyUsage {
    ServerAuth,
    ClientAuth,
}

/// The parameters of a verification.
#[derive(Clone, Copy, Debug)]
pub struct VerifyOptions<'a> {
    pub roots: &'a [Certificate],
    /// The host that the certificate must be valid for, if it is a server's.
    pub host: Option<&'a str>,
    /// Unix time.
    pub now_s: i64,
    pub usage: ExtKeyUsage,
}

/// The place of a certificate in its chain.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ChainPosition {
    Leaf,
    Intermediate,
    Root,
}

/// Checks the first certificate of a chain as it was presented; the others may help to reach a root.
pub fn verify(chain: &[Certificate], options: &VerifyOptions<'_>) -> Result<(), Error> {
    verify_with(
        chain,
        options,
        &Checks { signature: &Certificate::check_signed_by, constraints: |_| Ok(()) },
    )
}

/// The checks in which real connections differ from simulated ones.
pub(crate) struct Checks<'a> {
    /// Whether the first certificate is signed by the second.
    pub(crate) signature: &'a dyn Fn(&Certificate, &Certificate) -> Result<(), Error>,
    /// Whether a chain, from its leaf to its root, meets the constraints of its CAs.
    pub(crate) constraints: fn(&[&Certificate]) -> Result<(), Error>,
}

pub(crate) fn verify_with(
    chain: &[Certificate],
    options: &VerifyOptions<'_>,
    checks: &Checks<'_>,
) -> Result<(), Error> {
    let Some((leaf, intermediates)) = chain.split_first() else {
        return Err(Error::UnknownAuthority(None));
    };
    check_validity(leaf, ChainPosition::Leaf, &[], options)?;
    if let Some(host) = options.host {
        leaf.verify_host(host)?;
    }
    let mut search = ChainBuilder { options, checks, intermediates, signatures: 0, usable: false };
    if options.roots.contains(leaf) {
        search.record_chain(&[leaf]);
    } else {
        search.build_chains(&mut vec![leaf])?;
    }
    if search.usable { Ok(()) } else { Err(Error::IncompatibleUsage) }
}

/// The search for chains.
struct ChainBuilder<'a> {
    options: &'a VerifyOptions<'a>,
    checks: &'a Checks<'a>,
    intermediates: &'a [Certificate],
    signatures: u32,
    /// A chain was found that allows the required usage.
    usable: bool,
}

impl<'a> ChainBuilder<'a> {
    /// Extends the chain from its last certificate; `Ok` if a root was reached.
    fn build_chains(&mut self, chain: &mut Vec<&'a Certificate>) -> Result<(), Error> {
        let child = chain[chain.len() - 1];
        let options = self.options;
        let intermediates = self.intermediates;
        let roots = options.roots.iter().map(|root| (root, ChainPosition::Root));
        let others = intermediates.iter().map(|other| (other, ChainPosition::Intermediate));
        let mut reached = false;
        let mut error = None;
        let mut hint = None;
        for (candidate, place) in roots.chain(others) {
            let is_in_chain = chain.iter().any(|link| {
                link.subject == candidate.subject && link.public_key == candidate.public_key
            });
            if candidate.subject != child.issuer || is_in_chain {
                continue;
            }
            self.signatures += 1;
            if self.signatures > SIGNATURES_MAX {
                error = Some(Error::TooManySignatures);
                continue;
            }
            if let Err(why) = check_signature(child, candidate, self.checks) {
                hint.get_or_insert((Box::new(why), candidate.display_name()));
                continue;
            }
            if let Err(why) = check_validity(candidate, place, chain, options) {
                error = Some(why);
                continue;
            }
            chain.push(candidate);
            let end = match place {
                // Names are compared only in a trusted chain, because that takes quadratic time.
                ChainPosition::Root => {
                    (self.checks.constraints)(chain).map(|()| self.record_chain(chain))
                }
                _ => self.build_chains(chain),
            };
            chain.pop();
            match end {
                Ok(()) => reached = true,
                Err(why) => error = Some(why),
            }
        }
        if reached { Ok(()) } else { Err(error.unwrap_or(Error::UnknownAuthority(hint))) }
    }

    /// Records a complete chain. Every certificate in it must allow the required usage.
    fn record_chain(&mut self, chain: &[&Certificate]) {
        self.usable |= chain.iter().all(|link| link.allows_usage(self.options.usage));
    }
}

impl Certificate {
    /// Whether its basic constraints and key usage allow it to sign certificates.
    pub fn can_sign(&self) -> bool {
        let is_ca = self.is_ca.unwrap_or(!self.is_v3);
        is_ca && (self.key_usage == 0 || self.key_usage & CERT_SIGN != 0)
    }

    /// Whether its extended key usage allows `usage`.
    pub fn allows_usage(&self, usage: ExtKeyUsage) -> bool {
        let listed = self.ext_key_usage;
        let wanted = match usage {
            ExtKeyUsage::ServerAuth => listed.server,
            ExtKeyUsage::ClientAuth => listed.client,
        };
        !listed.limited || listed.any || wanted
    }

    /// Verifies its signature with `issuer`'s key.
    pub fn check_signed_by(&self, issuer: &Certificate) -> Result<(), Error> {
        let algorithm = self.algorithm.ok_or(Error::Unsupported("signatures of this kind"))?;
        issuer.public_key.verify(algorithm, &self.tbs, &self.signature)
    }
}

/// `CheckSignatureFrom`.
fn check_signature(
    child: &Certificate,
    parent: &Certificate,
    checks: &Checks<'_>,
) -> Result<(), Error> {
    if !parent.can_sign() {
        return Err(Error::ParentCannotSign);
    }
    (checks.signature)(child, parent)
}

/// Go's `isValid`: checks a certificate given its position and the certificates below it.
fn check_validity(
    certificate: &Certificate,
    place: ChainPosition,
    below: &[&Certificate],
    options: &VerifyOptions<'_>,
) -> Result<(), Error> {
    if certificate.has_unhandled_critical {
        return Err(Error::UnhandledCriticalExtension);
    }
    let now_s = options.now_s;
    let from_s = certificate.not_before_s;
    let to_s = certificate.not_after_s;
    let detail = |word: &str, other_s: i64| {
        format!("current time {} is {word} {}", format_rfc3339(now_s), format_rfc3339(other_s))
    };
    if now_s < from_s {
        return Err(Error::Expired(detail("before", from_s)));
    }
    if now_s > to_s {
        return Err(Error::Expired(detail("after", to_s)));
    }
    if place == ChainPosition::Intermediate && certificate.is_ca != Some(true) {
        return Err(Error::NotAuthorizedToSign);
    }
    let intermediates = below.len().saturating_sub(1);
    if certificate.path_len_max.is_some_and(|limit| intermediates > limit as usize) {
        return Err(Error::TooManyIntermediates);
    }
    Ok(())
}

//! `openssl verify`: verifies certificate chains, with openssl's order of checks and error codes.

use pki::extension::{Content, Extension};
use pki::{Certificate, ExtKeyUsage};

use super::Invocation;
use super::text::format_name_default;
use super::x509::matches_host;
use crate::{Outcome, now_s};

/// A verification error and its depth in the chain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct VerifyError {
    pub(super) number: u32,
    pub(super) text: &'static str,
    pub(super) depth: usize,
}

const NO_ISSUER: (u32, &str) = (20, "unable to get local issuer certificate");
const BAD_SIGNATURE: (u32, &str) = (7, "certificate signature failure");
const NOT_YET_VALID: (u32, &str) = (9, "certificate is not yet valid");
const EXPIRED: (u32, &str) = (10, "certificate has expired");
const SELF_SIGNED: (u32, &str) = (18, "self-signed certificate");
const SELF_SIGNED_ROOT: (u32, &str) = (19, "self-signed certificate in certificate chain");
const NO_CA: (u32, &str) = (79, "invalid CA certificate");
const BAD_PURPOSE: (u32, &str) = (26, "unsuitable certificate purpose");
const HOSTNAME_MISMATCH: (u32, &str) = (62, "hostname mismatch");
const IP_MISMATCH: (u32, &str) = (64, "IP address mismatch");

/// Certificates in a chain at most.
const CHAIN_MAX: usize = 32;

/// The verification parameters.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct VerifyParams<'a> {
    pub(super) trusted: &'a [Certificate],
    pub(super) untrusted: &'a [Certificate],
    pub(super) now_s: i64,
    pub(super) purpose: Option<ExtKeyUsage>,
    pub(super) host: Option<&'a str>,
    pub(super) address: Option<&'a str>,
}

/// Builds the chain as far as possible and returns it with its errors. Most errors stop
/// verification, but all validity period errors are reported.
pub(super) fn verify_chain<'a>(
    leaf: &'a Certificate,
    wanted: &VerifyParams<'a>,
) -> (Vec<&'a Certificate>, Vec<VerifyError>) {
    let mut chain = vec![leaf];
    let fault = |(number, text): (u32, &'static str), depth| VerifyError { number, text, depth };
    let mut faults = Vec::new();
    loop {
        let last = chain[chain.len() - 1];
        if wanted.trusted.contains(last) && last.subject == last.issuer {
            break;
        }
        let is_issuer = |candidate: &&&Certificate| {
            candidate.subject == last.issuer
                && matches_authority_key_id(last, candidate)
                && *candidate != &last
        };
        let trusted = wanted.trusted.iter().collect::<Vec<_>>();
        let others = wanted.untrusted.iter().collect::<Vec<_>>();
        let found = trusted.iter().chain(&others).find(is_issuer).copied();
        match found.filter(|_| chain.len() < CHAIN_MAX) {
            Some(issuer) => chain.push(issuer),
            None => {
                let depth = chain.len() - 1;
                let why = match (last.subject == last.issuer, depth) {
                    (true, 0) => SELF_SIGNED,
                    (true, _) => SELF_SIGNED_ROOT,
                    (false, _) => NO_ISSUER,
                };
                faults.push(fault(why, depth));
                if why != SELF_SIGNED {
                    return (chain, faults);
                }
                break;
            }
        }
    }
    if let Some(depth) = (1..chain.len()).find(|depth| !chain[*depth].can_sign()) {
        faults.push(fault(NO_CA, depth));
        return (chain, faults);
    }
    if let Some(purpose) = wanted.purpose
        && !(leaf.allows_usage(purpose) && has_cert_type(leaf, purpose))
    {
        faults.push(fault(BAD_PURPOSE, 0));
        return (chain, faults);
    }
    let mismatch = [(wanted.host, HOSTNAME_MISMATCH), (wanted.address, IP_MISMATCH)]
        .into_iter()
        .find(|(name, _)| name.is_some_and(|name| !matches_host(leaf, name)));
    if let Some((_, why)) = mismatch {
        faults.push(fault(why, 0));
        return (chain, faults);
    }
    for depth in (0..chain.len()).rev() {
        let certificate = chain[depth];
        let issuer = chain.get(depth + 1).unwrap_or(&chain[depth]);
        if certificate.check_signed_by(issuer).is_err() {
            faults.push(fault(BAD_SIGNATURE, depth));
            return (chain, faults);
        }
        if wanted.now_s < certificate.not_before_s {
            faults.push(fault(NOT_YET_VALID, depth));
            return (chain, faults);
        }
        if wanted.now_s > certificate.not_after_s {
            faults.push(fault(EXPIRED, depth));
        }
    }
    (chain, faults)
}

/// Unlike Go, OpenSSL obeys `nsCertType`.
fn has_cert_type(certificate: &Certificate, purpose: ExtKeyUsage) -> bool {
    let bit = if purpose == ExtKeyUsage::ClientAuth { 0x80 } else { 0x40 };
    let mut contents = certificate.extensions.iter().filter_map(Extension::content);
    !contents.any(|content| matches!(content, Content::NetscapeCertType(bits) if bits & bit == 0))
}

/// Whether the issuer's key ID matches the certificate's authority key ID, if both are present.
fn matches_authority_key_id(certificate: &Certificate, issuer: &Certificate) -> bool {
    let id = certificate.authority_key_id();
    id.is_empty() || issuer.subject_key_id.is_empty() || id == issuer.subject_key_id
}

impl Invocation<'_> {
    pub(super) async fn verify(&self) -> Outcome {
        let given = &self.args;
        let load = async |name: &str| -> Outcome<Vec<Certificate>> {
            let bytes = self.read_file(name).await.map_err(|stop| match stop {
                crate::EarlyExit::Message(text) => {
                    let rest = text.split_once('\n').map_or("", |(_, rest)| rest);
                    crate::EarlyExit::Message(format!("Error loading file {name}\n{rest}"))
                }
                exit => exit,
            })?;
            Ok(pki::parse_cert_pool(&bytes).unwrap_or_default())
        };
        let mut trusted = Vec::new();
        let mut untrusted = Vec::new();
        for name in given.values("CAfile").chain(given.values("trusted")) {
            trusted.extend(load(name).await?);
        }
        for name in given.values("untrusted") {
            untrusted.extend(load(name).await?);
        }
        let purpose = match given.value("purpose") {
            None | Some("any") => None,
            Some("sslserver") => Some(ExtKeyUsage::ServerAuth),
            Some("sslclient") => Some(ExtKeyUsage::ClientAuth),
            Some(other) => return Err(self.unsupported_error(&format!("-purpose {other}"))),
        };
        let wanted = VerifyParams {
            trusted: &trusted,
            untrusted: &untrusted,
            now_s: self.number_option("attime")?.unwrap_or(now_s(self.process)),
            purpose,
            host: given.value("verify_hostname"),
            address: given.value("verify_ip"),
        };
        let files =
            if given.operands.is_empty() { vec![String::new()] } else { given.operands.clone() };
        let mut status = 0;
        for name in files {
            let loaded = match self.load_certificates(&name, "certificate file").await {
                Ok(loaded) => loaded,
                Err(crate::EarlyExit::Message(text)) => {
                    self.process.eprint(text).await?;
                    status = 2;
                    continue;
                }
                Err(exit) => return Err(exit),
            };
            let shown = if name.is_empty() { "stdin" } else { &name };
            let (chain, faults) = verify_chain(&loaded[0], &wanted);
            for VerifyError { number, text, depth } in &faults {
                let subject = format_name_default(&chain[*depth].subject_name());
                let text = format!("{subject}\nerror {number} at {depth} depth lookup: {text}\n");
                self.process.eprint(text).await?;
            }
            if faults.is_empty() {
                self.process.print(format!("{shown}: OK\n")).await?;
            } else {
                self.process.eprint(format!("error {shown}: verification failed\n")).await?;
                status = 2;
            }
            if given.has("show_chain") && faults.is_empty() {
                let mut text = "Chain:\n".to_string();
                for (depth, certificate) in chain.iter().enumerate() {
                    let name = format_name_default(&certificate.subject_name());
                    let note = if depth == 0 { " (untrusted)" } else { "" };
                    text += &format!("depth={depth}: {name}{note}\n");
                }
                self.process.print(text).await?;
            }
        }
        Ok(status)
    }
}

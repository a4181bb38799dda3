//! Peer TLS (`pkg/transport/listener_tls.go`, `rafthttp`): decides which members can connect.
//!
//! A link carries traffic both ways, so it is up if either member can dial the other. A connection
//! lasts as long as both processes, and a rejected dialer retries every second. Each distinct error
//! is logged at once on both sides, and again by the prober. Not modelled: encryption, and proof of key possession, which is
//! checked at startup.

use std::collections::BTreeMap;

use core::net::Ipv4Addr;
use member::tls_policy::{self, Rejection};
use member::{Input, KeyFiles, KeyUse, TlsInfo};
use pki::handshake::ClientAuthError;
use pki::{Certificate, ExtKeyUsage, KeyPair, VerifyOptions, parse_cert_pool, verify};
use world_view::LinkTls;

use crate::queue::Event;
use crate::slot::MemberSlot;
use crate::{ActorId, HostProcess, MemberEvent, MemberIndex, Micros, World};
use actor::authority;

/// Retry interval after a rejected connection.
const RETRY_US: Micros = 1_000_000;

/// The last known state of the connection between two members.
#[derive(Clone, Debug, Default)]
pub(crate) struct Link {
    /// The incarnations of both processes.
    incarnations: (u32, u32),
    is_up: bool,
    retry_us: Micros,
    /// The errors already logged for it.
    logged_errors: Vec<String>,
}

/// A failed connection, with the dialer's and the listener's error.
pub(crate) struct DialFailure {
    pub(crate) dialer: String,
    listener: Option<String>,
    /// The certificate that the dialer presented.
    presented: Option<Certificate>,
}

impl DialFailure {
    /// The dialer rejects the listener's certificate.
    fn rejected_by_dialer(error: &pki::Error) -> DialFailure {
        let alert = "remote error: tls: bad certificate";
        DialFailure { dialer: error.to_string(), listener: Some(alert.into()), presented: None }
    }

    /// The listener rejects the dialer with a TLS alert.
    fn rejected_by_listener(Rejection { error, alert }: Rejection) -> DialFailure {
        let dialer = format!("remote error: tls: {alert}");
        DialFailure { dialer, listener: Some(error), presented: None }
    }
}

impl World {
    /// Whether messages can travel between two members.
    pub(crate) fn try_connect_peers(
        &mut self,
        time: Micros,
        from: MemberIndex,
        to: MemberIndex,
    ) -> bool {
        let slots = [from, to].map(|at| &self.members[at]);
        if slots.iter().all(|slot| slot.peer_tls.is_none()) {
            return true;
        }

        // A connection lasts until either process ends. A failed one is retried after a pause.
        let low = from.min(to);
        let high = from.max(to);
        let incarnation = |at: MemberIndex| self.members[at].incarnation;
        let incarnations = (incarnation(low), incarnation(high));
        let links = &self.members[low].links;
        let last = links.get(&high).filter(|link| link.incarnations == incarnations).cloned();
        let mut link = last.unwrap_or_default();
        if link.incarnations == incarnations && (link.is_up || time < link.retry_us) {
            return link.is_up;
        }

        // Both members dial, and one successful connection is enough.
        let faults = [(from, to), (to, from)].map(|(a, b)| {
            let url = peer_url(&self.members[a], &self.members[b]);
            (a, b, self.dial(time, a, b, url))
        });
        link.incarnations = incarnations;
        link.is_up = faults.iter().any(|(.., fault)| fault.is_none());
        link.retry_us = time + RETRY_US;

        let is_down =
            !link.is_up && [from, to].iter().all(|at| self.members[*at].process.is_alive());
        let error = faults[0].2.as_ref().filter(|_| is_down).map(|fault| fault.dialer.as_str());
        self.record_peer_tls(time, (low, high), error);
        for (dialer, listener, fault) in faults {
            let Some(fault) = fault else { continue };
            let error_key = format!("{} {}", dialer.0, fault.dialer);
            if !link.logged_errors.contains(&error_key) {
                link.logged_errors.push(error_key);
                self.log_dial_failure(time, dialer, listener, fault);
            }
        }
        let is_up = link.is_up;
        self.members[low].links.insert(high, link);
        is_up
    }

    /// Makes a process's member use changed certificate files for its new connections.
    pub(crate) fn reload_certificates(
        &mut self,
        time: Micros,
        owner: HostProcess,
        files: KeyFiles,
    ) {
        let Some(at) = self.members.iter().position(|slot| slot.owner == Some(owner)) else {
            return;
        };
        let slot = &mut self.members[at];
        let pair = (files.cert.clone(), files.key.clone());
        match (files.used_for, slot.peer_tls.as_deref_mut()) {
            (KeyUse::PeerDialer, Some(tls)) => tls.dialer = Some(pair),
            (KeyUse::PeerListener, Some(actor::PeerTls { files: Some(own), .. })) => {
                (own.cert, own.key) = pair;
            }
            _ => {}
        }
        let incarnation = slot.incarnation;
        let input = Input::Reload(Box::new(files));
        let event = Event::Member { incarnation, from: None, input };
        let due_us = time + self.options.network.latency_us;
        self.queue.push(due_us, Some(ActorId::from(MemberIndex::at(at))), event);
    }

    /// The link's last known TLS state, for the diagram.
    pub(crate) fn link_tls_state(&self, from: MemberIndex, to: MemberIndex) -> LinkTls {
        let slots = [from.min(to), from.max(to)].map(|at| &self.members[at]);
        if slots.iter().all(|slot| slot.peer_tls.is_none()) {
            return LinkTls::None;
        }
        let link = slots[0].links.get(&from.max(to));
        let is_of_now =
            |link: &&Link| link.incarnations == (slots[0].incarnation, slots[1].incarnation);
        match link.filter(is_of_now) {
            Some(link) if !link.is_up => LinkTls::Broken,
            Some(_) => LinkTls::Closed,
            None => LinkTls::None,
        }
    }

    pub(crate) fn log_dial_failure(
        &mut self,
        time: Micros,
        dialer: MemberIndex,
        listener: MemberIndex,
        fault: DialFailure,
    ) {
        let peer = self.members[listener].id;
        if !fault.dialer.is_empty() {
            let error = fault.dialer.clone();
            self.notify_event(time, dialer, MemberEvent::Unreachable { peer, error });
        }
        self.log_rejection(time, dialer, listener, fault);
    }

    /// Logs the rejection on the listener's side.
    pub(crate) fn log_rejection(
        &mut self,
        time: Micros,
        dialer: MemberIndex,
        listener: MemberIndex,
        fault: DialFailure,
    ) {
        if let Some(error) = fault.listener {
            // An ephemeral source port.
            let port = 32_768 + (time / 1_000 % 28_000) as u16;
            let address = format!("{}:{port}", self.member_address(dialer));
            let (ips, names) = fault.presented.map_or_else(Default::default, |shown| {
                (shown.ip_addresses.iter().map(ToString::to_string).collect(), shown.dns_names)
            });
            self.notify_event(time, listener, MemberEvent::Rejected { address, ips, names, error });
        }
    }

    /// The source address of a member's connections.
    fn member_address(&self, at: MemberIndex) -> Ipv4Addr {
        let machine = self.members[at].machine;
        let host = self.hosts.get(usize::from(machine.host));
        host.and_then(|host| host.address).unwrap_or(Ipv4Addr::LOCALHOST)
    }

    /// Unix time on a member's machine.
    fn unix_time_s(&self, time: Micros, at: MemberIndex) -> i64 {
        let epoch_us = self.members[at].config.epoch_us;
        i64::try_from((epoch_us + time) / 1_000_000).unwrap_or(i64::MAX)
    }

    /// Connects `from` to `to` at `url`. Returns the failure, if any.
    pub(crate) fn dial(
        &self,
        time: Micros,
        from: MemberIndex,
        to: MemberIndex,
        url: &str,
    ) -> Option<DialFailure> {
        let dialer = &self.members[from];
        let listener = &self.members[to];
        let listens = listener.peer_tls.as_ref().filter(|tls| tls.listens);
        let plain = |dialer: &str, listener: Option<&str>| {
            let listener = listener.map(String::from);
            Some(DialFailure { dialer: dialer.into(), listener, presented: None })
        };
        let tls = match (url.strip_prefix("https://"), listens) {
            (None, None) => return None,
            (Some(_), None) => {
                return plain("http: server gave HTTP response to HTTPS client", None);
            }
            (None, Some(_)) => {
                let text = "tls: first record does not look like a TLS handshake";
                return plain("EOF", Some(text));
            }
            (Some(_), Some(tls)) => tls,
        };
        let authority = authority(url);
        let host = authority.rsplit_once(':').map_or(authority, |(host, _)| host);
        let own = dialer.peer_tls.as_ref().and_then(|tls| tls.files.as_ref());
        let served = tls.files.as_ref().and_then(|files| parse_chain(&files.cert, &files.key));
        let offer = |slot: &MemberSlot, files: Option<&TlsInfo>| {
            tls_policy::offer(&slot.config, files.unwrap_or(&TlsInfo::default()))
        };
        let server = offer(listener, tls.files.as_ref());
        let client = offer(dialer, own);
        let version = match tls_policy::negotiate(&server, served.iter().flatten().next(), &client)
        {
            Ok(negotiated) => negotiated.version,
            Err(rejection) => return Some(DialFailure::rejected_by_listener(rejection)),
        };
        // A member with a self-generated certificate does not verify its peers.
        let skips_verification = dialer.peer_tls.as_ref().is_some_and(|tls| tls.files.is_none());
        if !skips_verification {
            let chain = served.unwrap_or_default();
            let roots = own.map(trusted_roots).unwrap_or_default();
            let now_s = self.unix_time_s(time, from);
            let usage = ExtKeyUsage::ServerAuth;
            let options = VerifyOptions { roots: &roots, host: Some(host), now_s, usage };
            if let Err(error) = verify(&chain, &options) {
                return Some(DialFailure::rejected_by_dialer(&error));
            }
        }
        if !tls.asks {
            return None;
        }
        let reject = |fault| {
            Some(DialFailure::rejected_by_listener(tls_policy::reject(
                &listener.config,
                version,
                &fault,
            )))
        };
        let presented = match dialer.peer_tls.as_ref().and_then(|tls| tls.dialer.as_ref()) {
            Some((cert, key)) => parse_chain(cert, key),
            None => own.and_then(|files| parse_chain(&files.cert, &files.key)),
        };
        let Some(chain) = presented else { return reject(ClientAuthError::NoCertificate) };
        let roots = tls.files.as_ref().map(trusted_roots).unwrap_or_default();
        let now_s = self.unix_time_s(time, to);
        let usage = ExtKeyUsage::ClientAuth;
        if let Err(error) =
            verify(&chain, &VerifyOptions { roots: &roots, host: None, now_s, usage })
        {
            return reject(ClientAuthError::Refused(error));
        }
        if let Some(Err(rejection)) =
            tls.files.as_ref().map(|it| tls_policy::check_allowed(it, &chain[0]))
        {
            return Some(DialFailure::rejected_by_listener(rejection));
        }
        if tls.skips_names {
            return None;
        }
        let address = self.member_address(from).to_string();
        let error = check_cert_san(&chain[0], &address, &listener.host_names).err()?;
        // The handshake is already complete, so the connection just closes.
        let shown = chain.into_iter().next();
        Some(DialFailure { dialer: "EOF".into(), listener: Some(error), presented: shown })
    }
}

/// The URL that `from` dials to reach `to`.
fn peer_url<'a>(from: &'a MemberSlot, to: &'a MemberSlot) -> &'a str {
    let known = from.membership.iter().find(|member| member.id == to.id);
    let urls = known.map_or(to.config.peer_urls(), |member| &member.peer_urls);
    urls.first().map_or("", String::as_str)
}

fn parse_chain(cert: &[u8], key: &[u8]) -> Option<Vec<Certificate>> {
    KeyPair::parse(cert, key).ok().map(|pair| pair.chain)
}

fn trusted_roots(files: &TlsInfo) -> Vec<Certificate> {
    parse_cert_pool(files.trusted_ca.as_deref().unwrap_or_default()).unwrap_or_default()
}

/// `checkCertSAN`: a peer's certificate must list its source address or a name that resolves to it,
/// unless it has no IP or DNS SANs.
fn check_cert_san(
    certificate: &Certificate,
    address: &str,
    machines: &BTreeMap<String, String>,
) -> Result<(), String> {
    let names = &certificate.dns_names;
    if !certificate.ip_addresses.is_empty() {
        match certificate.verify_host(address) {
            Ok(()) => return Ok(()),
            Err(error) if names.is_empty() => return Err(error.to_string()),
            Err(_) => {}
        }
    }
    let own_names = || machines.iter().filter(|(_, known)| *known == address).map(|(name, _)| name);
    let is_there = |name: &String| match name.strip_prefix('*').filter(|it| it.starts_with('.')) {
        Some(domain) => own_names().any(|own| own.ends_with(domain)),
        None => own_names().any(|own| own == name),
    };
    if names.is_empty() || names.iter().any(is_there) {
        return Ok(());
    }
    let lost = names.iter().filter(|name| !name.starts_with("*.") && !machines.contains_key(*name));
    let lost: Vec<String> = lost.map(|name| format!("lookup {name}: no such host")).collect();
    let why = if lost.is_empty() { String::new() } else { format!(" ({})", lost.join(", ")) };
    let names: Vec<String> = names.iter().map(|name| format!("{name:?}")).collect();
    Err(format!("tls: {address:?} does not match any of DNSNames [{}]{why}", names.join(" ")))
}

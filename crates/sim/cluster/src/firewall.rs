//! The effect of machines' packet filters on calls and on the links between members.
//!
//! A TCP connection works only if both machines let its packets and their replies through. Only
//! its first packet is in the state `NEW`, so a rule that accepts `ESTABLISHED` packets keeps open
//! streams, TLS sessions and gRPC channels working while new connections fail.
//!
//! rafthttp sends a member's messages on a stream that the *receiver* opened. If a rule cuts that
//! stream, the sender keeps writing into it, so closing one member's peer port is a one-way
//! partition: the member hears the others, but they do not hear it. A sender that never had the
//! stream falls back to the pipeline, a connection of its own. A snapshot always needs such a
//! connection, so it never passes the receiver's closed peer port.
//!
//! Left out: TCP giving up on a cut stream after about 15 minutes.

use std::collections::BTreeMap;

use primitives::fill;

use actor::Socket;
use actor::firewall::{Firewall, Packet, Verdict};
use timeline::facts::Link;

use crate::network::Filter;
use crate::queue::Event;
use crate::{ActorId, HostCall, HostId, HostInput, MachineId, MemberIndex, Micros, World};

/// Stands for any ephemeral source port.
const CLIENT_PORT: u16 = 45_678;

/// More plaintext channels than this are not open on one machine, which limits its processes.
const CHANNELS_MAX: usize = 2_048;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ConnectionState {
    New,
    Established,
}

/// A machine's plaintext gRPC connections, by the client's pid, the member and its port. The world
/// does not hear of a client's exit, so the least recently used one is forgotten first.
#[derive(Default)]
pub(crate) struct Channels(BTreeMap<(u32, MemberIndex, u16), Channel>);

struct Channel {
    /// The member's process that accepted it.
    incarnation: u32,
    used_us: Micros,
}

/// A call whose packets are being dropped. Its client hears nothing until they get through again.
pub(crate) struct DroppedCall {
    machine: MachineId,
    socket: Socket,
    was_connected: bool,
}

impl World {
    pub(crate) fn has_firewall(&self) -> bool {
        self.hosts.iter().any(|host| host.firewall.is_some())
    }

    pub(crate) fn set_firewall(&mut self, time: Micros, host: HostId, firewall: Firewall) {
        let slot = &mut self.hosts[usize::from(host)];
        let firewall = Some(firewall).filter(|firewall| *firewall != Firewall::default());
        if slot.firewall == firewall {
            return;
        }
        let text = if firewall.is_some() {
            fill("iptables rules changed", &[])
        } else {
            fill("iptables rules removed", &[])
        };
        slot.firewall = firewall;
        self.log.record_action(time, &slot.name, text);
        self.filter_peer_links(None);
        self.record_rules(host);
        self.record_firewalls(time);
        self.record_partition(time);
        self.filter_open_calls(time);
        self.end_dropped_calls(time);
    }

    /// Says that `lab heal` leaves iptables rules in place.
    pub(crate) fn log_remaining_firewalls(&mut self, time: Micros) {
        for host in self.hosts.iter().filter(|host| host.firewall.is_some()) {
            self.log.record_action(
                time,
                &host.name,
                fill("its iptables rules still apply; 'iptables -F' removes them", &[]),
            );
        }
    }

    /// Whether a process has a plaintext gRPC connection to the running member at a port.
    pub(crate) fn has_channel(&self, host: HostId, key: (u32, MemberIndex, u16)) -> bool {
        let member = &self.members[key.1];
        let channel = self.hosts[usize::from(host)].channels.0.get(&key);
        member.process.is_alive() && channel.is_some_and(|it| it.incarnation == member.incarnation)
    }

    pub(crate) fn record_channel(
        &mut self,
        time: Micros,
        host: HostId,
        key: (u32, MemberIndex, u16),
    ) {
        let channel = Channel { incarnation: self.members[key.1].incarnation, used_us: time };
        let channels = &mut self.hosts[usize::from(host)].channels.0;
        channels.insert(key, channel);
        if channels.len() > CHANNELS_MAX {
            let oldest = channels.iter().min_by_key(|(_, it)| it.used_us).map(|(key, _)| *key);
            channels.remove(&oldest.unwrap_or(key));
        }
    }

    /// The fate of a new connection from the machine `client` to a socket on the machine `server`.
    pub(crate) fn connection_verdict(
        &self,
        client: MachineId,
        server: MachineId,
        socket: Socket,
    ) -> Verdict {
        self.verdict_in(ConnectionState::New, client, server, socket)
    }

    /// The same for a connection in either state.
    pub(crate) fn verdict_in(
        &self,
        state: ConnectionState,
        client: MachineId,
        server: MachineId,
        socket: Socket,
    ) -> Verdict {
        let [from, to] = [client, server].map(|machine| self.hosts.get(usize::from(machine.host)));
        let [from, to] = [from, to].map(|host| host.and_then(|host| host.firewall.as_ref()));
        if from.is_none() && to.is_none() {
            return Verdict::Accept;
        }

        // `iptables` has rules for IPv4 only.
        let core::net::IpAddr::V4(ip) = socket.ip else { return Verdict::Accept };
        let address = |machine| self.machine_address(machine);
        let is_loopback = client == server;
        let server_ip = if ip.is_unspecified() { address(server) } else { ip };
        let source = (if is_loopback { server_ip } else { address(client) }, CLIENT_PORT);
        let destination = (server_ip, socket.port);
        let request = Packet { source, destination, is_loopback, is_established: true };
        let first = Packet { is_established: state == ConnectionState::Established, ..request };
        let reply = Packet { source: destination, destination: source, ..request };

        let pass = |sender: Option<&Firewall>, receiver: Option<&Firewall>, packet| {
            let chains = [sender.map(|it| &it.output), receiver.map(|it| &it.input)];
            let mut verdicts = chains.into_iter().flatten().map(|chain| chain.verdict(packet));
            verdicts.find(|verdict| *verdict != Verdict::Accept)
        };
        // The rejection of a reply goes to the server, so the client only sees silence.
        let lost_reply = || pass(to, from, &reply).map(|_| Verdict::Drop);
        let blocked =
            pass(from, to, &first).or_else(lost_reply).or_else(|| pass(from, to, &request));
        blocked.unwrap_or(Verdict::Accept)
    }

    /// The fate of a new connection from one member to another's peer port.
    pub(crate) fn peer_verdict(&self, from: MemberIndex, to: MemberIndex) -> Verdict {
        self.peer_verdict_in(ConnectionState::New, from, to)
    }

    fn peer_verdict_in(
        &self,
        state: ConnectionState,
        from: MemberIndex,
        to: MemberIndex,
    ) -> Verdict {
        let [from, to] = [from, to].map(|at| &self.members[at]);
        let socket = to.sockets.peers.first();
        socket.map_or(Verdict::Accept, |it| self.verdict_in(state, from.machine, to.machine, *it))
    }

    /// Every pair of a sending member and another, receiving one.
    pub(crate) fn member_links(&self) -> impl Iterator<Item = Link> + use<> {
        let all = MemberIndex::of(&self.members);
        let pairs = all.clone().flat_map(move |from| all.clone().map(move |to| (from, to)));
        pairs.filter(|(from, to)| from != to)
    }

    /// Updates the links between members after a change of rules, or the start of a member.
    pub(crate) fn filter_peer_links(&mut self, started: Option<MemberIndex>) {
        for (from, to) in self.member_links() {
            let link = (ActorId::from(from), ActorId::from(to));
            let is_alive = |at: MemberIndex| self.members[at].process.is_alive();
            let before = self.network.filter(link.0, link.1);
            // A connection lasts until one of its processes ends.
            let has_lasted = [from, to].into_iter().all(|at| is_alive(at) && started != Some(at));
            let has_stream = match before {
                Filter::Open => has_lasted,
                Filter::CutStream => started != Some(from),
                Filter::Pipeline | Filter::Closed => false,
            };
            let passes = |from, to, is_open| {
                let state =
                    if is_open { ConnectionState::Established } else { ConnectionState::New };
                self.peer_verdict_in(state, from, to) == Verdict::Accept
            };
            let filter = if passes(to, from, has_stream && has_lasted) {
                Filter::Open
            } else if has_stream {
                Filter::CutStream
            } else if passes(from, to, before == Filter::Pipeline && has_lasted) {
                Filter::Pipeline
            } else {
                Filter::Closed
            };
            self.network.set_filter(link.0, link.1, filter);
        }
    }

    /// Remembers a new call that gets no answer.
    pub(crate) fn drop_call(&mut self, client: HostCall, machine: MachineId, socket: Socket) {
        let dropped = DroppedCall { machine, socket, was_connected: false };
        self.hosts[usize::from(client.host)].dropped_calls.insert(client.call, dropped);
    }

    /// Cuts off the open calls that are now filtered.
    fn filter_open_calls(&mut self, time: Micros) {
        let mut filtered = Vec::new();
        for open in self.calls.values() {
            let machine = match open.to {
                ActorId::Member(at) => self.members[usize::from(at)].machine,
                ActorId::Host(at) => self.machine_of(HostId(at)),
            };
            let client = self.machine_of(open.client.host);
            let verdict =
                self.verdict_in(ConnectionState::Established, client, machine, open.socket);
            if verdict != Verdict::Accept {
                let dropped = DroppedCall { machine, socket: open.socket, was_connected: true };
                filtered.push((open.client, dropped));
            }
        }
        for (client, dropped) in filtered {
            self.cancel_call(time, client);
            self.hosts[usize::from(client.host)].dropped_calls.insert(client.call, dropped);
        }
    }

    /// Ends the calls that are no longer dropped, so that their clients reconnect.
    fn end_dropped_calls(&mut self, time: Micros) {
        let at = time + self.options.network.latency_us;
        for host in 0..self.hosts.len() {
            let client = self.hosts[host].machine;
            for (call, dropped) in std::mem::take(&mut self.hosts[host].dropped_calls) {
                let state = if dropped.was_connected {
                    ConnectionState::Established
                } else {
                    ConnectionState::New
                };
                if self.verdict_in(state, client, dropped.machine, dropped.socket) == Verdict::Drop
                {
                    self.hosts[host].dropped_calls.insert(call, dropped);
                    continue;
                }
                let input = if dropped.was_connected {
                    HostInput::ConnectionLost { call }
                } else {
                    HostInput::Refused { call }
                };
                self.queue.push(at, Some(ActorId::Host(host as u16)), Event::Host(input));
            }
        }
    }
}

//! Clients outside the simulation, for a world that runs in real time behind real ports.
//!
//! Each such client is a host without an actor: the world's owner passes its requests in and takes
//! its responses out. Its calls travel over the simulated network, so they appear in every view.
//!
//! A partition between an outside client and a member is a **blackhole**. The world only records
//! it. The owner enforces it at the socket, so that HTTP/2 pings go unanswered too.

use member::Input;
use primitives::fill;
use session_input::Action;
use world_view::LinkView;

use crate::LabErrorKind::{InvalidPartition, UnknownMember};
use crate::messages::{CallStart, ServerInput};
use crate::sequence::CallLabel;
use crate::slot::MemberSlot;
use crate::{ActorId, HostCall, HostId, HostInput, LabError, MemberIndex, Micros, World};

/// In a partition, the name for all outside clients.
pub const ALL_CLIENTS: &str = "clients";
/// A paused member loses the peer messages beyond this many, as with rafthttp's full buffers.
const BACKLOG_MAX: usize = 4096;

/// One direction of a client's connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    ToMember,
    ToClient,
}

/// Traffic that is silently held back.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Blackhole {
    /// A client's name, or [`ALL_CLIENTS`].
    pub client: String,
    pub member: u16,
    pub direction: Direction,
}

/// A console's `lab` command. The owner runs it, so that it works exactly as with `etcd-lab ctl`.
pub enum OwnerCommand {
    Action(Action),
    Words(Vec<String>),
}

#[derive(Default)]
pub(crate) struct ExternalClients {
    clients: Vec<u16>,
    blackholes: Vec<Blackhole>,
    delivered: Vec<(u16, HostInput)>,
    /// Each with the host and the call that wait for its result.
    pub(crate) commands: Vec<(OwnerCommand, HostCall)>,
    /// The host of the owner's own calls.
    pub(crate) owner: u16,
}

impl ExternalClients {
    /// Keeps the inputs that are for an outside client, and returns any others.
    pub(crate) fn intercept(&mut self, host: u16, inputs: Vec<HostInput>) -> Vec<HostInput> {
        if host != self.owner && !self.clients.contains(&host) {
            return inputs;
        }
        self.delivered.extend(inputs.into_iter().map(|input| (host, input)));
        Vec::new()
    }

    pub(crate) fn heal(&mut self) {
        self.blackholes.clear();
    }

    /// Whether a paused member loses this input.
    pub(crate) fn is_backlog_full(slot: &MemberSlot, input: &Input) -> bool {
        matches!(input, Input::Peer { .. }) && slot.backlog.len() >= BACKLOG_MAX
    }
}

impl World {
    /// Prepares the world for outside clients. From now on it leaves `lab` commands to its owner.
    pub fn serve_outside(&mut self) {
        let owner = self.add_host("lab");
        self.external_clients.get_or_insert_default().owner = owner;
    }

    pub(crate) fn pass_to_owner(&mut self, time: Micros, command: OwnerCommand, origin: HostCall) {
        match &mut self.external_clients {
            Some(outside) => outside.commands.push((command, origin)),
            None => {
                let error =
                    "not in this lab: this command is for the real clients of 'etcd-lab up'";
                self.send_lab_reply(time, Some(origin), Err(error.into()));
            }
        }
    }

    /// Adds an outside client, and returns its host index.
    pub fn add_outside_client(&mut self, name: &str) -> u16 {
        let host = self.add_host(name);
        self.external_clients.get_or_insert_default().clients.push(host);
        host
    }

    /// Gives the host of a client that has gone to a new one.
    pub fn rename_outside_client(&mut self, host: u16, name: &str) {
        self.hosts[usize::from(host)].name = name.into();
    }

    /// Makes a member answer on a second port of the simulated machine.
    pub fn add_client_port(&mut self, member: u16, port: u16) {
        self.members[usize::from(member)].sockets.clients.push(actor::Socket::any(port));
    }

    /// A member's client port, unless it has none or uses TLS.
    pub fn plain_client_port(&self, member: u16) -> Option<u16> {
        let slot = &self.members[usize::from(member)];
        Some(slot.client_port()).filter(|port| *port != 0 && slot.config.client_tls.is_none())
    }

    /// A number that changes whenever the member's process starts or ends.
    pub fn incarnation(&self, member: u16) -> u32 {
        self.members[usize::from(member)].incarnation
    }

    /// Sends an outside client's input to a member. Its call id must be unique for that client, and
    /// comes back in [`World::take_outside_responses`].
    pub fn send_from_outside(&mut self, host: u16, member: u16, input: Input) {
        self.send_labelled(host, member, input, None);
    }

    /// Like [`World::send_from_outside`], for a call that the views show as this gRPC request.
    pub fn send_from_outside_as(
        &mut self,
        host: u16,
        member: u16,
        input: Input,
        method: &str,
        request: &[u8],
    ) {
        let label = self.sequence.label_call(method, Some(request));
        self.send_labelled(host, member, input, Some(label));
    }

    fn send_labelled(&mut self, host: u16, member: u16, input: Input, label: Option<CallLabel>) {
        let time = self.now();
        let client = |call| HostCall { host: HostId(host), call };
        let (call, start) = match input {
            Input::Call { call, method, metadata, request } => {
                (call, CallStart { method, metadata, request: Some(request) })
            }
            Input::Open { call, method, metadata } => {
                (call, CallStart { method, metadata, request: None })
            }
            Input::Message { call, message } => {
                return self.send_stream_request(time, client(call), Some(message));
            }
            Input::CloseSend { call } => return self.send_stream_request(time, client(call), None),
            Input::CancelCall { call } => return self.cancel_call(time, client(call)),
            Input::Backpressure { call, is_blocked } => {
                if let Some((call, target)) = self.find_open_call(client(call)) {
                    let input = Input::Backpressure { call, is_blocked };
                    self.send_to_server(time, HostId(host), target, ServerInput::Member(input));
                }
                return;
            }
            _ => return,
        };
        let address = format!("127.0.0.1:{}", self.members[usize::from(member)].client_port());
        self.route_call(time, client(call), &address, start, label);
    }

    /// Takes what has arrived for outside clients, with their hosts, in order.
    pub fn take_outside_responses(&mut self) -> Vec<(u16, HostInput)> {
        self.external_clients
            .as_mut()
            .map(|it| std::mem::take(&mut it.delivered))
            .unwrap_or_default()
    }

    pub fn client_cuts(&self) -> &[Blackhole] {
        self.external_clients.as_ref().map_or(&[], |outside| &outside.blackholes)
    }

    /// The pairs of a client's host (`None` for all) and a member that it cannot reach.
    pub fn blackholes(&self) -> impl Iterator<Item = (Option<u16>, u16)> {
        let cuts = self.client_cuts().iter().filter(|it| it.direction == Direction::ToMember);
        cuts.filter_map(|it| Some((self.external_client_named(&it.client)?, it.member)))
    }

    /// Each blackhole as a cut link.
    pub fn blackhole_links(&self) -> impl Iterator<Item = LinkView> {
        self.client_cuts().iter().map(|blackhole| {
            let mut from = blackhole.client.clone();
            let mut to = self.name(ActorId::Member(blackhole.member)).into();
            if blackhole.direction == Direction::ToClient {
                std::mem::swap(&mut from, &mut to);
            }
            LinkView { from, to, cut: true, ..LinkView::default() }
        })
    }

    /// Makes the checkers forget all but the newest `kept` log entries, so that a long run needs
    /// bounded memory. A violation that involves an older entry then goes unnoticed.
    pub fn trim_checkers(&mut self, kept: usize) {
        self.catch_up();
        self.checkers.trim(kept);
    }

    /// The outside client with this name; the inner `None` stands for all of them.
    fn external_client_named(&self, name: &str) -> Option<Option<u16>> {
        let mut clients = self.external_clients.as_ref()?.clients.iter();
        let found = clients.find(|host| self.name(ActorId::Host(**host)) == name);
        found.map(|host| Some(*host)).or((name == ALL_CLIENTS).then_some(None))
    }

    /// A partition in which outside clients may be named beside the members. A one-way partition
    /// has two groups, the senders and the receivers.
    pub(crate) fn partition_with_clients(
        &mut self,
        time: Micros,
        groups: &[Vec<String>],
        is_one_way: bool,
    ) -> Result<(), LabError> {
        let mut clients = Vec::new();
        let mut members = Vec::new();
        let mut member_groups = vec![Vec::new(); groups.len()];
        for (side, group) in groups.iter().enumerate() {
            for name in group {
                if self.external_client_named(name).is_some() {
                    clients.push((side, name));
                    continue;
                }
                let member = self.find_member(name).map_err(|error| match name.as_str() {
                    "leader" => error,
                    _ => UnknownMember
                        .error(format!("no member or client named '{name}'; see 'lab status'")),
                })?;
                members.push((side, member));
                member_groups[side].push(name.clone());
            }
        }
        if members.is_empty() {
            return Err(InvalidPartition
                .error(format!("a partition needs a member, as in '{ALL_CLIENTS}|m1'")));
        }

        // The network separates members from each other.
        member_groups.retain(|group| !group.is_empty());
        match &member_groups[..] {
            [from, to] if is_one_way => self.partition_one_way(time, from, to)?,
            [_, _, ..] => self.partition(time, &member_groups)?,
            _ => {}
        }

        for (side, client) in clients {
            for &(_, member) in members.iter().filter(|(other, _)| *other != side) {
                let only = if side == 0 { Direction::ToMember } else { Direction::ToClient };
                self.cut_client_link(time, client, member, is_one_way.then_some(only));
            }
        }
        Ok(())
    }

    /// Blocks the traffic between an outside client and a member, in `only` one direction or in both.
    fn cut_client_link(
        &mut self,
        time: Micros,
        client: &str,
        member: MemberIndex,
        only: Option<Direction>,
    ) {
        let (directions, sign): (&[Direction], _) = match only {
            None => (&[Direction::ToMember, Direction::ToClient], '|'),
            Some(Direction::ToMember) => (&[Direction::ToMember], '>'),
            Some(Direction::ToClient) => (&[Direction::ToClient], '<'),
        };
        let known = &mut self.external_clients.get_or_insert_default().blackholes;
        for &direction in directions {
            let blackhole = Blackhole { client: client.into(), member: member.0, direction };
            if !known.contains(&blackhole) {
                known.push(blackhole);
            }
        }
        let link = format!("{client} {sign} {}", self.name(ActorId::from(member)));
        self.log.record_action(time, "lab", fill("cut {0}", &[&link]));
    }

    /// The line of `lab status` that lists the outside clients; empty in an ordinary world.
    pub(crate) fn format_external_clients(&self) -> String {
        let Some(outside) = &self.external_clients else { return String::new() };
        let names: Vec<&str> =
            outside.clients.iter().map(|host| self.name(ActorId::Host(*host))).collect();
        format!("clients: {}\n", if names.is_empty() { "none".into() } else { names.join(" ") })
    }
}

//! Message delivery between actors: raft messages between members, and client calls and replies.

use bytes::Bytes;
use member::{CallId, Input, LogEvent, LogMessage};
use primitives::MessageKind;
use primitives::fill;
use proto::{Connection, Metadata, Profile, Status};

use crate::firewall::ConnectionState;
use crate::flights::FlightRecord;
use crate::network::Delivery;
use crate::queue::Event;
use crate::sequence::CallLabel;
use crate::slot::MemberSlot;
use crate::{ActorId, HostCall, HostId, HostInput, MachineId, MemberIndex, Micros, World};
use crate::{ForeignMember, MemberEvent};
use actor::Socket;
use actor::firewall::Verdict;

/// etcd logs every refused connection, ten times a second. The lab keeps the log shorter.
const MISMATCH_LOG_INTERVAL_US: Micros = 900_000;

/// The start of a call.
pub(crate) struct CallStart {
    pub(crate) method: String,
    pub(crate) metadata: Metadata,
    /// None opens a stream.
    pub(crate) request: Option<Bytes>,
}

impl CallStart {
    fn into_member_input(self, call: CallId) -> Input {
        let CallStart { method, metadata, request } = self;
        match request {
            Some(request) => Input::Call { call, method, metadata, request },
            None => Input::Open { call, method, metadata },
        }
    }

    fn into_host_input(self, call: CallId, from: String, at: Socket) -> HostInput {
        let CallStart { method, metadata, request } = self;
        HostInput::Served { call, from, at, method, metadata, request }
    }
}

/// An open call and its caller.
pub(crate) struct OpenCall {
    pub(crate) client: HostCall,
    /// A member, or a program of a host.
    pub(crate) to: ActorId,
    /// The server's listen address.
    pub(crate) socket: Socket,
    label: CallLabel,
}

impl World {
    /// Sends a message from a member to the member with the Raft id `to_id`. It may be lost, delayed
    /// or duplicated, and the sender is not told: Raft recovers by sending again.
    pub(crate) fn send_peer_message(
        &mut self,
        time: Micros,
        from: MemberIndex,
        to_id: u64,
        bytes: Bytes,
        label: member::PeerLabel,
    ) {
        let reached = self.reachable_peer(from, to_id, label.kind);
        let Some(to) = reached.or_else(|| self.member_by_id(to_id)) else {
            if let Some(other) = self.foreign_member_at_urls(from, to_id) {
                self.refuse_other_cluster(time, from, other);
            }
            return;
        };
        if self.in_different_clusters(from, to) {
            self.refuse_other_cluster(time, from, to);
            return;
        }

        let source = ActorId::from(from);
        let target = ActorId::from(to);
        let is_connected = reached.is_some()
            && self.try_connect_peers(time, from, to)
            && (label.kind != MessageKind::Snapshot
                || self.snapshot_dial_error(time, from, to_id).is_none());
        let delivery = if is_connected {
            self.network.send_to_peer(time, source, target, label.kind)
        } else {
            Delivery::Lost(time + self.options.network.latency_us / 2)
        };

        let bytes = self.tamper_append(bytes, &label);
        if let Some(arrives_us) = delivery.arrives_us() {
            let input = Input::Peer { from: self.members[from].id, bytes };
            let incarnation = self.members[to].incarnation;
            let event = Event::Member { incarnation, from: Some(source), input };
            // Proposals and similar messages travel on a stream that never duplicates. Raft tolerates
            // duplicates of all others.
            if let Delivery::Duplicated(_, again_us) = delivery
                && !matches!(label.kind, MessageKind::Propose | MessageKind::Other)
            {
                self.queue.push(again_us, Some(target), event.clone());
            }
            self.queue.push(arrives_us, Some(target), event);

            self.check_trigger([from, to], label.kind, time, arrives_us);
            if self.has_network() {
                self.add_remote(from, to);
            }
        }
        self.add_flight(flight(time, source, target, label, delivery), CallLabel::default());
    }

    /// The member that gets a message for `to_id`. rafthttp sends on the stream that the receiver
    /// opened, or else dials the receiver's URL. A snapshot always takes the second way.
    fn reachable_peer(
        &self,
        from: MemberIndex,
        to_id: u64,
        kind: MessageKind,
    ) -> Option<MemberIndex> {
        let known = self.member_by_id(to_id);
        if !self.has_network() {
            return known;
        }
        let from_id = self.members[from].id;
        let has_stream = |to: &MemberIndex| {
            kind != MessageKind::Snapshot
                && self.members[*to].process.is_alive()
                && self.peer_by_url(*to, from_id) == Some(from)
        };
        known.filter(has_stream).or_else(|| self.peer_by_url(from, to_id))
    }

    /// The error of the connection that `from` opens for a snapshot. A firewall or a certificate can
    /// stop it while the stream that the receiver opened still works.
    fn snapshot_dial_error(&self, time: Micros, from: MemberIndex, to_id: u64) -> Option<String> {
        let slot = &self.members[from];
        let peer = slot.membership.iter().find(|member| member.id == to_id);
        let urls = &peer.filter(|_| self.has_network())?.peer_urls;
        match urls.iter().find_map(|url| Some((url, self.peer_at(slot, url)?))) {
            Some((url, to)) if self.peer_verdict(from, to) == Verdict::Accept => {
                let has_tls = [from, to].iter().any(|at| self.members[*at].peer_tls.is_some());
                self.dial(time, from, to, url).filter(|_| has_tls).map(|fault| fault.dialer)
            }
            Some((url, _)) => self.connect_to_peer(from, url).err(),
            None => self.connect_to_peer(from, urls.first()?).err(),
        }
    }

    /// Passes on a member's log event, followed by the failure of the snapshot that it announces.
    pub(crate) fn forward_log_event(&mut self, time: Micros, from: MemberIndex, event: LogEvent) {
        let failure = self.snapshot_failure(time, from, &event);
        for event in [MemberEvent::Log(event)].into_iter().chain(failure) {
            self.notify_event(time, from, event);
        }
    }

    fn snapshot_failure(
        &self,
        time: Micros,
        from: MemberIndex,
        event: &LogEvent,
    ) -> Option<MemberEvent> {
        let (LogMessage::SnapshotSent, [peer, index, bytes]) = (event.message, &event.values[..])
        else {
            return None;
        };
        let peer = u64::from_str_radix(peer, 16).ok()?;
        let error = self.snapshot_dial_error(time, from, peer)?;
        let index = index.parse().ok()?;
        let bytes = bytes.parse().ok()?;
        Some(MemberEvent::SnapshotFailed { peer, index, bytes, error })
    }

    pub(crate) fn add_flight(&mut self, flight: FlightRecord, call: CallLabel) {
        self.sequence.add_message(&flight, call);
        self.flights.add(flight);
    }

    /// The member that runs at the peer URLs that the sender has for `to_id`.
    fn peer_by_url(&self, from: MemberIndex, to_id: u64) -> Option<MemberIndex> {
        let slot = &self.members[from];
        let known = slot.membership.iter().find(|member| member.id == to_id);
        let urls = known.map(|member| &member.peer_urls).or_else(|| slot.remotes.get(&to_id))?;
        urls.iter().find_map(|url| self.peer_at(slot, url))
    }

    /// Lets the receiver of a message answer a sender that is not in its membership yet.
    ///
    /// Every rafthttp request carries the sender's peer URLs, and the receiver keeps them as a
    /// "remote" (`addRemoteFromRequest`). Without that, a follower that missed the addition of the
    /// current leader could never catch up.
    fn add_remote(&mut self, sender: MemberIndex, receiver: MemberIndex) {
        let [from, to] = [sender, receiver].map(|at| &self.members[at]);
        let is_member = to.membership.iter().any(|member| member.id == from.id);
        if !is_member && !to.remotes.contains_key(&from.id) {
            let id = from.id;
            let urls = from.config.peer_urls().to_vec();
            self.members[receiver].remotes.insert(id, urls);
        }
    }

    /// Whether the two members are known to belong to different clusters.
    pub(crate) fn in_different_clusters(&self, from: MemberIndex, to: MemberIndex) -> bool {
        let [from, to] = [from, to].map(|at| self.members[at].cluster_id);
        from != 0 && to != 0 && from != to
    }

    /// A member of another cluster that listens at the peer URLs of `to_id`.
    fn foreign_member_at_urls(&self, from: MemberIndex, to_id: u64) -> Option<MemberIndex> {
        let known = self.members[from].membership.iter().find(|m| m.id == to_id)?;
        let listens = |slot: &MemberSlot| {
            slot.process.is_alive() && slot.config.peer_urls() == known.peer_urls
        };
        let other = self.members.iter().position(listens).map(MemberIndex::at)?;
        self.in_different_clusters(from, other).then_some(other)
    }

    /// rafthttp checks the cluster id of every connection and rejects other clusters.
    fn refuse_other_cluster(&mut self, time: Micros, from: MemberIndex, to: MemberIndex) {
        let slot = &mut self.members[to];
        let logged_us = slot.mismatched_peers.get(&from).copied();
        if logged_us.is_some_and(|logged_us| time < logged_us + MISMATCH_LOG_INTERVAL_US) {
            return;
        }
        slot.mismatched_peers.insert(from, time);
        if logged_us.is_none() {
            let name = slot.name.clone();
            let other = &self.members[from];
            let theirs = other.cluster_id;
            let ours = self.members[to].cluster_id;
            let error = format!("request cluster ID mismatch (got {theirs:x} want {ours:x})");
            let text = fill("refuses {0}: {1}", &[&other.name, &error]);
            self.log.record_action(time, &name, text);
        }
        // The refusal takes a round trip, so it follows the lines about the message itself.
        self.log_cluster_id_mismatch(time + self.options.network.latency_us, from, to);
    }

    /// Logs a cluster id mismatch on both sides.
    pub(crate) fn log_cluster_id_mismatch(
        &mut self,
        time: Micros,
        refused: MemberIndex,
        by: MemberIndex,
    ) {
        for (at, other, is_refused) in [(by, refused, false), (refused, by, true)] {
            let slot = &self.members[other];
            let release = slot.config.release.unwrap_or(slot.config.profile.release());
            let peer = ForeignMember { id: slot.id, cluster_id: slot.cluster_id, release };
            let slot = &self.members[at];
            let id = slot.id;
            let cluster_id = slot.cluster_id;
            self.notify_event(
                time,
                at,
                MemberEvent::OtherCluster { id, cluster_id, peer, is_refused },
            );
        }
    }

    pub(crate) fn send_reply(
        &mut self,
        time: Micros,
        from: ActorId,
        call: CallId,
        result: Result<Bytes, Status>,
    ) {
        let Some(open) = self.take_call(call) else { return };
        let result = result.map(|bytes| self.tamper_reply(&open, bytes));
        let host = ActorId::from(open.client.host);
        let delivery = self.network.send_on_connection(time, from, host);
        let flight = call_flight(time, from, host, MessageKind::Reply, result.is_err(), delivery);
        self.add_flight(flight, open.label);
        let reply = Event::Host(HostInput::Reply { call: open.client.call, result });
        self.deliver_or_hold(from, host, delivery.arrives_us(), reply);
    }

    /// Schedules delivery on a connection. Data blocked by a partition is held and, as with TCP
    /// retransmission, delivered in order once the partition heals.
    pub(crate) fn deliver_or_hold(
        &mut self,
        from: ActorId,
        to: ActorId,
        arrives_us: Option<Micros>,
        event: Event,
    ) {
        match arrives_us {
            Some(at) => self.queue.push(at, Some(to), event),
            None => self.held.push(HeldData { from, to, event, was_in_flight: false }),
        }
    }

    /// Holds data that a partition caught on its way, ahead of what its call has sent since.
    pub(crate) fn hold_in_flight(&mut self, from: ActorId, to: ActorId, event: Event) {
        let call_of = |event: &Event| event_call_id(event).map(|(call, _)| call);
        let is_later = |held: &HeldData| {
            !held.was_in_flight
                && call_of(&event).is_some_and(|it| call_of(&held.event) == Some(it))
        };
        let at = self.held.iter().position(is_later).unwrap_or(self.held.len());
        self.held.insert(at, HeldData { from, to, event, was_in_flight: true });
    }

    /// Resends the held data after a partition heals.
    pub(crate) fn resend_held(&mut self, time: Micros) {
        for HeldData { from, to, event, .. } in std::mem::take(&mut self.held) {
            let arrives_us = self.network.send_on_connection(time, from, to).arrives_us();
            self.deliver_or_hold(from, to, arrives_us, event);
        }
    }

    /// Routes a host's call or new stream to the listener at `address`. Returns the member, if the
    /// listener is one. A `label` replaces the one that follows from the call.
    pub(crate) fn route_call(
        &mut self,
        time: Micros,
        client: HostCall,
        address: &str,
        mut start: CallStart,
        label: Option<CallLabel>,
    ) -> Option<MemberIndex> {
        let line_calls = &mut self.hosts[usize::from(client.host)].line_calls;
        line_calls.record_sent(time, client.call, address, &start.method);
        let (target, socket) = self.connect(time, client, address, &start)?;
        start.metadata.connection.client_pid = None;

        // The server knows the call by a number that is unique in the world.
        self.next_call += 1;
        let call = self.next_call;
        let source = ActorId::from(client.host);
        let machine = self.machine_of(client.host);
        let (event, label) = match target {
            ActorId::Member(member) => {
                let address = self.address(machine.host.0).filter(|_| !socket.ip.is_loopback());
                let slot = &self.members[usize::from(member)];
                slot.sockets.set_listener_metadata(socket, &mut start.metadata);
                start.metadata.connection.remote =
                    Some(address.unwrap_or(core::net::Ipv4Addr::LOCALHOST));
                let label = label.unwrap_or_else(|| {
                    self.sequence.label_call(&start.method, start.request.as_deref())
                });
                let input = start.into_member_input(call);
                (Event::Member { incarnation: slot.incarnation, from: Some(source), input }, label)
            }
            ActorId::Host(host) => {
                let from = self.hosts[usize::from(machine.host)].name.clone();
                let at = self.hosts[usize::from(host)].listener(socket).unwrap_or(socket);
                (Event::Host(start.into_host_input(call, from, at)), CallLabel::default())
            }
        };
        self.calls.insert(call, OpenCall { client, to: target, socket, label });
        self.host_calls.insert(client, call);

        let delivery = self.network.send_on_connection(time, source, target);
        self.add_flight(
            call_flight(time, source, target, MessageKind::Call, false, delivery),
            label,
        );
        self.deliver_or_hold(source, target, delivery.arrives_us(), event);
        match target {
            ActorId::Member(member) => Some(MemberIndex(member)),
            ActorId::Host(_) => None,
        }
    }

    /// Finds the listener and the socket that a call reaches. If there is none, the client gets an
    /// error after a round trip, or silence if a firewall drops its packets.
    fn connect(
        &mut self,
        time: Micros,
        client: HostCall,
        address: &str,
        start: &CallStart,
    ) -> Option<(ActorId, Socket)> {
        let method = start.method.as_str();
        let from = self.machine_of(client.host);
        let mut found = None;
        if let Some((machine, socket)) = self.resolve_address(from, address) {
            let is_http = [proto::http::METHOD, proto::http::CONNECT].contains(&method)
                || proto::tls::is_handshake(method);
            let listener = self.listener_at(machine, socket, is_http);
            // A plaintext HTTP request has a connection of its own.
            let channel = match (start.metadata.connection.client_pid, listener) {
                (Some(pid), Some(ActorId::Member(at))) if !is_http => {
                    Some((pid, MemberIndex(at), socket.port))
                }
                _ => None,
            };
            let is_open = start.metadata.tls_session.is_some()
                || channel.is_some_and(|it| self.has_channel(client.host, it));
            let state = if is_open { ConnectionState::Established } else { ConnectionState::New };
            match self.verdict_in(state, from, machine, socket) {
                Verdict::Accept => {
                    channel.into_iter().for_each(|it| self.record_channel(time, client.host, it));
                    found = listener.zip(Some(socket));
                }
                Verdict::Reject => {}
                Verdict::Drop => {
                    self.drop_call(client, machine, socket);
                    return None;
                }
            }
        }

        let error = match found {
            None => HostInput::Refused { call: client.call },
            Some((ActorId::Member(member), _))
                if method == proto::method::maintenance::DEFRAGMENT
                    && self.members[usize::from(member)].open_files.state.is_read_only =>
            {
                let text =
                    "not in this lab: defragmenting a database that its member cannot replace";
                let result = Err(Status::new(proto::Code::Unimplemented, text));
                HostInput::Reply { call: client.call, result }
            }
            Some(_) => return found,
        };
        let at = time + 2 * self.options.network.latency_us;
        self.queue.push(at, Some(ActorId::from(client.host)), Event::Host(error));
        None
    }

    /// Sends a client's message on an open stream, or closes the sending side with `None`.
    pub(crate) fn send_stream_request(
        &mut self,
        time: Micros,
        client: HostCall,
        message: Option<Bytes>,
    ) {
        let Some((call, target)) = self.find_open_call(client) else { return };
        let input = match (target, message) {
            (ActorId::Member(_), Some(message)) => {
                ServerInput::Member(Input::Message { call, message })
            }
            (ActorId::Member(_), None) => ServerInput::Member(Input::CloseSend { call }),
            (ActorId::Host(_), Some(message)) => {
                ServerInput::Host(HostInput::ServedMessage { call, message })
            }
            (ActorId::Host(_), None) => {
                ServerInput::Host(HostInput::ServedEnd { call, gone: false })
            }
        };
        self.send_to_server(time, client.host, target, input);
    }

    pub(crate) fn send_to_server(
        &mut self,
        time: Micros,
        host: HostId,
        target: ActorId,
        sent: ServerInput,
    ) {
        let source = ActorId::from(host);
        let delivery = self.network.send_on_connection(time, source, target);
        if let ServerInput::Member(Input::Message { call, .. }) = &sent
            && let Some(open) = self.calls.get(call)
        {
            let flight = call_flight(time, source, target, MessageKind::Call, false, delivery);
            self.sequence.add_message(&flight, open.label);
        }
        let event = match (target, sent) {
            (ActorId::Member(member), ServerInput::Member(input)) => {
                let incarnation = self.members[usize::from(member)].incarnation;
                Event::Member { incarnation, from: Some(source), input }
            }
            (_, ServerInput::Host(input)) => Event::Host(input),
            (ActorId::Host(_), ServerInput::Member(_)) => return,
        };
        self.deliver_or_hold(source, target, delivery.arrives_us(), event);
    }

    /// Sends a stream response to the client.
    pub(crate) fn send_stream_response(
        &mut self,
        time: Micros,
        from: ActorId,
        call: CallId,
        message: Bytes,
    ) {
        let Some(open) = self.calls.get(&call) else { return };
        let host = ActorId::from(open.client.host);
        let host_call = open.client.call;
        let label = open.label.to_streamed();
        let delivery = self.network.send_on_connection(time, from, host);
        self.add_flight(call_flight(time, from, host, MessageKind::Reply, false, delivery), label);
        for message in self.tamper_message(message) {
            let input = Event::Host(HostInput::Message { call: host_call, message });
            self.deliver_or_hold(from, host, delivery.arrives_us(), input);
        }
    }

    pub(crate) fn find_open_call(&self, client: HostCall) -> Option<(CallId, ActorId)> {
        let call = *self.host_calls.get(&client)?;
        Some((call, self.calls.get(&call)?.to))
    }

    /// Forgets an open call, on both sides.
    pub(crate) fn take_call(&mut self, call: CallId) -> Option<OpenCall> {
        let open = self.calls.remove(&call)?;
        self.host_calls.remove(&open.client);
        Some(open)
    }

    /// The listener at a socket on a machine: a member (running or not) or a program of the host. A
    /// member's metrics listeners, and since 3.6 its peer listeners, take only HTTP, its handshakes
    /// and bare connections.
    pub(crate) fn listener_at(
        &self,
        machine: MachineId,
        socket: Socket,
        is_http: bool,
    ) -> Option<ActorId> {
        // Another member may have taken over a stopped member's port.
        let serves = |slot: &MemberSlot| {
            let accepts = |own: &Socket| own.hears(socket);
            slot.machine == machine
                && (slot.sockets.clients.iter().any(accepts)
                    || is_http && slot.sockets.all().any(accepts)
                    || slot.config.profile <= Profile::V3_5
                        && slot.sockets.peers.iter().any(accepts))
        };
        let all = || MemberIndex::all().zip(&self.members).filter(|(_, slot)| serves(slot));
        let alive = all().find(|(_, slot)| slot.process.is_alive());
        let member = |(at, _)| ActorId::from(at);
        let program =
            self.hosts[usize::from(machine.host)].listener(socket).map(|_| machine.actor());
        alive.map(member).or(program).or_else(|| all().next().map(member))
    }

    /// The member with this id. If several were restored from the same backup, prefers a running
    /// one.
    pub(crate) fn member_by_id(&self, id: u64) -> Option<MemberIndex> {
        let all = || MemberIndex::all().zip(&self.members).filter(|(_, slot)| slot.id == id);
        let alive = all().find(|(_, slot)| slot.process.is_alive());
        alive.or_else(|| all().next()).map(|(at, _)| at)
    }

    pub(crate) fn cancel_call(&mut self, time: Micros, client: HostCall) {
        self.hosts[usize::from(client.host)].dropped_calls.remove(&client.call);
        let Some((call, target)) = self.find_open_call(client) else { return };
        self.take_call(call);
        // A call that is cancelled before it gets through never reaches the server.
        if self.held.iter().any(|held| event_call_id(&held.event) == Some((call, true))) {
            let is_of_it = |event: &Event| event_call_id(event).is_some_and(|(own, _)| own == call);
            self.held.retain(|held| !is_of_it(&held.event));
            return;
        }
        let input = match target {
            ActorId::Member(_) => ServerInput::Member(Input::CancelCall { call }),
            ActorId::Host(_) => ServerInput::Host(HostInput::ServedEnd { call, gone: true }),
        };
        self.send_to_server(time, client.host, target, input);
    }
}

/// A message on a client's connection.
fn call_flight(
    sent_us: Micros,
    from: ActorId,
    to: ActorId,
    kind: MessageKind,
    rejected: bool,
    delivery: Delivery,
) -> FlightRecord {
    let label = member::PeerLabel { kind, rejected, ..member::PeerLabel::default() };
    flight(sent_us, from, to, label, delivery)
}

/// A message as the diagram shows it.
fn flight(
    sent_us: Micros,
    from: ActorId,
    to: ActorId,
    label: member::PeerLabel,
    delivery: Delivery,
) -> FlightRecord {
    let (Delivery::Arrives(arrives_us)
    | Delivery::Duplicated(arrives_us, _)
    | Delivery::Lost(arrives_us)) = delivery;
    FlightRecord {
        from,
        to,
        label,
        sent_us,
        arrives_us,
        lost: matches!(delivery, Delivery::Lost(_)),
        dropped_us: None,
    }
}

/// Client input, in the type that the server expects.
pub(crate) enum ServerInput {
    Member(Input),
    Host(HostInput),
}

/// Connection data that waits for a partition to heal.
pub(crate) struct HeldData {
    from: ActorId,
    to: ActorId,
    event: Event,
    /// It was sent before the partition began.
    was_in_flight: bool,
}

/// The call that a client's input belongs to.
pub(crate) fn input_call_id(input: &Input) -> Option<CallId> {
    match input {
        Input::Call { call, .. }
        | Input::Open { call, .. }
        | Input::Message { call, .. }
        | Input::CloseSend { call }
        | Input::CancelCall { call } => Some(*call),
        _ => None,
    }
}

/// The call that a server-bound event belongs to, and whether the event starts it.
fn event_call_id(event: &Event) -> Option<(CallId, bool)> {
    match event {
        Event::Member { input, .. } => {
            Some((input_call_id(input)?, matches!(input, Input::Call { .. } | Input::Open { .. })))
        }
        Event::Host(HostInput::Served { call, .. }) => Some((*call, true)),
        Event::Host(HostInput::ServedMessage { call, .. } | HostInput::ServedEnd { call, .. }) => {
            Some((*call, false))
        }
        _ => None,
    }
}

/// Clears the metadata that only the listener may set, such as the certificate's common name.
pub(crate) fn without_listener_metadata(metadata: Metadata) -> Metadata {
    let connection =
        Connection { client_pid: metadata.connection.client_pid, ..Connection::default() };
    Metadata { common_name: None, at_metrics: false, connection, ..metadata }
}

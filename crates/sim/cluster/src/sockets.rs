//! A machine's listening sockets and connections, as `ss` shows them.
//!
//! Each call and stream has one connection, and a member has two per peer. The source port is
//! derived from the call number, so both machines show the same one.

use core::net::{IpAddr, Ipv4Addr};

use crate::slot::MemberSlot;
use crate::{ActorId, HostId, HostInput, MachineId, Micros, OpenSocket, SocketOwner, World};
use actor::Socket;

/// Linux's ephemeral port range: the first port and the count.
const FIRST_PORT: u64 = 32_768;
const PORTS: u64 = 28_232;

fn ephemeral_socket(ip: IpAddr, number: u64) -> Socket {
    Socket { ip, port: (FIRST_PORT + number % PORTS) as u16 }
}

fn format_socket(socket: Socket) -> String {
    if socket.ip.is_unspecified() { format!("*:{}", socket.port) } else { socket.to_string() }
}

fn listening_socket(socket: Socket, owner: SocketOwner) -> OpenSocket {
    OpenSocket { local: format_socket(socket), peer: None, owner }
}

fn connected_socket(local: Socket, peer: Socket, owner: SocketOwner) -> OpenSocket {
    OpenSocket { local: format_socket(local), peer: Some(format_socket(peer)), owner }
}

impl World {
    pub(crate) fn reply_sockets(&mut self, time: Micros, host: HostId, call: u64) {
        let input = HostInput::Sockets { call, sockets: self.open_sockets(host) };
        let at = time + self.options.network.latency_us;
        self.queue.push(at, Some(ActorId::from(host)), crate::queue::Event::Host(input));
    }

    fn open_sockets(&self, host: HostId) -> Vec<OpenSocket> {
        let slot = &self.hosts[usize::from(host)];
        let mut all: Vec<OpenSocket> = slot
            .listening_sockets()
            .map(|socket| listening_socket(socket, SocketOwner::Listener(socket)))
            .collect();

        let owner = |member: &MemberSlot| match member.owner {
            Some(owner) if owner.host == host => SocketOwner::Process(owner.process),
            _ => SocketOwner::Lab,
        };
        let runs =
            |member: &&MemberSlot| member.machine == slot.machine && member.process.is_alive();
        for member in self.members.iter().filter(runs) {
            let own = member.sockets.all().map(|socket| listening_socket(*socket, owner(member)));
            all.extend(own);
            all.extend(self.peer_sockets(member, owner(member)));
        }

        // A call shows on the machines at both of its ends.
        for (number, open) in &self.calls {
            let client = self.machine_of(open.client.host);
            let (server, served) = match open.to {
                ActorId::Member(at) => {
                    let member = &self.members[usize::from(at)];
                    (member.machine, owner(member))
                }
                ActorId::Host(at) => {
                    let host = &self.hosts[usize::from(at)];
                    let own = host.listener(open.socket).unwrap_or(open.socket);
                    (host.machine, SocketOwner::Listener(own))
                }
            };
            let ip =
                if client == server { open.socket.ip } else { self.machine_address(client).into() };
            let from = ephemeral_socket(ip, *number);
            if open.client.host == host {
                all.push(connected_socket(from, open.socket, SocketOwner::Call(open.client.call)));
            }
            if server == slot.machine {
                all.push(connected_socket(open.socket, from, served));
            }
        }
        all.dedup();
        all
    }

    /// A member's connections to its running, reachable peers.
    fn peer_sockets(&self, member: &MemberSlot, owner: SocketOwner) -> Vec<OpenSocket> {
        let place = |id: u64| self.member_by_id(id).map(ActorId::from);
        let is_peer = |other: &&MemberSlot| {
            let is_known = member.membership.iter().any(|known| known.id == other.id);
            let both = place(member.id).zip(place(other.id));
            let is_cut = both.is_none_or(|(one, other)| self.network.is_cut(one, other));
            other.id != member.id && other.process.is_alive() && is_known && !is_cut
        };
        let listens = |slot: &MemberSlot, from: MachineId| {
            let socket = slot.sockets.peers.first().copied().unwrap_or(Socket::any(0));
            let ip = match socket.ip.is_unspecified() {
                true if slot.machine == from => Ipv4Addr::LOCALHOST.into(),
                true => self.machine_address(slot.machine).into(),
                false => socket.ip,
            };
            Socket { ip, ..socket }
        };

        let mut all = Vec::new();
        for other in self.members.iter().filter(is_peer) {
            let own = listens(member, other.machine);
            let theirs = listens(other, member.machine);
            let number = |from: &MemberSlot, to: &MemberSlot| from.id.rotate_left(1) ^ to.id;
            let dials = ephemeral_socket(own.ip, number(member, other));
            all.push(connected_socket(dials, theirs, owner));
            all.push(connected_socket(
                own,
                ephemeral_socket(theirs.ip, number(other, member)),
                owner,
            ));
        }
        all
    }

    /// The machine's address, or the loopback address if there is no network.
    pub(crate) fn machine_address(&self, machine: MachineId) -> Ipv4Addr {
        self.address(machine.host.0).unwrap_or(Ipv4Addr::LOCALHOST)
    }
}

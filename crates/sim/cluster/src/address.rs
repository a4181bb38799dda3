//! Listen addresses, and how `host:port` is routed from a machine.
//!
//! Every machine has its own loopback, whose `::1` is its only IPv6 address. Machines resolve names themselves, so this module sees only
//! IP addresses and `localhost`.

use core::net::{IpAddr, Ipv4Addr};

use actor::{Socket, authority};

use crate::slot::MemberSlot;
use crate::{HostId, MachineId, MemberIndex, World};

impl World {
    /// Adds a host that is a separate machine on the network and listens on `ports`.
    pub fn add_machine(&mut self, name: &str, address: Ipv4Addr, ports: &[u16]) -> u16 {
        let at = self.add_host(name);
        let host = &mut self.hosts[usize::from(at)];
        host.machine = MachineId { host: HostId(at) };
        host.address = Some(address);
        self.serve(at, ports);
        at
    }

    /// Sets the ports on which the host's programs accept calls.
    pub fn serve(&mut self, host: u16, ports: &[u16]) {
        self.checkers.add_user_host(HostId(host));
        self.hosts[usize::from(host)].ports = ports.to_vec();
    }

    /// The addresses that the machine's programs and running members listen on, sorted by port.
    pub fn listening(&self, host: u16) -> Vec<String> {
        let machine = MachineId { host: HostId(host) };
        let own = self.hosts[usize::from(machine.host)].listening_sockets();
        let runs = |slot: &&MemberSlot| slot.machine == machine && slot.process.is_alive();
        let members = self.members.iter().filter(runs).flat_map(|slot| slot.sockets.all().copied());
        let mut all: Vec<Socket> = own.chain(members).collect();
        primitives::sort(&mut all);
        all.dedup();
        all.iter().map(Socket::to_string).collect()
    }

    /// The machine that a host's programs run on.
    pub(crate) fn machine_of(&self, host: HostId) -> MachineId {
        self.hosts[usize::from(host)].machine
    }

    /// The machine and socket that a program on `from` reaches at `address`.
    pub(crate) fn resolve_address(
        &self,
        from: MachineId,
        address: &str,
    ) -> Option<(MachineId, Socket)> {
        let called = Socket::parse(address)?;
        if called.ip.is_loopback() {
            return Some((from, called));
        }
        if called.ip.is_unspecified() {
            return Some((from, Socket { ip: Ipv4Addr::LOCALHOST.into(), ..called }));
        }
        let at =
            self.hosts.iter().position(|host| host.address.is_some_and(|it| it == called.ip))?;
        Some((MachineId { host: HostId(at as u16) }, called))
    }

    /// Whether machines have separate addresses. Otherwise all members share one loopback.
    pub(crate) fn has_network(&self) -> bool {
        self.hosts.first().is_some_and(|host| host.address.is_some())
    }

    /// The running member that `from` reaches at a peer URL. Uses the host names that its machine
    /// knew when it started.
    pub(crate) fn peer_at(&self, from: &MemberSlot, url: &str) -> Option<MemberIndex> {
        let (name, port) = authority(url).rsplit_once(':')?;
        let number = from.host_names.get(name).map_or(name, String::as_str);
        let (machine, socket) = self.resolve_address(from.machine, &format!("{number}:{port}"))?;
        let accepts = |slot: &MemberSlot| {
            slot.machine == machine
                && slot.process.is_alive()
                && slot.sockets.peers.iter().any(|own| own.hears(socket))
        };
        self.members.iter().position(accepts).map(MemberIndex::at)
    }

    /// Whether a program or a running member on the machine already listens on `socket`.
    pub(crate) fn is_socket_in_use(&self, machine: MachineId, socket: Socket) -> bool {
        let host = self.hosts.get(usize::from(machine.host));
        host.is_some_and(|host| host.listening_sockets().any(|own| own.collides(socket)))
            || self.members.iter().any(|slot| slot.is_bound_to(machine, socket))
    }

    /// Whether a program on the machine can bind to `ip`.
    pub(crate) fn has_address(&self, machine: MachineId, ip: IpAddr) -> bool {
        let own = self.hosts.get(usize::from(machine.host)).and_then(|host| host.address);
        ip.is_loopback() || ip.is_unspecified() || own.is_some_and(|it| it == ip)
    }
}

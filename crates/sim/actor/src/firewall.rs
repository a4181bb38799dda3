//! A machine's packet filter: the `INPUT` and `OUTPUT` chains of iptables' `filter` table, as far
//! as they affect TCP connections.

use core::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

/// The rules of one machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Firewall {
    pub input: Chain,
    pub output: Chain,
}

/// A list of rules. The first that matches a packet decides, and otherwise the policy does.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Chain {
    pub rules: Vec<Rule>,
    pub policy: Verdict,
}

/// A rule, which matches the packets that meet all of its conditions.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Rule {
    /// Each with whether it is negated.
    pub conditions: Vec<(Condition, bool)>,
    pub verdict: Verdict,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Condition {
    /// A network address and a prefix length.
    Source(Ipv4Addr, u8),
    Destination(Ipv4Addr, u8),
    /// Inclusive ranges.
    SourcePorts(Vec<(u16, u16)>),
    DestinationPorts(Vec<(u16, u16)>),
    /// The packet is on the loopback interface.
    Loopback,
    /// The packet is not the first of its connection.
    Established,
    /// Matches no TCP packet, such as `-p udp`.
    Never,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Verdict {
    #[default]
    Accept,
    /// The sender gets no answer.
    Drop,
    /// The sender's connection is refused.
    Reject,
}

/// A TCP packet, as rules see it.
#[derive(Clone, Copy, Debug)]
pub struct Packet {
    pub source: (Ipv4Addr, u16),
    pub destination: (Ipv4Addr, u16),
    pub is_loopback: bool,
    pub is_established: bool,
}

impl Chain {
    pub fn verdict(&self, packet: &Packet) -> Verdict {
        let matches = |rule: &&Rule| {
            rule.conditions
                .iter()
                .all(|(condition, is_negated)| condition.matches(packet) != *is_negated)
        };
        self.rules.iter().find(matches).map_or(self.policy, |rule| rule.verdict)
    }
}

impl Condition {
    fn matches(&self, packet: &Packet) -> bool {
        let in_network = |ip: Ipv4Addr, network: &Ipv4Addr, prefix: &u8| {
            (ip.to_bits() ^ network.to_bits()).leading_zeros() >= u32::from(*prefix)
        };
        let in_ranges = |port: u16, ranges: &[(u16, u16)]| {
            ranges.iter().any(|(first, last)| (*first..=*last).contains(&port))
        };
        match self {
            Condition::Source(network, prefix) => in_network(packet.source.0, network, prefix),
            Condition::Destination(network, prefix) => {
                in_network(packet.destination.0, network, prefix)
            }
            Condition::SourcePorts(ranges) => in_ranges(packet.source.1, ranges),
            Condition::DestinationPorts(ranges) => in_ranges(packet.destination.1, ranges),
            Condition::Loopback => packet.is_loopback,
            Condition::Established => packet.is_established,
            Condition::Never => false,
        }
    }
}

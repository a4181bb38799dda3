//! Allocates a pod CIDR to each node, with `--allocate-node-cidrs` (`pkg/controller/nodeipam`).
//!
//! Left out: node mask sizes other than `/24` and `/64`.

use core::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::cell::Cell;

use apimachinery::net::parse_cidr;
use apimachinery::{ResourceExt, Value};
use client_go::{Api, Flags, record};
use serde_json::json;

use crate::manager::Stores;

const NAME: &str = "node-ipam-controller";
/// It shares the node controller's service account.
const ACCOUNT: &str = "node-controller";
const FULL: &str =
    "CIDR allocation failed; there are no remaining CIDRs left to allocate in the accepted range";
/// A cluster CIDR may have at most 65536 node subnets.
const PARTS_BITS: u32 = 16;

/// A CIDR block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Block {
    first: u128,
    prefix: u32,
    is_v4: bool,
}

impl Block {
    /// `10.244.0.0/16`.
    fn parse(text: &str) -> Result<Block, String> {
        let (address, prefix) =
            parse_cidr(text).ok_or_else(|| format!("invalid CIDR address: {text}"))?;
        let (number, is_v4) = match address {
            IpAddr::V4(address) => (u128::from(u32::from(address)), true),
            IpAddr::V6(address) => (u128::from(address), false),
        };
        let mut block = Block { first: 0, prefix, is_v4 };
        block.first = number & !block.rest();
        Ok(block)
    }

    fn bits(self) -> u32 {
        if self.is_v4 { 32 } else { 128 }
    }

    /// The prefix length of a node's subnet.
    fn part_prefix(self) -> u32 {
        if self.is_v4 { 24 } else { 64 }
    }

    /// The host mask.
    fn rest(self) -> u128 {
        let free = self.bits() - self.prefix;
        1_u128.checked_shl(free).map_or(u128::MAX, |size| size - 1)
    }

    fn meets(self, other: Block) -> bool {
        let last = |block: Block| block.first | block.rest();
        self.is_v4 == other.is_v4 && self.first <= last(other) && other.first <= last(self)
    }

    fn text(self) -> String {
        match (self.is_v4, u32::try_from(self.first)) {
            (true, Ok(first)) => format!("{}/{}", Ipv4Addr::from(first), self.prefix),
            _ => format!("{}/{}", Ipv6Addr::from(self.first), self.prefix),
        }
    }
}

/// A cluster CIDR and the next subnet to try, so that a released one is not reused at once.
#[derive(Debug)]
struct Network {
    all: Block,
    next: Cell<u128>,
}

impl Network {
    /// Allocates a subnet that overlaps none of `taken`.
    fn part(&self, taken: &[Block]) -> Option<Block> {
        let prefix = self.all.part_prefix();
        let count = 1_u128 << prefix.checked_sub(self.all.prefix)?;
        let part = |number: u128| {
            let part = Block { prefix, ..self.all };
            Block { first: self.all.first + number * (part.rest() + 1), ..part }
        };
        let numbers = (0..count).map(|number| (self.next.get() + number) % count);
        let number = numbers.into_iter().find(|number| {
            let part = part(*number);
            !taken.iter().any(|other| other.meets(part))
        })?;
        self.next.set((number + 1) % count);
        Some(part(number))
    }
}

/// The cluster CIDRs, one per address family, and the service CIDRs, which are never allocated.
#[derive(Debug, Default)]
pub(crate) struct Networks {
    pods: Vec<Network>,
    services: Vec<Block>,
}

impl Networks {
    pub(crate) fn read(flags: &Flags) -> Result<Networks, String> {
        if flags.get("allocate-node-cidrs") != Some("true") {
            return Ok(Networks::default());
        }
        let blocks = |name: &str| -> Result<Vec<Block>, String> {
            let all = flags.get(name).unwrap_or_default().split(',');
            all.filter(|text| !text.is_empty()).map(Block::parse).collect()
        };
        let pods = blocks("cluster-cidr")?;
        for block in &pods {
            if block.part_prefix() > block.prefix + PARTS_BITS {
                return Err("New CIDR set failed; the node CIDR size is too big".into());
            }
        }
        let pods = pods.into_iter().map(|all| Network { all, next: Cell::default() }).collect();
        Ok(Networks { pods, services: blocks("service-cluster-ip-range")? })
    }
}

pub(crate) async fn reconcile(program: &Api, stores: &Stores) {
    if stores.memory.networks.pods.is_empty() {
        return;
    }
    let api = program.by(ACCOUNT);
    for node in stores.nodes.all().into_iter().filter(|node| parts(node).next().is_none()) {
        let work = assign(&api, stores, &node);
        stores.memory.attempts.try_at(&api, NAME, &node, work).await;
    }
}

fn parts(node: &Value) -> impl Iterator<Item = &str> {
    node["spec"]["podCIDRs"].items().iter().filter_map(Value::as_str)
}

async fn assign(api: &Api, stores: &Stores, node: &Value) -> Result<(), String> {
    let networks = &stores.memory.networks;
    let mut taken = networks.services.clone();
    for other in stores.nodes.all() {
        taken.extend(parts(&other).filter_map(|text| Block::parse(text).ok()));
    }
    let mut own = Vec::new();
    for network in &networks.pods {
        let Some(part) = network.part(&taken) else {
            let text = format!("Node {} status is now: CIDRNotAvailable", node.name());
            record(api, node, "cidrAllocator", "CIDRNotAvailable", &text).await;
            return Err(FULL.into());
        };
        own.push(part.text());
    }
    let patch = json!({ "spec": { "podCIDR": own[0], "podCIDRs": own } });
    if let Ok(node) = api.merge(&stores.nodes.path(node), &patch).await {
        stores.nodes.keep(node);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn networks(pods: &str, services: &str) -> Result<Networks, String> {
        let flags = [
            ("allocate-node-cidrs", "true"),
            ("cluster-cidr", pods),
            ("service-cluster-ip-range", services),
        ];
        Networks::read(&Flags::new(&flags))
    }

    #[test]
    fn subnets_are_allocated_in_order() {
        let networks = networks("10.244.0.0/22,fd00:1::/48", "10.244.1.128/25").expect("good");
        let mut taken = networks.services.clone();
        let mut next = |of: usize| {
            let part = networks.pods[of].part(&taken)?;
            taken.push(part);
            Some(part.text())
        };
        assert_eq!(next(0).as_deref(), Some("10.244.0.0/24"));
        // The second subnet overlaps the service CIDR.
        assert_eq!(next(0).as_deref(), Some("10.244.2.0/24"));
        assert_eq!(next(1).as_deref(), Some("fd00:1::/64"));
        assert_eq!(next(1).as_deref(), Some("fd00:1:0:1::/64"));
        assert_eq!(next(0).as_deref(), Some("10.244.3.0/24"));
        assert_eq!(next(0), None);
        // Allocation wraps around to released subnets.
        taken = vec![Block::parse("10.244.3.0/24").expect("good")];
        assert_eq!(
            networks.pods[0].part(&taken).map(Block::text).as_deref(),
            Some("10.244.0.0/24")
        );
        assert_eq!(
            networks.pods[0].part(&taken).map(Block::text).as_deref(),
            Some("10.244.1.0/24")
        );
    }

    #[test]
    fn invalid_cidrs_are_reported() {
        for text in ["10.244.0.0", "10.244.0.0/33", "x/8", "10.244.0.0/-1"] {
            let why = networks(text, "").expect_err("it is wrong");
            assert_eq!(why, format!("invalid CIDR address: {text}"));
        }
        assert!(networks("10.0.0.0/7", "").is_err());
        // Too small for a single node.
        let small = networks("10.244.0.0/25", "").expect("good");
        assert_eq!(small.pods[0].part(&[]), None);
    }
}

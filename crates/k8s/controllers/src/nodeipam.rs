//! Allocates a pod CIDR to each node, with `--allocate-node-cidrs` (`pkg/controller/nodeipam`).
//!
//! Left out: node mask sizes other than `/24` and `/64`.

use core::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::cell::Cell;

use apimachinery::net::parse_cidr;
use apimachinery::{ResourceExt, Value};
use client_go::{Api, Flags, record_event};
use serde_json::json;

use crate::manager::Stores;

const NAME: &str = "node-ipam-controller";
/// It shares the node controller's service account.
const ACCOUNT: &str = "node-controller";
const EXHAUSTED_ERROR: &str =
    "CIDR allocation failed; there are no remaining CIDRs left to allocate in the accepted range";
/// A cluster CIDR may have at most 65536 node subnets.
const SUBNET_BITS_MAX: u32 = 16;

/// A CIDR block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Cidr {
    first: u128,
    prefix: u32,
    is_v4: bool,
}

impl Cidr {
    /// `10.244.0.0/16`.
    fn parse(text: &str) -> Result<Cidr, String> {
        let (address, prefix) =
            parse_cidr(text).ok_or_else(|| format!("invalid CIDR address: {text}"))?;
        let (number, is_v4) = match address {
            IpAddr::V4(address) => (u128::from(u32::from(address)), true),
            IpAddr::V6(address) => (u128::from(address), false),
        };
        let mut block = Cidr { first: 0, prefix, is_v4 };
        block.first = number & !block.host_mask();
        Ok(block)
    }

    fn address_bits(self) -> u32 {
        if self.is_v4 { 32 } else { 128 }
    }

    /// The prefix length of a node's subnet.
    fn node_prefix_len(self) -> u32 {
        if self.is_v4 { 24 } else { 64 }
    }

    /// The host mask.
    fn host_mask(self) -> u128 {
        let free = self.address_bits() - self.prefix;
        1_u128.checked_shl(free).map_or(u128::MAX, |size| size - 1)
    }

    fn overlaps(self, other: Cidr) -> bool {
        let last = |block: Cidr| block.first | block.host_mask();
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
struct CidrSet {
    cluster_cidr: Cidr,
    next: Cell<u128>,
}

impl CidrSet {
    /// Allocates a subnet that overlaps none of `taken`.
    fn allocate_next(&self, taken: &[Cidr]) -> Option<Cidr> {
        let prefix = self.cluster_cidr.node_prefix_len();
        let count = 1_u128 << prefix.checked_sub(self.cluster_cidr.prefix)?;
        let part = |number: u128| {
            let part = Cidr { prefix, ..self.cluster_cidr };
            Cidr { first: self.cluster_cidr.first + number * (part.host_mask() + 1), ..part }
        };
        let numbers = (0..count).map(|number| (self.next.get() + number) % count);
        let number = numbers.into_iter().find(|number| {
            let part = part(*number);
            !taken.iter().any(|other| other.overlaps(part))
        })?;
        self.next.set((number + 1) % count);
        Some(part(number))
    }
}

/// The cluster CIDRs, one per address family, and the service CIDRs, which are never allocated.
#[derive(Debug, Default)]
pub(crate) struct ClusterCidrs {
    pods: Vec<CidrSet>,
    services: Vec<Cidr>,
}

impl ClusterCidrs {
    pub(crate) fn from_flags(flags: &Flags) -> Result<ClusterCidrs, String> {
        if flags.get("allocate-node-cidrs") != Some("true") {
            return Ok(ClusterCidrs::default());
        }
        let blocks = |name: &str| -> Result<Vec<Cidr>, String> {
            let cluster_cidr = flags.get(name).unwrap_or_default().split(',');
            cluster_cidr.filter(|text| !text.is_empty()).map(Cidr::parse).collect()
        };
        let pods = blocks("cluster-cidr")?;
        for block in &pods {
            if block.node_prefix_len() > block.prefix + SUBNET_BITS_MAX {
                return Err("New CIDR set failed; the node CIDR size is too big".into());
            }
        }
        let pods = pods
            .into_iter()
            .map(|cluster_cidr| CidrSet { cluster_cidr, next: Cell::default() })
            .collect();
        Ok(ClusterCidrs { pods, services: blocks("service-cluster-ip-range")? })
    }
}

pub(crate) async fn reconcile(program: &Api, stores: &Stores) {
    if stores.state.networks.pods.is_empty() {
        return;
    }
    let api = program.for_component(ACCOUNT);
    for node in stores.nodes.all().into_iter().filter(|node| pod_cidrs(node).next().is_none()) {
        let work = allocate_cidrs(&api, stores, &node);
        stores.state.retries.try_with_backoff(&api, NAME, &node, work).await;
    }
}

fn pod_cidrs(node: &Value) -> impl Iterator<Item = &str> {
    node["spec"]["podCIDRs"].items().iter().filter_map(Value::as_str)
}

async fn allocate_cidrs(api: &Api, stores: &Stores, node: &Value) -> Result<(), String> {
    let networks = &stores.state.networks;
    let mut taken = networks.services.clone();
    for other in stores.nodes.all() {
        taken.extend(pod_cidrs(&other).filter_map(|text| Cidr::parse(text).ok()));
    }
    let mut own = Vec::new();
    for network in &networks.pods {
        let Some(part) = network.allocate_next(&taken) else {
            let text = format!("Node {} status is now: CIDRNotAvailable", node.name());
            record_event(api, node, "cidrAllocator", "CIDRNotAvailable", &text).await;
            return Err(EXHAUSTED_ERROR.into());
        };
        own.push(part.text());
    }
    let patch = json!({ "spec": { "podCIDR": own[0], "podCIDRs": own } });
    if let Ok(node) = api.merge_patch(&stores.nodes.path(node), &patch).await {
        stores.nodes.cache_object(node);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn networks(pods: &str, services: &str) -> Result<ClusterCidrs, String> {
        let flags = [
            ("allocate-node-cidrs", "true"),
            ("cluster-cidr", pods),
            ("service-cluster-ip-range", services),
        ];
        ClusterCidrs::from_flags(&Flags::new(&flags))
    }

    #[test]
    fn subnets_are_allocated_in_order() {
        let networks = networks("10.244.0.0/22,fd00:1::/48", "10.244.1.128/25").expect("good");
        let mut taken = networks.services.clone();
        let mut next = |of: usize| {
            let part = networks.pods[of].allocate_next(&taken)?;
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
        taken = vec![Cidr::parse("10.244.3.0/24").expect("good")];
        assert_eq!(
            networks.pods[0].allocate_next(&taken).map(Cidr::text).as_deref(),
            Some("10.244.0.0/24")
        );
        assert_eq!(
            networks.pods[0].allocate_next(&taken).map(Cidr::text).as_deref(),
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
        assert_eq!(small.pods[0].allocate_next(&[]), None);
    }
}

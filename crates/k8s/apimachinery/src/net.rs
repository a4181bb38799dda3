//! Network addresses in the notation that Kubernetes objects and flags use.

use core::net::IpAddr;

/// Parses a CIDR such as `10.244.0.0/16` into its address and prefix length. Host bits are kept.
pub fn parse_cidr(text: &str) -> Option<(IpAddr, u32)> {
    let (address, bits) = text.split_once('/')?;
    let address: IpAddr = address.parse().ok()?;
    let bits: u32 = bits.parse().ok()?;
    (bits <= if address.is_ipv4() { 32 } else { 128 }).then_some((address, bits))
}

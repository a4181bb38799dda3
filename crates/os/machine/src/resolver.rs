//! Host name resolution, using only `/etc/hosts`.

use core::net::IpAddr;
use std::collections::BTreeMap;

use posix::Files;

use crate::Machine;

const HOSTS: &str = "/etc/hosts";

/// The name and IPv4 address pairs in the text of `/etc/hosts`, in file order.
pub fn parse_hosts(text: &str) -> Vec<(String, String)> {
    let mut all = Vec::new();
    for line in text.lines() {
        let mut words = line.split('#').next().unwrap_or_default().split_whitespace();
        let Some(address) = words.next().filter(|address| !address.contains(':')) else {
            continue;
        };
        all.extend(words.map(|name| (name.to_ascii_lowercase(), address.to_string())));
    }
    all
}

impl Machine {
    /// All names with their addresses.
    pub fn host_addresses(&self) -> BTreeMap<String, String> {
        let mut all = BTreeMap::new();
        for (name, address) in self.host_entries() {
            all.entry(name).or_insert(address);
        }
        all
    }

    fn host_entries(&self) -> Vec<(String, String)> {
        parse_hosts(&self.hosts_file())
    }

    /// All addresses of a name, which may appear on several lines.
    pub(crate) fn addresses_of(&self, name: &str) -> Vec<String> {
        if name.parse::<IpAddr>().is_ok() {
            return vec![name.into()];
        }
        let small = name.to_ascii_lowercase();
        let own = self.host_entries().into_iter().filter(|(other, _)| *other == small);
        let own: Vec<String> = own.map(|(_, address)| address).collect();
        if own.is_empty() { self.address_of(name).into_iter().collect() } else { own }
    }

    fn hosts_file(&self) -> String {
        let hosts = self.root_view().read(HOSTS.as_bytes()).unwrap_or_default();
        String::from_utf8_lossy(&hosts).into_owned()
    }

    /// Resolves a name to an IP address.
    pub(crate) fn address_of(&self, name: &str) -> Option<String> {
        if name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok() {
            return Some(name.into());
        }
        let known = self.host_addresses().remove(&name.to_ascii_lowercase());
        known.or_else(|| (name == "localhost").then(|| "127.0.0.1".into()))
    }
}

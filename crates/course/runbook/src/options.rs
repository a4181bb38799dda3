//! A document's starting state, and the script that creates it.

use core::net::Ipv4Addr;
use std::fmt;

use serde::{Deserialize, Serialize};

/// A session has at most eight machines, and one is the client.
const SERVERS_MAX: usize = 7;
const CLIENT_ADDRESS: &str = "10.255.255.1";

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default)]
pub struct Options {
    /// The session starts from a scene.
    pub has_scene: bool,
    /// The client endpoints of the running members, for `$ENDPOINTS`.
    pub endpoints: Vec<String>,
    /// The addresses of empty servers, for a document that starts its own members.
    pub servers: Vec<String>,
    /// The arguments of an `export`, such as `A=1 B="x y"`.
    pub env: String,
    /// A script that runs before the first block.
    pub setup: String,
}

#[derive(Clone, Debug, Serialize)]
pub struct Machine {
    pub name: String,
    pub address: String,
}

#[derive(Debug)]
pub enum OptionsError {
    BadAddress(String),
    TooManyServers,
    ServersWithScene,
}

impl fmt::Display for OptionsError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::BadAddress(text) => write!(f, "machines: '{text}' is not an unused IPv4 address"),
            Self::TooManyServers => write!(f, "machines: at most {SERVERS_MAX} are possible"),
            Self::ServersWithScene => f.write_str("machines cannot be combined with a scene"),
        }
    }
}

impl Options {
    /// # Errors
    /// The machines are impossible.
    pub fn validate(&self) -> Result<(), OptionsError> {
        if self.servers.len() > SERVERS_MAX {
            return Err(OptionsError::TooManyServers);
        }
        if self.has_scene && !self.servers.is_empty() {
            return Err(OptionsError::ServersWithScene);
        }
        for (at, text) in self.servers.iter().enumerate() {
            let is_used = text == CLIENT_ADDRESS || self.servers[..at].contains(text);
            if is_used || text.parse::<Ipv4Addr>().is_err() {
                return Err(OptionsError::BadAddress(text.clone()));
            }
        }
        Ok(())
    }

    /// The client and the servers, or nothing if the document uses a running cluster.
    pub fn machines(&self) -> Vec<Machine> {
        let is_local = |address: &&String| address.starts_with("127.");
        let client = Machine { name: "client".into(), address: CLIENT_ADDRESS.into() };
        let servers = self.servers.iter().filter(|it| !is_local(it)).zip(1..);
        let servers = servers
            .map(|(address, n)| Machine { name: format!("machine-{n}"), address: address.clone() });
        (!self.servers.is_empty()).then_some(client).into_iter().chain(servers).collect()
    }

    pub(crate) fn setup_script(&self) -> String {
        let mut lines = Vec::new();
        if !self.has_scene && self.servers.is_empty() {
            // etcd refuses membership changes until its peers have been connected for five seconds.
            lines.push("lab speed max; sleep 6; lab speed 1".into());
        }
        if let Some(first) = self.endpoints.first().filter(|_| self.servers.is_empty()) {
            lines.push(format!("export ENDPOINTS={} ENDPOINT={first}", self.endpoints.join(",")));
        }
        // A document says "run this on each machine" in prose, so go by the member's peer URL.
        let arm = |Machine { name, address }: &Machine| {
            let patterns = ["-urls?http", "-urls?https"].map(|it| format!("*{it}://{address}:*"));
            format!("  {}) ssh {name} etcd \"$@\" ;;\n", patterns.join("|"))
        };
        let arms: String = self.machines().iter().skip(1).map(arm).collect();
        if !arms.is_empty() {
            lines.push(format!(
                "etcd() {{ case \"$*\" in\n{arms}  *) command etcd \"$@\" ;;\nesac; }}"
            ));
        }
        if !self.env.trim().is_empty() {
            lines.push(format!("export {}", self.env.replace('\n', " ")));
        }
        lines.push(self.setup.clone());
        lines.join("\n")
    }
}

//! The machines that etcd's settings imply: its own, those of the other members, and one for a client.

use core::net::Ipv4Addr;

use etcdmain::EtcdFlags;
use primitives::fill;

use crate::Obstacle;
use crate::install::not_in_lab;
use crate::source::Source;

/// A session has at most eight machines.
const PEERS_MAX: usize = 6;

#[derive(Clone, PartialEq)]
pub(crate) struct Machine {
    pub(crate) name: String,
    pub(crate) address: Ipv4Addr,
}

pub(crate) struct Peer {
    pub(crate) name: String,
    /// Its entry in `--initial-cluster`.
    pub(crate) url: Url,
    /// It may be the member's own.
    pub(crate) machine: Machine,
}

pub(crate) struct Network {
    pub(crate) own: Machine,
    pub(crate) peers: Vec<Peer>,
    pub(crate) client: Machine,
    /// The host names in the settings, with their addresses.
    pub(crate) names: Vec<(String, Ipv4Addr)>,
}

#[derive(Clone, PartialEq)]
pub(crate) struct Url {
    pub(crate) is_secure: bool,
    pub(crate) host: String,
    pub(crate) port: u16,
}

impl Url {
    /// `None` for a Unix socket.
    pub(crate) fn parse(text: &str) -> Option<Url> {
        let (scheme, rest) = text.split_once("://").filter(|it| it.0.starts_with("http"))?;
        let (host, port) = rest.rsplit_once(':')?;
        Some(Url { is_secure: scheme == "https", host: host.into(), port: port.parse().ok()? })
    }

    pub(crate) fn parse_all(texts: &[String]) -> Vec<Url> {
        texts.iter().filter_map(|it| Url::parse(it)).collect()
    }

    pub(crate) fn is_wildcard(&self) -> bool {
        ["0.0.0.0", "[::]"].contains(&self.host.as_str())
    }

    pub(crate) fn is_loopback(&self) -> bool {
        self.host.starts_with("127.") || ["localhost", "[::1]"].contains(&self.host.as_str())
    }

    /// Whether it names one machine for all others.
    pub(crate) fn is_public(&self) -> bool {
        !self.is_wildcard() && !self.is_loopback()
    }

    fn address(&self) -> Option<Ipv4Addr> {
        self.host.parse().ok().filter(|_| self.is_public())
    }
}

impl std::fmt::Display for Url {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "http{}://{}:{}", if self.is_secure { "s" } else { "" }, self.host, self.port)
    }
}

impl Default for Network {
    fn default() -> Network {
        let machine = |name: &str, last| Machine {
            name: name.into(),
            address: Ipv4Addr::new(10, 240, 0, last),
        };
        Network {
            own: machine("server", 11),
            peers: Vec::new(),
            client: machine("other", 200),
            names: Vec::new(),
        }
    }
}

impl Network {
    pub(crate) fn implied_by(flags: &EtcdFlags, source: &Source) -> Result<Network, Obstacle> {
        let line_of = |flag: &str| source.line_of(flag).unwrap_or(source.main_line());
        let own_urls = [
            ("listen-peer-urls", &flags.listen_peer_urls),
            ("listen-client-urls", &flags.listen_client_urls),
            ("listen-client-http-urls", &flags.listen_client_http_urls),
            ("listen-metrics-urls", &flags.listen_metrics_urls),
            ("initial-advertise-peer-urls", &flags.initial_advertise_peer_urls),
            ("advertise-client-urls", &flags.advertise_client_urls),
        ];
        let members = flags.initial_cluster.iter().flatten();
        let members =
            Vec::from_iter(members.filter_map(|(name, url)| Some((name, Url::parse(url)?))));

        let mut addresses: Vec<Ipv4Addr> = Vec::new();
        let mut names: Vec<String> = Vec::new();
        for (flag, texts) in own_urls {
            let urls = Url::parse_all(texts);
            let unknown = urls.iter().find(|it| it.is_public() && it.host.starts_with('['));
            if unknown.is_some() || urls.is_empty() && !texts.is_empty() {
                return Err(Obstacle(
                    line_of(flag),
                    not_in_lab(&unknown.map_or(texts[0].clone(), Url::to_string)),
                ));
            }
            for url in urls.iter().filter(|it| it.is_public()) {
                // Nothing dials the advertised client URL, nor a single member's peer URL.
                let is_used =
                    flag.starts_with("listen") || flag.contains("peer") && members.len() > 1;
                match (url.address(), addresses.first()) {
                    (Some(address), Some(first)) if is_used && address != *first => {
                        let text = fill(
                            "The machine would need both {0} and {1}, and the lab's machines have one address",
                            &[first, &address],
                        );
                        return Err(Obstacle(line_of(flag), text));
                    }
                    (Some(address), _) => addresses.push(address),
                    (None, _) => names.push(url.host.clone()),
                }
            }
        }

        let mut taken = Vec::from_iter(
            addresses.iter().copied().chain(members.iter().filter_map(|it| it.1.address())),
        );
        let mut free_address = || {
            let first = addresses.first().map_or(Network::default().own.address, |it| *it).octets();
            let all = (11..=u8::MAX).map(|last| Ipv4Addr::new(first[0], first[1], first[2], last));
            let free = all.into_iter().find(|it| !taken.contains(it)).unwrap_or(Ipv4Addr::new(
                192,
                0,
                2,
                taken.len() as u8,
            ));
            taken.push(free);
            free
        };
        let mut network = Network::default();
        network.own.address = addresses.first().copied().unwrap_or_else(&mut free_address);
        network.names = names.into_iter().map(|it| (it, network.own.address)).collect();

        let advertised = Url::parse_all(&flags.initial_advertise_peer_urls);
        for (name, url) in members {
            let is_known = network.peers.iter().any(|it| it.name == *name);
            if *name == flags.name || advertised.contains(&url) || is_known {
                continue;
            }
            if network.peers.len() == PEERS_MAX {
                return Err(Obstacle(
                    line_of("initial-cluster"),
                    fill("The lab runs at most seven members", &[]),
                ));
            }

            let named = network.names.iter().find(|it| it.0 == url.host).map(|it| it.1);
            let local = (!url.is_public()).then_some(network.own.address);
            let address = url.address().or(named).or(local).unwrap_or_else(|| {
                let address = free_address();
                network.names.push((url.host.clone(), address));
                address
            });
            let known = network.servers().find(|it| it.address == address).cloned();
            let machine = known
                .unwrap_or(Machine { name: format!("peer-{}", network.peers.len() + 1), address });
            network.peers.push(Peer { name: name.clone(), url, machine });
        }
        network.client.address = free_address();
        Ok(network)
    }

    /// The machines that have a member, the user's first.
    pub(crate) fn servers(&self) -> impl Iterator<Item = &Machine> {
        let all =
            Vec::from_iter([&self.own].into_iter().chain(self.peers.iter().map(|it| &it.machine)));
        (0..all.len()).filter_map(move |at| (!all[..at].contains(&all[at])).then_some(all[at]))
    }

    pub(crate) fn machines(&self) -> impl Iterator<Item = &Machine> {
        self.servers().chain([&self.client])
    }
}

//! One iptables rule: parsed from a command line, printed as `-S` and `-L` do, and translated for
//! the world's packet filter.

use core::net::Ipv4Addr;

use actor::firewall::{self, Condition, Verdict};
use posix::Kernel;

use super::Failure;

/// A value, and whether `!` negates it.
type Negatable<T> = Option<(T, bool)>;
/// An address and a prefix length.
type Network = (Ipv4Addr, u8);

const STATES: [&str; 5] = ["INVALID", "NEW", "RELATED", "ESTABLISHED", "UNTRACKED"];

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Rule {
    source: Negatable<Network>,
    destination: Negatable<Network>,
    /// `-i` or `-o`, with the interface.
    interface: Negatable<(char, String)>,
    protocol: Negatable<String>,
    matches: Vec<Match>,
    /// `None` only counts packets.
    target: Option<Verdict>,
    reject_with: Option<String>,
}

/// An option of a match extension.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Match {
    module: String,
    /// Without dashes.
    option: &'static str,
    value: String,
    is_negated: bool,
}

pub(super) fn verdict_name(verdict: Verdict) -> &'static str {
    match verdict {
        Verdict::Accept => "ACCEPT",
        Verdict::Drop => "DROP",
        Verdict::Reject => "REJECT",
    }
}

fn parse_networks(kernel: &dyn Kernel, list: &str) -> Result<Vec<Network>, Failure> {
    let network = |text: &str| {
        let (host, mask) = text.split_once('/').unwrap_or((text, "32"));
        let prefix = mask
            .parse()
            .ok()
            .or_else(|| Some(mask.parse::<Ipv4Addr>().ok()?.to_bits().leading_ones() as u8));
        let prefix = prefix.filter(|prefix| *prefix <= 32);
        let prefix =
            prefix.ok_or_else(|| Failure::Usage(format!("invalid mask `{mask}' specified")))?;
        let ip = kernel
            .resolve(if host == "0" { "0.0.0.0" } else { host })
            .and_then(|ip| ip.parse::<Ipv4Addr>().ok());
        let ip = ip.ok_or_else(|| Failure::Usage(format!("host/network `{host}' not found")))?;
        let mask = u32::MAX.checked_shl(u32::from(32 - prefix)).unwrap_or(0);
        Ok((Ipv4Addr::from_bits(ip.to_bits() & mask), prefix))
    };
    list.split(',').map(network).collect()
}

fn parse_port_ranges(list: &str) -> Option<Vec<(u16, u16)>> {
    let range = |text: &str| {
        let (first, last) = text.split_once(':').unwrap_or((text, text));
        Some((first.parse().ok()?, last.parse().ok()?))
    };
    list.split(',').map(range).collect()
}

impl Rule {
    /// Parses a rule specification. A list of addresses gives a rule for each.
    pub(super) fn parse(kernel: &dyn Kernel, words: &[String]) -> Result<Vec<Rule>, Failure> {
        let mut rule = Rule::default();
        let mut modules = Vec::new();
        let mut sources = vec![None];
        let mut destinations = vec![None];
        let mut words = words.iter().map(String::as_str).peekable();
        while words.peek().is_some() {
            let is_negated = words.next_if_eq(&"!").is_some();
            let word = words.next().unwrap_or("!");
            if !word.starts_with('-') {
                return Err(Failure::Usage(format!("Bad argument `{word}'")));
            }
            let attached = word.split_once('=');
            let option = attached.map_or(word, |(option, _)| option);
            let value = attached.map(|(_, value)| value).or_else(|| words.next());
            let value = value.ok_or_else(|| {
                Failure::Usage(format!("option \"{option}\" requires an argument"))
            })?;
            let addresses = || {
                let negatable = |network: Network| {
                    (network.1 > 0 || is_negated).then_some((network, is_negated))
                };
                Ok::<Vec<_>, Failure>(
                    parse_networks(kernel, value)?.into_iter().map(negatable).collect(),
                )
            };
            match option {
                "-s" | "--source" | "--src" => sources = addresses()?,
                "-d" | "--destination" | "--dst" => destinations = addresses()?,
                "-i" | "--in-interface" => rule.interface = Some((('i', value.into()), is_negated)),
                "-o" | "--out-interface" => {
                    rule.interface = Some((('o', value.into()), is_negated))
                }
                "-p" | "--protocol" => match &*value.to_ascii_lowercase() {
                    "all" => {}
                    name @ ("tcp" | "udp" | "icmp") => {
                        rule.protocol = Some((name.into(), is_negated))
                    }
                    _ => return Err(Failure::Unsupported(format!("-p {value}"))),
                },
                "-m" | "--match" => match value {
                    "tcp" | "udp" | "multiport" | "state" | "conntrack" | "comment" => {
                        modules.push(value)
                    }
                    _ => return Err(Failure::Unsupported(format!("-m {value}"))),
                },
                "-j" | "--jump" => rule.set_target(value)?,
                "--reject-with" if rule.target == Some(Verdict::Reject) => {
                    rule.reject_with = Some(value.into())
                }
                _ => rule.add_match(&modules, option, value, is_negated)?,
            }
        }
        let pairs =
            sources.iter().flat_map(|source| destinations.iter().map(move |to| (*source, *to)));
        Ok(pairs
            .map(|(source, destination)| Rule { source, destination, ..rule.clone() })
            .collect())
    }

    fn set_target(&mut self, name: &str) -> Result<(), Failure> {
        let all = [Verdict::Accept, Verdict::Drop, Verdict::Reject];
        self.target = all.into_iter().find(|verdict| verdict_name(*verdict) == name);
        match self.target {
            Some(Verdict::Reject) => self.reject_with = Some("icmp-port-unreachable".into()),
            Some(_) => {}
            None if name.contains(|c: char| c.is_ascii_lowercase()) => {
                return Err(Failure::Usage(format!(
                    "Couldn't load target `{name}':No such file or directory\n"
                )));
            }
            None => return Err(Failure::Unsupported(format!("-j {name}"))),
        }
        Ok(())
    }

    fn add_match(
        &mut self,
        modules: &[&str],
        word: &str,
        value: &str,
        is_negated: bool,
    ) -> Result<(), Failure> {
        let protocol =
            self.protocol.as_ref().map(|(name, _)| name.as_str()).filter(|name| *name != "icmp");
        let loaded = |name| modules.contains(&name).then_some(name);
        let (option, module) = match word {
            "--dport" | "--sport" if modules.contains(&"multiport") => (
                if word == "--dport" { "dports" } else { "sports" },
                protocol.and(loaded("multiport")),
            ),
            "--dport" | "--destination-port" => ("dport", protocol),
            "--sport" | "--source-port" => ("sport", protocol),
            "--dports" | "--destination-ports" => ("dports", protocol.and(loaded("multiport"))),
            "--sports" | "--source-ports" => ("sports", protocol.and(loaded("multiport"))),
            "--state" => ("state", loaded("state")),
            "--ctstate" => ("ctstate", loaded("conntrack")),
            "--comment" => ("comment", loaded("comment")),
            _ => return Err(Failure::Unsupported(word.into())),
        };
        let module =
            module.ok_or_else(|| Failure::Usage(format!("unknown option \"{word}\"")))?.to_string();
        let mut value = value.to_string();
        if option.ends_with("state") {
            let upper = value.to_ascii_uppercase();
            if let Some(bad) = upper.split(',').find(|state| !STATES.contains(state)) {
                return Err(Failure::Usage(format!("Bad {option} \"{bad}\"")));
            }
            let given = STATES.into_iter().filter(|state| upper.split(',').any(|it| it == *state));
            value = given.collect::<Vec<_>>().join(",");
        } else if option != "comment" {
            value = if value == "ssh" { "22".into() } else { value };
            if !parse_port_ranges(&value)
                .is_some_and(|ranges| ranges.len() == 1 || module == "multiport")
            {
                return Err(Failure::Usage(format!("invalid port/service `{value}' specified")));
            }
        }
        self.matches.push(Match { module, option, value, is_negated });
        Ok(())
    }

    /// `i` or `o`, if the rule names an interface.
    pub(super) fn interface_option(&self) -> Option<char> {
        self.interface.as_ref().map(|((letter, _), _)| *letter)
    }

    /// `None` for a rule without a target.
    pub(super) fn to_firewall_rule(&self) -> Option<firewall::Rule> {
        let mut conditions = Vec::new();
        conditions
            .extend(self.source.map(|((ip, prefix), not)| (Condition::Source(ip, prefix), not)));
        conditions.extend(
            self.destination.map(|((ip, prefix), not)| (Condition::Destination(ip, prefix), not)),
        );
        conditions.extend(self.interface.iter().map(|((_, name), not)| match name.as_str() {
            "lo" => (Condition::Loopback, *not),
            "eth0" | "eth+" => (Condition::Loopback, !not),
            _ => (Condition::Never, *not),
        }));
        conditions.extend(
            self.protocol.iter().map(|(name, not)| (Condition::Never, (name == "tcp") != *not)),
        );
        for Match { option, value, is_negated, .. } in &self.matches {
            let ranges = parse_port_ranges(value).unwrap_or_default();
            let not = *is_negated;
            conditions.push(
                match (*option, value.contains("NEW"), value.contains("ESTABLISHED")) {
                    ("comment", ..) => continue,
                    ("dport" | "dports", ..) => (Condition::DestinationPorts(ranges), not),
                    ("sport" | "sports", ..) => (Condition::SourcePorts(ranges), not),
                    (_, is_new, is_established) if is_new == is_established => {
                        (Condition::Never, is_new != not)
                    }
                    (_, is_new, _) => (Condition::Established, is_new != not),
                },
            );
        }
        Some(firewall::Rule { conditions, verdict: self.target? })
    }

    /// The options that `iptables -S` prints after the chain.
    pub(super) fn format_specification(&self) -> String {
        let mut text = String::new();
        let mut add = |is_negated: bool, words: String| {
            text += &format!("{} {words}", if is_negated { " !" } else { "" })
        };
        for (letter, network) in [('s', self.source), ('d', self.destination)] {
            network
                .into_iter()
                .for_each(|((ip, prefix), not)| add(not, format!("-{letter} {ip}/{prefix}")));
        }
        self.interface
            .iter()
            .for_each(|((letter, name), not)| add(*not, format!("-{letter} {name}")));
        self.protocol.iter().for_each(|(name, not)| add(*not, format!("-p {name}")));
        let mut last_module = "";
        for Match { module, option, value, is_negated } in &self.matches {
            if std::mem::replace(&mut last_module, module) != module {
                add(false, format!("-m {module}"));
            }
            let quote = if value.contains(' ') { "\"" } else { "" };
            add(*is_negated, format!("--{option} {quote}{value}{quote}"));
        }
        self.target
            .into_iter()
            .for_each(|target| add(false, format!("-j {}", verdict_name(target))));
        self.reject_with.iter().for_each(|with| add(false, format!("--reject-with {with}")));
        text
    }

    /// The row of `iptables -L`, from the target on.
    pub(super) fn format_row(&self, is_numeric: bool, is_verbose: bool) -> String {
        let not = |is_negated| if is_negated { "!" } else { " " };
        let (protocol, is_negated) =
            self.protocol.as_ref().map_or(("all", false), |(name, not)| (name, *not));
        let protocol = match (is_numeric, protocol) {
            (false, name) => name,
            (_, "tcp") => "6",
            (_, "udp") => "17",
            (_, "icmp") => "1",
            _ => "0",
        };
        let mut text = format!(
            "{:<10}{}{protocol:<5}-- ",
            self.target.map_or("", verdict_name),
            not(is_negated)
        );
        if is_verbose {
            for letter in ['i', 'o'] {
                let own = self.interface.as_ref().filter(|((own, _), _)| *own == letter);
                let any = if is_numeric { "*" } else { "any" };
                let (name, is_negated) = own.map_or((any, false), |((_, name), not)| (name, *not));
                text += &format!("{}{name:<6}", not(is_negated));
            }
            text.push(' ');
        }
        for network in [self.source, self.destination] {
            let name = match network {
                Some(((ip, 32), _)) => ip.to_string(),
                Some(((ip, prefix), _)) => format!("{ip}/{prefix}"),
                None => if is_numeric { "0.0.0.0/0" } else { "anywhere" }.into(),
            };
            text += &format!("{}{name:<20}", not(network.is_some_and(|(_, not)| not)));
        }
        for Match { module, option, value, is_negated } in &self.matches {
            let not = not(*is_negated).trim();
            let plural = if value.contains(':') { "s" } else { "" };
            text += &match *option {
                "comment" => format!(" /* {value} */"),
                "dport" | "sport" => format!(" {module} {}pt{plural}:{not}{value}", &option[..1]),
                "dports" | "sports" => format!(" multiport {option} {not}{value}"),
                _ => format!(" {}{option} {value}", if *is_negated { "! " } else { "" }),
            };
        }
        self.reject_with.iter().for_each(|with| text += &format!(" reject-with {with}"));
        text
    }
}

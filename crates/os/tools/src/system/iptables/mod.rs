//! `iptables`, `iptables-save` and `iptables-restore` for the `filter` table, after iptables 1.8.9.
//!
//! The rules filter all connections of the machine, so they can partition a cluster.
//!
//! Left out: other tables, user-defined chains, packet counters (shown as `-`), and all matches and
//! targets except those in [`rule`].

mod rule;

use std::cell::RefCell;
use std::rc::Rc;

use actor::firewall::{self, Firewall, Verdict};
use posix::{Kernel, Process, ToolResult, format_date};
use rule::{Rule, verdict_name};

const VERSION: &str = "iptables v1.8.9 (legacy)";
const CHAINS: [&str; 3] = ["INPUT", "FORWARD", "OUTPUT"];
const COMMANDS: [(char, &str); 10] = [
    ('A', "--append"),
    ('I', "--insert"),
    ('D', "--delete"),
    ('C', "--check"),
    ('F', "--flush"),
    ('P', "--policy"),
    ('L', "--list"),
    ('S', "--list-rules"),
    ('X', "--delete-chain"),
    ('V', "--version"),
];

enum Failure {
    /// A wrong command line, with status 2.
    Usage(String),
    /// A command that does not fit the current rules, with status 1.
    Rules(&'static str),
    /// A feature that the lab lacks.
    Unsupported(String),
}

#[derive(Clone, Default)]
struct Chain {
    policy: Verdict,
    rules: Vec<Rule>,
}

/// The chains in the order of [`CHAINS`].
#[derive(Clone, Default)]
struct Table([Chain; 3]);

/// A command line, split into the command, its modifiers and the rule specification.
#[derive(Default)]
struct Command {
    letter: Option<char>,
    /// The chain, and a rule number or a policy.
    operands: Vec<String>,
    specification: Vec<String>,
    is_numeric: bool,
    is_verbose: bool,
    has_line_numbers: bool,
}

impl Command {
    fn parse(words: &[String]) -> Result<Command, Failure> {
        let mut command = Command::default();
        let mut words = words.iter().peekable();
        while let Some(word) = words.next() {
            let long = COMMANDS
                .iter()
                .find(|(_, long)| long == word)
                .map(|(letter, _)| letter.to_string());
            let is_short = |letters: &&str| {
                !letters.is_empty() && letters.chars().all(|c| "AIDCFPLSXVnvw".contains(c))
            };
            let letters = match (word.as_str(), &long) {
                (_, Some(letter)) => letter,
                ("--numeric", _) => "n",
                ("--verbose", _) => "v",
                ("--wait", _) => "w",
                ("--line" | "--line-number" | "--line-numbers", _) => "l",
                ("-t" | "--table", _) => match words.next() {
                    Some(table) if table == "filter" => continue,
                    table => {
                        return Err(Failure::Unsupported(format!(
                            "-t {}",
                            table.map_or("", |it| it)
                        )));
                    }
                },
                ("-N" | "-R" | "-E" | "-Z" | "-h" | "--help", _) => {
                    return Err(Failure::Unsupported(word.clone()));
                }
                _ => match word.strip_prefix('-').filter(is_short) {
                    Some(letters) => letters,
                    None if command.specification.is_empty() && !word.starts_with(['-', '!']) => {
                        command.operands.push(word.clone());
                        continue;
                    }
                    None => {
                        command.specification.push(word.clone());
                        continue;
                    }
                },
            };
            for letter in letters.chars() {
                match letter {
                    'n' => command.is_numeric = true,
                    'v' => command.is_verbose = true,
                    'l' => command.has_line_numbers = true,
                    // The lock is never held.
                    'w' => drop(words.next_if(|seconds| seconds.parse::<u32>().is_ok())),
                    _ => command.letter = Some(letter),
                }
            }
        }
        Ok(command)
    }
}

impl Table {
    /// Runs a command and returns its output.
    fn run(&mut self, kernel: &dyn Kernel, words: &[String]) -> Result<String, Failure> {
        let command = Command::parse(words)?;
        let rules = Rule::parse(kernel, &command.specification)?;
        let letter = command.letter.ok_or_else(|| Failure::Usage("no command specified".into()))?;
        let name = command.operands.first();
        let argument = command.operands.get(1);
        let unused = command.operands.get(if "IDP".contains(letter) { 2 } else { 1 });
        if let Some(word) = unused {
            return Err(Failure::Usage(format!("Bad argument `{word}'")));
        }
        if name.is_none() && "AIDCP".contains(letter) {
            return Err(Failure::Usage(format!("option \"-{letter}\" requires an argument")));
        }
        if name.is_some_and(|name| !CHAINS.contains(&name.as_str())) {
            return Err(Failure::Rules("No chain/target/match by that name."));
        }
        let all = CHAINS.into_iter().zip(&mut self.0);
        let mut chains: Vec<_> =
            all.filter(|(own, _)| name.is_none_or(|name| name == own)).collect();
        match letter {
            'V' => return Ok(format!("{VERSION}\n")),
            'L' => {
                return Ok(chains
                    .iter()
                    .map(|(name, chain)| chain.list(name, &command))
                    .collect::<Vec<_>>()
                    .join("\n"));
            }
            'S' => {
                let policies = chains
                    .iter()
                    .map(|(name, chain)| format!("-P {name} {}\n", verdict_name(chain.policy)));
                return Ok(policies
                    .chain(chains.iter().map(|(name, chain)| chain.format_specifications(name)))
                    .collect());
            }
            'F' => chains.iter_mut().for_each(|(_, chain)| chain.rules.clear()),
            // There are no user-defined chains to delete.
            'X' => {}
            _ => {
                let (name, chain) = &mut chains[0];
                let wrong = if *name == "INPUT" { 'o' } else { 'i' };
                if *name != "FORWARD"
                    && rules.iter().any(|rule| rule.interface_option() == Some(wrong))
                {
                    return Err(Failure::Usage(format!("Can't use -{wrong} with {name}\n")));
                }
                chain.apply_command(letter, argument.map(String::as_str), rules)?;
            }
        }
        Ok(String::new())
    }

    /// The output of `iptables-save`.
    fn save(&self, wall_us: u64) -> String {
        let time = format_date(wall_us, "%a %b %e %T %Y");
        let chains = CHAINS.iter().zip(&self.0);
        let policy =
            |(name, chain): (_, &Chain)| format!(":{name} {} [0:0]\n", verdict_name(chain.policy));
        let policies: String = chains.clone().map(policy).collect();
        let rules: String = chains.map(|(name, chain)| chain.format_specifications(name)).collect();
        format!(
            "# Generated by iptables-save v1.8.9 on {time}\n*filter\n{policies}{rules}COMMIT\n# Completed on {time}\n"
        )
    }

    /// Reads the output of `iptables-save`. The error is the number of the line that failed.
    fn restore(&mut self, kernel: &dyn Kernel, text: &str) -> Result<(), usize> {
        for (at, line) in text.lines().map(str::trim).enumerate() {
            let mut words = Vec::new();
            for (index, part) in line.split('"').enumerate() {
                match index % 2 {
                    0 => words.extend(part.split_whitespace().map(String::from)),
                    _ => words.push(part.into()),
                }
            }
            match (line, &words[..]) {
                ("*filter", _) => *self = Table::default(),
                ("" | "COMMIT", _) => {}
                _ if line.starts_with('#') => {}
                (_, [chain, policy, ..]) if line.starts_with(':') => {
                    self.run(kernel, &["-P".into(), chain[1..].into(), policy.clone()])
                        .map_err(|_| at + 1)?;
                }
                _ => drop(self.run(kernel, &words).map_err(|_| at + 1)?),
            }
        }
        Ok(())
    }

    fn to_firewall(&self) -> Firewall {
        // The machine does not route, so `FORWARD` sees no packets.
        let [input, _, output] = self.0.each_ref().map(|chain| firewall::Chain {
            policy: chain.policy,
            rules: chain.rules.iter().filter_map(Rule::to_firewall_rule).collect(),
        });
        Firewall { input, output }
    }
}

impl Chain {
    /// `-A`, `-I`, `-D`, `-C` or `-P`. `argument` is a rule number or a policy.
    fn apply_command(
        &mut self,
        letter: char,
        argument: Option<&str>,
        rules: Vec<Rule>,
    ) -> Result<(), Failure> {
        let index = |text: &str| {
            let index = text.parse::<usize>().ok().and_then(|number| number.checked_sub(1));
            index.ok_or_else(|| Failure::Usage(format!("Invalid rule number `{text}'")))
        };
        match (letter, argument) {
            ('A', _) => self.rules.extend(rules),
            ('P', Some("ACCEPT")) => self.policy = Verdict::Accept,
            ('P', Some("DROP")) => self.policy = Verdict::Drop,
            ('P', Some(_)) => {
                return Err(Failure::Rules("Bad policy name. Run `dmesg' for more information."));
            }
            ('P', None) => return Err(Failure::Usage("-P requires a chain and a policy".into())),
            ('I', _) => match index(argument.unwrap_or("1"))? {
                at if at > self.rules.len() => {
                    return Err(Failure::Rules("Index of insertion too big."));
                }
                at => rules.into_iter().for_each(|rule| self.rules.insert(at, rule)),
            },
            ('D', Some(number)) => match index(number)? {
                at if at >= self.rules.len() => {
                    return Err(Failure::Rules("Index of deletion too big."));
                }
                at => drop(self.rules.remove(at)),
            },
            _ => {
                for rule in rules {
                    let missing =
                        Failure::Rules("Bad rule (does a matching rule exist in that chain?).");
                    let at = self.rules.iter().position(|own| *own == rule).ok_or(missing)?;
                    if letter == 'D' {
                        self.rules.remove(at);
                    }
                }
            }
        }
        Ok(())
    }

    fn format_specifications(&self, name: &str) -> String {
        self.rules
            .iter()
            .map(|rule| format!("-A {name}{}\n", rule.format_specification()))
            .collect()
    }

    fn list(&self, name: &str, command: &Command) -> String {
        let verbose = |text| if command.is_verbose { text } else { "" };
        let number = |text: String| {
            if command.has_line_numbers { format!("{text:<5}") } else { String::new() }
        };
        let mut text = format!(
            "Chain {name} (policy {})\n{}{}target     prot opt {}source               destination         \n",
            verdict_name(self.policy),
            number("num".into()),
            verbose(" pkts bytes "),
            verbose("in     out     "),
        );
        for (at, rule) in self.rules.iter().enumerate() {
            let row = rule.format_row(command.is_numeric, command.is_verbose);
            text += &format!("{}{}{row}\n", number((at + 1).to_string()), verbose("    -     - "));
        }
        text
    }
}

pub(super) async fn iptables(process: Process) -> ToolResult {
    if !process.user.is_root() {
        process
            .eprint("Fatal: can't open lock file /run/xtables.lock: Permission denied\n")
            .await?;
        return Ok(4);
    }
    let kernel = &*process.kernel;
    let words = process.text_arguments();
    let stored = kernel.extensions().get::<RefCell<Table>>().unwrap_or_else(|| {
        let table = Rc::new(RefCell::new(Table::default()));
        kernel.extensions().add(table.clone());
        table
    });
    let mut table = stored.borrow().clone();
    let result = match (&*process.program_name(), words.iter().find(|word| word.starts_with('-'))) {
        ("iptables", _) => table.run(kernel, &words),
        (_, Some(option)) => Err(Failure::Unsupported(option.clone())),
        ("iptables-save", _) => Ok(table.save(kernel.wall_us())),
        _ => match process.read_files(process.arguments()).await? {
            (_, false) => return Ok(1),
            (text, true) => match table.restore(kernel, &String::from_utf8_lossy(&text)) {
                Ok(()) => Ok(String::new()),
                Err(line) => return process.fail(1, format!("line {line} failed")).await,
            },
        },
    };
    match result {
        Ok(text) => {
            kernel.set_firewall(table.to_firewall());
            stored.replace(table);
            process.print(text).await.map(|()| 0)
        }
        Err(Failure::Usage(text)) => {
            let help = "Try `iptables -h' or 'iptables --help' for more information.";
            process.eprint(format!("{VERSION}: {text}\n{help}\n")).await.map(|()| 2)
        }
        Err(Failure::Rules(text)) => process.fail(1, text).await,
        Err(Failure::Unsupported(feature)) => {
            process.fail(2, format!("{feature}: not in this lab")).await
        }
    }
}

//! Finds the flags that a text names, each for the program in whose command it is.

use flag_table::{Flag, Program};
use serde::{Deserialize, Serialize};

use crate::Answers;

const ANSWERS_MAX: usize = 40;
const COMPLETIONS_MAX: usize = 5;
/// Programs that appear beside etcd's, and have flags of the same names.
const OTHER_PROGRAMS: &str = "apt auger cfssl crictl curl docker grep helm iptables journalctl kubeadm \
    kubectl kubelet kube-controller-manager kube-scheduler ls openssl podman sed ss ssh systemctl tar wget";

/// A flag that only some commands of etcdctl or etcdutl have.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CommandFlag {
    /// Separated by commas.
    pub commands: String,
    /// Without hyphens in front.
    pub name: String,
    pub meaning: String,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum FoundFlag<'a> {
    Global(Flag<'a>),
    Command(&'a CommandFlag),
}

impl<'a> FoundFlag<'a> {
    pub fn name(&self) -> &'a str {
        match self {
            FoundFlag::Global(flag) => flag.name,
            FoundFlag::Command(flag) => &flag.name,
        }
    }

    /// Whether other programs are unlikely to have it.
    pub(crate) fn is_distinctive(&self) -> bool {
        self.name().matches('-').count() >= 2 || self.name() == "enable-v2"
    }

    fn program(&self) -> Program {
        match self {
            FoundFlag::Global(flag) => flag.program,
            FoundFlag::Command(_) => Program::Etcdctl,
        }
    }
}

pub fn parse_command_flags(table: &str) -> Vec<CommandFlag> {
    let flag = |[commands, name, meaning]: [String; 3]| CommandFlag { commands, name, meaning };
    crate::commands::rows(table).map(flag).collect()
}

fn all(answers: &Answers) -> Vec<FoundFlag<'_>> {
    let global = Program::ALL.into_iter().flat_map(|it| flag_table::parse(&answers.flag_table, it));
    let of_commands = answers.command_flags.iter().map(FoundFlag::Command);
    global.map(FoundFlag::Global).chain(of_commands).collect()
}

/// A word processor turns two hyphens into a dash.
const HYPHENS: [char; 3] = ['-', '\u{2013}', '\u{2014}'];

/// The flag that a variable such as `ETCD_NAME` sets, and its program.
fn parse_variable(word: &str) -> Option<(Program, String)> {
    let (program, name) = word.split_once('_')?;
    let program = Program::ALL.into_iter().find(|it| it.name().to_ascii_uppercase() == program)?;
    Some((program, name.to_ascii_lowercase().replace('_', "-")))
}

/// Each flag or variable in the text, with the offset of its end. Outside of any command, a name counts
/// for every program that has it.
pub fn named_in<'a>(answers: &'a Answers, text: &str) -> Vec<(usize, FoundFlag<'a>)> {
    let flags = all(answers);
    let is_in_word =
        |c: char| c.is_ascii_alphanumeric() || "_/.".contains(c) || HYPHENS.contains(&c);
    // The inner `None` is another program.
    let mut program: Option<Option<Program>> = None;
    let mut found = Vec::new();
    let mut start = 0;
    let mut is_value = false;
    for piece in text.split_inclusive(|c| !is_in_word(c)) {
        let word = piece.trim_end_matches(|c| c == '.' || !is_in_word(c));
        let name = word.trim_start_matches(HYPHENS);
        let (owner, name) = match parse_variable(word) {
            Some((owner, name)) => (Some(Some(owner)), name),
            None if name.len() < word.len() => (program, name.into()),
            None => {
                let file = word.rsplit('/').next().filter(|_| !is_value).unwrap_or_default();
                program = program_named(file).or(program);
                (None, String::new())
            }
        };
        let fits = |flag: &&FoundFlag<'_>| {
            flag.name() == name
                && (owner.is_none_or(|it| it == Some(flag.program())) || flag.is_distinctive())
        };
        let fitting = Vec::from_iter(flags.iter().filter(fits));
        let has_own = fitting.iter().any(|it| owner == Some(Some(it.program())));
        let fitting =
            fitting.into_iter().filter(|it| !has_own || owner == Some(Some(it.program())));
        found.extend(fitting.map(|it| (start + word.len(), *it)));

        is_value = piece.ends_with('=') || (!name.is_empty() && piece.ends_with(' '));
        is_value &= !word.starts_with("ExecStart");
        start += piece.len();
    }
    found
}

fn program_named(word: &str) -> Option<Option<Program>> {
    match word {
        "etcdutl" => Some(Some(Program::Etcdctl)),
        _ if OTHER_PROGRAMS.split(' ').any(|it| it == word) => Some(None),
        _ => Program::ALL.into_iter().find(|it| it.name() == word).map(Some),
    }
}

pub fn distinct<'a>(flags: impl Iterator<Item = FoundFlag<'a>>) -> Vec<FoundFlag<'a>> {
    let mut found = Vec::new();
    for flag in flags {
        if found.len() < ANSWERS_MAX && !found.contains(&flag) {
            found.push(flag);
        }
    }
    found
}

/// The flags of which the text is the name, or the start of the name.
pub(crate) fn complete<'a>(answers: &'a Answers, text: &str) -> Vec<FoundFlag<'a>> {
    let word = text.trim().trim_matches('`').split([':', '=']).next().unwrap_or_default();
    let variable = parse_variable(word).map(|it| it.1);
    let is_flag = word.starts_with(HYPHENS) || variable.is_some();
    let name = variable.unwrap_or_else(|| word.trim_start_matches(HYPHENS).to_ascii_lowercase());
    if name.len() < 3 || !(is_flag || name.contains('-')) {
        return Vec::new();
    }

    let mut flags = all(answers);
    let has_whole = flags.iter().any(|it| it.name() == name);
    flags.retain(|it| if has_whole { it.name() == name } else { it.name().starts_with(&name) });
    flags.truncate(COMPLETIONS_MAX);
    flags
}

/// Whether a text looks like a unit, a file of settings, a pod or a command that starts etcd.
pub(crate) fn is_configuration(answers: &Answers, text: &str) -> bool {
    let flags = flag_table::parse(&answers.flag_table, Program::Etcd);
    let sets_flag = |line: &str| {
        let line = line.trim_start_matches("export ");
        let variable = line.split_once('=').and_then(|it| parse_variable(it.0));
        let key = line.split_once(':').map(|it| it.0);
        variable.is_some_and(|it| it.0 == Program::Etcd)
            || flags.iter().any(|it| it.name != "name" && key == Some(it.name))
    };
    let starts_etcd = |line: &str| {
        let is_before = |word: &&str| {
            ["sudo", "nohup", "exec", "env"].contains(word)
                || word.contains('=')
                || word.ends_with(['$', '#'])
        };
        let mut words = line.split_whitespace().skip_while(is_before);
        let is_etcd = words.next().is_some_and(|it| it.rsplit('/').next() == Some("etcd"));
        // A single flag without a value is a question about that flag.
        let rest = Vec::from_iter(words).join(" ");
        is_etcd && rest.starts_with(['-', '\\']) && rest.contains([' ', '=', '\\'])
    };

    let lines = || text.lines().map(str::trim);
    let is_file = |line: &str| {
        ["ExecStart=", "[Service]", "kind: Pod", "image: "].iter().any(|it| line.starts_with(it))
    };
    (lines().any(is_file) && text.to_ascii_lowercase().contains("etcd"))
        || lines().any(starts_etcd)
        || lines().filter(|it| sets_flag(it)).count() >= 2
}

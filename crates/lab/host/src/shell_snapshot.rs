//! A snapshot of a shell's variables, functions, aliases and working directory between commands,
//! for completion and tips.

use std::collections::BTreeMap;

use bash::Shell;
use bash::scan::{SimpleCommand, scan};
use posix::{Files, to_strings};

/// Where the data directories of the lab's own members are.
const DATA_ROOT: &str = "/var/lib/etcd";

/// The lab's own members by name: those that have a data directory on this host.
pub(crate) fn lab_members(files: &dyn Files) -> Vec<String> {
    let names = to_strings(&files.list(DATA_ROOT.as_bytes()).unwrap_or_default());
    names.iter().filter_map(|name| name.strip_suffix(".data")).map(String::from).collect()
}

/// Longer values are left out of the snapshot.
const VALUE_BYTES_MAX: usize = 4096;

#[derive(Clone, Debug, Default)]
pub(crate) struct ShellSnapshot {
    pub(crate) cwd: String,
    /// Each with whether it is exported.
    vars: BTreeMap<String, (String, bool)>,
    pub(crate) functions: Vec<String>,
    pub(crate) aliases: BTreeMap<String, String>,
}

impl ShellSnapshot {
    pub(crate) fn from_shell(shell: &Shell) -> ShellSnapshot {
        let vars = shell.variables().filter(|(_, value, _)| value.len() <= VALUE_BYTES_MAX);
        ShellSnapshot {
            cwd: shell.cwd().text().into(),
            vars: vars.map(|(name, value, on)| (name.into(), (value.into(), on))).collect(),
            functions: shell.functions().map(String::from).collect(),
            aliases: shell.aliases().clone(),
        }
    }

    /// These exported variables and nothing else.
    #[cfg(test)]
    pub(crate) fn for_tests(cwd: &str, vars: &[(&str, &str)]) -> ShellSnapshot {
        let pair = |(name, value): &(&str, &str)| (name.to_string(), (value.to_string(), true));
        ShellSnapshot {
            cwd: cwd.into(),
            vars: vars.iter().map(pair).collect(),
            ..ShellSnapshot::default()
        }
    }

    /// Replaces the command's name with its alias, repeatedly. If an alias holds several commands,
    /// the arguments belong to the last.
    pub(crate) fn expand_aliases(&self, mut simple: SimpleCommand) -> SimpleCommand {
        // As in bash, an alias is not expanded again inside itself, so the loop terminates.
        let mut expanded = Vec::new();
        while let Some(Some(first)) = simple.words.first()
            && let Some((name, text)) = self.aliases.get_key_value(first)
            && !expanded.contains(&name)
        {
            expanded.push(name);
            let alias = scan(&format!("{text} "), &|name| self.variable(name)).last;
            simple.assigns.extend(alias.assigns);
            simple.words.splice(..1, alias.words);
        }
        simple
    }

    pub(crate) fn variable(&self, name: &str) -> Option<String> {
        self.vars.get(name).map(|(value, _)| value.clone())
    }

    /// The value that programs see.
    pub(crate) fn exported_variable(&self, name: &str) -> Option<&str> {
        self.vars.get(name).filter(|(_, exported)| *exported).map(|(value, _)| value.as_str())
    }

    pub(crate) fn variable_names(&self) -> impl Iterator<Item = &str> {
        self.vars.keys().map(String::as_str)
    }
}

//! Tab completion of commands, flags and their values, files, variables, hosts, units and cluster
//! contents. An alias completes like the command that it stands for.
//!
//! Completion is a pure function of the line, the shell's names and files, and a snapshot of the
//! cluster, which is requested only when needed. In an unrecognised position it offers nothing
//! rather than something wrong. Each candidate keeps the typed prefix exactly and quotes the rest
//! to match any open quote.

mod candidates;
mod commands;
mod etcdctl;
#[cfg(feature = "kubernetes")]
mod kubernetes;
mod others;
mod system;
#[cfg(test)]
mod tests;

use actor::HostReply;
use bash::scan::{self, EndContext, Scan, SimpleCommand};
use host_query::Completion;
use posix::Files;
use proto::Profile;
use store_report::{KeyQuery, KeyReply};

use crate::shell_snapshot::ShellSnapshot;
use candidates::{Candidates, Prefix};

pub(crate) use commands::command_names;

/// The inputs to completion other than the line.
pub(crate) struct State<'a> {
    pub(crate) profile: Profile,
    pub(crate) names: &'a ShellSnapshot,
    pub(crate) files: &'a dyn Files,
    pub(crate) key_reply: Option<&'a KeyReply>,
    pub(crate) flag_table: tools::etcd::FlagTable,
    /// Whether the Kubernetes programs are installed.
    #[cfg_attr(
        not(feature = "kubernetes"),
        expect(dead_code, reason = "only kubectl completion reads it")
    )]
    pub(crate) has_kubernetes: bool,
}

/// Completes at `cursor`, a byte offset into `line` that is rounded down to a character boundary.
pub(crate) fn complete(line: &str, cursor: u32, state: &State<'_>) -> HostReply {
    let mut cursor = line.len().min(cursor as usize);
    while !line.is_char_boundary(cursor) {
        cursor -= 1;
    }
    let text = &line[..cursor];
    let scan = scan::scan(text, &|name| state.names.variable(name));
    let mut lookup = ClusterLookup { key_reply: state.key_reply, pending_query: None };
    let offers = candidates_at(text, &scan, state, &mut lookup);
    match (lookup.pending_query, offers) {
        (Some(look), _) => HostReply::Need(look),
        (None, Some(offers)) => HostReply::Completion(offers.into_completion(text, &scan.word)),
        (None, None) => {
            let start = scan.word.start as u32;
            HostReply::Completion(Completion { start, ..Completion::default() })
        }
    }
}

/// The cluster snapshot, or the request for one.
pub(crate) struct ClusterLookup<'a> {
    key_reply: Option<&'a KeyReply>,
    pending_query: Option<KeyQuery>,
}

impl<'a> ClusterLookup<'a> {
    /// Returns the snapshot. If there is none yet, records the request, and the caller repeats the
    /// completion with the result.
    fn get_or_request(&mut self, want: impl FnOnce() -> KeyQuery) -> Option<&'a KeyReply> {
        if self.key_reply.is_none() {
            self.pending_query = Some(want());
        }
        self.key_reply
    }
}

fn candidates_at(
    text: &str,
    scan: &Scan,
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    if let EndContext::VariableName { from, braces } = scan.context {
        return Some(others::complete_variable(text, from, braces, state));
    }
    let typed = Prefix::new(scan.word.value.as_deref()?);
    match scan.context {
        EndContext::Command => commands::complete_command_word(typed, &scan.last, state, lookup),
        EndContext::RedirectTarget => {
            Some(others::complete_path(typed, state, others::EntryFilter::Files))
        }
        EndContext::Argument => complete_argument(typed, &scan.last, state, lookup),
        EndContext::VariableName { .. } | EndContext::Other => None,
    }
}

/// An argument of the command whose words so far are known.
fn complete_argument(
    typed: Prefix<'_>,
    simple: &SimpleCommand,
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    let simple = commands::strip_wrappers(state.names.expand_aliases(simple.clone()));
    let Some((name, words)) = simple.words.split_first() else {
        return commands::complete_command_word(typed, &simple, state, lookup);
    };
    let name = name.as_deref()?;
    let base = name.rsplit('/').next().unwrap_or(name);
    if typed.text.contains(|c: char| c.is_control()) {
        return None;
    }
    #[cfg(feature = "kubernetes")]
    if state.has_kubernetes && kubernetes::TOOLS.iter().any(|(tool, _)| *tool == base) {
        return kubernetes::complete_word(base, typed, words, state, lookup);
    }
    match base {
        "etcdctl" | "etcdutl" => etcdctl::complete_word(typed, &simple, state, lookup),
        "etcd" => Some(others::complete_etcd(typed, words, state)),
        "lab" => others::complete_lab(typed, words, state, lookup),
        "ssh" | "scp" | "ping" | "systemctl" | "journalctl" => {
            system::complete_word(base, typed, words, state)
        }
        "export" | "unset" | "declare" | "local" => others::complete_export(typed, state, lookup),
        "type" | "which" | "command" => Some(commands::complete_command_name(typed, state)),
        "cd" | "mkdir" | "rmdir" => {
            Some(others::complete_path(typed, state, others::EntryFilter::Directories))
        }
        _ => commands::complete_file_argument(base, typed, state),
    }
}

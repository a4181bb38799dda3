//! Tab completion of commands, flags and their values, files, variables, hosts, units and cluster
//! contents. An alias completes like the command that it stands for.
//!
//! Completion is a pure function of the line, the shell's names and files, and a snapshot of the
//! cluster, which is requested only when needed. In an unrecognised position it offers nothing
//! rather than something wrong. Each candidate keeps the typed prefix exactly and quotes the rest
//! to match any open quote.

mod commands;
mod etcdctl;
#[cfg(feature = "kubernetes")]
mod kubernetes;
mod offers;
mod others;
mod system;
#[cfg(test)]
mod tests;

use actor::Answer;
use bash::scan::{self, Place, Scan, Simple};
use host_query::Completion;
use key_query::{Look, Looked};
use posix::Files;
use proto::Profile;

use crate::names::Names;
use offers::{Offers, Typed};

pub(crate) use commands::names_of_commands;
pub(crate) use etcdctl::api_of;

/// The inputs to completion other than the line.
pub(crate) struct State<'a> {
    pub(crate) profile: Profile,
    pub(crate) names: &'a Names,
    pub(crate) files: &'a dyn Files,
    pub(crate) looked: Option<&'a Looked>,
    /// Whether the Kubernetes programs are installed.
    #[cfg_attr(not(feature = "kubernetes"), expect(dead_code, reason = "nobody else asks"))]
    pub(crate) has_kubernetes: bool,
}

/// Completes at `cursor`, a byte offset into `line` that is rounded down to a character boundary.
pub(crate) fn complete(line: &str, cursor: u32, state: &State<'_>) -> Answer {
    let mut cursor = line.len().min(cursor as usize);
    while !line.is_char_boundary(cursor) {
        cursor -= 1;
    }
    let text = &line[..cursor];
    let scan = scan::scan(text, &|name| state.names.value(name));
    let mut asked = Asked { looked: state.looked, want: None };
    let offers = offers_at(text, &scan, state, &mut asked);
    match (asked.want, offers) {
        (Some(look), _) => Answer::Need(look),
        (None, Some(offers)) => Answer::Completion(offers.completion(text, &scan.word)),
        (None, None) => {
            let start = scan.word.start as u32;
            Answer::Completion(Completion { start, ..Completion::default() })
        }
    }
}

/// The cluster snapshot, or the request for one.
pub(crate) struct Asked<'a> {
    looked: Option<&'a Looked>,
    want: Option<Look>,
}

impl<'a> Asked<'a> {
    /// Returns the snapshot. If there is none yet, records the request, and the caller repeats the
    /// completion with the result.
    fn look(&mut self, want: impl FnOnce() -> Look) -> Option<&'a Looked> {
        if self.looked.is_none() {
            self.want = Some(want());
        }
        self.looked
    }
}

fn offers_at(text: &str, scan: &Scan, state: &State<'_>, asked: &mut Asked<'_>) -> Option<Offers> {
    if let Place::Name { from, braces } = scan.place {
        return Some(others::variables(text, from, braces, state));
    }
    let typed = Typed::new(scan.word.value.as_deref()?);
    match scan.place {
        Place::Command => commands::at_command(typed, &scan.last, state, asked),
        Place::Target => Some(others::files(typed, state, others::Wanted::Files)),
        Place::Argument => argument(typed, &scan.last, state, asked),
        Place::Name { .. } | Place::Nothing => None,
    }
}

/// An argument of the command whose words so far are known.
fn argument(
    typed: Typed<'_>,
    simple: &Simple,
    state: &State<'_>,
    asked: &mut Asked<'_>,
) -> Option<Offers> {
    let simple = commands::unwrapped(state.names.expand_aliases(simple.clone()));
    let Some((name, words)) = simple.words.split_first() else {
        return commands::at_command(typed, &simple, state, asked);
    };
    let name = name.as_deref()?;
    let base = name.rsplit('/').next().unwrap_or(name);
    if typed.text.contains(|c: char| c.is_control()) {
        return None;
    }
    #[cfg(feature = "kubernetes")]
    if state.has_kubernetes && kubernetes::TOOLS.iter().any(|(tool, _)| *tool == base) {
        return kubernetes::offers(base, typed, words, state, asked);
    }
    match base {
        "etcdctl" | "etcdutl" => etcdctl::offers(typed, &simple, state, asked),
        "etcd" => Some(others::etcd(typed, words, state)),
        "lab" => others::lab(typed, words, state, asked),
        "ssh" | "scp" | "ping" | "systemctl" | "journalctl" => {
            system::offers(base, typed, words, state)
        }
        "export" | "unset" | "declare" | "local" => others::exports(typed, state, asked),
        "type" | "which" | "command" => Some(commands::named(typed, state)),
        "cd" | "mkdir" | "rmdir" => Some(others::files(typed, state, others::Wanted::Directories)),
        _ => commands::file_argument(base, typed, state),
    }
}

//! Completes files, variables, `lab`, `etcd` flags and cluster keys.

use bash::scan::split_assignment;
use etcdctl::outline::{self, Api};
use posix::{path, to_strings};
use primitives::Sentence;
use store_report::{KeyQuery, KeyQueryRange, KeyReply};

use super::candidates::{Candidates, Prefix, Suffix};
use super::{ClusterLookup, State, etcdctl as tool};
use crate::shell_snapshot::lab_members;
use crate::tips::texts;
use tools::etcd::flag_names;

/// Which directory entries to offer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EntryFilter {
    Files,
    Directories,
}

/// The maximum number of keys to read.
const KEYS_MAX: u32 = 2000;
/// With more keys than this, only the next path segment of each is offered.
const WHOLE_KEYS_MAX: usize = 12;

/// Entries of a directory. Those that begin with a dot are offered when a dot is typed.
pub(super) fn complete_path(
    typed: Prefix<'_>,
    state: &State<'_>,
    wanted: EntryFilter,
) -> Candidates {
    let mut offers = Candidates::new(typed);
    let cut = typed.text.rfind('/').map_or(0, |at| at + 1);
    let (above, name_prefix) = typed.text.split_at(cut);
    let directory =
        path::normalise(state.names.cwd.as_bytes(), if above.is_empty() { "." } else { above });
    for name in to_strings(&state.files.list(&directory).unwrap_or_default()) {
        if name.starts_with('.') && !name_prefix.starts_with('.') {
            continue;
        }
        let path = path::normalise(&directory, &name);
        if state.files.is_dir(&path) {
            let value = format!("{above}{name}/");
            let shown = format!("{name}/");
            offers.add_labelled(&value, &shown, "", Suffix::Open);
        } else if wanted == EntryFilter::Files {
            offers.add_labelled(&format!("{above}{name}"), &name, "", Suffix::Space);
        }
    }
    offers
}

/// Variable names. Only the name is treated as typed text, without the `$`.
pub(super) fn complete_variable(
    text: &str,
    from: usize,
    braces: bool,
    state: &State<'_>,
) -> Candidates {
    let mut offers = Candidates::new(Prefix::new(&text[from..]));
    for name in state.names.variable_names() {
        offers.add_variable(name, braces);
    }
    offers
}

/// `export NAME` and `export NAME=value`.
pub(super) fn complete_export(
    typed: Prefix<'_>,
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    if split_assignment(typed.text).is_some() {
        return complete_assignment(typed, state, lookup);
    }
    let mut offers = Candidates::new(typed);
    for name in state.names.variable_names() {
        offers.add(name, "", Suffix::Open);
    }
    add_etcdctl_variables(&mut offers, state);
    Some(offers)
}

/// Adds the environment variables that `etcdctl` reads, each followed by `=`.
pub(super) fn add_etcdctl_variables(offers: &mut Candidates, state: &State<'_>) {
    offers.add("ETCDCTL_API=", texts("the API version that etcdctl uses: 2 or 3"), Suffix::Open);
    let root = outline::completion_context(state.profile, Api::V3, &[]).unwrap_or_default();
    for flag in root.flags.iter().filter(|flag| flag.name != "help") {
        let name = flag.name.to_ascii_uppercase().replace('-', "_");
        offers.add(&format!("ETCDCTL_{name}="), flag.about, Suffix::Open);
    }
}

/// The value of `NAME=value`.
pub(super) fn complete_assignment(
    typed: Prefix<'_>,
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    let (name, _) = split_assignment(typed.text)?;
    let typed = typed.skip(name.len() + 1);
    if name == "ETCDCTL_API" {
        let mut offers = Candidates::new(typed);
        offers.add("2", "set, get, ls, mk, rm, cluster-health", Suffix::Space);
        offers.add("3", "put, get, del, txn, endpoint health", Suffix::Space);
        return Some(offers);
    }
    let Some(setting) = name.strip_prefix("ETCDCTL_") else {
        return Some(complete_path(typed, state, EntryFilter::Files));
    };
    let flag = setting.to_ascii_lowercase().replace('_', "-");
    tool::complete_flag_value(typed, &flag, Api::V3, state, lookup)
}

/// The `lab` commands and their descriptions.
const LAB_COMMANDS: &[(&str, &str)] = &[
    ("kill", texts("kill a member, like kill -9")),
    ("stop", texts("shut a member down gracefully")),
    ("start", texts("start a member")),
    ("pause", texts("suspend a member's process")),
    ("resume", texts("resume a paused member")),
    ("wipe", texts("erase a stopped member's data directory")),
    ("trap", texts("crash a member with a panic")),
    ("cut", texts("partition the network: 'm1|m2,m3' or 'm1>m2'")),
    ("partition", texts("the same as cut")),
    ("heal", texts("heal all partitions")),
    ("disk", texts("make a member's disk slow, full or corrupt")),
    ("corrupt", texts("change the newest value in a member's database")),
    ("timeout", texts("let election timeouts run out now")),
    ("latency", texts("set the one-way latency of a link")),
    ("zone", texts("group members into a zone")),
    ("drop", texts("drop a message that is in flight")),
    ("reseed", texts("use another seed for timeouts and network delays")),
    ("manual", texts("choose every event yourself: on or off")),
    ("moves", texts("list the possible moves in manual mode")),
    ("board", texts("show members and messages in manual mode")),
    ("rule", texts("list the rules of Raft, or switch one: off compare-logs")),
    ("upgrade", texts("change a stopped member's release: m2 3.7")),
    ("clock", texts("move a machine's wall clock: controller-0 +400d")),
    ("lose", texts("replace a machine with an empty one: controller-0")),
    ("answer", texts("answer a question of a lesson")),
    ("download", texts("save a file to your computer")),
    ("disable-auth", texts("disable authentication in a snapshot")),
    ("wait", texts("wait until a member is healthy")),
    ("settle", texts("wait until all running members are healthy")),
    ("status", texts("show members, partitions and the time")),
    ("why", texts("explain the last command, the leader, a member or a key")),
    ("speed", texts("set the speed of virtual time")),
    ("hold", texts("pause virtual time")),
    ("play", texts("resume virtual time")),
    ("run", texts("run until a virtual time")),
    ("step", texts("run to the next event")),
    ("help", texts("list the lab commands")),
];

pub(super) fn complete_lab(
    typed: Prefix<'_>,
    words: &[Option<String>],
    state: &State<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    let words: Vec<&str> = words.iter().map(|word| word.as_deref().unwrap_or("?")).collect();
    let mut offers = Candidates::new(typed);
    let choices: &[&str] = match words[..] {
        [] => {
            LAB_COMMANDS.iter().for_each(|(verb, about)| offers.add(verb, *about, Suffix::Space));
            return Some(offers);
        }
        ["kill" | "stop" | "start" | "pause" | "resume" | "wipe" | "trap" | "disk" | "wait"]
        | ["why", "member"] => {
            let key_reply = lookup.get_or_request(KeyQuery::default)?;
            add_members(&mut offers, state, key_reply);
            return Some(offers);
        }
        ["download", ..] | ["disable-auth"] => {
            return Some(complete_path(typed, state, EntryFilter::Files));
        }
        ["disk", _] => &["slow", "full", "rot", "heal"],
        ["why"] => &["leader", "member", "key", "entry", "alarm", "kubernetes"],
        ["speed"] => &["0.05", "1", "max", "auto"],
        ["step"] => &["event", "message", "commit", "role"],
        _ => return None,
    };
    choices.iter().for_each(|choice| offers.add(choice, "", Suffix::Space));
    Some(offers)
}

/// The members by name: those of the cluster, and those that have a data directory here.
fn add_members(offers: &mut Candidates, state: &State<'_>, key_reply: &KeyReply) {
    for member in key_reply.members.iter().filter(|member| !member.name.is_empty()) {
        offers.add(&member.name, Sentence::verbatim(&member.client_urls.join(",")), Suffix::Space);
    }
    for name in lab_members(state.files) {
        offers.add(&name, "", Suffix::Space);
    }
}

/// `etcd` has flags only.
pub(super) fn complete_etcd(
    typed: Prefix<'_>,
    words: &[Option<String>],
    state: &State<'_>,
) -> Candidates {
    let last = words.last().and_then(Option::as_deref).unwrap_or_default();
    let bare = |word: &str| word.trim_start_matches('-').to_string();
    let flag = |name: &str| flag_names(state.profile).find(|(known, _)| *known == name);
    let (name, typed) = match typed.text.split_once('=') {
        Some((name, _)) if name.starts_with('-') => (bare(name), typed.skip(name.len() + 1)),
        _ if last.starts_with('-') && !last.contains('=') => (bare(last), typed),
        _ => (String::new(), typed),
    };
    let mut offers = Candidates::new(typed);
    if let Some((name, false)) = flag(&name) {
        match name {
            "initial-cluster-state" => {
                offers.add("new", "", Suffix::Space);
                offers.add("existing", "", Suffix::Space);
            }
            "data-dir" | "wal-dir" => return complete_path(typed, state, EntryFilter::Directories),
            name if name.ends_with("-file") => {
                return complete_path(typed, state, EntryFilter::Files);
            }
            _ => {}
        }
        return offers;
    }
    // Go accepts one dash or two. Candidates always have two.
    let table = state.flag_table.0();
    let table = flag_table::parse(&table, flag_table::Program::Etcd);
    for (name, is_switch) in flag_names(state.profile) {
        let meaning = table.iter().find(|it| it.name == name).map_or("", |it| it.meaning);
        let end = if is_switch { Suffix::Space } else { Suffix::Open };
        let value = if is_switch { format!("--{name}") } else { format!("--{name}=") };
        offers.add_labelled(
            &value,
            &format!("--{name}"),
            Sentence::verbatim(&meaning.replace('`', "")),
            end,
        );
    }
    offers
}

/// The cluster's keys with the typed prefix. If there are many, each is cut at the next `/`.
pub(super) fn complete_key(
    typed: Prefix<'_>,
    lookup: &mut ClusterLookup<'_>,
) -> Option<Candidates> {
    let range = || KeyQueryRange::prefix(typed.text.as_bytes(), KEYS_MAX);
    let key_reply =
        lookup.get_or_request(|| KeyQuery { ranges: vec![range()], ..KeyQuery::default() })?;
    let pairs = key_reply.ranges.first();
    let keys = pairs.into_iter().flat_map(|pairs| &pairs.pairs);
    // Keys that are not UTF-8 cannot be typed.
    let keys: Vec<&str> = keys.filter_map(|pair| std::str::from_utf8(&pair.key).ok()).collect();
    let mut offers = Candidates::new(typed);
    offers.is_truncated = pairs.is_some_and(|pairs| pairs.count > pairs.pairs.len() as u64);
    add_paths(&mut offers, typed, &keys);
    Some(offers)
}

/// Adds slash-separated names, in full or up to the next slash.
pub(super) fn add_paths(offers: &mut Candidates, typed: Prefix<'_>, paths: &[&str]) {
    let whole = paths.len() <= WHOLE_KEYS_MAX;
    let mut groups: Vec<(&str, usize)> = Vec::new();
    for path in paths.iter().filter(|path| path.starts_with(typed.text)) {
        // Search only after the typed text, so that a trailing slash selects the next segment.
        let next = path[typed.text.len()..].find('/').map(|at| typed.text.len() + at + 1);
        let part = match next.filter(|_| !whole) {
            Some(end) => &path[..end],
            None => path,
        };
        match groups.last_mut() {
            Some((last, count)) if *last == part => *count += 1,
            _ => groups.push((part, 1)),
        }
    }
    for (part, count) in groups {
        if count > 1 || (!whole && part.ends_with('/')) {
            offers.add(part, primitives::fill("{0} keys", &[&count]), Suffix::Open);
        } else {
            offers.add(part, "", Suffix::Space);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_offered_lab_command_exists() {
        for (verb, _) in LAB_COMMANDS
            .iter()
            .filter(|(verb, _)| !["help", "answer", "download", "disable-auth"].contains(verb))
        {
            let answer = session_input::parse_lab_words(&[verb.to_string()]);
            let unknown = answer.is_err_and(|text| text.starts_with("unknown command"));
            let is_question = session_input::is_question(&[verb.to_string()]);
            assert!(
                !unknown || is_question || session_input::MANUAL_VERBS.contains(verb),
                "{verb}"
            );
            assert!(session_input::LAB_USAGE.contains(verb), "{verb}");
        }
        for fault in [["slow", "2ms"], ["full", "1"], ["rot", "1"]] {
            let words = ["disk", "m1", fault[0], fault[1]].map(String::from);
            assert!(session_input::parse_lab_words(&words).is_ok(), "{fault:?}");
        }
    }
}

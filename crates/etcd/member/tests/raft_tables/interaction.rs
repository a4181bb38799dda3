//! Compares whole interactions directive by directive: elections, replication, snapshots and
//! configuration changes.
//!
//! A directive can match at two levels. Exact: the same Readies with the same content, and the same
//! messages received and dropped, in the same order. Same content: every pair of nodes exchanged
//! the same messages in the same order, and every node appended and committed the same entries,
//! restored the same snapshots and stored the same last hard state, but in different Readies.
//! Entries that a node appends or commits some directives early are listed, and held until the
//! table catches up. State lines, errors, roles, terms and configurations are compared at both
//! levels.
//!
//! Where a table is silent (`log-level none`), only errors can be compared, and the directive
//! counts as set-up. At the end of a file, each node must have the last role, term, configuration
//! and hard state that the table reported.

use std::collections::BTreeMap;

use super::datadriven::Case;
use super::env::{DirectiveOutput, Env};
use super::expect::{self, Event, Expected, destination};
use super::notation;
use super::report::Outcome;

/// How many directives of a file reached which level.
#[derive(Default)]
pub(crate) struct MatchCounts {
    pub(crate) exact: usize,
    pub(crate) same_content: usize,
    pub(crate) set_up: usize,
}

/// The remainder of both sides' sequences after their common prefix.
#[derive(Default)]
struct UnmatchedEvents {
    expected: BTreeMap<String, Vec<String>>,
    actual: BTreeMap<String, Vec<String>>,
}

/// The node states that the table last reported, unless a silent directive invalidated them.
#[derive(Default)]
struct ExpectedStates {
    roles: BTreeMap<u64, String>,
    configurations: BTreeMap<u64, String>,
    hard: BTreeMap<u64, String>,
}

#[derive(Default)]
pub(crate) struct Interaction {
    env: Env,
    pub(crate) panicked: bool,
    silent: bool,
    streams: UnmatchedEvents,
    expected_states: ExpectedStates,
    /// The last hard state in each node's storage.
    hard: BTreeMap<u64, String>,
    pub(crate) levels: MatchCounts,
}

impl Interaction {
    pub(crate) fn run(&mut self, case: &Case) -> Outcome {
        if case.command == "log-level" {
            self.silent = case.args[0].key == "none";
        }
        let node = case.args.first().and_then(|arg| arg.key.parse().ok()).unwrap_or_default();
        let expected = expect::parse(&case.expected, node);
        if self.panicked {
            return Outcome::NotReached;
        }
        let run = std::panic::AssertUnwindSafe(|| self.env.run(case));
        let Ok(answer) = std::panic::catch_unwind(run) else {
            self.panicked = true;
            self.expected_states = ExpectedStates::default();
            return Outcome::Differs("  raft-rs panicked".to_owned());
        };
        for event in &answer.events {
            if let Event::Ready(ready) = event
                && let Some(hard) = &ready.hard
            {
                self.hard.insert(ready.node, hard.clone());
            }
        }
        if expected.error != answer.error {
            return Outcome::Differs(format!("  {:?}\n  not {:?}", answer.error, expected.error));
        }
        let expects_ok = case.expected == ["ok"];
        if case.command == "log-level" || (self.silent && expects_ok) {
            self.levels.set_up += 1;
            self.streams = UnmatchedEvents::default();
            self.expected_states = ExpectedStates::default();
            return Outcome::Agrees;
        }
        self.compare(case, &expected, &answer)
    }

    fn compare(&mut self, case: &Case, expected: &Expected, answer: &DirectiveOutput) -> Outcome {
        let held = !self.streams.expected.is_empty() || !self.streams.actual.is_empty();
        let exact = !held && expected.events == answer.events;
        self.record_expected(expected);
        let mut wrong = self.streams.add_and_compare(&expected.events, &answer.events);
        wrong.extend(compare_lines(case, &expected.lines, &answer.lines));
        wrong.extend(self.initial_state_mismatch(expected));
        wrong.extend(self.state_mismatches());
        if !wrong.is_empty() {
            return Outcome::Differs(wrong.join("\n"));
        }
        let level = if exact { &mut self.levels.exact } else { &mut self.levels.same_content };
        *level += 1;
        Outcome::Agrees
    }

    fn record_expected(&mut self, expected: &Expected) {
        self.expected_states.roles.extend(expected.roles.clone());
        self.expected_states.configurations.extend(expected.configurations.clone());
        for event in &expected.events {
            if let Event::Ready(ready) = event
                && let Some(hard) = &ready.hard
            {
                self.expected_states.hard.insert(ready.node, hard.clone());
            }
        }
    }

    /// Describes a node whose initial state differs from the table's.
    fn initial_state_mismatch(&self, expected: &Expected) -> Option<String> {
        expected.started.iter().find_map(|(id, state)| {
            let log = &self.env.nodes[id].raft.raft_log;
            let actual = format!(
                "term: {}, commit: {}, applied: {}, lastindex: {}, lastterm: {}",
                self.env.nodes[id].raft.term,
                log.committed,
                log.applied,
                log.last_index(),
                log.last_term()
            );
            (actual != *state).then(|| format!("  {id} starts at {actual}\n  not {state}"))
        })
    }

    /// The last reported node states that do not match the actual ones.
    pub(crate) fn state_mismatches(&self) -> Vec<String> {
        let mut wrong = Vec::new();
        let mut check = |label: &str, id: u64, wanted: &String, actual: &str| {
            if wanted != actual {
                wrong.push(format!("  {label} of {id} is {actual}, not {wanted}"));
            }
        };
        for (id, wanted) in &self.expected_states.roles {
            let raft = &self.env.nodes[id].raft;
            let actual = format!("{} at term {}", notation::role_name(raft.state), raft.term);
            check("role", *id, wanted, &actual);
        }
        for (id, wanted) in &self.expected_states.configurations {
            let actual = super::confchange::describe_config(self.env.nodes[id].raft.prs());
            check("configuration", *id, wanted, &actual);
        }
        for (id, wanted) in &self.expected_states.hard {
            check("hard state", *id, wanted, self.hard.get(id).map_or("none", String::as_str));
        }
        wrong
    }
}

/// The lines about states must be the same, one by one.
fn compare_lines(case: &Case, expected: &[String], actual: &[String]) -> Option<String> {
    // A silent part of a table does not print the compaction index.
    if expected == actual || (case.command == "compact" && expected.is_empty()) {
        return None;
    }
    Some(format!("  {}\n  not\n  {}", actual.join("\n  "), expected.join("\n  ")))
}

impl UnmatchedEvents {
    /// Adds one directive's events, drops the common prefix, and returns the differences.
    fn add_and_compare(&mut self, expected: &[Event], actual: &[Event]) -> Vec<String> {
        let mut names: Vec<String> = group_events(&mut self.expected, expected);
        names.extend(group_events(&mut self.actual, actual));
        names.sort_unstable();
        names.dedup();
        let mut wrong = Vec::new();
        for name in names {
            let mut expected = self.expected.remove(&name).unwrap_or_default();
            let mut actual = self.actual.remove(&name).unwrap_or_default();
            let same = expected.iter().zip(&actual).take_while(|(e, a)| e == a).count();
            expected.drain(..same);
            actual.drain(..same);
            for (side, rest) in [("too few", &expected), ("too many", &actual)] {
                wrong.extend(rest.iter().map(|item| format!("  {name}, {side}: {item}")));
            }
            // A node may be early with its own log, but an extra message is always an error, and
            // diverging sequences never rejoin.
            let may_be_early = !name.contains("->");
            match (expected.is_empty(), actual.is_empty()) {
                (false, true) if may_be_early => drop(self.expected.insert(name, expected)),
                (true, false) if may_be_early => drop(self.actual.insert(name, actual)),
                _ => {}
            }
        }
        wrong
    }
}

/// Distributes events into ordered sequences and returns the names of those that grew.
fn group_events(streams: &mut BTreeMap<String, Vec<String>>, events: &[Event]) -> Vec<String> {
    let mut grown = Vec::new();
    let mut add = |name: String, item: &String| {
        streams.entry(name.clone()).or_default().push(item.clone());
        grown.push(name);
    };
    for event in events {
        match event {
            Event::Ready(ready) => {
                let id = ready.node;
                ready.entries.iter().for_each(|e| add(format!("appended by {id}"), e));
                ready.committed.iter().for_each(|e| add(format!("committed by {id}"), e));
                ready.snapshot.iter().for_each(|s| add(format!("restored by {id}"), s));
                for message in &ready.messages {
                    add(format!("sent {id}->{}", destination(message)), message);
                }
            }
            Event::Received { message, error } => {
                let link = message.split(' ').next().unwrap_or_default();
                let refused = error.as_ref().map_or(String::new(), |error| format!(" {error}"));
                add(format!("received {link}"), &format!("{message}{refused}"));
            }
            Event::Dropped(message) => {
                let link = message.split(' ').next().unwrap_or_default();
                add(format!("dropped {link}"), message);
            }
        }
    }
    grown
}

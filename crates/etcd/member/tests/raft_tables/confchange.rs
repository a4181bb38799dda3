//! Simple and joint configuration changes, including rejected ones.
//!
//! Everything is compared: the voters of both halves, learners, next learners, auto-leave, the
//! state, match and next index of every member, and the text of every error.

use std::fmt::Write;

use raft::eraftpb::{ConfChangeSingle, ConfChangeType};
use raft::{Changer, ProgressState, ProgressTracker};

use super::datadriven::Case;
use super::report::Outcome;

/// Changes written like `v1 l2 r3`; `None` if raft-rs lacks one of them.
pub(crate) fn parse_changes(text: &str) -> Option<Vec<ConfChangeSingle>> {
    let change = |word: &str| {
        let (kind, id) = word.split_at(1);
        let id = id.parse().expect("an id");
        let mut change = ConfChangeSingle { node_id: id, ..ConfChangeSingle::default() };
        change.set_change_type(match kind {
            "v" => ConfChangeType::AddNode,
            "l" => ConfChangeType::AddLearnerNode,
            "r" => ConfChangeType::RemoveNode,
            "u" => return None,
            other => panic!("unknown change {other}"),
        });
        Some(change)
    };
    text.split_whitespace().map(change).collect()
}

fn format_ids<'a>(ids: impl IntoIterator<Item = &'a u64>) -> String {
    let mut ids: Vec<u64> = ids.into_iter().copied().collect();
    ids.sort_unstable();
    let ids: Vec<String> = ids.iter().map(u64::to_string).collect();
    format!("({})", ids.join(" "))
}

/// A configuration in etcd's notation.
pub(crate) fn describe_config(tracker: &ProgressTracker) -> String {
    let state = tracker.conf().to_conf_state();
    let mut text = format!("voters={}", format_ids(&state.voters));
    if !state.voters_outgoing.is_empty() {
        write!(text, "&&{}", format_ids(&state.voters_outgoing)).expect("text grows");
    }
    if !state.learners.is_empty() {
        write!(text, " learners={}", format_ids(&state.learners)).expect("text grows");
    }
    if !state.learners_next.is_empty() {
        write!(text, " learners_next={}", format_ids(&state.learners_next)).expect("text grows");
    }
    if state.auto_leave {
        text.push_str(" autoleave");
    }
    text
}

pub(crate) fn state_name(state: ProgressState) -> &'static str {
    match state {
        ProgressState::Probe => "StateProbe",
        ProgressState::Replicate => "StateReplicate",
        ProgressState::Snapshot => "StateSnapshot",
    }
}

/// The members of one file, from the empty configuration on.
pub(crate) struct Members {
    tracker: ProgressTracker,
    /// Each case counts as one log entry, even a rejected one.
    last_index: u64,
}

impl Members {
    pub(crate) fn new() -> Self {
        Members { tracker: ProgressTracker::new(10), last_index: 0 }
    }

    pub(crate) fn run(&mut self, case: &Case) -> Outcome {
        let last_index = self.last_index;
        self.last_index += 1;
        let Some(changes) = parse_changes(&case.input) else { return Outcome::Unsupported };
        let mut changer = Changer::new(&self.tracker);
        let result = match case.command.as_str() {
            "simple" => changer.simple(&changes),
            "enter-joint" => changer.enter_joint(case.value("autoleave") == Some("true"), &changes),
            "leave-joint" => changer.leave_joint(),
            other => panic!("unknown directive {other}"),
        };
        let answer = match result {
            Err(error) => vec![error.to_string()],
            Ok((conf, changes)) => {
                // etcd's changer raises a next of 0 to 1. In raft-rs `next` comes from the caller,
                // a leader, whose log is never empty.
                self.tracker.apply_conf(conf, changes, last_index.max(1));
                self.describe()
            }
        };
        if answer == case.expected {
            Outcome::Agrees
        } else {
            Outcome::Differs(format!("  {answer:?}\n  not {:?}", case.expected))
        }
    }

    fn describe(&self) -> Vec<String> {
        let learners = self.tracker.conf().learners();
        let mut members: Vec<_> = self.tracker.iter().collect();
        members.sort_unstable_by_key(|(id, _)| **id);
        let member = |(id, progress): (&u64, &raft::Progress)| {
            let learner = if learners.contains(id) { " learner" } else { "" };
            let matched = progress.matched;
            let next = progress.next_idx;
            format!("{id}: {} match={matched} next={next}{learner}", state_name(progress.state))
        };
        let mut lines = vec![describe_config(&self.tracker)];
        lines.extend(members.into_iter().map(member));
        lines
    }
}

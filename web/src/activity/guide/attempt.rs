//! Which of the learner's lines are attempts, and which a tip has written. Pure.

use crate::activity::workbench::Workbench;
use std::collections::BTreeSet;

const EDITORS_AND_MANUALS: [&str; 5] = ["nano", "vi", "vim", "sudoedit", "man"];
const HELP_WORDS: [&str; 3] = ["help", "--help", "-h"];

/// Whether a command only opens an editor or asks for help.
pub(crate) fn is_preparation(command: &str) -> bool {
    let mut words = command.split_whitespace().skip_while(|it| *it == "sudo" || it.contains('='));
    words.clone().next().is_some_and(|it| EDITORS_AND_MANUALS.contains(&it))
        || words.any(|it| HELP_WORDS.contains(&it))
}

/// Whether a tip under one of the newest `blocks` commands offers this line, in any order of its words.
/// A tip does not count if the task has asked for its command, which is then among `asked`.
pub(crate) fn was_offered(state: &Workbench, blocks: usize, asked: &[String], line: &str) -> bool {
    let words = |line: &str| {
        BTreeSet::from_iter(
            line.split([' ', '=', '"', '\'']).filter(|it| !it.is_empty()).map(String::from),
        )
    };
    let blocks = state.terminal.console.blocks.iter().rev().take(blocks);
    let own = blocks.filter(|block| asked.iter().all(|it| words(it) != words(&block.line)));
    let tips = own.flat_map(|block| &block.tips);
    let mut offers = tips.flat_map(|tip| &tip.offers);
    state.page.settings.shows_tips && offers.any(|offer| words(&offer.line) == words(line))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn editors_and_help_are_no_attempts() {
        for line in
            ["nano a", "sudo vi /etc/a", "etcdctl get -h", "etcdctl put --help | less", "lab help"]
        {
            assert!(is_preparation(line), "{line}");
        }
        for line in ["etcdctl put editor nano", "systemctl start etcd", "view=1 etcdctl get vi", ""]
        {
            assert!(!is_preparation(line), "{line}");
        }
    }
}

//! The status line of a finished command: its exit status and its last call.

use super::Block;
use crate::browser::language::fill;
use draw::wording::{format_duration, format_time};
use world_view::Outcome;

/// One item of the strip: its CSS class and its text.
pub(crate) type StatusItem = (&'static str, String);

/// Calls that do not modify the store, so a failure is never marked "outcome unknown".
const READ_ONLY_CALLS: [&str; 12] = [
    "Range",
    "Watch",
    "LeaseKeepAlive",
    "LeaseTimeToLive",
    "LeaseLeases",
    "MemberList",
    "Status",
    "Hash",
    "HashKV",
    "Snapshot",
    "Observe",
    "Leader",
];

/// The exit status after Ctrl-C.
pub(super) const INTERRUPTED: i32 = 130;
/// The status after Ctrl-Z.
const SUSPENDED: i32 = 148;

/// Whether the command ended with an error. Ctrl-C and Ctrl-Z are the usual ways to leave a watch, so
/// they count only if they left the outcome of a write unknown.
pub(crate) fn has_failed(block: &Block) -> bool {
    block.exit_code.is_some_and(|code| {
        code != 0 && (![INTERRUPTED, SUSPENDED].contains(&code) || is_outcome_unknown(block))
    })
}

fn is_outcome_unknown(block: &Block) -> bool {
    let call = block.after.as_ref().and_then(|after| after.last_call.as_ref());
    call.is_some_and(|it| {
        it.outcome == Outcome::Unknown && !READ_ONLY_CALLS.contains(&it.method.as_str())
    })
}

/// The items of the status line. Empty for a running command and for a click that succeeded.
pub(crate) fn status_items(block: &Block) -> Vec<StatusItem> {
    let after = block.after.as_ref().filter(|_| !block.is_echo);
    let Some(code) = block.exit_code.filter(|code| *code != 0 || after.is_some()) else {
        return Vec::new();
    };
    let mut facts = vec![match has_failed(block) {
        true if is_outcome_unknown(block) => ("warn", fill("exit {0}, outcome unknown", &[&code])),
        true => ("failed", fill("exit {0}", &[&code])),
        false => ("exit", fill("exit {0}", &[&code])),
    }];
    let Some(after) = after else { return facts };
    if let Some(call) = &after.last_call {
        if call.revision > 0 {
            facts.push(("revision", fill("revision {0}", &[&call.revision])));
        }
        if !call.endpoint.is_empty() {
            facts.push(("endpoint", call.endpoint.clone()));
        }
        facts.push(match after.leader.as_str() {
            "" => ("warn", fill("no leader", &[])),
            leader => ("leader", fill("leader {0}", &[&leader])),
        });
    }
    facts.push(("time", fill("at {0}", &[&format_time(after.time_us)])));
    facts.push(("took", fill("took {0}", &[&format_duration(after.took_us)])));
    facts
}

#[cfg(test)]
mod tests {
    use super::*;
    use frame::CommandEnd;
    use world_view::CallView;

    fn status_text(exit_code: Option<i32>, after: CommandEnd, is_echo: bool) -> String {
        let block = Block { exit_code, after: Some(after), is_echo, ..Block::default() };
        status_items(&block).into_iter().map(|(_, text)| text).collect::<Vec<_>>().join(" | ")
    }

    #[test]
    fn the_strip_reports_the_outcome_of_the_command() {
        let call = |outcome| CallView {
            method: "Put".into(),
            endpoint: "127.0.0.1:2379".into(),
            revision: if outcome == Outcome::Ok { 7 } else { 0 },
            outcome,
            ..CallView::default()
        };
        let after = |leader: &str, call| CommandEnd {
            time_us: 2_345_000,
            took_us: 14_000,
            leader: leader.into(),
            last_call: call,
        };
        let ok = status_text(Some(0), after("m1", Some(call(Outcome::Ok))), false);
        assert_eq!(
            ok,
            "exit 0 | revision 7 | 127.0.0.1:2379 | leader m1 | at 2.345 s | took 14 ms"
        );
        let unknown = status_text(Some(1), after("", Some(call(Outcome::Unknown))), false);
        assert!(unknown.starts_with("exit 1, outcome unknown | 127.0.0.1:2379 | no leader"));
        let watch = CallView { method: "Watch".into(), ..call(Outcome::Unknown) };
        let watch = status_text(Some(130), after("m1", Some(watch)), false);
        assert!(watch.starts_with("exit 130 | 127.0.0.1:2379"), "{watch}");
        let local = status_text(Some(127), after("m1", None), false);
        assert_eq!(local, "exit 127 | at 2.345 s | took 14 ms");
        assert_eq!(status_text(None, after("m1", None), false), "");
        assert_eq!(status_text(Some(0), after("m1", None), true), "");
        assert_eq!(status_text(Some(1), after("m1", None), true), "exit 1");
    }
}

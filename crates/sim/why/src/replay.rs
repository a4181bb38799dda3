//! Chooses what the page replays by itself after a command or a click.

use crate::interventions::forced_timeouts;
use primitives::Micros;
use timeline::facts::{Answer, Facts, RaftEvent, Run};

use crate::draft::Draft;
use crate::{Explanation, Mark, Message, Step, election, member, request};

/// A command that ended earlier is no longer what the user is looking at.
const RECENT_US: Micros = 2_000_000;

/// The steps since an input: of the election that it led to, or else of the repair of a log, or else
/// of its last read or write, or else of the campaign that it forced.
/// `None` if there was none of these.
pub fn replay(facts: &Facts, input_us: Micros) -> Option<Explanation> {
    let since = || facts.raft.iter().rev().take_while(|it| it.state.time_us >= input_us);
    let is_recent = |time_us: Micros| time_us + RECENT_US > facts.now.time_us;
    let run = facts.runs.iter().rfind(|it| it.began_us >= input_us && is_read_or_write(it));
    let run = run.filter(|it| it.ended_us.is_some_and(is_recent));
    let win = since().find(|it| election::is_win(it)).filter(|it| is_recent(it.state.time_us));
    let win = win.filter(|it| run.is_none_or(|run| run.began_us < it.state.time_us));
    let repair = since().find(|it| !matches!(it.event, RaftEvent::Decided(_)));
    // A follower with a slow disk catches up after every write.
    let repair = repair.filter(|it| is_recent(it.state.time_us) && run.is_none());
    let mut draft = Draft::new(facts);
    match (win, repair) {
        (Some(win), _) => election::explain_leader(&mut draft, win.member),
        (None, Some(repair)) => member::explain_recovery(&mut draft, repair.member),
        (None, None) if run.is_some() => request::tell_deciding_call(&mut draft, run?),
        (None, None) => {
            // A split vote is replayed once a later round has ended it.
            let last = facts.faults.iter().rfind(|it| it.state.time_us >= input_us)?.state.time_us;
            let [(member, _)] = forced_timeouts(facts, last)[..] else { return None };
            election::tell_failed_campaigns(&mut draft, Some(member), last);
        }
    }
    moving_steps(draft, input_us)
}

/// The steps of the last election, whatever caused it.
pub fn replay_election(facts: &Facts) -> Option<Explanation> {
    let mut draft = Draft::new(facts);
    election::explain_leader(
        &mut draft,
        facts.raft.iter().rfind(|it| election::is_win(it))?.member,
    );
    moving_steps(draft, 0)
}

fn moving_steps(draft: Draft<'_>, input_us: Micros) -> Option<Explanation> {
    let mut explanation = draft.finish();
    explanation.steps.retain(|step| step.state.time_us >= input_us);
    // The user has just seen the input itself.
    let moves = |mark: &Mark| {
        !matches!(mark, Mark::Entry { .. } | Mark::Caption(_) | Mark::Subject(_) | Mark::Change(..))
    };
    let first = explanation.steps.iter().position(|step| step.marks.iter().any(moves))?;
    explanation.steps.drain(..first);

    // One append can both overwrite a log and complete it.
    let append = |step: &Step| match step.marks.first()? {
        Mark::Message { to, message: Message::Entries(..), is_lost: false, .. } => {
            Some((*to, step.state.time_us))
        }
        _ => None,
    };
    explanation
        .steps
        .dedup_by(|step, previous| append(step).is_some() && append(step) == append(previous));
    Some(explanation)
}

fn is_read_or_write(run: &Run) -> bool {
    let has_way = |call: &timeline::facts::Call| match call.request {
        timeline::facts::Request::Range { .. } => matches!(call.answer, Some(Answer::Ok { .. })),
        _ => call.proposal.is_some() || call.read_index.is_some(),
    };
    !run.client.is_kubectl && run.calls.back().is_some_and(has_way)
}

//! Chooses what the page replays by itself after a command or a click.

use crate::interventions::forced_timeouts;
use primitives::Micros;
use timeline::facts::{Answer, Facts, RaftEvent, Run};

use crate::draft::Draft;
use crate::{election, member, request};
use why_data::{Explanation, Mark, Message, Step};

/// A command that ended earlier is no longer what the user is looking at.
const RECENT_US: Micros = 2_000_000;

/// The steps since an input: of the election that it led to, or else of the repair of a log, or else
/// of its last read or write, or else of the campaign that it forced.
/// `None` if there was none of these.
pub fn replay(facts: &Facts, input_us: Micros) -> Option<Explanation> {
    replay_within(facts, input_us, RECENT_US)
}

/// The steps of a lesson's step, which began at `step_us`: of its first read or write that has failed, or
/// else those of [`replay`] since its last input, however long ago.
pub fn replay_step(facts: &Facts, step_us: Micros, input_us: Micros) -> Option<Explanation> {
    let has_failed = |run: &&Run| {
        run.began_us >= step_us && is_read_or_write(run) && run.code.is_some_and(|it| it != 0)
    };
    let Some(run) = facts.runs.iter().find(has_failed) else {
        return replay_within(facts, input_us, facts.now.time_us);
    };
    let mut draft = Draft::new(facts);
    request::tell_deciding_call(&mut draft, run);
    moving_steps(draft, run.began_us)
}

fn replay_within(facts: &Facts, input_us: Micros, recent_us: Micros) -> Option<Explanation> {
    let since = || facts.raft.iter().rev().take_while(|it| it.state.time_us >= input_us);
    let is_recent = |time_us: Micros| time_us + recent_us > facts.now.time_us;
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
    let win = facts.raft.iter().rfind(|it| election::is_win(it))?;
    election::explain_leader(&mut draft, win.member);
    moving_steps(draft, 0)
}

/// Whether a step has a message, a timer or votes to watch.
fn is_moving(step: &Step) -> bool {
    step.marks.iter().any(|mark| {
        !matches!(mark, Mark::Entry { .. } | Mark::Caption(_) | Mark::Subject(_) | Mark::Change(..))
    })
}

fn moving_steps(draft: Draft<'_>, input_us: Micros) -> Option<Explanation> {
    let mut explanation = draft.finish();
    explanation.steps.retain(|step| step.state.time_us >= input_us);
    // The user has just seen the input itself.
    let first = explanation.steps.iter().position(is_moving)?;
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

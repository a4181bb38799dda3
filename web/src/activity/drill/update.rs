//! The rules of a running drill. Its goals are checked after every command and once per second of
//! virtual time. Pure.

use super::results::{Outcome, RESULTS_KEY, Results};
use super::{DrillState, Phase};
use crate::activity::controller::input_queue::Input;
use crate::activity::event::{EVALUATION_INTERVAL_US, SessionEvent};
use crate::activity::state::terminal::TerminalEvent;
use crate::activity::update::{Effect, Update};
use crate::browser::language::fill;
use crate::session::HOST;
use frame::session::{Moment, RecordedInput, SessionInput};
use frame::{
    Action, Drill, DrillPreferences, DrillQuery, DrillReply, Speed, StepEvaluation, ToLab,
};
use std::rc::Rc;

/// In the tab's storage: the drill that had help or a mistake last, and which.
const HELP_KEY: &str = "etcd-lab.drill-help";
/// The topic whose drills are about commands that fail.
const TROUBLESHOOTING: &str = "troubleshooting";

#[derive(Clone, Debug)]
pub(crate) enum DrillEvent {
    Hint,
    /// The drill then counts as failed, and can still be done.
    Solution,
    Skip,
    /// Restarts the drill with the same values.
    Reset,
    /// Limits the next drills to an API version, or to none with 0.
    ChooseApi(u8),
    /// Requests the list of drills to repeat.
    ListRepeats,
    /// Requests the drill with this id, or else one that suits the learner, with this seed.
    Request(Option<String>, u64),
    /// Its set-up has stalled.
    Fail(String),
}

impl Update<'_> {
    fn drill(&self) -> &DrillState {
        &self.state.activities.drill
    }

    pub(crate) fn drill_mut(&mut self) -> &mut DrillState {
        Rc::make_mut(&mut self.state.activities.drill)
    }
}

pub(crate) fn update(update: &mut Update<'_>, event: DrillEvent) {
    match event {
        DrillEvent::Hint => save_help(update, |drill| drill.shows_hint = true),
        DrillEvent::Solution => {
            save_help(update, |drill| drill.shows_solution = true);
            record_outcome(update, Outcome::Failed);
        }
        DrillEvent::Skip => {
            record_outcome(update, Outcome::Failed);
            update.push(Effect::StartNextDrill);
        }
        DrillEvent::Reset => reset(update),
        DrillEvent::ChooseApi(api) => {
            update.drill_mut().api = api;
            list_repeats(update);
        }
        DrillEvent::ListRepeats => list_repeats(update),
        DrillEvent::Request(id, seed) => request(update, id, seed),
        DrillEvent::Fail(text) => {
            if update.drill().setup_call != 0 {
                update.push(Effect::Input(Input::Interrupt { host: HOST.into() }));
                update.act(Action::Speed { value: Speed::default() });
            }
            let drill = update.drill_mut();
            (drill.request_call, drill.setup_call, drill.evaluation_call) = (0, 0, 0);
            drill.phase = Phase::Failed(text);
        }
    }
}

pub(crate) fn on_session_event(update: &mut Update<'_>, event: &SessionEvent) {
    let drill = Rc::clone(&update.state.activities.drill);
    let is_open = drill.phase == Phase::Open;
    match event {
        SessionEvent::DrillReply(call, reply) if *call == drill.request_call => {
            handle_reply(update, reply.clone())
        }
        SessionEvent::Ready if drill.resume_target.is_some() => {
            let id = drill.drill.as_ref().map(|drill| drill.id.clone());
            request(update, id, update.state.session.params.options.seed);
        }
        _ if update.state.session.seeking.is_some() || drill.resume_target.is_some() => {}
        _ if !drill.has_session => {}
        SessionEvent::SeekFinished => sync_after_seek(update),
        SessionEvent::Ready if drill.phase == Phase::Preparing => {
            // The setup runs at full speed, without being shown.
            let Some(line) = drill.drill.as_ref().map(|it| it.setup.clone()) else { return };
            update.act(Action::Speed { value: Speed::Max });
            let call = update.next_call();
            update.drill_mut().setup_call = call;
            let input = SessionInput::HiddenExec { host: HOST.into(), line };
            update.send(ToLab::Input { call, input });
        }
        SessionEvent::CommandFinished(call, _) if *call == drill.setup_call && *call != 0 => {
            update.act(Action::Speed { value: Speed::default() });
            let Drill { id, step, .. } = drill.drill.as_deref().cloned().unwrap_or_default();
            let call = update.next_call();
            let drill = update.drill_mut();
            (drill.setup_call, drill.evaluation_call) = (0, call);
            update.send(ToLab::NamedStep { call, id, step: Box::new(step) });
        }
        SessionEvent::CommandFinished(..) | SessionEvent::ActionFinished(_) if is_open => {
            let may_fail = drill.drill.as_ref().is_some_and(|it| it.topic == TROUBLESHOOTING);
            // Higher statuses come from signals, such as the Ctrl-C that ends a watch.
            if matches!(event, SessionEvent::CommandFinished(_, 1..=123 | 126..=128)) && !may_fail {
                save_help(update, |drill| drill.has_mistake = true);
            }
            update.drill_mut().tries += 1;
            request_evaluation(update);
        }
        SessionEvent::Frame(now_us)
            if is_open
                && drill.evaluation_call == 0
                && *now_us >= drill.evaluated_us + EVALUATION_INTERVAL_US =>
        {
            request_evaluation(update)
        }
        SessionEvent::Evaluation(call, evaluation) if *call == drill.evaluation_call => {
            match evaluation {
                Ok(evaluation) => apply_evaluation(update, evaluation),
                Err(text) => update.drill_mut().phase = Phase::Failed(text.clone()),
            }
        }
        _ => {}
    }
}

fn send_query(update: &mut Update<'_>, build: impl FnOnce(DrillPreferences) -> DrillQuery) {
    let call = update.next_call();
    let profile = update.state.session.params.options.profile.clone();
    let drill = update.drill_mut();
    drill.request_call = call;
    let wish = DrillPreferences { api: drill.api, profile, results: drill.results.for_choice() };
    update.send(ToLab::Drill { call, query: build(wish) });
}

fn list_repeats(update: &mut Update<'_>) {
    send_query(update, |wish| DrillQuery::Repeat { wish });
}

fn request(update: &mut Update<'_>, id: Option<String>, seed: u64) {
    let DrillState { topic, profile, .. } = update.drill().clone();
    let lessons = update.learning().progress.started_lessons();
    send_query(update, |wish| {
        let wish = DrillPreferences { profile: profile.unwrap_or(wish.profile), ..wish };
        match (id, topic) {
            (Some(id), _) => DrillQuery::Named { id, seed, profile: wish.profile },
            (None, Some(topic)) => DrillQuery::NextOfTopic { wish, seed, topic: topic.name },
            (None, None) => DrillQuery::NextAfterLessons { wish, seed, lessons },
        }
    });
}

fn handle_reply(update: &mut Update<'_>, reply: Result<Box<DrillReply>, String>) {
    let state = update.drill_mut();
    state.request_call = 0;
    if let Some(target) = state.resume_target.take() {
        // The cluster still opens if this build no longer has the drill.
        match reply.ok().and_then(|reply| reply.drill) {
            Some(drill) => *state = state.with_new_drill(drill),
            None => {
                state.drill = None;
                state.phase = Phase::Failed(fill("This drill no longer exists.", &[]));
            }
        }
        return update.push(Effect::Seek(target));
    }
    let DrillReply { drill, repeat, total } = match reply {
        Ok(reply) => *reply,
        Err(text) => return state.phase = Phase::Failed(text),
    };
    // The reply for a named drill has no list of drills to repeat.
    if total > 0 {
        state.to_repeat = repeat;
    }
    match drill {
        Some(drill) => update.push(Effect::StartDrill(Box::new(drill))),
        None if state.phase == Phase::Preparing => {
            state.phase = Phase::Failed(fill("This etcd release has no drills for that API.", &[]));
        }
        None => {}
    }
}

fn reset(update: &mut Update<'_>) {
    let Some(drill) = update.drill().drill.as_deref().cloned() else { return };
    let branches = &update.state.session.branches;
    let begins = |input: &RecordedInput| matches!(input.what, SessionInput::StepBegins { .. });
    let index = branches.log().inputs.iter().position(begins);
    let start = index.and_then(|index| branches.log().moment_before(index as u32));
    let Some(start) = start.filter(|_| update.state.session.fatal.is_none()) else {
        return update.push(Effect::StartDrill(Box::new(drill)));
    };
    update.push(Effect::Fork(branches.current, Moment { inputs: start.inputs + 1, ..start }));
    update.push(Effect::FocusConsole);
    let state = update.drill_mut();
    *state = state.with_new_drill(drill);
}

/// Checks the goals at the moment that a seek has reached.
fn sync_after_seek(update: &mut Update<'_>) {
    if update.drill().drill.is_none() {
        return;
    }
    match update.state.session.branches.current_step().map(|(_, is_passed)| is_passed) {
        Some(is_passed) => {
            restore_help(update);
            let drill = update.drill_mut();
            drill.phase = if is_passed { Phase::Passed } else { Phase::Open };
            drill.is_recorded |= is_passed;
            request_evaluation(update);
        }
        // A recording that ends during the set-up starts again.
        None if update.drill().phase == Phase::Preparing => reset(update),
        None => {}
    }
}

fn request_evaluation(update: &mut Update<'_>) {
    // The user may have rewound into the set-up.
    if update.state.session.branches.current_step().is_some() {
        let call = update.next_call();
        update.drill_mut().evaluation_call = call;
        update.send(ToLab::EvaluateStep { call });
    }
}

fn apply_evaluation(update: &mut Update<'_>, evaluation: &StepEvaluation) {
    if update.drill().phase == Phase::Preparing {
        restore_help(update);
        update.drill_mut().phase = Phase::Open;
    }
    let now_us = update.state.session.frame.time_us;
    let drill = update.drill_mut();
    (drill.evaluation_call, drill.evaluated_us) = (0, now_us);
    drill.goals.clone_from(&evaluation.goals);
    if drill.phase == Phase::Open && evaluation.passes() {
        drill.phase = Phase::Passed;
        let outcome = match (drill.shows_hint, drill.has_mistake) {
            (true, _) => Outcome::Hinted,
            (false, true) => Outcome::Mistaken,
            (false, false) => Outcome::Clean,
        };
        update.record_step_passed();
        record_outcome(update, outcome);
        update.state.reduce(TerminalEvent::Announce(fill("Drill passed.", &[])));
    }
}

/// Records the outcome of the first attempt. A retry does not replace it.
fn record_outcome(update: &mut Update<'_>, outcome: Outcome) {
    let Some(drill) = update.drill().drill.clone().filter(|_| !update.drill().is_recorded) else {
        return;
    };
    // Another tab may have stored results meanwhile.
    let mut results = Results::load(&update.env.stores);
    results.add(update.env.today, &drill.id, outcome);
    update.store(RESULTS_KEY, &results.to_text());
    save_help(update, |drill| (drill.results, drill.is_recorded) = (results, true));
    list_repeats(update);
}

fn help_name(state: &DrillState) -> String {
    state.drill.as_ref().map(|it| format!("{} {}\n", it.id, it.seed)).unwrap_or_default()
}

fn help_flags(drill: &mut DrillState) -> [&mut bool; 4] {
    [
        &mut drill.shows_hint,
        &mut drill.shows_solution,
        &mut drill.has_mistake,
        &mut drill.is_recorded,
    ]
}

/// Makes a change that neither a reload nor Reset takes back.
fn save_help(update: &mut Update<'_>, change: impl FnOnce(&mut DrillState)) {
    let drill = update.drill_mut();
    change(drill);
    let flags = help_flags(drill).map(|flag| if *flag { '1' } else { '0' });
    let text = help_name(drill) + &String::from_iter(flags);
    update.env.stores.write_own(HELP_KEY, &text);
}

fn restore_help(update: &mut Update<'_>) {
    let stored = update.env.stores.read_own(HELP_KEY).unwrap_or_default();
    let drill = update.drill_mut();
    let flags = stored.strip_prefix(&help_name(drill)).unwrap_or_default();
    for (flag, stored) in help_flags(drill).into_iter().zip(flags.chars()) {
        *flag |= stored == '1';
    }
}

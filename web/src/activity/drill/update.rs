//! The rules of a running drill. Its goals are checked after every command and once per second of
//! virtual time. Pure.

use super::results::{Outcome, RESULTS_KEY, Results};
use super::set::{DrillSet, SET_KEY};
use super::{DrillState, Phase};
use crate::activity::event::{EVALUATION_INTERVAL_US, SessionEvent};
use crate::activity::guide::attempt::{is_preparation, was_offered};
use crate::activity::update::{Effect, Input, Update};
use crate::activity::workbench::terminal::TerminalEvent;
use crate::browser::language::fill;
use crate::session::HOST;
use crate::widgets::ByIdentity;
use drills::{Pattern, View, handle_request};
use frame::session::{Moment, RecordedInput, SessionInput};
use frame::{Action, Drill, DrillPreferences, DrillQuery, Speed, StepEvaluation, ToLab};
use std::rc::Rc;

/// In the tab's storage: the drill that had help or a mistake last, and which.
const HELP_KEY: &str = "etcd-lab.drill-help";
/// The topic whose drills are about commands that fail.
const TROUBLESHOOTING: &str = "troubleshooting";
/// An Enter this soon after a pass belongs to the command, such as the empty lines that end `txn`.
const PASS_SHOWN_MS_MIN: u64 = 500;

#[derive(Clone, Debug)]
pub(crate) enum DrillEvent {
    /// Shows the nudge, or else the hint.
    Hint,
    /// The drill then counts as failed, and can still be done.
    Solution,
    Skip,
    /// Restarts the drill with the same values.
    Reset,
    /// The learner has opened a view or an explanation.
    Look,
    /// Goes on to the next drill, or ends the set.
    Next,
    /// Enter on an empty prompt after a pass.
    EmptyLine,
    BeginSet(DrillSet),
    /// Reads the tab's set after a reload. The URL's drill, if any, continues it or begins another.
    RestoreSet(Option<(String, u64)>),
    /// Downloads the patterns, unless they are there.
    LoadPatterns,
    PatternsLoaded(Result<ByIdentity<Vec<Pattern>>, String>),
    /// Requests the drill with this id, or else one that suits the learner, with this seed.
    Request(Option<String>, u64),
    /// An exam's tasks were missed, which makes their drills due.
    Missed(Vec<String>),
    /// Its set-up has stalled.
    Fail(String),
}

pub(crate) type DrillUpdate<'u> = Update<'u, Rc<DrillState>>;

impl DrillUpdate<'_> {
    fn drill(&self) -> &DrillState {
        self.own
    }

    pub(crate) fn drill_mut(&mut self) -> &mut DrillState {
        Rc::make_mut(self.own)
    }
}

pub(crate) fn update(update: &mut DrillUpdate<'_>, event: DrillEvent) {
    match event {
        DrillEvent::Hint => save_help(update, |drill| {
            let has_nudge = drill.pattern.as_ref().is_some_and(|it| !it.nudge.is_empty());
            drill.shows_hint |= drill.shows_nudge || !has_nudge;
            drill.shows_nudge = has_nudge;
        }),
        DrillEvent::Solution => {
            save_help(update, |drill| drill.shows_solution = true);
            record_outcome(update, Outcome::Failed);
        }
        DrillEvent::Skip => {
            record_outcome(update, Outcome::Failed);
            go_on(update);
        }
        DrillEvent::Reset => reset(update),
        DrillEvent::Look => count_look(update),
        DrillEvent::Next => go_on(update),
        DrillEvent::EmptyLine => {
            let drill = update.drill();
            if drill.phase == Phase::Passed
                && update.env.now_ms >= drill.passed_ms + PASS_SHOWN_MS_MIN
            {
                go_on(update);
            }
        }
        DrillEvent::BeginSet(mut set) => {
            set.release.clone_from(&update.drill().release);
            let Some((id, seed)) = set.upcoming(0) else { return };
            save_set(update, set);
            update.push(Effect::OpenDrill(id, seed));
        }
        DrillEvent::RestoreSet(drill) => restore_set(update, drill),
        DrillEvent::LoadPatterns if update.drill().patterns.is_some() => list_repeats(update),
        DrillEvent::LoadPatterns => update.push(Effect::LoadDrills),
        DrillEvent::PatternsLoaded(patterns) => receive_patterns(update, patterns),
        DrillEvent::Request(id, seed) => request(update, id, seed),
        DrillEvent::Missed(ids) => {
            ids.iter().for_each(|id| add_result(update, id, Outcome::Failed))
        }
        DrillEvent::Fail(text) => {
            if update.drill().setup_call != 0 {
                update.push(Effect::Input(Input::Interrupt { host: HOST.into() }));
                update.act(Action::Speed { value: Speed::default() });
            }
            let drill = update.drill_mut();
            (drill.waiting_request, drill.setup_call, drill.evaluation_call) = (None, 0, 0);
            drill.phase = Phase::Failed(text);
        }
    }
}

pub(crate) fn on_session_event(update: &mut DrillUpdate<'_>, event: &SessionEvent) {
    let drill = Rc::clone(update.own);
    let is_open = drill.phase == Phase::Open;
    match event {
        SessionEvent::Ready if drill.resume_target.is_some() => {
            let id = drill.drill.as_ref().map(|drill| drill.id.clone());
            request(update, id, update.state.session.params.options.seed);
        }
        _ if update.state.session.seeking.is_some() || drill.resume_target.is_some() => {}
        _ if !drill.has_session => {}
        SessionEvent::SeekFinished => sync_after_seek(update),
        SessionEvent::Ready if drill.phase == Phase::Preparing => {
            // The setup runs at full speed, without being shown.
            let profile = &update.state.session.params.options.profile;
            let Some(line) = drill.drill.as_ref().map(|it| it.setup_in(profile).into()) else {
                return;
            };
            update.act(Action::Speed { value: Speed::Max });
            let call = update.next_call();
            update.drill_mut().setup_call = call;
            let input = SessionInput::setup(HOST.into(), line);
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
        SessionEvent::Tip if is_open => {
            let solution = drill.drill.as_ref().and_then(|it| it.solution.lines().next_back());
            count_tip(update, solution.unwrap_or_default());
        }
        SessionEvent::CommandFinished(call, _)
            if is_open
                && update
                    .state
                    .terminal
                    .console
                    .block(*call)
                    .is_some_and(|it| is_preparation(&it.line)) =>
        {
            request_evaluation(update)
        }
        SessionEvent::CommandFinished(call, status) if is_open => {
            let may_fail = drill.drill.as_ref().is_some_and(|it| it.topic == TROUBLESHOOTING);
            // Higher statuses come from signals, such as the Ctrl-C that ends a watch.
            let has_failed = matches!(status, 1..=123 | 126..=128) && !may_fail;
            let block = update.state.terminal.console.block(*call);
            let is_answer = block.is_some_and(|it| it.line.starts_with("lab answer "));

            confirm_mistake(update);
            let drill = update.drill_mut();
            (drill.is_mistake_pending, drill.tries) = (has_failed || is_answer, drill.tries + 1);
            request_evaluation(update);
        }
        SessionEvent::ActionFinished(call) if is_open => {
            let is_by_user = update.state.terminal.console.block(*call).is_some();
            update.drill_mut().tries += u32::from(is_by_user);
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

/// Opening a view can answer a look-up, unless the pattern shows one anyway.
pub(crate) fn count_look(update: &mut DrillUpdate<'_>) {
    let drill = update.drill();
    if !drill.open || drill.pattern.as_ref().is_none_or(|it| it.view != View::None) {
        return;
    }
    if drill.phase == Phase::Passed {
        // The answer is no secret any more, so the view is no help.
        let drill = update.drill_mut();
        (drill.is_lookup, drill.has_looked) = (drill.is_lookup && drill.has_looked, true);
    } else {
        save_help(update, |drill| drill.has_looked = true);
    }
}

fn save_set(update: &mut DrillUpdate<'_>, set: DrillSet) {
    update.env.stores.write_own(SET_KEY, &set.to_text());
    update.drill_mut().set = Some(set);
}

fn restore_set(update: &mut DrillUpdate<'_>, drill: Option<(String, u64)>) {
    let stored = update.env.stores.read_own(SET_KEY).and_then(|text| DrillSet::parse(&text));
    let set = stored.filter(|set| set.upcoming(0) == drill).or_else(|| {
        let (id, seed) = drill?;
        let mut set = DrillSet::new(vec![id], seed, false);
        set.release.clone_from(&update.state.session.params.options.profile);
        Some(set)
    });
    if let Some(set) = set {
        update.drill_mut().release.clone_from(&set.release);
        save_set(update, set);
    }
}

fn go_on(update: &mut DrillUpdate<'_>) {
    let Some(mut set) = update.drill().set.clone() else {
        return update.push(Effect::StartNextDrill);
    };
    set.at += 1;
    update.push(match set.upcoming(0) {
        Some((id, seed)) => Effect::OpenDrill(id, seed),
        None => Effect::FinishSet,
    });
    save_set(update, set);
}

fn receive_patterns(
    update: &mut DrillUpdate<'_>,
    patterns: Result<ByIdentity<Vec<Pattern>>, String>,
) {
    let waiting = update.drill_mut().waiting_request.take();
    match patterns {
        Ok(patterns) => {
            update.drill_mut().patterns = Some(patterns);
            list_repeats(update);
            waiting.into_iter().for_each(|(id, seed)| request(update, id, seed));
        }
        Err(text) if update.drill().open || update.state.page.library.is_open() => {
            start(update, Err(fill("The drills could not be loaded: {0}", &[&text])));
        }
        Err(_) => {}
    }
}

/// Every drill has a release in which it works, so none is excluded.
fn preferences(drill: &DrillState) -> DrillPreferences {
    DrillPreferences { results: drill.results.for_choice(), ..DrillPreferences::default() }
}

fn list_repeats(update: &mut DrillUpdate<'_>) {
    let drill = update.drill_mut();
    let Some(patterns) = &drill.patterns else { return };
    let reply = handle_request(patterns, &DrillQuery::Repeat { wish: preferences(drill) });
    drill.to_repeat = reply.unwrap_or_default().repeat;
}

fn request(update: &mut DrillUpdate<'_>, id: Option<String>, seed: u64) {
    let profile = update.state.session.params.options.profile.clone();
    let lessons = update.env.learner.progress.started_lessons();
    let drill = update.drill_mut();
    let Some(patterns) = drill.patterns.clone() else {
        drill.waiting_request = Some((id, seed));
        return update.push(Effect::LoadDrills);
    };
    if drill.release.is_empty() {
        drill.release = profile;
    }

    let wish = preferences(drill);
    let query = match (id, drill.topic.clone()) {
        (Some(id), _) => DrillQuery::Named { profile: drill.release_for(&id).into(), id, seed },
        (None, Some(topic)) => DrillQuery::NextOfTopic { wish, seed, topic },
        (None, None) => DrillQuery::NextAfterLessons { wish, seed, lessons },
    };
    let chosen = handle_request(&patterns, &query)
        .and_then(|reply| reply.drill.ok_or_else(|| fill("This site has no such drills.", &[])));
    let is_resuming = drill.resume_target.is_some();
    start(
        update,
        chosen.map_err(
            |text| if is_resuming { fill("This drill no longer exists.", &[]) } else { text },
        ),
    );
}

fn start(update: &mut DrillUpdate<'_>, drill: Result<Drill, String>) {
    let state = update.drill_mut();
    let target = state.resume_target.take();
    match (drill, target) {
        (Ok(drill), None) => update.push(Effect::StartDrill(Box::new(drill))),
        (Ok(drill), Some(_)) => *state = state.with_drill_and_pattern(drill),
        (Err(text), None) => state.phase = Phase::Failed(text),
        // The recorded cluster still opens.
        (Err(text), Some(_)) => (state.drill, state.phase) = (None, Phase::Failed(text)),
    }
    target.into_iter().for_each(|target| update.push(Effect::Seek(target)));
}

fn reset(update: &mut DrillUpdate<'_>) {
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
    *state = state.with_drill_and_pattern(drill);
}

/// Checks the goals at the moment that a seek has reached.
fn sync_after_seek(update: &mut DrillUpdate<'_>) {
    if update.drill().drill.is_none() {
        return;
    }
    match update.state.session.branches.current_step().map(|(_, is_passed)| is_passed) {
        Some(is_passed) => {
            open_task(update);
            let tries = update.state.terminal.console.blocks.len() as u32;
            let drill = update.drill_mut();
            drill.tries = tries;
            drill.phase = if is_passed { Phase::Passed } else { Phase::Open };
            drill.is_recorded |= is_passed;
            request_evaluation(update);
        }
        // A recording that ends during the set-up starts again.
        None if update.drill().phase == Phase::Preparing => reset(update),
        None => {}
    }
}

/// The drill's cluster is ready, so that of the set's next drill can be prepared.
fn open_task(update: &mut DrillUpdate<'_>) {
    restore_help(update);
    let drill = update.drill();
    let Some(set) = drill.set.as_ref().filter(|_| drill.phase == Phase::Preparing) else { return };
    let next =
        set.upcoming(1).and_then(|(id, seed)| Some(drill.find_pattern(&id)?.instantiate(seed)));

    update.push(Effect::RestoreFocus("#console-input".into()));
    next.into_iter().for_each(|next| update.push(Effect::PrepareDrill(Box::new(next))));
}

/// A tip that offers a line which solves the drill counts as a hint.
fn count_tip(update: &mut DrillUpdate<'_>, solving_line: &str) {
    if was_offered(update.state, usize::MAX, &[], solving_line) {
        save_help(update, |drill| drill.was_tipped = true);
    }
}

fn confirm_mistake(update: &mut DrillUpdate<'_>) {
    if update.drill().is_mistake_pending {
        save_help(update, |drill| (drill.has_mistake, drill.is_mistake_pending) = (true, false));
    }
}

fn request_evaluation(update: &mut DrillUpdate<'_>) {
    // The user may have rewound into the set-up.
    if update.state.session.branches.current_step().is_some() {
        let call = update.next_call();
        update.drill_mut().evaluation_call = call;
        update.send(ToLab::EvaluateStep { call });
    }
}

fn apply_evaluation(update: &mut DrillUpdate<'_>, evaluation: &StepEvaluation) {
    if update.drill().phase == Phase::Preparing {
        open_task(update);
        update.drill_mut().phase = Phase::Open;
    }
    let last = update.state.terminal.console.blocks.last().map(|it| it.line.clone());
    if let Some(line) = last.filter(|_| update.drill().phase == Phase::Open && evaluation.passes())
    {
        count_tip(update, &line);
    }
    let now_us = update.state.session.frame.time_us;
    let now_ms = update.env.now_ms;
    let drill = update.drill_mut();
    (drill.evaluation_call, drill.evaluated_us) = (0, now_us);
    drill.goals.clone_from(&evaluation.goals);
    let task = drill.pattern.as_ref().zip(drill.drill.as_ref());
    drill.feedback = task.and_then(|(pattern, it)| pattern.feedback(it.seed, evaluation));
    if drill.phase == Phase::Open && evaluation.passes() {
        (drill.phase, drill.passed_ms, drill.is_mistake_pending) = (Phase::Passed, now_ms, false);
        let outcome = match (drill.was_helped(), drill.has_mistake) {
            (true, _) => Outcome::Hinted,
            (false, true) => Outcome::Mistaken,
            (false, false) => Outcome::Clean,
        };
        update.record_step_passed();
        record_outcome(update, outcome);
        update.state.reduce(TerminalEvent::Announce(fill("Drill passed.", &[])));
        if update.drill().is_lookup {
            // The answer field goes away, and it may have had the focus.
            update.push(Effect::RestoreFocus("#console-input".into()));
        }
    }
    confirm_mistake(update);
}

/// Records the outcome of the first attempt. A retry does not replace it.
fn record_outcome(update: &mut DrillUpdate<'_>, outcome: Outcome) {
    let Some(drill) = update.drill().drill.clone().filter(|_| !update.drill().is_recorded) else {
        return;
    };
    add_result(update, &drill.id, outcome);
    save_help(update, |drill| drill.is_recorded = true);

    if let Some(mut set) = update.drill().set.clone() {
        set.drills.get_mut(set.at).into_iter().for_each(|it| it.1 = Some(outcome));
        save_set(update, set);
    }
}

fn add_result(update: &mut DrillUpdate<'_>, id: &str, outcome: Outcome) {
    // Another tab may have stored results meanwhile.
    let mut results = Results::load(&update.env.stores);
    results.add(update.env.today, id, outcome);
    update.store(RESULTS_KEY, &results.to_text());
    update.drill_mut().results = results;
    list_repeats(update);
}

fn help_name(state: &DrillState) -> String {
    state.drill.as_ref().map(|it| format!("{} {}\n", it.id, it.seed)).unwrap_or_default()
}

fn help_flags(drill: &mut DrillState) -> [&mut bool; 7] {
    [
        &mut drill.shows_hint,
        &mut drill.shows_solution,
        &mut drill.has_mistake,
        &mut drill.is_recorded,
        &mut drill.shows_nudge,
        &mut drill.has_looked,
        &mut drill.was_tipped,
    ]
}

/// Makes a change that neither a reload nor Reset takes back.
fn save_help(update: &mut DrillUpdate<'_>, change: impl FnOnce(&mut DrillState)) {
    let drill = update.drill_mut();
    change(drill);
    let flags = help_flags(drill).map(|flag| if *flag { '1' } else { '0' });
    let text = help_name(drill) + &String::from_iter(flags);
    update.env.stores.write_own(HELP_KEY, &text);
}

fn restore_help(update: &mut DrillUpdate<'_>) {
    let stored = update.env.stores.read_own(HELP_KEY).unwrap_or_default();
    let drill = update.drill_mut();
    let flags = stored.strip_prefix(&help_name(drill)).unwrap_or_default();
    for (flag, stored) in help_flags(drill).into_iter().zip(flags.chars()) {
        *flag |= stored == '1';
    }
}

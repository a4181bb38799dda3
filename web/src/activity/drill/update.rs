//! The rules of a running drill. Pure.

use super::{DrillState, Phase};
use crate::activity::event::{ActivityEvent, SessionEvent, Signal};
use crate::activity::guide::step::Checks;
use crate::activity::learner::assignment::{
    record_assigned_step, request_help, start_assignment_clock,
};
use crate::activity::learner::drill_results::Outcome;
use crate::activity::learner::drill_set::{DrillSet, SET_KEY};
use crate::activity::learner::progress::StepOutcome;
use crate::activity::learner::{Coursework, Learner, add_drill_result};
use crate::activity::link::{DrillLink, Link};
use crate::activity::update::{Effect, Input, Start, Update};
use crate::activity::workbench::Event;
use crate::activity::workbench::library::{self, downloaded};
use crate::activity::workbench::terminal::TerminalEvent;
use crate::browser::language::fill;
use crate::session::HOST;
use crate::session::params::Params;
use crate::session::section::Section;
use crate::views::Tab;
use drills::{Pattern, View, handle_request};
use frame::ToLab;
use host_query::command_line::asks_for_help;
use host_query::{AttemptOutcome, Drill, DrillQuery, StepEvaluation};
use session_input::{Action, Moment, RecordedInput, SessionInput, Speed};
use std::rc::Rc;

/// In the tab's storage: the drill that had help or a mistake last, and which. With a drill's id and
/// seed, the same in the store, until that drill is over.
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
    /// Ends the drill and its set, and shows the grid of commands.
    Finish,
    /// Returns to the activity from which it was opened.
    Leave,
    /// The download of the patterns has ended.
    Listed,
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

impl Coursework for Rc<DrillState> {
    fn assigned_step(&self, learner: &Learner) -> Option<(usize, String)> {
        let set = self.set.as_ref()?;
        Some((learner.classroom.active.as_ref()?.set_index(set)?, (set.at + 1).to_string()))
    }

    fn may_help(&self, learner: &Learner) -> bool {
        !learner.is_unaided_set(self.set.as_ref())
    }
}

fn update(update: &mut DrillUpdate<'_>, event: DrillEvent) {
    if matches!(event, DrillEvent::Hint | DrillEvent::Solution) && !request_help(update) {
        return;
    }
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
            update.drill_mut().is_skipped = true;
            record_outcome(update, Outcome::Failed);
            go_on(update);
        }
        DrillEvent::Reset => reset(update),
        DrillEvent::Look => count_look(update),
        DrillEvent::Next => go_on(update),
        DrillEvent::Finish | DrillEvent::Leave => {
            update.env.stores.tab.remove(SET_KEY);
            let is_finished = matches!(event, DrillEvent::Finish);
            if let Some(set) = update.drill().set.as_ref().filter(|_| is_finished) {
                set.abandon(&update.env.stores);
            }
            update.push(if is_finished {
                Effect::LeaveFor(Section::Commands)
            } else {
                Effect::GoBack
            });
        }
        DrillEvent::Listed => choose(update),
    }
}

pub(crate) fn handle(update: &mut DrillUpdate<'_>, event: ActivityEvent) {
    let drill = Rc::clone(update.own);
    match event {
        ActivityEvent::Drill(event) => self::update(update, event),
        ActivityEvent::Session(event) => on_session_event(update, &event),
        ActivityEvent::Signal(Signal::Start) => {
            update.push(Effect::Load(library::PATTERNS, DrillEvent::Listed.into()))
        }
        ActivityEvent::Signal(Signal::Started { setup_call }) => {
            update.drill_mut().setup_call = setup_call;
            show_pattern_view(update);
        }
        ActivityEvent::Signal(Signal::Resumed) => {
            update.drill_mut().checks.pending_call = None;
            if drill.link.is_in_set {
                show_pattern_view(update);
            }
        }
        ActivityEvent::Signal(Signal::EmptyLine)
            if update.env.now_ms >= drill.passed_ms + PASS_SHOWN_MS_MIN =>
        {
            go_on(update)
        }
        ActivityEvent::Signal(Signal::ViewOpened) => count_look(update),
        ActivityEvent::Signal(Signal::TipRevealed) => save_help(update, |it| it.was_tipped = true),
        ActivityEvent::Signal(Signal::Stalled(text)) => {
            if drill.setup_call.is_some() {
                update.push(Effect::Input(Input::Interrupt { host: HOST.into() }));
                update.act(Action::Speed { value: Speed::default() });
            }
            let drill = update.drill_mut();
            (drill.setup_call, drill.checks, drill.phase) =
                (None, Checks::default(), Phase::Failed(text));
        }
        _ => {}
    }
}

fn on_session_event(update: &mut DrillUpdate<'_>, event: &SessionEvent) {
    let drill = Rc::clone(update.own);
    let Some(task) = drill.drill.as_ref().filter(|_| update.state.session.seeking.is_none()) else {
        return;
    };
    let is_open = drill.phase == Phase::Open;
    match event {
        SessionEvent::SeekFinished => sync_after_seek(update),
        SessionEvent::Ready if drill.phase == Phase::Preparing && drill.setup_call.is_none() => {
            // The setup runs at full speed, without being shown.
            let line = task.setup_in(&update.state.session.params.options.profile).into();

            let call = update.next_call();
            update.drill_mut().setup_call = Some(call);
            update.send(ToLab::Input { call, input: SessionInput::setup(HOST.into(), line) });
        }
        SessionEvent::CommandFinished(call, _) if Some(*call) == drill.setup_call => {
            update.act(Action::Speed { value: Speed::default() });
            update.drill_mut().setup_call = None;
            update.begin_checks(task.id.clone(), task.step.clone());
        }
        SessionEvent::CommandFinished(call, _)
            if is_open
                && update
                    .state
                    .terminal
                    .console
                    .block(*call)
                    .is_some_and(|it| asks_for_help(&it.line)) =>
        {
            update.check_goals()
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
            update.check_goals();
        }
        SessionEvent::ActionFinished(call) if is_open => {
            let is_by_user = update.state.terminal.console.block(*call).is_some();
            update.drill_mut().tries += u32::from(is_by_user);
            update.check_goals();
        }
        SessionEvent::Frame(_) if is_open && drill.checks.is_due(&update.state.session.frame) => {
            update.check_goals()
        }
        SessionEvent::Evaluation(call, evaluation) if Some(*call) == drill.checks.pending_call => {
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
    if drill.pattern.as_ref().is_none_or(|it| it.view != View::None) {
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

/// Opens the tab of the drill's pattern, and closes any other, which could show the answer.
fn show_pattern_view(update: &mut DrillUpdate<'_>) {
    let Some(pattern) = &update.drill().pattern else { return };
    update.state.reduce(Event::Tab(match pattern.view {
        View::Keys => Some(Tab::Keys),
        View::Members => Some(Tab::Members),
        _ => None,
    }));
}

fn go_on(update: &mut DrillUpdate<'_>) {
    let Some(mut set) = update.drill().set.clone() else {
        let link = DrillLink { id: None, seed: update.env.seed, ..update.drill().link.clone() };
        return update.open(Link::Drill(link));
    };
    set.at += 1;
    set.store(&update.env.stores);
    match set.link() {
        Some(link) => update.open(link),
        None if set.is_review => {
            update.env.stores.tab.remove(SET_KEY);
            update.push(Effect::LeaveFor(Section::Lessons));
        }
        None => {
            update.learner_mut().finished_set = Some(set);
            update.push(Effect::LeaveFor(Section::Commands));
        }
    }
}

/// The stored set if it is at this drill, or else a new one of only this drill.
fn find_set(update: &DrillUpdate<'_>, release: &str) -> Option<DrillSet> {
    let link = &update.drill().link;
    let id = link.id.clone().filter(|_| link.is_in_set)?;
    DrillSet::find(&update.env.stores, &id, link.seed).or_else(|| {
        let mut set = DrillSet::new("", vec![id], link.seed);
        set.release = release.into();
        set.store(&update.env.stores);
        Some(set)
    })
}

/// The release in which a drill runs.
fn release_for<'r>(id: &str, patterns: &'r [Pattern], wanted: &'r str) -> &'r str {
    patterns.iter().find(|it| it.id == id).map_or(wanted, |it| it.choose_release(wanted))
}

/// Finds the drill that the link names, or else one that suits the learner, and starts it.
fn choose(update: &mut DrillUpdate<'_>) {
    let page = update.state.page.clone();
    let is_recorded = update.state.session.is_opening;
    let recorded_release = update.state.session.params.options.profile.clone();
    let set = find_set(update, &page.drill_release);
    let release = set.as_ref().map_or(page.drill_release, |it| it.release.clone());

    let patterns = downloaded(&page.library.patterns);
    let patterns = patterns.map_err(|text| fill("The drills could not be loaded: {0}", &[&text]));
    let chosen = patterns.and_then(|patterns| {
        let DrillLink { id, seed, topic, .. } = update.drill().link.clone();
        let wish = page.learner.drills.preferences();
        let query = match (id, topic) {
            (Some(id), _) => {
                let wanted = if is_recorded { &recorded_release } else { &release };
                DrillQuery::Named { profile: release_for(&id, patterns, wanted).into(), id, seed }
            }
            (None, Some(topic)) => DrillQuery::NextOfTopic { wish, seed, topic },
            (None, None) => DrillQuery::NextAfterLessons {
                wish,
                seed,
                lessons: page.learner.progress.started_lessons(),
            },
        };
        match handle_request(patterns, &query).map(|reply| reply.drill) {
            Ok(Some(drill)) => Ok(drill),
            _ if is_recorded => Err(fill("This drill no longer exists.", &[])),
            Ok(None) => Err(fill("This site has no such drills.", &[])),
            Err(text) => Err(text),
        }
    });

    let state = update.drill_mut();
    (state.set, state.release) = (set, release);
    match chosen {
        Ok(drill) => *state = state.beginning(drill, page.library.patterns()),
        Err(text) => state.phase = Phase::Failed(text),
    }
    // Without its drill, the recorded cluster still opens, and otherwise an empty one.
    update.push(match (is_recorded, update.drill().drill.as_deref()) {
        (true, _) => Effect::Replay(None),
        (false, Some(drill)) => {
            let is_its =
                |it: &Params| it.drill.as_ref() == Some(&drill.id) && it.options.seed == drill.seed;
            let stored = update.stored_sessions(is_its).next();
            stored.map_or_else(
                || Effect::Start(cluster_for(update, drill)),
                |(summary, _)| Effect::Continue(summary.key),
            )
        }
        (false, None) => Effect::Start(Start::default()),
    });
    update.push(Effect::FocusConsole);
}

fn cluster_for(update: &DrillUpdate<'_>, drill: &Drill) -> Start {
    let release =
        release_for(&drill.id, update.state.page.library.patterns(), &update.drill().release);
    Start {
        options: drill.session_options(release),
        opening: None,
        setup: drill.setup_in(release).into(),
    }
}

fn reset(update: &mut DrillUpdate<'_>) {
    let Some(drill) = update.drill().drill.as_deref().cloned() else { return };
    let branches = &update.state.session.branches;
    let begins = |input: &RecordedInput| matches!(input.what, SessionInput::StepBegins { .. });
    let index = branches.log().inputs.iter().position(begins);
    let start = index.and_then(|index| branches.log().moment_before(index as u32));
    update.push(match start.filter(|_| update.state.session.fatal.is_none()) {
        Some(start) => Effect::Fork(branches.current, Moment { inputs: start.inputs + 1, ..start }),
        None => Effect::Start(cluster_for(update, &drill)),
    });
    update.push(Effect::FocusConsole);
    *update.own = Rc::new(update.drill().beginning(drill, update.state.page.library.patterns()));
}

/// Checks the goals at the moment that a seek has reached.
fn sync_after_seek(update: &mut DrillUpdate<'_>) {
    match update.state.session.branches.current_step().map(|(_, is_passed)| is_passed) {
        Some(is_passed) => {
            open_task(update);
            let tries = update.state.terminal.console.blocks.len() as u32;
            let drill = update.drill_mut();
            drill.tries = tries;
            drill.phase = if is_passed { Phase::Passed } else { Phase::Open };
            drill.is_recorded |= is_passed;
            update.check_goals();
        }
        // A recording that ends during the set-up starts again.
        None if update.drill().phase == Phase::Preparing => reset(update),
        None => {}
    }
}

/// The drill's cluster is ready, so that of the set's next drill can be prepared.
fn open_task(update: &mut DrillUpdate<'_>) {
    restore_help(update);
    start_assignment_clock(update);
    let drill = update.drill();
    let Some(set) = drill.set.as_ref().filter(|_| drill.phase == Phase::Preparing) else { return };
    let mut patterns = update.state.page.library.patterns().iter();
    let next = set
        .upcoming(1)
        .and_then(|(id, seed)| Some(patterns.find(|it| it.id == id)?.instantiate(seed)));

    update.push(Effect::RestoreFocus("#console-input".into()));
    if let Some(next) = next {
        update.push(Effect::Prepare(cluster_for(update, &next)));
    }
}

fn confirm_mistake(update: &mut DrillUpdate<'_>) {
    if update.drill().is_mistake_pending {
        save_help(update, |drill| (drill.has_mistake, drill.is_mistake_pending) = (true, false));
    }
}

fn apply_evaluation(update: &mut DrillUpdate<'_>, evaluation: &StepEvaluation) {
    if update.drill().phase == Phase::Preparing {
        open_task(update);
        update.drill_mut().phase = Phase::Open;
    }
    let checks = Checks::answered(&update.state.session.frame);
    let now_ms = update.env.now_ms;
    let drill = update.drill_mut();
    drill.checks = checks;
    drill.goals.clone_from(&evaluation.goals);
    // A command that hangs is an attempt before it ends.
    if matches!(evaluation.attempt, AttemptOutcome::Hanging(_)) {
        drill.tries = drill.tries.max(1);
    }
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
    let first = update.drill().drill.clone().filter(|_| !update.drill().is_recorded);
    save_help(update, |drill| drill.is_recorded = true);
    let Some(drill) = first else { return };
    add_drill_result(update, &drill.id, outcome);
    record_assigned_step(
        update,
        match outcome {
            Outcome::Clean | Outcome::Mistaken => StepOutcome::Unaided,
            Outcome::Hinted => StepOutcome::Helped,
            Outcome::Failed => StepOutcome::Skipped,
        },
    );

    if let Some(mut set) = update.drill().set.clone() {
        set.drills.get_mut(set.at).into_iter().for_each(|it| it.1 = Some(outcome));
        set.store(&update.env.stores);
        update.drill_mut().set = Some(set);
    }
}

fn help_name(state: &DrillState) -> String {
    state.drill.as_ref().map(|it| format!("{} {}\n", it.id, it.seed)).unwrap_or_default()
}

fn help_key(state: &DrillState) -> String {
    format!("{HELP_KEY}.{}", help_name(state).trim_end())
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
    update.env.stores.tab.write(HELP_KEY, &text);
    if update.drill().is_over() {
        update.env.stores.remove(&help_key(update.drill()));
    } else {
        update.env.stores.write(&help_key(update.drill()), &text);
    }
}

fn restore_help(update: &mut DrillUpdate<'_>) {
    let stores = &update.env.stores;
    let stored = stores
        .read(&help_key(update.drill()))
        .or_else(|| stores.tab.read(HELP_KEY))
        .unwrap_or_default();
    let drill = update.drill_mut();
    let flags = stored.strip_prefix(&help_name(drill)).unwrap_or_default();
    for (flag, stored) in help_flags(drill).into_iter().zip(flags.chars()) {
        *flag |= stored == '1';
    }
}

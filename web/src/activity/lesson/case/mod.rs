//! A case of **Break my cluster**: an incident that a trial decides, and the learner's search. Pure.
//!
//! The catalogue's decoder and the views are in `inside.wasm`.

pub(crate) mod choice;
pub(crate) mod view;

use super::update::{LessonEvent, LessonUpdate};
use super::{LessonState, Phase, incident, open, play};
use crate::activity::event::SessionEvent;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::library::{self, Library, Resource, downloaded};
use crate::browser::language::{current_code, current_language, fill};
use crate::widgets::ByIdentity;
use crate::widgets::on_demand::split_point;
use frame::CommandEnd;
use lesson_data::Lesson;
use practice::Reference;
use practice::faults::{Case, Condition, Patience, Request, may_change};
use primitives::Micros;
use session_input::SessionInput;
use std::rc::Rc;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Search {
    pub(crate) case: ByIdentity<Case>,
    /// The learner's, oldest first. A cleared terminal would forget them.
    pub(crate) commands: Vec<Command>,
    /// A trial is under way, and whether the learner has asked for it.
    pub(crate) trial: Option<bool>,
    /// The cluster has changed since that trial began.
    is_outdated: bool,
    /// The first condition that the latest trial has found unmet, if that is worth saying.
    pub(crate) unmet: Option<Condition>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Command {
    pub(crate) ended_us: Micros,
    pub(crate) line: String,
    pub(crate) has_failed: bool,
    /// The parts of its output that are evidence.
    pub(crate) evidence: String,
}

#[derive(Clone, Debug)]
pub(crate) enum CaseEvent {
    Drawn(Result<Rc<(Case, Lesson)>, String>),
    /// **Check my repair**.
    Check,
    /// With the trial's encoded report.
    Tried(Vec<u8>),
}

#[derive(Clone, Copy)]
pub(crate) struct Code {
    pub(crate) faults: Resource,
    /// Takes the lesson's id.
    pub(crate) draw: fn(&Library, &str) -> CaseEvent,
    pub(crate) render: view::Render,
}

split_point! {
    fn load_cases() -> Code { Code { faults: library::FAULTS, draw, render: view::render } }
}

pub(crate) async fn load_code() -> Code {
    load_cases().await
}

/// The request and the seed, if a lesson's id names a case.
pub(crate) fn parse_id(id: &str) -> Option<(Request, u64)> {
    match Reference::parse(id)? {
        Reference::Incident { id, seed } => Some((Request::parse(&id)?, seed)),
        Reference::Exam { .. } => None,
    }
}

fn draw(library: &Library, id: &str) -> CaseEvent {
    let faults = downloaded(&library.faults).map_err(|it| open::load_error(true, &it));
    CaseEvent::Drawn(faults.and_then(|faults| {
        let case = parse_id(id).and_then(|(request, seed)| faults.draw(request, seed));
        let case = case.ok_or_else(|| fill("The catalogue has no such fault.", &[]))?;
        let lesson = case.to_lesson(id.into(), &current_code(), current_language());
        Ok(Rc::new((case, lesson)))
    }))
}

pub(super) fn update(update: &mut LessonUpdate<'_>, event: CaseEvent) {
    match event {
        CaseEvent::Drawn(Err(text)) => open::abandon(update, text),
        CaseEvent::Drawn(Ok(drawn)) => {
            let (case, lesson) = Rc::unwrap_or_clone(drawn);
            let case = ByIdentity(Rc::new(case));
            let new =
                Search { case, commands: Vec::new(), trial: None, is_outdated: false, unmet: None };
            update.learning_mut().search.get_or_insert(new);
            open::on_loaded(update, (lesson, Vec::new()));
        }
        CaseEvent::Check => try_repair(update, true),
        CaseEvent::Tried(report) => on_tried(update, &report),
    }
}

impl LessonState {
    fn is_searching(&self) -> bool {
        self.demo_run.is_none() && self.run.phase == Phase::Open && !incident::is_over(&self.run)
    }
}

pub(super) fn on_session_event(update: &mut LessonUpdate<'_>, event: &SessionEvent) {
    let learning = update.learning();
    let Some(search) = learning.search.as_ref().filter(|_| learning.demo_run.is_none()) else {
        return;
    };
    let known = search.commands.len();
    let session = &update.state.session;
    match event {
        SessionEvent::CommandFinished(..)
            if learning.is_searching() && session.seeking.is_none() =>
        {
            let mut new = note_commands(update).iter().skip(known);
            if new.any(|it| may_change(&it.line)) {
                try_repair(update, false);
            }
        }
        SessionEvent::Ready | SessionEvent::SeekFinished => {
            let now_us = session.moment().time_us;
            let commands = update.learning_mut().search.iter_mut().map(|it| &mut it.commands);
            commands.for_each(|it| it.retain(|command| command.ended_us <= now_us));
            note_commands(update);
            // Its report would be about another moment.
            abandon_trial(update);
        }
        _ => {}
    }
}

pub(super) fn abandon_trial(update: &mut LessonUpdate<'_>) {
    if let Some(search) = &mut update.learning_mut().search {
        (search.trial, search.is_outdated, search.unmet) = (None, false, None);
    }
}

/// Adds the terminals' new commands, up to the end of the search.
fn note_commands<'u>(update: &'u mut LessonUpdate<'_>) -> &'u [Command] {
    let inputs = update.state.session.branches.applied_inputs().iter();
    let mut bounds = inputs
        .filter(|it| matches!(it.what, SessionInput::StepBegins { .. } | SessionInput::StepPassed));
    let [began_us, ended_us] = [(); 2].map(|()| bounds.next().map_or(Micros::MAX, |it| it.time_us));
    let Some(search) = &mut Rc::make_mut(update.own).search else { return &[] };

    let latest_us = search.commands.last().map_or(began_us, |it| it.ended_us);
    let is_new = |end: &&CommandEnd| latest_us < end.time_us && end.time_us <= ended_us;
    let evidence = search.case.kinds.iter().flat_map(|it| &it.evidence);
    for block in update.state.all_consoles().flat_map(|it| &it.blocks) {
        let Some(end) = block.after.as_ref().filter(is_new) else { continue };
        let output = String::from_iter(block.output.pieces.iter().map(|it| it.text.as_str()));
        let found = Vec::from_iter(evidence.clone().filter(|it| output.contains(*it)).cloned());
        let command = Command {
            ended_us: end.time_us,
            line: [std::slice::from_ref(&block.line), &block.continuation_lines]
                .concat()
                .join("\n"),
            has_failed: block.exit_code != Some(0),
            evidence: found.join("\n"),
        };
        let at = search.commands.partition_point(|it| it.ended_us <= end.time_us);
        search.commands.insert(at, command);
    }
    &search.commands
}

fn try_repair(update: &mut LessonUpdate<'_>, is_asked: bool) {
    let is_searching = update.learning().is_searching();
    let Some(search) = update.learning_mut().search.as_mut().filter(|_| is_searching) else {
        return;
    };
    if let Some(was_asked) = &mut search.trial {
        (*was_asked, search.is_outdated) = (*was_asked || is_asked, true);
        return;
    }

    (search.trial, search.is_outdated, search.unmet) = (Some(is_asked), false, None);
    let has_kubelet = search.case.setup.options.kubernetes;
    let trial =
        search.case.trial(if is_asked && has_kubelet { Patience::Long } else { Patience::Short });
    update.ask(trial, |report| LessonEvent::Case(CaseEvent::Tried(report)));
}

fn on_tried(update: &mut LessonUpdate<'_>, report: &[u8]) {
    let is_searching = update.learning().is_searching();
    let Some(search) = &mut update.learning_mut().search else { return };
    let Some(is_asked) = search.trial.take().filter(|_| is_searching) else { return };
    match search.case.judge(report) {
        _ if search.is_outdated => try_repair(update, is_asked),
        Some(Ok(())) => {
            update.learning_mut().run.phase = Phase::Passed;
            play::on_step_passed(update);
            update.state.reduce(Event::Show(Pane::Lesson));
        }
        Some(Err(unmet)) => {
            search.unmet = Some(unmet).filter(|it| is_asked || *it != Condition::Symptom)
        }
        None if is_asked => {
            update.show_notice(fill("The lab could not check the cluster. Try again.", &[]))
        }
        None => {}
    }
}

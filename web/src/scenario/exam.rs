//! Runs an exam: its clock, switching between tasks, and handing in.
//!
//! Each task has its own cluster. Only the open task's cluster runs; the others are kept as
//! recorded sessions in the [`Attempt`] and are replayed when the candidate returns to them.

use crate::components::ByIdentity;
use crate::controller::Controller;
use crate::fetch::when_settled;
use crate::lesson::{FAST_FORWARD_PPM, Phase};
use crate::settings;
use crate::share::Source;
use crate::state::{Dialog, Event};
use frame::session::SessionInput;
use frame::{Action, GoalView, Lesson, Micros, Speed};
use practice::{Attempt, Exam, Reference};
use session_format::link;
use std::rc::Rc;
use std::time::Duration;
use yew::platform::spawn_local;
use yew::platform::time::sleep;

/// Grading polls the cluster this often, and at most this many times.
const GRADING_POLL: Duration = Duration::from_millis(100);
const GRADING_POLLS_MAX: usize = 150;

pub(crate) fn now_ms() -> u64 {
    js_sys::Date::now() as u64
}

fn storage_key(exam: &str) -> String {
    format!("etcd-lab.exam.{exam}")
}

/// The latest attempt that was started in this browser.
pub(crate) fn stored_attempt(exam: &Exam) -> Option<Attempt> {
    Some(Attempt::parse(&settings::read(&storage_key(&exam.id))?)?.with_tasks_of(exam))
}

impl Controller {
    /// Loads the attempt with this seed or prepares a new one, and returns the index of its open task.
    pub(super) fn select_exam_task(
        self: &Rc<Self>,
        exam: &Exam,
        seed: u64,
        task: Option<&str>,
    ) -> usize {
        let is_wanted = |attempt: &Attempt| attempt.exam == exam.id && attempt.seed == seed;
        let current = self.state().learning.practice.attempt.as_deref().cloned();
        let known = current.filter(is_wanted).or_else(|| stored_attempt(exam).filter(is_wanted));
        let known = self.assigned_attempt(exam, seed).or(known);
        let attempt = known.unwrap_or_else(|| Attempt::new(exam, seed));
        let named = attempt.tasks.iter().position(|it| Some(it.id.as_str()) == task);
        let open_task = named.unwrap_or(attempt.open_task);
        self.set_attempt(Attempt { open_task, ..attempt });
        open_task
    }

    /// Replays the task's recorded session, if it has one and is not open already.
    pub(crate) fn resume_exam_task(self: &Rc<Self>, lesson: &Lesson) -> bool {
        let is_open = self.state().learning.lesson.as_ref().is_some_and(|it| it.id == lesson.id);
        let task = self.attempt_for_lesson(&lesson.id).filter(|_| !is_open);
        let session = task.and_then(|(attempt, at)| attempt.tasks[at].session.clone());
        // A damaged recording must not lock the candidate out of the task.
        let is_readable = |text: &String| session_format::decode(text).problem.is_none();
        let Some(session) = session.filter(is_readable) else { return false };
        let lab = Rc::clone(self);
        when_settled(&self.open_session(Source::Api(session), None).promise, move |result| {
            if result.is_ok() {
                lab.act_without_echo(Action::Play);
            }
        });
        true
    }

    /// The attempt, and the index of the task with this lesson id.
    fn attempt_for_lesson(&self, lesson: &str) -> Option<(ByIdentity<Attempt>, usize)> {
        let Reference::Exam { id, seed, task } = Reference::parse(lesson)? else { return None };
        let attempt = self.state().learning.practice.attempt.clone()?;
        let at = attempt.tasks.iter().position(|it| Some(&it.id) == task.as_ref())?;
        (attempt.exam == id && attempt.seed == seed).then_some((attempt, at))
    }

    fn current_exam_task(&self) -> Option<(ByIdentity<Attempt>, usize)> {
        let lesson = self.state().learning.lesson.clone()?;
        self.attempt_for_lesson(&lesson.id)
    }

    /// Stores the result of a goal check with the session. Returns false outside an exam.
    pub(crate) fn record_exam_goals(self: &Rc<Self>, goals: &[GoalView]) -> bool {
        let Some((before, at)) = self.current_exam_task() else { return false };
        let is_late =
            before.remaining_s(now_ms()) == 0 && !self.state().learning.practice.is_grading;
        if before.ended_ms.is_some() || is_late {
            return true;
        }
        let mut attempt = (*before).clone();
        attempt.tasks[at].record(goals);
        let last_input_us = self.last_input_us();
        let now_us = self.state().frame.time_us;
        // Idle time is not recorded unless it changes a goal, because it would have to be replayed.
        let is_recent = last_input_us.is_some_and(|time_us| now_us < time_us + self.settle_us());
        let met = |attempt: &Attempt| {
            attempt.tasks[at].checks.iter().map(|it| it.is_met).collect::<Vec<_>>()
        };
        if last_input_us.is_none() {
            attempt.tasks[at].session = None;
        } else if is_recent || met(&attempt) != met(&before) {
            attempt.tasks[at].session =
                Some(format!("#{}", link::encode(&self.session_until_now())));
        }
        if attempt != *before {
            self.set_attempt(attempt);
        }
        true
    }

    /// The time of the candidate's last input to the open task.
    fn last_input_us(&self) -> Option<Micros> {
        let state = self.state();
        let applied = state.branches.log().inputs.iter().take(state.moment().inputs as usize);
        let own = applied
            .skip_while(|input| !matches!(input.what, SessionInput::StepBegins { .. }))
            .skip(1);
        own.last().map(|input| input.time_us)
    }

    /// The virtual time that the open task's cluster may need to react to a correct solution.
    fn settle_us(&self) -> Micros {
        let settle_s = self.current_exam_task().and_then(|(attempt, at)| {
            let state = self.state();
            let exam = state.learning.practice.catalogue()?.exam(&attempt.exam)?;
            Some(exam.tasks.get(at)?.scenario.settle_s)
        });
        // Goals are checked once a second, so two more seconds guarantee a check at the end.
        Micros::from(settle_s.unwrap_or(0) + 2) * 1_000_000
    }

    /// Opens an exam with new details, or the attempt that is running.
    pub(crate) fn open_exam(self: &Rc<Self>, id: String, seed: Option<u64>) {
        let seed = seed.unwrap_or_else(crate::drill::random_seed);
        self.begin_lesson(Reference::Exam { id, seed, task: None }.to_string());
    }

    pub(crate) fn start_exam(self: &Rc<Self>) {
        self.update_attempt(|attempt| attempt.started_ms = Some(now_ms()));
        crate::keyboard::focus_console(self);
    }

    /// Discards the attempt and opens the same tasks again.
    pub(crate) fn retake_exam(self: &Rc<Self>) {
        let Some((attempt, _)) = self.current_exam_task() else { return };
        self.dispatch(Event::Open(Dialog::None));
        self.leave_lesson();
        settings::write(&storage_key(&attempt.exam), "");
        self.update_learning(|learning| learning.practice.attempt = None);
        self.open_exam(attempt.exam.clone(), Some(attempt.seed));
    }

    pub(crate) fn toggle_exam_flag(self: &Rc<Self>) {
        if let Some((_, at)) = self.current_exam_task() {
            self.update_attempt(|attempt| attempt.tasks[at].is_flagged ^= true);
        }
    }

    pub(crate) fn switch_exam_task(self: &Rc<Self>, to: usize) {
        let Some((attempt, _)) = self.current_exam_task().filter(|(_, at)| *at != to) else {
            return;
        };
        let task = attempt.tasks.get(to).map(|task| task.id.clone());
        let reference = Reference::Exam { id: attempt.exam.clone(), seed: attempt.seed, task };
        self.grade_then(move |lab| lab.begin_lesson(reference.to_string()));
    }

    pub(crate) fn hand_in_exam(self: &Rc<Self>) {
        let ended_ms = now_ms();
        self.grade_then(move |lab| {
            lab.update_attempt(|attempt| attempt.ended_ms = attempt.ended_ms.or(Some(ended_ms)));
            let is_assigned = lab.has_assigned_attempt();
            lab.dispatch(Event::Open(if is_assigned {
                Dialog::Assignment
            } else {
                Dialog::ExamResult
            }));
        });
    }

    /// Lets the cluster settle first, so that a correct solution also counts if it needs time.
    fn grade_then(self: &Rc<Self>, then: impl FnOnce(&Rc<Controller>) + 'static) {
        if self.state().learning.practice.is_grading {
            return;
        }
        let is_running = self.current_exam_task().is_some_and(|(attempt, _)| attempt.is_running());
        let is_open = is_running && self.state().learning.run.phase == Phase::Open;
        let Some(last_input_us) = self.last_input_us().filter(|_| is_open) else {
            return then(self);
        };
        let (lab, session, until_us) =
            (Rc::clone(self), self.session_number(), last_input_us + self.settle_us());
        self.update_learning(|learning| learning.practice.is_grading = true);
        self.act_without_echo(Action::Speed { value: Speed::Ppm(FAST_FORWARD_PPM) });
        self.act_without_echo(Action::Play);
        spawn_local(async move {
            for _ in 0..GRADING_POLLS_MAX {
                sleep(GRADING_POLL).await;
                let is_solved =
                    lab.current_exam_task().is_none_or(|(it, at)| it.tasks[at].is_solved());
                if is_solved
                    || lab.session_number() != session
                    || lab.state().frame.time_us >= until_us
                {
                    break;
                }
            }
            lab.update_learning(|learning| learning.practice.is_grading = false);
            if lab.session_number() == session {
                lab.act_without_echo(Action::Speed { value: Speed::default() });
                then(&lab);
            }
        });
    }

    fn update_attempt(self: &Rc<Self>, change: impl FnOnce(&mut Attempt)) {
        let attempt = self.state().learning.practice.attempt.as_deref().cloned();
        if let Some(mut attempt) = attempt {
            change(&mut attempt);
            self.set_attempt(attempt);
        }
    }

    fn set_attempt(self: &Rc<Self>, attempt: Attempt) {
        // Merely looking at an exam must not replace the attempt that is stored.
        if !self.record_assigned_attempt(&attempt) && attempt.started_ms.is_some() {
            settings::write(&storage_key(&attempt.exam), &attempt.to_text());
        }
        self.update_learning(|learning| {
            learning.practice.attempt = Some(ByIdentity(Rc::new(attempt)))
        });
    }
}

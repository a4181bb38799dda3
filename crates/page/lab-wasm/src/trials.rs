//! Runs trials in the session's own instances, between a checkpoint and its restoration.
//!
//! The page sees nothing of the copy. Its messages wait, but whatever the user does ends the trial at
//! once. One that the page has asked for begins again afterwards.

use bytes::Bytes;
use frame::{FromLab, ToLab};
use host_query::Trial;
use lab::{Micros, TrialNeed, TrialRun};
use serde::{Deserialize, Serialize};

use crate::conductor::{Conductor, Phase, post};
use crate::member_instance::{BatchRef, BatchReply};
use crate::{downloads, hooks};

/// The checkpoint from which the session goes on. The cache of checkpoints does not know it.
pub(crate) const ORIGINAL: u32 = u32::MAX;

/// The part of a trial that crosses a restore.
#[derive(Serialize, Deserialize)]
pub(crate) struct ActiveTrial {
    trial: Trial,
    /// `None` for `lab why`.
    call: Option<u64>,
    stage: Stage,
}

#[derive(Serialize, Deserialize)]
enum Stage {
    Running,
    /// With the encoded report.
    Ended(Vec<u8>),
    /// The user has done something.
    Displaced,
}

/// Whether the page sends it by itself, so that nobody waits for its answer.
fn is_routine(message: &ToLab) -> bool {
    use ToLab::{Board, Checkpoints, EvaluateStep, KeyQuery, Kubernetes, Timeline, Try, WantFrame};
    matches!(message, WantFrame { .. } | EvaluateStep { .. } | Board { .. } | Try { .. })
        || matches!(message, KeyQuery { .. } | Kubernetes { .. } | Timeline { .. })
        || matches!(message, Checkpoints { .. })
}

impl Conductor {
    pub(crate) fn begin_trial(&mut self, call: Option<u64>, trial: Trial) {
        self.lab.catch_up();
        self.control.trial = Some(ActiveTrial { trial, call, stage: Stage::Running });
        self.phase = Phase::Checkpoint { id: ORIGINAL };
        hooks::take_checkpoint(ORIGINAL);
    }

    /// Goes on once the checkpoint is there. It is incomplete if a member's worker has ended.
    pub(crate) fn enter_trial(&mut self, has_checkpoint: bool) {
        if !has_checkpoint {
            self.conclude_trial(Stage::Ended(Vec::new()));
        } else if !self.members_are_local {
            self.restore_original();
        }
    }

    /// Answers the page's trial without a report, whether it is running or waiting.
    pub(crate) fn cancel_trial(&mut self, call: u64) {
        let is_it = |it: &ToLab| matches!(it, ToLab::Try { call: own, .. } if *own == call);
        if let Some(at) = self.control.inbox.iter().position(is_it) {
            self.control.inbox.remove(at);
            post(&FromLab::Timeline { call, answer: Vec::new() });
        } else if let Some(active) = self.control.trial.as_mut().filter(|it| it.call == Some(call))
        {
            active.stage = Stage::Ended(Vec::new());
        }
    }

    /// Does the next piece of a trial. Returns false if there is none.
    pub(crate) fn advance_trial(&mut self) -> bool {
        let stage = self.forced_end();
        let Some(active) = &mut self.control.trial else {
            let due = self.lab.due_trial().filter(|_| !self.machine_has_trapped.get()).cloned();
            return due.map(|trial| self.begin_trial(None, trial)).is_some();
        };
        if let (Stage::Running, Some(stage)) = (&active.stage, stage) {
            active.stage = stage;
        }
        if !matches!(active.stage, Stage::Running) {
            self.restore_original();
            return true;
        }

        let lab = &mut self.lab;
        let run = self.trial_run.get_or_insert_with(|| TrialRun::begin(lab, active.trial.clone()));
        match run.advance(lab) {
            TrialNeed::RunUntil(until_us) => {
                if !self.run_window(until_us, Micros::MAX) {
                    self.lab.idle_until(until_us);
                }
            }
            TrialNeed::Survey => self.query_machines(Box::new(Conductor::add_survey)),
            TrialNeed::Nothing => active.stage = Stage::Ended(run.report().into()),
        }
        true
    }

    /// How the running trial must end, if it cannot go on.
    fn forced_end(&self) -> Option<Stage> {
        let mut messages = self.control.inbox.iter();
        if self.control.trial.as_ref()?.call.is_some() && !messages.clone().all(is_routine) {
            return Some(Stage::Displaced);
        }

        // `lab why` yields only to Ctrl-C, and only if that is applied at this very moment.
        let next = messages.find(|it| matches!(it, ToLab::Interrupt { .. } | ToLab::Seek(_)));
        let is_interrupted = matches!(next, Some(ToLab::Interrupt { .. })) && !self.is_seeking();
        (is_interrupted || self.machine_has_trapped.get()).then(|| Stage::Ended(Vec::new()))
    }

    fn add_survey(&mut self) {
        let survey = self.lab.survey(|actor, query| {
            let batch = BatchRef { key_query: Some(query), ..BatchRef::default() };
            let reply = Bytes::from(hooks::run_member(actor, &primitives::encode(&batch))?);
            BatchReply::decode(&reply).ok()?.key_reply
        });
        if let Some(run) = self.trial_run.as_mut().filter(|_| !downloads::is_blocked()) {
            run.add_survey(survey);
        }
    }

    fn restore_original(&mut self) {
        self.phase = Phase::Restore;
        hooks::restore_checkpoint(ORIGINAL, primitives::encode(&self.control));
    }

    /// Goes on in the memory of the checkpoint: with the trial, or else with the session.
    pub(crate) fn resume_original(&mut self) {
        let Some(active) = &mut self.control.trial else { return };
        match std::mem::replace(&mut active.stage, Stage::Running) {
            Stage::Running => {}
            stage => {
                hooks::drop_checkpoint(ORIGINAL);
                self.keep_members_local();
                self.conclude_trial(stage);
            }
        }
    }

    fn conclude_trial(&mut self, stage: Stage) {
        let Some(ActiveTrial { trial, call, .. }) = self.control.trial.take() else { return };
        match (stage, call) {
            (Stage::Ended(answer), Some(call)) => post(&FromLab::Timeline { call, answer }),
            (Stage::Ended(report), None) => self.lab.finish_trial(report.into()),
            (_, call) => self.control.inbox.extend(call.map(|call| ToLab::Try { call, trial })),
        }

        if self.control.inbox.iter().any(|it| matches!(it, ToLab::CancelSeek)) {
            self.cancel_seek();
        }

        // Virtual time does not catch up on the wait.
        self.clock_read_ms = hooks::now_ms();
    }
}

//! Goes to a moment of a session: restores the nearest checkpoint and replays the inputs since.
//!
//! A checkpoint includes this instance's own memory. [`ControlState`] holds everything that must
//! not be rewound, and crosses a restore as bytes. Members run in local instances during a seek,
//! and move back to their workers once time runs again.

use std::collections::VecDeque;

use frame::session::{Event, Seek, SeekResult};
use frame::{FromLab, ToLab};
use host_query::Step;
use lab::checkpoints::Lineage;
use lab::{Micros, Pace};
use serde::{Deserialize, Serialize};
use session_input::{Moment, RecordedInput};

use crate::checkpoints::CheckpointCache;
use crate::conductor::{Conductor, Phase, post};
use crate::hooks;
use crate::inputs::replayed_call_id;
use crate::lock_step::LockStep;
use crate::startup::StartupState;
use crate::trials::ActiveTrial;

/// The wall time between two progress reports, and before the first.
const PROGRESS_MS: f64 = 150.0;

/// The conductor's state outside the simulation.
#[derive(Default, Serialize, Deserialize)]
pub(crate) struct ControlState {
    pub(crate) pace: Pace,
    pub(crate) inbox: VecDeque<ToLab>,
    /// Whether members belong in their own workers.
    pub(crate) workers: bool,
    pub(crate) want_frame: bool,
    pub(crate) lock_step: Option<LockStep>,
    /// Whether the page is idle, so that fewer frames are needed.
    pub(crate) is_page_idle: bool,
    /// Whether [`FromLab::Ready`] has been sent.
    pub(crate) is_ready: bool,
    /// The branch's inputs that are still to be applied.
    pub(crate) pending_inputs: VecDeque<RecordedInput>,
    /// The number of inputs that came from a seek, and not from the user.
    pub(crate) replayed_inputs: u32,
    pub(crate) steps: Vec<(String, Step)>,
    /// Whether the session has moved on since the last seek, so that the page will want to return.
    pub(crate) is_live: bool,
    pub(crate) cache: CheckpointCache,
    seeking: Option<ActiveSeek>,
    pub(crate) trial: Option<ActiveTrial>,
}

/// A seek that is under way.
#[derive(Serialize, Deserialize)]
struct ActiveSeek {
    call: u64,
    to: Moment,
    from_us: Micros,
    reported_ms: f64,
}

impl Conductor {
    /// Starts the session with a seek.
    pub(crate) fn resume(&mut self, seek: Box<Seek>) {
        self.control.cache.is_loading = true;
        hooks::load_stored_checkpoint();
        post(&FromLab::Session(Event::Progress { call: seek.call, from_us: 0, now_us: 0 }));
        self.control.inbox.push_back(ToLab::Seek(seek));
    }

    pub(crate) fn is_seeking(&self) -> bool {
        self.control.seeking.is_some()
    }

    pub(crate) fn seek(&mut self, seek: Box<Seek>) {
        let is_intact = !self.machine_has_trapped.get();
        if std::mem::take(&mut self.control.is_live) && is_intact {
            self.control.inbox.push_front(ToLab::Seek(seek));
            return self.take_checkpoint(false);
        }
        let Seek { call, inputs, to, steps } = *seek;
        let to = Moment { inputs: to.inputs.min(inputs.len() as u32), ..to };
        let lineage = Lineage::new(self.lab.options(), &inputs);
        let present = self.position();
        let can_go_on = is_intact && self.members_are_local && lineage.leads_to(&present, to);
        let nearest = self.control.cache.index.nearest(&lineage, to);
        let nearest = nearest.filter(|(_, at)| !can_go_on || at.moment > present.moment);
        let from = nearest.map_or(present, |(_, at)| at).moment;
        self.control.replayed_inputs = inputs.len() as u32;
        self.control.pending_inputs = inputs.into_iter().skip(from.inputs as usize).collect();
        self.control.steps = steps;
        self.control.seeking =
            Some(ActiveSeek { call, to, from_us: from.time_us, reported_ms: hooks::now_ms() });
        self.control.pace.hold_now();
        match nearest {
            Some((id, _)) => {
                self.control.cache.index.touch(id);
                self.phase = Phase::Restore;
                hooks::restore_checkpoint(id, primitives::encode(&self.control));
            }
            None => self.forget_calls(),
        }
    }

    /// Continues a seek or a trial in the memory of its checkpoint.
    pub(crate) fn resume_after_restore(&mut self, control: ControlState) {
        self.control = control;
        (self.phase, self.members_are_local) = (Phase::Idle, true);
        if self.control.trial.is_some() {
            self.resume_original()
        } else {
            self.forget_calls()
        }
        self.run_event_loop();
    }

    /// Drops everything that refers to the page's calls or to the wall clock before the seek.
    fn forget_calls(&mut self) {
        let lab = &self.lab;
        self.answers.rewind(|exec| replayed_call_id(lab, exec));
        (self.step, self.startup) = (None, StartupState::Done);
        (self.posted_ms, self.was_quiet) = (hooks::now_ms(), false);
    }

    /// Ends the seek at the present moment.
    pub(crate) fn cancel_seek(&mut self) {
        // The time and the inputs of a trial's copy are not the session's.
        if self.trial_run.is_some() {
            return self.control.inbox.push_back(ToLab::CancelSeek);
        }
        let present = self.position().moment;
        if let Some(seeking) = &mut self.control.seeking {
            seeking.to = present;
        } else if let Some(ToLab::Seek(seek)) = self.control.inbox.front_mut()
            && self.control.cache.is_loading
        {
            // The page shows the first seek's progress while it still waits for the machines.
            seek.to = present;
        }
    }

    /// Does the next piece of a seek. Returns false if it must wait for the machines' module.
    pub(crate) fn advance_seek(&mut self, now_ms: f64) -> bool {
        let Some(seeking) = &mut self.control.seeking else { return true };
        let call = seeking.call;
        let to = seeking.to;
        let now_us = self.lab.now();
        if now_ms - seeking.reported_ms > PROGRESS_MS {
            seeking.reported_ms = now_ms;
            post(&FromLab::Session(Event::Progress { call, from_us: seeking.from_us, now_us }));
        }
        let has_inputs_left = (self.lab.record().len() as u32) < to.inputs;
        let next_us =
            self.control.pending_inputs.front().filter(|_| has_inputs_left).map(|it| it.time_us);
        let target = next_us.unwrap_or(to.time_us);
        if target > now_us {
            if !self.run_window(target, Micros::MAX) {
                self.lab.idle_until(target);
            }
        } else if next_us.is_none() {
            self.finish_seek(call);
        } else if self.can_apply_next_recorded() {
            self.apply_next_recorded();
        } else {
            return false;
        }
        true
    }

    fn finish_seek(&mut self, call: u64) {
        self.control.seeking = None;
        self.clock_read_ms = hooks::now_ms();
        self.dirty = true;
        self.answers.with_frame(FromLab::Session(Event::Arrived(Box::new(SeekResult {
            call,
            moment: self.position().moment,
            transcript: self.transcript.messages().to_vec(),
            results: self.lab.log().results,
            hidden_lines: self.lab.hidden_lines().iter().cloned().collect(),
        }))));
        self.keep_members_local();
        if !self.control.is_ready {
            self.become_ready();
        }
    }

    /// Stops time and tells the page, which chooses the moment to go back to.
    pub(crate) fn report_machine_trap(&mut self) {
        self.control.seeking = None;
        self.control.pace.hold_now();
        post(&FromLab::Session(Event::Trapped { text: hooks::machine_trap() }));
    }
}

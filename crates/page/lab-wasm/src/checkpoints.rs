//! Decides when to take a checkpoint, and which ones to keep in the browser's storage for a reload.
//!
//! Copying takes wall time in proportion to the instances' memory, so checkpoints are spaced by
//! their own cost as well as by the work that they save.

use frame::ToLab;
use lab::Micros;
use lab::checkpoints::{Checkpoints, Lineage, Position};
use serde::{Deserialize, Serialize};
use session_input::{Moment, SessionInput};

use crate::conductor::{Conductor, Phase};
use crate::hooks;
use crate::startup::StartupState;

/// A checkpoint waits until the wall time since the previous one is this many times its cost.
const COST_FACTOR_BUSY: f64 = 4.0;
/// The same while the user waits for a link or a reload.
const COST_FACTOR_LOADING: f64 = 16.0;
/// The same while the page is idle.
const COST_FACTOR_IDLE: f64 = 200.0;
/// A checkpoint is stored if it saves a reload this many simulation events, and the last one is old
/// enough.
const STORED_EVENTS_APART: u64 = 5_000;
const STORED_APART_MS: f64 = 30_000.0;
/// It waits for this long after an input, whose answer it would delay.
const STORED_CALM_US: Micros = 1_000_000;
/// After this many events, neither of those times matters.
const STORED_EVENTS_APART_MAX: u64 = 40_000;
/// Storing stops this long after the user's last input, so that an idle tab does not keep writing.
const STORED_IDLE_US_MAX: Micros = 300_000_000;

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct CheckpointCache {
    pub(crate) index: Checkpoints,
    /// When the last checkpoint was requested or finished, and how long it took.
    taken_ms: f64,
    duration_ms: f64,
    /// The wall time and the event count of the last stored checkpoint.
    stored: Option<(f64, u64)>,
    /// The virtual time of the last new input. Sessions that only replay are not stored.
    pub(crate) input_us: Option<Micros>,
    /// The first seek waits for the search in the browser's storage.
    pub(crate) is_loading: bool,
}

impl Conductor {
    pub(crate) fn position(&self) -> Position {
        let moment = Moment { time_us: self.lab.now(), inputs: self.lab.record().len() as u32 };
        self.lineage.position(moment, self.lab.world().events())
    }

    /// Extends the lineage by the input that was just recorded.
    pub(crate) fn extend_lineage(&mut self) {
        if let Some(input) = self.lab.record().last() {
            self.lineage.push(input);
            self.is_at_step_start |= matches!(input.what, SessionInput::StepBegins { .. });
        }
    }

    /// Requests a checkpoint if one is due. Returns whether it did.
    pub(crate) fn checkpoint_if_due(&mut self, now_ms: f64) -> bool {
        // The user is waiting for a set-up, and returns only to its end.
        if self.control.lock_step.is_some() {
            return false;
        }
        let is_step_start = std::mem::take(&mut self.is_at_step_start);
        // A benchmark's load is not an input, so its state must not be mistaken for the log's.
        // The user is waiting for a scene's set-up, and rarely seeks into it.
        if self.lab.load().is_some() || matches!(self.startup, StartupState::Running(_)) {
            return false;
        }
        let is_due = is_step_start || self.is_storing_due(now_ms) || self.is_checkpoint_due(now_ms);
        if is_due {
            self.take_checkpoint(is_step_start);
        }
        is_due
    }

    fn is_checkpoint_due(&mut self, now_ms: f64) -> bool {
        let is_idle = (self.control.is_page_idle || self.is_hidden()) && !self.is_at_max_speed();
        let factor = match (is_idle, self.control.is_ready) {
            (true, _) => COST_FACTOR_IDLE,
            (false, true) => COST_FACTOR_BUSY,
            (false, false) => COST_FACTOR_LOADING,
        };
        let position = self.position();
        let cache = &mut self.control.cache;
        now_ms - cache.taken_ms >= factor * cache.duration_ms
            && cache.index.is_due(&self.lineage, &position)
    }

    fn is_storing_due(&self, now_ms: f64) -> bool {
        let cache = &self.control.cache;
        let (stored_ms, stored_events) = cache.stored.unwrap_or((f64::MIN, 0));
        let events = self.lab.world().events().abs_diff(stored_events);
        let is_calm =
            cache.input_us.is_some_and(|input_us| self.lab.now() >= input_us + STORED_CALM_US);
        let is_far = events >= STORED_EVENTS_APART_MAX
            || (events >= STORED_EVENTS_APART && is_calm && now_ms - stored_ms >= STORED_APART_MS);
        let is_active = |input_us| self.lab.now() < input_us + STORED_IDLE_US_MAX;
        is_far
            && self.control.is_live
            && !self.is_at_max_speed()
            && cache.input_us.is_some_and(is_active)
    }

    pub(crate) fn take_checkpoint(&mut self, is_step_start: bool) {
        self.lab.catch_up();
        let position = self.position();
        let cache = &mut self.control.cache;
        match cache.index.add(&self.lineage, position, is_step_start) {
            Some(id) => {
                cache.taken_ms = hooks::now_ms();
                self.phase = Phase::Checkpoint { id };
                hooks::take_checkpoint(id);
            }
            None => self.store_checkpoint_if_due(),
        }
    }

    pub(crate) fn finish_checkpoint(&mut self, is_complete: bool) {
        let Phase::Checkpoint { id } = std::mem::replace(&mut self.phase, Phase::Idle) else {
            unreachable!("a checkpoint that was not requested")
        };
        if id == crate::trials::ORIGINAL {
            self.enter_trial(is_complete);
            return hooks::later(0.0);
        }
        let cache = &mut self.control.cache;
        if !is_complete {
            cache.index.remove(id);
        }
        while let Some(id) = cache.index.evict(hooks::checkpoint_bytes() as u64) {
            hooks::drop_checkpoint(id);
        }
        let now_ms = hooks::now_ms();
        (cache.duration_ms, cache.taken_ms) = (now_ms - cache.taken_ms, now_ms);
        self.store_checkpoint_if_due();
        // Yield, because checkpoints in a row would never let the page's messages in.
        hooks::later(0.0);
    }

    /// Stores the nearest checkpoint.
    fn store_checkpoint_if_due(&mut self) {
        let now_ms = hooks::now_ms();
        let present = self.position();
        if self.is_storing_due(now_ms) {
            let cache = &mut self.control.cache;
            cache.stored = Some((now_ms, present.events));
            if let Some((id, position)) = cache.index.nearest(&self.lineage, present.moment) {
                hooks::store_checkpoint(id, primitives::encode(&position));
            }
        }
    }

    /// The lineage and target of the seek that waits for a stored checkpoint.
    fn first_seek_target(&self) -> Option<(Lineage, Moment)> {
        let ToLab::Seek(seek) = self.control.inbox.front()? else { return None };
        Some((Lineage::new(self.lab.options(), &seek.inputs), seek.to))
    }

    /// The events that a stored checkpoint saves the first seek, if it can serve it.
    pub(crate) fn skippable_events(&self, position: &Position) -> Option<u64> {
        let (lineage, to) = self.first_seek_target()?;
        lineage.leads_to(position, to).then_some(position.events)
    }

    /// Ends the search in the browser's storage, and returns the id for the checkpoint that it found.
    pub(crate) fn finish_checkpoint_load(&mut self, found: Option<Position>) -> Option<u32> {
        self.control.cache.is_loading = false;
        let (lineage, _) = self.first_seek_target()?;
        let position = found?;
        self.control.cache.stored = Some((hooks::now_ms(), position.events));
        self.control.cache.index.add(&lineage, position, false)
    }
}

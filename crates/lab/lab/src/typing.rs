//! Enters console lines as a user would: each once the previous one has ended, needs a
//! continuation, or reads input. Lessons are tested this way.
//!
//! `lab hold`, `lab run` and `lab step` pause time as they do in the page. There the user resumes
//! before typing, whereas here the next line resumes.

use lesson_data::{CONTROL_KEY_DELAY_US, CTRL_C, CTRL_D, LINGER_US};
use session_input::{Action, StepTarget};

use crate::stepping::{self, STEP_US_MAX};
use crate::{InProcess, LabEvent, Micros};

/// Timeout for one line, in virtual time.
const LINE_US_MAX: Micros = 300_000_000;

/// Receives the new events while a line runs, and `None` after each line.
type Observer<'o> = dyn FnMut(&mut InProcess, Option<&[LabEvent]>) -> Result<(), String> + 'o;

/// A requested pause.
#[derive(Clone, Copy)]
struct PendingPause {
    /// The step to complete. With `None`, pause at `until_us`.
    step: Option<StepTarget>,
    /// The latest time to pause.
    until_us: Micros,
}

impl PendingPause {
    /// The pending pause after an action on time.
    fn after_action(
        action: &Action,
        now: Micros,
        before: Option<PendingPause>,
    ) -> Option<PendingPause> {
        let at = |until_us: Micros| {
            Some(PendingPause { step: None, until_us: until_us.max(now).next_multiple_of(1000) })
        };
        match action {
            Action::Hold => at(now),
            Action::Run { until_ms } => at(until_ms.saturating_mul(1000)),
            Action::Step { what } => {
                Some(PendingPause { step: Some(*what), until_us: now + STEP_US_MAX })
            }
            Action::Play => None,
            _ => before,
        }
    }
}

impl InProcess {
    /// Enters lines, with `^C` and `^D` as those keys, and calls `look` after each. Returns the
    /// status of the last line that ended.
    ///
    /// # Errors
    /// If a line does not end, or `look` fails.
    pub fn enter(
        &mut self,
        lines: &[String],
        look: &mut dyn FnMut(&mut InProcess) -> Result<(), String>,
    ) -> Result<i32, String> {
        self.enter_observed(lines, LINE_US_MAX, &mut |session, events| match events {
            Some(_) => Ok(()),
            None => look(session),
        })
    }

    /// Like [`InProcess::enter`], with a timeout for each line, and calls `observe` with the new
    /// events while a line runs and with `None` after it.
    ///
    /// # Errors
    /// As for [`InProcess::enter`].
    pub fn enter_observed(
        &mut self,
        lines: &[String],
        timeout_us: Micros,
        observe: &mut Observer<'_>,
    ) -> Result<i32, String> {
        let mut code = 0;
        drop(self.take_events());
        for (at, line) in lines.iter().enumerate() {
            let is_key = |line: &String| line == CTRL_C || line == CTRL_D;
            let until = lines.get(at + 1).filter(|next| is_key(next)).map(|_| CONTROL_KEY_DELAY_US);
            code = self.enter_line(line, until, timeout_us, observe)?.unwrap_or(code);
            observe(self, None)?;
        }
        if !self.is_paused {
            self.run_until(self.lab().now() + LINGER_US);
            observe(self, None)?;
        }
        Ok(code)
    }

    /// Whether the last line paused time.
    pub fn is_held(&self) -> bool {
        self.is_paused
    }

    /// Enters a line and runs until the next can be entered, or for `until_us` before a key press.
    /// Returns its status if it has ended.
    fn enter_line(
        &mut self,
        line: &str,
        until_us: Option<Micros>,
        timeout_us: Micros,
        observe: &mut Observer<'_>,
    ) -> Result<Option<i32>, String> {
        self.is_paused = false;
        let is_read = self.lab().prompt("client").1.is_reading;
        let exec = match line {
            CTRL_C => self
                .lab_mut()
                .try_apply(crate::SessionInput::Interrupt { host: "client".into() })
                .map(|_| None)?,
            CTRL_D => self
                .lab_mut()
                .try_apply(crate::SessionInput::EndOfInput { host: "client".into() })
                .map(|_| None)?,
            line => Some(self.lab_mut().try_exec("client", line)?),
        };
        let limit = self.lab().now() + until_us.unwrap_or(timeout_us);
        // A program must consume this input before it can wait for more.
        let mut is_taken = !is_read;
        let mut code = None;
        let mut stop = None;
        loop {
            let events = self.take_events();
            observe(self, Some(&events))?;
            for event in events {
                match event {
                    LabEvent::Done { code: ended, .. } => code = Some(ended),
                    LabEvent::Taken { exec: taken, .. } => is_taken |= Some(taken) == exec,
                    LabEvent::Unfinished { .. } if exec.is_some() => return Ok(code),
                    LabEvent::Edit { .. } => return Err("an editor needs the page".into()),
                    LabEvent::Time(action) => {
                        stop = PendingPause::after_action(&action, self.lab().now(), stop)
                    }
                    _ => {}
                }
            }
            if let Some(stop) = stop {
                if self.advance_to_pause(stop) {
                    return Ok(code);
                }
                continue;
            }
            let (_, prompt) = self.lab().prompt("client");
            let is_ended = code.is_some() && !prompt.is_busy;
            if is_ended || (is_taken && prompt.is_reading) {
                return Ok(code);
            }
            if !self.run_window(limit) {
                self.run_until(limit);
                return match until_us {
                    Some(_) => Ok(code),
                    None => Err(format!("does not end: {line}")),
                };
            }
        }
    }

    /// Runs one window towards a pause. Returns true once paused.
    fn advance_to_pause(&mut self, stop: PendingPause) -> bool {
        let before = stepping::facts(self.lab().world());
        let width_us = if stop.step.is_some() { 1 } else { Micros::MAX };
        let is_due = self.run_narrow_window(stop.until_us, width_us);
        let reached = is_due.then_some(stop.step).flatten().is_some_and(|step_kind| {
            let after = stepping::facts(self.lab().world());
            stepping::is_reached(step_kind, self.delivered_message, &before, &after)
        });
        if reached || !is_due {
            let until = if reached { self.lab().now() } else { stop.until_us };
            self.run_until(until.next_multiple_of(1000));
            self.is_paused = true;
        }
        self.is_paused
    }
}

//! Runs a set-up in lock-step with the page, so that neither waits for a clock.
//!
//! Time runs at full speed until a line has ended or a while has passed, and a frame reports that. It then
//! stands until the page, which has reacted by then, asks for the next frame. If the page has entered a line
//! or checked its goals, that frame follows at once, so that it can react to the answers too.

use frame::ToLab;
use lab::Micros;
use lesson_data::LINGER_US;
use serde::{Deserialize, Serialize};

use crate::conductor::Conductor;
use crate::hooks;

/// The virtual time between two frames while nothing happens. The page checks goals this often.
const INTERVAL_US: Micros = 1_000_000;

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct LockStep {
    /// The page has acted, or has got answers, since the last frame.
    has_news: bool,
    news_us: Micros,
    /// The time of the next frame, if there is no news before.
    pub(crate) until_us: Micros,
}

impl LockStep {
    /// The views' queries are no news. They would keep time from ever running.
    pub(crate) fn observe(&mut self, message: &ToLab) {
        use ToLab::{Act, EndOfInput, EvaluateStep, Exec, Input, Interrupt, NamedStep, Seek};
        self.has_news |= matches!(message, Act { .. } | Exec { .. } | Input { .. } | Seek(_))
            || matches!(message, Interrupt { .. } | EndOfInput { .. })
            || matches!(message, NamedStep { .. } | EvaluateStep { .. });
    }

    /// Whether a frame is due now. `has_answers` is true if some wait for one.
    fn takes_frame(&mut self, now_us: Micros, has_answers: bool) -> bool {
        if std::mem::replace(&mut self.has_news, has_answers) || has_answers {
            (self.news_us, self.until_us) = (now_us, now_us + LINGER_US);
        } else if now_us >= self.until_us {
            self.until_us =
                self.news_us + (now_us - self.news_us + 1).next_multiple_of(INTERVAL_US);
        } else {
            return false;
        }
        true
    }
}

impl Conductor {
    pub(crate) fn set_lock_step(&mut self, is_on: bool) {
        self.control.lock_step = is_on.then(|| LockStep { has_news: true, ..LockStep::default() });
        self.dirty = true;
        self.clock_read_ms = hooks::now_ms();
        self.keep_members_local();
    }

    /// Returns false if it is the page's turn.
    pub(crate) fn advance_in_lock_step(&mut self, now_ms: f64) -> bool {
        // A seek in the inbox waits for the answers, and the page's request may be behind it.
        let has_answers = self.answers.is_waiting_for_frame();
        if !self.control.want_frame && (self.control.inbox.is_empty() || !has_answers) {
            return false;
        }

        let now_us = self.lab.now();
        let is_due = |it: &mut LockStep| it.takes_frame(now_us, has_answers);
        if self.control.lock_step.as_mut().is_some_and(is_due) || self.is_page_behind() {
            self.request_statuses();
            return true;
        }
        // A line that waits for the machines must not be overtaken by time.
        self.control.inbox.is_empty() && self.advance(now_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_stands_until_the_page_has_seen_every_answer_and_kept_silent() {
        let mut step = LockStep::default();
        step.observe(&ToLab::EvaluateStep { call: 1 });
        assert!(step.takes_frame(5, false));
        step.observe(&ToLab::TraceHash { call: 2 });
        assert!(!step.takes_frame(5, false));

        // The end of a line follows its frame, so the page gets another.
        assert!(step.takes_frame(7, true) && step.takes_frame(7, false));
        assert!(!step.takes_frame(7, false));
        for until_us in [7 + LINGER_US, 7 + INTERVAL_US, 7 + 2 * INTERVAL_US] {
            assert_eq!(step.until_us, until_us);
            assert!(!step.takes_frame(until_us - 1, false) && step.takes_frame(until_us, false));
        }
    }
}

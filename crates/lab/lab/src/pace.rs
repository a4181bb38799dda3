//! How virtual time follows wall time: pause, play, speed, run and step.
//!
//! This module is pure: the caller passes in the elapsed wall time and gets back how far to run.
//! Pacing is not an input of any actor, so it cannot change a run.
//!
//! [`Speed::Auto`] slows down while messages other than heartbeats are in flight. A `sleep`, a
//! watch or a leaderless cluster runs in real time until such a message is sent.

use serde::{Deserialize, Serialize};
use session_input::Speed;

use crate::Micros;

/// The [`Speed::Auto`] rate while messages other than heartbeats are in flight.
const AUTO_BUSY_PPM: u64 = 50_000;
/// Maximum wall time to catch up after the page was suspended (system sleep, a debugger). Must
/// exceed one second, because browsers may fire a hidden tab's timers only that often.
const WALL_CATCH_UP_US: u64 = 1_500_000;
/// Virtual time per call at [`Speed::Max`]. The caller stops early when its budget is used up.
const MAX_CHUNK_US: Micros = 10_000_000;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Pace {
    held: bool,
    speed: Speed,
    /// Virtual time still to run, in millionths of a microsecond.
    owed: u64,
    /// The time at which to pause.
    until: Option<Micros>,
    /// Another time at which to pause. It does not change the speed, and outlasts a pause.
    stop: Option<Micros>,
    rate_us: u64,
}

impl Default for Pace {
    fn default() -> Self {
        Pace {
            held: false,
            speed: Speed::default(),
            owed: 0,
            until: None,
            stop: None,
            rate_us: 1_000_000,
        }
    }
}

impl Pace {
    pub fn is_held(&self) -> bool {
        self.held
    }

    /// Whether time runs as fast as possible.
    pub fn is_at_max_speed(&self) -> bool {
        self.until.is_some() || self.speed == Speed::Max
    }

    pub fn speed(&self) -> Speed {
        self.speed
    }

    /// Virtual microseconds per wall second at the last call of [`Pace::target`].
    pub fn rate_us(&self) -> u64 {
        self.rate_us
    }

    pub fn play(&mut self) {
        self.held = false;
        self.until = None;
    }

    /// Pauses at the next whole millisecond.
    pub fn hold(&mut self, now: Micros) {
        self.until = Some(now.next_multiple_of(1000));
        self.held = false;
    }

    /// Pauses at once, even between whole milliseconds.
    pub fn hold_now(&mut self) {
        (self.held, self.until, self.stop, self.owed) = (true, None, None, 0);
    }

    /// Pauses once that time is reached, at whatever speed. `None` cancels that.
    pub fn stop_at(&mut self, time_us: Option<Micros>) {
        self.stop = time_us;
    }

    /// Runs at full speed to that time and pauses. A time in the past pauses now.
    pub fn run_until(&mut self, now: Micros, until_ms: u64) {
        self.until = Some((until_ms.saturating_mul(1000)).max(now.next_multiple_of(1000)));
        self.held = false;
    }

    pub fn set_speed(&mut self, speed: Speed) {
        self.speed = speed;
        self.owed = 0;
    }

    /// The time to run to, or `None` while paused. For `flies`, see
    /// [`cluster::World::has_traffic`]. Idle waiting is never slowed down.
    pub fn target(&mut self, now: Micros, wall_us: u64, flies: bool) -> Option<Micros> {
        let target = self.paced_target(now, wall_us, flies)?;
        Some(self.stop.map_or(target, |stop| target.min(stop.max(now))))
    }

    /// Like [`Pace::target`] at full speed, whatever the chosen one is.
    pub fn target_at_max_speed(&self, now: Micros) -> Option<Micros> {
        let mut fastest = Pace { speed: Speed::Max, ..self.clone() };
        fastest.target(now, 0, false)
    }

    fn paced_target(&mut self, now: Micros, wall_us: u64, flies: bool) -> Option<Micros> {
        if self.held {
            return None;
        }
        if let Some(until) = self.until {
            return Some(until);
        }
        let ppm = match self.speed {
            Speed::Max => {
                self.rate_us = u64::MAX;
                return Some(now + MAX_CHUNK_US);
            }
            Speed::Ppm(ppm) => ppm,
            Speed::Auto if flies => AUTO_BUSY_PPM,
            Speed::Auto => 1_000_000,
        };
        if self.rate_us != ppm {
            // Time accumulated at full speed would deliver the message at once.
            (self.rate_us, self.owed) = (ppm, 0);
        }
        self.owed = self.owed.saturating_add(wall_us.min(WALL_CATCH_UP_US).saturating_mul(ppm));
        Some(now + self.owed / 1_000_000)
    }

    /// Records that the run reached `now`. Returns whether it paused there.
    pub fn reached(&mut self, before: Micros, now: Micros) -> bool {
        let gone = (now - before).saturating_mul(1_000_000);
        self.owed = self.owed.saturating_sub(gone);
        let is_stopped = self.stop.take_if(|stop| now >= *stop).is_some();
        if is_stopped || self.until.is_some_and(|until| now >= until) {
            self.until = None;
            self.owed = 0;
            self.held = true;
            return true;
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slow_motion_adds_up_without_loss() {
        let mut pace = Pace::default();
        pace.set_speed(Speed::Ppm(1_000));
        let mut now = 0;
        for _ in 0..1000 {
            let target = pace.target(now, 700, false).expect("it plays");
            pace.reached(now, target);
            now = target;
        }
        assert_eq!(now, 700);
    }

    #[test]
    fn a_stop_is_exact_and_outlasts_a_pause() {
        let mut pace = Pace::default();
        pace.stop_at(Some(5_000));
        pace.hold(1_000);
        assert!(pace.reached(0, 1_000));
        pace.play();

        assert_eq!(pace.target(1_000, 1_000, false), Some(2_000));
        assert!(!pace.reached(1_000, 2_000));
        assert_eq!(pace.target(2_000, 900_000, false), Some(5_000));
        assert!(pace.reached(2_000, 5_000));
        pace.play();
        assert_eq!(pace.target(5_000, 1_000, false), Some(6_000));
    }

    #[test]
    fn a_hold_ends_on_a_whole_millisecond() {
        let mut pace = Pace::default();
        pace.hold(1_234_567);
        assert_eq!(pace.target(1_234_567, 0, false), Some(1_235_000));
        assert!(pace.reached(1_234_567, 1_235_000));
        assert_eq!(pace.target(1_235_000, 1_000_000, false), None);
    }

    #[test]
    fn automatic_speed_slows_down_once_a_message_is_in_flight() {
        let mut pace = Pace::default();
        pace.set_speed(Speed::Auto);
        assert_eq!(pace.target(0, 8_000, false), Some(8_000));
        // The run got to a window after 3 ms, in which a message left.
        pace.reached(0, 3_000);
        assert_eq!(pace.target(3_000, 1_000, true), Some(3_050));
        pace.reached(3_000, 3_050);
        assert_eq!(pace.target(3_050, 1_000, false), Some(4_050));
    }

    #[test]
    fn a_hidden_tab_that_polls_once_a_second_keeps_pace() {
        let mut pace = Pace::default();
        let mut now = 0;
        for _ in 0..60 {
            let target = pace.target(now, 1_000_000, false).expect("it plays");
            pace.reached(now, target);
            now = target;
        }
        assert_eq!(now, 60_000_000);
    }

    #[test]
    fn a_long_pause_of_the_page_is_not_made_up_for() {
        let mut pace = Pace::default();
        assert_eq!(pace.target(0, 60_000_000, false), Some(WALL_CATCH_UP_US));
    }
}

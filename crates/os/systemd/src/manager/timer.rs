//! Timer units. A timer sleeps until its next elapse, so an idle machine does not wake for it.
//!
//! It elapses at the start of the window that `AccuracySec=` allows.

use std::rc::Rc;

use posix::User;

use super::{ActiveState, Manager, Unit, UnitResult};
use crate::calendar::Calendar;
use crate::journal::ERR;
use crate::names;
use crate::time::{NEVER, parse_span};

/// Where `Persistent=` timers record their last elapse, as the modification time of a file.
const STAMPS: &str = "/var/lib/systemd/timers";
/// The shortest time between two elapses, so that a zero interval lets time pass.
const INTERVAL_MIN_US: u64 = 100_000;

/// The times that a timer's settings are relative to.
struct BaseTimes {
    /// The virtual times at which the timer started and last elapsed.
    started_us: u64,
    elapsed_us: Option<u64>,
    /// The wall clock after which the next calendar event is looked for.
    calendar_us: u64,
}

impl Manager {
    pub(super) async fn run_timer(&self, unit: &Rc<Unit>) -> UnitResult {
        let name = unit.config().text_value("Unit").to_string();
        let Ok(target) = self.startable_unit(&name) else {
            let text = format!("Refusing to start, unit {name} to trigger not loaded.");
            self.log_with_unit_name(unit, ERR, &text);
            return UnitResult::Resources;
        };
        let stamp = format!("{STAMPS}/stamp-{}", unit.name);
        let is_persistent = unit.config().bool_value("Persistent");
        let stamped = self.files().node(stamp.as_bytes()).ok().filter(|_| is_persistent);
        let stamped_us = stamped.map(|node| node.modified_us());
        let write_stamp = || {
            if is_persistent && self.files().make_dirs(STAMPS.as_bytes(), User::ROOT).is_ok() {
                let _ = self.files().write(stamp.as_bytes(), b"", User::ROOT);
            }
        };
        match stamped_us {
            Some(_) => unit.state.borrow_mut().last_elapse_us = stamped_us,
            None => write_stamp(),
        }
        let calendar_us = stamped_us.unwrap_or(self.kernel.wall_us());
        let mut bases =
            BaseTimes { started_us: self.kernel.now_us(), elapsed_us: None, calendar_us };
        self.mark_active(unit, ActiveState::Waiting, "Started");
        let mut is_running = false;
        while !unit.should_stop() {
            let config = unit.config();
            let epoch_us = self.kernel.epoch_us();
            let target = self.cached_unit(&target.name).unwrap_or(target.clone());
            let progress = || (target.is_idle(), target.state.borrow().started_us);
            let before = progress();
            // A timer does not elapse again while the unit that it started is active.
            is_running &= !target.is_idle();
            bases.calendar_us = bases.calendar_us.min(self.kernel.wall_us());
            let due_us = self.next_elapse(unit, &target, &bases).filter(|_| !is_running);
            unit.state.borrow_mut().next_elapse_us = due_us.map(|us| us.saturating_add(epoch_us));
            match due_us {
                Some(_) => self.set_active_state(unit, ActiveState::Waiting),
                None if is_running => self.set_active_state(unit, ActiveState::Running),
                None if config.bool_value("RemainAfterElapse") => {
                    self.set_active_state(unit, ActiveState::Elapsed)
                }
                None => break,
            }
            let has_changed = || {
                unit.should_stop()
                    || progress() != before
                    || self.kernel.epoch_us() != epoch_us
                    || !Rc::ptr_eq(&config, &unit.config())
            };
            if !self.wait_until(due_us.unwrap_or(NEVER), &has_changed).await {
                bases.elapsed_us = Some(self.kernel.now_us());
                bases.calendar_us = self.kernel.wall_us();
                unit.state.borrow_mut().last_elapse_us = Some(bases.calendar_us);
                write_stamp();
                if self.start(&name, false).is_err() {
                    self.log_with_unit_name(unit, ERR, "Failed to queue unit startup job.");
                    return UnitResult::Resources;
                }
                is_running = true;
            }
        }
        unit.state.borrow_mut().next_elapse_us = None;
        UnitResult::Success
    }

    /// The virtual time of the next elapse, which may be in the past.
    fn next_elapse(&self, unit: &Unit, target: &Unit, bases: &BaseTimes) -> Option<u64> {
        let config = unit.config();
        let state = target.state.borrow();
        let calendars = config.list_value("OnCalendar").iter().filter_map(|it| Calendar::parse(it));
        let walls = calendars.filter_map(|calendar| calendar.next_elapse(bases.calendar_us));
        let mut all: Vec<u64> = walls.map(|us| us.saturating_sub(self.kernel.epoch_us())).collect();
        for (keys, base_us, repeats) in [
            ("OnActiveSec", Some(bases.started_us), false),
            ("OnBootSec OnStartupSec", Some(self.booted_us.get()), false),
            ("OnUnitActiveSec", state.started_us.max(bases.elapsed_us), true),
            ("OnUnitInactiveSec", state.stopped_us.max(bases.elapsed_us), true),
        ] {
            let times =
                config.list_values(keys).filter_map(|it| base_us?.checked_add(parse_span(it)?));
            all.extend(times.filter(|us| repeats || Some(*us) > bases.elapsed_us));
        }
        let due_us = all.into_iter().min()?;
        let occasion = if config.bool_value("FixedRandomDelay") { 0 } else { due_us };
        let random = names::machine_hash(&*self.kernel, &format!("{} {occasion}", unit.name));
        let delay_us = random.checked_rem(config.span_us("RandomizedDelaySec")).unwrap_or(0);
        let earliest_us = bases.elapsed_us.map_or(bases.started_us, |us| us + INTERVAL_MIN_US);
        Some(due_us.max(earliest_us).saturating_add(delay_us))
    }
}

//! The tables of `systemctl`: `list-units`, `list-unit-files` and `list-timers`.

use std::rc::Rc;

use posix::ToolResult;

use super::install::file_state;
use super::{FAILED, Invocation, NO_LEGEND, PLAIN, STATE, is_selected};
use crate::config::search;
use crate::manager::{ActiveState, Unit};
use crate::time::{format_relative, format_timestamp};
use crate::{cron, names};

const LEGEND: &str = "\nLOAD   = Reflects whether the unit definition was properly loaded.\n\
     ACTIVE = The high-level unit activation state, i.e. generalization of SUB.\n\
     SUB    = The low-level unit activation state, values depend on unit type.\n";

impl Invocation {
    /// Prints rows in aligned columns. The headings are separated by commas.
    async fn print_table(
        &self,
        headings: &str,
        mut rows: Vec<Vec<String>>,
        footer: &str,
    ) -> ToolResult {
        let has_legend = !self.options.has(NO_LEGEND) && !self.options.has('q');
        if has_legend && !rows.is_empty() {
            rows.insert(0, headings.split(',').map(String::from).collect());
        }
        let mut text = String::new();
        for row in &rows {
            for (at, cell) in row.iter().enumerate() {
                let width = rows.iter().map(|row| row[at].chars().count()).max().unwrap_or(0);
                text += &if at + 1 == row.len() {
                    format!("{cell}\n")
                } else {
                    format!("{cell:width$} ")
                };
            }
        }
        self.process.print(text + if has_legend { footer } else { "" }).await.map(|()| 0)
    }

    /// Whether a unit passes `--type`, `--state` and the patterns.
    fn passes_filters(&self, patterns: &[String], name: &str, states: &[&str]) -> bool {
        let allows = |letter: char, values: &[&str]| {
            let has_one = |list: String| list.split(',').any(|value| values.contains(&value));
            !self.options.has(letter) || self.options.all_values(letter).any(has_one)
        };
        is_selected(patterns, name)
            && allows('t', &[names::unit_type(name)])
            && allows(STATE, states)
            && (!self.options.has(FAILED) || states.contains(&"failed"))
    }

    /// Whether inactive units are left out.
    fn hides_inactive(&self) -> bool {
        self.options.last_of(&String::from_iter(['a', STATE, FAILED])).is_none()
    }

    fn listed_units(&self, patterns: &[String]) -> Vec<Rc<Unit>> {
        let mut units = self.manager.units();
        units.retain(|unit| {
            let (active, sub) = unit.active_state().names();
            self.passes_filters(patterns, &unit.name, &[unit.config().load.name(), active, sub])
                && self.manager.should_stay_loaded(unit)
                && (unit.active_state() != ActiveState::Inactive || !self.hides_inactive())
        });
        units
    }

    pub(super) async fn list_units(&self, patterns: &[String]) -> ToolResult {
        self.manager.unit(cron::UNIT);
        let (failed, other) = if self.options.has(PLAIN) { ("", "") } else { ("● ", "  ") };
        let row = |unit: &Rc<Unit>| {
            let (active, sub) = unit.active_state().names();
            let name = format!("{}{}", if active == "failed" { failed } else { other }, unit.name);
            let load = unit.config().load.name();
            vec![name, load.into(), active.into(), sub.into(), unit.description()]
        };
        let rows: Vec<_> = self.listed_units(patterns).iter().map(row).collect();
        let legend = if rows.is_empty() { "" } else { LEGEND };
        let hint = if self.hides_inactive() {
            " Pass --all to see loaded but inactive units, too.\n\
                 To show all installed unit files use 'systemctl list-unit-files'."
        } else {
            ""
        };
        let footer = format!("{legend}{} loaded units listed.{hint}\n", rows.len());
        self.print_table(&format!("{other}UNIT,LOAD,ACTIVE,SUB,DESCRIPTION"), rows, &footer).await
    }

    pub(super) async fn list_files(&self, patterns: &[String]) -> ToolResult {
        self.manager.unit(cron::UNIT);
        let mut rows = Vec::new();
        for name in search::installed_units(self.manager.files()) {
            let state = file_state(&self.manager, &name).unwrap_or("bad");
            let preset = if matches!(state, "static" | "alias") { "-" } else { "enabled" };
            if self.passes_filters(patterns, &name, &[state]) {
                rows.push(vec![name, state.into(), preset.into()]);
            }
        }
        let footer = format!("\n{} unit files listed.\n", rows.len());
        let is_empty = rows.is_empty();
        self.print_table("UNIT FILE,STATE,PRESET", rows, &footer).await?;
        Ok(i32::from(is_empty))
    }

    pub(super) async fn list_timers(&self, patterns: &[String]) -> ToolResult {
        let now_us = self.manager.kernel.wall_us();
        let patterns: Vec<_> = patterns.iter().map(|it| it.replace(".service", ".timer")).collect();
        let mut timers = self.listed_units(&patterns);
        timers.retain(|unit| names::unit_type(&unit.name) == "timer");
        let mut keyed = std::collections::BTreeMap::new();
        for unit in timers {
            let state = unit.state.borrow();
            let cells = [state.next_elapse_us, state.last_elapse_us].map(|time| match time {
                Some(us) => [format_timestamp(us), format_relative(us, now_us)],
                None => ["-".into(), "-".into()],
            });
            let mut row = cells.concat();
            row.extend([unit.name.clone(), unit.config().text_value("Unit").into()]);
            keyed.insert(
                format!("{:020} {}", state.next_elapse_us.unwrap_or(u64::MAX), unit.name),
                row,
            );
        }
        let gap = if keyed.is_empty() { "" } else { "\n" };
        let hint = if self.hides_inactive() {
            "Pass --all to see loaded but inactive timers, too.\n"
        } else {
            ""
        };
        let footer = format!("{gap}{} timers listed.\n{hint}", keyed.len());
        self.print_table(
            "NEXT,LEFT,LAST,PASSED,UNIT,ACTIVATES",
            keyed.into_values().collect(),
            &footer,
        )
        .await
    }
}

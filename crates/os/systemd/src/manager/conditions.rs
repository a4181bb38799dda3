//! `Condition…=` and `Assert…=`, which are checked before each start.

use posix::{Kind, path};

use super::{JobResult, Manager, Unit};
use crate::config::search::glob;
use crate::config::settings::condition_name;
use crate::journal::{INFO, WARNING};

impl Manager {
    /// Returns the result of the start job if the unit must not start.
    pub(super) fn check_conditions(&self, unit: &Unit) -> Option<JobResult> {
        let unmet = self.first_unmet_condition(unit, "Condition");
        unit.state.borrow_mut().unmet_condition.clone_from(&unmet);
        if let Some(condition) = unmet {
            let why = if condition.contains("=|") {
                "no trigger condition checks were met".into()
            } else {
                format!("of an unmet condition check ({condition})")
            };
            self.log(unit, INFO, &format!("{} was skipped because {why}.", unit.title()));
            return Some(JobResult::Done);
        }
        self.first_unmet_condition(unit, "Assert")?;
        self.log_with_unit_name(unit, INFO, "Starting requested but asserts failed.");
        self.log_job_status(unit, WARNING, "Assertion failed for");
        Some(JobResult::Assertion)
    }

    /// The first unmet check of a kind. Of those marked with `|`, one has to be met.
    fn first_unmet_condition(&self, unit: &Unit, kind: &str) -> Option<String> {
        let config = unit.config();
        let checks = config.conditions.iter().filter(|(key, _)| key.starts_with(kind));
        let (triggers, plain): (Vec<_>, Vec<_>) = checks.partition(|it| it.1.starts_with('|'));
        let is_met = |(key, value): &&(String, String)| {
            let value = value.trim_start_matches(['|', ' ']);
            let check = condition_name(key).unwrap_or_default();
            self.is_condition_met(check, value.trim_start_matches(['!', ' ']))
                != value.starts_with('!')
        };
        let unmet = plain.iter().find(|check| !is_met(check));
        let (key, value) = unmet.or(triggers.first().filter(|_| !triggers.iter().any(is_met)))?;
        Some(format!("{key}={value}"))
    }

    fn is_condition_met(&self, check: &str, value: &str) -> bool {
        let files = self.files();
        let path = path::normalise(b"/", value);
        let file = files.node(&path).ok().filter(|node| matches!(node.kind, Kind::File(_)));
        match check {
            "PathExistsGlob" => glob(files, value).iter().any(|it| files.exists(it.as_bytes())),
            "PathIsDirectory" => files.is_dir(&path),
            "PathIsSymbolicLink" => files.symlink_node(&path).is_some(),
            "DirectoryNotEmpty" => files.list(&path).is_ok_and(|names| !names.is_empty()),
            "FileNotEmpty" => file.is_some_and(|node| node.size() > 0),
            "FileIsExecutable" => file.is_some_and(|node| node.mode & 0o111 != 0),
            "Host" => posix::pattern::matches(value, self.kernel.name()),
            _ => files.exists(&path),
        }
    }
}

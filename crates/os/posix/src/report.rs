//! What programs report about their own runs, for the console's tips and its pager.
//!
//! A report is an observation: no program can read one. It comes from the program that failed, so
//! an error message that is only quoted, in a log or in a value, is never mistaken for a failure.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::mem::discriminant;

use crate::bytes::to_strings;
use crate::io::Fd;
use crate::kernel::Kernel;
use crate::process::Process;
use crate::signals::ProcessGroup;

/// The most reports of one kind that are kept for a line.
const REPORTS_MAX: usize = 8;
/// Consoles that are not terminals never take their reports.
const LINES_MAX: usize = 16;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The words of the command, its name first.
    pub args: Vec<String>,
    /// The value of `ETCDCTL_API`.
    pub api: Option<String>,
    pub outcome: Outcome,
    /// The program's standard error is the terminal.
    pub is_shown: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// An etcd client has succeeded, perhaps with warnings.
    Succeeded {
        warnings: String,
    },
    /// The error that etcdctl, etcdutl or kubectl ended with.
    Error(String),
    /// bash's error for a line that it cannot parse.
    Syntax(String),
    CommandNotFound,
    NotInLab,
    NotExecutable,
    UnitNotFound(String),
    HostNotFound(String),
    PodNotFound(String),
    /// The command of `kubectl exec` has failed with this error.
    FailedInContainer(String),
    /// etcd was given both a flag and this environment variable.
    ShadowedVariable(String),
    Paged(host_query::PagedText),
}

impl Outcome {
    pub fn is_failure(&self) -> bool {
        !matches!(self, Outcome::Succeeded { .. } | Outcome::Paged(_))
    }
}

/// An extension of the machine: the reports of the running lines, by their exec numbers.
#[derive(Default)]
pub struct Reports(RefCell<BTreeMap<u64, Vec<Report>>>);

impl Reports {
    /// Background jobs and services belong to no line, so their reports are dropped.
    pub fn add(kernel: &dyn Kernel, group: ProcessGroup, report: Report) {
        let ProcessGroup::Line(exec) = group else { return };
        let reports = kernel.extensions().get_or_default::<Reports>();
        let mut lines = reports.0.borrow_mut();
        if lines.len() == LINES_MAX && !lines.contains_key(&exec) {
            lines.pop_first();
        }
        let line = lines.entry(exec).or_default();
        let is_alike = |it: &&Report| {
            discriminant(&it.outcome) == discriminant(&report.outcome)
                && it.is_shown == report.is_shown
        };
        if line.iter().filter(is_alike).count() < REPORTS_MAX {
            line.push(report);
        }
    }

    /// The reports of a line since the last call, in order.
    pub fn take(kernel: &dyn Kernel, exec: u64) -> Vec<Report> {
        let reports = kernel.extensions().get_or_default::<Reports>();
        reports.0.borrow_mut().remove(&exec).unwrap_or_default()
    }
}

impl Process {
    pub fn report(&self, outcome: Outcome) {
        let report = Report {
            args: to_strings(&self.args),
            api: self.env.get("ETCDCTL_API").map(ToString::to_string),
            outcome,
            is_shown: self.io.get(2).as_ref().is_some_and(Fd::is_terminal),
        };
        Reports::add(&*self.kernel, self.proc.group(), report);
    }
}

//! Enforces [`posix::limits`] on forks, nesting and the memory that variables use.

use std::rc::Rc;

use posix::limits::{self, VALUE_OVERHEAD_BYTES};
use posix::{Io, ProcessGroup};

use crate::shell::{Flow, Shell};

/// Processes beyond the limit that a console's foreground commands may start, so that the user can
/// still find and kill the others.
const RESERVED_PROCESSES: usize = 64;
/// Memory beyond the limit for short strings, so that a shell with full arrays stays usable.
const RESERVED_BYTES: usize = 1 << 20;
const SHORT_STRING_BYTES: usize = 4 << 10;

/// How long a shell lives on after a failed fork. If it exited at once, the rest of a fork bomb
/// would take its place for ever.
const FORK_FAILURE_US: u64 = 1_000_000;
/// bash's exit status after a failed fork.
const STATUS_FORK_FAILED: i32 = 254;

impl Shell {
    /// Reports an exceeded limit, and returns the flow that abandons the rest of the line.
    pub(crate) async fn report_over_limit(&self, error: String, io: &Io) -> Flow {
        self.print_error(io, error).await;
        self.abort_flow()
    }

    /// Fails if commands are already nested as deeply as the stack allows.
    pub(crate) async fn check_depth(&self, io: &Io) -> Result<(), Flow> {
        match limits::NESTING.check(self.depth as usize + 1) {
            Ok(()) => Ok(()),
            Err(error) => Err(self.report_over_limit(error, io).await),
        }
    }

    /// Fails if the machine has no room for `count` more subshells.
    pub(crate) async fn check_fork(
        &self,
        count: usize,
        is_background: bool,
        io: &Io,
    ) -> Result<(), Flow> {
        let has_reserve = !is_background && matches!(self.group(), ProcessGroup::Line(_));
        let reserved = if has_reserve { RESERVED_PROCESSES } else { 0 };
        let processes = (self.kernel.live_processes().len() + count).saturating_sub(reserved);
        let copies = count - usize::from(has_reserve);
        let checked =
            limits::PROCESSES.check(processes).and_then(|()| self.check_variable_copies(copies));
        let Err(error) = checked else { return Ok(()) };
        self.print_error(io, format!("fork: Resource temporarily unavailable: {error}")).await;
        self.kernel.sleep_us(FORK_FAILURE_US).await;
        Err(match self.abort_flow() {
            Flow::Abort(_) if self.proc.group() == ProcessGroup::Console => {
                Flow::Abort(STATUS_FORK_FAILED)
            }
            _ => Flow::Exit(STATUS_FORK_FAILED),
        })
    }

    /// Fails if there is no room for `more` copies of the variables. The error is a message.
    pub(crate) fn check_variable_copies(&self, more: usize) -> Result<(), String> {
        let copies = Rc::strong_count(&self.copies) + more;
        limits::SUBSHELL_VARIABLES.check(self.variable_bytes().saturating_mul(copies))
    }

    /// Accounts for a value that is about to be stored. The error is a message.
    pub(crate) fn charge_memory(&mut self, value: &str, is_element: bool) -> Result<(), String> {
        limits::STRING.check(value.len())?;
        let cost = value.len() + VALUE_OVERHEAD_BYTES;
        let reserved = if is_element || cost > SHORT_STRING_BYTES { 0 } else { RESERVED_BYTES };
        if self.charged_bytes + cost > limits::VARIABLES.max + reserved {
            self.charged_bytes = self.variable_bytes();
            limits::VARIABLES.check((self.charged_bytes + cost).saturating_sub(reserved))?;
        }
        self.charged_bytes += cost;
        Ok(())
    }

    fn variable_bytes(&self) -> usize {
        let shadowed = self.locals.iter().flat_map(|scope| scope.values().flatten());
        let variables = self.vars.values().chain(shadowed).map(|variable| variable.memory_bytes());
        variables.chain(self.positional.iter().map(String::len)).sum()
    }
}

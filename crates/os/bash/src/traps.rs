//! Traps on signals and on the EXIT, ERR, DEBUG and RETURN events.

use std::pin::Pin;

use posix::{Disposition, Io, SIGNALS, SIGTERM, signal_number};

use crate::flags::{ERREXIT, ERRTRACE, FUNCTRACE};
use crate::interp;
use crate::shell::{Flow, RunResult, Shell};

/// Events beside the signals, by bash's own numbers.
pub(crate) const EXIT: i32 = 0;
pub(crate) const DEBUG: i32 = 65;
pub(crate) const ERR: i32 = 66;
pub(crate) const RETURN: i32 = 67;

/// Fatal signals that run the EXIT trap first.
const FATAL_SIGNALS: [i32; 3] = [1, 2, SIGTERM];

/// Parses a signal or event name.
pub(crate) fn parse_event(word: &str) -> Option<i32> {
    let upper = word.to_ascii_uppercase();
    match upper.strip_prefix("SIG").unwrap_or(&upper) {
        "EXIT" => Some(EXIT),
        "DEBUG" => Some(DEBUG),
        "ERR" => Some(ERR),
        "RETURN" => Some(RETURN),
        _ => signal_number(word).filter(|number| *number < DEBUG),
    }
}

/// As `trap -p` names it.
pub(crate) fn event_name(number: i32) -> String {
    match number {
        EXIT => "EXIT".into(),
        DEBUG => "DEBUG".into(),
        ERR => "ERR".into(),
        RETURN => "RETURN".into(),
        _ => {
            let known = SIGNALS.iter().find(|(_, known)| *known == number);
            known.map_or(number.to_string(), |(name, _)| format!("SIG{name}"))
        }
    }
}

impl Shell {
    /// Sets a trap, or takes one away.
    pub(crate) fn set_trap(&mut self, number: i32, text: Option<String>) {
        let disposition = text
            .as_ref()
            .map(|text| if text.is_empty() { Disposition::Ignored } else { Disposition::Caught });
        self.outer_traps.clear();
        match text {
            Some(text) => drop(self.traps.insert(number, text)),
            None => drop(self.traps.remove(&number)),
        }
        if (1..DEBUG).contains(&number) {
            self.proc.set_disposition(number, disposition);
        }
        let exit_trap = self.traps.contains_key(&EXIT).then_some(Disposition::Caught);
        for number in FATAL_SIGNALS.into_iter().filter(|number| !self.traps.contains_key(number)) {
            self.proc.set_disposition(number, exit_trap);
        }
    }

    /// For a process that this shell starts: it ignores the same signals and has no traps.
    pub(crate) fn reset_traps(&mut self) {
        if !self.traps.is_empty() {
            self.outer_traps = self.traps.clone();
        }
        let keeps_err = self.options.has(ERRTRACE);
        let keeps_debug = self.options.has(FUNCTRACE);
        self.traps.retain(|number, text| match *number {
            ERR => keeps_err,
            DEBUG | RETURN => keeps_debug,
            EXIT => false,
            _ => text.is_empty(),
        });
    }

    /// Runs the traps of pending signals.
    pub(crate) async fn run_pending_traps(&mut self, io: &Io) -> Result<(), Flow> {
        while let Some(number) = self.proc.take_trapped() {
            if self.traps.contains_key(&number) {
                self.run_trap(number, io).await?
            } else {
                self.run_exit_trap(Ok(128 + number), io).await;
                self.proc.die_by_signal(number).await;
            }
        }
        Ok(())
    }

    /// Runs a trap, if there is one, and leaves `$?` as it was.
    pub(crate) fn run_trap<'a>(
        &'a mut self,
        number: i32,
        io: &'a Io,
    ) -> Pin<Box<dyn Future<Output = Result<(), Flow>> + 'a>> {
        Box::pin(async move {
            let text = self.traps.get(&number).filter(|text| !text.is_empty()).cloned();
            let Some(text) = text.filter(|_| !self.running_traps.contains(&number)) else {
                return Ok(());
            };
            let status = self.status;
            self.running_traps.push(number);
            let run = self.run_text(&text, io).await;
            self.running_traps.pop();
            self.status = status;
            run.map(drop)
        })
    }

    /// Runs the DEBUG trap before a command.
    pub(crate) async fn run_debug_trap(&mut self, io: &Io) -> Result<(), Flow> {
        let is_traced = self.call_stack.is_empty() || self.options.has(FUNCTRACE);
        if is_traced && self.traps.contains_key(&DEBUG) && self.running_traps.is_empty() {
            self.run_trap(DEBUG, io).await
        } else {
            Ok(())
        }
    }

    /// Handles a failure whose status is not tested: runs the ERR trap and applies `set -e`.
    pub(crate) async fn handle_failure(&mut self, status: i32, io: &Io) -> RunResult {
        self.status = status;
        if self.call_stack.is_empty() || self.options.has(ERRTRACE) {
            self.run_trap(ERR, io).await?;
        }
        if self.options.has(ERREXIT) { Err(Flow::Exit(status)) } else { Ok(status) }
    }

    /// Runs the EXIT trap and returns the shell's exit status.
    pub(crate) async fn run_exit_trap(&mut self, run: RunResult, io: &Io) -> i32 {
        let status = interp::subshell_status(run, self);
        self.status = status;
        let Some(text) = self.traps.remove(&EXIT) else { return status };
        self.exec = false;
        match self.run_text(&text, io).await {
            Err(Flow::Exit(status)) => status,
            _ => status,
        }
    }
}

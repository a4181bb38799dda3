//! Compound commands: loops, conditions, `case` and arithmetic commands.

use super::*;

impl Shell {
    pub(super) async fn run_compound(&mut self, kind: &CommandKind, io: &Io) -> RunResult {
        match kind {
            CommandKind::Subshell(list) => {
                Box::pin(self.check_fork(1, false, io)).await?;
                let child = spawn_list(self.subshell(), list.clone(), io.clone());
                self.wait_for_program(Box::pin(child.wait()), true).await
            }
            CommandKind::Group(list) => self.execute_list(list, io).await,
            CommandKind::If { branches, otherwise } => {
                for (condition, body) in branches {
                    if self.run_condition(condition, io).await? == 0 {
                        return self.execute_list(body, io).await;
                    }
                }
                match otherwise {
                    Some(body) => self.execute_list(body, io).await,
                    None => Ok(0),
                }
            }
            CommandKind::For { name, words, text, body } => {
                Box::pin(self.run_for(name, words.as_deref(), text, body, io)).await
            }
            CommandKind::ForArith { head, body } => {
                Box::pin(self.run_arith_for(head, body, io)).await
            }
            CommandKind::Arith(word) => {
                self.run_debug_trap(io).await?;
                match self.eval_optional_arith(word, io).await {
                    Err(Flow::Abort(status)) => Ok(status),
                    value => Ok(i32::from(value? == 0)),
                }
            }
            CommandKind::Test(test) => {
                self.run_debug_trap(io).await?;
                Box::pin(self.run_conditional(test, io)).await
            }
            CommandKind::While { until, condition, body } => {
                Box::pin(self.run_while(*until, condition, body, io)).await
            }
            CommandKind::Case { word, arms, text } => {
                if self.options.has(XTRACE) {
                    self.print_xtrace(text, io).await;
                }
                Box::pin(self.run_case(word, arms, io)).await
            }
            CommandKind::Simple { .. } | CommandKind::Function { .. } => Ok(0),
        }
    }

    async fn run_for(
        &mut self,
        name: &str,
        words: Option<&[Word]>,
        text: &str,
        body: &List,
        io: &Io,
    ) -> RunResult {
        if !is_variable_name(name) {
            self.print_error(io, format!("`{name}': not a valid identifier")).await;
            return Ok(1);
        }
        let values = match words {
            Some(words) => self.expand_words(words, io).await?,
            None => self.positional.clone(),
        };
        let mut status = 0;
        for value in values {
            self.kernel.charge_step().await;
            if self.options.has(XTRACE) {
                self.print_xtrace(text, io).await;
            }
            self.run_debug_trap(io).await?;
            if let Err(error) = self.assign(name, None, value, false) {
                self.print_error(io, error).await;
                return if self.options.has(ERREXIT) { Err(self.abort_flow()) } else { Ok(1) };
            }
            match self.run_iteration(body, io).await? {
                Some(done) => status = done,
                None => return Ok(0),
            }
        }
        Ok(status)
    }

    async fn run_arith_for(
        &mut self,
        [init, condition, step]: &[Word; 3],
        body: &List,
        io: &Io,
    ) -> RunResult {
        self.eval_optional_arith(init, io).await?;
        let mut status = 0;
        loop {
            self.kernel.charge_step().await;
            let is_blank = condition.iter().all(WordPart::is_blank);
            if !is_blank && self.eval_optional_arith(condition, io).await? == 0 {
                return Ok(status);
            }
            match self.run_iteration(body, io).await? {
                Some(done) => status = done,
                None => return Ok(0),
            }
            self.eval_optional_arith(step, io).await?;
        }
    }

    /// `while` and `until`.
    async fn run_while(
        &mut self,
        until: bool,
        condition: &List,
        body: &List,
        io: &Io,
    ) -> RunResult {
        let mut status = 0;
        loop {
            self.kernel.charge_step().await;
            if (self.run_condition(condition, io).await? == 0) == until {
                return Ok(status);
            }
            match self.run_iteration(body, io).await? {
                Some(done) => status = done,
                None => return Ok(0),
            }
        }
    }

    async fn run_case(&mut self, word: &Word, arms: &[CaseArm], io: &Io) -> RunResult {
        let text = self.expand_to_string(word, io).await?;
        let mut status = 0;
        let mut runs_next = false;
        for arm in arms {
            if !std::mem::take(&mut runs_next) {
                let mut found = false;
                for pattern in &arm.patterns {
                    let pattern = self.expand_to_pattern(pattern, io).await?;
                    found |= !found && self.matches_pattern(&pattern, &text);
                }
                if !found {
                    continue;
                }
            }
            status = self.execute_list(&arm.body, io).await?;
            match arm.terminator {
                ArmTerminator::Break => return Ok(status),
                ArmTerminator::FallThrough => runs_next = true,
                ArmTerminator::TestNext => {}
            }
        }
        Ok(status)
    }

    /// Whether a text matches a pattern, by `shopt nocasematch`.
    pub(crate) fn matches_pattern(&self, pattern: &str, text: &str) -> bool {
        if self.options.has(NOCASEMATCH) {
            pattern::matches(&pattern.to_lowercase(), &text.to_lowercase())
        } else {
            pattern::matches(pattern, text)
        }
    }

    /// Runs one iteration. Returns its status, or `None` on `break`.
    async fn run_iteration(&mut self, body: &List, io: &Io) -> Result<Option<i32>, Flow> {
        self.loop_depth += 1;
        let run = self.execute_list(body, io).await;
        self.loop_depth -= 1;
        handle_loop_flow(run)
    }

    /// An expression that may be blank.
    async fn eval_optional_arith(&mut self, word: &Word, io: &Io) -> Result<i64, Flow> {
        if word.iter().all(WordPart::is_blank) {
            return Ok(0);
        }
        let text = self.expand_to_string(word, io).await?;
        if self.options.has(XTRACE) {
            self.print_xtrace(&format!("(( {} ))", text.trim()), io).await;
        }
        self.eval_arith_in_command(Some("(("), &text, io).await
    }

    /// A condition's failure never ends a `set -e` shell.
    async fn run_condition(&mut self, list: &List, io: &Io) -> RunResult {
        let before = std::mem::replace(&mut self.is_status_tested, true);
        let run = self.execute_list(list, io).await;
        self.is_status_tested = before;
        run
    }
}

/// Handles `break` and `continue`: `None` leaves this loop, and higher counts propagate with one
/// level less.
fn handle_loop_flow(run: RunResult) -> Result<Option<i32>, Flow> {
    match run {
        Ok(status) => Ok(Some(status)),
        Err(Flow::Break(1)) => Ok(None),
        Err(Flow::Continue(1)) => Ok(Some(0)),
        Err(Flow::Break(levels)) => Err(Flow::Break(levels - 1)),
        Err(Flow::Continue(levels)) => Err(Flow::Continue(levels - 1)),
        Err(flow) => Err(flow),
    }
}

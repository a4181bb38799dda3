//! Simple commands: expands words and assignments, then runs a function, builtin or program.

use super::*;

/// The levels of nesting after which a function call continues in a new task.
const DEPTH_PER_TASK: u32 = 12;

/// The expanded value of an assignment.
enum ExpandedValue {
    Text(String),
    List(Vec<ListItem>),
}

impl Shell {
    /// Expands a command's words. Array operands of `declare` and its variants are stored in
    /// `array_operands`.
    async fn expand_arguments(&mut self, words: &[Word], io: &Io) -> Result<Vec<String>, Flow> {
        if !words.iter().any(|word| matches!(word.as_slice(), [WordPart::Assign(_)])) {
            return self.expand_words(words, io).await;
        }
        let mut args = Vec::new();
        for word in words {
            let [WordPart::Assign(assign)] = word.as_slice() else {
                args.extend(self.expand_words(std::slice::from_ref(word), io).await?);
                continue;
            };
            let index = match &assign.index {
                Some(index) => format!("[{}]", self.expand_to_string(index, io).await?),
                None => String::new(),
            };
            let sign = if assign.append { "+=" } else { "=" };
            let mut text = format!("{}{index}{sign}", assign.name);
            match self.expand_assignment(&assign.value, io).await? {
                ExpandedValue::Text(value) => text.push_str(&value),
                ExpandedValue::List(items) => self.array_operands.push((args.len() - 1, items)),
            }
            args.push(text);
        }
        self.arg_count = args.len() - 1;
        Ok(args)
    }

    async fn expand_assignment(
        &mut self,
        value: &AssignValue,
        io: &Io,
    ) -> Result<ExpandedValue, Flow> {
        let elements = match value {
            AssignValue::Text(word) => {
                return Ok(ExpandedValue::Text(self.expand_to_string(word, io).await?));
            }
            AssignValue::List(elements) => elements,
        };
        let mut items = Vec::new();
        for element in elements {
            let append = element.append;
            match &element.index {
                Some(index) => {
                    let index = Some(self.expand_to_string(index, io).await?);
                    items.push(ListItem {
                        index,
                        append,
                        value: self.expand_to_string(&element.value, io).await?,
                    });
                }
                None => {
                    let values =
                        self.expand_words(std::slice::from_ref(&element.value), io).await?;
                    let item = |value| ListItem { index: None, append, value };
                    items.extend(values.into_iter().map(item));
                }
            }
        }
        Ok(ExpandedValue::List(items))
    }

    pub(super) async fn run_simple_command(
        &mut self,
        assigns: &[Assign],
        words: &[Word],
        redirects: &[Redirect],
        io: &Io,
    ) -> RunResult {
        let (args, values) = Box::pin(self.expand_simple_command(assigns, words, io)).await?;
        let after = self.substitution_status.take();
        let io = match Box::pin(redirect::apply(self, redirects, io)).await? {
            Ok(io) => io,
            Err(status) => return Ok(status),
        };
        let run = match args.is_empty() {
            true => Ok(after.or(self.substitution_status.take()).unwrap_or(0)),
            false if values.is_empty() => self.dispatch_command(args, &io).await,
            false => Box::pin(self.run_with_assigns(values, args, &io)).await,
        };
        self.array_operands.clear();
        run
    }

    /// Expands a command's words and its `VAR=x` prefixes. If there are no words, performs the
    /// assignments.
    async fn expand_simple_command<'a>(
        &mut self,
        assigns: &'a [Assign],
        words: &[Word],
        io: &Io,
    ) -> Result<(Vec<String>, Vec<(&'a Assign, String)>), Flow> {
        self.kernel.charge_step().await;
        self.run_debug_trap(io).await?;
        self.substitution_status = None;
        let args = self.expand_arguments(words, io).await?;
        let traces = self.options.has(XTRACE);
        let mut values = Vec::new();
        for assign in assigns {
            let index = match &assign.index {
                Some(index) => Some(self.expand_to_string(index, io).await?),
                None => None,
            };
            if matches!(assign.value, AssignValue::List(_)) {
                // The variable is already an array while its values are expanded.
                self.vars.entry(assign.name.clone()).or_insert_with(Variable::empty_list);
            }
            let given = self.expand_assignment(&assign.value, io).await?;
            if traces {
                let shown = match &given {
                    ExpandedValue::Text(value) => {
                        let (name, _) = assign.text.split_once('=').unwrap_or((&assign.text, ""));
                        format!("{name}={}", quote::quote_if_needed(value))
                    }
                    ExpandedValue::List(_) => assign.text.clone(),
                };
                self.print_xtrace(&shown, io).await;
            }
            let assigned = match given {
                ExpandedValue::Text(value) if !args.is_empty() => {
                    values.push((assign, value));
                    continue;
                }
                ExpandedValue::Text(value) => {
                    self.assign(&assign.name, index.as_deref(), value, assign.append)
                }
                ExpandedValue::List(items) => self.assign_list(&assign.name, items, assign.append),
            };
            if let Err(error) = assigned {
                let is_arithmetic = error.contains(ERROR_TOKEN);
                self.print_error(io, error).await;
                return Err(if is_arithmetic { Flow::Abort(1) } else { self.abort_flow() });
            }
        }
        if traces && !args.is_empty() {
            let words: Vec<String> = args.iter().map(|word| quote::quote_argument(word)).collect();
            self.print_xtrace(&words.join(" "), io).await;
            // bash traces the assignments of these two as separate commands.
            if ["export", "readonly"].contains(&args[0].as_str()) {
                for (name, value) in args[1..].iter().filter_map(|word| word.split_once('=')) {
                    self.print_xtrace(&format!("{name}={}", quote::quote_if_needed(value)), io)
                        .await;
                }
            }
        }
        Ok((args, values))
    }

    /// `VAR=x cmd`: sets the variables for this command only.
    async fn run_with_assigns(
        &mut self,
        values: Vec<(&Assign, String)>,
        args: Vec<String>,
        io: &Io,
    ) -> RunResult {
        let mut saved = Vec::new();
        for (assign, value) in values {
            let name = &assign.name;
            let before = self.vars.get(name).cloned();
            match self.assign(name, None, value, assign.append) {
                Ok(()) => saved.push((name.clone(), before)),
                Err(error) => {
                    self.print_error(io, error).await;
                    if self.options.has(ERREXIT) {
                        return Err(self.abort_flow());
                    }
                    continue;
                }
            }
            if let Some(variable) = self.vars.get_mut(name) {
                variable.exported = true;
            }
        }
        let run = self.dispatch_command(args, io).await;
        for (name, variable) in saved.into_iter().rev() {
            self.restore_variable(name, variable);
        }
        run
    }

    /// Runs a function, a builtin or a program.
    pub(crate) async fn dispatch_command(&mut self, args: Vec<String>, io: &Io) -> RunResult {
        let name = args[0].clone();
        if let Some(body) = self.functions.get(&name).map(|it| it.body.clone()) {
            return Box::pin(self.call_function(&name, &body, args, io)).await;
        }
        let run = Box::pin(self.run_builtin_or_program(args, io)).await;
        if let Ok(status) = run
            && !self.is_status_tested
            && is_error_status(&name, status)
        {
            let first = self.untested_failure.take();
            self.untested_failure.set(first.or(Some((name, status))));
        }
        run
    }

    /// Runs a builtin or a program, bypassing functions.
    pub(crate) async fn run_builtin_or_program(&mut self, args: Vec<String>, io: &Io) -> RunResult {
        if let Some(builtin) = builtins::find(&args[0]) {
            let words: Vec<_> =
                args[1..].iter().map(|word| posix::decode_lossless(word).into()).collect();
            self.kernel.fetch_data_dirs(&path::referenced_paths(&self.cwd, &words)).await;
            // `command`, `builtin`, `eval` and `source` run further builtins.
            self.depth += 1;
            let run = match self.check_depth(io).await {
                Ok(()) => builtins::run(builtin, self, args, io).await,
                Err(flow) => Err(flow),
            };
            self.depth -= 1;
            return run;
        }
        self.run_external(args, io).await
    }

    async fn call_function(
        &mut self,
        name: &str,
        body: &Rc<Command>,
        args: Vec<String>,
        io: &Io,
    ) -> RunResult {
        let needs_task = self.depth >= self.base_depth + DEPTH_PER_TASK;
        let copied = if needs_task { self.check_variable_copies(1) } else { Ok(()) };
        if let Err(error) = limits::FUNCTION_CALLS.check(self.call_stack.len() + 1).and(copied) {
            return Err(self.report_over_limit(format!("{name}: {error}"), io).await);
        }
        let outer = std::mem::replace(&mut self.positional, args[1..].to_vec());
        let trap = self.traps.get(&RETURN).cloned();
        self.depth += 1;
        self.call_stack.push(name.into());
        let loops = std::mem::take(&mut self.loop_depth);
        self.enter_scope();
        let mut run = if needs_task {
            self.run_on_new_stack(body.clone(), io).await
        } else {
            self.run_command(body, io).await
        };
        if let Err(Flow::Return(status)) = run {
            run = Ok(status);
        }
        if self.traps.get(&RETURN) != trap.as_ref() || self.options.has(FUNCTRACE) {
            run = self.run_trap(RETURN, io).await.and(run);
        }
        self.leave_scope();
        self.loop_depth = loops;
        self.call_stack.pop();
        self.depth -= 1;
        self.positional = outer;
        run
    }

    /// Runs a function's body in a task of its own, which is polled from the bottom of the stack.
    /// The task works on a copy of the shell, so its changes are lost if it is interrupted.
    fn run_on_new_stack<'a>(&'a mut self, body: Rc<Command>, io: &Io) -> RunFuture<'a> {
        let mut shell = Box::new(self.clone());
        let io = io.with_new_layer();
        shell.depth = shell.base_depth;
        let (completer, done) = executor::completion();
        // The task ends itself once the caller is gone. Killing it would drop nested calls
        // recursively.
        let (caller, mut caller_gone) = executor::completion::<()>();
        let mut work = Box::pin(self.proc.clone().run_thread(async move {
            let run = shell.run_command(&body, &io).await;
            completer.complete((shell, run));
        }));
        self.kernel.executor().spawn(std::future::poll_fn(move |cx| {
            match Pin::new(&mut caller_gone).poll(cx) {
                Poll::Ready(_) => Poll::Ready(()),
                Poll::Pending => work.as_mut().poll(cx),
            }
        }));
        Box::pin(async move {
            let (mut shell, run) = done.await.ok_or(Flow::Exit(1))?;
            drop(caller);
            shell.depth = self.depth;
            *self = *shell;
            run
        })
    }

    pub(crate) async fn run_external(&mut self, args: Vec<String>, io: &Io) -> RunResult {
        // A script with CRLF line ends has such commands, and bash makes the character visible.
        if args[0].ends_with('\r') && !args[0].contains('/') {
            self.print_error(
                io,
                format!("{}: command not found", quote::quote_if_needed(&args[0])),
            )
            .await;
            return Ok(127);
        }
        let process = self.new_process(args, io);
        if self.exec {
            io.close_all();
        }
        self.run_in_foreground(process).await
    }

    async fn run_in_foreground(&mut self, process: Process) -> RunResult {
        if self.exec {
            return Ok(self.kernel.programs().run(process).await);
        }
        self.wait_for_program(Box::pin(process.run()), true).await
    }
}

/// Whether a status reports an error, and not a negative answer, a timeout or a signal such as
/// SIGPIPE.
fn is_error_status(name: &str, status: i32) -> bool {
    const PREDICATES: &str = "[ cmp command diff egrep expr false fgrep getopts grep let pgrep \
        pidof pkill read shift test type which";
    match (posix::path::file_name(name.as_bytes()), status) {
        (_, 0 | 124 | 129..=192) => false,
        (name, 1) => !PREDICATES.split(' ').any(|it| it.as_bytes() == name),
        _ => true,
    }
}

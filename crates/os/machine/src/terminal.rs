//! The console's keyboard: a terminal in canonical (line) mode.
//!
//! Lines are queued until the shell's prompt or a foreground program reads them. So early input is
//! type-ahead, and a pasted block feeds the programs that it starts. As in a real terminal, a read
//! returns at most one line, Ctrl-C discards unread input, and Ctrl-D is end of file for one read.
//!
//! Jobs started with `&` read end of file, whereas a real terminal stops them with SIGTTIN. Left out: raw
//! mode, and the limit of 4096 bytes per line.
//!
//! The front end echoes the input, unless the keyboard [hides it](Keyboard::hides_input).

use posix::limits::{CONSOLE_OUTPUT, TERMINAL_OUTPUT};
use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use actor::HostOutput;
use posix::{LocalFuture, Terminal, Time};
use primitives::Micros;

use crate::Machine;

/// Bytes that the console takes in one millisecond of virtual time.
const CONSOLE_BYTES_PER_MS: usize = 1 << 18;

/// A block of lines entered at once.
struct InputBlock {
    exec: u64,
    lines: VecDeque<String>,
    /// The exec whose command has read some of it. None once a line of it is a command.
    taken_by: Option<u64>,
}

enum KeyboardInput {
    Block(InputBlock),
    /// Ctrl-D.
    Eof,
}

/// Input for the prompt.
pub enum Line {
    /// A line, and whether its entry is over.
    Text { text: String, last: bool },
    /// Ctrl-D.
    Eof,
}

/// Unread input.
#[derive(Default)]
pub struct Keyboard {
    queue: RefCell<VecDeque<KeyboardInput>>,
    /// The remainder of a partly read line.
    rest: RefCell<Vec<u8>>,
    /// The exec whose command runs in the foreground; 0 while the prompt reads.
    running: Cell<u64>,
    /// Each read that waits for a line holds a copy. Every command starts a new count, which leaves
    /// out the reads of stopped jobs.
    readers: RefCell<Rc<()>>,
    wakers: RefCell<Vec<Waker>>,
    /// A program has turned the echo off for the next line.
    is_echo_off: Cell<bool>,
    /// The output ends with a prompt for a password. A program behind `ssh` or `kubectl exec` cannot
    /// turn this terminal's echo off.
    is_at_password_prompt: Cell<bool>,
    /// The exec whose hidden read was reported last.
    reported_hidden: Cell<Option<u64>>,
}

fn is_password_prompt(output: &[u8]) -> bool {
    let line = output.rsplit(|byte| *byte == b'\n').next().unwrap_or_default().trim_ascii_end();
    line.ends_with(b":") && line.windows(8).any(|word| word.eq_ignore_ascii_case(b"password"))
}

impl Keyboard {
    /// A block of lines was entered.
    pub fn push_block(&self, exec: u64, text: &str) {
        let text = text.strip_suffix('\n').unwrap_or(text);
        let lines = text.split('\n').map(|line| line.strip_suffix('\r').unwrap_or(line).into());
        let entry = InputBlock { exec, lines: lines.collect(), taken_by: None };
        self.queue.borrow_mut().push_back(KeyboardInput::Block(entry));
        self.wake();
    }

    /// Ctrl-D.
    pub fn push_eof(&self) {
        self.queue.borrow_mut().push_back(KeyboardInput::Eof);
        self.wake();
    }

    /// Throws away the lines of an entry that are left.
    pub fn discard_block(&self, exec: u64) {
        let other = |typed: &KeyboardInput| !matches!(typed, KeyboardInput::Block(entry) if entry.exec == exec);
        self.queue.borrow_mut().retain(other);
    }

    /// The number of unread lines of this exec's entry, if it is next in the queue.
    pub fn lines_left(&self, exec: u64) -> Option<usize> {
        match self.queue.borrow().front()? {
            KeyboardInput::Block(entry) if entry.exec == exec => Some(entry.lines.len()),
            _ => None,
        }
    }

    /// The execs that have unread lines.
    pub fn queued_execs(&self) -> Vec<u64> {
        let exec = |typed: &KeyboardInput| match typed {
            KeyboardInput::Block(entry) => Some(entry.exec),
            KeyboardInput::Eof => None,
        };
        self.queue.borrow().iter().filter_map(exec).collect()
    }

    pub fn is_empty(&self) -> bool {
        self.queue.borrow().is_empty()
    }

    /// A program waits for a line.
    pub fn has_reader(&self) -> bool {
        Rc::strong_count(&self.readers.borrow()) > 1
    }

    /// A program waits for a line that the terminal must not show.
    pub fn hides_input(&self) -> bool {
        self.has_reader() && (self.is_echo_off.get() || self.is_at_password_prompt.get())
    }

    /// Reports how [`Keyboard::hides_input`] has changed since the last call.
    pub fn take_echo_changes(&self) -> impl Iterator<Item = HostOutput> + use<> {
        let now = self.hides_input().then(|| self.running.get());
        let before = self.reported_hidden.replace(now);
        let changes = [(before, true), (now, false)].into_iter().filter(move |_| before != now);
        changes.filter_map(|(exec, is_on)| Some(HostOutput::Echo { exec: exec?, is_on }))
    }

    fn restore_echo(&self) {
        self.is_echo_off.set(false);
        self.is_at_password_prompt.set(false);
    }

    /// Directs input to the programs of `exec`, or to the prompt if it is 0.
    pub fn set_foreground(&self, exec: u64) {
        self.rest.borrow_mut().clear();
        self.readers.take();
        self.running.set(exec);
        self.restore_echo();
    }

    fn wake(&self) {
        let wakers = std::mem::take(&mut *self.wakers.borrow_mut());
        wakers.into_iter().for_each(Waker::wake);
    }

    fn register_waker(&self, cx: &Context<'_>) {
        let mut wakers = self.wakers.borrow_mut();
        if !wakers.iter().any(|waker| waker.will_wake(cx.waker())) {
            wakers.push(cx.waker().clone());
        }
    }

    /// Takes the next line, either to start a command or as input for the command of `by`. Also
    /// returns the output to emit if that command has consumed the whole entry.
    fn take_line(&self, by: Option<u64>) -> Option<(Line, Option<HostOutput>)> {
        let mut typed = self.queue.borrow_mut();
        let KeyboardInput::Block(entry) = typed.front_mut()? else {
            typed.pop_front();
            return Some((Line::Eof, None));
        };
        let exec = entry.exec;
        let text = entry.lines.pop_front().unwrap_or_default();
        entry.taken_by = by.filter(|by| *by != exec);
        let last = entry.lines.is_empty();
        let taken_by = entry.taken_by;
        if last {
            typed.pop_front();
        }
        let taken = taken_by.filter(|_| last).map(|by| HostOutput::Taken { exec, by });
        Some((Line::Text { text, last }, taken))
    }
}

impl Terminal for Machine {
    fn is_terminal(&self) -> bool {
        self.console_state.is_terminal
    }

    fn print(&self, stderr: bool, bytes: &[u8]) -> Option<Micros> {
        if bytes.is_empty() {
            return Some(0);
        }
        let exec = self.console_state.exec.get();
        let (counted_exec, counted) = self.console_state.printed.take();
        let total = bytes.len() + if counted_exec == exec { counted } else { 0 };
        let limit = if self.is_terminal() { TERMINAL_OUTPUT } else { CONSOLE_OUTPUT };
        if let Err(error) = limit.check(total) {
            self.write_console(true, format!("\nlab: {error}\n").as_bytes());
            return None;
        }
        self.console_state.printed.set((exec, total));
        self.console_state.observer.on_output(self.clock().now_us(), bytes);
        self.write_console(stderr, bytes);
        self.keyboard().is_at_password_prompt.set(is_password_prompt(bytes));
        let printed = self.shared.printed_bytes.get() + bytes.len();
        self.shared.printed_bytes.set(printed);
        Some(if printed > CONSOLE_BYTES_PER_MS { 1_000 } else { 0 })
    }

    fn read_line(&self, max_bytes: usize) -> LocalFuture<'_, Vec<u8>> {
        Box::pin(self.read_keyboard(max_bytes))
    }

    fn set_echo(&self, is_on: bool) {
        self.keyboard().is_echo_off.set(!is_on);
    }

    fn attach_console(&self, machine: &str, console: u16) {
        let exec = self.console_state.exec.get();
        let machine = machine.to_string();
        self.return_unread();
        self.push_output(HostOutput::Follow { exec, machine, console });
    }
}

impl Machine {
    pub fn keyboard(&self) -> &Keyboard {
        &self.console_state.keyboard
    }

    /// From here on this exec's command runs in the foreground.
    pub fn set_foreground_exec(&self, exec: u64) {
        self.console_state.exec.set(exec);
    }

    /// Gives up the rest of a partly read entry, so that the user's next console can read it.
    pub fn return_unread(&self) {
        let mut queue = self.keyboard().queue.borrow_mut();
        if let Some(KeyboardInput::Block(entry)) = queue.front()
            && (entry.exec == self.console_state.exec.get() || entry.taken_by.is_some())
        {
            let text = entry.lines.iter().flat_map(|line| [line, "\n"]).collect();
            self.push_output(HostOutput::Unread { exec: entry.exec, text });
            queue.pop_front();
        }
    }

    /// Discards unread input and completes every entry except that of the running command.
    pub fn flush_keyboard(&self, running: u64) {
        self.keyboard().rest.borrow_mut().clear();
        for typed in std::mem::take(&mut *self.keyboard().queue.borrow_mut()) {
            match typed {
                KeyboardInput::Block(InputBlock { exec, taken_by: Some(by), .. }) => {
                    self.push_output(HostOutput::Taken { exec, by });
                }
                KeyboardInput::Block(InputBlock { exec, .. }) if exec != running => {
                    self.push_output(HostOutput::Done { exec, code: 130 });
                }
                _ => {}
            }
        }
    }

    fn take_line(&self, cx: &Context<'_>, by: Option<u64>) -> Poll<Line> {
        match self.keyboard().take_line(by) {
            Some((line, taken)) => {
                taken.into_iter().for_each(|taken| self.push_output(taken));
                Poll::Ready(line)
            }
            None => {
                self.keyboard().register_waker(cx);
                Poll::Pending
            }
        }
    }

    /// The exec and the line of the prompt's next command. Ctrl-D does nothing here: a real shell
    /// would end.
    pub async fn read_command_line(&self) -> (u64, Line) {
        std::future::poll_fn(|cx| {
            loop {
                let exec = match self.keyboard().queue.borrow().front() {
                    Some(KeyboardInput::Block(entry)) => entry.exec,
                    _ => 0,
                };
                match self.take_line(cx, None) {
                    Poll::Ready(Line::Eof) => {}
                    Poll::Ready(line) => return Poll::Ready((exec, line)),
                    Poll::Pending => return Poll::Pending,
                }
            }
        })
        .await
    }

    /// The next line for the unfinished command of `by`.
    pub async fn read_continuation_line(&self, by: u64) -> Line {
        std::future::poll_fn(|cx| self.take_line(cx, Some(by))).await
    }

    /// Reports the line that is about to be read, if it is hidden. A command's own entry has been
    /// shown whole.
    fn report_hidden_line(&self, running: u64) {
        if let Some(KeyboardInput::Block(entry)) = self.keyboard().queue.borrow().front()
            && entry.exec != running
            && self.keyboard().hides_input()
        {
            let line = entry.lines.front().cloned().unwrap_or_default();
            self.push_output(HostOutput::HiddenLine { exec: entry.exec, line });
        }
    }

    async fn read_keyboard(&self, max_bytes: usize) -> Vec<u8> {
        let keyboard = self.keyboard();
        let reading = Cell::new(None);
        // The tip is about a command's ordinary input, and not about a password.
        if keyboard.is_empty() && keyboard.rest.borrow().is_empty() && !keyboard.is_echo_off.get() {
            let exec = keyboard.running.get();
            let hint = self.console_state.observer.on_input_wait(exec);
            hint.into_iter()
                .for_each(|text| self.push_output(HostOutput::Hint { exec, tip: text.into() }));
        }
        std::future::poll_fn(|cx| {
            reading.set(Some(keyboard.readers.borrow().clone()));
            if keyboard.rest.borrow().is_empty() {
                let running = keyboard.running.get();
                if running == 0 {
                    // Left over from a command that has ended.
                    keyboard.register_waker(cx);
                    return Poll::Pending;
                }
                self.report_hidden_line(running);
                match std::task::ready!(self.take_line(cx, Some(running))) {
                    Line::Eof => return Poll::Ready(Vec::new()),
                    Line::Text { text, .. } => {
                        keyboard.restore_echo();
                        keyboard.rest.replace((text + "\n").into_bytes());
                    }
                }
            }
            let mut rest = keyboard.rest.borrow_mut();
            let count = max_bytes.min(rest.len());
            Poll::Ready(rest.drain(..count).collect())
        })
        .await
    }
}

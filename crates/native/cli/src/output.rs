//! Standard output, standard error and the progress bar.
//!
//! All output goes through this module. `println!` would panic on a closed pipe, and would write
//! into the line of the progress bar.

use std::io::{ErrorKind, IsTerminal, Write};
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use anyhow::{Error, Result};
use indicatif::{HumanDuration, ProgressBar, ProgressStyle};

/// The progress bar appears once the terminal has shown no output for this long.
const PROGRESS_DELAY: Duration = Duration::from_secs(1);
const REDRAW_INTERVAL: Duration = Duration::from_millis(200);

/// Like `print!`, but returns write errors.
macro_rules! out {
    ($($arg:tt)*) => { $crate::output::write_stdout(format!($($arg)*).as_bytes()) };
}

/// Like `println!`, but returns write errors.
macro_rules! outln {
    ($($arg:tt)*) => { $crate::output::write_stdout((format!($($arg)*) + "\n").as_bytes()) };
}

/// Like `eprintln!`, but ignores write errors, since there is nowhere left to report them.
macro_rules! errln {
    ($($arg:tt)*) => { drop($crate::output::write_stderr((format!($($arg)*) + "\n").as_bytes())) };
}

pub(crate) use {errln, out, outln};

/// A number and a noun with a regular plural, as in `1 lesson` or `2 lessons`.
pub(crate) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// The state of the terminal, and of the work that the progress bar reports.
struct Screen {
    /// The progress bar, while it is visible.
    bar: Option<ProgressBar>,
    last_output: Option<Instant>,
    /// The last output did not end with a newline. A bar or a prompt would overwrite it.
    mid_line: bool,
    done: u64,
    message: String,
}

static SCREEN: Mutex<Screen> = Mutex::new(Screen {
    bar: None,
    last_output: None,
    mid_line: false,
    done: 0,
    message: String::new(),
});

fn lock_screen() -> MutexGuard<'static, Screen> {
    SCREEN.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Screen {
    fn hide_bar(&mut self) {
        if let Some(bar) = self.bar.take() {
            bar.finish_and_clear();
        }
    }

    fn draw_bar(&mut self, total: Option<u64>, started: Instant) {
        let quiet_since = self.last_output.map_or(started, |time| time.max(started));
        if self.mid_line || quiet_since.elapsed() < PROGRESS_DELAY {
            return;
        }
        let bar = self.bar.get_or_insert_with(|| {
            let (bar, template) = match total {
                Some(total) => (ProgressBar::new(total), "[{bar:24}] {pos}/{len} {wide_msg}"),
                None => (ProgressBar::new_spinner(), "{spinner} {wide_msg}"),
            };
            let style = ProgressStyle::with_template(template).expect("the template is valid");
            bar.with_style(style.progress_chars("=> ")).with_position(self.done)
        });
        // indicatif's own estimate would restart each time that output hides the bar.
        let time = match total {
            Some(total) if self.done > 0 => {
                let ratio = total.saturating_sub(self.done) as f64 / self.done as f64;
                let left = Duration::try_from_secs_f64(started.elapsed().as_secs_f64() * ratio);
                left.map_or(String::new(), |left| format!("about {} left", HumanDuration(left)))
            }
            _ => format!("{} s", started.elapsed().as_secs()),
        };
        bar.set_position(self.done);
        bar.set_message(format!("{} ({time})", self.message));
        bar.tick();
    }
}

pub(crate) fn write_stdout(bytes: &[u8]) -> Result<()> {
    write(std::io::stdout(), bytes)
}

pub(crate) fn write_stderr(bytes: &[u8]) -> Result<()> {
    write(std::io::stderr(), bytes)
}

fn write(mut stream: impl Write + IsTerminal, bytes: &[u8]) -> Result<()> {
    let mut screen = lock_screen();
    if !bytes.is_empty() && stream.is_terminal() {
        screen.hide_bar();
        screen.last_output = Some(Instant::now());
        screen.mid_line = !bytes.ends_with(b"\n");
    }
    stream.write_all(bytes).and_then(|()| stream.flush()).map_err(|error| match error.kind() {
        ErrorKind::BrokenPipe => Error::new(ClosedPipe),
        _ => Error::new(error).context("cannot write the output"),
    })
}

/// The reader of the output has exited, as `head` does. `main` prints nothing for this error.
#[derive(Debug)]
pub(crate) struct ClosedPipe;

impl std::fmt::Display for ClosedPipe {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("the output was closed")
    }
}

impl std::error::Error for ClosedPipe {}

/// Moves the terminal's cursor to a new line, unless it is at the start of one.
pub(crate) fn finish_line() -> Result<()> {
    let mid_line = lock_screen().mid_line;
    match (mid_line, std::io::stdout().is_terminal()) {
        (false, _) => Ok(()),
        (true, true) => write_stdout(b"\n"),
        (true, false) => write_stderr(b"\n"),
    }
}

/// A progress bar on standard error, shown until this value is dropped. Only one may exist at a
/// time. It shows nothing if standard error is not a terminal.
pub(crate) struct Progress {
    /// The thread that draws the bar. It stops when the sender is dropped.
    draw_thread: Option<(Sender<()>, JoinHandle<()>)>,
}

impl Progress {
    /// A bar for a known number of items.
    pub(crate) fn bar(total: u64, message: &str) -> Progress {
        Progress::start(Some(total), message)
    }

    /// A spinner for work of unknown length.
    pub(crate) fn spinner(message: &str) -> Progress {
        Progress::start(None, message)
    }

    fn start(total: Option<u64>, message: &str) -> Progress {
        if !std::io::stderr().is_terminal() {
            return Progress { draw_thread: None };
        }
        lock_screen().done = 0;
        lock_screen().message = message.to_string();
        let (sender, stop) = channel();
        let started = Instant::now();
        let thread = std::thread::spawn(move || {
            while stop.recv_timeout(REDRAW_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                let _no_fork = prover::fork::postpone();
                lock_screen().draw_bar(total, started);
            }
            lock_screen().hide_bar();
        });
        Progress { draw_thread: Some((sender, thread)) }
    }

    /// Counts one item as done.
    pub(crate) fn advance(&self) {
        lock_screen().done += 1;
    }

    pub(crate) fn set_message(&self, message: std::fmt::Arguments<'_>) {
        if self.draw_thread.is_some() {
            lock_screen().message = message.to_string();
        }
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        if let Some((sender, thread)) = self.draw_thread.take() {
            drop(sender);
            let _ = thread.join();
        }
    }
}

//! Reads the keyboard while a command runs.
//!
//! rustyline blocks until a line is complete, but the cluster must keep running while a program
//! waits for input. The terminal's own line mode is no use either: it truncates lines at 4,095
//! bytes. So this module polls the terminal in raw mode and handles Backspace, Ctrl-U, Ctrl-C and
//! Ctrl-D itself. That needs Unix; elsewhere Ctrl-C during a command ends the whole program.

use std::collections::VecDeque;
use std::time::Duration;

use anyhow::Result;

use crate::output;
pub(super) use raw::RawMode;

const CTRL_C: u8 = 0x03;
const CTRL_D: u8 = 0x04;
const BACKSPACE: u8 = 0x08;
const CTRL_U: u8 = 0x15;
const ESCAPE: u8 = 0x1b;
const DELETE: u8 = 0x7f;

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Input {
    Line(String),
    /// Ctrl-C.
    Interrupt,
    /// Ctrl-D.
    EndOfFile,
}

/// Input that the user has typed and the lab has not received yet.
#[derive(Default)]
pub(super) struct Keyboard {
    pending: VecDeque<u8>,
    /// The line being typed for a program.
    line: Vec<u8>,
    /// That line is a password. Otherwise it has been echoed.
    is_hidden: bool,
}

impl Keyboard {
    /// Waits up to `timeout` for keys. Returns true for Ctrl-C, which discards the input before it.
    pub(super) fn poll(&mut self, terminal: &RawMode, timeout: Duration) -> Result<bool> {
        let bytes = terminal.read(timeout)?;
        let interrupt = bytes.iter().rposition(|byte| *byte == CTRL_C);
        if interrupt.is_some() {
            *self = Keyboard::default();
        }
        self.pending.extend(&bytes[interrupt.map_or(0, |at| at + 1)..]);
        Ok(interrupt.is_some())
    }

    /// Queues lines ahead of all other pending input.
    pub(super) fn push_front(&mut self, lines: &str) {
        self.pending = lines.bytes().chain([b'\n']).chain(self.pending.drain(..)).collect();
    }

    /// Takes the next complete line or Ctrl-D, and echoes the keys that it consumes unless the
    /// program has turned the echo off.
    pub(super) fn next_for_program(&mut self, is_hidden: bool) -> Result<Option<Input>> {
        self.set_hidden(is_hidden);
        let mut echo = Vec::new();
        let input = self.next_input(&mut echo);
        if is_hidden {
            return Ok(input.or_else(raw::read_hidden_line));
        }
        output::write_stderr(&echo)?;
        Ok(input)
    }

    /// Drops the beginning of a password whose prompt has ended, as after a timeout.
    fn set_hidden(&mut self, is_hidden: bool) {
        if std::mem::replace(&mut self.is_hidden, is_hidden) && !is_hidden {
            self.line.clear();
        }
    }

    /// Takes the next complete line or Ctrl-D. If there is none, the error is the incomplete line,
    /// which the user goes on editing at the prompt.
    pub(super) fn next_for_prompt(&mut self) -> Result<Input, String> {
        self.set_hidden(false);
        self.next_input(&mut Vec::new()).ok_or_else(|| self.take_line())
    }

    fn next_input(&mut self, echo: &mut Vec<u8>) -> Option<Input> {
        while let Some(byte) = self.pending.pop_front() {
            match byte {
                b'\n' | b'\r' => {
                    echo.push(b'\n');
                    return Some(Input::Line(self.take_line()));
                }
                CTRL_D if self.line.is_empty() => return Some(Input::EndOfFile),
                // The lab takes only whole lines, so Ctrl-D within a line ends the line first.
                CTRL_D => {
                    self.pending =
                        [b'\n', CTRL_D].into_iter().chain(self.pending.drain(..)).collect()
                }
                BACKSPACE | DELETE => self.erase_character(echo),
                CTRL_U => {
                    while !self.line.is_empty() {
                        self.erase_character(echo);
                    }
                }
                ESCAPE => self.skip_escape_sequence(),
                byte if byte.is_ascii_control() && byte != b'\t' => {}
                byte => {
                    self.line.push(byte);
                    echo.push(byte);
                }
            }
        }
        None
    }

    fn take_line(&mut self) -> String {
        String::from_utf8_lossy(&std::mem::take(&mut self.line)).into_owned()
    }

    fn erase_character(&mut self, echo: &mut Vec<u8>) {
        let is_first_utf8_byte = |byte: &u8| byte & 0xc0 != 0x80;
        if !self.line.is_empty() {
            self.line.truncate(self.line.iter().rposition(is_first_utf8_byte).unwrap_or(0));
            echo.extend(b"\x08 \x08");
        }
    }

    /// Drops the rest of a sequence such as `ESC [ A`, which the Up key sends.
    fn skip_escape_sequence(&mut self) {
        if matches!(self.pending.front(), Some(b'[' | b'O')) {
            self.pending.pop_front();
            while self.pending.pop_front().is_some_and(|byte| (0x20..0x40).contains(&byte)) {}
        }
    }
}

#[cfg(unix)]
mod raw {
    use std::io::stdin;
    use std::os::fd::AsFd;
    use std::time::Duration;

    use anyhow::{Context, Result, anyhow};
    use nix::errno::Errno;
    use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
    use nix::sys::termios::{
        LocalFlags, SetArg, SpecialCharacterIndices, Termios, tcgetattr, tcsetattr,
    };

    /// In raw mode, a hidden line arrives key by key like any other.
    pub(super) fn read_hidden_line() -> Option<super::Input> {
        None
    }

    /// Keeps the terminal in raw mode, and restores its settings when dropped.
    pub(crate) struct RawMode(Termios);

    impl RawMode {
        pub(crate) fn enable() -> Result<RawMode> {
            let failed = "cannot set up the terminal";
            let original = tcgetattr(stdin()).context(failed)?;
            let mut raw = original.clone();
            raw.local_flags &=
                !(LocalFlags::ICANON | LocalFlags::ECHO | LocalFlags::ISIG | LocalFlags::IEXTEN);
            raw.control_chars[SpecialCharacterIndices::VMIN as usize] = 1;
            raw.control_chars[SpecialCharacterIndices::VTIME as usize] = 0;
            tcsetattr(stdin(), SetArg::TCSANOW, &raw).context(failed)?;
            Ok(RawMode(original))
        }

        /// Returns the bytes that arrive within `timeout`.
        pub(crate) fn read(&self, timeout: Duration) -> Result<Vec<u8>> {
            let stdin = stdin();
            let mut buffer = [0; 4096];
            let timeout = PollTimeout::try_from(timeout).unwrap_or(PollTimeout::MAX);
            let count = match poll(&mut [PollFd::new(stdin.as_fd(), PollFlags::POLLIN)], timeout) {
                Ok(0) | Err(Errno::EINTR) => return Ok(Vec::new()),
                ready => ready.and_then(|_| nix::unistd::read(&stdin, &mut buffer)),
            };
            match count {
                Ok(0) => Err(anyhow!("the terminal was closed")),
                Ok(count) => Ok(buffer[..count].to_vec()),
                Err(error) => Err(anyhow!("cannot read from the terminal: {error}")),
            }
        }
    }

    impl Drop for RawMode {
        fn drop(&mut self) {
            let _ = tcsetattr(stdin(), SetArg::TCSANOW, &self.0);
        }
    }
}

#[cfg(not(unix))]
mod raw {
    use std::time::Duration;

    use anyhow::Result;

    use super::Input;

    /// Blocks until the line is complete. The line editor would show it, and add it to the history.
    pub(super) fn read_hidden_line() -> Option<Input> {
        Some(rpassword::read_password().map_or(Input::Interrupt, Input::Line))
    }

    /// A stand-in that never sees a key. Input for programs is read with the line editor instead.
    pub(crate) struct RawMode;

    impl RawMode {
        pub(crate) fn enable() -> Result<RawMode> {
            Ok(RawMode)
        }

        pub(crate) fn read(&self, timeout: Duration) -> Result<Vec<u8>> {
            std::thread::sleep(timeout);
            Ok(Vec::new())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[cfg(unix)]
    fn an_unfinished_password_does_not_reach_the_prompt() {
        let mut keyboard = Keyboard { pending: "tul".bytes().collect(), ..Keyboard::default() };
        assert_eq!(keyboard.next_for_program(true).unwrap(), None);
        assert_eq!(keyboard.next_for_prompt(), Err(String::new()));
    }

    #[test]
    fn editing_keys_are_applied_to_typed_ahead_input() {
        let typed = "wrong\x15caé\x7ft\x1b[A\x1b[1;5D\nend\x04ls";
        let mut keyboard = Keyboard { pending: typed.bytes().collect(), ..Keyboard::default() };
        assert_eq!(keyboard.next_for_prompt(), Ok(Input::Line("cat".into())));
        assert_eq!(keyboard.next_for_prompt(), Ok(Input::Line("end".into())));
        assert_eq!(keyboard.next_for_prompt(), Ok(Input::EndOfFile));
        assert_eq!(keyboard.next_for_prompt(), Err("ls".into()));
    }
}

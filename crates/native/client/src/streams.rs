//! The standard streams and the terminal's echo.

use std::io::{self, Write};
use std::rc::Rc;
use std::time::Duration;

use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, BufReader, Stdin};
use tokio::sync::Mutex;

pub(crate) use echo::Echo;

/// The pause before another write to a full pipe that the parent has made non-blocking.
const FULL_PIPE_PAUSE: Duration = Duration::from_millis(5);

/// Writes at once. As in Go, a closed pipe ends the process and other errors are ignored.
pub(crate) fn print(stderr: bool, text: &[u8]) {
    let written =
        if stderr { write(&mut io::stderr(), text) } else { write(&mut io::stdout(), text) };
    if written.is_err_and(|error| error.kind() == io::ErrorKind::BrokenPipe) {
        crate::signals::die_of_closed_pipe();
    }
}

fn write(out: &mut dyn Write, mut text: &[u8]) -> io::Result<()> {
    loop {
        let step = match text {
            [] => out.flush().map(|()| None),
            _ => out.write(text).map(Some),
        };
        match step {
            Ok(None) => return Ok(()),
            Ok(Some(0)) => return Err(io::ErrorKind::WriteZero.into()),
            Ok(Some(count)) => text = &text[count..],
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                std::thread::sleep(FULL_PIPE_PAUSE);
            }
            Err(error) => return Err(error),
        }
    }
}

/// Standard input. An error counts as its end.
pub(crate) struct Input {
    /// The reader, and the bytes of a read that was cancelled.
    reader: Mutex<(BufReader<Stdin>, Vec<u8>)>,
    pub(crate) echo: Rc<Echo>,
}

impl Input {
    pub(crate) fn new() -> Input {
        let reader = Mutex::new((BufReader::new(tokio::io::stdin()), Vec::new()));
        Input { reader, echo: Rc::default() }
    }

    pub(crate) async fn read_all(&self) -> Vec<u8> {
        let (reader, read) = &mut *self.reader.lock().await;
        let _ = reader.read_to_end(read).await;
        std::mem::take(read)
    }

    pub(crate) async fn read_line(&self) -> Option<Vec<u8>> {
        #[cfg(not(unix))]
        if self.echo.is_off() {
            let line = tokio::task::spawn_blocking(rpassword::read_password).await;
            return line.ok()?.ok().map(String::into_bytes);
        }
        let (reader, read) = &mut *self.reader.lock().await;
        let _ = reader.read_until(b'\n', read).await;
        Some(std::mem::take(read)).filter(|line| !line.is_empty())
    }
}

#[cfg(unix)]
mod echo {
    use std::cell::Cell;
    use std::io::stdin;

    use nix::sys::termios::{LocalFlags, SetArg, Termios, tcgetattr, tcsetattr};

    /// The terminal's earlier settings, while its echo is off.
    #[derive(Default)]
    pub(crate) struct Echo(Cell<Option<Termios>>);

    impl Echo {
        pub(crate) fn turn_off(&self) {
            let Ok(saved) = tcgetattr(stdin()) else { return };
            let mut hidden = saved.clone();
            hidden.local_flags.remove(LocalFlags::ECHO);
            let _ = tcsetattr(stdin(), SetArg::TCSANOW, &hidden);
            self.0.set(Some(saved));
        }

        /// Returns whether the echo was off.
        pub(crate) fn restore(&self) -> bool {
            let Some(saved) = self.0.take() else { return false };
            let _ = tcsetattr(stdin(), SetArg::TCSANOW, &saved);
            true
        }
    }
}

#[cfg(not(unix))]
mod echo {
    use std::cell::Cell;

    /// Whether the echo is off. The console echoes only during a read, so that read turns it off.
    #[derive(Default)]
    pub(crate) struct Echo(Cell<bool>);

    impl Echo {
        pub(crate) fn turn_off(&self) {
            self.0.set(true);
        }

        pub(crate) fn is_off(&self) -> bool {
            self.0.get()
        }

        /// Returns whether the echo was off.
        pub(crate) fn restore(&self) -> bool {
            self.0.take()
        }
    }
}

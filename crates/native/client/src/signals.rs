//! Signals, as Go's `signal.Notify` and `signal.Stop` handle them.
//!
//! tokio cannot remove a handler. So once the handlers are installed, a task passes each signal to
//! the command if it is listening, and otherwise takes the default action itself.

use std::cell::OnceCell;
use std::rc::Rc;

use etcdctl::Signal;
use tokio::sync::watch;

use crate::streams::Echo;

pub(crate) use platform::die_of_closed_pipe;

/// speakeasy's exit status for a signal at a password prompt.
const PROMPT_INTERRUPTED: i32 = 255;

pub(crate) struct Signals {
    echo: Rc<Echo>,
    /// Each listening future holds a receiver.
    listeners: OnceCell<watch::Sender<Signal>>,
}

impl Signals {
    pub(crate) fn new(echo: Rc<Echo>) -> Signals {
        Signals { echo, listeners: OnceCell::new() }
    }

    pub(crate) fn install(&self) -> &watch::Sender<Signal> {
        self.listeners.get_or_init(|| {
            let listeners = watch::Sender::new(Signal::Interrupt);
            let sender = listeners.clone();
            let echo = self.echo.clone();
            platform::install_handler(Rc::new(move |signal| {
                if echo.restore() {
                    std::process::exit(PROMPT_INTERRUPTED);
                }
                signal.is_some_and(|signal| sender.send(signal).is_ok())
            }));
            listeners
        })
    }

    pub(crate) async fn next(&self) -> Signal {
        let mut receiver = self.install().subscribe();
        // `self` has a sender, so the channel cannot close.
        let _ = receiver.changed().await;
        *receiver.borrow()
    }
}

/// Gets `None` for a signal that no command handles, and returns whether the process goes on.
type Handler = Rc<dyn Fn(Option<Signal>) -> bool>;

#[cfg(unix)]
mod platform {
    use etcdctl::Signal;
    use nix::sys::signal::{self, SigHandler};
    use tokio::signal::unix::{self, SignalKind};

    pub(super) fn install_handler(handler: super::Handler) {
        for (number, known) in [
            (signal::SIGINT, Some(Signal::Interrupt)),
            (signal::SIGTERM, Some(Signal::Terminate)),
            (signal::SIGQUIT, None),
        ] {
            let Ok(mut arrivals) = unix::signal(SignalKind::from_raw(number as i32)) else {
                continue;
            };
            let handler = handler.clone();
            tokio::task::spawn_local(async move {
                while arrivals.recv().await.is_some() {
                    if !handler(known) {
                        die_of_signal(number);
                    }
                }
            });
        }
    }

    pub(crate) fn die_of_closed_pipe() -> ! {
        die_of_signal(signal::SIGPIPE)
    }

    fn die_of_signal(number: signal::Signal) -> ! {
        // SAFETY: the default action runs none of this program's code.
        let _ = unsafe { signal::signal(number, SigHandler::SigDfl) };
        let _ = signal::raise(number);
        // The kernel protects process 1 from the default action.
        std::process::exit(128 + number as i32)
    }
}

#[cfg(not(unix))]
mod platform {
    use etcdctl::Signal;

    pub(super) fn install_handler(handler: super::Handler) {
        tokio::task::spawn_local(async move {
            while tokio::signal::ctrl_c().await.is_ok() {
                if !handler(Some(Signal::Interrupt)) {
                    std::process::exit(130);
                }
            }
        });
    }

    pub(crate) fn die_of_closed_pipe() -> ! {
        std::process::exit(141)
    }
}

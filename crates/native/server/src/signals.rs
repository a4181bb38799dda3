//! The process's contact with its supervisor: SIGTERM and SIGINT (`pkg/osutil/interrupt_unix.go`),
//! and systemd's readiness notification.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Signal {
    Interrupt,
    #[cfg_attr(not(unix), expect(dead_code))]
    Terminate,
}

impl Signal {
    /// Go's name for it.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Signal::Interrupt => "interrupt",
            Signal::Terminate => "terminated",
        }
    }
}

#[cfg(unix)]
mod platform {
    use nix::sys::signal::{self, SigHandler};
    use tokio::signal::unix::{self, SignalKind};

    use super::Signal;

    /// While this exists, the two signals do not end the process.
    pub(crate) struct Signals(unix::Signal, unix::Signal);

    impl Signals {
        pub(crate) fn catch() -> std::io::Result<Signals> {
            let interrupt = SignalKind::interrupt();
            let terminate = SignalKind::terminate();
            Ok(Signals(unix::signal(interrupt)?, unix::signal(terminate)?))
        }

        pub(crate) async fn next(&mut self) -> Signal {
            tokio::select! {
                _ = self.0.recv() => Signal::Interrupt,
                _ = self.1.recv() => Signal::Terminate,
            }
        }
    }

    /// `sd_notify`, for a service of `Type=notify`.
    pub(crate) fn notify_ready() {
        let Some(path) = std::env::var_os("NOTIFY_SOCKET") else { return };
        let socket = std::os::unix::net::UnixDatagram::unbound();
        let _ = socket.and_then(|socket| socket.send_to(b"READY=1", path));
    }

    impl Signal {
        /// Ends the process with this signal. Returns only in process 1, which the kernel protects.
        pub(crate) fn raise(self) {
            let number = if self == Signal::Interrupt { signal::SIGINT } else { signal::SIGTERM };
            // SAFETY: the default action runs none of this program's code.
            let _ = unsafe { signal::signal(number, SigHandler::SigDfl) };
            let _ = signal::raise(number);
        }
    }
}

#[cfg(not(unix))]
mod platform {
    use super::Signal;

    pub(crate) struct Signals;

    impl Signals {
        pub(crate) fn catch() -> std::io::Result<Signals> {
            Ok(Signals)
        }

        pub(crate) async fn next(&mut self) -> Signal {
            if tokio::signal::ctrl_c().await.is_err() {
                std::future::pending::<()>().await;
            }
            Signal::Interrupt
        }
    }

    pub(crate) fn notify_ready() {}

    impl Signal {
        pub(crate) fn raise(self) {}
    }
}

pub(crate) use platform::{Signals, notify_ready};

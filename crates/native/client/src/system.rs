//! The process as etcdctl's [`System`].

use std::time::{Duration, Instant};

use etcdctl::dial::Dialer;
use etcdctl::{ChildExit, Files, LocalFuture, Signal, System};
use proto::{Profile, Release};
use transport::os::{self, OsFiles};

use crate::child;
use crate::dialer::Network;
use crate::locks::Locks;
use crate::signals::Signals;
use crate::streams::{self, Input};

pub(crate) struct Process {
    release: Release,
    started: Instant,
    input: Input,
    signals: Signals,
    locks: Locks,
    network: Network,
}

impl Process {
    pub(crate) fn new(release: Release) -> Process {
        let input = Input::new();
        Process {
            release,
            started: Instant::now(),
            signals: Signals::new(input.echo.clone()),
            input,
            locks: Locks::default(),
            network: Network::new(release.profile),
        }
    }
}

impl System for Process {
    fn profile(&self) -> Profile {
        self.release.profile
    }

    fn release(&self) -> Release {
        self.release
    }

    fn env(&self) -> Vec<(String, String)> {
        std::env::vars_os()
            .map(|(name, value)| (os::encode_os_str(&name), os::encode_os_str(&value)))
            .collect()
    }

    fn read_stdin(&self) -> LocalFuture<'_, Vec<u8>> {
        Box::pin(self.input.read_all())
    }

    fn read_line(&self) -> LocalFuture<'_, Option<Vec<u8>>> {
        Box::pin(self.input.read_line())
    }

    fn is_terminal(&self) -> bool {
        std::io::IsTerminal::is_terminal(&std::io::stdin())
    }

    fn set_echo(&self, is_on: bool) {
        if is_on {
            self.input.echo.restore();
        } else if self.is_terminal() {
            self.signals.install();
            self.input.echo.turn_off();
        }
    }

    fn print(&self, stderr: bool, text: &[u8]) {
        streams::print(stderr, text);
    }

    fn now_us(&self) -> u64 {
        self.started.elapsed().as_micros() as u64
    }

    fn wall_us(&self) -> u64 {
        os::wall_us()
    }

    fn sleep_us(&self, us: u64) -> LocalFuture<'_, ()> {
        Box::pin(tokio::time::sleep(Duration::from_micros(us)))
    }

    fn dialer(&self) -> Option<&dyn Dialer> {
        Some(&self.network)
    }

    fn wait_for_signal(&self) -> LocalFuture<'_, Signal> {
        Box::pin(self.signals.next())
    }

    fn run_program<'a>(
        &'a self,
        argv: &'a [String],
        env: &'a [(String, String)],
    ) -> LocalFuture<'a, ChildExit> {
        Box::pin(child::run(argv, env))
    }

    fn files(&self) -> &dyn Files {
        &OsFiles
    }

    fn check_database(&self, path: &str) {
        if let Some(warning) = etcdctl::describe_database_lag(self.files(), path) {
            self.print(true, warning.as_bytes());
        }
    }

    fn lock_file<'a>(&'a self, path: &'a str) -> LocalFuture<'a, ()> {
        Box::pin(self.locks.acquire(path))
    }

    fn random_u64(&self) -> u64 {
        os::random_u64()
    }
}

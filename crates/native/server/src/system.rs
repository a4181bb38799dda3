//! This process as the host of `etcdmain`: its standard streams, files, clock and randomness.

use std::fs::File;
use std::io::{self, Write as _};
use std::time::Instant;

use etcdctl::Files;
use etcdmain::{Exit, Host, LocalFuture, LogOutput, System};
use member::Micros;
use proto::Release;
use transport::os::{self, OsFiles};

/// The status that a shell reports for a program killed by SIGPIPE.
const CLOSED_PIPE: Exit = Exit(141);

pub(crate) struct Process {
    release: Release,
    seed: u64,
}

impl Process {
    pub(crate) fn new() -> Result<Process, String> {
        Ok(Process { release: os::release_from_env()?, seed: os::random_u64() })
    }
}

/// The time of a member's turns: Unix time that advances monotonically. It does not restart at
/// zero, because request ids must not repeat after a restart.
#[derive(Clone, Copy)]
pub(crate) struct Clock {
    started: Instant,
    started_us: Micros,
}

impl Clock {
    pub(crate) fn start() -> Clock {
        Clock { started: Instant::now(), started_us: os::wall_us() }
    }

    pub(crate) fn now_us(&self) -> Micros {
        self.started_us + self.started.elapsed().as_micros() as Micros
    }
}

pub(crate) enum Stream {
    Stdout,
    Stderr,
    File(File),
}

impl Stream {
    fn standard(stderr: bool) -> Stream {
        if stderr { Stream::Stderr } else { Stream::Stdout }
    }

    pub(crate) fn write_all(&self, text: &str) -> Result<(), Exit> {
        let written = match self {
            Stream::Stdout => io::stdout().write_all(text.as_bytes()),
            Stream::Stderr => io::stderr().write_all(text.as_bytes()),
            Stream::File(file) => (&*file).write_all(text.as_bytes()),
        };
        match written {
            Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Err(CLOSED_PIPE),
            _ => Ok(()),
        }
    }
}

impl LogOutput for Stream {
    fn write<'a>(&'a self, line: &'a str) -> LocalFuture<'a, Result<(), Exit>> {
        Box::pin(std::future::ready(self.write_all(line)))
    }
}

impl System for Process {
    fn host(&self) -> Host {
        Host::Native
    }

    fn release(&self) -> Release {
        self.release
    }

    fn wall_us(&self) -> u64 {
        os::wall_us()
    }

    fn epoch_us(&self) -> u64 {
        0
    }

    fn seed(&self) -> u64 {
        self.seed
    }

    fn files(&self) -> &dyn Files {
        &OsFiles
    }

    fn absolute_path(&self, path: &str) -> String {
        std::path::absolute(os::decode_path(path))
            .map_or(path.into(), |it| os::encode_os_str(it.as_os_str()))
    }

    fn print(&self, stderr: bool, text: String) -> LocalFuture<'_, Result<(), Exit>> {
        Box::pin(std::future::ready(Stream::standard(stderr).write_all(&text)))
    }

    fn open_log(&self, path: &str) -> Result<Option<Box<dyn LogOutput>>, String> {
        let file = File::options().create(true).append(true).open(os::decode_path(path));
        Ok(Some(Box::new(Stream::File(file.map_err(|error| os::go_error(&error))?))))
    }

    fn standard_log(&self, stderr: bool) -> Option<Box<dyn LogOutput>> {
        Some(Box::new(Stream::standard(stderr)))
    }
}

//! A process of a simulated machine as the host of `etcdmain`.

use core::net::Ipv4Addr;

use ::etcdctl::Files;
use etcdmain::{Host, LocalFuture, LogOutput, System};
use posix::{Exit, Fd, Kind, Process, WriteError};
use proto::Release;

use crate::go_files::{GoFiles, go_error};

pub(super) struct ProcessSystem<'p> {
    process: &'p Process,
    files: GoFiles,
}

impl ProcessSystem<'_> {
    pub(super) fn new(process: &Process) -> ProcessSystem<'_> {
        ProcessSystem { process, files: GoFiles::for_process(process) }
    }
}

impl System for ProcessSystem<'_> {
    fn host(&self) -> Host {
        Host::Simulated
    }

    fn flag_table(&self) -> String {
        self.process
            .kernel
            .extensions()
            .get::<super::FlagTable>()
            .map_or_else(String::new, |it| it.0())
    }

    fn on_shadowed_variable(&self, name: &str) {
        self.process.report(posix::Outcome::ShadowedVariable(name.into()));
    }

    fn on_invalid_flags(&self, text: &str) {
        self.process.note_failure(posix::FailureKind::Flags, text);
    }

    fn release(&self) -> Release {
        self.process.kernel.release()
    }

    fn wall_us(&self) -> u64 {
        self.process.kernel.wall_us()
    }

    fn epoch_us(&self) -> u64 {
        self.process.kernel.epoch_us()
    }

    fn seed(&self) -> u64 {
        self.process.kernel.seed()
    }

    fn files(&self) -> &dyn Files {
        &self.files
    }

    fn absolute_path(&self, path: &str) -> String {
        self.process.absolute_path(path).into_text()
    }

    fn localhost(&self) -> Ipv4Addr {
        let address = self.process.kernel.resolve("localhost");
        address.and_then(|it| it.parse().ok()).unwrap_or(Ipv4Addr::LOCALHOST)
    }

    fn print(&self, stderr: bool, text: String) -> LocalFuture<'_, Result<(), Exit>> {
        if stderr {
            Box::pin(self.process.eprint(text))
        } else {
            Box::pin(self.process.print(text))
        }
    }

    fn open_log(&self, path: &str) -> Result<Option<Box<dyn LogOutput>>, String> {
        let process = self.process;
        match process
            .files()
            .create(&process.absolute_path(path), process.user)
            .map_err(go_error)?
        {
            Kind::File(file) => {
                Ok(Some(Box::new(FdLogOutput(Fd::file(&process.kernel, file, true)))))
            }
            _ => Ok(None),
        }
    }

    fn standard_log(&self, stderr: bool) -> Option<Box<dyn LogOutput>> {
        Some(Box::new(FdLogOutput(self.process.io.get(if stderr { 2 } else { 1 })?)))
    }
}

struct FdLogOutput(Fd);

impl LogOutput for FdLogOutput {
    fn write<'a>(&'a self, line: &'a str) -> LocalFuture<'a, Result<(), Exit>> {
        Box::pin(async {
            match self.0.write(line.as_bytes()).await {
                Err(error @ WriteError::BrokenPipe) => Err(error.into()),
                _ => Ok(()),
            }
        })
    }
}

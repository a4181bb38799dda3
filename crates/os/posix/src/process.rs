//! A running program: its arguments, environment and descriptors, and the helpers that tools use.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::hash::{BuildHasherDefault, DefaultHasher};
use std::rc::Rc;

use crate::bytes::{ByteString, to_strings};
use crate::files::{Files, FsError, IS_DIRECTORY, Kind, NO_SPACE, NOT_FOUND};
use crate::future::LocalFuture;
use crate::io::{Fd, Io, WriteError};
use crate::kernel::Kernel;
use crate::limits;
use crate::options::{OptionError, coreutils_option_error};
use crate::path;
use crate::reader::Reader;
use crate::signals::{Proc, ProcessFuture};
use crate::user::User;

/// A program: an async function from a process to its exit status.
///
/// A future's code is compiled in every crate that boxes or polls it. A function that returns a
/// program is therefore `#[inline(never)]`, and a table of programs is a `static`. Otherwise their
/// callers' crates would compile the programs again.
pub type Program = fn(Process) -> LocalFuture<'static, ToolResult>;

/// An exit status, or an early end.
pub type ToolResult = Result<i32, Exit>;

/// Ends the program at once with this status (141: killed by SIGPIPE).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exit(pub i32);

impl From<WriteError> for Exit {
    fn from(error: WriteError) -> Self {
        Exit(if error == WriteError::BrokenPipe { 141 } else { 1 })
    }
}

/// Maximum nesting of shells and programs, to avoid a stack overflow.
pub const DEPTH_MAX: u32 = limits::NESTING.max as u32;

/// Exported variables, in the order in which they were first set.
pub type Env<Value = ByteString> =
    indexmap::IndexMap<String, Value, BuildHasherDefault<DefaultHasher>>;

#[derive(Clone)]
pub struct Process {
    /// The words of the command, its name first.
    pub args: Vec<ByteString>,
    pub env: Env,
    pub cwd: ByteString,
    pub user: User,
    pub io: Io,
    /// The machine that it runs on.
    pub kernel: Rc<dyn Kernel>,
    /// Its pid, its group and its signals.
    pub proc: Rc<Proc>,
    /// The number of enclosing shells.
    pub depth: u32,
}

impl Process {
    /// Runs the program named by `args` until it exits or a signal kills it.
    pub fn run(self) -> ProcessFuture {
        let proc = self.proc.clone();
        let kernel = self.kernel.as_process(proc.pid);
        proc.run_main(kernel.programs().run(Process { kernel: kernel.clone(), ..self }))
    }

    /// Creates a child process with other arguments. It inherits everything else.
    pub fn child<W: Into<ByteString>>(&self, words: impl IntoIterator<Item = W>) -> Process {
        let proc = self.kernel.add_process(self.proc.pid, Some(self.proc.group()));
        let args = words.into_iter().map(Into::into).collect();
        Process { args, proc, depth: self.depth + 1, ..self.clone() }
    }

    /// The same process as another user.
    pub fn as_user(self, user: User) -> Process {
        Process { kernel: self.kernel.as_user(user), user, ..self }
    }

    /// The value of `PATH`.
    pub fn search_path(&self) -> Cow<'_, str> {
        self.env.get("PATH").map_or(Cow::Borrowed(""), ByteString::text)
    }

    /// The command's first word.
    pub fn name(&self) -> Cow<'_, str> {
        self.args.first().map_or(Cow::Borrowed(""), ByteString::text)
    }

    /// The command's first word without its directory, for programs that have several names.
    pub fn program_name(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(self.args.first().map_or(&[], |word| path::file_name(word)))
    }

    /// The arguments after the command name.
    pub fn arguments(&self) -> &[ByteString] {
        self.args.get(1..).unwrap_or_default()
    }

    /// The arguments after the command name, as text.
    pub fn text_arguments(&self) -> Vec<String> {
        to_strings(self.arguments())
    }

    pub async fn print(&self, bytes: impl AsRef<[u8]>) -> Result<(), Exit> {
        match self.io.write(1, bytes.as_ref()).await {
            Ok(()) => Ok(()),
            Err(WriteError::BrokenPipe) => Err(Exit(141)),
            Err(error) => {
                let why =
                    if error == WriteError::NoSpace { NO_SPACE } else { "Bad file descriptor" };
                let text = format!("{}: write error: {why}\n", self.name());
                let _ = self.io.write(2, text.as_bytes()).await;
                Err(Exit(1))
            }
        }
    }

    pub async fn eprint(&self, text: impl AsRef<[u8]>) -> Result<(), Exit> {
        self.proc.errors.borrow_mut().add_text(text.as_ref());
        match self.io.write(2, text.as_ref()).await {
            Err(WriteError::BrokenPipe) => Err(Exit(141)),
            _ => Ok(()),
        }
    }

    /// Prints `NAME: text` on standard error and returns `status`.
    pub async fn fail(&self, status: i32, text: impl AsRef<str>) -> ToolResult {
        self.eprint(format!("{}: {}\n", self.name(), text.as_ref())).await?;
        Ok(status)
    }

    /// Refuses an interactive shell in a script ([`Io::refuse_in_script`]). `instead` is a form of
    /// the command that runs another one.
    pub async fn refuse_shell_in_script(&self, instead: &str) {
        let command = to_strings(&self.args).join(" ");
        let message = format!(
            "'{command}' starts an interactive shell, which a script cannot use; write '{instead}', \
             or give it the commands in a here-document"
        );
        self.io.refuse_in_script(message).await;
    }

    /// Reports a rejected option as most of coreutils do, and returns `status`.
    pub async fn report_option_error(&self, status: i32, refused: &OptionError) -> ToolResult {
        self.eprint(coreutils_option_error(&self.name(), refused)).await?;
        Ok(status)
    }

    pub fn files(&self) -> &dyn Files {
        self.kernel.files()
    }

    /// Exported variables as text.
    pub fn env_texts(&self) -> BTreeMap<String, String> {
        self.env.iter().map(|(name, value)| (name.clone(), value.text().into())).collect()
    }

    /// The host name that programs report.
    pub fn host_name(&self) -> String {
        self.env.get("HOSTNAME").map_or_else(|| self.kernel.name().into(), ToString::to_string)
    }

    pub fn absolute_path(&self, name: impl AsRef<[u8]>) -> ByteString {
        self.kernel.absolute(&self.cwd, name.as_ref())
    }

    /// The paths that the arguments may refer to. Includes the working directory if there are no
    /// operands.
    pub fn referenced_paths(&self) -> Vec<ByteString> {
        path::referenced_paths(&self.cwd, self.arguments())
    }

    /// The absolute path, once everything at or below it can be used. Only data directories take
    /// time ([`crate::DataDirs`]).
    pub fn locate(&self, name: &[u8]) -> LocalFuture<'_, ByteString> {
        let path = self.absolute_path(name);
        Box::pin(async move {
            if self.kernel.is_stale(&path) {
                self.kernel.fetch_data_dirs(std::slice::from_ref(&path)).await;
            }
            path
        })
    }

    /// Opens a file for reading; `-` is standard input.
    pub fn open(&self, name: impl AsRef<[u8]>) -> LocalFuture<'_, Result<Reader, FsError>> {
        self.open_name(name.as_ref().into())
    }

    fn open_name(&self, name: ByteString) -> LocalFuture<'_, Result<Reader, FsError>> {
        Box::pin(async move {
            if name == "-" {
                return Ok(self.stdin());
            }
            let fd = match self.open_fd(&name) {
                Some(fd) => fd?,
                None if name.is_empty() => return Err(NOT_FOUND),
                None => match self.kernel.open_for_read(&self.locate(&name).await)? {
                    Kind::Directory => return Err(IS_DIRECTORY),
                    Kind::File(file) => Fd::file(&self.kernel, file, false),
                    Kind::Device(device) => Fd::device(&self.kernel, device),
                    // `open_for_read` follows links, so it never returns one.
                    Kind::Link(_) => return Err(NOT_FOUND),
                },
            };
            Ok(Reader::for_process(self, fd))
        })
    }

    /// The descriptor for `/dev/stdin`, `/dev/stdout`, `/dev/stderr` or `/dev/fd/N`; `None` for any
    /// other path.
    pub fn open_fd(&self, name: &[u8]) -> Option<Result<Fd, FsError>> {
        let number = match name {
            b"/dev/stdin" => Some(0),
            b"/dev/stdout" => Some(1),
            b"/dev/stderr" => Some(2),
            _ => std::str::from_utf8(name.strip_prefix(b"/dev/fd/")?)
                .ok()
                .and_then(|n| n.parse().ok()),
        };
        Some(number.and_then(|number| self.io.get(number)).ok_or(NOT_FOUND))
    }

    pub fn stdin(&self) -> Reader {
        Reader::for_process(self, self.io.get(0).unwrap_or(Fd::Null))
    }

    /// Everything in the named files (standard input if none), with errors reported as coreutils
    /// do; the flag is false if a file could not be read.
    pub async fn read_files(&self, names: &[ByteString]) -> Result<(Vec<u8>, bool), Exit> {
        let mut all = Vec::new();
        let mut fine = true;
        let stdin = ["-".into()];
        for name in if names.is_empty() { &stdin } else { names } {
            match self.open(name).await {
                Ok(mut reader) => {
                    all.extend(reader.read_to_end().await);
                    if let Err(error) = limits::INPUT.check(all.len()) {
                        return Err(Exit(self.fail(1, error).await?));
                    }
                }
                Err(error) => {
                    self.eprint(format!("{}: {name}: {error}\n", self.name())).await?;
                    fine = false;
                }
            }
        }
        Ok((all, fine))
    }
}

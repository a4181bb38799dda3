//! Command lookup and execution on a machine with this shell: the shell itself, builtins run as
//! programs, scripts and tools.

use std::rc::Rc;

use posix::{
    ByteString, DENIED, Exit, FsError, IS_DIRECTORY, Kernel, Kind, LocalFuture, NotStarted,
    Preinstalled, Process, Program, ProgramFile, Programs, RUN, USUAL_PATH, carry,
    is_foreign_program, path,
};
use primitives::Micros;
use proto::{Profile, Release};

use crate::shell::{Run, Shell};
use crate::{builtins, interp, sh};

/// Called with the time, arguments and exit status of each tool that exits.
pub type Ended = Rc<dyn Fn(Micros, &[ByteString], i32)>;

/// The programs of a machine, as its shell finds and starts them.
pub struct Commands {
    /// The profile of etcd and its tools.
    pub profile: Profile,
    /// The tools by name.
    pub tools: fn(&str, Profile) -> Option<Program>,
    /// Programs that real machines have and this one has not. Their names answer
    /// `NAME: not in this lab` with status 127 instead of pretending that they do not exist.
    pub absent: &'static [&'static str],
    /// Like `absent`, for standard programs: a lookup finds them, but they cannot be run.
    pub usual: &'static [&'static str],
    /// Whether etcd and its tools are preinstalled. If not, they must be downloaded.
    pub has_etcd: bool,
    pub ended: Ended,
}

/// The programs in an etcd release archive.
const OF_ETCD: [&str; 3] = ["etcd", "etcdctl", "etcdutl"];

/// Virtual time that it takes to start a program.
const START_US: u64 = 500;

/// Exit status for a command that is not found.
const STATUS_NOT_FOUND: i32 = 127;

/// The name without a leading `/usr/bin/` or `/bin/`.
fn base(name: &str) -> &str {
    name.strip_prefix("/usr/bin/").or(name.strip_prefix("/bin/")).unwrap_or(name)
}

/// Builtins that are programs, too.
pub const BUILTIN_PROGRAMS: [&str; 8] =
    ["[", "echo", "false", "kill", "printf", "pwd", "test", "true"];

/// The result of resolving a command name.
enum Resolved {
    Tool(Program, Release),
    /// A path to a file, which may not exist.
    File(String),
    Builtin,
    /// A real program that the lab does not support.
    Absent,
    Nothing,
}

impl Commands {
    fn is_absent(&self, name: &str) -> bool {
        self.absent.contains(&name) || self.usual.contains(&name)
    }

    fn find(&self, name: &str) -> Option<Program> {
        match name {
            "sh" | "bash" => Some(|process| Box::pin(sh::sh(process))),
            _ if !self.has_etcd && OF_ETCD.contains(&name) => None,
            _ => (self.tools)(name, self.profile),
        }
    }

    /// Some builtins have programs of the same name beside them, as on real machines.
    fn has(&self, name: &str) -> bool {
        self.find(name).is_some() || self.usual.contains(&name) || BUILTIN_PROGRAMS.contains(&name)
    }

    /// Whether the program exists without a file. That is the case in containers, whose images are
    /// not unpacked, and on machines without an image.
    fn has_without_file(&self, kernel: &dyn Kernel, name: &str) -> bool {
        !is_preinstalled(kernel, name) && self.has(name)
    }

    /// The program with this name, for a release of etcd.
    fn program(&self, name: &str, release: Release) -> Resolved {
        let tool = match name {
            "sh" | "bash" => self.find(name),
            _ => (self.tools)(name, release.profile),
        };
        match tool {
            Some(program) => Resolved::Tool(program, release),
            None if self.is_absent(name) => Resolved::Absent,
            // As in `env echo x` or `/bin/true`.
            None if builtins::find(name).is_some() => Resolved::Builtin,
            None => Resolved::Nothing,
        }
    }

    fn meant(&self, process: &Process) -> Resolved {
        let (name, kernel) = (&*process.name(), &*process.kernel);
        let has_no_file = |name: &str| self.has_without_file(kernel, base(name));
        let file = match name.contains('/') {
            // A file at that path takes precedence over the built-in program.
            true => Some(name.to_string()).filter(|_| {
                !has_no_file(name) && !self.absent.contains(&base(name))
                    || kernel.exists(&process.path(name))
            }),
            // Like `execvp`, use a default if `PATH` is unset.
            false if !process.env.contains_key("PATH") => {
                in_path(kernel, USUAL_PATH, name, has_no_file)
            }
            false => in_path(kernel, &process.search_path(), name, has_no_file),
        };
        let Some(file) = file else {
            let name = base(name);
            return match is_preinstalled(kernel, name) || !self.has_etcd && OF_ETCD.contains(&name)
            {
                true => Resolved::Nothing,
                false => self.program(name, self.profile.release()),
            };
        };
        let path = process.path(&file);
        let stub = match kernel.kind(&path) {
            Ok(Kind::File(data)) if can_run(kernel, &path) => {
                ProgramFile::read(&data.borrow().bytes)
            }
            _ => None,
        };
        match stub.map(|stub| self.program(&stub.name, stub.release)) {
            None | Some(Resolved::Nothing) => Resolved::File(file),
            Some(resolved) => resolved,
        }
    }
}

/// Whether the machine's image installed the program as a file that this view can see.
fn is_preinstalled(kernel: &dyn Kernel, name: &str) -> bool {
    let installed = kernel.residents().get::<Preinstalled>();
    !kernel.is_container() && installed.is_some_and(|installed| installed.0.contains(&name))
}

/// Searches `PATH` for a file that the user may execute. Returns `None` if a program without a file
/// comes first.
fn in_path(
    kernel: &dyn Kernel,
    path: &str,
    name: &str,
    has_no_file: impl Fn(&str) -> bool,
) -> Option<String> {
    for directory in path.split(':').filter(|directory| directory.starts_with('/')) {
        let file = format!("{}/{name}", directory.trim_end_matches('/'));
        if can_run(kernel, &path::normal(b"/", &file)) {
            return Some(file);
        }
        if ["/usr/bin", "/bin"].contains(&directory) && has_no_file(name) {
            return None;
        }
    }
    None
}

impl Programs for Commands {
    fn locate(&self, kernel: &dyn Kernel, path: &str, name: &str) -> Option<String> {
        let has_no_file = |name: &str| self.has_without_file(kernel, name);
        if name.contains('/') {
            let is_file = name.starts_with('/') && can_run(kernel, &path::normal(b"/", name));
            return (is_file || has_no_file(base(name))).then(|| name.into());
        }
        let file = in_path(kernel, path, name, has_no_file);
        file.or_else(|| has_no_file(name).then(|| format!("/usr/bin/{name}")))
    }

    fn startable(&self, process: &Process) -> Result<(), NotStarted> {
        match self.meant(process) {
            Resolved::Tool(..) | Resolved::Builtin | Resolved::Absent => Ok(()),
            Resolved::Nothing => Err(NotStarted::NotInPath),
            Resolved::File(name) => match process.files().node(&process.path(&name)) {
                Ok(_) if can_run(&*process.kernel, &process.path(&name)) => Ok(()),
                Ok(_) => Err(NotStarted::Path(DENIED)),
                Err(error) => Err(NotStarted::Path(error)),
            },
        }
    }

    fn run(&self, process: Process) -> LocalFuture<'static, i32> {
        let name = process.name().into_owned();
        match self.meant(&process) {
            Resolved::Tool(program, release) => {
                let kernel = match process.kernel.release() == release {
                    true => process.kernel.clone(),
                    false => process.kernel.as_release(release),
                };
                Box::pin(start(Process { kernel, ..process }, program, self.ended.clone()))
            }
            Resolved::Absent => {
                Box::pin(refuse(process, format!("{name}: not in this lab\n"), STATUS_NOT_FOUND))
            }
            Resolved::File(path) => Box::pin(file(process, path)),
            Resolved::Builtin => Box::pin(builtin(process)),
            Resolved::Nothing => {
                let text = format!("bash: {name}: command not found\n");
                Box::pin(refuse(process, text, STATUS_NOT_FOUND))
            }
        }
    }
}

/// Runs a tool to its exit status.
async fn start(process: Process, program: Program, ended: Ended) -> i32 {
    let (kernel, words) = (process.kernel.clone(), process.args.clone());
    process.proc.exec(&process);
    kernel.sleep_us(START_US).await;
    kernel.fetch_data_dirs(&process.paths()).await;
    let (Ok(status) | Err(Exit(status))) = program(process).await;
    kernel.return_data_dirs();
    ended(kernel.now_us(), &words, status);
    status
}

async fn refuse(process: Process, text: String, status: i32) -> i32 {
    let _ = process.err(text).await;
    status
}

/// A file that this user may execute.
fn can_run(kernel: &dyn Kernel, path: &[u8]) -> bool {
    matches!(kernel.kind(path), Ok(Kind::File(_))) && kernel.access(path, RUN).is_ok()
}

/// `./script.sh`.
async fn file(process: Process, name: String) -> i32 {
    let node = process.files().node(&process.path(&name));
    let is_denied = !can_run(&*process.kernel, &process.path(&name));
    let (error, status): (FsError, i32) = match node.map(|node| node.kind) {
        Ok(Kind::File(_)) if is_denied => (DENIED, 126),
        Ok(Kind::File(file)) if is_foreign_program(&file.borrow().bytes) => {
            ("cannot execute binary file: Exec format error", 126)
        }
        Ok(Kind::File(file)) => {
            let text = carry(&file.borrow().bytes);
            let args: Vec<String> = process.words().iter().map(|word| carry(word)).collect();
            return sh::script(&process, &name, &args, &text).await;
        }
        Ok(_) => (IS_DIRECTORY, 126),
        Err(error) => (error, STATUS_NOT_FOUND),
    };
    refuse(process, format!("bash: {name}: {error}\n"), status).await
}

async fn builtin(process: Process) -> i32 {
    let mut shell = Shell::of(&process);
    let mut words: Vec<String> = process.args.iter().map(|word| carry(word)).collect();
    if let Some(name) = words.first_mut() {
        *name = process.program().into_owned();
    }
    let io = process.io.clone();
    let run: Run = shell.run(words, &io).await;
    interp::finish(run, &shell)
}

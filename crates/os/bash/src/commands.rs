//! Command lookup and execution on a machine with this shell: the shell itself, builtins run as
//! programs, scripts and tools.

use std::rc::Rc;

use frame::Micros;
use posix::{
    ByteString, DENIED, Exit, FsError, IS_DIRECTORY, Kernel, Kind, LocalFuture, Node, NotStarted,
    Process, Program, ProgramFile, Programs, RUN, User, carry, is_foreign_program, path,
};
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
const BUILTIN_PROGRAMS: [&str; 8] = ["[", "echo", "false", "kill", "printf", "pwd", "test", "true"];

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

    fn meant(&self, process: &Process) -> Resolved {
        let name = &*process.name();
        let file = match name.contains('/') {
            // A file at that path takes precedence over the preinstalled program.
            true => Some(name.to_string()).filter(|_| {
                let is_usual =
                    self.find(base(name)).is_some() || BUILTIN_PROGRAMS.contains(&base(name));
                !is_usual || process.files().node(&process.path(name)).is_ok()
            }),
            false => in_path(&*process.kernel, &process.search_path(), name, |_| self.has(name)),
        };
        let program = file.as_ref().and_then(|file| {
            let bytes = process.files().read(&process.path(file)).ok()?;
            let program = ProgramFile::read(&bytes)?;
            let code = (self.tools)(&program.name, program.release.profile)?;
            Some((code, program.release))
        });
        match (program, self.find(base(name)), file) {
            (Some((program, release)), ..) => Resolved::Tool(program, release),
            (None, Some(program), None) => Resolved::Tool(program, self.profile.release()),
            (None, _, None) if self.is_absent(base(name)) => Resolved::Absent,
            (None, _, Some(file)) if !name.contains('/') || !self.is_absent(base(name)) => {
                Resolved::File(file)
            }
            (None, _, Some(_)) => Resolved::Absent,
            // As in `env echo x` or `/bin/true`.
            (None, _, None) if builtins::find(base(name)).is_some() => Resolved::Builtin,
            _ => Resolved::Nothing,
        }
    }
}

/// Searches `PATH` for a file that the user may execute. Returns `None` if a preinstalled program
/// comes first.
fn in_path(
    kernel: &dyn Kernel,
    path: &str,
    name: &str,
    is_usual: impl Fn(&str) -> bool,
) -> Option<String> {
    for directory in path.split(':').filter(|directory| directory.starts_with('/')) {
        let file = format!("{}/{name}", directory.trim_end_matches('/'));
        let node = kernel.files().node(&path::normal(b"/", &file));
        if node.is_ok_and(|node| can_run(&node, kernel.user())) {
            return Some(file);
        }
        if ["/usr/bin", "/bin"].contains(&directory) && is_usual(name) {
            return None;
        }
    }
    None
}

impl Programs for Commands {
    fn locate(&self, kernel: &dyn Kernel, path: &str, name: &str) -> Option<String> {
        if name.contains('/') {
            return self.has(base(name)).then(|| name.into());
        }
        let file = in_path(kernel, path, name, |_| self.has(name));
        file.or_else(|| self.has(name).then(|| format!("/usr/bin/{name}")))
    }

    fn startable(&self, process: &Process) -> Result<(), NotStarted> {
        match self.meant(process) {
            Resolved::Tool(..) | Resolved::Builtin | Resolved::Absent => Ok(()),
            Resolved::Nothing => Err(NotStarted::NotInPath),
            Resolved::File(name) => match process.files().node(&process.path(name)) {
                Ok(node) if can_run(&node, process.kernel.user()) => Ok(()),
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
    process.proc.becomes(&words);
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
fn can_run(node: &Node, user: User) -> bool {
    matches!(node.kind, Kind::File(_)) && node.lets(user, RUN)
}

/// `./script.sh`.
async fn file(process: Process, name: String) -> i32 {
    let node = process.files().node(&process.path(&name));
    let is_denied = node.as_ref().is_ok_and(|node| !can_run(node, process.kernel.user()));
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
        *name = base(name).to_string();
    }
    let io = process.io.clone();
    let run: Run = shell.run(words, &io).await;
    interp::finish(run, &shell)
}

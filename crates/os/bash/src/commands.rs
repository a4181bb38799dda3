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
const NOT_THERE: i32 = 127;

/// The name without a leading `/usr/bin/` or `/bin/`.
fn base(name: &str) -> &str {
    name.strip_prefix("/usr/bin/").or(name.strip_prefix("/bin/")).unwrap_or(name)
}

/// Builtins that are programs, too.
const TWINS: [&str; 8] = ["[", "echo", "false", "kill", "printf", "pwd", "test", "true"];

/// The result of resolving a command name.
enum Meant {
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
        self.find(name).is_some() || self.usual.contains(&name) || TWINS.contains(&name)
    }

    fn meant(&self, process: &Process) -> Meant {
        let name = &*process.name();
        let file = match name.contains('/') {
            // A file at that path takes precedence over the preinstalled program.
            true => Some(name.to_string()).filter(|_| {
                let is_usual = self.find(base(name)).is_some() || TWINS.contains(&base(name));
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
            (Some((program, release)), ..) => Meant::Tool(program, release),
            (None, Some(program), None) => Meant::Tool(program, self.profile.release()),
            (None, _, None) if self.is_absent(base(name)) => Meant::Absent,
            (None, _, Some(file)) if !name.contains('/') || !self.is_absent(base(name)) => {
                Meant::File(file)
            }
            (None, _, Some(_)) => Meant::Absent,
            // As in `env echo x` or `/bin/true`.
            (None, _, None) if builtins::find(base(name)).is_some() => Meant::Builtin,
            _ => Meant::Nothing,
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
    for folder in path.split(':').filter(|folder| folder.starts_with('/')) {
        let file = format!("{}/{name}", folder.trim_end_matches('/'));
        let node = kernel.files().node(&path::normal(b"/", &file));
        if node.is_ok_and(|node| can_run(&node, kernel.user())) {
            return Some(file);
        }
        if ["/usr/bin", "/bin"].contains(&folder) && is_usual(name) {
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
            Meant::Tool(..) | Meant::Builtin | Meant::Absent => Ok(()),
            Meant::Nothing => Err(NotStarted::NotInPath),
            Meant::File(name) => match process.files().node(&process.path(name)) {
                Ok(node) if can_run(&node, process.kernel.user()) => Ok(()),
                Ok(_) => Err(NotStarted::Path(DENIED)),
                Err(error) => Err(NotStarted::Path(error)),
            },
        }
    }

    fn run(&self, process: Process) -> LocalFuture<'static, i32> {
        let name = process.name().into_owned();
        match self.meant(&process) {
            Meant::Tool(program, release) => {
                let kernel = match process.kernel.release() == release {
                    true => process.kernel.clone(),
                    false => process.kernel.as_release(release),
                };
                Box::pin(start(Process { kernel, ..process }, program, self.ended.clone()))
            }
            Meant::Absent => {
                Box::pin(refuse(process, format!("{name}: not in this lab\n"), NOT_THERE))
            }
            Meant::File(path) => Box::pin(file(process, path)),
            Meant::Builtin => Box::pin(builtin(process)),
            Meant::Nothing => {
                let text = format!("bash: {name}: command not found\n");
                Box::pin(refuse(process, text, NOT_THERE))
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
        Err(error) => (error, NOT_THERE),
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

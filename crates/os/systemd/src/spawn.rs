//! Starts commands as systemd does: sets up the environment, user and directories, and captures the
//! output.

use std::collections::BTreeMap;
use std::rc::Rc;

use executor::{PipeReader, pipe};
use posix::{
    ByteString, End, Fd, Io, Kernel, Kind, NotStarted, Proc, Process, USUAL_PATH, User, Watch,
    account, path,
};

use crate::manager::{Main, Manager, OWN_PID, Unit};
use crate::service::{Command, Service, Type};
use crate::words::expanded;

const PIPE_BYTES: usize = 64 << 10;

/// The result of spawning a command.
pub(crate) enum Spawned {
    Runs(Rc<Proc>, Watch),
    /// The process failed before executing its program.
    Broken(Broken),
}

/// The messages and exit status of a process that failed before executing its program.
pub(crate) struct Broken {
    name: String,
    pid: u32,
    texts: Vec<String>,
    pub(crate) status: i32,
}

impl Manager {
    /// Starts a command as systemd does. Fails if no process can be created at all.
    pub(crate) fn spawn(
        self: &Rc<Self>,
        kernel: &Rc<dyn Kernel>,
        unit: &Rc<Unit>,
        service: &Service,
        command: &Command,
    ) -> Result<Spawned, String> {
        let mut env = environment(kernel, service)?;
        let owner = match service.user.as_str() {
            "" => account(kernel.files(), "root"),
            name => account(kernel.files(), name),
        };
        let proc = kernel.add_process(OWN_PID, None);
        let pid = proc.pid;
        let mut unset = Vec::new();
        if let Some(main) = &unit.state.borrow().main {
            env.insert("MAINPID".into(), main.pid.to_string());
        }
        let words = expanded(&command.words, &env, &mut unset);
        for name in unset {
            let text = format!(
                "{}: Referenced but unset environment variable evaluates to an empty string: {name}",
                unit.name
            );
            self.log(&**kernel, &unit.name, text);
        }
        let program = words.first().cloned().unwrap_or_default();
        let name = program.rsplit('/').next().unwrap_or_default().to_string();
        let shown = command.words.clone();
        unit.state.borrow_mut().main = Some(Main { pid, words: shown, end: None });
        let broken = |(step, status): (&str, i32), what: &str, why: &str| {
            let last = format!("Failed at step {step} spawning {program}");
            let texts = [what, &last].map(|text| format!("{}: {text}: {why}", unit.name)).into();
            let name = format!("({name})");
            Ok(Spawned::Broken(Broken { name, pid, texts, status }))
        };
        let Some(owner) = owner else {
            let what = "Failed to determine user credentials";
            return broken(("USER", 217), what, "No such process");
        };
        for directory in &service.directories {
            let _ = kernel.files().make_dirs(directory.as_bytes(), owner.user);
        }
        let cwd: ByteString = match service.cwd.as_str() {
            "" => "/".into(),
            "~" => owner.home.as_str().into(),
            directory => path::normal(b"/", directory.trim_start_matches('-')),
        };
        if !matches!(kernel.files().kind(&cwd), Ok(Kind::Directory)) {
            let what = "Changing to the requested working directory failed";
            return broken(("CHDIR", 200), what, "No such file or directory");
        }
        let sight =
            if owner.user == User::ROOT { kernel.clone() } else { kernel.as_user(owner.user) };
        for (name, value) in [
            ("HOME", &owner.home),
            ("USER", &owner.name),
            ("LOGNAME", &owner.name),
            ("SHELL", &owner.shell),
        ] {
            if owner.user != User::ROOT || name == "HOME" {
                env.entry(name.into()).or_insert_with(|| value.clone());
            }
        }
        if service.kind == Type::Notify {
            env.insert("NOTIFY_SOCKET".into(), "/run/systemd/notify".into());
        }
        let (writer, reader) = pipe(PIPE_BYTES);
        let io =
            Io::console(&sight).with(1, Fd::Writer(writer.clone())).with(2, Fd::Writer(writer));
        let process = Process {
            args: words.iter().map(|word| word.as_str().into()).collect(),
            env: env.into_iter().map(|(name, value)| (name, value.as_str().into())).collect(),
            cwd,
            user: owner.user,
            io,
            kernel: sight,
            proc: proc.clone(),
            depth: 0,
        };
        match process.kernel.programs().startable(&process) {
            Ok(()) => {}
            Err(why) => {
                let why = match why {
                    NotStarted::NotInPath => posix::NOT_FOUND,
                    NotStarted::Path(why) => why,
                };
                let what = format!("Failed to locate executable {program}");
                return broken(("EXEC", 203), &what, why);
            }
        }
        let identifier =
            if service.identifier.is_empty() { name } else { service.identifier.clone() };
        let (manager, heard, unit) = (self.clone(), kernel.clone(), unit.name.clone());
        kernel.executor().spawn(async move {
            manager.listen(&heard, &unit, (&identifier, pid), reader).await;
        });
        Ok(Spawned::Runs(proc, process.run()))
    }

    /// Logs the messages of a process that failed before executing its program.
    pub(crate) fn log_spawn_failure(&self, kernel: &dyn Kernel, unit: &str, broken: &Broken) {
        for text in &broken.texts {
            self.add(kernel, unit, (&broken.name, broken.pid), text.clone());
        }
    }

    /// Copies a process's output to the journal, line by line.
    async fn listen(
        &self,
        kernel: &Rc<dyn Kernel>,
        unit: &str,
        by: (&str, u32),
        reader: PipeReader,
    ) {
        let mut rest: Vec<u8> = Vec::new();
        loop {
            let bytes = reader.read(PIPE_BYTES).await;
            let is_over = bytes.is_empty();
            rest.extend(bytes);
            while let Some(end) = rest.iter().position(|byte| *byte == b'\n') {
                let line: Vec<u8> = rest.drain(..=end).collect();
                self.add(&**kernel, unit, by, String::from_utf8_lossy(&line[..end]).into_owned());
            }
            if is_over {
                if !rest.is_empty() {
                    self.add(&**kernel, unit, by, String::from_utf8_lossy(&rest).into_owned());
                }
                return;
            }
        }
    }
}

/// The error names a file that is missing.
fn environment(
    kernel: &Rc<dyn Kernel>,
    service: &Service,
) -> Result<BTreeMap<String, String>, String> {
    let mut env: BTreeMap<String, String> = [("LANG", "C.UTF-8"), ("PATH", USUAL_PATH)]
        .map(|(name, value)| (name.into(), value.into()))
        .into();
    env.extend(service.env.iter().cloned());
    for (path, may_miss) in &service.env_files {
        let text = match kernel.files().read(path.as_bytes()) {
            Ok(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
            Err(_) if *may_miss => continue,
            Err(error) => return Err(format!("Failed to load environment files: {error}")),
        };
        for line in text.lines().map(str::trim).filter(|line| !line.starts_with(['#', ';'])) {
            if let Some((name, value)) = line.split_once('=') {
                let value = value.trim();
                let quoted = value.strip_prefix('"').and_then(|value| value.strip_suffix('"'));
                let quoted = quoted.or(value.strip_prefix('\'').and_then(|v| v.strip_suffix('\'')));
                env.insert(name.trim().into(), quoted.unwrap_or(value).into());
            }
        }
    }
    Ok(env)
}

/// `code=exited, status=1/FAILURE`, as the journal has it.
pub(crate) fn end_text(end: End) -> String {
    match end {
        End::Status(status) => {
            let name = match status {
                0 => "SUCCESS",
                1 => "FAILURE",
                2 => "INVALIDARGUMENT",
                3 => "NOTIMPLEMENTED",
                4 => "NOPERMISSION",
                5 => "NOTINSTALLED",
                6 => "NOTCONFIGURED",
                7 => "NOTRUNNING",
                200 => "CHDIR",
                203 => "EXEC",
                217 => "USER",
                _ => "n/a",
            };
            format!("code=exited, status={status}/{name}")
        }
        End::Signal(number) => {
            let name = posix::SIGNALS.iter().find(|(_, known)| *known == number);
            format!("code=killed, status={number}/{}", name.map_or("n/a", |(name, _)| name))
        }
    }
}

//! Debian's cron: reads `/etc/crontab`, `/etc/cron.d` and the users' crontabs, and starts their jobs.
//!
//! There is no mail program, so a job's output is discarded. Left out: `cron.allow`, `cron.deny`,
//! PAM, and catching up after the clock is set.

mod programs;
mod table;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use executor::pipe;
use posix::{Env, Fd, Files, Io, Process, Reader, User, find_account};

pub(crate) use self::programs::{crontab, run_parts};
use self::table::Job;
use crate::PIPE_BYTES;
use crate::config::search::list_dir;
use crate::journal::INFO;
use crate::manager::{Manager, OWN_PID};

pub(crate) const UNIT: &str = "cron.service";
pub(crate) const UNIT_FILE: &str = "\
[Unit]
Description=Regular background program processing daemon
Documentation=man:cron(8)

[Service]
ExecStart=/usr/sbin/cron -f

[Install]
WantedBy=multi-user.target
";

const SYSTEM_TABLE: &str = "/etc/crontab";
const SYSTEM_TABLES: &str = "/etc/cron.d";
const USER_TABLES: &str = "/var/spool/cron/crontabs";
const DIRECTORIES: [&str; 6] = [
    SYSTEM_TABLES,
    USER_TABLES,
    "/etc/cron.hourly",
    "/etc/cron.daily",
    "/etc/cron.weekly",
    "/etc/cron.monthly",
];

const STOCK_TABLE: &str = "\
SHELL=/bin/sh
PATH=/usr/local/sbin:/usr/local/bin:/sbin:/bin:/usr/sbin:/usr/bin

# minute hour day-of-month month day-of-week user command
17 *\t* * *\troot\tcd / && run-parts --report /etc/cron.hourly
25 6\t* * *\troot\tcd / && run-parts --report /etc/cron.daily
47 6\t* * 7\troot\tcd / && run-parts --report /etc/cron.weekly
52 6\t1 * *\troot\tcd / && run-parts --report /etc/cron.monthly
";

/// The process ID in the daemon's journal lines. It is below those of the machine's processes.
const DAEMON_PID: u32 = 99;

/// cron's state between two minutes.
#[derive(Default)]
pub(crate) struct CronState {
    /// Whether `cron.service` is installed. Until then cron counts as running.
    pub(crate) has_unit: Cell<bool>,
    /// The contents and mode of each table, so that a change is logged once.
    tables: RefCell<BTreeMap<String, (String, u32)>>,
    /// The process ID of each command's latest run.
    pub(crate) latest_pids: RefCell<BTreeMap<String, u32>>,
}

pub(crate) fn install(files: &dyn Files) {
    for directory in DIRECTORIES {
        let _ = files.make_dirs(directory.as_bytes(), User::ROOT);
    }
    let _ = files.write(SYSTEM_TABLE.as_bytes(), STOCK_TABLE.as_bytes(), User::ROOT);
}

/// Whether cron runs and has anything but the stock table, whose directories are empty.
pub(crate) fn has_work(manager: &Manager) -> bool {
    let files = manager.files();
    let is_running = !manager.cron.has_unit.get()
        || manager.cached_unit(UNIT).is_some_and(|unit| unit.active_state().is_up());
    let is_edited =
        || files.read(SYSTEM_TABLE.as_bytes()).is_ok_and(|it| it != STOCK_TABLE.as_bytes());
    let has_files = || {
        DIRECTORIES.iter().any(|it| files.list(it.as_bytes()).is_ok_and(|names| !names.is_empty()))
    };
    is_running && !manager.is_rebooting.get() && (has_files() || is_edited())
}

/// Whether cron and `run-parts` use a file of this name. `backup.sh` is not such a name.
fn is_run_parts_name(name: &str) -> bool {
    name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_' || c == '-')
}

/// Starts the jobs of a minute since 1970, or the `@reboot` jobs.
pub(crate) fn run_jobs(manager: &Manager, minute: Option<u64>) {
    let mut jobs = load_crontab(manager, SYSTEM_TABLE, "*system*", None);
    for name in
        list_dir(manager.files(), SYSTEM_TABLES).iter().filter(|name| is_run_parts_name(name))
    {
        let path = format!("{SYSTEM_TABLES}/{name}");
        jobs.extend(load_crontab(manager, &path, &format!("*system*{name}"), None));
    }
    for name in list_dir(manager.files(), USER_TABLES) {
        jobs.extend(load_crontab(manager, &format!("{USER_TABLES}/{name}"), &name, Some(&name)));
    }
    for job in jobs.into_iter().filter(|job| job.is_due(minute)) {
        manager.kernel.executor().spawn(run_job(manager.clone(), job));
    }
}

/// Reads a table. One mistake disables the whole file.
fn load_crontab(manager: &Manager, path: &str, label: &str, user: Option<&str>) -> Vec<Job> {
    let files = manager.files();
    let (Ok(node), Ok(bytes)) = (files.node(path.as_bytes()), files.read(path.as_bytes())) else {
        return Vec::new();
    };
    let text = String::from_utf8_lossy(&bytes).into_owned();
    let now = (text.clone(), node.mode);
    let before = manager.cron.tables.borrow_mut().insert(path.into(), now.clone());
    let log = |text: String| {
        if before.as_ref() != Some(&now) {
            manager.write_journal(UNIT, ("cron", DAEMON_PID), INFO, &text);
        }
    };
    let shown = path.strip_prefix("/var/spool/cron/").unwrap_or(path);
    let owner = find_account(files, user.unwrap_or("root")).map(|account| account.user.id);
    let problem = if owner.is_none() {
        "ORPHAN (no passwd entry)".into()
    } else if user.is_some() && node.mode & 0o7777 != 0o600 {
        format!("INSECURE MODE (mode 0600 expected) ({shown})")
    } else if node.mode & 0o022 != 0 {
        format!("INSECURE MODE (group/other writable) ({shown})")
    } else if owner != Some(node.owner.id) {
        format!("WRONG FILE OWNER ({shown})")
    } else {
        if before.is_some() {
            log(format!("({label}) RELOAD ({shown})"));
        }
        let jobs =
            table::parse(&text, user.is_none()).map_err(|(_, why)| why).and_then(|mut jobs| {
                for job in &mut jobs {
                    job.user += user.unwrap_or_default();
                    find_account(files, &job.user).ok_or("bad username")?;
                }
                Ok(jobs)
            });
        let why = match jobs {
            Ok(_) if table::lacks_newline(&text) => "Missing newline before EOF",
            Ok(jobs) => return jobs,
            Err(why) => {
                let file = user.map_or(path.into(), |user| format!("crontab for user {user}"));
                log(format!("Error: {why}; while reading {file}"));
                "Syntax error"
            }
        };
        format!("ERROR ({why}, this crontab file will be ignored)")
    };
    log(format!("({label}) {problem}"));
    Vec::new()
}

async fn run_job(manager: Manager, job: Job) {
    let Some(owner) = find_account(manager.files(), &job.user) else { return };
    let default_env = [("SHELL", "/bin/sh"), ("PATH", "/usr/bin:/bin"), ("HOME", &owner.home)];
    let own = job.env.iter().map(|(name, value)| (name.as_str(), value.as_str()));
    let all = default_env.into_iter().chain(own).chain([("LOGNAME", owner.name.as_str())]);
    let env: Env = all.map(|(name, value)| (name.into(), value.into())).collect();
    let kernel = manager.kernel.as_user(owner.user);
    let proc = kernel.add_process(OWN_PID, None);
    let pid = proc.pid;
    manager.cron.latest_pids.borrow_mut().insert(job.command.clone(), pid);
    let log =
        move |manager: &Manager, text: &str| manager.write_journal(UNIT, ("CRON", pid), INFO, text);
    log(&manager, &format!("({}) CMD ({})", owner.name, job.command));
    let (input, stdin) = pipe(PIPE_BYTES.max(job.input.len()));
    let _ = input.write(job.input.as_bytes()).await;
    drop(input);
    let (stdout, output) = pipe(PIPE_BYTES);
    let io =
        Io::console(&kernel).with_fd(0, Fd::Reader(stdin)).with_fd(1, Fd::Writer(stdout.clone()));
    let wants_mail = env.get("MAILTO").is_none_or(|address| !address.is_empty());
    let home = posix::path::normalise(b"/", &env["HOME"]);
    let process = Process {
        args: vec![env["SHELL"].clone(), "-c".into(), job.command.into()],
        cwd: if kernel.files().enter(&home).is_ok() { home } else { "/".into() },
        env,
        user: owner.user,
        io: io.with_fd(2, Fd::Writer(stdout)),
        kernel,
        proc,
        depth: 0,
    };
    drop(io);
    manager.kernel.executor().spawn(async move {
        process.run().await;
    });
    let mut reader = Reader::new(Fd::Reader(output));
    let mut has_output = false;
    while let Some((line, _)) = reader.read_line().await {
        has_output = true;
        // Without this line, the job's failure would look like a mistake of the user.
        if line.ends_with(b"not in this lab") {
            log(&manager, &String::from_utf8_lossy(&line));
        }
    }
    if has_output && wants_mail {
        log(&manager, "(CRON) info (No MTA installed, discarding output)");
    }
}

//! `crontab`, which installs a user's table, and `run-parts`, which runs a directory's scripts.

use posix::{Options, Process, ToolResult, find_account, flag, path, user_name, value};

use super::{USER_TABLES, is_run_parts_name, table};
use crate::fail;
use crate::journal::INFO;
use crate::manager::Manager;

const CRONTAB: Options =
    Options::new(&[value('u', ""), flag('l', ""), flag('r', ""), flag('e', ""), flag('n', "")])
        .with_unsupported("i h");

const RUN_PARTS: Options = Options::new(&[
    flag('r', "report").long_only().ignored(),
    flag('t', "test").long_only(),
])
.with_unsupported(
    "v --verbose --list --reverse --exit-on-error --stdin --lsbsysinit --new-session --regex \
         u --umask a --arg d --debug",
);

const EMPTY_TABLE: &str = "# minute hour day-of-month month day-of-week command\n";

pub(crate) async fn crontab(process: Process) -> ToolResult {
    let options = process.parse_options(&CRONTAB).await?;
    // The real program is setgid, so that it can reach the spool directory.
    let manager = Manager::for_machine(&*process.kernel);
    let files = manager.files();
    let caller = user_name(files, process.user);
    let name = options.value('u').unwrap_or(caller.clone());
    let Some(owner) = find_account(files, &name) else {
        return fail(&process, 1, &format!("crontab:  user `{name}' unknown")).await;
    };
    if name != caller && !process.user.is_root() {
        return fail(&process, 1, "must be privileged to use -u").await;
    }
    let path = path::join(USER_TABLES, &owner.name);
    let log = |action: &str| {
        let text = format!("({caller}) {action} ({name})");
        manager.write_journal("", ("crontab", process.proc.pid), INFO, &text);
    };
    let (source, bytes) = match (options.last_of("lre"), files.read(&path), &options.operands[..]) {
        (Some(_), _, [_, ..]) => {
            return process.fail(1, "usage error: no arguments permitted after this option").await;
        }
        (Some('l' | 'r'), Err(_), _) => {
            return fail(&process, 1, &format!("no crontab for {name}")).await;
        }
        (Some('l'), Ok(bytes), _) => {
            log("LIST");
            return process.print(bytes).await.map(|()| 0);
        }
        (Some('r'), ..) => {
            log("DELETE");
            return Ok(files.remove_file(&path).map_or(1, |()| 0));
        }
        (Some(_), ..) if !process.kernel.is_terminal() => {
            return process.fail(1, "-e: not in this lab without a terminal").await;
        }
        (Some(_), before, _) => {
            if before.is_err() {
                process.eprint(format!("no crontab for {name} - using an empty one\n")).await?;
            }
            let before = before.unwrap_or(EMPTY_TABLE.into());
            let after =
                match process.edit_temp_file(&["VISUAL", "EDITOR"], "crontab", &before).await {
                    Ok(after) => after,
                    Err(why) => return process.fail(1, why).await,
                };
            let Some(after) = after.filter(|after| *after != before) else {
                return fail(&process, 0, "No modification made").await;
            };
            process.eprint("crontab: installing new crontab\n").await?;
            // Terminal editors end the last line; the page's plain editor does not.
            let end: &[u8] = if after.ends_with(b"\n") { b"" } else { b"\n" };
            ("crontab".into(), [&after[..], end].concat())
        }
        (None, ..) => {
            let source = options.input_files().remove(0);
            match process.open(&source).await {
                Ok(mut reader) => (source, reader.read_to_end().await),
                Err(why) => return fail(&process, 1, &format!("{source}: {why}")).await,
            }
        }
    };
    let text = String::from_utf8_lossy(&bytes);
    if let Err((line, why)) = table::parse(&text, false) {
        let text = format!("\"{source}\":{line}: {why}\nerrors in crontab file, can't install.");
        return fail(&process, 1, &text).await;
    }
    if table::lacks_newline(&text) {
        let text = "new crontab file is missing newline before EOF, can't install.";
        return fail(&process, 1, text).await;
    }
    if options.has('n') {
        return fail(&process, 0, "The syntax of the crontab file was successfully checked.").await;
    }
    let written = files.write(&path, &bytes, owner.user).and(files.set_mode(&path, 0o600));
    if let Err(why) = written.and(files.set_owner(&path, owner.user)) {
        return process.fail(1, format!("{path}: {why}")).await;
    }
    log("REPLACE");
    Ok(0)
}

pub(crate) async fn run_parts(process: Process) -> ToolResult {
    let options = process.parse_options(&RUN_PARTS).await?;
    let [directory] = &options.operands[..] else {
        return process.fail(1, "missing operand").await;
    };
    let files = process.files();
    let top = process.absolute_path(directory);
    let names = match files.list(&top) {
        Ok(names) => names,
        Err(why) => {
            return process.fail(1, format!("failed to open directory {directory}: {why}")).await;
        }
    };
    let mut status = 0;
    for name in names.iter().filter(|name| is_run_parts_name(&name.text())) {
        let script = path::join(directory, name);
        let path = process.absolute_path(&script);
        if files.is_dir(&path) || files.access(&path, posix::EXECUTE).is_err() {
            continue;
        }
        if options.has('t') {
            process.print(format!("{script}\n")).await?;
            continue;
        }
        let probe = Process { args: vec![path.clone()], ..process.clone() };
        let code = match process.kernel.programs().check_startable(&probe) {
            Err(posix::SpawnError::Exec(why)) => {
                process.fail(1, format!("failed to exec {script}: {why}")).await?
            }
            _ => process.child([path]).run().await.status(),
        };
        if code != 0 {
            status = process.fail(1, format!("{script} exited with return code {code}")).await?;
        }
    }
    Ok(status)
}

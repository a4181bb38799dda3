//! `sudo`, `su` and `runuser`. There are no passwords, and every user except system accounts may use `sudo`.
//!
//! As on Debian, `sudo` resets the environment, so `ETCDCTL_API=3 sudo etcdctl` loses the variable.
//! A shell for another user is implemented as a login on this machine.

use posix::{
    Account, ByteString, DEFAULT_PATH, DEPTH_MAX, OptionError, Options, Process, ToolResult,
    find_account, flag, value,
};

use crate::network::ssh;
use crate::start::check_executable;

pub(super) const SUDO: Options = Options::new(&[
    value('u', "user"),
    flag('i', "login"),
    flag('s', "shell"),
    flag('E', "preserve-env"),
    // There are no password prompts, and `HOME` is always set to the target user's.
    flag('n', "non-interactive").ignored(),
    flag('H', "set-home").ignored(),
    flag('S', "stdin").ignored(),
    flag('k', "reset-timestamp").ignored(),
])
.with_unsupported("A --askpass b --background C --close-from e --edit g --group h --host K --remove-timestamp l --list P --preserve-groups p --prompt U --other-user v --validate D --chdir T --command-timeout B --bell R --chroot r --role t --type V")
.stop_at_operand()
.with_error_format(|name, refused| {
    let text = posix::coreutils_option_error(name, refused);
    let first = text.split_inclusive('\n').next().unwrap_or_default();
    if matches!(refused, OptionError::Unsupported(_)) { text } else { format!("{first}{USAGE}") }
});

const USAGE: &str = "\
usage: sudo -h | -K | -k | -V
usage: sudo -v [-ABkNnS] [-g group] [-h host] [-p prompt] [-u user]
usage: sudo -l [-ABkNnS] [-g group] [-h host] [-p prompt] [-U user] [-u user]
            [command [arg ...]]
usage: sudo [-ABbEHkNnPS] [-r role] [-t type] [-C num] [-D directory] [-g
            group] [-h host] [-p prompt] [-R directory] [-T timeout] [-u user]
            [VAR=value] [-i | -s] [command [arg ...]]
usage: sudo -e [-ABkNnS] [-r role] [-t type] [-C num] [-D directory] [-g group]
            [-h host] [-p prompt] [-R directory] [-T timeout] [-u user] file ...
";

/// The options of `su` and `runuser` that the lab lacks.
const SU_UNSUPPORTED: &str =
    "f --fast g --group G --supp-group P --pty w --whitelist-environment --session-command V h";

pub(super) const SU: Options = Options::new(&[
    value('c', "command"),
    flag('l', "login"),
    flag('m', "preserve-environment"),
    flag('p', ""),
    value('s', "shell"),
])
.with_unsupported(SU_UNSUPPORTED);

pub(super) const RUNUSER: Options = Options::new(&[
    value('u', "user"),
    value('c', "command"),
    flag('l', "login"),
    flag('m', "preserve-environment"),
    flag('p', ""),
    value('s', "shell"),
])
.with_unsupported(SU_UNSUPPORTED);

/// Lower user IDs belong to system accounts.
const UID_MIN: u32 = 1000;
const PRESERVED_VARIABLES: [&str; 3] = ["TERM", "LANG", "HOSTNAME"];

/// The process as another user, with a reset environment unless `preserves_env` is set.
fn become_account(process: &Process, to: &Account, preserves_env: bool) -> Process {
    let mut next = process.clone().as_user(to.user);
    if !preserves_env {
        next.env.retain(|name, _| PRESERVED_VARIABLES.contains(&name.as_str()));
        next.env.insert("PATH".into(), DEFAULT_PATH.into());
    }
    let by = posix::user_name(process.files(), process.user);
    for (name, value) in [
        ("HOME", to.home.as_str()),
        ("USER", &to.name),
        ("LOGNAME", &to.name),
        ("SHELL", &to.shell),
        ("SUDO_USER", &by),
    ] {
        next.env.insert(name.into(), value.into());
    }
    next
}

/// A login shell starts in the home directory, or else stays where it is.
async fn enter_home(process: &mut Process, account: &Account, warning: &str) -> ToolResult {
    let home = posix::path::normalise(b"/", &account.home);
    if let Err(error) = process.files().enter(&home) {
        return process.fail(0, format!("{warning} {home}: {error}")).await;
    }
    process.cwd = home;
    Ok(0)
}

async fn run_command(process: &Process, mut next: Process, words: Vec<ByteString>) -> ToolResult {
    next.args = words;
    next.depth += 1;
    if next.depth >= DEPTH_MAX {
        return process.fail(254, posix::limits::NESTING.exceeded_error()).await;
    }
    let name = next.name().into_owned();
    if next.kernel.programs().check_startable(&next) == Err(posix::SpawnError::NotInPath) {
        return process.fail(1, format!("{name}: command not found")).await;
    }
    if let Err(status) = check_executable(process, &next).await {
        return Ok(status);
    }
    let kernel = next.kernel.clone();
    Ok(kernel.programs().run(next).await)
}

pub(super) async fn sudo(process: Process) -> ToolResult {
    let options = process.parse_options(&SUDO).await?;
    let mut words = options.operands.clone();
    let assignments = words.iter().take_while(|word| word.contains(&b'=')).count();
    let assignments = Vec::from_iter(words.drain(..assignments));
    let wants_shell = options.has('i') || options.has('s');
    let is_login = match &words[..] {
        [] => wants_shell,
        // `sudo bash`, `sudo sh` and `sudo su` all start a login shell.
        [word] => !wants_shell && ["bash", "sh", "su"].contains(&&*word.text()),
        _ => false,
    };
    if is_login {
        process.refuse_shell_in_script("sudo COMMAND").await;
    }

    let name = options.value('u').unwrap_or_else(|| "root".into());
    let name = name.strip_prefix('#').unwrap_or(&name);
    let Some(to) = find_account(process.files(), name) else {
        process
            .eprint(format!(
                "sudo: unknown user {name}\nsudo: error initializing audit plugin sudoers_audit\n"
            ))
            .await?;
        return Ok(1);
    };
    if !process.user.is_root() && process.user.id < UID_MIN {
        let user_name = posix::user_name(process.files(), process.user);
        process.eprint(format!("{user_name} is not in the sudoers file.\n")).await?;
        return Ok(1);
    }
    let mut next = become_account(&process, &to, options.has('E'));
    for word in assignments {
        let at = word.iter().position(|byte| *byte == b'=').unwrap_or_default();
        next.env.insert(String::from_utf8_lossy(&word[..at]).into(), word[at + 1..].into());
    }
    if options.has('i') {
        enter_home(&mut next, &to, "unable to change directory to").await?;
    }
    match words.is_empty() {
        _ if is_login => ssh::login_locally(&process, &to.name).await,
        true => {
            process.eprint(USAGE).await?;
            Ok(1)
        }
        false if wants_shell => {
            let text = posix::join_words(&words);
            run_command(&process, next, vec!["bash".into(), "-c".into(), text.as_str().into()])
                .await
        }
        false => run_command(&process, next, words).await,
    }
}

pub(super) async fn su(process: Process) -> ToolResult {
    let options =
        process.parse_options(if process.program_name() == "su" { &SU } else { &RUNUSER }).await?;
    let mut words: Vec<String> = options.operands.iter().map(|word| word.text().into()).collect();
    let is_login = options.has('l') || words.iter().any(|word| word == "-");
    words.retain(|word| word != "-");
    let name = options.value('u').or(words.first().cloned()).unwrap_or_else(|| "root".into());
    let is_runuser_command = options.has('u') && !options.operands.is_empty();
    if !is_runuser_command && !options.has('c') {
        process.refuse_shell_in_script("su USER -c COMMAND").await;
    }
    let Some(to) = find_account(process.files(), &name) else {
        return process.fail(1, format!("user {name} does not exist or the user entry does not contain all the required fields")).await;
    };
    if !process.user.is_root() {
        return process.fail(1, "Authentication failure").await;
    }
    if is_runuser_command {
        return run_command(
            &process,
            become_account(&process, &to, true),
            options.operands.clone(),
        )
        .await;
    }
    let shell = options.value('s').unwrap_or_else(|| to.shell.clone());
    if shell.ends_with("/false") {
        return Ok(1);
    }
    if shell.ends_with("nologin") {
        process.print("This account is currently not available.\n").await?;
        return Ok(1);
    }
    match options.value('c') {
        None => ssh::login_locally(&process, &to.name).await,
        Some(text) => {
            let mut next = become_account(&process, &to, !is_login);
            if is_login {
                enter_home(&mut next, &to, "warning: cannot change directory to").await?;
            } else if options.last_of("mp").is_some() {
                next.env = process.env.clone();
            }
            run_command(&process, next, vec!["bash".into(), "-c".into(), text.as_str().into()])
                .await
        }
    }
}

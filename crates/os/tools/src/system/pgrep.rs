//! `pgrep` and `pkill`. A signal of `pkill` looks like options, so it is taken out before they are read.

use posix::regex::is_match;
use posix::{ByteString, Options, Process, SIGTERM, ToolResult, flag, signal_number, value};

/// A placeholder letter for an option without a short form.
const SIGNAL: char = '\u{1}';

pub(super) const PGREP: Options = Options::new(&[
    flag('f', "full"),
    flag('l', "list-name"),
    flag('a', "list-full"),
    flag('x', "exact"),
    flag('c', "count"),
    flag('i', "ignore-case"),
    flag('v', "inverse"),
    flag('n', "newest"),
    flag('o', "oldest"),
    value('d', "delimiter"),
    value('P', "parent"),
    value('u', "euid"),
    value('u', "uid").long_only(),
])
.with_unsupported(
    "w --lightweight g --pgroup G --group O --older s --session t --terminal U F --pidfile L \
     --logpidfile r --runstates A --ignore-ancestors --cgroup --ns --nslist h V",
)
.with_status(2);

pub(super) const PKILL: Options = Options::new(&[
    flag('f', "full"),
    flag('e', "echo"),
    flag('x', "exact"),
    flag('c', "count"),
    flag('i', "ignore-case"),
    flag('n', "newest"),
    flag('o', "oldest"),
    value(SIGNAL, "signal").long_only(),
    value('P', "parent"),
    value('u', "euid"),
    value('u', "uid").long_only(),
])
.with_unsupported(
    "q --queue g --pgroup G --group O --older s --session t --terminal U F --pidfile L --logpidfile r \
     --runstates A --ignore-ancestors --cgroup --ns --nslist h V",
)
.with_status(2);

pub(super) async fn pgrep(process: Process) -> ToolResult {
    let kills = process.name().ends_with("pkill");
    let mut words = process.arguments().to_vec();
    let mut signal = SIGTERM;
    let named = |word: &ByteString| signal_number(word.text().strip_prefix('-')?);
    if let Some(at) = words.iter().position(|word| kills && named(word).is_some()) {
        signal = named(&words.remove(at)).unwrap_or(SIGTERM);
    }
    let options = process.parse_options_from(&words, if kills { &PKILL } else { &PGREP }).await?;
    if let Some(name) = options.value(SIGNAL) {
        match signal_number(&name) {
            Some(number) => signal = number,
            None => return process.fail(2, format!("unknown signal {name}")).await,
        }
    }
    let has = |letter| options.has(letter);
    let mut patterns = posix::to_strings(&options.operands);
    if patterns.is_empty() && (has('P') || has('u')) {
        patterns.push(String::new());
    }
    let [pattern] = patterns.as_slice() else {
        let text = format!(
            "{0}: only one pattern can be provided\nTry `{0} --help' for more \
                            information.\n",
            process.name()
        );
        process.eprint(text).await?;
        return Ok(2);
    };
    let pattern = if has('x') { format!("^({pattern})$") } else { pattern.to_string() };
    let fold = |text: &str| if has('i') { text.to_lowercase() } else { text.to_string() };
    let pattern = fold(&pattern);
    let mut users = Vec::new();
    for name in options.value('u').iter().flat_map(|list| list.split(',')) {
        match posix::find_account(process.files(), name) {
            Some(account) => users.push(account.user.id),
            None => return process.fail(2, format!("invalid user name: {name}")).await,
        }
    }
    let mut found = Vec::new();
    for proc in process.kernel.live_processes() {
        if has('u') && !users.contains(&proc.user().id) {
            continue;
        }
        let command = proc.command_line();
        let program = proc.program_name();
        let subject = fold(if has('f') { &command } else { &program });
        let is_child = match options.value('P') {
            None => true,
            Some(parents) => parents.split(',').any(|parent| parent == proc.parent.to_string()),
        };
        match is_match(&pattern, &subject) {
            Ok(matches) if matches != has('v') && is_child && proc.pid != process.proc.pid => {
                found.push(proc)
            }
            Ok(_) => {}
            Err(error) => return process.fail(2, error).await,
        }
    }
    match options.last_of("no") {
        Some('n') => drop(found.drain(..found.len().saturating_sub(1))),
        Some(_) => found.truncate(1),
        None => {}
    }
    let mut rows = Vec::new();
    let mut refused = 0;
    for proc in &found {
        let pid = proc.pid;
        let program = proc.program_name();
        if kills {
            if let Err(error) = process.kernel.signal(pid, signal) {
                process.fail(1, format!("killing pid {pid} failed: {error}")).await?;
                refused += 1;
                continue;
            }
            rows.extend(has('e').then(|| format!("{program} killed (pid {pid})")));
        } else if has('a') {
            rows.push(format!("{pid} {}", proc.command_line()));
        } else if has('l') {
            rows.push(format!("{pid} {program}"));
        } else {
            rows.push(pid.to_string());
        }
    }
    if has('c') {
        rows = vec![found.len().to_string()];
    }
    if !rows.is_empty() {
        let gap = options.value('d').unwrap_or("\n".into());
        process.print(rows.join(&gap) + "\n").await?;
    }
    Ok(i32::from(found.len() == refused))
}

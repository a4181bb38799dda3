//! `uname`, `arch` and `nproc`. The machine reports Debian 12's kernel on x86_64.

use posix::{Options, Process, ToolResult, flag, value};

pub(super) const UNAME: Options = Options::new(&[
    flag('a', "all"),
    flag('s', "kernel-name"),
    flag('n', "nodename"),
    flag('r', "kernel-release"),
    flag('v', "kernel-version"),
    flag('m', "machine"),
    flag('p', "processor"),
    flag('i', "hardware-platform"),
    flag('o', "operating-system"),
]);

pub(super) const ARCH: Options = Options::new(&[]);

pub(super) const NPROC: Options = Options::new(&[
    flag('a', "all").long_only().ignored(),
    value('i', "ignore").long_only().ignored(),
]);

const MACHINE: &str = "x86_64";
/// `-a` leaves out the fields with this value.
const UNKNOWN: &str = "unknown";

pub(super) async fn uname(process: Process) -> ToolResult {
    let (table, answer) = match &*process.program_name() {
        "uname" => (&UNAME, None),
        "arch" => (&ARCH, Some(MACHINE)),
        _ => (&NPROC, Some("1")),
    };
    let options = process.parse_options(table).await?;
    if let Some(word) = options.operands.first() {
        return process.fail(1, format!("extra operand '{word}'")).await;
    }
    let host = process.host_name();
    let fields = [
        ('s', "Linux"),
        ('n', &host),
        ('r', "6.1.0-37-amd64"),
        ('v', "#1 SMP PREEMPT_DYNAMIC Debian 6.1.140-1 (2025-05-22)"),
        ('m', MACHINE),
        ('p', UNKNOWN),
        ('i', UNKNOWN),
        ('o', "GNU/Linux"),
    ];
    let is_wanted = |(letter, text): &(char, &str)| {
        if options.has('a') {
            *text != UNKNOWN
        } else {
            options.has(*letter) || options.flags().is_empty() && *letter == 's'
        }
    };
    let wanted: Vec<&str> = fields.into_iter().filter(is_wanted).map(|(_, text)| text).collect();
    process.print(answer.map_or_else(|| wanted.join(" "), String::from) + "\n").await?;
    Ok(0)
}

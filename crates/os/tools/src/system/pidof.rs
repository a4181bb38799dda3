//! `pidof`: processes by the names of their programs, the newest first.

use posix::{OptionError, Options, Process, ToolResult, coreutils_option_error, flag, value};

pub(super) const PIDOF: Options = Options::new(&[
    flag('s', ""),
    flag('q', ""),
    value('d', ""),
    value('o', ""),
    // There is no chroot, network file system or stuck process, and scripts run under their own
    // names.
    flag('c', "").ignored(),
    flag('n', "").ignored(),
    flag('x', "").ignored(),
    flag('z', "").ignored(),
])
.with_unsupported("h")
.with_error_format(|name, refused| match refused {
    OptionError::Unsupported(_) => coreutils_option_error(name, refused),
    // The real pidof reports this only to syslog.
    _ => String::new(),
});

pub(super) async fn pidof(process: Process) -> ToolResult {
    let options = process.parse_options(&PIDOF).await?;
    let omitted =
        options.value('o').unwrap_or_default().replace("%PPID", &process.proc.parent.to_string());
    let is_omitted = |pid: u32| omitted.split(',').any(|omitted| omitted == pid.to_string());
    let all = process.kernel.live_processes();
    let path = process.search_path();
    let mut found: Vec<String> = Vec::new();
    for name in posix::to_strings(&options.operands) {
        let program = name.rsplit('/').next().unwrap_or(&name);
        let is_there = || {
            let place = process.kernel.programs().locate(&*process.kernel, &path, program);
            place.is_some_and(|place| place == name || place == format!("/usr{name}"))
        };
        let is_meant = name == program || is_there();
        let own = all.iter().rev().filter(|proc| {
            let runs = proc.program_name() == program
                && (is_meant || proc.command_line().starts_with(&name));
            runs && proc.pid != process.proc.pid && !is_omitted(proc.pid)
        });
        let count_max = if options.has('s') { 1 } else { usize::MAX };
        found.extend(own.take(count_max).map(|proc| proc.pid.to_string()));
    }
    if !found.is_empty() && !options.has('q') {
        let gap = options.value('d').unwrap_or(" ".into());
        process.print(found.join(&gap) + "\n").await?;
    }
    Ok(i32::from(found.is_empty()))
}

//! `date`, in UTC.

use posix::{Options, Process, ToolResult, flag, format_time, optional_value, value};

use crate::date_parser;

/// A placeholder letter for `--rfc-3339`, which has no short form.
const RFC_3339: char = '3';

pub(super) const DATE: Options = Options::new(&[
    value('d', "date"),
    value('r', "reference"),
    value('s', "set"),
    optional_value('I', "iso-8601"),
    flag('R', "rfc-email"),
    value(RFC_3339, "rfc-3339").long_only(),
    // It is always UTC here.
    flag('u', "utc").ignored(),
    flag('u', "universal").ignored(),
])
.with_unsupported("f --file --debug --resolution");

pub(super) async fn date(process: Process) -> ToolResult {
    let options = process.parse_options(&DATE).await?;
    let now_us = process.kernel.wall_us();
    let mut wall_us = i64::try_from(now_us).unwrap_or(i64::MAX);
    let mut status = 0;
    if let Some(text) = options.value('d') {
        match date_parser::parse(&text, now_us) {
            Some(us) => wall_us = us,
            None => return process.fail(1, format!("invalid date ‘{text}’")).await,
        }
    } else if let Some(text) = options.value('s') {
        match date_parser::parse(&text, now_us) {
            Some(us) => {
                wall_us = us;
                status = set_clock(&process, us).await?;
            }
            None => return process.fail(1, format!("invalid date ‘{text}’")).await,
        }
    } else if let Some(name) = options.value_bytes('r') {
        match process.files().node(&process.absolute_path(name)) {
            Ok(node) => wall_us = i64::try_from(node.modified_us()).unwrap_or(i64::MAX),
            Err(error) => return process.fail(1, format!("{name}: {error}")).await,
        }
    }
    let operands = posix::to_strings(&options.operands);
    let given = operands.iter().find_map(|word| word.strip_prefix('+'));
    let precise = |part: &str, joint: char| match part {
        "date" => Some("%F".to_string()),
        "hours" => Some(format!("%F{joint}%H%:::z")),
        "minutes" => Some(format!("%F{joint}%R%:z")),
        "seconds" => Some(format!("%F{joint}%T%:z")),
        "ns" => Some(format!("%F{joint}%T{}%N%:z", if joint == 'T' { ',' } else { '.' })),
        _ => None,
    };
    let format = match options.last_of("IR3") {
        Some('R') => Some("%a, %d %b %Y %T %z".to_string()),
        Some('I') => {
            let part = options.value('I').unwrap_or("date".into());
            match precise(&part, 'T') {
                Some(format) => Some(format),
                None => return report_invalid_argument(&process, &part, "--iso-8601").await,
            }
        }
        Some(_) => {
            let part = options.value(RFC_3339).unwrap_or_default();
            match precise(&part, ' ').filter(|_| part != "hours" && part != "minutes") {
                Some(format) => Some(format),
                None => return report_invalid_argument(&process, &part, "--rfc-3339").await,
            }
        }
        None => None,
    };
    if let Some(word) = operands.iter().find(|word| !word.starts_with('+')) {
        match date_parser::parse_clock_operand(word, now_us) {
            Some(us) => {
                wall_us = us;
                status = set_clock(&process, us).await?;
            }
            None => return process.fail(1, format!("invalid date ‘{word}’")).await,
        }
    }
    let format = format.as_deref().or(given).unwrap_or("%a %b %e %H:%M:%S %Z %Y");
    process.print(format_time(wall_us, format) + "\n").await?;
    Ok(status)
}

/// Sets the machine's clock. Requires root.
async fn set_clock(process: &Process, wall_us: i64) -> ToolResult {
    if !process.user.is_root() {
        return process.fail(1, "cannot set date: Operation not permitted").await;
    }
    let now_us = i64::try_from(process.kernel.wall_us()).unwrap_or(i64::MAX);
    process.kernel.adjust_wall_clock(wall_us.max(0) - now_us);
    Ok(0)
}

async fn report_invalid_argument(process: &Process, part: &str, option: &str) -> ToolResult {
    let text = format!(
        "date: invalid argument ‘{part}’ for ‘{option}’\nTry 'date --help' for more information.\n"
    );
    process.eprint(text).await?;
    Ok(1)
}

//! `touch`.

use posix::{Options, Process, ToolResult, flag, value};

use crate::date_parser;
use crate::operands::report_missing_operand;

pub(super) const TOUCH: Options = Options::new(&[
    flag('a', ""),
    flag('m', ""),
    flag('c', "no-create"),
    value('d', "date"),
    value('r', "reference"),
    value('t', ""),
    // GNU touch also ignores `-f`.
    flag('f', "").ignored(),
])
.with_unsupported("--time h --no-dereference");

/// `[[CC]YY]MMDDhhmm[.ss]` of `-t`.
fn parse_timestamp(text: &str, now_us: u64) -> Option<i64> {
    let (digits, seconds) = text.split_once('.').unwrap_or((text, "00"));
    let year = posix::format_date(now_us, "%Y");
    let digits = match digits.len() {
        8 => format!("{year}{digits}"),
        10 if digits < "69" => format!("20{digits}"),
        10 => format!("19{digits}"),
        12 => digits.to_string(),
        _ => return None,
    };
    if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    let part = |from, to| &digits[from..to];
    let date = format!("{}-{}-{}", part(0, 4), part(4, 6), part(6, 8));
    date_parser::parse(&format!("{date} {}:{}:{seconds}", part(8, 10), part(10, 12)), now_us)
}

pub(super) async fn touch(process: Process) -> ToolResult {
    let options = process.parse_options(&TOUCH).await?;
    if options.operands.is_empty() {
        return report_missing_operand(&process, "file operand").await;
    }
    let now_us = process.kernel.wall_us();
    let given = match (options.value('d'), options.value('t'), options.value_bytes('r')) {
        (Some(text), ..) => {
            date_parser::parse(&text, now_us).ok_or(format!("invalid date format ‘{text}’"))
        }
        (_, Some(text), _) => {
            parse_timestamp(&text, now_us).ok_or(format!("invalid date format ‘{text}’"))
        }
        (.., Some(name)) => match process.files().node(&process.absolute_path(name)) {
            Ok(node) => Ok(i64::try_from(node.modified_us()).unwrap_or(i64::MAX)),
            Err(error) => Err(format!("failed to get attributes of '{name}': {error}")),
        },
        _ => Ok(i64::try_from(now_us).unwrap_or(i64::MAX)),
    };
    // Times before 1970 cannot be stored.
    let time_us = match given {
        Ok(us) => u64::try_from(us).unwrap_or(0),
        Err(error) => return process.fail(1, error).await,
    };
    let mut status = 0;
    for name in &options.operands {
        let path = process.absolute_path(name);
        let files = process.files();
        let opened = match files.node(&path) {
            Ok(node) if node.owner.id == process.user.id && !process.user.is_root() => Ok(()),
            Ok(_) => files.access(&path, posix::WRITE),
            Err(_) if options.has('c') => continue,
            Err(_) => files.create(&path, process.user).map(drop),
        };
        if let Err(error) = opened {
            status = process.fail(1, format!("cannot touch '{name}': {error}")).await?;
            continue;
        }
        // With `-a` alone only the time of the last access would change, which is not kept.
        if !options.has('a') || options.has('m') {
            let _ = process.files().set_mtime(&path, time_us);
        }
    }
    Ok(status)
}

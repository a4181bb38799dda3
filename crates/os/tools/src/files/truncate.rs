//! `truncate`.

use posix::{FsError, Kind, Options, Process, ToolResult, flag, parse_byte_count, value};

use crate::operands::report_missing_operand;

pub(super) const TRUNCATE: Options = Options::new(&[flag('c', "no-create"), value('s', "size")])
    .with_unsupported("o --io-blocks r --reference");

/// `truncate -s SIZE FILE`: a size, or a change to the one there is (`+`, `-`, `<`, `>`, `/`, `%`).
pub(super) async fn truncate(process: Process) -> ToolResult {
    let options = process.parse_options(&TRUNCATE).await?;
    let Some(text) = options.value('s') else {
        let text = "truncate: you must specify either '--size' or '--reference'\n\
                    Try 'truncate --help' for more information.\n";
        process.eprint(text).await?;
        return Ok(1);
    };
    let (relation, number) = match text.chars().next() {
        Some(sign @ ('+' | '-' | '<' | '>' | '/' | '%')) => (Some(sign), &text[1..]),
        _ => (None, text.as_str()),
    };
    let Some(number) = parse_byte_count(number) else {
        return process.fail(1, format!("Invalid number: ‘{text}’")).await;
    };
    if number == 0 && matches!(relation, Some('/' | '%')) {
        return process.fail(1, "division by zero").await;
    }
    if options.operands.is_empty() {
        return report_missing_operand(&process, "file operand").await;
    }
    let mut status = 0;
    for name in &options.operands {
        let path = process.absolute_path(name);
        if options.has('c') && !process.files().exists(&path) {
            continue;
        }
        let resized = resize(&process, &path, |len| match relation {
            Some('+') => len.saturating_add(number),
            Some('-') => len.saturating_sub(number),
            Some('<') => len.min(number),
            Some('>') => len.max(number),
            Some('/') => len / number * number,
            Some('%') => len.div_ceil(number).saturating_mul(number),
            _ => number,
        });
        if let Err(error) = resized {
            process.fail(1, format!("cannot open '{name}' for writing: {error}")).await?;
            status = 1;
        }
    }
    Ok(status)
}

fn resize(process: &Process, path: &[u8], len: impl Fn(usize) -> usize) -> Result<(), FsError> {
    let Kind::File(file) = process.files().create(path, process.user)? else { return Ok(()) };
    let old = file.borrow().bytes.len();
    let new = len(old);
    process.files().check_space(new.saturating_sub(old))?;
    let mut file = file.borrow_mut();
    file.bytes.resize(new, 0);
    file.modified_us = process.kernel.wall_us();
    Ok(())
}

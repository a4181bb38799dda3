//! `uniq`, in byte order (the C locale). Left out: groups.

use posix::{Options, Process, ToolResult, flag, value};

use super::input::Input;

pub(super) const UNIQ: Options = Options::new(&[
    flag('c', "count"),
    flag('d', "repeated"),
    flag('D', ""),
    flag('u', "unique"),
    flag('i', "ignore-case"),
    flag('z', "zero-terminated"),
    value('f', "skip-fields"),
    value('s', "skip-chars"),
    value('w', "check-chars"),
])
.with_unsupported("--all-repeated --group");

pub(super) async fn uniq(process: Process) -> ToolResult {
    let options = process.parse_options(&UNIQ).await?;
    let mut numbers = [0, 0, usize::MAX];
    for (number, letter) in numbers.iter_mut().zip("fsw".chars()) {
        if let Some(text) = options.value(letter) {
            match text.parse() {
                Ok(value) => *number = value,
                Err(_) => {
                    let description = ["fields to skip", "bytes to skip", "bytes to compare"]
                        ["fsw".find(letter).unwrap_or(0)];
                    return process
                        .fail(1, format!("{text}: invalid number of {description}"))
                        .await;
                }
            }
        }
    }
    let [fields, chars, check_chars] = numbers;
    let key = |line: &[u8]| -> Vec<u8> {
        let mut at = 0;
        for _ in 0..fields.min(line.len()) {
            at += line[at..].iter().take_while(|byte| byte.is_ascii_whitespace()).count();
            at += line[at..].iter().take_while(|byte| !byte.is_ascii_whitespace()).count();
        }
        let rest = &line[at.saturating_add(chars).min(line.len())..];
        let rest = &rest[..rest.len().min(check_chars)];
        if options.has('i') { rest.to_ascii_lowercase() } else { rest.to_vec() }
    };
    let end = if options.has('z') { 0 } else { b'\n' };
    match options.operands.as_slice() {
        [] | [_] => {}
        [_, _] => return process.fail(1, "a file for the output: not in this lab").await,
        [_, _, extra, ..] => return process.fail(1, format!("extra operand '{extra}'")).await,
    }
    let mut input = Input::new(&process, options.input_files());
    // Plain `uniq` prints a line at once; the options need to see the whole group first.
    let is_plain = !"cdDu".chars().any(|letter| options.has(letter));
    let mut first = Vec::new();
    let mut first_key = None;
    let mut count = 0u64;
    loop {
        let line = input.read_record(end).await?.map(|(line, _)| line);
        let line_key = line.as_deref().map(key);
        if let Some(line) = line.as_ref().filter(|_| line_key == first_key) {
            count += 1;
            if options.has('D') {
                let before = if count == 2 { [&first[..], &[end]].concat() } else { Vec::new() };
                process.print([&before[..], line, &[end]].concat()).await?;
            }
            continue;
        }
        let is_hidden = options.has(if count > 1 { 'u' } else { 'd' }) || options.has('D');
        if count > 0 && !is_plain && !is_hidden {
            let number = if options.has('c') { format!("{count:>7} ") } else { String::new() };
            process.print([number.as_bytes(), &first, &[end]].concat()).await?;
        }
        let Some(line) = line else { return Ok(input.status) };
        if is_plain {
            process.print([&line[..], &[end]].concat()).await?;
        }
        (first, first_key, count) = (line, line_key, 1);
    }
}

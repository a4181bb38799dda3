//! `cmp`.

use posix::{Options, Process, ToolResult, flag, value};

pub(super) const CMP: Options = Options::new(&[
    flag('s', "quiet"),
    flag('s', "silent"),
    flag('l', "verbose"),
    flag('b', "print-bytes"),
    value('n', "bytes"),
])
.with_unsupported("i --ignore-initial v")
.with_status(2);

pub(super) async fn cmp(process: Process) -> ToolResult {
    let options = process.parse_options(&CMP).await?;
    let names = match options.operands.as_slice() {
        [] => {
            process.eprint("cmp: missing operand after 'cmp'\ncmp: Try 'cmp --help' for more information.\n").await?;
            return Ok(2);
        }
        [first] => [first.clone(), "-".into()],
        [first, second] => [first.clone(), second.clone()],
        _ => return process.fail(2, "SKIP1 and SKIP2: not in this lab").await,
    };
    let mut files = Vec::new();
    for name in &names {
        match process.open(name).await {
            Ok(mut reader) => files.push(reader.read_to_end().await),
            Err(error) if options.has('s') => {
                let _ = error;
                return Ok(2);
            }
            Err(error) => return process.fail(2, format!("{name}: {error}")).await,
        }
    }
    let bytes_max = options.value('n').and_then(|text| text.parse().ok()).unwrap_or(usize::MAX);
    let [a, b] = [0, 1].map(|at| &files[at][..files[at].len().min(bytes_max)]);
    let mut status = 0;
    let shown = |byte: u8| match byte {
        32..=126 => char::from(byte).to_string(),
        127 => "^?".into(),
        0..32 => format!("^{}", char::from(byte + 64)),
        _ => format!("M-{}", char::from(byte & 127)),
    };
    for (at, (x, y)) in a.iter().zip(b).enumerate().filter(|(_, (x, y))| x != y) {
        status = 1;
        if options.has('s') {
            return Ok(1);
        }
        if options.has('l') {
            let width = a.len().max(b.len()).to_string().len();
            process.print(format!("{:>width$} {x:>3o} {y:>3o}\n", at + 1)).await?;
            continue;
        }
        let line = a[..at].iter().filter(|byte| **byte == b'\n').count() + 1;
        let bytes = if options.has('b') {
            format!(" is {x:>3o} {} {y:>3o} {}", shown(*x), shown(*y))
        } else {
            String::new()
        };
        let text =
            format!("{} {} differ: byte {}, line {line}{bytes}\n", names[0], names[1], at + 1);
        process.print(text).await?;
        return Ok(1);
    }
    if a.len() != b.len() {
        if !options.has('s') {
            let (name, short) = if a.len() < b.len() { (&names[0], a) } else { (&names[1], b) };
            let lines = short.iter().filter(|byte| **byte == b'\n').count();
            let place = match short.ends_with(b"\n") {
                _ if short.is_empty() => "which is empty".into(),
                true => format!("after byte {}, line {lines}", short.len()),
                false => format!("after byte {}, in line {}", short.len(), lines + 1),
            };
            process.fail(1, format!("EOF on {name} {place}")).await?;
        }
        status = 1;
    }
    Ok(status)
}

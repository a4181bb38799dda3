//! `strings`: the runs of printable characters in binary data.

use posix::{Options, Process, ToolResult, flag, value};

pub(super) const STRINGS: Options = Options::new(&[
    value('n', "bytes"),
    value('t', "radix"),
    flag('f', "print-file-name"),
    // The whole file is scanned by default.
    flag('a', "all").ignored(),
])
.with_unsupported(
    "d --data w --include-all-whitespace o T --target e --encoding U --unicode s --output-separator h v V",
);

pub(super) async fn strings(process: Process) -> ToolResult {
    let options = process
        .parse_options_from(&super::head_tail::expand_old_options(process.arguments()), &STRINGS)
        .await?;
    let text = options.value('n').unwrap_or("4".into());
    let Some(length_min) = text.parse::<usize>().ok().filter(|length_min| *length_min > 0) else {
        return process.fail(1, format!("invalid minimum string length {text}")).await;
    };
    let radix = options.value('t');
    if let Some(radix) = radix.as_deref().filter(|radix| !["d", "o", "x"].contains(radix)) {
        return process.fail(1, format!("invalid radix: {radix}")).await;
    }
    let mut status = 0;
    for name in options.input_files() {
        let mut reader = match process.open(&name).await {
            Ok(reader) => reader,
            Err(error) => {
                let error = error.trim_end_matches(" or directory");
                status = process.fail(1, format!("'{name}': {error}")).await?;
                continue;
            }
        };
        let mut run = Vec::new();
        let mut offset = 0u64;
        loop {
            let bytes = reader.read_some().await;
            let mut out = Vec::new();
            // The end of the file ends a run, as a NUL does.
            for &byte in if bytes.is_empty() { &[0][..] } else { &bytes } {
                offset += 1;
                if matches!(byte, b'\t' | b' '..=b'~') {
                    run.push(byte);
                    continue;
                }
                if run.len() >= length_min {
                    let start = offset - 1 - run.len() as u64;
                    let file = if options.has('f') { format!("{name}: ") } else { String::new() };
                    let prefix = match radix.as_deref() {
                        None => file,
                        Some("x") => format!("{file}{start:>7x} "),
                        Some("o") => format!("{file}{start:>7o} "),
                        Some(_) => format!("{file}{start:>7} "),
                    };
                    out.extend([prefix.as_bytes(), &run, b"\n"].concat());
                }
                run.clear();
            }
            reader.enforce_input_limit(run.len()).await;
            process.print(out).await?;
            if bytes.is_empty() {
                break;
            }
        }
    }
    Ok(status)
}

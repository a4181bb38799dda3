//! `tail`.

use posix::{Options, Process, ToolResult, flag, optional_value, parse_duration_us, value};

use crate::text::head_tail::{
    expand_old_options, parse_count, print_file_header, read_tail, report_invalid_count,
    take_prefix,
};

/// `--follow`, with an optional mode.
const FOLLOW: char = '\u{1}';

pub(super) const TAIL: Options = Options::new(&[
    flag('q', "quiet"),
    flag('q', "silent"),
    flag('v', "verbose"),
    flag('f', ""),
    optional_value(FOLLOW, "follow").long_only(),
    flag('F', ""),
    value('n', "lines"),
    value('c', "bytes"),
    value('s', "sleep-interval"),
])
.with_unsupported("--max-unchanged-stats --pid --retry z --zero-terminated");

pub(super) async fn tail(process: Process) -> ToolResult {
    let args = expand_old_options(process.arguments());
    let options = process.parse_options_from(&args, &TAIL).await?;
    let bytes_wanted = options.value('c').is_some();
    let text = options.value('c').or(options.value('n')).unwrap_or("10".into());
    let from_start = text.starts_with('+');
    let Some((count, _)) = parse_count(&text) else {
        return report_invalid_count(&process, &text, bytes_wanted).await;
    };
    let files = options.input_files();
    let mut status = 0;
    for (at, name) in files.iter().enumerate() {
        let mut reader = match process.open(name).await {
            Ok(reader) => reader,
            Err(error) => {
                let text = format!("cannot open '{name}' for reading: {error}");
                process.fail(1, text).await?;
                status = 1;
                continue;
            }
        };
        print_file_header(&process, &files, at, name, &options).await?;
        if from_start {
            let mut skip = count.saturating_sub(1);
            loop {
                let bytes = reader.read_some().await;
                if bytes.is_empty() {
                    break;
                }
                process.print(&bytes[take_prefix(&bytes, &mut skip, bytes_wanted)..]).await?;
            }
        } else {
            process
                .print(read_tail(&process, &mut reader, count, bytes_wanted, false).await?)
                .await?;
        }
        if ['f', 'F', FOLLOW].into_iter().any(|letter| options.has(letter)) {
            let pause = options.value('s').and_then(|text| parse_duration_us(&text));
            loop {
                process.kernel.sleep_us(pause.unwrap_or(1_000_000)).await;
                process.print(reader.read_some().await).await?;
            }
        }
    }
    Ok(status)
}

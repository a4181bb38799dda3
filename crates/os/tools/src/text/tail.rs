//! `tail`.

use posix::{Options, Process, ToolResult, duration_us, flag, maybe, value};

use crate::text::ends::{bad_count, count, heading, last, old_style, take};

/// `--follow`, with an optional mode.
const FOLLOW: char = '\u{1}';

pub(super) const TAIL: Options = Options::new(&[
    flag('q', "quiet"),
    flag('q', "silent"),
    flag('v', "verbose"),
    flag('f', ""),
    maybe(FOLLOW, "follow").long_only(),
    flag('F', ""),
    value('n', "lines"),
    value('c', "bytes"),
    value('s', "sleep-interval"),
])
.without("--max-unchanged-stats --pid --retry z --zero-terminated");

pub(super) async fn tail(process: Process) -> ToolResult {
    let args = old_style(process.words());
    let options = process.options_of(&args, &TAIL).await?;
    let bytes_wanted = options.value('c').is_some();
    let text = options.value('c').or(options.value('n')).unwrap_or("10".into());
    let from_start = text.starts_with('+');
    let Some((count, _)) = count(&text) else {
        return bad_count(&process, &text, bytes_wanted).await;
    };
    let files = options.files();
    let mut status = 0;
    for (at, name) in files.iter().enumerate() {
        let mut reader = match process.open(name) {
            Ok(reader) => reader,
            Err(error) => {
                let text = format!("cannot open '{name}' for reading: {error}");
                process.fail(1, text).await?;
                status = 1;
                continue;
            }
        };
        heading(&process, &files, at, name, &options).await?;
        if from_start {
            let mut skip = count.saturating_sub(1);
            loop {
                let bytes = reader.some().await;
                if bytes.is_empty() {
                    break;
                }
                process.out(&bytes[take(&bytes, &mut skip, bytes_wanted)..]).await?;
            }
        } else {
            process.out(last(&process, &mut reader, count, bytes_wanted, false).await?).await?;
        }
        if ['f', 'F', FOLLOW].into_iter().any(|letter| options.has(letter)) {
            let pause = options.value('s').and_then(|text| duration_us(&text));
            loop {
                process.kernel.sleep_us(pause.unwrap_or(1_000_000)).await;
                process.out(reader.some().await).await?;
            }
        }
    }
    Ok(status)
}

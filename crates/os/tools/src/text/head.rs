//! `head`.

use posix::{Options, Process, ToolResult, flag, value};

use crate::text::ends::{bad_count, count, heading, last, old_style, take};

pub(super) const HEAD: Options = Options::new(&[
    flag('q', "quiet"),
    flag('q', "silent"),
    flag('v', "verbose"),
    value('n', "lines"),
    value('c', "bytes"),
])
.without("z --zero-terminated");

pub(super) async fn head(process: Process) -> ToolResult {
    let args = old_style(process.words());
    let options = process.options_of(&args, &HEAD).await?;
    let bytes_wanted = options.value('c').is_some();
    let text = options.value('c').or(options.value('n')).unwrap_or("10".into());
    let Some((count, all_but)) = count(&text) else {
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
        if all_but {
            last(&process, &mut reader, count, bytes_wanted, true).await?;
            continue;
        }
        let mut left = count;
        while left > 0 {
            let bytes = reader.some().await;
            if bytes.is_empty() {
                break;
            }
            process.out(&bytes[..take(&bytes, &mut left, bytes_wanted)]).await?;
        }
    }
    Ok(status)
}

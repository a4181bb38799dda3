//! `head`.

use posix::{Options, Process, ToolResult, flag, value};

use crate::text::head_tail::{
    expand_old_options, parse_count, print_file_header, read_tail, report_invalid_count,
    take_prefix,
};

pub(super) const HEAD: Options = Options::new(&[
    flag('q', "quiet"),
    flag('q', "silent"),
    flag('v', "verbose"),
    value('n', "lines"),
    value('c', "bytes"),
])
.with_unsupported("z --zero-terminated");

pub(super) async fn head(process: Process) -> ToolResult {
    let args = expand_old_options(process.arguments());
    let options = process.parse_options_from(&args, &HEAD).await?;
    let bytes_wanted = options.value('c').is_some();
    let text = options.value('c').or(options.value('n')).unwrap_or("10".into());
    let Some((count, all_but)) = parse_count(&text) else {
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
        if all_but {
            read_tail(&process, &mut reader, count, bytes_wanted, true).await?;
            continue;
        }
        let mut left = count;
        while left > 0 {
            let bytes = reader.read_some().await;
            if bytes.is_empty() {
                break;
            }
            process.print(&bytes[..take_prefix(&bytes, &mut left, bytes_wanted)]).await?;
        }
    }
    Ok(status)
}

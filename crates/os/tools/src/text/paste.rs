//! `paste`.

use posix::{Options, Process, ToolResult, flag, value};

pub(super) const PASTE: Options = Options::new(&[flag('s', "serial"), value('d', "delimiters")])
    .with_unsupported("z --zero-terminated");

pub(super) async fn paste(process: Process) -> ToolResult {
    let options = process.parse_options(&PASTE).await?;
    let delimiters: Vec<char> = options
        .value('d')
        .unwrap_or("\t".into())
        .replace("\\n", "\n")
        .replace("\\t", "\t")
        .chars()
        .collect();
    let separator = |at: usize| match delimiters.len() {
        0 => String::new(),
        count => delimiters[at % count].to_string(),
    };
    let mut stdin = process.stdin();
    let mut readers = Vec::new();
    for name in options.input_files() {
        if name == "-" {
            readers.push(None);
            continue;
        }
        match process.open(&name).await {
            Ok(reader) => readers.push(Some(reader)),
            Err(error) => return process.fail(1, format!("{name}: {error}")).await,
        }
    }
    if options.has('s') {
        for reader in &mut readers {
            let reader = reader.as_mut().unwrap_or(&mut stdin);
            let mut row = Vec::new();
            let mut count = 0;
            while let Some((line, _)) = reader.read_line().await {
                if count > 0 {
                    row.extend(separator(count - 1).into_bytes());
                }
                row.extend(line);
                count += 1;
                process.print(std::mem::take(&mut row)).await?;
            }
            row.push(b'\n');
            process.print(row).await?;
        }
        return Ok(0);
    }
    loop {
        let mut row = Vec::new();
        let mut any = false;
        for (at, reader) in readers.iter_mut().enumerate() {
            if at > 0 {
                row.extend(separator(at - 1).into_bytes());
            }
            if let Some((line, _)) = reader.as_mut().unwrap_or(&mut stdin).read_line().await {
                row.extend(line);
                any = true;
            }
        }
        if !any {
            return Ok(0);
        }
        row.push(b'\n');
        process.print(row).await?;
    }
}

//! `wc`.

use posix::{Options, Process, Reader, ToolResult, flag};

pub(super) const WC: Options = Options::new(&[
    flag('l', "lines"),
    flag('w', "words"),
    flag('c', "bytes"),
    flag('m', "chars"),
    flag('L', "max-line-length"),
])
.with_unsupported("--files0-from");

pub(super) async fn wc(process: Process) -> ToolResult {
    let options = process.parse_options(&WC).await?;
    let every = !"lwcmL".chars().any(|flag| options.has(flag));
    let mut rows = Vec::new();
    let mut status = 0;
    let mut total = [0u64; 5];
    for name in options.input_files() {
        let counts = match process.open(&name).await {
            Ok(reader) => {
                count(reader, every || "lwmL".chars().any(|flag| options.has(flag))).await
            }
            Err(error) => {
                process.fail(1, format!("{name}: {error}")).await?;
                status = 1;
                continue;
            }
        };
        for (sum, count) in total.iter_mut().zip(&counts[..4]) {
            *sum += count;
        }
        total[4] = total[4].max(counts[4]);
        rows.push((counts, if options.operands.is_empty() { "".into() } else { name }));
    }
    if options.operands.len() > 1 {
        rows.push((total, "total".into()));
    }
    let columns: Vec<usize> = [('l', 0), ('w', 1), ('m', 2), ('c', 3), ('L', 4)]
        .into_iter()
        .filter(|(flag, _)| options.has(*flag) || (every && !['m', 'L'].contains(flag)))
        .map(|(_, column)| column)
        .collect();
    // A single count for a single file is not padded. Standard input has an unknown size, so it
    // gets a fixed width.
    let width = if columns.len() == 1 && rows.len() < 2 {
        1
    } else if options.operands.is_empty() {
        7
    } else {
        total[3].to_string().len()
    };
    for (counts, name) in rows {
        let cells: Vec<String> =
            columns.iter().map(|column| format!("{:>width$}", counts[*column])).collect();
        let gap = if name.is_empty() { "" } else { " " };
        process.print(format!("{}{gap}{name}\n", cells.join(" "))).await?;
    }
    Ok(status)
}

/// Counts lines, words, characters, bytes and the columns of the longest line. Without
/// `needs_text`, counts only bytes.
async fn count(mut reader: Reader, needs_text: bool) -> [u64; 5] {
    let [mut lines, mut words, mut chars, mut length, mut widest, mut column] = [0u64; 6];
    let mut is_in_word = false;
    loop {
        let bytes = reader.read_some().await;
        if bytes.is_empty() {
            return [lines, words, chars, length, widest.max(column)];
        }
        length += bytes.len() as u64;
        for &byte in if needs_text { bytes.as_slice() } else { &[] } {
            let is_space = matches!(byte, b' ' | b'\t'..=b'\r');
            words += (!is_space && !is_in_word) as u64;
            is_in_word = !is_space;
            match byte {
                // A continuation byte of UTF-8.
                0x80..0xc0 => continue,
                b'\n' | b'\r' => {
                    lines += (byte == b'\n') as u64;
                    widest = if column > widest { column } else { widest };
                    column = 0;
                }
                b'\t' => column = column / 8 * 8 + 8,
                _ => column += 1,
            }
            chars += 1;
        }
    }
}

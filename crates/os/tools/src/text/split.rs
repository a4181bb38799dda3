//! `split`. Left out: splitting into a given number of pieces (`-n`).

use posix::{Options, Process, ToolResult, flag, optional_value, parse_byte_count, value};

const SUFFIX: char = '\u{1}';

pub(super) const SPLIT: Options = Options::new(&[
    value('a', "suffix-length"),
    value('b', "bytes"),
    value('l', "lines"),
    flag('d', ""),
    optional_value('D', "numeric-suffixes").long_only(),
    value(SUFFIX, "additional-suffix").long_only(),
    flag('v', "verbose").long_only(),
    // Pieces are never empty.
    flag('e', "elide-empty-files").ignored(),
    flag('u', "unbuffered").ignored(),
])
.with_unsupported("C --line-bytes x --hex-suffixes --filter n --number t --separator");

/// `aa`, `ab` and so on; None after the last one.
fn format_suffix(number: usize, length: usize, digits: bool) -> Option<String> {
    let (first, base) = if digits { (b'0', 10) } else { (b'a', 26) };
    let mut rest = number;
    let mut letters: Vec<u8> = (0..length)
        .map(|_| {
            let letter = first + (rest % base) as u8;
            rest /= base;
            letter
        })
        .collect();
    letters.reverse();
    (rest == 0).then(|| letters.into_iter().map(char::from).collect())
}

pub(super) async fn split(process: Process) -> ToolResult {
    let options = process.parse_options(&SPLIT).await?;
    let number = |letter, default: usize| match options.value(letter) {
        None => Ok(default),
        Some(text) => parse_byte_count(&text).filter(|count| *count > 0).ok_or(text),
    };
    let length = number('a', 2);
    let lines = number('l', 1000);
    let bytes = number('b', 0);
    let (length, lines, bytes) = match (length, lines, bytes) {
        (Ok(length), Ok(lines), Ok(bytes)) => (length, lines, bytes),
        (Err(text), ..) => {
            return process.fail(1, format!("invalid suffix length: ‘{text}’")).await;
        }
        (_, Err(text), _) => {
            return process.fail(1, format!("invalid number of lines: ‘{text}’")).await;
        }
        (.., Err(text)) => {
            return process.fail(1, format!("invalid number of bytes: ‘{text}’")).await;
        }
    };
    let name = options.operands.first().cloned().unwrap_or("-".into());
    let prefix = options.operands.get(1).map_or("x".into(), |word| word.text().into_owned());
    let all = match process.open(&name).await {
        Ok(mut reader) => reader.read_to_end().await,
        Err(error) => {
            return process.fail(1, format!("cannot open '{name}' for reading: {error}")).await;
        }
    };
    let pieces: Vec<Vec<u8>> = match bytes {
        0 => {
            super::input::enforce_line_limit(&process, &all, b'\n').await?;
            let all: Vec<&[u8]> = all.split_inclusive(|byte| *byte == b'\n').collect();
            all.chunks(lines).map(<[&[u8]]>::concat).collect()
        }
        bytes => {
            super::input::enforce_limit(&process, posix::limits::LINES, all.len() / bytes).await?;
            all.chunks(bytes).map(<[u8]>::to_vec).collect()
        }
    };
    let digits = options.has('d') || options.has('D');
    for (at, piece) in pieces.iter().enumerate() {
        let Some(suffix) = format_suffix(at, length, digits) else {
            return process.fail(1, "output file suffixes exhausted").await;
        };
        let name = format!("{prefix}{suffix}{}", options.value(SUFFIX).unwrap_or_default());
        if options.has('v') {
            process.print(format!("creating file '{name}'\n")).await?;
        }
        if let Err(error) =
            process.files().write(&process.absolute_path(&name), piece, process.user)
        {
            return process.fail(1, format!("{name}: {error}")).await;
        }
    }
    Ok(0)
}

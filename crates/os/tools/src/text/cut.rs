//! `cut`. Characters are bytes, as GNU has them.

use posix::{Options, Process, ToolResult, flag, value};

/// Inclusive ranges, from 1.
type Ranges = Vec<(usize, usize)>;

fn parse_ranges(text: &str) -> Option<Ranges> {
    text.split(',')
        .map(|part| {
            let (from, to) = part.split_once('-').unwrap_or((part, part));
            let from = if from.is_empty() { 1 } else { from.parse().ok()? };
            let to = if to.is_empty() { usize::MAX } else { to.parse().ok()? };
            (from > 0 && from <= to && part != "-").then_some((from, to))
        })
        .collect()
}

fn is_selected(ranges: &Ranges, number: usize) -> bool {
    ranges.iter().any(|(from, to)| (*from..=*to).contains(&number))
}

/// Options without a letter.
const COMPLEMENT: char = '\u{1}';
const OUTPUT: char = '\u{2}';

pub(super) const CUT: Options = Options::new(&[
    flag('s', "only-delimited"),
    flag(COMPLEMENT, "complement").long_only(),
    value(OUTPUT, "output-delimiter").long_only(),
    value('d', "delimiter"),
    value('f', "fields"),
    value('c', "characters"),
    value('b', "bytes"),
    // GNU cut also accepts and ignores it.
    flag('n', "").ignored(),
])
.with_unsupported("z --zero-terminated");

pub(super) async fn cut(process: Process) -> ToolResult {
    let options = process.parse_options(&CUT).await?;
    let fields = options.value('f');
    let Some(list) = fields.clone().or(options.value('c')).or(options.value('b')) else {
        let text = "cut: you must specify a list of bytes, characters, or fields\n\
                    Try 'cut --help' for more information.\n";
        process.eprint(text).await?;
        return Ok(1);
    };
    let Some(ranges) = parse_ranges(&list) else {
        let unit = if fields.is_some() { "field" } else { "byte/character" };
        let text =
            format!("cut: invalid {unit} value ‘{list}’\nTry 'cut --help' for more information.\n");
        process.eprint(text).await?;
        return Ok(1);
    };
    // An empty delimiter means NUL.
    let delimiter = options.value('d').map(|text| if text.is_empty() { "\0".into() } else { text });
    let delimiter = delimiter.unwrap_or("\t".into());
    if posix::decode_lossless(&delimiter).len() > 1 {
        let text = "cut: the delimiter must be a single character\n\
                    Try 'cut --help' for more information.\n";
        process.eprint(text).await?;
        return Ok(1);
    }
    let chosen = |number: usize| is_selected(&ranges, number) != options.has(COMPLEMENT);
    // Whether an output part starts at this position. Adjacent ranges are separate parts.
    let begins = |number: usize| {
        let goes_on = |(from, to): &(usize, usize)| *from < number && number <= *to;
        let is_first = ranges.iter().any(|(from, _)| *from == number);
        let is_new = is_first && !options.has(COMPLEMENT) && !ranges.iter().any(goes_on);
        chosen(number) && (is_new || number == 1 || !chosen(number - 1))
    };
    let output = options.value(OUTPUT);
    let gap = output.clone().unwrap_or(delimiter.clone());
    let between = posix::decode_lossless(&output.unwrap_or_default());
    let mut status = 0;
    for name in options.input_files() {
        let mut reader = match process.open(&name).await {
            Ok(reader) => reader,
            Err(error) => {
                process.fail(1, format!("{name}: {error}")).await?;
                status = 1;
                continue;
            }
        };
        while let Some((line, _)) = reader.read_line().await {
            if fields.is_none() {
                let mut bytes = Vec::new();
                for (at, byte) in line.iter().enumerate().filter(|(at, _)| chosen(at + 1)) {
                    if begins(at + 1) && !bytes.is_empty() {
                        bytes.extend_from_slice(&between);
                    }
                    bytes.push(*byte);
                }
                bytes.push(b'\n');
                process.print(bytes).await?;
                continue;
            }
            let line = posix::encode_lossless(&line);
            let text = if line.contains(&delimiter) {
                let parts = line.split(&delimiter).enumerate();
                let parts: Vec<&str> =
                    parts.filter(|(at, _)| chosen(at + 1)).map(|(_, p)| p).collect();
                parts.join(&gap)
            } else if options.has('s') {
                continue;
            } else {
                line
            };
            process.print(posix::decode_lossless(&(text + "\n"))).await?;
        }
    }
    Ok(status)
}

//! `tr`, over bytes.

use posix::escape::{Style, unescape};
use posix::pattern::class_contains;
use posix::{Options, Process, ToolResult, flag};

pub(super) const TR: Options = Options::new(&[
    flag('d', "delete"),
    flag('s', "squeeze-repeats"),
    flag('c', "complement"),
    flag('C', ""),
    flag('t', "truncate-set1"),
])
.stop_at_operand();

/// `tr [-d] [-s] [-c] SET1 [SET2]`, over bytes.
pub(super) async fn tr(process: Process) -> ToolResult {
    let options = process.parse_options(&TR).await?;
    let delete = options.has('d');
    let squeeze = options.has('s');
    let (first, second) = match options.operands.as_slice() {
        [first, second] => (expand_set(&first.text()), Some(expand_set(&second.text()))),
        [first] if delete || squeeze => (expand_set(&first.text()), None),
        operands => {
            let text = match operands.last() {
                None => "tr: missing operand\n".to_string(),
                Some(last) if operands.len() == 1 => format!(
                    "tr: missing operand after '{last}'\nTwo strings must be given when \
                     translating.\n"
                ),
                Some(last) => format!("tr: extra operand '{last}'\n"),
            };
            process.eprint(format!("{text}Try 'tr --help' for more information.\n")).await?;
            return Ok(1);
        }
    };
    let mut member = [false; 256];
    first.iter().for_each(|byte| member[usize::from(*byte)] = true);
    let complement = options.has('c') || options.has('C');
    if complement {
        member.iter_mut().for_each(|slot| *slot = !*slot);
    }
    let mut map: Vec<u8> = (0..=255).collect();
    if let (Some(second), false) = (&second, delete)
        && let Some(last) = second.last()
    {
        let from: Vec<u8> = if complement {
            (0..=255u8).filter(|byte| member[usize::from(*byte)]).collect()
        } else {
            first.clone()
        };
        let length_max = if options.has('t') { second.len() } else { usize::MAX };
        for (at, byte) in from.iter().enumerate().take(length_max) {
            map[usize::from(*byte)] = *second.get(at).unwrap_or(last);
        }
    }
    let mut squeezed = [false; 256];
    if squeeze {
        match &second {
            Some(second) => second.iter().for_each(|byte| squeezed[usize::from(*byte)] = true),
            None => squeezed = member,
        }
    }
    let mut stdin = process.stdin();
    let mut before = None;
    loop {
        let bytes = stdin.read_some().await;
        if bytes.is_empty() {
            return Ok(0);
        }
        let mut out = Vec::new();
        for byte in bytes {
            if delete && member[usize::from(byte)] {
                continue;
            }
            let byte = map[usize::from(byte)];
            if squeezed[usize::from(byte)] && before == Some(byte) {
                continue;
            }
            before = Some(byte);
            out.push(byte);
        }
        process.print(out).await?;
    }
}

/// The bytes of a set such as `a-z`, `[:upper:]` or `\n`.
fn expand_set(text: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut rest = text;
    while let Some(class) = rest.find("[:") {
        let Some(end) = rest[class..].find(":]") else { break };
        bytes.extend(expand_ranges(&rest[..class]));
        let name = &rest[class + 2..class + end];
        bytes.extend((0..128u8).filter(|byte| class_contains(name, char::from(*byte))));
        rest = &rest[class + end + 2..];
    }
    bytes.extend(expand_ranges(rest));
    bytes
}

fn expand_ranges(text: &str) -> Vec<u8> {
    let text = unescape(text, Style::Format).bytes;
    let mut out = Vec::new();
    let mut at = 0;
    while at < text.len() {
        if at + 2 < text.len() && text[at + 1] == b'-' && text[at] <= text[at + 2] {
            out.extend(text[at]..=text[at + 2]);
            at += 3;
        } else {
            out.push(text[at]);
            at += 1;
        }
    }
    out
}

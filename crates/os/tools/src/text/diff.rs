//! `diff [-u|-q|-s|-b] A B`. Side-by-side output is left out.

use posix::{
    ByteString, NOT_FOUND, OptionError, Options, ParsedArgs, Process, ToolResult,
    coreutils_option_error, flag, format_date, optional_value, path, value,
};
use similar::{Algorithm, DiffTag, capture_diff_slices};

/// Lines around a change.
const CONTEXT: usize = 3;

/// Lines `a` of the first file became lines `b` of the second.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Change {
    a: std::ops::Range<usize>,
    b: std::ops::Range<usize>,
}

pub(super) const DIFF: Options = Options::new(&[
    flag('u', ""),
    optional_value('U', "unified"),
    flag('q', "brief"),
    flag('s', "report-identical-files"),
    flag('b', "ignore-space-change"),
    flag('w', "ignore-all-space"),
    flag('i', "ignore-case"),
    flag('r', "recursive"),
    flag('N', "new-file"),
    flag('a', "text"),
    value('L', "label"),
    // The diff is always minimal, and there are no colours.
    flag('d', "minimal").ignored(),
    flag('n', "normal").long_only().ignored(),
    optional_value('c', "color").long_only().ignored(),
])
.with_unsupported(
    "C --context e --ed n --rcs y --side-by-side W --width --left-column --suppress-common-lines p \
     --show-c-function F --show-function-line t --expand-tabs T --initial-tab --tabsize \
     --suppress-blank-empty l --paginate --no-dereference --unidirectional-new-file \
     --ignore-file-name-case --no-ignore-file-name-case x --exclude X --exclude-from S --starting-file \
     --from-file --to-file E --ignore-tab-expansion Z --ignore-trailing-space B --ignore-blank-lines I \
     --ignore-matching-lines --strip-trailing-cr D --ifdef --horizon-lines --speed-large-files --palette \
     v --GTYPE-group-format --line-format --LTYPE-line-format c",
)
.with_status(2)
.with_error_format(|tool, refused| match refused {
    OptionError::Unsupported(_) => coreutils_option_error(tool, refused),
    refused => format!(
        "{tool}: {}\n{tool}: Try '{tool} --help' for more information.\n",
        match refused.option_text() {
            word if word.starts_with("--") => format!("unrecognized option '{word}'"),
            word => format!("invalid option -- '{}'", word.trim_start_matches(['-', '='])),
        }
    ),
});

pub(super) async fn diff(process: Process) -> ToolResult {
    let options = process.parse_options(&DIFF).await?;
    let [first, second] = options.operands.as_slice() else {
        let text = match options.operands.get(2) {
            Some(extra) => format!("extra operand '{extra}'"),
            None => {
                let last_operand = options.operands.last().map_or("diff".into(), ByteString::text);
                format!("missing operand after '{last_operand}'")
            }
        };
        process.fail(2, text).await?;
        return process.fail(2, "Try 'diff --help' for more information.").await;
    };
    let is_folder = |name: &ByteString| process.files().is_dir(&process.absolute_path(name));
    match (is_folder(first), is_folder(second)) {
        (false, false) => diff_files(&process, &options, first, second, "").await,
        (true, true) => diff_directories(&process, &options, first, second).await,
        // Compare the file with the one of the same name in the directory.
        (true, false) => {
            let first = path::join(first, path::file_name(second));
            diff_files(&process, &options, &first, second, "").await
        }
        (false, true) => {
            let second = path::join(second, path::file_name(first));
            diff_files(&process, &options, first, &second, "").await
        }
    }
}

/// Compares two directories by file name. `-r` descends into subdirectories.
async fn diff_directories(
    process: &Process,
    options: &ParsedArgs,
    first: &ByteString,
    second: &ByteString,
) -> ToolResult {
    let mut status = 0;
    let mut left = vec![(first.clone(), second.clone())];
    while let Some((first, second)) = left.pop() {
        let names = |dir: &ByteString| {
            process
                .files()
                .list(&process.absolute_path(dir))
                .map_err(|error| format!("{dir}: {error}"))
        };
        let (a, b) = match names(&first).and_then(|a| Ok((a, names(&second)?))) {
            Ok(both) => both,
            Err(error) => {
                status = process.fail(2, error).await?;
                continue;
            }
        };
        let mut all: Vec<&ByteString> = a.iter().chain(&b).collect();
        all.sort();
        all.dedup();
        let mut inner = Vec::new();
        for name in all {
            let pair = (path::join(&first, name), path::join(&second, name));
            let only_in = match (a.contains(name), b.contains(name)) {
                (true, false) => Some(&first),
                (false, true) => Some(&second),
                _ => None,
            };
            let is_folder =
                |name: &ByteString| process.files().is_dir(&process.absolute_path(name));
            let first_is = is_folder(&pair.0);
            let second_is = is_folder(&pair.1);
            if let Some(dir) = only_in.filter(|_| !options.has('N')) {
                process.print(format!("Only in {dir}: {name}\n")).await?;
                status = 1;
            } else if first_is && second_is {
                if options.has('r') {
                    inner.push(pair)
                } else {
                    process
                        .print(format!("Common subdirectories: {} and {}\n", pair.0, pair.1))
                        .await?;
                }
            } else if first_is != second_is && only_in.is_none() {
                let kind = |is_folder| if is_folder { "directory" } else { "regular file" };
                let one = kind(first_is);
                let other = kind(second_is);
                let text =
                    format!("File {} is a {one} while file {} is a {other}\n", pair.0, pair.1);
                process.print(text).await?;
                status = 1;
            } else {
                let flags: String =
                    options.flags().iter().filter(|flag| flag.is_alphabetic()).collect();
                let heading = format!("diff -{flags} {} {}\n", pair.0, pair.1);
                status =
                    status.max(diff_files(process, options, &pair.0, &pair.1, &heading).await?);
            }
        }
        left.extend(inner.into_iter().rev());
    }
    Ok(status)
}

/// Compares two files. Prints `heading` before any differences.
async fn diff_files(
    process: &Process,
    options: &ParsedArgs,
    first: &ByteString,
    second: &ByteString,
    heading: &str,
) -> ToolResult {
    let mut texts = Vec::new();
    for name in [first, second] {
        match process.open(name).await {
            Ok(mut reader) => texts.push(reader.read_to_end().await),
            Err(NOT_FOUND) if options.has('N') => texts.push(Vec::new()),
            Err(error) => return process.fail(2, format!("{name}: {error}")).await,
        }
    }
    if texts[0] == texts[1] {
        if options.has('s') {
            process.print(format!("Files {first} and {second} are identical\n")).await?;
        }
        return Ok(0);
    }
    if !options.has('a') && texts.iter().any(|text| text.contains(&0)) {
        process.print(format!("Binary files {first} and {second} differ\n")).await?;
        return Ok(2);
    }
    for text in &texts {
        super::input::enforce_line_limit(process, text, b'\n').await?;
    }
    let texts: Vec<_> = texts.iter().map(|text| posix::encode_lossless(text)).collect();
    let a = split_lines(&texts[0]);
    let b = split_lines(&texts[1]);
    let key = |line: &str| {
        let text = match (options.has('w'), options.has('b')) {
            (true, _) => line.split_whitespace().collect::<String>(),
            (_, true) => {
                let lead = if line.starts_with(char::is_whitespace) { " " } else { "" };
                lead.to_string() + &line.split_whitespace().collect::<Vec<_>>().join(" ")
            }
            _ => line.to_string(),
        };
        if options.has('i') { text.to_lowercase() } else { text }
    };
    let keys = |lines: &[&str]| lines.iter().map(|line| key(line)).collect::<Vec<_>>();
    let changes = compute_changes(&keys(&a), &keys(&b));
    if changes.is_empty() {
        return Ok(0);
    }
    if options.has('q') {
        process.print(format!("Files {first} and {second} differ\n")).await?;
        return Ok(1);
    }
    let context = options.value('U').and_then(|text| text.parse().ok());
    let unified = options.has('u') || options.has('U');
    let text = if unified {
        let date = |name: &ByteString| {
            let node = process.files().node(&process.absolute_path(name));
            let wall_us = node.map_or(process.kernel.wall_us(), |node| node.modified_us());
            format_date(wall_us, "%Y-%m-%d %H:%M:%S.%N +0000")
        };
        let mut labels = options.all_values('L');
        let mut label = |name| labels.next().unwrap_or_else(|| format!("{name}\t{}", date(name)));
        let head = format!("--- {}\n+++ {}\n", label(first), label(second));
        head + &format_unified(&a, &b, &changes, context.unwrap_or(CONTEXT))
    } else {
        format_normal(&a, &b, &changes)
    };
    process.print(posix::decode_lossless(&(heading.to_string() + &text))).await?;
    Ok(1)
}

/// Lines with their newlines.
fn split_lines(text: &str) -> Vec<&str> {
    text.split_inclusive('\n').collect()
}

/// The changes from `a` to `b`, in order.
fn compute_changes(a: &[String], b: &[String]) -> Vec<Change> {
    let mut changes = Vec::<Change>::new();
    // An operation's position on the side that it does not touch is not reliable, so both are counted.
    let mut a_end = 0;
    let mut b_end = 0;
    for operation in capture_diff_slices(Algorithm::Myers, a, b) {
        let (tag, old, new) = operation.as_tag_tuple();
        let change = Change { a: a_end..a_end + old.len(), b: b_end..b_end + new.len() };
        a_end = change.a.end;
        b_end = change.b.end;
        if tag != DiffTag::Equal {
            changes.push(change);
        }
    }
    changes
}

fn push_line(out: &mut String, mark: &str, line: &str) {
    out.push_str(mark);
    out.push_str(line);
    if !line.ends_with('\n') {
        out.push_str("\n\\ No newline at end of file\n");
    }
}

fn format_normal(a: &[&str], b: &[&str], changes: &[Change]) -> String {
    let range = |range: &std::ops::Range<usize>| match range.len() {
        0 => range.start.to_string(),
        1 => (range.start + 1).to_string(),
        _ => format!("{},{}", range.start + 1, range.end),
    };
    let mut out = String::new();
    for change in changes {
        let letter = match (change.a.is_empty(), change.b.is_empty()) {
            (true, _) => 'a',
            (_, true) => 'd',
            _ => 'c',
        };
        out.push_str(&format!("{}{letter}{}\n", range(&change.a), range(&change.b)));
        a[change.a.clone()].iter().for_each(|line| push_line(&mut out, "< ", line));
        if letter == 'c' {
            out.push_str("---\n");
        }
        b[change.b.clone()].iter().for_each(|line| push_line(&mut out, "> ", line));
    }
    out
}

fn format_unified(a: &[&str], b: &[&str], changes: &[Change], context: usize) -> String {
    let mut out = String::new();
    let mut rest = changes;
    while let Some(first) = rest.first() {
        // Changes whose context would touch share a hunk.
        let near = |pair: &[Change]| pair[1].a.start - pair[0].a.end <= 2 * context;
        let count = 1 + rest.windows(2).take_while(|pair| near(pair)).count();
        let (hunk, others) = rest.split_at(count);
        let last = &hunk[count - 1];
        let start = first.a.start.saturating_sub(context);
        let end = (last.a.end + context).min(a.len());
        let b_start = first.b.start - (first.a.start - start);
        let b_end = last.b.end + (end - last.a.end);
        let range = |start: usize, end: usize| match end - start {
            0 => format!("{start},0"),
            1 => (start + 1).to_string(),
            count => format!("{},{count}", start + 1),
        };
        out.push_str(&format!("@@ -{} +{} @@\n", range(start, end), range(b_start, b_end)));
        let mut at = start;
        for change in hunk {
            a[at..change.a.start].iter().for_each(|line| push_line(&mut out, " ", line));
            a[change.a.clone()].iter().for_each(|line| push_line(&mut out, "-", line));
            b[change.b.clone()].iter().for_each(|line| push_line(&mut out, "+", line));
            at = change.a.end;
        }
        a[at..end].iter().for_each(|line| push_line(&mut out, " ", line));
        rest = others;
    }
    out
}

//! `grep`. Left out: byte offsets and colours.

use posix::{Visit, Walk};
use std::cmp::Reverse;
use std::collections::VecDeque;

use posix::regex::{Dialect, compile};
use posix::{
    ByteString, Exit, Kind, OptionError, Options, ParsedArgs, Process, Reader, ToolResult,
    coreutils_option_error, flag, optional_value, path, pattern, value,
};

use super::perl_regex::PerlRegex;

/// Options without a letter.
const INCLUDE: char = '\u{1}';
const EXCLUDE: char = '\u{2}';
const EXCLUDE_DIR: char = '\u{3}';
const LABEL: char = '\u{4}';
const COLOR: char = '\u{5}';
const LINE_BUFFERED: char = '\u{6}';

pub(super) const GREP: Options = Options::new(&[
    flag('v', "invert-match"),
    flag('o', "only-matching"),
    flag('c', "count"),
    flag('q', "quiet"),
    flag('q', "silent"),
    flag('E', "extended-regexp"),
    flag('F', "fixed-strings"),
    flag('G', "basic-regexp"),
    flag('P', "perl-regexp"),
    flag('i', "ignore-case"),
    flag('y', ""),
    flag('n', "line-number"),
    flag('w', "word-regexp"),
    flag('x', "line-regexp"),
    flag('l', "files-with-matches"),
    flag('L', "files-without-match"),
    flag('h', "no-filename"),
    flag('H', "with-filename"),
    flag('s', "no-messages"),
    flag('a', "text"),
    flag('r', "recursive"),
    flag('R', "dereference-recursive"),
    flag('Z', "null"),
    flag('z', "null-data"),
    // `-3` is `-C3`.
    flag('0', ""),
    flag('1', ""),
    flag('2', ""),
    flag('3', ""),
    flag('4', ""),
    flag('5', ""),
    flag('6', ""),
    flag('7', ""),
    flag('8', ""),
    flag('9', ""),
    value('e', "regexp"),
    value('f', "file"),
    value('m', "max-count"),
    value('A', "after-context"),
    value('B', "before-context"),
    value('C', "context"),
    value(INCLUDE, "include").long_only(),
    value(EXCLUDE, "exclude").long_only(),
    value(EXCLUDE_DIR, "exclude-dir").long_only(),
    value(LABEL, "label").long_only(),
    // There are no colours, and output is never buffered.
    optional_value(COLOR, "color").long_only().ignored(),
    optional_value(COLOR, "colour").long_only().ignored(),
    flag(LINE_BUFFERED, "line-buffered").long_only().ignored(),
    flag('U', "binary").ignored(),
])
.with_unsupported(
    "b --byte-offset --no-ignore-case V --binary-files I d --directories D --devices --exclude-from T \
     --initial-tab --group-separator --no-group-separator",
)
.with_status(2)
.with_error_format(option_error);

const USAGE: &str =
    "Usage: grep [OPTION]... PATTERNS [FILE]...\nTry 'grep --help' for more information.\n";

fn option_error(tool: &str, refused: &OptionError) -> String {
    if let OptionError::Unsupported(_) = refused {
        return coreutils_option_error(tool, refused);
    }
    let word = refused.option_text();
    if word.starts_with("--") {
        format!("grep: unrecognized option '{word}'\n{USAGE}")
    } else {
        format!("grep: invalid option -- '{}'\n{USAGE}", word.trim_start_matches('-'))
    }
}

pub(super) async fn grep(process: Process) -> ToolResult {
    let mut options = process.parse_options(&GREP).await?;
    let mut from_files = Vec::new();
    for name in options.all_values('f') {
        match process.open(&name).await {
            Ok(mut reader) => {
                let text = String::from_utf8_lossy(&reader.read_to_end().await).into_owned();
                from_files.extend(text.lines().map(String::from));
            }
            Err(error) => return process.fail(2, format!("{name}: {error}")).await,
        }
    }
    let given = match (options.has('f'), options.has('e')) {
        (true, false) => Some(String::new()),
        _ => options.take_expression(),
    };
    let Some(pattern) = given else {
        process.eprint(USAGE).await?;
        return Ok(2);
    };
    let name = process.program_name();
    let dialect = match options.last_of("EFGP") {
        Some('F') => Dialect::Fixed,
        Some('E') => Dialect::Extended,
        Some(_) => Dialect::Basic,
        None if name == "fgrep" => Dialect::Fixed,
        None if name == "egrep" => Dialect::Extended,
        None => Dialect::Basic,
    };
    let mut regexes = Vec::new();
    let own = pattern.split('\n').filter(|_| !options.has('f') || options.has('e'));
    for line in own.chain(from_files.iter().map(String::as_str)) {
        let ignore_case = options.has('i') || options.has('y');
        let regex = match options.last_of("EFGP") {
            Some('P') => {
                let (before, after) = match options.last_of("wx") {
                    Some('x') => ("^(?:", ")$"),
                    Some(_) => (r"(?<!\w)(?:", r")(?!\w)"),
                    None => ("", ""),
                };
                PerlRegex::new(&format!("{before}{line}{after}"), ignore_case).map(Regex::Perl)
            }
            _ => compile(line, dialect, ignore_case).map(Regex::Posix),
        };
        match regex {
            Ok(regex) => regexes.push(regex),
            Err(error) => return process.fail(2, error).await,
        }

        // The first alternative that matches wins, although only a later one may end in the right place.
        let end = options.last_of("wx").map(|it| if it == 'x' { "$" } else { r"\b" });
        let anchored =
            end.filter(|_| line.contains('|') && !options.has('P')).and_then(|end| match dialect {
                Dialect::Basic => Some(format!(r"\({line}\){end}")),
                Dialect::Extended => Some(format!("({line}){end}")),
                _ => None,
            });
        regexes.extend(
            anchored.and_then(|it| compile(&it, dialect, ignore_case).ok()).map(Regex::Posix),
        );
    }
    let lines = |letter| match options.value(letter) {
        Some(text) => text.parse().map(Some).map_err(|_| text),
        None => Ok(None),
    };
    let (after, before, both) = match (lines('A'), lines('B'), lines('C')) {
        (Ok(after), Ok(before), Ok(both)) => (after, before, both),
        (Err(text), ..) | (_, Err(text), _) | (.., Err(text)) => {
            return process.fail(2, format!("{text}: invalid context length argument")).await;
        }
    };
    let digits: String = options.flags().iter().filter(|flag| flag.is_ascii_digit()).collect();
    let both = both.or(digits.parse().ok());
    let separates_groups = after.or(before).or(both).is_some();
    let silent = "ocqlL".chars().any(|letter| options.has(letter));
    let around = |lines: Option<usize>| if silent { 0 } else { lines.or(both).unwrap_or(0) };
    let search = Search {
        process: &process,
        regexes,
        max_count: options.value('m').and_then(|text| text.parse().ok()).unwrap_or(u64::MAX),
        before: around(before),
        after: around(after),
        separates_groups,
        options,
    };
    search.run().await
}

enum Regex {
    Posix(regex_lite::Regex),
    Perl(PerlRegex),
}

struct Search<'a> {
    process: &'a Process,
    options: ParsedArgs,
    regexes: Vec<Regex>,
    /// `-m`: stop reading a file after this many matching lines.
    max_count: u64,
    /// Lines shown around a match.
    before: usize,
    after: usize,
    /// Groups of lines have `--` between them.
    separates_groups: bool,
}

impl Search<'_> {
    async fn run(&self) -> ToolResult {
        let process = self.process;
        let options = &self.options;
        let recursive = options.has('r') || options.has('R');
        let mut any = false;
        let mut had_error = false;
        let mut shown_any = false;
        let mut files = Vec::new();
        for name in options.input_files() {
            if recursive && options.operands.is_empty() {
                files.extend(self.files_under(None).await);
            } else if recursive && process.files().is_dir(&process.absolute_path(&name)) {
                files.extend(self.files_under(Some(&name)).await);
            } else {
                files.push(name);
            }
        }
        let many = files.len() > 1 || recursive;
        let named = (many || options.has('H')) && !options.has('h');
        for name in &files {
            let mut reader = match process.open(name).await {
                Ok(reader) => reader,
                Err(error) => {
                    if !options.has('s') {
                        process.eprint(format!("{}: {name}: {error}\n", process.name())).await?;
                    }
                    had_error = true;
                    continue;
                }
            };
            let shown = name.text();
            let label = options.value(LABEL).unwrap_or("(standard input)".into());
            let shown = if *name == "-" { &*label } else { &*shown };
            let prefix = if named { shown } else { "" };
            let count = self.search_file(shown, prefix, &mut reader, &mut shown_any).await?;
            any |= count > 0;
            if any && options.has('q') {
                return Ok(0);
            }
            if options.has('c') {
                let colon = if !named {
                    ""
                } else if options.has('Z') {
                    "\0"
                } else {
                    ":"
                };
                process.print(format!("{prefix}{colon}{count}\n")).await?;
            }
            if options.has(if count > 0 { 'l' } else { 'L' }) {
                let end = if options.has('Z') { '\0' } else { '\n' };
                process.print(format!("{shown}{end}")).await?;
            }
        }
        Ok(if had_error { 2 } else { i32::from(!any) })
    }

    /// The files below a directory, prefixed with the operand. The default is the working
    /// directory.
    async fn files_under(&self, name: Option<&ByteString>) -> Vec<ByteString> {
        let directory = self.process.locate(name.map_or(b".".as_slice(), |name| name)).await;
        let included = |path: &[u8]| {
            let name = String::from_utf8_lossy(path::file_name(path)).into_owned();
            let any = |letter, name: &str| {
                self.options.all_values(letter).any(|pattern| pattern::matches(&pattern, name))
            };
            let inner = &path[directory.len().min(path.len())..path.len() - name.len()];
            let in_excluded =
                String::from_utf8_lossy(inner).split('/').any(|name| any(EXCLUDE_DIR, name));
            let is_wanted = !self.options.has(INCLUDE) || any(INCLUDE, &name);
            is_wanted && !any(EXCLUDE, &name) && !in_excluded
        };
        // Opening a path that the walk could not read reports the same error.
        let files =
            Walk::new(self.process.files(), &directory, true).filter(|entry| match &entry.visit {
                Visit::Node(node) => !matches!(node.kind, Kind::Directory),
                Visit::DirEnd(_) => false,
                Visit::Unreadable(_) | Visit::Inaccessible(_) => true,
            });
        let start = if *directory == *b"/" { 1 } else { directory.len() + 1 };
        let shown = |path: &[u8]| match name {
            Some(name) => path::join(name.text().trim_end_matches('/'), &path[start..]),
            None => path[start..].into(),
        };
        let top = || name.cloned().unwrap_or(".".into());
        let files = files.filter(|entry| entry.depth == 0 || included(&entry.path));
        files.map(|entry| if entry.depth == 0 { top() } else { shown(&entry.path) }).collect()
    }

    /// Searches one file, prints the requested output, and returns the number of matching lines.
    async fn search_file(
        &self,
        name: &str,
        prefix: &str,
        reader: &mut Reader,
        shown_any: &mut bool,
    ) -> Result<u64, Exit> {
        let options = &self.options;
        let counts_only = "cqlL".chars().any(|letter| options.has(letter));
        let mut count = 0u64;
        let mut number = 0u64;
        let mut shown = 0u64;
        let mut owed = 0usize;
        let mut before: VecDeque<(u64, Vec<u8>)> = VecDeque::new();
        let mut has_zero = false;
        let mut is_binary = false;
        let is_text = options.has('a') || options.has('z');
        while count < self.max_count || owed > 0 {
            let Some((line, _)) = reader.read_until(self.terminator()).await else { break };
            number += 1;
            has_zero |= line.contains(&0);
            let text = posix::encode_lossless(&line);
            let found = match find_matches(options, &self.regexes, &text) {
                Ok(found) => found,
                Err(error) => return Err(Exit(self.process.fail(2, error).await?)),
            };
            if count == self.max_count || found.is_empty() != options.has('v') {
                if owed > 0 {
                    owed -= 1;
                    shown = number;
                    self.print_line(prefix, '-', number, &line).await?;
                } else if self.before > 0 {
                    while before.len() >= self.before {
                        before.pop_front();
                    }
                    before.push_back((number, line));
                    super::input::enforce_limit(self.process, posix::limits::LINES, before.len())
                        .await?;
                }
                continue;
            }
            count += 1;
            if "qlL".chars().any(|letter| options.has(letter)) {
                break;
            }
            if counts_only {
                continue;
            }
            if !is_text {
                let is_text = std::str::from_utf8(&line).is_ok();
                has_zero |= reader.buffered().contains(&0);
                is_binary |= has_zero || !is_text;
                if has_zero {
                    break;
                }
                if !is_text {
                    continue;
                }
            }
            let first = before.front().map_or(number, |(first, _)| *first);
            if self.separates_groups && *shown_any && (shown == 0 || first > shown + 1) {
                self.process.print("--\n").await?;
            }
            for (number, line) in before.drain(..) {
                self.print_line(prefix, '-', number, &line).await?;
            }
            (shown, owed, *shown_any) = (number, self.after, true);
            if !options.has('o') {
                self.print_line(prefix, ':', number, &line).await?;
            } else if !options.has('v') {
                for (start, end) in found.into_iter().filter(|(start, end)| start < end) {
                    self.print_line(
                        prefix,
                        ':',
                        number,
                        &posix::decode_lossless(&text[start..end]),
                    )
                    .await?;
                }
            }
        }
        if is_binary {
            let text = format!("{}: {name}: binary file matches\n", self.process.name());
            self.process.eprint(text).await?;
        }
        Ok(count)
    }

    fn terminator(&self) -> u8 {
        if self.options.has('z') { 0 } else { b'\n' }
    }

    async fn print_line(
        &self,
        file: &str,
        sign: char,
        number: u64,
        line: &[u8],
    ) -> Result<(), Exit> {
        let mut out = Vec::new();
        if !file.is_empty() {
            out.extend(format!("{file}{sign}").into_bytes());
        }
        if self.options.has('n') {
            out.extend(format!("{number}{sign}").into_bytes());
        }
        out.extend(line);
        out.push(self.terminator());
        self.process.print(out).await
    }
}

/// Where the line matches; `-w` and `-x` narrow it.
fn find_matches(
    options: &ParsedArgs,
    regexes: &[Regex],
    text: &str,
) -> Result<Vec<(usize, usize)>, String> {
    let matches_max = if options.has('o') { posix::limits::LINES.max + 1 } else { 1 };
    let mut found = Vec::new();
    for regex in regexes {
        match regex {
            Regex::Perl(regex) => found.extend(regex.find(text, matches_max)?),
            Regex::Posix(regex) => found.extend(
                regex
                    .find_iter(text)
                    .map(|m| (m.start(), m.end()))
                    .filter(|(start, end)| !options.has('x') || (*start == 0 && *end == text.len()))
                    .filter(|(start, end)| !options.has('w') || is_whole_word(text, *start, *end))
                    .take(matches_max),
            ),
        }
    }
    posix::limits::LINES.check(found.len())?;
    // With several patterns, take the leftmost, longest match and skip those that overlap it.
    found.sort_unstable_by_key(|(start, end)| (*start, Reverse(*end)));
    let mut last = 0;
    found.retain(|(start, end)| {
        let is_next = *start >= last;
        last = if is_next { *end } else { last };
        is_next
    });
    Ok(found)
}

fn is_whole_word(text: &str, start: usize, end: usize) -> bool {
    let word = |c: char| c.is_alphanumeric() || c == '_';
    !text[..start].ends_with(word) && !text[end..].starts_with(word)
}

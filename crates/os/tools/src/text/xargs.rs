//! `xargs`: builds commands from the words of standard input.
//!
//! `-P` is accepted, but commands run sequentially. There is no limit on a command's length.

use posix::escape::{Style, unescape};
use posix::{
    ByteString, Exit, Fd, Options, Process, ProcessEnd, ToolResult, flag, limits, optional_value,
    value,
};

use super::input::enforce_limit;
use crate::start::check_executable;

/// Maximum number of input words per command.
const WORDS_MAX: usize = 5_000;

const INTERACTIVE: char = 'p';

pub(super) const XARGS: Options = Options::new(&[
    flag('0', "null"),
    value('a', "arg-file"),
    value('d', "delimiter"),
    value('E', ""),
    value('I', ""),
    optional_value('i', "replace"),
    value('L', "max-lines"),
    value('n', "max-args"),
    flag('r', "no-run-if-empty"),
    flag('t', "verbose"),
    // Commands run sequentially, which is one valid order of a parallel run.
    value('P', "max-procs").ignored(),
    // There is no limit on a command's length.
    value('s', "max-chars").ignored(),
    flag('x', "exit").ignored(),
    flag(INTERACTIVE, "interactive").unsupported(),
])
.with_unsupported("e --eof l o --open-tty --process-slot-var --show-limits")
.stop_at_operand();

/// The parsed options.
struct Settings {
    max_args: usize,
    max_lines: Option<usize>,
    /// `-I`: a line at a time, in place of this text.
    replace: Option<String>,
    delimiter: Option<u8>,
    eof_marker: Option<String>,
    skip_empty: bool,
    trace: bool,
    command: Vec<String>,
}

async fn parse_settings(process: &Process) -> Result<(Settings, Option<ByteString>), Exit> {
    let options = process.parse_options(&XARGS).await?;
    let mut numbers = [None, None];
    for (number, letter) in numbers.iter_mut().zip("nL".chars()) {
        let Some(text) = options.value(letter) else { continue };
        *number = text.parse().ok().filter(|number| *number > 0);
        if number.is_none() {
            process.fail(1, format!("invalid number \"{text}\" for -{letter} option")).await?;
            return Err(Exit(1));
        }
    }
    let [max_args, max_lines] = numbers;
    let delimiter = options.value('d').map(|text| unescape(&text, Style::Echo).bytes);
    let replace = options.value('I').or(options.value('i'));
    let parse_settings = Settings {
        max_args: if options.has('I') || options.has('i') {
            1
        } else {
            max_args.unwrap_or(WORDS_MAX)
        },
        max_lines,
        replace: replace.or(options.has('i').then(|| "{}".into())),
        delimiter: if options.has('0') {
            Some(0)
        } else {
            delimiter.and_then(|bytes| bytes.first().copied())
        },
        eof_marker: options.value('E'),
        skip_empty: options.has('r'),
        trace: options.has('t'),
        command: options.operands.iter().map(|word| posix::encode_lossless(word)).collect(),
    };
    Ok((parse_settings, options.value_bytes('a').cloned()))
}

impl Settings {
    /// The words of one input line, or of one delimited item.
    fn split_words(&self, record: &[u8]) -> Result<Vec<String>, &'static str> {
        let text = posix::encode_lossless(record);
        match (self.delimiter, &self.replace) {
            (Some(_), _) => Ok(vec![text]),
            (None, Some(_)) if text.trim().is_empty() => Ok(Vec::new()),
            (None, Some(_)) => Ok(vec![text.trim_start().into()]),
            (None, None) => split_quoted_words(&text),
        }
    }

    /// The command for these input words.
    fn build_command(&self, words: Vec<String>) -> Vec<String> {
        let command =
            if self.command.is_empty() { &["echo".to_string()][..] } else { &self.command };
        match (self.replace.as_ref().filter(|mark| !mark.is_empty()), words.first()) {
            (Some(mark), Some(word)) => {
                command.iter().map(|part| part.replace(mark, word)).collect()
            }
            _ => command.iter().cloned().chain(words).collect(),
        }
    }
}

/// Splits at blanks, honouring quotes and backslashes.
fn split_quoted_words(text: &str) -> Result<Vec<String>, &'static str> {
    let mut words = Vec::new();
    let mut word = None::<String>;
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        match c {
            '\'' | '"' => {
                let word = word.get_or_insert_default();
                loop {
                    match chars.next() {
                        Some(inner) if inner == c => break,
                        None | Some('\n') => {
                            return Err(match c {
                                '"' => {
                                    "unmatched double quote; by default quotes are special to \
                                        xargs unless you use the -0 option"
                                }
                                _ => {
                                    "unmatched single quote; by default quotes are special to \
                                      xargs unless you use the -0 option"
                                }
                            });
                        }
                        Some(inner) => word.push(inner),
                    }
                }
            }
            '\\' => word.get_or_insert_default().extend(chars.next()),
            c if c.is_whitespace() => words.extend(word.take()),
            c => word.get_or_insert_default().push(c),
        }
    }
    words.extend(word);
    Ok(words)
}

pub(super) async fn xargs(process: Process) -> ToolResult {
    let (settings, file) = parse_settings(&process).await?;
    let name = file.unwrap_or("-".into());
    let mut reader = match process.open(&name).await {
        Ok(reader) => reader,
        Err(error) => {
            return process.fail(1, format!("Cannot open input file ‘{name}’: {error}")).await;
        }
    };
    let mut words = Vec::new();
    let mut lines = 0;
    let mut bytes = 0;
    let mut status = 0;
    let mut needs_run = !settings.skip_empty && settings.replace.is_none();
    'input: while let Some((record, _)) =
        reader.read_until(settings.delimiter.unwrap_or(b'\n')).await
    {
        let found = match settings.split_words(&record) {
            Ok(found) => found,
            Err(error) => return process.fail(1, error).await,
        };
        lines += usize::from(!found.is_empty());
        let count = found.len();
        for (at, word) in found.into_iter().enumerate() {
            if settings.eof_marker.as_ref() == Some(&word) {
                break 'input;
            }
            bytes += word.len() + limits::VALUE_OVERHEAD_BYTES;
            enforce_limit(&process, limits::INPUT, bytes).await?;
            words.push(word);
            if words.len() == settings.max_args
                || at + 1 == count && settings.max_lines == Some(lines)
            {
                status =
                    status.max(run_command(&process, &settings, std::mem::take(&mut words)).await?);
                (lines, bytes, needs_run) = (0, 0, false);
            }
        }
    }
    if needs_run || !words.is_empty() {
        status = status.max(run_command(&process, &settings, words).await?);
    }
    Ok(status)
}

/// Runs one command. Returns the status that xargs ends with later, or ends it at once.
async fn run_command(process: &Process, settings: &Settings, words: Vec<String>) -> ToolResult {
    let command = settings.build_command(words);
    if settings.trace {
        process.eprint(format!("{}\n", command.join(" "))).await?;
    }
    let mut child = process.child(command.iter().map(|word| posix::decode_lossless(word)));
    child.io.set(0, Fd::Null);
    enforce_limit(process, limits::NESTING, child.depth as usize).await?;
    check_executable(process, &child).await.map_err(Exit)?;
    // A builtin takes no time, and endless input must not block the machine.
    process.kernel.charge_step().await;
    let (status, why) = match child.run().await {
        ProcessEnd::Status(0) => return Ok(0),
        ProcessEnd::Status(255) => (124, "exited with status 255; aborting".into()),
        // A program reports a broken pipe with this status instead of dying of the signal.
        ProcessEnd::Status(141) => (125, "terminated by signal 13".into()),
        ProcessEnd::Status(126 | 127) => return Ok(127),
        ProcessEnd::Status(_) => return Ok(123),
        ProcessEnd::Signal(number) => (125, format!("terminated by signal {number}")),
    };
    Err(Exit(process.fail(status, format!("{}: {why}", command[0])).await?))
}

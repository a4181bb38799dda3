//! The `jq` command line: parses the options and passes them to the interpreter.
//!
//! The interpreter is crate `jq`. Native builds call it directly; in the browser it is a separate
//! module, which the console's worker fetches on first use ([`posix::LabServices::jq`]).
//!
//! The interpreter takes its input at once. So that `etcdctl watch -w json | jq` prints events as
//! they arrive, it is also run whenever the input pauses after a complete value.

use std::pin::pin;
use std::task::Poll;

use posix::{
    ByteString, Kernel, OptionError, Options, ParsedArgs, Process, ToolResult,
    coreutils_option_error, flag, limits, value,
};

use super::input::{Input, enforce_limit, enforce_line_limit};

/// How long the input must pause before the values read so far are processed.
const PAUSE_US: u64 = 100_000;
pub(super) const STATUS_BAD_PROGRAM: i32 = 3;

/// Options without a letter.
const TAB: char = '\u{1}';
const INDENT: char = '\u{2}';
const ARGUMENTS: char = '\u{3}';

pub(super) const JQ: Options = Options::new(&[
    flag('a', "ascii-output"),
    flag('c', "compact-output"),
    flag('e', "exit-status"),
    value('f', "from-file"),
    flag('j', "join-output"),
    flag('n', "null-input"),
    flag('r', "raw-output"),
    flag('R', "raw-input"),
    flag('s', "slurp"),
    flag('S', "sort-keys"),
    flag(TAB, "tab").long_only(),
    value(INDENT, "indent").long_only(),
    // These take two values or the remaining arguments, so they are extracted before option
    // parsing.
    flag(ARGUMENTS, "arg").long_only(),
    flag(ARGUMENTS, "argjson").long_only(),
    flag(ARGUMENTS, "slurpfile").long_only(),
    flag(ARGUMENTS, "rawfile").long_only(),
    flag(ARGUMENTS, "args").long_only(),
    flag(ARGUMENTS, "jsonargs").long_only(),
    // There are no colours, and the output is printed all at once.
    flag('M', "monochrome-output").ignored(),
    flag('u', "unbuffered").long_only().ignored(),
])
.with_unsupported("C --color-output L --seq --stream h --stream-errors")
.with_status(2)
.with_error_format(|tool, refused| {
    if let OptionError::Unsupported(_) = refused {
        return coreutils_option_error(tool, refused);
    }
    let word = refused.option_text();
    format!("jq: Unknown arguments: {word}\nUse jq --help for help with command-line options\n")
});

/// The values of `--arg` and the related options.
#[derive(Default)]
struct Arguments {
    named: Vec<(String, String)>,
    /// Set if the operands after the program are values: true for JSON, false for strings.
    positional: Option<bool>,
}

/// Extracts `--arg` and the related options and returns the remaining arguments. The error is a
/// message.
async fn extract_arguments(process: &Process) -> Result<(Vec<ByteString>, Arguments), String> {
    let mut rest = Vec::new();
    let mut found = Arguments::default();
    let mut words = process.arguments().iter();
    while let Some(word) = words.next() {
        let text = word.text();
        let option = text.strip_prefix("--").unwrap_or_default();
        match option {
            "args" | "jsonargs" => found.positional = Some(option == "jsonargs"),
            "arg" | "argjson" | "slurpfile" | "rawfile" => {
                let (Some(name), Some(value)) = (words.next(), words.next()) else {
                    let expected = if option.ends_with("file") { "a filename" } else { "a value" };
                    return Err(format!(
                        "jq: --{option} takes two parameters (e.g. --{option} varname {expected})"
                    ));
                };
                let json = match option {
                    "arg" => quote_json(&value.text()),
                    "argjson" => value.text().into_owned(),
                    _ => {
                        let mut reader = process
                            .open(value)
                            .await
                            .map_err(|error| format!("jq: Bad JSON in --{option} {name} {value}: Could not open {value}: {error}"))?;
                        let file =
                            String::from_utf8_lossy(&reader.read_to_end().await).into_owned();
                        match option {
                            "rawfile" => quote_json(&file),
                            _ => format!("[{}]", insert_commas(&file)),
                        }
                    }
                };
                found.named.push((name.text().into_owned(), json));
            }
            _ => rest.push(word.clone()),
        }
    }
    Ok((rest, found))
}

/// A text as JSON.
pub(super) fn quote_json(text: &str) -> String {
    let mut out = String::from("\"");
    for c in text.chars() {
        match c {
            '"' | '\\' => out.extend(['\\', c]),
            '\n' => out.push_str("\\n"),
            '\t' => out.push_str("\\t"),
            c if c < ' ' => out.push_str(&format!("\\u{:04x}", u32::from(c))),
            c => out.push(c),
        }
    }
    out + "\""
}

/// Inserts commas between consecutive JSON values.
fn insert_commas(text: &str) -> String {
    let mut out = String::new();
    let mut depth = 0i32;
    let mut quoted = false;
    let mut escaped = false;
    let mut is_open = false;
    for c in text.chars() {
        let starts = depth == 0 && !quoted && !is_open && !c.is_whitespace();
        if starts && !out.trim().is_empty() {
            out.push(',');
        }
        out.push(c);
        if quoted {
            quoted = c != '"' || escaped;
            escaped = c == '\\' && !escaped;
            is_open = quoted;
            continue;
        }
        match c {
            '"' => quoted = true,
            '[' | '{' => depth += 1,
            ']' | '}' => depth -= 1,
            _ => {}
        }
        is_open = quoted || depth > 0 || !(c.is_whitespace() || "]}".contains(c));
    }
    out
}

pub(super) async fn jq(process: Process) -> ToolResult {
    let (words, arguments) = match extract_arguments(&process).await {
        Ok(arguments) => arguments,
        Err(error) => {
            process
                .eprint(format!("{error}\nUse jq --help for help with command-line options\n"))
                .await?;
            return Ok(2);
        }
    };
    let mut options = process.parse_options_from(&words, &JQ).await?;
    let is_at_terminal =
        [0, 1].iter().all(|fd| process.io.get(*fd).is_some_and(|fd| fd.is_terminal()));
    let program = match options.value('f') {
        Some(name) => match process.open(&name).await {
            Ok(mut reader) => String::from_utf8_lossy(&reader.read_to_end().await).into_owned(),
            Err(error) => {
                return process.fail(2, format!("error: Could not open {name}: {error}")).await;
            }
        },
        // Without a program, it shows its usage only to a person at a terminal.
        None if options.operands.is_empty() && !is_at_terminal => ".".into(),
        None if options.operands.is_empty() => {
            process.eprint("Usage:\tjq [OPTIONS] FILTER [FILES...]\n").await?;
            return Ok(2);
        }
        None => options.operands.remove(0).into_text(),
    };
    let indent = match options.value(INDENT).map(|text| text.parse::<u8>()) {
        None => None,
        Some(Ok(width)) if width <= 7 => Some(width),
        Some(_) => {
            process.eprint("jq: Cannot indent more than 7 characters\nUse jq --help for help with command-line options\n").await?;
            return Ok(2);
        }
    };
    let mut positional = Vec::new();
    if let Some(is_json) = arguments.positional {
        let words = std::mem::take(&mut options.operands);
        positional.extend(
            words.iter().map(|word| {
                if is_json { word.text().into_owned() } else { quote_json(&word.text()) }
            }),
        );
    }
    let reads_inputs = program.contains("input");
    let mut request = jq::Request {
        program,
        input: Vec::new(),
        options: jq::Options { indent, ..interpreter_options(&options) },
        named: arguments.named,
        positional,
        env: process.env_texts().into_iter().collect(),
        now_us: 0,
    };
    // Do not wait for input that the program will not read.
    let files = if options.has('n') && !reads_inputs { Vec::new() } else { options.input_files() };
    let streams = !reads_inputs && !options.has('s');
    let mut input = Input::new(&process, files);
    let mut status = None;
    loop {
        let bytes = {
            let mut next = pin!(input.read_chunk());
            let mut pause = pin!(process.kernel.sleep_us(PAUSE_US));
            let paused = std::future::poll_fn(|cx| match next.as_mut().poll(cx) {
                Poll::Ready(bytes) => Poll::Ready(Some(bytes)),
                Poll::Pending if streams => pause.as_mut().poll(cx).map(|()| None),
                Poll::Pending => Poll::Pending,
            });
            match paused.await {
                Some(bytes) => bytes?,
                None => {
                    if is_complete(&request.input, options.has('R')) {
                        status = Some(run(&process, &mut request).await?);
                    }
                    if status == Some(STATUS_BAD_PROGRAM) {
                        return Ok(STATUS_BAD_PROGRAM);
                    }
                    next.await?
                }
            }
        };
        let Some(bytes) = bytes else { break };
        request.input.extend(bytes);
        enforce_limit(&process, limits::INPUT, request.input.len()).await?;
    }
    let status = match status {
        Some(status) if request.input.is_empty() => status,
        _ => run(&process, &mut request).await?,
    };
    Ok(if status == 0 && input.status != 0 { 2 } else { status })
}

/// Whether the input ends with a line on which a value ends.
fn is_complete(input: &[u8], is_raw: bool) -> bool {
    let mut depth = 0i32;
    let mut quoted = false;
    let mut escaped = false;
    for byte in input.iter().filter(|_| !is_raw) {
        match byte {
            _ if escaped => escaped = false,
            b'\\' => escaped = true,
            b'"' => quoted = !quoted,
            b'[' | b'{' if !quoted => depth += 1,
            b']' | b'}' if !quoted => depth -= 1,
            _ => {}
        }
    }
    input.ends_with(b"\n") && depth <= 0 && !quoted
}

/// Runs the program on the request's input, which it consumes, and prints the results.
async fn run(process: &Process, request: &mut jq::Request) -> ToolResult {
    if request.options.raw_input && !request.options.slurp {
        enforce_line_limit(process, &request.input, b'\n').await?;
    }
    request.now_us = process.kernel.wall_us();
    let answer = call_interpreter(&*process.kernel, request);
    request.input.clear();
    match answer {
        Ok(answer) => {
            process.print(answer.out).await?;
            process.eprint(answer.err).await?;
            Ok(answer.status)
        }
        Err(why) => process.fail(1, why).await,
    }
}

fn interpreter_options(options: &ParsedArgs) -> jq::Options {
    jq::Options {
        raw: options.has('r'),
        join: options.has('j'),
        compact: options.has('c'),
        sort_keys: options.has('S'),
        ascii: options.has('a'),
        tab: options.has(TAB),
        indent: None,
        raw_input: options.has('R'),
        null_input: options.has('n'),
        slurp: options.has('s'),
        exit_status: options.has('e'),
    }
}

pub(super) fn call_interpreter(
    kernel: &dyn Kernel,
    request: &jq::Request,
) -> Result<jq::Response, String> {
    match kernel.jq() {
        Some(module) => module(request),
        #[cfg(feature = "jq")]
        None => Ok(jq::run(request)),
        #[cfg(not(feature = "jq"))]
        None => Err("not in this lab".into()),
    }
}

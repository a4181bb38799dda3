//! `yq`, after version 4 of mikefarah/yq: reads and edits YAML and JSON files.
//!
//! The [`expression`] is translated to jq and run on the documents as JSON. Each result then gets
//! the comments and styles of the nodes that it came from ([`yaml`]).
//!
//! Left out: anchors, tags, other file formats, and operators on comments and styles.

mod expression;
mod print;
mod yaml;

use golang::unmarshal::{Value, unmarshal};
use posix::{
    ByteString, OptionError, Options, ParsedArgs, Process, ToolResult, flag, limits,
    optional_value, value,
};
use yaml_tree::{Document, Node};

use super::jq::{STATUS_BAD_PROGRAM, call_interpreter};
use print::Printer;
use yaml::NodeExt;

/// Options without a letter.
const UNWRAP: char = '\u{1}';

const YQ: Options = Options::new(&[
    flag('e', "exit-status"),
    flag('i', "inplace"),
    value('I', "indent"),
    flag('n', "null-input"),
    flag('N', "no-doc"),
    value('o', "output-format"),
    value('p', "input-format"),
    flag('P', "prettyPrint"),
    flag('r', ""),
    optional_value(UNWRAP, "unwrapScalar").long_only(),
    flag('V', "version"),
    // There are no colours.
    flag('M', "no-colors").ignored(),
])
.with_unsupported(
    "C --colors --expression --from-file f --front-matter --header-preprocess 0 --nul-output s --split-exp \
     v --verbose c --yaml-compact-seq-indent h j --tojson",
)
.with_error_format(|tool, refused| match refused {
    OptionError::Unsupported(_) => posix::coreutils_option_error(tool, refused),
    _ => format!("Error: unknown flag: {}\n", refused.option_text()),
});

const VERSION: &str = "yq (https://github.com/mikefarah/yq/) version v4.53.2\n";

pub(super) async fn yq(process: Process) -> ToolResult {
    // Go's flag parser also accepts `-o=json`.
    let attach = |word: &ByteString| match &word[..] {
        [b'-', letter @ (b'o' | b'p' | b'I'), b'=', rest @ ..] => {
            [&[b'-', *letter], rest].concat().into()
        }
        _ => word.clone(),
    };
    let words: Vec<ByteString> = process.arguments().iter().map(attach).collect();
    let options = process.parse_options_from(&words, &YQ).await?;
    let (out, result) = if options.has('V') {
        (VERSION.into(), Ok(()))
    } else {
        evaluate(&process, &options).await.unwrap_or_else(|error| (String::new(), Err(error)))
    };
    process.print(out).await?;
    let Err(error) = result else { return Ok(0) };
    process.eprint(format!("Error: {error}\n")).await?;
    Ok(1)
}

/// Returns the output, and the error that follows it with `--exit-status`.
async fn evaluate(
    process: &Process,
    options: &ParsedArgs,
) -> Result<(String, Result<(), String>), String> {
    let mut files = &options.operands[..];
    let command = files.first().map(ByteString::text).unwrap_or_default();
    if ["e", "eval", "ea", "eval-all"].contains(&&*command) {
        files = &files[1..];
    }
    let is_file = |word: &ByteString| {
        let path = process.absolute_path(word);
        *word == "-" || process.files().exists(&path) && !process.files().is_dir(&path)
    };
    let program = match files.split_first().filter(|(first, _)| !is_file(first)) {
        Some((text, rest)) => {
            files = rest;
            expression::translate(&text.text(), &process.env)?
        }
        None => ".".into(),
    };
    let is_json = |letter| match options.value(letter).as_deref() {
        None | Some("a" | "auto") => {
            Ok(!options.has('p') && files.first().is_some_and(|name| name.ends_with(b".json")))
        }
        Some("y" | "yaml" | "yml") => Ok(false),
        Some("j" | "json") => Ok(true),
        Some(other) => Err(format!("the format {other}: not in this lab")),
    };
    let in_place = match files {
        _ if !options.has('i') => None,
        [file] if *file != "-" => Some(file),
        [_, _, ..] => return Err("--inplace with several files: not in this lab".into()),
        _ => return Err(
            "write in place flag only applicable when giving an expression and at least one file"
                .into(),
        ),
    };
    let mut documents = read_documents(process, files, options.has('n')).await?;
    if documents.len() > 1 && ["ea", "eval-all"].contains(&&*command) {
        return Err("eval-all with several documents: not in this lab".into());
    }
    if is_json('p')? || is_json('o')? || files.first().is_some_and(|it| it.ends_with(b".json")) {
        documents.iter_mut().for_each(|document| document.root.prettify());
    }
    let results = run_program(process, &program, &documents)?;
    let out = format_results(options, is_json('o')?, &documents, &results)?;
    let is_true = |(_, value): &(usize, Value)| !matches!(value, Value::Null | Value::Bool(false));
    let found = if options.has('e') && !results.iter().any(is_true) {
        Err("no matches found".into())
    } else {
        Ok(())
    };
    let Some(file) = in_place else { return Ok((out, found)) };
    found?;
    let written = process.files().write(&process.absolute_path(file), out.as_bytes(), process.user);
    written.map_err(|error| format!("open {file}: {}", error.to_lowercase()))?;
    Ok((String::new(), Ok(())))
}

async fn read_documents(
    process: &Process,
    files: &[ByteString],
    is_null: bool,
) -> Result<Vec<Document>, String> {
    let stdin = ["-".into()];
    let mut documents = Vec::new();
    let has_terminal = process.io.get(0).is_some_and(|stdin| stdin.is_terminal());
    if is_null || files.is_empty() && has_terminal {
        return yaml::parse("null");
    }
    for name in if files.is_empty() { &stdin } else { files } {
        let reader = process.open(name).await;
        let bytes = reader
            .map_err(|error| format!("open {name}: {}", error.to_lowercase()))?
            .read_to_end()
            .await;
        limits::STRING.check(bytes.len())?;
        let text = std::str::from_utf8(&bytes)
            .map_err(|_| "text that is not UTF-8: not in this lab".into());
        documents.extend(
            text.and_then(yaml::parse).map_err(|error| format!("bad file '{name}': {error}"))?,
        );
    }
    Ok(documents)
}

/// The results of the program, each with the index of its document.
fn run_program(
    process: &Process,
    program: &str,
    documents: &[Document],
) -> Result<Vec<(usize, Value)>, String> {
    let values = Value::Array(documents.iter().map(|document| document.root.value()).collect());
    let each = "range($_documents | length) as $_index | $_documents[$_index]";
    let request = jq::Request {
        program: format!("{}{each} | {program} | [$_index, .]", expression::PRELUDE),
        options: jq::Options { null_input: true, compact: true, ..jq::Options::default() },
        // Unlike jq's input, a variable keeps all digits of a 64-bit integer.
        named: vec![("_documents".into(), print::format_json(&values, 0))],
        ..jq::Request::default()
    };
    let answer = call_interpreter(&*process.kernel, &request)?;
    match answer.status {
        0 => {}
        STATUS_BAD_PROGRAM => return Err("this expression: not in this lab".into()),
        _ => {
            let error = answer.err.trim_end().trim_start_matches("jq: error");
            return Err(error
                .trim_start_matches(" (at <unknown>)")
                .trim_start_matches(": ")
                .into());
        }
    }
    let result = |line: &[u8]| match unmarshal(line)?.items() {
        [index, value] => Ok((index.uint() as usize, value.clone())),
        _ => Err("jq returned no result".into()),
    };
    answer.out.split_inclusive(|byte| *byte == b'\n').map(result).collect()
}

fn format_results(
    options: &ParsedArgs,
    is_json: bool,
    documents: &[Document],
    results: &[(usize, Value)],
) -> Result<String, String> {
    let indent = options.value('I').unwrap_or("2".into());
    let indent = indent
        .parse::<u8>()
        .map_err(|_| format!("invalid argument \"{indent}\" for \"-I, --indent\" flag"))?;
    let unwraps = match options.value(UNWRAP) {
        Some(text) => text != "false",
        None => !is_json || options.has('r') || options.has(UNWRAP),
    };
    let mut printer = Printer { out: String::new(), indent: indent.max(2).into() };
    let mut previous = None;
    for (index, value) in results {
        let Some(document) = documents.get(*index) else { continue };
        let is_next = previous.replace(index).is_some_and(|previous| previous != index);
        if is_next && !is_json && !options.has('N') {
            printer.out.push_str("---\n");
        }
        // A result that is not in the document is its edited version if it has one of its keys.
        let is_edited = match (value, &document.root) {
            (Value::Object(new), Node::Map(old, _)) => {
                old.iter().any(|(key, _)| new.iter().any(|(name, _)| *name == key.text))
            }
            (Value::Array(_), Node::List(..)) => true,
            _ => false,
        };
        let is_whole = is_edited || options.has('i');
        let found =
            document.root.find(value).filter(|_| *value != Value::Null && !options.has('i'));
        let old = found.or(is_whole.then_some(&document.root));
        let mut node = Node::styled(value, old);
        if options.has('P') {
            node.prettify();
        }
        match &node {
            Node::Scalar(scalar) if unwraps && !is_whole => {
                printer.out.extend([&scalar.text, "\n"])
            }
            _ if is_json => printer.out.extend([&print::format_json(value, indent.into()), "\n"]),
            _ if old.is_some_and(|old| std::ptr::eq(old, &document.root)) => {
                let lines = document.header.lines();
                let lines = lines.filter(|line| *line != "---" || !is_next && !options.has('N'));
                printer.out.extend(lines.flat_map(|line| [line, "\n"]));
                printer.write_node(&node, 0);
                printer.write_comments(&document.foot, 0);
            }
            _ => printer.write_node(&node, 0),
        }
    }
    Ok(printer.out)
}

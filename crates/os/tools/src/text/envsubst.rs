//! `envsubst`: replaces `$NAME` and `${NAME}` with the values of environment variables.

use posix::{Options, Process, ToolResult, decode_lossless, encode_lossless, flag};

pub(super) const ENVSUBST: Options =
    Options::new(&[flag('v', "variables")]).with_unsupported("h V");

pub(super) async fn envsubst(process: Process) -> ToolResult {
    let options = process.parse_options(&ENVSUBST).await?;
    let format = match options.operands.as_slice() {
        [] if options.has('v') => return process.fail(1, "missing arguments").await,
        [] => None,
        [format] => Some(encode_lossless(format)),
        _ => return process.fail(1, "too many arguments").await,
    };
    let names =
        format.as_deref().map(|format| split_references(format).filter_map(|(_, name)| name));
    let names: Option<Vec<&str>> = names.map(Iterator::collect);
    if options.has('v') {
        process
            .print(names.iter().flatten().flat_map(|name| [name, "\n"]).collect::<String>())
            .await?;
        return Ok(0);
    }
    let mut stdin = process.stdin();
    while let Some((mut line, is_ended)) = stdin.read_line().await {
        line.extend(is_ended.then_some(b'\n'));
        for (text, name) in split_references(&encode_lossless(&line)) {
            match name.filter(|name| names.as_ref().is_none_or(|names| names.contains(name))) {
                Some(name) => process.print(process.env.get(name).map_or(&[][..], |it| it)).await?,
                None => process.print(decode_lossless(text)).await?,
            }
        }
    }
    Ok(0)
}

/// Splits a text into plain parts and references. A reference comes with its variable's name.
fn split_references(mut text: &str) -> impl Iterator<Item = (&str, Option<&str>)> {
    std::iter::from_fn(move || {
        let first = text.chars().next()?.len_utf8();
        let (length, name) = match parse_reference(text) {
            Some((length, name)) => (length, Some(name)),
            None => (text[first..].find('$').map_or(text.len(), |at| first + at), None),
        };
        let (part, rest) = text.split_at(length);
        text = rest;
        Some((part, name))
    })
}

/// The length of the reference at the start of `text`, and its variable's name.
fn parse_reference(text: &str) -> Option<(usize, &str)> {
    let start = text.strip_prefix("${").or(text.strip_prefix('$'))?;
    let rest = start.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '_');
    let name = &start[..start.len() - rest.len()];
    let rest = if text.starts_with("${") { rest.strip_prefix('}')? } else { rest };
    name.starts_with(|c: char| !c.is_ascii_digit()).then_some((text.len() - rest.len(), name))
}

//! `realpath` and `readlink`.

use posix::{ByteString, Kind, NOT_FOUND, Options, Process, ToolResult, flag, path, value};

const RELATIVE_TO: char = '\u{1}';

pub(super) const REALPATH: Options = Options::new(&[
    flag('e', "canonicalize-existing"),
    flag('m', "canonicalize-missing"),
    flag('f', "canonicalize").long_only(),
    flag('q', "quiet"),
    flag('z', "zero"),
    value(RELATIVE_TO, "relative-to").long_only(),
    flag('L', "logical").ignored(),
    flag('P', "physical").ignored(),
    flag('s', "strip"),
    flag('s', "no-symlinks"),
])
.with_unsupported("--relative-base");

pub(super) const READLINK: Options = Options::new(&[
    flag('f', "canonicalize"),
    flag('e', "canonicalize-existing"),
    flag('m', "canonicalize-missing"),
    flag('n', "no-newline"),
    flag('q', "quiet"),
    flag('s', "silent").ignored(),
    flag('v', "verbose"),
    flag('z', "zero"),
]);

pub(super) async fn realpath(process: Process) -> ToolResult {
    let is_readlink = process.name().ends_with("readlink");
    let options = process.parse_options(if is_readlink { &READLINK } else { &REALPATH }).await?;
    if options.operands.is_empty() {
        return crate::operands::report_missing_operand(&process, "operand").await;
    }
    let canonical =
        !is_readlink || ["f", "e", "m"].iter().any(|letter| options.last_of(letter).is_some());
    let end = match (options.has('z'), options.has('n')) {
        (true, _) => "\0",
        (_, true) => "",
        _ => "\n",
    };
    let mut status = 0;
    for name in &options.operands {
        let full = process.absolute_path(name);
        if !canonical
            && let Some(Kind::Link(target)) = process.files().symlink_node(&full).map(|it| it.kind)
        {
            process.print([&target[..], end.as_bytes()].concat()).await?;
            continue;
        }
        let keeps_links = !is_readlink && options.has('s');
        let full = process.files().real_path(&full).ok().filter(|_| !keeps_links).unwrap_or(full);
        let has_parent = process.files().is_dir(path::parent(&full));
        let is_there = process.files().exists(&full);
        let fine = canonical && (options.has('m') || is_there || !options.has('e') && has_parent);
        if !fine {
            status = 1;
            let why = if canonical || !is_there { NOT_FOUND } else { "Invalid argument" };
            if !options.has('q') && (!is_readlink || options.has('v')) {
                process.fail(1, format!("{name}: {why}")).await?;
            }
            continue;
        }
        let shown = match options.value_bytes(RELATIVE_TO) {
            Some(from) => relative_path(&process.absolute_path(from), &full),
            None => full,
        };
        process.print([&shown[..], end.as_bytes()].concat()).await?;
    }
    Ok(status)
}

/// The relative path from directory `from` to `to`.
fn relative_path(from: &[u8], to: &[u8]) -> ByteString {
    let parts = |path: &[u8]| -> Vec<Vec<u8>> {
        path.split(|byte| *byte == b'/')
            .filter(|part| !part.is_empty())
            .map(<[u8]>::to_vec)
            .collect()
    };
    let from = parts(from);
    let to = parts(to);
    let same = from.iter().zip(&to).take_while(|(a, b)| a == b).count();
    let mut way = vec![b"..".to_vec(); from.len() - same];
    way.extend(to[same..].iter().cloned());
    if way.is_empty() { ".".into() } else { way.join(&b'/').into() }
}

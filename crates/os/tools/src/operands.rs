//! Operand handling and error messages shared by the file tools.

use posix::{ByteString, Exit, NOT_DIRECTORY, NOT_FOUND, ParsedArgs, Process, ToolResult, path};

pub(crate) async fn report_missing_operand(process: &Process, description: &str) -> ToolResult {
    let name = process.name();
    let text =
        format!("{name}: missing {description}\nTry '{name} --help' for more information.\n");
    process.eprint(text).await?;
    Ok(1)
}

/// A file and where it goes: as typed, and as a path.
pub(crate) struct Target {
    pub(crate) source: ByteString,
    pub(crate) display_name: ByteString,
    pub(crate) path: ByteString,
}

/// Pairs each source with its destination, honouring `-t` and `-T`. Exits if operands are missing.
pub(crate) async fn resolve_targets(
    process: &Process,
    options: &ParsedArgs,
) -> Result<Vec<Target>, Exit> {
    let name = process.name();
    let hint = format!("Try '{name} --help' for more information.\n");
    let mut operands = options.operands.clone();
    operands.extend(options.value_bytes('t').cloned());
    let Some((last, sources)) = operands.split_last() else {
        process.eprint(format!("{name}: missing file operand\n{hint}")).await?;
        return Err(Exit(1));
    };
    if sources.is_empty() {
        let text = format!("missing destination file operand after '{last}'");
        process.eprint(format!("{name}: {text}\n{hint}")).await?;
        return Err(Exit(1));
    }
    let target = process.locate(last).await;
    let is_folder = process.files().is_dir(&target);
    let into = is_folder && !options.has('T');
    if !into && (sources.len() > 1 || options.has('t')) {
        let why = if process.files().exists(&target) { NOT_DIRECTORY } else { NOT_FOUND };
        process.eprint(format!("{name}: target '{last}': {why}\n")).await?;
        return Err(Exit(1));
    }
    let place = |source: &ByteString| {
        let source = source.clone();
        if !into {
            return Target { source, display_name: last.clone(), path: target.clone() };
        }
        // `cp -a DIR/. TARGET` copies the directory's contents.
        let last_name = path::file_name(source.strip_suffix(b"/").unwrap_or(&source));
        let own = if matches!(last_name, b"." | b"..") {
            b".".to_vec()
        } else {
            path::file_name(&path::normalise(&process.cwd, &source)).to_vec()
        };
        let stem = last.strip_suffix(b"/").unwrap_or(last);
        Target {
            display_name: path::join(stem, &own),
            path: path::normalise(&target, &own),
            source,
        }
    };
    Ok(sources.iter().map(place).collect())
}

/// Whether to keep an existing destination: with `-n`, or with `-u` if it is not older than the
/// source.
pub(crate) fn should_keep_destination(
    process: &Process,
    options: &ParsedArgs,
    from: &[u8],
    to: &[u8],
) -> bool {
    let time = |path| process.files().node(path).map(|node| node.modified_us()).ok();
    let is_there = process.files().exists(to);
    is_there && (options.has('n') || options.has('u') && time(from) <= time(to))
}

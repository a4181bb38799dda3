//! `rm`. Left out: interactive prompts.

use posix::path::is_within;
use posix::{
    ByteString, IS_DIRECTORY, Kind, NOT_DIRECTORY, NOT_FOUND, Node, Options, ParsedArgs, Process,
    ToolResult, Visit, Walk, flag,
};

use crate::operands::report_missing_operand;

pub(super) const RM: Options = Options::new(&[
    flag('r', "recursive"),
    flag('R', ""),
    flag('f', "force"),
    flag('d', "dir"),
    flag('v', "verbose"),
    // There is one file system, and its root cannot be removed.
    flag('o', "one-file-system").long_only().ignored(),
    flag('p', "preserve-root").long_only().ignored(),
])
.with_unsupported("i I --interactive --no-preserve-root");

pub(super) async fn rm(process: Process) -> ToolResult {
    let options = process.parse_options(&RM).await?;
    if options.operands.is_empty() && !options.has('f') {
        return report_missing_operand(&process, "operand").await;
    }
    let mut status = 0;
    for name in &options.operands {
        status |= remove(&process, &options, name).await?;
    }
    Ok(status)
}

async fn remove(process: &Process, options: &ParsedArgs, operand: &ByteString) -> ToolResult {
    let files = process.files();
    let is_recursive = options.last_of("rR").is_some();
    let top = process.locate(operand).await;
    let text = operand.text();
    let ends_in_dots = matches!(text.trim_end_matches('/').rsplit('/').next(), Some("." | ".."));
    if is_recursive && ends_in_dots && files.is_dir(&top) {
        let text = format!("refusing to remove '.' or '..' directory: skipping '{operand}'");
        return process.fail(1, text).await;
    }
    if is_recursive && top == "/" && !operand.is_empty() {
        process.fail(1, "it is dangerous to operate recursively on '/'").await?;
        return process.fail(1, "use --no-preserve-root to override this failsafe").await;
    }
    // With a slash, a link stands for its directory, which is emptied but cannot be removed.
    let has_slash = operand.ends_with(b"/");
    let mut walk = Walk::new(files, &top, has_slash);
    let mut kept: Option<ByteString> = None;
    while let Some(entry) = walk.next() {
        let (kind, removed) = match entry.visit {
            _ if operand.is_empty() => {
                walk.skip_entries();
                ("", Err(NOT_FOUND))
            }
            Visit::Node(Node { kind: Kind::Directory, .. }) if is_recursive => continue,
            Visit::Node(Node { kind: Kind::Directory, .. }) => {
                walk.skip_entries();
                let removed =
                    if options.has('d') { files.remove_dir(&top) } else { Err(IS_DIRECTORY) };
                ("directory ", removed)
            }
            Visit::Node(_) if has_slash && entry.depth == 0 => ("", Err(NOT_DIRECTORY)),
            Visit::Node(_) => ("", files.remove_file(&entry.path)),
            // The entry that keeps it from being empty was reported.
            Visit::DirEnd(_) if kept.as_ref().is_some_and(|it| is_within(it, &entry.path)) => {
                continue;
            }
            Visit::DirEnd(_) => ("directory ", files.remove_dir(&entry.path)),
            Visit::Unreadable(error) => {
                ("directory ", files.remove_dir(&entry.path).or(Err(error)))
            }
            Visit::Inaccessible(error) => ("", Err(error)),
        };
        let name = entry.name(operand);
        match removed {
            Ok(()) if options.has('v') => {
                process.print(format!("removed {kind}'{name}'\n")).await?
            }
            Ok(()) => {}
            Err(NOT_FOUND | NOT_DIRECTORY) if options.has('f') => {}
            Err(error) => {
                process.fail(1, format!("cannot remove '{name}': {error}")).await?;
                kept = Some(entry.path);
            }
        }
    }
    Ok(kept.is_some().into())
}

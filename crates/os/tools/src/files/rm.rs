//! `rm`. Left out: interactive prompts.

use posix::{Kind, NOT_FOUND, Options, Process, ToolResult, flag};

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
    let all = options.has('r') || options.has('R');
    let force = options.has('f');
    let mut status = 0;
    for name in &options.operands {
        let path = process.absolute_path(name);
        let last =
            name.text().trim_end_matches('/').rsplit('/').next().unwrap_or_default().to_string();
        if [".", ".."].contains(&&*last) {
            process
                .fail(1, format!("refusing to remove '.' or '..' directory: skipping '{name}'"))
                .await?;
            status = 1;
            continue;
        }
        // Remove a link itself, not its target.
        let kind = match process.files().symlink_node(&path) {
            Some(link) => Ok(link.kind),
            None => process.files().kind(&path),
        };
        let is_folder = matches!(kind, Ok(Kind::Directory));
        let mut gone = Vec::new();
        if options.has('v') && all && is_folder {
            let below = process.files().descendants(&path).into_iter().rev();
            gone.extend(below.map(|(below, node)| {
                let dir = if matches!(node.kind, Kind::Directory) { "directory " } else { "" };
                format!("removed {dir}'{name}{}'\n", String::from_utf8_lossy(&below[path.len()..]))
            }));
        }
        if is_folder && all && *path == *b"/" {
            status = process.fail(1, "it is dangerous to operate recursively on '/'").await?;
            process.fail(1, "use --no-preserve-root to override this failsafe").await?;
            continue;
        }
        let removed = match (all, is_folder && options.has('d')) {
            (true, _) => process.files().remove_all(&path),
            (_, true) => process.files().remove_dir(&path),
            _ => process.files().remove_file(&path),
        };
        match removed {
            Ok(()) if options.has('v') => {
                gone.push(format!(
                    "removed {}'{name}'\n",
                    if is_folder { "directory " } else { "" }
                ));
                process.print(gone.concat()).await?;
            }
            Ok(()) => {}
            Err(NOT_FOUND) if force => {}
            Err(error) => {
                process.fail(1, format!("cannot remove '{name}': {error}")).await?;
                status = 1;
            }
        }
    }
    Ok(status)
}

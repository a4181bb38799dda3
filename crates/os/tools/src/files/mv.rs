//! `mv`. Left out: interactive prompts and backups.

use posix::{Files, Options, Process, ToolResult, flag, path, value};

use crate::operands::{resolve_targets, should_keep_destination};

pub(super) const MV: Options = Options::new(&[
    // There are no prompts to suppress.
    flag('f', "force").ignored(),
    flag('n', "no-clobber"),
    value('t', "target-directory"),
    flag('T', "no-target-directory"),
    flag('u', "update"),
    flag('v', "verbose"),
])
.with_unsupported("--backup b i --interactive --strip-trailing-slashes S --suffix Z --context");

pub(super) async fn mv(process: Process) -> ToolResult {
    let options = process.parse_options(&MV).await?;
    let mut status = 0;
    for target in resolve_targets(&process, &options).await? {
        let source = &target.source;
        let shown = &target.display_name;
        let from = process.absolute_path(source);
        let files = process.files();
        let is_folder = |path: &[u8]| files.symlink_node(path).is_none() && files.is_dir(path);
        let real = |path: &[u8]| files.real_path(path).unwrap_or_else(|_| path.into());
        let is_inside =
            is_folder(&from) && path::is_within(&real(path::parent(&target.path)), &real(&from));
        let error = if is_inside {
            Some(format!("cannot move '{source}' to a subdirectory of itself, '{shown}'"))
        } else if let (Err(error), None) = (files.node(&from), files.symlink_node(&from)) {
            Some(format!("cannot stat '{source}': {error}"))
        } else if source.ends_with(b"/") && files.symlink_node(&from).is_some() {
            Some(format!("cannot move '{source}' to '{shown}': Not a directory"))
        } else if matches!(
            path::file_name(source.strip_suffix(b"/").unwrap_or(source)),
            b"." | b".."
        ) {
            Some(format!("cannot move '{source}' to '{shown}': {}", posix::BUSY))
        } else if is_same_file(files, &from, &target.path) {
            Some(format!("'{source}' and '{shown}' are the same file"))
        } else if should_keep_destination(&process, &options, &from, &target.path) {
            continue;
        } else if is_folder(&target.path) && !is_folder(&from) {
            Some(format!("cannot overwrite directory '{shown}' with non-directory"))
        } else if is_folder(&from)
            && files.own_node(&target.path).is_ok()
            && !is_folder(&target.path)
        {
            Some(format!("cannot overwrite non-directory '{shown}' with directory '{source}'"))
        } else if shown.ends_with(b"/") && !is_folder(&from) {
            Some(format!("cannot move '{source}' to '{shown}': Not a directory"))
        } else {
            let moved = files.rename(&from, &target.path);
            moved.err().map(|error| format!("cannot move '{source}' to '{shown}': {error}"))
        };
        if let Some(error) = error {
            process.fail(1, error).await?;
            status = 1;
        } else if options.has('v') {
            process.print(format!("renamed '{source}' -> '{shown}'\n")).await?;
        }
    }
    Ok(status)
}

/// Whether the move would replace a file with itself, or with a link to itself.
fn is_same_file(files: &dyn Files, from: &[u8], to: &[u8]) -> bool {
    let place = |path: &[u8]| {
        let dir = files.real_path(path::parent(path));
        dir.map(|dir| path::normalise(&dir, path::file_name(path)))
    };
    let is_file = files.own_node(to).is_ok_and(|node| matches!(node.kind, posix::Kind::File(_)));
    place(from) == place(to) || is_file && files.real_path(from) == place(to)
}

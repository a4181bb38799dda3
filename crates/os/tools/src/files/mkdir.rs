//! `mkdir` and `rmdir`.

use posix::path::ancestors;
use posix::{ByteString, Options, Process, ToolResult, flag, value};

use crate::files::chmod::apply_mode;
use crate::operands::report_missing_operand;

const IGNORE: char = '\u{1}';

pub(super) const MKDIR: Options =
    Options::new(&[flag('p', "parents"), flag('v', "verbose"), value('m', "mode")])
        .with_unsupported("Z --context");

pub(super) const RMDIR: Options = Options::new(&[
    flag('p', "parents"),
    flag('v', "verbose"),
    flag(IGNORE, "ignore-fail-on-non-empty").long_only(),
]);

pub(super) async fn mkdir(process: Process) -> ToolResult {
    let options = process.parse_options(&MKDIR).await?;
    if options.operands.is_empty() {
        return report_missing_operand(&process, "operand").await;
    }
    let mode = match options.value('m') {
        None => None,
        Some(text) => match apply_mode(&text, 0o777, true) {
            Some(mode) => Some(mode),
            None => return process.fail(1, format!("invalid mode '{text}'")).await,
        },
    };
    let mut status = 0;
    for name in &options.operands {
        let path = process.absolute_path(name);
        let files = process.files();
        let mut new: Vec<ByteString> =
            ancestors(&path).filter(|path| !files.exists(path)).map(ByteString::from).collect();
        new.reverse();
        if !files.exists(&path) {
            new.push(path.clone());
        }
        let created = if options.has('p') {
            files.make_dirs(&path, process.user)
        } else {
            files.make_dir(&path, process.user)
        };
        if let Err(error) = created {
            process.fail(1, format!("cannot create directory ‘{name}’: {error}")).await?;
            status = 1;
            continue;
        }
        if let Some(mode) = mode.filter(|_| !new.is_empty()) {
            let _ = process.files().set_mode(&path, mode);
        }
        if options.has('v') {
            for created in new {
                // As typed, up to the part that was made.
                let cut = path.len() - created.len();
                let shown = &name.text()[..name.len().saturating_sub(cut)];
                process.print(format!("mkdir: created directory '{shown}'\n")).await?;
            }
        }
    }
    Ok(status)
}

pub(super) async fn rmdir(process: Process) -> ToolResult {
    let options = process.parse_options(&RMDIR).await?;
    if options.operands.is_empty() {
        return report_missing_operand(&process, "operand").await;
    }
    let mut status = 0;
    for name in &options.operands {
        let mut names = vec![name.text().trim_end_matches('/').to_string()];
        while let Some((above, _)) =
            names.last().and_then(|name| name.rsplit_once('/')).filter(|_| options.has('p'))
        {
            let above = above.to_string();
            if above.is_empty() {
                break;
            }
            names.push(above);
        }
        for name in names {
            if options.has('v') {
                process.print(format!("rmdir: removing directory, '{name}'\n")).await?;
            }
            let removed = process.files().remove_dir(&process.absolute_path(&name));
            if let Err(error) = removed {
                if !(options.has(IGNORE) && error == posix::NOT_EMPTY) {
                    process.fail(1, format!("failed to remove '{name}': {error}")).await?;
                    status = 1;
                }
                break;
            }
        }
    }
    Ok(status)
}

//! `mkdir` and `rmdir`.

use posix::{ByteString, EXISTS, NOT_DIRECTORY, Options, Process, ToolResult, flag, value};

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
        let files = process.files();
        let slashes = (1..name.len()).filter(|at| name[*at] == b'/' && options.has('p'));
        let last = name.text().trim_end_matches('/').len();
        for end in slashes.filter(|at| *at < last).chain([name.len()]) {
            let shown = ByteString::from(&name[..end]);
            let is_last = end == name.len();
            let path =
                process.absolute_path(&name[..if is_last { last.max(1).min(end) } else { end }]);
            if options.has('p') && files.is_dir(&path) {
                continue;
            }
            if let Err(error) = files.make_dir(&path, process.user) {
                let is_file = error == EXISTS && !is_last && files.exists(&path);
                let error = if is_file { NOT_DIRECTORY } else { error };
                status =
                    process.fail(1, format!("cannot create directory ‘{shown}’: {error}")).await?;
                break;
            }
            if let Some(mode) = mode.filter(|_| is_last) {
                let _ = files.set_mode(&path, mode);
            }
            if options.has('v') {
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

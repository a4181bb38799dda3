//! `ln -s`. Hard links are not supported.

use posix::{Kind, Options, Process, ToolResult, flag, path};

pub(super) const LN: Options = Options::new(&[
    flag('s', "symbolic"),
    flag('f', "force"),
    flag('n', "no-dereference"),
    flag('T', "no-target-directory"),
    flag('v', "verbose"),
])
.with_unsupported(
    "--backup b d --directory F i --interactive L --logical P --physical r --relative S --suffix t \
     --target-directory",
);

pub(super) async fn ln(process: Process) -> ToolResult {
    let options = process.parse_options(&LN).await?;
    if !options.has('s') {
        return process.fail(1, "links that are not symbolic: not in this lab").await;
    }
    let [targets @ .., last] = &options.operands[..] else {
        return crate::operands::report_missing_operand(&process, "file operand").await;
    };
    let files = process.files();
    let here = [".".into()];
    let (targets, last) =
        if targets.is_empty() { (&options.operands[..1], &here[0]) } else { (targets, last) };
    let place = process.absolute_path(last);
    let has_slash = last.ends_with(b"/");
    let is_itself =
        options.has('T') || options.has('n') && !has_slash && files.symlink_node(&place).is_some();
    let into = files.is_dir(&place) && !is_itself;
    if targets.len() > 1 && !into {
        return process.fail(1, format!("target '{last}': Not a directory")).await;
    }
    let mut status = 0;
    for target in targets {
        let name = path::file_name(target.strip_suffix(b"/").unwrap_or(target));
        let (path, shown) = if into {
            (path::join(&place, name), path::join(last, name))
        } else {
            (place.clone(), last.clone())
        };
        let created = match files.own_node(&path) {
            Err(error) if has_slash && !into => Err(error),
            Ok(_) if has_slash && !into => Err(posix::EXISTS),
            Ok(node) if options.has('f') => {
                let is_same = !matches!(node.kind, Kind::Link(_))
                    && files.real_path(&process.absolute_path(target)) == files.real_path(&path);
                let refusal = match node.kind {
                    Kind::Directory => Some(format!("{shown}: cannot overwrite directory")),
                    _ => is_same.then(|| format!("'{target}' and '{shown}' are the same file")),
                };
                if let Some(text) = refusal {
                    status = process.fail(1, text).await?;
                    continue;
                }
                files
                    .remove_file(&path)
                    .and_then(|()| files.make_symlink(&path, target, process.user))
            }
            _ => files.make_symlink(&path, target, process.user),
        };
        match created {
            Ok(()) if options.has('v') => {
                process.print(format!("'{shown}' -> '{target}'\n")).await?
            }
            Ok(()) => {}
            Err(error) => {
                let text = format!("failed to create symbolic link '{shown}': {error}");
                status = process.fail(1, text).await?;
            }
        }
    }
    Ok(status)
}

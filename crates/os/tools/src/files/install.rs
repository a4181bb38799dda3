//! `install`: copies files or creates directories, setting mode and owner.

use posix::{Files, Options, Process, ToolResult, flag, path, value};

use crate::files::chmod::apply_mode;
use crate::files::chown::{group_id, user_id};
use crate::operands::resolve_targets;

pub(super) const INSTALL: Options = Options::new(&[
    flag('d', "directory"),
    flag('D', ""),
    value('m', "mode"),
    value('o', "owner"),
    value('g', "group"),
    value('t', "target-directory"),
    flag('T', "no-target-directory"),
    flag('v', "verbose"),
    flag('c', "").ignored(),
])
.with_unsupported("b --backup C --compare p --preserve-timestamps s --strip --strip-program S --suffix Z --context --preserve-context");

pub(super) async fn install(process: Process) -> ToolResult {
    let options = process.parse_options(&INSTALL).await?;
    let text = options.value('m').unwrap_or_else(|| "755".into());
    let Some(mode) = apply_mode(&text, 0, false) else {
        return process.fail(1, format!("invalid mode '{text}'")).await;
    };
    let mut owner = process.user;
    let user = (&mut owner.id, 'o', "user", user_id as fn(&dyn Files, &str) -> Option<u32>);
    for (id, letter, kind, look_up) in [user, (&mut owner.group, 'g', "group", group_id)] {
        let Some(name) = options.value(letter) else { continue };
        match look_up(process.files(), &name) {
            Some(found) => *id = found,
            None => return process.fail(1, format!("invalid {kind} ‘{name}’")).await,
        }
    }
    let files = process.files();
    let mut status = 0;
    if options.has('d') {
        for name in &options.operands {
            let dir = process.absolute_path(name);
            let dir = files.real_path(&dir).unwrap_or(dir);
            let created = files.make_dirs(&dir, process.user);
            let created = created.and_then(|()| files.set_mode(&dir, mode));
            if let Err(error) = created.and_then(|()| files.set_owner(&dir, owner)) {
                status =
                    process.fail(1, format!("cannot create directory '{name}': {error}")).await?;
            } else if options.has('v') {
                process.print(format!("install: creating directory '{name}'\n")).await?;
            }
        }
        return Ok(status);
    }
    if let Some(directory) = options.value_bytes('t').filter(|_| options.has('D')) {
        let _ = files.make_dirs(&process.absolute_path(directory), process.user);
    }
    for target in resolve_targets(&process, &options).await? {
        let source = &target.source;
        let shown = &target.display_name;
        let from = process.absolute_path(source);
        if files.is_dir(&from) {
            status = process.fail(1, format!("omitting directory '{source}'")).await?;
            continue;
        }
        let bytes = match files.read(&from) {
            Ok(bytes) => bytes,
            Err(error) => {
                status = process.fail(1, format!("cannot stat '{source}': {error}")).await?;
                continue;
            }
        };
        let created = if options.has('D') {
            files.make_dirs(path::parent(&target.path), process.user)
        } else {
            Ok(())
        };
        // The old file is replaced, not overwritten.
        let _ = files.remove_file(&target.path);
        let written = created.and_then(|()| files.write(&target.path, &bytes, process.user));
        let written = written.and_then(|()| files.set_mode(&target.path, mode));
        match written.and_then(|()| files.set_owner(&target.path, owner)) {
            Ok(()) if options.has('v') => {
                process.print(format!("'{source}' -> '{shown}'\n")).await?
            }
            Ok(()) => {}
            Err(error) => {
                status = process
                    .fail(1, format!("cannot create regular file '{shown}': {error}"))
                    .await?;
            }
        }
    }
    Ok(status)
}

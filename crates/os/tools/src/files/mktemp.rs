//! `mktemp`. Names come from the session's seeded random number generator.

use posix::{Options, Process, ToolResult, flag, optional_value, path, value};

const SUFFIX: char = '\u{1}';

pub(super) const MKTEMP: Options = Options::new(&[
    flag('d', "directory"),
    flag('u', "dry-run"),
    flag('q', "quiet"),
    flag('t', ""),
    value('p', ""),
    optional_value('P', "tmpdir").long_only(),
    value(SUFFIX, "suffix").long_only(),
]);

const LETTERS: &[u8] = b"0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

pub(super) async fn mktemp(process: Process) -> ToolResult {
    let options = process.parse_options(&MKTEMP).await?;
    if options.operands.len() > 1 {
        process
            .eprint("mktemp: too many templates\nTry 'mktemp --help' for more information.\n")
            .await?;
        return Ok(1);
    }
    let template = options.operands.first().map(|word| word.text().into_owned());
    let suffix = options.value(SUFFIX).unwrap_or_default();
    let name = template.clone().unwrap_or("tmp.XXXXXXXXXX".into());
    let end = name.rfind('X').map_or(0, |at| at + 1);
    let count = name[..end].len() - name[..end].trim_end_matches('X').len();
    if count < 3 {
        return process.fail(1, format!("too few X's in template ‘{name}’")).await;
    }
    let temporary = || process.env.get("TMPDIR").map_or("/tmp".into(), ToString::to_string);
    let dir = match options.value('p').or(options.value('P')) {
        Some(dir) => Some(dir),
        None if template.is_none() || options.has('t') || options.has('P') => Some(temporary()),
        None => None,
    };
    loop {
        let mut random = process.kernel.random_u64();
        let letters: String = (0..count)
            .map(|_| {
                let letter = LETTERS[(random % LETTERS.len() as u64) as usize];
                random = (random / LETTERS.len() as u64) ^ (process.kernel.random_u64() << 8);
                char::from(letter)
            })
            .collect();
        let name = format!("{}{letters}{}{suffix}", &name[..end - count], &name[end..]);
        let shown = dir.as_ref().map_or(name.clone().into(), |dir| path::join(dir, &name));
        let full = process.absolute_path(&shown);
        if process.files().exists(&full) {
            continue;
        }
        let created = match (options.has('u'), options.has('d')) {
            (true, _) => Ok(()),
            (_, true) => process.files().make_dir(&full, process.user),
            _ => process.files().create(&full, process.user).map(drop),
        };
        if let Err(error) = created {
            let kind = if options.has('d') { "directory" } else { "file" };
            let text = format!("failed to create {kind} via template ‘{shown}’: {error}");
            return if options.has('q') { Ok(1) } else { process.fail(1, text).await };
        }
        if !options.has('u') {
            let _ = process.files().set_mode(&full, if options.has('d') { 0o700 } else { 0o600 });
        }
        process.print(format!("{shown}\n")).await?;
        return Ok(0);
    }
}

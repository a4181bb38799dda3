//! `tar --extract` and `tar --list`.

use posix::ustar::{Entry, Link};
use posix::{
    ByteString, EXISTS, FsError, Kind, ParsedArgs, Process, ToolResult, User, format_date, path,
};

use super::{
    NO_SAME_PERMISSIONS, NUMERIC_OWNER, SAME_OWNER, SKIP_OLD, STRIP, UNANCHORED, WILDCARDS,
    is_excluded, matches_member, report_exit_status,
};

pub(super) async fn extract(
    process: &Process,
    options: &ParsedArgs,
    dir: &ByteString,
    entries: Vec<Entry>,
) -> ToolResult {
    let strip = options.value(STRIP).unwrap_or("0".into());
    let Ok(strip) = strip.parse::<usize>() else {
        return process.fail(2, format!("{strip}: Invalid number of elements")).await;
    };
    let is_named = |operand: &ByteString, entry: &Entry| {
        matches_member(
            &operand.text(),
            &entry.name,
            options.has(WILDCARDS),
            !options.has(UNANCHORED),
        )
    };
    let is_wanted = |entry: &&Entry| {
        let operands = &options.operands;
        (operands.is_empty() || operands.iter().any(|operand| is_named(operand, entry)))
            && !is_excluded(options, &entry.name)
    };
    let target_of = |name: &[u8]| {
        let parts = name.split(|byte| *byte == b'/').filter(|part| !part.is_empty());
        let parts: Vec<&[u8]> = parts.skip(strip).collect();
        let top: &[u8] = if options.has('P') && name.starts_with(b"/") { b"/" } else { dir };
        (!parts.is_empty()).then(|| path::normalise(top, parts.join(&b'/')))
    };
    process.kernel.fetch_data_dirs(std::slice::from_ref(dir)).await;
    let mut status = 0;
    let mut width = 19;
    let mut directories = Vec::new();
    for entry in entries.iter().filter(is_wanted) {
        let name = String::from_utf8_lossy(&entry.name);
        if options.has('t') {
            let line = if options.has('v') {
                format_long_entry(entry, options, &mut width)
            } else {
                name.into()
            };
            process.print(line + "\n").await?;
            continue;
        }
        let Some(target) = target_of(&entry.name) else { continue };
        match (options.has('v'), options.has('O')) {
            (true, true) => process.eprint(format!("{name}\n")).await?,
            (true, false) => process.print(format!("{name}\n")).await?,
            (false, _) => {}
        }
        if options.has('O') {
            process.print(entry.bytes.as_deref().unwrap_or_default()).await?;
            continue;
        }
        if !options.has('P') && name.split('/').any(|part| part == "..") {
            status = process.fail(2, format!("{name}: Member name contains '..'")).await?;
            continue;
        }
        let source = match &entry.link {
            Some(Link::Hard(name)) => target_of(name),
            _ => None,
        };
        match extract_entry(process, options, &target, entry, source) {
            Ok(()) if entry.bytes.is_none() => directories.push((target, entry)),
            Ok(()) => {}
            Err(error) => {
                let verb = if entry.bytes.is_none() { "mkdir" } else { "open" };
                status = process.fail(2, format!("{name}: Cannot {verb}: {error}")).await?;
            }
        }
    }
    // A directory's mode could forbid creating its files, and creating them changes its time.
    for (target, entry) in directories.iter().rev() {
        if let Err(error) = restore_metadata(process, options, target, entry) {
            let name = String::from_utf8_lossy(&entry.name);
            let name = name.trim_end_matches('/');
            status = process.fail(2, format!("{name}: Cannot utime: {error}")).await?;
        }
    }
    for operand in &options.operands {
        if !entries.iter().any(|entry| is_named(operand, entry)) {
            if !options.has(WILDCARDS) && operand.contains(&b'*') {
                let text = "tar: Pattern matching characters used in file names\n\
                            tar: Use --wildcards to enable pattern matching, or --no-wildcards to suppress this warning\n";
                process.eprint(text).await?;
            }
            status = process.fail(2, format!("{operand}: Not found in archive")).await?;
        }
    }
    report_exit_status(process, status).await
}

/// Creates the entry's file, directory or link. `source` is the file that a hard link refers to.
fn extract_entry(
    process: &Process,
    options: &ParsedArgs,
    target: &[u8],
    entry: &Entry,
    source: Option<ByteString>,
) -> Result<(), FsError> {
    let files = process.files();
    let Some(bytes) = &entry.bytes else {
        // A directory replaces a file or a link too. `.` is the directory of `-C`, which may be a link.
        let is_top = entry.name.iter().all(|byte| b"./".contains(byte));
        let is_other =
            files.own_node(target).is_ok_and(|node| !matches!(node.kind, Kind::Directory));
        if is_other && !is_top && !options.has('k') && !options.has(SKIP_OLD) {
            files.remove_file(target).map_err(|_| EXISTS)?;
        }
        return files.make_dirs(target, process.user);
    };
    let copy = source.map(|source| files.read(&source)).transpose()?;
    if files.exists(target) || files.symlink_node(target).is_some() {
        if options.has(SKIP_OLD) {
            return Ok(());
        }
        if options.has('k') {
            return Err(EXISTS);
        }
        // Like GNU tar, replace the old file instead of writing into it or through a link.
        files.remove_file(target).or_else(|_| files.remove_dir(target)).map_err(|_| EXISTS)?;
    }
    files.make_dirs(path::parent(target), process.user)?;
    match &entry.link {
        Some(Link::Symbolic(to)) => files.make_symlink(target, to, process.user)?,
        _ => files.write(target, copy.as_ref().unwrap_or(bytes), process.user)?,
    }
    restore_metadata(process, options, target, entry)
}

/// By default root gets the archive's owners and modes, and other users their own and the umask.
fn restore_metadata(
    process: &Process,
    options: &ParsedArgs,
    target: &[u8],
    entry: &Entry,
) -> Result<(), FsError> {
    let files = process.files();
    let chosen = |on: char, off: char| {
        let last = options.last_of(&String::from_iter([on, off]));
        last.map_or(process.user.is_root(), |letter| letter == on)
    };
    if !matches!(entry.link, Some(Link::Symbolic(_))) {
        let umask =
            if chosen('p', NO_SAME_PERMISSIONS) { 0 } else { process.kernel.attributes().umask };
        files.set_mode(target, entry.mode & !umask)?;
        if !options.has('m') {
            files.set_mtime(target, entry.modified_s.saturating_mul(1_000_000))?;
        }
    }
    if !chosen(SAME_OWNER, 'o') {
        return Ok(());
    }
    // The same account can have another ID on this machine.
    let by_name = !options.has(NUMERIC_OWNER);
    let account = posix::find_account(files, &entry.owner_name).filter(|_| by_name);
    let group = posix::find_group(files, &entry.group_name).filter(|_| by_name);
    let id = account.map_or(entry.owner, |account| account.user.id);
    files.set_owner(target, User { id, group: group.map_or(entry.group, |group| group.id) })
}

/// The line that `-tv` prints. `width` is that of the owner and size, which only ever grows.
fn format_long_entry(entry: &Entry, options: &ParsedArgs, width: &mut usize) -> String {
    let signs = (0..9).rev().map(|at| match entry.mode >> at & 1 {
        1 => ['x', 'w', 'r'][at % 3],
        _ => '-',
    });
    let (kind, arrow, target): (char, &str, &[u8]) = match (&entry.link, &entry.bytes) {
        (Some(Link::Symbolic(target)), _) => ('l', " -> ", target),
        (Some(Link::Hard(target)), _) => ('h', " link to ", target),
        (None, Some(_)) => ('-', "", b""),
        (None, None) => ('d', "", b""),
    };
    let mode: String = std::iter::once(kind).chain(signs).collect();
    let shown = |name: &str, id: u32| {
        if name.is_empty() || options.has(NUMERIC_OWNER) {
            id.to_string()
        } else {
            name.to_string()
        }
    };
    let owner = format!(
        "{}/{}",
        shown(&entry.owner_name, entry.owner),
        shown(&entry.group_name, entry.group)
    );
    let size = entry.bytes.as_ref().map_or(0, Vec::len).to_string();
    *width = (*width).max(owner.len() + 1 + size.len());
    let time = format_date(entry.modified_s.saturating_mul(1_000_000), "%F %R");
    let [name, target] = [&entry.name[..], target].map(String::from_utf8_lossy);
    format!("{mode} {owner} {size:>0$} {time} {name}{arrow}{target}", *width - owner.len() - 1)
}

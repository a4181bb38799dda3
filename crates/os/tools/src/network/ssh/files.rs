//! Reads and writes the files of a copy, on either machine, with the messages of OpenSSH 9.2.

use posix::{
    ByteString, Files, FsError, IS_DIRECTORY, Kernel, Kind, NOT_FOUND, Walk, decode_lossless,
    encode_lossless, path, pattern,
};

use super::protocol::{CopyReply, Failure, FileEntry, FileTree, Target};

/// Collects a file or a directory with all its contents. Links to files are followed.
pub(super) fn read_tree(files: &dyn Files, name: &str, root: &[u8]) -> Result<FileTree, FsError> {
    let root = files.real_path(root)?;
    let sent = |path: ByteString| -> Result<FileEntry, FsError> {
        let node = files.node(&path)?;
        let bytes =
            if matches!(node.kind, Kind::Directory) { None } else { Some(files.read(&path)?) };
        let below = path.get(root.len()..).unwrap_or_default().to_vec();
        Ok(FileEntry {
            path: below,
            mode: node.mode & 0o777,
            modified_us: node.modified_us(),
            bytes,
        })
    };
    let files = Walk::new(files, &root, true)
        .nodes()
        .map(|found| sent(found?.0))
        .collect::<Result<_, _>>()?;
    Ok(FileTree { name: name.into(), files })
}

/// Writes a tree to the target, or into it if it is a directory. The error has the failing path as
/// the user would write it.
pub(super) fn write_tree(
    kernel: &dyn Kernel,
    cwd: &[u8],
    target: &Target,
    tree: &FileTree,
) -> Result<(), (String, FsError)> {
    let files = kernel.files();
    let user = kernel.user();
    let mut root = target.path.clone();
    if files.is_dir(&path::normalise(cwd, decode_lossless(&root))) {
        let name = tree.name.trim_end_matches('/').rsplit('/').next().unwrap_or_default();
        root = format!("{}/{}", root.trim_end_matches('/'), if name == ".." { "." } else { name });
    }
    for FileEntry { path, mode, modified_us, bytes } in &tree.files {
        let shown = format!("{root}{}", encode_lossless(path));
        let path = path::normalise(cwd, decode_lossless(&shown));
        let is_new = !files.exists(&path);
        let created = match bytes {
            Some(_) if shown.ends_with('/') => Err(IS_DIRECTORY),
            Some(bytes) => files.write(&path, bytes, user),
            None if files.is_dir(&path) => Ok(()),
            None => files.make_dir(&path, user),
        };
        // A directory stays writable, for the files that follow.
        let mode = if bytes.is_none() { mode | 0o700 } else { *mode };
        let finished = created.and_then(|()| match target.preserves {
            true => files.set_mode(&path, mode).and(files.set_mtime(&path, *modified_us)),
            false if is_new => files.set_mode(&path, mode & !kernel.attributes().umask),
            false => Ok(()),
        });
        finished.map_err(|error| (shown, error))?;
    }
    Ok(())
}

/// Makes `~` and `~/NAME` relative to the home directory, where the server works, and expands
/// `~USER`.
fn expand_tilde(files: &dyn Files, text: &str) -> String {
    let expanded = text.strip_prefix('~').and_then(|rest| {
        let (user, rest) = rest.split_once('/').unwrap_or((rest, ""));
        match user {
            "" => Some(rest.trim_start_matches('/').to_string()),
            _ => Some(format!("{}/{rest}", posix::find_account(files, user)?.home)),
        }
    });
    Some(expanded.unwrap_or_else(|| text.into()))
        .filter(|path| !path.is_empty())
        .unwrap_or(".".into())
}

/// The server's side of an upload by the user of `kernel`, whose home directory is `home`.
///
/// # Errors
/// scp's exit status and message.
pub async fn serve_upload(
    kernel: &dyn Kernel,
    home: &[u8],
    mut to: Target,
    tree: &FileTree,
) -> Result<(), Failure> {
    let files = kernel.files();
    to.path = expand_tilde(files, &to.path);
    let shown = &to.path;
    let full = path::normalise(home, decode_lossless(&to.path));
    kernel.fetch_data_dirs(std::slice::from_ref(&full)).await;
    // SFTP has codes for only a few errors.
    let reason =
        |error| if [NOT_FOUND, posix::DENIED].contains(&error) { error } else { "Failure" };
    if to.is_for_several && !files.is_dir(&full) {
        let failed = |error| (255, format!("scp: remote mkdir \"{shown}\": {}", reason(error)));
        files.make_dir(&full, kernel.user()).map_err(failed)?;
    }
    let is_directory = tree.files.first().is_some_and(|first| first.bytes.is_none());
    let kind = if is_directory { "directory" } else { "file" };
    let failed = |why: String| {
        (1, format!("scp: {why}\nscp: failed to upload {kind} {} to {shown}", tree.name))
    };
    if is_directory && !files.is_dir(&full) {
        if files.exists(&full) {
            return Err(failed(format!("\"{full}\" exists but is not a directory")));
        }
        if shown.ends_with('/') || !files.is_dir(path::parent(&full)) {
            let why = format!("upload \"{shown}\": path canonicalization failed");
            return Err(failed(format!("realpath {shown}: No such file\nscp: {why}")));
        }
    }
    write_tree(kernel, home, &to, tree)
        .map_err(|(name, error)| failed(format!("dest open \"{name}\": {}", reason(error))))
}

/// The server's side of a download: everything that a pattern matches.
pub async fn serve_download(
    kernel: &dyn Kernel,
    home: &[u8],
    from: &str,
    recursive: bool,
) -> CopyReply {
    let files = kernel.files();
    let from = expand_tilde(files, from);
    let full = |name: &str| path::normalise(home, decode_lossless(name));
    let mut found = vec![String::new()];
    for part in from.split_inclusive('/') {
        if part.contains(['*', '?', '[']) {
            kernel.fetch_data_dirs(&Vec::from_iter(found.iter().map(|dir| full(dir)))).await;
        }
        let wanted = part.trim_end_matches('/');
        let slash = &part[wanted.len()..];
        let matching = |dir: &String| -> Vec<String> {
            if !wanted.contains(['*', '?', '[']) {
                return vec![format!("{dir}{}", part.replace('\\', ""))];
            }
            let names =
                files.list(&full(dir)).into_iter().flatten().map(|name| encode_lossless(&name));
            let shown = names.filter(|name| !name.starts_with('.') || wanted.starts_with('.'));
            let fitting = shown.filter(|name| pattern::matches(wanted, name));
            fitting.map(|name| format!("{dir}{name}{slash}")).collect()
        };
        found = found.iter().flat_map(matching).collect();
    }
    kernel.fetch_data_dirs(&Vec::from_iter(found.iter().map(|name| full(name)))).await;
    found.retain(|name| !matches!(files.node(&full(name)), Err(NOT_FOUND | posix::NOT_DIRECTORY)));
    if found.is_empty() {
        return vec![Err((1, format!("scp: {from}: {NOT_FOUND}")))];
    }
    let tree = |name: &String| {
        if files.is_dir(&full(name)) && !recursive {
            Err(format!("scp: download {}/: not a regular file", name.trim_end_matches('/')))
        } else {
            read_tree(files, name, &full(name))
                .map_err(|why| format!("scp: remote open \"{name}\": {why}"))
        }
    };
    found.iter().map(|name| tree(name).map_err(|text| (1, text))).collect()
}

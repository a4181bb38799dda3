//! `kubectl cp` (`pkg/cmd/cp`): transfers files and directories as a tar archive, which `tar` in
//! the container packs or unpacks.
//!
//! Left out: symbolic links and globs.

use apimachinery::{ResourceExt, Value};
use golang::url::query_escape;
use posix::ustar::{self, Entry};
use posix::{ByteString, Kind};

use super::{exec, pods};
use crate::client::{Client, Request, encode_query};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::files::go_error;
use crate::targets::Target;

/// The size of each chunk sent to a container.
const CHUNK_BYTES: usize = 32 << 10;
const BAD_SPEC: &str = "filespec must match the canonical format: [[namespace/]pod:]file/path";

/// `[[namespace/]pod:]file/path`.
#[derive(Debug, PartialEq, Eq)]
struct FileSpec<'w> {
    namespace: &'w str,
    /// Empty for a local file.
    pod: &'w str,
    file: &'w str,
}

impl<'w> FileSpec<'w> {
    fn parse(word: &'w str) -> Result<FileSpec<'w>, &'static str> {
        let Some((pod, file)) = word.split_once(':') else {
            return Ok(FileSpec { namespace: "", pod: "", file: word });
        };
        match pod.split('/').collect::<Vec<_>>()[..] {
            [""] => Err(BAD_SPEC),
            [pod] => Ok(FileSpec { namespace: "", pod, file }),
            [namespace, pod] => Ok(FileSpec { namespace, pod, file }),
            _ => Err(BAD_SPEC),
        }
    }
}

/// The shortest equivalent path (Go's `path.Clean`).
fn clean_path(path: &str) -> String {
    let mut parts: Vec<&str> = Vec::new();
    for part in path.split('/').filter(|part| !["", "."].contains(part)) {
        match part {
            ".." if parts.last().is_some_and(|last| *last != "..") => drop(parts.pop()),
            ".." if path.starts_with('/') => {}
            part => parts.push(part),
        }
    }
    match (path.starts_with('/'), parts.is_empty()) {
        (true, _) => format!("/{}", parts.join("/")),
        (false, true) => ".".into(),
        (false, false) => parts.join("/"),
    }
}

/// A path's directory and base name, as Go splits them.
fn split_path(path: &str) -> (String, String) {
    let whole = clean_path(path);
    match whole.rsplit_once('/') {
        Some((dir, "")) => (format!("{dir}/"), "/".into()),
        Some((dir, name)) => (clean_path(&format!("{dir}/")), name.into()),
        None => (".".into(), whole),
    }
}

pub(super) async fn run(context: &Context) -> Outcome {
    let [from, to] = &context.args[..] else {
        return Err("source and destination are required".into());
    };
    let from = FileSpec::parse(from)?;
    let to = FileSpec::parse(to)?;
    if !from.pod.is_empty() && !to.pod.is_empty() {
        return Err("one of src or dest must be a local file specification".into());
    }
    if from.file.is_empty() || to.file.is_empty() {
        return Err("filepath can not be empty".into());
    }
    if !from.pod.is_empty() {
        return copy_from_pod(context, &from, to.file).await;
    }
    if !to.pod.is_empty() {
        return copy_to_pod(context, from.file, &to).await;
    }
    Err("one of src or dest must be a remote file specification".into())
}

async fn copy_to_pod(context: &Context, file: &str, to: &FileSpec<'_>) -> Outcome {
    let local = context.process.absolute_path(file);
    if !context.process.files().exists(&local) {
        return Err(format!("{file} doesn't exist in local filesystem").into());
    }
    let remote = RemoteContainer::find(context, to).await?;
    let mut path = clean_path(to.file);
    if remote.is_dir(&path).await? {
        path = clean_path(&format!("{path}/{}", split_path(file).1));
    }
    let (dir, name) = split_path(&path);
    let archive = ustar::write(&archive_entries(context, &local, &name)?);
    let mut command = vec!["tar"];
    if context.flags.bool("no-preserve") {
        command.extend(["--no-same-permissions", "--no-same-owner"]);
    }
    command.extend(["-xmf", "-", "-C", &dir]);
    let mut out = Vec::new();
    let end = remote.exec(&command, Some(archive), &mut out, true).await?;
    context.print(out).await?;
    remote.check_status(end).await
}

/// The archive entries for `top`. Only empty directories get their own entry.
fn archive_entries(context: &Context, top: &ByteString, name: &str) -> Outcome<Vec<Entry>> {
    let files = context.process.files();
    let failed = |error| Failure::Text(format!("open {top}: {}", go_error(error)));
    let all: Vec<_> =
        posix::Walk::new(files, top, true).nodes().collect::<Result<_, _>>().map_err(failed)?;
    let mut entries = Vec::new();
    for (path, node) in &all {
        let mut stored = [name.as_bytes(), &path[top.len()..]].concat();
        let bytes = match node.kind {
            Kind::Directory if !files.list(path).map_err(failed)?.is_empty() => continue,
            Kind::Directory => {
                stored.push(b'/');
                None
            }
            _ => Some(files.read(path).map_err(failed)?),
        };
        let mode = node.mode;
        let owner = node.owner.id;
        let group = node.owner.group;
        let modified_s = node.modified_us() / 1_000_000;
        entries.push(Entry {
            name: stored,
            mode,
            owner,
            group,
            modified_s,
            bytes,
            ..Entry::default()
        });
    }
    Ok(entries)
}

async fn copy_from_pod(context: &Context, from: &FileSpec<'_>, file: &str) -> Outcome {
    let remote = RemoteContainer::find(context, from).await?;
    let (archive, end) = remote.fetch_archive(from.file).await?;
    // Unpack nothing on failure. How much the real kubectl has unpacked by then depends on timing.
    remote.check_status(end).await?;
    let entries = match ustar::read(&archive) {
        Ok(entries) => entries,
        Err(ustar::ArchiveError::NotTar) => return Err("archive/tar: invalid tar header".into()),
        Err(ustar::ArchiveError::Truncated) => return Err("unexpected EOF".into()),
    };
    // Strip leading `../` components, which would escape the container's root.
    let prefix = clean_path(from.file.trim_start_matches('/'));
    let prefix = prefix.trim_start_matches("../");
    let prefix = if [".", ".."].contains(&prefix) { "" } else { prefix };
    let files = context.process.files();
    let user = context.process.user;
    for entry in entries {
        let name = String::from_utf8_lossy(&entry.name).into_owned();
        let Some(rest) = name.strip_prefix(prefix) else {
            return Err("tar contents corrupted".into());
        };
        let top = clean_path(file);
        let target = clean_path(&format!("{top}/{rest}"));
        let is_inside = top == "." && !target.starts_with("..")
            || top == "/"
            || target
                .strip_prefix(&top)
                .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'));
        if !is_inside {
            let text =
                format!("warning: file \"{target}\" is outside target destination, skipping\n");
            context.eprint(text).await?;
            continue;
        }
        let path = context.process.absolute_path(&target);
        let failed = |operation: &str, error| {
            Failure::Text(format!("{operation} {target}: {}", go_error(error)))
        };
        if let Some(ustar::Link::Symbolic(to)) = &entry.link {
            let to = String::from_utf8_lossy(to);
            context
                .eprint(format!("warning: skipping symlink: \"{target}\" -> \"{to}\"\n"))
                .await?;
            continue;
        }
        match entry.bytes {
            None => files.make_dirs(&path, user).map_err(|error| failed("mkdir", error))?,
            Some(bytes) => {
                let dir = posix::path::parent(&path);
                files.make_dirs(dir, user).map_err(|error| failed("mkdir", error))?;
                files.write(&path, &bytes, user).map_err(|error| failed("open", error))?;
            }
        }
    }
    Ok(())
}

/// A container in which commands can run.
struct RemoteContainer<'c> {
    context: &'c Context,
    client: &'c Client,
    pod: Target,
    container: String,
}

impl<'c> RemoteContainer<'c> {
    async fn find(context: &'c Context, spec: &FileSpec<'_>) -> Outcome<RemoteContainer<'c>> {
        let client = context.client().await?;
        let resource = client.resource_by_name(context, "pods").await?;
        let namespace = match spec.namespace {
            "" => context.namespace()?.0,
            own => own.into(),
        };
        let mut pod = Target { resource, namespace, name: spec.pod.into(), ..Target::default() };
        pod.object = client.fetch_object(Request::get(pod.path())).await?;
        let phase = pod.object["status"]["phase"].text();
        if ["Succeeded", "Failed"].contains(&phase) {
            return Err(format!(
                "cannot exec into a container in a completed pod; current phase is {phase}"
            )
            .into());
        }
        let container =
            pods::select_container(context, &pod, context.flags.text("container")).await?;
        Ok(RemoteContainer { context, client, pod, container })
    }

    /// Runs a command to completion and returns the server's final status, or `None` if the
    /// connection broke. Prints stderr if `prints_stderr` is set.
    async fn exec(
        &self,
        command: &[&str],
        input: Option<Vec<u8>>,
        out: &mut Vec<u8>,
        prints_stderr: bool,
    ) -> Outcome<Option<Vec<u8>>> {
        let stdin = if input.is_some() { "true" } else { "" };
        let flags = [("container", &*self.container), ("stderr", "true"), ("stdin", stdin)];
        let flags = encode_query(&[&flags[..], &[("stdout", "true")]].concat());
        let words: String =
            command.iter().map(|word| format!("command={}&", query_escape(word))).collect();
        let request = Request::get(format!("{}/exec?{words}{}", self.pod.path(), &flags[1..]));
        let stream = self.client.open_stream(request).await?;
        if let Some(input) = input {
            for piece in input.chunks(CHUNK_BYTES) {
                stream.send([&[exec::STDIN], piece].concat().into());
            }
            stream.send(vec![exec::CLOSE, exec::STDIN].into());
        }
        loop {
            let Ok(message) = stream.next().await else { return Ok(None) };
            match message.split_first() {
                Some((&exec::STDOUT, bytes)) => out.extend_from_slice(bytes),
                Some((&exec::STDERR, bytes)) if prints_stderr => self.context.eprint(bytes).await?,
                Some((&exec::ERROR, bytes)) => return Ok(Some(bytes.to_vec())),
                _ => {}
            }
        }
    }

    async fn check_status(&self, status: Option<Vec<u8>>) -> Outcome {
        match status {
            Some(status) => exec::handle_exit_status(self.context, &status).await,
            None => Err(exec::LOST.into()),
        }
    }

    async fn is_dir(&self, path: &str) -> Outcome<bool> {
        let end = self.exec(&["test", "-d", path], None, &mut Vec::new(), false).await?;
        let status: Value = serde_json::from_slice(&end.unwrap_or_default()).unwrap_or_default();
        Ok(status["status"] == "Success")
    }

    /// Archives a remote path with `tar`. Reconnects up to `--retries` times.
    async fn fetch_archive(&self, file: &str) -> Outcome<(Vec<u8>, Option<Vec<u8>>)> {
        let max_retries = self.context.flags.int("retries");
        let mut archive = Vec::new();
        let mut retries = 0;
        let mut from = 0;
        loop {
            let resuming = format!("tar cf - {file} | tail -c+{from}");
            let command = match max_retries {
                0 => vec!["tar", "cf", "-", file],
                _ => vec!["sh", "-c", &resuming],
            };
            let end = self.exec(&command, None, &mut archive, true).await?;
            if end.is_some() || max_retries == 0 {
                return Ok((archive, end));
            }
            if max_retries > 0 && retries >= max_retries {
                let text = format!("Dropping out copy after {retries} retries\n");
                self.context.print(text).await?;
                return Ok((archive, end));
            }
            retries += 1;
            let text = format!(
                "Resuming copy at {} bytes, retry {retries}/{max_retries}\n",
                archive.len()
            );
            self.context.print(text).await?;
            from = archive.len() + 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clean_returns_the_shortest_equivalent_path() {
        for (path, name) in [
            ("/a/../b//c/.", "/b/c"),
            ("a/..", "."),
            ("../a/../..", "../.."),
            ("/..", "/"),
            ("", "."),
        ] {
            assert_eq!(clean_path(path), name, "{path}");
        }
        for (path, dir, name) in [
            ("/a/b/", "/a", "b"),
            ("/a", "/", "a"),
            ("a", ".", "a"),
            ("/", "/", "/"),
            (".", ".", "."),
        ] {
            assert_eq!(split_path(path), (dir.to_string(), name.to_string()), "{path}");
        }
    }

    #[test]
    fn a_colon_separates_pod_and_file() {
        let spec = |namespace, pod, file| Ok(FileSpec { namespace, pod, file });
        assert_eq!(FileSpec::parse("a/b:c:d"), spec("a", "b", "c:d"));
        assert_eq!(FileSpec::parse("/a/b"), spec("", "", "/a/b"));
        assert_eq!(FileSpec::parse(":a"), Err(BAD_SPEC));
        assert_eq!(FileSpec::parse("a/b/c:d"), Err(BAD_SPEC));
    }
}

//! `tar --create`.

use posix::ustar::{self, Entry, Link};
use posix::{ByteString, Exit, FsError, Kind, Node, ParsedArgs, Process, ToolResult, limits, path};

use super::{
    NUMERIC_OWNER, REMOVE, TAR, gzip, is_excluded, report_exit_status, report_fatal_error,
};

/// With `--dereference`, links can form a cycle.
const PATH_BYTES_MAX: usize = 4096;

struct Archive<'a> {
    process: &'a Process,
    options: &'a ParsedArgs,
    /// The archive's own path; `None` for standard output.
    path: Option<ByteString>,
    entries: Vec<Entry>,
    bytes: usize,
    status: i32,
}

pub(super) async fn create(
    process: &Process,
    options: &ParsedArgs,
    words: &[ByteString],
    file: &ByteString,
) -> ToolResult {
    if options.operands.is_empty() {
        let text = "tar: Cowardly refusing to create an empty archive\n\
                    Try 'tar --help' or 'tar --usage' for more information.\n";
        process.eprint(text).await?;
        return Ok(2);
    }
    let path = (*file != "-").then(|| process.absolute_path(file));
    let mut archive = Archive { process, options, path, entries: Vec::new(), bytes: 0, status: 0 };
    let mut tops = Vec::new();
    let mut reported = Vec::new();
    // `-C` applies to the operands after it, so parse the words up to each operand.
    for before in (1..=words.len()).filter_map(|end| TAR.parse(&words[..end]).ok()) {
        let Some(name) = before.operands.get(tops.len()) else { continue };
        let folder =
            before.all_values('C').fold(process.cwd.clone(), |at, next| path::normalise(&at, next));
        let top = path::normalise(&folder, name);
        let mut removed = 0;
        while !options.has('P')
            && let Some(prefix) =
                [&b"/"[..], b"../"].iter().find(|it| name[removed..].starts_with(it))
        {
            removed += prefix.len();
        }
        if removed > 0 && !reported.contains(&name[..removed].to_vec()) {
            let prefix = String::from_utf8_lossy(&name[..removed]);
            process.eprint(format!("tar: Removing leading `{prefix}' from member names\n")).await?;
            reported.push(name[..removed].to_vec());
        }
        process.kernel.fetch_data_dirs(std::slice::from_ref(&top)).await;
        archive.add_tree(top.clone(), name.clone(), removed).await?;
        tops.push(top);
    }
    let bytes = ustar::write(&archive.entries);
    let is_packed = options.has('z') || options.has('a') && file.ends_with(b"gz");
    let bytes = if is_packed { gzip::compress(&bytes) } else { bytes };
    match &archive.path {
        None => process.print(bytes).await?,
        Some(path) => {
            if let Err(error) = process.files().write(path, &bytes, process.user) {
                return report_fatal_error(
                    process,
                    &format!("tar: {file}: Cannot open: {error}\n"),
                )
                .await;
            }
        }
    }
    for top in tops.iter().filter(|_| options.has(REMOVE) && archive.status == 0) {
        if let Err(error) = process.files().remove_all(top) {
            process.eprint(format!("tar: {top}: Cannot unlink: {error}\n")).await?;
            return report_exit_status(process, 2).await;
        }
    }
    report_exit_status(process, archive.status).await
}

impl Archive<'_> {
    /// Adds a path and everything below it. Names are stored without their first `removed` bytes.
    async fn add_tree(
        &mut self,
        top: ByteString,
        name: ByteString,
        removed: usize,
    ) -> Result<(), Exit> {
        let process = self.process;
        let files = self.process.files();
        let mut open = vec![(top.clone(), name)];
        while let Some((path, name)) = open.pop() {
            if is_excluded(self.options, &name) {
                continue;
            }
            if self.path.as_ref() == Some(&path) {
                process.eprint(format!("tar: {name}: file is the archive; not dumped\n")).await?;
                continue;
            }
            let node = match files.symlink_node(&path).filter(|_| !self.options.has('h')) {
                _ if path.len() > PATH_BYTES_MAX => Err("File name too long"),
                Some(link) => Ok(link),
                None => files.node(&path),
            };
            let entry = node
                .map_err(|error| ("stat", error))
                .and_then(|node| self.build_entry(&path, &node).map_err(|error| ("open", error)));
            let mut entry = match entry {
                Ok(entry) => entry,
                // tar takes a link that leads nowhere for a file that has just been deleted.
                Err(("stat", posix::NOT_FOUND)) if path != top => {
                    process
                        .eprint(format!("tar: {name}: File removed before we read it\n"))
                        .await?;
                    self.status = self.status.max(1);
                    continue;
                }
                Err((verb, error)) => {
                    process.eprint(format!("tar: {name}: Cannot {verb}: {error}\n")).await?;
                    self.status = 2;
                    continue;
                }
            };
            let mut shown = name.to_vec();
            if entry.bytes.is_none() {
                shown.extend((!name.ends_with(b"/")).then_some(b'/'));
                // `build_entry` has checked that it can be listed.
                for child in files.list(&path).unwrap_or_default().into_iter().rev() {
                    open.push((
                        path::normalise(&path, &child),
                        [&shown[..], &child].concat().into(),
                    ));
                }
            }
            entry.name =
                if shown.len() > removed { shown[removed..].to_vec() } else { b"./".to_vec() };
            self.bytes += 512 + entry.bytes.as_ref().map_or(0, Vec::len);
            crate::text::input::enforce_limit(process, limits::INPUT, self.bytes).await?;
            self.entries.push(entry);
            shown.push(b'\n');
            match (self.options.has('v'), &self.path) {
                (true, Some(_)) => process.print(shown).await?,
                (true, None) => process.eprint(shown).await?,
                (false, _) => {}
            }
        }
        Ok(())
    }

    /// The entry for a node, without its name.
    fn build_entry(&self, path: &[u8], node: &Node) -> Result<Entry, FsError> {
        let files = self.process.files();
        let (bytes, link) = match &node.kind {
            Kind::Directory => (files.list(path).map(|_| None)?, None),
            Kind::Link(target) => (Some(Vec::new()), Some(Link::Symbolic(target.to_vec()))),
            _ => (Some(files.read(path)?), None),
        };
        let named = |name: String| {
            if self.options.has(NUMERIC_OWNER) || name.parse::<u32>().is_ok() {
                String::new()
            } else {
                name
            }
        };
        Ok(Entry {
            name: Vec::new(),
            mode: node.mode,
            owner: node.owner.id,
            group: node.owner.group,
            owner_name: named(posix::user_name(files, node.owner)),
            group_name: named(posix::group_name(files, node.owner.group)),
            modified_s: node.modified_us() / 1_000_000,
            bytes,
            link,
        })
    }
}

//! `cp`. Left out: hard links, interactive prompts and backups.

use posix::{
    ByteString, Exit, FsError, Kind, Node, Options, ParsedArgs, Process, ToolResult, flag,
    optional_value, path, value,
};

use crate::operands::{resolve_targets, should_keep_destination};

const PRESERVE: char = '\u{1}';

pub(super) const CP: Options = Options::new(&[
    flag('a', "archive"),
    flag('f', "force"),
    flag('n', "no-clobber"),
    flag('p', ""),
    optional_value(PRESERVE, "preserve").long_only(),
    flag('r', "recursive"),
    flag('R', ""),
    value('t', "target-directory"),
    flag('T', "no-target-directory"),
    flag('u', "update"),
    flag('v', "verbose"),
    flag('d', ""),
    flag('H', ""),
    flag('L', "dereference"),
    flag('P', "no-dereference"),
    // There is one file system.
    flag('x', "one-file-system").ignored(),
])
.with_unsupported(
    "--attributes-only --backup b --copy-contents i --interactive l --link --no-preserve --parents \
     --reflink --remove-destination --sparse --strip-trailing-slashes s --symbolic-link S --suffix Z \
     --context",
);

/// The deepest nesting that is copied. It ends a loop of links that are being followed.
const DEPTH_MAX: usize = 40;

/// One file or directory to copy, with both names as the user would write them.
struct Entry {
    source: ByteString,
    target: ByteString,
    depth: usize,
}

struct Copier<'a> {
    process: &'a Process,
    options: &'a ParsedArgs,
}

pub(super) async fn cp(process: Process) -> ToolResult {
    let options = process.parse_options(&CP).await?;
    let copier = Copier { process: &process, options: &options };
    let mut status = 0;
    for target in resolve_targets(&process, &options).await? {
        let mut left = vec![Entry { source: target.source, target: target.display_name, depth: 0 }];
        // A directory gets its metadata last, because filling it changes its time.
        let mut directories = Vec::new();
        while let Some(entry) = left.pop() {
            process.kernel.charge_step().await;
            match copier.copy(&entry, &mut left, &mut directories).await? {
                Ok(true) if options.has('v') => {
                    process.print(format!("'{}' -> '{}'\n", entry.source, entry.target)).await?;
                }
                Ok(_) => {}
                Err(error) => status = process.fail(1, error).await?,
            }
        }
        for (path, node, is_new) in directories.into_iter().rev() {
            copier.copy_metadata(&path, &node, is_new);
        }
    }
    Ok(status)
}

impl Copier<'_> {
    fn is_recursive(&self) -> bool {
        self.options.last_of("rRa").is_some()
    }

    /// `attribute` is `mode`, `ownership` or `timestamps`.
    fn preserves(&self, attribute: &str) -> bool {
        let is_listed = |list: String| list.split(',').any(|it| it == attribute || it == "all");
        self.options.last_of("pa").is_some()
            || self.options.has(PRESERVE) && self.options.value(PRESERVE).is_none_or(is_listed)
    }

    fn follows_link(&self, entry: &Entry) -> bool {
        match self.options.last_of("adHLP") {
            _ if entry.depth == 0
                && (entry.source.ends_with(b"/") || entry.source.ends_with(b"/.")) =>
            {
                true
            }
            Some('L') => true,
            Some('H') => entry.depth == 0,
            Some(_) => false,
            None => !self.is_recursive(),
        }
    }

    /// Copies one entry, and adds a directory's entries to `left`. Returns whether it created or
    /// wrote anything.
    async fn copy(
        &self,
        entry: &Entry,
        left: &mut Vec<Entry>,
        directories: &mut Vec<(ByteString, Node, bool)>,
    ) -> Result<Result<bool, String>, Exit> {
        let process = self.process;
        let files = self.process.files();
        let Entry { source, target, depth } = entry;
        let from = process.absolute_path(source);
        let to = process.absolute_path(target);
        let cannot_create =
            |kind: &str, error: FsError| format!("cannot create {kind} '{target}': {error}");
        if process.open_fd(source).is_some() {
            // `/dev/stdin`, or the file of a process substitution.
            let (bytes, is_read) = process.read_files(std::slice::from_ref(source)).await?;
            let written =
                if is_read { files.write(&to, &bytes, process.user) } else { return Err(Exit(1)) };
            return Ok(written
                .map(|()| true)
                .map_err(|error| cannot_create("regular file", error)));
        }
        let link = files.symlink_node(&from).filter(|_| !self.follows_link(entry));
        let node = match link.map_or_else(|| files.node(&from), Ok) {
            Ok(_) if *depth > DEPTH_MAX => {
                return Ok(Err(format!("cannot copy cyclic symbolic link '{source}'")));
            }
            Ok(node) => node,
            Err(error) => return Ok(Err(format!("cannot stat '{source}': {error}"))),
        };
        let is_directory = matches!(node.kind, Kind::Directory);
        // Only a regular file is written through a link.
        let is_through = matches!(node.kind, Kind::File(_) | Kind::Device(_))
            || target.ends_with(b"/")
            || target.ends_with(b"/.");
        let existing = if is_through { files.node(&to) } else { files.own_node(&to) };
        let is_new = existing.is_err();
        let is_onto_directory = existing.is_ok_and(|node| matches!(node.kind, Kind::Directory));
        let real = |path: &ByteString| files.real_path(path).unwrap_or_else(|_| path.clone());
        Ok(match &node.kind {
            Kind::Directory if !self.is_recursive() => {
                Err(format!("-r not specified; omitting directory '{source}'"))
            }
            kind if from == to || !matches!(kind, Kind::Link(_)) && real(&from) == real(&to) => {
                if self.options.has('n') {
                    Ok(false)
                } else {
                    Err(format!("'{source}' and '{target}' are the same file"))
                }
            }
            Kind::Directory if path::is_within(&real(&to), &real(&from)) => {
                Err(format!("cannot copy a directory, '{source}', into itself, '{target}'"))
            }
            _ if !is_new && !is_directory && self.options.has('n') => Ok(false),
            _ if !is_new && is_onto_directory != is_directory => Err(if is_directory {
                format!("cannot overwrite non-directory '{target}' with directory '{source}'")
            } else {
                format!("cannot overwrite directory '{target}' with non-directory")
            }),
            Kind::Directory => {
                let created = if is_new { files.make_dir(&to, process.user) } else { Ok(()) };
                let created = created.map_err(|error| cannot_create("directory", error));
                let mut read = || {
                    directories.push((to.clone(), node.clone(), is_new));
                    files.list(&from).map_err(|error| format!("cannot access '{source}': {error}"))
                };
                created.and_then(|()| read()).map(|names| {
                    let inside = |name: &ByteString, own: &ByteString| {
                        path::join(name.strip_suffix(b"/").unwrap_or(name), own)
                    };
                    left.extend(names.into_iter().rev().map(|own| Entry {
                        source: inside(source, &own),
                        target: inside(target, &own),
                        depth: depth + 1,
                    }));

                    is_new
                })
            }
            _ if should_keep_destination(process, self.options, &from, &to) => Ok(false),
            Kind::Link(points_to) => {
                let _ = files.remove_file(&to);
                let owner = if self.preserves("ownership") && process.user.is_root() {
                    node.owner
                } else {
                    process.user
                };
                files
                    .make_symlink(&to, points_to, owner)
                    .map(|()| true)
                    .map_err(|error| cannot_create("symbolic link", error))
            }
            _ if is_new && files.symlink_node(&to).is_some() => {
                Err(format!("not writing through dangling symlink '{target}'"))
            }
            _ if is_new && target.ends_with(b"/") => {
                Err(cannot_create("regular file", posix::NOT_DIRECTORY))
            }
            _ => match files.read(&from) {
                Err(error) => Err(format!("cannot open '{source}' for reading: {error}")),
                Ok(bytes) => {
                    let is_replaced = self.options.has('f')
                        && !is_new
                        && files.create(&to, process.user).is_err()
                        && files.remove_file(&to).is_ok();
                    let written = files.write(&to, &bytes, process.user);
                    written.map_err(|error| cannot_create("regular file", error)).map(|()| {
                        self.copy_metadata(&real(&to), &node, is_new || is_replaced);
                        true
                    })
                }
            },
        })
    }

    /// Failures are ignored: as in GNU cp, a user who may not give files away keeps the copy.
    fn copy_metadata(&self, to: &[u8], node: &Node, is_new: bool) {
        let files = self.process.files();
        if self.preserves("timestamps") {
            let _ = files.set_mtime(to, node.modified_us());
        }
        if self.preserves("mode") {
            let _ = files.set_mode(to, node.mode);
        } else if is_new {
            let _ = files.set_mode(to, node.mode & 0o777 & !self.process.kernel.attributes().umask);
        }
        if self.preserves("ownership") {
            let _ = files.set_owner(to, node.owner);
        }
    }
}

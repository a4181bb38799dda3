//! `tar` and `gzip`.
//!
//! `tar` creates, lists and extracts archives, plain or gzipped, in memory. Left out: other
//! compression formats, appending and comparing. A hard link is extracted as a copy.

mod create;
mod extract;
pub(crate) mod gzip;

use posix::ustar::{self, ArchiveError};
use posix::{ByteString, Options, ParsedArgs, Process, ToolResult, flag, pattern, value};

/// Options without a letter.
const STRIP: char = '\u{1}';
const NO_SAME_PERMISSIONS: char = '\u{2}';
const SAME_OWNER: char = '\u{3}';
const NUMERIC_OWNER: char = '\u{4}';
const WILDCARDS: char = '\u{5}';
const UNANCHORED: char = '\u{6}';
const EXCLUDE: char = '\u{7}';
const REMOVE: char = '\u{8}';
const SKIP_OLD: char = '\u{9}';
const WARNING: char = '\u{a}';
const IGNORED: char = '\u{b}';

pub(crate) const TAR: Options = Options::new(&[
    flag('c', "create"),
    flag('x', "extract"),
    flag('x', "get"),
    flag('t', "list"),
    flag('v', "verbose"),
    flag('z', "gzip"),
    flag('a', "auto-compress"),
    value('f', "file"),
    value('C', "directory"),
    value(STRIP, "strip-components").long_only(),
    flag('O', "to-stdout"),
    flag('k', "keep-old-files"),
    flag(SKIP_OLD, "skip-old-files").long_only(),
    flag('m', "touch"),
    flag('h', "dereference"),
    flag('P', "absolute-names"),
    flag('p', "preserve-permissions"),
    flag('p', "same-permissions"),
    flag(NO_SAME_PERMISSIONS, "no-same-permissions").long_only(),
    flag('o', "no-same-owner"),
    flag(SAME_OWNER, "same-owner").long_only(),
    flag(NUMERIC_OWNER, "numeric-owner").long_only(),
    flag(WILDCARDS, "wildcards").long_only(),
    flag(UNANCHORED, "no-anchored").long_only(),
    value(EXCLUDE, "exclude").long_only(),
    flag(REMOVE, "remove-files").long_only(),
    // Files never change while they are read, and are replaced by default.
    value(WARNING, "warning").long_only().ignored(),
    flag(IGNORED, "overwrite").long_only().ignored(),
    // A machine has one file system, without holes or extended attributes.
    flag('S', "sparse").ignored(),
    flag(IGNORED, "acls").long_only().ignored(),
    flag(IGNORED, "xattrs").long_only().ignored(),
    flag(IGNORED, "selinux").long_only().ignored(),
    flag(IGNORED, "one-file-system").long_only().ignored(),
])
.with_unsupported(
    "A --concatenate d --diff --delete r --append u --update j --bzip2 J --xz l --no-recursion \
     --owner --group --mode --sort --transform X --exclude-from T --files-from w --interactive W \
     --verify Z --zstd --add-file --after-date --anchored --atime-preserve --backup \
     --block-number --blocking-factor --catenate --check-device --check-links --checkpoint \
     --checkpoint-action --clamp-mtime --compare --compress --confirmation \
     --delay-directory-restore --exclude-backups --exclude-caches --exclude-caches-all \
     --exclude-caches-under --exclude-ignore --exclude-ignore-recursive --exclude-tag \
     --exclude-tag-all --exclude-tag-under --exclude-vcs --exclude-vcs-ignores --force-local \
     --format --full-time --group-map --gunzip --hard-dereference --hole-detection --ignore-case \
     --ignore-command-error --ignore-failed-read --ignore-zeros --incremental --index-file \
     --info-script --keep-directory-symlink --keep-newer-files --label --level \
     --listed-incremental --lzip --lzma --lzop --mtime --multi-volume --new-volume-script --newer \
     --newer-mtime --no-acls --no-auto-compress --no-check-device --no-delay-directory-restore \
     --no-ignore-case --no-ignore-command-error --no-null --no-overwrite-dir --no-quote-chars \
     --no-seek --no-selinux --no-unquote --no-verbatim-files-from --no-wildcards \
     --no-wildcards-match-slash --no-xattrs --null --occurrence --old-archive --one-top-level \
     --overwrite-dir --owner-map --pax-option --portability --posix --preserve-order \
     --quote-chars --quoting-style --read-full-records --record-size --recursion \
     --recursive-unlink --restrict --rmt-command --rsh-command --same-order --seek \
     --show-defaults --show-omitted-dirs --show-snapshot-field-ranges --show-stored-names \
     --show-transformed-names --sparse-version --starting-file --suffix --tape-length \
     --test-label --to-command --totals --uncompress --ungzip --unlink-first --unquote --usage \
     --use-compress-program --utc --verbatim-files-from --volno-file --wildcards-match-slash \
     --xattrs-exclude --xattrs-include --xform B F G H I K L M N R U V b g i n s",
)
.with_status(2);

/// Rewrites old-style options, as in `tar xvzf FILE`: letters without a dash, followed by their
/// values in order.
fn expand_old_options(words: &[ByteString]) -> Vec<ByteString> {
    let Some((first, rest)) = words.split_first().filter(|(first, _)| !first.starts_with(b"-"))
    else {
        return words.to_vec();
    };
    let mut all = Vec::new();
    let mut rest = rest.iter().cloned();
    for letter in first.text().chars() {
        all.push(ByteString::from(format!("-{letter}").as_str()));
        if ['f', 'C'].contains(&letter) {
            all.extend(rest.next());
        }
    }
    all.extend(rest);
    all
}

pub(crate) async fn tar(process: Process) -> ToolResult {
    let words = expand_old_options(process.arguments());
    let options = process.parse_options_from(&words, &TAR).await?;
    let ways: String = ['c', 'x', 't'].into_iter().filter(|way| options.has(*way)).collect();
    let hint = "Try 'tar --help' or 'tar --usage' for more information.\n";
    if ways.len() != 1 {
        let text = match ways.len() {
            0 => "You must specify one of the '-Acdtrux', '--delete' or '--test-label' options",
            _ => {
                "You may not specify more than one '-Acdtrux', '--delete' or  '--test-label' option"
            }
        };
        process.eprint(format!("tar: {text}\n{hint}")).await?;
        return Ok(2);
    }
    let mut dir = process.cwd.clone();
    for name in options.all_values('C') {
        dir = posix::path::normalise(&dir, &name);
        if let Err(error) = process.files().enter(&dir) {
            let text = format!("tar: {name}: Cannot open: {error}\n");
            return report_fatal_error(&process, &text).await;
        }
    }
    let file = options.value_bytes('f').cloned().unwrap_or_else(|| "-".into());
    if ways == "c" {
        return create::create(&process, &options, &words, &file).await;
    }
    let bytes = match process.open(&file).await {
        Ok(mut reader) => reader.read_to_end().await,
        Err(error) => {
            return report_fatal_error(&process, &format!("tar: {file}: Cannot open: {error}\n"))
                .await;
        }
    };
    // If the content does not show the format, the name does.
    let is_named_gzip = [&b".gz"[..], b".tgz"].iter().any(|suffix| file.ends_with(suffix))
        && (bytes.is_empty() || matches!(ustar::read(&bytes), Err(ArchiveError::NotTar)));
    let bytes = if gzip::is_compressed(&bytes) || options.has('z') || is_named_gzip {
        match gzip::decompress(&bytes) {
            Ok(bytes) => bytes,
            Err(why) => {
                let text = format!("\ngzip: stdin: {why}\ntar: Child returned status 1\n");
                return report_fatal_error(&process, &text).await;
            }
        }
    } else {
        bytes
    };
    let entries = match ustar::read(&bytes) {
        Ok(entries) => entries,
        Err(ArchiveError::NotTar) => {
            let text = "tar: This does not look like a tar archive\n\
                        tar: Exiting with failure status due to previous errors\n";
            process.eprint(text).await?;
            return Ok(2);
        }
        Err(ArchiveError::Truncated) => {
            return report_fatal_error(&process, "tar: Unexpected EOF in archive\n").await;
        }
    };
    extract::extract(&process, &options, &dir, entries).await
}

async fn report_fatal_error(process: &Process, text: &str) -> ToolResult {
    process.eprint(format!("{text}tar: Error is not recoverable: exiting now\n")).await?;
    Ok(2)
}

/// Ends with tar's summary if there were errors.
async fn report_exit_status(process: &Process, status: i32) -> ToolResult {
    if status > 1 {
        process.eprint("tar: Exiting with failure status due to previous errors\n").await?;
    }
    Ok(status)
}

/// Whether `wanted` names a member or a directory above it. Unless it is anchored, it may also
/// match after any slash.
fn matches_member(wanted: &str, name: &[u8], is_pattern: bool, is_anchored: bool) -> bool {
    let wanted = wanted.trim_end_matches('/');
    let name = String::from_utf8_lossy(name);
    let slashes = || name.match_indices('/').map(|(at, _)| at);
    let mut starts = [0].into_iter().chain(slashes().filter(|_| !is_anchored).map(|at| at + 1));
    starts.any(|start| {
        let mut parts = slashes().chain([name.len()]).filter_map(|end| name.get(start..end));
        parts.any(|part| if is_pattern { pattern::matches(wanted, part) } else { wanted == part })
    })
}

fn is_excluded(options: &ParsedArgs, name: &[u8]) -> bool {
    options.all_values(EXCLUDE).any(|pattern| matches_member(&pattern, name, true, false))
}

//! `stat`. Left out: link counts, inodes, blocks and file systems, which the lab's files do not
//! have.

use posix::escape::{Style, unescape};
use posix::{FsError, Kind, Node, Options, Process, ToolResult, flag, format_date, value};

/// The metadata that `stat` prints.
struct FileInfo {
    node: Node,
    owner: String,
    group: String,
    kind: &'static str,
    size: usize,
    modified_us: u64,
}

fn read_file_info(process: &Process, name: &[u8], follows: bool) -> Result<FileInfo, FsError> {
    let path = process.absolute_path(name);
    let link = process.files().symlink_node(&path).filter(|_| !follows);
    let node = link.map_or_else(|| process.files().node(&path), Ok)?;
    let kind = match &node.kind {
        Kind::Directory => "directory",
        Kind::Device(_) => "character special file",
        Kind::Link(_) => "symbolic link",
        Kind::File(file) if file.borrow().bytes.is_empty() => "regular empty file",
        Kind::File(_) => "regular file",
    };
    let owner = posix::user_name(process.files(), node.owner);
    let group = posix::group_name(process.files(), node.owner.group);
    Ok(FileInfo { kind, owner, group, size: node.size(), modified_us: node.modified_us(), node })
}

/// `drwxr-xr-x`.
pub(crate) fn format_mode(node: &Node) -> String {
    let first = match node.kind {
        Kind::Directory => 'd',
        Kind::Device(_) => 'c',
        Kind::Link(_) => 'l',
        Kind::File(_) => '-',
    };
    let has = |at: u32| node.mode >> at & 1 == 1;
    let sign = |at: u32| {
        // Set-uid, set-gid and the sticky bit are shown in place of `x`.
        let special = at.is_multiple_of(3) && has(9 + at / 3);
        match (special, has(at)) {
            (true, true) if at == 0 => 't',
            (true, false) if at == 0 => 'T',
            (true, true) => 's',
            (true, false) => 'S',
            (_, true) => ['x', 'w', 'r'][at as usize % 3],
            _ => '-',
        }
    };
    std::iter::once(first).chain((0..9).rev().map(sign)).collect()
}

/// A placeholder letter for an option without a short form.
const PRINTF: char = '\u{1}';

pub(super) const STAT: Options = Options::new(&[
    value('c', "format"),
    value(PRINTF, "printf").long_only(),
    flag('L', "dereference"),
])
.with_unsupported("f --file-system --cached t --terse");

/// `stat [-c FORMAT] FILE...`.
pub(super) async fn stat(process: Process) -> ToolResult {
    let options = process.parse_options(&STAT).await?;
    if options.operands.is_empty() {
        process.eprint("stat: missing operand\nTry 'stat --help' for more information.\n").await?;
        return Ok(1);
    }
    let mut status = 0;
    for name in &options.operands {
        let facts = match read_file_info(&process, name, options.has('L')) {
            Ok(facts) => facts,
            Err(error) => {
                process.fail(1, format!("cannot statx '{name}': {error}")).await?;
                status = 1;
                continue;
            }
        };
        let output = match (options.value('c'), options.value(PRINTF)) {
            (_, Some(format)) => {
                let output = expand_format(&format, &name.text(), &facts);
                output.map(|text| unescape(&text, Style::Format).bytes)
            }
            (Some(format), _) => {
                expand_format(&format, &name.text(), &facts).map(|text| (text + "\n").into_bytes())
            }
            _ => Ok((format_default(&name.text(), &facts) + "\n").into_bytes()),
        };
        match output {
            Ok(text) => process.print(text).await?,
            Err(sign) => return process.fail(1, format!("%{sign}: not in this lab")).await,
        }
    }
    Ok(status)
}

fn format_default(name: &str, facts: &FileInfo) -> String {
    let FileInfo { node, owner, group, kind, size, modified_us } = facts;
    format!(
        "  File: {name}\n  Size: {size:<15} {kind}\nAccess: ({:04o}/{})  Uid: ({:5}/{owner:>8})   Gid: ({:5}/{group:>8})\n\
         Modify: {}",
        node.mode,
        format_mode(node),
        node.owner.id,
        node.owner.group,
        format_timestamp(*modified_us),
    )
}

fn format_timestamp(us: u64) -> String {
    format_date(us, "%F %T.%N +0000")
}

/// Expands a format. The error is an unsupported conversion character.
fn expand_format(format: &str, name: &str, facts: &FileInfo) -> Result<String, char> {
    let FileInfo { node, owner, group, kind, size, modified_us } = facts;
    let mut text = String::new();
    let mut chars = format.chars();
    while let Some(c) = chars.next() {
        let Some(sign) = (if c == '%' { chars.next() } else { None }) else {
            text.push(c);
            continue;
        };
        text.push_str(&match sign {
            'n' => name.to_string(),
            's' => size.to_string(),
            'F' => kind.to_string(),
            'a' => format!("{:o}", node.mode),
            'A' => format_mode(node),
            'u' => node.owner.id.to_string(),
            'g' => node.owner.group.to_string(),
            'U' => owner.clone(),
            'G' => group.clone(),
            // Only the modification time is tracked.
            'x' | 'y' | 'z' => format_timestamp(*modified_us),
            'X' | 'Y' | 'Z' => (modified_us / 1_000_000).to_string(),
            '%' => "%".into(),
            other => return Err(other),
        });
    }
    Ok(text)
}

//! `ls`, with one name per line as when writing to a pipe. Left out: columns and colours.

use posix::{
    ByteString, Exit, Files, FsError, Kind, Node, Options, ParsedArgs, Process, ToolResult, flag,
    format_date, optional_value, path, value,
};

use crate::files::stat::format_mode;
use crate::human::format_size;

/// Options without a letter.
const FULL_TIME: char = '\u{1}';
const TIME_STYLE: char = '\u{2}';
const DIRS_FIRST: char = '\u{3}';
const SORT: char = '\u{4}';
const TYPES: char = '\u{5}';

pub(super) const LS: Options = Options::new(&[
    flag('a', "all"),
    flag('A', "almost-all"),
    flag('B', "ignore-backups"),
    flag('d', "directory"),
    flag('F', "classify"),
    flag(TYPES, "file-type").long_only(),
    flag(FULL_TIME, "full-time").long_only(),
    flag('g', ""),
    flag(DIRS_FIRST, "group-directories-first").long_only(),
    flag('G', "no-group"),
    flag('h', "human-readable"),
    flag('l', ""),
    flag('n', "numeric-uid-gid"),
    flag('o', ""),
    flag('p', ""),
    flag('Q', "quote-name"),
    flag('r', "reverse"),
    flag('R', "recursive"),
    flag('s', "size"),
    flag('S', ""),
    value(SORT, "sort").long_only(),
    flag('t', ""),
    value(TIME_STYLE, "time-style").long_only(),
    flag('U', ""),
    flag('v', ""),
    flag('X', ""),
    flag('L', "dereference"),
    flag('H', "dereference-command-line"),
    // There are no columns or colours, and names are not quoted.
    flag('1', "").ignored(),
    optional_value('c', "color").long_only().ignored(),
    flag('k', "kibibytes").ignored(),
    flag('N', "literal").ignored(),
])
.with_unsupported(
    "--author b --escape --block-size c C D --dired f --format --si \
     --dereference-command-line-symlink-to-dir --hide --hyperlink --indicator-style i --inode I \
     --ignore m q --hide-control-chars --show-control-chars --quoting-style --time T --tabsize u w \
     --width x Z --context --zero",
)
.with_status(2);

/// Files modified within this time, half a year, are shown with the time of day.
const RECENT_US: u64 = 15_778_476_000_000;

/// A name to list and its node.
struct Entry {
    name: ByteString,
    node: Node,
}

pub(super) async fn ls(process: Process) -> ToolResult {
    let options = process.parse_options(&LS).await?;
    if let Some(word) = options.value(SORT)
        && !["none", "size", "time", "version", "extension", "name"].contains(&&*word)
    {
        return process.fail(2, format!("invalid argument ‘{word}’ for ‘--sort’")).await;
    }
    let names =
        if options.operands.is_empty() { vec![".".into()] } else { options.operands.clone() };
    let mut status = 0;
    let mut plain = Vec::new();
    let mut directories = Vec::new();
    for name in names {
        let path = process.locate(&name).await;
        // A link is shown itself in these formats, or if it leads nowhere.
        let follows = name.ends_with(b"/") || options.last_of("LH").is_some();
        let shows_link =
            is_long(&options) || options.last_of("dF").is_some() || !process.files().exists(&path);
        let node = if shows_link && !follows {
            process.files().own_node(&path)
        } else {
            process.files().node(&path)
        };
        match node {
            Ok(node) if matches!(node.kind, Kind::Directory) && !options.has('d') => {
                directories.push(Entry { name, node });
            }
            Ok(node) => plain.push(Entry { name, node }),
            Err(error) => {
                process.fail(2, format!("cannot access '{name}': {error}")).await?;
                status = 2;
            }
        }
    }
    let many = options.operands.len() > 1 || options.has('R');
    sort(&options, &mut plain);
    print_entries(&process, &options, &plain).await?;
    sort(&options, &mut directories);
    let mut is_first = plain.is_empty();
    // A stack, so the directories are in reverse order.
    let mut left: Vec<ByteString> = directories.into_iter().rev().map(|entry| entry.name).collect();
    while let Some(name) = left.pop() {
        // Trouble with an operand is serious, and trouble further down is minor.
        let severity =
            if options.operands.is_empty() && name == "." || options.operands.contains(&name) {
                2
            } else {
                1
            };
        let names = match process.files().list(&process.absolute_path(&name)) {
            Ok(names) => names,
            Err(error) => {
                process.fail(2, format!("cannot open directory '{name}': {error}")).await?;
                status = status.max(severity);
                continue;
            }
        };
        if many {
            let gap = if is_first { "" } else { "\n" };
            process.print([gap.as_bytes(), &name, b":\n"].concat()).await?;
        }
        is_first = false;
        let mut entries = Vec::new();
        for (own, node) in read_entries(&process, &options, &name, names) {
            match node {
                Ok(node) => entries.push(Entry { name: own, node }),
                Err(error) => {
                    let path = path::join(name.strip_suffix(b"/").unwrap_or(&name), own);
                    process.fail(1, format!("cannot access '{path}': {error}")).await?;
                    status = status.max(1);
                }
            }
        }
        sort(&options, &mut entries);
        if is_long(&options) || options.has('s') {
            let blocks: usize = entries.iter().map(|entry| block_count(&entry.node)).sum();
            let total =
                if options.has('h') { format_size(blocks * 1024) } else { blocks.to_string() };
            process.print(format!("total {total}\n")).await?;
        }
        print_entries(&process, &options, &entries).await?;
        if options.has('R') {
            let inner = entries.iter().rev().filter(|entry| {
                matches!(entry.node.kind, Kind::Directory)
                    && *entry.name != *b"."
                    && *entry.name != *b".."
            });
            let stem = if name.ends_with(b"/") { &name[..name.len() - 1] } else { &name };
            left.extend(inner.map(|entry| path::join(stem, &entry.name)));
        }
    }
    Ok(status)
}

fn is_long(options: &ParsedArgs) -> bool {
    ['l', 'g', 'o', 'n', FULL_TIME].into_iter().any(|letter| options.has(letter))
}

/// Blocks of 1024 bytes that a file takes.
fn block_count(node: &Node) -> usize {
    node.size().div_ceil(4096) * 4
}

fn read_entries(
    process: &Process,
    options: &ParsedArgs,
    name: &ByteString,
    mut names: Vec<ByteString>,
) -> Vec<(ByteString, Result<Node, FsError>)> {
    let directory = process.absolute_path(name);
    if !options.has('a') && !options.has('A') {
        names.retain(|name| !name.starts_with(b"."));
    } else if options.last_of("aA") == Some('a') {
        names.extend([".".into(), "..".into()]);
    }
    if options.has('B') {
        names.retain(|name| !name.ends_with(b"~"));
    }
    let files = process.files();
    let node = |name: &ByteString| {
        let path = files.absolute(&directory, name);
        if options.has('L') { files.node(&path) } else { files.own_node(&path) }
    };
    names.into_iter().map(|name| (name.clone(), node(&name))).collect()
}

fn sort(options: &ParsedArgs, entries: &mut [Entry]) {
    let order = match options.value(SORT).as_deref() {
        Some("size") => Some('S'),
        Some("time") => Some('t'),
        Some("version") => Some('v'),
        Some("extension") => Some('X'),
        Some("none") => Some('U'),
        _ => options.last_of("StvXU"),
    };
    if order == Some('U') {
        return;
    }
    entries.sort_by(|a, b| a.name.cmp(&b.name));
    let extension = |entry: &Entry| {
        let dot = entry.name.iter().rposition(|byte| *byte == b'.');
        dot.map_or(Vec::new(), |at| entry.name[at..].to_vec())
    };
    match order {
        Some('S') => entries.sort_by_key(|entry| std::cmp::Reverse(entry.node.size())),
        Some('t') => entries.sort_by_key(|entry| std::cmp::Reverse(entry.node.modified_us())),
        Some('v') => entries.sort_by(|a, b| crate::human::compare_versions(&a.name, &b.name)),
        Some('X') => entries.sort_by_key(extension),
        _ => {}
    }
    if options.has('r') {
        entries.reverse();
    }
    if options.has(DIRS_FIRST) {
        entries.sort_by_key(|entry| !matches!(entry.node.kind, Kind::Directory));
    }
}

async fn print_entries(
    process: &Process,
    options: &ParsedArgs,
    entries: &[Entry],
) -> Result<(), Exit> {
    let now_us = process.kernel.wall_us();
    let mut table = Vec::new();
    for entry in entries {
        let mut cells = Vec::new();
        if options.has('s') {
            let blocks = block_count(&entry.node);
            let shown =
                if options.has('h') { format_size(blocks * 1024) } else { blocks.to_string() };
            cells.push((shown, true));
        }
        if is_long(options) {
            push_long_cells(options, process.files(), &entry.node, now_us, &mut cells);
        }
        table.push(cells);
    }
    let columns = table.first().map_or(0, Vec::len);
    let width = |column: usize| table.iter().map(|row| row[column].0.len()).max().unwrap_or(0);
    let widths: Vec<usize> = (0..columns).map(width).collect();
    for (entry, cells) in entries.iter().zip(&table) {
        let mut row = String::new();
        for ((text, is_number), width) in cells.iter().zip(&widths) {
            if *is_number {
                row.push_str(&format!("{text:>width$} "))
            } else {
                row.push_str(&format!("{text:<width$} "))
            }
        }
        let mut row = row.into_bytes();
        if options.has('Q') {
            row.extend(format!("\"{}\"", entry.name).into_bytes())
        } else {
            row.extend_from_slice(&entry.name)
        }
        let marks = options.has('F') || options.has(TYPES);
        match entry.node.kind {
            Kind::Directory if marks || options.has('p') => row.push(b'/'),
            Kind::File(_) if options.has('F') && entry.node.mode & 0o111 != 0 => row.push(b'*'),
            Kind::Link(ref target) if is_long(options) => {
                row.extend([b" -> ", &target[..]].concat())
            }
            Kind::Link(_) if options.has('F') => row.push(b'@'),
            _ => {}
        }
        row.push(b'\n');
        process.print(row).await?;
    }
    Ok(())
}

/// The cells of `-l`, each with whether it is a number.
fn push_long_cells(
    options: &ParsedArgs,
    files: &dyn Files,
    node: &Node,
    now_us: u64,
    cells: &mut Vec<(String, bool)>,
) {
    let (owner, group) = if options.has('n') {
        (node.owner.id.to_string(), node.owner.group.to_string())
    } else {
        (posix::user_name(files, node.owner), posix::group_name(files, node.owner.group))
    };
    let links = if matches!(node.kind, Kind::Directory) { 2 } else { 1 };
    cells.push((format_mode(node), false));
    cells.push((links.to_string(), true));
    if !options.has('g') {
        cells.push((owner, false));
    }
    if !options.has('o') && !options.has('G') {
        cells.push((group, false));
    }
    let size = node.size();
    cells.push((if options.has('h') { format_size(size) } else { size.to_string() }, true));
    let time_us = node.modified_us();
    let style = options.value(TIME_STYLE);
    let is_recent = time_us <= now_us && now_us - time_us < RECENT_US;
    let format = match style.as_deref() {
        _ if options.has(FULL_TIME) => "%F %T.%N %z",
        Some("full-iso") => "%F %T.%N %z",
        Some("long-iso") => "%F %R",
        Some("iso") if is_recent => "%m-%d %R",
        Some("iso") => "%F ",
        Some(style) if style.starts_with('+') => &style[1..],
        _ if is_recent => "%b %e %R",
        _ => "%b %e  %Y",
    };
    cells.push((format_date(time_us, format), false));
}

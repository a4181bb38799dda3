//! `du`.

use posix::{Kind, Node, Options, Process, ToolResult, flag, path, value};

use crate::human::format_size;

/// Options without a letter.
const APPARENT: char = '\u{1}';

pub(super) const DU: Options = Options::new(&[
    flag('0', "null"),
    flag('a', "all"),
    flag(APPARENT, "apparent-size").long_only(),
    flag('b', "bytes"),
    flag('c', "total"),
    value('d', "max-depth"),
    flag('h', "human-readable"),
    flag('m', ""),
    flag('s', "summarize"),
    flag('D', "dereference-args"),
    flag('H', ""),
    flag('P', "no-dereference"),
    // KiB is the default unit, there are no hard links, and there is one file system.
    flag('k', "").ignored(),
    flag('l', "count-links").ignored(),
    flag('x', "one-file-system").ignored(),
])
.with_unsupported(
    "B --block-size --files0-from --inodes S --separate-dirs --si t --threshold --time --time-style X \
     --exclude-from --exclude L --dereference",
);

/// Whole blocks of 4 KiB, or bytes with `-b`.
pub(super) async fn du(process: Process) -> ToolResult {
    let options = process.parse_options(&DU).await?;
    let names =
        if options.operands.is_empty() { vec![".".into()] } else { options.operands.clone() };
    let depth_max = match options.value('d').map(|text| (text.parse::<usize>(), text)) {
        None if options.has('s') => 0,
        None => usize::MAX,
        Some((Ok(depth_max), _)) => depth_max,
        Some((Err(_), text)) => {
            return process.fail(1, format!("invalid maximum depth ‘{text}’")).await;
        }
    };
    let end = if options.has('0') { '\0' } else { '\n' };
    let cost = |node: &Node| match options.has('b') || options.has(APPARENT) {
        true => node.size(),
        // A short link is stored in its inode.
        false if matches!(node.kind, Kind::Link(_)) => 0,
        false => node.size().next_multiple_of(4096),
    };
    let shown = |bytes: usize| match (options.has('b'), options.has('h')) {
        (true, false) => bytes.to_string(),
        (_, true) => format_size(bytes),
        _ if options.has('m') => bytes.div_ceil(1 << 20).to_string(),
        _ => bytes.div_ceil(1024).to_string(),
    };
    let mut status = 0;
    let mut sum = 0;
    for name in names {
        let path = process.locate(&name).await;
        let follows = name.ends_with(b"/") || matches!(options.last_of("DHP"), Some('D' | 'H'));
        let link = process.files().symlink_node(&path).filter(|_| !follows);
        let node = match link.map_or_else(|| process.files().node(&path), Ok) {
            Ok(node) => node,
            Err(error) => {
                process.fail(1, format!("cannot access '{name}': {error}")).await?;
                status = 1;
                continue;
            }
        };
        let total = |path: &[u8], node: &Node| {
            let is_directory = matches!(node.kind, Kind::Directory);
            let below = if is_directory { process.files().descendants(path) } else { Vec::new() };
            cost(node) + below.iter().map(|(_, node)| cost(node)).sum::<usize>()
        };
        let mut rows = Vec::new();
        if depth_max > 0 && matches!(node.kind, Kind::Directory) {
            let stem = name.text().trim_end_matches('/').to_string();
            for (below, node) in process.files().descendants(&path) {
                let rest = below[path.len()..].strip_prefix(b"/").unwrap_or(&below[path.len()..]);
                let depth = rest.iter().filter(|byte| **byte == b'/').count() + 1;
                let is_shown = options.has('a') || matches!(node.kind, Kind::Directory);
                if is_shown && depth <= depth_max {
                    rows.push((total(&below, &node), path::join(&stem, rest)));
                }
            }
            rows.reverse();
        }
        let whole = total(&path, &node);
        sum += whole;
        rows.push((whole, name));
        for (bytes, name) in rows {
            process.print(format!("{}\t{name}{end}", shown(bytes))).await?;
        }
    }
    if options.has('c') {
        process.print(format!("{}\ttotal{end}", shown(sum))).await?;
    }
    Ok(status)
}

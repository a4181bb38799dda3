//! `du`.

use posix::{Kind, Node, Options, Process, ToolResult, Visit, Walk, flag, value};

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
        // The size so far of each directory on the way, after that of all operands.
        let mut sizes = vec![sum];
        for entry in Walk::new(process.files(), &path, follows) {
            let name = entry.name(&name);
            let is_shown = entry.depth <= depth_max;
            let (bytes, is_shown) = match entry.visit {
                Visit::Node(node @ Node { kind: Kind::Directory, .. }) => {
                    sizes.push(cost(&node));
                    continue;
                }
                Visit::Node(node) => {
                    (cost(&node), entry.depth == 0 || is_shown && options.has('a'))
                }
                Visit::DirEnd(_) => (sizes.pop().unwrap_or(0), is_shown),
                Visit::Unreadable(error) => {
                    status =
                        process.fail(1, format!("cannot read directory '{name}': {error}")).await?;
                    (sizes.pop().unwrap_or(0), is_shown)
                }
                Visit::Inaccessible(error) => {
                    status = process.fail(1, format!("cannot access '{name}': {error}")).await?;
                    continue;
                }
            };
            if let Some(size) = sizes.last_mut() {
                *size += bytes;
            }
            if is_shown {
                process.print(format!("{}\t{name}{end}", shown(bytes))).await?;
            }
        }
        sum = sizes[0];
    }
    if options.has('c') {
        process.print(format!("{}\ttotal{end}", shown(sum))).await?;
    }
    Ok(status)
}

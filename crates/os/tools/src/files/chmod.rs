//! `chmod`. A mode may begin with a dash, so it is taken out before the options are read.

use posix::{ByteString, Kind, Node, Options, Process, ToolResult, Visit, Walk, flag, value};

use crate::files::stat::format_mode;

const REFERENCE: char = '\u{1}';

pub(super) const CHMOD: Options = Options::new(&[
    flag('c', "changes"),
    flag('f', "silent"),
    flag('f', "quiet"),
    flag('v', "verbose"),
    flag('R', "recursive"),
    value(REFERENCE, "reference").long_only(),
])
.with_unsupported("--no-preserve-root --preserve-root");

pub(super) async fn chmod(process: Process) -> ToolResult {
    // `-w` and `-x` are modes.
    let is_mode = |word: &ByteString| {
        word.len() > 1
            && word.starts_with(b"-")
            && word[1..].iter().all(|byte| b"rwxXst".contains(byte))
    };
    let mut words = process.arguments().to_vec();
    if let Some(at) = words.iter().position(is_mode) {
        let mode = words.remove(at);
        words.splice(0..0, ["--".into(), mode]);
    }
    let options = process.parse_options_from(&words, &CHMOD).await?;
    let mut operands = options.operands.clone();
    let mode = match options.value_bytes(REFERENCE) {
        Some(name) => match process.files().node(&process.absolute_path(name)) {
            Ok(node) => format!("{:o}", node.mode),
            Err(error) => {
                let text = format!("failed to get attributes of '{name}': {error}");
                return process.fail(1, text).await;
            }
        },
        None if operands.is_empty() => String::new(),
        None => operands.remove(0).into_text(),
    };
    if operands.is_empty() {
        let message = if mode.is_empty() {
            "missing operand".into()
        } else {
            format!("missing operand after ‘{mode}’")
        };
        process
            .eprint(format!("chmod: {message}\nTry 'chmod --help' for more information.\n"))
            .await?;
        return Ok(1);
    }
    if apply_mode(&mode, 0, false).is_none() {
        process
            .eprint(format!(
                "chmod: invalid mode: ‘{mode}’\nTry 'chmod --help' for more information.\n"
            ))
            .await?;
        return Ok(1);
    }
    let mut status = 0;
    for operand in &operands {
        let mut walk = Walk::new(process.files(), &process.locate(operand).await, true);
        while let Some(entry) = walk.next() {
            let name = entry.name(operand);
            let path = entry.path;
            let node = match entry.visit {
                Visit::Node(Node { kind: Kind::Link(_), .. }) | Visit::DirEnd(_) => continue,
                Visit::Node(node) => Ok(node),
                Visit::Unreadable(error) => Err(format!("cannot read directory '{name}': {error}")),
                Visit::Inaccessible(error) => Err(format!("cannot access '{name}': {error}")),
            };
            let node = match node {
                Ok(node) => node,
                Err(error) => {
                    status = if options.has('f') { 1 } else { process.fail(1, error).await? };
                    continue;
                }
            };
            if !options.has('R') {
                walk.skip_entries();
            }
            let is_folder = matches!(node.kind, Kind::Directory);
            let Some(mode) = apply_mode(&mode, node.mode, is_folder) else { continue };
            if let Err(error) = process.files().set_mode(&path, mode) {
                if !options.has('f') {
                    process.fail(1, format!("changing permissions of '{name}': {error}")).await?;
                }
                status = 1;
                continue;
            }
            let new = Node { mode, ..node.clone() };
            let shown = |node: &Node| format!("{:04o} ({})", node.mode, &format_mode(node)[1..]);
            if mode != node.mode && (options.has('v') || options.has('c')) {
                let text =
                    format!("mode of '{name}' changed from {} to {}\n", shown(&node), shown(&new));
                process.print(text).await?;
            } else if options.has('v') {
                process.print(format!("mode of '{name}' retained as {}\n", shown(&node))).await?;
            }
        }
    }
    Ok(status)
}

/// Applies a mode such as `755` or `u+x,go-w` to an old one; `None` if it is invalid.
pub(crate) fn apply_mode(text: &str, old: u32, is_folder: bool) -> Option<u32> {
    if text.bytes().all(|byte| byte.is_ascii_digit()) {
        return u32::from_str_radix(text, 8).ok().filter(|mode| *mode <= 0o7777);
    }
    let mut mode = old;
    for clause in text.split(',') {
        let signs = clause.find(['+', '-', '='])?;
        let (who, mut rest) = clause.split_at(signs);
        let mut mask = 0;
        for c in who.chars() {
            mask |= match c {
                'u' => 0o4700,
                'g' => 0o2070,
                'o' => 0o1007,
                'a' => 0o7777,
                _ => return None,
            };
        }
        // Without `u`, `g`, `o` or `a`, the bits in the umask are not affected.
        let (mask, kept) = if who.is_empty() { (0o7777, 0o022) } else { (mask, 0) };
        while let Some(sign) = rest.chars().next() {
            let end = rest[1..].find(['+', '-', '=']).map_or(rest.len(), |end| end + 1);
            let mut bits = 0;
            for c in rest[1..end].chars() {
                bits |= match c {
                    'r' => 0o444,
                    'w' => 0o222,
                    'x' => 0o111,
                    'X' if is_folder || mode & 0o111 != 0 => 0o111,
                    'X' => 0,
                    's' => 0o6000,
                    't' => 0o1000,
                    'u' => (mode >> 6 & 7) * 0o111,
                    'g' => (mode >> 3 & 7) * 0o111,
                    'o' => (mode & 7) * 0o111,
                    _ => return None,
                };
            }
            let bits = bits & mask & !kept;
            mode = match sign {
                '+' => mode | bits,
                '-' => mode & !bits,
                _ => mode & !(mask & 0o777) | bits,
            };
            rest = &rest[end..];
        }
    }
    Some(mode)
}

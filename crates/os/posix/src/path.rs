//! Paths: absolute ones, their parts, and how a relative one becomes absolute.

use crate::bytes::ByteString;

/// Makes a path absolute and removes `.`, `..` and doubled slashes.
pub fn normalise(cwd: &[u8], path: impl AsRef<[u8]>) -> ByteString {
    let path = path.as_ref();
    let above = if path.starts_with(b"/") { &[] } else { cwd };
    let mut parts: Vec<&[u8]> = Vec::new();
    for part in above.split(|byte| *byte == b'/').chain(path.split(|byte| *byte == b'/')) {
        match part {
            b"" | b"." => {}
            b".." => {
                parts.pop();
            }
            part => parts.push(part),
        }
    }
    [b"/", parts.join(&b'/').as_slice()].concat().into()
}

/// The parent directory of a path.
pub fn parent(path: &[u8]) -> &[u8] {
    match path.iter().rposition(|byte| *byte == b'/') {
        Some(0) | None => b"/",
        Some(at) => &path[..at],
    }
}

/// The last part of a path.
pub fn file_name(path: &[u8]) -> &[u8] {
    path.rsplit(|byte| *byte == b'/').next().unwrap_or(path)
}

/// A name in a directory.
pub fn join(directory: impl AsRef<[u8]>, name: impl AsRef<[u8]>) -> ByteString {
    [directory.as_ref(), b"/", name.as_ref()].concat().into()
}

/// Parents, grandparents and so on, nearest first.
pub fn ancestors(path: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::successors(Some(path), |path| (*path != b"/").then(|| parent(path))).skip(1)
}

/// Whether `path` is `directory` or below it.
pub fn is_within(path: &[u8], directory: &[u8]) -> bool {
    let rest = path.strip_prefix(directory);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(b"/") || directory == b"/")
}

/// The paths that a command's arguments may refer to. Includes the working directory if there are
/// no operands. Excludes `/`, which is usually a key prefix.
pub fn referenced_paths(cwd: &[u8], words: &[ByteString]) -> Vec<ByteString> {
    let word = |word: &ByteString| {
        // `--data-dir=x` and `VAR=x`.
        let value = word.rsplit(|byte| *byte == b'=').next().unwrap_or(word);
        normalise(cwd, value)
    };
    let mut paths: Vec<ByteString> = words.iter().map(word).collect();
    if words.iter().all(|word| word.starts_with(b"-")) {
        paths.push(normalise(cwd, "."));
    }
    paths.retain(|path| path != "/");
    paths
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arguments_resolve_to_candidate_paths() {
        let paths_of = |words: &[&str]| {
            let words: Vec<ByteString> = words.iter().map(|word| (*word).into()).collect();
            super::referenced_paths(b"/root", &words)
        };
        let paths = paths_of(&["--data-dir=x", "snap.db", "-w"]);
        assert_eq!(paths, ["/root/x", "/root/snap.db", "/root/-w"]);
        assert_eq!(paths_of(&["get", "/"]), ["/root/get"]);
        assert_eq!(paths_of(&["-l"]), ["/root/-l", "/root"]);
    }
}

//! Reads a program's standard error.

/// Log lines and advice surround the error.
const NOISE: [&str; 11] = [
    "{",
    "See ",
    "Try ",
    "To see",
    "Run ",
    "Created symlink",
    "Deprecated",
    "Warning:",
    "20",
    "Usage",
    "Use `etcdutl",
];

/// The error that a program ended with, in one line.
pub fn error_line(program: &str, output: &str) -> String {
    let is_noise = |line: &&str| {
        let is_klog = line.starts_with(['I', 'W', 'E'])
            && line.get(1..5).is_some_and(|it| it.parse::<u16>().is_ok());
        line.is_empty() || is_klog || NOISE.iter().any(|start| line.starts_with(start))
    };
    let lines = Vec::from_iter(output.lines().map(str::trim).filter(|it| !is_noise(it)));
    let checks = Vec::from_iter(lines.iter().copied().filter(|it| it.starts_with("[ERROR ")));
    let marked = lines.iter().find(|it| it.starts_with("Error") || it.starts_with("error"));
    let marked =
        marked.or(lines.last().filter(|_| program == "openssl" && lines[0].ends_with(" ok")));

    match (
        marked.or(lines.first()),
        output.lines().find(|it| it.starts_with(r#"{"level":"fatal""#)),
    ) {
        (None, Some(fatal)) => {
            let field = |name| fatal.split_once(&format!("\"{name}\":\""))?.1.split('"').next();
            Vec::from_iter(["msg", "environment-variable"].into_iter().filter_map(field)).join(": ")
        }
        _ if !checks.is_empty() => checks.join(" "),
        (line, _) => line.copied().unwrap_or_default().into(),
    }
}

/// Whether `word` occurs in `text`, and is not just a part of a longer name there.
pub fn mentions(text: &str, word: &str) -> bool {
    let is_part = |c: char| c.is_alphanumeric() || "_-".contains(c);
    !word.is_empty()
        && text.match_indices(word).any(|(at, _)| {
            let before = text[..at].trim_end_matches('-');
            let is_flag = before.len() < at && !before.ends_with(is_part);
            (is_flag || !text[..at].ends_with(is_part))
                && !text[at + word.len()..].starts_with(is_part)
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flag_is_not_mentioned_by_a_longer_one() {
        assert!(mentions("flag provided but not defined: -datadir", "datadir"));
        assert!(mentions("--initial-cluster has a=b", "initial-cluster"));
        assert!(!mentions("--initial-cluster-state new", "initial-cluster"));
        assert!(!mentions("--peer-cert-file", "cert-file"));
    }
}

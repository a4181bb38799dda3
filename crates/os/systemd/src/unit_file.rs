//! The unit file syntax: sections, settings, comments and continuation lines, after systemd's
//! `conf-parser.c`.

/// The blank characters of unit files. Unicode spaces are not among them.
pub(crate) const BLANKS: [char; 4] = [' ', '\t', '\n', '\r'];

/// A logical line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Line {
    Setting {
        section: &'static str,
        key: String,
        value: String,
    },
    /// The line is skipped with this warning.
    Ignored(String),
    /// The file cannot be loaded: the message, and the C library's error.
    Fatal(String, &'static str),
}

/// Parses a file that may have these sections. Each item has the number of its last line.
pub(crate) fn parse(bytes: &[u8], sections: &[&'static str]) -> Vec<(usize, Line)> {
    let mut all = Vec::new();
    // The outer option is empty before the first header, the inner one in an ignored section.
    let mut section: Option<Option<&'static str>> = None;
    for (number, bytes) in logical_lines(bytes) {
        let text = String::from_utf8_lossy(&bytes);
        let text = text.trim_matches(BLANKS);
        let ignored = |why: &str| Line::Ignored(why.into());
        let line = if text.is_empty() {
            continue;
        } else if std::str::from_utf8(&bytes).is_err() {
            let why = format!("String is not UTF-8 clean, ignoring assignment: {text}");
            Line::Fatal(why, "Invalid argument")
        } else if let Some(header) = text.strip_prefix('[') {
            match header.strip_suffix(']') {
                None => Line::Fatal(format!("Invalid section header '{text}'"), "Bad message"),
                Some(name) => {
                    let known = sections.iter().copied().find(|known| *known == name);
                    section = Some(known);
                    if known.is_some() || name.starts_with("X-") {
                        continue;
                    }
                    Line::Ignored(format!("Unknown section '{name}'. Ignoring."))
                }
            }
        } else {
            match (section, text.split_once('=')) {
                (None, _) => ignored("Assignment outside of section. Ignoring."),
                (Some(None), _) => continue,
                (_, None) => ignored("Missing '=', ignoring line."),
                (_, Some(("", _))) => ignored("Missing key name before '=', ignoring line."),
                (_, Some((key, _))) if key.starts_with("X-") => continue,
                (Some(Some(section)), Some((key, value))) => {
                    let [key, value] = [key, value].map(|part| part.trim_matches(BLANKS).into());
                    Line::Setting { section, key, value }
                }
            }
        };
        all.push((number, line));
    }
    all
}

/// The key and the value of each setting of a service, after the number of its last line.
pub fn assignments(text: &str) -> Vec<(usize, String, String)> {
    let lines = parse(text.as_bytes(), &["Unit", "Service", "Install"]).into_iter();
    let assignment = |(number, line)| match line {
        Line::Setting { key, value, .. } => Some((number, key, value)),
        _ => None,
    };
    lines.filter_map(assignment).collect()
}

/// Drops comments and joins continued lines. A line continues only if its very last character is a
/// backslash that is not itself escaped.
fn logical_lines(bytes: &[u8]) -> Vec<(usize, Vec<u8>)> {
    let mut rest = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
    let mut all = Vec::new();
    let mut whole = Vec::new();
    let mut number = 0;
    while !rest.is_empty() {
        let end = rest.iter().position(|byte| b"\n\r\0".contains(byte)).unwrap_or(rest.len());
        let (line, after) = rest.split_at(end);
        rest = after.strip_prefix(b"\r\n").or(after.get(1..)).unwrap_or_default();
        number += 1;
        if matches!(line.trim_ascii_start(), [b'#' | b';', ..]) {
            continue;
        }
        whole.extend(line);
        if line.iter().rev().take_while(|byte| **byte == b'\\').count() % 2 == 1 {
            whole.pop();
            whole.push(b' ');
        } else {
            all.push((number, std::mem::take(&mut whole)));
        }
    }
    all.push((number + 1, whole));
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECTIONS: [&str; 2] = ["Unit", "Service"];

    #[test]
    fn a_command_over_many_lines_is_one_setting() {
        let text = "[Service]\r\n# why\rExecStart=etcd \\\n --name a \\\r\n  # not this\n -x\n";
        let key = "ExecStart".into();
        let value = "etcd   --name a   -x".into();
        let setting = Line::Setting { section: "Service", key, value };
        assert_eq!(parse(text.as_bytes(), &SECTIONS), [(6, setting)]);
    }

    #[test]
    fn invalid_lines_are_reported_with_their_line_number() {
        let text = "Type=x\n[Service]\nnonsense\n[Unit\nA=b\n[X-Own]\nB=c\n[Instal]\nWantedBy=d\n";
        let mut lines = parse(text.as_bytes(), &SECTIONS);
        lines.retain(|(_, line)| !matches!(line, Line::Setting { .. }));
        assert_eq!(lines.iter().map(|(number, _)| *number).collect::<Vec<_>>(), [1, 3, 4, 8]);
    }
}

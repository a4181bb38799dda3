//! The unit file parser: sections, settings, comments and continuation lines, with systemd's error
//! messages.

/// A setting with its section and the line where it starts, from 1.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Setting {
    pub(crate) section: String,
    pub(crate) key: String,
    pub(crate) value: String,
    pub(crate) line: usize,
}

const SECTIONS: [&str; 3] = ["Unit", "Service", "Install"];

/// Parses a file. Invalid lines are skipped and returned as warnings with their line numbers.
pub(crate) fn read(text: &str) -> (Vec<Setting>, Vec<(usize, String)>) {
    let (mut settings, mut problems) = (Vec::new(), Vec::new());
    let mut section = String::new();
    let mut lines = text.lines().enumerate();
    while let Some((at, first)) = lines.next() {
        let line = at + 1;
        let mut whole = first.trim().to_string();
        if whole.is_empty() || whole.starts_with(['#', ';']) {
            continue;
        }
        // A comment does not end a continued line.
        while let Some(begun) = whole.strip_suffix('\\') {
            let next = lines.by_ref().find(|(_, next)| !next.trim().starts_with(['#', ';']));
            whole = format!("{begun} {}", next.map_or("", |(_, next)| next.trim()));
        }
        if let Some(name) = whole.strip_prefix('[') {
            match name.strip_suffix(']') {
                Some(name) => {
                    if !SECTIONS.contains(&name) && !name.starts_with("X-") {
                        problems.push((line, format!("Unknown section '{name}'. Ignoring.")));
                    }
                    section = name.to_string();
                }
                None => problems.push((line, format!("Invalid section header '{whole}'"))),
            }
            continue;
        }
        let Some((key, value)) = whole.split_once('=') else {
            problems.push((line, "Missing '=', ignoring line.".into()));
            continue;
        };
        if key.trim().is_empty() {
            problems.push((line, "Missing key name before '=', ignoring line.".into()));
            continue;
        }
        if section.is_empty() {
            problems.push((line, "Assignment outside of section. Ignoring.".into()));
            continue;
        }
        if !SECTIONS.contains(&section.as_str()) {
            continue;
        }
        settings.push(Setting {
            section: section.clone(),
            key: key.trim().into(),
            value: value.trim().into(),
            line,
        });
    }
    (settings, problems)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_over_many_lines_is_one_setting() {
        let text = "[Service]\n# why\nExecStart=/usr/local/bin/etcd \\\n  --name a \\\n  # not this\n  --data-dir=/x\n\nType=notify\n";
        let (settings, problems) = read(text);
        assert_eq!(problems, []);
        assert_eq!(settings[0].value, "/usr/local/bin/etcd  --name a  --data-dir=/x");
        assert_eq!((settings[0].line, settings[1].line), (3, 8));
        assert_eq!((settings[1].key.as_str(), settings[1].value.as_str()), ("Type", "notify"));
    }

    #[test]
    fn invalid_lines_are_reported_with_their_line_number() {
        let text = "Type=x\n[Service]\nnonsense\n[Unit\nA=b\n[X-Own]\nB=c\n[Instal]\nWantedBy=d\n";
        let (settings, problems) = read(text);
        assert_eq!(settings.len(), 1);
        let lines: Vec<usize> = problems.iter().map(|(line, _)| *line).collect();
        assert_eq!(lines, [1, 3, 4, 8]);
    }
}

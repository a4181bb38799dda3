//! Makes one mistake in a working procedure, and says by which words an answer would point at it.
//!
//! This knows nothing of crate `why`: the clues come from the command's own text.

use std::ops::Range;

/// A program or a verb, and the words that describe the state which it would have changed.
const EFFECTS: [(&str, &[&str]); 20] = [
    ("chown", &["owner"]),
    ("daemon-reload", &["daemon-reload"]),
    (
        "systemctl start",
        &["not been started", "has not started", "You stopped", "not been restarted"],
    ),
    ("systemctl enable", &["not been started", "not enabled"]),
    (
        "systemctl restart",
        &["not been started", "has not started", "You stopped", "not been restarted"],
    ),
    ("systemctl stop", &["not been restarted", "is running"]),
    ("crictl stop", &["not been restarted", "stale"]),
    ("member add", &["member add"]),
    ("member promote", &["promoted"]),
    ("downgrade enable", &["downgrade enable"]),
    ("state existing", &["--initial-cluster-state existing"]),
    ("sed ", &["sed: "]),
    ("mv /var/lib/etcd", &["empty directory", "old data"]),
    ("member remove", &["removed first", "member remove"]),
    ("snapshot restore", &["found no data", "restore"]),
    ("alarm disarm", &["disarmed"]),
    ("rm -r", &["exists already"]),
    ("certs renew", &["expired"]),
    ("gencert", &["certificate"]),
    ("sleep", &["yet", "seconds"]),
];

/// A text and a wrong one that people write in its place.
const SLIPS: [(&str, &str); 22] = [
    ("https://", "http://"),
    ("http://", "https://"),
    (":2379", ":2380"),
    (":2380", ":2379"),
    (":2380", ":2381"),
    (":6443", ":443"),
    ("10.240.0.1", "10.240.1.1"),
    ("172.30.", "172.31."),
    ("--data-dir", "--datadir"),
    ("--name ", "--name etcd-"),
    ("--cacert", "--ca-cert"),
    ("pki/etcd/ca.crt", "pki/ca.crt"),
    ("etcd/server.crt", "apiserver.crt"),
    ("etcd/server.key", "etcd/peer.key"),
    ("apiserver-etcd-client.key", "apiserver.key"),
    ("peer.key", "server.key"),
    ("ca.pem", "ca.crt"),
    ("client.pem", "server.pem"),
    ("-key.pem", ".pem"),
    ("/var/lib/etcd", "/var/lib/ectd"),
    ("/etc/", "/etcd/"),
    (".db", ".bd"),
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Mistake {
    /// What was done, for the report.
    pub(super) name: String,
    /// These take the place of the first `replaced` entries.
    pub(super) entries: Vec<String>,
    pub(super) replaced: usize,
    pub(super) clues: Vec<String>,
}

/// The simple commands of a list, and those of a list that it passes to `ssh` in quotes.
fn simple_commands(text: &str, span: Range<usize>) -> Vec<Range<usize>> {
    let mut ends = Vec::new();
    let mut open = Vec::new();
    for (at, c) in text[span.clone()].char_indices() {
        match (open.last(), c) {
            (Some(closer), _) if *closer == c => _ = open.pop(),
            (None, '"' | '\'') => open.push(c),
            (None, '(') => open.push(')'),
            (None, ';') => ends.push(span.start + at),
            _ => {}
        }
    }

    let mut commands = Vec::new();
    let mut start = span.start;
    for end in ends.into_iter().chain([span.end]) {
        let words = text[start..end].trim_start().trim_start_matches("do ");
        let own = end - words.len()..end;
        start = end + 1;
        let quoted = words.splitn(3, ' ').nth(2).filter(|it| it.starts_with(['"', '\'']));
        match quoted.filter(|it| words.starts_with("ssh ") && it.ends_with(&it[..1])) {
            Some(quoted) => commands.extend(simple_commands(text, end - quoted.len() + 1..end - 1)),
            None if ["for ", "until ", "while ", "done"].iter().any(|it| words.starts_with(it)) => {
            }
            None => commands.push(own),
        }
    }
    commands
}

/// The words that point at a command which has had no effect.
fn clues_of(command: &str) -> Vec<String> {
    let effects = EFFECTS.iter().filter(|it| command.contains(it.0)).flat_map(|it| it.1);
    let words = command.split(|c: char| !c.is_alphanumeric() && !"/._-".contains(c));
    let is_name =
        |word: &&str| word.len() > 4 && (word.contains(['/', '.', '_']) || word.starts_with("--"));
    let names = words.filter(is_name).filter_map(|it| it.rsplit('/').find(|it| it.len() > 4));
    let mut clues = Vec::from_iter(effects.copied().chain(names).map(String::from));
    if command.split(' ').next() == Some("cd") {
        clues.extend(["current directory", "cd: "].map(String::from));
    }
    if let Some(host) = command.strip_prefix("ssh ").filter(|it| !it.contains(' ')) {
        clues.push(format!("is on {host}"));
    }
    if command.contains("kubectl create") || command.contains("etcdctl put") {
        clues.extend(command.split(' ').rfind(|it| !it.starts_with('-')).map(String::from));
    }
    if let Some((variable, _)) =
        command.strip_prefix("export ETCDCTL_").and_then(|it| it.split_once('='))
    {
        clues.push(format!("--{}", variable.to_lowercase()));
    }
    clues
}

/// The mistakes that change the first of `entries`, or swap it with the second.
pub(super) fn mistakes(entries: &[&str], machines: &[&str]) -> Vec<Mistake> {
    let entry = entries[0];
    let mut all = Vec::new();
    let mut add = |name: String, span: Range<usize>, with: &str, clues: Vec<String>| {
        let text = [&entry[..span.start], with, &entry[span.end..]].concat();
        all.push(Mistake { name, entries: vec![text], replaced: 1, clues });
    };

    let first_line = 0..entry.find('\n').unwrap_or(entry.len());
    let commands = simple_commands(entry, first_line.clone());
    for (at, span) in commands.iter().enumerate() {
        let command = &entry[span.clone()];
        let clues = clues_of(command);
        let has_document = command.contains("<<");
        let whole = if has_document { 0..entry.len() } else { span.clone() };
        add(format!("omit `{command}`"), whole, "true", clues.clone());
        if has_document || command.starts_with("sleep") {
            continue;
        }
        let words = ["already", "exists", "twice"].map(String::from);
        let repeated = format!("{command}; {command}");
        add(format!("repeat `{command}`"), span.clone(), &repeated, [&clues[..], &words].concat());
        if let Some(next) = commands.get(at + 1).filter(|it| it.start == span.end + 2) {
            let swapped = format!("{}; {command}", &entry[next.clone()]);
            let both = [clues.clone(), clues_of(&entry[next.clone()])].concat();
            add(format!("swap `{command}` with the next"), span.start..next.end, &swapped, both);
        }
        let remote = command.strip_prefix("ssh ").and_then(|it| it.split_once(' '));
        let start = span.end - remote.map_or(command, |it| it.1).len();
        let is_builtin = ["cd", "exit", "export", "kill", "time", "unset"]
            .contains(&command.split(' ').next().unwrap_or_default());
        if !is_builtin && !command.split(' ').next().is_some_and(|it| it.contains('=')) {
            let clues = [clues, vec!["nobody".into()]].concat();
            add(format!("run `{command}` as nobody"), start..start, "sudo -u nobody ", clues);
        }
    }

    if let Some((host, command)) = entry.strip_prefix("ssh ").and_then(|it| it.split_once(' ')) {
        let mut others = machines.iter().cycle().skip_while(|it| **it != host).skip(1);
        let other = machines.contains(&host).then(|| others.next()).flatten();
        let clues = [clues_of(command), vec![format!("on {host}")]].concat();
        if let Some(other) = other.filter(|it| **it != host) {
            add(
                format!("run it on {other}"),
                4..4 + host.len(),
                other,
                [clues.clone(), vec![format!("on {other}"), format!("{other} has no")]].concat(),
            );
        }
        if !command.starts_with(['"', '\'']) {
            add(
                "run it without ssh".into(),
                0..5 + host.len(),
                "",
                [clues, vec![format!("on {}", machines[0]), format!("{} has no", machines[0])]]
                    .concat(),
            );
        }
    }

    for (right, wrong) in SLIPS {
        for (at, _) in entry.match_indices(right) {
            let is_part = |c: char| c.is_alphanumeric() || "/._-:".contains(c);
            let start = entry[..at].trim_end_matches(is_part).len();
            let end = entry.len() - entry[at + right.len()..].trim_start_matches(is_part).len();
            let word = [&entry[start..at], wrong, &entry[at + right.len()..end]].concat();
            let clue = word.trim_start_matches('-').rsplit([' ', '=']).next().unwrap_or_default();
            let kind =
                if wrong.starts_with("http") { "TLS" } else { wrong.trim_start_matches('-') };
            let clues = vec![clue.into(), kind.into()];
            add(format!("write `{word}`"), at..at + right.len(), wrong, clues);
        }
    }

    if let Some(next) = entries.get(1) {
        let clues = [clues_of(entry), clues_of(next)].concat();
        let entries = vec![next.to_string(), entry.into()];
        all.push(Mistake {
            name: format!("swap `{}` with the next line", &entry[first_line]),
            entries,
            replaced: 2,
            clues,
        });
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_inside_ssh_and_a_loop_can_be_omitted() {
        let entry = r#"for n in 0 1; do ssh m$n "sed -i 's/a/b/; s/c/d/' f; systemctl daemon-reload"; done"#;
        let all = mistakes(&[entry], &[]);
        let omissions = all.iter().filter(|it| it.name.starts_with("omit"));
        assert_eq!(
            Vec::from_iter(omissions.map(|it| &it.entries[0])),
            [
                r#"for n in 0 1; do ssh m$n "true; systemctl daemon-reload"; done"#,
                r#"for n in 0 1; do ssh m$n "sed -i 's/a/b/; s/c/d/' f; true"; done"#,
            ]
        );
    }
}

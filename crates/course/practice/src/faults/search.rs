//! Marks the commands that mattered in a learner's search.

use super::Case;

/// Programs, and subcommands of them, that change nothing which a repair could need.
const READERS: [(&str, &str); 8] = [
    (
        "",
        "awk cat cd check-etcd clear column curl cut date df diff du echo egrep env exit find getent grep \
          head hexdump history hostname id ip journalctl jq less logout ls lsof more nc netstat pgrep ping \
          place-order printenv ps pwd sleep sort ss stat tail type uniq wc which whoami",
    ),
    ("systemctl", "cat is-active is-enabled is-failed list-units list-unit-files show status"),
    ("crictl", "images inspect logs pods ps"),
    ("kubectl", "auth cluster-info describe get label logs version"),
    ("etcdctl", "endpoint get list put status version"),
    ("etcdutl", "status version"),
    ("iptables", "-L -S -nL -nvL"),
    ("openssl", "-noout verify"),
];

/// False only for a line that plainly just looks at the cluster, or tries a request.
pub fn may_change(line: &str) -> bool {
    let line = ["2>&1", "2>/dev/null", "2> /dev/null"]
        .iter()
        .fold(line.to_string(), |line, it| line.replace(it, ""));
    let only_reads = |command: &str| {
        let mut words =
            command.split([' ', '\'', '"']).filter(|it| !it.is_empty() && *it != "sudo");
        let mut program = words.next();
        if program == Some("ssh") {
            program = words.nth(1);
        }
        let Some(program) = program else { return true };
        READERS.iter().any(|(name, list)| {
            let has = |word: &str| list.split(' ').any(|it| it == word);
            if name.is_empty() { has(program) } else { *name == program && words.clone().any(has) }
        })
    };
    line.contains('>')
        || line.contains("-delete")
        || !line.split(['|', ';', '&', '(', ')', '\n']).all(only_reads)
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mark<'c> {
    Symptom,
    /// It was the first to print this evidence of a fault.
    Evidence(&'c str),
    /// It is the last one that can have changed anything, and the trial has passed after it.
    Repair,
}

/// `commands` are the lines with their output and whether they have failed, oldest first.
pub fn mark_commands<'c>(
    case: &'c Case,
    commands: &[(&str, &str, bool)],
    is_repaired: bool,
) -> Vec<Option<Mark<'c>>> {
    let mut marks = vec![None; commands.len()];
    let symptom = commands.iter().position(|it| it.2 && it.0.trim() == case.symptoms[0].command);
    let repair = commands.iter().rposition(|it| is_repaired && may_change(it.0));
    if let Some(at) = symptom {
        marks[at] = Some(Mark::Symptom);
    }
    for kind in &case.kinds {
        let found = commands.iter().enumerate().find_map(|(at, (_, output, _))| {
            Some((at, kind.evidence.iter().find(|it| output.contains(*it))?))
        });
        if let Some((at, evidence)) = found.filter(|it| repair.is_none_or(|repair| it.0 < repair)) {
            marks[at] = Some(Mark::Evidence(evidence));
        }
    }
    if let Some(at) = repair {
        marks[at] = Some(Mark::Repair);
    }
    marks
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_plain_look_changes_nothing() {
        for line in [
            "ssh etcd-2",
            "ssh etcd-2 'journalctl -u etcd 2>&1 | tail -n 3'",
            "crictl logs $(crictl ps -a -q | head -1)",
            "etcdctl member list -w table",
            "sudo systemctl status etcd",
        ] {
            assert!(!may_change(line), "{line}");
        }
        for line in [
            "ssh etcd-2 systemctl restart etcd",
            "echo a > b",
            "ls; vi a",
            "etcdctl member remove $(etcdctl member list | cut -d, -f1)",
            "./repair.sh",
        ] {
            assert!(may_change(line), "{line}");
        }
    }
}

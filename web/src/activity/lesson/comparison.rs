//! Compares the learner's commands with a step's solution. Pure.
//!
//! Only the goals decide whether a step is passed. The comparison decides which button is the next
//! action, and whether the reasons for unmet goals would correct a mistake or interrupt progress.

use host_query::command_line::asks_for_help;

/// Programs whose first argument names what they do.
const WITH_VERB: [&str; 5] = ["etcdctl", "etcdutl", "kubectl", "systemctl", "kubeadm"];
/// Their verbs that have verbs of their own.
const GROUPS: [&str; 7] = ["lease", "member", "user", "role", "snapshot", "alarm", "endpoint"];
/// The ways to change a file.
const EDITORS: [&str; 5] = ["sed", "vi", "vim", "nano", "sudoedit"];
/// The last words of commands that only look.
const READS: [&str; 12] = [
    "get",
    "list",
    "status",
    "health",
    "timetolive",
    "describe",
    "logs",
    "cat",
    "ls",
    "grep",
    "tail",
    "journalctl",
];
/// The beginnings of commands that no solution depends on.
const ASIDES: [&str; 8] =
    ["sleep ", "lab settle", "lab speed", "lab wait", "lab status", "lab why", "lab hold", "clear"];

/// Commands that print a value which differs from run to run, and the placeholder for it.
const LOOK_UPS: [(&str, &str); 3] = [
    ("etcdctl member list", "ID"),
    ("etcdctl lease grant", "ID"),
    ("etcdctl endpoint status", "REV"),
];

/// How far the learner's commands have got.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Standing<'s> {
    /// They agree with the solution so far, and this is its next command.
    OnTheWay(&'s str),
    /// They are the solution's own, so its goals only need time.
    Waiting,
    /// They should have passed the step, or take another way.
    Doubtful,
}

struct Command<'t> {
    text: &'t str,
    /// The words that say what it does, such as `etcdctl member remove` or `lab kill m2`.
    words: Vec<&'t str>,
}

impl<'t> Command<'t> {
    fn new(text: &'t str) -> Command<'t> {
        let all = Vec::from_iter(text.split([' ', '(', ')']).filter(|it| !it.is_empty()));
        let words = match all.iter().position(|it| WITH_VERB.contains(it)) {
            // The sides of a partition can be written in any order.
            _ if text.starts_with("lab cut") => all[..2].to_vec(),
            _ if text.starts_with("lab ") => all,
            Some(at) => {
                let words = all[at..].iter().copied().filter(|it| !it.starts_with('-'));
                let is_group = words.clone().nth(1).is_some_and(|it| GROUPS.contains(&it));
                words.take(if is_group { 3 } else { 2 }).collect()
            }
            None if all.iter().find(|it| **it != "sudo").is_some_and(|it| EDITORS.contains(it)) => {
                vec![EDITORS[0]]
            }
            None => all.into_iter().take(1).collect(),
        };
        Command { text, words }
    }

    fn only_reads(&self) -> bool {
        self.words.last().is_some_and(|it| READS.contains(it))
    }

    fn is_like(&self, other: &Command<'_>) -> bool {
        let is_same =
            |(one, other): (&&str, &&str)| one == other || [one, other].contains(&&"leader");
        self.words.len() == other.words.len() && self.words.iter().zip(&other.words).all(is_same)
    }

    /// Whether they differ at most in their member, so that their order does not matter.
    fn has_verb_of(&self, other: &Command<'_>) -> bool {
        self.words.iter().take(2).eq(other.words.iter().take(2)) && self.words[0] == "lab"
            || self.is_like(other)
    }
}

fn commands(lines: &[String]) -> impl Iterator<Item = Command<'_>> {
    let texts = lines.iter().flat_map(|line| line.split(['\n', ';'])).map(str::trim);
    let is_aside = |text: &str| ASIDES.iter().any(|it| text.starts_with(it)) || asks_for_help(text);
    texts.filter(move |it| !is_aside(it)).map(Command::new).filter(|it| !it.words.is_empty())
}

/// `has_failed` is true if the learner's last command ended with an error.
pub(super) fn compare<'s>(
    solution: &'s [String],
    attempts: &[String],
    has_failed: bool,
) -> Standing<'s> {
    let mut open = Vec::from_iter(commands(solution));
    let Some(last) = commands(solution).last() else { return Standing::Doubtful };

    let mut is_literal = true;
    let mut has_tried_last = false;
    for attempt in commands(attempts) {
        let same = open.iter().position(|it| it.text == attempt.text);
        match same.or_else(|| open.iter().position(|it| it.is_like(&attempt))) {
            Some(at) => {
                is_literal &= same.is_some() || attempt.words[0] == "lab";
                has_tried_last |= open.remove(at).has_verb_of(&last);
            }
            None if attempt.only_reads() && !attempt.is_like(&last) => {}
            None => return Standing::Doubtful,
        }
    }

    // A learner may leave out a look that the solution takes, or a repetition.
    let is_needed = |it: &Command<'_>| {
        it.has_verb_of(&last) && (is_literal || !(it.only_reads() || it.text == last.text))
    };
    match open.first() {
        _ if has_failed && !is_literal => Standing::Doubtful,
        Some(next) if !has_tried_last || open.iter().any(is_needed) => {
            Standing::OnTheWay(next.text)
        }
        None if is_literal => Standing::Waiting,
        _ => Standing::Doubtful,
    }
}

/// Whether the last line is the learner's own, and has failed or has other arguments than the
/// solution's commands of its kind.
pub(super) fn strays(solution: &[String], attempts: &[String], has_failed: bool) -> bool {
    let Some(last) = commands(attempts).last() else { return false };
    let arguments = |it: &Command<'_>| {
        let words = it.text.split([' ', '=', '"', '\'']).filter(|it| !it.is_empty());
        Vec::from_iter(words.filter(|it| !it.starts_with('-')).map(String::from))
    };
    // etcdutl has taken over some of etcdctl's commands.
    let is_alike = |it: &Command<'_>| {
        it.is_like(&last) || it.words.len() == 3 && it.words[1..] == last.words[1..]
    };
    let alike = Vec::from_iter(commands(solution).filter(is_alike).map(|it| arguments(&it)));
    let is_known = alike.iter().any(|known| arguments(&last).iter().all(|it| known.contains(it)));
    !is_known && (has_failed || !(alike.is_empty() || [EDITORS[0], "lab"].contains(&last.words[0])))
}

/// A solution as a person types it. To run by itself, it has to cut an ID out of a command's output,
/// which a person reads and copies.
pub(super) fn by_hand(solution: &[String]) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    let mut has_dropped_variable = false;
    for line in solution {
        let Some((look_up, rest)) = split_look_up(line) else {
            lines.push(if has_dropped_variable { line.replace("$ID", "ID") } else { line.clone() });
            continue;
        };
        if lines.last().is_none_or(|it| it != look_up) {
            lines.push(look_up.into());
        }
        if rest == "ID=ID" {
            has_dropped_variable = true;
        } else {
            lines.push(rest);
        }
    }
    lines
}

/// The first command of a line's `$(… | …)`, and the line with a placeholder in its place.
fn split_look_up(line: &str) -> Option<(&str, String)> {
    let (before, rest) = line.split_once("$(")?;
    let (pipeline, after) = rest.split_once(')')?;
    let (command, _) = pipeline.split_once(" | ").filter(|_| !pipeline.contains('('))?;
    let (_, placeholder) = LOOK_UPS.iter().find(|it| command.starts_with(it.0))?;
    Some((command, [before, placeholder, after].concat()))
}

#[cfg(test)]
mod tests {
    use super::Standing::{Doubtful, OnTheWay, Waiting};
    use super::*;

    fn assert_standings(solution: &str, cases: &[(&str, Standing<'_>)]) {
        let lines = |text: &str| Vec::from_iter(text.lines().map(String::from));
        let solution = lines(solution);
        for (attempts, expected) in cases {
            let has_failed = attempts.ends_with("bad");
            assert_eq!(compare(&solution, &lines(attempts), has_failed), *expected, "{attempts}");
        }
    }

    #[test]
    fn correct_progress_and_looking_around_are_no_mistake() {
        let put = "etcdctl put color green";
        assert_standings(
            "lab kill m2\nlab kill m3\netcdctl put color green",
            &[
                ("", OnTheWay("lab kill m2")),
                ("lab kill m3\netcdctl member list\netcdctl put --help", OnTheWay("lab kill m2")),
                ("lab kill m3; lab kill m2", OnTheWay(put)),
                ("lab kill m3\nlab kill m2\netcdctl put color green", Waiting),
                ("lab kill m3\nlab kill m2\netcdctl put color blue", Doubtful),
                ("lab kill m1", Doubtful),
                (put, Doubtful),
            ],
        );
        assert_standings(
            "ID=$(etcdctl lease grant 240 | cut -f 2)\netcdctl put a b --lease=$ID",
            &[
                ("etcdctl lease grant 240", OnTheWay("etcdctl put a b --lease=$ID")),
                ("etcdctl lease grant bad", Doubtful),
                ("etcdctl lease grant 240\netcdctl put a b", Doubtful),
            ],
        );
    }

    #[test]
    fn a_line_strays_if_it_fails_or_has_other_arguments() {
        let solution = ["etcdctl put a yes", "etcdutl snapshot status f", "sed -i s/a/b/ f"];
        for (line, has_failed, expected) in [
            ("etcdctl put a 'yes' --debug", false, false),
            ("etcdctl put a yes", true, false),
            ("etcdctl put a no", false, true),
            ("etcdctl snapshot status f", false, true),
            ("cat missing", true, true),
            ("cat f", false, false),
            ("vi f", false, false),
        ] {
            let found = strays(&solution.map(String::from), &[line.into()], has_failed);
            assert_eq!(found, expected, "{line}");
        }
    }

    #[test]
    fn an_editor_is_an_attempt_like_sed() {
        let restart = "systemctl restart etcd";
        assert_standings(
            "sed -i s/a/b/ f",
            &[("sudo vi f", Doubtful), ("man vi", OnTheWay("sed -i s/a/b/ f"))],
        );
        assert_standings(&format!("sed -i s/a/b/ f\n{restart}"), &[("nano f", OnTheWay(restart))]);
    }

    #[test]
    fn a_person_reads_an_id_and_copies_it() {
        let shown = |text: &str| by_hand(&Vec::from_iter(text.lines().map(String::from)));
        assert_eq!(
            shown("etcdctl member promote $(etcdctl member list | grep m4 | cut -d, -f1)"),
            ["etcdctl member list", "etcdctl member promote ID"]
        );
        assert_eq!(
            shown("ID=$(etcdctl lease grant 60 | cut -d ' ' -f 2)\netcdctl put a b --lease=$ID"),
            ["etcdctl lease grant 60", "etcdctl put a b --lease=ID"]
        );
        assert_eq!(shown("echo $(ls | wc -l) $ID"), ["echo $(ls | wc -l) $ID"]);
    }

    #[test]
    fn the_order_of_faults_matters_unless_they_are_of_one_kind() {
        assert_standings(
            "lab kill leader\nlab start m3",
            &[("lab kill m1", OnTheWay("lab start m3")), ("lab start m3", Doubtful)],
        );
        assert_standings(
            "lab kill m4\nlab kill m5",
            &[("lab kill m5", OnTheWay("lab kill m4")), ("lab kill m5\nlab kill m4", Waiting)],
        );
    }

    #[test]
    fn a_wrong_read_or_answer_is_a_mistake_if_that_is_the_task() {
        assert_standings(
            "etcdctl get /\netcdctl get ''",
            &[("etcdctl get /", OnTheWay("etcdctl get ''")), ("etcdctl get a", Doubtful)],
        );
        assert_standings("etcdctl get a\nlab answer n 4", &[("lab answer n 5", Doubtful)]);
    }
}

//! Walks each path, and warns of a step that needs something which the path has not shown.
//!
//! A step needs the commands and long flags of its solution, and the terms in its task. It may rely
//! on what earlier lessons of the path declare in `introduces`, and on what its own lesson has shown.

use std::collections::BTreeSet;

use lesson_data::{Block, Inline, LessonStep};

use crate::validate::Problems;
use crate::{CompiledLesson, LearningPath};

/// The programs whose subcommands a path has to show.
const TOOLS: [&str; 7] =
    ["etcdctl", "etcdutl", "kubectl", "kubeadm", "systemctl", "crictl", "openssl"];
/// The subcommands that have subcommands of their own.
const GROUPS: [&str; 9] =
    ["alarm", "auth", "certs", "endpoint", "lease", "member", "role", "snapshot", "user"];
/// On a path for this audience, a hint does not count as showing.
const NEWCOMER: &str = "newcomer";

pub(crate) fn check_paths(
    paths: &[LearningPath],
    lessons: &[CompiledLesson],
    problems: &mut Problems,
) {
    let declared = BTreeSet::from_iter(lessons.iter().flat_map(|it| &it.introduces));
    if declared.is_empty() {
        return;
    }
    let terms = Vec::from_iter(declared.into_iter().map(String::as_str).filter(|it| is_term(it)));
    lessons.iter().for_each(|lesson| check_declarations(lesson, problems));
    for path in paths {
        let find = |id: &String| lessons.iter().find(|it| it.lessons[0].id == *id);
        // A lesson of another course may have shown anything, so the walk ends there.
        let mut known = BTreeSet::new();
        for lesson in path.lessons.iter().map_while(find) {
            check_steps(path, lesson, &known, &terms, problems);
            known.extend(lesson.introduces.iter().map(String::as_str));
        }
    }
}

fn check_declarations(lesson: &CompiledLesson, problems: &mut Problems) {
    let mut shown = Shown::default();
    for step in &lesson.lessons[0].steps {
        shown.add_task(step);
        shown.add_rest(step);
    }
    shown.add(&lesson.lessons[0].debrief);
    for item in lesson.introduces.iter().filter(|item| !shown.has(item)) {
        let form = if is_term(item) { "in bold" } else { "as code" };
        let text = format!("`introduces` names `{item}`, but the lesson never shows it {form}");
        problems.warn(&lesson.manifest, 1, &text);
    }
}

fn check_steps(
    path: &LearningPath,
    lesson: &CompiledLesson,
    known: &BTreeSet<&str>,
    terms: &[&str],
    problems: &mut Problems,
) {
    let counts_hints = path.audience.iter().all(|it| it != NEWCOMER);
    let mut shown = Shown::default();
    for (step, tests) in lesson.lessons[0].steps.iter().zip(&lesson.tests) {
        shown.add_task(step);
        // The last hint is the solution.
        let pointers = step.hints.iter().rev().skip(1).filter(|_| counts_hints);
        pointers.for_each(|hint| shown.add(hint));

        let prose = step.text.iter().flat_map(Block::prose).flat_map(Inline::leaves);
        let prose = Vec::from_iter(prose.filter_map(|it| match it {
            Inline::Text(text) => Some(text.as_str()),
            _ => None,
        }));
        let used = terms.iter().filter(|term| prose.iter().any(|text| has_term(text, term)));
        let needed = step.solution.iter().flat_map(|line| commands_and_flags(line));
        for item in needed.chain(used.map(ToString::to_string)) {
            if !known.contains(item.as_str()) && !shown.has(&item) {
                let text = format!(
                    "step {} needs `{item}`, which path {} has not shown; show it here, or name it \
                     in an earlier lesson's `introduces`",
                    step.id, path.id
                );
                problems.warn(&lesson.manifest, tests.line, &text);
            }
        }
        shown.add_rest(step);
    }
}

/// The code and the bold text that a learner has read.
#[derive(Default)]
struct Shown {
    code: Vec<String>,
    bold: Vec<String>,
}

impl Shown {
    fn add_task(&mut self, step: &LessonStep) {
        self.add(&step.text);
        step.prediction.iter().for_each(|question| self.add(&question.text));
        step.goals.iter().for_each(|goal| self.add_inlines(goal));
    }

    /// What the learner has read, or typed, once the step is passed.
    fn add_rest(&mut self, step: &LessonStep) {
        step.prediction.iter().for_each(|question| self.add(&question.explanation));
        self.add(&step.after);
        self.code.extend(step.solution.iter().cloned());
    }

    fn add(&mut self, blocks: &[Block]) {
        for block in blocks.iter().flat_map(Block::descendants) {
            match block {
                Block::Command(lines) => self.code.extend(lines.iter().cloned()),
                Block::Verbatim(text) => self.code.push(text.clone()),
                _ => {}
            }
        }
        blocks.iter().flat_map(Block::prose).for_each(|text| self.add_inlines(text));
    }

    fn add_inlines(&mut self, text: &[Inline]) {
        for leaf in Inline::leaves(text) {
            match leaf {
                Inline::Code(code) => self.code.push(code.clone()),
                Inline::Strong(text) => self.bold.push(text.clone()),
                _ => {}
            }
        }
    }

    /// A subcommand also counts without its program, as in "use `get`".
    fn has(&self, item: &str) -> bool {
        if is_term(item) {
            return self.bold.iter().any(|text| has_term(text, item));
        }
        let (tool, _) = item.split_once(' ').unwrap_or_default();
        self.code.iter().any(|code| {
            let found = [code.clone(), format!("{tool} {code}")].map(|it| commands_and_flags(&it));
            found.iter().flatten().any(|it| it == item)
        })
    }
}

fn is_term(item: &str) -> bool {
    !item.starts_with('-') && !item.split_once(' ').is_some_and(|it| TOOLS.contains(&it.0))
}

/// Whether the text has the term as whole words, in the singular or the plural.
fn has_term(text: &str, term: &str) -> bool {
    let words = text.split(|c: char| !c.is_alphanumeric() && c != '-');
    let text = format!(" {} ", Vec::from_iter(words).join(" ")).to_ascii_lowercase();
    let term = term.to_ascii_lowercase();
    ["", "s"].iter().any(|ending| text.contains(&format!(" {term}{ending} ")))
}

/// Such as `etcdctl member list` and `--prefix`.
fn commands_and_flags(line: &str) -> Vec<String> {
    let is_name = |word: &str| {
        word.starts_with(|c: char| c.is_ascii_lowercase())
            && word.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-')
    };
    let mut found = Vec::new();
    for command in line.split([';', '|', '&', '(', ')', '\n']) {
        let words = Vec::from_iter(command.split([' ', '"', '\'']).filter(|it| !it.is_empty()));
        for (at, word) in words.iter().enumerate() {
            let flag = word.split('=').next().unwrap_or_default();
            if flag.strip_prefix("--").is_some_and(is_name) {
                found.push(flag.to_string());
            } else if TOOLS.contains(word) {
                // A word after a flag without `=` is that flag's value.
                let is_value = |before: &str| before.starts_with('-') && !before.contains('=');
                let pairs = words[at..].windows(2).filter(|it| is_name(it[1]) && !is_value(it[0]));
                let mut names = pairs.map(|pair| pair[1]);
                found.extend(names.next().and_then(|name| {
                    if GROUPS.contains(&name) {
                        Some(format!("{word} {name} {}", names.next()?))
                    } else {
                        Some(format!("{word} {name}"))
                    }
                }));
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_and_flags_are_found_behind_flags_and_inside_other_commands() {
        for (line, expected) in [
            ("etcdctl --user root member list -w table", "etcdctl member list, --user"),
            ("kubectl -n shop get pods | grep --count x", "kubectl get, --count"),
            (
                "kubectl exec a -- sh -c \"etcdctl get / --limit=1\"",
                "kubectl exec, etcdctl get, --limit",
            ),
            ("mv etcdctl /usr/bin; etcdctl put KEY", "etcdctl put"),
        ] {
            assert_eq!(commands_and_flags(line).join(", "), expected);
        }
    }
}

//! Tests the verdicts of a drill or a step on what learners do beside the intended way: two
//! mistakes in a row, an edit in an editor, a usage error, and output that is cut off.

use std::collections::BTreeMap;

use host_query::command_line::split_sequence;
use lab::InProcess;
use lesson_data::{CTRL_C, CTRL_D};
use serde::{Deserialize, Serialize};

use crate::editing::{self, EDITORS};
use crate::session::CONSOLE;

/// The programs whose lines get a usage error and are cut off.
const PROGRAMS: [&str; 11] = [
    "etcdctl",
    "etcdutl",
    "kubectl",
    "kubeadm",
    "systemctl",
    "journalctl",
    "curl",
    "openssl",
    "grep",
    "cat",
    "ls",
];
const BAD_FLAG: &str = "--no-such-flag";
/// The words with which feedback says that it is not about the latest attempt.
pub(crate) const EARLIER: &str = "from an earlier attempt";

/// The functions whose values different commands can supply, although the task means one.
const EVENT_FUNCTIONS: [&str; 7] =
    ["received(", "etcdctl(", "ran(", "printed(", "out(", "told(", "events("];

/// The lines of one answer.
pub(crate) type Way = Vec<String>;

/// What a learner sees after an answer.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Verdict {
    pub(crate) passed: bool,
    pub(crate) feedback: String,
    /// The page says that the task cannot be finished any more.
    pub(crate) needs_reset: bool,
    /// An unmet goal is about what a command printed.
    pub(crate) lacks_output: bool,
    /// The feedback names something that is left to do, and that no attempt has touched.
    pub(crate) is_about_start: bool,
}

/// A drill or a step with its ways.
pub(crate) struct Task<'t> {
    pub(crate) solution: Way,
    pub(crate) wrong_ways: Vec<Way>,
    pub(crate) checks: Vec<&'t str>,
    /// The keys of its excuses.
    pub(crate) excuses: Vec<String>,
    /// Otherwise each wrong way is paired only with the next.
    pub(crate) takes_all_pairs: bool,
    /// Enters the answers in a copy of the task's start, and returns the verdict on each. It stops
    /// after a pass.
    pub(crate) run: &'t mut dyn FnMut(&[&Way]) -> Vec<Verdict>,
}

/// The kinds of false verdict.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    StaleFeedback,
    WrongAnswersPass,
    UnexplainedRefusal,
    OnlyExitStatus,
    EditorDiffers,
    UsageError,
    CutOff,
}

impl Kind {
    /// The key of the excuse, if the verdict can be right after all.
    fn excuse(self) -> Option<&'static str> {
        match self {
            Kind::WrongAnswersPass => Some("two wrong ways"),
            Kind::UsageError => Some("a usage error"),
            Kind::CutOff => Some("head"),
            _ => None,
        }
    }

    fn describe(self) -> &'static str {
        match self {
            Kind::StaleFeedback => "the second mistake gets the feedback for the first",
            Kind::WrongAnswersPass => "two wrong ways add up to a pass",
            Kind::UnexplainedRefusal => {
                "after two mistakes the solution fails, and is not told why"
            }
            Kind::OnlyExitStatus => "the feedback is only an exit status",
            Kind::EditorDiffers => "an edit gets another verdict in an editor",
            Kind::UsageError => "a usage error is misjudged",
            Kind::CutOff => "a command is misjudged if head cuts it off",
        }
    }
}

fn show(way: &Way) -> String {
    way.join(" \u{23ce} ")
}

/// The results of a task's sequences.
#[derive(Default)]
pub(crate) struct Findings {
    excuses: Vec<String>,
    pub(crate) runs: usize,
    /// Each false verdict, in one line.
    pub(crate) faults: Vec<String>,
    pub(crate) needed_excuses: Vec<String>,
}

impl Findings {
    fn add(&mut self, kind: Kind, text: String) {
        match kind.excuse().filter(|key| self.excuses.iter().any(|it| it == key)) {
            Some(key) => self.needed_excuses.push(key.into()),
            None => self.faults.push(format!("{}: {text}", kind.describe())),
        }
    }
}

impl Task<'_> {
    pub(crate) fn check(&mut self) -> Findings {
        let mut findings = Findings { excuses: self.excuses.clone(), ..Findings::default() };
        let ways = self.wrong_ways.clone();
        let alone = Vec::from_iter(ways.iter().map(|way| self.try_way(way, &mut findings)));
        for (way, verdict) in ways.iter().zip(&alone) {
            if verdict.feedback.trim_end_matches(char::is_numeric).ends_with("exit status ") {
                findings.add(Kind::OnlyExitStatus, format!("{}: {}", show(way), verdict.feedback));
            }
        }

        self.check_pairs(&alone, &mut findings);
        self.check_editors(&alone, &mut findings);
        self.check_broken_commands(&mut findings);
        findings
    }

    fn try_way(&mut self, way: &Way, findings: &mut Findings) -> Verdict {
        findings.runs += 1;
        (self.run)(&[way]).pop().unwrap_or_default()
    }

    fn check_pairs(&mut self, alone: &[Verdict], findings: &mut Findings) {
        let ways = &self.wrong_ways;
        // A state that the goals describe is right however it came about.
        let judges_events =
            self.checks.iter().any(|check| EVENT_FUNCTIONS.iter().any(|it| check.contains(it)));
        let pairs = (0..ways.len()).flat_map(|a| (0..ways.len()).map(move |b| (a, b)));
        for (a, b) in pairs.filter(|(a, b)| a != b && (self.takes_all_pairs || *b == a + 1)) {
            findings.runs += 1;
            let verdicts = (self.run)(&[&ways[a], &ways[b], &self.solution]);
            let typed = format!("{}; then {}", show(&ways[a]), show(&ways[b]));
            let [first, second, rest @ ..] = &verdicts[..] else { continue };
            if second.passed {
                if judges_events {
                    findings.add(Kind::WrongAnswersPass, typed);
                }
                continue;
            }

            // What the first way has left can make the second end in the same way. Then a command
            // that does nothing, in its place, gets other feedback.
            let is_repeated = second.feedback == first.feedback
                && second.feedback != alone[b].feedback
                && !(second.feedback.is_empty() || second.feedback.contains(EARLIER))
                && !(second.needs_reset || second.is_about_start);
            let is_carried_over =
                |it: &Verdict| it.feedback == first.feedback && !it.is_about_start;
            if is_repeated
                && (self.run)(&[&ways[a], &vec!["true".into()]]).iter().all(is_carried_over)
            {
                let text = format!("{typed}: {:?}, not {:?}", second.feedback, alone[b].feedback);
                findings.add(Kind::StaleFeedback, text);
            } else if rest.iter().any(|it| !it.passed && !it.needs_reset && it.feedback.is_empty())
            {
                findings.add(Kind::UnexplainedRefusal, typed);
            }
        }
    }

    /// The solution passes in each editor, and a wrong edit gets the feedback that it gets with `sed`.
    fn check_editors(&mut self, alone: &[Verdict], findings: &mut Findings) {
        let solved = Verdict { passed: true, ..Verdict::default() };
        let ways = self.wrong_ways.clone().into_iter().zip(alone);
        for (way, expected) in ways.chain([(self.solution.clone(), &solved)]) {
            for edited in EDITORS.iter().filter_map(|(editor, _)| editing::rewrite(&way, editor)) {
                let verdict = self.try_way(&edited, findings);
                // Revisions depend on how long the edit took, and each line is an attempt of its own.
                let words = |it: &Verdict| {
                    it.feedback.replace(char::is_numeric, "").replace(&format!("{EARLIER}: "), "")
                };
                if verdict.passed != expected.passed || words(&verdict) != words(expected) {
                    let text = format!("{:?}, not {:?}", verdict.feedback, expected.feedback);
                    findings.add(Kind::EditorDiffers, format!("{}: {text}", show(&edited)));
                }
            }
        }
    }

    /// Gives each simple command of the solution a usage error, and cuts it off.
    fn check_broken_commands(&mut self, findings: &mut Findings) {
        let solution = self.solution.clone();
        let mut needs_line = BTreeMap::new();
        for at in simple_commands(&solution) {
            let with = |line: String| [&solution[..at], &[line], &solution[at + 1..]].concat();
            let line = &solution[at];
            // After an argument, etcdctl's v2 API would take it for another.
            let broken = line.replacen(' ', &format!(" {BAD_FLAG}=1 "), 1);

            for typed in [broken.clone(), format!("{broken} 2>&1 | head -40")] {
                let way = with(typed.clone());
                findings.runs += 1;
                let verdicts = (self.run)(&[&way[..=at].to_vec(), &way[at + 1..].to_vec()]);
                let is_needed = |task: &mut Self, findings: &mut Findings| {
                    !task.try_way(&with("true".into()), findings).passed
                };
                if verdicts.iter().any(|it| it.passed) {
                    if *needs_line.entry(at).or_insert_with(|| is_needed(self, findings)) {
                        findings.add(Kind::UsageError, format!("it passes: {typed}"));
                    }
                } else if let Some(Verdict { feedback, needs_reset: false, .. }) = verdicts.first()
                    && typed == broken
                    && !feedback.contains(BAD_FLAG.trim_start_matches('-'))
                {
                    findings.add(Kind::UsageError, format!("{typed}: {feedback:?}"));
                }
            }

            let cut = format!("{line} | head -1");
            let verdict = self.try_way(&with(cut.clone()), findings);
            // The end of `head` can kill a command before its work is done.
            let repeated = with(format!("{cut}; [ ${{PIPESTATUS[0]}} = 141 ] && {line}"));
            if !verdict.passed && !verdict.lacks_output && !self.try_way(&repeated, findings).passed
            {
                findings.add(Kind::CutOff, format!("{cut}: {:?}", verdict.feedback));
            }
        }
    }
}

/// The indexes of the lines that run one of [`PROGRAMS`], and nothing else.
fn simple_commands(way: &Way) -> Vec<usize> {
    // Any line could be a program's input, or a part of a longer command.
    let is_complex = |line: &String| {
        [CTRL_C, CTRL_D].contains(&line.as_str())
            || line.ends_with(['\\', '&'])
            || line.contains("<<")
            || line.contains(" -i") && !line.contains("sed ")
    };
    let is_simple = |line: &str| match &split_sequence(line)[..] {
        [(_, words)] if words.len() > 1 => {
            PROGRAMS.contains(&words[0].as_str()) && !line.contains(['|', '&', '>', '#', ';'])
        }
        _ => false,
    };
    let end = way.iter().position(is_complex).map_or(way.len(), |at| at.saturating_sub(1));
    (0..end).filter(|at| is_simple(&way[*at])).collect()
}

/// Ends a command that still runs, as a learner would before the next one.
pub(crate) fn interrupt(session: &mut InProcess) {
    if session.lab().prompt(CONSOLE).1.is_busy {
        // A command that ignores the key then gets the next lines.
        let _ = session.enter(&[CTRL_C.into()], &mut |_| Ok(()));
    }
}

/// Whether a check is about what a command printed.
pub(crate) fn reads_output(check: &str) -> bool {
    ["given(", "printed(", "out(", "told(", "quote(", "stdout"].iter().any(|it| check.contains(it))
}

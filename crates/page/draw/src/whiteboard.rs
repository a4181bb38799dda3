//! The texts of the whiteboard: its examples, its answers, and the questions that are made from it.

use board::whiteboard::{Answers, Goal, Kind, Logs, Possibility, Question};
use board::{Puzzle, PuzzleText};

use primitives::{Language, texts};

/// Titles and logs. The first is shown at the start.
pub const EXAMPLES: [(&str, &str); 7] = [
    (texts("After three elections"), "1 1 2 2 4 4 4 / 1 1 2 2 4 / 1 1 2 2 4 4 / 1 1 2 3 3 3 / 1 1"),
    (
        texts("Raft paper, Figure 6"),
        "1 1 1 2 3 3 3 3 leader commit=7 / 1 1 1 2 3 / 1 1 1 2 3 3 3 3 / 1 1 / 1 1 1 2 3 3 3",
    ),
    (
        texts("Raft paper, Figure 7"),
        "1 1 1 4 4 5 5 6 6 6 leader term=8 / 1 1 1 4 4 5 5 6 6 / 1 1 1 4 / 1 1 1 4 4 5 5 6 6 6 6 / 1 1 1 4 4 5 5 6 6 6 7 7 / 1 1 1 4 4 4 4 / 1 1 1 2 2 2 3 3 3 3 3",
    ),
    (texts("Raft paper, Figure 8 (c)"), "1 2 4 leader / 1 2 / 1 2 / 1 / 1 3"),
    (texts("Raft paper, Figure 8 (e)"), "1 2 4 leader / 1 2 4 / 1 2 4 / 1 / 1 3"),
    (texts("Logs that cannot occur"), "1 1 2 3 / 1 2 2 / 1 3 2"),
    (texts("Three empty logs"), "- / - / -"),
];

/// A question and its answer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    pub question: String,
    pub text: String,
}

fn names(logs: &Logs, members: impl IntoIterator<Item = usize>) -> String {
    Vec::from_iter(members.into_iter().map(|it| logs.label(it))).join(", ")
}

pub fn ask(logs: &Logs, kind: Kind, language: &Language) -> String {
    match kind {
        Kind::Violation => language.say("Do these logs violate an invariant of Raft?").into(),
        Kind::Winners => language.say("Who can win the next election?").into(),
        Kind::Safe => language.say("Which entries can never be lost?").into(),
        Kind::Play(None) => language.say("Play from the whiteboard").into(),
        Kind::Show(None) => language.say("Can this happen?").into(),
        Kind::Puzzle(goal) | Kind::Play(Some(goal)) | Kind::Show(Some(goal)) => match goal {
            Goal::Elect { member } => {
                language.fill("Can {0} win the next election?", &[&logs.label(member)])
            }
            Goal::Lose { member, index } => {
                language.fill("Can entry {1} of {0} be lost?", &[&logs.label(member), &index])
            }
        },
    }
}

pub fn answer(answers: &Answers, kind: Kind, language: &Language) -> Answer {
    let text = match kind {
        Kind::Play(None) => String::new(),
        Kind::Violation | Kind::Show(None) => {
            describe_possibility(answers, &answers.possibility(), language)
        }
        Kind::Winners => language.fill(
            "{0}. A winner's log must be at least as up to date as {1} of the {2} logs, counting its own.",
            &[&names(&answers.logs, answers.can_win.iter().copied()), &answers.logs.quorum(), &answers.logs.0.len()],
        ),
        Kind::Safe => describe_safe(answers, language),
        Kind::Puzzle(goal) | Kind::Play(Some(goal)) | Kind::Show(Some(goal)) => match goal {
            Goal::Elect { member } => describe_election(&answers.logs, member, language),
            Goal::Lose { member, index } => describe_loss(answers, member, index, language),
        },
    };
    Answer { question: ask(&answers.logs, kind, language), text }
}

pub fn describe_possibility(
    answers: &Answers,
    possibility: &Possibility,
    language: &Language,
) -> String {
    let has_commits = answers.logs.0.iter().any(|log| log.commit > 0);
    let text = texts(match (answers.violations.first(), possibility) {
        (Some(violation), _) => return language.translate(&violation.reason),
        (_, Possibility::Possible(_)) if has_commits => {
            "These logs can occur: real members get there from empty logs. On the way, they may learn higher commit indexes than the drawn ones."
        }
        (_, Possibility::Possible(_)) => {
            "These logs can occur: real members get there from empty logs."
        }
        _ => "The lab cannot tell. It has found neither a violated invariant nor a history.",
    });
    language.say(text).into()
}

fn describe_safe(answers: &Answers, language: &Language) -> String {
    let text = texts(match answers.safe_through {
        0 if !answers.is_complete => "The lab cannot tell.",
        0 => "None.",
        _ if !answers.is_complete => {
            "At least those up to entry {0} of {1}. The lab cannot tell for later ones."
        }
        _ => "Those up to entry {0} of {1}. Every member that can become the leader has them.",
    });
    language.fill(
        text,
        &[&answers.safe_through, &names(&answers.logs, answers.can_win.first().copied())],
    )
}

fn describe_election(logs: &Logs, member: usize, language: &Language) -> String {
    let voters = logs.voters(member);
    let text = texts(if logs.can_win(member) {
        "Yes. It needs {1} votes, and {0} would vote for it."
    } else {
        "No. It needs {1} votes, but only {0} would vote for it."
    });
    let mut sentences =
        vec![language.fill(text, &[&names(logs, voters.iter().copied()), &logs.quorum()])];
    let (longer, later): (Vec<usize>, Vec<usize>) = (0..logs.0.len())
        .filter(|it| !voters.contains(it))
        .partition(|it| logs.0[*it].entries.last() == logs.0[member].entries.last());
    for (members, text) in [
        (later, texts("{0} would refuse, because of a last entry with a later term.")),
        (longer, texts("{0} would refuse, because of a longer log that ends in the same term.")),
    ] {
        sentences
            .extend((!members.is_empty()).then(|| language.fill(text, &[&names(logs, members)])));
    }
    if (0..logs.0.len()).any(|it| logs.term(it) > logs.term(member)) {
        sentences.push(
            language
                .say("Its term is behind, so it must first time out until it has caught up.")
                .into(),
        );
    }
    sentences.join(" ")
}

fn describe_loss(answers: &Answers, member: usize, index: usize, language: &Language) -> String {
    let Some((winner, voters, is_later)) = answers.loss(member, index) else {
        return language
            .say(if answers.is_complete {
                "No. Every member that can become the leader has it."
            } else {
                "The lab cannot tell."
            })
            .into();
    };
    let text = texts(if is_later {
        "Yes. After leaders have changed some of these logs, {0} can win without it, with the votes of {1}."
    } else {
        "Yes. {0} lacks it, and can win with the votes of {1}."
    });
    language
        .fill(text, &[&answers.logs.label(winner), &names(&answers.logs, voters.iter().copied())])
}

/// The entry after the safe ones that most members have, as the member and the index.
pub fn first_unsafe_entry(answers: &Answers) -> Option<(usize, usize)> {
    let logs = &answers.logs;
    let index = answers.safe_through + 1;
    let members = (0..logs.0.len()).rev().filter(|it| logs.0[*it].entries.len() >= index);
    Some((members.max_by_key(|it| logs.holders(*it, index).len())?, index))
}

/// Such as `2 votes at most`.
pub fn chance(logs: &Logs, member: usize, language: &Language) -> String {
    match logs.voters(member).len() {
        _ if logs.can_win(member) => language.say("can win").into(),
        1 => language.say("1 vote at most").into(),
        votes => language.fill("{0} votes at most", &[&votes]),
    }
}

/// The options of a question, and the positions of the right ones. None is right if the lab cannot tell.
pub fn options(answers: &Answers, kind: Kind, language: &Language) -> (Vec<String>, Vec<usize>) {
    let logs = &answers.logs.0;
    match kind {
        Kind::Winners => {
            ((0..logs.len()).map(|it| answers.logs.label(it)).collect(), answers.can_win.clone())
        }
        Kind::Safe => {
            let longest = logs.iter().map(|log| log.entries.len()).max().unwrap_or(0);
            let option = |index| match index {
                0 => language.say("none").into(),
                _ => language.fill("up to {0}", &[&index]),
            };
            ((0..=longest).map(option).collect(), vec![answers.safe_through])
        }
        _ => {
            let options = [language.say("Yes").into(), language.say("No").into()];
            let is_yes = match kind {
                Kind::Puzzle(goal) => Some(answers.is_possible(goal)),
                _ => answers.possibility().is_possible().map(|is_possible| !is_possible),
            };
            (options.into(), Vec::from_iter(is_yes.map(|is_yes| usize::from(!is_yes))))
        }
    }
}

/// A question's puzzle, with its texts.
pub fn puzzle(question: &Question, language: &Language) -> Puzzle {
    let Answer { question: title, text: explanation } =
        answer(&Answers::new(&question.logs), question.kind, language);
    let [goal, first, second] = texts(match question.kind {
        Kind::Puzzle(Goal::Lose { .. }) => [
            "Remove that entry from every log, or say that this is impossible.",
            "Only a leader that lacks an entry can overwrite it.",
            "Look for a member without the entry that a quorum would vote for.",
        ],
        _ => [
            "Make it the leader, or say that this is impossible.",
            "A voter compares the terms of the last entries, and then the lengths of the logs.",
            "A candidate whose term is behind needs several attempts. A leader votes only after a restart.",
        ],
    })
    .map(|text| language.say(text).to_string());
    let hints = [first, second, explanation.clone()];
    let text = PuzzleText { title, goal, hints, explanation, ..PuzzleText::default() };
    Puzzle { text, ..question.to_puzzle() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_examples_have_the_papers_answers() {
        let answers = EXAMPLES.map(|(_, text)| Answers::new(&Logs::parse(text).expect(text)));
        assert_eq!(answers.each_ref().map(|it| it.safe_through), [5, 7, 9, 1, 3, 0, 0]);
        assert_eq!(answers.each_ref().map(|it| it.violations.len()), [0, 0, 0, 0, 0, 2, 0]);
        let can_occur = answers.each_ref().map(|it| it.possibility().is_possible());
        assert_eq!(can_occur, [true, true, true, true, true, false, true].map(Some));
        let text = |goal| answer(&answers[3], Kind::Puzzle(goal), &Language::default()).text;
        assert_eq!(
            text(Goal::Lose { member: 0, index: 2 }),
            "Yes. m5 lacks it, and can win with the votes of m2, m3."
        );
        assert_eq!(
            text(Goal::Elect { member: 3 }),
            "No. It needs 3 votes, but only m4 would vote for it. m1, m2, m3, m5 would refuse, because of a last entry with a later term."
        );
    }
}

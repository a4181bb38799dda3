//! A question about drawn logs. Its id holds all of it, so a link or an assignment needs no file.

use session_input::SessionOptions;

use super::answers::Answers;
use super::logs::{Logs, name};
use crate::{Command, Offer, Puzzle};

pub const ID_PREFIX: &str = "logs-";

/// The moves of a puzzle about an entry. One about an election has no appends, which would change the logs.
const LOSS_MOVES: &str =
    "deliver reply drop timeout vote elect exchange replicate heartbeat restart put";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Question {
    pub kind: Kind,
    pub logs: Logs,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Is an invariant violated?
    Violation,
    /// Who can win the next election?
    Winners,
    /// Which entries can never be lost?
    Safe,
    /// Reach the goal, or say that it is impossible.
    Puzzle(Goal),
    /// Free play, in which the lab offers its own moves towards a goal.
    Play(Option<Goal>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Goal {
    /// The member wins the next election.
    Elect { member: usize },
    /// No log has the member's entry at this index.
    Lose { member: usize, index: usize },
}

impl Goal {
    fn parse(words: &[&str], logs: &Logs) -> Option<Goal> {
        let member = (0..logs.0.len()).find(|it| words.get(1) == Some(&name(*it).as_str()))?;
        match *words {
            ["elect", _] => Some(Goal::Elect { member }),
            ["lose", _, index] => {
                let index = index
                    .parse()
                    .ok()
                    .filter(|it| (1..=logs.0[member].entries.len()).contains(it))?;
                Some(Goal::Lose { member, index })
            }
            _ => None,
        }
    }

    fn to_words(self) -> String {
        match self {
            Goal::Elect { member } => format!("elect-{}", name(member)),
            Goal::Lose { member, index } => format!("lose-{}-{index}", name(member)),
        }
    }

    /// The goal in the check language.
    fn to_check(self, logs: &Logs) -> String {
        match self {
            Goal::Elect { member } => {
                let call = format!("member({})", name(member));
                format!("{call}.state==\"leader\" && {call}.term>{}", logs.term(member))
            }
            Goal::Lose { member, index } => {
                let term = logs.0[member].entries[index - 1];
                let lacks = |member| format!("entry({},{index})!={term}", name(member));
                Vec::from_iter((0..logs.0.len()).map(lacks)).join(" && ")
            }
        }
    }
}

impl Question {
    /// Such as `logs-elect-m2_1-1-2_1-1_1`.
    pub fn to_id(&self) -> String {
        let kind = match self.kind {
            Kind::Violation => "violation".into(),
            Kind::Winners => "winners".into(),
            Kind::Safe => "safe".into(),
            Kind::Puzzle(goal) => goal.to_words(),
            Kind::Play(None) => "play".into(),
            Kind::Play(Some(goal)) => format!("play-{}", goal.to_words()),
        };
        let text = format!("{:#}", self.logs).replace("term=", "t").replace("commit=", "c");
        let code = text.replace('_', "x").replace('-', "e").replace(',', "-").replace('/', "_");
        format!("{ID_PREFIX}{kind}_{code}")
    }

    /// `None` for any other id, and for a question that has no certain answer.
    pub fn from_id(id: &str) -> Option<Question> {
        let (kind, code) = id.strip_prefix(ID_PREFIX)?.split_once('_')?;
        let word = |word| match word {
            "x" => "_",
            "e" => "-",
            _ => word,
        };
        let text = code.replace('_', "-/-");
        let logs = Logs::parse(&Vec::from_iter(text.split('-').map(word)).join(" ")).ok()?;
        let kind = match Vec::from_iter(kind.split('-'))[..] {
            ["violation"] => Kind::Violation,
            ["winners"] => Kind::Winners,
            ["safe"] => Kind::Safe,
            ["play"] => Kind::Play(None),
            ["play", ref goal @ ..] => Kind::Play(Some(Goal::parse(goal, &logs)?)),
            ref goal => Kind::Puzzle(Goal::parse(goal, &logs)?),
        };
        Answers::new(&logs).can_ask(kind).then_some(Question { kind, logs })
    }

    /// The puzzle, without its texts. One that is answered without moves has an ordinary cluster.
    pub fn to_puzzle(&self) -> Puzzle {
        let mut puzzle = Puzzle { id: self.to_id(), ..Puzzle::default() };
        let goal = match self.kind {
            Kind::Violation | Kind::Winners | Kind::Safe => return puzzle,
            Kind::Puzzle(goal) => Some(goal),
            Kind::Play(goal) => goal,
        };
        puzzle.options = SessionOptions { members: self.logs.0.len() as u32, ..puzzle.options };
        puzzle.position.push(Command::Logs(self.logs.clone()).to_input());
        let answers = Answers::new(&self.logs);
        (puzzle.rules_off, puzzle.solution) = goal.map(|it| answers.plan(it)).unwrap_or_default();
        if let Kind::Puzzle(goal) = self.kind {
            let moves = match goal {
                Goal::Elect { member } => format!("elect:{0} timeout:{0} restart", name(member)),
                Goal::Lose { .. } => LOSS_MOVES.into(),
            };
            puzzle.offers.extend(moves.split(' ').flat_map(Offer::parse));
            puzzle.goal = goal.to_check(&self.logs);
        }
        puzzle
    }
}

impl Answers {
    /// Whether the lab is sure of the answer to such a question.
    pub fn can_ask(&self, kind: Kind) -> bool {
        match kind {
            Kind::Violation => true,
            _ if !self.violations.is_empty() => false,
            Kind::Safe | Kind::Puzzle(Goal::Lose { .. }) => self.is_complete,
            _ => true,
        }
    }
}

//! A question about drawn logs. Its id holds all of it, so a link or an assignment needs no file.

use session_input::SessionOptions;

use super::answers::Answers;
use super::logs::{Logs, name};
use super::plans::{Plan, Possibility};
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
    /// The whiteboard shows the lab's moves towards a goal, or else a history of the logs.
    Show(Option<Goal>),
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
            Kind::Show(None) => "show".into(),
            Kind::Show(Some(goal)) => format!("show-{}", goal.to_words()),
        };
        let text = format!("{:#}", self.logs).replace("term=", "t").replace("commit=", "c");
        let code = text.replace('_', "x").replace('-', "e").replace(',', "-").replace('/', "_");
        format!("{ID_PREFIX}{kind}_{code}")
    }

    /// `None` for any other id, and for a question that the lab cannot pose about its logs.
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
            ["show"] => Kind::Show(None),
            ["show", ref goal @ ..] => Kind::Show(Some(Goal::parse(goal, &logs)?)),
            ref goal => Kind::Puzzle(Goal::parse(goal, &logs)?),
        };
        Answers::new(&logs).can_open(kind).then_some(Question { kind, logs })
    }

    /// The puzzle, without its texts. One that is answered without moves has an ordinary cluster.
    pub fn to_puzzle(&self) -> Puzzle {
        let mut puzzle = Puzzle { id: self.to_id(), ..Puzzle::default() };
        let answers = Answers::new(&self.logs);
        let plan = match self.kind {
            Kind::Violation | Kind::Winners | Kind::Safe => return puzzle,
            Kind::Puzzle(goal) | Kind::Play(Some(goal)) | Kind::Show(Some(goal)) => {
                Some(answers.plan(goal))
            }
            Kind::Play(None) => None,

            Kind::Show(None) => match answers.possibility() {
                Possibility::Possible(plan) => Some(plan),
                Possibility::Impossible | Possibility::Unknown => None,
            },
        };
        let plan = plan.unwrap_or(Plan { start: answers.logs, ..Plan::default() });
        // The plans elect as the paper does, and this is the last release without pre-vote.
        let release = SessionOptions::with_profile("3.4");
        puzzle.options = SessionOptions { members: self.logs.0.len() as u32, ..release };
        puzzle.position.push(Command::Logs(plan.start).to_input());

        (puzzle.rules_off, puzzle.solution) = (plan.rules_off, plan.moves);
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
            Kind::Violation => self.possibility() != Possibility::Unknown,
            _ => self.violations.is_empty() && self.can_open(kind),
        }
    }

    /// Links that were made before the lab could refute more logs must still open, so this accepts
    /// more than [`Answers::can_ask`].
    fn can_open(&self, kind: Kind) -> bool {
        match kind {
            Kind::Violation => true,
            _ if !self.is_playable => false,
            Kind::Safe | Kind::Puzzle(Goal::Lose { .. }) => self.is_complete,
            _ => true,
        }
    }
}

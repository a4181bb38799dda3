//! A compiled puzzle, the session that it starts, and the verdict on an attempt.

use raft_rules::Rule;
use serde::{Deserialize, Serialize};
use session_input::{RecordedInput, SessionInput, SessionLog, SessionOptions, parse_lab_words};

use crate::{Board, BoardMember, COMMAND_US, Command, Move, Offer, Property, Refusal};

/// A puzzle in one language.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Puzzle {
    pub id: String,
    pub options: SessionOptions,
    /// The inputs that lead from a new cluster in manual mode to the starting position. They are
    /// played with all rules on.
    pub position: Vec<SessionInput>,
    pub rules_off: Vec<Rule>,
    pub offers: Vec<Offer>,
    /// A check that holds once the puzzle is won.
    pub goal: String,
    /// A check that holds once it can no longer be won.
    pub lost: Option<String>,
    /// The properties that the goal asks to violate.
    pub targets: Vec<Property>,
    /// The shortest known solution.
    pub solution: Vec<Move>,
    pub source: Source,
    pub text: PuzzleText,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Source {
    pub title: String,
    pub url: String,
}

/// Plain text, without markup.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PuzzleText {
    pub title: String,
    /// Describes the starting position.
    pub situation: String,
    pub goal: String,
    pub hints: [String; 3],
    /// Shown after a win.
    pub explanation: String,
    /// Why the puzzle can no longer be won, once its check `lost` holds.
    #[serde(default)]
    pub lost: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Verdict {
    Open,
    /// It can no longer be won.
    Lost,
    /// The goal is met, but not by the moves alone: a command in the terminal has helped.
    Void,
    /// With a payoff if a rule is off.
    Won(Option<Box<Payoff>>),
}

/// The winning moves, replayed with all rules on up to the first that has another effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Payoff {
    /// The position before the first move and after each one that was replayed. The last move of the
    /// last board explains the intervention, unless there is a `refusal`.
    pub boards: Vec<Board>,
    /// The number of the move at which the rule intervenes, from 1.
    pub move_number: u32,
    /// Set if that move is impossible with the rule on.
    pub refusal: Option<Refusal>,
    /// The position after each later move that is still possible.
    pub sequel: Vec<Board>,
    /// If the win has lost a committed entry: the members once the new leader has sent them its log.
    pub aftermath: Vec<BoardMember>,
}

/// The input for a `lab` command line: one of manual mode, or an action such as `lab cut 'm1|m2'`.
pub fn input_for_line(line: &str) -> Result<SessionInput, String> {
    let words = line.split_whitespace().skip(1).map(|word| word.trim_matches('\'').to_string());
    match parse_lab_words(&words.collect::<Vec<_>>()) {
        Ok(action) if line.starts_with("lab ") => Ok(SessionInput::Act(action)),
        _ => Command::parse_line(line).map(|command| command.to_input()),
    }
}

/// A session that enters manual mode at once, and then plays the inputs one after another.
pub fn session_log(
    options: SessionOptions,
    inputs: impl Iterator<Item = SessionInput>,
) -> SessionLog {
    let inputs = std::iter::once(Command::Manual { is_on: true }.to_input()).chain(inputs);
    let inputs: Vec<_> = (0..)
        .zip(inputs)
        .map(|(at, what)| RecordedInput { time_us: at * COMMAND_US, what })
        .collect();
    SessionLog {
        options,
        end_us: inputs.len() as u64 * COMMAND_US,
        inputs,
        ..SessionLog::default()
    }
}

impl Puzzle {
    /// The session up to the starting position.
    pub fn start(&self) -> SessionLog {
        let rules = self.rules_off.iter().map(|rule| Command::Rule { rule: *rule, is_on: false });
        // Without offers, every move and setting is possible.
        let begin =
            (!self.offers.is_empty()).then(|| Command::Begin { offers: self.offers.clone() });
        let settings = rules.chain(begin);
        let inputs = self.position.iter().cloned().chain(settings.map(|it| it.to_input()));
        session_log(self.options.clone(), inputs)
    }

    #[must_use]
    pub fn with_all_rules_on(&self) -> Puzzle {
        Puzzle { rules_off: Vec::new(), ..self.clone() }
    }
}

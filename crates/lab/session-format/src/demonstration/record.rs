//! Turns a session's inputs into a part's steps, as they are entered.

use std::collections::BTreeSet;

use session_input::{Action, ProcessAction, SessionLog, SessionOptions, parse_lab_words};

use super::{Command, Part, Step, is_hidden};
use crate::script::{Entry, demonstration_entries};

/// The time that the terminal gets beyond what a command took, and if its form has changed.
const SLACK_MS: u64 = 20;
const REWRITTEN_SLACK_MS: u64 = 500;

impl Part {
    /// A part without steps, for a session with these options.
    pub fn new(scene: &str, options: &SessionOptions) -> Part {
        let options = SessionOptions { machines: Vec::new(), kubernetes: false, ..options.clone() };
        Part { scene: scene.into(), options, ..Part::default() }
    }

    /// Whether the session is the one that this part was recorded from, or a continuation of it.
    pub fn follows(&self, scene: &str, log: &SessionLog) -> bool {
        let has_input = |(index, time_us)| {
            log.inputs.get(index as usize).is_some_and(|input| input.time_us == time_us)
        };
        self.scene == scene
            && self.options == Part::new(scene, &log.options).options
            && self.last_input.is_none_or(has_input)
    }

    /// Adds a step for each new command, and updates those that have ended since. The part must
    /// [follow](Part::follows) the session.
    pub fn record(&mut self, log: &SessionLog) {
        let mut cuts = BTreeSet::new();
        let mut hidden = Vec::new();

        for entry in demonstration_entries(log) {
            // Its form is known once it has ended, or another command runs beside it.
            if entry.is_running && !entry.is_background {
                break;
            }
            let action = parse_action(&entry.text);
            let mut command = to_command(&entry, action.as_ref(), &mut cuts);
            let result = log.results.get(&entry.input).filter(|_| entry.is_verbatim);
            command.output_hash = result.filter(|_| !entry.is_background).map(|it| it.output_hash);
            if command.first_line().is_empty() || action.is_some_and(|it| it.is_about_time()) {
                continue;
            }

            if self.last_input.is_some_and(|(last, _)| entry.input <= last) {
                let mut known = self.steps.iter_mut().flat_map(|step| &mut step.commands);
                known
                    .find(|it| it.input == entry.input && it.busy_ms > 0)
                    .into_iter()
                    .for_each(|it| *it = command.clone());
            } else if is_hidden(&command.text) {
                hidden.push(command);
            } else {
                let commands = hidden.drain(..).chain([command]).collect();
                self.steps.push(Step { commands, ..Step::default() });
                self.last_input = Some((entry.input, log.inputs[entry.input as usize].time_us));
            }
        }
    }
}

fn parse_action(text: &str) -> Option<Action> {
    let words = text.strip_prefix("lab ")?.split_whitespace();
    parse_lab_words(&Vec::from_iter(words.map(|word| word.trim_matches(['\'', '"']).into()))).ok()
}

/// `cuts` has the links that the earlier commands have cut.
fn to_command(
    entry: &Entry,
    action: Option<&Action>,
    cuts: &mut BTreeSet<(String, String)>,
) -> Command {
    let took_ms =
        if entry.is_background { 0 } else { entry.end_us.saturating_sub(entry.start_us) / 1000 };
    // A hidden command makes room for the click that it belongs to.
    let lead_ms = if is_hidden(&entry.text) { SLACK_MS } else { 0 };
    let effect = action.filter(|_| entry.status == 0).and_then(|it| describe_effect(it, cuts));
    Command {
        input: entry.input,
        start_ms: (entry.start_us / 1000).saturating_sub(lead_ms),
        busy_ms: took_ms + if entry.is_verbatim { SLACK_MS } else { REWRITTEN_SLACK_MS },
        text: entry.text.clone(),
        effect: effect.unwrap_or_default(),
        // A goal looks at the first line, whose status is not known in the other cases.
        must_succeed: entry.status == 0
            && entry.is_verbatim
            && !entry.is_background
            && !entry.text.contains('\n'),
        output_hash: None,
    }
}

/// A check for the state after a fault that has a button. Goals do not see clicks.
fn describe_effect(action: &Action, cuts: &mut BTreeSet<(String, String)>) -> Option<String> {
    let is_name = |name: &str| {
        name != "leader"
            && name != "follower"
            && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
    };
    let mut cut = |from: &[String], to: &[String], is_mutual: bool| {
        let mut first_new = None;
        for (from, to) in from.iter().flat_map(|from| to.iter().map(move |to| (from, to))) {
            if is_name(from) && is_name(to) && cuts.insert((from.clone(), to.clone())) {
                first_new.get_or_insert(format!("cut({from},{to})"));
                cuts.extend(is_mutual.then(|| (to.clone(), from.clone())));
            }
        }
        first_new
    };

    match action {
        Action::Member { kind, member } if is_name(member) => {
            let state = match kind {
                ProcessAction::Kill | ProcessAction::Stop => "==\"down\"",
                ProcessAction::Start => "!=\"down\"",
                ProcessAction::Pause => "==\"paused\"",
                ProcessAction::Resume => "!=\"paused\"",
                _ => return None,
            };
            Some(format!("member({member}).state{state}"))
        }
        Action::Cut { groups } => cut(groups.first()?, &groups[1..].concat(), true),
        Action::CutOneWay { from, to } => cut(from, to, false),
        Action::Heal => std::mem::take(cuts).first().map(|(from, to)| format!("!cut({from},{to})")),
        _ => None,
    }
}

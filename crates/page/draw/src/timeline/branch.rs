//! How branches are related, and their titles.

use primitives::Micros;
use session_input::{Moment, SessionInput, SessionLog};
use timeline::overview::Overview;

use crate::wording::ellipsise;

/// The most characters of a command in a label.
const LABEL_CHARS_MAX: usize = 22;
const NEVER: Moment = Moment { time_us: Micros::MAX, inputs: u32::MAX };

/// The branch that another one left, and where. A parent always precedes its children.
pub type ForkPoint = Option<(usize, Moment)>;

/// A branch and its history, as far as that is known.
#[derive(Clone, Debug)]
pub struct Branch<'a> {
    /// Such as `B`.
    pub name: String,
    pub log: &'a SessionLog,
    pub origin: ForkPoint,
    pub end_us: Micros,
    pub overview: &'a Overview,
    /// The overview is complete up to this time. The rest has not been replayed yet.
    pub known_us: Micros,
}

/// The last moment that two branches have in common.
pub fn last_common_moment(origins: &[ForkPoint], mut one: usize, mut other: usize) -> Moment {
    let mut shared = NEVER;
    while one != other {
        let newer = if one > other { &mut one } else { &mut other };
        let Some((parent, moment)) = origins[*newer] else { return Moment::default() };
        (*newer, shared) = (parent, shared.min(moment));
    }
    shared
}

/// A branch's name and its first command from input `first` onwards: `B: partition m1`.
pub fn title(name: &str, log: &SessionLog, first: u32) -> String {
    let mut own = log.inputs.iter().skip(first as usize);
    match own.find_map(|input| visible_command(&input.what)) {
        Some(command) => format!("{name}: {}", summarise_command(&command)),
        None => name.into(),
    }
}

/// The command line of an input that the user entered.
pub fn visible_command(input: &SessionInput) -> Option<String> {
    match input {
        // The value may come from an upload.
        SessionInput::Exec { line, .. } if host_query::command_line::is_edited_value(line) => {
            line.lines().next().map(String::from)
        }
        SessionInput::Act(_) | SessionInput::Exec { .. } | SessionInput::Intervention(_) => {
            input.command().filter(|line| !line.trim().is_empty())
        }
        _ => None,
    }
}

/// The words that tell a command from others: `put name Alice`, `partition m1`.
pub(super) fn summarise_command(command: &str) -> String {
    let words: Vec<&str> = command.split_whitespace().take(12).collect();
    let text = match words.as_slice() {
        ["lab", "cut" | "partition", sides, ..] => {
            let sides = sides.trim_matches(['\'', '"']);
            format!("partition {}", sides.split('|').next().unwrap_or(sides))
        }
        ["lab", rest @ ..] if !rest.is_empty() => rest.join(" "),
        ["etcdctl" | "kubectl", rest @ ..] if rest.iter().any(|word| !word.starts_with('-')) => {
            let plain = rest.iter().copied().filter(|word| !word.starts_with('-'));
            plain.take(3).collect::<Vec<_>>().join(" ")
        }
        all => all.join(" "),
    };
    let first_command = text.split([';', '|']).next().filter(|first| !first.is_empty());
    ellipsise(first_command.unwrap_or(&text).trim_end(), LABEL_CHARS_MAX)
}

//! The schema of `lesson.toml`, `incident.toml` and `task.toml`.

use std::collections::BTreeMap;
use std::ops::Range;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use toml::Spanned;

use crate::Problem;
use crate::session::SessionSpec;

/// `lesson.toml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Manifest {
    /// For a directory whose name also has the topic. [`crate::layout`] applies it.
    pub(crate) id: Option<Spanned<String>>,
    pub(crate) minutes: u8,
    #[serde(default)]
    pub(crate) audience: Vec<Spanned<String>>,
    #[serde(default)]
    pub(crate) prerequisites: Vec<Spanned<String>>,
    #[serde(default)]
    pub(crate) introduces: Vec<String>,
    /// A scene under `scenes/`, which replaces the session options below.
    pub(crate) scene: Option<Spanned<String>>,
    pub(crate) profile: Option<Spanned<String>>,
    pub(crate) seed: Option<u64>,
    pub(crate) members: Option<Spanned<u32>>,
    #[serde(default)]
    pub(crate) v2: bool,
    #[serde(default)]
    pub(crate) quota_backend_bytes: i64,
    /// A file under `fixtures/`.
    pub(crate) fixture: Option<Spanned<String>>,
    pub(crate) start: Option<Spanned<String>>,
    #[serde(default, rename = "step")]
    pub(crate) steps: Vec<StepRow>,
    /// This and the following keys are for incidents and exam tasks.
    pub(crate) variants: Option<Spanned<u8>>,
    #[serde(default)]
    pub(crate) values: BTreeMap<String, Spanned<Vec<toml::Value>>>,
    pub(crate) level: Option<Spanned<u8>>,
    pub(crate) source: Option<Spanned<practice::Source>>,
    pub(crate) traffic: Option<Spanned<TrafficRow>>,
    pub(crate) weight: Option<Spanned<u8>>,
}

/// The application that writes to the cluster during an incident.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct TrafficRow {
    /// A command that creates the key `prefix` followed by `$n`.
    pub(crate) write: String,
    pub(crate) prefix: String,
    /// The pause between writes.
    pub(crate) every_s: Option<u8>,
    /// Commands that run once the traffic flows, and cause the incident.
    pub(crate) then: String,
}

/// The kind of a manifest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Lesson,
    Incident,
    Task,
}

impl Kind {
    pub(crate) fn manifest_name(self) -> &'static str {
        match self {
            Kind::Lesson => "lesson.toml",
            Kind::Incident => "incident.toml",
            Kind::Task => "task.toml",
        }
    }

    /// The maximum number of words in a step. A scenario has only one step to say everything.
    pub(crate) fn words_max(self) -> usize {
        if self == Kind::Lesson { crate::WORDS_MAX } else { 2 * crate::WORDS_MAX }
    }

    /// A step's hints are a nudge, the command's syntax and the full command. Exams have none.
    pub(crate) fn hint_count(self) -> usize {
        if self == Kind::Task { 0 } else { 3 }
    }
}

impl Manifest {
    /// The keys that this kind of manifest lacks or must not have, each with its byte offset.
    pub(crate) fn misplaced_keys(&self, kind: Kind) -> Vec<(usize, String)> {
        let is_incident = kind == Kind::Incident;
        let is_scenario = kind != Kind::Lesson;
        // The key, its position, whether it is allowed, and whether it is then required.
        let keys = [
            ("variants", self.variants.as_ref().map(Spanned::span), is_scenario, false),
            ("values", self.values.values().next().map(Spanned::span), is_scenario, false),
            ("level", self.level.as_ref().map(Spanned::span), is_incident, true),
            ("source", self.source.as_ref().map(Spanned::span), is_incident, true),
            ("traffic", self.traffic.as_ref().map(Spanned::span), is_incident, true),
            ("weight", self.weight.as_ref().map(Spanned::span), kind == Kind::Task, true),
        ];
        let file = kind.manifest_name();
        let finding = |(key, span, is_allowed, is_required): (
            _,
            Option<Range<usize>>,
            bool,
            bool,
        )| {
            match span {
                Some(span) if !is_allowed => {
                    Some((span.start, format!("{file} has no key `{key}`")))
                }
                None if is_allowed && is_required => Some((0, format!("missing field `{key}`"))),
                _ => None,
            }
        };
        let conditions =
            self.steps.iter().flat_map(|step| step.hints.iter().chain(&step.dead_ends));
        let in_exam = conditions.filter(|_| kind == Kind::Task).map(|condition| {
            (condition.name.span().start, "an exam's task cannot have hints or dead ends".into())
        });
        keys.into_iter().filter_map(finding).chain(in_exam).collect()
    }

    pub(crate) fn session(&self) -> SessionSpec<'_> {
        SessionSpec {
            profile: self.profile.as_ref(),
            members: self.members.as_ref(),
            seed: self.seed,
            v2: self.v2,
            quota_backend_bytes: self.quota_backend_bytes,
        }
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct StepRow {
    pub(crate) id: Spanned<String>,
    #[serde(default)]
    pub(crate) save: BTreeMap<String, Spanned<String>>,
    pub(crate) settle_s: Option<Spanned<u32>>,
    #[serde(default)]
    pub(crate) waits: bool,
    #[serde(default)]
    pub(crate) holds_time: bool,
    #[serde(default)]
    pub(crate) picture: Vec<Spanned<String>>,
    pub(crate) solution: Spanned<String>,
    pub(crate) experiment: Option<Spanned<ExperimentRow>>,
    pub(crate) why: Option<Spanned<String>>,
    pub(crate) lead: Option<Spanned<usize>>,
    #[serde(default)]
    pub(crate) follow: bool,
    #[serde(default)]
    pub(crate) on_request: bool,
    pub(crate) fallback: Option<Spanned<String>>,
    #[serde(default)]
    pub(crate) right: Vec<Spanned<String>>,
    #[serde(default)]
    pub(crate) wrong: Vec<WrongRow>,
    /// The name of a mutation of the solution, and why it gets the unexpected verdict.
    #[serde(default)]
    pub(crate) excuses: BTreeMap<String, String>,
    #[serde(default, rename = "goal")]
    pub(crate) goals: Vec<GoalRow>,
    #[serde(default, rename = "hint")]
    pub(crate) hints: Vec<ConditionRow>,
    #[serde(default, rename = "dead_end")]
    pub(crate) dead_ends: Vec<ConditionRow>,
}

/// What decides a step's prediction: a command with its output, or else a check.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExperimentRow {
    /// This and `output` are regular expressions.
    pub(crate) command: Option<String>,
    pub(crate) output: Option<String>,
    pub(crate) check: Option<String>,
    /// By default, the last line of the solution that `command` matches.
    pub(crate) offer: Option<String>,
}

/// A state hint or a dead end.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ConditionRow {
    pub(crate) name: Spanned<String>,
    pub(crate) check: Spanned<String>,
    /// A way after which the check holds.
    pub(crate) way: Spanned<String>,
}

/// The name of a condition in headings, in messages and among the step's saved expressions.
pub(crate) fn condition_name(name: &str, is_dead_end: bool) -> String {
    format!("{} {name}", if is_dead_end { "dead end" } else { "hint" })
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct GoalRow {
    pub(crate) name: Spanned<String>,
    pub(crate) check: Spanned<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct WrongRow {
    pub(crate) way: Spanned<String>,
    #[serde(default)]
    pub(crate) reason: String,
}

/// Reads a TOML text; the error is a problem with its line.
pub(crate) fn parse_toml<T: DeserializeOwned>(file: &str, text: &str) -> Result<T, Problem> {
    toml::from_str(text).map_err(|error| {
        let at = error.span().map_or(0, |span| span.start);
        let line = line_at(text, at);
        // Word processors insert these, and they look like the characters that TOML needs.
        let source = text.lines().nth(line as usize - 1).unwrap_or_default();
        let hint = if source.contains(['\u{201c}', '\u{201d}', '\u{2018}', '\u{2019}']) {
            "; this line has curly quotes, but TOML needs straight ones around a string"
        } else if source.contains('\u{a0}') {
            "; this line has a non-breaking space (U+00A0)"
        } else {
            ""
        };
        Problem { file: file.into(), line, text: format!("{}{hint}", error.message()) }
    })
}

/// The 1-based line of a byte offset.
pub(crate) fn line_at(text: &str, at: usize) -> u32 {
    let before = text.as_bytes().iter().take(at).filter(|byte| **byte == b'\n').count();
    u32::try_from(before).unwrap_or(u32::MAX).saturating_add(1)
}

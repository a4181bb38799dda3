//! Compiles the puzzles, one for each file in `puzzles/`. `docs/puzzles.md` describes the format.

use board::whiteboard::{Answers, Logs};
use std::collections::BTreeMap;

use board::{Command, Offer, Property, Puzzle, PuzzleText, Rule, Source, input_for_line};
use lesson_data::CardText;
use practice::PuzzleCard;
use serde::Deserialize;
use session_input::{MEMBERS_MAX, PROFILES, SessionOptions};
use toml::Spanned;

use crate::manifest::{line_at, parse_toml};
use crate::validate::{Problems, is_id};
use crate::{FIRST_LANGUAGE, Files, Problem, file_name};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Manifest {
    #[serde(default)]
    order: u32,
    #[serde(default)]
    incident: bool,
    #[serde(default)]
    replaced: bool,
    members: Option<Spanned<u32>>,
    logs: Option<Spanned<LogsText>>,
    profile: Option<Spanned<String>>,
    #[serde(default)]
    position: Vec<Spanned<String>>,
    #[serde(default)]
    rules_off: Vec<Spanned<String>>,
    moves: Spanned<Vec<Spanned<String>>>,
    goal: Spanned<String>,
    lost: Option<Spanned<String>>,
    solution: Vec<Spanned<String>>,
    source: Spanned<Source>,
    text: Spanned<BTreeMap<String, PuzzleText>>,
}

#[derive(Deserialize)]
#[serde(
    untagged,
    expecting = "a string such as \"1 1 / 1 / 1\", or an array with one string for each log"
)]
enum LogsText {
    Whole(String),
    Each(Vec<String>),
}

/// Adds the cards to `cards`, and returns the contents of their files.
pub(crate) fn compile_puzzles(
    files: &Files,
    cards: &mut Vec<PuzzleCard>,
    problems: &mut Problems,
) -> BTreeMap<String, Puzzle> {
    let mut compiled = BTreeMap::new();
    let mut ordered = Vec::new();
    for (file, source) in files.iter().filter(|(file, _)| file.starts_with("puzzles/")) {
        let (puzzle, manifest) = match compile(file, source) {
            Ok(both) => both,
            Err(problem) => {
                problems.push(problem);
                continue;
            }
        };
        let mut texts = Vec::new();
        for (language, text) in manifest.text.into_inner() {
            let file = file_name(&format!("puzzles.{}", puzzle.id), &language);
            texts.push(CardText {
                language,
                title: text.title.clone(),
                summary: text.goal.clone(),
                file: file.clone(),
            });
            compiled.insert(file, Puzzle { text, ..puzzle.clone() });
        }
        texts.sort_by_key(|text| text.language != FIRST_LANGUAGE);
        let card = PuzzleCard {
            rules_off: puzzle.rules_off.iter().map(|rule| rule.name().into()).collect(),
            is_incident: manifest.incident,
            is_replaced: manifest.replaced,
            best_moves: puzzle.solution.len() as u32,
            id: puzzle.id,
            texts,
        };
        ordered.push((manifest.order, card));
    }
    ordered.sort_by_key(|(order, _)| *order);
    cards.extend(ordered.into_iter().map(|(_, card)| card));
    compiled
}

/// Compiles one puzzle, in English. The name of `file` without `.toml` is its id.
///
/// # Errors
/// Its first problem.
pub fn compile_puzzle(file: &str, source: &str) -> Result<Puzzle, Problem> {
    compile(file, source).map(|(puzzle, _)| puzzle)
}

struct File<'f> {
    name: &'f str,
    source: &'f str,
}

impl File<'_> {
    fn read<T, U>(
        &self,
        value: &Spanned<T>,
        read: impl FnOnce(&T) -> Result<U, String>,
    ) -> Result<U, Problem> {
        let line = line_at(self.source, value.span().start);
        read(value.get_ref()).map_err(|text| Problem { file: self.name.into(), line, text })
    }

    fn read_all<U>(
        &self,
        values: &[Spanned<String>],
        read: impl Fn(&str) -> Result<U, String>,
    ) -> Result<Vec<U>, Problem> {
        values.iter().map(|value| self.read(value, |text| read(text))).collect()
    }

    fn require<T: Clone>(
        &self,
        value: &Spanned<T>,
        is_valid: impl FnOnce(&T) -> bool,
        error: &str,
    ) -> Result<T, Problem> {
        self.read(
            value,
            |value| if is_valid(value) { Ok(value.clone()) } else { Err(error.into()) },
        )
    }

    fn read_check(&self, check: &Spanned<String>) -> Result<String, Problem> {
        self.read(check, |check| {
            judge::validate_check(check).map_err(|error| error.to_string())?;
            named_properties(check).map(|_| check.clone())
        })
    }
}

fn compile(name: &str, source: &str) -> Result<(Puzzle, Manifest), Problem> {
    let id = name.rsplit('/').next().unwrap_or(name).trim_end_matches(".toml");
    if !is_id(id) {
        let text =
            "an id must start with a letter and contain only lower-case letters, digits and `-`";
        return Err(Problem { file: name.into(), line: 1, text: text.into() });
    }
    let manifest: Manifest = parse_toml(name, source)?;
    let file = File { name, source };
    let mut options = SessionOptions::with_profile(crate::session::FILE_PROFILE);
    if let Some(members) = &manifest.members {
        let error = format!("`members` must be from 1 to {MEMBERS_MAX}");
        options.members = file.require(members, |it| (1..=MEMBERS_MAX).contains(it), &error)?;
    }
    let mut position = Vec::new();
    if let Some(text) = &manifest.logs {
        let logs = file.read(text, |text| {
            read_logs(text, manifest.members.is_some().then_some(options.members))
        })?;
        options.members = logs.0.len() as u32;
        position.push(Command::Logs(logs).to_input());
    }
    position.extend(file.read_all(&manifest.position, input_for_line)?);
    if let Some(profile) = &manifest.profile {
        let error = format!("`profile` must be one of {}", PROFILES.join(", "));
        options.profile = file.require(profile, |it| PROFILES.contains(&it.as_str()), &error)?;
    }
    file.require(&manifest.moves, |moves| !moves.is_empty(), "`moves` must not be empty")?;
    let puzzle = Puzzle {
        id: id.into(),
        options,
        position,
        rules_off: file.read_all(&manifest.rules_off, |name| {
            Rule::from_name(name).ok_or_else(|| {
                format!("no rule named '{name}'; see 'etcd-lab explore --list-rules'")
            })
        })?,
        offers: file.read_all(manifest.moves.get_ref(), Offer::parse)?,
        goal: file.read_check(&manifest.goal)?,
        lost: manifest.lost.as_ref().map(|lost| file.read_check(lost)).transpose()?,
        targets: file.read(&manifest.goal, |goal| named_properties(goal))?,
        solution: file.read_all(&manifest.solution, |line| match Command::parse_line(line)? {
            Command::Move(played) => Ok(played),
            _ => Err("a solution can contain only moves".into()),
        })?,
        source: file.require(
            &manifest.source,
            |it| it.url.starts_with("https://"),
            "the source's url must start with https://",
        )?,
        text: file.read(&manifest.text, |texts| {
            texts.get(FIRST_LANGUAGE).cloned().ok_or_else(|| "the puzzle has no [text.en]".into())
        })?,
    };
    Ok((puzzle, manifest))
}

fn read_logs(text: &LogsText, members: Option<u32>) -> Result<Logs, String> {
    let logs = match text {
        LogsText::Whole(text) => Logs::parse(text),
        LogsText::Each(parts) => Logs::parse(&parts.join("/")),
    };
    let logs = logs.map_err(|error| error.to_string())?;
    let answers = Answers::new(&logs);
    if let Some(violation) = answers.violations.first().filter(|_| !answers.is_playable) {
        return Err(format!(
            "the logs violate {}: {}",
            violation.invariant.name(),
            violation.reason
        ));
    }
    match members.filter(|count| *count as usize != logs.0.len()) {
        Some(count) => Err(format!("there are {} logs, but `members` is {count}", logs.0.len())),
        None => Ok(logs),
    }
}

/// The arguments of `violated` in a check.
fn named_properties(check: &str) -> Result<Vec<Property>, String> {
    let property = |rest: &str| {
        let name = rest.split(')').next().unwrap_or_default().trim_matches([' ', '"']);
        Property::ALL.into_iter().find(|it| it.name() == name).ok_or_else(|| {
            format!(
                "no property named '{name}'; there are {}",
                Property::ALL.map(Property::name).join(", ")
            )
        })
    };
    check.split("violated(").skip(1).map(property).collect()
}

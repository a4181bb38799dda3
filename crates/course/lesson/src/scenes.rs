//! `scenes/NAME.toml`: a starting cluster and its setup script.
//!
//! Links, the command line, the page's list and lessons refer to a scene by name. Only its file
//! defines it.

use core::net::Ipv4Addr;
use std::collections::BTreeMap;

use lesson_data::{HighlightTarget, SceneText};
use serde::Deserialize;
use session_input::{MachineOptions, SessionOptions};
use toml::Spanned;

use crate::manifest::{line_at, parse_toml};
use crate::markdown::parse_paragraph;
use crate::session::SessionSpec;
use crate::validate::{Problems, is_id};
use crate::validator::split_attempt_lines;
use crate::{FIRST_LANGUAGE, Files, Scene};

/// The scenes directory, relative to the lessons directory.
const SCENES_DIR: &str = "scenes/";
const SUFFIX: &str = ".toml";

/// The schema of a scene file.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct SceneRow {
    title: Spanned<BTreeMap<String, Spanned<String>>>,
    about: Spanned<BTreeMap<String, Spanned<String>>>,
    profile: Option<Spanned<String>>,
    members: Option<Spanned<u32>>,
    #[serde(default)]
    machine: Vec<Spanned<MachineRow>>,
    seed: Option<u64>,
    #[serde(default)]
    kubernetes: bool,
    #[serde(default)]
    v2: bool,
    #[serde(default)]
    quota_backend_bytes: i64,
    start: Option<Spanned<String>>,
    #[serde(default)]
    picture: Vec<Spanned<String>>,
    #[serde(default)]
    holds: Vec<Spanned<String>>,
}

/// A machine, on which no member runs yet.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct MachineRow {
    name: String,
    address: String,
    /// Whether etcd and its tools are preinstalled.
    #[serde(default)]
    etcd: bool,
}

/// More would not fit on a phone screen.
const MACHINES_MAX: usize = 8;

/// All scenes, by name.
pub(crate) fn read_scenes(files: &Files, problems: &mut Problems) -> Vec<Scene> {
    let named = files.iter().filter_map(|(path, source)| {
        let name = path.strip_prefix(SCENES_DIR)?.strip_suffix(SUFFIX)?;
        Some((path, name, source))
    });
    let mut all = Vec::new();
    for (path, name, source) in named {
        all.extend(Reader { file: path, source, problems }.read_scene(name));
    }
    // File order includes the extension, so it can differ from name order.
    all.sort_by(|one, other| one.scene.name.cmp(&other.scene.name));
    all
}

/// The error for a check that names an unknown machine.
pub(crate) fn unknown_machine_error(named: &[String], options: &SessionOptions) -> Option<String> {
    let known: Vec<&str> = options.machines.iter().map(|machine| &*machine.name).collect();
    let lost = named.iter().find(|name| !known.contains(&name.as_str()))?;
    Some(if known.is_empty() {
        format!("there is no machine {lost}; to name machines, use a scene that defines them")
    } else {
        format!("there is no machine {lost}; available machines: {}", known.join(", "))
    })
}

struct Reader<'r> {
    file: &'r str,
    source: &'r str,
    problems: &'r mut Problems,
}

impl Reader<'_> {
    /// Returns `None` if the scene has any problem.
    fn read_scene(mut self, name: &str) -> Option<Scene> {
        let before = self.problems.len();
        if !is_id(&name.replace('_', "-")) {
            let text = "a scene's file name must start with a letter and contain only lower-case letters, digits, `-` and `_`";
            self.problems.add(self.file, 1, text);
        }
        let row: SceneRow = match parse_toml(self.file, self.source) {
            Ok(row) => row,
            Err(problem) => {
                self.problems.push(problem);
                return None;
            }
        };
        let scene = lesson_data::Scene {
            name: name.to_string(),
            texts: self.read_texts(&row),
            options: self.read_options(&row),
            script: row
                .start
                .as_ref()
                .map_or(Vec::new(), |it| split_attempt_lines(it.get_ref()))
                .join("\n"),
            picture: self.read_diagram(&row.picture),
        };
        if row.holds.is_empty() {
            self.problems.add(
                self.file,
                1,
                "a scene needs at least one check of its starting state in `holds`",
            );
        }
        for check in &row.holds {
            match judge::validate_check(check.get_ref()) {
                Err(error) => self.add_problem(check, &format!("this check is invalid: {error}")),
                Ok(named) => {
                    if let Some(text) = unknown_machine_error(&named, &scene.options) {
                        self.add_problem(check, &text);
                    }
                }
            }
        }
        let start_checks = row.holds.iter();
        let start_checks =
            start_checks.map(|check| (self.line_number(check), check.get_ref().clone())).collect();
        let start_line = row.start.as_ref().map_or(1, |start| self.line_number(start));
        (self.problems.len() == before).then_some(Scene { scene, start_checks, start_line })
    }

    fn read_texts(&mut self, row: &SceneRow) -> Vec<SceneText> {
        let titles = row.title.get_ref();
        let abouts = row.about.get_ref();
        if !titles.contains_key(FIRST_LANGUAGE) {
            self.add_problem(
                &row.title,
                &format!("`title` has no text for language {FIRST_LANGUAGE}"),
            );
        }
        let mut texts = Vec::new();
        for (language, title) in titles {
            let Some(about) = abouts.get(language) else {
                self.add_problem(
                    &row.about,
                    &format!("`about` has no text for language {language}"),
                );
                continue;
            };
            let line = self.line_number(about);
            let mut errors = Vec::new();
            let words = parse_paragraph(about.get_ref().trim(), &mut errors);
            for (_, text) in errors {
                self.problems.add(self.file, line, &text);
            }
            texts.push(SceneText {
                language: language.clone(),
                title: title.get_ref().clone(),
                about: words,
            });
        }
        if let Some((language, about)) = abouts.iter().find(|(code, _)| !titles.contains_key(*code))
        {
            self.add_problem(about, &format!("`title` has no text for language {language}"));
        }
        texts.sort_by_key(|text| text.language != FIRST_LANGUAGE);
        texts
    }

    fn read_options(&mut self, row: &SceneRow) -> SessionOptions {
        let session = SessionSpec {
            profile: row.profile.as_ref(),
            members: row.members.as_ref(),
            seed: row.seed,
            v2: row.v2,
            quota_backend_bytes: row.quota_backend_bytes,
        };
        for (at, text) in session.validate() {
            self.problems.add(self.file, line_at(self.source, at), &text);
        }
        let machines = self.read_machines(row);
        let kubernetes = row.kubernetes;
        SessionOptions { machines, kubernetes, ..session.options() }
    }

    fn read_machines(&mut self, row: &SceneRow) -> Vec<MachineOptions> {
        if let Some(members) = row.members.as_ref().filter(|_| !row.machine.is_empty()) {
            self.add_problem(
                members,
                "a scene with machines cannot set `members`; start etcd on the machines in `start`",
            );
        }
        let mut machines: Vec<MachineOptions> = Vec::new();
        for machine in &row.machine {
            let MachineRow { name, address, etcd } = machine.get_ref();
            let known = |is_it: &dyn Fn(&MachineOptions) -> bool| machines.iter().any(is_it);
            if !is_id(name) {
                self.add_problem(machine, "a machine's name must start with a letter and contain only lower-case letters, digits and `-`");
            } else if known(&|other| other.name == *name) {
                self.add_problem(machine, &format!("machine {name} is defined twice"));
            }
            let is_usable = |ip: Ipv4Addr| !ip.is_loopback() && !ip.is_unspecified();
            if !address.parse().is_ok_and(is_usable) {
                self.add_problem(
                    machine,
                    "a machine needs an IPv4 address other than loopback, such as 10.240.0.10",
                );
            } else if known(&|other| other.address == *address) {
                self.add_problem(machine, &format!("there are two machines at {address}"));
            }
            machines.push(MachineOptions {
                name: name.clone(),
                address: address.clone(),
                has_etcd: *etcd,
            });
        }
        if let Some(one_too_many) = row.machine.get(MACHINES_MAX) {
            self.add_problem(
                one_too_many,
                &format!("a scene can have at most {MACHINES_MAX} machines"),
            );
        }
        machines
    }

    fn read_diagram(&mut self, spots: &[Spanned<String>]) -> Vec<HighlightTarget> {
        let mut diagram = Vec::new();
        for spot in spots {
            match HighlightTarget::parse(spot.get_ref()) {
                Some(spot @ (HighlightTarget::Log | HighlightTarget::Keys(_) | HighlightTarget::Member(_) | HighlightTarget::Registry | HighlightTarget::Membership | HighlightTarget::History(_) | HighlightTarget::Metrics | HighlightTarget::Inside(_) | HighlightTarget::Connections(_) | HighlightTarget::Data(_))) => {
                    diagram.push(spot)
                }
                _ => self.add_problem(spot, "a scene's `picture` may contain only log, members, registry, metrics, keys PREFIX, history PREFIX, inside NAME, connections MACHINE, data KEY and member NAME"),
            }
        }
        diagram
    }

    fn line_number<T>(&self, at: &Spanned<T>) -> u32 {
        line_at(self.source, at.span().start)
    }

    fn add_problem<T>(&mut self, at: &Spanned<T>, text: &str) {
        self.problems.add(self.file, self.line_number(at), text);
    }
}

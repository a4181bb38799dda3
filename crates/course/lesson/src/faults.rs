//! Compiles the kinds of fault under `faults/`, and their set-ups under `setups/`.

use std::collections::BTreeMap;

use practice::faults::{Condition, Edit, Family, Faults, Kind, Setup, Symptom, Text, Values};
use serde::Deserialize;
use toml::Value;

use crate::compile::Context;
use crate::index::sort_english_first;
use crate::manifest::parse_toml;
use crate::validate::{Problems, is_id};
use crate::variants::{find_placeholders, replacements_of};
use crate::{FIRST_LANGUAGE, Files};

/// A fault shows only after the programs have noticed it.
const WAIT_S: u16 = 3;

/// By language.
type Texts = BTreeMap<String, String>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct SetupFile {
    scene: String,
    title: Texts,
    about: Texts,
    #[serde(default)]
    values: BTreeMap<String, Vec<Value>>,
    #[serde(default)]
    start: String,
    #[serde(default)]
    oddities: Vec<String>,
    symptoms: BTreeMap<String, SymptomRow>,
    prelude: String,
    checks: BTreeMap<Condition, String>,
    rebooted: Vec<String>,
    #[serde(default)]
    wrong: BTreeMap<String, String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct SymptomRow {
    command: String,
    title: Texts,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct KindFile {
    family: Family,
    setup: String,
    symptom: String,
    #[serde(default)]
    lessons: Vec<String>,
    #[serde(default)]
    hides: bool,
    #[serde(default)]
    values: BTreeMap<String, Vec<Value>>,
    /// It runs before the edit.
    #[serde(default)]
    inject: String,
    edit: Option<Edit>,
    /// It runs after the edit, and again after its reversal.
    #[serde(default)]
    apply: String,
    wait_s: Option<u16>,
    search: String,
    #[serde(default)]
    evidence: Vec<String>,
    /// It follows the edit's reversal.
    #[serde(default)]
    repair: String,
    #[serde(default)]
    repaired_by: Vec<String>,
    title: Texts,
    cause: Texts,
}

pub(crate) fn compile_faults(
    files: &Files,
    context: Context<'_>,
    problems: &mut Problems,
) -> Faults {
    let mut faults = Faults::default();
    // The set-ups come first, because the kinds refer to them.
    for dir in ["setups/", "faults/"] {
        for (path, text) in files {
            let Some(id) = path.strip_prefix(dir).and_then(|it| it.strip_suffix(".toml")) else {
                continue;
            };
            let compiled = match dir {
                _ if !is_id(id) => Ok(Err("a name must start with a letter and contain only lower-case letters, digits and `-`".into())),
                "setups/" => parse_toml(path, text).map(|it| compile_setup(id, it, context).map(|it| faults.setups.push(it))),
                _ => parse_toml(path, text).map(|it| compile_kind(id, it, &faults.setups, context).map(|it| faults.kinds.push(it))),
            };
            match compiled {
                Ok(Ok(())) => {}
                Ok(Err(text)) => problems.add(path, 1, &text),
                Err(problem) => problems.push(problem),
            }
        }
    }
    faults
}

fn compile_text(key: &str, texts: Texts) -> Result<Text, String> {
    if !texts.contains_key(FIRST_LANGUAGE) {
        return Err(format!("`{key}` has no English text"));
    }
    Ok(Text(sort_english_first(texts)))
}

fn compile_values(values: &BTreeMap<String, Vec<Value>>) -> Result<Values, String> {
    let list = |(name, list): (&String, &Vec<Value>)| {
        let choices: Vec<_> =
            list.iter().map(|it| replacements_of(name, it)).collect::<Result<_, _>>()?;
        if choices.is_empty() {
            Err(format!("{name}: the list is empty"))
        } else {
            Ok((name.clone(), choices))
        }
    };
    values.iter().map(list).collect()
}

/// Every choice must have a value for each placeholder.
fn check_placeholders<'t>(
    templates: impl Iterator<Item = &'t mut String>,
    values: &[&Values],
) -> Result<(), String> {
    for template in templates {
        for (_, name) in find_placeholders(template) {
            let placeholder = format!("{{{{{name}}}}}");
            let has_it =
                |choice: &Vec<(String, String)>| choice.iter().any(|it| it.0 == placeholder);
            if !values.iter().copied().flatten().any(|it| it.1.iter().all(has_it)) {
                return Err(format!("[values] has no {name}"));
            }
        }
    }
    Ok(())
}

fn compile_setup(id: &str, file: SetupFile, context: Context<'_>) -> Result<Setup, String> {
    let scene = context.scenes.iter().map(|it| &it.scene).find(|it| it.name == file.scene);
    let scene = scene.filter(|it| !it.options.machines.is_empty());
    let scene = scene.ok_or_else(|| format!("there is no scene {} with machines", file.scene))?;
    if let Some(name) =
        file.rebooted.iter().find(|name| scene.options.machines.iter().all(|it| it.name != **name))
    {
        return Err(format!("`rebooted`: the scene has no machine {name}"));
    }

    let symptom = |(id, row): (String, SymptomRow)| {
        Ok(Symptom { id, title: compile_text("title", row.title)?, command: row.command })
    };
    // A trial enters each check as one line.
    let checks =
        file.checks.into_iter().map(|(condition, text)| (condition, lines(&text).join(" ")));
    let mut setup = Setup {
        id: id.into(),
        title: compile_text("title", file.title)?,
        about: compile_text("about", file.about)?,
        options: scene.options.clone(),
        values: compile_values(&file.values)?,
        start: vec![scene.script.clone(), file.start],
        oddities: file.oddities,
        symptoms: file.symptoms.into_iter().map(symptom).collect::<Result<_, String>>()?,
        prelude: file.prelude,
        checks: checks.collect(),
        rebooted: file.rebooted,
        wrong_ways: file.wrong.into_iter().collect(),
    };
    let values = setup.values.clone();
    check_placeholders(setup.templates(), &[&values])?;
    Ok(setup)
}

fn lines(script: &str) -> Vec<String> {
    script.lines().map(str::trim).filter(|it| !it.is_empty()).map(String::from).collect()
}

/// The command that replaces a text in the edit's file.
fn substitute(Edit { machine, file, .. }: &Edit, old: &str, new: &str) -> String {
    let sed = format!("sed -i 's|{old}|{new}|g' {file}");
    if machine.is_empty() { sed } else { format!("ssh {machine} \"{sed}\"") }
}

fn compile_kind(
    id: &str,
    file: KindFile,
    setups: &[Setup],
    context: Context<'_>,
) -> Result<Kind, String> {
    let setup = setups.iter().find(|it| it.id == file.setup);
    let setup = setup.ok_or_else(|| format!("there is no set-up {}", file.setup))?;
    let edit = file.edit.as_ref();
    let special = ['|', '\'', '"', '\\', '&', '$', '*', '['];
    let findings = [
        (setup.symptoms.iter().all(|it| it.id != file.symptom), "its set-up has no such symptom"),
        (
            file.lessons.iter().any(|it| !context.lesson_ids.contains(it.as_str())),
            "`lessons` has an unknown lesson",
        ),
        (
            edit.is_none() && (file.inject.is_empty() || file.repair.is_empty()),
            "without an `edit`, it needs `inject` and `repair`",
        ),
        (edit.is_none() && file.evidence.is_empty(), "without an `edit`, it needs `evidence`"),
        (
            edit.is_some_and(|it| it.right.contains(special) || it.wrong.contains(special)),
            "an `edit` takes only plain text; use `inject` and `repair`",
        ),
        (file.search.trim().is_empty(), "`search` is empty"),
    ];
    if let Some((_, text)) = findings.iter().find(|it| it.0) {
        return Err((*text).into());
    }

    let change = edit.map(|it| substitute(it, &it.right, &it.wrong)).unwrap_or_default();
    let reversal = edit.map(|it| substitute(it, &it.wrong, &it.right)).unwrap_or_default();
    let wait = format!("sleep {}", file.wait_s.unwrap_or(WAIT_S));
    let mut kind = Kind {
        id: id.into(),
        family: file.family,
        symptom: file.symptom,
        lessons: file.lessons,
        values: compile_values(&file.values)?,
        hides: file.hides,
        inject: [&file.inject, &change, &file.apply, &wait]
            .map(|it| format!("{}\n", it.trim()))
            .concat(),
        search: lines(&file.search),
        evidence: file.evidence,
        repair: [&reversal, &file.repair, &file.apply]
            .into_iter()
            .flat_map(|it| lines(it))
            .collect(),
        repaired_by: file.repaired_by,
        title: compile_text("title", file.title)?,
        cause: compile_text("cause", file.cause)?,
        setup: file.setup,
        edit: file.edit,
    };
    if kind.evidence.is_empty() {
        kind.evidence.extend(kind.edit.as_ref().map(|it| it.wrong.clone()));
    }
    let values = kind.values.clone();
    check_placeholders(kind.templates(), &[&values, &setup.values])?;
    Ok(kind)
}

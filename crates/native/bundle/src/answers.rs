//! Collects the data of the page's search from the manual and the tables.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use lesson::Scene;
use look_up::registry::Resource;
use look_up::{Answers, commands, errors, flags};
use xtask::translations::{CHEAT_SHEET, COMMAND_FLAGS, ERRORS, GLOSSARY, TOOLS};

use crate::manual::{list_sections, reproduction};

pub(crate) const FILE: &str = "answers.bin";

/// # Errors
/// A file cannot be read, or an error's reproduction is invalid.
pub fn collect(root: &Path, scenes: &[Scene]) -> Result<Answers> {
    let read = |path: &str| {
        let text =
            fs::read_to_string(root.join(path)).with_context(|| format!("cannot read {path}"));
        text.map(|it| it.replace("\r\n", "\n"))
    };
    let markdown = read(ERRORS)?;
    let mut errors = errors::parse(&markdown);
    for (entry, block) in errors.iter_mut().zip(markdown.split("```sh reproduce").skip(1)) {
        let block = block.split("\n```").next().and_then(|it| it.split_once('\n'));
        let (settings, script) = block.context("a reproduction is empty")?;
        let settings = settings.split(' ').filter_map(|it| it.split_once('='));
        entry.reproduction = reproduction::link(script, settings, scenes)?;
    }

    let stored = apimachinery::resources::builtin().iter().filter(|it| !it.directory.is_empty());
    let resources = stored.map(|it| Resource {
        directory: it.directory.clone(),
        kind: it.kind.clone(),
        plural: it.plural.clone(),
        is_namespaced: it.namespaced,
    });
    Ok(Answers {
        errors,
        flag_table: flag_table::TEXT.into(),
        command_flags: flags::parse_command_flags(&read(COMMAND_FLAGS)?),
        tasks: commands::parse_tasks(&read(CHEAT_SHEET)?),
        tools: commands::parse_tools(&read(TOOLS)?),
        terms: look_up::parse_terms(&read(GLOSSARY)?),
        resources: resources.collect(),
        sections: list_sections(root, scenes)?,
    })
}

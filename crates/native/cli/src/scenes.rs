//! Scenes: prepared clusters to start from. The project's scenes are compiled into the program, and
//! others are read from a file.

use std::path::Path;

use anyhow::{Context, Error, Result};
use lesson::{Files, Problem, Scene};
use lesson_data::Inline;

use crate::output::outln;

/// The path and text of each file under `scenes/`, `fixtures/` and `setups/` in `lessons/`.
pub(crate) const BUILT_IN: &[(&str, &str)] = &include!(concat!(env!("OUT_DIR"), "/built_in.in"));

/// The path under which a scene from any other file is compiled.
const ANONYMOUS: &str = "scenes/scene.toml";

/// Whether the value of `--scene` is a path, not the name of a built-in scene.
pub(crate) fn is_file(name: &str) -> bool {
    name.to_ascii_lowercase().ends_with(".toml")
}

/// Loads a built-in scene or a scene file.
///
/// # Errors
/// The problems in the file, or the list of built-in scenes if the name is unknown.
pub(crate) fn load(name: &str) -> Result<Scene> {
    if !is_file(name) {
        let files = BUILT_IN.iter().map(|(path, text)| (path.to_string(), text.to_string()));
        let scenes = parse(&files.collect(), |file| format!("lessons/{file}"))?;
        let names: Vec<&str> = scenes.iter().map(|scene| scene.scene.name.as_str()).collect();
        let unknown = format!("unknown scene '{name}'; available scenes: {}", names.join(", "));
        return scenes.into_iter().find(|scene| scene.scene.name == name).context(unknown);
    }
    let text = crate::input::read_text(Some(name.as_ref()))?;
    // Only a scene in a lessons directory needs a name that links can use.
    let stem = Path::new(name).file_stem().unwrap_or_default().to_string_lossy();
    let mut scenes = parse(&[(ANONYMOUS.into(), text)].into(), |_| name.into())?;
    scenes.iter_mut().for_each(|scene| scene.scene.name = stem.to_string());
    scenes.into_iter().next().with_context(|| format!("{name}: the file contains no scene"))
}

/// Parses scene files. `path` gives a file's name in error messages.
fn parse(files: &Files, path: impl Fn(&str) -> String) -> Result<Vec<Scene>> {
    lesson::compile_scenes(files).map_err(|problems| {
        let line = |problem: Problem| Problem { file: path(&problem.file), ..problem }.to_string();
        Error::msg(problems.into_iter().map(line).collect::<Vec<_>>().join("\n"))
    })
}

/// Prints the scene's title, description and start script.
pub(crate) fn print_description(scene: &lesson_data::Scene) -> Result<()> {
    if let Some(text) = scene.texts.first() {
        outln!("{}\n{}", text.title, Inline::plain_text(&text.about))?;
    }
    scene.script.lines().try_for_each(|line| outln!("  {line}"))
}

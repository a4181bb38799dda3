//! Scenes: clusters to begin with. The project's own are a part of the program; others are read from a file.

use std::path::Path;

use frame::Inline;
use lab::InProcess;
use lesson::{Files, Scene};

use crate::sh;

/// Name and text of each file under `lessons/scenes/`.
const FILES: &[(&str, &str)] = &include!(concat!(env!("OUT_DIR"), "/scenes.in"));

/// The scene of that name or, with `.toml` at its end, in that file.
///
/// # Errors
/// Which ones there are, or what is wrong with the file.
pub(crate) fn find(name: &str) -> Result<Scene, String> {
    if !name.ends_with(".toml") {
        let files =
            FILES.iter().map(|(file, text)| (format!("scenes/{file}"), (*text).to_string()));
        let scenes = read(&files.collect(), "lessons/scenes")?;
        let names: Vec<&str> = scenes.iter().map(|scene| scene.scene.name.as_str()).collect();
        let unknown = format!("there is no scene {name}; there are {}", names.join(", "));
        return scenes.into_iter().find(|scene| scene.scene.name == name).ok_or(unknown);
    }
    let path = Path::new(name);
    let text = std::fs::read_to_string(path).map_err(|error| format!("{name}: {error}"))?;
    let file = path.file_name().unwrap_or_default().to_string_lossy();
    let folder = path.parent().map_or_else(String::new, |folder| folder.display().to_string());
    let scenes = read(&[(format!("scenes/{file}"), text)].into(), &folder)?;
    scenes.into_iter().next().ok_or_else(|| format!("{name}: no scene is in it"))
}

/// Reads scenes that lie in `folder`.
fn read(files: &Files, folder: &str) -> Result<Vec<Scene>, String> {
    lesson::scenes(files).map_err(|problems| {
        let lines = problems.iter().map(|problem| {
            let text = problem.to_string();
            let text = text.strip_prefix("scenes/").unwrap_or(&text).to_string();
            if folder.is_empty() { text } else { format!("{folder}/{text}") }
        });
        lines.collect::<Vec<_>>().join("\n")
    })
}

/// A session as the scene leaves it, at the same point as in the page.
///
/// # Errors
/// Why its script does not end.
pub(crate) fn begin(scene: &frame::Scene, terminal: bool) -> Result<InProcess, String> {
    let mut session = sh::boot(scene.options.clone(), terminal)?;
    if let Some(opening) = scene.opening() {
        let code = session.enter(&[opening], &mut |_| Ok(()))?;
        if code != 0 {
            return Err(format!("the start of scene {} ends with status {code}", scene.name));
        }
    }
    Ok(session)
}

/// Says what one sees, and what has run.
pub(crate) fn greet(scene: &frame::Scene) {
    if let Some(text) = scene.texts.first() {
        let words = text.about.iter().map(|word| match word {
            Inline::Text(text) | Inline::Code(text) | Inline::Strong(text) => text.as_str(),
        });
        println!("{}\n{}", text.title, words.collect::<String>());
    }
    for line in scene.script.lines() {
        println!("  {line}");
    }
}

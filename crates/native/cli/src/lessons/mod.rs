//! `etcd-lab lessons check`: the texts of the lessons are sound, and each step can be done, but not by
//! accident and not by a wrong way.

mod prove;

use std::path::Path;

use lesson::{Compiled, Files};

use crate::args::Args;
use prove::{Report, prove, prove_scene};

/// Where the lessons are, seen from the project's root.
const DIR: &str = "lessons";

pub(crate) fn run(words: &[String]) -> Result<u8, String> {
    let Some((what, words)) = words.split_first() else { return Err("check".into()) };
    let args = Args::parse(words, &["lesson", "step"])?;
    match what.as_str() {
        "check" => check(&args),
        other => Err(format!("'{other}' is not check")),
    }
}

fn check(args: &Args) -> Result<u8, String> {
    let dir = match &args.rest[..] {
        [] => DIR,
        [dir] => dir.trim_end_matches('/'),
        [_, other, ..] => return Err(format!("unexpected argument '{other}'")),
    };
    let only = args.text("lesson");
    let course = lesson::compile(&read(Path::new(dir))?);
    let is_wanted = |file: &str| {
        only.is_none_or(|id| file.split_once('/').is_none_or(|(folder, _)| folder == id))
    };
    let mut failed = 0;
    for problem in course.problems.iter().filter(|problem| is_wanted(&problem.file)) {
        println!("{dir}/{problem}");
        failed += 1;
    }
    let mut count = 0;
    for compiled in &course.lessons {
        let id = compiled.lessons.first().map_or("", |lesson| lesson.id.as_str());
        if only.is_some_and(|only| only != id) {
            continue;
        }
        count += 1;
        let (report, problems) = prove(compiled, args.text("step"))?;
        for problem in &problems {
            println!("{dir}/{problem}");
        }
        failed += problems.len();
        println!("{}", line(id, compiled, &report));
    }
    let mut scenes = 0;
    for scene in course.scenes.iter().filter(|_| only.is_none()) {
        let (name, options) = (&scene.scene.name, &scene.scene.options);
        let size = match options.machines.len() {
            0 => format!("{} members", options.members),
            count => format!("{count} machines"),
        };
        match prove_scene(scene) {
            Ok(seconds) => println!(
                "scene {name}: etcd {}, {size}, {} checks hold after {seconds} virtual s",
                options.profile,
                scene.holds.len(),
            ),
            Err(problems) => {
                for problem in &problems {
                    println!("{dir}/{problem}");
                }
                failed += problems.len();
            }
        }
        scenes += 1;
    }
    if count + scenes + failed == 0 {
        return Err(format!("no such lesson: {}", only.unwrap_or("there is none")));
    }
    println!("{count} lessons were run, {failed} problems");
    Ok(u8::from(failed > 0))
}

/// A lesson's line in the report.
fn line(id: &str, compiled: &Compiled, report: &Report) -> String {
    let languages: Vec<&str> =
        compiled.lessons.iter().map(|lesson| lesson.language.as_str()).collect();
    format!(
        "{id:<4} {:>2} steps, {:>3} right and {:>3} wrong ways, {:>2} shown, at most {:>3} words a step, {:>3} virtual s, {}",
        report.steps,
        report.right,
        report.wrong,
        report.shown,
        compiled.words_max,
        report.virtual_us.div_ceil(1_000_000),
        languages.join(" "),
    )
}

/// The texts below a folder, by their paths in it.
pub(crate) fn read(dir: &Path) -> Result<Files, String> {
    let mut files = Files::new();
    let mut folders = vec![String::new()];
    while let Some(folder) = folders.pop() {
        let path = dir.join(&folder);
        let entries = std::fs::read_dir(&path).map_err(|e| format!("{}: {e}", path.display()))?;
        for entry in entries {
            let entry = entry.map_err(|e| e.to_string())?;
            let name = format!("{folder}{}", entry.file_name().to_string_lossy());
            if entry.path().is_dir() {
                folders.push(format!("{name}/"));
            } else {
                let text = std::fs::read_to_string(entry.path());
                files.insert(name.clone(), text.map_err(|e| format!("{name}: {e}"))?);
            }
        }
    }
    Ok(files)
}

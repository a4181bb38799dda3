//! Generates the tables of lessons, scenes and flags in `docs/`.
//!
//! `UPDATE_EXPECT=1 cargo test -p publish --test docs` rewrites stale tables.

use std::path::Path;

use expect_test::expect_file;
use flag_table::Program;
use lesson_data::{Inline, LessonCard, LessonIndex, Scene};

/// The track that `docs/teaching.md` lists separately.
const DEMONSTRATIONS: &str = "class";
/// 3.3 to 3.7.
const RELEASES: usize = 5;

#[test]
fn the_docs_list_every_lesson_and_scene() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
    let course = publish::compile(&publish::read(&root.join("lessons")).expect("the lessons"));
    assert!(course.problems.is_empty(), "{:?}", course.problems);
    assert!(course.warnings.is_empty(), "{:?}", course.warnings);
    let index = &course.index;
    let tables = [("lessons", lesson_table(index)), ("demonstrations", demonstration_table(index))];
    check_page(&root.join("docs/teaching.md"), &tables);
    let groups = ["Raft scenes", "machine scenes", "Kubernetes scenes"];
    let tables = groups.map(|group| (group, scene_table(index, group)));
    check_page(&root.join("docs/scenes.md"), &tables);
}

#[test]
fn the_docs_list_every_flag() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../docs/flags.md");
    check_page(&path, &Program::ALL.map(|program| (program.name(), flag_table(program))));
}

fn flag_table(program: Program) -> String {
    let mut table = String::from("| Flag | Default | Meaning |\n|---|---|---|\n");
    for flag in flag_table::parse(flag_table::TEXT, program) {
        let code = |text: &str| if text.is_empty() { "none".into() } else { format!("`{text}`") };
        let older = flag.older_default().map(|(last, it)| format!("; up to {last} {}", code(it)));
        let default = code(flag.default) + &older.unwrap_or_default();

        let mut meaning = flag.meaning.to_string();
        meaning.extend(flag.mistake.map(|it| format!(" **Common mistake:** {it}")));
        match flag.config_key().filter(|_| program == Program::Etcd) {
            Some(key) if key != flag.name => meaning += &format!(" Key: `{key}`."),
            None if program == Program::Etcd => meaning += " It has no key.",
            _ => {}
        }
        let releases = flag.releases();
        if (1..RELEASES).contains(&releases.len()) {
            meaning += &format!(" Only in {}.", releases.join(", "));
        }
        table += &row(&[&format!("`--{}`", flag.name), &default, &meaning]);
    }
    table
}

/// Expects each table between the marker comments with its name.
fn check_page(path: &Path, tables: &[(&str, String)]) {
    let mut text = std::fs::read_to_string(path).expect("a page").replace("\r\n", "\n");
    for (name, table) in tables {
        let begin = format!("<!-- begin generated: {name} -->");
        let end = format!("<!-- end generated: {name} -->");
        let between = text.find(&begin).expect(&begin) + begin.len()..text.find(&end).expect(&end);
        text.replace_range(between, &format!("\n\n{table}\n"));
    }
    expect_file![path].assert_eq(&text);
}

fn lessons_of<'a>(index: &'a LessonIndex, track: &str) -> Vec<&'a LessonCard> {
    index.lessons.iter().filter(|card| card.track == track).collect()
}

fn lesson_table(index: &LessonIndex) -> String {
    let mut table = String::from("| Track | Lessons (minutes) | Minutes in all |\n|---|---|--:|\n");
    for track in index.tracks.iter().filter(|track| track.id != DEMONSTRATIONS) {
        let lessons: Vec<String> = lessons_of(index, &track.id)
            .iter()
            .map(|card| format!("`{}` {} ({})", card.id, card.texts[0].title, card.minutes))
            .collect();
        let minutes = lessons_of(index, &track.id).into_iter().map(|card| u32::from(card.minutes));
        let minutes = minutes.sum::<u32>().to_string();
        table += &row(&[&track.titles[0].1, &lessons.join("; "), &minutes]);
    }
    table
}

fn demonstration_table(index: &LessonIndex) -> String {
    let mut table = String::from("| Id | Title | Minutes |\n|---|---|--:|\n");
    for card in lessons_of(index, DEMONSTRATIONS) {
        table +=
            &row(&[&format!("`{}`", card.id), &card.texts[0].title, &card.minutes.to_string()]);
    }
    table
}

fn scene_group(scene: &Scene) -> &'static str {
    if scene.options.kubernetes {
        "Kubernetes scenes"
    } else if scene.options.machines.is_empty() {
        "Raft scenes"
    } else {
        "machine scenes"
    }
}

fn scene_table(index: &LessonIndex, group: &str) -> String {
    let mut scenes: Vec<&Scene> =
        index.scenes.iter().filter(|scene| scene_group(scene) == group).collect();
    scenes.sort_by(|a, b| a.name.cmp(&b.name));
    let mut table = String::from("| Name | etcd | Size | Situation |\n|---|---|---|---|\n");
    for scene in scenes {
        let size = match (scene.options.machines.len(), scene.options.members) {
            (0, 1) => "1 member".to_owned(),
            (0, members) => format!("{members} members"),
            (1, _) => "1 machine".to_owned(),
            (machines, _) => format!("{machines} machines"),
        };
        let about: String = scene.texts[0].about.iter().map(markdown).collect();
        // The rest tells the user what to try, which the open scene shows.
        let situation = about.split(". ").next().unwrap_or_default();
        table += &row(&[&format!("`{}`", scene.name), &scene.options.profile, &size, situation]);
    }
    table
}

fn markdown(inline: &Inline) -> String {
    match inline {
        Inline::Code(text) => format!("`{text}`"),
        Inline::Strong(text) => format!("**{text}**"),
        other => Inline::plain_text(std::slice::from_ref(other)),
    }
}

fn row(cells: &[&str]) -> String {
    let cells: Vec<String> = cells.iter().map(|cell| cell.replace('|', "\\|")).collect();
    format!("| {} |\n", cells.join(" | "))
}

//! Checks that the links into the lab, such as `?lesson=v1`, name something that exists.

use lesson::{Course, LabLink, Problem, Sources};

/// The built-in incidents, exams and puzzles, as the parameter that opens each and its id.
const BUILT_IN: &[(&str, &str)] = &include!(concat!(env!("OUT_DIR"), "/built_in_ids.in"));

/// Where a link leads.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Target {
    /// A built-in item that a course does not have if it replaces the built-in lessons.
    Replaceable,
    Missing,
}

/// The links that do not lead to the course itself or to something that every lab has.
pub(super) fn check(sources: &Sources, course: &Course) -> Vec<(Target, Problem)> {
    let mut found = Vec::new();
    for link in sources.lab_links() {
        let LabLink { file, line, url } = &link;
        // Another course has its own items, and a scenario's placeholder has several values.
        if link.parameter("course").is_some() || url.contains("{{") {
            continue;
        }
        for kind in ["lesson", "incident", "exam", "puzzle", "drill", "scene", "story"] {
            let Some(id) = link.parameter(kind) else { continue };
            let is_built_in = BUILT_IN.contains(&(kind, id))
                || kind == "lesson" && sources.external_lessons.contains(id);
            let (target, text) = if has_item(sources, course, kind, id) {
                let step = link.parameter("step").filter(|_| kind == "lesson");
                let Some(step) = step.filter(|it| lacks_step(course, id, it)) else { continue };
                (Target::Missing, format!("lesson {id} has no step {step}"))
            } else if is_built_in {
                (Target::Replaceable, format!("--lessons leaves out the built-in {kind} {id}"))
            } else {
                (Target::Missing, format!("there is no {kind} {id}"))
            };
            let text = format!("the link to `{url}` leads nowhere: {text}");
            found.push((target, Problem { file: file.clone(), line: *line, text }));
        }
    }
    found
}

/// An item with errors counts too, since those are reported already.
fn has_item(sources: &Sources, course: &Course, kind: &str, id: &str) -> bool {
    match kind {
        "lesson" => sources.has_text(&format!("{id}/lesson.toml")),
        "incident" | "exam" => sources.has_text(&format!("{kind}s/{id}/{kind}.toml")),
        "drill" => {
            sources.external_drills.contains(id) || course.drills.iter().any(|it| it.id == id)
        }
        "story" => lesson_data::presentation::parse_story_link(id).is_some(),
        // A question of the whiteboard is all in its id.
        "puzzle" if id.starts_with("logs-") => true,
        _ => sources.has_text(&format!("{kind}s/{id}.toml")),
    }
}

fn lacks_step(course: &Course, lesson: &str, step: &str) -> bool {
    let card = course.index.lessons.iter().find(|it| it.id == lesson);
    step != "end" && card.is_some_and(|card| card.steps.iter().all(|it| it != step))
}

//! Combines an author's items with the built-in ones, whether those are kept or not.
//!
//! The author's id always wins. Otherwise a new built-in item could break a course that is in use.

use lesson::{Course, Problem, Sources};
use lesson_data::library::Category;

use crate::Indexes;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    Lesson,
    Incident,
    Exam,
    Puzzle,
    Path,
}

impl Kind {
    fn name(self) -> &'static str {
        match self {
            Kind::Lesson => "lesson",
            Kind::Incident => "incident",
            Kind::Exam => "exam",
            Kind::Puzzle => "puzzle",
            Kind::Path => "path",
        }
    }
}

/// An author's item, and the place that defines it.
struct Item {
    kind: Kind,
    id: String,
    file: String,
    line: u32,
}

/// Removes each built-in item whose id the author uses, and adds a warning to `course`.
pub(crate) fn resolve(built_in: &mut Indexes, course: &mut Course) {
    for item in list_items(course) {
        if has_item(built_in, &item) {
            remove_built_in(built_in, &item);
            let Item { kind, id, file, line } = item;
            let kind = kind.name();
            let text = format!("this replaces the built-in {kind} {id}; rename yours to keep both");
            course.warnings.push(Problem { file, line, text });
        }
    }
}

/// Removes the prerequisites and the entries of paths that name a built-in lesson which `built_in`
/// lacks, and adds a warning to `course`.
pub(crate) fn drop_absent_lessons(built_in: &Indexes, sources: &Sources, course: &mut Course) {
    let present = built_in.lesson_ids();
    let is_absent = |id: &String| {
        sources.external_lessons.contains(id)
            && !present.contains(id)
            && !sources.has_text(&format!("{id}/lesson.toml"))
    };
    let Course { index, catalogue, outline, warnings, .. } = course;
    let mut drop_from = |ids: &mut Vec<String>, file: String, line| {
        for id in ids.extract_if(.., |id| is_absent(id)) {
            let text = format!(
                "where this course replaces the built-in lessons, the reference to {id} is left out"
            );
            warnings.push(Problem { file: file.clone(), line, text });
        }
    };
    for card in &mut index.lessons {
        drop_from(&mut card.prerequisites, format!("{}/lesson.toml", card.id), 1);
    }
    for path in &mut outline.paths {
        drop_from(&mut path.lessons, "index.toml".into(), path.line);
        path.chapters.iter_mut().for_each(|it| it.lessons.retain(|id| !is_absent(id)));
        path.chapters.retain(|it| !it.lessons.is_empty());
    }
    outline.paths.retain(|path| !path.lessons.is_empty());
    let tasks = catalogue.exams.iter_mut().flat_map(|it| it.all_tasks_mut());
    let incidents = catalogue.incidents.iter_mut().map(|it| &mut it.scenario);
    for scenario in incidents.chain(tasks.map(|it| &mut it.scenario)) {
        scenario.lessons.retain(|id| !is_absent(id));
    }
}

fn list_items(Course { index, catalogue, outline, .. }: &Course) -> Vec<Item> {
    let item = |kind, id: &str, file| Item { kind, id: id.into(), file, line: 1 };
    let mut items = Vec::new();
    for id in index.lessons.iter().map(|card| &card.id) {
        items.push(item(Kind::Lesson, id, format!("{id}/lesson.toml")));
    }
    for id in catalogue.incidents.iter().map(|incident| &incident.scenario.id) {
        items.push(item(Kind::Incident, id, format!("incidents/{id}/incident.toml")));
    }
    for id in catalogue.exams.iter().map(|exam| &exam.id) {
        items.push(item(Kind::Exam, id, format!("exams/{id}/exam.toml")));
    }
    for id in catalogue.puzzles.iter().map(|puzzle| &puzzle.id) {
        items.push(item(Kind::Puzzle, id, format!("puzzles/{id}.toml")));
    }
    for path in &outline.paths {
        items.push(Item { line: path.line, ..item(Kind::Path, &path.id, "index.toml".into()) });
    }
    items
}

fn has_item(Indexes { index, catalogue, contents, .. }: &Indexes, item: &Item) -> bool {
    match item.kind {
        Kind::Lesson => index.lessons.iter().any(|card| card.id == item.id),
        Kind::Incident => catalogue.incident(&item.id).is_some(),
        Kind::Exam => catalogue.exam(&item.id).is_some(),
        Kind::Puzzle => catalogue.puzzles.iter().any(|puzzle| puzzle.id == item.id),
        Kind::Path => contents.paths.iter().any(|path| path.id == item.id),
    }
}

/// The other built-in items stop referring to it, because they do not mean the author's.
fn remove_built_in(built_in: &mut Indexes, Item { kind, id, .. }: &Item) {
    let Indexes { index, catalogue, contents, .. } = built_in;
    let mut remove_documents =
        |category| contents.documents.retain(|it| it.category != category || it.id != *id);
    match kind {
        Kind::Lesson => {
            remove_documents(Category::Lessons);
            index.lessons.retain(|card| card.id != *id);
            let prerequisites = index.lessons.iter_mut().map(|card| &mut card.prerequisites);
            let paths = contents.paths.iter_mut().flat_map(|path| {
                path.chapters.iter_mut().map(|it| &mut it.lessons).chain([&mut path.lessons])
            });
            prerequisites.chain(paths).for_each(|ids| ids.retain(|it| it != id));
        }
        Kind::Incident => {
            remove_documents(Category::Incidents);
            catalogue.incidents.retain(|incident| incident.scenario.id != *id);
        }
        Kind::Exam => catalogue.exams.retain(|exam| exam.id != *id),
        Kind::Puzzle => catalogue.puzzles.retain(|puzzle| puzzle.id != *id),
        Kind::Path => contents.paths.retain(|path| path.id != *id),
    }
}

#[cfg(test)]
mod tests {
    use lesson_data::LessonCard;

    use super::*;

    fn cards(ids: [&str; 3], track: &str) -> Vec<LessonCard> {
        let prerequisites = vec!["v1".into(), "new".into()];
        let card = LessonCard { track: track.into(), prerequisites, ..LessonCard::default() };
        Vec::from(ids.map(|id| LessonCard { id: id.into(), ..card.clone() }))
    }

    #[test]
    fn an_authors_id_wins_and_built_in_items_stop_referring_to_it() {
        let mut built_in = Indexes::default();
        built_in.index.lessons = cards(["v1", "new", "v2"], "built-in");
        let lessons = vec!["v1".into(), "new".into()];
        built_in.contents.paths.push(lesson_data::library::Path { lessons, ..Default::default() });
        let mut course = Course::default();
        course.index.lessons = cards(["v1", "own", "mine"], "own");

        resolve(&mut built_in, &mut course);

        let ids = |cards: &[LessonCard]| Vec::from_iter(cards.iter().map(|it| it.id.clone()));
        assert_eq!(ids(&built_in.index.lessons), ["new", "v2"]);
        assert_eq!(ids(&course.index.lessons), ["v1", "own", "mine"]);
        assert_eq!(built_in.index.lessons[1].prerequisites, ["new"]);
        assert_eq!(built_in.contents.paths[0].lessons, ["new"]);
        let warned = Vec::from_iter(course.warnings.iter().map(|it| &it.file));
        assert!(course.problems.is_empty() && warned == ["v1/lesson.toml"], "{warned:?}");
    }
}

//! Decides between a built-in item and an author's that have the same id.
//!
//! Links, saved progress and results refer to an item by its id, so an author may not take one of the
//! reserved ids. That list never grows: a later built-in id may already be in use in an author's course,
//! which must still load. The author's item then replaces the built-in one.

use draw::library::Category;
use lesson::{Course, Problem};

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

    fn reserves(self, id: &str) -> bool {
        let ids = match self {
            Kind::Lesson => {
                "c1 c2 c3 c4 c5 c6 c7 c8 c9 d1 d2 d3 d4 d5 d6 h1 h2 h3 h4 h5 h6 h7 i1 i2 i3 k1 k2 k3 \
                 k4 k5 k6 k7 k8 k9 k10 k11 k12 k13 k14 o1 o2 o3 o4 o5 o6 o7 o8 o9 p1 p2 p3 r1 r2 r3 \
                 r4 r5 t1 t2 t3 t4 v1 v2 v3 v4 v5 w1 w2 w3 w4 w5"
            }
            Kind::Incident => {
                "api-server-down cluster-id-mismatch corrupt-member expired-certificates \
                 flapping-leader lost-quorum quota slow-disk stale-caches stuck-learner"
            }
            Kind::Exam => "cka cks",
            Kind::Puzzle => {
                "blind-append cloudflare deposed-commit double-vote early-read figure-8 \
                 first-election forgotten-entry forgotten-vote isolated-leader late-commit \
                 late-confirmation longest-log never-committed partial-partition skipped-entry \
                 stale-candidate stale-read stuck-client two-leaders two-removals wrong-entry"
            }
            Kind::Path => "basics cka production",
        };
        ids.split(' ').any(|reserved| reserved == id)
    }
}

/// An author's item, and the place that defines it.
struct Item {
    kind: Kind,
    id: String,
    file: String,
    line: u32,
}

/// Removes one item of each clash, and adds a problem or a warning to `course`.
pub(crate) fn resolve(built_in: &mut Indexes, course: &mut Course) {
    for item in list_items(course) {
        if !has_item(built_in, &item) {
            continue;
        }

        let Item { kind, id, .. } = &item;
        let report = |text| Problem { file: item.file.clone(), line: item.line, text };
        if kind.reserves(id) {
            remove_own(course, &item);
            course.problems.push(report(format!(
                "a built-in {} already has the id {id}; rename yours, \
                 or use --lessons to replace all built-in lessons",
                kind.name()
            )));
        } else {
            remove_built_in(built_in, &item);
            course.warnings.push(report(format!(
                "this replaces the built-in {} {id}; rename yours to keep both",
                kind.name()
            )));
        }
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

fn remove_own(course: &mut Course, Item { kind, id, file, .. }: &Item) {
    let Course { index, catalogue, outline, lessons, scenarios, .. } = course;
    match kind {
        Kind::Lesson => {
            index.lessons.retain(|card| card.id != *id);
            lessons.retain(|lesson| lesson.manifest != *file);
        }
        Kind::Incident => {
            catalogue.incidents.retain(|incident| incident.scenario.id != *id);
            scenarios.retain(|scenario| scenario.dir != format!("incidents/{id}"));
        }
        Kind::Exam => catalogue.exams.retain(|exam| exam.id != *id),
        Kind::Puzzle => catalogue.puzzles.retain(|puzzle| puzzle.id != *id),
        Kind::Path => outline.paths.retain(|path| path.id != *id),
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
    fn a_reserved_id_is_refused_and_a_later_one_gives_way() {
        let mut built_in = Indexes::default();
        built_in.index.lessons = cards(["v1", "new", "v2"], "built-in");
        let lessons = vec!["v1".into(), "new".into()];
        built_in.contents.paths.push(draw::library::Path { lessons, ..Default::default() });
        let mut course = Course::default();
        course.index.lessons = cards(["v1", "new", "mine"], "own");

        resolve(&mut built_in, &mut course);

        let ids = |cards: &[LessonCard]| Vec::from_iter(cards.iter().map(|it| it.id.clone()));
        assert_eq!(ids(&built_in.index.lessons), ["v1", "v2"]);
        assert_eq!(ids(&course.index.lessons), ["new", "mine"]);
        assert_eq!(built_in.index.lessons[1].prerequisites, ["v1"]);
        assert_eq!(built_in.contents.paths[0].lessons, ["v1"]);
        let files = |all: &[Problem]| Vec::from_iter(all.iter().map(|it| it.file.clone()));
        assert_eq!(files(&course.problems), ["v1/lesson.toml"]);
        assert_eq!(files(&course.warnings), ["new/lesson.toml"]);
    }
}

//! Which lesson comes next. Every button and mark that names one asks here. Pure.

use super::Learner;
use super::drill_set::DrillSet;
use crate::activity::learner::progress::Progress;
use crate::activity::link::Link;
use crate::activity::workbench::library::Library;
use crate::activity::workbench::page::PageState;
use crate::browser::storage::Stores;
use crate::session::params::LessonLink;
use crate::session::stored::{self, Summary};
use lesson_data::library::{Contents, Path, is_demonstration};
use lesson_data::{Chapter, LessonCard, LessonIndex};

#[derive(Clone, Copy)]
pub(crate) struct Course<'c> {
    pub(crate) index: &'c LessonIndex,
    pub(crate) contents: &'c Contents,
    pub(crate) progress: &'c Progress,
}

impl<'c> Course<'c> {
    /// `None` while the index or the contents are loading. Without contents, it has no paths.
    pub(crate) fn new(library: &'c Library, learner: &'c Learner) -> Option<Course<'c>> {
        static NO_CONTENTS: Contents = Contents::EMPTY;
        let contents = library.contents.as_ref()?.as_deref().unwrap_or(&NO_CONTENTS);
        Some(Course { index: library.index()?, contents, progress: &learner.progress })
    }

    pub(crate) fn of(page: &'c PageState) -> Option<Course<'c>> {
        Course::new(&page.library, &page.learner)
    }

    pub(crate) fn card(self, id: &str) -> Option<&'c LessonCard> {
        self.index.lessons.iter().find(|card| card.id == id)
    }

    /// The learner's path.
    pub(crate) fn path(self) -> Option<&'c Path> {
        let paths = &self.contents.paths;
        paths.iter().find(|path| path.id == self.progress.path_id()).or(paths.first())
    }

    pub(crate) fn lessons_of(self, path: &Path) -> Vec<&'c LessonCard> {
        path.lessons.iter().filter_map(|id| self.card(id)).collect()
    }

    /// The chapter of the learner's path that has this lesson, once all its lessons are finished.
    pub(crate) fn finished_chapter(self, lesson: &str) -> Option<&'c Chapter> {
        let is_finished =
            |id: &String| self.card(id).is_none_or(|it| self.progress.is_finished(it));
        let mut chapters = self.path()?.chapters.iter();
        let chapter = chapters.find(|it| it.lessons.iter().any(|id| id == lesson))?;
        chapter.lessons.iter().all(is_finished).then_some(chapter)
    }

    /// The lesson that the learner is in the middle of, or else the one after the latest.
    pub(crate) fn next(self) -> Option<&'c LessonCard> {
        let place = self.progress.last_position.as_ref().and_then(|(id, _)| self.card(id));
        let latest = place.or_else(|| self.card(self.progress.latest_lesson.as_deref()?));
        let is_begun = |card| place.is_some() || self.progress.completed_steps(card) > 0;
        match latest {
            Some(card) if !self.progress.is_finished(card) && is_begun(card) => Some(card),
            Some(card) if self.progress.is_finished(card) => self.after(card),
            _ => self.first_unfinished(None),
        }
    }

    /// The next unfinished lesson on the learner's path, else in the same track, else on any path. Only
    /// a class demonstration leads to another one.
    pub(crate) fn after(self, current: &'c LessonCard) -> Option<&'c LessonCard> {
        let following = |cards: Vec<&'c LessonCard>| {
            let mut rest = cards.into_iter().skip_while(|card| card.id != current.id);
            rest.find(|card| self.is_open(card, Some(current)))
        };
        let track = self.index.lessons.iter().filter(|card| card.track == current.track);
        let chosen = self.path().filter(|path| path.lessons.contains(&current.id));
        let on_path = |path| following(self.lessons_of(path));
        let next = match chosen {
            Some(path) => on_path(path),
            None => {
                following(track.collect()).or_else(|| self.contents.paths.iter().find_map(on_path))
            }
        };
        next.or_else(|| self.first_unfinished(Some(current)))
    }

    /// The next lesson if it is one of these, or else one that was begun, or the first unfinished.
    pub(crate) fn next_among(self, cards: &[&'c LessonCard]) -> Option<&'c LessonCard> {
        let unfinished = || cards.iter().copied().filter(|card| !self.progress.is_finished(card));
        let next = self.next().filter(|next| cards.iter().any(|card| card.id == next.id));
        let is_begun = |card: &&LessonCard| self.progress.completed_steps(card) > 0;
        next.or_else(|| unfinished().find(|card| is_begun(card) && !is_demonstration(card)))
            .or_else(|| unfinished().next())
    }

    fn first_unfinished(self, current: Option<&LessonCard>) -> Option<&'c LessonCard> {
        let on_path = self.path().map(|path| self.lessons_of(path)).unwrap_or_default();
        on_path.into_iter().chain(&self.index.lessons).find(|card| self.is_open(card, current))
    }

    fn is_open(self, card: &LessonCard, current: Option<&LessonCard>) -> bool {
        !self.progress.is_finished(card)
            && current.is_none_or(|current| current.id != card.id)
            && is_demonstration(card) == current.is_some_and(is_demonstration)
    }
}

pub(crate) enum LastActivity {
    Link(Link),
    /// With the key of its session.
    Playground(String),
}

impl super::Learner {
    /// What the front page continues.
    pub(crate) fn last_activity(&self, stores: &Stores) -> Option<LastActivity> {
        let of_session = |summary: Summary| match Link::from_params(&summary.params()) {
            Link::Playground => {
                summary.session(stores).map(|_| LastActivity::Playground(summary.key))
            }
            link => Some(LastActivity::Link(link)),
        };
        let marked = stores.read(stored::LAST_KEY).and_then(|key| {
            match DrillSet::unfinished(stores, &key) {
                Some(set) => {
                    set.store(stores);
                    set.link().map(LastActivity::Link)
                }
                None => of_session(stored::read(stores, &key)?.0),
            }
        });
        let place = || {
            let (lesson, step) = self.progress.last_position.clone()?;
            Some(LastActivity::Link(Link::Lesson(LessonLink {
                lesson,
                step: (step == "end").then_some(step),
            })))
        };
        marked
            .or_else(place)
            .or_else(|| of_session(stored::summaries(stores, "").into_iter().next()?))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::learner::progress::StepOutcome;
    use lesson_data::library::TEACHER_AUDIENCE;

    /// The next lesson once these are finished, in this order.
    fn next(path: Option<&str>, finished: &[&str]) -> Option<String> {
        let card = |id: &str| LessonCard {
            id: id.into(),
            track: id[..1].into(),
            audience: vec![if id.starts_with('c') { TEACHER_AUDIENCE } else { "cka" }.into()],
            steps: vec!["a".into()],
            ..LessonCard::default()
        };
        let lessons = ["v1", "v2", "v3", "r1", "r2", "d1", "c1", "c2"].map(card).into();
        let index = LessonIndex { lessons, ..LessonIndex::default() };
        let paths = [("kubernetes", "v1 r2"), ("basics", "v1 r1 r2 v2 v3"), ("cka", "v1 d1 c1")];
        let paths = paths.map(|(id, lessons)| Path {
            id: id.into(),
            lessons: lessons.split(' ').map(String::from).collect(),
            ..Path::default()
        });
        let contents = Contents { paths: paths.into(), ..Contents::default() };
        let mut progress = Progress::default();
        finished.iter().for_each(|id| progress.record_step(id, "a", StepOutcome::Unaided));
        progress.path = path.map(String::from);
        progress.latest_lesson = finished.last().map(|id| id.to_string());
        let progress = Progress::parse(&progress.to_text()).expect("it was just written");
        let course = Course { index: &index, contents: &contents, progress: &progress };
        let next = course.next();
        let all: Vec<&LessonCard> = index.lessons.iter().collect();
        assert!(next.is_none() || course.next_among(&all) == next, "the library disagrees");
        next.map(|card| card.id.clone())
    }

    #[test]
    fn a_new_learner_stays_on_the_default_path_and_finishes_a_chapter_with_all_its_lessons() {
        let card =
            |id: &str| LessonCard { id: id.into(), steps: vec!["a".into()], ..Default::default() };
        let index = LessonIndex { lessons: ["v1", "k1"].map(card).into(), ..Default::default() };
        let chapter = Chapter { lessons: vec!["v1".into(), "k1".into()], ..Chapter::default() };
        let paths = [("basics", Vec::new()), ("kubernetes", vec![chapter])]
            .map(|(id, chapters)| Path { id: id.into(), chapters, ..Path::default() });
        let contents = Contents { paths: paths.into(), ..Contents::default() };
        let mut progress = Progress::default();
        for (lesson, is_finished) in [("k1", false), ("v1", true)] {
            progress.complete_step(lesson, "a", StepOutcome::Unaided);
            let course = Course { index: &index, contents: &contents, progress: &progress };
            assert_eq!(course.finished_chapter(lesson).is_some(), is_finished);
        }
    }

    #[test]
    fn the_next_lesson_follows_the_path_or_track_and_is_neither_done_nor_a_demonstration() {
        for (path, finished, expected) in [
            (None, &[][..], Some("v1")),
            // Only an older version has stored progress without a path.
            (None, &["v1"], Some("r1")),
            (Some("kubernetes"), &["v1"], Some("r2")),
            (Some("basics"), &["v1"], Some("r1")),
            (Some("basics"), &["v1", "v2", "r1", "r2"], Some("v3")),
            (Some("basics"), &["v3"], Some("v1")),
            (Some("cka"), &["v1"], Some("d1")),
            (Some("cka"), &["v2"], Some("v3")),
            (Some("cka"), &["v1", "d1"], Some("v2")),
            (None, &["c1"], Some("c2")),
            (None, &["v1", "v2", "v3", "r1", "r2", "d1"], None),
        ] {
            assert_eq!(next(path, finished).as_deref(), expected, "{path:?} {finished:?}");
        }
    }
}

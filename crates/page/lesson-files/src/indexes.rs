//! The files that list a page's lessons, and how an author's lessons are added to them.

use std::collections::BTreeSet;

use drills::Pattern;
use lesson::{BundleFile, CATALOGUE_FILE, FIRST_LANGUAGE, INDEX_FILE};
use lesson_data::LessonIndex;
use lesson_data::library::{Category, Contents, SearchDocument, TEACHER_AUDIENCE};
use practice::Catalogue;
use practice::faults::{self, Faults};

use crate::{DRILLS_FILE, LIBRARY_FILE};

/// The decoded [`INDEXES`](crate::INDEXES) of a page. The default lists nothing.
#[derive(Clone, Debug, Default)]
pub struct Indexes {
    pub index: LessonIndex,
    pub catalogue: Catalogue,
    pub contents: Contents,
    pub drills: Vec<Pattern>,
    pub faults: Faults,
}

impl Indexes {
    /// `read` returns a file by its name before hashing.
    ///
    /// # Errors
    /// A file is missing or cannot be decoded.
    pub fn decode(read: impl Fn(&str) -> Option<Vec<u8>>) -> Result<Indexes, String> {
        let decode = || {
            Some(Indexes {
                index: primitives::decode(&read(INDEX_FILE)?).ok()?,
                catalogue: primitives::decode(&read(CATALOGUE_FILE)?).ok()?,
                contents: primitives::decode(&read(LIBRARY_FILE)?).ok()?,
                drills: primitives::decode(&read(DRILLS_FILE)?).ok()?,
                faults: primitives::decode(&read(faults::FILE)?).ok()?,
            })
        };
        decode().ok_or_else(|| "the page's lessons are damaged or from another version".into())
    }

    /// Only the drills of a page's [`DRILLS_FILE`], or nothing if that cannot be decoded.
    pub fn of_drills(file: &[u8]) -> Indexes {
        Indexes { drills: primitives::decode(file).unwrap_or_default(), ..Indexes::default() }
    }

    pub fn lesson_ids(&self) -> BTreeSet<String> {
        self.index.lessons.iter().map(|card| card.id.clone()).collect()
    }

    /// The kinds of content that are not listed, for the `data-missing` attribute of the page.
    pub fn missing_content(&self) -> String {
        let audiences = || self.index.lessons.iter().flat_map(|card| &card.audience);
        let kinds = [
            ("cka", audiences().all(|it| it != "cka")),
            ("demonstrations", audiences().all(|it| it != TEACHER_AUDIENCE)),
            ("incidents", self.catalogue.incidents.is_empty() && self.faults.kinds.is_empty()),
            ("faults", self.faults.kinds.is_empty()),
            ("exams", self.catalogue.exams.is_empty()),
            ("puzzles", self.catalogue.puzzles.is_empty()),
        ];
        let missing = kinds.into_iter().filter_map(|(kind, is_missing)| is_missing.then_some(kind));
        Vec::from_iter(missing).join(" ")
    }

    /// The encoded index and catalogue by file name, with only English and `language`.
    pub fn encode_for(&self, language: &str) -> [(&'static str, Vec<u8>); 2] {
        let is_kept = |code: &str| code == language || code == FIRST_LANGUAGE;
        let mut index = self.index.clone();
        let mut catalogue = self.catalogue.clone();
        index.tracks.iter_mut().for_each(|track| track.titles.retain(|it| is_kept(&it.0)));
        index.scenes.iter_mut().for_each(|scene| scene.texts.retain(|it| is_kept(&it.language)));
        let mut cards = Vec::from_iter(index.lessons.iter_mut().map(|it| &mut it.texts));
        cards.extend(catalogue.incidents.iter_mut().map(|it| &mut it.scenario.texts));
        cards.extend(catalogue.puzzles.iter_mut().map(|it| &mut it.texts));
        for exam in &mut catalogue.exams {
            exam.texts.retain(|it| is_kept(&it.language));
            cards.extend(exam.all_tasks_mut().map(|it| &mut it.scenario.texts));
        }
        cards.into_iter().for_each(|texts| texts.retain(|it| is_kept(&it.language)));
        [(INDEX_FILE, primitives::encode(&index)), (CATALOGUE_FILE, primitives::encode(&catalogue))]
    }

    pub(crate) fn encode(&self) -> [BundleFile; 5] {
        [
            (CATALOGUE_FILE, primitives::encode(&self.catalogue)),
            (INDEX_FILE, primitives::encode(&self.index)),
            (LIBRARY_FILE, primitives::encode(&self.contents)),
            (DRILLS_FILE, primitives::encode(&self.drills)),
            (faults::FILE, primitives::encode(&self.faults)),
        ]
        .map(|(file, bytes)| BundleFile { source: file.into(), name: file.into(), bytes })
    }

    /// These drills and an author's, sorted by topic. As with scenes, the author's may replace one.
    pub(crate) fn drills_with(&self, own: Vec<Pattern>) -> Vec<Pattern> {
        let kept = self.drills.iter().filter(|old| own.iter().all(|it| it.id != old.id));
        let mut drills = Vec::from_iter(kept.cloned());
        for pattern in own {
            // Only `drills check` needs the other attempts.
            let (alternatives, excuses, wrong_attempts) = Default::default();
            drills.push(Pattern { alternatives, excuses, wrong_attempts, ..pattern });
        }
        drills.sort_by_key(|pattern| pattern.topic);
        drills
    }

    /// Adds the items of `added`. It has all drills and scenes, including the built-in ones.
    pub(crate) fn extend(&mut self, added: Indexes) {
        let Indexes { index, catalogue, contents, drills, faults } = self;
        faults.extend(added.faults);
        let is_new_track = |id: &str| index.tracks.iter().all(|track| track.id != id);
        let subtitles = added.contents.subtitles.into_iter();
        contents.subtitles.extend(subtitles.filter(|(track, _)| is_new_track(track)));
        let tracks = added.index.tracks.into_iter().filter(|track| is_new_track(&track.id));
        let tracks: Vec<_> = tracks.collect();
        index.tracks.extend(tracks);
        index.lessons.extend(added.index.lessons);
        index.lessons.sort_by_key(|card| index.tracks.iter().position(|it| it.id == card.track));
        catalogue.incidents.extend(added.catalogue.incidents);
        catalogue.incidents.sort_by_key(|incident| incident.level);
        catalogue.exams.extend(added.catalogue.exams);
        catalogue.puzzles.extend(added.catalogue.puzzles);
        contents.paths.extend(added.contents.paths);
        (*drills, contents.drills) = (added.drills, added.contents.drills);
        // The existing documents of drills and unchanged scenes are kept, because they have keywords.
        let is_unchanged = |name: &str| {
            index.scenes.iter().any(|it| it.name == name && added.index.scenes.contains(it))
        };
        contents.documents.retain(|it| it.category != Category::Scenes || is_unchanged(&it.id));
        let is_new = |new: &SearchDocument| {
            !contents.documents.iter().any(|it| it.category == new.category && it.id == new.id)
        };
        let documents: Vec<_> = added.contents.documents.into_iter().filter(is_new).collect();
        contents.documents.extend(documents);
        index.scenes = added.index.scenes;
    }
}

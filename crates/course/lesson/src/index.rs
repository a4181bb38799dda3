//! `index.toml`: the tracks, and which lessons each has, in order.

use std::collections::BTreeMap;

use frame::TrackCard;
use serde::Deserialize;
use toml::Spanned;

use crate::manifest::{line_at, read};
use crate::validate::Problems;
use crate::{FIRST_LANGUAGE, Files};

/// The file's name.
pub(crate) const INDEX: &str = "index.toml";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Index {
    #[serde(default, rename = "track")]
    tracks: Vec<TrackRow>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct TrackRow {
    id: Spanned<String>,
    /// By language.
    title: BTreeMap<String, String>,
    lessons: Vec<Spanned<String>>,
}

/// A lesson and its track.
pub(crate) struct Entry {
    pub(crate) track: String,
    pub(crate) id: String,
}

/// Reads the index and checks that it lists every lesson directory exactly once.
pub(crate) fn tracks(files: &Files, problems: &mut Problems) -> (Vec<TrackCard>, Vec<Entry>) {
    let Some(text) = files.get(INDEX) else {
        problems.add(INDEX, 1, "this file is missing");
        return Default::default();
    };
    let index: Index = match read(INDEX, text) {
        Ok(index) => index,
        Err(problem) => {
            problems.push(problem);
            return Default::default();
        }
    };
    let (mut tracks, mut entries) = (Vec::<TrackCard>::new(), Vec::<Entry>::new());
    for row in index.tracks {
        let line = line_at(text, row.id.span().start);
        let track = row.id.into_inner();
        if tracks.iter().any(|other| other.id == track) {
            problems.add(INDEX, line, &format!("there are two tracks {track}"));
        }
        for id in row.lessons {
            let line = line_at(text, id.span().start);
            let id = id.into_inner();
            if entries.iter().any(|other| other.id == id) {
                problems.add(INDEX, line, &format!("lesson {id} is here twice"));
                continue;
            }
            if !files.contains_key(&format!("{id}/lesson.toml")) {
                problems.add(INDEX, line, &format!("there is no {id}/lesson.toml"));
                continue;
            }
            entries.push(Entry { track: track.clone(), id });
        }
        let mut titles: Vec<(String, String)> = row.title.into_iter().collect();
        titles.sort_by_key(|(language, _)| language != FIRST_LANGUAGE);
        if titles.first().is_none_or(|(language, _)| language != FIRST_LANGUAGE) {
            problems.add(INDEX, line, &format!("track {track} has no title in {FIRST_LANGUAGE}"));
        }
        tracks.push(TrackCard { id: track, titles });
    }
    for path in files.keys() {
        if let Some(id) = path.strip_suffix("/lesson.toml")
            && !entries.iter().any(|entry| entry.id == id)
        {
            problems.add(path, 1, &format!("no track in {INDEX} has this lesson"));
        }
    }
    (tracks, entries)
}

//! Finds what lessons refer to: files, for a directory on a web server, which cannot be listed, and
//! the targets of links into the lab.

use std::collections::BTreeSet;

use percent_encoding::percent_decode_str;
use pulldown_cmark::{Event, Parser, Tag};
use serde::Deserialize;

use crate::Sources;
use crate::index::{INDEX, listed_lessons};
use crate::manifest::{line_at, parse_toml};

/// A lesson's manifest, and its texts in the page's languages.
const LESSON_FILES: [&str; 4] = ["lesson.toml", "en.md", "de.md", "zh.md"];

#[derive(Deserialize)]
struct Start {
    scene: Option<String>,
    fixture: Option<String>,
}

/// A link into the lab, such as `?lesson=v1`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LabLink {
    pub file: String,
    pub line: u32,
    pub url: String,
}

impl LabLink {
    pub fn parameter(&self, name: &str) -> Option<&str> {
        let query = self.url.split('#').next()?.split_once('?')?.1;
        query.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))
    }
}

impl Sources {
    /// The links into the lab in the texts of lessons, scenarios and scenes.
    pub fn lab_links(&self) -> Vec<LabLink> {
        let mut links = Vec::new();
        let has_markdown = |file: &str| file.ends_with(".md") || file.starts_with("scenes/");
        for (file, text) in self.texts().filter(|(file, _)| has_markdown(file)) {
            for (event, range) in Parser::new(text).into_offset_iter() {
                if let Event::Start(Tag::Link { dest_url, .. }) = event
                    && dest_url.trim_start_matches("./").starts_with('?')
                {
                    let line = line_at(text, range.start);
                    links.push(LabLink { file: file.into(), line, url: dest_url.to_string() });
                }
            }
        }
        links
    }

    /// The paths that the texts so far refer to. They need not exist, but none leaves the directory.
    pub fn referenced_paths(&self) -> BTreeSet<String> {
        let mut paths = BTreeSet::new();
        for (path, text) in self.texts() {
            let (dir, name) = path.rsplit_once('/').unwrap_or_default();
            if path == INDEX {
                for id in listed_lessons(text) {
                    paths.extend(LESSON_FILES.map(|name| format!("{id}/{name}")));
                }
            } else if name.ends_with(".md") {
                for event in Parser::new(text) {
                    if let Event::Start(Tag::Image { dest_url, .. }) = event {
                        let name = percent_decode_str(dest_url.trim_start_matches("./"));
                        paths.insert(format!("{dir}/{}", name.decode_utf8_lossy()));
                    }
                }
            } else if name == "lesson.toml"
                && let Ok(Start { scene, fixture }) = parse_toml(path, text)
            {
                paths.extend(scene.map(|name| format!("scenes/{name}.toml")));
                paths.extend(fixture.map(|name| format!("fixtures/{name}.txt")));
            }
        }
        let is_plain = |part: &str| !part.is_empty() && !part.starts_with('.');
        paths.retain(|path| Sources::is_lesson_file(path) && path.split('/').all(is_plain));
        paths
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_stay_inside_the_directory() {
        let mut sources = Sources::default();
        sources.add_text(INDEX, "[[track]]\nid = 't'\ntitle = {}\nlessons = ['a', '../b', '/c']");
        sources.add_text("a/lesson.toml", "minutes = 1\nscene = 's'\nfixture = '../f'");
        sources.add_text(
            "a/en.md",
            "![](./x%20y.png) ![](%2e%2e/z.png) ![](https://example.org/z.png)",
        );
        let expected =
            ["a/de.md", "a/en.md", "a/lesson.toml", "a/x y.png", "a/zh.md", "scenes/s.toml"];
        assert_eq!(Vec::from_iter(sources.referenced_paths()), expected);
    }
}

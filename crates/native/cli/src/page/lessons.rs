//! Replaces the lessons of a built page, or adds to them.
//!
//! Browsers and the service worker keep a file with a hashed name for ever. New indexes therefore
//! need new names, and so does every file that refers to them, up to `index.html`.

use anyhow::{Context, Error, Result};
use lesson::BundleFile;
use publish::Indexes;
use serde_json::Value;
use site::names::{hashed_name, is_hashed_name};

use super::{Page, SERVICE_WORKER};
use crate::lessons::{describe_problem, describe_unread, describe_warning};
use crate::output::errln;

const LESSONS: &str = "lessons/";
/// The start of the service worker's first line. A JSON object and `;` follow.
const BUILD_PREFIX: &str = "const BUILD = ";

/// The directory of `--lessons` or `--add-lessons`.
#[derive(Clone, Copy)]
pub(crate) struct OwnLessons<'a> {
    pub(crate) dir: &'a str,
    pub(crate) keeps_built_in: bool,
}

/// The name before hashing.
fn source_name(name: &str) -> String {
    match (name.rsplit_once('-'), name.rsplit_once('.')) {
        (Some((stem, _)), Some((_, suffix))) if is_hashed_name(name) => format!("{stem}.{suffix}"),
        _ => name.into(),
    }
}

impl Page {
    /// This page with those of an author's lessons that compile, and the problems of the others as
    /// `FILE:LINE: REASON`. Warnings go to standard error.
    pub(super) fn with_lessons(&self, own: OwnLessons<'_>) -> Result<(Page, Vec<String>)> {
        let mut page = self.clone();
        let base = if own.keeps_built_in {
            let complete = |source: &str| self.find_hashed(&publish::with_all_languages(source));
            // The new indexes have all languages, and are the base if this page is extended again.
            for name in publish::INDEXES.into_iter().filter_map(complete) {
                page.0.remove(name);
            }
            Indexes::decode(|it| self.file_bytes(complete(it).or(self.find_hashed(it))?))
                .map_err(Error::msg)?
        } else {
            page.0.retain(|name, _| !name.starts_with(LESSONS));
            // An author's lessons replace the built-in lessons, but not the drills.
            let drills = self.find_hashed(publish::DRILLS_FILE).and_then(|it| self.file_bytes(it));
            Indexes::of_drills(&drills.unwrap_or_default())
        };
        let (mut sources, _) = crate::lessons::read_sources(own.dir)?;
        // The page may be an earlier export, with more lessons than the built-in ones.
        sources.external_lessons.extend(base.lesson_ids());
        let dir = own.dir.trim_end_matches('/');
        let mut warn = |warning| errln!("{}", describe_warning(dir, &sources, &warning));
        let (files, indexes, problems) = publish::build_and_warn(base, &sources, &mut warn);
        let mut renames = Vec::new();
        for BundleFile { source, mut name, bytes } in files {
            if publish::INDEXES.contains(&source.as_str()) {
                let old = self.find_hashed(&source);
                let old = old.with_context(|| format!("the page's {source} is missing"))?;
                page.0.remove(old);
                name = hashed_name(&source, &bytes);
                renames.push((old.clone(), name.clone()));
            }
            page.insert(&name, bytes);
        }
        page.update_references(&mut renames)?;
        page.update_file_list(&renames)?;
        // The style sheet hides the links to these kinds of content, before any index has loaded.
        page.set_root_attribute("data-missing", &indexes.missing_content())?;
        for line in describe_unread(dir, &sources.unread) {
            errln!("{line}");
        }
        Ok((page, problems.iter().map(|it| describe_problem(dir, &sources, it)).collect()))
    }

    fn find_hashed(&self, source: &str) -> Option<&String> {
        self.0.keys().find(|name| source_name(name) == source)
    }

    /// Applies the renames in order, and appends one for each hashed file that they change. This
    /// ends because hashed files cannot refer to each other in a cycle.
    fn update_references(&mut self, renames: &mut Vec<(String, String)>) -> Result<()> {
        let is_text = |name: &&String| {
            *name != SERVICE_WORKER && [".html", ".js"].iter().any(|suffix| name.ends_with(suffix))
        };
        let texts =
            self.0.keys().filter(is_text).map(|name| Ok((name.clone(), self.file_text(name)?)));
        let mut texts: Vec<(String, String)> = texts.collect::<Result<_>>()?;
        let mut applied = 0;
        while let Some((old, new)) = renames.get(applied).cloned() {
            applied += 1;
            for (name, text) in
                texts.iter_mut().filter(|(_, text)| old != new && text.contains(&old))
            {
                *text = text.replace(&old, &new);
                if is_hashed_name(name) {
                    self.0.remove(name);
                    let renamed = hashed_name(&source_name(name), text.as_bytes());
                    renames.push((std::mem::replace(name, renamed.clone()), renamed));
                }
                self.insert(name, text.as_str());
            }
        }
        Ok(())
    }

    /// Renaming keeps a script's size, since all hashes have the same length.
    fn update_file_list(&mut self, renames: &[(String, String)]) -> Result<()> {
        let renamed = |name: &str| {
            let latest =
                renames.iter().fold(name, |name, (old, new)| if old == name { new } else { name });
            latest.to_string()
        };
        let lessons = self.0.keys().filter(|name| name.starts_with(LESSONS));
        let lessons: Vec<(String, Value)> = lessons
            .filter_map(|name| Some((name.clone(), self.file_bytes(name)?.len().into())))
            .collect();
        self.edit_build_manifest(|build| {
            for name in build.get_mut("required")?.as_array_mut()? {
                *name = renamed(name.as_str()?).into();
            }
            let sizes = build.get_mut("sizes")?.as_object_mut()?;
            let others = sizes.iter().filter(|(name, _)| !name.starts_with(LESSONS));
            *sizes =
                others.map(|(name, size)| (renamed(name), size.clone())).chain(lessons).collect();
            Some(())
        })
    }

    /// Changes the service worker's description of the build.
    pub(super) fn edit_build_manifest(
        &mut self,
        edit: impl FnOnce(&mut Value) -> Option<()>,
    ) -> Result<()> {
        let text = self.file_text(SERVICE_WORKER)?;
        let edited = || {
            let (json, script) = text.strip_prefix(BUILD_PREFIX)?.split_once(";\n")?;
            let mut build: Value = serde_json::from_str(json).ok()?;
            edit(&mut build)?;
            Some(format!("{BUILD_PREFIX}{build};\n{script}"))
        };
        self.insert(
            SERVICE_WORKER,
            edited().context("the page's service worker has no file list")?,
        );
        Ok(())
    }
}

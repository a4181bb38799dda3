//! Replaces the lessons of a built page.
//!
//! Browsers and the service worker keep a file with a hashed name for ever. New indexes therefore
//! need new names, and so does every file that refers to them, up to `index.html`.

use lesson::BundleFile;
use serde_json::Value;
use site::names::{hashed_name, is_hashed_name};

use super::{Page, SERVICE_WORKER};

const LESSONS: &str = "lessons/";
/// The start of the service worker's first line. A JSON object and `;` follow.
const BUILD_PREFIX: &str = "const BUILD = ";

/// The name before hashing.
fn source_name(name: &str) -> String {
    match (name.rsplit_once('-'), name.rsplit_once('.')) {
        (Some((stem, _)), Some((_, suffix))) if is_hashed_name(name) => format!("{stem}.{suffix}"),
        _ => name.into(),
    }
}

impl Page {
    /// This page with other lessons.
    pub(super) fn with_lessons(&self, files: Vec<BundleFile>) -> Result<Page, String> {
        let mut page = self.clone();
        page.0.retain(|name, _| !name.starts_with(LESSONS));
        let mut renames = Vec::new();
        for BundleFile { source, mut name, bytes } in files {
            if publish::INDEXES.contains(&source.as_str()) {
                let old = self.0.keys().find(|old| source_name(old) == source);
                let old = old.ok_or_else(|| format!("the page's {source} is missing"))?;
                name = hashed_name(&source, &bytes);
                renames.push((old.clone(), name.clone()));
            }
            page.insert(&name, bytes);
        }
        page.update_references(&mut renames)?;
        page.update_file_list(&renames)?;
        Ok(page)
    }

    /// Applies the renames in order, and appends one for each hashed file that they change. This
    /// ends because hashed files cannot refer to each other in a cycle.
    fn update_references(&mut self, renames: &mut Vec<(String, String)>) -> Result<(), String> {
        let is_text = |name: &&String| {
            *name != SERVICE_WORKER && [".html", ".js"].iter().any(|suffix| name.ends_with(suffix))
        };
        let texts =
            self.0.keys().filter(is_text).map(|name| Ok((name.clone(), self.file_text(name)?)));
        let mut texts: Vec<(String, String)> = texts.collect::<Result<_, String>>()?;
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
    fn update_file_list(&mut self, renames: &[(String, String)]) -> Result<(), String> {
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
    ) -> Result<(), String> {
        let text = self.file_text(SERVICE_WORKER)?;
        let edited = || {
            let (json, script) = text.strip_prefix(BUILD_PREFIX)?.split_once(";\n")?;
            let mut build: Value = serde_json::from_str(json).ok()?;
            edit(&mut build)?;
            Some(format!("{BUILD_PREFIX}{build};\n{script}"))
        };
        self.insert(SERVICE_WORKER, edited().ok_or("the page's service worker has no file list")?);
        Ok(())
    }
}

//! Builds `manual/` from the pages and examples in `docs/`, and all Markdown files that they link to.
//!
//! The tables under "Documentation" in `docs/README.md` are the navigation. The pages have no hashes
//! in their names, so that people can link to them. `pages.json` has them all once more, and
//! its hashed copy is what the service worker stores. The page of errors is also published in each of the
//! page's languages.

mod navigation;
mod page;
pub(crate) mod reproduction;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use anyhow::{Context, Result, anyhow, ensure};
use lesson::Scene;
use look_up::Section;
use site::names::hashed_name;
use xtask::translations::{ERRORS, translate_prose};
use xtask::workspace::files_below;

use self::page::Page;
use crate::comments::strip_comments;

pub(crate) const DIR: &str = "manual/";
const HOME: &str = "docs/README.md";
/// The programs in this directory are published together, as one page.
const EXAMPLES: &str = "docs/examples";
/// Running an example leaves other files behind.
const EXAMPLE_EXTENSIONS: [&str; 10] =
    ["go", "java", "mjs", "mod", "py", "rs", "sh", "toml", "txt", "xml"];
const ALL_PAGES: &str = "manual/pages.json";

/// By the path of their source, relative to the repository.
type Pages = BTreeMap<String, Page>;

/// The manual's files as (source name, final name, bytes). `names` has the final names of the lab's.
pub(crate) fn build(
    root: &Path,
    names: &BTreeMap<String, String>,
) -> Result<Vec<(String, String, Vec<u8>)>> {
    let mut pages = read_pages(root, HOME, &read_scenes(root)?)?;
    let mut names = names.clone();
    let mut files = Vec::new();
    let style = read(root, "web/styles/base.css")? + &read(root, "web/manual/manual.css")?;
    let mut assets = BTreeMap::from([
        ("manual.css".to_owned(), link_files(&style, &names).into_bytes()),
        ("manual.js".to_owned(), read(root, "web/manual/manual.js")?.into_bytes()),
    ]);
    for page in pages.values_mut() {
        for image in &page.images {
            let bytes =
                fs::read(root.join(image)).with_context(|| format!("cannot read {image}"))?;
            let size = png_size_attributes(&bytes).unwrap_or_default();
            page.html = page.html.replace(
                &format!("<img src=\"./{image}\""),
                &format!("<img loading=\"lazy\"{size} src=\"./{image}\""),
            );
            assets.insert(image.clone(), bytes);
        }
    }
    for (path, bytes) in assets {
        let bytes = strip_comments(&path, bytes);
        let source = format!("{DIR}{path}");
        let name = hashed_name(&source, &bytes);
        names.insert(path, name.clone());
        files.push((source, name, bytes));
    }
    let template = read(root, "web/manual/page.html")?.replace("{policy}", site::CSP);
    let groups = navigation::read_groups(&read(root, HOME)?, &pages);
    let mut all = BTreeMap::new();
    for (path, page) in &pages {
        let html = template
            .replace("{language}", language(path))
            .replace("{title}", &escape(&page.title))
            .replace("{examples}", &page.embed_tag())
            .replace("{navigation}", &navigation::render(&groups, path, page))
            .replace("{neighbours}", &navigation::render_neighbours(&groups, path))
            .replace("{content}", &page.html);
        let name = page_name(path);
        let is_new = all.insert(name.clone(), link_files(&html, &names)).is_none();
        ensure!(is_new, "{path} and another file would both become {DIR}{name}");
    }
    let json = serde_json::to_vec(&all)?;
    files.push((format!("{ALL_PAGES} (stored)"), hashed_name(ALL_PAGES, &json), json.clone()));
    files.push((ALL_PAGES.into(), ALL_PAGES.into(), json));
    files.extend(
        all.into_iter()
            .map(|(name, html)| (format!("{DIR}{name}"), format!("{DIR}{name}"), html.into())),
    );
    Ok(files)
}

fn read(root: &Path, path: &str) -> Result<String> {
    let text =
        fs::read_to_string(root.join(path)).with_context(|| format!("cannot read {path}"))?;
    Ok(text.replace("\r\n", "\n"))
}

/// They reserve the picture's space, so that the text does not move when it loads.
fn png_size_attributes(bytes: &[u8]) -> Option<String> {
    let chunks = bytes.strip_prefix(b"\x89PNG\r\n\x1a\n")?;
    let width = u32::from_be_bytes(chunks.get(8..12)?.try_into().ok()?);
    let height = u32::from_be_bytes(chunks.get(12..16)?.try_into().ok()?);
    Some(format!(" width=\"{width}\" height=\"{height}\""))
}

/// The Markdown of a page with a section for each example file among `paths`.
fn read_examples(root: &Path, paths: &[String]) -> Result<String> {
    let mut markdown = String::from("# Example programs\n");
    for path in paths {
        if let Some(name) = path.strip_prefix(EXAMPLES).and_then(|it| it.strip_prefix('/'))
            && let Some((_, extension)) = name.rsplit_once('.')
            && EXAMPLE_EXTENSIONS.contains(&extension)
        {
            let text = read(root, path)?;
            markdown += &format!("## `{name}`\n````{extension}\n{}\n````\n", text.trim_end());
        }
    }
    Ok(markdown)
}

pub(crate) fn read_scenes(root: &Path) -> Result<Vec<Scene>> {
    let lessons = publish::read(&root.join("lessons"))?;
    let texts = lessons.texts().map(|(path, text)| (path.into(), text.into())).collect();
    lesson::compile_scenes(&texts).map_err(|problems| anyhow!("{problems:?}"))
}

/// The sections of all pages for the search, and first those for users.
pub(crate) fn list_sections(root: &Path, scenes: &[Scene]) -> Result<Vec<Section>> {
    let pages = read_pages(root, HOME, scenes)?;
    let groups = navigation::read_groups(&read(root, HOME)?, &pages);
    let mut pages = Vec::from_iter(&pages);
    pages.sort_by_key(|(path, _)| !navigation::is_for_users(&groups, path));
    let sections = pages.into_iter().flat_map(|(path, page)| {
        page.headings.iter().map(|heading| Section {
            url: format!("{}#{}", page_name(path), heading.id),
            language: language(path).into(),
            page: page.title.clone(),
            heading: heading.text.clone(),
            words: look_up::index_words(&format!("{} {}", page.title, heading.section_text)),
        })
    });
    Ok(sections.collect())
}

/// Follows the links from `start` and from every page in `docs/`.
fn read_pages(root: &Path, start: &str, scenes: &[Scene]) -> Result<Pages> {
    let mut queue = vec![start.to_owned()];
    for path in files_below(&root.join("docs"))? {
        queue.push(path.strip_prefix(root)?.to_string_lossy().replace('\\', "/"));
    }
    let examples = Page::render(EXAMPLES, &read_examples(root, &queue)?, scenes)?;
    let mut pages = Pages::from([(EXAMPLES.to_owned(), examples)]);
    while let Some(path) = queue.pop() {
        if path.ends_with(".md") && !pages.contains_key(&path) && root.join(&path).is_file() {
            let page = Page::render(&path, &read(root, &path)?, scenes).context(path.clone())?;
            queue.extend(page.links.keys().filter(|it| page::lesson_id(it).is_none()).cloned());
            pages.insert(path, page);
        }
    }
    for (code, words) in crate::translations::read_catalogues(root)? {
        let path = ERRORS.replace(".md", &format!(".{code}.md"));
        let translate = &mut |text: &str| words.get(text).map_or(text, String::as_str).to_string();
        let page = Page::render(&path, &translate_prose(&read(root, ERRORS)?, translate), scenes)?;
        pages.insert(path, page);
    }
    Ok(pages)
}

/// Replaces `./NAME` in a `url()` or an attribute by the file's final name.
fn link_files(text: &str, names: &BTreeMap<String, String>) -> String {
    names.iter().filter(|(source, _)| text.contains(*source)).fold(
        text.into(),
        |text: String, (source, name)| {
            text.replace(&format!("url(./{source})"), &format!("url(../{name})"))
                .replace(&format!("=\"./{source}\""), &format!("=\"../{name}\""))
        },
    )
}

/// `docs/cli.md` becomes `cli.html`, `lessons/README.md` becomes `lessons.html`, and the
/// repository's `README.md` becomes `readme.html`.
fn page_name(path: &str) -> String {
    let stem = path.trim_end_matches(".md").trim_end_matches("/README").trim_start_matches("docs/");
    let stem = if path == HOME { "index" } else { stem };
    stem.to_ascii_lowercase().replace(|c: char| !c.is_ascii_alphanumeric(), "-") + ".html"
}

/// `zh` for `errors.zh.md`.
fn language(path: &str) -> &str {
    let stem = path.rsplit('/').next().and_then(|it| it.strip_suffix(".md"));
    stem.and_then(|it| it.rsplit_once('.')).map_or("en", |it| it.1)
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_link_in_the_readme_and_the_manual_has_a_target() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
        let pages = read_pages(&root, "README.md", &read_scenes(&root).unwrap()).unwrap();
        let mut broken = Vec::new();
        for (from, page) in &pages {
            for (path, fragments) in &page.links {
                let is_missing = |id: &&String| {
                    pages.get(path).is_some_and(|page| page.headings.iter().all(|it| it.id != **id))
                };
                broken.extend(
                    fragments.iter().filter(is_missing).map(|id| format!("{from}: {path}#{id}")),
                );
                if !root.join(path).exists() && path != from {
                    broken.push(format!("{from}: {path}"));
                }
            }
        }
        assert!(pages.contains_key("lessons/README.md"));
        assert!(broken.is_empty(), "{broken:#?}");
    }

    /// Whether the source defines a function, given as `name` or `Type::name`.
    fn defines(source: &str, function: &str) -> bool {
        let (owner, name) = function.rsplit_once("::").unwrap_or(("", function));
        let mut is_in_owner = owner.is_empty();
        source.lines().any(|line| {
            let code = line.split("//").next().unwrap_or_default();
            let words: Vec<&str> = code.split(|c: char| !c.is_alphanumeric() && c != '_').collect();
            if !owner.is_empty() && (code.starts_with("impl") || code == "}") {
                is_in_owner = words.contains(&owner);
            }
            is_in_owner && words.windows(2).any(|pair| pair == ["fn", name])
        })
    }

    #[test]
    fn a_function_is_defined_only_by_code_of_its_own_type() {
        let source = "impl Disk {\n    // fn old()\n    fn crash() {}\n}\nfn free() {}\n";
        for function in ["crash", "Disk::crash", "free"] {
            assert!(defines(source, function), "{function}");
        }
        for function in ["old", "cras", "File::crash", "Disk::free"] {
            assert!(!defines(source, function), "{function}");
        }
    }

    #[test]
    fn every_linked_function_is_in_the_linked_file() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
        let mut count = 0;
        let pages = read_pages(&root, "README.md", &read_scenes(&root).unwrap()).unwrap();
        for path in pages.keys().filter(|it| root.join(it).is_file()) {
            // A link has the form [`Type::name()`](path).
            let markdown = read(&root, path).unwrap();
            for link in markdown.split("[`").skip(1) {
                let Some((function, rest)) = link.split_once("()`](") else { continue };
                let file = page::resolve(path, rest.split(')').next().unwrap());
                if !file.ends_with(".rs") {
                    continue;
                }
                assert!(
                    defines(&read(&root, &file).unwrap(), function),
                    "{path}: {file} has no {function}"
                );
                count += 1;
            }
        }
        assert!(count >= 20, "the tour in ARCHITECTURE.md has lost its links");
    }
}

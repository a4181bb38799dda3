//! Builds the page's translation tables: one per language, and a pseudo-locale for tests.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Result, anyhow};
use xtask::tidy::Source;
use xtask::translations::{
    CHEAT_SHEET, DIR, DRILLS_DIR, LANGUAGES, SCRIPTS, SOURCE_DIRS, catalogue, extract_texts,
    language_code,
};
use xtask::workspace::files_below;

use crate::assets::Files;

/// The pseudo-locale. Its accents and brackets reveal text that bypasses translation.
pub(crate) const PSEUDO: &str = "en-XA";

/// Each language's code, and the browsers' tags that select it, separated by spaces.
pub(crate) fn read_languages(root: &Path) -> Result<Vec<(String, String)>> {
    let parse = |row: &str| Some((row.split_once('\t')?.0.into(), row.rsplit_once('\t')?.1.into()));
    Ok(std::fs::read_to_string(root.join(LANGUAGES))?.lines().filter_map(parse).collect())
}

/// The tables that the page fetches, by their names in the build.
///
/// # Errors
/// When a file cannot be read.
pub(crate) fn build_tables(root: &Path) -> Result<Files> {
    let mut sources = Vec::new();
    for dir in SOURCE_DIRS.iter().chain(&[DIR, DRILLS_DIR]) {
        for path in files_below(&root.join(dir))? {
            sources.push(Source::read(root, &path)?);
        }
    }
    for name in ["index.html", CHEAT_SHEET].into_iter().chain(SCRIPTS) {
        sources.push(Source::read(root, &root.join(name))?);
    }
    let pseudo = extract_texts(&sources).into_keys().map(|english| {
        let other = primitives::pseudo_localise(&english);
        (english, other)
    });
    let mut tables = Files::from([build_table(PSEUDO, &pseudo.collect())]);
    for (name, source) in sources.iter().filter_map(|source| Some((language_code(source)?, source)))
    {
        tables.extend([build_table(name, &parse_catalogue(source)?)]);
    }
    Ok(tables)
}

/// The page's catalogues, by language.
pub(crate) fn read_catalogues(root: &Path) -> Result<BTreeMap<String, catalogue::Translations>> {
    let mut catalogues = BTreeMap::new();
    for path in files_below(&root.join(DIR))? {
        let source = Source::read(root, &path)?;
        if let Some(code) = language_code(&source) {
            catalogues.insert(code.into(), parse_catalogue(&source)?);
        }
    }
    Ok(catalogues)
}

pub(crate) fn parse_catalogue(source: &Source) -> Result<catalogue::Translations> {
    catalogue::parse(&source.text).map_err(|error| anyhow!("{}: {error}", source.path))
}

fn build_table(name: &str, translations: &catalogue::Translations) -> (String, Vec<u8>) {
    (format!("words/{name}.tsv"), catalogue::to_table(translations).into_bytes())
}

//! Builds the page's translation tables for each language and for a pseudo-locale: one for the search,
//! and one for the rest.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Result, anyhow};
use xtask::tidy::Source;
use xtask::translations::{
    ANSWER_FILES, DIR, DRILLS_DIR, LANGUAGES, SCRIPTS, SOURCE_DIRS, catalogue, extract_texts,
    is_for_answers, language_code,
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
    for dir in SOURCE_DIRS.iter().chain(&[DRILLS_DIR]) {
        for path in files_below(&root.join(dir))? {
            sources.push(Source::read(root, &path)?);
        }
    }
    for name in ["index.html"].into_iter().chain(SCRIPTS).chain(ANSWER_FILES) {
        sources.push(Source::read(root, &root.join(name))?);
    }
    let mut catalogues = read_catalogues(root)?;
    let (for_answers, others): (Vec<_>, Vec<_>) =
        sources.into_iter().partition(|it| is_for_answers(&it.path));
    let parts = [("answers.", extract_texts(&for_answers)), ("", extract_texts(&others))];
    let texts = parts.iter().flat_map(|it| it.1.keys());
    catalogues.insert(
        PSEUDO.into(),
        texts.map(|it| (it.clone(), primitives::pseudo_localise(it))).collect(),
    );

    let mut tables = Files::new();
    for (code, translations) in &catalogues {
        for (prefix, texts) in &parts {
            let mut own = translations.clone();
            own.retain(|english, _| texts.contains_key(english));
            tables.insert(
                format!("words/{prefix}{code}.tsv"),
                catalogue::to_table(&own).into_bytes(),
            );
        }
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

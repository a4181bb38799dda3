//! Builds `embed.js`. Other sites name it, so it is published under that name. A copy with a hashed
//! name lets the service worker store it like every other file.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result};
use serde_json::{Value, json};
use xtask::tidy::Source;

use crate::comments::strip_comments;
use crate::translations::{parse_catalogue, read_languages};

pub(crate) const SCRIPT: &str = "embed.js";
/// The hashed copy's name in the table of sizes.
pub(crate) const STORED_COPY: &str = "embed.js (stored)";
pub(crate) const TYPES: &str = "embed.d.ts";

const PLACEHOLDER: &str = "{/* patterns.txt */}";
const LANGUAGES_PLACEHOLDER: &str = "[/* languages */]";

/// The modules in `web/embed/`. Each imports only from those before it.
const MODULES: [&str; 5] = ["settings", "channel", "reading", "widgets", "main"];
/// Sites that replace their pages without a reload may run the script again.
const GUARD: &str = "if (!(document.currentScript instanceof HTMLScriptElement) || globalThis.etcdlabEmbed) return;";

/// Joins the modules in one function, so that they define nothing in the host page.
fn join_modules(root: &Path) -> Result<String> {
    let mut script = format!("(() => {{\n'use strict';\n{GUARD}\n");
    for module in MODULES {
        let path = root.join(format!("web/embed/{module}.js"));
        let text = fs::read_to_string(&path).with_context(|| path.display().to_string())?;
        let lines = text.lines().filter(|line| !line.starts_with("import "));
        script.extend(lines.flat_map(|line| [line.trim_start_matches("export "), "\n"]));
    }
    Ok(script + "})();\n")
}

/// Each language's code, a pattern for its tags, and its texts. They are all in the script, because
/// a site may allow only that one file.
fn list_languages(root: &Path) -> Result<Value> {
    let describe = |(code, tags): (String, String)| {
        let path = root.join(format!("web/embed/words/{code}.po"));
        let words = if path.exists() {
            parse_catalogue(&Source::read(root, &path)?)?
        } else {
            Default::default()
        };
        Ok(json!({"code": code, "tags": tags.replace(' ', "|").replace('*', ".*"), "words": words}))
    };
    read_languages(root)?.into_iter().map(describe).collect()
}

/// Returns the script's files as (source name, final name, bytes).
pub(crate) fn build(root: &Path) -> Result<[(String, String, Vec<u8>); 3]> {
    let entry = |(name, pattern)| format!("{name}: RegExp({pattern:?})");
    let entries: Vec<String> = runbook::patterns().into_iter().map(entry).collect();
    let source = String::from_utf8(strip_comments(SCRIPT, join_modules(root)?.into()))?;
    let source = source.replace(LANGUAGES_PLACEHOLDER, &list_languages(root)?.to_string());
    let (before, after) = source.split_once(PLACEHOLDER).context("embed.js takes no patterns")?;
    let script = escape_non_ascii(&format!("{before}{{{}}}{after}", entries.join(",\n")));
    Ok([
        (STORED_COPY.into(), site::names::hashed_name(SCRIPT, &script), script.clone()),
        (SCRIPT.into(), SCRIPT.into(), script),
        (TYPES.into(), TYPES.into(), fs::read(root.join("web").join(TYPES))?),
    ])
}

/// A classic script is decoded in the host page's encoding, unless its server names one.
fn escape_non_ascii(script: &str) -> Vec<u8> {
    let escape = |unit: u16| match u8::try_from(unit) {
        Ok(byte) if byte.is_ascii() => vec![byte],
        _ => format!("\\u{unit:04x}").into_bytes(),
    };
    script.encode_utf16().flat_map(escape).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_texts_of_crate_runbook_are_translated() {
        let root = xtask::workspace::Workspace::find().unwrap().root;
        let languages = super::list_languages(&root).unwrap();
        for text in runbook::texts() {
            assert!((1..=2).all(|at| languages[at]["words"][text].is_string()), "{text}");
        }
    }
}

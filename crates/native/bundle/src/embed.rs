//! Builds `embed.js`. Other sites name it, so it is published under that name. A copy with a hashed
//! name lets the service worker store it like every other file.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, bail};

use crate::assets::Files;
use crate::comments::strip_comments;

pub(crate) const SCRIPT: &str = "embed.js";
/// The hashed copy's name in the table of sizes.
pub(crate) const STORED_COPY: &str = "embed.js (stored)";
pub(crate) const TYPES: &str = "embed.d.ts";

const PLACEHOLDER: &str = "{/* patterns.txt */}";

/// Takes the script out of the sources, and returns its files as (source name, final name, bytes).
pub(crate) fn build(root: &Path, sources: &mut Files) -> Result<[(String, String, Vec<u8>); 3]> {
    let entry = |(name, pattern)| format!("{name}: RegExp({pattern:?})");
    let entries: Vec<String> = runbook::patterns().into_iter().map(entry).collect();
    let source = sources.remove(SCRIPT).context("web/embed.js does not exist")?;
    let source = String::from_utf8(strip_comments(SCRIPT, source))?;
    if let Some(text) = runbook::texts().find(|text| !source.contains(&format!("'{text}':"))) {
        bail!("embed.js has no translation of '{text}'");
    }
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

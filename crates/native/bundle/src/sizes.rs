//! The size of each part of a build, and the budgets of whole visits.
//!
//! Budgets are in gzip bytes, because many static hosts offer nothing better. Modules have none, so
//! code can move between them.

use std::collections::BTreeMap;
use std::fmt::Write;

use anyhow::{Result, bail};

use crate::assets::INDEX;
use crate::embed;
use crate::manual::DIR as MANUAL;

/// The gzip bytes of `embed.js`, which every reader of an embedding page downloads.
const EMBED_GZIP_BYTES: usize = 17_600;

/// The rows of `cargo xtask bench first-visit`: how the names of the files begin that each needs beyond
/// a running cluster, and the gzip kilobytes in all.
const VISIT_GZIP_KB: [(&str, &[&str], usize); 6] = [
    ("a leader", &[], 1_905),
    ("the story", &["shared.", "later.", "presentations/en."], 3_290),
    (
        "a puzzle",
        &["shared.", "later.", "lessons/practice.", "lessons/puzzles.figure-8.en."],
        3_285,
    ),
    ("the first put", &["console."], 2_855),
    ("a lesson", &["shared.", "later.", "console.", "lessons/index.", "lessons/r1.en."], 4_245),
    ("Kubernetes", &["kube.", "lessons/index."], 5_180),
];

/// The files needed for first paint.
const FIRST_PAINT: [&str; 9] = [
    INDEX,
    "boot.js",
    "store.js",
    "downloads.js",
    "files.js",
    "translated.js",
    "style.css",
    "ui.js",
    "ui.wasm",
];

/// Bytes of one file in its three forms.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Size {
    pub raw: usize,
    pub gzip: usize,
    pub brotli: usize,
}

impl Size {
    fn plus(self, other: Size) -> Size {
        Size {
            raw: self.raw + other.raw,
            gzip: self.gzip + other.gzip,
            brotli: self.brotli + other.brotli,
        }
    }
}

/// Sizes of all parts by source name.
pub type Sizes = BTreeMap<String, Size>;

/// Files fetched once the cluster is running, or on first use.
const ON_DEMAND: [&str; 25] = [
    "answers.bin",
    "attached.js",
    "console.js",
    "console.wasm",
    "flag-help.js",
    "flags.wasm",
    "font-licence.txt",
    "inside.wasm",
    "inspect-worker.js",
    "inspect.js",
    "inspect.wasm",
    "jq.wasm",
    "kube.js",
    "kube.wasm",
    "later.css",
    "later.wasm",
    "picture.js",
    "review.js",
    "review.wasm",
    "reviewer.js",
    "screen.js",
    "screenshot.png",
    "shared.wasm",
    "tools.wasm",
    "why.wasm",
];

/// Files that only an embedding page and its frame fetch.
pub(crate) const EMBEDDING: [&str; 8] = [
    embed::SCRIPT,
    embed::STORED_COPY,
    embed::TYPES,
    "embedded-blocks.js",
    "embedded.css",
    "embedded.js",
    "runbook.js",
    "runbook.wasm",
];

/// Files for offline use and installation, which the cluster does not wait for.
const OFFLINE: [&str; 5] =
    ["icon-192.png", "icon-512.png", "manifest.webmanifest", "offline.js", "service-worker.js"];

/// The directory of lessons, which are fetched on demand.
const LESSONS: &str = "lessons/";
/// The start of the names of the files that only a teacher's own lessons need.
const COURSE: &str = "course";
/// The directory of translations, each fetched only when its language is chosen.
const TRANSLATIONS: &str = "words/";
const PRESENTATIONS: &str = "presentations/";

/// Whether the part must be loaded before the cluster can run.
pub fn is_needed_to_start(name: &str) -> bool {
    !ON_DEMAND.contains(&name)
        && !EMBEDDING.contains(&name)
        && !OFFLINE.contains(&name)
        && !name.starts_with(LESSONS)
        && !name.starts_with(COURSE)
        && !name.starts_with(MANUAL)
        && !name.starts_with(TRANSLATIONS)
        && !name.starts_with(PRESENTATIONS)
}

/// Everything up to a running cluster.
pub fn startup_size(sizes: &Sizes) -> Size {
    let parts = sizes.iter().filter(|(name, _)| is_needed_to_start(name));
    parts.fold(Size::default(), |sum, (_, size)| sum.plus(*size))
}

/// Everything.
pub fn total_size(sizes: &Sizes) -> Size {
    sizes.values().fold(Size::default(), |sum, size| sum.plus(*size))
}

fn directory_size(sizes: &Sizes, dir: &str) -> Size {
    let parts = sizes.iter().filter(|(name, _)| name.starts_with(dir));
    parts.fold(Size::default(), |sum, (_, size)| sum.plus(*size))
}

/// Everything up to first paint.
pub fn first_paint_size(sizes: &Sizes) -> Size {
    let parts = FIRST_PAINT.iter().filter_map(|name| sizes.get(*name));
    parts.fold(Size::default(), |sum, size| sum.plus(*size))
}

/// The totals that have a budget: label, size and budget in gzip bytes.
fn budgeted_totals(sizes: &Sizes) -> impl Iterator<Item = (&str, Size, usize)> {
    let visits =
        VISIT_GZIP_KB.map(|(label, starts, kb)| (label, visit_size(sizes, starts), kb * 1000));
    let script = sizes.get(embed::SCRIPT).copied().unwrap_or_default();
    visits.into_iter().chain([("the embedding script", script, EMBED_GZIP_BYTES)])
}

fn visit_size(sizes: &Sizes, starts: &[&str]) -> Size {
    starts.iter().fold(startup_size(sizes), |sum, start| sum.plus(directory_size(sizes, start)))
}

/// One line a part, then the sums beside their budgets.
pub fn format_table(sizes: &Sizes) -> String {
    let mut out = format!("{:<24} {:>10} {:>10} {:>10}\n", "part (bytes)", "raw", "gzip", "brotli");
    let mut line = |name: &str, size: Size, note: &str| {
        let _ = writeln!(
            out,
            "{name:<24} {:>10} {:>10} {:>10}{note}",
            size.raw, size.gzip, size.brotli
        );
    };
    for (name, size) in
        sizes.iter().filter(|(name, _)| !name.starts_with(LESSONS) && !name.starts_with(MANUAL))
    {
        line(name, *size, "");
    }
    line("lessons", directory_size(sizes, LESSONS), "");
    line("manual", directory_size(sizes, MANUAL), "");
    line("the first paint", first_paint_size(sizes), "");
    for (label, size, budget) in budgeted_totals(sizes) {
        line(label, size, &format!("  (gzip budget {budget})"));
    }
    line("console, jq, lessons too", total_size(sizes), "");
    out
}

/// Every part and total as a tab-separated line: name, then raw, gzip and brotli bytes.
pub fn format_tsv(sizes: &Sizes) -> String {
    let sums = budgeted_totals(sizes).map(|(label, size, _)| (label, size));
    let parts = sizes.iter().map(|(name, size)| (name.as_str(), *size));
    let line = |(label, size): (&str, Size)| {
        format!("{label}\t{}\t{}\t{}\n", size.raw, size.gzip, size.brotli)
    };
    parts.chain(sums).map(line).collect()
}

/// Fails when a sum is over its budget.
///
/// # Errors
/// Names the budget and by how much it is missed.
pub fn check_budgets(sizes: &Sizes) -> Result<()> {
    for (label, size, budget) in budgeted_totals(sizes) {
        if size.gzip > budget {
            bail!("{label} takes {} bytes with gzip, but its budget is {budget}", size.gzip);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(parts: &[(&str, usize)]) -> Result<()> {
        let size = |gzip| Size { gzip, ..Size::default() };
        check_budgets(&parts.iter().map(|(name, gzip)| ((*name).into(), size(*gzip))).collect())
    }

    #[test]
    fn each_budget_holds_to_the_byte() {
        for (label, starts, budget_kb) in VISIT_GZIP_KB {
            let mut parts = Vec::from_iter(starts.iter().map(|start| format!("{start}wasm")));
            parts.push("lab.wasm".into());
            // The bulk is in a part that no visit with a smaller budget needs.
            let is_own = |start| {
                VISIT_GZIP_KB.iter().all(|(_, all, kb)| *kb >= budget_kb || !all.contains(start))
            };
            let bulk = starts.iter().position(is_own).unwrap_or(0);
            let mut sizes = Vec::from_iter(parts.iter().map(|name| (name.as_str(), 1)));
            sizes[bulk].1 += budget_kb * 1000 - parts.len();
            check(&sizes).expect(label);
            sizes[bulk].1 += 1;
            assert!(check(&sizes).unwrap_err().to_string().starts_with(label));
        }
        assert!(check(&[(embed::SCRIPT, EMBED_GZIP_BYTES)]).is_ok());
        assert!(check(&[(embed::SCRIPT, EMBED_GZIP_BYTES + 1)]).is_err());
    }

    #[test]
    fn files_that_no_first_visit_needs_have_no_budget() {
        let names = ["jq.wasm", "tools.wasm", "lessons/v1.en.bin", "words/de.tsv"];
        check(&names.map(|name| (name, 9_000_000))).unwrap();
    }
}

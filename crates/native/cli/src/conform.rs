//! `etcd-lab conform`: replays transcripts recorded from real etcd and compares the output.
//!
//! A case that cannot run, or that is on the list of known differences, counts as failed.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail};
use clap::ValueHint;
use prover::recordings::{CaseOutcome, known_difference, run_case};

use crate::args::OptionKind;
use crate::output::{Progress, out, outln};

/// The cases that are known to differ, one per line, each with the reason.
const KNOWN_DIFFERENCES: &str = include_str!("../../../../tests/conformance/known-differences.txt");

pub(crate) const EXAMPLES: &str = "\
Examples:
  etcd-lab conform recordings/
  etcd-lab conform --profile 3.6 recordings/put.trycmd";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// A .trycmd file, or a directory to search for them
    #[arg(value_name = "PATH", required = true, value_hint = ValueHint::AnyPath)]
    paths: Vec<String>,
    /// etcd release to compare with
    #[arg(long, profile(), default_value = session_input::DEFAULT_PROFILE)]
    profile: String,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let profile = &args.profile;
    let mut cases = Vec::new();
    for path in &args.paths {
        let before = cases.len();
        collect_transcripts(Path::new(path), &mut cases).with_context(|| path.to_string())?;
        if cases.len() == before {
            bail!("{path}: no .trycmd files found");
        }
    }
    cases.sort();
    let mut passed = 0;
    let mut failed = 0;
    let mut listed = 0;
    let progress = Progress::bar(cases.len() as u64, "cases");
    for path in cases {
        let name = case_name(&path);
        let text = crate::input::read_text(Some(&path))?;
        let reason = known_difference(KNOWN_DIFFERENCES, profile, &name);
        let outcome = run_case(&text, profile);
        progress.advance();
        match outcome {
            CaseOutcome::Passed if reason.is_none() => {
                passed += 1;
                outln!("ok      {name}")?;
                continue;
            }
            CaseOutcome::Passed => outln!("FAILED  {name}: passes, but is listed as different")?,
            CaseOutcome::CannotRun(text) => outln!("FAILED  {name}: cannot run: {text}")?,
            CaseOutcome::Failed(diffs) => {
                outln!("FAILED  {name}: {} of its commands differ", diffs.len())?;
                for diff in &diffs {
                    out!("{diff}")?;
                }
            }
        }
        failed += 1;
        if let Some(reason) = reason {
            listed += 1;
            outln!("        listed: {reason}")?;
        }
    }
    outln!("{passed} passed, {failed} failed ({listed} listed)")?;
    Ok(u8::from(failed > 0))
}

/// Collects the transcripts at or below a path.
fn collect_transcripts(path: &Path, cases: &mut Vec<PathBuf>) -> std::io::Result<()> {
    if !path.is_dir() {
        // Report a missing path as an error.
        path.metadata()?;
        cases.push(path.to_path_buf());
        return Ok(());
    }
    for entry in std::fs::read_dir(path)? {
        let entry = entry?.path();
        if entry.is_dir() {
            collect_transcripts(&entry, cases)?;
        } else if entry.extension().is_some_and(|extension| extension == "trycmd") {
            cases.push(entry);
        }
    }
    Ok(())
}

/// `v3-kv/del` for `.../v3-kv/del.trycmd`.
fn case_name(path: &Path) -> String {
    let part = |name: Option<&std::ffi::OsStr>| {
        name.map(|name| name.to_string_lossy().into_owned()).unwrap_or_default()
    };
    format!("{}/{}", part(path.parent().and_then(Path::file_name)), part(path.file_stem()))
}

//! `etcd-lab explain`: runs the user's own unit, manifest, configuration or command.

use std::fmt::Write;
use std::path::PathBuf;

use anyhow::{Context, Result};
use primitives::Sentence;
use proto::Profile;
use review::{Level, Outcome, Review};
use serde_json::{Value, json};

use crate::args::OptionKind;
use crate::input;
use crate::output::{out, outln};

pub(crate) const EXAMPLES: &str = "\
Examples:
  etcd-lab explain /etc/systemd/system/etcd.service
  etcd-lab explain --json /etc/kubernetes/manifests/etcd.yaml
  systemctl cat etcd | etcd-lab explain --profile 3.5 -

Exit status: 0 without a fault, 1 with one, 3 if the lab cannot simulate the file.";

const STATUS_FAULT: u8 = 1;
const STATUS_UNKNOWN: u8 = 3;

#[derive(clap::Args)]
pub(crate) struct Args {
    /// A unit, environment file, configuration file, static pod or shell commands; '-' is standard input
    file: PathBuf,
    /// etcd release, 3.3 to 3.7 [default: the newest that has the file's flags]
    #[arg(long, profile())]
    profile: Option<String>,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let unknown = || format!("--profile must be one of {}", Profile::names());
    let profile =
        args.profile.as_deref().map(|it| Profile::parse(it).with_context(unknown)).transpose()?;
    let path = Some(args.file.as_path()).filter(|it| it.as_os_str() != "-");
    let text = input::read_text_up_to(path, review::BYTES_MAX)?;

    let review = review::review(&text, profile);
    if args.json {
        outln!("{:#}", to_json(&review))?;
    } else {
        out!("{}", format_report(&text, &review)?)?;
    }
    Ok(match review.outcome {
        None => STATUS_UNKNOWN,
        Some(_) if review.has_fault() => STATUS_FAULT,
        Some(_) => 0,
    })
}

fn format_sentences(sentences: &[Sentence]) -> String {
    let explanation = why_data::Explanation { summary: sentences.to_vec(), ..Default::default() };
    why_data::markup::unescape(&explanation.summary_text(ToString::to_string))
}

fn level_name(level: Level) -> &'static str {
    match level {
        Level::Note => "note",
        Level::Warning => "warning",
        Level::Fault => "fault",
    }
}

fn to_json(review: &Review) -> Value {
    let lines = review.remarks.iter().map(|it| {
        json!({
            "number": it.line,
            "flag": it.flag.as_ref().map(|name| format!("--{name}")),
            "text": format_sentences(&it.sentences),
            "level": level_name(it.level),
        })
    });
    json!({
        "version": review.version,
        "starts": review.outcome.map(|it| it.starts),
        "local_put": review.outcome.map(|it| it.local_put),
        "remote_put": review.outcome.map(|it| it.remote_put),
        "assumed": Value::from_iter(review.assumed.chunks(1).map(format_sentences)),
        "lines": Value::from_iter(lines),
    })
}

/// The lines that have a remark, then the assumptions, and last the results, where a terminal shows them.
fn format_report(text: &str, review: &Review) -> Result<String, std::fmt::Error> {
    let mut report = String::new();
    let lines = Vec::from_iter(text.lines());
    for remarks in review.remarks.chunk_by(|a, b| a.line == b.line) {
        let number = remarks[0].line;
        let line = lines.get(number - 1).unwrap_or(&"").trim().replace(char::is_control, " ");
        writeln!(report, "{number:>4}  {line}")?;
        for remark in remarks {
            let label = match remark.level {
                Level::Note => String::new(),
                level => format!("{}: ", level_name(level).to_uppercase()),
            };
            writeln!(report, "{:8}{label}{}", "", format_sentences(&remark.sentences))?;
        }
    }

    if !review.assumed.is_empty() {
        writeln!(report, "\nThe lab assumed:")?;
    }
    for sentence in review.assumed.chunks(1) {
        writeln!(report, "  {}", format_sentences(sentence))?;
    }

    let Some(Outcome { starts, local_put, remote_put }) = review.outcome else {
        return Ok(report + "\nThe lab cannot simulate this file. The warnings say why.\n");
    };
    let server = review.version.as_ref().map_or("etcd".into(), |it| format!("etcd {it}"));
    writeln!(report)?;
    for (is_true, claim) in [
        (starts, format!("{server} starts and has a leader")),
        (local_put, "A put works from the same machine".into()),
        (remote_put, "A put works from another machine".into()),
    ] {
        writeln!(report, "{claim}: {}", if is_true { "yes" } else { "no" })?;
    }
    Ok(report)
}

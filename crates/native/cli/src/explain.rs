//! `etcd-lab explain`: runs the user's own unit, manifest, configuration or command.

use std::fmt::Write;
use std::path::PathBuf;

use anyhow::{Context, Result};
use lab::{InProcess, Lab, LabEvent};
use look_up::review::{Level, Outcome, Review};
use primitives::Sentence;
use proto::Profile;
use review::{Progress, Reply, Request, Reviewer};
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
    let text = input::read_text_up_to(path, look_up::BYTES_MAX)?;

    let review = review(&text, profile)?;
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

fn review(text: &str, profile: Option<Profile>) -> Result<Review> {
    let mut reviewer = Reviewer::new(text, profile);
    let mut session = None;
    let mut reply = Reply::default();
    loop {
        match (reviewer.resume(std::mem::take(&mut reply)), &mut session) {
            (Progress::Done(review), _) => return Ok(review),
            (Progress::Needs(Request::Boot(options)), session) => {
                *session = Some(InProcess::new(Lab::try_new(options)?));
            }
            (Progress::Needs(Request::Run { input, until_ms }), Some(session)) => {
                input.map(|it| session.lab_mut().try_apply(it)).transpose()?;
                session.run_until(until_ms * 1000);
                reply.finished = session.take_events().into_iter().find_map(|event| match event {
                    LabEvent::Done { code, output, .. } => Some((code, output)),
                    _ => None,
                });
            }
            (Progress::Needs(Request::Ask(query)), Some(session)) => {
                reply.answer = session.lab().ask_timeline(&query);
            }
            (Progress::Needs(_), None) => unreachable!("a review begins with a boot"),
        }
    }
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

#[cfg(test)]
mod tests {
    use session_format::Session;

    use super::*;

    #[test]
    fn the_opened_machines_work_as_in_the_review_and_their_link_has_nothing_of_the_file() {
        for (name, secret) in [("06-guide-step.sh", "10.90.0."), ("08-etcd.service", "/var/lib")] {
            let text = test_support::read_recording(&format!("data/own-files/{name}"));
            let Review { setup: Some(setup), outcome: Some(outcome), .. } =
                review(&text, None).unwrap()
            else {
                panic!("{name}")
            };
            let session = Session::from_setup(setup.options, &setup.script, setup.time_us);
            let log = &session.branches[0].log;
            let mut run = InProcess::new(Lab::try_new(log.options.clone()).unwrap());
            run.replay(log);
            let (status, _) = run.exec("systemctl is-active etcd", 2 * log.end_us).unwrap();
            assert_eq!(status == 0, outcome.starts, "{name}");

            let shared = session_format::link::encode(&session);
            let shared =
                format!("{:?}", session_format::decode(&format!("#{shared}")).session.unwrap());
            assert!(text.contains(secret) && !shared.contains(secret), "{shared}");
        }
    }
}

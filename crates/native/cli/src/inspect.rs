//! `etcd-lab inspect`: prints the snapshot explorer's summary of a database file.

use std::fmt::Write as _;
use std::fs::File;
use std::io::{Read, Seek, SeekFrom};
use std::path::PathBuf;

use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};
use draw::wording::{ellipsise, format_bytes};
use draw::{Language, snapshot};
use inspect::{Database, Source};
use inspect_report::Summary;

use crate::args;
use crate::error::Result;
use crate::output::{Progress, out, outln};

/// Exit status for a damaged file, whose readable part has been summarised.
const STATUS_DAMAGED: u8 = 1;
/// The rows of each list, and the longest key, in the text output. JSON has them all.
const ROWS_MAX: usize = 10;
const KEY_CHARS_MAX: usize = 200;

const EXAMPLES: &str = "\
It reads files of etcd 3.3 to 3.7, never changes them, and prints no values.
The exit status is 0 for an intact file, 1 for a damaged one, and 2 if it is not a database.

Examples:
  etcd-lab inspect backup.db
  etcd-lab inspect /var/lib/etcd/member/snap/db --json | jq .space";

pub(crate) fn command() -> Command {
    let file = Arg::new("file").value_name("FILE").help("A snapshot, or a member's member/snap/db");
    args::command("inspect", "Show what fills a real etcd snapshot or database file")
        .arg(file.required(true).value_parser(value_parser!(PathBuf)))
        .arg(
            Arg::new("json")
                .long("json")
                .action(ArgAction::SetTrue)
                .help("Print the summary as JSON"),
        )
        .after_help(EXAMPLES)
}

pub(crate) fn run(matches: &ArgMatches) -> Result<u8> {
    let path: PathBuf = args::required_value(matches, "file");
    let failed = |why: &dyn std::fmt::Display| format!("{}: {why}", path.display());
    // Checked before opening, because opening a named pipe blocks.
    let metadata = std::fs::metadata(&path).map_err(|error| failed(&error))?;
    if metadata.is_dir() {
        return Err(failed(&"This is a directory. A member's database is member/snap/db.").into());
    }
    if !metadata.is_file() {
        return Err(
            failed(&"This is a pipe or a device. Save the snapshot to a file first.").into()
        );
    }
    let file = File::open(&path).map_err(|error| failed(&error))?;
    let progress = Progress::bar(100, "Reading the file");
    let source = DiskFile { file, size: metadata.len(), progress, percent: 0 };
    let summary = Database::open(source).map(|database| database.summary().clone());
    let summary =
        summary.map_err(|why| failed(&snapshot::describe_failure(&why, &Language::ENGLISH)))?;
    if matches.get_flag("json") {
        outln!("{}", format_json(&summary).map_err(|error| error.to_string())?)?
    } else {
        out!("{}", format_text(&summary))?
    }
    Ok(if summary.problems.is_empty() { 0 } else { STATUS_DAMAGED })
}

struct DiskFile {
    file: File,
    size: u64,
    progress: Progress,
    percent: u8,
}

impl Source for DiskFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn read(&mut self, offset: u64, buffer: &mut [u8]) -> Result<(), String> {
        let sought = self.file.seek(SeekFrom::Start(offset));
        sought.and_then(|_| self.file.read_exact(buffer)).map_err(|error| error.to_string())
    }

    fn report_progress(&mut self, percent: u8) {
        (std::mem::replace(&mut self.percent, percent)..percent)
            .for_each(|_| self.progress.advance());
    }
}

/// The summary, with its problems as sentences.
fn format_json(summary: &Summary) -> serde_json::Result<String> {
    let mut value = serde_json::to_value(summary)?;
    let problems =
        summary.problems.iter().map(|it| snapshot::describe_problem(*it, &Language::ENGLISH));
    value["problems"] = problems.collect();
    serde_json::to_string_pretty(&value)
}

fn format_text(summary: &Summary) -> String {
    let language = &Language::ENGLISH;
    let mut text = snapshot::headline(summary, language) + "\n";
    let mut section = |title: &str, lines: Vec<String>| {
        if !lines.is_empty() {
            // Writing to a string does not fail.
            let _ = write!(text, "\n{title}\n  {}\n", lines.join("\n  "));
        }
    };
    section(
        "Problems",
        summary.problems.iter().map(|it| snapshot::describe_problem(*it, language)).collect(),
    );
    let part = |part: snapshot::FilePart| {
        let share = snapshot::format_percent(part.bytes, summary.file_bytes);
        format!(
            "{:<14}{:>10}{share:>6}  {}",
            part.title,
            format_bytes(part.bytes),
            part.explanation
        )
    };
    section("Space", snapshot::file_parts(summary).into_iter().map(part).collect());
    for saving in snapshot::estimate_savings(summary) {
        let commands = saving.commands.iter().map(|command| format!("$ {command}"));
        section(
            saving.title,
            [format!("{} {}", saving.describe(language), saving.caution)]
                .into_iter()
                .chain(commands)
                .collect(),
        );
    }
    let fact = |(label, value)| format!("{label:<18}{value}");
    section("Database", snapshot::file_facts(summary, language).into_iter().map(fact).collect());
    let status = snapshot::status_fields(summary, language);
    section("etcdutl snapshot status", status.into_iter().map(fact).collect());
    for ranking in snapshot::rank_keys(summary, language) {
        let rows = ranking.rows.iter().take(ROWS_MAX).map(|(usage, _, figure)| {
            let deleted = if usage.live_bytes == 0 { " (deleted)" } else { "" };
            format!("{figure:>14}  {}{deleted}", ellipsise(&usage.key.to_string(), KEY_CHARS_MAX))
        });
        section(ranking.title, rows.collect());
    }
    let rows = summary.prefixes.iter().take(ROWS_MAX).map(|usage| {
        let prefix = ellipsise(&usage.prefix.to_string(), KEY_CHARS_MAX);
        let prefix = if prefix.is_empty() { "(other keys)" } else { &prefix };
        let (live, history) = (format_bytes(usage.live_bytes), format_bytes(usage.history_bytes));
        format!("{:>9}{live:>11}{history:>11}  {prefix}", usage.keys)
    });
    let header =
        (!summary.prefixes.is_empty()).then(|| "     KEYS       LIVE    HISTORY  PREFIX".into());
    section("Resources and prefixes", header.into_iter().chain(rows).collect());
    // The page separates groups of digits with a narrow space, which not every terminal font has.
    text.replace('\u{202f}', ",")
}

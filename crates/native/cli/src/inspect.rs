//! `etcd-lab inspect`: prints the snapshot explorer's summary of a database file, lists its keys,
//! or extracts one value.

use std::ffi::OsString;
use std::fmt::Write as _;
use std::fs::File;
use std::io::{IsTerminal, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};

use anyhow::{Context, Error, Result, bail};
use apimachinery::recovery::{ENCRYPTED_PREFIX, Recovered, is_secret};
use clap::{ArgGroup, value_parser};
use draw::snapshot;
use draw::wording::{ellipsise, format_bytes};
use inspect::{Database, KeyDigest, MemoryFile, Source, UNPACKED_BYTES_MAX};
use primitives::Language;
use store_report::snapshot::{Name, OpenError, Summary};

use crate::output::{Progress, errln, out, outln, write_stdout};

/// The file name that stands for standard input.
const STDIN: &str = "-";
/// Exit status for a damaged file or a partly decoded object, whose readable part has been printed.
const STATUS_INCOMPLETE: u8 = 1;
/// A shorter value may be a password or a PIN, which can be found by hashing guesses.
const HASHED_BYTES_MIN: usize = 128;
/// The rows of each list, and the longest key, in the text output. JSON has them all.
const ROWS_MAX: usize = 10;
const KEY_CHARS_MAX: usize = 200;
/// The lines of `--keys` in one write.
const BATCH_LINES: usize = 1000;

pub(crate) const EXAMPLES: &str = "\
It reads files of etcd 3.3 to 3.7 and never changes them. Only --value prints a value,
and a Secret only with --reveal.
The database can be in a gzip, zip or tar archive. An archive or a pipe is limited to 1 GiB unpacked.
The exit status is 0 for an intact file, 1 for a damaged one or incomplete YAML, and 2 if there is no
database or value to print.

--keys prints these columns, separated by tabs: the key, 'live' or 'deleted', the revision of its
last change, the size of its value, and the start of the value's SHA-256. Without --reveal, Secrets
and values of less than 128 bytes have no hash, because they could be guessed from it.

Examples:
  etcd-lab inspect backup.db
  etcd-lab inspect /var/lib/etcd/member/snap/db --json | jq .space
  ssh node1 cat backup.db.gz | etcd-lab inspect -
  diff <(etcd-lab inspect monday.db.gz --keys) <(etcd-lab inspect tuesday.db.gz --keys)
  etcd-lab inspect backup.zip --value /registry/configmaps/shop/settings --yaml";

#[derive(clap::Args)]
#[command(group = ArgGroup::new("data").args(["keys", "value"]))]
pub(crate) struct Args {
    /// A snapshot, a member's member/snap/db, or an archive with either; - for standard input
    file: PathBuf,
    /// Print the summary as JSON
    #[arg(long)]
    json: bool,
    /// List all keys, including deleted ones
    #[arg(long, conflicts_with = "json")]
    keys: bool,
    /// Print the last value of a key, even of a deleted one
    #[arg(long, value_name = "KEY", conflicts_with_all = ["json", "keys"])]
    value: Option<OsString>,
    /// With --value, the last value up to this revision
    #[arg(long, value_name = "N", value_parser = value_parser!(i64).range(1..))]
    #[arg(requires = "value", conflicts_with_all = ["json", "keys"])]
    revision: Option<i64>,
    /// With --value, decode a Kubernetes object
    #[arg(long, requires = "value", conflicts_with_all = ["json", "keys"])]
    yaml: bool,
    /// Print Secrets with --value, and all hashes with --keys
    #[arg(long, requires = "data")]
    reveal: bool,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let path = args.file.as_path();
    let name = if path == Path::new(STDIN) { Path::new("standard input") } else { path };
    let name = || name.display().to_string();
    let content = open_content(path).with_context(name)?;
    let input = Input { content, progress: Progress::bar(100, "Reading the file"), percent: 0 };
    let mut database = Database::open(input).map_err(describe_failure).with_context(name)?;
    let summary = database.summary().clone();
    let key = args.value.as_ref();
    if key.is_some() || args.keys {
        for problem in &summary.problems {
            let problem = snapshot::describe_problem(*problem, &Language::ENGLISH);
            errln!("etcd-lab inspect: {}: {problem}", name());
        }
    }
    let reveals = args.reveal;
    let mut is_complete = summary.problems.is_empty();
    if let Some(key) = key {
        let key = Name::unescape(key.as_encoded_bytes());
        let value = extract_value(&mut database, &key, args.revision).with_context(name)?;
        let is_masked = !reveals && is_secret(&key.0, &value);
        if args.yaml {
            let recovered = recover_object(&key, &value, is_masked).with_context(name)?;
            is_complete &= recovered.undecoded.is_empty();
            print_value(recovered.to_yaml().as_bytes())?;
        } else if is_masked {
            // Any stand-in for the bytes could be put back into etcd by mistake.
            bail!("'{key}' is a Secret. Add --reveal to print it, or --yaml to see it masked.");
        } else {
            print_value(&value)?;
        }
    } else if args.keys {
        let may_hash = |key: &[u8], value: &[u8]| {
            reveals || value.len() >= HASHED_BYTES_MIN && !is_secret(key, value)
        };
        let keys = database.digest_keys(may_hash).map_err(describe_failure).with_context(name)?;
        for batch in keys.chunks(BATCH_LINES) {
            write_stdout(batch.iter().map(format_key).collect::<String>().as_bytes())?;
        }
    } else if args.json {
        outln!("{}", format_json(&summary)?)?
    } else {
        out!("{}", format_text(&summary))?
    }
    Ok(if is_complete { 0 } else { STATUS_INCOMPLETE })
}

fn describe_failure(failure: OpenError) -> Error {
    Error::msg(snapshot::describe_failure(&failure, &Language::ENGLISH))
}

/// Opens a regular file, or reads anything else into memory. A temporary file would leave Secrets
/// on the disk.
fn open_content(path: &Path) -> Result<Box<dyn Source>> {
    if path == Path::new(STDIN) {
        return read_stream(std::io::stdin());
    }
    let metadata = std::fs::metadata(path)?;
    if metadata.is_dir() {
        bail!("This is a directory. A member's database is member/snap/db.");
    }
    let file = File::open(path)?;
    if !metadata.is_file() {
        return read_stream(file);
    }
    Ok(Box::new(DiskFile { file, size: metadata.len() }))
}

fn read_stream(mut stream: impl Read + IsTerminal) -> Result<Box<dyn Source>> {
    if stream.is_terminal() {
        bail!("This is a terminal. Pipe a snapshot into the command, or name a file.");
    }
    let content = MemoryFile::from_stream(&mut stream, UNPACKED_BYTES_MAX);
    Ok(Box::new(content.map_err(describe_failure)?))
}

struct DiskFile {
    file: File,
    size: u64,
}

impl Source for DiskFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn read(&mut self, offset: u64, buffer: &mut [u8]) -> Result<(), String> {
        let sought = self.file.seek(SeekFrom::Start(offset));
        sought.and_then(|_| self.file.read_exact(buffer)).map_err(|error| error.to_string())
    }
}

/// The file or pipe, with a progress bar.
struct Input {
    content: Box<dyn Source>,
    progress: Progress,
    percent: u8,
}

impl Source for Input {
    fn size(&self) -> u64 {
        self.content.size()
    }

    fn read(&mut self, offset: u64, buffer: &mut [u8]) -> Result<(), String> {
        self.content.read(offset, buffer)
    }

    fn report_progress(&mut self, percent: u8) {
        (self.percent..percent).for_each(|_| self.progress.advance());
        self.percent = self.percent.max(percent);
    }
}

/// One line of `--keys`. The key's tabs and line breaks are escaped.
fn format_key(digest: &KeyDigest) -> String {
    let KeyDigest { mod_revision, value_bytes, value_hash, .. } = digest;
    let key = Name(digest.key.clone());
    if digest.is_deleted {
        format!("{key}\tdeleted\t{mod_revision}\t-\t-\n")
    } else {
        let hash = value_hash.map_or("-".into(), |it| format!("{it:016x}"));
        format!("{key}\tlive\t{mod_revision}\t{value_bytes}\t{hash}\n")
    }
}

/// The value that `--value` names. If the key has been deleted, a note on standard error says so.
fn extract_value(
    database: &mut Database<Input>,
    key: &Name,
    revision: Option<i64>,
) -> Result<Vec<u8>> {
    let until = revision.unwrap_or(i64::MAX);
    let newest =
        database.revisions(&key.0, until.saturating_add(1), 1).map_err(describe_failure)?;
    let pair = database.value(&key.0, until).map_err(describe_failure)?;
    let Some(newest) = newest.first() else {
        let scope = revision.map(|it| format!(" up to revision {it}")).unwrap_or_default();
        bail!("The file has no key '{key}'{scope}. List the keys with --keys.");
    };
    let deleted = format!("'{key}' was deleted at revision {}", newest.revision);
    let pair =
        pair.with_context(|| format!("{deleted}, and its last value is not in the file."))?;
    if newest.revision > pair.mod_revision {
        errln!(
            "etcd-lab inspect: {deleted}. This is its value from revision {}.",
            pair.mod_revision
        );
    }
    Ok(pair.value)
}

/// The object for `--yaml`. Notes on standard error say what it lacks.
fn recover_object(key: &Name, value: &[u8], is_masked: bool) -> Result<Recovered> {
    if value.starts_with(ENCRYPTED_PREFIX) {
        bail!("'{key}' is encrypted at rest. Omit --yaml to get its bytes.");
    }
    let advice = if is_masked { "Replace --yaml with --reveal" } else { "Omit --yaml" };
    // The decoder's error may quote the value.
    let mut recovered = Recovered::decode(value).ok().with_context(|| {
        format!("'{key}' is not a Kubernetes object of a known kind. {advice} to get its bytes.")
    })?;
    if is_masked {
        recovered.mask();
        errln!("etcd-lab inspect: '{key}' is a Secret, and is masked. --reveal prints its data.");
    }
    if !recovered.undecoded.is_empty() {
        let paths = Vec::from_iter(recovered.undecoded.iter().map(|it| it.path.as_str()));
        errln!(
            "etcd-lab inspect: The YAML of '{key}' lacks unknown fields, which the lab cannot \
             decode: {}. {advice} to get the complete bytes, which etcdctl put can restore.",
            paths.join(", ")
        );
    }
    Ok(recovered)
}

/// Writes the exact bytes, except to a terminal, which they could otherwise control.
fn print_value(value: &[u8]) -> Result<()> {
    if !std::io::stdout().is_terminal() {
        return write_stdout(value);
    }
    let mut lines = value.strip_suffix(b"\n").unwrap_or(value).split(|byte| *byte == b'\n');
    lines.try_for_each(|line| outln!("{}", Name(line.into())))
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
    let fact = |(label, value)| format!("{label:<20}{value}");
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
        let live = format_bytes(usage.live_bytes);
        let history = format_bytes(usage.history_bytes);
        format!("{:>9}{live:>11}{history:>11}  {prefix}", usage.keys)
    });
    let header =
        (!summary.prefixes.is_empty()).then(|| "     KEYS       LIVE    HISTORY  PREFIX".into());
    section("Resources and prefixes", header.into_iter().chain(rows).collect());
    // The page separates groups of digits with a narrow space, which not every terminal font has.
    text.replace('\u{202f}', ",")
}

//! `inspect-bench`: the time and memory that crate `inspect` needs for large generated snapshots.
//!
//! Without arguments it prints rows for `cargo xtask bench inspect`. `inspect-bench write FILE MB
//! VALUE_BYTES KEYS` only writes a snapshot, for measurements in a browser.
#![allow(clippy::disallowed_methods)] // a benchmark reads the clock

use std::error::Error;
use std::fs::{self, File};
use std::io::{Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Instant;

use clap::{Parser, Subcommand};
use inspect::{Database, Source};
use sha2::{Digest, Sha256};

type Result<T, E = Box<dyn Error>> = std::result::Result<T, E>;

/// The size in MB, the size of a value, and the number of keys that are written in turn.
const CASES: [(u64, usize, u64); 3] =
    [(100, 1000, 20_000), (1000, 1000, 200_000), (1000, 8, 500_000)];
const RESOURCES: [&str; 6] = ["pods", "events", "events", "leases", "configmaps", "pods"];

/// Without a command, writes and reads snapshots of several sizes
#[derive(Parser)]
struct Arguments {
    #[command(subcommand)]
    step: Option<Step>,
}

#[derive(Subcommand)]
enum Step {
    /// Write a snapshot
    Write { file: PathBuf, size_mb: u64, value_bytes: usize, keys: u64 },
    /// Measure the reading of a snapshot
    Read { file: PathBuf },
}

fn main() -> Result<()> {
    match Arguments::parse().step {
        Some(Step::Write { file, size_mb, value_bytes, keys }) => {
            write_snapshot(&file, size_mb, value_bytes, keys)
        }
        Some(Step::Read { file }) => measure_read(&file),
        None => CASES.into_iter().try_for_each(|(size_mb, value_bytes, keys)| {
            let dir = tempfile::tempdir()?;
            let path = dir.path().join("snapshot.db");
            write_snapshot(&path, size_mb, value_bytes, keys)?;
            // A new process, so that the peak memory is the reader's alone.
            let status = Command::new(std::env::current_exe()?).arg("read").arg(&path).status();
            if status?.success() { Ok(()) } else { Err("the reader failed".into()) }
        }),
    }
}

fn write_snapshot(path: &Path, size_mb: u64, value_bytes: usize, keys: u64) -> Result<()> {
    let mut writer = bolt::Writer::default();
    let value = vec![b'v'; value_bytes];
    writer.begin_bucket(b"key")?;
    let mut revision = 2_u64;
    let mut message = Vec::new();
    // `omitted_range` is the size of the pages so far. Computing it copies the writer's buffers.
    while !revision.is_multiple_of(1024)
        || writer.continuation().omitted_range().end < size_mb * 1_000_000
    {
        let number = revision % keys;
        let resource = RESOURCES[number as usize % RESOURCES.len()];
        let key = format!("/registry/{resource}/team-{}/app-{number}", number % 47);
        message.clear();
        prost::encoding::string::encode(1, &key, &mut message);
        prost::encoding::uint64::encode(3, &revision, &mut message);
        prost::encoding::uint64::encode(4, &(1 + revision / keys), &mut message);
        prost::encoding::bytes::encode(5, &value, &mut message);
        writer.put(&[&revision.to_be_bytes()[..], b"_", &[0; 8]].concat(), &message)?;
        revision += 1;
    }
    let mut file = writer.finish()?;
    file.extend(Sha256::digest(&file));
    Ok(fs::write(path, file)?)
}

struct DiskFile(File, u64);

impl Source for DiskFile {
    fn size(&self) -> u64 {
        self.1
    }

    fn read(&mut self, offset: u64, buffer: &mut [u8]) -> Result<(), String> {
        let sought = self.0.seek(SeekFrom::Start(offset));
        sought.and_then(|_| self.0.read_exact(buffer)).map_err(|error| error.to_string())
    }
}

fn measure_read(path: &Path) -> Result<()> {
    let source = DiskFile(File::open(path)?, fs::metadata(path)?.len());
    let start = Instant::now();
    let database = Database::open(source).map_err(|why| format!("{why:?}"))?;
    let seconds = start.elapsed().as_secs_f64();
    let summary = database.summary();
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap_or("unknown");
    let size_mb = summary.file_bytes / 1_000_000;
    let mode = format!("native, {} keys, {} revisions", summary.keys, summary.revisions);
    println!("row\topen a snapshot of {size_mb} MB\t{seconds:.1} s\t{mode}");
    println!("row\tits peak memory\t{}\t{mode}", peak.trim());
    Ok(())
}

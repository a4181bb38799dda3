//! `df` and `sync`.
//!
//! The machine has one file system. A data directory whose space `lab disk` has limited appears as
//! a second one.

use actor::Volume;
use posix::{Options, Process, ToolResult, flag, path};

use crate::human::format_size;

pub(super) const DF: Options = Options::new(&[
    flag('h', "human-readable"),
    flag('m', ""),
    flag('P', "portability"),
    flag('T', "print-type"),
    // KiB is the default unit, and all file systems are local.
    flag('k', "").ignored(),
    flag('l', "local").ignored(),
])
.with_unsupported("a --all B --block-size H --si i --inodes --no-sync --output --sync --total t --type x --exclude-type v");

/// Programs' files are always durable, and members sync their own.
pub(super) const SYNC: Options =
    Options::new(&[flag('d', "data").ignored(), flag('f', "file-system").ignored()]);

pub(super) async fn sync(process: Process) -> ToolResult {
    process.parse_options(&SYNC).await.map(|_| 0)
}

pub(super) async fn df(process: Process) -> ToolResult {
    let options = process.parse_options(&DF).await?;
    let volumes = process.kernel.volumes().await;
    let mut shown: Vec<usize> = Vec::new();
    let mut status = 0;
    if options.operands.is_empty() {
        shown.extend(0..volumes.len());
    }
    for name in &options.operands {
        let files = process.files();
        let full = process.absolute_path(name);
        match files.node(&full).and_then(|_| files.real_path(&full)) {
            Ok(real) => shown
                .extend(volumes.iter().rposition(|it| path::is_within(&real, it.path.as_bytes()))),
            Err(error) => status = process.fail(1, format!("{name}: {error}")).await?,
        }
    }
    let (headers, size): (_, fn(u64) -> String) = match (options.last_of("hm"), options.has('P')) {
        (Some('h'), _) => (["Size", "Avail", "Use%"], |bytes| {
            format_size(usize::try_from(bytes).unwrap_or(usize::MAX))
        }),
        (Some(_), _) => {
            (["1M-blocks", "Available", "Use%"], |bytes| bytes.div_ceil(1 << 20).to_string())
        }
        (_, true) => {
            (["1024-blocks", "Available", "Capacity"], |bytes| bytes.div_ceil(1024).to_string())
        }
        _ => (["1K-blocks", "Available", "Use%"], |bytes| bytes.div_ceil(1024).to_string()),
    };
    let row = |device: &str, kind: &str, [total, used, free, share]: [&str; 4], path: &str| {
        let kind = if options.has('T') { format!("{kind:<4} ") } else { String::new() };
        let [wide, free_wide, share_wide] = headers.map(str::len);
        let wide = wide.max(5);
        let used_wide = if options.has('h') { 5 } else { 6 };
        format!(
            "{device:<14} {kind}{total:>wide$} {used:>used_wide$} {free:>free_wide$} {share:>share_wide$} {path}\n"
        )
    };
    if !shown.is_empty() {
        process
            .print(row(
                "Filesystem",
                "Type",
                [headers[0], "Used", headers[1], headers[2]],
                "Mounted on",
            ))
            .await?;
    }
    for at in shown {
        let Volume { path, used_bytes, free_bytes } = &volumes[at];
        let total = used_bytes.saturating_add(*free_bytes);
        let share = format!("{}%", (used_bytes * 100).div_ceil(total.max(1)));
        let device = format!("/dev/vd{}1", char::from(b'a' + at.min(25) as u8));
        process
            .print(row(
                &device,
                "ext4",
                [&size(total), &size(*used_bytes), &size(*free_bytes), &share],
                path,
            ))
            .await?;
    }
    Ok(status)
}

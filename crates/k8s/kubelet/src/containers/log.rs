//! Container logs in the CRI format, `TIME stdout F text`.

use executor::PipeReader;
use posix::{Fd, Kernel};

const PIECE_BYTES: usize = 64 << 10;

/// Copies a pipe into a log until the writer closes it.
pub(super) async fn write(kernel: &dyn Kernel, reader: PipeReader, stream: &str, log: Fd) {
    let mut rest: Vec<u8> = Vec::new();
    loop {
        let bytes = reader.read(PIECE_BYTES).await;
        let is_over = bytes.is_empty();
        rest.extend(bytes);
        if is_over && !rest.is_empty() {
            rest.push(b'\n');
        }
        while let Some(end) = rest.iter().position(|byte| *byte == b'\n') {
            let line: Vec<u8> = rest.drain(..=end).collect();
            let time = posix::format_date(kernel.wall_us(), "%Y-%m-%dT%H:%M:%S.%NZ");
            let _ = log.write(&[format!("{time} {stream} F ").as_bytes(), &line].concat()).await;
        }
        if is_over {
            return;
        }
    }
}

/// A line that a container has written.
pub(crate) struct Line<'l> {
    pub(crate) time: &'l str,
    pub(crate) text: &'l [u8],
    pub(crate) is_stderr: bool,
}

/// Parses a log, skipping malformed lines.
pub(crate) fn lines(log: &[u8]) -> impl Iterator<Item = Line<'_>> {
    log.split(|byte| *byte == b'\n').filter_map(|line| {
        let mut parts = line.splitn(4, |byte| *byte == b' ');
        let time = std::str::from_utf8(parts.next()?).ok()?;
        let is_stderr = parts.next()? == b"stderr";
        parts.next()?;
        Some(Line { time, text: parts.next()?, is_stderr })
    })
}

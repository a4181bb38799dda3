//! Container logs in the CRI format, `TIME stdout F text`.

use std::rc::Rc;

use executor::PipeReader;
use posix::{Fd, FileRef, Kernel};

const CHUNK_BYTES: usize = 64 << 10;
/// A longer log loses its older half. A real kubelet rotates it at 10 MiB.
const LOG_BYTES_MAX: usize = 1 << 20;

/// Copies a pipe into a log until the writer closes it.
pub(super) async fn copy_from_pipe(
    kernel: &Rc<dyn Kernel>,
    reader: PipeReader,
    stream: &str,
    file: FileRef,
) {
    let log = Fd::file(kernel, file.clone(), true);
    let mut rest: Vec<u8> = Vec::new();
    loop {
        let bytes = reader.read(CHUNK_BYTES).await;
        let is_over = bytes.is_empty();
        rest.extend(bytes);
        if is_over && !rest.is_empty() {
            rest.push(b'\n');
        }
        while let Some(end) = rest.iter().position(|byte| *byte == b'\n') {
            let line: Vec<u8> = rest.drain(..=end).collect();
            let _ = log.write(&format_line(&**kernel, stream, &line)).await;
        }
        trim(&mut file.borrow_mut().bytes);
        if is_over {
            return;
        }
    }
}

/// A line of the log, in the CRI's format.
pub(super) fn format_line(kernel: &dyn Kernel, stream: &str, line: &[u8]) -> Vec<u8> {
    let time = posix::format_date(kernel.wall_us(), "%Y-%m-%dT%H:%M:%S.%NZ");
    [format!("{time} {stream} F ").as_bytes(), line].concat()
}

fn trim(log: &mut Vec<u8>) {
    if log.len() > LOG_BYTES_MAX {
        let half = log.len() / 2;
        let line_end = log[half..].iter().position(|byte| *byte == b'\n');
        log.drain(..line_end.map_or(log.len(), |at| half + at + 1));
    }
}

/// A line that a container has written.
pub(crate) struct Line<'l> {
    pub(crate) time: &'l str,
    pub(crate) text: &'l [u8],
    pub(crate) is_stderr: bool,
}

/// Parses a log, skipping malformed lines.
pub(crate) fn parse_lines(log: &[u8]) -> impl Iterator<Item = Line<'_>> {
    log.split(|byte| *byte == b'\n').filter_map(|line| {
        let mut parts = line.splitn(4, |byte| *byte == b' ');
        let time = std::str::from_utf8(parts.next()?).ok()?;
        let is_stderr = parts.next()? == b"stderr";
        parts.next()?;
        Some(Line { time, text: parts.next()?, is_stderr })
    })
}

//! The input of a filter: its file operands in order, or standard input, read in pieces.

use posix::{ByteString, Exit, Process, Reader, limits};

pub(super) struct Input<'a> {
    process: &'a Process,
    names: std::vec::IntoIter<ByteString>,
    reader: Option<Reader>,
    /// 1 once a file could not be opened, which is reported as coreutils do.
    pub(super) status: i32,
}

impl<'a> Input<'a> {
    pub(super) fn new(process: &'a Process, names: Vec<ByteString>) -> Input<'a> {
        Input { process, names: names.into_iter(), reader: None, status: 0 }
    }

    async fn current_reader(&mut self) -> Result<Option<&mut Reader>, Exit> {
        while self.reader.is_none()
            && let Some(name) = self.names.next()
        {
            match self.process.open(&name).await {
                Ok(reader) => self.reader = Some(reader),
                Err(error) => {
                    self.status = self.process.fail(1, format!("{name}: {error}")).await?
                }
            }
        }
        Ok(self.reader.as_mut())
    }

    /// The next bytes; `None` after the last file.
    pub(super) async fn read_chunk(&mut self) -> Result<Option<Vec<u8>>, Exit> {
        while let Some(reader) = self.current_reader().await? {
            let bytes = reader.read_some().await;
            if !bytes.is_empty() {
                return Ok(Some(bytes));
            }
            self.reader = None;
        }
        Ok(None)
    }

    /// The bytes up to the next `terminator`, and whether there was one.
    pub(super) async fn read_record(
        &mut self,
        terminator: u8,
    ) -> Result<Option<(Vec<u8>, bool)>, Exit> {
        while let Some(reader) = self.current_reader().await? {
            if let Some(record) = reader.read_until(terminator).await {
                return Ok(Some(record));
            }
            self.reader = None;
        }
        Ok(None)
    }

    /// The first `count` bytes, or all if there are fewer.
    pub(super) async fn read_up_to(&mut self, count: usize) -> Result<Vec<u8>, Exit> {
        let mut all = Vec::new();
        while all.len() < count
            && let Some(bytes) = self.read_chunk().await?
        {
            all.extend(bytes);
            all.truncate(count);
            enforce_limit(self.process, limits::INPUT, all.len()).await?;
        }
        Ok(all)
    }
}

/// Ends the program with an error if `amount` exceeds the limit.
pub(super) async fn enforce_limit(
    process: &Process,
    limit: limits::Limit,
    amount: usize,
) -> Result<(), Exit> {
    match limit.check(amount) {
        Ok(()) => Ok(()),
        Err(error) => Err(Exit(process.fail(2, error).await?)),
    }
}

/// Ends the program with an error if `bytes` has too many lines to hold each one separately.
pub(super) async fn enforce_line_limit(
    process: &Process,
    bytes: &[u8],
    terminator: u8,
) -> Result<(), Exit> {
    if bytes.len() <= limits::LINES.max {
        return Ok(());
    }
    let lines = bytes.iter().filter(|byte| **byte == terminator).take(limits::LINES.max + 1);
    enforce_limit(process, limits::LINES, lines.count()).await
}

//! Decodes frames into entries, hard state, metadata and snapshots, as etcd's `ReadAll` does, and
//! reports where its `Repair` would truncate.
//!
//! In etcd's format the checksum covers a record's data but not its type. One flipped bit turns an
//! entry into a hard state or the reverse, and both decode as the other. etcd accepts that and
//! loses entries. Here a record whose data does not fit its type is rejected.
//!
//! etcd treats a corrupted length as a torn write and truncates the log there. Here the log is
//! rejected instead if the record is complete or others follow it, since the write was then not
//! torn.

use bytes::Bytes;
use prost::Message;
use proto::raftpb::{Entry, EntryType, HardState};
use proto::walpb;

use crate::{FRAME_ALIGN_BYTES, MAX_RECORD_SIZE_BYTES, MIN_SECTOR_SIZE_BYTES, RecordType};

/// Why a log cannot be read; the texts are etcd's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Error {
    /// No file contains the start index, or a file in the sequence is missing.
    FileNotFound,
    /// A record's data does not match its checksum.
    RecordCrcMismatch,
    /// A file's initial checksum does not continue from the previous file.
    FileCrcMismatch,
    /// A file names another member or cluster than the first.
    MetadataConflict,
    /// The snapshot to start from has another term in the log.
    SnapshotMismatch,
    /// The snapshot to start from is not in the log.
    SnapshotNotFound,
    /// An entry does not follow the ones before it.
    SliceOutOfRange,
    /// A record claims to be larger than [`MAX_RECORD_SIZE_BYTES`].
    MaxEntrySizeExceeded,
    /// A file before the last one ends inside a record.
    UnexpectedEof,
    /// A record of no known type.
    UnexpectedType(i64),
    /// Data that passed its checksum does not decode as the expected message.
    Malformed(RecordType),
}

impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Error::FileNotFound => f.write_str("wal: file not found"),
            Error::RecordCrcMismatch => f.write_str("walpb: crc mismatch"),
            Error::FileCrcMismatch => f.write_str("wal: crc mismatch"),
            Error::MetadataConflict => f.write_str("wal: conflicting metadata found"),
            Error::SnapshotMismatch => f.write_str("wal: snapshot mismatch"),
            Error::SnapshotNotFound => f.write_str("wal: snapshot not found"),
            Error::SliceOutOfRange => f.write_str("wal: slice bounds out of range"),
            Error::MaxEntrySizeExceeded => f.write_str("wal: max entry size limit exceeded"),
            Error::UnexpectedEof => f.write_str("unexpected EOF"),
            Error::UnexpectedType(number) => write!(f, "unexpected block type {number}"),
            Error::Malformed(kind) => write!(f, "proto: illegal {kind:?} record"),
        }
    }
}

impl std::error::Error for Error {}

/// A log entry: its index, its term and its bytes as logged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoggedEntry {
    pub index: u64,
    pub term: u64,
    /// The whole marshalled `raftpb.Entry`.
    pub raw: Bytes,
}

/// The contents of a log.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct WalContents {
    /// `None` only for a log cut off inside its first records.
    pub metadata: Option<Bytes>,
    /// The latest; zero when none was saved.
    pub hard_state: HardState,
    /// Entries after the start, in order of index without a gap; overwritten ones are gone.
    pub entries: Vec<LoggedEntry>,
    /// Every snapshot record, in order. Those above `hard_state.commit` are not to be used.
    pub snapshots: Vec<walpb::Snapshot>,
    /// The rolling checksum to continue from.
    pub crc: u32,
    /// The end of the valid part of the last file. Writing resumes here, after zeroing the rest.
    pub valid_bytes: usize,
    /// Whether the last file ends in a torn record, which etcd's repair cuts off.
    pub torn: bool,
}

/// Reads a log of one file from its beginning.
///
/// # Errors
/// As [`read_files`].
pub fn read_all(file: &[u8]) -> Result<WalContents, Error> {
    read_files(&[file], &walpb::Snapshot::default())
}

/// Reads consecutive files, keeping the entries after `start`.
///
/// A torn record at the very end is not an error, because it was never synced.
///
/// # Errors
/// The bytes are not a log, or the log lacks the snapshot `start`. A log torn before its first
/// snapshot record counts as empty when `start` is zero.
pub fn read_files(files: &[&[u8]], start: &walpb::Snapshot) -> Result<WalContents, Error> {
    let mut reader =
        Reader { contents: WalContents::default(), start, matched: false, term_at_start: None };
    for (n, file) in files.iter().enumerate() {
        let torn = reader.read_file(file)?;
        if torn && n + 1 < files.len() {
            return Err(Error::UnexpectedEof);
        }
        reader.contents.torn = torn;
    }
    if !reader.matched && start.index > 0 {
        return Err(Error::SnapshotNotFound);
    }
    Ok(reader.contents)
}

/// The metadata record at the head of a file, which identifies its writer; `None` if it is missing.
pub fn read_metadata(file: &[u8]) -> Option<Bytes> {
    let mut at = 0;
    // The CRC record precedes it.
    for _ in 0..2 {
        let Ok(Frame::Record { data, frame_len }) = parse_frame(&file[at..]) else { return None };
        let record = walpb::Record::decode(data).ok()?;
        if record.r#type == RecordType::Metadata as i64 {
            return record.data;
        }
        at += frame_len;
    }
    None
}

struct Reader<'a> {
    contents: WalContents,
    start: &'a walpb::Snapshot,
    /// Whether the record of `start` was seen.
    matched: bool,
    /// Term of the entry at the index of `start`, as far as the log is read.
    term_at_start: Option<u64>,
}

impl Reader<'_> {
    /// Reads one file to its end; true when that end is torn.
    fn read_file(&mut self, file: &[u8]) -> Result<bool, Error> {
        self.contents.valid_bytes = 0;
        loop {
            let at = self.contents.valid_bytes;
            let (data, frame_len) = match parse_frame(&file[at..])? {
                Frame::Record { data, frame_len } => (data, frame_len),
                Frame::End if sector_rest(file, at).iter().all(|byte| *byte == 0) => {
                    return Ok(false);
                }
                Frame::Truncated
                    if !valid_records_follow(&file[at..])
                        && !self.has_complete_record(&file[at..]) =>
                {
                    return Ok(true);
                }
                // A torn write cannot look like this.
                Frame::End | Frame::Truncated => return Err(Error::RecordCrcMismatch),
            };
            let is_torn =
                || has_zero_sector(data, at + 8) && !overlaps_records(&file[at..], frame_len);
            let record = match walpb::Record::decode(data) {
                Ok(record) => record,
                Err(_) if is_torn() => return Ok(true),
                Err(_) => return Err(Error::RecordCrcMismatch),
            };
            match self.handle_record(record) {
                Err(Error::RecordCrcMismatch) if is_torn() => return Ok(true),
                done => done?,
            }
            self.contents.valid_bytes = at + frame_len;
        }
    }

    /// Whether a frame that claims to reach beyond the file holds all of its record.
    fn has_complete_record(&self, rest: &[u8]) -> bool {
        let Some((head, body)) = rest.split_first_chunk::<8>() else { return false };
        if u64::from_le_bytes(*head) & LENGTH_MASK <= body.len() as u64 {
            // Only padding is missing, which a torn write can leave out.
            return false;
        }
        let whole = |pad: usize| {
            let data = &body[..body.len() - pad];
            let Ok(record) = walpb::Record::decode(data) else { return false };
            let data = record.data.unwrap_or_default();
            !data.is_empty() && crc32c::crc32c_append(self.contents.crc, &data) == record.crc
        };
        (0..FRAME_ALIGN_BYTES.min(body.len())).any(whole)
    }

    fn handle_record(&mut self, record: walpb::Record) -> Result<(), Error> {
        let kind =
            RecordType::from_number(record.r#type).ok_or(Error::UnexpectedType(record.r#type))?;
        if kind == RecordType::Crc {
            // A log that is read from the middle adopts the first checksum it finds.
            if self.contents.crc != 0 && self.contents.crc != record.crc {
                return Err(Error::FileCrcMismatch);
            }
            self.contents.crc = record.crc;
            return Ok(());
        }
        let data = record.data.unwrap_or_default();
        let crc = crc32c::crc32c_append(self.contents.crc, &data);
        if crc != record.crc {
            return Err(Error::RecordCrcMismatch);
        }
        match kind {
            RecordType::Metadata => self.handle_metadata(data)?,
            RecordType::Entry => self.handle_entry(data)?,
            RecordType::State => self.contents.hard_state = decode_hard_state(&data)?,
            RecordType::Snapshot => self.handle_snapshot(decode_message(kind, &data)?)?,
            RecordType::Crc => {}
        }
        self.contents.crc = crc;
        Ok(())
    }

    fn handle_metadata(&mut self, data: Bytes) -> Result<(), Error> {
        match &self.contents.metadata {
            Some(known) if *known != data => Err(Error::MetadataConflict),
            _ => {
                self.contents.metadata = Some(data);
                Ok(())
            }
        }
    }

    /// An entry replaces the one at its index and all later ones.
    fn handle_entry(&mut self, raw: Bytes) -> Result<(), Error> {
        let entry: Entry = decode_message(RecordType::Entry, &raw)?;
        // Only a leader's first entry has no data. A hard state has its term in place of the type.
        if entry.data.is_none() && entry.r#type != EntryType::EntryNormal as i32 {
            return Err(Error::Malformed(RecordType::Entry));
        }
        let Some(after) = entry.index.checked_sub(self.start.index).filter(|after| *after > 0)
        else {
            // An entry at or before the start replaces all later ones, including those collected so
            // far.
            self.term_at_start = Some(entry.term).filter(|_| entry.index == self.start.index);
            self.contents.entries.clear();
            return Ok(());
        };
        let at = usize::try_from(after - 1).map_err(|_| Error::SliceOutOfRange)?;
        if at > self.contents.entries.len() {
            return Err(Error::SliceOutOfRange);
        }
        self.contents.entries.truncate(at);
        self.contents.entries.push(LoggedEntry { index: entry.index, term: entry.term, raw });
        Ok(())
    }

    fn handle_snapshot(&mut self, snapshot: walpb::Snapshot) -> Result<(), Error> {
        if snapshot.index == self.start.index {
            if snapshot.term != self.start.term {
                return Err(Error::SnapshotMismatch);
            }
            // A snapshot from the leader replaces a log that had a different entry at its index, so
            // the later entries are void. etcd would read them back as an unacknowledged tail. In a
            // backup the snapshot record comes last, and the log has no entry before its index.
            if self.term_at_start.is_some_and(|term| term != snapshot.term) {
                self.contents.entries.clear();
            }
            self.matched = true;
        }
        self.contents.snapshots.push(snapshot);
        Ok(())
    }
}

fn decode_hard_state(data: &[u8]) -> Result<HardState, Error> {
    let state: HardState = decode_message(RecordType::State, data)?;
    // An entry has a fourth field. If it has no data, it reads as a vote in term 0.
    let is_entry = data.len() > state.encoded_len() || state.term == 0 && state.vote != 0;
    if is_entry { Err(Error::Malformed(RecordType::State)) } else { Ok(state) }
}

fn decode_message<M: Message + Default>(kind: RecordType, data: &[u8]) -> Result<M, Error> {
    M::decode(data).map_err(|_| Error::Malformed(kind))
}

enum Frame<'a> {
    Record {
        data: &'a [u8],
        frame_len: usize,
    },
    /// The bytes end here, or the preallocated zeroes begin.
    End,
    /// The bytes end inside the frame.
    Truncated,
}

/// The length bits of a frame's first field; the other bits encode the padding.
const LENGTH_MASK: u64 = !(0xff << 56);

fn parse_frame(rest: &[u8]) -> Result<Frame<'_>, Error> {
    let Some((head, body)) = rest.split_first_chunk::<8>() else {
        return Ok(if rest.is_empty() { Frame::End } else { Frame::Truncated });
    };
    let field = u64::from_le_bytes(*head);
    if field == 0 {
        return Ok(Frame::End);
    }
    let len = field & LENGTH_MASK;
    // If the top bit is set, the three lowest bits of the top byte are the padding length.
    let pad = if field >> 63 == 1 { (field >> 56) & 0x7 } else { 0 };
    if len >= MAX_RECORD_SIZE_BYTES as u64 {
        return Err(Error::MaxEntrySizeExceeded);
    }
    let len = len as usize;
    let pad = pad as usize;
    if !(len + pad).is_multiple_of(FRAME_ALIGN_BYTES) || pad >= FRAME_ALIGN_BYTES {
        // A valid frame always ends on an aligned offset.
        return Err(Error::RecordCrcMismatch);
    }
    if body.len() < len + pad {
        return Ok(Frame::Truncated);
    }
    Ok(Frame::Record { data: &body[..len], frame_len: 8 + len + pad })
}

/// The bytes from `at` to the end of its sector.
fn sector_rest(file: &[u8], at: usize) -> &[u8] {
    let end = (at / MIN_SECTOR_SIZE_BYTES + 1) * MIN_SECTOR_SIZE_BYTES;
    &file[at..end.min(file.len())]
}

/// Whether valid records follow a frame that claims to extend past the file, which means that its
/// length is corrupt. Looks for two consecutive records whose checksums chain. Returns false if a
/// sector is all zero: a torn write can leave intact records after an unwritten sector.
fn valid_records_follow(rest: &[u8]) -> bool {
    // Bound the work. Real records do not overlap, so only crafted input makes the scan read
    // several times the file's size.
    let left = std::cell::Cell::new(rest.len().saturating_mul(4));
    if rest.chunks(MIN_SECTOR_SIZE_BYTES).any(|sector| sector.iter().all(|byte| *byte == 0)) {
        return false;
    }
    let record = |at: usize| {
        let Ok(Frame::Record { data, frame_len }) = parse_frame(rest.get(at..)?) else {
            return None;
        };
        left.set(left.get().checked_sub(data.len())?);
        let record = walpb::Record::decode(data).ok()?;
        RecordType::from_number(record.r#type)?;
        Some((record, at + frame_len))
    };
    (FRAME_ALIGN_BYTES..rest.len()).step_by(FRAME_ALIGN_BYTES).any(|at| {
        let Some((first, next)) = record(at) else { return false };
        let Some((second, _)) = record(next) else { return false };
        let data = second.data.unwrap_or_default();
        !data.is_empty() && crc32c::crc32c_append(first.crc, &data) == second.crc
    })
}

/// Whether a frame claims to extend over valid records into the preallocated zeroes, which means
/// that its length is corrupt.
fn overlaps_records(rest: &[u8], frame_len: usize) -> bool {
    let written = rest.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1);
    let written = written.next_multiple_of(FRAME_ALIGN_BYTES);
    written < frame_len && valid_records_follow(&rest[..written])
}

/// Whether the part of `data` in any one sector is all zero, which indicates a torn write. `offset`
/// is the position of `data` in its file.
fn has_zero_sector(data: &[u8], offset: usize) -> bool {
    let first = (MIN_SECTOR_SIZE_BYTES - offset % MIN_SECTOR_SIZE_BYTES).min(data.len());
    let (head, tail) = data.split_at(first);
    let zero = |chunk: &[u8]| chunk.iter().all(|byte| *byte == 0);
    (!head.is_empty() && zero(head)) || tail.chunks(MIN_SECTOR_SIZE_BYTES).any(zero)
}

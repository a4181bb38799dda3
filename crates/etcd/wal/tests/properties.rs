//! Round trips, overwriting, torn ends and damage.

use bytes::Bytes;
use proptest::prelude::*;
use prost::Message;
use proto::raftpb::{Entry, HardState};
use proto::walpb;
use wal::{Encoder, Error, read_all, read_files};

fn entry(index: u64, term: u64, data: &[u8]) -> Entry {
    Entry { r#type: 0, term, index, data: Some(Bytes::copy_from_slice(data)) }
}

fn encode_log(batches: &[(HardState, Vec<Entry>)]) -> Vec<u8> {
    let mut encoder = Encoder::new(0);
    let mut out = vec![];
    encoder.encode_first_header(b"meta", &mut out);
    for (state, entries) in batches {
        encoder.save(state, entries, &mut out);
    }
    out
}

fn hard_state(term: u64, vote: u64, commit: u64) -> HardState {
    HardState { term, vote, commit }
}

fn indexes_and_terms(found: &wal::WalContents) -> Vec<(u64, u64)> {
    found.entries.iter().map(|entry| (entry.index, entry.term)).collect()
}

#[test]
fn an_entry_replaces_all_at_and_after_its_index() {
    let bytes = encode_log(&[
        (hard_state(1, 1, 1), vec![entry(1, 1, b"a"), entry(2, 1, b"b"), entry(3, 1, b"c")]),
        (hard_state(2, 2, 2), vec![entry(2, 2, b"B")]),
    ]);
    let found = read_all(&bytes).expect("a log");
    assert_eq!(indexes_and_terms(&found), [(1, 1), (2, 2)]);
    assert_eq!(found.hard_state, hard_state(2, 2, 2));
    assert_eq!(found.metadata.as_deref(), Some(&b"meta"[..]));
}

#[test]
fn an_entry_beyond_the_next_index_is_an_error() {
    let bytes = encode_log(&[(hard_state(1, 1, 1), vec![entry(1, 1, b"a"), entry(3, 1, b"c")])]);
    assert_eq!(read_all(&bytes), Err(Error::SliceOutOfRange));
}

#[test]
fn preallocated_zeroes_end_the_log_and_a_cut_record_is_torn() {
    let bytes =
        encode_log(&[(hard_state(1, 1, 1), vec![entry(1, 1, b"a"), entry(2, 1, &[7; 100])])]);
    let whole = read_all(&bytes).expect("a log");
    let mut padded = bytes.clone();
    padded.resize(bytes.len() + 4096, 0);
    assert_eq!(read_all(&padded), Ok(whole.clone()));

    let cut = read_all(&bytes[..bytes.len() - 50]).expect("a torn log");
    assert!(cut.torn);
    assert_eq!(cut.entries[..], whole.entries[..1]);
}

#[test]
fn writing_goes_on_where_the_valid_part_ends() {
    let bytes =
        encode_log(&[(hard_state(1, 1, 1), vec![entry(1, 1, b"a"), entry(2, 1, &[7; 100])])]);
    let cut = read_all(&bytes[..bytes.len() - 50]).expect("a torn log");
    let mut repaired = bytes[..cut.valid_bytes].to_vec();
    Encoder::new(cut.crc).save(&hard_state(2, 1, 2), &[entry(2, 2, b"new")], &mut repaired);
    let found = read_all(&repaired).expect("the repaired log");
    assert_eq!(indexes_and_terms(&found), [(1, 1), (2, 2)]);
}

#[test]
fn a_sector_of_zeroes_in_the_last_record_is_torn_and_other_damage_an_error() {
    let bytes = encode_log(&[(hard_state(1, 1, 1), vec![entry(1, 1, &[7; 2000])])]);
    let mut sector = bytes.clone();
    sector[512..1024].fill(0);
    assert!(read_all(&sector).expect("a torn log").torn);
    let mut damaged = bytes.clone();
    damaged[700] ^= 1;
    assert_eq!(read_all(&damaged), Err(Error::RecordCrcMismatch));
}

#[test]
fn a_length_that_reaches_over_other_records_into_preallocated_zeroes_is_an_error() {
    let batches = [1, 2, 3].map(|at| (hard_state(1, 1, at), vec![entry(at, 1, &[7; 100])]));
    let mut bytes = encode_log(&batches);
    let second = encode_log(&batches[..1]).len();
    bytes.resize(8192, 0);
    bytes[second + 1] ^= 0x10;
    assert_eq!(read_all(&bytes), Err(Error::RecordCrcMismatch));
}

#[test]
fn the_checksum_rolls_from_file_to_file() {
    let mut encoder = Encoder::new(0);
    let mut first = vec![];
    let mut second = vec![];
    encoder.encode_first_header(b"meta", &mut first);
    encoder.save(&hard_state(1, 1, 0), &[entry(1, 1, b"a"), entry(2, 1, b"b")], &mut first);
    let place = walpb::Snapshot { index: 1, term: 1, conf_state: None };
    encoder.encode_snapshot(&place, &mut first);
    encoder.encode_cut_header(b"meta", &hard_state(1, 1, 2), &mut second);
    encoder.save(&hard_state(0, 0, 0), &[entry(3, 1, b"c")], &mut second);

    let from_zero = walpb::Snapshot::default();
    let found = read_files(&[&first, &second], &from_zero).expect("two files");
    assert_eq!(indexes_and_terms(&found), [(1, 1), (2, 1), (3, 1)]);
    assert_eq!((found.valid_bytes, found.crc), (second.len(), encoder.crc()));
    let found = read_files(&[&first, &second], &place).expect("two files");
    assert_eq!(indexes_and_terms(&found), [(2, 1), (3, 1)]);

    let wrong = walpb::Snapshot { term: 2, ..place.clone() };
    assert_eq!(read_files(&[&first, &second], &wrong), Err(Error::SnapshotMismatch));
    let absent = walpb::Snapshot { index: 9, ..place };
    assert_eq!(read_files(&[&first, &second], &absent), Err(Error::SnapshotNotFound));
    let cut = &first[..first.len() - 8];
    assert_eq!(read_files(&[cut, &second], &from_zero), Err(Error::UnexpectedEof));
    let mut other = Encoder::new(7);
    let mut alien = vec![];
    other.encode_cut_header(b"meta", &hard_state(1, 1, 2), &mut alien);
    assert_eq!(read_files(&[&first, &alien], &from_zero), Err(Error::FileCrcMismatch));
    let mut same = Encoder::new(encoder.crc());
    let mut foreign = vec![];
    same.encode_cut_header(b"else", &hard_state(1, 1, 2), &mut foreign);
    let files: [&[u8]; 3] = [&first, &second, &foreign];
    assert_eq!(read_files(&files, &from_zero), Err(Error::MetadataConflict));
}

/// Any bytes, or enough zeroes to fill a sector.
fn any_payload() -> impl Strategy<Value = Vec<u8>> {
    prop_oneof![prop::collection::vec(any::<u8>(), 0..700), prop::collection::vec(Just(0), 0..1200)]
}

prop_compose! {
    /// A leader's log with arbitrary payloads and occasionally an overwritten tail.
    fn batches()(
        plan in prop::collection::vec((0u64..3, any_payload()), 1..12)
    ) -> Vec<(HardState, Vec<Entry>)> {
        let mut next = 1u64;
        let mut term = 1u64;
        let mut batches = vec![];
        for (back, data) in plan {
            if back > 0 && next > back {
                next -= back;
                term += 1;
            }
            batches.push((hard_state(term, 1, next - 1), vec![entry(next, term, &data)]));
            next += 1;
        }
        batches
    }
}

/// The entries that remain after overwrites, computed from the batches alone.
fn expected_entries(batches: &[(HardState, Vec<Entry>)]) -> Vec<Vec<u8>> {
    let mut kept: Vec<Vec<u8>> = vec![];
    for entry in batches.iter().flat_map(|(_, entries)| entries) {
        kept.truncate(entry.index as usize - 1);
        kept.push(entry.encode_to_vec());
    }
    kept
}

proptest! {
    #[test]
    fn a_log_round_trips(batches in batches()) {
        let bytes = encode_log(&batches);
        let found = read_all(&bytes).expect("a log");
        let raw: Vec<Vec<u8>> = found.entries.iter().map(|entry| entry.raw.to_vec()).collect();
        prop_assert_eq!(raw, expected_entries(&batches));
        prop_assert_eq!(found.hard_state, batches.last().expect("not empty").0);
        prop_assert_eq!(found.valid_bytes, bytes.len());
    }

    #[test]
    fn a_truncated_log_reads_as_a_prefix(
        batches in batches(), cut in any::<prop::sample::Index>()
    ) {
        let bytes = encode_log(&batches);
        let cut = cut.index(bytes.len() + 1);
        let found = read_all(&bytes[..cut]).expect("a torn log is no error");
        prop_assert!(found.valid_bytes <= cut);
        prop_assert_eq!(found.torn, found.valid_bytes < cut);
        let raw: Vec<Vec<u8>> = found.entries.iter().map(|entry| entry.raw.to_vec()).collect();
        let prefixes = (0..=batches.len()).map(|n| expected_entries(&batches[..n]));
        prop_assert!(prefixes.into_iter().any(|kept| kept == raw));
    }

    #[test]
    fn a_write_into_preallocated_zeroes_can_end_at_any_sector(batches in batches()) {
        let bytes = encode_log(&batches);
        for end in (512..bytes.len()).step_by(512) {
            let found = read_all(&[&bytes[..end], &vec![0; bytes.len()]].concat());
            let cut = read_all(&bytes[..end]).expect("a torn log is no error");
            prop_assert!(found.expect("a torn log is no error").valid_bytes >= cut.valid_bytes);
        }
    }

    #[test]
    fn a_flipped_bit_never_makes_an_entry_that_was_not_written(
        batches in batches(), bit in any::<prop::sample::Index>()
    ) {
        let mut bytes = encode_log(&batches);
        let bit = bit.index(bytes.len() * 8);
        bytes[bit / 8] ^= 1 << (bit % 8);
        if let Ok(found) = read_all(&bytes) {
            let written: Vec<Vec<u8>> = batches
                .iter()
                .flat_map(|(_, entries)| entries.iter().map(Entry::encode_to_vec))
                .collect();
            for entry in &found.entries {
                prop_assert!(written.iter().any(|raw| *raw == entry.raw));
            }
            prop_assert!(!found.torn);
prop_assert_eq!(found.entries.len(), expected_entries(&batches).len());
        }
    }

    #[test]
    fn any_bytes_are_read_without_a_panic(bytes in prop::collection::vec(any::<u8>(), 0..300)) {
        let _ = read_all(&bytes);
    }
}

/// The checksum does not cover the type. If the entry that overwrites a tail were read as a hard
/// state, the old entry would take its place.
#[test]
fn a_flipped_bit_in_a_record_type_is_an_error_or_harmless() {
    let empty = Entry { data: None, ..entry(2, 2, b"") };
    let bytes = encode_log(&[
        (hard_state(1, 1, 1), vec![entry(1, 1, b"a"), entry(2, 1, b"old"), entry(3, 1, b"old")]),
        (hard_state(2, 1, 1), vec![empty, entry(3, 2, b"old")]),
        (hard_state(3, 0, 3), vec![entry(3, 3, b"new"), entry(4, 3, b"b")]),
    ]);
    let intact = read_all(&bytes).expect("a log");
    for (at, bit) in
        type_offsets(&bytes).into_iter().flat_map(|at| (0..8).map(move |bit| (at, bit)))
    {
        let mut damaged = bytes.clone();
        damaged[at] ^= 1 << bit;
        if let Ok(found) = read_all(&damaged) {
            assert_eq!(
                (&found.entries, found.hard_state),
                (&intact.entries, intact.hard_state),
                "{at}"
            );
        }
    }
}

/// Offsets of the type's tag and number in each record.
fn type_offsets(bytes: &[u8]) -> Vec<usize> {
    let mut at = 0;
    let mut found = vec![];
    while at < bytes.len() {
        let len = u32::from_le_bytes(bytes[at..at + 4].try_into().expect("4 bytes")) as usize;
        found.extend([at + 8, at + 9]);
        at += 8 + len.next_multiple_of(8);
    }
    found
}

/// A log with a snapshot record, a new term, and entries that end in zeroes. Its first value has
/// `shift` bytes, which moves the later records against the sectors.
fn sample_log(shift: usize, zero_bytes: usize) -> Vec<u8> {
    let mut encoder = Encoder::new(0);
    let mut out = vec![];
    encoder.encode_first_header(b"meta", &mut out);
    encoder.save(&hard_state(1, 1, 1), &[entry(1, 1, &vec![7; 300 + shift])], &mut out);
    encoder.encode_snapshot(&walpb::Snapshot { index: 1, term: 1, conf_state: None }, &mut out);
    for index in 2..6 {
        let value = [&[index as u8; 7][..], &vec![0; index as usize * 2]].concat();
        encoder.save(&hard_state(1, 1, index - 1), &[entry(index, 1, &value)], &mut out);
    }
    encoder.save(&hard_state(2, 2, 4), &[Entry { data: None, ..entry(5, 2, b"") }], &mut out);
    encoder.save(&hard_state(0, 0, 0), &[entry(6, 2, &vec![0; zero_bytes])], &mut out);
    out
}

/// With and without preallocated zeroes, the damaged log is refused or has all its records.
fn assert_refused_or_whole(bytes: &[u8], bits: &[usize]) {
    let intact = read_all(bytes).expect("a log");
    let mut damaged = bytes.to_vec();
    for bit in bits {
        damaged[bit / 8] ^= 1 << (bit % 8);
    }
    for file_bytes in [bytes.len(), 8192] {
        damaged.resize(file_bytes, 0);
        // A member refuses a log without metadata.
        if let Some(found) = read_all(&damaged).ok().filter(|found| found.metadata.is_some()) {
            assert_eq!(
                (&found.entries, found.hard_state),
                (&intact.entries, intact.hard_state),
                "bits {bits:?} of {} in {file_bytes} bytes",
                bytes.len()
            );
        }
    }
}

#[test]
fn no_single_flipped_bit_shortens_the_log() {
    for (shift, zero_bytes) in (0..48).step_by(3).map(|shift| (shift, 9)).chain([(0, 1100)]) {
        let bytes = sample_log(shift, zero_bytes);
        (0..bytes.len() * 8).for_each(|bit| assert_refused_or_whole(&bytes, &[bit]));
    }
}

#[test]
fn no_pair_of_flipped_bits_in_the_head_of_the_last_record_shortens_the_log() {
    let bytes = sample_log(0, 9);
    let start = type_offsets(&bytes).into_iter().rev().nth(1).expect("records") - 8;
    let bits = start * 8..(start + 20) * 8;
    for first in bits.clone() {
        (first + 1..bits.end).for_each(|second| assert_refused_or_whole(&bytes, &[first, second]));
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn no_pair_of_flipped_bits_shortens_the_log(
        shift in 0..200usize, bits in any::<[prop::sample::Index; 2]>()
    ) {
        let bytes = sample_log(shift, 9);
        assert_refused_or_whole(&bytes, &bits.map(|bit| bit.index(bytes.len() * 8)));
    }
}

proptest! {
    #[test]
    fn any_sectors_of_the_last_writes_can_be_lost(
        batches in batches(), synced in any::<prop::sample::Index>(), written in any::<u64>()
    ) {
        let synced_bytes = encode_log(&batches[..synced.index(batches.len())]).len();
        let mut bytes = encode_log(&batches);
        for (at, byte) in bytes.iter_mut().enumerate().skip(synced_bytes) {
            *byte *= (written >> (at / 512) & 1) as u8;
        }
        prop_assert!(read_all(&bytes).expect("a torn log is no error").valid_bytes >= synced_bytes);
    }
}

#[test]
fn a_lost_sector_that_held_a_single_bit_is_torn() {
    let logs = (300..512)
        .map(|bytes| encode_log(&[(hard_state(0, 0, 0), vec![entry(1, 1, &vec![1; bytes])])]));
    let mut bytes =
        logs.into_iter().find(|log| log.get(512) == Some(&1)).expect("one reaches the sector");
    bytes[512] = 0;
    assert!(read_all(&bytes).expect("a torn log").torn);
}

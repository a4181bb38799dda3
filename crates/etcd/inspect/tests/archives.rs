//! Databases in gzip, tar and zip archives, and the size limit.

use std::io::Write;

use flate2::write::{DeflateEncoder, GzEncoder};
use flate2::{Compression, Crc};
use inspect::{Database, MemoryFile, Source};
use store_report::snapshot::{Name, OpenError, Summary};

use crate::support::{Random, build_database, checked_summary, random_changes};

const LIMIT: u64 = 100_000;
const TOO_LARGE: OpenError = OpenError::ArchiveTooLarge { limit_bytes: LIMIT };

type Files<'a> = [(&'a str, &'a [u8])];

/// It has no checksum, so only the archive's CRC can reveal a change.
fn database() -> Vec<u8> {
    build_database(&random_changes(30, 100), 1024, 0)
}

fn open(file: &[u8]) -> Result<Summary, OpenError> {
    Database::open_with_limit(file, LIMIT).map(|database| database.summary().clone())
}

fn gzip(content: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(content).expect("in memory");
    encoder.finish().expect("in memory")
}

fn tar(files: &Files<'_>) -> Vec<u8> {
    let mut builder = tar::Builder::new(Vec::new());
    for (path, content) in files {
        let mut header = tar::Header::new_gnu();
        header.set_size(content.len() as u64);
        builder.append_data(&mut header, path, *content).expect("a valid path");
    }
    builder.into_inner().expect("in memory")
}

/// A signature and little-endian fields, each given as its value and its width.
fn record(signature: &[u8], fields: &[(usize, usize)]) -> Vec<u8> {
    let fields = fields
        .iter()
        .flat_map(|&(value, width)| (value as u128).to_le_bytes().into_iter().take(width));
    signature.iter().copied().chain(fields).collect()
}

/// A zip archive as a streaming writer creates it, with data descriptors.
fn zip(files: &Files<'_>, is_zip64: bool) -> Vec<u8> {
    let narrow = |value| (if is_zip64 { 0xffff_ffff } else { value }, 4);
    let mut file = Vec::new();
    let mut directory = Vec::new();
    for (path, content) in files {
        let mut encoder = DeflateEncoder::new(Vec::new(), Compression::fast());
        encoder.write_all(content).expect("in memory");
        let packed = encoder.finish().expect("in memory");
        let mut crc = Crc::new();
        crc.update(content);
        let crc = (crc.sum() as usize, 4);
        let extra = [(1, 2), (24, 2), (content.len(), 8), (packed.len(), 8), (file.len(), 8)];
        let extra = record(b"", if is_zip64 { &extra } else { &[] });
        directory.extend(record(b"PK\x01\x02", &[(45, 2), (45, 2), (8, 2), (8, 2), (0, 4), crc]));
        directory.extend(record(b"", &[narrow(packed.len()), narrow(content.len())]));
        directory.extend(record(b"", &[(path.len(), 2), (extra.len(), 2), (0, 10)]));
        directory.extend(record(b"", &[narrow(file.len())]));
        directory.extend([path.as_bytes(), &extra].concat());
        file.extend(record(b"PK\x03\x04", &[(45, 2), (8, 2), (8, 2), (0, 16), (path.len(), 4)]));
        file.extend([path.as_bytes(), &packed].concat());
        file.extend(record(b"PK\x07\x08", &[crc, (packed.len(), 4), (content.len(), 4)]));
    }
    let start = file.len();
    let count = files.len();
    file.extend(&directory);
    if is_zip64 {
        let end = file.len();
        file.extend(record(b"PK\x06\x06", &[(44, 8), (45, 2), (45, 10), (count, 8), (count, 8)]));
        file.extend(record(b"", &[(directory.len(), 8), (start, 8)]));
        file.extend(record(b"PK\x06\x07", &[(0, 4), (end, 8), (1, 4)]));
    }
    file.extend(record(b"PK\x05\x06", &[(0, 4), (count, 2), (count, 2)]));
    file.extend(record(b"", &[narrow(directory.len()), narrow(start), (0, 2)]));
    file
}

/// A zip archive of one file, with bytes of its central header replaced.
fn patched_zip(content: &[u8], offset: usize, bytes: &[u8]) -> Vec<u8> {
    let mut file = zip(&[("db", content)], false);
    let header = file.windows(4).rposition(|it| it == b"PK\x01\x02").expect("a header");
    file[header + offset..][..bytes.len()].copy_from_slice(bytes);
    file
}

#[test]
fn an_archived_database_has_the_same_summary() {
    let db = database();
    let long_path = "directory/".repeat(30) + "member/snap/db";
    let data_directory: &Files<'_> = &[
        ("__MACOSX/member/snap/._db", b"\0\x05\x16\x07"),
        ("member/snap/0000000000000009.snap.db", &db),
        (&long_path, &db),
        ("member/wal/0.tmp", &[0; 9000]),
        ("empty", b""),
    ];
    let archives = [
        gzip(&db),
        [gzip(&db[..100]), gzip(b""), gzip(&db[100..]), vec![0; 700]].concat(),
        tar(data_directory),
        gzip(&tar(data_directory)),
        zip(data_directory, false),
        zip(data_directory, true),
        zip(&[("a.tgz", &gzip(&tar(&[("a.db.gz", &gzip(&db))])))], false),
        tar(&[("a.zip", &zip(&[("a", &db)], false))]),
    ];
    for (case, archive) in archives.iter().enumerate() {
        assert_eq!(open(archive), Ok(checked_summary(&db)), "case {case}");
    }
}

#[test]
fn an_unusable_archive_is_refused_with_its_cause() {
    let db = database();
    let damaged = |format: &str| OpenError::DamagedArchive(format.into());
    let several = OpenError::SeveralDatabases(["a".into(), "b\\x0a".into()]);
    for (archive, failure) in [
        (gzip(b""), OpenError::Empty),
        (gzip(b"Error: context deadline exceeded\n"), OpenError::Text),
        (gzip(&db)[..200].to_vec(), damaged("gzip")),
        (tar(&[("db", &db)])[..6000].to_vec(), damaged("tar")),
        (zip(&[("db", &db)], false)[..200].to_vec(), damaged("zip")),
        (patched_zip(&db, 16, &[0; 4]), damaged("zip")),
        (patched_zip(&db, 8, &[1]), OpenError::EncryptedArchive),
        (patched_zip(&db, 10, &[12]), OpenError::ZipMethod(12)),
        (zip(&[], false), OpenError::NoDatabase),
        (tar(&[("notes.db", b"hello")]), OpenError::NoDatabase),
        (tar(&[("state.db", b"SQLite format 3\0")]), OpenError::Sqlite),
        (tar(&[("a", &db), ("b\n", &db)]), several),
        ((0..9).fold(db.clone(), |file, _| gzip(&file)), OpenError::Archive("gzip".into())),
    ] {
        assert_eq!(open(&archive), Err(failure));
    }
}

#[test]
fn the_limit_holds_whatever_size_is_declared() {
    let full = build_database(&[], 1024, LIMIT / 1024 * 1024);
    let limit = full.len() as u64;
    assert!(Database::open_with_limit(&gzip(&full)[..], limit).is_ok());
    assert!(Database::open_with_limit(&gzip(&full)[..], limit - 1).is_err());

    let large = vec![0; LIMIT as usize + 1];
    let half = &large[LIMIT as usize / 2..];
    // The trailer of a gzip file declares only the size of its last member.
    assert_eq!(open(&[gzip(half), gzip(half), gzip(b"")].concat()), Err(TOO_LARGE));
    assert_eq!(open(&tar(&[("a", &large)])[..1024]), Err(TOO_LARGE));
    assert_eq!(open(&tar(&[("a.gz", &gzip(half)), ("b.gz", &gzip(half))])), Err(TOO_LARGE));
    assert_eq!(open(&zip(&[("a", half), ("b", half)], true)), Err(TOO_LARGE));
    let understated = patched_zip(&large, 24, &[9, 0, 0, 0]);
    assert_eq!(open(&understated), Err(OpenError::DamagedArchive("zip".into())));
}

#[test]
fn a_stream_is_read_back_from_memory_up_to_the_limit() {
    let content = [vec![1; 1 << 20], vec![0; 1 << 20], vec![2; 5]].concat();
    let mut file = MemoryFile::from_stream(&mut &content[..], 3 << 20).unwrap();
    let mut read = vec![9; content.len() - 7];
    file.read(7, &mut read).unwrap();
    assert!(read == content[7..]);

    let too_large = Some(OpenError::StreamTooLarge { limit_bytes: LIMIT });
    assert_eq!(MemoryFile::from_stream(&mut std::io::repeat(1), LIMIT).err(), too_large);
    // The meta page alone shows that this database is too large.
    let large = build_database(&[], 1024, 2 * LIMIT);
    assert_eq!(MemoryFile::from_stream(&mut &large[..1024], LIMIT).err(), too_large);
}

#[test]
fn a_damaged_archive_causes_no_panic_and_a_compressed_one_no_wrong_result() {
    let db = database();
    let expected = checked_summary(&db);
    let files: &Files<'_> = &[("notes", b"hello"), ("backup.db", &db)];
    let archives = [tar(files), gzip(&db), gzip(&tar(files)), zip(files, false), zip(files, true)];
    for seed in 1..=5000_u64 {
        let mut random = Random(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let kind = random.below(archives.len());
        let mut file = archives[kind].clone();
        for _ in 0..=random.below(3) {
            // Most of a zip archive's structure is at its end. The signature stays intact.
            let span = [file.len() - 12, 280][random.below(2)];
            let at = file.len() - 8 - random.below(span);
            match random.below(4) {
                0 => file[at] ^= 1 << random.below(8),
                1 => file[at] = random.below(256) as u8,
                2 => file[at..][..8].fill(0xff),
                _ => file[at..][..4].fill(0),
            }
        }
        if random.below(5) == 0 {
            file.truncate(random.below(file.len()));
        }
        // A plain tar archive has no checksums for its content.
        assert!(open(&file).ok().is_none_or(|it| kind == 0 || it == expected), "seed {seed}");
    }
}

#[test]
fn any_key_is_one_line_of_text_that_can_be_read_back() {
    let mut random = Random(1);
    let alphabet = b"\\\\x0aF\n\t\x1b\xe2\x80\xa8\xff";
    for _ in 0..5000 {
        let bytes = (0..random.below(9)).map(|_| alphabet[random.below(alphabet.len())]);
        let key = Name(bytes.collect());
        let text = key.to_string();
        assert!(!text.contains(char::is_control), "{text:?}");
        assert_eq!(Name::unescape(text.as_bytes()), key);
        assert!(Name::unescape(&key.0).0.len() <= key.0.len());
    }
}

//! `sha256sum`, `sha512sum`, `sha1sum` and `md5sum`.

use md5::Md5;
use posix::{Options, Process, Reader, ToolResult, flag};
use sha1::Sha1;
use sha2::{Digest, Sha256, Sha512};

/// Options without a letter.
const QUIET: char = '\u{1}';
const STATUS: char = '\u{2}';
const IGNORE_MISSING: char = '\u{3}';

pub(super) const SHA256SUM: Options = Options::new(&[
    flag('c', "check"),
    flag('z', "zero"),
    flag(QUIET, "quiet").long_only(),
    flag(STATUS, "status").long_only(),
    flag(IGNORE_MISSING, "ignore-missing").long_only(),
    // Both read the same bytes on Linux.
    flag('b', "binary"),
    flag('t', "text").ignored(),
])
.with_unsupported("--tag --strict w --warn");

pub(super) async fn sha256sum(process: Process) -> ToolResult {
    let options = process.parse_options(&SHA256SUM).await?;
    let program = process.program_name();
    let mut status = 0;
    let mut bad = 0;
    let mut lost = 0;
    for name in options.input_files() {
        let mut reader = match process.open(&name).await {
            Ok(reader) => reader,
            Err(error) => {
                process.fail(1, format!("{name}: {error}")).await?;
                status = 1;
                continue;
            }
        };
        if !options.has('c') {
            let end = if options.has('z') { '\0' } else { '\n' };
            let mark = if options.has('b') { '*' } else { ' ' };
            process
                .print(format!("{} {mark}{name}{end}", compute_checksum(&program, reader).await))
                .await?;
            continue;
        }
        let digits = compute_checksum(&program, Reader::new(posix::Fd::Null)).await.len();
        let mut has_lines = false;
        for line in String::from_utf8_lossy(&reader.read_to_end().await).lines() {
            let is_sum =
                |text: &str| text.len() == digits && text.bytes().all(|it| it.is_ascii_hexdigit());
            let Some((wanted, file)) = line.split_once(' ').filter(|(sum, _)| is_sum(sum)) else {
                continue;
            };
            let file = file.strip_prefix([' ', '*']).unwrap_or(file);
            has_lines = true;
            let found = match process.open(file).await {
                Ok(reader) => compute_checksum(&program, reader).await,
                Err(_) if options.has(IGNORE_MISSING) => continue,
                Err(error) => {
                    process.fail(1, format!("{file}: {error}")).await?;
                    lost += 1;
                    if !options.has(STATUS) {
                        process.print(format!("{file}: FAILED open or read\n")).await?;
                    }
                    continue;
                }
            };
            let fine = found.eq_ignore_ascii_case(wanted);
            bad += i32::from(!fine);
            if !options.has(STATUS) && (!fine || !options.has(QUIET)) {
                let outcome = if fine { "OK" } else { "FAILED" };
                process.print(format!("{file}: {outcome}\n")).await?;
            }
        }
        if !has_lines {
            let name = if name == "-" { "'standard input'".into() } else { name };
            status = process
                .fail(1, format!("{name}: no properly formatted checksum lines found"))
                .await?;
        }
    }
    for (count, one, many) in [
        (lost, "listed file could not be read", "listed files could not be read"),
        (bad, "computed checksum did NOT match", "computed checksums did NOT match"),
    ] {
        if count > 0 && !options.has(STATUS) {
            let phrase = if count == 1 { one } else { many };
            process.fail(1, format!("WARNING: {count} {phrase}")).await?;
        }
    }
    Ok(if bad + lost > 0 { 1 } else { status })
}

async fn compute_checksum(program: &str, reader: Reader) -> String {
    let digest = match program {
        "md5sum" => digest::<Md5>(reader).await,
        "sha1sum" => digest::<Sha1>(reader).await,
        "sha512sum" => digest::<Sha512>(reader).await,
        _ => digest::<Sha256>(reader).await,
    };
    digest.iter().map(|byte| format!("{byte:02x}")).collect()
}

async fn digest<D: Digest>(mut reader: Reader) -> Vec<u8> {
    let mut digest = D::new();
    loop {
        match reader.read_some().await.as_slice() {
            [] => return digest.finalize().to_vec(),
            bytes => digest.update(bytes),
        }
    }
}

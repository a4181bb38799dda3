//! `gzip`, `gunzip` and `zcat`.

use std::io::Write;

use flate2::Compression;
use flate2::write::{GzEncoder, MultiGzDecoder};
use posix::{
    ByteString, Exit, NO_SPACE, Options, ParsedArgs, Process, Reader, ToolResult, flag, limits,
};

pub(crate) const GZIP: Options = Options::new(&[
    flag('c', "stdout"),
    flag('d', "decompress"),
    flag('f', "force"),
    flag('k', "keep"),
    flag('t', "test"),
    // The compression level is fixed, and file names are not stored.
    flag('n', "no-name").ignored(),
    flag('N', "name").ignored(),
    flag('q', "quiet").ignored(),
    flag('1', "fast").ignored(),
    flag('2', "").ignored(),
    flag('3', "").ignored(),
    flag('4', "").ignored(),
    flag('5', "").ignored(),
    flag('6', "").ignored(),
    flag('7', "").ignored(),
    flag('8', "").ignored(),
    flag('9', "best").ignored(),
])
.with_unsupported(
    "a --ascii l --list r --recursive --rsyncable S --suffix --synchronous v --verbose",
);

pub(crate) fn compress(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
    let written = encoder.write_all(bytes).and_then(|()| encoder.finish());
    written.expect("memory takes what is written")
}

/// Decompresses data that is in memory. The error is gzip's.
pub(crate) fn decompress(bytes: &[u8]) -> Result<Vec<u8>, String> {
    let mut codec = Codec::new(true);
    let mut all = Vec::new();
    for piece in bytes.chunks(CHUNK_BYTES).chain([&[][..]]) {
        all.extend(codec.convert(piece)?);
        limits::INPUT.check(all.len())?;
    }
    Ok(all)
}

pub(crate) fn is_compressed(bytes: &[u8]) -> bool {
    bytes.starts_with(b"\x1f\x8b")
}

/// A piece of this size decompresses to at most 16 MiB.
const CHUNK_BYTES: usize = 1 << 14;

/// Compresses or decompresses a stream in pieces.
enum Codec {
    Compress(GzEncoder<Vec<u8>>),
    /// With the stream's first two bytes, as far as they have arrived.
    Decompress(Box<MultiGzDecoder<Vec<u8>>>, Vec<u8>),
}

impl Codec {
    fn new(unpacks: bool) -> Codec {
        if unpacks {
            Codec::Decompress(MultiGzDecoder::new(Vec::new()).into(), Vec::new())
        } else {
            Codec::Compress(GzEncoder::new(Vec::new(), Compression::default()))
        }
    }

    /// The output for the next piece of input. An empty piece ends the stream.
    fn convert(&mut self, piece: &[u8]) -> Result<Vec<u8>, &'static str> {
        let out = match self {
            Codec::Compress(encoder) => {
                let written =
                    if piece.is_empty() { encoder.try_finish() } else { encoder.write_all(piece) };
                written.map_err(|_| "write error")?;
                encoder.get_mut()
            }
            Codec::Decompress(decoder, magic) => {
                magic.extend(piece.iter().take(2 - magic.len()));
                if magic.len() == 2 && !is_compressed(magic) {
                    return Err("not in gzip format");
                }
                if piece.is_empty() {
                    // The decoder reports a truncated stream as a wrong checksum. To tell them
                    // apart, add a byte: after a complete stream it begins the next one's header.
                    let had_header = decoder.header().is_some();
                    match decoder.write(&[0]) {
                        Ok(_) if had_header && decoder.header().is_none() => {}
                        Err(error) if error.to_string().contains("checksum") => {
                            return Err("invalid compressed data--crc error");
                        }
                        _ => return Err("unexpected end of file"),
                    }
                }
                decoder.write_all(piece).map_err(|_| "invalid compressed data--format violated")?;
                decoder.get_mut()
            }
        };
        Ok(std::mem::take(out))
    }
}

pub(crate) async fn gzip(process: Process) -> ToolResult {
    let options = process.parse_options(&GZIP).await?;
    let mut status = 0;
    for mut file in options.input_files() {
        let packed: ByteString = [&file[..], b".gz"].concat().into();
        let exists = |name: &ByteString| process.files().exists(&process.absolute_path(name));
        if should_decompress(&process, &options) && file != "-" && !exists(&file) && exists(&packed)
        {
            file = packed;
        }
        let own = match process.open(&file).await {
            Ok(reader) => convert_file(&process, &options, &file, reader).await?,
            Err(error) => report_error(&process, 1, format!("{file}: {error}")).await?,
        };
        // An error takes precedence over a warning, which has status 2.
        status = if status == 1 || own == 0 { status } else { own };
    }
    Ok(status)
}

fn should_decompress(process: &Process, options: &ParsedArgs) -> bool {
    process.program_name() != "gzip" || options.has('d') || options.has('t')
}

/// `gunzip` and `zcat` are scripts that run `gzip`, so their messages have its name.
async fn report_error(process: &Process, status: i32, text: String) -> ToolResult {
    process.eprint(format!("gzip: {text}\n")).await?;
    Ok(status)
}

async fn convert_file(
    process: &Process,
    options: &ParsedArgs,
    file: &ByteString,
    mut reader: Reader,
) -> Result<i32, Exit> {
    let unpacks = should_decompress(process, options);
    let shown = if *file == "-" { "stdin".into() } else { file.text() };
    let keeps_file =
        process.program_name() == "zcat" || options.has('c') || options.has('t') || *file == "-";
    let target = match (unpacks, shown.strip_suffix(".tgz"), shown.strip_suffix(".gz")) {
        _ if keeps_file => None,
        (false, ..) => Some(format!("{shown}.gz")),
        (true, Some(base), _) => Some(format!("{base}.tar")),
        (true, None, Some(base)) => Some(base.to_string()),
        (true, None, None) => {
            return report_error(process, 2, format!("{shown}: unknown suffix -- ignored")).await;
        }
    };
    let files = process.files();
    if let Some(target) = &target
        && files.exists(&process.absolute_path(target))
        && !options.has('f')
    {
        return report_error(process, 2, format!("{target} already exists;\tnot overwritten"))
            .await;
    }
    let mut codec = Codec::new(unpacks);
    let mut all = Vec::new();
    loop {
        let piece = reader.read_some().await;
        match (codec.convert(&piece), &target) {
            (Err(error), _) => {
                process.eprint(format!("\ngzip: {shown}: {error}\n")).await?;
                return Ok(1);
            }
            (Ok(bytes), Some(target)) => {
                all.extend(bytes);
                if files.check_space(all.len()).is_err() {
                    return report_error(process, 1, format!("{target}: {NO_SPACE}")).await;
                }
            }
            (Ok(_), None) if options.has('t') => {}
            (Ok(bytes), None) => process.print(bytes).await?,
        }
        if piece.is_empty() {
            break;
        }
    }
    let Some(target) = target else { return Ok(0) };
    let from = process.absolute_path(file);
    let to = process.absolute_path(&target);
    let replaced = files.node(&from).and_then(|old| {
        files.write(&to, &all, process.user)?;
        files.set_mode(&to, old.mode)?;
        files.set_mtime(&to, old.modified_us())?;
        // Only root can give a file away, and gzip ignores the failure.
        let _ = files.set_owner(&to, old.owner);
        if options.has('k') { Ok(()) } else { files.remove_file(&from) }
    });
    match replaced {
        Ok(()) => Ok(0),
        Err(error) => report_error(process, 1, format!("{target}: {error}")).await,
    }
}

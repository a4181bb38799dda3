//! `sed`. [`script`] parses the script and [`run`] executes it.
//!
//! Left out: the commands `e`, `F` and `v`.

mod run;
mod script;

use posix::{ByteString, Options, Process, ToolResult, flag, optional_value, value};

pub(crate) use run::substitute;
use run::{Input, Sed};

/// Options without a letter.
const EXPRESSION: char = 'e';
const FILE: char = 'f';

pub(super) const SED: Options = Options::new(&[
    flag('n', "quiet"),
    flag('n', "silent"),
    flag('E', "regexp-extended"),
    flag('r', ""),
    flag('s', "separate"),
    flag('z', "null-data"),
    optional_value('i', "in-place"),
    value(EXPRESSION, "expression"),
    value(FILE, "file"),
    // Output is never buffered, and links are always followed.
    flag('u', "unbuffered").ignored(),
    flag('l', "").ignored(),
    flag('L', "follow-symlinks").long_only().ignored(),
])
.with_unsupported("--debug --line-length --posix --sandbox");

pub(super) async fn sed(process: Process) -> ToolResult {
    let mut options = process.parse_options(&SED).await?;
    let mut text: Vec<String> = options.all_values(EXPRESSION).collect();
    for name in options.all_values(FILE) {
        match process.open(&name).await {
            Ok(mut reader) => {
                let file = String::from_utf8_lossy(&reader.read_to_end().await).into_owned();
                text.push(file.trim_end_matches('\n').into());
            }
            Err(error) => {
                return process.fail(1, format!("couldn't open file {name}: {error}")).await;
            }
        }
    }
    if text.is_empty() {
        if options.operands.is_empty() {
            process
                .eprint("Usage: sed [OPTION]... {script-only-if-no-other-script} [input-file]...\n")
                .await?;
            return Ok(1);
        }
        text.push(options.operands.remove(0).into_text());
    }
    let extended = options.has('E') || options.has('r');
    let commands = match script::parse(&text.join("\n"), extended) {
        Ok(commands) => commands,
        Err((at, error)) => {
            return process.fail(1, format!("-e expression #1, char {at}: {error}")).await;
        }
    };
    let in_place = options.has('i');
    if in_place && options.operands.is_empty() {
        return process.fail(1, "no input files").await;
    }
    let mut sed = Sed::new(&process, commands, options.has('n'), options.has('z'));
    let mut status = 0;
    let mut inputs = Vec::new();
    for name in options.input_files() {
        let is_folder = name != "-" && process.files().is_dir(&process.absolute_path(&name));
        match process.open(&name).await {
            Ok(reader) if !is_folder => inputs.push((name, reader)),
            _ if is_folder && in_place => {
                process.fail(0, format!("couldn't edit {name}: not a regular file")).await?;
                status = 4;
            }
            _ if is_folder => {
                process.fail(0, format!("couldn't read {name}: Is a directory")).await?;
                status = 2;
            }
            Err(error) => {
                process.fail(0, format!("can't read {name}: {error}")).await?;
                status = 2;
            }
            Ok(_) => {}
        }
    }
    if !in_place && !options.has('s') {
        let readers = inputs.into_iter().map(|(_, reader)| reader);
        let lines = Input::new(readers, options.has('z'));
        return Ok(sed.process_input(lines, true).await?.unwrap_or(status));
    }
    for (name, reader) in inputs {
        let lines = Input::new([reader], options.has('z'));
        let ended = sed.process_input(lines, !in_place).await?;
        if in_place {
            let out = sed.take_output();
            if let Err(error) = write_in_place(&process, &name, &out, options.value('i')) {
                return process
                    .fail(4, format!("couldn't open temporary file {name}: {error}"))
                    .await;
            }
        }
        if let Some(status) = ended {
            return Ok(status);
        }
    }
    Ok(status)
}

/// Writes the result of `-i`, keeping a backup if a suffix was given.
fn write_in_place(
    process: &Process,
    name: &ByteString,
    new: &[u8],
    suffix: Option<String>,
) -> Result<(), posix::FsError> {
    let files = process.files();
    if let Some(suffix) = suffix {
        let kept = if suffix.contains('*') {
            suffix.replace('*', &name.text())
        } else {
            format!("{name}{suffix}")
        };
        let old = files.read(&process.absolute_path(name))?;
        files.write(&process.absolute_path(kept), &old, process.user)?;
    }
    files.write(&process.absolute_path(name), new, process.user)
}

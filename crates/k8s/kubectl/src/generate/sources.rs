//! The data sources of `create configmap` and `create secret`: literals, files, directories and env
//! files.

use super::{FileReader, GeneratorArgs, validation};

/// A key and its value. Entries are added in command-line order.
pub(super) type Entry = (String, Vec<u8>);

/// Adds an entry or rejects it.
pub(super) type AddEntryFn<'a> = dyn FnMut(Entry) -> Result<(), String> + 'a;

/// Env files cannot be combined with other sources.
pub(super) fn check_combination(args: &GeneratorArgs<'_>) -> Result<(), String> {
    let given = |flag: &str| !args.flags.slice(flag).is_empty();
    if given("from-env-file") && (given("from-file") || given("from-literal")) {
        Err("from-env-file cannot be combined with from-file or from-literal".into())
    } else {
        Ok(())
    }
}

pub(super) fn add_literals(literals: &[String], add: &mut AddEntryFn<'_>) -> Result<(), String> {
    for literal in literals {
        match literal.split_once('=') {
            Some((key, value)) if !key.is_empty() => add((key.into(), value.into()))?,
            _ => return Err(format!("invalid literal source {literal}, expected key=value")),
        }
    }
    Ok(())
}

pub(super) fn add_files(
    sources: &[String],
    disk: &dyn FileReader,
    add: &mut AddEntryFn<'_>,
) -> Result<(), String> {
    for source in sources {
        let (key, path) = parse_file_source(source)?;
        if let Some(names) = disk.list(path) {
            if source.contains('=') {
                return Err("cannot give a key name for a directory path".into());
            }
            for name in names {
                let path = format!("{}/{name}", path.trim_end_matches('/'));
                let bytes = disk.read(&path).map_err(|why| format!("open {path}: {why}"))?;
                add((name, bytes))?;
            }
        } else {
            let bytes = disk.read(path).map_err(|why| format!("error reading {path}: {why}"))?;
            add((key.to_string(), bytes))?;
        }
    }
    Ok(())
}

/// Key and path of `[key=]path`.
fn parse_file_source(source: &str) -> Result<(&str, &str), String> {
    match source.split('=').collect::<Vec<_>>()[..] {
        [path] => Ok((path.trim_end_matches('/').rsplit('/').next().unwrap_or(path), path)),
        ["", path] => Err(format!("key name for file path {path} missing")),
        [key, ""] => Err(format!("file path for key name {key} missing")),
        [key, path] => Ok((key, path)),
        _ => Err("key names or file paths cannot contain '='".into()),
    }
}

/// `kind` (`config` or `secret`) names the file in the error for a directory.
pub(super) fn add_env_files(
    paths: &[String],
    kind: &str,
    disk: &dyn FileReader,
    add: &mut AddEntryFn<'_>,
) -> Result<(), String> {
    for path in paths {
        if disk.list(path).is_some() {
            return Err(format!("env {kind} file cannot be a directory"));
        }
        let bytes = disk.read(path).map_err(|why| format!("error reading {path}: {why}"))?;
        for (index, line) in bytes.split(|byte| *byte == b'\n').enumerate() {
            let line = line.strip_suffix(b"\r").unwrap_or(line);
            let Ok(line) = std::str::from_utf8(line) else {
                let bytes: Vec<String> = line.iter().map(u8::to_string).collect();
                return Err(format!(
                    "env file {path} contains invalid utf8 bytes at line {}: [{}]",
                    index + 1,
                    bytes.join(" ")
                ));
            };
            let line = if index == 0 { line.trim_start_matches('\u{feff}') } else { line };
            let line = line.trim_start();
            if line.is_empty() || line.starts_with('#') {
                continue;
            }
            let (key, value) = line.split_once('=').unwrap_or((line, ""));
            let faults = validation::validate_env_var_name(key);
            if !faults.is_empty() {
                let key = golang::quote::quote(key.as_bytes());
                return Err(format!("{key} is not a valid key name: {}", faults.join(";")));
            }
            // kubectl looks such a key up in its own environment.
            if !line.contains('=') {
                return Err(format!("a line without a value ({key} in {path}) is not in this lab"));
            }
            add((key.into(), value.into()))?;
        }
    }
    Ok(())
}

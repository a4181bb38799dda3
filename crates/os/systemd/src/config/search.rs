//! Finds a unit's files on the search path: the unit file or its template, aliases, drop-ins, and
//! the links that enable it.

use std::collections::BTreeMap;

use posix::{ByteString, Files, path};

use crate::names;

/// The administrator's directory, which holds the links to enabled units.
pub(crate) const ETC: &str = "/etc/systemd/system";
/// The directory of packages, which is also `/usr/lib/systemd/system`.
pub(crate) const LIB: &str = "/lib/systemd/system";

/// The search path, in order of precedence.
pub(crate) const UNIT_DIRS: [&str; 4] =
    [ETC, "/run/systemd/system", "/usr/local/lib/systemd/system", LIB];

/// A unit file or drop-in as it was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SourceFile {
    pub(crate) path: String,
    pub(crate) bytes: Vec<u8>,
}

impl SourceFile {
    pub(crate) fn read(files: &dyn Files, path: String) -> Option<SourceFile> {
        Some(SourceFile { bytes: files.read(path.as_bytes()).ok()?, path })
    }
}

pub(crate) fn list_dir(files: &dyn Files, directory: &str) -> Vec<String> {
    files.list(directory.as_bytes()).into_iter().flatten().map(ByteString::into_text).collect()
}

/// The unit's name, and its template's if it is an instance.
fn name_and_template(unit: &str) -> impl Iterator<Item = String> {
    let template = names::split_name(unit).1.map(|_| names::with_instance(unit, ""));
    [unit.to_string()].into_iter().chain(template)
}

fn find_fragment(files: &dyn Files, unit: &str) -> Option<SourceFile> {
    let names = name_and_template(unit).filter(|_| names::is_valid(unit));
    let mut paths = names.flat_map(|name| UNIT_DIRS.map(|directory| format!("{directory}/{name}")));
    paths.find_map(|path| SourceFile::read(files, path))
}

/// Resolves an alias, which is a link to a unit file of another name.
pub(crate) fn resolve_alias(files: &dyn Files, unit: &str) -> String {
    let target =
        find_fragment(files, unit).and_then(|source| files.real_path(source.path.as_bytes()).ok());
    let name = target.map(|path| String::from_utf8_lossy(path::file_name(&path)).into_owned());
    let is_alias =
        |name: &String| names::unit_type(name) == names::unit_type(unit) && !name.contains('@');
    name.filter(|name| is_alias(name) && find_fragment(files, name).is_some())
        .unwrap_or(unit.into())
}

/// The unit file and its drop-ins as they are now. Empty if there is no such unit.
pub(crate) fn read_sources(files: &dyn Files, unit: &str) -> Vec<SourceFile> {
    let Some(fragment) = find_fragment(files, unit) else { return Vec::new() };
    [fragment].into_iter().chain(drop_ins(files, unit, &UNIT_DIRS)).collect()
}

/// Drop-ins apply in the order of their names, whatever their directory. Of several with one name,
/// only the first on the search path counts.
pub(crate) fn drop_ins(files: &dyn Files, unit: &str, directories: &[&str]) -> Vec<SourceFile> {
    let (prefix, _, kind) = names::split_name(unit);
    let dashed = prefix.rmatch_indices('-').map(|(at, _)| format!("{}.{kind}", &prefix[..=at]));
    let owners: Vec<String> = name_and_template(unit).chain(dashed).chain([kind.into()]).collect();
    let mut paths = BTreeMap::new();
    for directory in directories {
        for directory in owners.iter().map(|owner| format!("{directory}/{owner}.d")) {
            for name in
                list_dir(files, &directory).into_iter().filter(|name| name.ends_with(".conf"))
            {
                let path = format!("{directory}/{name}");
                paths.entry(name).or_insert(path);
            }
        }
    }
    paths.into_values().filter_map(|path| SourceFile::read(files, path)).collect()
}

/// The units that are linked in `UNIT.wants` or `UNIT.requires`.
pub(crate) fn linked_units(files: &dyn Files, unit: &str, suffix: &str) -> Vec<String> {
    UNIT_DIRS.iter().flat_map(|top| list_dir(files, &format!("{top}/{unit}.{suffix}"))).collect()
}

/// The directories in [`ETC`] whose links enable units.
pub(crate) fn link_directories(files: &dyn Files) -> impl Iterator<Item = String> {
    let names = list_dir(files, ETC).into_iter();
    let names = names.filter(|name| name.ends_with(".wants") || name.ends_with(".requires"));
    names.map(|name| format!("{ETC}/{name}"))
}

pub(crate) fn is_enabled(files: &dyn Files, unit: &str) -> bool {
    link_directories(files)
        .any(|top| files.symlink_node(format!("{top}/{unit}").as_bytes()).is_some())
}

/// The names of all unit files, sorted.
pub(crate) fn installed_units(files: &dyn Files) -> Vec<String> {
    let mut all: Vec<String> = UNIT_DIRS.iter().flat_map(|top| list_dir(files, top)).collect();
    all.retain(|name| names::is_valid(name));
    all.sort();
    all.dedup();
    all
}

/// The paths that match an absolute pattern. A path without wildcards is returned as it is.
pub(crate) fn glob(files: &dyn Files, pattern: &str) -> Vec<String> {
    let mut paths = vec![String::new()];
    for part in pattern.split('/').filter(|part| !part.is_empty()) {
        let matching = |top: &String| {
            let mut found = vec![part.to_string()];
            if names::is_pattern(part) {
                found = list_dir(files, if top.is_empty() { "/" } else { top });
                found.retain(|name| !name.starts_with('.') && posix::pattern::matches(part, name));
            }
            found.iter().map(|name| format!("{top}/{name}")).collect::<Vec<_>>()
        };
        paths = paths.iter().flat_map(matching).collect();
    }
    paths.iter().map(|found| path::normalise(b"/", found).into_text()).collect()
}

//! `etcd-lab lessons new`: writes a course of one short lesson, which passes `lessons check --strict`.

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, bail};
use clap::ValueHint;

use crate::output::outln;

const FILES: [(&str, &str); 3] = [
    ("index.toml", include_str!("index.toml")),
    ("first/lesson.toml", include_str!("lesson.toml")),
    ("first/en.md", include_str!("en.md.txt")),
];

pub(crate) const EXAMPLES: &str = "\
DIR must be new or empty, apart from hidden files.

Examples:
  etcd-lab lessons new my-lessons";

#[derive(clap::Args)]
pub(crate) struct Args {
    /// The lessons directory to create
    #[arg(value_hint = ValueHint::DirPath)]
    dir: String,
}

pub(crate) fn run(args: &Args) -> Result<u8> {
    let dir = &args.dir;
    let root = Path::new(&dir);
    let mut entries = fs::read_dir(root.join(".")).into_iter().flatten().flatten();
    if entries.any(|entry| !entry.file_name().as_encoded_bytes().starts_with(b".")) {
        bail!("{dir} is not empty; name a new directory");
    }

    for (name, text) in FILES {
        let path = root.join(name);
        let written =
            fs::create_dir_all(path.parent().unwrap_or(root)).and_then(|()| fs::write(&path, text));
        written.with_context(|| format!("cannot write {}", path.display()))?;
        outln!("wrote {}", path.display())?;
    }
    outln!("Try it:    etcd-lab serve --lessons {dir}\nCheck it:  etcd-lab lessons check {dir}")?;
    Ok(0)
}

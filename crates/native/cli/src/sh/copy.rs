//! `--copy-in` and `--copy-out`: copies files between this computer and the lab's first machine.
//!
//! Only contents are copied, not permissions. Relative lab paths start at the directory in which
//! the shell starts, even if the script changes directory.

use std::path::{Path, PathBuf};

use anyhow::{Context, Error, Result, anyhow, bail};
use prover::session::{CONSOLE, Session};

use crate::output::errln;

pub(super) struct Copies {
    /// The lab path and contents of each file to copy in.
    inputs: Vec<(String, Vec<u8>)>,
    /// The lab path and local path of each file to copy out.
    outputs: Vec<(String, PathBuf)>,
    start_dir: String,
}

impl Copies {
    /// Parses the values of both options and reads the input files.
    pub(super) fn new(copy_in: &[String], copy_out: &[String]) -> Result<Copies> {
        let mut copies = Copies { inputs: Vec::new(), outputs: Vec::new(), start_dir: "/".into() };
        for value in copy_in {
            // The colon of a Windows drive letter is not a separator.
            let has_drive = cfg!(windows) && value.as_bytes().get(1) == Some(&b':');
            let (file, target) = match value.rsplit_once(':') {
                Some((file, target)) if !(has_drive && file.len() == 1) => (file, target),
                _ => (value.as_str(), ""),
            };
            let bytes = crate::input::read_file(file, posix::limits::FILES.max)
                .map_err(|error| anyhow!("--copy-in {error:#}"))?;
            let is_dir = target.is_empty() || target.ends_with('/');
            let name = if is_dir { file_name(file) } else { "" };
            copies.inputs.push((format!("{target}{name}"), bytes));
        }
        for value in copy_out {
            let (source, target) = value.split_once(':').unwrap_or((value, ""));
            if file_name(source).is_empty() {
                bail!("--copy-out {value}: expected the path of a file in the lab");
            }
            let mut file = PathBuf::from(target);
            if target.is_empty() || target.ends_with('/') || file.is_dir() {
                file.push(file_name(source));
            }
            // Fail now, not after a long session whose files would then be lost.
            if let Some(dir) = file.parent().filter(|dir| *dir != Path::new("") && !dir.is_dir()) {
                bail!("--copy-out {value}: no such directory: {}", dir.display());
            }
            copies.outputs.push((source.to_string(), file));
        }
        Ok(copies)
    }

    /// Writes the input files to a session that has just started.
    pub(super) fn copy_in(&mut self, session: &Session) -> Result<()> {
        self.start_dir = session.cluster.lab().prompt(CONSOLE).1.cwd;
        for (path, bytes) in &self.inputs {
            let written = session.write_file(&self.resolve_path(path), bytes);
            written
                .map_err(|error| Error::msg(posix::limits::explain(error)))
                .with_context(|| format!("--copy-in: cannot write {path} in the lab"))?;
        }
        Ok(())
    }

    /// Copies every output file that it can and reports the others. Returns whether all were copied.
    pub(super) fn copy_out(&self, session: &Session) -> bool {
        let mut all_copied = true;
        for (path, file) in &self.outputs {
            let copied = match session.read_file(&self.resolve_path(path)) {
                Ok(bytes) => std::fs::write(file, bytes)
                    .with_context(|| format!("cannot write {}", file.display())),
                Err(error) => Err(anyhow!("cannot read {path} in the lab: {error}")),
            };
            if let Err(error) = copied {
                errln!("etcd-lab sh: --copy-out: {error:#}");
                all_copied = false;
            }
        }
        all_copied
    }

    fn resolve_path(&self, path: &str) -> String {
        match path.strip_prefix("~/") {
            Some(rest) => format!("/root/{rest}"),
            None if path.starts_with('/') => path.to_string(),
            None => format!("{}/{path}", self.start_dir),
        }
    }
}

fn file_name(path: &str) -> &str {
    Path::new(path).file_name().and_then(|name| name.to_str()).unwrap_or_default()
}

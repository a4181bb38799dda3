//! `cargo xtask bench processes`: three processes of `etcd-lab etcd` beside three of real etcd 3.7.
//!
//! Their files are below the target directory, so that both sync to the same real disk.

use std::fs;
use std::process::{Command, Stdio};

use anyhow::Result;

use super::{Row, parse_rows};
use crate::process::{capture_stdout, cargo};
use crate::upstream::programs::{lab_program, real_etcd};
use crate::workspace::Workspace;

pub(super) fn measure(workspace: &Workspace) -> Result<Vec<Row>> {
    let (real, dir) = (real_etcd(workspace)?, workspace.scratch_path("bench-processes"));
    let _ = fs::remove_dir_all(&dir);
    fs::create_dir_all(&dir)?;
    let ours = dir.join("etcd");
    capture_stdout(Command::new("ln").arg("-s").arg(lab_program(workspace)?).arg(&ours))?;
    let mut command = cargo(&workspace.root);
    command.args(["run", "--quiet", "--release", "--package", "real-etcd"]);
    command.args(["--bin", "processes-bench", "--"]).args([ours, real, dir]);
    Ok(parse_rows(&capture_stdout(command.stderr(Stdio::inherit()))?, ""))
}

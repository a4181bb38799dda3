//! `cargo xtask bench processes`: three processes of `etcd-lab etcd` beside three of real etcd 3.7.
//!
//! Their files are below the target directory, so that both sync to the same real disk.

use std::fs;
use std::process::Command;

use anyhow::Result;

use super::{Row, build_release_page, collect_browser_rows, parse_rows};
use crate::process::{capture_stdout, cargo};
use crate::upstream::programs::{build_go_client, lab_program, real_etcd};
use crate::workspace::Workspace;

/// These also run with etcd's Go client, and then in the page.
const GO_LOADS: [[&str; 2]; 3] = [["put", "100"], ["get", "100"], ["watch", "10"]];

pub(super) fn measure(workspace: &Workspace) -> Result<Vec<Row>> {
    let real = real_etcd(workspace)?;
    let dir = workspace.scratch_path("bench-processes");
    let _ = fs::remove_dir_all(&dir);
    fs::create_dir_all(&dir)?;
    let ours = dir.join("etcd");
    capture_stdout(Command::new("ln").arg("-s").arg(lab_program(workspace)?).arg(&ours))?;
    let bench = |load: &[&str], client: &str| {
        let mut command = cargo(&workspace.root);
        command.args(["run", "--quiet", "--release", "--package", "real-etcd"]);
        command.args(["--bin", "processes-bench", "--"]).args([&ours, &real, &dir]).args(load);
        capture_stdout(&mut command).map(|text| parse_rows(&text, client))
    };
    crate::browser::ensure_installed()?;
    let go_client = build_go_client(workspace)?;
    let page = build_release_page(workspace)?;
    let mut rows = bench(&[], "")?;
    for [kind, in_flight] in GO_LOADS {
        rows.extend(bench(&[kind, in_flight, &go_client.to_string_lossy()], "Go client, ")?);
        rows.extend(collect_browser_rows(workspace, &page, &[kind, in_flight])?);
    }
    Ok(rows)
}

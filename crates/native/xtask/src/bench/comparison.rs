//! `cargo xtask bench beside-etcd`: runs the same loads on real etcd, on the native lab and in the
//! browser, and reports our throughput relative to real etcd's.
//!
//! Runs are interleaved for each load, because a machine's speed drifts. Both rates and ratios are
//! medians. The browser's first seconds of each load are discarded, because it optimises only hot
//! code, whereas real etcd is compiled ahead of time. The results must be quoted with their caveat:
//! the real members write to an in-memory file system and use gRPC over loopback sockets, while
//! ours use neither files nor sockets.

use std::collections::BTreeMap;
use std::process::Stdio;

use anyhow::{Context, Result, bail};

use super::{
    Row, build_release_page, collect_browser_rows, parse_rows, run_browser_bench, run_native_bench,
};
use crate::browser;
use crate::process::{apt_install, cargo, is_on_path, run_step};
use crate::workspace::Workspace;

/// Debian's package with the server.
const PACKAGE: &str = "etcd-server";
/// Overrides the etcd on `PATH`. Crate `real-etcd` reads it.
const ETCD_VARIABLE: &str = "ETCD_LAB_REAL_ETCD";
/// Number of runs of each load in each mode.
const ROUNDS: usize = 3;

pub(super) fn measure(workspace: &Workspace) -> Result<Vec<Row>> {
    run_step("a real etcd", ensure_etcd)?;
    run_step("browser", browser::ensure_installed)?;
    let dist = build_release_page(workspace)?;
    let mut rows = Vec::new();
    let table = run_browser_bench(workspace, &dist, &["loads"])?;
    for line in table.lines().filter_map(|line| line.strip_prefix("load\t")) {
        let [kind, in_flight, label] = line.split('\t').collect::<Vec<_>>()[..] else {
            bail!("unexpected output of browser-bench: {line}");
        };
        let load = [kind, in_flight];
        let mut turns = Vec::new();
        for _ in 0..ROUNDS {
            let mut turn = run_real_etcd_bench(workspace, &load)?;
            turn.extend(run_native_bench(workspace, &[&["bench"], &load[..]].concat())?);
            turn.extend(collect_browser_rows(workspace, &dist, &load)?);
            turns.push(turn);
        }
        rows.extend(median_rows(label, &turns));
    }
    let remark = "real etcd: files in memory, gRPC over loopback; ours: neither files nor sockets";
    println!("\n{remark}");
    Ok(rows)
}

/// One row of medians per mode, in run order. The first mode is real etcd, the baseline of each
/// round's ratios.
fn median_rows(label: &str, turns: &[Vec<Row>]) -> Vec<Row> {
    let mut values: BTreeMap<&str, (Vec<f64>, Vec<f64>)> = BTreeMap::new();
    for turn in turns {
        let figures: Vec<(&str, f64)> = turn
            .iter()
            .filter(|row| row.label == label)
            .filter_map(|row| Some((row.mode.as_str(), leading_number(&row.value)?)))
            .collect();
        for (mode, figure) in &figures {
            let (rates, ratios) = values.entry(mode).or_default();
            rates.push(*figure);
            ratios.push(figure / figures[0].1);
        }
    }
    let modes = turns.first().into_iter().flatten().filter(|row| row.label == label);
    let row = |(at, row): (usize, &Row)| {
        let (rates, ratios) = values.get(row.mode.as_str())?;
        let ratio = match at {
            0 => String::new(),
            _ => format!("  = {:.2} x real", median(ratios)),
        };
        let value = format!("{:.0} /s{ratio}", median(rates));
        Some(Row { label: label.to_owned(), value, mode: row.mode.clone() })
    };
    modes.enumerate().filter_map(row).collect()
}

fn median(values: &[f64]) -> f64 {
    let mut sorted = values.to_vec();
    sorted.sort_by(f64::total_cmp);
    sorted.get(sorted.len() / 2).copied().unwrap_or(f64::NAN)
}

fn ensure_etcd() -> Result<()> {
    if std::env::var_os(ETCD_VARIABLE).is_some() || is_on_path("etcd") {
        return Ok(());
    }
    println!("   installing {PACKAGE}");
    apt_install(&[PACKAGE]).with_context(|| format!("{ETCD_VARIABLE} may name an etcd elsewhere"))
}

fn run_real_etcd_bench(workspace: &Workspace, load: &[&str]) -> Result<Vec<Row>> {
    let mut command = cargo(&workspace.root);
    command.args([
        "run",
        "--quiet",
        "--release",
        "--package",
        "real-etcd",
        "--bin",
        "real-etcd-bench",
    ]);
    command.arg("--").args(load);
    let output = command.stderr(Stdio::inherit()).output()?;
    let text = String::from_utf8_lossy(&output.stdout);
    print!("{text}");
    if !output.status.success() {
        bail!("real-etcd-bench ended with {}", output.status);
    }
    Ok(parse_rows(&text, ""))
}

/// The number that a value begins with.
fn leading_number(value: &str) -> Option<f64> {
    value.split(' ').next()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_mode_reports_its_median_rate_and_median_ratio() {
        let turn = |real: u32, ours: u32| {
            let row = |label: &str, value: u32, mode: &str| Row {
                label: label.into(),
                value: format!("{value} /s, 3.1 times real time"),
                mode: mode.into(),
            };
            vec![row("puts", real, "real"), row("puts", ours, "ours"), row("gets", 1, "ours")]
        };
        let rows = median_rows("puts", &[turn(100, 300), turn(50, 400), turn(200, 350)]);
        let shown: Vec<_> = rows.iter().map(|row| format!("{}: {}", row.mode, row.value)).collect();
        assert_eq!(shown, ["real: 100 /s", "ours: 350 /s  = 3.00 x real"]);
    }
}

//! The real process in `/metrics` and `/debug/vars`, in place of the member's estimates.
//!
//! The values come from `/proc`. A metric is left out on a system that does not report it.

use std::fs;
use std::sync::Arc;

use http::{Method, Request, Response, StatusCode};
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use transport::front::{Body, Connection};

/// Linux reports CPU time in this unit, `USER_HZ`.
const TICKS_PER_SECOND: f64 = 100.0;

/// [`Connection::handle`], with the real values in the two pages that describe the process.
pub(crate) async fn handle(
    connection: Arc<Connection>,
    request: Request<Incoming>,
) -> Response<Body> {
    let rewrite: Option<fn(&str) -> String> = match request.uri().path() {
        _ if [Method::HEAD, Method::OPTIONS].contains(request.method()) => None,
        "/metrics" => Some(rewrite_metrics),
        "/debug/vars" => Some(rewrite_vars),
        _ => None,
    };
    let response = connection.handle(request).await;
    let Some(rewrite) = rewrite.filter(|_| response.status() == StatusCode::OK) else {
        return response;
    };
    let (parts, body) = response.into_parts();
    let Ok(page) = body.collect().await;
    let page = rewrite(&String::from_utf8_lossy(&page.to_bytes()));
    Response::from_parts(parts, Body::from_bytes(page.into()))
}

/// The number after `label` in a file of `/proc/self`.
fn read_number(file: &str, label: &str) -> Option<f64> {
    let text = fs::read_to_string(format!("/proc/self/{file}")).ok()?;
    match text.lines().find_map(|line| line.strip_prefix(label))?.split_whitespace().next()? {
        "unlimited" => Some(u64::MAX as f64),
        number => number.parse().ok(),
    }
}

fn open_files_max() -> Option<f64> {
    read_number("limits", "Max open files")
}

fn cpu_seconds() -> Option<f64> {
    let stat = fs::read_to_string("/proc/self/stat").ok()?;
    // `utime` and `stime`, counted from the end of the program's name, which may contain spaces.
    let times = stat.rsplit_once(") ")?.1.split(' ').skip(11).take(2);
    Some(times.map(|ticks| ticks.parse::<f64>().ok()).sum::<Option<f64>>()? / TICKS_PER_SECOND)
}

fn rewrite_metrics(page: &str) -> String {
    let open_files = fs::read_dir("/proc/self/fd").ok().map(|files| files.count() as f64);
    let memory = |label| read_number("status", label).map(|kib| kib * 1024.0);
    let metrics = [
        ("os_fd_limit", "The file descriptor limit.", open_files_max()),
        ("os_fd_used", "The number of used file descriptors.", open_files),
        (
            "process_cpu_seconds_total",
            "Total user and system CPU time spent in seconds.",
            cpu_seconds(),
        ),
        ("process_max_fds", "Maximum number of open file descriptors.", open_files_max()),
        ("process_open_fds", "Number of open file descriptors.", open_files),
        ("process_resident_memory_bytes", "Resident memory size in bytes.", memory("VmRSS:")),
        ("process_virtual_memory_bytes", "Virtual memory size in bytes.", memory("VmSize:")),
        (
            "process_virtual_memory_max_bytes",
            "Maximum amount of virtual memory available in bytes.",
            read_number("limits", "Max address space"),
        ),
    ];
    let is_kept = |line: &&str| {
        let name = line.split(' ').nth(if line.starts_with('#') { 2 } else { 0 });
        metrics.iter().all(|(own, ..)| name != Some(own))
    };
    let mut page: String = page.split_inclusive('\n').filter(is_kept).collect();
    for (name, help, value) in metrics {
        let kind = if name.ends_with("_total") { "counter" } else { "gauge" };
        page.extend(
            value.map(|it| format!("# HELP {name} {help}\n# TYPE {name} {kind}\n{name} {it}\n")),
        );
    }
    page
}

fn rewrite_vars(page: &str) -> String {
    const LIMIT: &str = "\"file_descriptor_limit\"";
    let words: serde_json::Value =
        std::env::args_os().map(|word| word.to_string_lossy().into_owned()).collect();
    let real = format!("\"cmdline\": {words},\n{LIMIT}: {},\n", open_files_max().unwrap_or(0.0));
    page.split_inclusive('\n')
        .map(|line| if line.starts_with(LIMIT) { &real } else { line })
        .collect()
}

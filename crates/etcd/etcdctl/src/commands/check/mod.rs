//! `etcdctl check perf|datascale`: puts a cluster under write load and evaluates the result
//! (`ctlv3/command/check.go`). Times come from the host, so they are virtual in the lab.

mod bar;
mod load;
mod report;

use bytes::Bytes;
use proto::etcdserverpb::{
    CompactionRequest, CompactionResponse, DeleteRangeRequest, DeleteRangeResponse, RangeRequest,
    RangeResponse,
};
use proto::http::Request;
use proto::method;

use crate::client::{Client, Config, Deadline, Retry, TlsFiles, with_prefix};
use crate::exit::Exit;
use crate::process::Invocation;
use crate::v2::http::round_trip;
use bar::ProgressBar;
use golang::quote::quote;
use golang::url::Url;
use load::{LoadGenerator, Pace};
use report::Report;

/// How long `perf` writes.
const DURATION_S: u64 = 60;
/// The timeout of the clean-up requests.
const CLEAN_UP_TIMEOUT_NS: i64 = 30_000_000_000;
/// The metric that `datascale` reads.
const MEMORY_METRIC: &str = "process_resident_memory_bytes";
/// The megabyte that `datascale` reports in.
const MB: u64 = 1024 * 1024;
/// Short and long names of the loads.
const LOADS: [[&str; 2]; 4] = [["s", "small"], ["m", "medium"], ["l", "large"], ["xl", "xLarge"]];
/// Clients of each load.
const CLIENTS: [usize; 4] = [50, 200, 500, 1_000];
/// Writes a second that `perf` tries, by load.
const RATES: [u64; 4] = [150, 1_000, 8_000, 15_000];
/// Keys that `datascale` writes, by load.
const KEYS: [u64; 4] = [10_000, 100_000, 1_000_000, 3_000_000];

/// The limits on the slowest request and on the standard deviation.
const SLOWEST_US_MAX: u64 = 500_000;
const STDDEV_US_MAX: u64 = 100_000;

/// The index of `--load` in the tables above.
fn load_index(invocation: &Invocation<'_>) -> Result<usize, Exit> {
    let load = invocation.flags.text("load");
    let found = LOADS.iter().position(|names| names.contains(&load));
    found.ok_or_else(|| Exit::bad_feature(format!("unknown load option {load}")))
}

pub(super) async fn perf(mut invocation: Invocation<'_>) -> Result<(), Exit> {
    let load = load_index(&invocation)?;
    let (config, _) = invocation.config_and_printer().await?;
    let test = LoadTest::new(&invocation, &config, CLIENTS[load]).await?;
    test.check_prefix_empty(Deadline::after_ns(invocation.system, 60_000_000_000)).await?;
    let duration_us = DURATION_S * 1_000_000;
    let mut bar = ProgressBar::timed(&invocation, DURATION_S);
    let pace = Pace::Rate { per_s: RATES[load], duration_us };
    let report = test.load_generator(pace, [256, 1_024]).run(&mut bar).await;
    test.clean_up().await?;
    let failed = report.format_errors();
    let errors = !failed.is_empty();
    failed.into_iter().for_each(|line| invocation.print(line));
    let verdict = Verdict::from_report(&report, RATES[load]);
    invocation.print(verdict.text);
    let passed = verdict.passed && !errors;
    invocation.print(if passed { "PASS\n" } else { "FAIL\n" });
    if passed { Ok(()) } else { Err(Exit::silent(1)) }
}

pub(super) async fn datascale(mut invocation: Invocation<'_>) -> Result<(), Exit> {
    let load = load_index(&invocation)?;
    let (config, _) = invocation.config_and_printer().await?;
    let test = LoadTest::new(&invocation, &config, CLIENTS[load]).await?;
    test.check_prefix_empty(Deadline::NEVER).await?;
    let before = test.memory_bytes("before").await?;
    let keys = KEYS[load];
    let clients = CLIENTS[load];
    invocation.print(format!(
        "Start data scale check for work load [{keys} key-value pairs, 1024 bytes per key-value, \
         {clients} concurrent clients].\n"
    ));
    let mut bar = ProgressBar::counted(&invocation, keys);
    let report = test.load_generator(Pace::Count(keys), [512, 512]).run(&mut bar).await;
    bar.finish();
    let after = test.memory_bytes("after").await?;
    test.clean_up().await?;
    let failed = report.format_errors();
    if !failed.is_empty() {
        failed.into_iter().for_each(|line| invocation.print(line));
        return Err(Exit::silent(1));
    }
    let sign = if after < before { "-" } else { "" };
    let hundredths = (after.abs_diff(before).saturating_mul(100) + MB / 2) / MB;
    let used = format!("{sign}{}.{:02} MB", hundredths / 100, hundredths % 100);
    invocation.print(format!("PASS: Approximate system memory used : {used}.\n"));
    Ok(())
}

/// The result of `perf`, using etcd's limits.
struct Verdict {
    text: String,
    passed: bool,
}

impl Verdict {
    fn from_report(report: &Report, rate: u64) -> Verdict {
        let fast = report.keeps_up_with(rate);
        // etcd rounds down and adds one.
        let shown = report.per_second() + 1;
        let throughput = if fast {
            format!("PASS: Throughput is {shown} writes/s\n")
        } else {
            format!("FAIL: Throughput too low: {shown} writes/s\n")
        };
        let slowest_us = report.slowest_us();
        let stddev_us = report.stddev_us();
        let prompt = slowest_us <= SLOWEST_US_MAX;
        let steady = stddev_us <= STDDEV_US_MAX;
        let seconds = |us: u64| format!("{}.{:06}s", us / 1_000_000, us % 1_000_000);
        let slowest = if prompt {
            format!("PASS: Slowest request took {}\n", seconds(slowest_us))
        } else {
            format!("Slowest request took too long: {}\n", seconds(slowest_us))
        };
        let stddev = if steady {
            format!("PASS: Stddev is {}\n", seconds(stddev_us))
        } else {
            format!("Stddev too high: {}\n", seconds(stddev_us))
        };
        Verdict { text: throughput + &slowest + &stddev, passed: fast && prompt && steady }
    }
}

/// One run: its clients, each with a separate connection, and their key prefix.
struct LoadTest<'i, 'a> {
    invocation: &'i Invocation<'a>,
    clients: Vec<Client<'a>>,
    prefix: String,
}

impl<'i, 'a> LoadTest<'i, 'a> {
    async fn new(
        invocation: &'i Invocation<'a>,
        config: &Config,
        count: usize,
    ) -> Result<Self, Exit> {
        let mut clients = Vec::with_capacity(count);
        for _ in 0..count {
            clients.push(Client::new(invocation.system, config.clone()).await?);
        }
        let prefix = invocation.flags.text("prefix").to_string();
        Ok(LoadTest { invocation, clients, prefix })
    }

    fn load_generator(&self, pace: Pace, sizes: [usize; 2]) -> LoadGenerator<'_, 'a> {
        LoadGenerator::new(self.invocation.system, &self.clients, &self.prefix, pace, sizes)
    }

    fn key_range(&self) -> (Bytes, Bytes) {
        with_prefix(Bytes::from(self.prefix.clone()))
    }

    /// Fails if the prefix has keys, because the clean-up would delete them.
    async fn check_prefix_empty(&self, deadline: Deadline) -> Result<(), Exit> {
        let (key, range_end) = self.key_range();
        let request = RangeRequest { key, range_end, limit: 1, ..RangeRequest::default() };
        let method = method::kv::RANGE;
        let retry = Retry::Repeatable;
        let found: RangeResponse =
            self.clients[0].call(deadline, method, &request, retry).await.map_err(Exit::error)?;
        if found.kvs.is_empty() {
            return Ok(());
        }
        let quoted = quote(self.prefix.as_bytes());
        let prefix = &self.prefix;
        let hint = format!("Delete with etcdctl del --prefix {prefix} first");
        Err(Exit::bad_input(format!("prefix {quoted} has keys. {hint}")))
    }

    /// Deletes the written keys, then compacts and defragments if requested.
    async fn clean_up(&self) -> Result<(), Exit> {
        let invocation = self.invocation;
        let client = &self.clients[0];
        let deadline = || Deadline::after_ns(invocation.system, CLEAN_UP_TIMEOUT_NS);
        let (key, range_end) = self.key_range();
        let request = DeleteRangeRequest { key, range_end, ..DeleteRangeRequest::default() };
        let deleted: DeleteRangeResponse = client
            .call(deadline(), method::kv::DELETE_RANGE, &request, Retry::Never)
            .await
            .map_err(Exit::error)?;
        if invocation.flags.bool("auto-compact") {
            let revision = deleted.header.unwrap_or_default().revision;
            invocation.print(format!("Compacting with revision {revision}\n"));
            let request = CompactionRequest { revision, physical: true };
            let _: CompactionResponse = client
                .call(deadline(), method::kv::COMPACT, &request, Retry::Never)
                .await
                .map_err(Exit::error)?;
            invocation.print(format!("Compacted with revision {revision}\n"));
        }
        if invocation.flags.bool("auto-defrag") {
            for endpoint in client.endpoint_names() {
                let quoted = quote(endpoint.as_bytes());
                invocation.print(format!("Defragmenting {quoted}\n"));
                client.defragment(deadline(), endpoint).await.map_err(Exit::error)?;
                invocation.print(format!("Defragmented {quoted}\n"));
            }
        }
        Ok(())
    }

    /// The resident memory that the first endpoint reports.
    async fn memory_bytes(&self, when: &str) -> Result<u64, Exit> {
        let found = match self.fetch_metrics().await {
            Ok(page) => {
                let line = page.lines().rev().find_map(|line| line.strip_prefix(MEMORY_METRIC));
                // Prometheus writes large numbers with an exponent.
                let number = line.and_then(|text| text.trim().parse::<f64>().ok());
                let number = number.map(|bytes| bytes as u64);
                number.ok_or_else(|| format!("could not find: {MEMORY_METRIC}"))
            }
            Err(why) => Err(format!("fetch error: {why}")),
        };
        match found {
            Ok(bytes) if bytes != 0 => return Ok(bytes),
            Ok(_) => {}
            Err(line) => self.invocation.print(format!("{line}\n")),
        }
        let message = format!("FAIL: Could not read {MEMORY_METRIC} {when} the put operations.\n");
        self.invocation.print(message);
        Err(Exit::silent(1))
    }

    /// Over HTTPS the real tool presents its certificate, but ignores `--cacert`.
    async fn fetch_metrics(&self) -> Result<String, String> {
        let system = self.invocation.system;
        let flags = &self.invocation.flags;
        let endpoint = self.clients[0].endpoint_names().first().cloned().unwrap_or_default();
        let (scheme, host) = match endpoint.split_once("://") {
            Some((scheme @ ("http" | "https"), host)) => (scheme, host),
            _ => ("http", &*endpoint),
        };
        let host = host.trim_end_matches('/');
        let mut tls =
            TlsFiles { cert: flags.text("cert"), key: flags.text("key"), ca: "" }.load(system)?;
        tls.skip_verify(flags.bool("insecure-skip-tls-verify"));
        let url = Url { scheme: scheme.into(), host: host.into(), path: String::new() };
        let method = "GET".to_string();
        let target = "/metrics".to_string();
        let request = Request { method, target, ..Request::default() };
        match round_trip(system, &url, &request, &tls).await {
            Ok(page) => Ok(String::from_utf8_lossy(&page.body).into_owned()),
            Err(why) => {
                let url = quote(format!("{scheme}://{host}/metrics").as_bytes());
                Err(format!("Get {url}: {why}"))
            }
        }
    }
}

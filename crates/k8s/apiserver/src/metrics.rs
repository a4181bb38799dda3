//! `/metrics`: the families about storage and etcd requests (`storage/etcd3/metrics`).
//!
//! Objects are counted for each scrape, whereas the real server counts them once a minute. Left
//! out: all other families.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use golang::number::format_float;
use proto::etcdserverpb::{RangeRequest, RangeResponse};
use proto::method;

use crate::etcd::{prefix_end, with_deadline};
use crate::registry::Resource;
use crate::serve::Server;

/// The upper bounds of the latency histogram.
const BUCKETS_MS: [u64; 23] = [
    5, 25, 50, 100, 200, 400, 600, 800, 1_000, 1_250, 1_500, 2_000, 3_000, 4_000, 5_000, 6_000,
    8_000, 10_000, 15_000, 20_000, 30_000, 45_000, 60_000,
];
/// How long a scrape waits for etcd.
const SCRAPE_US: u64 = 2_000_000;

/// Each family's name, type and help, in output order.
const FAMILIES: [(&str, &str, &str); 7] = [
    ("apiserver_resource_objects", "gauge", "Stored objects by resource, or -1 if etcd failed."),
    ("apiserver_resource_size_estimate_bytes", "gauge", "Size of the stored objects by resource."),
    ("apiserver_storage_objects", "gauge", "Deprecated in favour of apiserver_resource_objects."),
    ("apiserver_storage_size_bytes", "gauge", "Allocated size of the database file."),
    ("etcd_request_duration_seconds", "histogram", "Latency of etcd requests."),
    ("etcd_request_errors_total", "counter", "Failed etcd requests."),
    ("etcd_requests_total", "counter", "All etcd requests."),
];

/// The requests to etcd so far, by resource directory and operation.
#[derive(Default)]
pub(crate) struct RequestMetrics(RefCell<BTreeMap<(String, &'static str), RequestStats>>);

#[derive(Default)]
struct RequestStats {
    count: u64,
    errors: u64,
    sum_us: u64,
    /// The requests within each of [`BUCKETS_MS`].
    buckets: [u64; BUCKETS_MS.len()],
}

impl RequestMetrics {
    /// Records a request for a key below the etcd prefix.
    pub(crate) fn record(&self, operation: &'static str, key: &str, took_us: u64, is_ok: bool) {
        let mut all = self.0.borrow_mut();
        let tally = all.entry((resource_dir(key).into(), operation)).or_default();
        tally.count += 1;
        tally.errors += u64::from(!is_ok);
        tally.sum_us += took_us;
        for (count, bound_ms) in tally.buckets.iter_mut().zip(BUCKETS_MS) {
            *count += u64::from(took_us <= bound_ms * 1_000);
        }
    }
}

/// The resource directory of a key: `/pods`, `/services/specs` or `/bakery.example/ovens`.
fn resource_dir(key: &str) -> &str {
    let first = key.split('/').nth(1).unwrap_or_default();
    let depth = if first == "services" || first.contains('.') { 2 } else { 1 };
    key.match_indices('/').nth(depth).map_or(key, |(end, _)| &key[..end])
}

/// The number of objects and their bytes by directory, from each cluster that answers.
async fn storage_usage(
    server: &Server,
    all: &BTreeMap<String, Rc<Resource>>,
) -> BTreeMap<String, [usize; 2]> {
    let etcd = &server.etcd;
    let mut usage = BTreeMap::new();
    let prefix = format!("{}/", server.prefix);
    let request = RangeRequest {
        range_end: prefix_end(&prefix),
        key: prefix.into(),
        ..RangeRequest::default()
    };
    for client in etcd.clients() {
        let call = client.call::<RangeResponse>(method::kv::RANGE, &request);
        let answer = with_deadline(&server.kernel, server.kernel.now_us() + SCRAPE_US, call).await;
        let Some(Ok(answer)) = answer else { continue };
        let is_here = |key: &[u8]| std::ptr::eq(etcd.client_for_key(key), client);
        let own = all.keys().filter(|dir| is_here(format!("{}{dir}/", server.prefix).as_bytes()));
        usage.extend(own.map(|dir| (dir.clone(), [0; 2])));
        for kv in answer.kvs.iter().filter(|kv| is_here(&kv.key)) {
            let key = String::from_utf8_lossy(&kv.key[server.prefix.len()..]);
            if let Some([count, bytes]) = usage.get_mut(resource_dir(&key)) {
                *count += 1;
                *bytes += kv.value.len();
            }
        }
    }
    usage
}

pub(crate) async fn render(server: &Server) -> String {
    let stored = server.registry.all().into_iter().filter(|it| !it.dir.is_empty());
    let all: BTreeMap<_, _> = stored.map(|it| (it.dir.clone(), it)).collect();
    let mut samples: [Vec<String>; FAMILIES.len()] = Default::default();
    let [objects, estimates, old_objects, sizes, durations, errors, totals] = &mut samples;
    let usage = storage_usage(server, &all).await;
    for (dir, resource) in &all {
        let [count, bytes] = usage.get(dir).map_or([-1; 2], |it| it.map(|number| number as i64));
        let named = &resource.name;
        let labels = format!("group=\"{}\",resource=\"{}\"", named.group, named.plural);
        objects.push(format!("{{{labels}}} {count}"));
        estimates.push(format!("{{{labels}}} {}", format_float(bytes as f64)));
        old_objects.push(format!("{{resource=\"{}\"}} {count}", named.qualified()));
    }
    for family in [objects, estimates, old_objects] {
        family.sort();
    }
    for (index, client) in server.etcd.clients().enumerate() {
        if let Some(status) = client.current_endpoint().status(&server.kernel).await {
            let size = format_float(status.db_size as f64);
            sizes.push(format!("{{storage_cluster_id=\"etcd-{index}\"}} {size}"));
        }
    }
    for ((dir, operation), tally) in server.etcd.requests.0.borrow().iter() {
        let Some(named) = all.get(dir).map(|resource| &resource.name) else { continue };
        let labels = format!(
            "group=\"{}\",operation=\"{operation}\",resource=\"{}\"",
            named.group, named.plural
        );
        let bounds = BUCKETS_MS.iter().map(|bound_ms| format_float(*bound_ms as f64 / 1e3));
        for (bound, count) in bounds.zip(tally.buckets).chain([("+Inf".into(), tally.count)]) {
            durations.push(format!("_bucket{{{labels},le=\"{bound}\"}} {count}"));
        }
        durations.push(format!("_sum{{{labels}}} {}", format_float(tally.sum_us as f64 / 1e6)));
        durations.push(format!("_count{{{labels}}} {}", tally.count));
        errors.extend((tally.errors > 0).then(|| format!("{{{labels}}} {}", tally.errors)));
        totals.push(format!("{{{labels}}} {}", tally.count));
    }
    let mut text =
        "# Families other than those of storage and etcd are not in this lab.\n".to_string();
    for ((name, kind, help), samples) in FAMILIES.iter().zip(samples) {
        if !samples.is_empty() {
            text += &format!("# HELP {name} {help}\n# TYPE {name} {kind}\n");
            text.extend(samples.iter().map(|sample| format!("{name}{sample}\n")));
        }
    }
    text
}

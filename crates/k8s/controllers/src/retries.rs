//! Logs failed reconciles and retries them with exponential backoff per object
//! (`client-go/util/workqueue`). Other objects are not held up.

use std::cell::RefCell;
use std::collections::BTreeMap;

use apimachinery::{ResourceExt, Value};
use client_go::Api;
use golang::klog;
use posix::Process;

/// The initial and maximum backoff.
const BACKOFF_US: u64 = 5_000;
const BACKOFF_MAX_US: u64 = 1_000_000_000;

pub(crate) struct Retries {
    process: Process,
    /// By controller and the object's uid.
    failed: RefCell<BTreeMap<(&'static str, String), Backoff>>,
}

#[derive(Clone, Copy)]
struct Backoff {
    failures: u32,
    until_us: u64,
}

/// The backoff after this many consecutive failures.
fn backoff_us(times: u32) -> u64 {
    let doubled = 1_u64.checked_shl(times.saturating_sub(1)).unwrap_or(u64::MAX);
    BACKOFF_US.saturating_mul(doubled).min(BACKOFF_MAX_US)
}

impl Retries {
    pub(crate) fn new(process: &Process) -> Retries {
        Retries { process: process.clone(), failed: RefCell::default() }
    }

    /// Reconciles an object unless it is in backoff. An error from the API server counts as a
    /// failure.
    pub(crate) async fn run_with_backoff<T>(
        &self,
        api: &Api,
        by: &'static str,
        object: &Value,
        work: impl Future<Output = T>,
    ) {
        let work = async {
            work.await;
            Ok(())
        };
        self.try_with_backoff(api, by, object, work).await;
    }

    /// Like `run_with_backoff`, for work that can also return an error itself.
    pub(crate) async fn try_with_backoff(
        &self,
        api: &Api,
        by: &'static str,
        object: &Value,
        work: impl Future<Output = Result<(), String>>,
    ) {
        // An object that has not been created yet has no UID.
        let [uid, name] = ["uid", "name"].map(|field| object.meta_text(field));
        let key = (by, if uid.is_empty() { name } else { uid }.to_string());
        let known = self.failed.borrow().get(&key).copied();
        if known.is_some_and(|it| api.kernel.now_us() < it.until_us) {
            return;
        }
        // Discard any error left by earlier work.
        api.take_error();
        let done = work.await;
        let Some(why) = done.err().or_else(|| api.take_error().map(|status| status.message)) else {
            self.failed.borrow_mut().remove(&key);
            return;
        };
        let now_us = api.kernel.now_us();
        let times = known.map_or(0, |it| it.failures) + 1;
        self.postpone(key, times, now_us);
        self.log_failure(by, object, &why).await;
    }

    fn postpone(&self, key: (&'static str, String), failures: u32, now_us: u64) {
        let mut failed = self.failed.borrow_mut();
        // Drop entries that were never retried, such as those of deleted objects.
        failed.retain(|_, it| now_us < it.until_us + BACKOFF_MAX_US);
        failed.insert(key, Backoff { failures, until_us: now_us + backoff_us(failures) });
    }

    async fn log_failure(&self, by: &str, object: &Value, why: &str) {
        let name = match (object.namespace(), object.name()) {
            ("", name) => name.to_string(),
            (namespace, name) => format!("{namespace}/{name}"),
        };
        let why = klog::format_key_value("err", &format!("sync {name:?} failed with {why}"));
        let text = format!("\"Unhandled Error\"{why}{}", klog::format_key_value("logger", by));
        let wall_us = self.process.kernel.wall_us();
        let pid = self.process.proc.pid;
        let place = concat!("retries.rs:", line!());
        // stderr may be closed.
        let _ = self.process.eprint(klog::format_line(wall_us, pid, 'E', place, &text)).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backoff_doubles_up_to_1000_seconds() {
        let pauses = [1, 2, 3, 18, 19, 64, 65, u32::MAX].map(backoff_us);
        let longest = BACKOFF_MAX_US;
        assert_eq!(
            pauses,
            [5_000, 10_000, 20_000, 655_360_000, longest, longest, longest, longest]
        );
    }
}

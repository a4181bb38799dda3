//! Logs failed reconciles and retries them with exponential backoff per object
//! (`client-go/util/workqueue`). Other objects are not held up.

use std::cell::RefCell;
use std::collections::BTreeMap;

use apimachinery::{ResourceExt, Value};
use client_go::Api;
use golang::klog;
use posix::Process;

/// The initial and maximum backoff.
const PAUSE_US: u64 = 5_000;
const PAUSE_MAX_US: u64 = 1_000_000_000;

pub(crate) struct Attempts {
    process: Process,
    /// By controller and the object's uid.
    failed: RefCell<BTreeMap<(&'static str, String), Failed>>,
}

#[derive(Clone, Copy)]
struct Failed {
    times: u32,
    until_us: u64,
}

/// The backoff after this many consecutive failures.
fn pause_us(times: u32) -> u64 {
    let doubled = 1_u64.checked_shl(times.saturating_sub(1)).unwrap_or(u64::MAX);
    PAUSE_US.saturating_mul(doubled).min(PAUSE_MAX_US)
}

impl Attempts {
    pub(crate) fn new(process: &Process) -> Attempts {
        Attempts { process: process.clone(), failed: RefCell::default() }
    }

    /// Reconciles an object unless it is in backoff. An error from the API server counts as a
    /// failure.
    pub(crate) async fn at<T>(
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
        self.try_at(api, by, object, work).await;
    }

    /// Like `at`, for work that can also return an error itself.
    pub(crate) async fn try_at(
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
        api.refusal();
        let done = work.await;
        let Some(why) = done.err().or_else(|| api.refusal().map(|status| status.message)) else {
            self.failed.borrow_mut().remove(&key);
            return;
        };
        let now_us = api.kernel.now_us();
        let times = known.map_or(0, |it| it.times) + 1;
        self.postpone(key, times, now_us);
        self.say(by, object, &why).await;
    }

    fn postpone(&self, key: (&'static str, String), times: u32, now_us: u64) {
        let mut failed = self.failed.borrow_mut();
        // Drop entries that were never retried, such as those of deleted objects.
        failed.retain(|_, it| now_us < it.until_us + PAUSE_MAX_US);
        failed.insert(key, Failed { times, until_us: now_us + pause_us(times) });
    }

    async fn say(&self, by: &str, object: &Value, why: &str) {
        let name = match (object.namespace(), object.name()) {
            ("", name) => name.to_string(),
            (namespace, name) => format!("{namespace}/{name}"),
        };
        let why = klog::value("err", &format!("sync {name:?} failed with {why}"));
        let text = format!("\"Unhandled Error\"{why}{}", klog::value("logger", by));
        let (wall_us, pid) = (self.process.kernel.wall_us(), self.process.proc.pid);
        let place = concat!("attempts.rs:", line!());
        // stderr may be closed.
        let _ = self.process.err(klog::line(wall_us, pid, 'E', place, &text)).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backoff_doubles_up_to_1000_seconds() {
        let pauses = [1, 2, 3, 18, 19, 64, 65, u32::MAX].map(pause_us);
        let longest = PAUSE_MAX_US;
        assert_eq!(
            pauses,
            [5_000, 10_000, 20_000, 655_360_000, longest, longest, longest, longest]
        );
    }
}

//! Graceful deletion of pods, whose containers stop first, and namespaces, which are emptied first.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apimachinery::{ResourceExt, Value};
use posix::Kernel;

use crate::meta;

/// A pod's grace period, unless its spec or the request sets one.
const GRACE_S: u64 = 30;

/// How long lookups of a namespace bypass the cache after a delete request (`forceLiveLookupTTL`).
const FORCE_LIVE_LOOKUP_US: u64 = 30_000_000;

/// Namespaces recently deleted through this server, for which the cache may be stale.
#[derive(Default)]
pub(crate) struct TerminatingNamespaces(RefCell<BTreeMap<String, u64>>);

impl TerminatingNamespaces {
    pub(crate) fn add(&self, name: &str, now_us: u64) {
        let mut until_us = self.0.borrow_mut();
        until_us.retain(|_, until_us| *until_us > now_us);
        until_us.insert(name.into(), now_us + FORCE_LIVE_LOOKUP_US);
    }

    pub(crate) fn contains(&self, name: &str, now_us: u64) -> bool {
        self.0.borrow().get(name).is_some_and(|until_us| *until_us > now_us)
    }
}

/// The object marked as terminating, or `None` if it is deleted immediately.
pub(crate) fn mark_terminating(
    object: &Value,
    options: &Value,
    kernel: &Rc<dyn Kernel>,
) -> Option<Value> {
    let mut next = object.clone();
    let is_ending = !object["metadata"]["deletionTimestamp"].is_null();
    match object["kind"].as_str() {
        Some("Pod") => {
            let own = object["spec"]["terminationGracePeriodSeconds"].as_u64().unwrap_or(GRACE_S);
            let grace_s = options["gracePeriodSeconds"].as_u64().unwrap_or(own);
            let has_node = !object["spec"]["nodeName"].text().is_empty();
            let has_ended =
                ["Succeeded", "Failed"].iter().any(|phase| object["status"]["phase"] == *phase);
            if grace_s == 0 || !has_node || has_ended {
                return None;
            }
            if !is_ending {
                let fields = meta::metadata_mut(&mut next);
                fields.insert("deletionTimestamp".into(), meta::time_after(kernel, grace_s).into());
                fields.insert("deletionGracePeriodSeconds".into(), grace_s.into());
            }
        }
        Some("Namespace") if has_contents(object) => {
            if !is_ending {
                meta::metadata_mut(&mut next)
                    .insert("deletionTimestamp".into(), meta::now(kernel).into());
                next["status"]["phase"] = "Terminating".into();
            }
        }
        _ => return None,
    }
    Some(next)
}

/// A namespace stays until its controller has found it empty.
pub(crate) fn has_contents(object: &Value) -> bool {
    object["kind"] == "Namespace"
        && object["spec"]["finalizers"].as_array().is_some_and(|finalizers| !finalizers.is_empty())
}

//! Sends events to the API server one at a time, in the background
//! (`client-go/tools/record/event.go`). Connection failures are retried; events that the server
//! rejects are dropped.
//!
//! Left out: upstream's log lines about this.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::{Rc, Weak};

use apimachinery::{ResourceExt, Value};

use super::correlator::{CorrelatedEvent, Correlator};
use crate::api::Api;
use crate::program::TaskGroup;

/// More are dropped.
const WAITING_MAX: usize = 1_000;
const TRIES_MAX: u32 = 12;
/// The delay between attempts. The first is a random fraction of it, to spread out clients.
const RETRY_US: u64 = 10_000_000;
/// The status code for an unreachable server.
const UNAVAILABLE: u16 = 503;

/// A program's pending events and the task that sends them. Dropping it stops the task.
#[derive(Default)]
pub(crate) struct Queue {
    waiting: RefCell<VecDeque<(Api, Value)>>,
    correlator: RefCell<Correlator>,
    is_sending: Cell<bool>,
    sender: RefCell<Option<TaskGroup>>,
    /// The timestamp of the newest event, in nanoseconds.
    newest: Cell<u64>,
}

impl Queue {
    /// A strictly increasing timestamp, so that event names sort in order.
    pub(super) fn unique_timestamp(&self, nanos: u64) -> u64 {
        self.newest.set(nanos.max(self.newest.get() + 1));
        self.newest.get()
    }

    pub(super) fn add(self: &Rc<Self>, api: &Api, event: Value) {
        let mut waiting = self.waiting.borrow_mut();
        if waiting.len() >= WAITING_MAX {
            return;
        }
        waiting.push_back((api.without_event_queue(), event));
        drop(waiting);
        if !self.is_sending.replace(true) {
            let mut sender = TaskGroup::new(api.kernel.clone());
            sender.spawn(send_all(Rc::downgrade(self)));
            self.sender.replace(Some(sender));
        }
    }

    fn pop(&self) -> Option<(Api, Value)> {
        let next = self.waiting.borrow_mut().pop_front();
        self.is_sending.set(next.is_some());
        next
    }

    fn correlate(&self, api: &Api, event: Value) -> Option<CorrelatedEvent> {
        if event["apiVersion"] == "v1" {
            self.correlator.borrow_mut().correlate(event, api.kernel.now_us())
        } else {
            Some(CorrelatedEvent { event, patch: None })
        }
    }
}

/// Holds only a weak reference across awaits, so that dropping the queue cancels this task.
async fn send_all(queue: Weak<Queue>) {
    while let Some((api, event)) = queue.upgrade().and_then(|queue| queue.pop()) {
        let correlated = queue.upgrade().and_then(|queue| queue.correlate(&api, event));
        if let Some(correlated) = correlated {
            send(&api, &correlated).await;
        }
    }
}

async fn send(api: &Api, CorrelatedEvent { event, patch }: &CorrelatedEvent) {
    let group = match event["apiVersion"].as_str() {
        None | Some("v1") => "/api/v1".to_string(),
        Some(version) => format!("/apis/{version}"),
    };
    let path = format!("{group}/namespaces/{}/events", event.namespace());
    for number in 1..=TRIES_MAX {
        let changed = match patch {
            Some(patch) => Some(api.merge_patch(&format!("{path}/{}", event.name()), patch).await),
            None => None,
        };
        let result = match changed {
            Some(Err(status)) if status.code == 404 => api.create(&path, event).await,
            Some(changed) => changed,
            None => api.create(&path, event).await,
        };
        if !result.is_err_and(|status| status.code == UNAVAILABLE) {
            return;
        }
        let pause_us = if number == 1 { api.kernel.random_u64() % RETRY_US } else { RETRY_US };
        api.kernel.sleep_us(pause_us).await;
    }
}

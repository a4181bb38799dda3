//! How events get to the API server (`client-go/tools/record/event.go`): one after the other, beside all else that a
//! program does. A server that cannot be reached is asked again; what it refuses is gone.
//!
//! Left out: what the real ones write in their log about that.

use std::cell::{Cell, RefCell};
use std::collections::VecDeque;
use std::rc::{Rc, Weak};

use apimachinery::Value;

use super::correlator::{Correlator, Told};
use crate::api::Api;
use crate::program::Running;
use crate::store::meta;

/// More are dropped.
const WAITING_MAX: usize = 1_000;
const TRIES_MAX: u32 = 12;
/// Between two attempts; the first pause is a part of it, so that not everybody comes at once.
const PAUSE_US: u64 = 10_000_000;
/// Of a server that cannot be reached.
const UNAVAILABLE: u16 = 503;

/// Events of a program, and who sends them, until the program has ended.
#[derive(Default)]
pub(crate) struct Queue {
    waiting: RefCell<VecDeque<(Api, Value)>>,
    correlator: RefCell<Correlator>,
    is_sending: Cell<bool>,
    sender: RefCell<Option<Running>>,
    /// Of the newest event, in nanoseconds.
    newest: Cell<u64>,
}

impl Queue {
    /// Events have their moments in their names, which keep their order.
    pub(super) fn moment(&self, nanos: u64) -> u64 {
        self.newest.set(nanos.max(self.newest.get() + 1));
        self.newest.get()
    }

    pub(super) fn add(self: &Rc<Self>, api: &Api, event: Value) {
        let mut waiting = self.waiting.borrow_mut();
        if waiting.len() >= WAITING_MAX {
            return;
        }
        waiting.push_back((api.apart(), event));
        drop(waiting);
        if !self.is_sending.replace(true) {
            let mut sender = Running::new(api.kernel.clone());
            sender.add(send_all(Rc::downgrade(self)));
            self.sender.replace(Some(sender));
        }
    }

    fn next(&self) -> Option<(Api, Value)> {
        let next = self.waiting.borrow_mut().pop_front();
        self.is_sending.set(next.is_some());
        next
    }

    fn judge(&self, api: &Api, event: Value) -> Option<Told> {
        match event["apiVersion"] == "v1" {
            true => self.correlator.borrow_mut().judge(event, api.kernel.now_us()),
            false => Some(Told { event, patch: None }),
        }
    }
}

/// It holds the queue only while it takes something, so that the queue can end it.
async fn send_all(queue: Weak<Queue>) {
    while let Some((api, event)) = queue.upgrade().and_then(|queue| queue.next()) {
        let told = queue.upgrade().and_then(|queue| queue.judge(&api, event));
        if let Some(told) = told {
            send(&api, &told).await;
        }
    }
}

async fn send(api: &Api, Told { event, patch }: &Told) {
    let group = match event["apiVersion"].as_str() {
        None | Some("v1") => "/api/v1".to_string(),
        Some(version) => format!("/apis/{version}"),
    };
    let path = format!("{group}/namespaces/{}/events", meta(event, "namespace"));
    for number in 1..=TRIES_MAX {
        let changed = match patch {
            Some(patch) => Some(api.merge(&format!("{path}/{}", meta(event, "name")), patch).await),
            None => None,
        };
        let told = match changed {
            Some(Err(status)) if status.code == 404 => api.create(&path, event).await,
            Some(changed) => changed,
            None => api.create(&path, event).await,
        };
        if !told.is_err_and(|status| status.code == UNAVAILABLE) {
            return;
        }
        let pause_us = if number == 1 { api.kernel.random_u64() % PAUSE_US } else { PAUSE_US };
        api.kernel.sleep_us(pause_us).await;
    }
}

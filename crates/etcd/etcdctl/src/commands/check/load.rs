//! A load generator: puts enter a queue with one slot per client at a set pace, and idle clients
//! send them.
//!
//! Only clients with a request in flight are polled, so idle ones cost nothing.

use std::collections::VecDeque;
use std::future::poll_fn;
use std::task::{Context, Poll};

use bytes::Bytes;
use proto::etcdserverpb::PutRequest;
use proto::method;

use super::bar::ProgressBar;
use super::report::Report;
use crate::client::{Client, ClientError, Deadline, Retry, encode};
use crate::system::{LocalFuture, System};

/// The schedule of the writes.
#[derive(Clone, Copy, Debug)]
pub(super) enum Pace {
    /// A fixed rate for a fixed duration.
    Rate { per_s: u64, duration_us: u64 },
    /// A fixed number of writes, as fast as possible.
    Count(u64),
}

/// A request under way.
struct InFlightRequest<'l> {
    client: usize,
    sent_us: u64,
    response: LocalFuture<'l, Result<Bytes, ClientError>>,
}

pub(super) struct LoadGenerator<'l, 'a> {
    system: &'a dyn System,
    clients: &'l [Client<'a>],
    prefix: &'l str,
    value: Bytes,
    /// The key buffer. Its first bytes are randomised for each write.
    key: Vec<u8>,
    pacer: Pacer,
    waiting: VecDeque<Bytes>,
    idle: VecDeque<usize>,
    active: Vec<InFlightRequest<'l>>,
    timer: Option<(u64, LocalFuture<'a, ()>)>,
    report: Report,
}

/// When the next write is made.
#[derive(Debug)]
enum Pacer {
    /// A token bucket of size one. `next_ns` is when the next token is available.
    Rate {
        next_ns: u64,
        step_ns: u64,
        end_ns: u64,
    },
    Count {
        left: u64,
    },
}

impl Pacer {
    fn new(pace: Pace, now_us: u64) -> Pacer {
        let now_ns = now_us * 1_000;
        match pace {
            Pace::Rate { per_s, duration_us } => Pacer::Rate {
                next_ns: now_ns,
                step_ns: 1_000_000_000 / per_s.max(1),
                end_ns: now_ns + duration_us * 1_000,
            },
            Pace::Count(left) => Pacer::Count { left },
        }
    }

    /// The time of the next write in microseconds, or none when there is none.
    fn next_write_us(&self) -> Option<u64> {
        match *self {
            Pacer::Rate { next_ns, end_ns, .. } => {
                (next_ns <= end_ns).then_some(next_ns.div_ceil(1_000))
            }
            Pacer::Count { left } => (left > 0).then_some(0),
        }
    }

    fn take_token(&mut self, now_us: u64) {
        match self {
            // At most one unused token accumulates.
            Pacer::Rate { next_ns, step_ns, .. } => {
                *next_ns = (*next_ns + *step_ns).max(now_us * 1_000);
            }
            Pacer::Count { left } => *left -= 1,
        }
    }
}

impl<'l, 'a> LoadGenerator<'l, 'a> {
    /// The sizes, in bytes, are those of the key without its prefix and of the value.
    pub(super) fn new(
        system: &'a dyn System,
        clients: &'l [Client<'a>],
        prefix: &'l str,
        pace: Pace,
        [key_bytes, value_bytes]: [usize; 2],
    ) -> Self {
        LoadGenerator {
            system,
            clients,
            prefix,
            value: Bytes::from(vec![0; value_bytes]),
            key: vec![0; key_bytes],
            pacer: Pacer::new(pace, system.now_us()),
            waiting: VecDeque::new(),
            idle: (0..clients.len()).collect(),
            active: Vec::new(),
            timer: None,
            report: Report::default(),
        }
    }

    pub(super) async fn run(mut self, bar: &mut ProgressBar<'_, '_>) -> Report {
        let started_us = self.system.now_us();
        poll_fn(|context| {
            loop {
                let now_us = self.system.now_us();
                bar.refresh(now_us);
                let ended = self.poll_active(context, now_us, bar);
                self.queue_due_writes(now_us);
                let sent = self.send_queued(now_us);
                let over = self.pacer.next_write_us().is_none() && self.waiting.is_empty();
                if over && self.active.is_empty() {
                    return Poll::Ready(());
                }
                // A new request must be polled once to start.
                if !ended && !sent && self.poll_timer(context, bar).is_pending() {
                    return Poll::Pending;
                }
            }
        })
        .await;
        self.report.total_us = self.system.now_us() - started_us;
        self.report
    }

    /// Polls the requests in flight and returns whether any completed.
    fn poll_active(
        &mut self,
        context: &mut Context<'_>,
        now_us: u64,
        bar: &mut ProgressBar<'_, '_>,
    ) -> bool {
        let before = self.active.len();
        let report = &mut self.report;
        let idle = &mut self.idle;
        self.active.retain_mut(|request| match request.response.as_mut().poll(context) {
            Poll::Pending => true,
            Poll::Ready(answer) => {
                report.add(now_us - request.sent_us, answer.err().map(|why| why.to_string()));
                bar.increment();
                idle.push_back(request.client);
                false
            }
        });
        self.active.len() < before
    }

    /// Queues the writes that are due, up to one per client.
    fn queue_due_writes(&mut self, now_us: u64) {
        while self.waiting.len() < self.clients.len()
            && self.pacer.next_write_us().is_some_and(|at_us| at_us <= now_us)
        {
            self.pacer.take_token(now_us);
            let put = self.random_put();
            self.waiting.push_back(put);
        }
    }

    /// A put with a random key: a number in Go's `binary.PutVarint` encoding overwrites the last
    /// one.
    fn random_put(&mut self) -> Bytes {
        let mut number = (self.system.random_u64() >> 1) << 1;
        for byte in &mut self.key {
            *byte = (number & 0x7f) as u8 | if number > 0x7f { 0x80 } else { 0 };
            number >>= 7;
            if number == 0 {
                break;
            }
        }
        let key = Bytes::from([self.prefix.as_bytes(), &self.key].concat());
        encode(&PutRequest { key, value: self.value.clone(), ..PutRequest::default() })
    }

    /// Whether something was sent.
    fn send_queued(&mut self, now_us: u64) -> bool {
        let mut sent = false;
        while !self.waiting.is_empty()
            && let Some(client) = self.idle.pop_front()
            && let Some(put) = self.waiting.pop_front()
        {
            let call = &self.clients[client];
            let response = call.call_bytes(Deadline::NEVER, method::kv::PUT, put, Retry::Never);
            self.active.push(InFlightRequest { client, sent_us: now_us, response });
            sent = true;
        }
        sent
    }

    /// Waits for the next write or the bar, whichever comes first.
    fn poll_timer(&mut self, context: &mut Context<'_>, bar: &ProgressBar<'_, '_>) -> Poll<()> {
        let has_capacity = self.waiting.len() < self.clients.len();
        let write_us = self.pacer.next_write_us().filter(|_| has_capacity);
        let Some(at_us) = write_us.into_iter().chain(bar.next_refresh_us()).min() else {
            return Poll::Pending;
        };
        if self.timer.as_ref().is_none_or(|(due_us, _)| *due_us != at_us) {
            let left_us = at_us.saturating_sub(self.system.now_us());
            self.timer = Some((at_us, self.system.sleep_us(left_us)));
        }
        let Some((_, timer)) = &mut self.timer else { return Poll::Pending };
        let due = timer.as_mut().poll(context);
        if due.is_ready() {
            self.timer = None;
        }
        due
    }
}

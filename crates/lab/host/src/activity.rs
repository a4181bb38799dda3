//! Records program activity for the goal checks of drills and lessons: recent console output, exit
//! statuses, open watches and their events. Only the checks read it, so it cannot affect a run.
//!
//! Lessons only refer to watches opened by console programs. Querying the members instead would
//! cost a round trip each and add code to `lab.wasm`.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use machine::Traffic;
use posix::{ByteString, joined};
use primitives::Micros;
use prost::Message as _;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{WatchRequest, WatchResponse};
use proto::method;

/// The maximum number of output bytes kept.
const PRINTED_BYTES_MAX: usize = 32 << 10;
/// The maximum number of events kept.
const EVENTS_MAX: usize = 1024;
/// The maximum number of exited programs kept.
const ENDED_MAX: usize = 256;

/// Key and range end.
type Range = (Vec<u8>, Vec<u8>);

#[derive(Default)]
pub(crate) struct ActivityLog {
    inner: RefCell<Inner>,
}

#[derive(Default)]
struct Inner {
    /// Timestamped output chunks, oldest first.
    printed: VecDeque<(Micros, Vec<u8>)>,
    printed_bytes: usize,
    /// The command line and status of each program that exited by itself.
    ended: VecDeque<(Micros, String, i32)>,
    /// Keyed by call ID.
    streams: BTreeMap<u64, Watchers>,
    events: VecDeque<(Micros, Vec<u8>)>,
}

/// The watchers of one stream.
#[derive(Default)]
struct Watchers {
    /// Pending create requests. Responses arrive in the same order.
    asked: VecDeque<Range>,
    open: BTreeMap<i64, Range>,
}

impl ActivityLog {
    pub(crate) fn print(&self, now: Micros, bytes: &[u8]) {
        let mut inner = self.inner.borrow_mut();
        let bytes = &bytes[bytes.len().saturating_sub(PRINTED_BYTES_MAX)..];
        inner.printed.push_back((now, bytes.to_vec()));
        inner.printed_bytes += bytes.len();
        while inner.printed_bytes > PRINTED_BYTES_MAX {
            let Some((_, old)) = inner.printed.pop_front() else { break };
            inner.printed_bytes -= old.len();
        }
    }

    pub(crate) fn end(&self, now: Micros, words: &[ByteString], status: i32) {
        let ended = &mut self.inner.borrow_mut().ended;
        if ended.len() >= ENDED_MAX {
            ended.pop_front();
        }
        ended.push_back((now, joined(words), status));
    }

    /// Records traffic on the stream `call`.
    pub(crate) fn stream(&self, now: Micros, call: u64, traffic: Traffic<'_>) {
        let inner = &mut *self.inner.borrow_mut();
        match traffic {
            Traffic::Opened(method::watch::WATCH) => {
                inner.streams.insert(call, Watchers::default());
            }
            Traffic::Opened(_) => {}
            Traffic::Sent(message) => inner.send(call, message),
            Traffic::Received(message) => inner.receive(now, call, message),
            Traffic::Closed => {
                inner.streams.remove(&call);
            }
        }
    }

    /// The retained output after `since_us`.
    pub(crate) fn printed(&self, since_us: Micros) -> String {
        let inner = self.inner.borrow();
        let pieces = inner.printed.iter().filter(|(time, _)| *time > since_us);
        let bytes: Vec<u8> = pieces.flat_map(|(_, bytes)| bytes.iter().copied()).collect();
        String::from_utf8_lossy(&bytes).into_owned()
    }

    /// The retained program exits after `since_us`.
    pub(crate) fn ended(&self, since_us: Micros) -> Vec<(String, i32)> {
        let inner = self.inner.borrow();
        let since = inner.ended.iter().filter(|(time, ..)| *time > since_us);
        since.map(|(_, words, status)| (words.clone(), *status)).collect()
    }

    /// The key ranges being watched.
    pub(crate) fn watched(&self) -> Vec<Range> {
        let inner = self.inner.borrow();
        inner.streams.values().flat_map(|stream| stream.open.values().cloned()).collect()
    }

    /// The keys of the retained events after `since_us`.
    pub(crate) fn events(&self, since_us: Micros) -> Vec<Vec<u8>> {
        let inner = self.inner.borrow();
        let since = inner.events.iter().filter(|(time, _)| *time > since_us);
        since.map(|(_, key)| key.clone()).collect()
    }
}

impl Inner {
    fn send(&mut self, call: u64, message: &Bytes) {
        let Some(watchers) = self.streams.get_mut(&call) else { return };
        let request = WatchRequest::decode(message.clone()).unwrap_or_default();
        if let Some(RequestUnion::CreateRequest(create)) = request.request_union {
            watchers.asked.push_back((create.key.to_vec(), create.range_end.to_vec()));
        }
    }

    fn receive(&mut self, now: Micros, call: u64, message: &Bytes) {
        let Some(watchers) = self.streams.get_mut(&call) else { return };
        let Ok(response) = WatchResponse::decode(message.clone()) else { return };
        if response.created
            && let Some(range) = watchers.asked.pop_front()
        {
            watchers.open.insert(response.watch_id, range);
        }
        if response.canceled {
            watchers.open.remove(&response.watch_id);
        }
        for key in response.events.into_iter().filter_map(|event| event.kv).map(|kv| kv.key) {
            if self.events.len() >= EVENTS_MAX {
                self.events.pop_front();
            }
            self.events.push_back((now, key.to_vec()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_end_of_the_output_is_kept() {
        let heard = ActivityLog::default();
        heard.print(5, b"before");
        heard.print(6, &[b'x'; PRINTED_BYTES_MAX * 2]);
        heard.print(7, b"after");
        assert!(heard.printed(0).len() <= PRINTED_BYTES_MAX);
        assert_eq!(heard.printed(6), "after");
        assert!(!heard.printed(0).contains("before"));
    }
}

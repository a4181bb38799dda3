//! A client's watches, multiplexed on one stream (`clientv3/watch.go`). They are created one at a
//! time and get their IDs from the server. When the stream breaks, they resume on a new one after
//! the last revision seen.
//!
//! Left out: separate streams for contexts with different metadata, filters, and creation
//! notifications.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::future::poll_fn;
use std::task::Poll;

use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{
    ResponseHeader, WatchCancelRequest, WatchCreateRequest, WatchProgressRequest, WatchRequest,
    WatchResponse,
};
use proto::mvccpb::Event;
use proto::{Status, error, method};

use super::stream::{ClientStream, StreamEnd};
use super::{Client, decode, is_halt_error};

/// The shortest and the longest pause before a broken stream is opened again.
const REOPEN_PAUSE_US: u64 = 1_000;
const REOPEN_PAUSE_MAX_US: u64 = 100_000;
/// The watch ID of responses addressed to all watches of a stream.
const ALL_WATCHES: i64 = -1;

/// One response delivered to a watch.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct WatchUpdate {
    pub(crate) header: ResponseHeader,
    /// `None` if the client synthesised this response because the watch ended.
    pub(crate) events: Option<Vec<Event>>,
    pub(crate) compact_revision: i64,
    pub(crate) canceled: bool,
    /// The server's reason for cancelling.
    pub(crate) cancel_reason: String,
    /// Why the watch has ended, as the tool prints it.
    pub(crate) error: Option<String>,
}

impl WatchUpdate {
    /// Whether this is a progress notification.
    pub(crate) fn is_progress(&self) -> bool {
        let empty = self.events.as_ref().is_none_or(Vec::is_empty);
        empty && self.error.is_none() && self.header.revision != 0
    }
}

/// Names a watch of a watcher.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct WatchId(usize);

/// All watches of a client. The caller must poll [`drive`](Watcher::drive).
pub(crate) struct Watcher<'c, 'a> {
    client: &'c Client<'a>,
    require_leader: bool,
    state: RefCell<State>,
}

#[derive(Default)]
struct State {
    /// How many watches have ever been asked for.
    next_id: usize,
    watches: BTreeMap<WatchId, Watch>,
    /// Watches waiting to be created or resumed, in order. Only one create request is in flight.
    waiting: VecDeque<WatchId>,
    create_sent: bool,
    /// The server's watch IDs on the current stream.
    server_ids: BTreeMap<i64, WatchId>,
    /// Pending requests other than creates.
    outbox: Vec<RequestUnion>,
    /// The beginning of an answer that comes in fragments.
    fragment: Option<WatchResponse>,
}

#[derive(Default)]
struct Watch {
    /// Its start revision advances as responses arrive.
    request: WatchCreateRequest,
    queue: VecDeque<WatchUpdate>,
    has_ended: bool,
}

impl<'c, 'a> Watcher<'c, 'a> {
    pub(crate) fn new(client: &'c Client<'a>, require_leader: bool) -> Self {
        Watcher { client, require_leader, state: RefCell::default() }
    }

    /// Begins a watch.
    pub(crate) fn watch(&self, request: WatchCreateRequest) -> WatchId {
        let mut state = self.state.borrow_mut();
        let id = WatchId(state.next_id);
        state.next_id += 1;
        state.watches.insert(id, Watch { request, ..Watch::default() });
        state.waiting.push_back(id);
        self.client.changes.record_change();
        id
    }

    /// The number of watches that were started after this one.
    pub(crate) fn later_watches(&self, id: WatchId) -> u64 {
        (self.state.borrow().next_id - id.0 - 1) as u64
    }

    /// Cancels a watch.
    pub(crate) fn cancel(&self, id: WatchId) {
        let mut state = self.state.borrow_mut();
        state.watches.remove(&id);
        let number = state.server_ids.iter().find(|(_, watch)| **watch == id).map(|(n, _)| *n);
        if let Some(watch_id) = number {
            state.server_ids.remove(&watch_id);
            state.cancel_server_watch(watch_id);
            self.client.changes.record_change();
        }
    }

    /// Requests a progress notification, which is delivered to every watch.
    pub(crate) fn request_progress(&self) {
        let request = RequestUnion::ProgressRequest(WatchProgressRequest {});
        self.state.borrow_mut().outbox.push(request);
        self.client.changes.record_change();
    }

    /// The watch's next response; `None` when it has ended.
    pub(crate) async fn next(&self, id: WatchId) -> Option<WatchUpdate> {
        poll_fn(|_| {
            let mut state = self.state.borrow_mut();
            let Some(watch) = state.watches.get_mut(&id) else { return Poll::Ready(None) };
            match watch.queue.pop_front() {
                Some(watched) => Poll::Ready(Some(watched)),
                None if watch.has_ended => Poll::Ready(None),
                None => Poll::Pending,
            }
        })
        .await
    }

    /// Talks to servers for as long as it is polled.
    pub(crate) async fn drive(&self) {
        let mut pause_us = REOPEN_PAUSE_US;
        loop {
            poll_fn(
                |_| if self.state.borrow().has_work() { Poll::Ready(()) } else { Poll::Pending },
            )
            .await;
            let wire =
                match self.client.open_stream(method::watch::WATCH, self.require_leader).await {
                    Ok(wire) => wire,
                    Err(why) => {
                        self.end_all(&why.to_string());
                        continue;
                    }
                };
            match self.serve_stream(&wire, &mut pause_us).await {
                StreamEnd::NotOpened => {}
                StreamEnd::Closed => self.end_all("EOF"),
                StreamEnd::Status(status) if is_fatal_error(&status) => {
                    self.end_all(&error::client_text(&status));
                }
                StreamEnd::Status(_) => {
                    self.client.system.sleep_us(pause_us).await;
                    pause_us = (pause_us * 5 / 4).min(REOPEN_PAUSE_MAX_US);
                }
            }
        }
    }

    /// Uses one stream until it breaks.
    async fn serve_stream(&self, wire: &ClientStream<'_, '_>, pause_us: &mut u64) -> StreamEnd {
        self.state.borrow_mut().requeue_watches();
        loop {
            let mut next = wire.receive();
            let result = poll_fn(|context| {
                self.state.borrow_mut().send_pending(wire);
                next.as_mut().poll(context)
            })
            .await;
            let bytes = match result {
                Ok(bytes) => bytes,
                Err(why) => return why,
            };
            *pause_us = REOPEN_PAUSE_US;
            if let Ok(response) = decode(&bytes) {
                self.state.borrow_mut().handle_response(response);
                self.client.changes.record_change();
            }
        }
    }

    fn end_all(&self, why: &str) {
        self.state.borrow_mut().end_all(why);
        self.client.changes.record_change();
    }
}

/// An error that ends all watches instead of opening another stream.
fn is_fatal_error(status: &Status) -> bool {
    is_halt_error(status) || status.message == error::no_leader().message
}

impl State {
    /// Whether a stream is needed.
    fn has_work(&self) -> bool {
        !self.waiting.is_empty() || !self.server_ids.is_empty() || !self.outbox.is_empty()
    }

    /// Requeues all watches of the old stream for creation on the new one.
    fn requeue_watches(&mut self) {
        self.waiting.extend(std::mem::take(&mut self.server_ids).into_values());
        self.create_sent = false;
        self.fragment = None;
    }

    fn send_pending(&mut self, wire: &ClientStream<'_, '_>) {
        let send = |request| wire.send(&WatchRequest { request_union: Some(request) });
        while let Some(id) = self.waiting.front().filter(|_| !self.create_sent) {
            match self.watches.get(id) {
                Some(watch) => {
                    self.create_sent = true;
                    send(RequestUnion::CreateRequest(watch.request.clone()));
                }
                // The watch was cancelled in the meantime.
                None => {
                    self.waiting.pop_front();
                }
            }
        }
        self.outbox.drain(..).for_each(send);
    }

    fn handle_response(&mut self, response: WatchResponse) {
        if response.created {
            self.fragment = None;
            self.handle_created(response);
        } else if response.canceled && response.compact_revision == 0 {
            // Ends without an error, as in clientv3.
            self.fragment = None;
            if let Some(id) = self.server_ids.remove(&response.watch_id) {
                self.end_watch(id, None);
            }
        } else if let Some(response) = self.merge_fragment(response) {
            self.deliver(response);
        }
    }

    fn handle_created(&mut self, response: WatchResponse) {
        let Some(id) = self.waiting.pop_front() else { return };
        self.create_sent = false;
        if response.watch_id == ALL_WATCHES
            || (response.canceled && !response.cancel_reason.is_empty())
        {
            self.end_watch(id, Some(&response.cancel_reason));
            return;
        }
        let Some(watch) = self.watches.get_mut(&id) else {
            self.cancel_server_watch(response.watch_id);
            return;
        };
        if watch.request.start_revision == 0 {
            watch.request.start_revision = response.header.unwrap_or_default().revision;
        }
        self.server_ids.insert(response.watch_id, id);
    }

    /// The whole answer, once its last fragment is there.
    fn merge_fragment(&mut self, response: WatchResponse) -> Option<WatchResponse> {
        let last = !response.fragment;
        let whole = match self.fragment.take() {
            Some(mut first) if first.watch_id == response.watch_id => {
                first.events.extend(response.events);
                first
            }
            _ => response,
        };
        if last {
            return Some(whole);
        }
        self.fragment = Some(whole);
        None
    }

    fn deliver(&mut self, response: WatchResponse) {
        let WatchResponse { watch_id, canceled, compact_revision, .. } = response;
        let watched = WatchUpdate {
            header: response.header.unwrap_or_default(),
            events: Some(response.events),
            compact_revision,
            canceled,
            cancel_reason: response.cancel_reason,
            error: (compact_revision != 0).then(|| error::compacted().message),
        };
        if watch_id == ALL_WATCHES {
            for id in self.server_ids.values() {
                if let Some(watch) = self.watches.get_mut(id) {
                    watch.receive(watched.clone());
                }
            }
            return;
        }
        let Some(id) = self.server_ids.get(&watch_id).copied() else {
            self.cancel_server_watch(watch_id);
            return;
        };
        let over = watched.error.is_some();
        if let Some(watch) = self.watches.get_mut(&id) {
            watch.receive(watched);
            watch.has_ended = over;
        }
        if over {
            self.server_ids.remove(&watch_id);
        }
    }

    fn cancel_server_watch(&mut self, watch_id: i64) {
        let cancel = WatchCancelRequest { watch_id };
        self.outbox.push(RequestUnion::CancelRequest(cancel));
    }

    /// Ends a watch, with an error if `why` is given.
    fn end_watch(&mut self, id: WatchId, why: Option<&str>) {
        if let Some(watch) = self.watches.get_mut(&id) {
            let error = why.map(str::to_string);
            let last = WatchUpdate { canceled: true, error, ..WatchUpdate::default() };
            watch.queue.extend(why.map(|_| last));
            watch.has_ended = true;
        }
    }

    fn end_all(&mut self, why: &str) {
        self.requeue_watches();
        self.outbox.clear();
        for id in std::mem::take(&mut self.waiting) {
            self.end_watch(id, Some(why));
        }
    }
}

impl Watch {
    fn receive(&mut self, watched: WatchUpdate) {
        let last = watched.events.as_ref().and_then(|events| events.last());
        let seen = match last.and_then(|event| event.kv.as_ref()) {
            Some(kv) => Some(kv.mod_revision),
            None => Some(watched.header.revision).filter(|at| *at >= self.request.start_revision),
        };
        if let Some(seen) = seen {
            self.request.start_revision = seen + 1;
        }
        self.queue.push_back(watched);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn header(revision: i64) -> Option<ResponseHeader> {
        Some(ResponseHeader { revision, ..ResponseHeader::default() })
    }

    /// A state with watches `0..count` created at revision 5 under the server's numbers 0, 1, ...
    fn state_with_watches(count: usize) -> State {
        let mut state = State::default();
        for index in 0..count {
            state.watches.insert(WatchId(index), Watch::default());
            state.waiting.push_back(WatchId(index));
            let watch_id = index as i64;
            let header = header(5);
            state.handle_response(WatchResponse {
                header,
                watch_id,
                created: true,
                ..Default::default()
            });
        }
        state
    }

    #[test]
    fn a_watch_resumes_after_the_last_revision_seen() {
        let mut state = state_with_watches(1);
        assert_eq!(state.watches[&WatchId(0)].request.start_revision, 5);
        let kv = proto::mvccpb::KeyValue { mod_revision: 8, ..Default::default() };
        let event = Event { kv: Some(kv), ..Event::default() };
        let events = vec![event];
        state.handle_response(WatchResponse { header: header(9), events, ..Default::default() });
        assert_eq!(state.watches[&WatchId(0)].request.start_revision, 9);
        state.handle_response(WatchResponse { header: header(20), ..Default::default() });
        assert_eq!(state.watches[&WatchId(0)].request.start_revision, 21);
        state.requeue_watches();
        assert_eq!(state.waiting, [WatchId(0)]);
    }

    #[test]
    fn stream_wide_progress_reaches_every_watch() {
        let mut state = state_with_watches(2);
        let watch_id = ALL_WATCHES;
        state.handle_response(WatchResponse { header: header(9), watch_id, ..Default::default() });
        for watch in state.watches.values() {
            assert_eq!(watch.queue.len(), 1);
            assert!(watch.queue[0].is_progress());
        }
    }

    #[test]
    fn fragments_are_joined() {
        let mut state = state_with_watches(1);
        for fragment in [true, true, false] {
            let events = vec![Event::default()];
            let header = header(6);
            state.handle_response(WatchResponse { header, events, fragment, ..Default::default() });
        }
        let queue = &state.watches[&WatchId(0)].queue;
        assert_eq!(queue.len(), 1);
        assert_eq!(queue[0].events.as_ref().map(Vec::len), Some(3));
    }

    #[test]
    fn a_compacted_watch_ends_with_an_error() {
        let mut state = state_with_watches(1);
        let canceled = true;
        let compact_revision = 5;
        state.handle_response(WatchResponse { canceled, compact_revision, ..Default::default() });
        let watch = &state.watches[&WatchId(0)];
        assert_eq!(watch.queue[0].error.as_deref(), Some(&*error::compacted().message));
        assert!(watch.has_ended && !state.has_work());
    }
}

//! Outgoing calls and streams from a machine's processes to the cluster.
//!
//! Each has an ID that is unique on this machine. Dropping one before it ends cancels it.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use actor::firewall::Firewall;
use actor::{HostOutput, MemberEnd, OpenSocket};
use bytes::Bytes;
use executor::{Completer, Completion, completion};
use posix::{
    BindError, CallResult, Kernel, Listener, LocalFuture, ProcessGroup, Socket, Sockets, Stream,
    Time,
};
use proto::Metadata;

use crate::Machine;
use crate::members::MemberEvents;
use crate::observer::{Observer, StreamEvent};

/// How long a call to a private loopback takes to be refused.
const REFUSAL_US: u64 = 100;

/// The exit notification and event queue of a member started on this machine.
type LocalMember = (Completer<MemberEnd>, Rc<MemberEvents>);

/// Outstanding calls, streams and other requests.
#[derive(Default)]
pub(crate) struct PendingCalls {
    last_id: Cell<u64>,
    unary: RefCell<BTreeMap<u64, Completer<CallResult>>>,
    streams: RefCell<BTreeMap<u64, Rc<StreamState>>>,
    pub(crate) actions: RefCell<BTreeMap<u64, Completer<Result<String, String>>>>,
    pub(crate) members: RefCell<BTreeMap<u64, LocalMember>>,
    pub(crate) last_edit: Cell<u64>,
    pub(crate) edits: RefCell<BTreeMap<u64, crate::members::OpenEditor>>,
    pub(crate) sockets: RefCell<BTreeMap<u64, Completer<Vec<OpenSocket>>>>,
    /// The pid that owns each open call, stream or running member.
    pub(crate) owners: RefCell<BTreeMap<u64, u32>>,
}

impl PendingCalls {
    /// Allocates a call ID.
    pub(crate) fn next_id(&self) -> u64 {
        self.last_id.set(self.last_id.get() + 1);
        self.last_id.get()
    }

    pub(crate) fn continue_ids_from(&self, before: &PendingCalls) {
        self.last_id.set(before.last_id.get());
        self.last_edit.set(before.last_edit.get());
    }
}

struct StreamState {
    /// The observer of the console where the stream was opened.
    observer: Rc<dyn Observer>,
    messages: RefCell<VecDeque<Bytes>>,
    end: RefCell<Option<CallResult>>,
    wakers: RefCell<Vec<Waker>>,
}

impl StreamState {
    fn wake(&self) {
        let wakers = std::mem::take(&mut *self.wakers.borrow_mut());
        wakers.into_iter().for_each(Waker::wake);
    }
}

impl Sockets for Machine {
    fn resolve(&self, name: &str) -> Option<String> {
        self.address_of(name)
    }

    fn addresses(&self, name: &str) -> Vec<String> {
        self.addresses_of(name)
    }

    fn call(
        &self,
        address: &str,
        method: &str,
        mut metadata: Metadata,
        request: Bytes,
    ) -> LocalFuture<'static, CallResult> {
        if self.is_private_loopback(address) {
            let kernel = self.kernel();
            return Box::pin(async move {
                kernel.sleep_us(REFUSAL_US).await;
                CallResult::Refused
            });
        }
        let call = self.shared.calls.next_id();
        let (completer, waiting) = completion();
        self.shared.calls.unary.borrow_mut().insert(call, completer);
        self.record_owner(call);
        let address = address.to_string();
        let method = method.to_string();
        metadata.connection.client_pid = Some(self.pid);
        self.push_output(HostOutput::Call { call, address, method, metadata, request });
        Box::pin(Call { machine: self.clone(), call, waiting, done: false })
    }

    fn open_stream(&self, address: &str, method: &str, mut metadata: Metadata) -> Box<dyn Stream> {
        let call = self.shared.calls.next_id();
        let state = Rc::new(StreamState {
            observer: self.console_state.observer.clone(),
            messages: RefCell::default(),
            end: RefCell::default(),
            wakers: RefCell::default(),
        });
        if self.is_private_loopback(address) {
            state.end.replace(Some(CallResult::Refused));
            let closed = Cell::new(true);
            return Box::new(OpenStream { machine: self.clone(), call, state, closed });
        }
        self.shared.calls.streams.borrow_mut().insert(call, state.clone());
        self.record_owner(call);
        state.observer.on_stream_event(self.clock().now_us(), call, StreamEvent::Opened(method));
        let address = address.to_string();
        let method = method.to_string();
        metadata.connection.client_pid = Some(self.pid);
        self.push_output(HostOutput::Open { call, address, method, metadata });
        Box::new(OpenStream { machine: self.clone(), call, state, closed: Cell::new(false) })
    }

    fn listen(&self, address: &str) -> Result<Box<dyn Listener>, BindError> {
        self.listen_at(address)
    }

    fn set_firewall(&self, firewall: Firewall) {
        self.push_output(HostOutput::Firewall { firewall });
    }

    fn sockets(&self) -> LocalFuture<'_, Vec<Socket>> {
        Box::pin(self.all_sockets())
    }
}

impl Machine {
    /// Records which process makes a call, and reports the call if that process is in the
    /// foreground of its console, or is an `etcdctl … &`.
    fn record_owner(&self, call: u64) {
        self.shared.calls.owners.borrow_mut().insert(call, self.pid);
        let exec = self.console_state.exec.get();
        let Some(proc) = self.shared.process_table.get(self.pid) else { return };
        let is_own_job = proc.group() == ProcessGroup::Job(self.pid)
            && self
                .shared
                .process_table
                .get(proc.parent)
                .is_some_and(|it| !matches!(it.group(), ProcessGroup::Job(_)));
        if proc.group() == ProcessGroup::Line(exec) {
            self.push_output(HostOutput::LineCall { exec, call });
        } else if is_own_job && proc.program_name() == "etcdctl" {
            // No line has this number, so the diagram shows the call and no status line does.
            self.push_output(HostOutput::LineCall { exec: u64::MAX, call });
        }
    }

    /// Whether the address is on the process's own loopback, where the machine has no listeners.
    fn is_private_loopback(&self, address: &str) -> bool {
        let is_local = |at: actor::Socket| at.ip.is_loopback() || at.ip.is_unspecified();
        self.attributes().has_private_network && actor::Socket::parse(address).is_some_and(is_local)
    }

    fn notify_observers(&self, call: u64, state: &StreamState, event: StreamEvent<'_>) {
        state.observer.on_stream_event(self.clock().now_us(), call, event);
    }

    /// A message of an open stream came.
    pub(crate) fn on_stream_message(&self, call: u64, message: Bytes) {
        let state = self.shared.calls.streams.borrow().get(&call).cloned();
        if let Some(state) = state {
            self.notify_observers(call, &state, StreamEvent::Received(&message));
            state.messages.borrow_mut().push_back(message);
            state.wake();
        }
    }

    /// A call was answered, or a stream ended.
    pub(crate) fn end_call(&self, call: u64, result: CallResult) {
        // The borrows end before anything is woken or dropped.
        let completer = self.shared.calls.unary.borrow_mut().remove(&call);
        if let Some(completer) = completer {
            completer.complete(result);
            return;
        }
        let state = self.shared.calls.streams.borrow_mut().remove(&call);
        if let Some(state) = state {
            self.notify_observers(call, &state, StreamEvent::Closed);
            state.end.replace(Some(result));
            state.wake();
        }
    }
}

/// Future of a unary call.
struct Call {
    machine: Machine,
    call: u64,
    waiting: Completion<CallResult>,
    done: bool,
}

impl Future for Call {
    type Output = CallResult;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<CallResult> {
        let result = std::task::ready!(Pin::new(&mut self.waiting).poll(cx));
        self.done = true;
        Poll::Ready(result.unwrap_or(CallResult::ConnectionLost))
    }
}

impl Drop for Call {
    fn drop(&mut self) {
        self.machine.shared.calls.owners.borrow_mut().remove(&self.call);
        let open = self.machine.shared.calls.unary.borrow_mut().remove(&self.call);
        if open.is_some() && !self.done {
            self.machine.push_output(HostOutput::CancelCall { call: self.call });
        }
    }
}

struct OpenStream {
    machine: Machine,
    call: u64,
    state: Rc<StreamState>,
    closed: Cell<bool>,
}

impl OpenStream {
    fn has_ended(&self) -> bool {
        self.state.end.borrow().is_some()
    }
}

impl Stream for OpenStream {
    fn send(&self, message: Bytes) {
        if !self.has_ended() && !self.closed.get() {
            self.machine.notify_observers(self.call, &self.state, StreamEvent::Sent(&message));
            self.machine.push_output(HostOutput::Message { call: self.call, message });
        }
    }

    fn close_send(&self) {
        if !self.has_ended() && !self.closed.replace(true) {
            self.machine.push_output(HostOutput::CloseSend { call: self.call });
        }
    }

    fn next(&self) -> LocalFuture<'_, Result<Bytes, CallResult>> {
        Box::pin(std::future::poll_fn(|cx| {
            if let Some(message) = self.state.messages.borrow_mut().pop_front() {
                return Poll::Ready(Ok(message));
            }
            if let Some(end) = self.state.end.borrow().clone() {
                return Poll::Ready(Err(end));
            }
            let mut wakers = self.state.wakers.borrow_mut();
            if !wakers.iter().any(|waker| waker.will_wake(cx.waker())) {
                wakers.push(cx.waker().clone());
            }
            Poll::Pending
        }))
    }
}

impl Drop for OpenStream {
    fn drop(&mut self) {
        self.machine.shared.calls.owners.borrow_mut().remove(&self.call);
        let open = self.machine.shared.calls.streams.borrow_mut().remove(&self.call);
        self.machine.notify_observers(self.call, &self.state, StreamEvent::Closed);
        if open.is_some() {
            self.machine.push_output(HostOutput::CancelCall { call: self.call });
        }
    }
}

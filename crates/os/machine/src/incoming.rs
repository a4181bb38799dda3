//! Calls and streams that other machines open to programs here.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;
use std::task::{Context, Poll, Waker};

use actor::{HostInput, HostOutput, Socket};
use bytes::Bytes;
use posix::{
    ADDRESS_IN_USE, BindError, IncomingCall, Kernel, Listener, LocalFuture, NO_SUCH_ADDRESS,
};
use proto::{Metadata, Status};

use crate::Machine;

/// Handles incoming calls that have no listener. Supplied when the machine is set up.
pub type FallbackHandler = Box<dyn Fn(ServerCall)>;

/// Open incoming calls and listeners.
#[derive(Default)]
pub(crate) struct IncomingCalls {
    pub(crate) fallback_handler: RefCell<Option<Rc<FallbackHandler>>>,
    open: RefCell<BTreeMap<u64, Rc<CallState>>>,
    listeners: RefCell<BTreeMap<Socket, Rc<Backlog>>>,
}

impl IncomingCalls {
    /// The process that listens there.
    pub(crate) fn listener_pid(&self, at: Socket) -> Option<u32> {
        self.listeners.borrow().get(&at).map(|queue| queue.pid)
    }
}

/// A listener's backlog of calls that have not been accepted yet.
#[derive(Default)]
struct Backlog {
    /// The listening process.
    pid: u32,
    calls: RefCell<VecDeque<ServerCall>>,
    waker: RefCell<Option<Waker>>,
}

#[derive(Default)]
struct CallState {
    messages: RefCell<VecDeque<Bytes>>,
    /// The caller will send no more messages.
    is_half_closed: Cell<bool>,
    /// The caller has disconnected.
    is_disconnected: Cell<bool>,
    wakers: RefCell<Vec<Waker>>,
}

impl CallState {
    fn wake(&self) {
        let wakers = std::mem::take(&mut *self.wakers.borrow_mut());
        wakers.into_iter().for_each(Waker::wake);
    }

    fn register_waker(&self, cx: &Context<'_>) {
        self.wakers.borrow_mut().push(cx.waker().clone());
    }
}

/// The server side of an incoming call. Dropping it ends the call.
pub struct ServerCall {
    machine: Machine,
    call: u64,
    state: Rc<CallState>,
    /// The machine that it comes from.
    pub from: String,
    pub method: String,
    metadata: Metadata,
    /// None for a stream, whose messages follow.
    pub request: Option<Bytes>,
}

impl ServerCall {
    pub fn send(&self, message: Bytes) {
        if self.is_open() {
            self.machine.push_output(HostOutput::Serve { call: self.call, message });
        }
    }

    /// The next message; None once there will be no more.
    pub async fn next_message(&self) -> Option<Bytes> {
        std::future::poll_fn(|cx| {
            if let Some(message) = self.state.messages.borrow_mut().pop_front() {
                return Poll::Ready(Some(message));
            }
            if self.state.is_half_closed.get() {
                return Poll::Ready(None);
            }
            self.state.register_waker(cx);
            Poll::Pending
        })
        .await
    }

    /// Resolves when the caller has disconnected.
    pub async fn until_disconnected(&self) {
        std::future::poll_fn(|cx| {
            if self.state.is_disconnected.get() {
                return Poll::Ready(());
            }
            self.state.register_waker(cx);
            Poll::Pending
        })
        .await
    }

    /// Answers the call, or ends the stream.
    pub fn end(&self, result: Result<Bytes, Status>) {
        let open = self.machine.shared.incoming.open.borrow_mut().remove(&self.call);
        if open.is_some_and(|state| !state.is_disconnected.get()) {
            self.machine.push_output(HostOutput::ServeEnd { call: self.call, result });
        }
    }

    fn is_open(&self) -> bool {
        !self.state.is_disconnected.get()
            && self.machine.shared.incoming.open.borrow().contains_key(&self.call)
    }
}

impl Drop for ServerCall {
    fn drop(&mut self) {
        self.end(Ok(Bytes::new()));
    }
}

impl IncomingCall for ServerCall {
    fn peer_name(&self) -> &str {
        &self.from
    }

    fn method(&self) -> &str {
        &self.method
    }

    fn metadata(&self) -> &Metadata {
        &self.metadata
    }

    fn request(&self) -> Option<&Bytes> {
        self.request.as_ref()
    }

    fn send(&self, message: Bytes) {
        ServerCall::send(self, message);
    }

    fn next_message(&self) -> LocalFuture<'_, Option<Bytes>> {
        Box::pin(ServerCall::next_message(self))
    }

    fn until_disconnected(&self) -> LocalFuture<'_, ()> {
        Box::pin(ServerCall::until_disconnected(self))
    }

    fn end(&self, result: Result<Bytes, Status>) {
        ServerCall::end(self, result);
    }
}

struct BoundPort {
    machine: Machine,
    at: Socket,
    queue: Rc<Backlog>,
}

impl Listener for BoundPort {
    fn accept(&self) -> LocalFuture<'_, Box<dyn IncomingCall>> {
        Box::pin(std::future::poll_fn(|cx| {
            if let Some(visit) = self.queue.calls.borrow_mut().pop_front() {
                return Poll::Ready(Box::new(visit) as Box<dyn IncomingCall>);
            }
            self.queue.waker.replace(Some(cx.waker().clone()));
            Poll::Pending
        }))
    }
}

/// A port in a private network, which no call reaches.
struct PrivatePort;

impl Listener for PrivatePort {
    fn accept(&self) -> LocalFuture<'_, Box<dyn IncomingCall>> {
        Box::pin(std::future::pending())
    }
}

impl Drop for BoundPort {
    fn drop(&mut self) {
        // Dropping the queue ends the calls in the backlog.
        let queue = self.machine.shared.incoming.listeners.borrow_mut().remove(&self.at);
        self.machine.push_output(HostOutput::Listen { at: self.at, is_open: false });
        drop(queue);
    }
}

impl Machine {
    pub(crate) fn listen_at(&self, address: &str) -> Result<Box<dyn Listener>, BindError> {
        let (host, port) = address.rsplit_once(':').unwrap_or((address, ""));
        let named = self.address_of(host).and_then(|ip| Socket::parse(&format!("{ip}:{port}")));
        let at = named.or_else(|| Socket::parse(address)).ok_or(NO_SUCH_ADDRESS)?;
        let is_own = at.ip.is_unspecified() || at.ip.is_loopback();
        let is_private = self.attributes().has_private_network;
        if !is_own && (is_private || self.shared.address.is_none_or(|it| it != at.ip)) {
            return Err(NO_SUCH_ADDRESS);
        }
        if is_private {
            return Ok(Box::new(PrivatePort));
        }
        let listeners = &self.shared.incoming.listeners;
        let is_taken = listeners.borrow().keys().any(|other| other.collides(at));
        if is_taken || self.has_member_listener(at) {
            return Err(ADDRESS_IN_USE);
        }
        let queue = Rc::new(Backlog { pid: self.pid, ..Backlog::default() });
        listeners.borrow_mut().insert(at, queue.clone());
        self.push_output(HostOutput::Listen { at, is_open: true });
        Ok(Box::new(BoundPort { machine: self.clone(), at, queue }))
    }

    /// Sets the handler for incoming calls that have no listener.
    pub fn set_fallback_handler(&self, handler: FallbackHandler) {
        self.shared.incoming.fallback_handler.replace(Some(Rc::new(handler)));
    }

    pub(crate) fn handle_incoming(&self, input: HostInput) {
        let served = &self.shared.incoming;
        match input {
            HostInput::Served { call, from, at, method, metadata, request } => {
                let state = Rc::new(CallState::default());
                served.open.borrow_mut().insert(call, state.clone());
                let visit = ServerCall {
                    machine: self.clone(),
                    call,
                    state,
                    from,
                    method,
                    metadata,
                    request,
                };
                let queue = served.listeners.borrow().get(&at).cloned();
                if let Some(queue) = queue {
                    queue.calls.borrow_mut().push_back(visit);
                    let waker = queue.waker.take();
                    waker.into_iter().for_each(Waker::wake);
                    return;
                }
                let handler = served.fallback_handler.borrow().clone();
                if let Some(handler) = handler {
                    handler(visit);
                }
            }
            HostInput::ServedMessage { call, message } => {
                let state = served.open.borrow().get(&call).cloned();
                if let Some(state) = state {
                    state.messages.borrow_mut().push_back(message);
                    state.wake();
                }
            }
            HostInput::ServedEnd { call, gone } => {
                let state = served.open.borrow().get(&call).cloned();
                if let Some(state) = state {
                    state.is_half_closed.set(true);
                    state.is_disconnected.set(gone);
                    state.wake();
                }
            }
            _ => {}
        }
    }
}

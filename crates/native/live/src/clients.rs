//! The outside clients: passes their calls to the simulated network and the responses back, and
//! describes them for the diagram.
//!
//! All connections with the same name are one client, and one host of the world.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use cluster::{HostInput, World};
use draw::external_clients::OUTSIDE;
use frame::{CallView, HostView, Micros, Outcome};
use member::{CallId, Input};
use proto::{Code, Status};
use transport::front::{self, Calls, Request};

use crate::names::OTHERS;

/// The most clients with a name of their own. A client that has gone gives up its place.
const NAMED_MAX: usize = 7;
/// A client without connections stays in the diagram for this long.
const LINGER_US: Micros = 120_000_000;
/// The diagram shows a call as waiting only after this long, so that a busy client does not flicker.
const WAITING_US: Micros = 250_000;
const METHOD_CHARS_MAX: usize = 40;

struct Client {
    host: u16,
    name: String,
    active_us: Micros,
    /// The call that began last, while it is open, and the one that ended last.
    newest: Option<CallId>,
    finished: Option<CallView>,
}

/// Where a connection or a call goes. `client` is an index into [`Clients::all`].
#[derive(Clone, Copy)]
struct Route {
    client: usize,
    member: u16,
}

struct OpenCall {
    route: Route,
    method: String,
    sent_us: Micros,
}

#[derive(Default)]
pub(crate) struct Clients {
    all: Vec<Client>,
    /// By the address of the front end's record, which the value keeps from being reused.
    connections: HashMap<*const front::Client, (Arc<front::Client>, Route)>,
    open: HashMap<CallId, OpenCall>,
    calls: Calls,
}

impl Clients {
    /// Registers a connection, and returns the name of the client that it belongs to.
    pub(crate) fn connect(
        &mut self,
        world: &mut World,
        connection: Arc<front::Client>,
        member: u16,
        name: &str,
    ) -> String {
        let client = self.find_or_add(world, name);
        self.all[client].active_us = world.now();
        self.connections.insert(Arc::as_ptr(&connection), (connection, Route { client, member }));
        self.all[client].name.clone()
    }

    pub(crate) fn disconnect(&mut self, world: &World, connection: &Arc<front::Client>) {
        if let Some((_, route)) = self.connections.remove(&Arc::as_ptr(connection)) {
            self.all[route.client].active_us = world.now();
        }
    }

    /// The index of the client with this name, which is added if there is room.
    fn find_or_add(&mut self, world: &mut World, name: &str) -> usize {
        if let Some(known) = self.all.iter().position(|client| client.name == name) {
            return known;
        }
        let new =
            |host| Client { host, name: name.into(), active_us: 0, newest: None, finished: None };
        if self.all.len() < NAMED_MAX || name == OTHERS {
            self.all.push(new(world.add_outside_client(name)));
            return self.all.len() - 1;
        }
        let gone = (0..NAMED_MAX).filter(|at| !self.is_present(world, *at));
        let Some(oldest) = gone.min_by_key(|at| self.all[*at].active_us) else {
            return self.find_or_add(world, OTHERS);
        };
        world.rename_outside_client(self.all[oldest].host, name);
        self.all[oldest] = new(self.all[oldest].host);
        oldest
    }

    /// Whether the client has a connection or is named in a blackhole.
    fn is_present(&self, world: &World, client: usize) -> bool {
        self.connections.values().any(|(_, route)| route.client == client)
            || world.blackholes().any(|(host, _)| host == Some(self.all[client].host))
    }

    /// Sends what a client did to its member.
    pub(crate) fn forward_request(&mut self, world: &mut World, request: Request) {
        let connection = request.client().map(|(client, _)| Arc::as_ptr(client));
        let route = connection.map(|it| self.connections.get(&it).map(|(_, route)| *route));
        // The connection has closed since, and dropping the request ends its call.
        if let Some(None) = route {
            return;
        }
        let Some(input) = self.calls.accept(request) else { return };
        let (Input::Call { call, .. }
        | Input::Open { call, .. }
        | Input::Message { call, .. }
        | Input::CloseSend { call }
        | Input::CancelCall { call }
        | Input::Backpressure { call, .. }) = input
        else {
            return;
        };
        if let (Input::Call { method, .. } | Input::Open { method, .. }, Some(Some(route))) =
            (&input, route)
        {
            let name = method.rsplit('/').next().unwrap_or_default();
            let method = name.chars().take(METHOD_CHARS_MAX).collect();
            self.open.insert(call, OpenCall { route, method, sent_us: world.now() });
            self.all[route.client].newest = Some(call);
        }
        let is_cancelled = matches!(input, Input::CancelCall { .. });
        self.send(world, call, input);
        if is_cancelled {
            self.finish_call(world, call, Outcome::Unknown, "gave up waiting");
        }
    }

    fn send(&self, world: &mut World, call: CallId, input: Input) {
        if let Some(OpenCall { route, .. }) = self.open.get(&call) {
            world.send_from_outside(self.all[route.client].host, route.member, input);
        }
    }

    /// Hands the responses that have arrived to their connections.
    pub(crate) fn deliver_responses(&mut self, world: &mut World) {
        for (_, response) in world.take_outside_responses() {
            match response {
                HostInput::Message { call, message } => {
                    if let Some(blocked) = self.calls.send_message(call, &message) {
                        self.send(world, call, blocked);
                    }
                }
                HostInput::Reply { call, result } => {
                    match &result {
                        Ok(_) => self.finish_call(world, call, Outcome::Ok, ""),
                        Err(status) => {
                            self.finish_call(world, call, Outcome::Failed, &status.message)
                        }
                    }
                    self.calls.reply(call, result);
                }
                // The connection breaks as well, so the client does not see this status.
                HostInput::Refused { call } | HostInput::ConnectionLost { call } => {
                    self.finish_call(world, call, Outcome::Unknown, "connection lost");
                    let status = Status::new(Code::Unavailable, "etcdserver: server stopped");
                    self.calls.reply(call, Err(status));
                }
                _ => {}
            }
        }
    }

    fn finish_call(&mut self, world: &World, call: CallId, outcome: Outcome, reason: &str) {
        let Some(open) = self.open.remove(&call) else { return };
        let client = &mut self.all[open.route.client];
        client.newest.take_if(|newest| *newest == call);
        // Cancelling is how a client ends a stream, and says nothing about the member.
        let is_stream = ["Watch", "LeaseKeepAlive", "Observe"].contains(&open.method.as_str());
        if !(is_stream && reason == "gave up waiting") {
            let took_us = world.now() - open.sent_us;
            client.finished =
                Some(CallView { outcome, reason: reason.into(), took_us, ..open.view(world) });
        }
    }

    /// The clients of the last two minutes, as hosts of a frame. `listens` holds the names of the
    /// members that a client is connected to.
    pub(crate) fn host_views(&self, world: &World) -> Vec<HostView> {
        let is_shown = |(at, client): &(usize, &Client)| {
            world.now() < client.active_us + LINGER_US || self.is_present(world, *at)
        };
        let view = |(at, client): (usize, &Client)| {
            let routes = self.connections.values().filter(|(_, route)| route.client == at);
            let members: BTreeSet<u16> = routes.map(|(_, route)| route.member).collect();
            let name = |member| world.name(cluster::ActorId::Member(member)).to_string();
            let waiting = client.newest.and_then(|call| self.open.get(&call));
            let waiting = waiting.filter(|open| open.sent_us + WAITING_US < world.now());
            HostView {
                name: client.name.clone(),
                at: OUTSIDE.into(),
                listens: members.into_iter().map(name).collect(),
                last_call: waiting.map(|open| open.view(world)).or(client.finished.clone()),
                ..HostView::default()
            }
        };
        self.all.iter().enumerate().filter(is_shown).map(view).collect()
    }
}

impl OpenCall {
    fn view(&self, world: &World) -> CallView {
        let port = world.plain_client_port(self.route.member).unwrap_or_default();
        CallView {
            method: self.method.clone(),
            endpoint: format!("127.0.0.1:{port}"),
            sent_us: self.sent_us,
            ..CallView::default()
        }
    }
}

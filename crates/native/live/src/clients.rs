//! The outside clients and their connections. Each client is one host of the world.
//!
//! A *named* client has ports of its own. Any other is a process that uses the members' ports. It
//! inherits the name of an earlier run of its program, and gets a number while that run lasts.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use cluster::{ActorId, World};
use primitives::Micros;
use timeline::requests::Request;
use transport::front;
use world_view::{CallView, HostView, OUTSIDE, Outcome};

use crate::calls::UNKNOWN_OUTCOMES;
use crate::names::{Identity, OTHERS, is_running};
use crate::requests::RequestLog;

/// The most clients on the members' ports. A client that has gone gives up its place.
const DETECTED_MAX: usize = 7;
/// A client without connections stays in the diagram for this long, or less if its process has ended.
const LINGER_US: Micros = 120_000_000;
const EXITED_LINGER_US: Micros = 10_000_000;
/// The diagram shows a call as waiting only after this long, so that a busy client does not flicker.
const WAITING_US: Micros = 250_000;

struct Client {
    host: u16,
    name: String,
    identity: Identity,
    active_us: Micros,
}

/// Where a connection or a call goes.
#[derive(Clone, Copy)]
pub(crate) struct Route {
    pub(crate) host: u16,
    pub(crate) member: u16,
}

#[derive(Default)]
pub(crate) struct Clients {
    all: Vec<Client>,
    /// By the address of the front end's record, which the value keeps from being reused.
    connections: HashMap<*const front::Client, (Arc<front::Client>, Route)>,
}

impl Clients {
    /// Registers a connection, and returns the name of the client that it belongs to.
    pub(crate) fn connect(
        &mut self,
        world: &mut World,
        connection: Arc<front::Client>,
        member: u16,
        identity: Identity,
    ) -> String {
        let host = self.register(world, identity);
        self.connections.insert(Arc::as_ptr(&connection), (connection, Route { host, member }));
        world.name(ActorId::Host(host)).into()
    }

    pub(crate) fn disconnect(&mut self, now: Micros, connection: &Arc<front::Client>) {
        let host = self.connections.remove(&Arc::as_ptr(connection)).map(|(_, route)| route.host);
        self.all.iter_mut().filter(|it| Some(it.host) == host).for_each(|it| it.active_us = now);
    }

    pub(crate) fn route(&self, connection: &Arc<front::Client>) -> Option<Route> {
        self.connections.get(&Arc::as_ptr(connection)).map(|(_, route)| *route)
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.all.iter().map(|client| client.name.as_str())
    }

    /// The client that a process probably is, before its `User-Agent` is known.
    pub(crate) fn guess_name(&self, process: &Identity) -> Option<String> {
        let mut own = self.all.iter().filter(|it| it.identity.pid == process.pid);
        let only = own.next().filter(|_| own.next().is_none());
        self.find(process).map(|at| &self.all[at]).or(only).map(|client| client.name.clone())
    }

    fn find(&self, wanted: &Identity) -> Option<usize> {
        if wanted.is_named {
            return self.all.iter().position(|it| it.name == wanted.name);
        }
        let is_vacant = |known: &Identity| {
            known.name == wanted.name
                && (wanted.pid.is_none() || !known.pid.is_some_and(is_running))
        };
        let identities = || self.all.iter().map(|client| &client.identity);
        identities().position(|known| known == wanted).or_else(|| identities().position(is_vacant))
    }

    /// The host of this client, which is added if there is room.
    pub(crate) fn register(&mut self, world: &mut World, identity: Identity) -> u16 {
        let active_us = world.now();
        if let Some(known) = self.find(&identity).map(|at| &mut self.all[at]) {
            if identity.is_named || (identity.pid.is_some() && !known.identity.is_named) {
                known.identity = identity;
            }
            known.active_us = active_us;
            return known.host;
        }
        let numbered = (2..).map(|number| format!("{}-{number}", identity.name));
        let mut names = std::iter::once(identity.name.clone()).chain(numbered);
        let name = names.find(|name| self.names().all(|known| known != name)).unwrap_or_default();
        let detected = || self.all.iter().filter(|it| !it.identity.is_named && it.name != OTHERS);
        let host = if detected().count() < DETECTED_MAX || identity.is_named || name == OTHERS {
            world.add_outside_client(&name)
        } else {
            let gone = detected().filter(|client| !self.is_present(world, client));
            let Some(host) = gone.min_by_key(|it| it.active_us).map(|it| it.host) else {
                return self
                    .register(world, Identity { name: OTHERS.into(), pid: None, is_named: false });
            };
            self.all.retain(|client| client.host != host);
            world.rename_outside_client(host, &name);
            host
        };
        self.all.push(Client { host, name, identity, active_us });
        host
    }

    fn is_present(&self, world: &World, client: &Client) -> bool {
        client.identity.is_named
            || self.connections.values().any(|(_, route)| route.host == client.host)
            || world.client_cuts().iter().any(|cut| cut.client == client.name)
    }

    /// The recent clients, as hosts of a frame. `listens` holds the names of the members that a
    /// client is connected to.
    pub(crate) fn host_views(&self, world: &World, log: &RequestLog) -> Vec<HostView> {
        let is_shown = |client: &&Client| {
            let idle_us = world.now() - client.active_us;
            self.is_present(world, client)
                || idle_us < EXITED_LINGER_US
                || (idle_us < LINGER_US && client.identity.pid.is_none_or(is_running))
        };
        let view = |client: &Client| {
            let routes = self.connections.values().filter(|(_, route)| route.host == client.host);
            let members: BTreeSet<u16> = routes.map(|(_, route)| route.member).collect();
            let last = log.kept.iter().rfind(|it| {
                it.client == client.name
                    && (it.duration_us.is_some() || it.sent_us + WAITING_US < world.now())
            });
            HostView {
                name: client.name.clone(),
                at: OUTSIDE.into(),
                listens: members
                    .into_iter()
                    .map(|it| world.name(ActorId::Member(it)).into())
                    .collect(),
                last_call: last.map(|request| call_view(world, request)),
                ..HostView::default()
            }
        };
        self.all.iter().filter(is_shown).map(view).collect()
    }
}

fn call_view(world: &World, request: &Request) -> CallView {
    let port = world.member_named(&request.member).ok().and_then(|it| world.plain_client_port(it));
    CallView {
        method: request.method.clone(),
        endpoint: format!("127.0.0.1:{}", port.unwrap_or_default()),
        sent_us: request.sent_us,
        took_us: request.duration_us.unwrap_or(0),
        outcome: match request.error.as_str() {
            _ if request.duration_us.is_none() => Outcome::Open,
            "" => Outcome::Ok,
            error if UNKNOWN_OUTCOMES.contains(&error) => Outcome::Unknown,
            _ => Outcome::Failed,
        },
        reason: request.error.clone(),
        ..CallView::default()
    }
}

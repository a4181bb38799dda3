//! Passes the clients' calls to the simulated network and the responses back. On the way it logs each
//! request, applies the fault rules, and notes the client of each watcher and lease.

use std::collections::{BTreeMap, HashMap, VecDeque};

use bytes::Bytes;
use cluster::{ActorId, HostInput, World};
use member::{CallId, Input, Micros, history};
use prost::Message as _;
use proto::etcdserverpb::{LeaseKeepAliveResponse, MemberListResponse};
use proto::method::{cluster::MEMBER_LIST, election, kv, lease, maintenance, watch};
use proto::{Code, Status, error, http};
use timeline::requests::Request;
use transport::front;

use crate::clients::{Clients, Route};
use crate::faults::{Fault, FaultRule, take_fault};
use crate::messages::{self, Subject, WatchStatus, decode, printable};
use crate::ports::Ports;
use crate::requests::RequestLog;

const GAVE_UP: &str = "the client cancelled, timed out or disconnected";
const CONNECTION_LOST: &str = "connection lost";
const REPLY_DROPPED: &str = "reply dropped";
/// The errors after which a client cannot know whether its request took effect.
pub(crate) const UNKNOWN_OUTCOMES: [&str; 3] = [GAVE_UP, CONNECTION_LOST, REPLY_DROPPED];
/// 100 MB a second.
const DEFRAGMENTED_BYTES_PER_US: u64 = 100;
const STREAMS: [&str; 5] = [
    watch::WATCH,
    lease::LEASE_KEEP_ALIVE,
    election::OBSERVE,
    maintenance::SNAPSHOT,
    kv::RANGE_STREAM,
];

/// How far an HTTP call has come. Its first message in each direction holds the head.
#[derive(PartialEq)]
enum Http {
    BeforeRequest,
    BeforeResponse,
    InBody,
}

struct OpenCall {
    route: Route,
    /// The gRPC method, also of a gateway call; [`http::METHOD`] for other HTTP calls.
    method: String,
    http: Option<Http>,
    /// The opening of an HTTP call, held back until its method is known.
    opening: Option<Input>,
    lists_members: bool,
    /// The client gets nothing more. On a watch or keep-alive stream, this holds only for the end of
    /// the stream, and until a response is delivered again.
    drops_replies: bool,
    /// The requests that have no response yet, oldest first, and the watchers by their ids.
    pending: VecDeque<OpenRequest>,
    watchers: BTreeMap<i64, OpenRequest>,
}

struct OpenRequest {
    id: u64,
    range: (Bytes, Bytes),
    drops_replies: bool,
}

#[derive(Default)]
pub(crate) struct Calls {
    open: BTreeMap<CallId, OpenCall>,
    front: front::Calls,
    /// The members that are defragmenting: until when, and the responses that wait for that. The
    /// simulated member itself takes no time for it.
    defragmenting: BTreeMap<u16, (Micros, Vec<Response>)>,
    pub(crate) log: RequestLog,
    pub(crate) rules: Vec<FaultRule>,
    /// The client that last granted or renewed each lease.
    pub(crate) lease_holders: HashMap<i64, String>,
}

/// From the client to the member.
impl Calls {
    pub(crate) fn forward_request(
        &mut self,
        world: &mut World,
        clients: &Clients,
        request: front::Request,
    ) {
        let route = request.client().map(|(connection, _)| clients.route(connection));
        // The connection has closed since, and dropping the request ends its call.
        if let Some(None) = route {
            return;
        }
        let Some(input) = self.front.accept(request) else { return };
        let (Input::Call { call, .. }
        | Input::Open { call, .. }
        | Input::Message { call, .. }
        | Input::CloseSend { call }
        | Input::CancelCall { call }
        | Input::Backpressure { call, .. }) = input
        else {
            return;
        };
        let open = match (&input, route.flatten()) {
            (Input::Call { method, .. } | Input::Open { method, .. }, Some(route)) => {
                Some(OpenCall {
                    route,
                    method: method.clone(),
                    http: (method == http::METHOD).then_some(Http::BeforeRequest),
                    opening: None,
                    lists_members: method == MEMBER_LIST,
                    drops_replies: false,
                    pending: VecDeque::new(),
                    watchers: BTreeMap::new(),
                })
            }
            _ => self.open.remove(&call),
        };
        let Some(mut open) = open else { return };
        let Route { host, member } = open.route;
        match &input {
            Input::Open { .. } if open.http.is_some() => open.opening = Some(input),
            Input::Call { request: message, .. } | Input::Message { message, .. } => {
                match self.admit_message(world, &mut open, message) {
                    Ok(()) => world.send_from_outside(host, member, input),
                    Err(status) => return self.fail(world, call, open, status),
                }
            }
            Input::CancelCall { .. } => {
                let error = match open.method.as_str() {
                    _ if !world.process(member).is_alive() => CONNECTION_LOST,
                    // Cancelling is how a client ends these.
                    watch::WATCH if open.pending.is_empty() => "",
                    election::OBSERVE => "",
                    _ => GAVE_UP,
                };
                self.finish_all(world, &mut open, error);
                return world.send_from_outside(host, member, input);
            }
            _ => world.send_from_outside(host, member, input),
        }
        self.open.insert(call, open);
    }

    /// Logs the requests in a client's message. The error is an injected one.
    fn admit_message(
        &mut self,
        world: &mut World,
        open: &mut OpenCall,
        message: &Bytes,
    ) -> Result<(), Status> {
        let Route { host, member } = open.route;
        let requests = match open.http {
            None => vec![message.clone()],
            Some(Http::BeforeRequest) => self.admit_head(world, open, decode(message))?,
            Some(_) => messages::gateway_requests(&open.method, message),
        };
        let name = open.method.rsplit('/').next().unwrap_or_default().to_string();
        for request in &requests {
            if let Some(subject) = Subject::of_request(&open.method, request) {
                self.admit_request(world, open, &name, &subject)?;
            }
        }
        if let Some(opening) = open.opening.take() {
            let first = requests.first().map_or(&[][..], |it| it);
            world.send_from_outside_as(host, member, opening, &open.method, first);
        }
        Ok(())
    }

    /// Returns the gRPC requests of a gateway call. Any other HTTP call is a request itself.
    fn admit_head(
        &mut self,
        world: &World,
        open: &mut OpenCall,
        head: http::Request,
    ) -> Result<Vec<Bytes>, Status> {
        open.http = Some(Http::BeforeResponse);
        // The call itself follows this check of a WebSocket's handshake.
        if http::header(&head.headers, http::WEBSOCKET).is_some() {
            return Ok(Vec::new());
        }
        let path = head.target.split('?').next().unwrap_or_default();
        open.lists_members =
            ["/member/list", "/v2/members", "/v2/machines"].iter().any(|it| path.ends_with(it));
        let Some(method) =
            member::gateway_method(world.member_config(open.route.member).profile, path)
        else {
            let is_write =
                ["PUT", "POST", "DELETE"].contains(&&*head.method) && path.starts_with("/v2/keys");
            let mut subject = Subject { is_write, ..Subject::default() };
            subject.add_key(path.to_string().into(), 0);
            return self.admit_request(world, open, &head.method, &subject).map(|()| Vec::new());
        };
        open.method = method.into();
        let mut requests = messages::gateway_requests(method, &head.body);
        if ![watch::WATCH, lease::LEASE_KEEP_ALIVE].contains(&method) {
            requests.resize(1, Bytes::new());
        }
        Ok(requests)
    }

    fn admit_request(
        &mut self,
        world: &World,
        open: &mut OpenCall,
        method: &str,
        subject: &Subject,
    ) -> Result<(), Status> {
        let range = subject.ranges.first().cloned().unwrap_or_default();
        let mut request = Request {
            sent_us: world.now(),
            client: world.name(ActorId::Host(open.route.host)).into(),
            method: printable(method.as_bytes()),
            key: printable(&range.0),
            range_end: printable(&range.1),
            lease: subject.lease,
            member: world.name(ActorId::Member(open.route.member)).into(),
            ..Request::default()
        };
        let result =
            match take_fault(&mut self.rules, &request, subject, open.method != http::METHOD) {
                Some(Fault::Fail(status)) => {
                    request.error.clone_from(&status.message);
                    Err(status)
                }
                fault => {
                    open.drops_replies |= fault.is_some() && !open.has_many_requests();
                    request.error.extend(fault.map(|_| REPLY_DROPPED));
                    Ok(())
                }
            };
        request.is_injected = !request.error.is_empty();
        let drops_replies = request.error == REPLY_DROPPED;
        open.pending.push_back(OpenRequest { id: self.log.add(request), range, drops_replies });
        result
    }

    /// Ends a call with an injected error, in the form that the member would give it.
    fn fail(&mut self, world: &mut World, call: CallId, mut open: OpenCall, status: Status) {
        let Route { host, member } = open.route;
        world.send_from_outside(host, member, Input::CancelCall { call });
        self.finish_all(world, &mut open, &status.message);
        let Some(stage) = open.http else { return self.front.reply(call, Err(status)) };
        let is_stream = STREAMS.contains(&open.method.as_str());
        let response =
            member::gateway_error(world.member_config(member).profile, &status, is_stream);
        let message =
            if stage == Http::InBody { response.body } else { response.encode_to_vec().into() };
        let _ = self.front.send_message(call, &message);
        self.front.reply(call, Ok(Bytes::new()));
    }
}

/// From the member to the client.
impl Calls {
    pub(crate) fn deliver_response(
        &mut self,
        world: &mut World,
        ports: &Ports,
        response: HostInput,
    ) {
        let Some(response) = split_response(response) else { return };
        let Some(open) = self.open.get(&response.0) else { return };
        let member = open.route.member;
        if open.method == maintenance::DEFRAGMENT && open.is_success(&response) {
            let until_us = world.now() + world.database_bytes(member) / DEFRAGMENTED_BYTES_PER_US;
            self.defragmenting.entry(member).or_insert((until_us, Vec::new()));
        }
        match self.defragmenting.get_mut(&member) {
            Some((_, held)) => held.push(response),
            None => self.deliver(world, ports, response),
        }
    }

    /// When the next defragmentation ends.
    pub(crate) fn next_release_us(&self) -> Option<Micros> {
        self.defragmenting.values().map(|(until_us, _)| *until_us).min()
    }

    /// Delivers the responses of the members whose defragmentation has ended.
    pub(crate) fn release_responses(&mut self, world: &mut World, ports: &Ports) {
        let now = world.now();
        let ended: Vec<_> =
            self.defragmenting.extract_if(.., |_, (until_us, _)| *until_us <= now).collect();
        for response in ended.into_iter().flat_map(|(_, (_, held))| held) {
            self.deliver(world, ports, response);
        }
    }

    /// Whether a member still owes the response to a call that is not a stream.
    pub(crate) fn has_unary_calls(&self, member: u16) -> bool {
        let is_unary = |it: &OpenCall| !STREAMS.contains(&it.method.as_str()) && !it.drops_replies;
        self.open.values().any(|it| it.route.member == member && is_unary(it))
    }

    fn deliver(&mut self, world: &mut World, ports: &Ports, (call, result, is_last): Response) {
        let Some(mut open) = self.open.remove(&call) else { return };
        let Route { host, member } = open.route;
        let result = result.map(|message| open.with_own_endpoints(world, ports, message));
        match result {
            // The call stays open until the client gives up.
            _ if open.drops_replies && (!open.has_many_requests() || is_last && result.is_ok()) => {
            }
            Ok(message) if !is_last => {
                open.drops_replies = false;
                self.observe_message(world, &mut open, &message);
                if !open.drops_replies
                    && let Some(blocked) = self.front.send_message(call, &message)
                {
                    world.send_from_outside(host, member, blocked);
                }
            }
            result => {
                if let (Ok(message), lease::LEASE_GRANT, None) =
                    (&result, open.method.as_str(), &open.http)
                {
                    self.observe_response(world, &mut open, message);
                }
                self.finish_all(
                    world,
                    &mut open,
                    result.as_ref().err().map_or("", |it| &it.message),
                );
                return self.front.reply(call, result);
            }
        }
        self.open.insert(call, open);
    }

    fn observe_message(&mut self, world: &World, open: &mut OpenCall, message: &Bytes) {
        let Some(stage) = &mut open.http else {
            return self.observe_response(world, open, message);
        };
        let body = match std::mem::replace(stage, Http::InBody) {
            Http::InBody => message.clone(),
            _ => match decode::<http::Response>(message) {
                head if head.status < 400 => head.body,
                head => return self.finish_all(world, open, &messages::http_error(&head)),
            },
        };
        if [watch::WATCH, lease::LEASE_KEEP_ALIVE, lease::LEASE_GRANT]
            .contains(&open.method.as_str())
        {
            for response in messages::gateway_responses(&open.method, &body) {
                match response {
                    Ok(response) => self.observe_response(world, open, &response),
                    Err(error) => self.finish_all(world, open, &error),
                }
            }
        }
    }

    fn observe_response(&mut self, world: &World, open: &mut OpenCall, response: &Bytes) {
        match open.method.as_str() {
            watch::WATCH => {
                let status: WatchStatus = decode(response);
                if status.created {
                    open.watchers.extend(open.pending.pop_front().map(|it| (status.watch_id, it)));
                }
                open.drops_replies =
                    open.watchers.get(&status.watch_id).is_some_and(|it| it.drops_replies);
                if status.canceled
                    && let Some(watcher) = open.watchers.remove(&status.watch_id)
                {
                    let error = if status.compact_revision > 0 {
                        error::compacted().message
                    } else {
                        status.cancel_reason
                    };
                    self.log.finish(watcher.id, world.now(), &error);
                }
            }
            // Both responses have the id and the TTL in the same fields.
            lease::LEASE_KEEP_ALIVE | lease::LEASE_GRANT => {
                let LeaseKeepAliveResponse { id, ttl, .. } = decode(response);
                let Some(request) = open.pending.pop_front() else { return };
                open.drops_replies = request.drops_replies;
                self.log.get_mut(request.id).into_iter().for_each(|it| it.lease = id);
                self.log.finish(
                    request.id,
                    world.now(),
                    if ttl > 0 { "" } else { "the lease has expired (TTL 0)" },
                );
                self.lease_holders.insert(id, world.name(ActorId::Host(open.route.host)).into());
            }
            _ => {}
        }
    }

    fn finish_all(&mut self, world: &World, open: &mut OpenCall, error: &str) {
        for request in
            open.pending.drain(..).chain(std::mem::take(&mut open.watchers).into_values())
        {
            self.log.finish(request.id, world.now(), error);
        }
    }

    /// Adds each watcher's client to its member's name, and returns the client of each lease.
    pub(crate) fn name_clients(&self, world: &World, report: &mut history::Report) {
        for OpenCall { route, watchers, .. } in self.open.values() {
            let member = world.name(ActorId::Member(route.member));
            for OpenRequest { range: (key, end), .. } in watchers.values() {
                let mut shown =
                    report.watchers.iter_mut().filter(|it| !it.is_cancelled && it.member == member);
                if let Some(shown) = shown.find(|it| it.key == *key && it.range_end == *end) {
                    shown.member = format!("{member} ({})", world.name(ActorId::Host(route.host)));
                }
            }
        }
        for lease in &mut report.leases {
            lease.holder = self.lease_holders.get(&lease.id).cloned();
        }
    }
}

impl OpenCall {
    fn has_many_requests(&self) -> bool {
        [watch::WATCH, lease::LEASE_KEEP_ALIVE].contains(&self.method.as_str())
    }

    fn is_success(&self, (_, result, is_last): &Response) -> bool {
        result.as_ref().is_ok_and(|message| match self.http {
            None => true,
            Some(_) => !is_last && decode::<http::Response>(message).status == 200,
        })
    }

    /// Makes a member list name the ports of a named client. A client that discovers its endpoints
    /// would otherwise move to the members' ports, and lose its name.
    fn with_own_endpoints(&self, world: &World, ports: &Ports, message: Bytes) -> Bytes {
        let replace =
            |text: &str| ports.to_own_urls(world.name(ActorId::Host(self.route.host)), text);
        match self.http {
            None if self.lists_members => {
                let mut list: MemberListResponse = decode(&message);
                list.members
                    .iter_mut()
                    .flat_map(|it| &mut it.client_ur_ls)
                    .for_each(|url| *url = replace(url));
                list.encode_to_vec().into()
            }
            Some(Http::BeforeResponse) if self.lists_members => {
                let mut head: http::Response = decode(&message);
                head.body = replace(&String::from_utf8_lossy(&head.body)).into();
                head.encode_to_vec().into()
            }
            _ => message,
        }
    }
}

/// A response's call, its content, and whether it ends the call.
type Response = (CallId, Result<Bytes, Status>, bool);

pub(crate) fn split_response(response: HostInput) -> Option<Response> {
    match response {
        HostInput::Message { call, message } => Some((call, Ok(message), false)),
        HostInput::Reply { call, result } => Some((call, result, true)),
        // A client's connection breaks as well, so it does not see this status.
        HostInput::Refused { call } | HostInput::ConnectionLost { call } => {
            Some((call, Err(Status::new(Code::Unavailable, CONNECTION_LOST)), true))
        }
        _ => None,
    }
}

//! The Lock and Election services: recipes that run inside the member, for clients without a
//! library (`api/v3lock`, `api/v3election`, and `clientv3/concurrency` behind them).
//!
//! etcd gives these services an embedded client that calls the local server. A recipe is therefore
//! a small state machine that calls this member's KV and Lease API and watches through its hub,
//! with the caller's identity and permissions. The embedded client drops the codes of known errors,
//! so they reach the caller as Unknown with their usual text. When a caller disconnects, its key is
//! deleted without credentials. With auth enabled that fails, and the key stays until its lease
//! ends, as in etcd.
//!
//! Lease 0 requests a server-side session: a 60 s lease granted as the caller and never renewed. A
//! missing lease is detected when the key is put.
//!
//! Left out: the keep-alive that etcd's session may or may not send before it is orphaned.

mod observe;
mod one_shot;
mod queue;
mod requests;

use std::collections::BTreeMap;

use bytes::Bytes;
use proto::etcdserverpb::{
    DeleteRangeRequest, InternalRaftRequest, LeaseGrantRequest, RangeRequest, TxnRequest,
    WatchCreateRequest, WatchResponse,
};
use proto::{Code, Metadata, Status, method};

use super::context::ServiceContext;
use super::proposals::{Recipient, Waiter};
use super::watch::WatchService;
use super::{Caller, Disposition, ServiceResult, decode, kv, lease, unknown_method_error};
use crate::CallId;
use crate::body::Body;

/// A request to this member's own API.
enum RecipeRequest {
    Grant(LeaseGrantRequest),
    Range(RangeRequest),
    DeleteRange(DeleteRangeRequest),
    Txn(TxnRequest),
}

/// A recipe's next action. It has one request or one watch open at a time.
enum RecipeAction {
    Request(RecipeRequest),
    /// Like [`RecipeAction::Request`], but without credentials: clientv3 cleans up with the
    /// client's context.
    RequestWithoutCredentials(RecipeRequest),
    /// Opens a watch, replacing the previous one.
    Watch(WatchCreateRequest),
    /// A stream message for the caller.
    StreamMessage(Bytes),
    /// The final response; `index` is the log entry that it acknowledges, 0 for none.
    End {
        result: Result<Bytes, Status>,
        index: u64,
    },
}

/// A recipe in progress.
trait Recipe {
    fn start(&mut self) -> Vec<RecipeAction>;

    /// Handles the response to the open request, header included, and its log index.
    fn on_response(&mut self, response: Bytes, index: u64) -> Vec<RecipeAction>;

    /// The open request failed; `status` is the error as a client library reports it.
    fn on_error(&mut self, status: Status) -> Vec<RecipeAction>;

    /// Handles a response on the open watch.
    fn on_watch_response(&mut self, response: WatchResponse) -> Vec<RecipeAction>;

    /// The cleanup request to send if the caller disconnects.
    fn cleanup_request(&self) -> Option<RecipeRequest>;
}

/// A recipe's output for a caller that uses the HTTP gateway.
pub(super) enum GatewayOutput {
    Message(Bytes),
    End(Result<Bytes, Status>),
}

struct RunningRecipe {
    metadata: Metadata,
    is_from_gateway: bool,
    recipe: Box<dyn Recipe + Send>,
}

/// The running recipes by call id, which also identifies each one's watch stream.
#[derive(Default)]
pub(super) struct Recipes {
    open: BTreeMap<CallId, RunningRecipe>,
    /// A request was issued since the last `take_new_request_flag`.
    has_new_requests: bool,
    gateway_outputs: Vec<(CallId, GatewayOutput)>,
}

impl Recipes {
    pub(super) fn is_open(&self, call: CallId) -> bool {
        self.open.contains_key(&call)
    }

    /// Whether any recipe has issued a request since the last call.
    pub(super) fn take_new_request_flag(&mut self) -> bool {
        std::mem::take(&mut self.has_new_requests)
    }

    pub(super) fn take_gateway_outputs(&mut self) -> Vec<(CallId, GatewayOutput)> {
        std::mem::take(&mut self.gateway_outputs)
    }
}

impl Recipes {
    /// A unary call of Lock or Election.
    pub(super) fn handle_call(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        watch: &mut WatchService,
        caller: Caller<'_>,
        method: &str,
        body: Bytes,
    ) -> ServiceResult {
        let recipe: Box<dyn Recipe + Send> = match method {
            method::lock::LOCK => {
                Box::new(queue::QueueWaiter::lock(decode(body)?, ctx.flags.profile))
            }
            method::lock::UNLOCK => Box::new(one_shot::OneShot::unlock(decode(body)?)),
            method::election::CAMPAIGN => Box::new(queue::QueueWaiter::campaign(decode(body)?)),
            method::election::PROCLAIM => Box::new(one_shot::OneShot::proclaim(decode(body)?)?),
            method::election::LEADER => Box::new(one_shot::OneShot::leader(decode(body)?)),
            method::election::RESIGN => Box::new(one_shot::OneShot::resign(decode(body)?)?),
            _ => return Err(unknown_method_error(method)),
        };
        self.begin(ctx, watch, caller, method, recipe)?;
        Ok(Disposition::Wait)
    }

    /// The stream of an election's leaders.
    pub(super) fn observe(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        watch: &mut WatchService,
        caller: Caller<'_>,
        request: Bytes,
    ) -> Result<(), Status> {
        let recipe = Box::new(observe::Observe::new(decode(request)?));
        self.begin(ctx, watch, caller, method::election::OBSERVE, recipe)
    }

    fn begin(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        watch: &mut WatchService,
        caller: Caller<'_>,
        method: &str,
        mut recipe: Box<dyn Recipe + Send>,
    ) -> Result<(), Status> {
        let (call, is_from_gateway) = match caller.to {
            Recipient::Call(call) => (call, false),
            Recipient::Http(call) => (call, true),
            _ => return Err(unknown_method_error(method)),
        };
        let next = recipe.start();
        self.open.insert(
            call,
            RunningRecipe { metadata: caller.metadata.clone(), is_from_gateway, recipe },
        );
        self.run_actions(ctx, watch, call, next);
        Ok(())
    }

    pub(super) fn on_response(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        watch: &mut WatchService,
        call: CallId,
        index: u64,
        result: Result<Body, Status>,
    ) {
        let result = result.map(|body| ctx.with_header(body));
        let Some(open) = self.open.get_mut(&call) else { return };
        let next = match result {
            Ok(response) => open.recipe.on_response(response, index),
            Err(status) => open.recipe.on_error(to_client_error(status)),
        };
        self.run_actions(ctx, watch, call, next);
    }

    pub(super) fn on_watch_response(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        watch: &mut WatchService,
        call: CallId,
        mut response: WatchResponse,
    ) {
        let revision = response.header.take().map_or(0, |header| header.revision);
        response.header = Some(ctx.header(revision));
        let Some(open) = self.open.get_mut(&call) else { return };
        let next = open.recipe.on_watch_response(response);
        self.run_actions(ctx, watch, call, next);
    }

    /// The caller went away.
    pub(super) fn cancel(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        watch: &mut WatchService,
        call: CallId,
    ) {
        let Some(open) = self.open.get(&call) else { return };
        let request = match open.recipe.cleanup_request() {
            Some(RecipeRequest::DeleteRange(delete)) => Some(InternalRaftRequest {
                delete_range: Some(delete),
                ..InternalRaftRequest::default()
            }),
            Some(RecipeRequest::Txn(txn)) => {
                Some(InternalRaftRequest { txn: Some(txn), ..InternalRaftRequest::default() })
            }
            Some(RecipeRequest::Grant(_) | RecipeRequest::Range(_)) | None => None,
        };
        self.end(watch, call);
        if let Some(request) = request {
            ctx.submit_proposal(Waiter::NoReply, None, request);
        }
    }

    pub(super) fn end(&mut self, watch: &mut WatchService, call: CallId) {
        if self.open.remove(&call).is_some() {
            watch.close(call);
        }
    }

    fn run_actions(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        watch: &mut WatchService,
        call: CallId,
        next: Vec<RecipeAction>,
    ) {
        for next in next {
            let Some(open) = self.open.get(&call) else { return };
            match next {
                RecipeAction::Request(request) => {
                    let metadata = open.metadata.clone();
                    self.send_request(ctx, watch, call, &metadata, request);
                }
                RecipeAction::RequestWithoutCredentials(request) => {
                    self.send_request(ctx, watch, call, &Metadata::default(), request)
                }
                RecipeAction::Watch(create) => {
                    watch.replace_recipe_watch(ctx, call, &open.metadata, &create);
                    self.has_new_requests = true;
                }
                RecipeAction::StreamMessage(message) if open.is_from_gateway => {
                    self.gateway_outputs.push((call, GatewayOutput::Message(message)));
                }
                RecipeAction::End { result, .. } if open.is_from_gateway => {
                    self.end(watch, call);
                    self.gateway_outputs.push((call, GatewayOutput::End(result)));
                }
                RecipeAction::StreamMessage(message) => ctx.out.send_stream_message(call, message),
                RecipeAction::End { result, index } => {
                    self.end(watch, call);
                    // This also ends a stream.
                    ctx.clients.streams.remove(call);
                    ctx.out.reply(call, result, index);
                }
            }
        }
    }

    fn send_request(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        watch: &mut WatchService,
        call: CallId,
        metadata: &Metadata,
        recipe_request: RecipeRequest,
    ) {
        self.has_new_requests = true;
        let caller = Caller { to: Recipient::Recipe(call), metadata };
        let answer = match recipe_request {
            RecipeRequest::Grant(grant) => lease::grant(ctx, caller, grant),
            RecipeRequest::Range(range) => kv::range(ctx, caller, range),
            RecipeRequest::DeleteRange(delete) => kv::delete_range(ctx, caller, delete),
            RecipeRequest::Txn(txn) => kv::txn(ctx, caller, txn),
        };
        match answer {
            Ok(Disposition::Reply(body)) => self.on_response(ctx, watch, call, 0, Ok(body)),
            // None of these requests is forwarded to the leader.
            Ok(Disposition::Wait | Disposition::ForwardToLeader(..)) => {}
            Err(status) => self.on_response(ctx, watch, call, 0, Err(status)),
        }
    }
}

/// Converts a status as the embedded client does: a known etcd error becomes a client-side type,
/// which has no gRPC code.
fn to_client_error(status: Status) -> Status {
    let known = status.message.starts_with("etcdserver: ")
        && proto::error::known_text(&status.message).is_some();
    if known { unknown_error(status.message) } else { status }
}

/// An error of the recipes themselves.
fn unknown_error(text: impl Into<String>) -> Status {
    Status::new(Code::Unknown, text)
}

/// The end of a recipe with a response.
fn end_with_response(response: &impl prost::Message, index: u64) -> Vec<RecipeAction> {
    vec![RecipeAction::End { result: Ok(response.encode_to_vec().into()), index }]
}

fn end_with_error(status: Status) -> Vec<RecipeAction> {
    vec![RecipeAction::End { result: Err(status), index: 0 }]
}

/// Decodes a response that this member produced.
fn decode_own_response<M: prost::Message + Default>(response: Bytes) -> M {
    M::decode(response).expect("the member itself has just encoded it")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_embedded_client_drops_the_codes_it_knows() {
        let known = to_client_error(proto::error::lease_not_found());
        assert_eq!(known, unknown_error("etcdserver: requested lease not found"));
        for kept in
            [proto::error::deadline_exceeded(), Status::new(Code::Internal, "grpc: something else")]
        {
            assert_eq!(to_client_error(kept.clone()), kept);
        }
    }
}

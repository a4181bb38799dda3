//! The Watch service (`api/v3rpc/watch.go`): passes stream requests to the watch hub and collects
//! its responses.
//!
//! Responses are sent at the end of the turn that produced them.

use bytes::Bytes;
use mvcc::{Change, Response, WatchHub, WatchOptions};
use prost::{Message as _, encoding};
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{WatchCreateRequest, WatchRequest, WatchResponse};
use proto::mvccpb::Event;
use proto::{Metadata, Profile, Status};

use super::context::ServiceContext;
use super::decode_error;
use crate::body::{Body, HeaderKind};
use crate::state::State;
use crate::{CallId, MemberBug, MemberConfig};

pub(super) struct WatchService {
    pub(super) hub: WatchHub,
}

impl WatchService {
    pub(super) fn new(flags: &MemberConfig) -> WatchService {
        let hub = WatchHub::new(WatchOptions {
            progress_interval_us: flags.watch_progress_interval_us,
            max_request_bytes: u64::from(flags.max_request_bytes),
            progress_when_synced: flags.profile >= Profile::V3_6
                && !flags.has_planted(MemberBug::ProgressBeforeEvents),
            refuse_negative_start: flags.profile >= Profile::V3_6,
            ..WatchOptions::default()
        });
        WatchService { hub }
    }

    pub(super) fn open(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        // etcd adds a random jitter of up to a tenth of the interval to each stream.
        let most_us = ctx.flags.watch_progress_interval_us / 10;
        let jitter_us = ctx.requests.ids.random_u64() % (most_us + 1);
        self.hub.open_stream(call, jitter_us, ctx.now);
    }

    pub(super) fn handle_request(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        message: Bytes,
    ) -> Result<(), Status> {
        let request = WatchRequest::decode(message).map_err(|e| decode_error(&e))?;
        match request.request_union {
            Some(RequestUnion::CreateRequest(mut create)) => {
                if ctx.flags.has_planted(MemberBug::WatchWithoutPast) {
                    create.start_revision = 0;
                }
                let metadata = ctx.clients.stream_metadata(call).cloned().unwrap_or_default();
                let denied = permission_error(ctx, &metadata, &create);
                self.hub.create(ctx.state.store(), call, &create, denied);
            }
            Some(RequestUnion::CancelRequest(cancel)) => {
                self.hub.cancel(ctx.state.store(), call, cancel.watch_id);
            }
            Some(RequestUnion::ProgressRequest(_)) => {
                self.hub.request_progress(ctx.state.store(), call)
            }
            // etcd ignores unknown request types.
            None => {}
        }
        Ok(())
    }

    /// Replaces a recipe's single watch.
    pub(super) fn replace_recipe_watch(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        metadata: &Metadata,
        create: &WatchCreateRequest,
    ) {
        let denied = permission_error(ctx, metadata, create);
        self.hub.close_stream(call);
        self.hub.open_stream(call, 0, ctx.now);
        self.hub.create(ctx.state.store(), call, create, denied);
    }

    pub(super) fn close(&mut self, call: CallId) {
        self.hub.close_stream(call);
    }

    /// An entry has changed these keys.
    pub(super) fn notify(&mut self, state: &State, changes: &[Change]) {
        if !changes.is_empty() {
            self.hub.notify(state.store(), changes);
        }
    }

    /// Watchers that are behind catch up, with every tick.
    pub(super) fn sync(&mut self, ctx: &ServiceContext<'_>) {
        self.hub.sync(ctx.state.store(), ctx.now);
    }
}

/// Encodes the responses of one turn, and each shared event only once.
pub(super) struct EventEncoder<'e> {
    events: &'e [Event],
    /// Each event as a field of a response; empty until it is needed.
    fields: Vec<Vec<u8>>,
}

/// The field numbers of `WatchResponse`.
const HEADER_FIELD: u32 = 1;
const WATCH_ID_FIELD: u32 = 2;
const EVENTS_FIELD: u32 = 11;
/// Room for a header and a watch ID.
const HEAD_BYTES: usize = 64;

impl EventEncoder<'_> {
    pub(super) fn new(events: &[Event]) -> EventEncoder<'_> {
        EventEncoder { events, fields: vec![Vec::new(); events.len()] }
    }

    pub(super) fn encode(&mut self, ctx: &mut ServiceContext<'_>, response: Response) -> Bytes {
        let shared = match response {
            Response::Shared(shared) => shared,
            Response::Whole(response) => return encode_unshared(ctx, *response),
        };
        ctx.counters.watch_events += shared.events.len() as u64;
        let mut size_bytes = HEAD_BYTES;
        for at in &shared.events {
            let field = &mut self.fields[*at];
            if field.is_empty() {
                field.reserve(encoding::message::encoded_len(EVENTS_FIELD, &self.events[*at]));
                encoding::message::encode(EVENTS_FIELD, &self.events[*at], field);
            }
            size_bytes += field.len();
        }
        let mut bytes = Vec::with_capacity(size_bytes);
        encoding::message::encode(HEADER_FIELD, &ctx.header(shared.rev), &mut bytes);
        if shared.watch_id != 0 {
            encoding::int64::encode(WATCH_ID_FIELD, &shared.watch_id, &mut bytes);
        }
        shared.events.iter().for_each(|at| bytes.extend_from_slice(&self.fields[*at]));
        bytes.into()
    }
}

fn encode_unshared(ctx: &mut ServiceContext<'_>, mut response: WatchResponse) -> Bytes {
    ctx.counters.watch_events += response.events.len() as u64;
    let revision = response.header.take().map_or(0, |header| header.revision);
    // etcd cancels a watch from a compacted revision with a header that has no revision.
    let header = match response.compact_revision {
        0 => HeaderKind::from_revision(revision),
        _ => HeaderKind::Revision(0),
    };
    ctx.with_header(Body::with_header_kind(header, &response))
}

/// The full error text if this client may not watch the range.
fn permission_error(
    ctx: &mut ServiceContext<'_>,
    metadata: &Metadata,
    create: &WatchCreateRequest,
) -> Option<String> {
    if !ctx.state.auth().is_enabled() {
        return None;
    }
    // An empty key means the smallest possible key.
    let key: &[u8] = if create.key.is_empty() { &[0] } else { &create.key };
    let result = ctx.auth_info(metadata).and_then(|info| {
        let info = info.unwrap_or_default();
        ctx.state.auth().is_range_permitted(&info, key, &create.range_end)
    });
    result.err().map(|error| Status::from(error).to_string())
}

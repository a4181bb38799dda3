//! Watch (`api/v3rpc/watch.go`): what a stream's messages ask of the hub, and what the hub says in
//! answer.
//!
//! Responses leave at the end of the turn that made them. Nobody waits for a slow reader here.

use bytes::Bytes;
use mvcc::{Change, WatchHub, WatchOptions};
use prost::Message as _;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{WatchCreateRequest, WatchRequest, WatchResponse};
use proto::{Metadata, Profile, Status};

use super::desk::Desk;
use super::malformed;
use crate::state::State;
use crate::{CallId, MemberConfig, PlantedBug};

pub(super) struct Watch {
    hub: WatchHub,
}

impl Watch {
    pub(super) fn new(flags: &MemberConfig) -> Watch {
        let hub = WatchHub::new(WatchOptions {
            progress_interval_us: flags.watch_progress_interval_us,
            max_request_bytes: u64::from(flags.max_request_bytes),
            // W2, W12.
            progress_when_synced: flags.profile >= Profile::V3_6,
            refuse_negative_start: flags.profile >= Profile::V3_6,
            ..WatchOptions::default()
        });
        Watch { hub }
    }

    pub(super) fn open(&mut self, desk: &mut Desk<'_>, call: CallId) {
        // etcd draws up to a tenth of the interval for each stream (W12).
        let most_us = desk.flags.watch_progress_interval_us / 10;
        let jitter_us = desk.requests.ids.draw_bits() % (most_us + 1);
        self.hub.open(call, jitter_us, desk.now);
    }

    pub(super) fn message(
        &mut self,
        desk: &mut Desk<'_>,
        call: CallId,
        message: Bytes,
    ) -> Result<(), Status> {
        let request = WatchRequest::decode(message).map_err(|e| malformed(&e))?;
        match request.request_union {
            Some(RequestUnion::CreateRequest(mut create)) => {
                if desk.flags.has_planted(PlantedBug::WatchWithoutPast) {
                    create.start_revision = 0;
                }
                let metadata = desk.clients.metadata(call).cloned().unwrap_or_default();
                let denied = denied(desk, &metadata, &create);
                self.hub.create(desk.state.store(), call, &create, denied);
            }
            Some(RequestUnion::CancelRequest(cancel)) => {
                self.hub.cancel(desk.state.store(), call, cancel.watch_id);
            }
            Some(RequestUnion::ProgressRequest(_)) => self.hub.progress(desk.state.store(), call),
            // etcd ignores what it does not know here.
            None => {}
        }
        Ok(())
    }

    /// The one watch of a recipe, in the place of the one before.
    pub(super) fn replace(
        &mut self,
        desk: &mut Desk<'_>,
        call: CallId,
        metadata: &Metadata,
        create: &WatchCreateRequest,
    ) {
        let denied = denied(desk, metadata, create);
        self.hub.close(call);
        self.hub.open(call, 0, desk.now);
        self.hub.create(desk.state.store(), call, create, denied);
    }

    pub(super) fn close(&mut self, call: CallId) {
        self.hub.close(call);
    }

    /// An entry has changed these keys.
    pub(super) fn notify(&mut self, state: &State, changes: &[Change]) {
        if !changes.is_empty() {
            self.hub.notify(state.store(), changes);
        }
    }

    /// Watchers that are behind catch up, with every tick.
    pub(super) fn sync(&mut self, desk: &Desk<'_>) {
        self.hub.sync(desk.state.store(), desk.now);
    }

    pub(super) fn take(&mut self) -> Vec<(CallId, WatchResponse)> {
        self.hub.take()
    }
}

/// W16: why this client may not watch that, in full words.
fn denied(desk: &mut Desk<'_>, metadata: &Metadata, create: &WatchCreateRequest) -> Option<String> {
    if !desk.state.auth().is_enabled() {
        return None;
    }
    // An empty key means the first there can be (W1).
    let key: &[u8] = if create.key.is_empty() { &[0] } else { &create.key };
    let result = desk.auth_info(metadata).and_then(|info| {
        let info = info.unwrap_or_default();
        desk.state.auth().is_range_permitted(&info, key, &create.range_end)
    });
    result.err().map(|error| Status::from(error).to_string())
}

//! Our member as a single-member cluster, with a pause between requests and one watch at a time.

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::{WatchCreateRequest, WatchResponse};
use proto::{Metadata, Profile, Status, method};
use real_etcd::{Files, SingleMember};

use super::{Server, encode_watch_create};

/// Virtual time between two requests, roughly the latency of real etcd.
const REQUEST_INTERVAL_US: u64 = 1_000;

pub(crate) struct LabMember {
    solo: SingleMember,
    /// The watch that was opened last.
    watch: u64,
}

impl LabMember {
    /// Starts a single-member cluster and waits until the member is leader.
    pub(crate) fn start(profile: Profile) -> LabMember {
        LabMember {
            solo: SingleMember::start(SingleMember::config(profile), Files::new()),
            watch: 0,
        }
    }
}

impl Server for LabMember {
    fn call(&mut self, method: &str, metadata: &Metadata, request: &[u8]) -> Result<Bytes, Status> {
        self.solo.advance_time(REQUEST_INTERVAL_US);
        self.solo.call(method, metadata, request)
    }

    fn watch(&mut self, create: &WatchCreateRequest) {
        let plain = Metadata::default();
        self.watch =
            self.solo.open_stream(method::watch::WATCH, &plain, encode_watch_create(create));
    }

    fn next_watch_response(&mut self) -> WatchResponse {
        let message = self.solo.next_message(self.watch);
        WatchResponse::decode(message).expect("a watch's response")
    }

    fn close_watch(&mut self) {
        self.solo.close_stream(self.watch);
    }
}

//! Our member as a single-member cluster, with a pause between requests and one watch at a time.

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::{WatchCreateRequest, WatchResponse};
use proto::{Metadata, Profile, Status, method};
use real_etcd::{Files, Solo};

use super::{Server, creating};

/// Virtual time between two requests, roughly the latency of real etcd.
const BETWEEN_US: u64 = 1_000;

pub(crate) struct Ours {
    solo: Solo,
    /// The watch that was opened last.
    watch: u64,
}

impl Ours {
    /// Starts a single-member cluster and waits until the member is leader.
    pub(crate) fn start(profile: Profile) -> Ours {
        Ours { solo: Solo::start(Solo::config(profile), Files::new()), watch: 0 }
    }
}

impl Server for Ours {
    fn call(&mut self, method: &str, metadata: &Metadata, request: &[u8]) -> Result<Bytes, Status> {
        self.solo.pass(BETWEEN_US);
        self.solo.call(method, metadata, request)
    }

    fn watch(&mut self, create: &WatchCreateRequest) {
        let plain = Metadata::default();
        self.watch = self.solo.open(method::watch::WATCH, &plain, creating(create));
    }

    fn watched(&mut self) -> WatchResponse {
        let message = self.solo.next_message(self.watch);
        WatchResponse::decode(message).expect("a watch's response")
    }

    fn close_watch(&mut self) {
        self.solo.close(self.watch);
    }
}

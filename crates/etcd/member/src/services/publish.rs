//! Publishes the member's name and client URLs through the log (`publish` and, since 3.6,
//! `publishV3` in `etcdserver/server.go`).

use proto::Profile;
use proto::etcdserverpb::InternalRaftRequest;
use proto::membershippb::{Attributes, ClusterMemberAttrSetRequest};

use super::context::ServiceContext;
use super::proposals::Waiter;
use crate::state;

/// The progress of the publication in this process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Publication {
    #[default]
    Due,
    InProgress,
    Done,
}

impl Publication {
    /// Proposes this member's name and client URLs once it has a leader.
    pub(super) fn propose_if_due(&mut self, ctx: &mut ServiceContext<'_>) {
        if *self != Publication::Due || ctx.raft.leader().is_none() {
            return;
        }
        let attributes = Attributes {
            name: ctx.flags.name.clone(),
            client_urls: ctx.flags.advertise_client_urls.clone(),
        };
        *self = Publication::InProgress;
        if ctx.flags.profile < Profile::V3_6 {
            return ctx
                .submit_v2(Waiter::Publish, state::publish_request(ctx.member_id, &attributes));
        }
        let set = ClusterMemberAttrSetRequest {
            member_id: ctx.member_id,
            member_attributes: Some(attributes),
        };
        let request = InternalRaftRequest {
            cluster_member_attr_set: Some(Box::new(set)),
            ..InternalRaftRequest::default()
        };
        ctx.submit_internal(Waiter::Publish, request);
    }
}

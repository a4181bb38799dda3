//! The context of a service: everything that it can read and do.
//!
//! A service reads the state but changes only the parts local to this member. It proposes, waits
//! for a read index, and responds. It can read the raft state and peer connectivity, and its only
//! control over raft is requesting a leadership transfer. The member builds a new `ServiceContext`
//! for each event.

use auth::AuthInfo;
use bytes::Bytes;
use prost::Message as _;
use proto::etcdserverpb::alarm_request::AlarmAction;
use proto::etcdserverpb::{
    AlarmRequest, AlarmType, InternalRaftRequest, Request, RequestHeader, ResponseHeader,
};
use proto::{Code, Metadata, Profile, Status, error};

use super::clients::Clients;
use super::proposals::{Recipient, Waiter};
use super::quota::{check_lab_limit, is_over_quota};
use super::reads::{PendingRead, ReadOperation};
use super::requests::Requests;
use super::{Caller, Disposition, ServiceResult};
use crate::body::{Body, HeaderKind};
use crate::consensus::RaftView;
use crate::counters::Counters;
use crate::outbox::ServiceOutbox;
use crate::peers::Peers;
use crate::state::LocalState;
use crate::{CallId, MemberConfig, Micros, limits};

pub(crate) struct ServiceContext<'a> {
    pub(crate) now: Micros,
    /// The member's flags.
    pub(crate) flags: &'a MemberConfig,
    pub(crate) member_id: u64,
    pub(crate) cluster_id: u64,
    pub(crate) state: LocalState<'a>,
    pub(crate) raft: RaftView<'a>,
    pub(crate) peers: &'a Peers,
    pub(crate) counters: &'a mut Counters,
    /// When this member last became the leader.
    pub(crate) leader_elected_us: Micros,
    pub(crate) requests: &'a mut Requests,
    pub(crate) clients: &'a mut Clients,
    pub(crate) out: ServiceOutbox<'a>,
}

/// Proposals and linearizable reads.
impl ServiceContext<'_> {
    /// Puts a client's request into the log; the answer comes when it is applied.
    pub(super) fn propose(
        &mut self,
        caller: Caller<'_>,
        request: InternalRaftRequest,
    ) -> ServiceResult {
        if self.raft.commit_index() > self.state.applied_index() + limits::COMMIT_APPLY_GAP_MAX {
            // The server maps this error to the client-side type, which loses its gRPC code.
            return Err(Status::new(Code::Unknown, error::too_many_requests().message));
        }
        let info = self.auth_info(caller.metadata)?;
        if request.encoded_len() > self.flags.max_request_bytes as usize {
            return Err(error::request_too_large());
        }
        self.submit_proposal(Waiter::Client(caller.to), info, request);
        Ok(Disposition::Wait)
    }

    /// Like `propose`, for requests that use space: a full database raises the NOSPACE alarm
    /// instead.
    pub(super) fn propose_within_quota(
        &mut self,
        caller: Caller<'_>,
        request: InternalRaftRequest,
    ) -> ServiceResult {
        if is_over_quota(self.flags, &self.state, &request) {
            self.raise_no_space(Some(caller.to))?;
            return Ok(Disposition::Wait);
        }
        check_lab_limit(self.flags, &self.state, self.raft.log_bytes(), &request)?;
        self.propose(caller, request)
    }

    /// Proposes the NOSPACE alarm; the caller, if any, gets the error once it is applied.
    ///
    /// # Errors
    /// The alarm is already active.
    pub(super) fn raise_no_space(&mut self, to: Option<Recipient>) -> Result<(), Status> {
        if self.state.alarms().is_raised(AlarmType::Nospace) {
            return Err(error::no_space());
        }
        self.out.decide(raft_rules::Decision::QuotaExceeded {
            call: to.and_then(Recipient::call_id),
            size_bytes: self.state.store().size_bytes(),
            quota_bytes: self.flags.quota_bytes().unwrap_or(0),
        });
        let alarm = AlarmRequest {
            action: AlarmAction::Activate as i32,
            member_id: self.member_id,
            alarm: AlarmType::Nospace as i32,
        };
        let request =
            InternalRaftRequest { alarm: Some(Box::new(alarm)), ..InternalRaftRequest::default() };
        self.submit_internal(to.map_or(Waiter::NoReply, Waiter::NoSpace), request);
        Ok(())
    }

    /// Queues a request for proposal as the given user.
    pub(super) fn submit_proposal(
        &mut self,
        waiter: Waiter,
        info: Option<AuthInfo>,
        mut request: InternalRaftRequest,
    ) {
        // The entry carries the id, to find its waiter here, and the user, so that every member can
        // check the permissions when it applies the entry.
        let id = self.requests.ids.next_id();
        let info = info.unwrap_or_default();
        request.header =
            Some(RequestHeader { id, username: info.username, auth_revision: info.revision });
        self.requests.proposals.add(id, waiter, request.encode_to_vec(), self.now);
    }

    /// Queues an internal request, as root if auth is enabled so that it cannot be denied.
    pub(super) fn submit_internal(&mut self, waiter: Waiter, request: InternalRaftRequest) {
        let auth = self.state.auth();
        let root = auth
            .is_enabled()
            .then(|| AuthInfo { username: "root".into(), revision: auth.revision() });
        self.submit_proposal(waiter, root, request);
    }

    /// Queues a v2 request for proposal.
    pub(super) fn submit_v2(&mut self, waiter: Waiter, mut request: Request) {
        request.id = self.requests.ids.next_id();
        self.requests.proposals.add(request.id, waiter, request.encode_to_vec(), self.now);
    }

    /// To be answered when everything that is committed now is applied here.
    pub(super) fn queue_linearizable_read(&mut self, to: Recipient, operation: ReadOperation) {
        let deadline_us = self.now + self.flags.request_timeout_us();
        self.requests.reads.add(PendingRead { to, operation, deadline_us });
    }
}

/// Authentication and authorization.
impl ServiceContext<'_> {
    /// Identifies the caller by token, otherwise by certificate; `None` while auth is disabled.
    pub(super) fn auth_info(
        &mut self,
        metadata: &Metadata,
    ) -> Result<Option<AuthInfo>, auth::Error> {
        let auth = self.state.auth();
        let token = self.token(metadata);
        // Up to 3.5 a token is checked even if auth is disabled.
        if !auth.is_enabled() && (token.is_none() || self.flags.profile >= Profile::V3_6) {
            return Ok(None);
        }
        if let (Some(provider), Some(token)) = (&self.clients.token_provider, token) {
            let info = provider.info(token, self.unix_ns());
            return info.map(Some).ok_or(auth::Error::InvalidAuthToken);
        }
        if !auth.is_enabled() {
            // Disabling auth invalidates all simple tokens.
            return Err(auth::Error::InvalidAuthToken);
        }
        if let Some(info) = auth.info_from_token(&mut self.clients.tokens, token, self.now)? {
            return Ok(Some(info));
        }
        let common_name = metadata.common_name.as_deref().filter(|_| self.flags.client_cert_auth);
        Ok(common_name.map(|name| auth.info_from_common_name(name)))
    }

    /// The caller's token. 3.6 and later also accept it as an HTTP bearer token.
    fn token<'m>(&self, metadata: &'m Metadata) -> Option<&'m str> {
        let token = metadata.token.as_deref()?;
        let bare = token.strip_prefix("Bearer ").filter(|_| self.flags.profile >= Profile::V3_6);
        Some(bare.unwrap_or(token))
    }

    /// Requires the root role, for services that map auth errors to gRPC errors.
    pub(super) fn check_admin(&mut self, metadata: &Metadata) -> Result<(), Status> {
        let info = self.auth_info(metadata)?.unwrap_or_default();
        Ok(self.state.auth().is_admin_permitted(&info)?)
    }

    /// Since late patches of 3.6, requires an authenticated user while auth is enabled.
    pub(super) fn require_authenticated(&mut self, metadata: &Metadata) -> Result<(), Status> {
        if self.flags.profile < Profile::V3_6 || !self.state.auth().is_enabled() {
            return Ok(());
        }
        self.auth_info(metadata)?.ok_or(auth::Error::UserEmpty)?;
        Ok(())
    }

    /// Like `require_authenticated`, and also requires permission for every key attached to these
    /// leases. Root is always permitted.
    pub(super) fn check_lease_keys(
        &mut self,
        metadata: &Metadata,
        leases: &[i64],
        check: fn(&auth::AuthStore, &AuthInfo, &[Bytes]) -> Result<(), auth::Error>,
    ) -> Result<(), Status> {
        if self.flags.profile < Profile::V3_6 || !self.state.auth().is_enabled() {
            return Ok(());
        }
        let info = self.auth_info(metadata)?.ok_or(auth::Error::UserEmpty)?;
        let auth = self.state.auth();
        if auth.is_admin_permitted(&info).is_ok() {
            return Ok(());
        }
        let mut keys = leases.iter().map(|id| self.state.lease_keys(*id));
        Ok(keys.try_for_each(|keys| check(auth, &info, &keys))?)
    }

    /// Requires the root role for Maintenance. Up to 3.5 it does not map auth errors, so their raw
    /// text reaches the client.
    pub(super) fn check_root(&mut self, metadata: &Metadata) -> Result<(), Status> {
        if self.flags.profile >= Profile::V3_6 {
            return self.check_admin(metadata);
        }
        let info = self.auth_info(metadata).map_err(auth::Error::into_unmapped_status)?;
        let info = info.unwrap_or_default();
        self.state.auth().is_admin_permitted(&info).map_err(auth::Error::into_unmapped_status)
    }

    pub(super) fn is_learner(&self) -> bool {
        let member = self.state.membership().get(self.member_id);
        member.is_some_and(|member| member.is_learner)
    }

    /// The error for a call that a learner does not serve; up to 3.5 the code is Unavailable.
    pub(super) fn learner_error(&self) -> Status {
        let refusal = error::not_supported_for_learner();
        // The code changed in 3.6.
        if self.flags.profile >= Profile::V3_6 {
            refusal
        } else {
            Status::new(Code::Unavailable, refusal.message)
        }
    }
}

/// Responses.
impl ServiceContext<'_> {
    /// Responds to a call, or ends a stream, without acknowledging a log entry.
    pub(super) fn reply(&mut self, call: CallId, result: Result<Bytes, Status>) {
        self.out.reply(call, result, 0);
    }

    /// The term that etcd reports to clients (`EtcdServer.Term`): that of the last applied entry. A
    /// member that campaigns in vain does not show its rising term.
    pub(super) fn applied_term(&self) -> u64 {
        self.raft.term_at(self.state.applied_index())
    }

    pub(super) fn header(&self, revision: i64) -> ResponseHeader {
        ResponseHeader {
            cluster_id: self.cluster_id,
            member_id: self.member_id,
            revision,
            raft_term: self.applied_term(),
        }
    }

    /// Puts the full header before a body: it is the first field of every response.
    pub(super) fn with_header(&self, body: Body) -> Bytes {
        let revision = match body.header {
            HeaderKind::Current => self.state.store().rev(),
            HeaderKind::Revision(revision) => revision,
            HeaderKind::WithoutRevision => 0,
            HeaderKind::Missing => return body.bytes.into(),
        };
        let header = self.header(revision);
        let mut bytes = Vec::with_capacity(body.bytes.len() + 48);
        prost::encoding::message::encode(1, &header, &mut bytes);
        bytes.extend_from_slice(&body.bytes);
        bytes.into()
    }

    /// The wall clock in nanoseconds.
    pub(super) fn unix_ns(&self) -> i64 {
        self.flags.unix_ns(self.now)
    }
}

//! `/version`, `/health` and `/debug/vars` (`etcdhttp/base.go`, `etcdhttp/metrics.go`).

use primitives::Role;
use proto::Profile;
use proto::etcdserverpb::{AlarmType, RangeRequest, Request};

use super::form::Form;
use super::{HttpCall, HttpResponse, HttpService, ImmediateResponse, PendingCall};
use crate::services::context::ServiceContext;
use crate::services::proposals::{Recipient, Waiter};
use crate::services::reads::ReadOperation;
use crate::{LogMessage, limits};

impl HttpService {
    /// Checks for alarms, then for a leader, then does a quorum read. The read uses v2 in 3.4, and
    /// in 3.5 if v2 is enabled.
    pub(super) fn handle_health(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: &HttpCall<'_>,
    ) -> ImmediateResponse {
        if http_call.request.method != "GET" {
            return Some(HttpResponse::method_not_allowed("GET"));
        }
        let form = Form::parse(&http_call.request, &http_call.target).unwrap_or_default();
        let alarms = [(AlarmType::Nospace, "NOSPACE"), (AlarmType::Corrupt, "CORRUPT")];
        for (alarm, name) in alarms {
            if ctx.state.alarms().is_raised(alarm) && !form.has_value("exclude", name) {
                let mut alarms = ctx.state.alarms().status_texts().into_iter();
                let alarm = alarms.find(|text| text.contains(name)).unwrap_or_default();
                ctx.out.log(LogMessage::HealthAlarm, &[&alarm]);
                return Some(health_response(ctx, Some(format!("ALARM {name}"))));
            }
        }
        // `serializable=true` (since 3.5.3) checks only this member's local store. kubeadm's older
        // probes use it.
        let is_local = form.get("serializable") == Some("true");
        if is_local && ctx.flags.profile >= Profile::V3_6 {
            return Some(health_response(ctx, None));
        }
        if ctx.raft.leader().is_none() {
            ctx.out.log(LogMessage::HealthNoLeader, &[]);
            return Some(health_response(ctx, Some("RAFT NO LEADER".into())));
        }
        let is_v2 = ctx.flags.profile <= Profile::V3_4 || ctx.flags.enable_v2;
        let timeout_us =
            if is_v2 { limits::HEALTH_TIMEOUT_US } else { ctx.flags.request_timeout_us() };
        let deadline_us = ctx.now + timeout_us;
        self.pending.insert(http_call.call, PendingCall::Health { deadline_us });
        let to = Recipient::Http(http_call.call);
        if is_v2 {
            let request = Request { method: "QGET".into(), ..Request::default() };
            ctx.submit_v2(Waiter::Client(to), request);
            return None;
        }
        let range = RangeRequest { keys_only: true, limit: 1, ..RangeRequest::default() };
        // The read has no credentials.
        ctx.queue_linearizable_read(to, ReadOperation::Range(range, proto::Metadata::default()));
        None
    }
}

pub(super) fn handle_version(ctx: &ServiceContext<'_>, http_call: &HttpCall<'_>) -> HttpResponse {
    if http_call.request.method != "GET" {
        return HttpResponse::method_not_allowed("GET");
    }
    let server = ctx.flags.version();
    let cluster = ctx.state.membership().cluster_version();
    let cluster = cluster.unwrap_or("not_decided");
    let storage = if ctx.flags.profile >= Profile::V3_6 {
        format!(",\"storage\":\"{}\"", ctx.state.storage_version())
    } else {
        String::new()
    };
    let body = format!("{{\"etcdserver\":\"{server}\",\"etcdcluster\":\"{cluster}\"{storage}}}");
    HttpResponse::json(200, body)
}

/// Go's `expvar`, without the runtime's `memstats` and the leader's `progress`.
pub(super) fn handle_vars(ctx: &ServiceContext<'_>, http_call: &HttpCall<'_>) -> HttpResponse {
    if http_call.request.method != "GET" {
        return HttpResponse::method_not_allowed("GET");
    }
    let state = match ctx.raft.role() {
        Role::Leader => "Leader",
        Role::Candidate => "Candidate",
        Role::PreCandidate => "PreCandidate",
        Role::Follower | Role::Learner => "Follower",
    };
    let body = format!(
        "{{\n\"file_descriptor_limit\": {},\n\"raft.status\": {{\"id\":\"{:x}\",\"term\":{},\
         \"vote\":\"{:x}\",\"commit\":{},\"lead\":\"{:x}\",\"raftState\":\"State{state}\",\"applied\":{}}}\n}}\n",
        super::metrics::FILES_MAX,
        ctx.member_id,
        ctx.raft.term(),
        ctx.raft.vote(),
        ctx.raft.commit_index(),
        ctx.raft.leader().unwrap_or(0),
        ctx.state.applied_index(),
    );
    HttpResponse::new(200, "application/json; charset=utf-8", body)
}

/// Since 3.5 the response includes the reason.
pub(super) fn health_response(
    ctx: &mut ServiceContext<'_>,
    reason: Option<String>,
) -> HttpResponse {
    let health = reason.is_none();
    if let Some((_, error)) = reason.as_ref().and_then(|reason| reason.split_once(" ERROR:")) {
        ctx.out.log(LogMessage::HealthReadFailed, &[&error]);
    }
    let checks = &mut ctx.counters.health_checks;
    *(if health { &mut checks.successes } else { &mut checks.failures }) += 1;
    let reason = match ctx.flags.profile {
        Profile::V3_3 | Profile::V3_4 => String::new(),
        _ => {
            format!(",\"reason\":{}", v2store::json_string(&reason.unwrap_or_default()))
        }
    };
    let body = format!("{{\"health\":\"{health}\"{reason}}}");
    ctx.out.log(if health { LogMessage::HealthOk } else { LogMessage::HealthError }, &[&body]);
    if health { HttpResponse::text(200, body) } else { HttpResponse::error(503, &body) }
}

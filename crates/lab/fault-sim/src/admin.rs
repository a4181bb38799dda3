//! Administrative agents: they log users in, manage users and roles, and free space after a NOSPACE
//! alarm.
//!
//! Each works through a list of steps, one call at a time, and retries until it gets a response.

use bytes::Bytes;
use lab::Micros;
use prost::Message;
use proto::authpb::Permission;
use proto::authpb::permission::Type;
use proto::etcdserverpb::alarm_request::AlarmAction;
use proto::etcdserverpb::*;
use proto::method;

use super::host::{Agent, CallEvent};
use super::ops::{build_alarm_request, encode_message};
use super::rng::Rng;
use super::shared::{AgentContext, Outcome, Phase, User};

const TIMEOUT_US: Micros = 8_000_000;
const BACK_OFF_US: Micros = 200_000;
/// How often to check, at the end of a run, whether space must be freed again.
const POLL_US: Micros = 500_000;

/// One call at a time.
struct Caller {
    rng: Rng,
    call: Option<u64>,
    wake_us: Option<Micros>,
}

impl Caller {
    fn new(mut rng: Rng) -> Self {
        let wake_us = Some(rng.in_range(1_000_000, 5_000_000));
        Caller { rng, call: None, wake_us }
    }

    fn send_request(
        &mut self,
        now: Micros,
        address: Option<String>,
        path: &str,
        request: Bytes,
        ctx: &mut AgentContext<'_>,
    ) {
        let address = address.unwrap_or_else(|| ctx.shared.random_endpoint(&mut self.rng));
        self.call = Some(ctx.call(address, User::Root, path, request));
        self.wake_us = Some(now + TIMEOUT_US);
    }

    /// Cancels the open call, which has timed out. Returns whether there was one.
    fn cancel_timed_out(
        &mut self,
        now: Micros,
        name: &'static str,
        ctx: &mut AgentContext<'_>,
    ) -> bool {
        let Some(call) = self.call.take() else { return false };
        ctx.cancel(call);
        ctx.shared.count_outcome(name, Outcome::Unknown);
        self.wake_us = Some(now + BACK_OFF_US);
        true
    }

    /// The result of the open call, or `None` for any other input. An `Err` indicates whether the
    /// call may have taken effect.
    fn take_result(
        &mut self,
        now: Micros,
        call: u64,
        event: CallEvent,
        name: &'static str,
        ctx: &mut AgentContext<'_>,
    ) -> Option<Result<Bytes, Outcome>> {
        self.call.take_if(|open| *open == call)?;
        self.wake_us = Some(now + BACK_OFF_US);
        let result = match event {
            CallEvent::Reply(Ok(reply)) => Ok(reply),
            CallEvent::Reply(Err(status)) => {
                ctx.shared.record_failure(name, User::Root, &status);
                Err(Outcome::Failed)
            }
            CallEvent::Refused => Err(Outcome::Failed),
            CallEvent::Lost | CallEvent::Message(_) => Err(Outcome::Unknown),
        };
        ctx.shared.count_outcome(name, result.as_ref().err().copied().unwrap_or(Outcome::Done));
        Some(result)
    }
}

/// Logs users in who were refused.
pub(crate) struct LoginAgent {
    caller: Caller,
    user: User,
}

impl LoginAgent {
    pub(crate) fn new(rng: Rng) -> Self {
        LoginAgent { caller: Caller::new(rng), user: User::Root }
    }
}

impl Agent for LoginAgent {
    fn next_wake(&self) -> Option<Micros> {
        self.caller.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        if self.caller.cancel_timed_out(now, "login", ctx) {
            return;
        }
        self.caller.wake_us = Some(now + BACK_OFF_US);
        // Alternate between the users, so that one failing login does not starve the other.
        let other = if self.user == User::Root { User::Limited } else { User::Root };
        let wanted = &ctx.shared.logins_wanted;
        let Some(user) = [other, self.user].into_iter().find(|user| wanted.contains(user)) else {
            return;
        };
        self.user = user;
        let request =
            AuthenticateRequest { name: user.name().into(), password: user.name().into() };
        self.caller.send_request(
            now,
            None,
            method::auth::AUTHENTICATE,
            encode_message(&request),
            ctx,
        );
    }

    fn handle_event(
        &mut self,
        now: Micros,
        call: u64,
        event: CallEvent,
        ctx: &mut AgentContext<'_>,
    ) {
        match self.caller.take_result(now, call, event, "login", ctx) {
            Some(Ok(reply)) => {
                if let Ok(response) = AuthenticateResponse::decode(reply) {
                    ctx.shared.record_token(self.user, response.token);
                }
            }
            // Auth may have been disabled, which invalidates all tokens, or the user may not exist.
            // A client that still needs a token requests a new login.
            Some(Err(Outcome::Failed)) => ctx.shared.forget_token(self.user),
            _ => {}
        }
    }
}

/// Creates users and roles, enables auth, changes permissions during the run, and disables auth.
pub(crate) struct AuthAgent {
    caller: Caller,
    step: usize,
    enabled: bool,
    changes_left: u64,
}

const SETUP_STEPS: usize = 7;

impl AuthAgent {
    pub(crate) fn new(rng: Rng) -> Self {
        AuthAgent { caller: Caller::new(rng), step: 0, enabled: false, changes_left: 0 }
    }

    fn user_add_request(name: &str) -> Bytes {
        let password = name.to_owned();
        let name = name.to_owned();
        encode_message(&AuthUserAddRequest { name, password, ..AuthUserAddRequest::default() })
    }

    fn grant_role_request(user: &str, role: &str) -> Bytes {
        encode_message(&AuthUserGrantRoleRequest { user: user.into(), role: role.into() })
    }

    fn grant_permission_request(kind: Type, key: &'static str, range_end: &'static str) -> Bytes {
        let perm =
            Permission { perm_type: kind as i32, key: key.into(), range_end: range_end.into() };
        encode_message(&AuthRoleGrantPermissionRequest { name: "limited".into(), perm: Some(perm) })
    }

    fn run_setup_step(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let role = |name: &str| encode_message(&AuthRoleAddRequest { name: name.into() });
        let (path, request) = match self.step {
            0 => (method::auth::USER_ADD, AuthAgent::user_add_request("root")),
            1 => (method::auth::ROLE_ADD, role("root")),
            2 => (method::auth::USER_GRANT_ROLE, AuthAgent::grant_role_request("root", "root")),
            3 => (method::auth::ROLE_ADD, role("limited")),
            4 => (
                method::auth::ROLE_GRANT_PERMISSION,
                AuthAgent::grant_permission_request(Type::Readwrite, "k/", "k0"),
            ),
            5 => (method::auth::USER_ADD, AuthAgent::user_add_request("limited")),
            _ => {
                (method::auth::USER_GRANT_ROLE, AuthAgent::grant_role_request("limited", "limited"))
            }
        };
        self.caller.send_request(now, None, path, request, ctx);
    }

    fn change_permissions(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let (path, request) = match self.caller.rng.below(6) {
            0 => (
                method::auth::USER_REVOKE_ROLE,
                encode_message(&AuthUserRevokeRoleRequest {
                    name: "limited".into(),
                    role: "limited".into(),
                }),
            ),
            1 | 2 => {
                (method::auth::USER_GRANT_ROLE, AuthAgent::grant_role_request("limited", "limited"))
            }
            3 => (
                method::auth::ROLE_GRANT_PERMISSION,
                AuthAgent::grant_permission_request(Type::Read, "k/", "k0"),
            ),
            4 => (
                method::auth::ROLE_GRANT_PERMISSION,
                AuthAgent::grant_permission_request(Type::Write, "k/0", "k/5"),
            ),
            _ => (method::auth::USER_LIST, encode_message(&AuthUserListRequest {})),
        };
        self.caller.send_request(now, None, path, request, ctx);
    }
}

impl Agent for AuthAgent {
    fn next_wake(&self) -> Option<Micros> {
        self.caller.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        if self.caller.cancel_timed_out(now, "auth", ctx) {
            return;
        }
        if ctx.shared.phase == Phase::Last && !ctx.shared.auth_to_undo {
            self.caller.wake_us = None;
        } else if self.step < SETUP_STEPS {
            self.run_setup_step(now, ctx);
        } else if ctx.shared.phase == Phase::Last || (self.enabled && self.changes_left == 0) {
            let request = encode_message(&AuthDisableRequest {});
            self.caller.send_request(now, None, method::auth::AUTH_DISABLE, request, ctx);
        } else if !self.enabled {
            ctx.shared.auth_to_undo = true;
            let request = encode_message(&AuthEnableRequest {});
            self.caller.send_request(now, None, method::auth::AUTH_ENABLE, request, ctx);
        } else {
            self.changes_left -= 1;
            self.change_permissions(now, ctx);
        }
    }

    fn handle_event(
        &mut self,
        now: Micros,
        call: u64,
        event: CallEvent,
        ctx: &mut AgentContext<'_>,
    ) {
        let Some(result) = self.caller.take_result(now, call, event, "auth", ctx) else { return };
        let disabling = ctx.shared.phase == Phase::Last || (self.enabled && self.changes_left == 0);
        if self.step < SETUP_STEPS {
            // A repeated step is refused, which also means that it is done.
            self.step += usize::from(!matches!(result, Err(Outcome::Unknown)));
        } else if disabling && result.is_ok() {
            self.enabled = false;
            ctx.shared.auth_to_undo = false;
            self.caller.wake_us = Some(now + self.caller.rng.in_range(1_000_000, 4_000_000));
        } else if !disabling && !self.enabled {
            self.enabled = result.is_ok();
            self.changes_left = self.caller.rng.in_range(2, 12);
        } else if self.enabled {
            self.caller.wake_us = Some(now + self.caller.rng.in_range(100_000, 1_500_000));
        }
    }
}

/// Repeatedly frees space and disarms the alarm.
pub(crate) struct QuotaAgent {
    caller: Caller,
    steps: Vec<Step>,
}

enum Step {
    /// At the end of a run, the remaining data must fit in the quota.
    DeleteAll,
    Compact,
    Defragment(String),
    List,
    Disarm(u64),
}

impl QuotaAgent {
    pub(crate) fn new(rng: Rng) -> Self {
        QuotaAgent { caller: Caller::new(rng), steps: Vec::new() }
    }
}

impl Agent for QuotaAgent {
    fn next_wake(&self) -> Option<Micros> {
        self.caller.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        if self.caller.cancel_timed_out(now, "make room", ctx) {
            return;
        }
        let Some(step) = self.steps.last() else {
            if ctx.shared.phase == Phase::Last && !ctx.shared.alarms_to_undo {
                self.caller.wake_us = Some(now + POLL_US);
                return;
            }
            let defragment = ctx.shared.endpoints.iter().cloned().map(Step::Defragment);
            self.steps = vec![Step::List];
            self.steps.extend(defragment);
            self.steps.push(Step::Compact);
            if ctx.shared.phase == Phase::Last {
                self.steps.push(Step::DeleteAll);
            }
            let most_us = if ctx.shared.phase == Phase::Last { 100_000 } else { 4_000_000 };
            self.caller.wake_us = Some(now + self.caller.rng.in_range(50_000, most_us));
            return;
        };
        match step {
            Step::DeleteAll => {
                // Everything except `a/`, because deleting a lock's key would release the lock.
                let key = Bytes::from_static(b"b");
                let range_end = vec![0].into();
                let request = DeleteRangeRequest { key, range_end, prev_kv: false };
                self.caller.send_request(
                    now,
                    None,
                    method::kv::DELETE_RANGE,
                    encode_message(&request),
                    ctx,
                );
            }
            Step::Compact => {
                let revision = ctx.shared.revision;
                let request = encode_message(&CompactionRequest { revision, physical: true });
                self.caller.send_request(now, None, method::kv::COMPACT, request, ctx);
            }
            Step::Defragment(address) => {
                let request = encode_message(&DefragmentRequest {});
                let address = Some(address.clone());
                self.caller.send_request(
                    now,
                    address,
                    method::maintenance::DEFRAGMENT,
                    request,
                    ctx,
                );
            }
            Step::List => {
                let request = encode_message(&build_alarm_request(AlarmAction::Get, 0));
                self.caller.send_request(now, None, method::maintenance::ALARM, request, ctx);
            }
            Step::Disarm(member) => {
                let request =
                    encode_message(&build_alarm_request(AlarmAction::Deactivate, *member));
                self.caller.send_request(now, None, method::maintenance::ALARM, request, ctx);
            }
        }
    }

    fn handle_event(
        &mut self,
        now: Micros,
        call: u64,
        event: CallEvent,
        ctx: &mut AgentContext<'_>,
    ) {
        let Some(result) = self.caller.take_result(now, call, event, "make room", ctx) else {
            return;
        };
        if let Ok(reply) = &result {
            ctx.shared.record_revision(reply);
        }
        let step = self.steps.pop();
        let (Some(Step::List), Ok(reply)) = (&step, &result) else {
            if matches!(step, Some(Step::Disarm(_)) if result.is_err()) {
                self.steps.extend(step);
            }
            return;
        };
        let Ok(response) = AlarmResponse::decode(reply.clone()) else { return };
        if !response.alarms.is_empty() {
            ctx.shared.count_outcome("alarm seen", Outcome::Done);
        }
        let raised = response.alarms.iter().map(|alarm| Step::Disarm(alarm.member_id));
        self.steps.extend(raised);
        if self.steps.is_empty() {
            ctx.shared.alarms_to_undo = false;
            self.caller.wake_us = Some(now + 1_000_000);
        }
    }
}

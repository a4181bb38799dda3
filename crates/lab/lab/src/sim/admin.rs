//! Administrative agents: they log users in, manage users and roles, and free space after a NOSPACE
//! alarm.
//!
//! Each works through a list of steps, one call at a time, and retries until it gets a response.

use bytes::Bytes;
use prost::Message;
use proto::authpb::Permission;
use proto::authpb::permission::Type;
use proto::etcdserverpb::alarm_request::AlarmAction;
use proto::etcdserverpb::*;
use proto::method;

use super::host::{Agent, CallEvent};
use super::ops::{alarm, encoded};
use super::rng::Rng;
use super::view::{AgentContext, Outcome, Phase, User};
use crate::Micros;

const TIMEOUT_US: Micros = 8_000_000;
const BACK_OFF_US: Micros = 200_000;
/// How often to check, at the end of a run, whether space must be freed again.
const LOOK_US: Micros = 500_000;

/// One call at a time.
struct Caller {
    rng: Rng,
    call: Option<u64>,
    wake_us: Option<Micros>,
}

impl Caller {
    fn new(mut rng: Rng) -> Self {
        let wake_us = Some(rng.within(1_000_000, 5_000_000));
        Caller { rng, call: None, wake_us }
    }

    fn ask(
        &mut self,
        now: Micros,
        address: Option<String>,
        path: &str,
        request: Bytes,
        ctx: &mut AgentContext<'_>,
    ) {
        let address = address.unwrap_or_else(|| ctx.view.some_endpoint(&mut self.rng));
        self.call = Some(ctx.call(address, User::Root, path, request));
        self.wake_us = Some(now + TIMEOUT_US);
    }

    /// Cancels the open call, which has timed out. Returns whether there was one.
    fn gave_up(&mut self, now: Micros, name: &'static str, ctx: &mut AgentContext<'_>) -> bool {
        let Some(call) = self.call.take() else { return false };
        ctx.cancel(call);
        ctx.view.count(name, Outcome::Unknown);
        self.wake_us = Some(now + BACK_OFF_US);
        true
    }

    /// The result of the open call, or `None` for any other input. An `Err` indicates whether the
    /// call may have taken effect.
    fn answer(
        &mut self,
        now: Micros,
        call: u64,
        heard: CallEvent,
        name: &'static str,
        ctx: &mut AgentContext<'_>,
    ) -> Option<Result<Bytes, Outcome>> {
        self.call.take_if(|open| *open == call)?;
        self.wake_us = Some(now + BACK_OFF_US);
        let result = match heard {
            CallEvent::Reply(Ok(reply)) => Ok(reply),
            CallEvent::Reply(Err(status)) => {
                ctx.view.learn_failure(name, User::Root, &status);
                Err(Outcome::Failed)
            }
            CallEvent::Refused => Err(Outcome::Failed),
            CallEvent::Lost | CallEvent::Message(_) => Err(Outcome::Unknown),
        };
        ctx.view.count(name, result.as_ref().err().copied().unwrap_or(Outcome::Done));
        Some(result)
    }
}

/// Logs users in who were refused.
pub(crate) struct Login {
    caller: Caller,
    user: User,
}

impl Login {
    pub(crate) fn new(rng: Rng) -> Self {
        Login { caller: Caller::new(rng), user: User::Root }
    }
}

impl Agent for Login {
    fn next_wake(&self) -> Option<Micros> {
        self.caller.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        if self.caller.gave_up(now, "login", ctx) {
            return;
        }
        self.caller.wake_us = Some(now + BACK_OFF_US);
        // Alternate between the users, so that one failing login does not starve the other.
        let other = if self.user == User::Root { User::Limited } else { User::Root };
        let wanted = &ctx.view.logins_wanted;
        let Some(user) = [other, self.user].into_iter().find(|user| wanted.contains(user)) else {
            return;
        };
        self.user = user;
        let request =
            AuthenticateRequest { name: user.name().into(), password: user.name().into() };
        self.caller.ask(now, None, method::auth::AUTHENTICATE, encoded(&request), ctx);
    }

    fn hear(&mut self, now: Micros, call: u64, heard: CallEvent, ctx: &mut AgentContext<'_>) {
        match self.caller.answer(now, call, heard, "login", ctx) {
            Some(Ok(reply)) => {
                if let Ok(response) = AuthenticateResponse::decode(reply) {
                    ctx.view.learn_token(self.user, response.token);
                }
            }
            // Auth may have been disabled, which invalidates all tokens, or the user may not exist.
            // A client that still needs a token requests a new login.
            Some(Err(Outcome::Failed)) => ctx.view.forget_token(self.user),
            _ => {}
        }
    }
}

/// Creates users and roles, enables auth, changes permissions during the run, and disables auth.
pub(crate) struct Auth {
    caller: Caller,
    step: usize,
    enabled: bool,
    changes_left: u64,
}

const SETUP_STEPS: usize = 7;

impl Auth {
    pub(crate) fn new(rng: Rng) -> Self {
        Auth { caller: Caller::new(rng), step: 0, enabled: false, changes_left: 0 }
    }

    fn user(name: &str) -> Bytes {
        let (name, password) = (name.to_owned(), name.to_owned());
        encoded(&AuthUserAddRequest { name, password, ..AuthUserAddRequest::default() })
    }

    fn grant_role(user: &str, role: &str) -> Bytes {
        encoded(&AuthUserGrantRoleRequest { user: user.into(), role: role.into() })
    }

    fn permission(kind: Type, key: &'static str, range_end: &'static str) -> Bytes {
        let perm =
            Permission { perm_type: kind as i32, key: key.into(), range_end: range_end.into() };
        encoded(&AuthRoleGrantPermissionRequest { name: "limited".into(), perm: Some(perm) })
    }

    fn setup(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let role = |name: &str| encoded(&AuthRoleAddRequest { name: name.into() });
        let (path, request) = match self.step {
            0 => (method::auth::USER_ADD, Auth::user("root")),
            1 => (method::auth::ROLE_ADD, role("root")),
            2 => (method::auth::USER_GRANT_ROLE, Auth::grant_role("root", "root")),
            3 => (method::auth::ROLE_ADD, role("limited")),
            4 => {
                (method::auth::ROLE_GRANT_PERMISSION, Auth::permission(Type::Readwrite, "k/", "k0"))
            }
            5 => (method::auth::USER_ADD, Auth::user("limited")),
            _ => (method::auth::USER_GRANT_ROLE, Auth::grant_role("limited", "limited")),
        };
        self.caller.ask(now, None, path, request, ctx);
    }

    fn change(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        let (path, request) = match self.caller.rng.below(6) {
            0 => (
                method::auth::USER_REVOKE_ROLE,
                encoded(&AuthUserRevokeRoleRequest {
                    name: "limited".into(),
                    role: "limited".into(),
                }),
            ),
            1 | 2 => (method::auth::USER_GRANT_ROLE, Auth::grant_role("limited", "limited")),
            3 => (method::auth::ROLE_GRANT_PERMISSION, Auth::permission(Type::Read, "k/", "k0")),
            4 => (method::auth::ROLE_GRANT_PERMISSION, Auth::permission(Type::Write, "k/0", "k/5")),
            _ => (method::auth::USER_LIST, encoded(&AuthUserListRequest {})),
        };
        self.caller.ask(now, None, path, request, ctx);
    }
}

impl Agent for Auth {
    fn next_wake(&self) -> Option<Micros> {
        self.caller.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        if self.caller.gave_up(now, "auth", ctx) {
            return;
        }
        if ctx.view.phase == Phase::Last && !ctx.view.auth_to_undo {
            self.caller.wake_us = None;
        } else if self.step < SETUP_STEPS {
            self.setup(now, ctx);
        } else if ctx.view.phase == Phase::Last || (self.enabled && self.changes_left == 0) {
            let request = encoded(&AuthDisableRequest {});
            self.caller.ask(now, None, method::auth::AUTH_DISABLE, request, ctx);
        } else if !self.enabled {
            ctx.view.auth_to_undo = true;
            let request = encoded(&AuthEnableRequest {});
            self.caller.ask(now, None, method::auth::AUTH_ENABLE, request, ctx);
        } else {
            self.changes_left -= 1;
            self.change(now, ctx);
        }
    }

    fn hear(&mut self, now: Micros, call: u64, heard: CallEvent, ctx: &mut AgentContext<'_>) {
        let Some(result) = self.caller.answer(now, call, heard, "auth", ctx) else { return };
        let disabling = ctx.view.phase == Phase::Last || (self.enabled && self.changes_left == 0);
        if self.step < SETUP_STEPS {
            // A repeated step is refused, which also means that it is done.
            self.step += usize::from(!matches!(result, Err(Outcome::Unknown)));
        } else if disabling && result.is_ok() {
            self.enabled = false;
            ctx.view.auth_to_undo = false;
            self.caller.wake_us = Some(now + self.caller.rng.within(1_000_000, 4_000_000));
        } else if !disabling && !self.enabled {
            self.enabled = result.is_ok();
            self.changes_left = self.caller.rng.within(2, 12);
        } else if self.enabled {
            self.caller.wake_us = Some(now + self.caller.rng.within(100_000, 1_500_000));
        }
    }
}

/// Repeatedly frees space and disarms the alarm.
pub(crate) struct Space {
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

impl Space {
    pub(crate) fn new(rng: Rng) -> Self {
        Space { caller: Caller::new(rng), steps: Vec::new() }
    }
}

impl Agent for Space {
    fn next_wake(&self) -> Option<Micros> {
        self.caller.wake_us
    }

    fn wake(&mut self, now: Micros, ctx: &mut AgentContext<'_>) {
        if self.caller.gave_up(now, "make room", ctx) {
            return;
        }
        let Some(step) = self.steps.last() else {
            if ctx.view.phase == Phase::Last && !ctx.view.alarms_to_undo {
                self.caller.wake_us = Some(now + LOOK_US);
                return;
            }
            let defragment = ctx.view.endpoints.iter().cloned().map(Step::Defragment);
            self.steps = vec![Step::List];
            self.steps.extend(defragment);
            self.steps.push(Step::Compact);
            if ctx.view.phase == Phase::Last {
                self.steps.push(Step::DeleteAll);
            }
            let most_us = if ctx.view.phase == Phase::Last { 100_000 } else { 4_000_000 };
            self.caller.wake_us = Some(now + self.caller.rng.within(50_000, most_us));
            return;
        };
        match step {
            Step::DeleteAll => {
                // Everything except `a/`, because deleting a lock's key would release the lock.
                let (key, range_end) = (Bytes::from_static(b"b"), vec![0].into());
                let request = DeleteRangeRequest { key, range_end, prev_kv: false };
                self.caller.ask(now, None, method::kv::DELETE_RANGE, encoded(&request), ctx);
            }
            Step::Compact => {
                let revision = ctx.view.revision;
                let request = encoded(&CompactionRequest { revision, physical: true });
                self.caller.ask(now, None, method::kv::COMPACT, request, ctx);
            }
            Step::Defragment(address) => {
                let request = encoded(&DefragmentRequest {});
                let address = Some(address.clone());
                self.caller.ask(now, address, method::maintenance::DEFRAGMENT, request, ctx);
            }
            Step::List => {
                let request = encoded(&alarm(AlarmAction::Get, 0));
                self.caller.ask(now, None, method::maintenance::ALARM, request, ctx);
            }
            Step::Disarm(member) => {
                let request = encoded(&alarm(AlarmAction::Deactivate, *member));
                self.caller.ask(now, None, method::maintenance::ALARM, request, ctx);
            }
        }
    }

    fn hear(&mut self, now: Micros, call: u64, heard: CallEvent, ctx: &mut AgentContext<'_>) {
        let Some(result) = self.caller.answer(now, call, heard, "make room", ctx) else { return };
        if let Ok(reply) = &result {
            ctx.view.learn_revision(reply);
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
            ctx.view.count("alarm seen", Outcome::Done);
        }
        let raised = response.alarms.iter().map(|alarm| Step::Disarm(alarm.member_id));
        self.steps.extend(raised);
        if self.steps.is_empty() {
            ctx.view.alarms_to_undo = false;
            self.caller.wake_us = Some(now + 1_000_000);
        }
    }
}

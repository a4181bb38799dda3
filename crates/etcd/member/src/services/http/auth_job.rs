//! Changes to v2 users and roles, each a sequence of requests through the log (`v2auth/auth.go`,
//! `v2auth/auth_requests.go`).
//!
//! A job reads records, decides, and then writes. Before a process's first write it creates the
//! auth directories, which may already exist.

use std::collections::VecDeque;

use proto::Status;
use proto::etcdserverpb::Request;
use v2store::{Code, Error};

use super::access::{is_v2_auth_enabled, map_not_found, parse_role, parse_user};
use super::auth::{auth_response, json_line_response};
use super::records::{GUEST, ROOT, Role, User, V2AuthError};
use super::{HttpCall, HttpResponse, HttpService, ImmediateResponse, PendingCall};
use crate::CallId;
use crate::services::context::ServiceContext;
use crate::services::proposals::{Recipient, Waiter};
use crate::state::{PERMS, V2Result};

/// The requested operation.
pub(super) enum Op {
    Enable,
    Disable,
    /// A new user, or changes of one.
    PutUser(User),
    DeleteUser(String),
    /// A new role, or grants and revocations.
    PutRole(Role),
    DeleteRole(String),
}

/// A change in progress.
pub(super) struct AuthJob {
    op: Op,
    stage: Stage,
}

enum Stage {
    Reading {
        found: Vec<Result<String, V2AuthError>>,
    },
    Writing {
        /// The remaining writes; the first is in flight.
        remaining: VecDeque<Request>,
        /// How many of them create directories.
        dir_writes: usize,
        response: HttpResponse,
    },
}

impl Op {
    /// The next record to read through the log.
    fn next_read(&self, found: &[Result<String, V2AuthError>]) -> Option<String> {
        match (self, found) {
            (Op::PutUser(user), []) if user.is_update() || user.may_exist() => {
                Some(format!("users/{}", user.user))
            }
            // etcd checks that the user exists, then reads it again to update it.
            (Op::PutUser(user), [Ok(_)]) if !user.is_update() => {
                Some(format!("users/{}", user.user))
            }
            (Op::PutRole(role), []) if role.is_update() && role.role != ROOT => {
                Some(format!("roles/{}", role.role))
            }
            (Op::Enable, []) => Some(format!("users/{ROOT}")),
            (Op::Enable, [Ok(_)]) => Some(format!("roles/{GUEST}")),
            _ => None,
        }
    }

    /// The error to report when the last write failed.
    fn write_error(&self, error: Error) -> V2AuthError {
        let exists = error.code == Code::NodeExist;
        let failure = V2AuthError::V2(error);
        match self {
            Op::PutUser(user) if exists => {
                V2AuthError::Auth(409, format!("User {} already exists.", user.user))
            }
            Op::PutRole(role) if exists => {
                V2AuthError::Auth(409, format!("Role {} already exists.", role.role))
            }
            Op::Enable if exists => V2AuthError::Auth(409, format!("Role {GUEST} already exists.")),
            Op::DeleteUser(name) => map_not_found(failure, &format!("User {name} does not exist")),
            Op::DeleteRole(name) => map_not_found(failure, &format!("Role {name} doesn't exist.")),
            _ => failure,
        }
    }
}

impl User {
    fn is_update(&self) -> bool {
        !self.grant.is_empty() || !self.revoke.is_empty()
    }

    /// Without roles it may be a new user or a new password.
    fn may_exist(&self) -> bool {
        self.roles.iter().flatten().next().is_none()
    }
}

impl HttpService {
    pub(super) fn start_auth_job(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        http_call: &HttpCall<'_>,
        op: Op,
    ) -> ImmediateResponse {
        let refused = match &op {
            Op::Enable if is_v2_auth_enabled(ctx) => Some((409, "already enabled".into())),
            Op::Disable if !is_v2_auth_enabled(ctx) => Some((409, "already disabled".into())),
            Op::DeleteUser(name) if is_v2_auth_enabled(ctx) && name == ROOT => {
                Some((403, "Cannot delete root user while auth is enabled.".into()))
            }
            Op::DeleteRole(name) if name == ROOT => Some((403, root_role_error())),
            Op::PutRole(role) if role.role == ROOT => Some((403, root_role_error())),
            _ => None,
        };
        if let Some((status, text)) = refused {
            return auth_response(ctx, Err(V2AuthError::Auth(status, text)));
        }
        self.advance_auth_job(
            ctx,
            http_call.call,
            AuthJob { op, stage: Stage::Reading { found: Vec::new() } },
        );
        None
    }

    /// Continues the job after one of its requests was applied or failed.
    pub(super) fn on_auth_job_result(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        mut job: AuthJob,
        done: Result<V2Result, Status>,
    ) {
        let result = match done {
            Ok(Ok(event)) => Ok(event),
            Ok(Err(error)) => Err(V2AuthError::V2(error)),
            Err(_) => Err(V2AuthError::Server),
        };
        match &mut job.stage {
            Stage::Reading { found } => {
                let value = |event: std::sync::Arc<v2store::Event>| event.node.value.clone();
                found.push(result.map(|event| event.and_then(value).unwrap_or_default()));
            }
            Stage::Writing { remaining, dir_writes, .. } => {
                remaining.pop_front();
                let was_ensuring = *dir_writes > 0;
                *dir_writes = dir_writes.saturating_sub(1);
                match result {
                    Err(V2AuthError::V2(error))
                        if was_ensuring && error.code == Code::NodeExist => {}
                    Err(V2AuthError::V2(error)) if !was_ensuring => {
                        return self.finish_auth_job(ctx, call, Err(job.op.write_error(error)));
                    }
                    Err(failure) => return self.finish_auth_job(ctx, call, Err(failure)),
                    Ok(_) => {}
                }
                self.auth_ensured |= was_ensuring && *dir_writes == 0;
            }
        }
        self.advance_auth_job(ctx, call, job);
    }

    #[cold]
    fn advance_auth_job(&mut self, ctx: &mut ServiceContext<'_>, call: CallId, mut job: AuthJob) {
        if let Stage::Reading { found } = &job.stage {
            if let Some(question) = job.op.next_read(found) {
                let request = resource_request("QGET", &question);
                return self.submit_auth_request(ctx, call, job, request);
            }
            match plan_writes(ctx, &job.op, found) {
                Ok((writes, response)) => {
                    let mut remaining = VecDeque::from(writes);
                    let dir_writes = if self.auth_ensured { 0 } else { DIRECTORIES.len() };
                    for directory in DIRECTORIES[..dir_writes].iter().rev() {
                        remaining.push_front(directory_request(directory));
                    }
                    job.stage = Stage::Writing { remaining, dir_writes, response };
                }
                Err(failure) => return self.finish_auth_job(ctx, call, Err(failure)),
            }
        }
        let Stage::Writing { remaining, response, .. } = &job.stage else { return };
        match remaining.front().cloned() {
            Some(request) => self.submit_auth_request(ctx, call, job, request),
            None => self.finish_auth_job(ctx, call, Ok(response.clone())),
        }
    }

    fn submit_auth_request(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        job: AuthJob,
        request: Request,
    ) {
        self.pending.insert(call, PendingCall::Auth(Box::new(job)));
        ctx.submit_v2(Waiter::Client(Recipient::Http(call)), request);
    }

    fn finish_auth_job(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        page: Result<HttpResponse, V2AuthError>,
    ) {
        if let Some(page) = auth_response(ctx, page) {
            self.respond(ctx, call, page);
        }
    }
}

/// Returns the writes to make and the response to send afterwards.
fn plan_writes(
    ctx: &mut ServiceContext<'_>,
    op: &Op,
    found: &[Result<String, V2AuthError>],
) -> Result<(Vec<Request>, HttpResponse), V2AuthError> {
    let last = || found.last().cloned().unwrap_or(Err(V2AuthError::Server));
    match op {
        Op::Enable => {
            if parse_user(ROOT, found.first().cloned().unwrap_or(Err(V2AuthError::Server))).is_err()
            {
                let text = "No root user available, please create one";
                return Err(V2AuthError::Auth(409, text.into()));
            }
            let mut writes = Vec::new();
            if parse_role(GUEST, last()).is_err() {
                let guest = Role::with_full_access(GUEST).to_json();
                writes.push(put_request(&format!("roles/{GUEST}"), guest, false));
            }
            writes.push(put_request("enabled", "true".into(), true));
            Ok((writes, HttpResponse::json(200, "")))
        }
        Op::Disable => {
            Ok((vec![put_request("enabled", "false".into(), true)], HttpResponse::json(200, "")))
        }
        Op::PutUser(user) => plan_user_writes(ctx, user, found),
        Op::DeleteUser(name) => {
            Ok((vec![delete_request(&format!("users/{name}"))], HttpResponse::json(200, "")))
        }
        Op::PutRole(role) if role.is_update() => {
            let old = parse_role(&role.role, last())?;
            let new = old.merge(role)?;
            if old == new {
                let text = "Role not updated. Use grant/revoke to update the role.";
                return Err(V2AuthError::Auth(400, text.into()));
            }
            let json = new.to_json();
            let write = put_request(&format!("roles/{}", new.role), json.clone(), true);
            Ok((vec![write], json_line_response(json)))
        }
        Op::PutRole(role) => {
            let json = role.to_json();
            let write = put_request(&format!("roles/{}", role.role), json.clone(), false);
            Ok((vec![write], HttpResponse { status: 201, ..json_line_response(json) }))
        }
        Op::DeleteRole(name) => {
            Ok((vec![delete_request(&format!("roles/{name}"))], HttpResponse::json(200, "")))
        }
    }
}

fn plan_user_writes(
    ctx: &mut ServiceContext<'_>,
    user: &User,
    found: &[Result<String, V2AuthError>],
) -> Result<(Vec<Request>, HttpResponse), V2AuthError> {
    let path = format!("users/{}", user.user);
    let first = found.first().cloned();
    let is_known = first.as_ref().is_some_and(Result::is_ok);
    let mut change = user.clone();
    if user.is_update() || is_known {
        let old =
            parse_user(&user.user, found.last().cloned().unwrap_or(Err(V2AuthError::Server)))?;
        if !change.password.is_empty() {
            change.password = hash_v2_password(ctx, &change.password);
        }
        let new = old.merge(&change)?;
        if old == new {
            let text = "User not updated. Use grant/revoke/password to update the user.";
            return Err(V2AuthError::Auth(400, text.into()));
        }
        let write = put_request(&path, new.to_json(), true);
        return Ok((vec![write], user_response(new)));
    }
    if user.password.is_empty() {
        let text = format!("Cannot create user {} with an empty password", user.user);
        return Err(V2AuthError::Auth(400, text));
    }
    change.password = hash_v2_password(ctx, &change.password);
    let new = change.with_root_role();
    let write = put_request(&path, new.to_json(), false);
    // A user with roles is created without a prior read, and etcd then returns 200 instead of 201.
    let status = if first.is_some() { 201 } else { 200 };
    Ok((vec![write], HttpResponse { status, ..user_response(new) }))
}

fn hash_v2_password(ctx: &mut ServiceContext<'_>, password: &str) -> String {
    ::auth::hash_password(password, ctx.flags.bcrypt_cost, ctx.requests.ids.random_bytes())
}

fn root_role_error() -> String {
    format!("Cannot modify role {ROOT}: is root role.")
}

/// Three directories and a record that must exist before any other write.
const DIRECTORIES: [&str; 4] = ["", "users", "roles", "enabled"];

fn directory_request(name: &str) -> Request {
    let request = resource_request("PUT", name);
    match name {
        "enabled" => Request { val: "false".into(), prev_exist: Some(false), ..request },
        _ => Request { dir: true, prev_exist: Some(false), ..request },
    }
}

fn resource_request(method: &str, name: &str) -> Request {
    let path = v2store::clean_path(&format!("{PERMS}/{name}"));
    Request { method: method.into(), path, ..Request::default() }
}

/// Creates a record, or updates one that must exist.
fn put_request(name: &str, json: String, is_there: bool) -> Request {
    Request { val: json, prev_exist: Some(is_there), ..resource_request("PUT", name) }
}

fn delete_request(name: &str) -> Request {
    Request { prev_exist: Some(true), ..resource_request("DELETE", name) }
}

fn user_response(user: User) -> HttpResponse {
    json_line_response(User { password: String::new(), ..user }.to_json())
}

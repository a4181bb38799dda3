//! Auth: users, roles and logins (`v3rpc/auth.go`, `Authenticate` in `etcdserver/v3_server.go`).

use bytes::Bytes;
use proto::etcdserverpb::{
    AuthUserAddRequest, AuthUserChangePasswordRequest, AuthenticateRequest, AuthenticateResponse,
    InternalAuthenticateRequest, InternalRaftRequest,
};
use proto::{Profile, Status, method};

use super::context::ServiceContext;
use super::proposals::{Recipient, Waiter};
use super::reads::ReadOperation;
use super::{Caller, Disposition, ServiceResult, decode, unknown_method_error};
use crate::body::Body;

pub(super) fn handle_call(
    ctx: &mut ServiceContext<'_>,
    caller: Caller<'_>,
    method: &str,
    body: Bytes,
) -> ServiceResult {
    if method == method::auth::AUTH_STATUS && ctx.flags.profile <= Profile::V3_4 {
        return Err(unknown_method_error(method));
    }
    macro_rules! through_the_log {
        ($($path:ident => $field:ident),* $(,)?) => {
            match method {
                $(method::auth::$path => InternalRaftRequest {
                    $field: Some(decode(body)?),
                    ..InternalRaftRequest::default()
                },)*
                method::auth::AUTHENTICATE => {
                    // First check the password after a linearizable read, then propose the login.
                    ctx.queue_linearizable_read(caller.to, ReadOperation::Password(decode(body)?));
                    return Ok(Disposition::Wait);
                }
                _ => return Err(unknown_method_error(method)),
            }
        };
    }
    let mut request = through_the_log! {
        AUTH_ENABLE => auth_enable,
        AUTH_DISABLE => auth_disable,
        AUTH_STATUS => auth_status,
        USER_ADD => auth_user_add,
        USER_GET => auth_user_get,
        USER_LIST => auth_user_list,
        USER_DELETE => auth_user_delete,
        USER_CHANGE_PASSWORD => auth_user_change_password,
        USER_GRANT_ROLE => auth_user_grant_role,
        USER_REVOKE_ROLE => auth_user_revoke_role,
        ROLE_ADD => auth_role_add,
        ROLE_GET => auth_role_get,
        ROLE_LIST => auth_role_list,
        ROLE_DELETE => auth_role_delete,
        ROLE_GRANT_PERMISSION => auth_role_grant_permission,
        ROLE_REVOKE_PERMISSION => auth_role_revoke_permission,
    };
    if let Some(add) = &mut request.auth_user_add {
        hash_user_add(ctx, add);
    }
    if let Some(change) = &mut request.auth_user_change_password {
        hash_change_password(ctx, change);
    }
    ctx.propose(caller, request)
}

/// Replaces the password with its hash, so that it never enters the log.
fn hash_user_add(ctx: &mut ServiceContext<'_>, add: &mut AuthUserAddRequest) {
    let cost = ctx.flags.bcrypt_cost;
    let salt = ctx.requests.ids.random_bytes();
    ::auth::hash_user_add(add, cost, salt);
}

/// Since 3.5 an empty password means no password: the user can no longer log in with one.
fn hash_change_password(ctx: &mut ServiceContext<'_>, change: &mut AuthUserChangePasswordRequest) {
    if ctx.flags.profile >= Profile::V3_5 && change.password.is_empty() {
        return;
    }
    let cost = ctx.flags.bcrypt_cost;
    let salt = ctx.requests.ids.random_bytes();
    ::auth::hash_change_password(change, cost, salt);
}

/// Checks the password and proposes the login. Called once all entries that were committed when the
/// request arrived are applied.
pub(super) fn log_in(
    ctx: &mut ServiceContext<'_>,
    to: Recipient,
    request: AuthenticateRequest,
) -> ServiceResult {
    let auth_revision = ctx.state.auth().check_password(&request.name, &request.password)?;
    let login = InternalAuthenticateRequest {
        name: request.name.clone(),
        password: String::new(),
        simple_token: ::auth::token_prefix(ctx.requests.ids.random_bytes()),
    };
    let waiter = Waiter::Login { to, request, auth_revision };
    let request = InternalRaftRequest {
        authenticate: Some(Box::new(login)),
        ..InternalRaftRequest::default()
    };
    ctx.submit_proposal(waiter, None, request);
    Ok(Disposition::Wait)
}

/// Issues the token for an applied login. Every member computes the same token and stores it
/// locally. A signed token is left to [`sign_token`], because only one member needs it.
pub(super) fn assign_token(
    ctx: &mut ServiceContext<'_>,
    login: &InternalAuthenticateRequest,
    index: u64,
) -> Result<Body, Status> {
    if ctx.clients.token_provider.is_some() {
        ctx.state.auth().check_login(&login.name)?;
        return Ok(Body::default());
    }
    let tokens = &mut ctx.clients.tokens;
    let response = ctx.state.auth().authenticate(tokens, login, index, ctx.now)?;
    Ok(Body::new(&response))
}

/// The response to a successful login: a token from the provider if there is one, else `simple`.
pub(super) fn sign_token(
    ctx: &ServiceContext<'_>,
    username: String,
    simple: Body,
) -> Result<Body, Status> {
    let Some(provider) = &ctx.clients.token_provider else { return Ok(simple) };
    let info = ::auth::AuthInfo { username, revision: ctx.state.auth().revision() };
    let token = provider.assign(&info, ctx.unix_ns())?;
    Ok(Body::new(&AuthenticateResponse { header: None, token }))
}

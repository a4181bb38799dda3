//! The auth store: whether auth is on, its revision, and the users and roles.
//!
//! Mirrors `authStore` in etcd's `server/auth/store.go`. The requests about users are in `user.rs`,
//! those about roles in `role.rs`. etcd reads users and roles from the backend each time; here they
//! are two ordered maps, and `bucket.rs` turns them into the backend's bytes and back.

use std::collections::BTreeMap;

use proto::authpb::{Role, User};
use proto::etcdserverpb::{
    AuthDisableRequest, AuthDisableResponse, AuthEnableRequest, AuthEnableResponse,
    AuthStatusRequest, AuthStatusResponse, AuthenticateResponse, InternalAuthenticateRequest,
};

use crate::{Error, Micros, ROOT, RangePermissions, SimpleTokens, token, verify};

/// The patch releases of etcd whose behaviour the store follows.
///
/// This is configuration: it is not stored in the buckets and must be the same on all members. The
/// permission bypasses of early releases (nested transactions, `prev_kv`, leases of puts) are
/// always closed, as in the fixed releases.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum PatchLevel {
    /// 3.4.23 and 3.5.1, as recorded: permissions on empty ranges are accepted, and RoleGet
    /// reports only root's explicit grants.
    #[default]
    Early,
    /// The latest of each line: a permission on an empty range is refused.
    Late,
    /// 3.7: like `Late`, and AuthStatus no longer needs root.
    V3_7,
}

/// Users, roles, whether auth is on, and the auth revision.
///
/// Every method that takes a request is deterministic: the same requests in the same order give the
/// same store on every member. Responses carry no header; the member fills it.
#[derive(Clone, Debug, PartialEq)]
pub struct AuthStore {
    pub(crate) patch_level: PatchLevel,
    /// `None` until auth was enabled for the first time: the backend has no such key before.
    pub(crate) enabled: Option<bool>,
    pub(crate) revision: u64,
    pub(crate) users: BTreeMap<String, User>,
    pub(crate) roles: BTreeMap<String, Role>,
    /// A cache derived from `users` and `roles`, rebuilt for the affected users on every change.
    pub(crate) permissions: BTreeMap<String, RangePermissions>,
}

/// No users, no roles, auth off, auth revision 1.
impl Default for AuthStore {
    fn default() -> Self {
        AuthStore {
            patch_level: PatchLevel::default(),
            enabled: None,
            revision: 1,
            users: BTreeMap::new(),
            roles: BTreeMap::new(),
            permissions: BTreeMap::new(),
        }
    }
}

impl AuthStore {
    /// The same store, following other patch releases from now on.
    pub fn with_patch_level(self, patch_level: PatchLevel) -> Self {
        AuthStore { patch_level, ..self }
    }

    /// Whether permissions are checked at all.
    pub fn is_enabled(&self) -> bool {
        self.enabled.unwrap_or(false)
    }

    /// The auth revision: goes up with every change of users or roles, never down.
    pub fn revision(&self) -> u64 {
        self.revision
    }

    /// Names of all users, sorted.
    pub fn users(&self) -> impl Iterator<Item = &str> {
        self.users.keys().map(String::as_str)
    }

    /// Names of all roles, sorted.
    pub fn roles(&self) -> impl Iterator<Item = &str> {
        self.roles.keys().map(String::as_str)
    }

    /// Turns auth on; the auth revision stays.
    ///
    /// # Errors
    /// Without a user `root`, or while it lacks the role `root`. Enabling twice is no error.
    pub fn auth_enable(&mut self, _: &AuthEnableRequest) -> Result<AuthEnableResponse, Error> {
        if !self.is_enabled() {
            let root = self.users.get(ROOT).ok_or(Error::RootUserNotExist)?;
            if !has_role(root, ROOT) {
                return Err(Error::RootRoleNotExist);
            }
            self.enabled = Some(true);
        }
        Ok(AuthEnableResponse::default())
    }

    /// Turns auth off; the auth revision goes up if it was on.
    ///
    /// # Errors
    /// None.
    pub fn auth_disable(&mut self, _: &AuthDisableRequest) -> Result<AuthDisableResponse, Error> {
        if self.is_enabled() {
            self.enabled = Some(false);
            self.commit_revision();
        }
        Ok(AuthDisableResponse::default())
    }

    /// Whether auth is on, and the auth revision.
    ///
    /// # Errors
    /// None.
    pub fn auth_status(&self, _: &AuthStatusRequest) -> Result<AuthStatusResponse, Error> {
        Ok(AuthStatusResponse {
            header: None,
            enabled: self.is_enabled(),
            auth_revision: self.revision,
        })
    }

    /// Verifies a password before the login is proposed, and returns the current auth revision. The
    /// caller must verify again if the revision changes before it proposes. The stored hash's cost
    /// determines the time.
    ///
    /// # Errors
    /// Auth is disabled; the user has no password; the name or password is wrong.
    pub fn check_password(&self, name: &str, password: &str) -> Result<u64, Error> {
        if !self.is_enabled() {
            return Err(Error::AuthNotEnabled);
        }
        let user = self.users.get(name).ok_or(Error::AuthFailed)?;
        if has_no_password(user) {
            return Err(Error::NoPasswordUser);
        }
        let hash = std::str::from_utf8(&user.password).map_err(|_| Error::AuthFailed)?;
        if verify(password, hash) { Ok(self.revision) } else { Err(Error::AuthFailed) }
    }

    /// Applies a login at raft index `index` and registers its token on this member.
    ///
    /// `request.simple_token` is the proposer's random prefix
    /// ([`token_prefix`](crate::token_prefix)).
    ///
    /// # Errors
    /// Auth is disabled; the user does not exist or has no password.
    pub fn authenticate(
        &self,
        tokens: &mut SimpleTokens,
        request: &InternalAuthenticateRequest,
        index: u64,
        now: Micros,
    ) -> Result<AuthenticateResponse, Error> {
        self.check_login(&request.name)?;
        let token = token::format_token(&request.simple_token, index);
        tokens.assign(&token, &request.name, now);
        Ok(AuthenticateResponse { header: None, token })
    }

    /// Checks that a user may get a token.
    ///
    /// # Errors
    /// As [`AuthStore::authenticate`].
    pub fn check_login(&self, name: &str) -> Result<(), Error> {
        if !self.is_enabled() {
            return Err(Error::AuthNotEnabled);
        }
        let user = self.users.get(name).ok_or(Error::AuthFailed)?;
        if has_no_password(user) { Err(Error::AuthFailed) } else { Ok(()) }
    }

    /// Increments the auth revision.
    pub(crate) fn commit_revision(&mut self) {
        // Only a store read from corrupt buckets can reach the maximum.
        self.revision = self.revision.saturating_add(1);
    }

    /// Rebuilds a user's merged permissions, or drops them if the user is deleted.
    pub(crate) fn refresh_user_permissions(&mut self, name: &str) {
        match self.users.get(name) {
            None => {
                self.permissions.remove(name);
            }
            Some(user) => {
                let roles = user.roles.iter().filter_map(|role| self.roles.get(role));
                let merged = RangePermissions::from_roles(roles);
                self.permissions.insert(name.to_owned(), merged);
            }
        }
    }

    /// Rebuilds the merged permissions of every user with this role.
    pub(crate) fn refresh_role_permissions(&mut self, role: &str) {
        let having = self.users.iter().filter(|(_, user)| has_role(user, role));
        let names: Vec<String> = having.map(|(name, _)| name.clone()).collect();
        for name in names {
            self.refresh_user_permissions(&name);
        }
    }
}

/// Relies on a user's roles being sorted.
pub(crate) fn has_role(user: &User, role: &str) -> bool {
    user.roles.binary_search_by(|held| held.as_str().cmp(role)).is_ok()
}

pub(crate) fn has_no_password(user: &User) -> bool {
    user.options.is_some_and(|options| options.no_password)
}

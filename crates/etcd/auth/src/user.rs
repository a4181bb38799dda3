//! Requests that manage users.

use bytes::Bytes;
use proto::authpb::User;
use proto::etcdserverpb::{
    AuthUserAddRequest, AuthUserAddResponse, AuthUserChangePasswordRequest,
    AuthUserChangePasswordResponse, AuthUserDeleteRequest, AuthUserDeleteResponse,
    AuthUserGetRequest, AuthUserGetResponse, AuthUserGrantRoleRequest, AuthUserGrantRoleResponse,
    AuthUserListRequest, AuthUserListResponse, AuthUserRevokeRoleRequest,
    AuthUserRevokeRoleResponse,
};

use crate::store::has_no_password;
use crate::{AuthStore, Error, ROOT, password};

impl AuthStore {
    /// Adds a user, with the hash that the proposer made of the password
    /// ([`hash_user_add`](crate::hash_user_add)).
    ///
    /// # Errors
    /// No name; the name is taken; the hash is not base64.
    pub fn user_add(&mut self, request: &AuthUserAddRequest) -> Result<AuthUserAddResponse, Error> {
        if request.name.is_empty() {
            return Err(Error::UserEmpty);
        }
        if self.users.contains_key(&request.name) {
            return Err(Error::UserAlreadyExist);
        }
        let mut user = User {
            name: request.name.clone().into(),
            options: Some(request.options.unwrap_or_default()),
            ..User::default()
        };
        user.password = select_password_hash(
            &user,
            request.password.as_str(),
            self.revision,
            &request.hashed_password,
        )?;
        self.users.insert(request.name.clone(), user);
        self.refresh_user_permissions(&request.name);
        self.commit_revision();
        Ok(AuthUserAddResponse::default())
    }

    /// The roles of a user, sorted.
    ///
    /// # Errors
    /// No such user.
    pub fn user_get(&self, request: &AuthUserGetRequest) -> Result<AuthUserGetResponse, Error> {
        let user = self.users.get(&request.name).ok_or(Error::UserNotFound)?;
        Ok(AuthUserGetResponse { header: None, roles: user.roles.clone() })
    }

    /// All users, sorted by name.
    ///
    /// # Errors
    /// None.
    pub fn user_list(&self, _: &AuthUserListRequest) -> Result<AuthUserListResponse, Error> {
        Ok(AuthUserListResponse { header: None, users: self.users.keys().cloned().collect() })
    }

    /// Deletes a user; its tokens are to be dropped too ([`SimpleTokens::invalidate_for_request`]).
    ///
    /// [`SimpleTokens::invalidate_for_request`]: crate::SimpleTokens::invalidate_for_request
    ///
    /// # Errors
    /// `root` while auth is on; no such user.
    pub fn user_delete(
        &mut self,
        request: &AuthUserDeleteRequest,
    ) -> Result<AuthUserDeleteResponse, Error> {
        if self.is_enabled() && request.name == ROOT {
            return Err(Error::InvalidAuthMgmt);
        }
        self.users.remove(&request.name).ok_or(Error::UserNotFound)?;
        self.refresh_user_permissions(&request.name);
        self.commit_revision();
        Ok(AuthUserDeleteResponse::default())
    }

    /// Stores a new password hash. The caller must drop the user's tokens.
    ///
    /// A no-password user stays without one, but the auth revision still increases.
    ///
    /// # Errors
    /// No such user; the hash is not base64.
    pub fn user_change_password(
        &mut self,
        request: &AuthUserChangePasswordRequest,
    ) -> Result<AuthUserChangePasswordResponse, Error> {
        let user = self.users.get_mut(&request.name).ok_or(Error::UserNotFound)?;
        user.password = select_password_hash(
            user,
            request.password.as_str(),
            self.revision,
            &request.hashed_password,
        )?;
        self.commit_revision();
        Ok(AuthUserChangePasswordResponse::default())
    }

    /// Grants a role to a user. Granting a role twice is a no-op.
    ///
    /// # Errors
    /// No such user; no such role, except `root`, which may be granted before it exists.
    pub fn user_grant_role(
        &mut self,
        request: &AuthUserGrantRoleRequest,
    ) -> Result<AuthUserGrantRoleResponse, Error> {
        let user = self.users.get_mut(&request.user).ok_or(Error::UserNotFound)?;
        if request.role != ROOT && !self.roles.contains_key(&request.role) {
            return Err(Error::RoleNotFound);
        }
        if let Err(at) = user.roles.binary_search(&request.role) {
            user.roles.insert(at, request.role.clone());
            self.refresh_user_permissions(&request.user);
            self.commit_revision();
        }
        Ok(AuthUserGrantRoleResponse::default())
    }

    /// Revokes a role from a user.
    ///
    /// # Errors
    /// `root` from `root` while auth is enabled; no such user; the user does not have the role.
    pub fn user_revoke_role(
        &mut self,
        request: &AuthUserRevokeRoleRequest,
    ) -> Result<AuthUserRevokeRoleResponse, Error> {
        if self.is_enabled() && request.name == ROOT && request.role == ROOT {
            return Err(Error::InvalidAuthMgmt);
        }
        let user = self.users.get_mut(&request.name).ok_or(Error::UserNotFound)?;
        let at = user.roles.binary_search(&request.role).map_err(|_| Error::RoleNotGranted)?;
        user.roles.remove(at);
        self.refresh_user_permissions(&request.name);
        self.commit_revision();
        Ok(AuthUserRevokeRoleResponse::default())
    }
}

/// The hash to store for this user. Real 3.4 logs cleartext passwords, which each member hashes
/// with a different salt. Here the salt is derived from the auth revision and user name, so that
/// all members store the same hash.
fn select_password_hash(
    user: &User,
    clear: &str,
    revision: u64,
    hashed_password: &str,
) -> Result<Bytes, Error> {
    if has_no_password(user) {
        return Ok(Bytes::new());
    }
    if hashed_password.is_empty() {
        let mut salt = [0; 16];
        salt[..8].copy_from_slice(&revision.to_be_bytes());
        for (at, byte) in salt[8..].iter_mut().zip(user.name.iter()) {
            *at = *byte;
        }
        let hash = password::hash_password(clear, password::COST_DEFAULT, salt);
        return Ok(hash.into_bytes().into());
    }
    password::decode_hash(hashed_password).ok_or(Error::NoPasswordUser)
}

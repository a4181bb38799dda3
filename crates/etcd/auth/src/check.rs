//! Authorisation checks.
//!
//! Mirrors the checks in `authStore` and in `authApplierV3`, which wraps etcd's applier. Every
//! check passes while auth is disabled.

use bytes::Bytes;
use proto::etcdserverpb::{
    DeleteRangeRequest, InternalRaftRequest, PutRequest, RangeRequest, RequestHeader, TxnRequest,
    request_op::Request,
};

use crate::store::has_role;
use crate::{Access, AuthStore, Error, Micros, PatchLevel, ROOT, SimpleTokens};

/// The caller's user name and the auth revision at which the request was authenticated.
///
/// The default is anonymous: a request without a token or certificate.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuthInfo {
    pub username: String,
    pub revision: u64,
}

/// Reads the header of a request in the raft log.
impl From<&RequestHeader> for AuthInfo {
    fn from(header: &RequestHeader) -> Self {
        AuthInfo { username: header.username.clone(), revision: header.auth_revision }
    }
}

/// The keys attached to a lease; none for a lease that does not exist.
pub type LeaseKeys<'a> = &'a dyn Fn(i64) -> Vec<Bytes>;

/// Identifying the caller.
impl AuthStore {
    /// Resolves a token to its user and resets the token's TTL.
    ///
    /// Returns `None` when auth is disabled or there is no token. The caller may then use a client
    /// certificate; otherwise the checks reject [`AuthInfo::default`] with `user name is empty`. A
    /// simple token carries no revision, so the current one is used.
    ///
    /// # Errors
    /// The token is unknown to this member or has expired.
    pub fn info_from_token(
        &self,
        tokens: &mut SimpleTokens,
        token: Option<&str>,
        now: Micros,
    ) -> Result<Option<AuthInfo>, Error> {
        let Some(token) = token.filter(|_| self.is_enabled()) else { return Ok(None) };
        let username = tokens.resolve_user(token, now).ok_or(Error::InvalidAuthToken)?;
        Ok(Some(AuthInfo { username: username.to_owned(), revision: self.revision }))
    }

    /// The identity of a client certificate: its common name is the user name.
    pub fn info_from_common_name(&self, common_name: &str) -> AuthInfo {
        AuthInfo { username: common_name.to_owned(), revision: self.revision }
    }
}

/// Checks of admin, read and write permission.
impl AuthStore {
    /// Checks that the user has the root role.
    ///
    /// As in etcd, the auth revision is ignored, so two changes proposed concurrently both pass.
    ///
    /// # Errors
    /// The caller is anonymous, does not exist (`user name not found`), or lacks the root role.
    pub fn is_admin_permitted(&self, info: &AuthInfo) -> Result<(), Error> {
        if !self.is_enabled() {
            return Ok(());
        }
        if info.username.is_empty() {
            return Err(Error::UserEmpty);
        }
        let user = self.users.get(&info.username).ok_or(Error::UserNotFound)?;
        if has_role(user, ROOT) { Ok(()) } else { Err(Error::PermissionDenied) }
    }

    /// Checks that the user may write the key.
    ///
    /// # Errors
    /// The caller is anonymous, has an old auth revision, does not exist, or lacks permission.
    pub fn is_put_permitted(&self, info: &AuthInfo, key: &[u8]) -> Result<(), Error> {
        self.is_op_permitted(info, Access::Write, key, &[])
    }

    /// Whether the user may read the range; `range_end` as on the wire, `\0` for an open end.
    ///
    /// # Errors
    /// As [`AuthStore::is_put_permitted`].
    pub fn is_range_permitted(
        &self,
        info: &AuthInfo,
        key: &[u8],
        range_end: &[u8],
    ) -> Result<(), Error> {
        self.is_op_permitted(info, Access::Read, key, range_end)
    }

    /// Whether the user may delete the range; `range_end` as on the wire, `\0` for an open end.
    ///
    /// # Errors
    /// As [`AuthStore::is_put_permitted`].
    pub fn is_delete_range_permitted(
        &self,
        info: &AuthInfo,
        key: &[u8],
        range_end: &[u8],
    ) -> Result<(), Error> {
        self.is_op_permitted(info, Access::Write, key, range_end)
    }

    fn is_op_permitted(
        &self,
        info: &AuthInfo,
        access: Access,
        key: &[u8],
        range_end: &[u8],
    ) -> Result<(), Error> {
        if !self.is_enabled() {
            return Ok(());
        }
        // Revisions start at 1, so zero means anonymous. A certificate with no name is an unknown
        // user.
        if info.revision == 0 {
            return Err(Error::UserEmpty);
        }
        if info.revision < self.revision {
            return Err(Error::AuthOldRevision);
        }
        let user = self.users.get(&info.username).ok_or(Error::PermissionDenied)?;
        let merged = self.permissions.get(&info.username);
        let allowed = has_role(user, ROOT)
            || merged.is_some_and(|merged| merged.allows(access, key, range_end));
        if allowed { Ok(()) } else { Err(Error::PermissionDenied) }
    }
}

/// Checks of whole requests.
impl AuthStore {
    /// READ on the range.
    ///
    /// # Errors
    /// As [`AuthStore::is_put_permitted`]; so for all checks of whole requests.
    pub fn check_range(&self, info: &AuthInfo, request: &RangeRequest) -> Result<(), Error> {
        self.is_range_permitted(info, &request.key, &request.range_end)
    }

    /// Requires WRITE on the key and on every key attached to its lease, since they are deleted
    /// together. Also requires READ on the key if `prev_kv` is set.
    ///
    /// # Errors
    /// As [`AuthStore::check_range`].
    pub fn check_put(
        &self,
        info: &AuthInfo,
        request: &PutRequest,
        lease_keys: LeaseKeys<'_>,
    ) -> Result<(), Error> {
        self.is_put_permitted(info, &request.key)?;
        if request.lease != 0 {
            self.check_lease_revoke(info, &lease_keys(request.lease))?;
        }
        if request.prev_kv {
            self.is_range_permitted(info, &request.key, &[])?;
        }
        Ok(())
    }

    /// WRITE on the range; READ too when the old pairs are wanted.
    ///
    /// # Errors
    /// As [`AuthStore::check_range`].
    pub fn check_delete_range(
        &self,
        info: &AuthInfo,
        request: &DeleteRangeRequest,
    ) -> Result<(), Error> {
        self.is_delete_range_permitted(info, &request.key, &request.range_end)?;
        if request.prev_kv {
            self.is_range_permitted(info, &request.key, &request.range_end)?;
        }
        Ok(())
    }

    /// Requires READ on the range of every compare, and the permissions for every operation of both
    /// branches, including nested transactions, whichever branch runs.
    ///
    /// # Errors
    /// As [`AuthStore::check_range`].
    pub fn check_txn(
        &self,
        info: &AuthInfo,
        request: &TxnRequest,
        lease_keys: LeaseKeys<'_>,
    ) -> Result<(), Error> {
        for compare in &request.compare {
            self.is_range_permitted(info, &compare.key, &compare.range_end)?;
        }
        request.success.iter().chain(&request.failure).try_for_each(|op| {
            // An operation without a request does nothing.
            op.request.as_ref().map_or(Ok(()), |request| self.check_op(info, request, lease_keys))
        })
    }

    fn check_op(
        &self,
        info: &AuthInfo,
        request: &Request,
        lease_keys: LeaseKeys<'_>,
    ) -> Result<(), Error> {
        match request {
            Request::RequestRange(range) => self.check_range(info, range),
            Request::RequestPut(put) => self.check_put(info, put, lease_keys),
            Request::RequestDeleteRange(delete) => self.check_delete_range(info, delete),
            Request::RequestTxn(txn) => self.check_txn(info, txn, lease_keys),
        }
    }

    /// WRITE on every key attached to the lease: for LeaseRevoke and LeaseKeepAlive.
    ///
    /// # Errors
    /// As [`AuthStore::check_range`].
    pub fn check_lease_revoke(&self, info: &AuthInfo, keys: &[Bytes]) -> Result<(), Error> {
        // Root passes even with a token from before the latest change of users and roles.
        if self.is_admin_permitted(info).is_ok() {
            return Ok(());
        }
        keys.iter().try_for_each(|key| self.is_put_permitted(info, key))
    }

    /// READ on every key attached to the lease: for LeaseTimeToLive with keys.
    ///
    /// # Errors
    /// As [`AuthStore::check_range`].
    pub fn check_lease_time_to_live(&self, info: &AuthInfo, keys: &[Bytes]) -> Result<(), Error> {
        keys.iter().try_for_each(|key| self.is_range_permitted(info, key, &[]))
    }

    /// A user may read its own record; root may read any.
    ///
    /// # Errors
    /// As [`AuthStore::is_admin_permitted`].
    pub fn check_user_get(&self, info: &AuthInfo, name: &str) -> Result<(), Error> {
        if info.username == name { Ok(()) } else { self.is_admin_permitted(info) }
    }

    /// A user may look at its own roles; root at any.
    ///
    /// # Errors
    /// As [`AuthStore::is_admin_permitted`].
    pub fn check_role_get(&self, info: &AuthInfo, role: &str) -> Result<(), Error> {
        let own = self.users.get(&info.username).is_some_and(|user| has_role(user, role));
        if own { Ok(()) } else { self.is_admin_permitted(info) }
    }

    /// Checks a request from the raft log against the store's state at apply time.
    ///
    /// # Errors
    /// Those of the check for that kind of request.
    pub fn check_request(
        &self,
        info: &AuthInfo,
        request: &InternalRaftRequest,
        lease_keys: LeaseKeys<'_>,
    ) -> Result<(), Error> {
        let is_free = request.auth_status.is_some() && self.patch_level >= PatchLevel::V3_7;
        if needs_admin(request) && !is_free {
            self.is_admin_permitted(info)?;
        }
        if let Some(range) = &request.range {
            self.check_range(info, range)?;
        }
        if let Some(put) = &request.put {
            self.check_put(info, put, lease_keys)?;
        }
        if let Some(delete) = &request.delete_range {
            self.check_delete_range(info, delete)?;
        }
        if let Some(txn) = &request.txn {
            self.check_txn(info, txn, lease_keys)?;
        }
        if let Some(revoke) = &request.lease_revoke {
            self.check_lease_revoke(info, &lease_keys(revoke.id))?;
        }
        if let Some(get) = &request.auth_user_get {
            self.check_user_get(info, &get.name)?;
        }
        if let Some(get) = &request.auth_role_get {
            self.check_role_get(info, &get.role)?;
        }
        Ok(())
    }
}

/// Whether a request of the log is one of the auth API that only root may send.
pub fn needs_admin(request: &InternalRaftRequest) -> bool {
    request.auth_enable.is_some()
        || request.auth_disable.is_some()
        || request.auth_status.is_some()
        || request.auth_user_add.is_some()
        || request.auth_user_delete.is_some()
        || request.auth_user_change_password.is_some()
        || request.auth_user_grant_role.is_some()
        || request.auth_user_revoke_role.is_some()
        || request.auth_user_list.is_some()
        || request.auth_role_add.is_some()
        || request.auth_role_delete.is_some()
        || request.auth_role_list.is_some()
        || request.auth_role_grant_permission.is_some()
        || request.auth_role_revoke_permission.is_some()
}

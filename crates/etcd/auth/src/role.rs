//! Requests that manage roles and their permissions.

use bytes::Bytes;
use proto::authpb::permission::Type;
use proto::authpb::{Permission, Role};
use proto::etcdserverpb::{
    AuthRoleAddRequest, AuthRoleAddResponse, AuthRoleDeleteRequest, AuthRoleDeleteResponse,
    AuthRoleGetRequest, AuthRoleGetResponse, AuthRoleGrantPermissionRequest,
    AuthRoleGrantPermissionResponse, AuthRoleListRequest, AuthRoleListResponse,
    AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse,
};

use crate::store::has_role;
use crate::{AuthStore, Error, PatchLevel, ROOT, is_valid_permission_range};

impl AuthStore {
    /// Adds a role without permissions.
    ///
    /// # Errors
    /// No name; the name is taken.
    pub fn role_add(&mut self, request: &AuthRoleAddRequest) -> Result<AuthRoleAddResponse, Error> {
        if request.name.is_empty() {
            return Err(Error::RoleEmpty);
        }
        if self.roles.contains_key(&request.name) {
            return Err(Error::RoleAlreadyExist);
        }
        let role = Role { name: request.name.clone().into(), key_permission: Vec::new() };
        self.roles.insert(request.name.clone(), role);
        // A user may hold `root` before it exists.
        self.refresh_role_permissions(&request.name);
        self.commit_revision();
        Ok(AuthRoleAddResponse::default())
    }

    /// A role's permissions, sorted by key. From [`PatchLevel::Late`] on, `root` reports full
    /// access.
    ///
    /// # Errors
    /// No such role, even for `root`.
    pub fn role_get(&self, request: &AuthRoleGetRequest) -> Result<AuthRoleGetResponse, Error> {
        let role = self.roles.get(&request.role).ok_or(Error::RoleNotFound)?;
        // In 3.4.23 and 3.5.1 it is the client that special-cases root.
        let perm = if request.role == ROOT && self.patch_level >= PatchLevel::Late {
            vec![root_permission()]
        } else {
            role.key_permission.clone()
        };
        Ok(AuthRoleGetResponse { header: None, perm })
    }

    /// All roles, sorted by name.
    ///
    /// # Errors
    /// None.
    pub fn role_list(&self, _: &AuthRoleListRequest) -> Result<AuthRoleListResponse, Error> {
        Ok(AuthRoleListResponse { header: None, roles: self.roles.keys().cloned().collect() })
    }

    /// Deletes a role and revokes it from all users.
    ///
    /// # Errors
    /// `root` while auth is enabled; no such role.
    pub fn role_delete(
        &mut self,
        request: &AuthRoleDeleteRequest,
    ) -> Result<AuthRoleDeleteResponse, Error> {
        if self.is_enabled() && request.role == ROOT {
            return Err(Error::InvalidAuthMgmt);
        }
        self.roles.remove(&request.role).ok_or(Error::RoleNotFound)?;
        let mut changed = Vec::new();
        for (name, user) in self.users.iter_mut().filter(|(_, user)| has_role(user, &request.role))
        {
            user.roles.retain(|role| *role != request.role);
            changed.push(name.clone());
        }
        for name in changed {
            self.refresh_user_permissions(&name);
        }
        self.commit_revision();
        Ok(AuthRoleDeleteResponse::default())
    }

    /// Grants a role a permission on a range, or changes the type of an existing one.
    ///
    /// As in etcd, only the first permission with that key is compared. If a key has several range
    /// ends, granting a later one again adds a duplicate instead of replacing it.
    ///
    /// # Errors
    /// No permission given; an empty range, with [`PatchLevel::Late`]; no such role.
    pub fn role_grant_permission(
        &mut self,
        request: &AuthRoleGrantPermissionRequest,
    ) -> Result<AuthRoleGrantPermissionResponse, Error> {
        let new = request.perm.as_ref().ok_or(Error::PermissionNotGiven)?;
        if self.patch_level >= PatchLevel::Late
            && !is_valid_permission_range(&new.key, &new.range_end)
        {
            return Err(Error::InvalidAuthMgmt);
        }
        let role = self.roles.get_mut(&request.name).ok_or(Error::RoleNotFound)?;
        let list = &mut role.key_permission;
        let first = list.partition_point(|permission| permission.key < new.key);
        match list.get_mut(first) {
            Some(old) if old.key == new.key && old.range_end == new.range_end => {
                old.perm_type = new.perm_type;
            }
            _ => {
                let after = list.partition_point(|permission| permission.key <= new.key);
                list.insert(after, new.clone());
            }
        }
        self.refresh_role_permissions(&request.name);
        self.commit_revision();
        Ok(AuthRoleGrantPermissionResponse::default())
    }

    /// Revokes every permission of a role with exactly this key and range end.
    ///
    /// # Errors
    /// No such role; it has no such permission.
    pub fn role_revoke_permission(
        &mut self,
        request: &AuthRoleRevokePermissionRequest,
    ) -> Result<AuthRoleRevokePermissionResponse, Error> {
        let role = self.roles.get_mut(&request.role).ok_or(Error::RoleNotFound)?;
        let before = role.key_permission.len();
        role.key_permission.retain(|permission| {
            permission.key != request.key || permission.range_end != request.range_end
        });
        if role.key_permission.len() == before {
            return Err(Error::PermissionNotGranted);
        }
        self.refresh_role_permissions(&request.role);
        self.commit_revision();
        Ok(AuthRoleRevokePermissionResponse::default())
    }
}

/// The permission reported for `root`, regardless of its grants.
fn root_permission() -> Permission {
    Permission {
        perm_type: Type::Readwrite.into(),
        key: Bytes::new(),
        range_end: Bytes::from_static(&[0]),
    }
}

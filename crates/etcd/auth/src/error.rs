//! Auth store errors, with etcd's internal texts and their gRPC statuses.
//!
//! Internal texts start with `auth: `. Most services map them to etcd's gRPC error table, sometimes
//! with different wording. The maintenance service does not, so its clients see the internal text
//! ([`Error::into_unmapped_status`]).

use proto::{Code, Status};

/// An auth store error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Error {
    /// Auth cannot be enabled without a user `root`.
    RootUserNotExist,
    /// Auth cannot be enabled while `root` lacks the role `root`.
    RootRoleNotExist,
    /// A user of that name already exists.
    UserAlreadyExist,
    /// A new user's name is empty, or the caller is anonymous while auth is enabled.
    UserEmpty,
    /// No user of that name.
    UserNotFound,
    /// A role of that name already exists.
    RoleAlreadyExist,
    /// No role of that name.
    RoleNotFound,
    /// A role needs a name.
    RoleEmpty,
    /// A grant without a permission.
    PermissionNotGiven,
    /// Wrong name or password.
    AuthFailed,
    /// A password for a user that has none, or a hash that cannot be read.
    NoPasswordUser,
    /// The user lacks the required permission.
    PermissionDenied,
    /// The role to revoke is not the user's.
    RoleNotGranted,
    /// The permission to revoke is not the role's.
    PermissionNotGranted,
    /// A login while auth is off.
    AuthNotEnabled,
    /// Users or roles have changed since the request was authenticated.
    AuthOldRevision,
    /// A token that is unknown here, or has expired.
    InvalidAuthToken,
    /// A change that would lock out root, or an invalid permission range.
    InvalidAuthMgmt,
    /// The named bucket is malformed. etcd has no such error; it panics instead.
    Corrupt(&'static str),
}

impl Error {
    /// The status returned by RPCs that do not map errors, such as Snapshot and Defragment: code
    /// Unknown and the internal text (`auth: permission denied`).
    pub fn into_unmapped_status(self) -> Status {
        Status::new(Code::Unknown, self.to_string())
    }
}

/// etcd's internal text; clients see [`Status`].
impl std::fmt::Display for Error {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Error::RootUserNotExist => "auth: root user does not exist",
            Error::RootRoleNotExist => "auth: root user does not have root role",
            Error::UserAlreadyExist => "auth: user already exists",
            Error::UserEmpty => "auth: user name is empty",
            Error::UserNotFound => "auth: user not found",
            Error::RoleAlreadyExist => "auth: role already exists",
            Error::RoleNotFound => "auth: role not found",
            Error::RoleEmpty => "auth: role name is empty",
            Error::PermissionNotGiven => "auth: permission not given",
            Error::AuthFailed => "auth: authentication failed, invalid user ID or password",
            Error::NoPasswordUser => {
                "auth: authentication failed, password was given for no password user"
            }
            Error::PermissionDenied => "auth: permission denied",
            Error::RoleNotGranted => "auth: role is not granted to the user",
            Error::PermissionNotGranted => "auth: permission is not granted to the role",
            Error::AuthNotEnabled => "auth: authentication is not enabled",
            Error::AuthOldRevision => "auth: revision in header is old",
            Error::InvalidAuthToken => "auth: invalid auth token",
            Error::InvalidAuthMgmt => "auth: invalid auth management",
            Error::Corrupt(bucket) => return write!(f, "auth: bucket {bucket} is corrupt"),
        })
    }
}

impl std::error::Error for Error {}

impl From<Error> for Status {
    fn from(error: Error) -> Status {
        match error {
            Error::RootUserNotExist => proto::error::root_user_not_exist(),
            Error::RootRoleNotExist => proto::error::root_role_not_exist(),
            Error::UserAlreadyExist => proto::error::user_already_exists(),
            Error::UserEmpty => proto::error::user_empty(),
            Error::UserNotFound => proto::error::user_not_found(),
            Error::RoleAlreadyExist => proto::error::role_already_exists(),
            Error::RoleNotFound => proto::error::role_not_found(),
            Error::RoleEmpty => proto::error::role_empty(),
            Error::PermissionNotGiven => proto::error::permission_not_given(),
            Error::AuthFailed => proto::error::auth_failed(),
            Error::PermissionDenied => proto::error::permission_denied(),
            Error::RoleNotGranted => proto::error::role_not_granted(),
            Error::PermissionNotGranted => proto::error::permission_not_granted(),
            Error::AuthNotEnabled => proto::error::auth_not_enabled(),
            Error::AuthOldRevision => proto::error::auth_old_revision(),
            Error::InvalidAuthToken => proto::error::invalid_auth_token(),
            Error::InvalidAuthMgmt => proto::error::invalid_auth_mgmt(),
            Error::NoPasswordUser | Error::Corrupt(_) => error.into_unmapped_status(),
        }
    }
}

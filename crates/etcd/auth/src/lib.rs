//! Authentication and authorisation: users, roles, passwords and tokens. Mirrors `server/auth`.
//!
//! [`AuthStore`] is part of the replicated state machine, so all members hold the same users, roles
//! and auth revision. Two things are not replicated:
//!
//! - **Passwords.** The member that receives a request salts and hashes the password before
//!   proposing ([`hash_user_add`], [`hash_change_password`]), so the log carries only the hash.
//!   That member also verifies logins ([`AuthStore::check_password`]); the log records only the
//!   user and the token ([`AuthStore::authenticate`]).
//! - **Tokens.** [`SimpleTokens`] are local to a member and lost when it restarts.
//!
//! Permissions are checked at apply time, using the user name and auth revision in the request
//! ([`AuthInfo`]). A revocation that precedes a write in the log therefore denies the write,
//! whichever request arrived first.
//!
//! A request goes through these steps:
//!
//! 1. [`AuthStore::info_from_token`] turns its token into an [`AuthInfo`]. Without a token, a
//!    client certificate may be used ([`AuthStore::info_from_common_name`]).
//! 2. The member proposes it, with that name and revision in the header.
//! 3. At apply, [`AuthStore::check_request`] authorises it. Reads that bypass raft use
//!    [`AuthStore::check_range`] and the other `check_` methods.
//! 4. After an auth request is applied, [`SimpleTokens::invalidate_for_request`] drops the tokens
//!    it invalidates.
//!
//! JWT tokens need real cryptography, so a host supplies them as a [`TokenProvider`].

mod bucket;
mod check;
mod error;
mod interval;
mod password;
mod role;
mod store;
mod token;
mod user;

pub use bucket::Pairs;
pub use check::{AuthInfo, LeaseKeys, needs_admin};
pub use error::Error;
pub use interval::{Access, RangePermissions, is_valid_permission_range};
pub use password::{
    COST_DEFAULT, COST_MAX, COST_MIN, hash_change_password, hash_password, hash_user_add, verify,
};
pub use store::{AuthStore, PatchLevel};
pub use token::{
    SimpleTokens, TTL_US_DEFAULT, TokenProvider, token_index, token_prefix, token_text,
};

pub use primitives::Micros;

/// Name of the user and of the role that may do everything.
pub const ROOT: &str = "root";

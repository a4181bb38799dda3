//! Simple tokens, which clients present after logging in.
//!
//! Mirrors etcd's `simple_token.go`. A token is 16 letters, a dot and the raft index of the login.
//! All members assign the same token when they apply the login, but each tracks its expiry locally
//! and loses it on restart. etcd sweeps expired tokens once a second; here expiry is exact.

use std::collections::BTreeMap;

use proto::Status;
use proto::etcdserverpb::InternalRaftRequest;

use crate::{AuthInfo, Micros};

/// Self-contained tokens, such as JWT, in place of simple ones. They survive restarts and are never
/// revoked, but they carry the auth revision of the login, so any later change outdates them.
pub trait TokenProvider: Send + Sync {
    /// Issues a token at a Unix time in nanoseconds.
    ///
    /// # Errors
    /// The provider can only verify tokens.
    fn assign(&self, info: &AuthInfo, unix_ns: i64) -> Result<String, Status>;

    /// The identity in a token, unless it is invalid or has expired.
    fn info(&self, token: &str, unix_ns: i64) -> Option<AuthInfo>;
}

/// How long a token lives after its last use: 300 s, `--auth-token-ttl`'s default.
pub const TTL_US_DEFAULT: Micros = 300_000_000;

const LETTERS: &[u8; 52] = b"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

/// Turns 16 random bytes into the 16 letters that the proposer of a login puts in `simple_token`.
pub fn token_prefix(random: [u8; 16]) -> String {
    random.iter().map(|byte| char::from(LETTERS[usize::from(*byte) % LETTERS.len()])).collect()
}

/// The whole token of a login at raft index `index`.
pub fn token_text(random: [u8; 16], index: u64) -> String {
    format_token(&token_prefix(random), index)
}

/// The raft index in a token, which a member must apply before it can know the token. `None` if the
/// token is malformed.
pub fn token_index(token: &str) -> Option<u64> {
    let (_, index) = token.split_once('.')?;
    let digits = !index.is_empty() && index.bytes().all(|byte| byte.is_ascii_digit());
    if digits { index.parse().ok() } else { None }
}

pub(crate) fn format_token(prefix: &str, index: u64) -> String {
    format!("{prefix}.{index}")
}

/// The tokens that one member knows.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SimpleTokens {
    ttl_us: Micros,
    tokens: BTreeMap<String, Token>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Token {
    username: String,
    /// The last moment at which it is valid.
    expiry_us: Micros,
}

/// With [`TTL_US_DEFAULT`].
impl Default for SimpleTokens {
    fn default() -> Self {
        SimpleTokens::new(TTL_US_DEFAULT)
    }
}

impl SimpleTokens {
    /// An empty set. A TTL of zero means [`TTL_US_DEFAULT`].
    pub fn new(ttl_us: Micros) -> Self {
        let ttl_us = if ttl_us == 0 { TTL_US_DEFAULT } else { ttl_us };
        SimpleTokens { ttl_us, tokens: BTreeMap::new() }
    }

    /// How many tokens there are, with those that have expired since the last
    /// [`SimpleTokens::expire`].
    pub fn len(&self) -> usize {
        self.tokens.len()
    }

    /// Whether there is none.
    pub fn is_empty(&self) -> bool {
        self.tokens.is_empty()
    }

    /// Registers a token for a user.
    pub fn assign(&mut self, token: &str, username: &str, now: Micros) {
        let expiry_us = now.saturating_add(self.ttl_us);
        self.tokens.insert(token.to_owned(), Token { username: username.to_owned(), expiry_us });
    }

    /// Returns the token's user and resets its TTL. `None` if it is unknown or has expired.
    pub fn resolve_user(&mut self, token: &str, now: Micros) -> Option<&str> {
        let known = self.tokens.get_mut(token).filter(|known| now <= known.expiry_us)?;
        known.expiry_us = now.saturating_add(self.ttl_us);
        Some(&known.username)
    }

    /// Drops all tokens of a user.
    pub fn invalidate_user(&mut self, username: &str) {
        self.tokens.retain(|_, token| token.username != username);
    }

    /// Drops all tokens: auth was turned off, or the member restarts.
    pub fn clear(&mut self) {
        self.tokens.clear();
    }

    /// Removes expired tokens. This only frees memory, since lookups already ignore them.
    pub fn expire(&mut self, now: Micros) {
        self.tokens.retain(|_, token| now <= token.expiry_us);
    }

    /// Drops the tokens that a successfully applied request invalidates, by deleting a user,
    /// changing a password or disabling auth.
    pub fn invalidate_for_request(&mut self, request: &InternalRaftRequest) {
        if request.auth_disable.is_some() {
            self.clear();
        }
        if let Some(delete) = &request.auth_user_delete {
            self.invalidate_user(&delete.name);
        }
        if let Some(change) = &request.auth_user_change_password {
            self.invalidate_user(&change.name);
        }
    }
}

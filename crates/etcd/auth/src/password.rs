//! bcrypt password hashes, in the format that Go writes.
//!
//! Crate `bcrypt` provides the hash function. This module adds the text format, an explicit salt,
//! and the hashing of requests before they are proposed. As in etcd 3.4.23 and 3.5.1, only the
//! first 72 bytes of a password are used; later patch releases reject longer ones.

use bytes::Bytes;
use golang::base64;
use proto::etcdserverpb::{AuthUserAddRequest, AuthUserChangePasswordRequest};

/// The smallest cost: 16 rounds.
pub const COST_MIN: u32 = 4;

/// The greatest cost; it would take hours.
pub const COST_MAX: u32 = 31;

/// The lab's default cost. etcd's is 10.
///
/// A session consists of its seed and the user's input, so its passwords are not secret and a slow
/// hash protects nothing. Each etcdctl call with `--user` verifies one hash, and rewinding repeats
/// them all. On 2026 hardware a hash takes 0.9 ms at cost 4, 13 ms at 8 and 52 ms at 10 (1.1, 16
/// and 64 ms in wasm), so replaying 1000 logins takes a second instead of a minute.
pub const COST_DEFAULT: u32 = COST_MIN;

/// Bytes of a password that bcrypt looks at, the zero byte at the end included.
const KEY_BYTES_MAX: usize = 72;

/// Bytes of the result that are encoded: Go drops the last one, like the original bcrypt.
const RESULT_BYTES: usize = 23;

/// The offset of the 22-character salt in `$2a$10$...`.
const SALT_AT: usize = 7;

/// The offset of the 31-character result.
const RESULT_AT: usize = 29;

/// The length of a hash, in characters.
const HASH_LEN: usize = 60;

/// Hashes a password: `$2a$`, two digits of cost, 22 characters of salt and 31 of result.
///
/// A cost outside 4 to 31 is replaced by [`COST_DEFAULT`]. Each increment doubles the time.
pub fn hash_password(password: &str, cost: u32, salt: [u8; 16]) -> String {
    let cost = if (COST_MIN..=COST_MAX).contains(&cost) { cost } else { COST_DEFAULT };
    let salt_text = base64::BCRYPT.encode(&salt);
    let result = encoded_digest(password, cost, salt);
    format!("$2a${cost:02}${salt_text}{result}")
}

/// Whether `hash` matches `password`; false if it is malformed. The hash's cost determines the
/// time.
pub fn verify(password: &str, hash: &str) -> bool {
    parse_hash(hash)
        .is_some_and(|(cost, salt, result)| encoded_digest(password, cost, salt) == result)
}

/// Replaces the password in a UserAdd with its base64-encoded hash, before the request is proposed.
pub fn hash_user_add(request: &mut AuthUserAddRequest, cost: u32, salt: [u8; 16]) {
    let password = std::mem::take(&mut request.password);
    request.hashed_password = if request.options.is_some_and(|options| options.no_password) {
        String::new()
    } else {
        base64::encode_padded(hash_password(&password, cost, salt).as_bytes())
    };
}

/// The same for UserChangePassword. Whether the user has a password at all is known at apply.
pub fn hash_change_password(
    request: &mut AuthUserChangePasswordRequest,
    cost: u32,
    salt: [u8; 16],
) {
    let password = std::mem::take(&mut request.password);
    request.hashed_password =
        base64::encode_padded(hash_password(&password, cost, salt).as_bytes());
}

/// The hash in a request of the log, as it is stored; `None` when it is not base64.
pub(crate) fn decode_hash(hashed_password: &str) -> Option<Bytes> {
    base64::decode_padded(hashed_password).map(Bytes::from)
}

fn encoded_digest(password: &str, cost: u32, salt: [u8; 16]) -> String {
    let mut key = [password.as_bytes(), &[0]].concat();
    key.truncate(KEY_BYTES_MAX);
    let result = bcrypt::bcrypt(cost, salt, &key);
    base64::BCRYPT.encode(&result[..RESULT_BYTES])
}

/// Splits a hash into cost, salt and result; `None` if it is malformed. Go treats `2b`, `2x` and
/// `2y` like `2a`.
fn parse_hash(hash: &str) -> Option<(u32, [u8; 16], &str)> {
    if hash.len() != HASH_LEN || !hash.is_ascii() {
        return None;
    }
    let [b'$', b'2', b'a' | b'b' | b'x' | b'y', b'$', tens, ones, b'$', ..] = *hash.as_bytes()
    else {
        return None;
    };
    let digit = |byte: u8| char::from(byte).to_digit(10);
    let cost = digit(tens)? * 10 + digit(ones)?;
    if !(COST_MIN..=COST_MAX).contains(&cost) {
        return None;
    }
    let salt = base64::BCRYPT.decode(&hash[SALT_AT..RESULT_AT])?;
    Some((cost, salt.try_into().ok()?, &hash[RESULT_AT..]))
}

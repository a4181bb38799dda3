//! Certificates by hand: `openssl` in the ways and words of 3.0, `cfssl` and `cfssljson` in those of 1.2.
//!
//! What they write are real certificates and keys, which the real tools take, and the other way round: the
//! arithmetic is the crate `pki`'s. Chance comes from the machine, so that one seed makes one key.
//!
//! Left out: encrypted keys, curves beside P-256, digests before SHA-256, and all that etcd's certificates
//! do not need; each says so. Of openssl's error queue the lines of missing files stand.

mod cfssl;
mod connection;
mod dial;
mod openssl;

use pki::PublicKey;
use posix::{Effect, Exit, Process, Program};
use sha1::{Digest as _, Sha1};

pub use connection::{ConnectError, Greeted, greet};
pub use dial::{DialError, Peer};

/// The programs of this room, by name.
pub fn find(name: &str) -> Option<Program> {
    match name {
        "openssl" => Some(|process| Box::pin(openssl::openssl(process))),
        "cfssl" => Some(|process| Box::pin(cfssl::cfssl(process))),
        "cfssljson" => Some(|process| Box::pin(cfssl::cfssljson(process))),
        _ => None,
    }
}

/// What comes of an option, without its dash, of one of these programs; `command` is the first word of those that
/// have one. None where the real program does not know it either.
pub fn option_of(program: &str, command: &str, option: &str) -> Option<Effect> {
    match program {
        "openssl" => openssl::effect(command, option),
        "cfssl" => cfssl::effect(option),
        _ => ["bare", "f", "stdout"].contains(&option).then_some(Effect::Obeyed),
    }
}

/// Why a program ends early.
enum Stop {
    Exit(Exit),
    /// With this on standard error, and status 1.
    Said(String),
}

impl From<Exit> for Stop {
    fn from(exit: Exit) -> Stop {
        Stop::Exit(exit)
    }
}

impl From<String> for Stop {
    fn from(text: String) -> Stop {
        Stop::Said(text)
    }
}

type Outcome<T = i32> = Result<T, Stop>;

/// Chance from the machine.
fn random(process: &Process, length: usize) -> Vec<u8> {
    let words = std::iter::repeat_with(|| process.kernel.random_u64().to_be_bytes());
    words.flatten().take(length).collect()
}

/// A serial number of 20 bytes that is no negative one.
fn random_serial(process: &Process) -> Vec<u8> {
    let mut serial = random(process, 20);
    serial[0] &= 0x7f;
    serial
}

/// Wall clock in seconds.
fn now_s(process: &Process) -> i64 {
    i64::try_from(process.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX)
}

/// What tells keys apart in certificates.
fn key_id(key: &PublicKey) -> Vec<u8> {
    Sha1::digest(key.bits()).to_vec()
}

//! Certificate tools: `openssl` as in version 3.0, and `cfssl` and `cfssljson` as in version 1.2.
//!
//! Their certificates and keys are interchangeable with those of the real tools; crate `pki` does
//! the cryptography. Randomness comes from the machine, so the same seed gives the same keys.
//!
//! Reported as unsupported: encrypted keys, curves other than P-256, signatures older than SHA-256,
//! and features that etcd's certificates do not need. From OpenSSL's error queue, the lines for
//! missing files are reproduced.

mod cfssl;
mod ciphers;
mod connection;
mod dial;
mod openssl;

use pki::PublicKey;
use posix::{Exit, OptionSupport, Process, Program};
use sha1::{Digest as _, Sha1};

pub use ciphers::parse_cipher_list;
pub use connection::{
    ConnectError, PendingHandshake, openssl_alert, start_handshake, start_handshake_with,
};
pub use dial::{DialError, Peer};
pub use openssl::DEFAULT_CONFIG;

/// Looks up this crate's programs by name.
#[inline(never)]
pub fn find_program(name: &str) -> Option<Program> {
    match name {
        "openssl" => Some(|process| Box::pin(openssl::openssl(process))),
        "cfssl" => Some(|process| Box::pin(cfssl::cfssl(process))),
        "cfssl-certinfo" => Some(|process| Box::pin(cfssl::cfssl_certinfo(process))),
        "cfssljson" => Some(|process| Box::pin(cfssl::cfssljson(process))),
        _ => None,
    }
}

/// How a program handles an option, given without its dash. `command` is the subcommand, if any.
/// Returns `None` if the real program does not have the option either.
pub fn option_effect(program: &str, command: &str, option: &str) -> Option<OptionSupport> {
    match program {
        "openssl" => openssl::option_effect(command, option),
        "cfssl" => cfssl::flag_effect(option),
        _ => ["bare", "f", "stdout"].contains(&option).then_some(OptionSupport::Implemented),
    }
}

/// Why a program ends early.
enum EarlyExit {
    Exit(Exit),
    /// Print this on standard error and exit with status 1.
    Message(String),
}

impl From<Exit> for EarlyExit {
    fn from(exit: Exit) -> EarlyExit {
        EarlyExit::Exit(exit)
    }
}

impl From<String> for EarlyExit {
    fn from(text: String) -> EarlyExit {
        EarlyExit::Message(text)
    }
}

type Outcome<T = i32> = Result<T, EarlyExit>;

/// Random bytes from the machine's generator.
fn random_bytes(process: &Process, length: usize) -> Vec<u8> {
    let words = std::iter::repeat_with(|| process.kernel.random_u64().to_be_bytes());
    words.flatten().take(length).collect()
}

/// A random, non-negative serial number of 20 bytes.
fn random_serial(process: &Process) -> Vec<u8> {
    let mut serial = random_bytes(process, 20);
    serial[0] &= 0x7f;
    serial
}

/// Wall clock in seconds.
fn now_s(process: &Process) -> i64 {
    i64::try_from(process.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX)
}

/// The key identifier: the SHA-1 hash of the public key.
fn key_id(key: &PublicKey) -> Vec<u8> {
    Sha1::digest(key.raw_bytes()).to_vec()
}

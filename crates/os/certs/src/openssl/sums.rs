//! `openssl rand`, `dgst` and `base64`.

use golang::base64::{decode_padded, encode_padded};
use md5::Md5;
use pki::Digest;
use sha1::Sha1;
use sha2::{Digest as _, Sha224};

use super::Invocation;
use crate::{Outcome, random_bytes};

/// A hash function. The older ones give checksums and fingerprints, but no signatures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Hash {
    Md5,
    Sha1,
    Sha224,
    Signing(Digest),
}

impl Hash {
    /// Accepts any case, and spellings such as `sha-1` and `sha2-256`.
    pub(super) fn from_name(name: &str) -> Option<Hash> {
        let name = name.to_ascii_uppercase().replace("SHA2-", "SHA").replace("SHA-", "SHA");
        let mut all = Digest::ALL.map(Hash::Signing).into_iter().chain(LEGACY_HASHES);
        all.find(|hash| hash.name() == name)
    }

    pub(super) fn name(self) -> &'static str {
        match self {
            Hash::Md5 => "MD5",
            Hash::Sha1 => "SHA1",
            Hash::Sha224 => "SHA224",
            Hash::Signing(digest) => digest.name(),
        }
    }

    pub(super) fn digest(self, message: &[u8]) -> Vec<u8> {
        match self {
            Hash::Md5 => Md5::digest(message).to_vec(),
            Hash::Sha1 => Sha1::digest(message).to_vec(),
            Hash::Sha224 => Sha224::digest(message).to_vec(),
            Hash::Signing(digest) => digest.compute(message),
        }
    }
}

const LEGACY_HASHES: [Hash; 3] = [Hash::Md5, Hash::Sha1, Hash::Sha224];

impl Invocation<'_> {
    pub(super) async fn rand(&self) -> Outcome {
        let Some(text) = self.args.operands.first() else { return Ok(0) };
        let help = "rand: Use -help for summary.";
        let wrong = || self.command_error(&format!("Can't parse \"{text}\" as a number\n{help}"));
        let length: usize = text.parse().map_err(|_| wrong())?;
        let bytes = random_bytes(self.process, length.min(1 << 20));
        let text = if self.args.has("hex") {
            bytes.iter().map(|byte| format!("{byte:02x}")).collect::<String>() + "\n"
        } else if self.args.has("base64") {
            base64_lines(&bytes)
        } else {
            self.write_output(&bytes).await?;
            return Ok(0);
        };
        self.write_output(text.as_bytes()).await?;
        Ok(0)
    }

    pub(super) async fn dgst(&self) -> Outcome {
        let given = &self.args;
        let hash = given.digest.or(Hash::from_name(self.command));
        let hash = hash.unwrap_or(Hash::Signing(Digest::Sha256));
        let name = match hash {
            Hash::Sha1 => hash.name().into(),
            _ => hash.name().replace("SHA", "SHA2-"),
        };
        let stdin = [String::new()];
        let mut output = Vec::new();
        let mut status = 0;
        for file in if given.operands.is_empty() { &stdin[..] } else { &given.operands } {
            let sum = match self.read_file_or_stdin(file).await {
                Ok(bytes) => hash.digest(&bytes),
                Err(error) => {
                    self.process.eprint(format!("{file}: {error}\n")).await?;
                    status = 1;
                    continue;
                }
            };
            let digits: Vec<String> = sum.iter().map(|byte| format!("{byte:02x}")).collect();
            let shown = if file.is_empty() { "stdin" } else { file };
            let separator = if given.has("c") { ":" } else { "" };
            output.extend(match (given.has("binary"), given.has("r")) {
                (true, _) => sum,
                (_, true) => format!("{} *{shown}\n", digits.concat()).into(),
                _ => format!("{name}({shown})= {}\n", digits.join(separator)).into(),
            });
        }
        self.write_output(&output).await?;
        Ok(status)
    }

    /// `base64`, and `enc -base64` without a cipher.
    pub(super) async fn base64(&self) -> Outcome {
        let given = &self.args;
        let input = self.read_file(given.value("in").unwrap_or_default()).await?;
        let output = if self.command == "enc" && !given.has("a") && !given.has("base64") {
            input
        } else if given.has("d") {
            // openssl prints nothing for invalid input, and reports no error.
            let text: String = String::from_utf8_lossy(&input).split_whitespace().collect();
            decode_padded(&text).unwrap_or_default()
        } else if given.has("A") {
            encode_padded(&input).into()
        } else {
            base64_lines(&input).into()
        };
        self.write_output(&output).await?;
        Ok(0)
    }
}

fn base64_lines(bytes: &[u8]) -> String {
    bytes.chunks(48).map(|line| encode_padded(line) + "\n").collect()
}

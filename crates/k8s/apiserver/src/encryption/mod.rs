//! Encryption at rest (`storage/value`).
//!
//! A value's prefix names its provider and key (`k8s:enc:aescbc:v1:key1:`). Old values stay
//! readable while their key is in the configuration, and are only re-encrypted when written again.
//! Without a configuration, values are stored unencrypted.

mod ciphers;
mod config;
#[cfg(test)]
mod tests;

use std::cell::RefCell;
use std::rc::Rc;

use apimachinery::resources::builtin;
use bytes::Bytes;
use posix::Kernel;

use config::{Keys, Provider, Rule};

/// How all encrypted values begin.
const ENCRYPTED_PREFIX: &[u8] = b"k8s:enc:";

/// The encryption rules for the etcd keys under a prefix.
#[derive(Default)]
pub(crate) struct Encryption {
    /// `/registry`.
    prefix: String,
    rules: RefCell<Vec<Rule>>,
}

/// A decrypted value.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Decrypted {
    pub(crate) value: Bytes,
    /// The current configuration would write it with another provider or key.
    pub(crate) is_stale: bool,
}

/// The length of the prefix that names a value's provider and key. `None` if it is unencrypted.
pub(crate) fn provider_prefix_len(stored: &[u8]) -> Option<usize> {
    let rest = stored.strip_prefix(ENCRYPTED_PREFIX)?;
    // `aescbc:v1:key1:`.
    let ends = rest.iter().enumerate().filter(|(_, byte)| **byte == b':');
    ends.map(|(at, _)| ENCRYPTED_PREFIX.len() + at + 1).nth(2)
}

impl Encryption {
    /// Parses `--encryption-provider-config`. The error is printed at startup.
    pub(crate) fn new(prefix: &str, name: &str, text: &str) -> Result<Encryption, String> {
        let rules =
            RefCell::new(config::parse(name, text).map_err(|why| format!("error while {why}"))?);
        Ok(Encryption { prefix: prefix.into(), rules })
    }

    /// Switches to a reloaded configuration.
    pub(crate) fn replace_rules(&self, other: Encryption) {
        self.rules.replace(other.rules.take());
    }

    /// Encrypts a value for storage.
    pub(crate) fn encrypt(&self, kernel: &Rc<dyn Kernel>, key: &str, value: Bytes) -> Bytes {
        let rules = self.rules.borrow();
        let Some(Provider::Keys(keys)) = self.providers(&rules, key).next() else { return value };
        let Some((name, secret)) = keys.all.first() else { return value };
        let words = std::iter::repeat_with(|| kernel.random_u64().to_le_bytes());
        let nonce: Vec<u8> = words.flatten().take(keys.cipher.nonce_len()).collect();
        let sealed = keys.cipher.encrypt(secret, &nonce, key.as_bytes(), &value);
        [keys.prefix.as_bytes(), name.as_bytes(), b":", &sealed].concat().into()
    }

    /// The prefix, such as `k8s:enc:aescbc:v1:key1`, and the key with which a value is written.
    pub(crate) fn write_key(&self, key: &str) -> Option<(String, Vec<u8>)> {
        let rules = self.rules.borrow();
        let Provider::Keys(keys) = self.providers(&rules, key).next()? else { return None };
        let (name, secret) = keys.all.first()?;
        Some((format!("{}{name}", keys.prefix), secret.clone()))
    }

    /// Decrypts a stored value. Fails if no key matches or the value is corrupt.
    pub(crate) fn decrypt(&self, key: &str, stored: &Bytes) -> Result<Decrypted, String> {
        let rules = self.rules.borrow();
        let mut errors = Vec::new();
        let mut has_any = false;
        for (turn, provider) in self.providers(&rules, key).enumerate() {
            has_any = true;
            match provider {
                Provider::Identity if stored.starts_with(ENCRYPTED_PREFIX) => {}
                Provider::Identity => {
                    return Ok(Decrypted { value: stored.clone(), is_stale: turn > 0 });
                }
                Provider::Keys(keys) => match keys.decrypt(key, stored) {
                    None => {}
                    Some(Ok((value, is_first))) => {
                        let is_stale = turn > 0 || !is_first;
                        return Ok(Decrypted { value: value.into(), is_stale });
                    }
                    Some(Err(why)) if errors.contains(&why) => {}
                    Some(Err(why)) => errors.push(why),
                },
            }
        }
        match &errors[..] {
            [] if has_any => Err("no matching prefix found".into()),
            [] if stored.starts_with(ENCRYPTED_PREFIX) => {
                Err("identity transformer tried to read encrypted data".into())
            }
            [] => Ok(Decrypted { value: stored.clone(), is_stale: false }),
            [one] => Err(one.clone()),
            all => Err(format!("[{}]", all.join(", "))),
        }
    }

    /// The providers for a key's resource: from its own rules, else its group's, else those for
    /// `*.*`.
    fn providers<'r>(&self, rules: &'r [Rule], key: &str) -> impl Iterator<Item = &'r Provider> {
        let own = if rules.is_empty() { None } else { self.resource_of(key) };
        let of = |group: &str, name: &str| {
            let is_meant =
                |(own_group, own_name): &(String, String)| own_group == group && own_name == name;
            let found = rules.iter().filter(|rule| rule.resources.iter().any(is_meant));
            Some(found.collect::<Vec<&Rule>>()).filter(|found| !found.is_empty())
        };
        let found = own.and_then(|(group, name)| {
            of(&group, &name).or_else(|| of(&group, "*")).or_else(|| of("*", "*"))
        });
        found.unwrap_or_default().into_iter().flat_map(|rule| &rule.providers)
    }

    /// A key's group and resource. `None` for keys that are not API objects, which are never
    /// encrypted.
    fn resource_of(&self, key: &str) -> Option<(String, String)> {
        let path = key.strip_prefix(&self.prefix)?.strip_prefix('/')?;
        let is_own = |directory: &str| {
            path.strip_prefix(directory).is_some_and(|rest| rest.starts_with('/'))
        };
        let mut known = builtin().iter().filter(|it| !it.directory.is_empty());
        // `events.k8s.io` is only another view of core events.
        let known = known.find(|it| it.group != "events.k8s.io" && is_own(&it.directory));
        if let Some(known) = known {
            return Some((known.group.clone(), known.plural.clone()));
        }
        // Custom resources have their group in the path, and a group has a dot.
        let (group, rest) = path.split_once('/').filter(|(group, _)| group.contains('.'))?;
        Some((group.into(), rest.split('/').next()?.into()))
    }
}

impl Keys {
    /// The decrypted value, and whether the write key decrypted it. `None` if another provider
    /// encrypted it.
    fn decrypt(&self, of: &str, stored: &[u8]) -> Option<Result<(Vec<u8>, bool), String>> {
        let rest = stored.strip_prefix(self.prefix.as_bytes())?;
        let mut errors = Vec::new();
        for (turn, (name, secret)) in self.all.iter().enumerate() {
            let own = rest.strip_prefix(name.as_bytes()).and_then(|rest| rest.strip_prefix(b":"));
            match own.map(|data| self.cipher.decrypt(secret, of.as_bytes(), data)) {
                None => {}
                Some(Ok(value)) => return Some(Ok((value, turn == 0))),
                Some(Err(why)) => errors.push(why),
            }
        }
        Some(Err(match &errors[..] {
            [] if self.cipher == ciphers::Cipher::Secretbox => {
                "no matching key was found for the provided Secretbox transformer".into()
            }
            [] => "no matching key was found for the provided AES transformer".into(),
            [one] => one.clone(),
            all => format!("[{}]", all.join(", ")),
        }))
    }
}

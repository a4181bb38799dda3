//! Loads, merges and writes kubeconfig files, after `client-go/tools/clientcmd`.
//!
//! When files are merged, the first one that defines a name wins. Each entry records its file so
//! that changes are written back there ([`Paths::save`]). [`server`] resolves a context with the
//! flag overrides applied. Left out: in-cluster configuration, credentials from exec plugins and
//! auth providers, proxies.

mod fields;
mod paths;
pub(crate) mod server;

use std::collections::BTreeMap;

use apimachinery::{ResourceExt, Value};
use serde_json::{Map, json};

pub(crate) use fields::{AUTH, CLUSTER, CONTEXT, Field, FieldType};
pub(crate) use paths::Paths;

/// A cluster, a user or a context.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Stanza {
    /// The fields, by their names in the file. Empty fields are omitted.
    pub(crate) fields: Map<String, Value>,
    /// The file that it comes from; empty for a new one.
    pub(crate) origin: String,
}

impl Stanza {
    pub(crate) fn text(&self, name: &str) -> &str {
        self.fields.get(name).and_then(Value::as_str).unwrap_or_default()
    }

    pub(crate) fn bool(&self, name: &str) -> bool {
        self.fields.get(name).and_then(Value::as_bool).unwrap_or_default()
    }

    /// Sets a field, or removes it if the value is empty.
    pub(crate) fn set(&mut self, name: &str, value: impl Into<Value>) {
        let value = value.into();
        let is_empty = match &value {
            Value::Null | Value::Bool(false) => true,
            Value::String(text) => text.is_empty(),
            Value::Array(items) => items.is_empty(),
            Value::Object(fields) => fields.is_empty(),
            _ => false,
        };
        if is_empty {
            self.fields.remove(name)
        } else {
            self.fields.insert(name.into(), value)
        };
    }
}

pub(crate) type Stanzas = BTreeMap<String, Stanza>;

/// One kubeconfig, or several merged.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Config {
    pub(crate) clusters: Stanzas,
    pub(crate) users: Stanzas,
    pub(crate) contexts: Stanzas,
    pub(crate) current_context: String,
    /// `preferences` and `extensions`.
    pub(crate) others: Map<String, Value>,
}

/// The lists in a kubeconfig: the list's key, the item's key, and the item's fields.
pub(crate) const KINDS: [(&str, &str, &[Field]); 3] =
    [("clusters", "cluster", CLUSTER), ("contexts", "context", CONTEXT), ("users", "user", AUTH)];

impl Config {
    pub(crate) fn stanzas(&self, list: &str) -> &Stanzas {
        match list {
            "clusters" => &self.clusters,
            "contexts" => &self.contexts,
            _ => &self.users,
        }
    }

    pub(crate) fn stanzas_mut(&mut self, list: &str) -> &mut Stanzas {
        match list {
            "clusters" => &mut self.clusters,
            "contexts" => &mut self.contexts,
            _ => &mut self.users,
        }
    }

    /// Parses a kubeconfig file. Errors match those of Go's decoder.
    pub(crate) fn parse(bytes: &[u8], origin: &str) -> Result<Config, String> {
        let mut config = Config::default();
        let file = apimachinery::kubeconfig::parse(bytes)?;
        for (list, item, known) in KINDS {
            for entry in file[list].items() {
                let name = entry["name"].string();
                let given = entry[item].as_object().cloned().unwrap_or_default();
                let fields = fields::check_types(given, known, list, item)?;
                let stanza = Stanza { fields, origin: origin.into() };
                if config.stanzas_mut(list).insert(name.clone(), stanza).is_some() {
                    let list_type = fields::go_list_type(list);
                    let map_type = fields::go_map_type(list);
                    return Err(format!(
                        "error converting *{list_type} into *{map_type}: duplicate name \"{name}\" in list: {list_type}"
                    ));
                }
            }
        }
        config.current_context = file["current-context"].string();
        for name in ["extensions", "preferences"] {
            let value = file.get(name).cloned().filter(|it| !it.is_null() && *it != json!({}));
            config.others.extend(value.map(|value| (name.to_string(), value)));
        }
        Ok(config)
    }

    /// The form in which the config is written and printed.
    pub(crate) fn to_value(&self) -> Value {
        let mut config = self.others.clone();
        for (list, item, known) in KINDS {
            let entries = self.stanzas(list).iter().map(|(name, stanza)| {
                let mut fields = stanza.fields.clone();
                for field in known.iter().filter(|field| field.is_always_written) {
                    fields.entry(field.name).or_insert_with(|| "".into());
                }
                json!({"name": name, item: fields})
            });
            let entries: Vec<Value> = entries.collect();
            let value = if entries.is_empty() { Value::Null } else { Value::Array(entries) };
            config.insert(list.into(), value);
        }
        config.insert("apiVersion".into(), "v1".into());
        config.insert("kind".into(), "Config".into());
        config.insert("current-context".into(), self.current_context.as_str().into());
        Value::Object(config)
    }

    /// Merges in a later file. Existing entries win.
    fn merge(&mut self, later: Config) {
        for (list, ..) in KINDS {
            for (name, stanza) in later.stanzas(list) {
                self.stanzas_mut(list).entry(name.clone()).or_insert_with(|| stanza.clone());
            }
        }
        if self.current_context.is_empty() {
            self.current_context = later.current_context;
        }
        for (name, value) in later.others {
            self.others.entry(name).or_insert(value);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_config_is_read_merged_and_written() {
        let first =
            "contexts:\n- name: day\n  context: {cluster: c, user: u}\ncurrent-context: day\n";
        let second = "clusters:\n- name: c\n  cluster: {server: x}\ncontexts:\n- name: day\n  context: {cluster: z}\n\
                      current-context: night\n";
        let mut config = Config::parse(first.as_bytes(), "a").expect("well formed");
        config.merge(Config::parse(second.as_bytes(), "b").expect("well formed"));
        let written = apimachinery::yaml::write(&config.to_value());
        assert_eq!(
            written,
            "apiVersion: v1\nclusters:\n- cluster:\n    server: x\n  name: c\ncontexts:\n- context:\n    cluster: c\n    \
             user: u\n  name: day\ncurrent-context: day\nkind: Config\nusers: null\n"
        );
        assert_eq!(config.clusters["c"].origin, "b");
    }

    #[test]
    fn no_damaged_kubeconfig_panics() {
        let valid = "apiVersion: v1\nkind: Config\ncurrent-context: a\npreferences: {}\nclusters:\n- name: c\n  \
                     cluster:\n    server: https://x:6443\n    certificate-authority-data: eA==\ncontexts:\n\
                     - name: a\n  context:\n    cluster: c\n    user: u\nusers:\n- name: u\n  user:\n    \
                     token: t\n    exec:\n      command: x\n";
        for bytes in test_support::mutations(valid.as_bytes(), 2_000) {
            if let Ok(config) = Config::parse(&bytes, "a") {
                apimachinery::yaml::write(&config.to_value());
            }
        }
    }
}

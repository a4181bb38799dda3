//! `configMapGenerator` and `secretGenerator`.

use apimachinery::{ResourceExt, Value};
use serde_json::{Map, json};

use super::{Kustomization, Resource, append_resources, string_list};

impl Kustomization<'_> {
    pub(super) fn run_generators(&self, resources: &mut Vec<Resource>) -> Result<(), String> {
        for (field, kind) in [("configMapGenerator", "ConfigMap"), ("secretGenerator", "Secret")] {
            for wanted in self.spec[field].items() {
                let generated = self.generate_resource(kind, wanted)?;
                let behavior = wanted["behavior"].as_str().unwrap_or("create");
                if ["", "create", "unspecified"].contains(&behavior) {
                    append_resources(resources, vec![generated])
                        .map_err(|why| format!("merging from generator: {why}"))?;
                    continue;
                }
                let name = generated.name().to_string();
                let is_it =
                    |other: &&mut Resource| other.kind() == kind && other.names.contains(&name);
                let Some(old) = resources.iter_mut().find(is_it) else {
                    let id = generated.id(&name);
                    return Err(format!(
                        "merging from generator: id {id} does not exist; cannot merge or replace"
                    ));
                };
                for field in ["data", "binaryData"] {
                    let Some(new) = generated.object[field].as_object() else { continue };
                    let data = old.object.get_mut(field).and_then(Value::as_object_mut);
                    match data.filter(|_| behavior == "merge") {
                        Some(data) => data.extend(new.clone()),
                        None => old.object[field] = json!(new),
                    }
                }
            }
        }
        Ok(())
    }

    fn generate_resource(&self, kind: &str, wanted: &Value) -> Result<Resource, String> {
        let mut data = Map::new();
        let mut binary = Map::new();
        for (name, bytes) in self.load_pairs(wanted)? {
            match String::from_utf8(bytes) {
                Ok(text) if kind == "ConfigMap" => data.insert(name, text.into()),
                Ok(text) => {
                    data.insert(name, golang::base64::encode_padded(text.as_bytes()).into())
                }
                Err(error) => {
                    let text = golang::base64::encode_padded(error.as_bytes());
                    let data = if kind == "ConfigMap" { &mut binary } else { &mut data };
                    data.insert(name, text.into())
                }
            };
        }
        let name = wanted["name"].text();
        let mut object = json!({"apiVersion": "v1", "kind": kind, "metadata": {"name": name}});
        if let Some(namespace) = wanted["namespace"].as_str() {
            object["metadata"]["namespace"] = namespace.into();
        }
        if kind == "Secret" {
            object["type"] = wanted["type"].as_str().unwrap_or("Opaque").into();
        }
        for (field, data) in [("data", data), ("binaryData", binary)] {
            if !data.is_empty() {
                object[field] = data.into();
            }
        }
        // A generator's own options override the global `generatorOptions`.
        let options = [&self.spec["generatorOptions"], &wanted["options"]];
        for field in ["labels", "annotations"] {
            for (name, value) in options.iter().filter_map(|from| from[field].as_object()).flatten()
            {
                object["metadata"][field][name] = value.clone();
            }
        }
        if options.iter().any(|from| from["immutable"] == true) {
            object["immutable"] = true.into();
        }
        let has_hash = !options.iter().any(|from| from["disableNameSuffixHash"] == true);
        Ok(Resource { has_hash, ..Resource::new(object) })
    }

    /// Keys and values from env files, files and literals.
    fn load_pairs(&self, wanted: &Value) -> Result<Vec<(String, Vec<u8>)>, String> {
        let mut pairs = Vec::new();
        for file in string_list(&wanted["envs"]).chain(wanted["env"].as_str()) {
            for line in String::from_utf8_lossy(&self.read_file(file)?).lines() {
                let line = line.trim_start();
                if !line.is_empty() && !line.starts_with('#') {
                    let (name, value) = line.split_once('=').unwrap_or((line, ""));
                    pairs.push((name.to_string(), value.into()));
                }
            }
        }
        for source in string_list(&wanted["files"]) {
            let last = source.rsplit('/').next().unwrap_or(source);
            let (name, file) = source.split_once('=').unwrap_or((last, source));
            pairs.push((name.to_string(), self.read_file(file)?));
        }
        for source in string_list(&wanted["literals"]) {
            let Some((name, value)) = source.split_once('=').filter(|(name, _)| !name.is_empty())
            else {
                return Err(format!("invalid literal source {source}, expected key=value"));
            };
            let bare = ['"', '\''].iter().find_map(|quote| {
                value.strip_prefix(*quote).and_then(|value| value.strip_suffix(*quote))
            });
            pairs.push((name.to_string(), bare.unwrap_or(value).into()));
        }
        Ok(pairs)
    }
}

//! Lists the settings of a file with the parser of its format: a unit, an environment file, a static
//! pod's manifest, or a configuration file.

use why_data::inspection::Setting;
use yaml_tree::Leaf;

/// `None` for YAML with a syntax error.
pub(super) fn read(path: &str, text: &str) -> Option<Vec<Setting>> {
    let mut list = List { lines: text.lines().collect(), last_line: usize::MAX, all: Vec::new() };
    if path.contains("/systemd/") || list.lines.contains(&"[Service]") {
        list.add_unit(text);
        return Some(list.all);
    }

    match yaml_tree::leaves(text) {
        Ok(leaves) if leaves.iter().any(|it| !it.keys.is_empty()) => list.add_yaml(&leaves),
        Err(_) if path.contains(".yaml") || path.contains(".yml") => return None,
        _ => systemd::parse_env_file(text).iter().for_each(|it| list.add_variable(&it.0, &it.1)),
    }
    Some(list.all)
}

struct List<'t> {
    lines: Vec<&'t str>,
    /// The settings that are being added are written on this line, or before it.
    last_line: usize,
    all: Vec<Setting>,
}

impl List<'_> {
    fn add_unit(&mut self, text: &str) {
        for (last_line, key, value) in systemd::parse_unit_file(text) {
            self.last_line = last_line;
            let words = systemd::split_words(&value);
            let program = words.first().filter(|_| key.starts_with("Exec"));
            self.add(&key, &key, program.unwrap_or(&value));
            if key == "ExecStart" {
                self.add_flags(&words);
            } else if key == "Environment" {
                let pairs = words.iter().filter_map(|it| it.split_once('='));
                pairs.for_each(|(name, value)| self.add_variable(name, value));
            }
        }
    }

    fn add_yaml(&mut self, leaves: &[Leaf]) {
        for (at, Leaf { keys, text, line }) in leaves.iter().enumerate() {
            self.last_line = *line;
            let next = leaves.get(at + 1);
            let next = |key: &str| next.filter(|it| it.keys.last().is_some_and(|it| it == key));
            match Vec::from_iter(keys.iter().map(String::as_str))[..] {
                [key] | ["client-transport-security", key] => self.add(key, key, text),
                ["peer-transport-security", key] => self.add(&format!("peer-{key}"), key, text),
                ["spec", "containers", key @ ("command" | "args")] => {
                    let value =
                        next(key).map(|it| it.text.clone()).filter(|it| !it.starts_with('-'));
                    self.add_flags(&Vec::from_iter([text.clone()].into_iter().chain(value)));
                }
                ["spec", "containers", "env", "name"] => {
                    self.add_variable(text, next("value").map_or("", |it| &it.text));
                }
                _ => {}
            }
        }
    }

    fn add_flags(&mut self, words: &[String]) {
        for (at, word) in words.iter().enumerate().filter(|it| it.1.starts_with('-')) {
            let next = words.get(at + 1).filter(|it| !it.starts_with('-')).map_or("", |it| it);
            match word.split_once('=').unwrap_or((word, next)) {
                ("-c", script) => self.add_flags(&systemd::split_words(script)),
                (flag, value) => self.add(flag.trim_start_matches('-'), flag, value),
            }
        }
    }

    /// Packages pass further flags in a variable.
    fn add_variable(&mut self, name: &str, value: &str) {
        if value.starts_with("--") {
            self.add_flags(&systemd::split_words(value));
        } else if let Some(rest) = name.strip_prefix("ETCD_") {
            self.add(&rest.to_lowercase().replace('_', "-"), name, value);
        }
    }

    /// `token` is the name as the file has it. Only its line is searched for.
    fn add(&mut self, name: &str, token: &str, value: &str) {
        let is_name = |c: char| c.is_alphanumeric() || "-_".contains(c);
        let lines = self.lines.iter().enumerate().take(self.last_line).rev();
        let mut lines = lines.filter(|it| !it.1.trim_start().starts_with(['#', ';']));
        let found = lines.find_map(|(at, line)| {
            let mut starts = line.rmatch_indices(token).map(|it| it.0);
            let start = starts.find(|start| {
                !line[..*start].ends_with(is_name)
                    && line[start + token.len()..]
                        .starts_with(['=', ':', ' ', '\t', '"', '\'', '\\'])
                    || line[*start..] == *token
            })?;
            Some((at + 1, &line[start..]))
        });
        let Some((line, rest)) = found else { return };

        let value_end = rest[token.len()..].find(value).map_or(0, |at| at + value.len());
        let written = rest[..token.len() + value_end].into();
        self.all.push(Setting { name: name.into(), value: value.into(), line, written });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_format_gives_a_setting_its_value_and_its_place() {
        let unit = "[Service]\nExecStartPre=/bin/x --name no\nExecStart=/bin/etcd \\\n  --name 'a b' \\\n  --x\n";
        let pod = "metadata: {name: no}\nspec:\n  containers:\n  - command:\n    - --name=a\n    name: no";
        let tls = "peer-transport-security:\n  cert-file: /p\nclient-transport-security:\n  cert-file: /c";
        for (text, name, expected) in [
            (unit, "name", Some(("a b", 4, "--name 'a b"))),
            (unit, "x", Some(("", 5, "--x"))),
            (unit, "ExecStart", Some(("/bin/etcd", 3, "ExecStart=/bin/etcd"))),
            ("[Service]\nExecStart=/bin/etcd\n  --name a\n", "name", None),
            ("[Service]\nEnvironment=A=1 ETCD_NAME=a\n", "name", Some(("a", 2, "ETCD_NAME=a"))),
            (
                "ETCD_DATA_DIR=\"/a\"\n# ETCD_DATA_DIR=/b",
                "data-dir",
                Some(("/a", 1, "ETCD_DATA_DIR=\"/a")),
            ),
            ("export ETCD_NAME=a", "name", None),
            ("ARGS=--name a --name-x b", "name", Some(("a", 1, "--name a"))),
            (pod, "name", Some(("a", 5, "--name=a"))),
            (tls, "peer-cert-file", Some(("/p", 2, "cert-file: /p"))),
            (tls, "cert-file", Some(("/c", 4, "cert-file: /c"))),
        ] {
            let settings = read("/etc/a", text).expect("valid syntax");
            let found = settings.iter().rfind(|it| it.name == name);
            assert_eq!(found.map(|it| (&*it.value, it.line, &*it.written)), expected, "{text}");
        }
        assert_eq!(read("/etc/a.yaml", "a: b\n  c: d"), None);
    }
}

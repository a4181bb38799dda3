//! Fills in what a text leaves to its reader: unset variables, commands, `<blanks>` and `{{ templates }}`.
//!
//! The place of a placeholder tells whether it is an address, a member's name or a part of a path. The lab
//! cannot guess any other value.

use std::collections::BTreeMap;

use primitives::fill;
use regex_lite::Captures;
use why_data::markup::code;

use crate::source::{Source, is_comment, pattern};
use crate::{Level, Obstacle, Review};

/// The groups are the name of a variable in braces, and without.
const PLACEHOLDER: &str = r"\\?\$\{(\w+)\}|\\?\$(\d|\w+)|\$\{\w+\[[^{}]*\}|##\w+##|\{%.*?%\}|\\?\$\([^()]*\)|`[^`]+`|\{\{[^{}]*\}\}|<[A-Za-z][\w .-]*\w>|%[Hlm]\b";
/// The text before the value of `--name`.
const NAME: &str = r#"(?:-name[= ]\s*|ETCD_NAME=|^name:\s*)["']?"#;
/// A text that ends within the value of one of etcd's settings.
const VALUE_START: &str = r#"((?:^|\s)--?\w[\w-]+[= ]|ETCD_\w+=|^\s*[a-z-]+: )["']?\S*$"#;
/// The group is a position among the placeholders.
const MASK: &str = r"zz(\d+)zz";

struct Placeholder {
    /// As it is first written.
    text: String,
    /// A variable has one name with and without braces.
    key: String,
    value: Option<String>,
}

/// The text with a plain word in place of each placeholder, so that patterns need not know their forms.
struct Masked {
    lines: Vec<String>,
    placeholders: Vec<Placeholder>,
    /// The variables that the text sets.
    assigned: BTreeMap<String, String>,
}

pub(crate) fn fill_in(source: &mut Source, review: &mut Review) -> Result<(), Obstacle> {
    let mut masked = Masked::new(source);
    masked.choose_members();
    masked.choose_paths();
    masked.choose_cluster();

    // A variable may stand for all flags.
    let has_urls =
        source.line_of("listen-client-urls").or(source.find("EnvironmentFile=")).is_some();

    let [mask, value_start] = [MASK, VALUE_START].map(pattern);
    for (at, line) in masked.lines.iter().enumerate() {
        let mut unknown = None;
        let filled = mask.replace_all(line, |found: &Captures<'_>| {
            let Some(it) = found[1].parse().ok().and_then(|at: usize| masked.placeholders.get(at))
            else {
                return found[0].to_string();
            };
            let Some(value) = &it.value else {
                let before = &line[..found.get(0).map_or(0, |it| it.start())];
                if value_start.is_match(before)
                    || it.text.starts_with("{%")
                    || !has_urls && before.contains("etcd ")
                {
                    unknown.get_or_insert_with(|| code(&it.text));
                }
                return it.text.clone();
            };
            review.assume(fill("`{0}` is `{1}`", &[&code(&it.text), &code(value)]));
            if !it.text.starts_with('%') {
                let text = fill(
                    "The text does not set `{0}`. The lab used `{1}`",
                    &[&code(&it.text), &code(value)],
                );
                review.remark(at + 1, None, Level::Warning, vec![text]);
            }
            value.clone()
        });
        if let Some(text) = unknown {
            return Err(Obstacle(
                at + 1,
                fill("The text does not set `{0}`, and the lab cannot guess it", &[&text]),
            ));
        }
        source.lines[at] = filled.into();
    }
    Ok(())
}

impl Masked {
    fn new(source: &Source) -> Masked {
        let is_code = |line: &&String| !is_comment(line);
        let code = Vec::from_iter(source.lines.iter().filter(is_code).cloned()).join("\n");
        // A pod's `env` has the name and the value on two lines.
        let assignment =
            pattern(r#"(?m)(?:^|[\s"'=])([A-Za-z_]\w*)(?:=|["']?\n\s*value:\s*)["']?([^\s"']*)"#);
        let in_unit = code.replace("Environment=", " ");
        let assigned = BTreeMap::from_iter(
            assignment.captures_iter(&in_unit).map(|it| (it[1].to_string(), it[2].to_string())),
        );

        let placeholder = pattern(PLACEHOLDER);
        let mut placeholders: Vec<Placeholder> = Vec::new();
        let mut mask = |found: &Captures<'_>| {
            let text = &found[0];
            let name = found.get(1).or(found.get(2)).map(|it| it.as_str());
            let key = name.unwrap_or_else(|| text.trim_start_matches("$(").trim_end_matches(')'));
            if assigned.contains_key(key) {
                return text.to_string();
            }
            let at = placeholders.iter().position(|it| it.key == key).unwrap_or_else(|| {
                placeholders.push(Placeholder { text: text.into(), key: key.into(), value: None });
                placeholders.len() - 1
            });
            format!("zz{at}zz")
        };
        let lines = source.lines.iter().map(|line| {
            if is_comment(line) {
                line.clone()
            } else {
                placeholder.replace_all(line, &mut mask).into()
            }
        });
        Masked { lines: lines.collect(), placeholders, assigned }
    }

    fn code(&self) -> String {
        Vec::from_iter(self.lines.iter().filter(|it| !is_comment(it)).cloned()).join("\n")
    }

    /// Follows the text's own variables, as from `${THIS_IP}` to `${HOST_1}`.
    fn resolve(&self, word: &str) -> String {
        let assigned = |word: &str| {
            let name = word.strip_prefix('$')?.trim_matches(['{', '}']);
            let value = self.assigned.get(name)?;
            let unset = self.placeholders.iter().position(|it| it.text == *value);
            Some(unset.map_or_else(|| value.clone(), |at| format!("zz{at}zz")))
        };
        std::iter::successors(Some(word.to_string()), |it| assigned(it))
            .take(4)
            .last()
            .unwrap_or_default()
    }

    fn slot(&mut self, word: &str) -> Option<&mut Option<String>> {
        let at: usize = word.strip_prefix("zz")?.strip_suffix("zz")?.parse().ok()?;
        Some(&mut self.placeholders.get_mut(at)?.value)
    }

    /// The value of a word. A placeholder that has none gets `proposal`.
    fn settle(&mut self, word: &str, proposal: &str) -> String {
        self.slot(word).map_or(word.into(), |it| it.get_or_insert_with(|| proposal.into()).clone())
    }

    /// Chooses names and addresses so that the member is one of `--initial-cluster`.
    fn choose_members(&mut self) {
        let code = self.code();
        let mut members = Vec::new();
        let mut own_hosts = Vec::new();
        for url in pattern(r#"(?:([^\s,="']+)=)?["']?https?://([^\s,:/"']+):"#).captures_iter(&code)
        {
            let is_setting = |it: &&str| it.starts_with('-') || it.to_lowercase().ends_with("urls");
            match url.get(1).map(|it| it.as_str()).filter(|it| !is_setting(it)) {
                Some(name) => members.push((self.resolve(name), self.resolve(&url[2]))),
                None => own_hosts.push(self.resolve(&url[2])),
            }
        }
        let name = pattern(&format!(r#"(?m){NAME}([^\s"']+)"#))
            .captures(&code)
            .map(|it| self.resolve(&it[1]));
        let by_name = members.iter().position(|it| Some(&it.0) == name.as_ref());
        let own = by_name
            .or_else(|| members.iter().position(|it| own_hosts.contains(&it.1)))
            .unwrap_or(0);

        let is_shared = |it: &&String| {
            ["localhost", "0.0.0.0", "127."].iter().any(|start| it.starts_with(start))
        };
        let given = own_hosts.iter().find(|it| !is_shared(it) && !it.starts_with("zz")).cloned();
        let mut own_name =
            name.clone().filter(|it| !it.starts_with("zz")).unwrap_or("member-1".into());
        let mut own_host = given.unwrap_or("10.240.0.11".into());
        if let Some((name, host)) = members.get(own) {
            own_host = self.settle(host, &own_host);
            own_name = self.settle(name, &own_name);
        }

        // etcd listens only on an address, even if it advertises a name.
        let address = own_host
            .parse::<core::net::Ipv4Addr>()
            .map_or("10.240.0.11".into(), |it| it.to_string());
        own_hosts.iter().for_each(|it| drop(self.settle(it, &address)));
        name.iter().for_each(|it| drop(self.settle(it, &own_name)));
        members.retain({
            let mut at = 0..;
            move |_| at.next() != Some(own)
        });
        for (number, (name, host)) in (2..).zip(&members) {
            self.settle(host, &format!("10.240.0.{}", 10 + number));
            self.settle(name, &format!("member-{number}"));
        }
    }

    /// A placeholder for the whole of `--initial-cluster` becomes a new cluster of this one member.
    fn choose_cluster(&mut self) {
        let code = self.code();
        let value = |flag: &str| {
            let found = pattern(&format!(
                r#"(?im){}(?:[= ]|: )\s*["']?([^\s"'\\]+)"#,
                flag.replace('-', "[-_]")
            ))
            .captures(&code)?;
            Some(found[1].to_string())
        };
        if let Some(word) = value("initial-cluster-state") {
            self.settle(&word, "new");
        }

        let name = pattern(&format!(r#"(?m){NAME}([^\s"']+)"#))
            .captures(&code)
            .map_or("default".into(), |it| it[1].to_string());
        let Some((word, url)) = value("initial-cluster").zip(value("initial-advertise-peer-urls"))
        else {
            return;
        };
        let entry = format!("{}={}", self.resolve(&name), self.resolve(&url));
        let entry = pattern(MASK).replace_all(&entry, |it: &Captures<'_>| {
            self.slot(&it[0]).and_then(|it| it.clone()).unwrap_or("$".into())
        });
        if !entry.contains(['$', ',']) {
            self.settle(&word, &entry);
        }
    }

    /// Any word serves in a path or a token.
    fn choose_paths(&mut self) {
        let code = self.code();
        let values = pattern(
            r#"(?i)([-_](?:file|dir)|directory|execstart|token|name|user|group)(?:[= ]|: )\s*["']?([^\s"']+)"#,
        );
        let mask = pattern(MASK);
        for found in values.captures_iter(&code) {
            for word in mask.find_iter(&found[2]) {
                let Some(it) = word
                    .as_str()
                    .trim_matches('z')
                    .parse()
                    .ok()
                    .and_then(|at: usize| self.placeholders.get(at))
                else {
                    continue;
                };
                let plain = it.key.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "-");
                let is_root = word.start() == 0
                    && !["token", "name", "user", "group"].contains(&&*found[1].to_lowercase());
                let proposal =
                    format!("{}{}", if is_root { "/srv/" } else { "" }, plain.trim_matches('-'));
                self.settle(word.as_str(), &proposal);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_damaged_text_keeps_the_numbers_of_its_lines() {
        let text = "$ IP=$(hostname -i)\ncat <<EOF | tee /é\n[Service]\nRequires=a \\\n b\n\
            ExecStart=etcd --name ${N} \\\\\n --initial-cluster a=http://<ip>:1,{{ b }}=http://$IP:2\nEOF\n";
        for bytes in test_support::mutations(text.as_bytes(), 60) {
            let text = String::from_utf8_lossy(&bytes);
            let mut review = Review::default();
            let mut source = Source::read(&text, &mut review);
            let _ = fill_in(&mut source, &mut review);
            assert_eq!(source.text().lines().count(), text.lines().count(), "{text}");
            assert!(
                review.remarks.iter().all(|it| (1..=source.lines.len()).contains(&it.line)),
                "{text}"
            );
        }
    }
}

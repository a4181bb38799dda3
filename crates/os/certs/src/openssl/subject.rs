//! The subject of `openssl req`: from `-subj`, from the configuration, or typed at prompts.

use std::collections::BTreeMap;

use pki::name::{Attribute, KINDS, Name};

use super::Invocation;
use super::config::Config;
use crate::{EarlyExit, Outcome};

const PROMPT_INTRO: &str = "\
You are about to be asked to enter information that will be incorporated
into your certificate request.
What you are about to enter is what is called a Distinguished Name or a DN.
There are quite a few fields but you can leave some blank
For some fields there will be a default value,
If you enter '.', the field will be left blank.
-----
";

impl Invocation<'_> {
    pub(super) async fn request_subject(&self, config: &Config) -> Outcome<Name> {
        let mut name = match self.args.value("subj") {
            Some(text) => self.parse_subject(text).await?,
            None => self.prompt_for_subject(config).await?,
        };
        let is_utf8 = self.args.has("utf8") || self.setting(config, "utf8") == Some("yes");
        for Attribute { kind, text, .. } in &mut name.0 {
            if !is_utf8 {
                // openssl takes each byte for a Latin-1 character.
                *text = text.bytes().map(char::from).collect();
            }
            let allowed = match kind.short {
                "C" => 2..=2,
                "CN" | "O" | "OU" => 1..=64,
                _ => continue,
            };
            if !allowed.contains(&text.chars().count()) {
                let text =
                    format!("Error adding subject name attribute \"/{}={text}\"", kind.short);
                return Err(self.command_error(&text));
            }
        }
        Ok(name)
    }

    /// A subject such as `/O=Kubernetes/CN=etcd`.
    async fn parse_subject(&self, text: &str) -> Outcome<Name> {
        let Some(rest) = text.strip_prefix('/') else {
            return Err(self.command_error(&format!(
                "subject name is expected to be in the format /type0=value0/type1=value1/type2=... where \
                 characters may be escaped by \\. This name is not in that format: '{text}'"
            )));
        };
        let mut name = Name::default();
        for part in split_unescaped(rest, '/').iter().filter(|part| !part.is_empty()) {
            for (at, part) in split_unescaped(part, '+').iter().enumerate() {
                let Some((kind, value)) = part.split_once('=') else {
                    return Err(self.command_error(&format!(
                        "Missing '=' after RDN type string '{part}' in subject name string"
                    )));
                };
                let Some(kind) = find_attribute_kind(kind.trim()) else {
                    let text = format!("Skipping unknown subject name attribute \"{kind}\"");
                    self.process.eprint(format!("req warning: {text}\n")).await?;
                    continue;
                };
                if value.is_empty() {
                    let text = format!(
                        "No value provided for subject name attribute \"{}\", skipped",
                        kind.short
                    );
                    self.process.eprint(format!("req warning: {text}\n")).await?;
                    continue;
                }
                let text = split_unescaped(value, '\0').concat();
                name.0.push(Attribute { kind, text, is_joined: at > 0 });
            }
        }
        Ok(name)
    }

    /// Asks for the parts of a subject, one after another; a configuration may give them all.
    async fn prompt_for_subject(&self, config: &Config) -> Outcome<Name> {
        let section = self.setting(config, "distinguished_name");
        let fields = section.and_then(|section| config.section(section)).unwrap_or_default();
        // Repeated attributes have a numeric prefix, as in `0.organizationName`.
        let kind = |name: &str| {
            let plain = name.split_once('.').map_or(name, |(_, name)| name);
            find_attribute_kind(plain).or(find_attribute_kind(name))
        };
        let mut name = Name::default();
        if self.setting(config, "prompt") == Some("no") {
            for (field, value) in fields {
                let unknown =
                    || format!("invalid field name: {field}\nError making certificate request\n");
                let kind = kind(field).ok_or_else(unknown)?;
                name.0.push(Attribute { kind, text: value.into(), is_joined: false });
            }
            return Ok(name);
        }
        let mut stdin = self.process.stdin();
        let is_quiet = self.args.has("batch");
        if !is_quiet {
            self.process.eprint(PROMPT_INTRO).await?;
        }
        if !fields.iter().any(|(field, _)| kind(field).is_some()) {
            let text =
                "Error: No objects specified in config file\nError making certificate request\n";
            return Err(EarlyExit::Message(text.into()));
        }
        let defaults: BTreeMap<&str, &str> = fields.iter().copied().collect();
        for (field, question) in &fields {
            let Some(kind) = kind(field) else { continue };
            let default = defaults.get(format!("{field}_default").as_str()).copied();
            let default = default.unwrap_or_default();
            let line = if is_quiet {
                Some((Vec::new(), true))
            } else {
                self.process.eprint(format!("{question} [{default}]:")).await?;
                stdin.read_line().await
            };
            let Some((line, _)) = line else {
                return Err(EarlyExit::Message("Error making certificate request\n".into()));
            };
            let typed = String::from_utf8_lossy(&line).trim().to_string();
            let text = match typed.as_str() {
                "" => default.to_string(),
                "." => continue,
                _ => typed,
            };
            if kind.short == "C" && !text.is_empty() && text.len() != 2 {
                let which = if text.len() < 2 {
                    "short, it needs to be at least"
                } else {
                    "long, it needs to be no more than"
                };
                let text = format!("String too {which}  2 bytes long\n");
                return Err(EarlyExit::Message(text + "Error making certificate request\n"));
            }
            if !text.is_empty() {
                name.0.push(Attribute { kind, text, is_joined: false });
            }
        }
        if !self.should_make_certificate() && !is_quiet {
            let section = self.setting(config, "attributes").and_then(|name| config.section(name));
            let questions = section.unwrap_or_default();
            if !questions.is_empty() {
                let text = "\nPlease enter the following 'extra' attributes\nto be sent with your \
                            certificate request\n";
                self.process.eprint(text).await?;
            }
            for (_, question) in questions {
                self.process.eprint(format!("{question} []:")).await?;
                if stdin.read_line().await.is_some_and(|(line, _)| !line.trim_ascii().is_empty()) {
                    return Err(self.unsupported_error("attributes of requests"));
                }
            }
        }
        Ok(name)
    }
}

fn find_attribute_kind(name: &str) -> Option<pki::name::AttributeKind> {
    KINDS
        .into_iter()
        .find(|kind| name.eq_ignore_ascii_case(kind.short) || name.eq_ignore_ascii_case(kind.long))
}

/// Splits at each unescaped `at`. With `\0`, only removes the backslashes.
fn split_unescaped(text: &str, at: char) -> Vec<String> {
    let mut parts = vec![String::new()];
    let mut letters = text.chars();
    while let Some(character) = letters.next() {
        let last = parts.last_mut();
        match (character, last) {
            ('\\', Some(last)) => {
                // Keep the backslash for the next split.
                if at != '\0' {
                    last.push('\\');
                }
                last.extend(letters.next());
            }
            (character, _) if character == at => parts.push(String::new()),
            (character, Some(last)) => last.push(character),
            _ => {}
        }
    }
    parts
}

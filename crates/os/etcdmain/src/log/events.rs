//! Turns a running member's events into log lines, with the templates in `messages.txt`.

use golang::duration::format_ns;
use golang::humanize;
use golang::quote::{quote, quote_for_log as json_string};
use member::{LogEvent, LogMessage};
use posix::{Exit, format_date};
use proto::Profile;

use super::{Log, json_list};

const MESSAGES: &str = include_str!("messages.txt");

/// The names of a message's values, and the templates of its lines.
fn find_templates(message: LogMessage) -> Option<(Vec<&'static str>, Vec<&'static str>)> {
    let name = format!("{message:?}");
    let mut lines = MESSAGES.lines().skip_while(|line| line.split(' ').next() != Some(&name));
    let names = lines.next()?.split(' ').skip(1).collect();
    Some((names, lines.map_while(|line| line.strip_prefix("  ")).collect()))
}

/// Replaces each `{NAME}` and `{NAME:FORMAT}` in a template.
fn fill_template(template: &str, values: &[(&str, &str)]) -> String {
    let mut parts = template.split('{');
    let mut text = parts.next().unwrap_or_default().to_string();
    for (hole, rest) in parts.filter_map(|part| part.split_once('}')) {
        let (name, format) = hole.split_once(':').unwrap_or((hole, ""));
        let value = values.iter().find(|(known, _)| *known == name).map_or("", |(_, value)| value);
        text += &match format {
            "size" => humanize::format_bytes(value.parse().unwrap_or(0)),
            "us" => format_ns(value.parse::<i64>().unwrap_or(0).saturating_mul(1_000)),
            "quoted" => quote(value.as_bytes()),
            "labelled" if !value.is_empty() => format!("{name}:{value}"),
            _ => value.to_string(),
        };
        text += rest;
    }
    text
}

impl Log<'_> {
    /// Logs an event of a running member.
    pub async fn write_event(&self, event: &LogEvent) -> Result<(), Exit> {
        match (event.message, &event.values[..]) {
            (LogMessage::Raft, [text]) => return self.write_raft("info", text).await,
            (LogMessage::RaftWarning, [text]) => return self.write_raft("warn", text).await,
            (LogMessage::ClientRejected, [address, error]) => {
                return self.connection_rejected("client", address, &[], &[], error).await;
            }
            (LogMessage::PeerRejected, [address, error]) => {
                return self.connection_rejected("peer", address, &[], &[], error).await;
            }
            (
                LogMessage::Starting | LogMessage::Restarting | LogMessage::ForcedRestart,
                [id, cluster, ..],
            ) => {
                self.ids.replace([id.clone(), cluster.clone()]);
            }
            _ => {}
        }
        let Some((names, templates)) = find_templates(event.message) else { return Ok(()) };
        let [local, cluster] = self.ids.borrow().clone();
        let version = self.system.release().to_string();
        let mut values: Vec<(&str, &str)> =
            names.into_iter().zip(event.values.iter().map(String::as_str)).collect();
        values.extend([
            ("local", &*local),
            ("cluster", &cluster),
            ("version", &version),
            ("db", &self.db),
        ]);
        for template in templates {
            let Some((level, rest)) = template.split_once(' ') else { continue };
            match (level.parse::<char>(), rest.split_once(": ")) {
                (Ok(letter), Some((package, text))) if self.is_capnslog() => {
                    self.write_capnslog(letter, package, &fill_template(text, &values)).await?;
                }
                (Err(_), _) if !self.is_capnslog() => {
                    self.write_zap_template(level, rest, &values).await?
                }
                _ => {}
            }
        }
        Ok(())
    }

    async fn write_zap_template(
        &self,
        level: &str,
        template: &str,
        values: &[(&str, &str)],
    ) -> Result<(), Exit> {
        let (caller, rest) = template.split_once(' ').unwrap_or_default();
        let (file, lines) = caller.split_once(':').unwrap_or_default();
        let line = lines.split(',').nth(self.source_line([0, 1, 2]) as usize);
        let Some(line) = line.filter(|line| *line != "0") else { return Ok(()) };
        let (message, fields) = rest.split_once(" | ").unwrap_or((rest, ""));
        let fields = fields.split("; ").filter_map(|field| {
            let field = match field.strip_prefix("6+") {
                Some(field) => Some(field).filter(|_| self.profile() >= Profile::V3_6)?,
                None => field,
            };
            let (key, rest) = field.split_at(field.find(['=', '#', '*'])?);
            let value = fill_template(&rest[1..], values);
            let json = match &rest[..1] {
                "#" => value,
                "*" => json_list(&value.split_whitespace().collect::<Vec<_>>()),
                _ if key == "error" && value.is_empty() => return None,
                _ => json_string(&value),
            };
            Some((key, json))
        });
        let fields: Vec<_> = fields.collect();
        self.write_zap(level, false, &format!("{file}:{line}"), message, &fields).await
    }

    /// Logs a line of the raft library. With capnslog, 3.4 lets it write to standard error itself.
    async fn write_raft(&self, level: &str, text: &str) -> Result<(), Exit> {
        let (letter, word) = if level == "warn" { ('W', "WARN") } else { ('I', "INFO") };
        if self.profile() == Profile::V3_3 {
            return self.write_capnslog(letter, "raft", text).await;
        }
        if self.is_capnslog() {
            let time = format_date(self.system.wall_us(), "%Y/%m/%d %T");
            return self.system.print(true, format!("raft{time} {word}: {text}\n")).await;
        }
        let place = format!("etcdserver/zap_raft.go:{}", self.source_line([77, 78, 78]));
        self.write_zap_named(level, "raft", &place, text, &[]).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_message_has_templates_that_use_only_its_values() {
        for message in LogMessage::ALL {
            let (names, templates) =
                find_templates(*message).unwrap_or_else(|| panic!("{message:?}"));
            for hole in templates.iter().flat_map(|template| template.split('{').skip(1)) {
                let name = hole.split([':', '}']).next().unwrap();
                let is_known =
                    names.contains(&name) || ["local", "cluster", "version", "db"].contains(&name);
                assert!(is_known, "{message:?} has no value {name}");
            }
        }
        let blocks = MESSAGES.lines().filter(|line| line.starts_with(char::is_uppercase));
        assert_eq!(blocks.count(), LogMessage::ALL.len());
    }
}

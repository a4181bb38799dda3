//! Replaces the lease ids, member ids and tokens of a document's samples with those of this run.

use std::collections::{BTreeMap, BTreeSet};

use regex_lite::{Captures, Regex};

use crate::{Note, Step};

fn id_pattern() -> &'static Regex {
    regex!(r"\b([0-9a-f]{14,16}|\d{17,20}|[A-Za-z]{16}\.\d+)\b")
}

fn find_ids(text: &str) -> Vec<&str> {
    id_pattern().find_iter(text).map(|found| found.as_str()).collect()
}

fn is_about_member(command: &str) -> bool {
    regex!(r"(?i)member\s+(remove|update|promote)|move-leader|member\w*=").is_match(command)
}

#[derive(Default)]
pub(crate) struct Ids {
    by_sample: BTreeMap<String, String>,
    /// The ids that this run has printed.
    real: BTreeSet<String>,
    /// The latest of each kind, for ids whose origin the document does not show.
    lease: Option<u64>,
    member: Option<String>,
    token: Option<String>,
}

impl Ids {
    /// Learns from the output of a command that has succeeded.
    pub(crate) fn learn(&mut self, step: &Step, output: &str) {
        let shown = [step.sample.join("\n"), step.comments.join("\n")].join("\n");
        let lease = regex!(r"(?m)lease (\w+) granted with TTL\(\w+\)\s*(#.*)?$");
        let json_lease = regex!(r#""ID": ?"?(\d+)"?,\s*"TTL""#);
        let token = regex!(r#""token": ?"([^"]+)"#);
        let added = regex!(r"Member +(\w+) added");
        let mut created = |pattern: &Regex| {
            let id = pattern.captures(output)?[1].to_string();
            if let Some(sample) = pattern.captures(&shown) {
                self.by_sample.insert(sample[1].into(), id.clone());
            }
            self.real.insert(id.clone());
            Some(id)
        };
        let granted = created(lease).and_then(|id| u64::from_str_radix(&id, 16).ok());
        self.lease = granted.or(created(json_lease).and_then(|id| id.parse().ok())).or(self.lease);
        self.token = created(token).or(self.token.take());
        self.member = created(added).or(self.member.take());
        if regex!(r"Member +\w+ removed").is_match(output) {
            self.member = None;
        }
        let members = members_by_name(output);
        self.member = self.member.take().or(members.last().cloned());
        self.by_sample.extend(members_by_name(&shown).into_iter().zip(members));
        // `lease timetolive` repeats an unknown id, which does not make it real.
        let printed = find_ids(output).into_iter().filter(|id| !step.text.contains(id));
        self.real.extend(printed.map(String::from));
    }

    /// Whether the step names a member that can only be chosen after a `member list`.
    pub(crate) fn needs_member_list(&self, step: &Step) -> bool {
        self.member.is_none() && is_about_member(&step.text) && id_pattern().is_match(&step.text)
    }

    /// The step's command with this run's ids.
    pub(crate) fn replace(&mut self, step: &Step, notes: &mut Vec<Note>) -> String {
        let replace = |found: &Captures<'_>| {
            let sample = &found[0];
            let before = &step.text[..found.get(0).map_or(0, |it| it.start())];
            let known = self.by_sample.get(sample).cloned();
            // A block that shows an error may use a wrong id on purpose.
            let may_guess = !self.real.contains(sample) && !step.expects_error();
            let actual = known.or_else(|| self.guess(before, sample).filter(|_| may_guess));
            let Some(actual) = actual.filter(|it| it != sample) else { return sample.to_string() };
            if is_about_member(before) {
                // Running a removal again must not remove another member.
                self.by_sample.insert(sample.into(), actual.clone());
            }
            notes.push(Note::Replaced { sample: sample.into(), actual: actual.clone() });
            actual
        };
        regex!(r"\b([0-9a-f]{8,20}|[A-Za-z]{16}\.\d+)\b").replace_all(&step.text, replace).into()
    }

    fn guess(&self, before: &str, sample: &str) -> Option<String> {
        let lease = regex!(
            r#"(?i)(\blease\w*=|--lease|lease (revoke|keep-alive|timetolive)( -\S+)*)[\s"']*$"#
        );
        if sample.contains('.') {
            self.token.clone()
        } else if lease.is_match(before) {
            self.lease.map(|id| format!("{id:016x}"))
        } else if regex!(r#"(?s)("lease"|/lease/[^g].*"ID") ?: ?"?$"#).is_match(before) {
            self.lease.map(|id| id.to_string())
        } else {
            self.member.clone().filter(|_| is_about_member(before) && sample.len() >= 14)
        }
    }
}

/// The ids of a `member list`. Its own order is by id, which differs between clusters. A member that
/// has not started has no name and comes last.
fn members_by_name(text: &str) -> Vec<String> {
    let row = regex!(r"([0-9a-f]{12,16})(?: *[,|│] *(?:un)?started *[,|│] *|: name=)([\w.-]*)");
    let mut rows: Vec<_> = row.captures_iter(text).collect();
    rows.sort_by_key(|row| (row[2].is_empty(), row[2].to_string()));
    rows.iter().map(|row| row[1].to_string()).collect()
}

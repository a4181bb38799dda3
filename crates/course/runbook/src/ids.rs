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
    /// The members of the latest list that have not been removed, by name.
    members: Vec<String>,
    /// The member that etcdctl dials by default, if it stands in for one with another name.
    default_member: Option<String>,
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
        if let Some(found) = regex!(r"Member +(\w+) removed").captures(output) {
            self.members.retain(|id| *id != found[1]);
            self.member = None;
        }
        let members = members_by_name(output);
        self.member = self.member.take().or(members.last().cloned());
        if !members.is_empty() {
            self.members.clone_from(&members);
        }
        self.by_sample.extend(members_by_name(&shown).into_iter().zip(members));
        let default = regex!(r"(?m)^\W*([0-9a-f]{12,16})\W.*\b(m\d)\b.*127\.0\.0\.1:2379\b");
        if let Some(found) = default.captures(output).filter(|it| !shown.contains(&it[2])) {
            self.default_member = Some(found[1].into());
        }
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
            if regex!(r"(?i)member\s+remove|member\w*=").is_match(before) {
                self.spare_default_member(sample);
            }
            let known = self.by_sample.get(sample).cloned();
            // A block that shows an error may use a wrong id on purpose.
            let may_guess = !self.real.contains(sample) && !step.shows_error();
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

    /// Gives a sample member that is about to be removed another stand-in than the default endpoint.
    fn spare_default_member(&mut self, sample: &str) {
        if self.by_sample.get(sample) != self.default_member.as_ref() {
            return;
        }
        if let Some((default, other)) =
            self.default_member.clone().zip(self.members.last().cloned())
        {
            self.by_sample
                .values_mut()
                .filter(|it| **it == other)
                .for_each(|it| it.clone_from(&default));
            self.by_sample.insert(sample.into(), other);
        }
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

//! The summary of a database as text, for the snapshot explorer and for `etcd-lab inspect`.

mod problems;

pub use problems::{describe_failure, describe_problem};

use store_report::snapshot::{Checksum, KeyUsage, Summary};

use crate::registry::format_count;
use crate::wording::format_bytes;
use primitives::{Language, plural, texts};

/// The number of parts that are always shown. They come first in [`file_parts`].
pub const MAIN_PARTS: usize = 4;

/// One part of a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FilePart {
    /// The name in CSS classes and test ids.
    pub id: &'static str,
    pub title: &'static str,
    pub explanation: &'static str,
    pub bytes: u64,
}

/// The main parts, followed by those of the others that are not empty.
pub fn file_parts(summary: &Summary) -> Vec<FilePart> {
    let space = &summary.space;
    let all = [
        ("live", texts(["Live data", "The current value of every key"]), space.live_bytes),
        ("history", texts(["History", "Old values, kept until a compaction"]), space.history_bytes),
        (
            "tombstones",
            texts(["Tombstones", "Records of deletions, kept until a compaction"]),
            space.tombstone_bytes,
        ),
        (
            "free",
            texts(["Free pages", "Reused for new writes, released by a defragmentation"]),
            space.free_bytes,
        ),
        (
            "overhead",
            texts(["Page overhead", "Headers, branch pages and the unused ends of pages"]),
            space.overhead_bytes,
        ),
        (
            "other",
            texts(["Other buckets", "Leases, members, users and metadata"]),
            space.other_buckets_bytes,
        ),
        (
            "preallocated",
            texts(["Preallocated", "After the last page; not counted towards the quota"]),
            space.preallocated_bytes,
        ),
        (
            "unreadable",
            texts(["Unreadable", "Damaged or unreachable pages, some of which may be free"]),
            space.unreadable_bytes,
        ),
    ];
    let parts =
        all.map(|(id, [title, explanation], bytes)| FilePart { id, title, explanation, bytes });
    let shown = parts.into_iter().enumerate().filter(|(at, it)| *at < MAIN_PARTS || it.bytes > 0);
    shown.map(|(_, part)| part).collect()
}

/// `42%`. A part that is neither nothing nor everything is never rounded to 0% or 100%.
pub fn format_percent(part: u64, whole: u64) -> String {
    let whole = u128::from(whole.max(1));
    match (u128::from(part) * 100 + whole / 2) / whole {
        0 if part > 0 => "<1%".into(),
        100 if u128::from(part) < whole => ">99%".into(),
        rounded => format!("{rounded}%"),
    }
}

/// A maintenance procedure and its estimated result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SpaceSaving {
    pub id: &'static str,
    pub title: &'static str,
    /// What the procedure costs.
    pub caution: &'static str,
    pub saved_bytes: u64,
    pub remaining_bytes: u64,
    pub commands: Vec<String>,
}

impl SpaceSaving {
    pub fn describe(&self, language: &Language) -> String {
        let share = format_percent(self.saved_bytes, self.saved_bytes + self.remaining_bytes);
        match self.saved_bytes {
            0 => language.fill("Would save nothing.", &[]),
            _ => language.fill(
                "Would save about {0} ({1}) and leave {2}.",
                &[&format_bytes(self.saved_bytes), &share, &format_bytes(self.remaining_bytes)],
            ),
        }
    }
}

/// Empty if parts of the file are unreadable, since they would count as savings.
pub fn estimate_savings(summary: &Summary) -> Vec<SpaceSaving> {
    if summary.status.is_none() {
        return Vec::new();
    }
    let saving = |id, [title, caution]: [&'static str; 2], remaining_bytes, compacts: bool| {
        // etcd rejects a compaction at a revision that is already compacted.
        let compacts = compacts && summary.revision > summary.compacted_revision;
        let commands = [
            compacts.then(|| format!("etcdctl compact {} --physical", summary.revision)),
            Some("etcdctl defrag --cluster".into()),
            summary
                .alarms
                .iter()
                .any(|it| it.alarm == "NOSPACE")
                .then(|| "etcdctl alarm disarm".into()),
        ];
        let saved_bytes = summary.database_bytes.saturating_sub(remaining_bytes);
        let commands = commands.into_iter().flatten().collect();
        SpaceSaving { id, title, caution, saved_bytes, remaining_bytes, commands }
    };
    vec![
        saving(
            "defrag",
            texts(["Defragment only", "Each member stops serving while it is defragmented."]),
            summary.defragmented_bytes,
            false,
        ),
        saving(
            "compact",
            texts(["Compact, then defragment", "Old revisions can no longer be read or watched."]),
            summary.compacted_bytes,
            true,
        ),
    ]
}

/// The most useful true sentence about the size of the file.
pub fn headline(summary: &Summary, language: &Language) -> String {
    let space = &summary.space;
    let size = format_bytes(summary.file_bytes);
    let live = format_bytes(space.live_bytes);
    let keys =
        language.fill(plural(summary.keys, "{0} key", "{0} keys"), &[&format_count(summary.keys)]);
    let is_most = |part: u64| part > summary.file_bytes / 2;
    let text = texts(match () {
        () if summary.status.is_none() => {
            "This damaged file of {0} has {1} of readable live data in {2}."
        }
        () if is_most(space.history_bytes) => {
            "Most of this {0} file is history. The live data is {1} in {2}."
        }
        () if is_most(space.free_bytes) => {
            "Most of this {0} file is free pages. The live data is {1} in {2}."
        }
        () => "This {0} file holds {1} of live data in {2}.",
    });
    language.fill(text, &[&size, &live, &keys])
}

/// The labels and values of the facts about the file and its cluster.
pub fn file_facts(summary: &Summary, language: &Language) -> Vec<(&'static str, String)> {
    let say = |text| language.fill(text, &[]);
    let list =
        |items: Vec<String>| if items.is_empty() { say(texts("none")) } else { items.join(", ") };
    let checksum = texts(match summary.checksum {
        Checksum::Valid => "SHA-256 verified",
        Checksum::Mismatch => "SHA-256 does not match",
        Checksum::Absent => "none (needs --skip-hash-check)",
    });
    let members = summary.members.iter().map(|member| {
        let name = if member.name.is_empty() { &member.id } else { &member.name };
        if member.is_learner { language.fill("{0} (learner)", &[name]) } else { name.clone() }
    });
    let alarms =
        summary.alarms.iter().map(|it| language.fill("{0} on {1}", &[&it.alarm, &it.member]));
    let auth = texts(if summary.auth.enabled {
        "enabled; users: {0}, roles: {1}"
    } else {
        "disabled; users: {0}, roles: {1}"
    });
    let compacted = match summary.compacted_revision {
        0 => say(texts("never")),
        revision => revision.to_string(),
    };
    let version = etcd_release(summary).map_or_else(|| say(texts("not recorded")), str::to_string);
    let facts = texts([
        ("etcd version", version),
        ("Checksum", say(checksum)),
        ("Revision", summary.revision.to_string()),
        ("Compacted revision", compacted),
        (
            "Keys",
            language.fill(
                "{0} live, {1} deleted",
                &[&format_count(summary.keys), &format_count(summary.deleted_keys)],
            ),
        ),
        ("Stored revisions", format_count(summary.revisions)),
        ("Leases", format_count(summary.leases)),
        ("Members", list(members.collect())),
        ("Alarms", list(alarms.collect())),
        ("Authentication", language.fill(auth, &[&summary.auth.users, &summary.auth.roles])),
    ]);
    // In a damaged file, a default may only mean that its bucket is lost.
    let is_known = |label: &str| match label {
        _ if summary.status.is_some() => true,
        "etcd version" => etcd_release(summary).is_some(),
        "Checksum" => summary.checksum != Checksum::Absent,
        "Compacted revision" => summary.compacted_revision > 0,
        "Leases" => summary.leases > 0,
        "Members" => !summary.members.is_empty(),
        "Alarms" => !summary.alarms.is_empty(),
        "Authentication" => summary.auth.enabled,
        _ => true,
    };
    facts.into_iter().filter(|(label, _)| is_known(label)).collect()
}

/// The minor release of the cluster that wrote the file, such as `3.5`.
pub fn etcd_release(summary: &Summary) -> Option<&str> {
    let versions = [&summary.cluster_version, &summary.storage_version];
    let version = versions.into_iter().find(|version| !version.is_empty())?;
    Some(version.strip_suffix(".0").unwrap_or(version))
}

/// The figures of `etcdutl snapshot status`; none for a file that it rejects.
pub fn status_fields(summary: &Summary, language: &Language) -> Vec<(&'static str, String)> {
    let Some(status) = summary.status else { return Vec::new() };
    let total_keys = if status.total_key == summary.entries {
        language.fill("{0} (since 3.6: {1})", &[&status.total_key, &summary.keys])
    } else {
        language.fill("{0} (before 3.6: {1})", &[&status.total_key, &summary.entries])
    };
    texts([
        ("Hash", format!("{:x}", status.hash)),
        ("Revision", status.revision.to_string()),
        ("Total keys", total_keys),
        ("Total size", language.fill("{0} bytes", &[&status.total_size])),
    ])
    .into()
}

/// A list of keys, ranked by one figure.
pub struct KeyRanking<'s> {
    pub id: &'static str,
    pub title: &'static str,
    /// Each key with its figure as a number and as text.
    pub rows: Vec<(&'s KeyUsage, u64, String)>,
}

pub fn rank_keys<'s>(summary: &'s Summary, language: &Language) -> [KeyRanking<'s>; 3] {
    let ranking = |id,
                   title,
                   keys: &'s [KeyUsage],
                   figure: fn(&KeyUsage) -> u64,
                   text: &dyn Fn(u64) -> String| {
        KeyRanking {
            id,
            title,
            rows: keys.iter().map(|it| (it, figure(it), text(figure(it)))).collect(),
        }
    };
    let writes =
        |writes| language.fill(plural(writes, "{0} write", "{0} writes"), &[&format_count(writes)]);
    [
        ranking(
            "largest",
            texts("Largest keys"),
            &summary.largest_keys,
            |it| it.live_bytes,
            &format_bytes,
        ),
        ranking(
            "rewritten",
            texts("Most rewritten keys"),
            &summary.most_rewritten_keys,
            |it| it.writes,
            &writes,
        ),
        ranking(
            "history",
            texts("Keys with the most history"),
            &summary.most_history_keys,
            |it| it.history_bytes,
            &format_bytes,
        ),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use store_report::snapshot::{Alarm, Status};

    #[test]
    fn a_percentage_never_rounds_to_nothing_or_everything() {
        let shown = [0, 1, 425, 999, 1000].map(|part| format_percent(part, 1000));
        assert_eq!(shown, ["0%", "<1%", "43%", ">99%", "100%"]);
    }

    #[test]
    fn a_damaged_file_states_no_fact_from_a_bucket_that_may_be_lost() {
        let summary = Summary { leases: 2, ..Summary::default() };
        let labels = file_facts(&summary, &Language::ENGLISH).into_iter().map(|(label, _)| label);
        assert!(labels.eq(["Revision", "Keys", "Stored revisions", "Leases"]));
    }

    #[test]
    fn the_commands_fit_the_compacted_revision_and_the_alarms() {
        let mut summary = Summary { revision: 9, ..Summary::default() };
        assert_eq!(estimate_savings(&summary), []);
        summary.status = Some(Status::default());
        let commands = |summary: &Summary| estimate_savings(summary)[1].commands.join("; ");
        assert_eq!(commands(&summary), "etcdctl compact 9 --physical; etcdctl defrag --cluster");
        summary.compacted_revision = 9;
        summary.alarms.push(Alarm { member: "1".into(), alarm: "NOSPACE".into() });
        assert_eq!(commands(&summary), "etcdctl defrag --cluster; etcdctl alarm disarm");
    }
}

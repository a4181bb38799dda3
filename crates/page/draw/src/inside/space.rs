//! The bar of a database's space, and the forecasts of compaction and defragmentation.

use store_report::mvcc::inside::{Memory, Space};

use super::Report;
use crate::Caption;
use crate::wording::format_bytes;
use primitives::{Language, plural};

/// bbolt keeps one free page for its next write.
const PAGE_BYTES: u64 = 4096;
/// A smaller database would be invisible beside its quota, so it gets the whole bar.
const QUOTA_RATIO_MAX: u64 = 64;

#[derive(Clone, Debug, PartialEq)]
pub struct Segment {
    pub bytes: u64,
    pub label: String,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Bar {
    /// The current keys, the history and the free pages.
    pub segments: [Segment; 3],
    /// The bytes that the whole width stands for.
    pub scale_bytes: u64,
    /// `None` if the quota is beyond the bar.
    pub quota_bytes: Option<u64>,
    pub total: String,
    /// The space that the file has given back, which keeps its place on the bar.
    pub returned: Option<Segment>,
}

/// The database file has become smaller between two reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shrinkage {
    pub from_bytes: u64,
    /// `None` if entries were applied in between, which may have changed the size too.
    to_bytes: Option<u64>,
}

impl Shrinkage {
    /// The latest, given the one that was known at the previous report.
    pub fn update(
        known: Option<Shrinkage>,
        previous: &Report,
        present: &Report,
    ) -> Option<Shrinkage> {
        let (old, new) = previous.memory.as_ref().zip(present.memory.as_ref())?;
        let size_bytes = new.space.size_bytes;
        if previous.disk.member != present.disk.member
            || previous.disk.time_us > present.disk.time_us
        {
            None
        } else if size_bytes < old.space.size_bytes {
            let to_bytes = (old.applied == new.applied).then_some(size_bytes);
            Some(Shrinkage { from_bytes: old.space.size_bytes, to_bytes })
        } else {
            known.filter(|it| size_bytes < it.from_bytes)
        }
    }

    /// The result of the defragmentation that has just ended, unless an alarm is more important.
    pub fn describe(self, report: &Report, language: &Language) -> Option<Caption> {
        let space = &report.memory.as_ref()?.space;
        let to_bytes =
            self.to_bytes.filter(|it| *it == space.size_bytes && !space.has_space_alarm)?;
        let [from, to, returned] =
            [self.from_bytes, to_bytes, self.from_bytes - to_bytes].map(format_size);
        Some(Caption {
            title: language
                .fill("Defragmentation has shrunk the file from {0} to {1}", &[&from, &to]),
            detail: language
                .fill("The disk has {0} back. Each member must do this for itself.", &[&returned]),
        })
    }
}

impl Bar {
    /// The scale stays that of `earlier_bytes`, so that a smaller file has a shorter bar.
    pub fn new(space: &Space, earlier_bytes: u64, language: &Language) -> Bar {
        let Space { size_bytes, in_use_bytes, current_bytes, .. } = *space;
        let history_bytes = in_use_bytes.saturating_sub(current_bytes);
        let free_bytes = size_bytes.saturating_sub(in_use_bytes);
        let history = match history_bytes {
            0 if space.history_count > 0 => language.say("history: less than a page").into(),
            _ => language.fill("history: {0}", &[&format_size(history_bytes)]),
        };
        let segments = [
            Segment {
                bytes: current_bytes,
                label: language.fill("current keys: {0}", &[&format_size(current_bytes)]),
            },
            Segment { bytes: history_bytes, label: history },
            Segment {
                bytes: free_bytes,
                label: language.fill("free pages: {0}", &[&format_size(free_bytes)]),
            },
        ];
        let size = format_size(size_bytes);
        let total = match space.quota_bytes {
            Some(quota_bytes) => {
                language.fill("file: {0}, quota: {1}", &[&size, &format_size(quota_bytes)])
            }
            None => language.fill("file: {0}, no quota", &[&size]),
        };
        let returned = (earlier_bytes > size_bytes).then(|| Segment {
            bytes: earlier_bytes - size_bytes,
            label: language.fill("before: {0}", &[&format_size(earlier_bytes)]),
        });
        let largest_bytes = size_bytes.max(earlier_bytes);
        let quota_bytes = space.quota_bytes.filter(|it| it / QUOTA_RATIO_MAX <= largest_bytes);
        let scale_bytes = largest_bytes.max(quota_bytes.unwrap_or(1));
        Bar { segments, scale_bytes, quota_bytes, total, returned }
    }
}

/// Sizes are whole pages, so even a small one is in KiB.
pub(super) fn format_size(bytes: u64) -> String {
    if bytes < 10_000 && bytes.is_multiple_of(1024) {
        format!("{} KiB", bytes / 1024)
    } else {
        format_bytes(bytes)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Maintenance {
    Compact,
    Defragment,
    Disarm,
}

impl Maintenance {
    /// The arguments of etcdctl.
    pub fn arguments(self, memory: &Memory) -> String {
        match self {
            Maintenance::Compact => format!("compact {}", memory.keys.revision),
            Maintenance::Defragment => "defrag".into(),
            Maintenance::Disarm => "alarm disarm".into(),
        }
    }

    /// The space afterwards.
    pub fn forecast(self, space: &Space) -> Space {
        match self {
            Maintenance::Compact => {
                Space { in_use_bytes: space.current_bytes, history_count: 0, ..*space }
            }
            Maintenance::Defragment => {
                Space { size_bytes: space.in_use_bytes + PAGE_BYTES, ..*space }
            }
            Maintenance::Disarm => Space { has_space_alarm: false, ..*space },
        }
    }

    pub fn describe(self, memory: &Memory, language: &Language) -> Caption {
        let space = &memory.space;
        let after = self.forecast(space);
        let size = format_size(space.size_bytes);
        let history_bytes = space.in_use_bytes - space.current_bytes;
        let (title, detail) = match self {
            Maintenance::Compact if memory.keys.compacted == Some(memory.keys.revision) => (
                language.say("etcd would refuse: the history is already compacted").into(),
                language.say("Compaction leaves free pages in the file. Only defragmentation returns them.").into(),
            ),
            Maintenance::Compact => (
                language.fill(
                    plural(space.history_count, "Compaction would discard {0} old version, and free {1} inside the file", "Compaction would discard {0} old versions, and free {1} inside the file"),
                    &[&space.history_count, &format_size(history_bytes)],
                ),
                language.fill("The file would stay at {0}, and the quota counts the file. Every member compacts, and older revisions can no longer be read.", &[&size]),
            ),
            Maintenance::Defragment => (
                if after.size_bytes < space.size_bytes {
                    language.fill("Defragmentation would shrink the file from {0} to about {1}", &[&size, &format_size(after.size_bytes)])
                } else {
                    language.fill("Defragmentation would leave the file at about {0}", &[&size])
                },
                match space.history_count {
                    0 => language.say("It rewrites the file without its free pages, on this member only.").into(),
                    _ => language.say("It rewrites the file without its free pages, on this member only. It keeps the history, so compact first.").into(),
                },
            ),
            Maintenance::Disarm => (
                language.say("Disarming would clear the NOSPACE alarm, and free no space").into(),
                language.say("The next write that does not fit on any one member raises it again, so defragment every member first.").into(),
            ),
        };
        Caption { title, detail }
    }
}

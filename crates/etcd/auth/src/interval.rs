//! A user's readable and writable key ranges: the union over all its roles.
//!
//! etcd keeps an interval tree per user and access type. Here each is a sorted list of ranges that
//! neither overlap nor touch, so a check is one binary search for an entry that covers the range.

use bytes::Bytes;
use proto::authpb::permission::Type;
use proto::authpb::{Permission, Role};

/// The kind of access to a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Access {
    Read,
    Write,
}

/// The merged permissions of one user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RangePermissions {
    read: Intervals,
    write: Intervals,
}

impl RangePermissions {
    /// The union of these roles' permissions. Unknown permission types and empty ranges allow
    /// nothing.
    pub fn from_roles<'a>(roles: impl IntoIterator<Item = &'a Role>) -> Self {
        let mut read = Vec::new();
        let mut write = Vec::new();
        for permission in roles.into_iter().flat_map(|role| &role.key_permission) {
            let Some(interval) = Interval::from_permission(permission) else { continue };
            match Type::try_from(permission.perm_type) {
                Ok(Type::Read) => read.push(interval),
                Ok(Type::Write) => write.push(interval),
                Ok(Type::Readwrite) => {
                    read.push(interval.clone());
                    write.push(interval);
                }
                Err(_) => {}
            }
        }
        RangePermissions {
            read: Intervals::from_overlapping(read),
            write: Intervals::from_overlapping(write),
        }
    }

    /// Whether the user may do that with every key of the range.
    ///
    /// `range_end` is the wire's: empty for one key, `\0` for all keys from `key` on. An empty
    /// `key` is never allowed.
    pub fn allows(&self, access: Access, key: &[u8], range_end: &[u8]) -> bool {
        let intervals = match access {
            Access::Read => &self.read,
            Access::Write => &self.write,
        };
        intervals.contains_range(key, range_end)
    }
}

/// Whether `range_end` means "all keys from `key` on".
fn is_open_ended(range_end: &[u8]) -> bool {
    range_end == [0]
}

/// Whether a permission on this range makes sense: a key, and an end that is absent, open or
/// greater than the key.
pub fn is_valid_permission_range(key: &[u8], range_end: &[u8]) -> bool {
    !key.is_empty() && (range_end.is_empty() || key < range_end || is_open_ended(range_end))
}

/// A half-open key range; unbounded if `end` is `None`.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Interval {
    begin: Bytes,
    end: Option<Bytes>,
}

impl Interval {
    /// `None` if the range is empty. A permission with an empty key allows nothing, because etcd's
    /// intervals sort the empty string after all keys.
    fn from_permission(permission: &Permission) -> Option<Self> {
        let begin = &permission.key;
        let end = &permission.range_end;
        if !is_valid_permission_range(begin, end) {
            return None;
        }
        let end = match &end[..] {
            [] => Some(successor_key(begin)),
            end if is_open_ended(end) => None,
            _ => Some(end.clone()),
        };
        Some(Interval { begin: begin.clone(), end })
    }

    fn extends_to(&self, end: Option<&[u8]>) -> bool {
        match (&self.end, end) {
            (None, _) => true,
            (Some(_), None) => false,
            (Some(own), Some(end)) => own[..] >= *end,
        }
    }
}

/// The immediate successor of `key`.
fn successor_key(key: &[u8]) -> Bytes {
    [key, &[0]].concat().into()
}

/// Intervals sorted by start; none overlaps or touches the next.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Intervals(Vec<Interval>);

impl Intervals {
    fn from_overlapping(mut intervals: Vec<Interval>) -> Self {
        primitives::sort_by(&mut intervals, |a, b| a.begin.cmp(&b.begin));
        let mut merged: Vec<Interval> = Vec::with_capacity(intervals.len());
        for next in intervals {
            match merged.last_mut() {
                Some(last) if last.extends_to(Some(&next.begin)) => {
                    if !last.extends_to(next.end.as_deref()) {
                        last.end = next.end;
                    }
                }
                _ => merged.push(next),
            }
        }
        Intervals(merged)
    }

    fn contains_range(&self, key: &[u8], range_end: &[u8]) -> bool {
        let at_or_before = self.0.partition_point(|interval| interval.begin[..] <= *key);
        let Some(interval) = at_or_before.checked_sub(1).and_then(|at| self.0.get(at)) else {
            return false;
        };
        // The key itself must be covered, even if the range ends before it.
        let covers_key = interval.end.as_ref().is_none_or(|end| *key < end[..]);
        covers_key && interval.extends_to(Some(range_end).filter(|end| !is_open_ended(end)))
    }
}

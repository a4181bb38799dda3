//! Evaluates a transaction's compares against a key or every key of a range.

use std::cmp::Ordering;

use proto::etcdserverpb::Compare;
use proto::etcdserverpb::compare::{CompareResult, CompareTarget, TargetUnion};
use proto::mvccpb::KeyValue;

use crate::{RangeOptions, Store};

/// Whether the compare succeeds. For a missing key, value compares always fail and all other fields
/// are 0.
pub(super) fn evaluate(store: &Store, compare: &Compare) -> bool {
    // The current revision is always readable.
    let found = store.range(&compare.key, &compare.range_end, RangeOptions::default());
    let kvs = found.map(|found| found.kvs).unwrap_or_default();
    if kvs.is_empty() {
        let by_value = compare.target == CompareTarget::Value as i32;
        return !by_value && evaluate_kv(compare, &KeyValue::default());
    }
    kvs.iter().all(|kv| evaluate_kv(compare, kv))
}

/// An unknown target compares as equal, and an unknown result operator succeeds.
fn evaluate_kv(compare: &Compare, kv: &KeyValue) -> bool {
    let ordering = match CompareTarget::try_from(compare.target) {
        Ok(target) => compare_field(target, compare.target_union.as_ref(), kv),
        Err(_) => Ordering::Equal,
    };
    match CompareResult::try_from(compare.result) {
        Ok(CompareResult::Equal) => ordering.is_eq(),
        Ok(CompareResult::NotEqual) => ordering.is_ne(),
        Ok(CompareResult::Greater) => ordering.is_gt(),
        Ok(CompareResult::Less) => ordering.is_lt(),
        Err(_) => true,
    }
}

/// Compares the key's field with the operand. A missing or mismatched operand is 0 or empty.
fn compare_field(target: CompareTarget, operand: Option<&TargetUnion>, kv: &KeyValue) -> Ordering {
    match (target, operand) {
        (CompareTarget::Version, Some(TargetUnion::Version(version))) => kv.version.cmp(version),
        (CompareTarget::Version, _) => kv.version.cmp(&0),
        (CompareTarget::Create, Some(TargetUnion::CreateRevision(rev))) => {
            kv.create_revision.cmp(rev)
        }
        (CompareTarget::Create, _) => kv.create_revision.cmp(&0),
        (CompareTarget::Mod, Some(TargetUnion::ModRevision(rev))) => kv.mod_revision.cmp(rev),
        (CompareTarget::Mod, _) => kv.mod_revision.cmp(&0),
        (CompareTarget::Value, Some(TargetUnion::Value(value))) => kv.value.cmp(value),
        (CompareTarget::Value, _) => kv.value[..].cmp(&[]),
        (CompareTarget::Lease, Some(TargetUnion::Lease(lease))) => kv.lease.cmp(lease),
        (CompareTarget::Lease, _) => kv.lease.cmp(&0),
    }
}

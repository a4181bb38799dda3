//! Differences in store behaviour between etcd releases.

/// One flag per observable difference.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReleaseRules {
    /// Whether a tombstone exactly at the compacted revision stays until the next compaction;
    /// from 3.4.34, 3.5.16 and 3.6 on.
    pub tombstone_at_compaction_stays: bool,
    /// Whether an unknown order or target of sorting is refused; 3.6.
    pub checks_sort_option: bool,
    /// Whether a transaction checks all puts before its ranges, rather than each operation in turn;
    /// up to 3.5. Affects only which of two errors is reported.
    pub checks_puts_first: bool,
    /// Whether puts in nested transactions cost space; from 3.5.33 and 3.6.14 on.
    pub nested_txns_cost: bool,
    /// Whether the compacted revision itself can still be hashed; not in 3.4.23 and 3.5.1,
    /// where only reads reach it.
    pub hashes_at_compaction: bool,
    /// Whether a keys-only range returns leases; up to 3.6. 3.7 serves it from the index alone.
    pub keys_only_has_leases: bool,
}

impl ReleaseRules {
    /// 3.4.23.
    pub const V3_4: ReleaseRules = ReleaseRules {
        tombstone_at_compaction_stays: false,
        checks_sort_option: false,
        checks_puts_first: true,
        nested_txns_cost: false,
        hashes_at_compaction: false,
        keys_only_has_leases: true,
    };
    /// 3.5.1.
    pub const V3_5: ReleaseRules = ReleaseRules::V3_4;
    /// Recent 3.6 patch releases.
    pub const V3_6: ReleaseRules = ReleaseRules {
        tombstone_at_compaction_stays: true,
        checks_sort_option: true,
        checks_puts_first: false,
        nested_txns_cost: true,
        hashes_at_compaction: true,
        keys_only_has_leases: true,
    };
    /// 3.7.4.
    pub const V3_7: ReleaseRules =
        ReleaseRules { keys_only_has_leases: false, ..ReleaseRules::V3_6 };
}

impl Default for ReleaseRules {
    fn default() -> ReleaseRules {
        ReleaseRules::V3_6
    }
}

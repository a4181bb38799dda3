//! The `lease` bucket, which maps an 8-byte ID to a protobuf lease. Attached keys are not stored
//! here: each key records its lease.

use std::collections::BTreeMap;

use prost::{DecodeError, Message};
use proto::leasepb;

use super::{Lease, Lessor};

impl Lessor {
    /// The bucket's pairs, in its order.
    pub fn to_bucket(&self) -> Vec<(Vec<u8>, Vec<u8>)> {
        let pair = |id: i64, lease: &Lease| {
            let value =
                leasepb::Lease { id, ttl: lease.ttl_s, remaining_ttl: lease.remaining_ttl_s };
            (id.to_be_bytes().to_vec(), value.encode_to_vec())
        };
        // Negative IDs come last because buckets sort bytewise.
        let positive = self.leases.range(0..).chain(self.leases.range(..0));
        positive.map(|(id, lease)| pair(*id, lease)).collect()
    }

    /// Restores a non-primary lessor from the bucket's values, with no keys attached yet. TTLs
    /// below `min_ttl_s` are raised to it, as in a grant.
    ///
    /// # Errors
    /// When a value does not decode as a lease.
    pub fn from_bucket<'a>(
        values: impl IntoIterator<Item = &'a [u8]>,
        min_ttl_s: i64,
    ) -> Result<Lessor, DecodeError> {
        let mut leases = BTreeMap::new();
        for value in values {
            let kept = leasepb::Lease::decode(value)?;
            let ttl_s = kept.ttl.max(min_ttl_s);
            let lease = Lease { ttl_s, remaining_ttl_s: kept.remaining_ttl, ..Lease::default() };
            leases.insert(kept.id, lease);
        }
        Ok(Lessor { leases, ..Lessor::new(min_ttl_s) })
    }
}

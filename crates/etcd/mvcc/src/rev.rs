//! A revision, which identifies a transaction and one change within it.

/// Ordered by transaction, then by change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Revision {
    /// The store's revision after the transaction, starting at 2.
    pub main: i64,
    /// The index of the change within the transaction, starting at 0.
    pub sub: i64,
}

impl Revision {
    pub fn new(main: i64, sub: i64) -> Self {
        Revision { main, sub }
    }

    /// Appends its key in the backend's `key` bucket: 17 bytes, plus `t` for a tombstone.
    pub fn write_bucket_key(self, tombstone: bool, out: &mut Vec<u8>) {
        out.reserve(18);
        out.extend_from_slice(&self.main.to_be_bytes());
        out.push(b'_');
        out.extend_from_slice(&self.sub.to_be_bytes());
        if tombstone {
            out.push(b't');
        }
    }

    /// Parses a bucket key into its revision and tombstone flag; `None` if it is malformed.
    pub fn from_bucket_key(key: &[u8]) -> Option<(Revision, bool)> {
        let (main, rest) = key.split_first_chunk::<8>()?;
        let (sub, mark) = rest.strip_prefix(b"_")?.split_first_chunk::<8>()?;
        let rev = Revision::new(i64::from_be_bytes(*main), i64::from_be_bytes(*sub));
        match mark {
            [] => Some((rev, false)),
            b"t" => Some((rev, true)),
            _ => None,
        }
    }
}

//! Requests and responses as plain types, so that the checkers need no wire format.
//!
//! The names follow etcd's v3 API. Left out: revision filters on ranges, auth, and lease TTLs.

use bytes::Bytes;

/// A request of a client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Request {
    /// Anything that reads or writes keys.
    Kv(Op),
    /// A lease; id 0 lets the server choose one.
    LeaseGrant {
        /// Its id.
        id: i64,
    },
    /// Ends a lease and deletes its keys.
    LeaseRevoke {
        /// Its id.
        id: i64,
    },
    /// Forgets revisions before this one.
    Compact {
        /// The oldest revision that stays readable.
        revision: i64,
    },
    /// Rewrites the backend; changes nothing that a client can see.
    Defragment,
}

/// One operation on keys, alone or inside a transaction.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Op {
    /// Reads.
    Range(RangeRequest),
    /// Writes a pair.
    Put(PutRequest),
    /// Deletes keys.
    Delete(DeleteRequest),
    /// Compares, then one of two lists of operations.
    Txn(Txn),
}

/// Reads a range of keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct RangeRequest {
    /// The first key.
    pub key: Bytes,
    /// Empty selects one key, and a single zero byte all keys from `key` on. Otherwise the
    /// exclusive end.
    pub range_end: Bytes,
    /// Maximum number of pairs. 0 or less means all.
    pub limit: i64,
    /// The revision to read at; 0 or less: the current one.
    pub revision: i64,
    /// May be served from any member's own state.
    pub serializable: bool,
    /// Pairs come without values.
    pub keys_only: bool,
    /// No pairs, only how many there are.
    pub count_only: bool,
    /// The order of the pairs.
    pub order: Order,
}

/// In which order a range gives its pairs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Order {
    /// By key, ascending.
    #[default]
    Key,
    /// By key, descending.
    KeyDescending,
    /// By another field. The pairs are checked, but not their order.
    Other,
}

/// Writes a pair.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct PutRequest {
    /// The key.
    pub key: Bytes,
    /// Its value.
    pub value: Bytes,
    /// The lease to attach it to; 0: none.
    pub lease: i64,
    /// Asks for the pair as it was.
    pub prev_kv: bool,
    /// Keeps the value.
    pub ignore_value: bool,
    /// Keeps the lease.
    pub ignore_lease: bool,
}

/// Deletes a range of keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct DeleteRequest {
    /// The first key.
    pub key: Bytes,
    /// See [`RangeRequest::range_end`].
    pub range_end: Bytes,
    /// Asks for the pairs as they were.
    pub prev_kv: bool,
}

/// A transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Txn {
    /// All must hold for `success` to run.
    pub compares: Vec<Compare>,
    /// The operations to run if they do.
    pub success: Vec<Op>,
    /// The operations to run if they do not.
    pub failure: Vec<Op>,
}

/// One condition of a transaction.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Compare {
    /// The first key.
    pub key: Bytes,
    /// See [`RangeRequest::range_end`]. Every key in the range must satisfy the condition.
    pub range_end: Bytes,
    /// The required relation between the key's field and the target.
    pub relation: Relation,
    /// The field and the value to compare it with.
    pub target: Target,
}

/// The operator of a compare.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Relation {
    /// The same.
    Equal,
    /// Different.
    NotEqual,
    /// The field is greater.
    Greater,
    /// The field is less.
    Less,
}

/// The field that a compare looks at.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Target {
    /// Changes since it was created.
    Version(i64),
    /// The revision that created it.
    CreateRevision(i64),
    /// The revision that changed it last.
    ModRevision(i64),
    /// Its value, compared byte by byte.
    Value(Bytes),
    /// Its lease.
    Lease(i64),
}

/// A response to a request.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Response {
    /// The header's revision; errors and maintenance answers have none.
    pub revision: Option<i64>,
    /// The body.
    pub answer: Answer,
}

/// The body of a response.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Answer {
    /// Of a range.
    Range(RangeAnswer),
    /// Of a put: the pair as it was, if it was asked for and there was one.
    Put {
        /// That pair.
        prev: Option<KeyValue>,
    },
    /// Of a delete.
    Delete {
        /// How many keys were deleted.
        deleted: i64,
        /// The pairs as they were, if asked for, in order of keys.
        prev: Vec<KeyValue>,
    },
    /// Of a transaction.
    Txn {
        /// Whether all compares held.
        succeeded: bool,
        /// One for each operation that ran.
        answers: Vec<Answer>,
    },
    /// Of a lease grant.
    LeaseGrant {
        /// The lease's id.
        id: i64,
    },
    /// Of a lease revoke, a compaction, a defragmentation.
    Done,
    /// Refused when it was applied; nothing changed.
    Error(Error),
    /// Returned only by models: any response is accepted, because the data that it depends on is
    /// not kept.
    Any,
}

/// The result of a range.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct RangeAnswer {
    /// The pairs.
    pub kvs: Vec<KeyValue>,
    /// How many keys there are, whatever the limit.
    pub count: i64,
    /// Whether the limit cut off pairs. `None` if the history does not record it.
    pub more: Option<bool>,
}

/// A pair as a client sees it. A `None` field is not recorded in the history and is not checked.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct KeyValue {
    /// The key.
    pub key: Bytes,
    /// Its value.
    pub value: Bytes,
    /// The revision that changed it last.
    pub mod_revision: i64,
    /// The revision that created it.
    pub create_revision: Option<i64>,
    /// Changes since it was created, counted from 1.
    pub version: Option<i64>,
    /// Its lease; 0: none.
    pub lease: Option<i64>,
}

/// Why a request was refused when it was applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Error {
    /// `mvcc: required revision has been compacted`
    Compacted,
    /// `mvcc: required revision is a future revision`
    FutureRevision,
    /// `requested lease not found`
    LeaseNotFound,
    /// `lease already exists`
    LeaseExists,
    /// `key not found`: a put with `ignore_value` or `ignore_lease` on a missing key.
    KeyNotFound,
}

impl Op {
    /// Whether it, or anything inside it, may write.
    fn may_write(&self) -> bool {
        match self {
            Op::Range(_) => false,
            // Any nested transaction counts as a write.
            Op::Put(_) | Op::Delete(_) | Op::Txn(_) => true,
        }
    }

    fn writes_only_under(&self, prefix: &[u8]) -> bool {
        match self {
            Op::Range(_) => true,
            Op::Put(put) => put.key.starts_with(prefix),
            Op::Delete(delete) => delete.range_end.is_empty() && delete.key.starts_with(prefix),
            Op::Txn(txn) => txn.ops().all(|op| op.writes_only_under(prefix)),
        }
    }
}

impl Txn {
    /// All operations of both branches.
    pub fn ops(&self) -> impl Iterator<Item = &Op> {
        self.success.iter().chain(&self.failure)
    }
}

impl Request {
    /// A put without options.
    pub fn put(key: impl Into<Bytes>, value: impl Into<Bytes>) -> Self {
        let put = PutRequest { key: key.into(), value: value.into(), ..PutRequest::default() };
        Request::Kv(Op::Put(put))
    }

    /// A linearizable read of one key.
    pub fn get(key: impl Into<Bytes>) -> Self {
        Request::Kv(Op::Range(RangeRequest { key: key.into(), ..RangeRequest::default() }))
    }

    /// A delete of one key.
    pub fn delete(key: impl Into<Bytes>) -> Self {
        Request::Kv(Op::Delete(DeleteRequest { key: key.into(), ..DeleteRequest::default() }))
    }

    /// Whether it goes through the raft log. Ranges and transactions of only ranges do not.
    pub fn needs_raft(&self) -> bool {
        match self {
            Request::Kv(Op::Txn(txn)) => txn.ops().any(Op::may_write),
            Request::Kv(op) => op.may_write(),
            Request::LeaseGrant { .. } | Request::LeaseRevoke { .. } => true,
            Request::Compact { .. } => true,
            Request::Defragment => false,
        }
    }

    /// Whether all keys that it may write begin with `prefix`.
    pub(crate) fn writes_only_under(&self, prefix: &[u8]) -> bool {
        matches!(self, Request::Kv(op) if op.writes_only_under(prefix))
    }

    /// The ranges of a read-only request, and whether it is serializable. A transaction is
    /// serializable if all its ranges are.
    pub fn read_ranges(&self) -> (Vec<&RangeRequest>, bool) {
        let ranges: Vec<&RangeRequest> = match self {
            Request::Kv(Op::Range(range)) => vec![range],
            Request::Kv(Op::Txn(txn)) => txn.ops().filter_map(Op::as_range).collect(),
            _ => vec![],
        };
        // A transaction without operations is serializable too, including its compares.
        let serializable =
            matches!(self, Request::Kv(_)) && ranges.iter().all(|range| range.serializable);
        (ranges, serializable)
    }
}

impl Op {
    fn as_range(&self) -> Option<&RangeRequest> {
        if let Op::Range(range) = self { Some(range) } else { None }
    }
}

/// For sentences: `put a`, `range a..b`, `txn`.
impl std::fmt::Display for Request {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Request::Kv(Op::Range(range)) => {
                write!(f, "range {}", format_key_range(&range.key, &range.range_end))?;
                if range.revision > 0 { write!(f, " at {}", range.revision) } else { Ok(()) }
            }
            Request::Kv(Op::Put(put)) => write!(f, "put {}", put.key.escape_ascii()),
            Request::Kv(Op::Delete(delete)) => {
                write!(f, "delete {}", format_key_range(&delete.key, &delete.range_end))
            }
            Request::Kv(Op::Txn(_)) => write!(f, "txn"),
            Request::LeaseGrant { id } => write!(f, "lease grant {id:x}"),
            Request::LeaseRevoke { id } => write!(f, "lease revoke {id:x}"),
            Request::Compact { revision } => write!(f, "compact {revision}"),
            Request::Defragment => write!(f, "defragment"),
        }
    }
}

fn format_key_range(key: &[u8], range_end: &[u8]) -> String {
    match range_end {
        [] => key.escape_ascii().to_string(),
        [0] => format!("{}..", key.escape_ascii()),
        end => format!("{}..{}", key.escape_ascii(), end.escape_ascii()),
    }
}

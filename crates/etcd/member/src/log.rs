//! The values in log events, formatted as Go prints them.
//!
//! They implement `Display`, so that nothing is formatted for a member without a log.

use std::fmt::{Display, Formatter, Result};

use golang::quote::quote;
use proto::etcdserverpb::request_op::Request as Operation;
use proto::etcdserverpb::{InternalRaftRequest, PutRequest, RangeRequest, TxnRequest};

use crate::Micros;

/// The values of one event, in the order that its message defines.
pub(crate) type Values<'a> = &'a [&'a dyn Display];

/// A member or cluster id.
pub(crate) struct Id(pub(crate) u64);

impl Display for Id {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{:x}", self.0)
    }
}

pub(crate) struct Duration(pub(crate) Micros);

impl Display for Duration {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let ns = i64::try_from(self.0.saturating_mul(1_000)).unwrap_or(i64::MAX);
        f.write_str(&golang::duration::format_ns(ns))
    }
}

/// Major and minor of a version such as `3.6.0`.
pub(crate) fn major_minor(version: &str) -> &str {
    version.rsplit_once('.').map_or(version, |(minor, _)| minor)
}

/// A request in protobuf's text format, with the size of each value instead of the value
/// (`raft_internal_stringer.go`). Only the fields that identify the request are printed.
pub(crate) struct LoggableRequest<'a, R>(pub(crate) &'a R);

impl Display for LoggableRequest<'_, RangeRequest> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        let RangeRequest { key, range_end, limit, .. } = self.0;
        write!(f, "key:{} ", quote(key))?;
        if !range_end.is_empty() {
            write!(f, "range_end:{} ", quote(range_end))?;
        }
        if *limit != 0 { write!(f, "limit:{limit} ") } else { Ok(()) }
    }
}

impl Display for LoggableRequest<'_, PutRequest> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "key:{} value_size:{} ", quote(&self.0.key), self.0.value.len())
    }
}

impl Display for LoggableRequest<'_, TxnRequest> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        self.0.success.iter().try_for_each(|operation| match &operation.request {
            Some(Operation::RequestPut(put)) => {
                write!(f, "success:<request_put:<{}> > ", LoggableRequest(put))
            }
            Some(Operation::RequestRange(range)) => {
                write!(f, "success:<request_range:<{}> > ", LoggableRequest(range))
            }
            _ => Ok(()),
        })
    }
}

impl Display for LoggableRequest<'_, InternalRaftRequest> {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "header:<ID:{} > ", self.0.header.as_ref().map_or(0, |header| header.id))?;
        match self.0 {
            InternalRaftRequest { put: Some(put), .. } => {
                write!(f, "put:<{}>", LoggableRequest(put))
            }
            InternalRaftRequest { txn: Some(txn), .. } => {
                write!(f, "txn:<{}>", LoggableRequest(txn))
            }
            InternalRaftRequest { delete_range: Some(delete), .. } => {
                write!(f, "delete_range:<key:{} >", quote(&delete.key))
            }
            _ => Ok(()),
        }
    }
}

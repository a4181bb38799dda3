//! Revisions respect real time: a linearizable response has at least the highest revision returned
//! to any client before the request, and a put has a higher one.
//!
//! This needs neither the log nor the model, so it is cheap and always runs, including in the page.
//! [`clients`](super::clients) checks the contents at each revision.

use std::collections::BTreeMap;

use prost::Message;
use proto::etcdserverpb::RangeRequest;
use proto::method;

use super::{Checker, Step, StepEvent};

/// The required relation between a response's revision and the highest earlier one.
#[derive(Clone, Copy)]
enum Requirement {
    Newer,
    NotOlder,
}

#[derive(Default)]
pub(crate) struct RevisionOrder {
    /// Open calls by (host, call): the required relation and the highest revision at request time.
    open: BTreeMap<(u16, u64), (Requirement, i64)>,
    newest: i64,
}

impl Checker for RevisionOrder {
    fn name(&self) -> &'static str {
        "revision order"
    }

    fn property(&self) -> board::Property {
        board::Property::ReadsAreCurrent
    }

    fn check_step(&mut self, step: &Step<'_>) -> Result<(), String> {
        match step.event {
            StepEvent::Called { host, call, method, request } => {
                let kind = match method {
                    method::kv::PUT => Requirement::Newer,
                    method::kv::DELETE_RANGE => Requirement::NotOlder,
                    method::kv::RANGE => match RangeRequest::decode(request.clone()) {
                        Ok(range) if !range.serializable => Requirement::NotOlder,
                        _ => return Ok(()),
                    },
                    _ => return Ok(()),
                };
                self.open.insert((host, call), (kind, self.newest));
                Ok(())
            }
            StepEvent::Answered { host, call, result } => {
                let Some((kind, before)) = self.open.remove(&(host, call)) else { return Ok(()) };
                let Some(revision) =
                    result.as_ref().ok().and_then(|reply| proto::revision_of(reply))
                else {
                    return Ok(());
                };
                self.newest = self.newest.max(revision);
                let right = match kind {
                    Requirement::Newer => revision > before,
                    Requirement::NotOlder => revision >= before,
                };
                if right {
                    return Ok(());
                }
                Err(format!(
                    "call {call} was answered with revision {revision}, but {before} was told \
                     before it began"
                ))
            }
            StepEvent::Unanswered { host, call } => {
                self.open.remove(&(host, call));
                Ok(())
            }
            _ => Ok(()),
        }
    }
}

//! The faults that wait for a matching request, and the filter that selects requests and connections.

use std::fmt;

use proto::Status;
use timeline::requests::Request;

use crate::messages::Subject;

/// A field that is `None` matches everything.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Filter {
    pub(crate) client: Option<String>,
    pub(crate) member: Option<String>,
    pub(crate) method: Option<String>,
    /// A key, or a prefix followed by `*`.
    pub(crate) key: Option<String>,
}

impl Filter {
    pub(crate) fn matches_connection(&self, client: &str, member: &str) -> bool {
        self.client.as_ref().is_none_or(|it| it == client)
            && self.member.as_ref().is_none_or(|it| it == member)
    }

    pub(crate) fn matches_keys<'k>(&self, mut keys: impl Iterator<Item = &'k [u8]>) -> bool {
        self.key.as_ref().is_none_or(|pattern| match pattern.strip_suffix('*') {
            Some(prefix) => keys.any(|key| key.starts_with(prefix.as_bytes())),
            None => keys.any(|key| key == pattern.as_bytes()),
        })
    }

    pub(crate) fn matches<'k>(
        &self,
        request: &Request,
        keys: impl Iterator<Item = &'k [u8]>,
    ) -> bool {
        self.matches_connection(&request.client, &request.member)
            && self.method.as_ref().is_none_or(|it| *it == request.method)
            && self.matches_keys(keys)
    }
}

/// The options that give this filter, each after a space.
impl fmt::Display for Filter {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Filter { client, member, method, key } = self;
        for (name, value) in
            [("client", client), ("member", member), ("method", method), ("key", key)]
        {
            value.iter().try_for_each(|value| write!(out, " --{name} {value}"))?;
        }
        Ok(())
    }
}

#[derive(Clone)]
pub(crate) enum Fault {
    /// The member never sees the request.
    Fail(Status),
    /// The member handles the request, and the client gets no response to it.
    DropReply,
}

pub(crate) struct FaultRule {
    pub(crate) fault: Fault,
    pub(crate) filter: Filter,
    /// The number of requests that it will still affect.
    pub(crate) count: u64,
}

impl fmt::Display for FaultRule {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.fault {
            Fault::Fail(status) => write!(out, "fail '{}'", status.message)?,
            Fault::DropReply => write!(out, "drop-reply")?,
        }
        write!(out, "{} --count {}", self.filter, self.count)
    }
}

/// Uses the oldest rule that matches. Only a request of the v3 API can fail with a gRPC status.
pub(crate) fn take_fault(
    rules: &mut Vec<FaultRule>,
    request: &Request,
    subject: &Subject,
    is_v3: bool,
) -> Option<Fault> {
    let rule = rules.iter_mut().find(|rule| {
        let is_eligible = match rule.fault {
            Fault::Fail(_) => is_v3,
            Fault::DropReply => subject.is_write || rule.filter.method.is_some(),
        };
        is_eligible && rule.filter.matches(request, subject.ranges.iter().map(|(key, _)| &key[..]))
    })?;
    rule.count -= 1;
    let fault = rule.fault.clone();
    rules.retain(|rule| rule.count > 0);
    Some(fault)
}

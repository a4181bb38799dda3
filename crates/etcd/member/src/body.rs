//! Response bodies without their headers.
//!
//! The result of applying a request is the same on every member, but the header names the
//! responding member. The header is the first field of every response, so that member prepends it
//! to the body.

use prost::Message;

/// A response without its header.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Body {
    pub(crate) header: HeaderKind,
    pub(crate) bytes: Vec<u8>,
}

/// Which revision a header shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum HeaderKind {
    /// The store's revision at the time the response is sent.
    #[default]
    Current,
    Revision(i64),
    /// Cluster and member id only, as in responses of the membership API.
    WithoutRevision,
    /// The response has no header.
    Missing,
}

impl Body {
    /// A message whose header is empty.
    pub(crate) fn new(message: &impl Message) -> Self {
        Body { header: HeaderKind::Current, bytes: message.encode_to_vec() }
    }

    pub(crate) fn with_header_kind(header: HeaderKind, message: &impl Message) -> Self {
        Body { header, bytes: message.encode_to_vec() }
    }
}

/// Removes a response's header and keeps its revision, so that the full header can be prepended
/// later.
macro_rules! body_of {
    ($response:expr) => {{
        let mut response = $response;
        let revision = response.header.take().map_or(0, |header| header.revision);
        let header = $crate::body::HeaderKind::from_revision(revision);
        $crate::body::Body::with_header_kind(header, &response)
    }};
}
pub(crate) use body_of;

impl HeaderKind {
    /// Revision 0 does not exist in the store and means the current revision.
    pub(crate) fn from_revision(revision: i64) -> HeaderKind {
        if revision == 0 { HeaderKind::Current } else { HeaderKind::Revision(revision) }
    }
}

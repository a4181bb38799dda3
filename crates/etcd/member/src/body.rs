//! Responses without their headers.
//!
//! What apply makes of a request is the same on every member, and a header is not: it names who
//! answers. It is the first field of every response, so the member that answers puts it before the
//! rest.

use prost::Message;

/// A response without its header.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Body {
    pub(crate) header: Header,
    pub(crate) bytes: Vec<u8>,
}

/// Which revision a header shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Header {
    /// The store's when the answer leaves.
    #[default]
    Current,
    Revision(i64),
    /// Cluster and member only, as the membership API answers.
    WithoutRevision,
    /// There is none.
    Missing,
}

impl Body {
    /// A message whose header is empty.
    pub(crate) fn new(message: &impl Message) -> Self {
        Body { header: Header::Current, bytes: message.encode_to_vec() }
    }

    pub(crate) fn with(header: Header, message: &impl Message) -> Self {
        Body { header, bytes: message.encode_to_vec() }
    }
}

/// Takes the revision out of a response's header, so that the rest can be put behind the full one.
macro_rules! body_of {
    ($response:expr) => {{
        let mut response = $response;
        let revision = response.header.take().map_or(0, |header| header.revision);
        let header = $crate::body::Header::of_revision(revision);
        $crate::body::Body::with(header, &response)
    }};
}
pub(crate) use body_of;

impl Header {
    /// 0 is none of the store's revisions.
    pub(crate) fn of_revision(revision: i64) -> Header {
        if revision == 0 { Header::Current } else { Header::Revision(revision) }
    }
}

//! A prefix watch that resumes after a lost connection (`clientv3/watch.go`).
//!
//! It resumes at its next revision on any reachable member. After a snapshot restore that revision
//! may be in the future: the watch then receives nothing, without any error, until etcd catches up.
//! Only a compaction ends it.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use bytes::Bytes;
use posix::{CallResult, Stream};
use prost::Message;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{WatchCreateRequest, WatchProgressRequest, WatchRequest, WatchResponse};
use proto::{Code, error};

use super::{Client, Etcd, prefix_end};

pub(crate) struct Watch {
    prefix: String,
    /// The revision that it waits for.
    next_revision: Cell<i64>,
    /// With the client's turn in which it was opened.
    stream: RefCell<Option<(Rc<dyn Stream>, usize)>>,
}

/// A watch error that the client does not retry by itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum WatchError {
    /// The next revision has been compacted.
    Compacted,
    /// etcd's error message.
    Failed(String),
}

impl Watch {
    /// Watches the changes after revision `after`.
    pub(crate) fn new(prefix: String, after: i64) -> Watch {
        Watch { prefix, next_revision: Cell::new(after + 1), stream: RefCell::default() }
    }

    /// The next watch response. Calling it again after an error restarts the watch.
    pub(crate) async fn next(&self, etcd: &Etcd) -> Result<WatchResponse, WatchError> {
        self.next_from(etcd.client_for_key(self.prefix.as_bytes())).await
    }

    /// Like `next`, in a given cluster.
    pub(super) async fn next_from(&self, client: &Client) -> Result<WatchResponse, WatchError> {
        loop {
            let (stream, turn) = self.open(client);
            let why = match stream.next().await {
                Ok(message) => match WatchResponse::decode(message) {
                    Ok(response) if !response.canceled => {
                        self.advance_revision(&response);
                        return Ok(response);
                    }
                    Ok(response) => {
                        self.stream.take();
                        return Err(match response.compact_revision {
                            0 => WatchError::Failed(response.cancel_reason),
                            _ => WatchError::Compacted,
                        });
                    }
                    Err(error) => CallResult::Reply(Err(proto::Status::new(
                        Code::Internal,
                        error.to_string(),
                    ))),
                },
                Err(why) => why,
            };
            self.stream.take();
            client.reconnect_watch(turn).await;
            if let Some(over) = halt_error(why) {
                return Err(over);
            }
        }
    }

    /// Requests a progress notification. etcd only answers if the watch is synced.
    pub(crate) fn request_progress(&self) {
        if let Some((stream, _)) = &*self.stream.borrow() {
            send(&**stream, RequestUnion::ProgressRequest(WatchProgressRequest {}));
        }
    }

    fn open(&self, client: &Client) -> (Rc<dyn Stream>, usize) {
        if let Some(open) = &*self.stream.borrow() {
            return open.clone();
        }
        let (stream, turn) = client.open_watch();
        let create = WatchCreateRequest {
            key: Bytes::from(self.prefix.clone()),
            range_end: prefix_end(&self.prefix),
            start_revision: self.next_revision.get(),
            progress_notify: true,
            prev_kv: true,
            ..WatchCreateRequest::default()
        };
        send(&*stream, RequestUnion::CreateRequest(create));
        let open: (Rc<dyn Stream>, usize) = (Rc::from(stream), turn);
        self.stream.replace(Some(open.clone()));
        open
    }

    fn advance_revision(&self, response: &WatchResponse) {
        let last = response.events.last().and_then(|event| event.kv.as_ref());
        let seen = match last {
            Some(kv) => kv.mod_revision,
            // The header of the creation response may be ahead of this watch.
            None if response.created => return,
            None => response.header.map_or(0, |header| header.revision),
        };
        self.next_revision.set(self.next_revision.get().max(seen + 1));
    }
}

/// The errors that reopening the stream does not fix (`isHaltErr`, and "no leader").
fn halt_error(why: CallResult) -> Option<WatchError> {
    match why {
        CallResult::ConnectionLost | CallResult::Refused => None,
        CallResult::Reply(Ok(_)) => Some(WatchError::Failed("EOF".into())),
        CallResult::Reply(Err(status)) => {
            let may_pass = matches!(status.code, Code::Unavailable | Code::Internal);
            let is_over = !may_pass || status.message == error::no_leader().message;
            is_over.then_some(WatchError::Failed(status.message))
        }
    }
}

fn send(stream: &dyn Stream, request: RequestUnion) {
    let request = WatchRequest { request_union: Some(request) };
    stream.send(Bytes::from(request.encode_to_vec()));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_watch_survives_a_lost_connection_but_not_a_lost_leader() {
        let status = |code| CallResult::Reply(Err(proto::Status::new(code, "why")));
        for why in [
            CallResult::ConnectionLost,
            CallResult::Refused,
            status(Code::Unavailable),
            status(Code::Internal),
        ] {
            assert_eq!(halt_error(why), None);
        }
        let failed = |text: &str| Some(WatchError::Failed(text.into()));
        assert_eq!(halt_error(status(Code::PermissionDenied)), failed("why"));
        assert_eq!(halt_error(CallResult::Reply(Ok(Bytes::new()))), failed("EOF"));
        let no_leader = error::no_leader();
        assert_eq!(
            halt_error(CallResult::Reply(Err(no_leader.clone()))),
            failed(&no_leader.message)
        );
    }
}

//! A watch of all keys that begin alike, which outlives its connection (`clientv3/watch.go`).
//!
//! It goes on at the next revision that it waits for, at whichever member can be reached. In an etcd that was restored
//! from a snapshot that revision may be still to come: then the watch hears nothing until etcd has caught up, and
//! nobody tells it so. Only a compaction ends it.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use bytes::Bytes;
use posix::{CallResult, Stream};
use prost::Message;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{WatchCreateRequest, WatchProgressRequest, WatchRequest, WatchResponse};
use proto::{Code, error};

use super::{Etcd, prefix_end};

pub(crate) struct Watch {
    prefix: String,
    /// The revision that it waits for.
    next: Cell<i64>,
    /// With the client's turn in which it was opened.
    stream: RefCell<Option<(Rc<dyn Stream>, usize)>>,
}

/// Why a watch has ended that the client does not begin again by itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Over {
    /// What it waits for is forgotten.
    Compacted,
    /// In etcd's words.
    Failed(String),
}

impl Watch {
    /// Of what happens after a revision.
    pub(crate) fn new(prefix: String, after: i64) -> Watch {
        Watch { prefix, next: Cell::new(after + 1), stream: RefCell::default() }
    }

    /// What etcd says next. After an error it may be asked again, and begins anew.
    pub(crate) async fn next(&self, etcd: &Etcd) -> Result<WatchResponse, Over> {
        let client = etcd.client(self.prefix.as_bytes());
        loop {
            let (stream, turn) = self.open(etcd);
            let why = match stream.next().await {
                Ok(message) => match WatchResponse::decode(message) {
                    Ok(response) if !response.canceled => {
                        self.saw(&response);
                        return Ok(response);
                    }
                    Ok(response) => {
                        self.stream.take();
                        return Err(match response.compact_revision {
                            0 => Over::Failed(response.cancel_reason),
                            _ => Over::Compacted,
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
            client.watch_again(turn).await;
            if let Some(over) = over(why) {
                return Err(over);
            }
        }
    }

    /// Asks how far etcd is. It answers only a watch that has come so far.
    pub(crate) fn ask_progress(&self) {
        if let Some((stream, _)) = &*self.stream.borrow() {
            send(&**stream, RequestUnion::ProgressRequest(WatchProgressRequest {}));
        }
    }

    fn open(&self, etcd: &Etcd) -> (Rc<dyn Stream>, usize) {
        if let Some(open) = &*self.stream.borrow() {
            return open.clone();
        }
        let (stream, turn) = etcd.client(self.prefix.as_bytes()).watch();
        let create = WatchCreateRequest {
            key: Bytes::from(self.prefix.clone()),
            range_end: prefix_end(&self.prefix),
            start_revision: self.next.get(),
            progress_notify: true,
            prev_kv: true,
            ..WatchCreateRequest::default()
        };
        send(&*stream, RequestUnion::CreateRequest(create));
        let open: (Rc<dyn Stream>, usize) = (Rc::from(stream), turn);
        self.stream.replace(Some(open.clone()));
        open
    }

    fn saw(&self, response: &WatchResponse) {
        let last = response.events.last().and_then(|event| event.kv.as_ref());
        let seen = match last {
            Some(kv) => kv.mod_revision,
            // As it is created it hears a revision that it may not have reached.
            None if response.created => return,
            None => response.header.map_or(0, |header| header.revision),
        };
        self.next.set(self.next.get().max(seen + 1));
    }
}

/// What the client does not get over by opening another stream (`isHaltErr`, and that nobody leads).
fn over(why: CallResult) -> Option<Over> {
    match why {
        CallResult::ConnectionLost | CallResult::Refused => None,
        CallResult::Reply(Ok(_)) => Some(Over::Failed("EOF".into())),
        CallResult::Reply(Err(status)) => {
            let may_pass = matches!(status.code, Code::Unavailable | Code::Internal);
            let is_over = !may_pass || status.message == error::no_leader().message;
            is_over.then_some(Over::Failed(status.message))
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
    fn a_watch_gets_over_a_lost_connection_and_not_over_a_lost_leader() {
        let status = |code| CallResult::Reply(Err(proto::Status::new(code, "why")));
        for why in [
            CallResult::ConnectionLost,
            CallResult::Refused,
            status(Code::Unavailable),
            status(Code::Internal),
        ] {
            assert_eq!(over(why), None);
        }
        let failed = |text: &str| Some(Over::Failed(text.into()));
        assert_eq!(over(status(Code::PermissionDenied)), failed("why"));
        assert_eq!(over(CallResult::Reply(Ok(Bytes::new()))), failed("EOF"));
        let no_leader = error::no_leader();
        assert_eq!(over(CallResult::Reply(Err(no_leader.clone()))), failed(&no_leader.message));
    }
}

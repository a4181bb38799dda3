//! Opens a stream on any available endpoint. As in clientv3, retrying a stream is up to the caller.

use bytes::Bytes;
use prost::Message;
use proto::etcdserverpb::{RangeStreamResponse, SnapshotRequest, SnapshotResponse};
use proto::{Status, method};

use super::tls::is_closed;
use super::{Client, ClientError, Deadline, closing, decode, encode};
use crate::system::{CallError, LocalFuture, Stream};
use crate::task;

/// An open stream.
pub(super) struct Wire<'c, 'a> {
    client: &'c Client<'a>,
    /// The endpoint at its other end.
    index: usize,
    stream: Box<dyn Stream + 'a>,
}

/// Why a stream has ended.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Broken {
    /// The connection failed. Opening another stream waits for the back-off.
    NotOpened,
    /// The server closed the stream normally.
    End,
    Status(Status),
}

/// A member's database.
pub(crate) struct Saved {
    /// With its checksum at the end.
    pub(crate) file: Vec<u8>,
    /// The storage version that the member reports; empty before 3.6.
    pub(crate) version: String,
}

impl<'a> Client<'a> {
    /// The database of the member that takes the call. The deadline is for the connection.
    pub(crate) async fn snapshot(&self, deadline: Deadline) -> Result<Saved, ClientError> {
        let (mut file, mut version) = (Vec::new(), String::new());
        loop {
            let wire = self.open_by(deadline, method::maintenance::SNAPSHOT, false).await?;
            wire.send(&SnapshotRequest::default());
            wire.stream.close_send();
            loop {
                match wire.next().await {
                    Ok(message) => {
                        let piece: SnapshotResponse = decode(&message)?;
                        file.extend_from_slice(&piece.blob);
                        version = piece.version;
                    }
                    Err(Broken::NotOpened) => break,
                    Err(Broken::End) => return Ok(Saved { file, version }),
                    Err(Broken::Status(status)) => return Err(ClientError::Status(status)),
                }
            }
        }
    }

    /// Sends an encoded range request as RangeStream, and returns the chunks as one encoded
    /// response. Concatenating protobuf messages merges them.
    pub(crate) async fn range_stream(
        &self,
        deadline: Deadline,
        request: Bytes,
    ) -> Result<Bytes, ClientError> {
        let mut merged = Vec::new();
        loop {
            let wire = self.open_by(deadline, method::kv::RANGE_STREAM, false).await?;
            wire.stream.send(request.clone());
            wire.stream.close_send();
            loop {
                let next = task::before(wire.next(), deadline.expires(self.system)).await;
                match next.ok_or(ClientError::Deadline)? {
                    Ok(message) => {
                        let chunk: RangeStreamResponse = decode(&message)?;
                        chunk.range_response.unwrap_or_default().encode_raw(&mut merged);
                    }
                    Err(Broken::NotOpened) => break,
                    Err(Broken::End) => return Ok(merged.into()),
                    Err(Broken::Status(status)) => return Err(ClientError::Status(status)),
                }
            }
        }
    }

    /// The endpoints as they were given.
    pub(crate) fn endpoint_names(&self) -> &[String] {
        &self.config.endpoints
    }

    /// Waits for an endpoint and opens a stream there, logging in again first if there are
    /// credentials.
    pub(super) async fn open(
        &self,
        method: &'static str,
        require_leader: bool,
    ) -> Result<Wire<'_, 'a>, ClientError> {
        self.open_by(Deadline::NEVER, method, require_leader).await
    }

    async fn open_by(
        &self,
        deadline: Deadline,
        method: &'static str,
        require_leader: bool,
    ) -> Result<Wire<'_, 'a>, ClientError> {
        self.log_in(deadline).await?;
        let ready = self.ready(deadline).await;
        let (index, channel) = ready.map_err(|status| {
            let expired = deadline.left_us(self.system) == 0;
            if expired { ClientError::Deadline } else { ClientError::Status(status) }
        })?;
        let stream = channel.open(self.system, method, self.metadata(index, require_leader));
        Ok(Wire { client: self, index, stream })
    }
}

impl Wire<'_, '_> {
    pub(super) fn send(&self, message: &impl Message) {
        self.stream.send(encode(message));
    }

    /// The next message, or the end.
    pub(super) fn next(&self) -> LocalFuture<'_, Result<Bytes, Broken>> {
        Box::pin(async {
            let result = self.stream.next().await;
            match &result {
                Err(CallError::Refused) => {
                    self.client.refused(self.index);
                    return Err(Broken::NotOpened);
                }
                Err(CallError::Status(status)) if is_closed(status) => {
                    self.client.closed(self.index);
                    return Err(Broken::NotOpened);
                }
                _ => {}
            }
            self.client.endpoints[self.index].refusal.take();
            match result {
                Ok(Some(message)) => Ok(message),
                Ok(None) => Err(Broken::End),
                Err(CallError::Status(status)) => Err(Broken::Status(status)),
                Err(_) => Err(Broken::Status(closing())),
            }
        })
    }
}

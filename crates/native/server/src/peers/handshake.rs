//! The beginning of a connection between members: an HTTP/1.1 upgrade on the peer port, with
//! rafthttp's headers and its checks of the ids. Other requests go to the member's HTTP handlers.

use std::sync::Arc;

use actor::{ForeignMember, MemberEvent};
use http::{HeaderMap, HeaderName, HeaderValue, Request, Response, StatusCode, header};
use hyper::body::Incoming;
use hyper_util::rt::TokioIo;
use proto::Release;
use transport::front::{Body, Client, FrontEnd};
use transport::socket::Socket;

use super::dial::{TIMED_OUT, TIMEOUT, unexpected_status_error};
use super::{ConnectionChange, LocalMember, link};
use crate::driver::Event;

const PATH: &str = "/raft/etcd-lab";
/// The name and version of the protocol in `link`.
const PROTOCOL: HeaderValue = HeaderValue::from_static("etcd-lab-peer/1");
pub(super) const CLUSTER_ID: HeaderName = HeaderName::from_static("x-etcd-cluster-id");
const FROM: HeaderName = HeaderName::from_static("x-server-from");
const TO: HeaderName = HeaderName::from_static("x-raft-to");
const VERSION: HeaderName = HeaderName::from_static("x-server-version");

pub(super) fn parse_id_header(headers: &HeaderMap, name: &HeaderName) -> Option<u64> {
    u64::from_str_radix(headers.get(name)?.to_str().ok()?, 16).ok()
}

impl LocalMember {
    /// The headers with which both sides introduce themselves.
    fn handshake_headers(&self, to: u64) -> HeaderMap {
        let hex = |id: u64| format!("{id:x}");
        let values = [
            (header::CONNECTION, "Upgrade".into()),
            (CLUSTER_ID, hex(self.cluster_id())),
            (FROM, hex(self.id)),
            (TO, hex(to)),
            (VERSION, self.release.to_string()),
        ];
        let headers =
            values.into_iter().filter_map(|(name, text)| Some((name, text.try_into().ok()?)));
        headers.chain([(header::UPGRADE, PROTOCOL)]).collect()
    }

    /// The other side, from its headers.
    fn parse_peer_identity(&self, headers: &HeaderMap) -> Option<ForeignMember> {
        let release = headers.get(VERSION).and_then(|it| Release::parse(it.to_str().ok()?));
        let id = parse_id_header(headers, &FROM)?;
        let cluster_id = parse_id_header(headers, &CLUSTER_ID)?;
        Some(ForeignMember { id, cluster_id, release: release.unwrap_or(self.release) })
    }

    fn cluster_mismatch_event(&self, peer: ForeignMember, is_refused: bool) -> MemberEvent {
        MemberEvent::OtherCluster { id: self.id, cluster_id: self.cluster_id(), peer, is_refused }
    }
}

/// Connects to a peer. The error is the line for the log.
pub(super) async fn dial(
    local: &LocalMember,
    peer: u64,
    url: &str,
) -> Result<Socket, Box<MemberEvent>> {
    let unreachable = |error: String| Box::new(MemberEvent::Unreachable { peer, error });
    let upgrade = async {
        let response = local.dialer.request(url, PATH, local.handshake_headers(peer)).await;
        let response = response.map_err(unreachable)?;
        if let Some(other) = local.parse_peer_identity(response.headers())
            && other.cluster_id != local.cluster_id()
        {
            return Err(Box::new(local.cluster_mismatch_event(other, true)));
        }
        match response.status() {
            StatusCode::SWITCHING_PROTOCOLS => {}
            StatusCode::NOT_FOUND | StatusCode::METHOD_NOT_ALLOWED => {
                return Err(unreachable("not in this lab: a peer that is real etcd".into()));
            }
            status => return Err(unreachable(unexpected_status_error(status))),
        }
        let upgraded = hyper::upgrade::on(response).await.map_err(|_| unreachable("EOF".into()))?;
        Ok(Box::new(TokioIo::new(upgraded)) as Socket)
    };
    tokio::time::timeout(TIMEOUT, upgrade)
        .await
        .unwrap_or_else(|_| Err(unreachable(TIMED_OUT.into())))
}

/// Serves the peer port.
#[derive(Clone)]
pub(crate) struct Acceptor(pub(super) Arc<LocalMember>);

impl Acceptor {
    pub(crate) async fn serve(self, front: &FrontEnd, socket: Socket, client: Client) {
        let connection = front.connection(client);
        let route = move |request: Request<Incoming>| {
            let acceptor = self.clone();
            let connection = connection.clone();
            async move {
                match request.uri().path() {
                    PATH => acceptor.upgrade(request),
                    _ => connection.handle(request).await,
                }
            }
        };
        front.serve_with(socket, route).await;
    }

    fn upgrade(self, request: Request<Incoming>) -> Response<Body> {
        let Acceptor(local) = self;
        let headers = request.headers();
        let other = local
            .parse_peer_identity(headers)
            .filter(|_| headers.get(header::UPGRADE) == Some(&PROTOCOL));
        let Some(other) = other else {
            return Body::text_response(StatusCode::BAD_REQUEST, "unknown peer protocol");
        };
        let peer = other.id;
        let own_headers = local.handshake_headers(other.id);
        let mut response = if other.cluster_id != local.cluster_id() {
            local.events.send(Event::Log(local.cluster_mismatch_event(other, false)));
            Body::text_response(StatusCode::PRECONDITION_FAILED, "cluster ID mismatch")
        } else if parse_id_header(headers, &TO) != Some(local.id) || peer == local.id || peer == 0 {
            Body::text_response(StatusCode::PRECONDITION_FAILED, "to field mismatch")
        } else {
            tokio::spawn(async move {
                let Ok(upgraded) = hyper::upgrade::on(request).await else { return };
                link::run(
                    &local,
                    peer,
                    Box::new(TokioIo::new(upgraded)),
                    ConnectionChange::Accepted,
                )
                .await;
            });
            let mut response = Response::new(Body::default());
            *response.status_mut() = StatusCode::SWITCHING_PROTOCOLS;
            response
        };
        response.headers_mut().extend(own_headers);
        response
    }
}

//! One HTTP/1.1 request, for the v2 API and `/metrics`.

use http::header;
use http_body_util::{BodyExt as _, Full, Limited};
use hyper_util::rt::TokioIo;
use proto::http::{Header, Request, Response};

use crate::link::{EOF, Link};

/// A larger response cannot come from etcd, and would only exhaust the memory.
const BODY_BYTES_MAX: usize = i32::MAX as usize;

/// The error is Go's.
pub(crate) async fn round_trip(link: Link, request: &Request) -> Result<Response, String> {
    let state = link.state.clone();
    let failed = |error: hyper::Error| match state.read_error() {
        _ if error.is_parse() => {
            "net/http: HTTP/1.x transport connection broken: malformed HTTP response".to_string()
        }
        Some(why) => why.to_string(),
        None => EOF.to_string(),
    };
    let mut builder = http::Request::builder()
        .method(request.method.as_str())
        .uri(&request.target)
        .header(header::HOST, state.authority())
        .header(header::USER_AGENT, crate::grpc::USER_AGENT);
    for Header { name, value } in &request.headers {
        builder = builder.header(name, value);
    }
    let request = builder.body(Full::new(request.body.clone())).map_err(|it| it.to_string())?;
    let handshake = hyper::client::conn::http1::handshake(TokioIo::new(link)).await;
    let (mut sender, connection) = handshake.map_err(failed)?;
    tokio::task::spawn_local(connection);
    let (head, body) = sender.send_request(request).await.map_err(failed)?.into_parts();
    let body = Limited::new(body, BODY_BYTES_MAX).collect().await;
    let body = body.map_err(|_| format!("unexpected {EOF}"))?.to_bytes();
    let header = |(name, value): (&header::HeaderName, &header::HeaderValue)| {
        Header::new(name.as_str(), String::from_utf8_lossy(value.as_bytes()))
    };
    let headers = head.headers.iter().map(header).collect();
    Ok(Response { status: head.status.as_u16().into(), headers, body })
}

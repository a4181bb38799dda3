//! `kubectl proxy` (`pkg/proxy`): serves the API on a local port for clients without credentials.
//! Left out: static files, other addresses, prefixes and filters.

use std::task::Poll;

use posix::{IncomingCall, LocalFuture};
use prost::Message;
use proto::http::{self, Header, Response};

use crate::client::{Client, Request};
use crate::context::Context;
use crate::failure::{Failure, Outcome};

/// Unimplemented flags, rejected because they would change the proxy's behaviour.
const UNSUPPORTED_FLAGS: [&str; 8] = [
    "www",
    "address",
    "unix-socket",
    "api-prefix",
    "accept-hosts",
    "accept-paths",
    "reject-methods",
    "reject-paths",
];
const METHODS: [&str; 7] = ["GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS"];

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    for flag in UNSUPPORTED_FLAGS {
        if flags.changed(flag) {
            return Err(Failure::unsupported(format!("proxy --{flag}")));
        }
    }
    let client = context.client().await?;
    let wanted = flags.int("port");
    let Some(port) = u16::try_from(wanted).ok().filter(|port| *port > 0) else {
        return Err(match wanted {
            0 => Failure::unsupported("proxy --port=0"),
            _ => format!("listen tcp: address {wanted}: invalid port").into(),
        });
    };
    let place = format!("127.0.0.1:{port}");
    let listener = context.process.kernel.listen(&place);
    let listener = listener.map_err(|why| format!("listen tcp {place}: bind: {why}"))?;
    context.print(format!("Starting to serve on {place}\n")).await?;
    let mut served: Vec<LocalFuture<'_, ()>> = Vec::new();
    let mut accepting = listener.accept();
    std::future::poll_fn(|cx| {
        while let Poll::Ready(caller) = accepting.as_mut().poll(cx) {
            served.push(Box::pin(serve(context, client, caller)));
            accepting = listener.accept();
        }
        served.retain_mut(|one| one.as_mut().poll(cx).is_pending());
        Poll::Pending
    })
    .await
}

async fn serve(context: &Context, client: &Client, caller: Box<dyn IncomingCall>) {
    let is_stream = caller.request().is_none();
    let message = match caller.request() {
        Some(message) => Some(message.clone()),
        None => caller.next_message().await,
    };
    let Some(incoming) = message.and_then(|bytes| http::Request::decode(bytes).ok()) else {
        return;
    };
    let Some(method) = METHODS.into_iter().find(|method| *method == incoming.method) else {
        return;
    };
    let is_own =
        |header: &Header| ["host", "authorization"].contains(&header.name.to_lowercase().as_str());
    let headers = incoming.headers.into_iter().filter(|header| !is_own(header)).collect();
    let target = incoming.target;
    let body = incoming.body.to_vec();
    let request = Request { method, target, headers, body, ..Request::default() };
    if !is_stream {
        let response = match client.send_unchecked(&request).await {
            Ok(response) => response,
            Err(failure) => proxy_error_response(context, &failure).await,
        };
        return caller.end(Ok(response.encode_to_vec().into()));
    }
    match client.open_unchecked(&request).await {
        Ok((head, stream)) => {
            caller.send(head.encode_to_vec().into());
            while let Ok(piece) = stream.next().await {
                caller.send(piece);
            }
        }
        Err(failure) => {
            caller.send(proxy_error_response(context, &failure).await.encode_to_vec().into());
        }
    }
    caller.end(Ok(bytes::Bytes::new()));
}

async fn proxy_error_response(context: &Context, failure: &Failure) -> Response {
    let why = match failure {
        Failure::Transport { why, .. } => why.clone(),
        other => other.text(),
    };
    let text = format!("Error while proxying request: {why}");
    // Respond even if stderr has been closed.
    let _ = context.log('E', "proxy_server.go:147", &text).await;
    let headers = vec![Header::new("Content-Type", "text/plain; charset=utf-8")];
    Response { status: 500, headers, body: format!("{why}\n").into() }
}

//! Streams a container's new output to a remote client, for `attach` and followed logs.
//!
//! Left out: attaching to stdin, which containers do not have here.

use bytes::Bytes;
use posix::IncomingCall;
use serde_json::json;

use crate::containers::{Container, parse_lines};
use crate::node::Node;
use crate::server::{ERROR, STDOUT};

const POLL_US: u64 = 100_000;

/// Forwards new log output until the container exits. Returns false if the client disconnects
/// first.
pub(crate) async fn follow_log(
    node: &Node,
    caller: &dyn IncomingCall,
    container: &Container,
    send_output: impl Fn(&[u8]),
) -> bool {
    let log = || node.process.files().read(&container.log).unwrap_or_default();
    let mut seen = log().len();
    let mut gone = std::pin::pin!(caller.until_disconnected());
    loop {
        let was_running = container.is_running();
        let mut pause = std::pin::pin!(node.kernel().sleep_us(POLL_US));
        let is_gone = std::future::poll_fn(|cx| match gone.as_mut().poll(cx) {
            std::task::Poll::Ready(()) => std::task::Poll::Ready(true),
            std::task::Poll::Pending => pause.as_mut().poll(cx).map(|()| false),
        });
        if is_gone.await {
            return false;
        }
        let now = log();
        send_output(now.get(seen..).unwrap_or_default());
        seen = now.len();
        if !was_running {
            return true;
        }
    }
}

pub(crate) async fn run(node: &Node, caller: &dyn IncomingCall, container: &Container) {
    let send_output = |new: &[u8]| {
        for line in parse_lines(new) {
            caller.send([&[STDOUT], line.text, b"\n"].concat().into());
        }
    };
    if follow_log(node, caller, container, send_output).await {
        let status = json!({ "metadata": {}, "status": "Success" }).to_string();
        caller.send([&[ERROR], status.as_bytes()].concat().into());
        caller.end(Ok(Bytes::new()));
    }
}

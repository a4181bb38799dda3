//! The kubelet's endpoints: health on port 10248, and logs and exec for the API server on 10250
//! (`pkg/kubelet/server`).

use std::rc::Rc;

use apimachinery::ResourceExt;
use apimachinery::status::Status;
use bytes::Bytes;
use executor::pipe;
use golang::url::query_unescape_lossy;
use posix::{Fd, IncomingCall};
use prost::Message;
use proto::http::{Header, Request, Response};
use serde_json::json;

use crate::attach;
use crate::containers::{Container, Line, exec, parse_lines};
use crate::klog::log;
use crate::node::Node;

const PIPE_BYTES: usize = 64 << 10;
const STDIN: u8 = 0;
pub(crate) const STDOUT: u8 = 1;
const STDERR: u8 = 2;
pub(crate) const ERROR: u8 = 3;
const CLOSE: u8 = 255;

/// Starts listening.
///
/// # Errors
/// A port is in use. The error has already been logged.
pub(crate) async fn start(node: &Rc<Node>) -> Result<(), ()> {
    let config = &node.config;
    for (address, port) in
        [(&config.address, config.port), (&config.health_address, config.health_port)]
    {
        let place = format!("{address}:{port}");
        let listener = match node.kernel().listen(&place) {
            Ok(listener) => listener,
            Err(why) => {
                let text = format!("listen tcp {place}: bind: {why}");
                let why = [("err", text.as_str())];
                log(&node.process, 'E', "server.go:212", "Failed to listen and serve", &why).await;
                return Err(());
            }
        };
        let own = Rc::downgrade(node);
        node.spawn(async move {
            loop {
                let caller = listener.accept().await;
                let Some(node) = own.upgrade() else { return };
                let serving = node.clone();
                node.spawn(async move { serve(&serving, caller).await });
            }
        });
    }
    Ok(())
}

fn plain_response(status: u32, body: impl Into<Bytes>) -> Response {
    let headers = vec![Header::new("Content-Type", "text/plain")];
    Response { status, headers, body: body.into() }
}

fn error_response(code: u16, reason: &str, message: String) -> Response {
    let body = Status::new(code, reason, message).to_json().to_string();
    let headers = vec![Header::new("Content-Type", "application/json")];
    Response { status: code.into(), headers, body: body.into() }
}

async fn serve(node: &Rc<Node>, caller: Box<dyn IncomingCall>) {
    let is_stream = caller.request().is_none();
    let message = match caller.request() {
        Some(request) => Some(request.clone()),
        None => caller.next_message().await,
    };
    let Some(request) = message.and_then(|bytes| Request::decode(bytes).ok()) else { return };
    let (path, query) = request.target.split_once('?').unwrap_or((&request.target, ""));
    let parts: Vec<&str> = path.trim_matches('/').split('/').collect();
    let response = match parts[..] {
        ["healthz"] => plain_response(200, "ok"),
        ["containerLogs", namespace, pod, container] => {
            match container_with_log(node, namespace, pod, container, &Query(query)) {
                Ok((container, bytes)) if is_stream && Query(query).is_set("follow") => {
                    caller.send(plain_response(200, Bytes::new()).encode_to_vec().into());
                    return stream_log(node, &*caller, container, bytes, &Query(query)).await;
                }
                Ok((_, bytes)) => plain_response(200, bytes),
                Err(response) => response,
            }
        }
        ["attach", namespace, pod, container] if is_stream => {
            match find_container(node, namespace, pod, container) {
                Ok(container) if !Query(query).is_set("stdin") => {
                    caller.send(plain_response(101, Bytes::new()).encode_to_vec().into());
                    return attach::run(node, &*caller, &container).await;
                }
                Ok(_) => error_response(
                    501,
                    "NotImplemented",
                    "attaching to a container's standard input is not in this lab".into(),
                ),
                Err(response) => response,
            }
        }
        ["exec", namespace, pod, container] if is_stream => {
            match find_container(node, namespace, pod, container) {
                Ok(container) => {
                    return serve_exec(node, &*caller, &container, &Query(query)).await;
                }
                Err(response) => response,
            }
        }
        _ => plain_response(404, "404 page not found\n"),
    };
    let bytes: Bytes = response.encode_to_vec().into();
    if is_stream {
        caller.send(bytes);
        caller.end(Ok(Bytes::new()));
    } else {
        caller.end(Ok(bytes));
    }
}

/// A URL query string.
struct Query<'q>(&'q str);

impl Query<'_> {
    fn values(&self, name: &str) -> Vec<String> {
        let pairs = self.0.split('&').filter_map(|pair| pair.split_once('='));
        pairs
            .filter(|(own, _)| *own == name)
            .map(|(_, value)| query_unescape_lossy(value))
            .collect()
    }

    fn value(&self, name: &str) -> String {
        self.values(name).pop().unwrap_or_default()
    }

    fn is_set(&self, name: &str) -> bool {
        ["true", "1"].contains(&self.value(name).as_str())
    }
}

/// The newest container of that name.
fn find_container(
    node: &Node,
    namespace: &str,
    pod: &str,
    name: &str,
) -> Result<Rc<Container>, Response> {
    let Some(workers) = node.find_pod(namespace, pod) else {
        return Err(error_response(404, "NotFound", format!("pod does not exist: {pod}")));
    };
    let container = workers.container_instances(name).pop();
    container.filter(|container| container.is_running()).ok_or_else(|| {
        error_response(
            500,
            "InternalError",
            format!("unable to upgrade connection: container not found (\"{name}\")"),
        )
    })
}

/// A container and the requested part of its log.
fn container_with_log(
    node: &Node,
    namespace: &str,
    pod: &str,
    name: &str,
    query: &Query<'_>,
) -> Result<(Rc<Container>, Vec<u8>), Response> {
    let bad = |message: String| Err(error_response(400, "BadRequest", message));
    let Some(workers) = node.find_pod(namespace, pod) else {
        return Err(error_response(404, "NotFound", format!("pod \"{pod}\" not found")));
    };
    let object = workers.object();
    let spec = &object["spec"];
    if !spec["containers"]
        .items()
        .iter()
        .chain(spec["initContainers"].items())
        .any(|it| it["name"].text() == name)
    {
        return bad(format!("container {name} is not valid for pod {pod}"));
    }
    let mut all = workers.container_instances(name);
    let newest = all.pop();
    let container = if query.is_set("previous") {
        let old = all.pop();
        let old = old.or_else(|| {
            newest.filter(|it| !it.is_running() && workers.waiting_reason(name).is_some())
        });
        match old {
            Some(old) => old,
            None => {
                return bad(format!(
                    "previous terminated container \"{name}\" in pod \"{pod}\" not found"
                ));
            }
        }
    } else {
        match newest {
            Some(newest) => newest,
            None => {
                let (reason, _) = workers
                    .waiting_reason(name)
                    .unwrap_or_else(|| ("ContainerCreating".into(), String::new()));
                return bad(match reason.as_str() {
                    "ErrImagePull" => format!(
                        "container \"{name}\" in pod \"{pod}\" is waiting to start: image can't be pulled"
                    ),
                    "ImagePullBackOff" => {
                        format!(
                            "container \"{name}\" in pod \"{pod}\" is waiting to start: trying and failing to pull image"
                        )
                    }
                    _ => format!(
                        "container \"{name}\" in pod \"{pod}\" is waiting to start: {reason}"
                    ),
                });
            }
        }
    };
    let bytes = format_log(node, &container, query);
    Ok((container, bytes))
}

fn format_log(node: &Node, container: &Container, query: &Query<'_>) -> Vec<u8> {
    let log = node.process.files().read(&container.log).unwrap_or_default();
    let since_s = query.value("sinceSeconds").parse::<u64>().ok();
    let since = since_s.map(|seconds| {
        let from_us = node.kernel().wall_us().saturating_sub(seconds.saturating_mul(1_000_000));
        posix::format_date(from_us, "%Y-%m-%dT%H:%M:%S.%NZ")
    });
    let since = since.unwrap_or_else(|| query.value("sinceTime"));
    let wanted = parse_lines(&log).filter(|line| line.time >= since.as_str());
    let mut all: Vec<Vec<u8>> = wanted.map(|line| format_log_line(&line, query)).collect();
    if let Ok(tail) = query.value("tailLines").parse::<usize>() {
        all.drain(..all.len().saturating_sub(tail));
    }
    let mut bytes = all.concat();
    if let Ok(max) = query.value("limitBytes").parse::<usize>() {
        bytes.truncate(max);
    }
    bytes
}

/// Sends the existing log, then new lines until the container exits or the client disconnects.
async fn stream_log(
    node: &Node,
    caller: &dyn IncomingCall,
    container: Rc<Container>,
    bytes: Vec<u8>,
    query: &Query<'_>,
) {
    if !bytes.is_empty() {
        caller.send(bytes.into());
    }
    let send_output = |new: &[u8]| {
        let more =
            parse_lines(new).flat_map(|line| format_log_line(&line, query)).collect::<Vec<u8>>();
        if !more.is_empty() {
            caller.send(more.into());
        }
    };
    if attach::follow_log(node, caller, &container, send_output).await {
        caller.end(Ok(Bytes::new()));
    }
}

/// With its time, if that is asked for.
fn format_log_line(line: &Line<'_>, query: &Query<'_>) -> Vec<u8> {
    let time = if query.is_set("timestamps") { format!("{} ", line.time) } else { String::new() };
    [time.as_bytes(), line.text, b"\n"].concat()
}

/// Serves `exec`. The streams are multiplexed as messages whose first byte is the channel.
async fn serve_exec(
    node: &Rc<Node>,
    caller: &dyn IncomingCall,
    container: &Rc<Container>,
    query: &Query<'_>,
) {
    caller.send(plain_response(101, Bytes::new()).encode_to_vec().into());
    let failure = |message: String| json!({ "metadata": {}, "status": "Failure", "message": message, "reason": "InternalError", "code": 500 });
    let end = |status: serde_json::Value| {
        caller.send([&[ERROR], status.to_string().as_bytes()].concat().into());
        caller.end(Ok(Bytes::new()));
    };
    let mut process = match exec(node.kernel(), container, &query.values("command")) {
        Ok(process) => process,
        Err(missing) => {
            return end(failure(format!(
                "Internal error occurred: error executing command in container: failed to exec in container: failed to start \
                 exec \"{}\": OCI runtime exec failed: exec failed: unable to start container process: {}",
                crate::containers::new_id(&**node.kernel()),
                missing.text()
            )));
        }
    };
    let (input, stdin) = pipe(PIPE_BYTES);
    let is_terminal = query.is_set("tty");
    process.io.set(
        0,
        match query.is_set("stdin") {
            true if is_terminal => Fd::TerminalPipe(stdin),
            true => Fd::Reader(stdin),
            false => Fd::Null,
        },
    );
    let (out, stdout) = pipe(PIPE_BYTES);
    let (err, stderr) = pipe(PIPE_BYTES);
    // A terminal has one output.
    let err = if is_terminal {
        drop(err);
        out.clone()
    } else {
        err
    };
    process.io.set(2, Fd::Writer(err));
    process.io.set(1, Fd::Writer(out));
    let pid = process.proc.pid;
    let mut running = std::pin::pin!(process.run());
    let read = async |reader: &executor::PipeReader, channel: u8| loop {
        let bytes = reader.read(PIPE_BYTES).await;
        if bytes.is_empty() {
            return;
        }
        caller.send([&[channel], &bytes[..]].concat().into());
    };
    let mut outputs = [Box::pin(read(&stdout, STDOUT)), Box::pin(read(&stderr, STDERR))];
    let mut are_done = [false; 2];
    let mut input = Some(input);
    let mut write = std::pin::pin!(async {
        while let Some(message) = caller.next_message().await {
            match message.split_first() {
                Some((&STDIN, bytes)) => {
                    if let Some(input) = &input {
                        let _ = input.write(bytes).await;
                    }
                }
                Some((&CLOSE, [STDIN])) => input = None,
                _ => {}
            }
        }
    });
    let mut is_written = false;
    let mut ended = None;
    let mut gone = std::pin::pin!(caller.until_disconnected());
    let code = std::future::poll_fn(|cx| {
        if !is_written {
            is_written = write.as_mut().poll(cx).is_ready();
        }
        if ended.is_none()
            && let std::task::Poll::Ready(end) = running.as_mut().poll(cx)
        {
            ended = Some(end.status());
        }
        for (output, is_done) in outputs.iter_mut().zip(&mut are_done) {
            if !*is_done {
                *is_done = output.as_mut().poll(cx).is_ready();
            }
        }
        match ended {
            Some(code) if are_done == [true; 2] => std::task::Poll::Ready(Some(code)),
            _ => gone.as_mut().poll(cx).map(|()| None),
        }
    })
    .await;
    match code {
        None => node.kernel().signal_tree(pid, posix::SIGKILL),
        Some(0) => end(json!({ "metadata": {}, "status": "Success" })),
        Some(code) => end(json!({
            "metadata": {},
            "status": "Failure",
            "message": format!("command terminated with non-zero exit code: error executing command {}, exit code {code}",
                golang::quote::quote(query.values("command").join(" ").as_bytes())),
            "reason": "NonZeroExitCode",
            "details": { "causes": [{ "reason": "ExitCode", "message": code.to_string() }] },
        })),
    }
}

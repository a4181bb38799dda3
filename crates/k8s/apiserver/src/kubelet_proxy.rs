//! Proxies pod logs, exec and attach to the kubelet (`registry/core/pod/rest`,
//! `generic/rest.ProxyHandler`).
//!
//! Left out: `proxy` and `portforward`, which need a pod network.

use std::rc::Rc;

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use bytes::Bytes;
use posix::{CallResult, IncomingCall};
use prost::Message;
use proto::Metadata;
use proto::http::{self, METHOD};

use crate::objects::ObjectRef;
use crate::request::{Request, Target};
use crate::responses::{Outcome, bad_request_error, error_response, internal_error};
use crate::serve::Server;

const PORT: u64 = 10_250;

/// Whether such a request is for a kubelet.
pub(crate) fn should_proxy(target: &Target) -> bool {
    let subresource = target.subresource.as_deref().unwrap_or_default();
    target.group.is_empty()
        && target.plural == "pods"
        && ["attach", "exec", "log"].contains(&subresource)
}

/// Where the kubelet listens, and its own path for the request.
async fn resolve_location(
    server: &Rc<Server>,
    request: &Request,
    target: &Target,
) -> Outcome<(String, String)> {
    let object = async |plural: &str, namespace: Option<&str>, name: &str| -> Outcome<Value> {
        let resource = server
            .registry
            .get("", "v1", plural)
            .ok_or_else(crate::objects::resource_not_found_error)?;
        server.start_cache(&resource);
        ObjectRef { server, resource: &resource, namespace, name, subresource: "" }.get().await
    };
    let name = target.name.as_deref().unwrap_or_default();
    let namespace = target.namespace.as_deref();
    let pod = object("pods", namespace, name).await?;
    let names = |field: &str| -> Vec<String> {
        let all = pod["spec"][field].items().iter();
        all.filter_map(|it| it["name"].as_str()).map(String::from).collect()
    };
    let main = names("containers");
    let starting = names("initContainers");
    let container = match (request.query("container"), &main[..]) {
        (Some(container), _) if main.iter().chain(&starting).any(|own| own == container) => {
            container.to_string()
        }
        (Some(container), _) => {
            return Err(bad_request_error(format!(
                "container {container} is not valid for pod {name}"
            )));
        }
        (None, [only]) => only.clone(),
        (None, _) => {
            let starting = match &starting[..] {
                [] => String::new(),
                names => format!(" or one of the init containers: [{}]", names.join(" ")),
            };
            return Err(bad_request_error(format!(
                "a container name must be specified for pod {name}, choose one of: [{}]{starting}",
                main.join(" ")
            )));
        }
    };
    let Some(node_name) = pod["spec"]["nodeName"].as_str().filter(|name| !name.is_empty()) else {
        // The pod has not been scheduled yet.
        return Err(bad_request_error(format!("pod {name} does not have a host assigned")));
    };
    let node = object("nodes", None, node_name).await?;
    let status = &node["status"];
    let addresses = status["addresses"].items().iter();
    let address = addresses
        .clone()
        .find(|it| it["type"] == "InternalIP")
        .and_then(|it| it["address"].as_str());
    let address = address.ok_or_else(|| {
        internal_error(format!(
            "no preferred addresses found; known addresses: {:?}",
            Vec::<String>::new()
        ))
    })?;
    let port = status["daemonEndpoints"]["kubeletEndpoint"]["Port"].as_u64().unwrap_or(PORT);
    let subresource = target.subresource.as_deref().unwrap_or_default();
    let verb = if subresource == "log" { "containerLogs" } else { subresource };
    let query = request.raw_query();
    let path = format!("/{verb}/{}/{name}/{container}?{query}", namespace.unwrap_or("default"));
    Ok((format!("{address}:{port}"), path))
}

/// Forwards the request to the kubelet and relays data in both directions.
pub(crate) async fn serve(
    server: &Rc<Server>,
    caller: &dyn IncomingCall,
    request: &Request,
    target: &Target,
) {
    let is_stream = caller.request().is_none();
    let refuse = |status: &Status| {
        let bytes: Bytes = error_response(status).encode_to_vec().into();
        if is_stream {
            caller.send(bytes);
            caller.end(Ok(Bytes::new()));
        } else {
            caller.end(Ok(bytes))
        }
    };
    let (address, path) = match resolve_location(server, request, target).await {
        Ok(place) => place,
        Err(status) => return refuse(&status),
    };
    let url = format!("https://{address}{path}");
    let message =
        http::Request { method: request.method.clone(), target: path, ..http::Request::default() };
    let message: Bytes = message.encode_to_vec().into();
    let dial = || {
        unclassified_error(&format!(
            "Get \"{url}\": dial tcp {address}: connect: connection refused"
        ))
    };
    if !is_stream {
        let answer = server.kernel.call(&address, METHOD, Metadata::default(), message).await;
        return match answer {
            CallResult::Reply(Ok(bytes)) => caller.end(Ok(bytes)),
            _ => refuse(&dial()),
        };
    }
    let stream = server.kernel.open_stream(&address, METHOD, Metadata::default());
    stream.send(message);
    let mut is_closed = false;
    let mut has_answered = false;
    loop {
        let mut down = stream.next();
        let mut up = caller.next_message();
        let mut gone = caller.until_disconnected();
        let step = std::future::poll_fn(|cx| {
            if let std::task::Poll::Ready(piece) = down.as_mut().poll(cx) {
                return std::task::Poll::Ready(RelayEvent::FromKubelet(piece));
            }
            if !is_closed && let std::task::Poll::Ready(piece) = up.as_mut().poll(cx) {
                return std::task::Poll::Ready(RelayEvent::FromClient(piece));
            }
            gone.as_mut().poll(cx).map(|()| RelayEvent::Disconnected)
        })
        .await;
        drop((down, up, gone));
        match step {
            RelayEvent::FromKubelet(Ok(piece)) => {
                has_answered = true;
                caller.send(piece);
            }
            RelayEvent::FromKubelet(Err(_)) if !has_answered => return refuse(&dial()),
            RelayEvent::FromKubelet(Err(_)) => return caller.end(Ok(Bytes::new())),
            RelayEvent::FromClient(Some(piece)) => stream.send(piece),
            RelayEvent::FromClient(None) => {
                is_closed = true;
                stream.close_send();
            }
            RelayEvent::Disconnected => return,
        }
    }
}

enum RelayEvent {
    FromKubelet(Result<Bytes, CallResult>),
    FromClient(Option<Bytes>),
    Disconnected,
}

/// A 500 without a reason, as upstream returns for unclassified errors.
fn unclassified_error(text: &str) -> Status {
    Status::new(500, "", text)
}

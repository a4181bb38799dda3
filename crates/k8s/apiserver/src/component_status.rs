//! `componentstatuses`: probes etcd, the scheduler and the controller manager on each request
//! (`registry/core/componentstatus`). Nothing is stored.

use std::rc::Rc;

use apimachinery::Value;
use certs::Peer;
use pki::handshake::ClientConfig;
use posix::CallResult;
use prost::Message;
use proto::Metadata;
use proto::http::{self, METHOD, Response};
use serde_json::json;

use crate::registry::Resource;
use crate::request::{Request, Target};
use crate::responses::{Outcome, method_not_allowed_error};
use crate::serve::{ResourceResponse, Server, render_list, render_object};

/// The components on the same machine and their health ports.
const LOCAL_COMPONENTS: [(&str, u16); 2] = [("scheduler", 10259), ("controller-manager", 10257)];

pub(crate) async fn handle(
    server: &Rc<Server>,
    request: &Request,
    target: &Target,
    resource: &Resource,
) -> Outcome<ResourceResponse> {
    if request.method != "GET" {
        return Err(method_not_allowed_error());
    }
    let etcd = server.health.check_etcd(server).await;
    let mut all = vec![build_status("etcd-0", etcd.map(|()| "ok".into()))];
    for (name, port) in LOCAL_COMPONENTS {
        all.push(build_status(name, probe_healthz(server, port).await));
    }
    let text = match &target.name {
        None => render_list(server, request, resource, &all, json!({})),
        Some(name) => {
            let own = all.into_iter().find(|object| object["metadata"]["name"] == name.as_str());
            let own = own.ok_or_else(|| resource.name.not_found_error(name))?;
            render_object(server, request, resource, own)
        }
    };
    Ok((200, text, Vec::new()))
}

/// The body of a component's `/healthz`, or the connection error.
async fn probe_healthz(server: &Server, port: u16) -> Result<String, String> {
    let host = format!("127.0.0.1:{port}");
    let config = ClientConfig { insecure_skip_verify: true, ..ClientConfig::default() };
    let peer = Peer::new(&host, Some(Rc::new(config))).with_plaintext_fallback();
    let request = http::Request {
        method: "GET".into(),
        target: "/healthz".into(),
        ..http::Request::default()
    };
    let metadata = Metadata::default();
    let request = request.encode_to_vec().into();
    let answer = peer.call(&*server.kernel, METHOD, &metadata, request).await;
    let failed = |why: String| format!("Get \"https://{host}/healthz\": {why}");
    match answer.map_err(|why| failed(why.to_string()))? {
        CallResult::Reply(Ok(bytes)) => {
            let response = Response::decode(bytes).map_err(|_| failed("EOF".into()))?;
            Ok(String::from_utf8_lossy(&response.body).into_owned())
        }
        _ => Err(failed("EOF".into())),
    }
}

fn build_status(name: &str, is: Result<String, String>) -> Value {
    let (is_well, message) = match is {
        Ok(message) => ("True", message),
        Err(why) => ("False", why),
    };
    json!({
        "apiVersion": "v1",
        "kind": "ComponentStatus",
        "metadata": { "name": name },
        "conditions": [{ "type": "Healthy", "status": is_well, "message": message }],
    })
}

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

use crate::answer::{Outcome, method_not_allowed};
use crate::registry::Resource;
use crate::request::{Request, Target};
use crate::serve::{Answer, Server, listed, shown};

/// The components on the same machine and their health ports.
const NEIGHBOURS: [(&str, u16); 2] = [("scheduler", 10259), ("controller-manager", 10257)];

pub(crate) async fn answer(
    server: &Rc<Server>,
    request: &Request,
    target: &Target,
    resource: &Resource,
) -> Outcome<Answer> {
    if request.method != "GET" {
        return Err(method_not_allowed());
    }
    let etcd = server.health.of_etcd(server).await;
    let mut all = vec![status("etcd-0", etcd.map(|()| "ok".into()))];
    for (name, port) in NEIGHBOURS {
        all.push(status(name, look(server, port).await));
    }
    let text = match &target.name {
        None => listed(server, request, resource, &all, json!({})),
        Some(name) => {
            let own = all.into_iter().find(|object| object["metadata"]["name"] == name.as_str());
            let own = own.ok_or_else(|| resource.named.not_found(name))?;
            shown(server, request, resource, own)
        }
    };
    Ok((200, text, Vec::new()))
}

/// The body of a component's `/healthz`, or the connection error.
async fn look(server: &Server, port: u16) -> Result<String, String> {
    let host = format!("127.0.0.1:{port}");
    let config = ClientConfig { insecure_skip_verify: true, ..ClientConfig::default() };
    let peer = Peer::new(&host, Some(Rc::new(config))).or_plain();
    let request = http::Request {
        method: "GET".into(),
        target: "/healthz".into(),
        ..http::Request::default()
    };
    let (metadata, request) = (Metadata::default(), request.encode_to_vec().into());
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

fn status(name: &str, is: Result<String, String>) -> Value {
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

//! Builds the etcdctl commands that read and write Kubernetes' keys, bypassing the API server.

use crate::session::HOST;
use crate::session::query::Query;
use frame::{FromLab, ToLab};
use host_query::command_line::join;
use primitives::Status;
use world_view::Frame;
use world_view::kubernetes::{EtcdClient, KubeQuery, KubeReply};

/// The machine of an API server, and `etcdctl` with that server's endpoints and certificates. One
/// whose own member runs comes first.
pub(super) fn find_etcdctl(frame: &Frame, clients: &[EtcdClient]) -> (String, String) {
    let running = || frame.members.iter().filter(|it| it.status == Status::Running);
    let has_member = |it: &&EtcdClient| running().any(|member| member.machine == it.machine);
    let client = clients.iter().find(has_member).or(clients.first());
    let host = client.map_or(HOST, |it| &it.machine);

    // Before 3.4, etcdctl speaks v2 by default.
    let is_old = running().any(|it| it.version.starts_with("3.3"));
    let mut words = Vec::from_iter(is_old.then_some("ETCDCTL_API=3".to_string()));
    words.push("etcdctl".into());
    words.extend(client.filter(|it| !it.flags.is_empty()).map(|it| join(&it.flags)));
    let has_endpoints = words.iter().any(|it| it.contains("--endpoints"));
    if !has_endpoints && draw::members::exports_endpoints(frame) {
        words.extend(running().next().map(|it| format!("--endpoints={}", it.client_endpoint)));
    }
    (host.into(), words.join(" "))
}

/// See [`KubeQuery::CheckEdit`].
pub(super) struct CheckEdit {
    pub(super) yaml: String,
    pub(super) is_protobuf: bool,
}

impl Query for CheckEdit {
    type Report = Result<String, String>;

    fn into_message(self, call: u64) -> ToLab {
        let CheckEdit { yaml, is_protobuf } = self;
        ToLab::Kubernetes {
            call,
            question: primitives::encode(&KubeQuery::CheckEdit { yaml, is_protobuf }),
        }
    }

    fn decode(reply: FromLab) -> Option<Self::Report> {
        let FromLab::Kubernetes { told, .. } = reply else { return None };
        told.iter().find_map(|reply| match primitives::decode(reply) {
            Ok(KubeReply::Edit(checked)) => Some(checked),
            _ => None,
        })
    }
}

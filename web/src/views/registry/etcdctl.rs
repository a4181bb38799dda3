//! Builds the etcdctl commands that read and write Kubernetes' keys, bypassing the API server.

use crate::session::HOST;
use frame::command_line::{join, quote};
use frame::kubernetes::EtcdClient;
use frame::{Frame, Status};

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
    (host.into(), words.join(" "))
}

/// If `is_binary`, `auger` encodes the text as protobuf.
pub(super) fn put_line(etcdctl: &str, key: &str, text: &str, is_binary: bool) -> String {
    // The heredoc delimiter must not occur as a line of the text.
    let mut end = "END".to_string();
    while text.lines().any(|line| line == end) {
        end.push('_');
    }
    let key = quote(key);
    let text = text.trim_end();
    if is_binary {
        format!("auger encode <<'{end}' | {etcdctl} put {key}\n{text}\n{end}")
    } else {
        format!("{etcdctl} put {key} <<'{end}'\n{text}\n{end}")
    }
}

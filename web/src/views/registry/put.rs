//! Builds the shell command that puts an edited object into etcd, bypassing the API server.

use crate::session::connection_flags;
use frame::MemberView;

/// If `is_binary`, `auger` encodes the text as protobuf.
pub(crate) fn build_command(
    member: Option<&MemberView>,
    key: &str,
    text: &str,
    is_binary: bool,
) -> String {
    let tls = connection_flags(member);
    // The heredoc delimiter must not occur as a line of the text.
    let mut end = "END".to_string();
    while text.lines().any(|line| line == end) {
        end.push('_');
    }
    let key = format!("'{}'", key.replace('\'', r"'\''"));
    let text = text.trim_end();
    if is_binary {
        format!("auger encode <<'{end}' | etcdctl{tls} put {key}\n{text}\n{end}")
    } else {
        format!("etcdctl{tls} put {key} <<'{end}'\n{text}\n{end}")
    }
}

//! Builds the shell command that puts an edited object into etcd, bypassing the API server.

use frame::MemberView;

/// The TLS flags for kubeadm's certificate paths on an etcd machine.
const TLS_FLAGS: &str = "--cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt \
    --key /etc/kubernetes/pki/etcd/server.key";

/// The flags that etcdctl needs to reach a member of a kubeadm cluster, each after a space.
pub(crate) fn connection_flags(member: Option<&MemberView>) -> String {
    match member.and_then(|member| member.client_urls.first()) {
        Some(url) if url.starts_with("https") => format!(" --endpoints {url} {TLS_FLAGS}"),
        _ => String::new(),
    }
}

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

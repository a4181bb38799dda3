//! A session as the page knows it: its state, the connection to its conductor, and the handle through
//! which views query it and act on it. Nothing here knows which activity owns the session.

pub(crate) mod branches;
pub(crate) mod conductor;
pub(crate) mod connection;
pub(crate) mod diagram;
pub(crate) mod handle;
pub(crate) mod links;
pub(crate) mod pace;
pub(crate) mod params;
pub(crate) mod poll;
pub(crate) mod query;
pub(crate) mod replay;
pub(crate) mod section;
pub(crate) mod stable_frame;
pub(crate) mod state;
pub(crate) mod stored;
pub(crate) mod timeline;
pub(crate) mod trial;
pub(crate) mod why_button;

use world_view::MemberView;

/// The first machine, whatever its own name is.
pub(crate) const HOST: &str = "client";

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

//! The API clients view: the programs that call the API server, and why only the API server
//! connects to etcd.

use world_view::kubernetes::{CallerView, ServerView};

use super::ROOT;
use super::resources::kubectl_name;
use super::writes::Writer;
use primitives::{Language, texts};

/// The names of the API server and etcd.
pub const SERVER: &str = "kube-apiserver";
pub const ETCD: &str = "etcd";

/// A caller's name in the page API. A kubelet's includes its node, because there is one per node.
pub fn caller_id(caller: &CallerView) -> String {
    match caller.program.as_str() {
        "kubelet" => format!("kubelet {}", caller.machine),
        program => program.into(),
    }
}

pub fn caller_label(caller: &CallerView, language: &Language) -> String {
    match caller.program.as_str() {
        "kubelet" => language.fill("kubelet on {0}", &[&caller.machine]),
        program => program.into(),
    }
}

/// The distinct callers: clients first, then the control plane, then kubelets.
pub fn callers(view: &ServerView) -> Vec<CallerView> {
    let mut all: Vec<CallerView> = Vec::new();
    for caller in view.callers.iter().filter(|caller| !caller.program.is_empty()) {
        match all.iter_mut().find(|known| caller_id(known) == caller_id(caller)) {
            Some(known) => {
                known.requests += caller.requests;
                known.last_us = known.last_us.max(caller.last_us);
                known.watches.extend(caller.watches.iter().cloned());
            }
            None => all.push(caller.clone()),
        }
    }
    all.sort_by_cached_key(|it| {
        (Writer::from_program(&it.program), it.program == "kube-probe", caller_id(it))
    });
    all
}

/// The resources that a caller watches, as kubectl names them.
pub fn watched_resources(caller: &CallerView) -> Vec<String> {
    let resource = |prefix: &String| {
        let directory = prefix.strip_prefix(ROOT).unwrap_or(prefix);
        let last = directory.rsplit('/').next().unwrap_or_default();
        kubectl_name(directory)
            .unwrap_or(if last == "specs" { "services" } else { last })
            .to_string()
    };
    let mut resources: Vec<String> = caller.watches.iter().map(resource).collect();
    resources.sort();
    resources.dedup();
    resources
}

/// The explanation of why a program does or does not connect to etcd. `{0}` is its name.
pub fn explain_etcd_access(name: &str) -> &'static str {
    texts(match name {
        SERVER => {
            "The API server is the only Kubernetes component that connects to etcd. It authenticates, authorizes and \
             validates each request, then stores the object as a key and a value."
        }
        ETCD => {
            "etcd knows nothing about Kubernetes: to etcd, a pod is a key and some bytes. Any client that etcd accepts, \
             such as `etcdctl` with the right certificate, bypasses all of the API server's checks."
        }
        "kubeadm" => {
            "{0} creates objects through the API server. It calls etcd only to check it and to manage its members."
        }
        "kube-probe" => {
            "{0} does not read or write objects. It is the kubelet checking the API server's health endpoints."
        }
        _ => {
            "{0} does not connect to etcd. It reads, writes and watches objects through the API server."
        }
    })
}

/// The SVG path from client `at` of `count` to the API server, in a box of 100 by 100.
pub fn link_path(at: usize, count: usize) -> String {
    let y = crate::format_coordinate((at as f64 + 0.5) * 100.0 / count as f64);
    format!("M0 {y}C55 {y} 45 50 100 50")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn caller(program: &str, machine: &str) -> CallerView {
        CallerView {
            program: program.into(),
            machine: machine.into(),
            requests: 3,
            ..CallerView::default()
        }
    }

    #[test]
    fn callers_are_merged_by_program_except_for_kubelets() {
        let all = vec![
            caller("kubelet", "node01"),
            caller("kubectl", "controlplane"),
            caller("kubelet", "controlplane"),
            caller("kubectl", "node01"),
        ];
        let callers = callers(&ServerView { callers: all, ..ServerView::default() });
        let names: Vec<String> = callers.iter().map(caller_id).collect();
        assert_eq!(names, ["kubectl", "kubelet controlplane", "kubelet node01"]);
        assert_eq!(callers[0].requests, 6);
    }

    #[test]
    fn watched_resources_have_the_names_that_kubectl_uses() {
        let watches = ["minions", "services/specs", "pods", "pods"].map(|it| format!("{ROOT}{it}"));
        let caller = CallerView { watches: watches.into(), ..CallerView::default() };
        assert_eq!(watched_resources(&caller), ["nodes", "pods", "services"]);
    }
}

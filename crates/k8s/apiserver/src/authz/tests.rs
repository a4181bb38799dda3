//! Authorization with the bootstrap roles, compared with a real server's decisions and reasons.

use serde_json::json;

use super::*;
use crate::bootstrap;
use crate::tests::bench::Bench;

fn resource_attributes(verb: &str, path: &str) -> Attributes {
    let message = proto::http::Request { target: path.into(), ..Default::default() };
    let target = Request::new(message).target().expect("a path of objects");
    Attributes { verb: verb.into(), target: AuthzTarget::Objects(target) }
}

fn path_attributes(path: &str) -> Attributes {
    Attributes { verb: "get".into(), target: AuthzTarget::Path(path.into()) }
}

fn authenticated_user(name: &str, groups: &[&str]) -> User {
    User::authenticated(name, groups.iter().map(|group| group.to_string()))
}

/// A server with the bootstrap objects plus `more`.
fn server(more: &[Value]) -> Bench {
    let bench = Bench::new();
    let server = bench.server.clone();
    server.modes.replace(vec![Mode::Node, Mode::Rbac]);
    bench.run(
        async move { bootstrap::ensure_objects(&server, 6443, apimachinery::Value::Null).await },
    );
    for object in more {
        bench.send("POST", object.clone()).unwrap();
    }
    bench
}

fn run_authorizer(bench: &Bench, user: &User, attributes: Attributes) -> Result<String, String> {
    let server = bench.server.clone();
    let user = user.clone();
    bench.run(async move { authorize(&server, &user, &attributes).await }).0
}

#[test]
fn rbac_allows_and_denies_by_role() {
    let binding = |name: &str, role: &str, user: &str| {
        json!({
            "apiVersion": "rbac.authorization.k8s.io/v1", "kind": "RoleBinding",
            "metadata": { "name": name, "namespace": "default" },
            "roleRef": { "apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": role },
            "subjects": [{ "apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": user }],
        })
    };
    let bench = server(&[
        binding("own", "system:aggregate-to-edit", "alice"),
        binding("gathered", "edit", "bob"),
    ]);
    let scheduler = "RBAC: allowed by ClusterRoleBinding \"system:kube-scheduler\" of ClusterRole \
                     \"system:kube-scheduler\" to User \"system:kube-scheduler\"";
    let own = "RBAC: allowed by RoleBinding \"own/default\" of ClusterRole \"system:aggregate-to-edit\" to User \"alice\"";
    let no = Err(String::new());
    let alice = authenticated_user("alice", &[]);
    for (user, attributes, answer) in [
        (
            authenticated_user("system:kube-scheduler", &[]),
            resource_attributes("list", "/api/v1/pods"),
            Ok(scheduler),
        ),
        (
            authenticated_user("x", &["system:masters"]),
            resource_attributes("delete", "/api/v1/nodes/a"),
            Ok(""),
        ),
        (
            alice.clone(),
            resource_attributes("get", "/api/v1/namespaces/default/secrets/a"),
            Ok(own),
        ),
        // `edit` is an aggregated role, and no controller has filled in its rules.
        (
            authenticated_user("bob", &[]),
            resource_attributes("get", "/api/v1/namespaces/default/secrets/a"),
            no.clone(),
        ),
        (
            alice.clone(),
            resource_attributes("get", "/api/v1/namespaces/other/secrets/a"),
            no.clone(),
        ),
        (alice.clone(), resource_attributes("list", "/api/v1/nodes"), no.clone()),
        (User::anonymous(), path_attributes("/apis"), no),
    ] {
        assert_eq!(
            run_authorizer(&bench, &user, attributes.clone()),
            answer.map(String::from),
            "{attributes:?}"
        );
    }
    assert!(run_authorizer(&bench, &User::anonymous(), path_attributes("/version")).is_ok());
    assert!(run_authorizer(&bench, &alice, path_attributes("/apis/apps/v1")).is_ok());
}

#[test]
fn a_node_reads_only_objects_its_pods_use() {
    let pod = json!({
        "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "web", "namespace": "default" },
        "spec": {
            "nodeName": "node01",
            "containers": [{ "name": "web", "image": "nginx", "envFrom": [{ "secretRef": { "name": "db" } }] }],
            "volumes": [{ "name": "conf", "configMap": { "name": "app" } }],
        },
    });
    let bench = server(&[pod]);
    let node = |name: &str| authenticated_user(&format!("system:node:{name}"), &["system:nodes"]);
    let no = "no relationship found between node 'node02' and this object";
    let secret = "/api/v1/namespaces/default/secrets/db";
    for (user, verb, path, answer) in [
        (node("node01"), "get", secret, Ok("")),
        (node("node01"), "get", "/api/v1/namespaces/default/configmaps/app", Ok("")),
        (node("node02"), "get", secret, Err(no)),
        (node("node01"), "delete", secret, Err("can only read resources of this type")),
        (node("node01"), "update", "/api/v1/nodes/node01/status", Ok("")),
        (
            node("node01"),
            "update",
            "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/node02",
            Err("can only access node lease with the same name as the requesting node"),
        ),
    ] {
        let answer = answer.map(String::from).map_err(String::from);
        assert_eq!(
            run_authorizer(&bench, &user, resource_attributes(verb, path)),
            answer,
            "{verb} {path}"
        );
    }
}

#[test]
fn a_denial_names_the_user_verb_and_scope() {
    let bench = server(&[]);
    let run_query = |method: &str, target: &str| {
        let message = proto::http::Request {
            method: method.into(),
            target: target.into(),
            ..Default::default()
        };
        let server = bench.server.clone();
        let request = Request::new(message);
        let admitted = bench.run(async move {
            authorize_request(&server, authenticated_user("alice", &[]), &request).await
        });
        admitted.0.unwrap_err().message
    };
    for (method, target, text) in [
        (
            "GET",
            "/api/v1/pods",
            "pods is forbidden: User \"alice\" cannot list resource \"pods\" in API group \"\" at the cluster scope",
        ),
        (
            "GET",
            "/api/v1/namespaces/default/pods/x/log",
            "pods \"x\" is forbidden: User \"alice\" cannot get resource \"pods/log\" in API group \"\" in the \
             namespace \"default\"",
        ),
        (
            "GET",
            "/apis/apps/v1/namespaces/default/deployments?watch=1",
            "deployments.apps is forbidden: User \"alice\" cannot watch resource \"deployments\" in API group \"apps\" \
             in the namespace \"default\"",
        ),
        ("GET", "/foo", "forbidden: User \"alice\" cannot get path \"/foo\""),
    ] {
        assert_eq!(run_query(method, target), text);
    }
}

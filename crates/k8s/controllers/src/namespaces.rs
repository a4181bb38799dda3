//! Creates the default objects in each namespace (`pkg/controller/serviceaccount`,
//! `certificates/rootcacertpublisher`). A deleted namespace is emptied by [`crate::deletion`].

use std::task::Poll;

use apimachinery::{ResourceExt, Value};
use client_go::Api;
use posix::LocalFuture;
use serde_json::json;

use crate::deletion::empty;
use crate::manager::Stores;

const CLEANER: &str = "namespace-controller";
const ACCOUNTANT: &str = "service-account-controller";
const PUBLISHER: &str = "root-ca-cert-publisher";
const AUTHORITY: &str = "/etc/kubernetes/pki/ca.crt";
const AUTHORITY_MAP: &str = "kube-root-ca.crt";

/// Empties all terminating namespaces concurrently.
pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let mut left: Vec<LocalFuture<'_, ()>> = Vec::new();
    for namespace in stores.namespaces.all().into_iter().filter(|it| is_ending(it)) {
        left.push(Box::pin(async move {
            let (api, name) = (api.by(CLEANER), namespace.name());
            let work = empty(&api, stores, name);
            stores.memory.attempts.at(&api, CLEANER, &namespace, work).await;
        }));
    }
    std::future::poll_fn(|cx| {
        left.retain_mut(|work| work.as_mut().poll(cx).is_pending());
        if left.is_empty() { Poll::Ready(()) } else { Poll::Pending }
    })
    .await;
}

fn is_ending(namespace: &Value) -> bool {
    !namespace["metadata"]["deletionTimestamp"].is_null()
}

/// Creates the `default` service account in each namespace.
pub(crate) async fn add_accounts(api: &Api, stores: &Stores) {
    let api = api.by(ACCOUNTANT);
    for namespace in stores.namespaces.all().into_iter().filter(|it| !is_ending(it)) {
        let name = namespace.name();
        if stores.accounts.get(name, "default").is_none() {
            let account = json!({
                "apiVersion": "v1", "kind": "ServiceAccount", "metadata": { "name": "default", "namespace": name },
            });
            let work = stores.accounts.create(&api, &account);
            stores.memory.attempts.at(&api, ACCOUNTANT, &namespace, work).await;
        }
    }
}

/// Publishes the root CA certificate in each namespace.
pub(crate) async fn publish(api: &Api, stores: &Stores, authority: &str) {
    let api = api.by(PUBLISHER);
    for namespace in stores.namespaces.all().into_iter().filter(|it| !is_ending(it)) {
        let name = namespace.name();
        if stores.maps.get(name, AUTHORITY_MAP).is_none() {
            let text = "Contains a CA bundle that can be used to verify the kube-apiserver when using internal \
                        endpoints such as the internal service IP or kubernetes.default.svc. No other usage is \
                        guaranteed across distributions of Kubernetes clusters.";
            let map = json!({
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "metadata": {
                    "name": AUTHORITY_MAP, "namespace": name, "annotations": { "kubernetes.io/description": text },
                },
                "data": { "ca.crt": authority },
            });
            let work = stores.maps.create(&api, &map);
            stores.memory.attempts.at(&api, PUBLISHER, &namespace, work).await;
        }
    }
}

/// The root CA certificate, or an empty string.
pub(crate) fn authority(files: &dyn posix::Files, path: Option<&str>) -> String {
    let bytes = files.read(path.unwrap_or(AUTHORITY).as_bytes()).unwrap_or_default();
    String::from_utf8_lossy(&bytes).into_owned()
}

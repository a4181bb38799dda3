//! Creates the default objects in each namespace (`pkg/controller/serviceaccount`,
//! `certificates/rootcacertpublisher`). A deleted namespace is emptied by
//! [`crate::namespace_deletion`].

use std::task::Poll;

use apimachinery::{ResourceExt, Value};
use client_go::Api;
use posix::LocalFuture;
use serde_json::json;

use crate::manager::Stores;
use crate::namespace_deletion::empty_namespace;

const NAMESPACE_CONTROLLER: &str = "namespace-controller";
const ACCOUNT_CONTROLLER: &str = "service-account-controller";
const PUBLISHER: &str = "root-ca-cert-publisher";
const ROOT_CA_PATH: &str = "/etc/kubernetes/pki/ca.crt";
const ROOT_CA_CONFIG_MAP: &str = "kube-root-ca.crt";

/// Empties all terminating namespaces concurrently.
pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let mut left: Vec<LocalFuture<'_, ()>> = Vec::new();
    for namespace in stores.namespaces.all().into_iter().filter(|it| is_terminating(it)) {
        left.push(Box::pin(async move {
            let api = api.for_component(NAMESPACE_CONTROLLER);
            let name = namespace.name();
            let work = empty_namespace(&api, stores, name);
            stores
                .state
                .retries
                .run_with_backoff(&api, NAMESPACE_CONTROLLER, &namespace, work)
                .await;
        }));
    }
    std::future::poll_fn(|cx| {
        left.retain_mut(|work| work.as_mut().poll(cx).is_pending());
        if left.is_empty() { Poll::Ready(()) } else { Poll::Pending }
    })
    .await;
}

fn is_terminating(namespace: &Value) -> bool {
    !namespace["metadata"]["deletionTimestamp"].is_null()
}

/// Creates the `default` service account in each namespace.
pub(crate) async fn create_default_accounts(api: &Api, stores: &Stores) {
    let api = api.for_component(ACCOUNT_CONTROLLER);
    for namespace in stores.namespaces.all().into_iter().filter(|it| !is_terminating(it)) {
        let name = namespace.name();
        if stores.accounts.get(name, "default").is_none() {
            let account = json!({
                "apiVersion": "v1", "kind": "ServiceAccount", "metadata": { "name": "default", "namespace": name },
            });
            let work = stores.accounts.create(&api, &account);
            stores.state.retries.run_with_backoff(&api, ACCOUNT_CONTROLLER, &namespace, work).await;
        }
    }
}

/// Publishes the root CA certificate in each namespace.
pub(crate) async fn publish_root_ca(api: &Api, stores: &Stores, authority: &str) {
    let api = api.for_component(PUBLISHER);
    for namespace in stores.namespaces.all().into_iter().filter(|it| !is_terminating(it)) {
        let name = namespace.name();
        if stores.config_maps.get(name, ROOT_CA_CONFIG_MAP).is_none() {
            let text = "Contains a CA bundle that can be used to verify the kube-apiserver when using internal \
                        endpoints such as the internal service IP or kubernetes.default.svc. No other usage is \
                        guaranteed across distributions of Kubernetes clusters.";
            let map = json!({
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "metadata": {
                    "name": ROOT_CA_CONFIG_MAP, "namespace": name, "annotations": { "kubernetes.io/description": text },
                },
                "data": { "ca.crt": authority },
            });
            let work = stores.config_maps.create(&api, &map);
            stores.state.retries.run_with_backoff(&api, PUBLISHER, &namespace, work).await;
        }
    }
}

/// The root CA certificate, or an empty string.
pub(crate) fn read_root_ca(files: &dyn posix::Files, path: Option<&str>) -> String {
    let bytes = files.read(path.unwrap_or(ROOT_CA_PATH).as_bytes()).unwrap_or_default();
    String::from_utf8_lossy(&bytes).into_owned()
}

//! Deletes expired bootstrap tokens (`pkg/controller/bootstrap/tokencleaner.go`); their dependents
//! are then garbage collected. Runs only if `--controllers` names it, as kubeadm does.

use std::rc::Rc;

use apimachinery::age::parse_time;
use apimachinery::{ResourceExt, Value};
use client_go::Api;
use golang::base64::decode_padded;
use serde_json::json;

use crate::manager::Stores;
use crate::nodes::now_s;

pub(crate) const NAMES: [&str; 2] = ["tokencleaner", "token-cleaner-controller"];
const KIND: &str = "bootstrap.kubernetes.io/token";

/// All bootstrap token Secrets.
pub(crate) fn bootstrap_secrets(stores: &Stores) -> impl Iterator<Item = Rc<Value>> {
    let is_token =
        |secret: &Rc<Value>| secret["type"] == KIND && secret.namespace() == "kube-system";
    stores.secrets.all().into_iter().filter(is_token)
}

/// A decoded entry of a Secret's data; empty if missing.
pub(crate) fn secret_entry(secret: &Value, key: &str) -> String {
    let bytes = secret["data"][key].as_str().and_then(decode_padded).unwrap_or_default();
    String::from_utf8_lossy(&bytes).into_owned()
}

/// A token without an expiration never expires; one with an invalid expiration has expired.
pub(crate) fn has_expired(api: &Api, token: &Value) -> bool {
    let now_s = now_s(api);
    let end = secret_entry(token, "expiration");
    !end.is_empty() && parse_time(&end).is_none_or(|end_s| end_s <= now_s)
}

pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let api = api.for_component("token-cleaner");
    for token in bootstrap_secrets(stores).filter(|token| has_expired(&api, token)) {
        let options = json!({ "preconditions": { "uid": token.uid() } });
        stores.secrets.delete(&api, &token, &options).await;
    }
}

//! Signs `cluster-info` with each bootstrap token that allows signing, so that joining nodes can
//! verify it (`pkg/controller/bootstrap/bootstrapsigner.go`). Runs only if `--controllers` names
//! it, as kubeadm does.

use client_go::{Api, jws};
use serde_json::Map;

use crate::manager::Stores;
use crate::tokens::{bootstrap_secrets, has_expired, secret_entry};

pub(crate) const NAMES: [&str; 2] = ["bootstrapsigner", "bootstrap-signer-controller"];
/// The key prefix of a signature, followed by the token id.
const SIGNATURE: &str = "jws-kubeconfig-";

pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let Some(info) = stores.config_maps.get("kube-public", "cluster-info") else { return };
    let Some(text) = info["data"]["kubeconfig"].as_str() else { return };
    let known = info["data"].as_object().into_iter().flatten();
    let mut signed: Map<_, _> = known
        .filter(|(key, _)| !key.starts_with(SIGNATURE))
        .map(|(key, value)| (key.clone(), value.clone()))
        .collect();
    for token in bootstrap_secrets(stores) {
        let id = secret_entry(&token, "token-id");
        let secret = secret_entry(&token, "token-secret");
        let may_sign = secret_entry(&token, "usage-bootstrap-signing") == "true";
        if !id.is_empty() && !secret.is_empty() && may_sign && !has_expired(api, &token) {
            let signature = jws::sign(text, &id, &secret);
            signed.entry(format!("{SIGNATURE}{id}")).or_insert(signature.into());
        }
    }
    if info["data"].as_object() != Some(&signed) {
        let mut info = (*info).clone();
        info["data"] = signed.into();
        stores.config_maps.replace(&api.for_component("bootstrap-signer"), &info).await;
    }
}

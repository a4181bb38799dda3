//! Approves the CSRs of nodes and signs approved CSRs (`pkg/controller/certificates/approver`,
//! `signer`).
//!
//! Only client certificates are signed. Left out: other signers, and cleaning up old CSRs.

use std::rc::Rc;

use apimachinery::{ResourceExt, Value};
use client_go::{Api, stamp};
use pki::extension::{CLIENT_AUTH, Content, DIGITAL_SIGNATURE, Extension};
use pki::{Certificate, Digest, PrivateKey, Request, Template, pem};
use serde_json::json;

use crate::manager::Stores;
use crate::nodes::now_s;

const NAME: &str = "certificate-controller";
const OF_NODES: &str = "kubernetes.io/kube-apiserver-client-kubelet";
const OF_CLIENTS: &str = "kubernetes.io/kube-apiserver-client";
/// `--cluster-signing-duration`.
const YEAR_S: i64 = 365 * 24 * 3_600;
/// Groups that may request a certificate for a new node: bootstrap token holders and admins.
const MAY_JOIN: [&str; 3] = ["system:bootstrappers", "system:masters", "kubeadm:cluster-admins"];
/// Allows for clock skew.
const BACKDATE_S: i64 = 300;

/// The signing CA, if the flags provide one.
pub(crate) struct Authority {
    certificate: Certificate,
    key: PrivateKey,
}

impl Authority {
    pub(crate) fn read(
        files: &dyn posix::Files,
        certificate: &str,
        key: &str,
    ) -> Option<Authority> {
        let certificate = files.read(certificate.as_bytes()).ok()?;
        let certificate = pki::pool(&certificate).ok()?.into_iter().next()?;
        let key = PrivateKey::parse_pem(&files.read(key.as_bytes()).ok()?).ok()?;
        Some(Authority { certificate, key })
    }
}

fn has(request: &Value, condition: &str) -> bool {
    let conditions = request["status"]["conditions"].items().iter();
    conditions.clone().any(|it| it["type"] == condition)
}

pub(crate) async fn reconcile(api: &Api, stores: &Stores, authority: Option<&Authority>) {
    let api = api.by(NAME);
    for request in stores.requests.all() {
        let work = decide(&api, stores, &request, authority);
        stores.memory.attempts.at(&api, NAME, &request, work).await;
    }
}

async fn decide(api: &Api, stores: &Stores, request: &Rc<Value>, authority: Option<&Authority>) {
    let is_decided = ["Approved", "Denied", "Failed"].iter().any(|it| has(request, it));
    if !is_decided && is_of_a_node(request) {
        approve(api, stores, request).await;
    }
    let known = stores.requests.get("", request.name());
    let request = known.unwrap_or_else(|| request.clone());
    if has(&request, "Approved")
        && request["status"]["certificate"].is_null()
        && let Some(authority) = authority
    {
        sign(api, stores, &request, authority).await;
    }
}

fn parsed(request: &Value) -> Option<Request> {
    let text = request["spec"]["request"].as_str()?;
    let file = golang::base64::decode_padded(text)?;
    let block = pem::blocks(&file).into_iter().next()?;
    Request::parse(&block.bytes).ok()
}

/// Whether a CSR is from a joining node, or from a node renewing its own certificate.
fn is_of_a_node(request: &Value) -> bool {
    let spec = &request["spec"];
    let Some(wanted) =
        parsed(request).map(|it| it.subject_name()).filter(|_| spec["signerName"] == OF_NODES)
    else {
        return false;
    };
    let groups = spec["groups"].items().iter();
    let joins = groups.clone().any(|group| MAY_JOIN.iter().any(|own| group == own));
    let name = wanted.last("CN");
    name.starts_with("system:node:")
        && wanted.last("O") == "system:nodes"
        && (joins || spec["username"] == name)
}

async fn approve(api: &Api, stores: &Stores, request: &Value) {
    let now = stamp(api.kernel.wall_us());
    let mut request = request.clone();
    request["status"]["conditions"] = json!([{
        "type": "Approved", "status": "True", "reason": "AutoApproved",
        "message": "Auto approving kubelet client certificate after SubjectAccessReview.",
        "lastUpdateTime": now, "lastTransitionTime": now,
    }]);
    let path = format!("{}/approval", stores.requests.path(&request));
    if let Ok(approved) = api.replace(&path, &request).await {
        stores.requests.keep(approved);
    }
}

async fn sign(api: &Api, stores: &Stores, request: &Value, authority: &Authority) {
    let signer = request["spec"]["signerName"].text();
    let Some(wanted) = parsed(request).filter(|_| [OF_NODES, OF_CLIENTS].contains(&signer)) else {
        return;
    };
    let now_s = now_s(api);
    let lasts_s = request["spec"]["expirationSeconds"].as_i64().unwrap_or(YEAR_S);
    let extensions = [
        Extension::new(true, &Content::KeyUsage(DIGITAL_SIGNATURE)),
        Extension::new(false, &Content::ExtKeyUsage(vec![CLIENT_AUTH.to_vec()])),
        Extension::new(true, &Content::BasicConstraints { is_ca: false, path_len_max: None }),
    ];
    let template = Template {
        issuer: &authority.certificate.subject,
        subject: &wanted.subject,
        not_before_s: now_s - BACKDATE_S,
        not_after_s: now_s + lasts_s,
        public_key: &wanted.public_key,
        extensions: &extensions,
    };
    let serial = api.kernel.random_u64().to_be_bytes();
    let signed =
        pem::encode("CERTIFICATE", &template.sign(&serial, &authority.key, Digest::Sha256));
    let mut status = request["status"].clone();
    status["certificate"] = golang::base64::encode_padded(signed.as_bytes()).into();
    stores.requests.set_status(api, request, status).await;
}

//! Approves the CSRs of nodes and signs approved CSRs (`pkg/controller/certificates/approver`,
//! `signer`).
//!
//! Only client certificates are signed. Left out: other signers, and cleaning up old CSRs.

use std::rc::Rc;

use apimachinery::{ResourceExt, Value};
use client_go::{Api, format_timestamp};
use pki::extension::{CLIENT_AUTH, Content, DIGITAL_SIGNATURE, Extension};
use pki::{Certificate, Digest, PrivateKey, Request, Template, pem};
use serde_json::json;

use crate::manager::Stores;
use crate::nodes::now_s;

const NAME: &str = "certificate-controller";
const KUBELET_SIGNER: &str = "kubernetes.io/kube-apiserver-client-kubelet";
const CLIENT_SIGNER: &str = "kubernetes.io/kube-apiserver-client";
/// `--cluster-signing-duration`.
const YEAR_S: i64 = 365 * 24 * 3_600;
/// Groups that may request a certificate for a new node: bootstrap token holders and admins.
const BOOTSTRAP_GROUPS: [&str; 3] =
    ["system:bootstrappers", "system:masters", "kubeadm:cluster-admins"];
/// Allows for clock skew.
const BACKDATE_S: i64 = 300;

/// The signing CA, if the flags provide one.
pub(crate) struct Authority {
    certificate: Certificate,
    key: PrivateKey,
}

impl Authority {
    pub(crate) fn load(
        files: &dyn posix::Files,
        certificate: &str,
        key: &str,
    ) -> Option<Authority> {
        let certificate = files.read(certificate.as_bytes()).ok()?;
        let certificate = pki::parse_cert_pool(&certificate).ok()?.into_iter().next()?;
        let key = PrivateKey::parse_pem(&files.read(key.as_bytes()).ok()?).ok()?;
        Some(Authority { certificate, key })
    }
}

fn has_condition(request: &Value, condition: &str) -> bool {
    let conditions = request["status"]["conditions"].items().iter();
    conditions.clone().any(|it| it["type"] == condition)
}

pub(crate) async fn reconcile(api: &Api, stores: &Stores, authority: Option<&Authority>) {
    let api = api.for_component(NAME);
    for request in stores.csrs.all() {
        let work = sync_csr(&api, stores, &request, authority);
        stores.state.retries.run_with_backoff(&api, NAME, &request, work).await;
    }
}

async fn sync_csr(api: &Api, stores: &Stores, request: &Rc<Value>, authority: Option<&Authority>) {
    let is_decided = ["Approved", "Denied", "Failed"].iter().any(|it| has_condition(request, it));
    if !is_decided && is_node_csr(request) {
        approve(api, stores, request).await;
    }
    let known = stores.csrs.get("", request.name());
    let request = known.unwrap_or_else(|| request.clone());
    if has_condition(&request, "Approved")
        && request["status"]["certificate"].is_null()
        && let Some(authority) = authority
    {
        sign(api, stores, &request, authority).await;
    }
}

fn parse_csr(request: &Value) -> Option<Request> {
    let text = request["spec"]["request"].as_str()?;
    let file = golang::base64::decode_padded(text)?;
    let block = pem::parse_blocks(&file).into_iter().next()?;
    Request::parse(&block.bytes).ok()
}

/// Whether a CSR is from a joining node, or from a node renewing its own certificate.
fn is_node_csr(request: &Value) -> bool {
    let spec = &request["spec"];
    let Some(wanted) = parse_csr(request)
        .map(|it| it.subject_name())
        .filter(|_| spec["signerName"] == KUBELET_SIGNER)
    else {
        return false;
    };
    let groups = spec["groups"].items().iter();
    let joins = groups.clone().any(|group| BOOTSTRAP_GROUPS.iter().any(|own| group == own));
    let name = wanted.last_value("CN");
    name.starts_with("system:node:")
        && wanted.last_value("O") == "system:nodes"
        && (joins || spec["username"] == name)
}

async fn approve(api: &Api, stores: &Stores, request: &Value) {
    let now = format_timestamp(api.kernel.wall_us());
    let mut request = request.clone();
    request["status"]["conditions"] = json!([{
        "type": "Approved", "status": "True", "reason": "AutoApproved",
        "message": "Auto approving kubelet client certificate after SubjectAccessReview.",
        "lastUpdateTime": now, "lastTransitionTime": now,
    }]);
    let path = format!("{}/approval", stores.csrs.path(&request));
    if let Ok(approved) = api.replace(&path, &request).await {
        stores.csrs.cache_object(approved);
    }
}

async fn sign(api: &Api, stores: &Stores, request: &Value, authority: &Authority) {
    let signer = request["spec"]["signerName"].text();
    let Some(wanted) =
        parse_csr(request).filter(|_| [KUBELET_SIGNER, CLIENT_SIGNER].contains(&signer))
    else {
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
    stores.csrs.set_status(api, request, status).await;
}

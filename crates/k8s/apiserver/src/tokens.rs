//! Issues and verifies service account tokens (`registry/core/serviceaccount/storage/token.go`,
//! `pkg/serviceaccount/jwt.go`).
//!
//! Tokens are signed with `--service-account-signing-key-file`, or with a key generated at startup.
//! Left out: audiences, other issuers, and legacy token Secrets.

use std::rc::Rc;

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use pki::{PrivateKey, jwt};
use serde_json::json;

use crate::authz::User;
use crate::objects::ObjectRef;
use crate::request::Request;
use crate::responses::{FieldError, Outcome};
use crate::serve::Server;

const HOUR_S: u64 = 3_600;
const EXPIRATION_MIN_S: u64 = 600;
const EXPIRATION_MAX_S: u64 = 1 << 32;

/// The signing key and issuer.
pub(crate) struct Signer {
    key: PrivateKey,
    issuer: String,
}

impl Signer {
    pub(crate) fn new(key: PrivateKey, issuer: &str) -> Signer {
        Signer { key, issuer: issuer.into() }
    }

    /// Generates a random key, for a server that was given none.
    pub(crate) fn with_random_key(kernel: &dyn posix::Kernel, issuer: &str) -> Signer {
        let seed: Vec<u8> = (0..4).flat_map(|_| kernel.random_u64().to_le_bytes()).collect();
        Signer::new(PrivateKey::from_seed(&seed), issuer)
    }
}

/// Gives a token to an account.
pub(crate) async fn issue(place: &ObjectRef<'_>, request: &Request) -> Outcome<Value> {
    let mut attributes = request.json_as("TokenRequest")?;
    let account = place.get().await?;
    let server = place.server;
    let seconds = attributes["spec"]["expirationSeconds"].as_u64().unwrap_or(HOUR_S);
    if !(EXPIRATION_MIN_S..=EXPIRATION_MAX_S).contains(&seconds) {
        let why = if seconds < EXPIRATION_MIN_S {
            "may not specify a duration less than 10 minutes"
        } else {
            "may not specify a duration larger than 2^32 seconds"
        };
        let cause = FieldError::invalid("spec.expirationSeconds", &seconds.to_string(), why);
        return Err(place.resource.name.invalid_error(place.name, &[cause]));
    }
    let now_s = server.kernel.wall_us() / 1_000_000;
    let namespace = account.namespace();
    let name = account.name();
    let mut own = json!({
        "namespace": namespace,
        "serviceaccount": { "name": name, "uid": account.uid() },
    });
    let bound = &attributes["spec"]["boundObjectRef"];
    if bound["kind"] == "Pod" {
        own["pod"] = json!({ "name": bound["name"], "uid": bound["uid"] });
    }
    let signer = &server.signer;
    let claims = json!({
        "aud": [signer.issuer],
        "exp": now_s + seconds,
        "iat": now_s,
        "iss": signer.issuer,
        "jti": format!("{:016x}", server.kernel.random_u64()),
        "kubernetes.io": own,
        "nbf": now_s,
        "sub": format!("system:serviceaccount:{namespace}:{name}"),
    });
    attributes["spec"]["expirationSeconds"] = seconds.into();
    attributes["spec"]["audiences"] = json!([signer.issuer]);
    attributes["status"] = json!({
        "expirationTimestamp": posix::format_date((now_s + seconds) * 1_000_000, "%Y-%m-%dT%H:%M:%SZ"),
        "token": jwt::sign(&signer.key, &apimachinery::json::marshal(&claims)),
    });
    Ok(attributes)
}

/// The account that a token was given to, if it is still there.
pub(crate) async fn authenticate(server: &Rc<Server>, token: &str) -> Result<User, &'static str> {
    let claims = jwt::verified_claims(&server.signer.key.public_key(), token)
        .ok_or("invalid bearer token")?;
    let claims: Value = serde_json::from_slice(&claims).map_err(|_| "invalid bearer token")?;
    let now_s = server.kernel.wall_us() / 1_000_000;
    if claims["exp"].as_u64().is_none_or(|ends_s| ends_s <= now_s) {
        return Err("[invalid bearer token, service account token has expired]");
    }
    let own = &claims["kubernetes.io"];
    let namespace = own["namespace"].text();
    let account = &own["serviceaccount"];
    let name = account["name"].text();
    let resource =
        server.registry.get("", "v1", "serviceaccounts").ok_or("invalid bearer token")?;
    server.start_cache(&resource);
    let place = ObjectRef {
        server,
        resource: &resource,
        namespace: Some(namespace),
        name,
        subresource: "",
    };
    let found: Result<Value, Status> = place.get().await;
    match found {
        Ok(found) if account["uid"] == found.uid() => {
            let groups =
                ["system:serviceaccounts".into(), format!("system:serviceaccounts:{namespace}")];
            Ok(User::authenticated(&format!("system:serviceaccount:{namespace}:{name}"), groups))
        }
        _ => Err("[invalid bearer token, service account has been deleted]"),
    }
}

//! Authentication by client certificate, by token, or as anonymous
//! (`pkg/endpoints/filters/authentication.go`).
//!
//! Supports service account tokens and the bootstrap tokens of `kubeadm join`, which are stored as
//! Secrets. With `AlwaysAllow`, tokens are not checked. Left out: token files and external
//! authenticators.

use std::rc::Rc;

use apimachinery::Value;
use apimachinery::age::parse_time;
use apimachinery::status::Status;
use golang::base64::decode_padded;
use golang::klog;

use crate::answer::Outcome;
use crate::authz::{self, Mode, User};
use crate::request::Request;
use crate::secure_serving::Entry;
use crate::serve::Server;
use crate::tokens;

const INVALID: &str = "invalid bearer token";

/// Whether the server accepts any bearer token without checking it.
pub(crate) fn skips_tokens(server: &Server) -> bool {
    server.modes.borrow().first() == Some(&Mode::AlwaysAllow)
}

/// Authenticates and authorizes a request, and returns its user.
pub(crate) async fn identify(
    server: &Rc<Server>,
    entry: Entry,
    request: &Request,
) -> Outcome<User> {
    let token = request.header("Authorization").strip_prefix("Bearer ");
    let found = match (entry, token) {
        (Entry::In(Some(user)), _) => Ok(user),
        (Entry::In(None), Some(token)) if !skips_tokens(server) => {
            owner(server, token).await.map_err(String::from)
        }
        (Entry::In(None) | Entry::Answered, _) => Ok(User::anonymous()),
        (Entry::Unknown(why), _) => Err(why),
    };
    match found {
        Ok(user) => authz::admit(server, user, request).await,
        Err(why) => {
            let text =
                format!("\"Unable to authenticate the request\"{}", klog::value("err", &why));
            server.etcd.settings.log.line('E', "authentication.go:76", &text).await;
            Err(Status::new(401, "Unauthorized", "Unauthorized"))
        }
    }
}

/// The user a token belongs to. The error is for the server's log.
async fn owner(server: &Rc<Server>, token: &str) -> Result<User, &'static str> {
    if token.matches('.').count() == 2 {
        return tokens::owner(server, token).await;
    }
    let (id, secret) = token.split_once('.').ok_or(INVALID)?;
    let resource = server.registry.get("", "v1", "secrets").ok_or(INVALID)?;
    server.follow(&resource);
    resource.cache.ready().await;
    let key = format!("{}{}/kube-system/bootstrap-token-{id}", server.prefix, resource.dir);
    let stored = resource.cache.get(&key).ok_or(INVALID)?;
    let object = stored.object.as_ref().map_err(|_| INVALID)?;
    let text = |name: &str| of(object, name);
    let now_s = i64::try_from(server.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX);
    let ends_s = parse_time(&text("expiration"));
    let is_good = object["type"] == "bootstrap.kubernetes.io/token"
        && text("token-id") == id
        && text("token-secret") == secret
        && text("usage-bootstrap-authentication") == "true"
        && ends_s.is_none_or(|ends_s| ends_s > now_s);
    if !is_good {
        return Err(INVALID);
    }
    let more = text("auth-extra-groups");
    let more = more.split(',').filter(|group| !group.is_empty()).map(String::from);
    let groups = std::iter::once("system:bootstrappers".to_string()).chain(more);
    Ok(User::known(&format!("system:bootstrap:{id}"), groups))
}

/// A decoded entry of a Secret's data.
fn of(secret: &Value, name: &str) -> String {
    let data = secret["data"][name].as_str().and_then(decode_padded).unwrap_or_default();
    String::from_utf8_lossy(&data).into_owned()
}

//! How a new node finds and authenticates the cluster. Token discovery verifies the signature of
//! `cluster-info` and pins the CA's public key hash (`discovery/token`). File discovery takes the
//! server and CA from a kubeconfig (`discovery/file`).
//!
//! The controller manager signs `cluster-info` for each token shortly after the token is created.

use apimachinery::{ResourceExt, Value, yaml};
use client_go::jws;
use golang::base64::encode_padded;
use serde_json::json;

use crate::api::{Client, poll};
use crate::certificates::disk;
use crate::config::string_list;
use crate::context::{ADMIN_KUBECONFIG, Context};
use crate::failure::{Outcome, WrapErr};
use crate::init::ca_cert_hash;
use crate::kubeconfig;

const FOUND: &str = "couldn't validate the identity of the API Server";
const NO_CREDENTIALS: &str = "could not find authentication credentials for the TLS bootstrap process. Please use Token \
                              discovery, a discovery file with embedded authentication credentials or a discovery file \
                              without authentication credentials but with the TLSBootstrapToken flag";

/// The kubeconfig for the rest of the join. A control plane node uses `admin.conf` if it exists.
pub(super) async fn discover_kubeconfig(
    context: &Context,
    join: &Value,
    is_dry: bool,
) -> Outcome<Value> {
    if !join["controlPlane"].is_null() && context.exists(ADMIN_KUBECONFIG) {
        return kubeconfig::read(context, ADMIN_KUBECONFIG)
            .wrap_err(&format!("Error loading {ADMIN_KUBECONFIG}"));
    }
    match join["discovery"]["file"]["kubeConfigPath"].as_str() {
        Some(path) => discover_by_file(context, join, path).await,
        None => discover_by_token(context, join, is_dry).await.wrap_err(FOUND),
    }
}

/// The discovery timeout, as text and in microseconds.
fn discovery_timeout(join: &Value) -> (String, u64) {
    let limit = join["timeouts"]["discovery"].string();
    let limit_ns = golang::duration::parse_ns(&limit).unwrap_or(0);
    (limit, u64::try_from(limit_ns / 1_000).unwrap_or(0))
}

/// An item of a kubeconfig's list by its name.
fn find_entry<'v>(list: &'v Value, name: &Value) -> &'v Value {
    let mut items = list.items().iter();
    items.find(|item| item["name"] == *name).unwrap_or(&Value::Null)
}

/// A user's credentials, with referenced files embedded.
fn embed_credentials(context: &Context, user: &Value) -> Outcome<Value> {
    let mut found = json!({});
    for field in ["client-certificate", "client-key"] {
        let data = format!("{field}-data");
        if let Some(given) = user[data.as_str()].as_str() {
            found[data] = given.into();
        } else if let Some(path) = user[field].as_str() {
            found[data] = encode_padded(&context.read_file(path)?).into();
        }
    }
    if let Some(token) = user["token"].as_str() {
        found["token"] = token.into();
    }
    Ok(found)
}

/// File discovery, from a kubeconfig such as the one in `cluster-info`. The server's certificate
/// must verify.
async fn discover_by_file(context: &Context, join: &Value, path: &str) -> Outcome<Value> {
    let given = kubeconfig::read(context, path).wrap_err(FOUND)?;
    let current = &find_entry(&given["contexts"], &given["current-context"])["context"];
    let clusters = &given["clusters"];
    if clusters.as_array().is_none_or(Vec::is_empty) {
        let why = "the provided kubeconfig file must have at least one Cluster defined";
        return Err(format!("{FOUND}: {why}").into());
    }
    // An unnamed cluster takes precedence.
    let cluster = match &find_entry(clusters, &"".into())["cluster"] {
        Value::Null => &find_entry(clusters, &current["cluster"])["cluster"],
        nameless => nameless,
    };
    if cluster.is_null() {
        let why = "the provided kubeconfig file is malformed: the current context is invalid";
        return Err(format!("{FOUND}: {why}").into());
    }
    let user = embed_credentials(context, &find_entry(&given["users"], &current["user"])["user"]);
    let user = user.wrap_err(FOUND)?;
    let server = cluster["server"].string();
    let authority = kubeconfig::cluster_ca(context, cluster).ok();
    let trusted = authority.as_ref().map(|authority| disk::encode_certificate(&authority.der));
    let own = trusted.clone().unwrap_or_default();
    let mut asking = kubeconfig::build(&server, &own, "it", "it", user.clone());
    if trusted.is_none() {
        // Fall back to the system's CAs.
        asking["clusters"][0]["cluster"] = json!({ "server": server });
    }
    let client = Client::from_kubeconfig(context, &asking).wrap_err(FOUND)?;
    let (limit, limit_us) = discovery_timeout(join);
    let fetch_info =
        async || match client.get_object("ConfigMap", "kube-public", "cluster-info").await {
            Ok(info) => Ok(Some(info)),
            Err(status) if status.reason == "Forbidden" => Ok(None),
            Err(status) => Err(status.into()),
        };
    let late =
        format!("{FOUND}: Abort reading the cluster-info ConfigMap after timeout of {limit}");
    let info = poll(context, limit_us, fetch_info).await.wrap_err(&late)?;
    let known = match info {
        Some(info) => yaml::read(info["data"]["kubeconfig"].text()).unwrap_or_default(),
        None => {
            let text = "[discovery] Could not access the cluster-info ConfigMap for refreshing the \
                        cluster-info information, but the TLS cert is valid so proceeding...";
            context.warn("file.go:111", text).await?;
            Value::Null
        }
    };
    let known = &known["clusters"][0]["cluster"];
    if !known.is_null() && known["server"].string() != server {
        let text = format!(
            "[discovery] the API Server endpoint \"{server}\" in use is different from the endpoint \
             \"{}\" which defined in the cluster-info ConfigMap",
            known["server"].string()
        );
        context.warn("file.go:142", &text).await?;
    }
    let trusted = match trusted {
        Some(trusted) => trusted,
        None => disk::encode_certificate(&kubeconfig::cluster_ca(context, known)?.der),
    };
    let user = match join["discovery"]["tlsBootstrapToken"].string() {
        token if !token.is_empty() => json!({ "token": token }),
        _ if user.as_object().is_none_or(serde_json::Map::is_empty) => {
            return Err(NO_CREDENTIALS.into());
        }
        _ => user,
    };
    let name = format!("system:node:{}", join["nodeRegistration"]["name"].string());
    Ok(kubeconfig::build(&server, &trusted, "kubernetes", &name, user))
}

/// Token discovery: fetches the public `cluster-info` and verifies it.
async fn discover_by_token(context: &Context, join: &Value, is_dry: bool) -> Outcome<Value> {
    let token = &join["discovery"]["bootstrapToken"];
    let url = format!("https://{}", token["apiServerEndpoint"].string());
    let (_, limit_us) = discovery_timeout(join);
    let client = Client::insecure_from_url(context, &url)?.dry_run_if(context, is_dry);
    let own = token["token"].string();
    let (id, secret) = own.split_once('.').unwrap_or_default();
    let signature = |info: &Value| info["data"][format!("jws-kubeconfig-{id}")].string();
    let fetch_info = async || {
        let info = client.get_object("ConfigMap", "kube-public", "cluster-info").await;
        let info = info.wrap_err("failed to request the cluster-info ConfigMap")?;
        if signature(&info).is_empty() {
            Err(format!(
                "could not find a JWS signature in the cluster-info ConfigMap for token ID \"{id}\""
            )
            .into())
        } else {
            Ok(info)
        }
    };
    let info = poll(context, limit_us, fetch_info).await?;
    let text_of_it = info["data"]["kubeconfig"].string();
    if text_of_it.is_empty() {
        let why = "there is no kubeconfig key in the cluster-info ConfigMap. This API Server isn't \
                   set up for token bootstrapping, can't connect";
        return Err(why.into());
    }
    if signature(&info) != jws::sign(&text_of_it, id, secret) {
        let why = "failed to verify JWS signature of received cluster info object, can't trust \
                   this API Server";
        return Err(why.into());
    }
    let document = yaml::read(&text_of_it).map_err(|why| {
        format!("couldn't parse the kubeconfig file in the cluster-info ConfigMap: {why}")
    })?;
    let cluster = &document["clusters"][0]["cluster"];
    let authority = kubeconfig::cluster_ca(context, cluster)
        .wrap_err("failed to parse cluster CA from the cluster-info ConfigMap")?;
    let pins = string_list(&token["caCertHashes"]);
    let hash = ca_cert_hash(&authority);
    check_pins(&pins).wrap_err("invalid discovery token CA certificate hash")?;
    if !pins.is_empty() && !pins.iter().any(|pin| pin.eq_ignore_ascii_case(&hash)) {
        let pins: Vec<String> = pins.iter().map(|pin| pin.to_lowercase()).collect();
        return Err(format!(
            "cluster CA found in cluster-info ConfigMap is invalid: none of the public keys \
             \"{hash}\" are pinned: {}",
            pins.join(":")
        )
        .into());
    }
    let trusted = disk::encode_certificate(&authority.der);
    let user = json!({ "token": join["discovery"]["tlsBootstrapToken"] });
    let name = format!("system:node:{}", join["nodeRegistration"]["name"].string());
    let server = cluster["server"].string();
    Ok(kubeconfig::build(&server, &trusted, "kubernetes", &name, user))
}

/// Rejects malformed CA hashes.
fn check_pins(pins: &[String]) -> Outcome {
    for pin in pins {
        let Some((kind, digits)) = pin.split_once(':') else {
            let text = "invalid hash, expected \"format:hex-value\". Known format(s) are: sha256";
            return Err(text.into());
        };
        if !kind.eq_ignore_ascii_case("sha256") {
            return Err(
                format!("unknown hash format \"{kind}\". Known format(s) are: sha256").into()
            );
        }
        if digits.len() != 64 {
            return Err(format!(
                "expected a 32 byte SHA-256 hash, found {} bytes",
                digits.len() / 2
            )
            .into());
        }
    }
    Ok(())
}

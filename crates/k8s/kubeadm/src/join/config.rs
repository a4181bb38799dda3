//! Loads and validates the `JoinConfiguration`.

use apimachinery::{ResourceExt, Value};
use serde_json::json;

use crate::config::{
    ErrorList, check_mixed_flags, control_plane_taint, find_document, host_address, is_token,
    join_configuration, merge, read_documents, string_list,
};
use crate::context::{ADMIN_KUBECONFIG, Context};
use crate::failure::{Failure, Outcome};

const BAD_TOKEN: &str = "the bootstrap token is invalid";
/// Flags without effect for a worker.
const CONTROL_PLANE_FLAGS: [&str; 3] =
    ["certificate-key", "apiserver-advertise-address", "apiserver-bind-port"];

/// `JoinConfiguration`, from flags or a file.
pub(super) async fn load(context: &Context) -> Outcome<Value> {
    check_mixed_flags(context)?;
    let flags = &context.flags;
    if flags.changed("patches") {
        return Err(Failure::unsupported("--patches"));
    }
    // Phases without discovery flags find the cluster through `admin.conf`.
    let of_admin = flags.find("discovery-file").is_none();
    if of_admin && !context.exists(ADMIN_KUBECONFIG) {
        return Err(format!(
            "File {ADMIN_KUBECONFIG} does not exists. Please use 'kubeadm join phase control-plane-prepare' \
             subcommands to generate it."
        )
        .into());
    }
    let mut join = join_configuration("");
    join["discovery"] = json!({});
    match flags.text("config") {
        "" => {
            let or_token = |name: &str| match flags.text(name) {
                "" => flags.text("token").to_string(),
                own => own.to_string(),
            };
            if let Some(endpoint) = context.args.first() {
                join["discovery"]["bootstrapToken"] = json!({
                    "apiServerEndpoint": endpoint,
                    "caCertHashes": flags.slice("discovery-token-ca-cert-hash"),
                    "token": or_token("discovery-token"),
                    "unsafeSkipCAVerification":
                        flags.bool("discovery-token-unsafe-skip-ca-verification"),
                });
            }
            join["discovery"]["tlsBootstrapToken"] = or_token("tls-bootstrap-token").into();
            if !flags.text("discovery-file").is_empty() {
                join["discovery"]["file"]["kubeConfigPath"] = flags.text("discovery-file").into();
            }
            if of_admin {
                join["discovery"] = json!({ "file": { "kubeConfigPath": ADMIN_KUBECONFIG } });
            }
            if flags.bool("control-plane") {
                join["controlPlane"] = json!({
                    "certificateKey": flags.text("certificate-key"),
                    "localAPIEndpoint": {
                        "advertiseAddress": flags.text("apiserver-advertise-address"),
                        "bindPort": match flags.int("apiserver-bind-port") {
                            0 => Value::Null,
                            port => port.into(),
                        },
                    },
                });
            } else if CONTROL_PLANE_FLAGS.iter().any(|flag| flags.changed(flag)) {
                let text = format!(
                    "[preflight] WARNING: --control-plane is also required when passing \
                     control-plane related flags such as [{}]",
                    CONTROL_PLANE_FLAGS.join(", ")
                );
                context.warn("join.go:402", &text).await?;
            }
        }
        path => {
            let all = read_documents(context, path).await?;
            let found = find_document(&all, "JoinConfiguration");
            let none =
                "no JoinConfiguration found in config file \"{path}\"".replace("{path}", path);
            let mut found = found.ok_or(none)?;
            crate::config::omit_empty(&mut found, &["taints"]);
            merge(&mut join, &found);
            let discovery = &mut join["discovery"];
            if discovery["tlsBootstrapToken"].text().is_empty() {
                discovery["tlsBootstrapToken"] = discovery["bootstrapToken"]["token"].clone();
            }
        }
    }
    for (flag, field) in [("node-name", "name"), ("cri-socket", "criSocket")] {
        if !flags.text(flag).is_empty() {
            join["nodeRegistration"][field] = flags.text(flag).into();
        }
    }
    if join["nodeRegistration"]["name"].text().is_empty() {
        join["nodeRegistration"]["name"] = context.process.host_name().to_lowercase().into();
    }
    if !join["controlPlane"].is_null() {
        set_defaults(context, &mut join);
    }
    validate(context, &join)?;
    Ok(join)
}

/// Fills in the defaults for a control plane node.
fn set_defaults(context: &Context, join: &mut Value) {
    let endpoint = &mut join["controlPlane"]["localAPIEndpoint"];
    if endpoint["advertiseAddress"].text().is_empty() {
        endpoint["advertiseAddress"] = host_address(context).into();
    }
    if endpoint["bindPort"].is_null() {
        endpoint["bindPort"] = 6443.into();
    }
    let taints = &mut join["nodeRegistration"]["taints"];
    if taints.is_null() {
        *taints = json!([control_plane_taint()]);
    }
}

fn validate(context: &Context, join: &Value) -> Outcome {
    let mut faults = ErrorList::default();
    faults.check_certificate_key(
        "controlPlane.certificateKey",
        &join["controlPlane"]["certificateKey"],
    );
    let discovery = &join["discovery"];
    let token = &discovery["bootstrapToken"];
    let file = &discovery["file"];
    let later = discovery["tlsBootstrapToken"].string();
    match (token.is_null(), file.is_null()) {
        (true, true) => faults.add_invalid("discovery", "", "bootstrapToken or file must be set"),
        (false, false) => {
            faults.add_invalid("discovery", "", "bootstrapToken and file cannot both be set");
        }
        _ => {}
    }
    if !token.is_null() {
        check_token(token, &mut faults);
    }
    if !file.is_null() {
        let path = file["kubeConfigPath"].string();
        let why = match path.split_once("://") {
            Some(("https", _)) => return Err(Failure::unsupported("a discovery file from a URL")),
            Some(_) => Some("if a URL is used, the scheme must be https"),
            None if !context.exists(&path) => Some("not a valid HTTPS URL or a file on disk"),
            None => None,
        };
        if let Some(why) = why {
            faults.add_invalid("discovery.file.kubeConfigPath", &path, why);
        }
    }
    if (!token.is_null() || !file.is_null() && !later.is_empty()) && !is_token(&later) {
        faults.add_invalid("discovery.tlsBootstrapToken", &later, BAD_TOKEN);
    }
    faults.into_result()
}

fn check_token(token: &Value, faults: &mut ErrorList) {
    let field = |name: &str| format!("discovery.bootstrapToken.{name}");
    if string_list(&token["caCertHashes"]).is_empty() && token["unsafeSkipCAVerification"] != true {
        let why = "using token-based discovery without caCertHashes can be unsafe. Set \
                   unsafeSkipCAVerification as true in your kubeadm config file or pass \
                   --discovery-token-unsafe-skip-ca-verification flag to continue";
        faults.add_invalid(&field("caCertHashes"), "", why);
    }
    let own = token["token"].string();
    if !is_token(&own) {
        faults.add_invalid(&field("token"), &own, BAD_TOKEN);
    }
    let endpoint = token["apiServerEndpoint"].string();
    if !endpoint.contains(':') {
        let why = format!("address {endpoint}: missing port in address");
        faults.add_invalid(&field("apiServerEndpoint"), &endpoint, why);
    }
}

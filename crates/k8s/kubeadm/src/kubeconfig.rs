//! The kubeconfigs of a control plane node and their identities (`phases/kubeconfig`).

use apimachinery::{ResourceExt, Value, yaml};
use golang::base64::{decode_padded, encode_padded};
use pki::Certificate;
use pki::extension::CLIENT_AUTH;
use serde_json::json;

use crate::certificates::disk::{self, Authority};
use crate::certificates::generate::{CertConfig, new_key, new_signed};
use crate::certificates::{ADMINS, AltNames};
use crate::config::Config;
use crate::context::{Context, KUBERNETES_DIR};
use crate::failure::{Outcome, WrapErr};

#[derive(Debug)]
pub(crate) struct Spec {
    pub(crate) file: &'static str,
    /// Its description in renewal messages; empty if kubeadm does not renew it.
    pub(crate) long_name: &'static str,
    /// Empty for the node.
    user: &'static str,
    organization: &'static str,
    /// Whether it points at the local API server.
    is_local: bool,
}

pub(crate) static ALL: [Spec; 5] = [
    Spec {
        file: "admin.conf",
        long_name: "certificate embedded in the kubeconfig file for the admin to use and for \
                    kubeadm itself",
        user: "kubernetes-admin",
        organization: ADMINS,
        is_local: false,
    },
    Spec {
        file: "super-admin.conf",
        long_name: "certificate embedded in the kubeconfig file for the super-admin",
        user: "kubernetes-super-admin",
        organization: "system:masters",
        is_local: false,
    },
    Spec {
        file: "kubelet.conf",
        long_name: "",
        user: "",
        organization: "system:nodes",
        is_local: true,
    },
    Spec {
        file: "controller-manager.conf",
        long_name: "certificate embedded in the kubeconfig file for the controller manager to use",
        user: "system:kube-controller-manager",
        organization: "",
        is_local: true,
    },
    Spec {
        file: "scheduler.conf",
        long_name: "certificate embedded in the kubeconfig file for the scheduler manager to use",
        user: "system:kube-scheduler",
        organization: "",
        is_local: true,
    },
];

/// The spec for this file name.
pub(crate) fn specs_for_file(file: &str) -> impl Iterator<Item = &'static Spec> {
    ALL.iter().filter(move |spec| spec.file == file)
}

/// A kubeconfig of one cluster and one user.
pub(crate) fn build(
    server: &str,
    authority: &str,
    cluster: &str,
    name: &str,
    user: Value,
) -> Value {
    let context = format!("{name}@{cluster}");
    json!({
        "apiVersion": "v1",
        "clusters": [{
            "cluster": {
                "certificate-authority-data": encode_padded(authority.as_bytes()),
                "server": server,
            },
            "name": cluster,
        }],
        "contexts": [{ "context": { "cluster": cluster, "user": name }, "name": context }],
        "current-context": context,
        "kind": "Config",
        "users": [{ "name": name, "user": user }],
    })
}

/// Writes one kubeconfig unless it exists.
pub(crate) async fn write(context: &Context, config: &Config, dir: &str, spec: &Spec) -> Outcome {
    let error_prefix = "couldn't create a kubeconfig; the CA files couldn't be loaded";
    let authority =
        disk::load_pair(context, &config.certificates_dir(), "ca").wrap_err(error_prefix)?;
    let server = if spec.is_local { config.local_server_url() } else { config.control_plane_url() };
    let path = format!("{dir}/{}", spec.file);
    if context.exists(&path) {
        check_existing(context, &path, &authority, &server).await?;
        let text = format!("[kubeconfig] Using existing kubeconfig file: \"{path}\"");
        return Ok(context.print_line(text).await?);
    }
    let name = match spec.user {
        "" => format!("system:node:{}", config.node_name()),
        name => name.into(),
    };
    let key = new_key(context, config)?;
    let wanted = CertConfig {
        common_name: &name,
        organization: spec.organization,
        usages: &[CLIENT_AUTH],
        alt_names: &AltNames::default(),
    };
    let certificate = new_signed(context, config, &wanted, &key, &authority)?;
    let user = json!({
        "client-certificate-data": encode_padded(disk::encode_certificate(&certificate).as_bytes()),
        "client-key-data": encode_padded(key.to_pem().as_bytes()),
    });
    let trusted = disk::encode_certificate(&authority.certificate.der);
    let kubeconfig = build(&server, &trusted, &config.cluster_name(), &name, user);
    context.print_line(format!("[kubeconfig] Writing \"{}\" kubeconfig file", spec.file)).await?;
    context.write_file(&path, yaml::write(&kubeconfig), 0o600)
}

/// Rejects an existing kubeconfig that trusts a different CA.
async fn check_existing(
    context: &Context,
    path: &str,
    authority: &Authority,
    server: &str,
) -> Outcome {
    let kubeconfig = read(context, path)
        .wrap_err(&format!("failed to load kubeconfig file {path} that already exists on disk"))?;
    let cluster = &kubeconfig["clusters"][0]["cluster"];
    let trusted = cluster_ca(context, cluster)
        .map_err(|_| format!("the kubeconfig file \"{path}\" contains an invalid CA cert"))?;
    if trusted.der != authority.certificate.der {
        return Err(format!(
            "a kubeconfig file \"{path}\" exists but does not contain a trusted CA in its current \
             context's cluster. Total CA certificates found: 1"
        )
        .into());
    }
    let existing = cluster["server"].text();
    if existing != server {
        let text = format!(
            "a kubeconfig file \"{path}\" exists already but has an unexpected API Server URL: \
             expected: {server}, got: {existing}"
        );
        context.warn("kubeconfig.go:286", &text).await?;
    }
    Ok(())
}

pub(crate) fn read(context: &Context, path: &str) -> Outcome<Value> {
    let bytes = context.read_file(path)?;
    yaml::read_file(&bytes)
        .map_err(|why| format!("error loading config file \"{path}\": {why}").into())
}

/// The CA that a kubeconfig's cluster trusts.
pub(crate) fn cluster_ca(context: &Context, cluster: &Value) -> Outcome<Certificate> {
    let bytes = match cluster["certificate-authority-data"].as_str() {
        Some(data) => decode_padded(data).ok_or("illegal base64 data")?,
        None => match cluster["certificate-authority"].as_str() {
            Some(path) => context.read_file(path)?,
            None => return Err("no CA certificates found in kubeconfig".into()),
        },
    };
    Ok(disk::first_certificate(&bytes)?)
}

/// The certificate in a kubeconfig below `/etc/kubernetes`.
pub(crate) fn embedded_certificate(context: &Context, file: &str) -> Outcome<Certificate> {
    let kubeconfig = read(context, &format!("{KUBERNETES_DIR}/{file}"))?;
    let data = kubeconfig["users"][0]["user"]["client-certificate-data"].as_str();
    let bytes = data.and_then(decode_padded).unwrap_or_default();
    Ok(disk::first_certificate(&bytes)?)
}

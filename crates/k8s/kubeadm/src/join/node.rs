//! The join phases of every node (`phases/join/preflight.go`, `kubelet.go`): preflight checks, and
//! starting the kubelet, which requests a certificate.

use apimachinery::ResourceExt;
use apimachinery::yaml;
use golang::base64::decode_padded;

use super::{Join, control_plane};
use crate::api::{path, poll};
use crate::context::KUBERNETES;
use crate::failure::{Outcome, While};
use crate::{dry_run, kubelet, wait};

/// The kubelet's bootstrap kubeconfig.
const BOOTSTRAP: &str = "bootstrap-kubelet.conf";

pub(super) async fn preflight(join: &Join) -> Outcome {
    let context = &join.context;
    context.say("[preflight] Running pre-flight checks").await?;
    let mut checks = join.checks();
    checks.root().await?;
    for file in ["kubelet.conf", BOOTSTRAP] {
        checks.file(&format!("{KUBERNETES}/{file}")).await?;
    }
    checks.node(join.join["nodeRegistration"]["name"].text()).await?;
    if !join.is_control_plane() {
        checks.file(join.join["caCertPath"].text()).await?;
    }
    checks.end().await?;
    let config = join.config().await?;
    match join.is_control_plane() {
        true => control_plane::preflight(join, &config, &mut checks).await,
        false => Ok(()),
    }
}

/// Writes the kubelet's files and starts it.
pub(super) async fn kubelet_start(join: &Join) -> Outcome {
    let context = &join.context;
    let (config, mut kubeconfig) = (join.config().await?, join.kubeconfig().await?);
    let client = join.client().await?;
    if join.is_control_plane() {
        // The kubelet of a control plane node uses its local API server.
        kubeconfig["clusters"][0]["cluster"]["server"] = config.local_server().into();
    }
    let bootstrap = format!("{}/{BOOTSTRAP}", join.folder(KUBERNETES));
    let what = "couldn't save bootstrap-kubelet.conf to disk";
    context.write(&bootstrap, yaml::write(&kubeconfig), 0o600).while_doing(what)?;
    let authority = match &join.dry_folder {
        Some(folder) => format!("{folder}/ca.crt"),
        None => join.join["caCertPath"].string(),
    };
    if !context.exists(&authority) {
        let trusted = &kubeconfig["clusters"][0]["cluster"]["certificate-authority-data"];
        let trusted = decode_padded(trusted.text()).unwrap_or_default();
        let what = "couldn't save the CA certificate to disk";
        context.write(&authority, trusted, 0o644).while_doing(what)?;
    }
    let node = config.node();
    if let Ok(there) = client.get(&path("v1", "Node", "", &node)).await {
        let mut conditions = there["status"]["conditions"].items().iter();
        if conditions.any(|it| it["type"] == "Ready" && it["status"] == "True") {
            return Err(format!(
                "a Node with name \"{node}\" and status \"Ready\" already exists in the cluster. \
                 You must delete the existing Node or change the name of this new joining Node"
            )
            .into());
        }
    }
    let is_worker = !join.is_control_plane();
    if let Some(folder) = &join.dry_folder {
        context.say("[kubelet-start] Would stop the kubelet").await?;
        kubelet::write_joining(context, &config, folder, is_worker).await?;
        context.say("[kubelet-start] Would start the kubelet").await?;
        return dry_run::show(context, folder, !is_worker).await;
    }
    kubelet::stop(context).await?;
    kubelet::write_joining(context, &config, kubelet::FOLDER, is_worker).await?;
    kubelet::start(context).await
}

/// Waits for the TLS bootstrap, then deletes the bootstrap kubeconfig even on a timeout.
pub(super) async fn kubelet_wait(join: &Join) -> Outcome {
    let context = &join.context;
    if join.is_dry() {
        let text = "[kubelet-wait] Would wait for the kubelet to be bootstrapped";
        return Ok(context.say(text).await?);
    }
    let done = bootstrapped(join).await;
    let bootstrap = format!("{KUBERNETES}/{BOOTSTRAP}");
    if context.exists(&bootstrap) {
        context.remove(&bootstrap)?;
    }
    done
}

async fn bootstrapped(join: &Join) -> Outcome {
    let (context, config) = (&join.context, join.config().await?);
    let healthy = wait::kubelet(context, &config).await;
    healthy.while_doing("failed while waiting for the kubelet to start")?;
    context.say("[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap").await?;
    let kubeconfig = format!("{KUBERNETES}/kubelet.conf");
    let is_there = async || match context.exists(&kubeconfig) {
        true => Ok(()),
        false => Err("timed out waiting for the condition".into()),
    };
    let done = poll(context, config.timeout_us("tlsBootstrap"), is_there).await;
    done.while_doing("failed while waiting for TLS bootstrap")
}

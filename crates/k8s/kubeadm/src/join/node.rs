//! The join phases of every node (`phases/join/preflight.go`, `kubelet.go`): preflight checks, and
//! starting the kubelet, which requests a certificate.

use apimachinery::ResourceExt;
use apimachinery::yaml;
use golang::base64::decode_padded;

use super::{Join, control_plane};
use crate::api::{object_path, poll};
use crate::context::KUBERNETES_DIR;
use crate::failure::{Outcome, WrapErr};
use crate::{dry_run, kubelet, wait};

/// The kubelet's bootstrap kubeconfig.
const BOOTSTRAP: &str = "bootstrap-kubelet.conf";

pub(super) async fn preflight(join: &Join) -> Outcome {
    let context = &join.context;
    context.print_line("[preflight] Running pre-flight checks").await?;
    let mut checks = join.preflight_checks();
    checks.check_root_user().await?;
    for file in ["kubelet.conf", BOOTSTRAP] {
        checks.check_file_absent(&format!("{KUBERNETES_DIR}/{file}")).await?;
    }
    checks.check_node(join.join["nodeRegistration"]["name"].text()).await?;
    if !join.is_control_plane() {
        checks.check_file_absent(join.join["caCertPath"].text()).await?;
    }
    checks.finish().await?;
    let config = join.config().await?;
    if join.is_control_plane() {
        control_plane::preflight(join, &config, &mut checks).await
    } else {
        Ok(())
    }
}

/// Writes the kubelet's files and starts it.
pub(super) async fn start_kubelet(join: &Join) -> Outcome {
    let context = &join.context;
    let config = join.config().await?;
    let mut kubeconfig = join.kubeconfig().await?;
    let client = join.bootstrap_client().await?;
    if join.is_control_plane() {
        // The kubelet of a control plane node uses its local API server.
        kubeconfig["clusters"][0]["cluster"]["server"] = config.local_server_url().into();
    }
    let bootstrap = format!("{}/{BOOTSTRAP}", join.output_dir(KUBERNETES_DIR));
    let error_prefix = "couldn't save bootstrap-kubelet.conf to disk";
    context.write_file(&bootstrap, yaml::write(&kubeconfig), 0o600).wrap_err(error_prefix)?;
    let authority = match &join.dry_run_dir {
        Some(folder) => format!("{folder}/ca.crt"),
        None => join.join["caCertPath"].string(),
    };
    if !context.exists(&authority) {
        let trusted = &kubeconfig["clusters"][0]["cluster"]["certificate-authority-data"];
        let trusted = decode_padded(trusted.text()).unwrap_or_default();
        let error_prefix = "couldn't save the CA certificate to disk";
        context.write_file(&authority, trusted, 0o644).wrap_err(error_prefix)?;
    }
    let node = config.node_name();
    if let Ok(existing) = client.get(&object_path("v1", "Node", "", &node)).await {
        let mut conditions = existing["status"]["conditions"].items().iter();
        if conditions.any(|it| it["type"] == "Ready" && it["status"] == "True") {
            return Err(format!(
                "a Node with name \"{node}\" and status \"Ready\" already exists in the cluster. \
                 You must delete the existing Node or change the name of this new joining Node"
            )
            .into());
        }
    }
    let is_worker = !join.is_control_plane();
    if let Some(folder) = &join.dry_run_dir {
        context.print_line("[kubelet-start] Would stop the kubelet").await?;
        kubelet::write_join_files(context, &config, folder, is_worker).await?;
        context.print_line("[kubelet-start] Would start the kubelet").await?;
        return dry_run::print_files(context, folder, !is_worker).await;
    }
    kubelet::stop(context).await?;
    kubelet::write_join_files(context, &config, kubelet::DIR, is_worker).await?;
    kubelet::start(context).await
}

/// Waits for the TLS bootstrap, then deletes the bootstrap kubeconfig even on a timeout.
pub(super) async fn finish_tls_bootstrap(join: &Join) -> Outcome {
    let context = &join.context;
    if join.is_dry_run() {
        let text = "[kubelet-wait] Would wait for the kubelet to be bootstrapped";
        return Ok(context.print_line(text).await?);
    }
    let done = wait_for_tls_bootstrap(join).await;
    let bootstrap = format!("{KUBERNETES_DIR}/{BOOTSTRAP}");
    if context.exists(&bootstrap) {
        context.remove(&bootstrap)?;
    }
    done
}

async fn wait_for_tls_bootstrap(join: &Join) -> Outcome {
    let context = &join.context;
    let config = join.config().await?;
    let healthy = wait::for_kubelet(context, &config).await;
    healthy.wrap_err("failed while waiting for the kubelet to start")?;
    context
        .print_line("[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap")
        .await?;
    let kubeconfig = format!("{KUBERNETES_DIR}/kubelet.conf");
    let is_there = async || {
        if context.exists(&kubeconfig) {
            Ok(())
        } else {
            Err("timed out waiting for the condition".into())
        }
    };
    let done = poll(context, config.timeout_us("tlsBootstrap"), is_there).await;
    done.wrap_err("failed while waiting for TLS bootstrap")
}

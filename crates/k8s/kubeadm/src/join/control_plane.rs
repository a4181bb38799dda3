//! The join phases that only a control plane node runs (`phases/join/controlplaneprepare.go`,
//! `controlplanejoin.go`, `waitcontrolplane.go`).

use apimachinery::ResourceExt;

use super::Join;
use crate::api::Client;
use crate::certificates::shared;
use crate::config::Config;
use crate::context::{ADMIN_KUBECONFIG, KUBERNETES_DIR, MANIFESTS_DIR};
use crate::etcd::{Etcd, peer_url};
use crate::failure::{Failure, Outcome, WrapErr};
use crate::init::{Checks, announce_image_pull, create_etcd_data_dir, mark_control_plane};
use crate::manifests::{self, CONTROL_PLANE, ETCD};
use crate::{copy_certs, dry_run, kubeconfig};

/// The kubeconfigs to write. The kubelet obtains its own.
const KUBECONFIGS: [&str; 3] = ["admin.conf", "controller-manager.conf", "scheduler.conf"];

/// The key for downloading the shared certificates; empty if they were copied manually.
fn certificate_key(join: &Join) -> String {
    join.join["controlPlane"]["certificateKey"].string()
}

/// Checks that the cluster can take another control plane node, and that this machine can be one.
pub(super) async fn preflight(join: &Join, config: &Config, checks: &mut Checks<'_>) -> Outcome {
    let context = &join.context;
    if let Err(why) = check_cluster_ready(join, config).await {
        return Err(format!(
            "
One or more conditions for hosting a new control plane instance is not satisfied.

{}

Please ensure that:
* The cluster has a stable controlPlaneEndpoint address.
* The certificates that must be shared among control plane instances are provided.

",
            why.text()
        )
        .into());
    }
    context
        .print_line(
            "[preflight] Running pre-flight checks before initializing the new control plane \
             instance",
        )
        .await?;
    checks.check_control_plane(config, false).await?;
    announce_image_pull(context, join.is_dry_run()).await
}

async fn check_cluster_ready(join: &Join, config: &Config) -> Outcome {
    if config.cluster["controlPlaneEndpoint"].text().is_empty() {
        let why = "unable to add a new control plane instance to a cluster that doesn't have a \
                   stable controlPlaneEndpoint address";
        return Err(why.into());
    }
    if certificate_key(join).is_empty() {
        shared::check_present(&join.context, config).await
    } else {
        Ok(())
    }
}

pub(super) async fn download_certificates(join: &Join) -> Outcome {
    let key = certificate_key(join);
    if key.is_empty() {
        return Ok(());
    }
    let config = join.config_with_cert_dir().await?;
    let client = join.bootstrap_client().await?;
    let done = copy_certs::download(&join.context, &config, &client, &key).await;
    done.wrap_err("error downloading certs")
}

pub(super) async fn generate_certificates(join: &Join) -> Outcome {
    if !join.is_control_plane() {
        return Ok(());
    }
    if let Some(dir) = join.dry_run_dir.as_ref().filter(|_| certificate_key(join).is_empty()) {
        copy_certs::copy_to_dir(&join.context, &join.config().await?.certificates_dir(), dir)?;
    }
    let done =
        shared::ensure_certificates(&join.context, &join.config_with_cert_dir().await?).await;
    done.wrap_err("error creating PKI assets")
}

pub(super) async fn write_kubeconfigs(join: &Join) -> Outcome {
    if !join.is_control_plane() {
        return Ok(());
    }
    let context = &join.context;
    let config = join.config_with_cert_dir().await?;
    let dir = join.output_dir(KUBERNETES_DIR);
    context.print_line("[kubeconfig] Generating kubeconfig files").await?;
    context.print_line(format!("[kubeconfig] Using kubeconfig folder \"{dir}\"")).await?;
    for spec in KUBECONFIGS.iter().flat_map(|file| kubeconfig::specs_for_file(file)) {
        let done = kubeconfig::write(context, &config, &dir, spec).await;
        done.wrap_err("error generating kubeconfig files")?;
    }
    Ok(())
}

/// Writes all manifests except etcd's, whose member must be added first.
pub(super) async fn write_manifests(join: &Join) -> Outcome {
    if !join.is_control_plane() {
        return Ok(());
    }
    let context = &join.context;
    let config = join.config().await?;
    let dir = join.output_dir(MANIFESTS_DIR);
    context.print_line(format!("[control-plane] Using manifest folder \"{dir}\"")).await?;
    for name in CONTROL_PLANE {
        let text = format!("[control-plane] Creating static Pod manifest for \"{name}\"");
        context.print_line(text).await?;
        manifests::write(context, &config, &dir, name)?;
    }
    Ok(())
}

pub(super) async fn check_etcd(join: &Join) -> Outcome {
    if !join.is_control_plane() {
        return Ok(());
    }
    let context = &join.context;
    let config = join.config().await?;
    if config.external_etcd().is_some() {
        return Ok(context.print_line("[check-etcd] Skipping etcd check in external mode").await?);
    }
    context.print_line("[check-etcd] Checking that the etcd cluster is healthy").await?;
    if join.is_dry_run() {
        let text = "[dryrun] Would check that the etcd cluster is healthy";
        return Ok(context.print_line(text).await?);
    }
    let admin = Client::from_file(context, ADMIN_KUBECONFIG)?;
    let etcd = Etcd::from_cluster(context, &config, &admin).await?;
    etcd.check_health().await.wrap_err("etcd cluster is not healthy")
}

/// Adds this machine's etcd as a learner, and promotes it once it has caught up.
pub(super) async fn join_etcd(join: &Join) -> Outcome {
    if !join.is_control_plane() {
        return Ok(());
    }
    let context = &join.context;
    let mut config = join.config().await?;
    if config.external_etcd().is_some() {
        let text = "[control-plane-join] Using external etcd - no local stacked instance added";
        return Ok(context.print_line(text).await?);
    }
    let url = peer_url(&config);
    if let Some(dir) = &join.dry_run_dir {
        let text = format!(
            "[control-plane-join] Would ensure that \"{}\" directory is present\n\
             [etcd] Would add etcd member: {url}\n\
             [etcd] Creating static Pod manifest for \"{ETCD}\"",
            config.etcd_data_dir()
        );
        context.print_line(text).await?;
        manifests::write(context, &config, dir, ETCD)?;
        dry_run::print_file(context, dir, &format!("{MANIFESTS_DIR}/{ETCD}.yaml")).await?;
        let text = "[etcd] Would wait for the new etcd member to join the cluster";
        return Ok(context.print_line(text).await?);
    }
    let error_prefix = "error creating local etcd static pod manifest file";
    let admin = join.admin_client()?;
    create_etcd_data_dir(context, &config)?;
    let mut etcd = Etcd::from_cluster(context, &config, &admin).await.wrap_err(error_prefix)?;
    config.initial_cluster =
        etcd.add_learner(&config.node_name(), &url).await.wrap_err(error_prefix)?;
    context
        .print_line("[etcd] Announced new etcd member joining to the existing etcd cluster")
        .await?;
    context.print_line(format!("[etcd] Creating static Pod manifest for \"{ETCD}\"")).await?;
    manifests::write(context, &config, MANIFESTS_DIR, ETCD).wrap_err(error_prefix)?;
    etcd.promote(&url).await.wrap_err(error_prefix)?;
    let text =
        "[etcd] Waiting for the new etcd member to join the cluster. This can take up to 40s";
    context.print_line(text).await?;
    let late = |_: Failure| Failure::from("timeout waiting for etcd cluster to be available");
    etcd.check_health().await.map_err(late).wrap_err(error_prefix)
}

/// Labels and taints the node as a control plane node.
pub(super) async fn run_mark_control_plane(join: &Join) -> Outcome {
    if !join.is_control_plane() {
        return Ok(());
    }
    let context = &join.context;
    let config = join.config().await?;
    if join.is_dry_run() {
        let text = format!(
            "[control-plane-join] Would mark node {} as a control-plane",
            config.node_name()
        );
        return Ok(context.print_line(text).await?);
    }
    let marked = mark_control_plane(context, &config, &join.admin_client()?).await;
    marked.wrap_err("error applying control-plane label and taints")
}

/// Waits until this machine's control plane components are healthy.
pub(super) async fn wait_until_healthy(join: &Join) -> Outcome {
    if !join.is_control_plane() || join.is_dry_run() {
        return Ok(());
    }
    let context = &join.context;
    let config = join.config().await?;
    let own = Client::from_file_with_server(context, ADMIN_KUBECONFIG, &config.local_server_url())?;
    let all = crate::wait::for_control_plane(context, &config, &own).await;
    all.wrap_err("failed while waiting for the control plane to start")
}

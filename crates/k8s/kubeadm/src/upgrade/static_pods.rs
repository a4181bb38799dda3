//! Rewrites the control plane's manifests one component at a time (`phases/upgrade/staticpods.go`).

use apimachinery::yaml;
use posix::format_time;

use super::create_dry_run_dir;
use crate::api::Client;
use crate::certificates::renew;
use crate::config::Config;
use crate::context::{Context, KUBERNETES_DIR, MANIFESTS_DIR};
use crate::failure::{Outcome, WrapErr};
use crate::manifests::{self, API_SERVER, CONTROL_PLANE, CONTROLLER_MANAGER, ETCD, SCHEDULER};
use crate::{dry_run, kubeconfig, wait};

/// Prints the new manifests for a dry run.
pub(super) async fn print_dry_run(context: &Context, config: &Config) -> Outcome {
    let version = config.version();
    // Real kubeadm also omits the newline here.
    let text = format!(
        "[dryrun] Would upgrade your static Pod-hosted control plane to version \"{version}\""
    );
    context.print(text).await?;
    let dir = create_dry_run_dir(context).await?;
    for name in CONTROL_PLANE {
        manifests::write(context, config, &dir, name)?;
    }
    dry_run::print_manifests(context, &dir).await?;
    context.remove(&dir)
}

/// Certificates that a program of the control plane uses.
fn component_certificates(name: &str) -> &'static [&'static str] {
    match name {
        ETCD => &["etcd-server", "etcd-peer", "etcd-healthcheck-client"],
        API_SERVER => &[
            "apiserver",
            "apiserver-kubelet-client",
            "front-proxy-client",
            "apiserver-etcd-client",
        ],
        CONTROLLER_MANAGER => &["controller-manager.conf"],
        SCHEDULER => &["scheduler.conf"],
        _ => &[],
    }
}

/// Rewrites each manifest in turn and waits for the kubelet to restart its pod.
pub(super) async fn upgrade(context: &Context, config: &Config, client: &Client) -> Outcome {
    let phase = "error execution phase control-plane: couldn't complete the static pod upgrade";
    let now_us = context.now_s().saturating_mul(1_000_000);
    let dir = format!("{KUBERNETES_DIR}/tmp");
    let number = context.process.kernel.random_u64() % 10_000_000_000;
    let new = format!("{dir}/kubeadm-upgraded-manifests{number}");
    let time = format_time(now_us, "%Y-%m-%d-%H-%M-%S");
    let old = format!("{dir}/kubeadm-backup-manifests-{time}");
    context
        .print_line(format!("[upgrade/staticpods] Writing new Static Pod manifests to \"{new}\""))
        .await?;
    let with_etcd = context.flags.bool("etcd-upgrade") && config.external_etcd().is_none();
    let names = with_etcd.then_some(ETCD).into_iter().chain(CONTROL_PLANE);
    for name in names {
        manifests::write(context, config, &new, name).wrap_err(phase)?;
        upgrade_component(context, config, client, name, &new, &old).await.wrap_err(phase)?;
    }
    if context.flags.bool("certificate-renewal") {
        let admins = renew::all().into_iter().filter(|one| one.name().ends_with("admin.conf"));
        for one in admins.filter(|one| one.exists(context, config)) {
            one.renew(context, config).wrap_err(phase)?;
        }
    }
    context.remove(&new)
}

async fn upgrade_component(
    context: &Context,
    config: &Config,
    client: &Client,
    name: &str,
    new: &str,
    old: &str,
) -> Outcome {
    let manifest = format!("{MANIFESTS_DIR}/{name}.yaml");
    let next = format!("{new}/{name}.yaml");
    context.print_line(format!("[upgrade/staticpods] Preparing for \"{name}\" upgrade")).await?;
    let existing = kubeconfig::read(context, &manifest);
    let existing = existing.wrap_err(&format!("failed to read manifest for \"{manifest}\""))?;
    if yaml::write(&existing) == yaml::write(&kubeconfig::read(context, &next)?) {
        let text = format!(
            "[upgrade/staticpods] Current and new manifests of {name} are equal, skipping upgrade"
        );
        return Ok(context.print_line(text).await?);
    }
    let before = wait::static_pod_hash(context, config, client, name).await?;
    if context.flags.bool("certificate-renewal") {
        for wanted in component_certificates(name) {
            context
                .print_line(format!("[upgrade/staticpods] Renewing {wanted} certificate"))
                .await?;
            let found =
                renew::managed_certificates(config).into_iter().find(|one| one.name() == *wanted);
            if let Some(found) = found
                && !found.renew(context, config)?
            {
                let text = format!(
                    "[upgrade/staticpods] External CA detected, {wanted} certificate can't be \
                     renewed"
                );
                context.print_line(text).await?;
            }
        }
    }
    let backup = format!("{old}/{name}.yaml");
    let text = format!(
        "[upgrade/staticpods] Moving new manifest to \"{manifest}\" and backing up old manifest to \
         \"{backup}\""
    );
    context.print_line(text).await?;
    context.write_file(&backup, context.read_file(&manifest)?, 0o600)?;
    context.write_file(&manifest, context.read_file(&next)?, 0o600)?;
    let text = "[upgrade/staticpods] Waiting for the kubelet to restart the component\n\
                [upgrade/staticpods] This can take up to 5m0s";
    context.print_line(text).await?;
    wait::for_hash_change(context, config, client, name, &before).await?;
    let text = format!("[upgrade/staticpods] Component \"{name}\" upgraded successfully!");
    Ok(context.print_line(text).await?)
}

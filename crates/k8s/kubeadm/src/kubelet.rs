//! The kubelet's files, and the service that reads them (`phases/kubelet`).

use apimachinery::{ResourceExt, Value, yaml};

use crate::config::{self, Config, format_taint, merge};
use crate::context::Context;
use crate::failure::Outcome;

pub(crate) const DIR: &str = "/var/lib/kubelet";
/// Files in that directory.
pub(crate) const CONFIGURATION: &str = "config.yaml";
pub(crate) const ENV_FILE: &str = "kubeadm-flags.env";

/// Whether the machine has a kubelet unit.
pub(crate) fn has_service(context: &Context) -> bool {
    let places = ["/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"];
    places.iter().any(|dir| context.exists(&format!("{dir}/kubelet.service")))
}

/// Stops the kubelet, so that it does not read a half-written configuration.
pub(crate) async fn stop(context: &Context) -> Outcome {
    if !has_service(context) {
        let text = "[kubelet-start] Couldn't detect a kubelet service, can't make sure the kubelet \
                    not running for a short period of time while setting up configuration for it.";
        context.print_line(text).await?;
    }
    let status = context.run_program(&["systemctl", "stop", "kubelet"]).await;
    if status != 0 {
        let text = format!(
            "[kubelet-start] WARNING: unable to stop the kubelet service momentarily: [exit status \
             {status}]"
        );
        context.warn("kubelet.go:63", &text).await?;
    }
    Ok(())
}

/// Reloads the unit files and restarts the kubelet.
pub(crate) async fn start(context: &Context) -> Outcome {
    context.print_line("[kubelet-start] Starting the kubelet").await?;
    if !has_service(context) {
        let text = "[kubelet-start] Couldn't detect a kubelet service, can't make sure the kubelet \
                    is running properly.";
        context.print_line(text).await?;
    }
    context.run_program(&["systemctl", "daemon-reload"]).await;
    let status = context.run_program(&["systemctl", "restart", "kubelet"]).await;
    if status != 0 {
        let text = format!(
            "[kubelet-start] WARNING: unable to start the kubelet service: [exit status {status}]"
        );
        context.warn("kubelet.go:44", &text).await?;
        context
            .print_line("[kubelet-start] Please ensure kubelet is reloaded and running manually.")
            .await?;
    }
    Ok(())
}

/// `KUBELET_KUBEADM_ARGS`, which the unit's drop-in hands to the kubelet.
fn env_file_text(context: &Context, config: &Config, with_taints: bool) -> String {
    let registration = &config.init["nodeRegistration"];
    let mut base: Vec<config::Argument> = Vec::new();
    let taints = registration["taints"].items().iter().map(format_taint);
    let taints: Vec<String> = taints.collect();
    if with_taints && !taints.is_empty() {
        base.push(("register-with-taints".into(), taints.join(",")));
    }
    if config.node_name() != context.process.host_name().to_lowercase() {
        base.push(("hostname-override".into(), config.node_name()));
    }
    base.sort();
    let own = config::parse_extra_args(&registration["kubeletExtraArgs"]);
    base.retain(|(name, _)| !own.iter().any(|(other, _)| other == name));
    let all: Vec<String> =
        base.into_iter().chain(own).map(|(name, value)| format!("--{name}={value}")).collect();
    format!("KUBELET_KUBEADM_ARGS={}\n", golang::quote::quote(all.join(" ").as_bytes()))
}

async fn write_env_file(
    context: &Context,
    config: &Config,
    dir: &str,
    with_taints: bool,
) -> Outcome {
    let path = format!("{dir}/{ENV_FILE}");
    let text =
        format!("[kubelet-start] Writing kubelet environment file with flags to file \"{path}\"");
    context.print_line(text).await?;
    context.write_file(&path, env_file_text(context, config, with_taints), 0o644)
}

/// Writes the node-specific configuration.
async fn write_instance_config(context: &Context, config: &Config, dir: &str) -> Outcome {
    write_config_file(context, dir, "instance-config.yaml", &instance_config(config)).await
}

fn instance_config(config: &Config) -> String {
    format!("containerRuntimeEndpoint: \"{}\"\n", config.cri_socket())
}

/// Writes the shared kubelet configuration, patched with the node-specific one.
pub(crate) async fn write_shared_config(context: &Context, config: &Config, dir: &str) -> Outcome {
    let mut whole = config.kubelet.clone();
    merge(&mut whole, &yaml::read(&instance_config(config)).unwrap_or(Value::Null));
    let text = "[patches] Applied patch of type \"application/strategic-merge-patch+json\" to \
                target \"kubeletconfiguration\"";
    context.print_line(text).await?;
    write_config_file(context, dir, CONFIGURATION, &yaml::write(&whole)).await
}

async fn write_config_file(context: &Context, dir: &str, name: &str, text: &str) -> Outcome {
    let path = format!("{dir}/{name}");
    let message = format!("[kubelet-start] Writing kubelet configuration to file \"{path}\"");
    context.print_line(message).await?;
    context.write_file(&path, text, 0o644)
}

/// All files of a control plane's kubelet.
pub(crate) async fn write_init_files(context: &Context, config: &Config, dir: &str) -> Outcome {
    write_env_file(context, config, dir, false).await?;
    write_instance_config(context, config, dir).await?;
    write_shared_config(context, config, dir).await
}

/// Writes the kubelet's files on a joining node. A worker registers with its taints.
pub(crate) async fn write_join_files(
    context: &Context,
    config: &Config,
    dir: &str,
    with_taints: bool,
) -> Outcome {
    write_instance_config(context, config, dir).await?;
    write_shared_config(context, config, dir).await?;
    write_env_file(context, config, dir, with_taints).await
}

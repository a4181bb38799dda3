//! The kubelet's files, and the service that reads them (`phases/kubelet`).

use apimachinery::{ResourceExt, Value, yaml};

use crate::config::{self, Config, merge, taint_text};
use crate::context::Context;
use crate::failure::Outcome;

pub(crate) const FOLDER: &str = "/var/lib/kubelet";
/// Files in that directory.
pub(crate) const CONFIGURATION: &str = "config.yaml";
pub(crate) const VARIABLES: &str = "kubeadm-flags.env";

/// Whether the machine has a kubelet unit.
pub(crate) fn has_service(context: &Context) -> bool {
    let places = ["/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system"];
    places.iter().any(|folder| context.exists(&format!("{folder}/kubelet.service")))
}

/// Stops the kubelet, so that it does not read a half-written configuration.
pub(crate) async fn stop(context: &Context) -> Outcome {
    if !has_service(context) {
        let text = "[kubelet-start] Couldn't detect a kubelet service, can't make sure the kubelet \
                    not running for a short period of time while setting up configuration for it.";
        context.say(text).await?;
    }
    let status = context.run(&["systemctl", "stop", "kubelet"]).await;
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
    context.say("[kubelet-start] Starting the kubelet").await?;
    if !has_service(context) {
        let text = "[kubelet-start] Couldn't detect a kubelet service, can't make sure the kubelet \
                    is running properly.";
        context.say(text).await?;
    }
    context.run(&["systemctl", "daemon-reload"]).await;
    let status = context.run(&["systemctl", "restart", "kubelet"]).await;
    if status != 0 {
        let text = format!(
            "[kubelet-start] WARNING: unable to start the kubelet service: [exit status {status}]"
        );
        context.warn("kubelet.go:44", &text).await?;
        context
            .say("[kubelet-start] Please ensure kubelet is reloaded and running manually.")
            .await?;
    }
    Ok(())
}

/// `KUBELET_KUBEADM_ARGS`, which the unit's drop-in hands to the kubelet.
fn variables(context: &Context, config: &Config, with_taints: bool) -> String {
    let registration = &config.init["nodeRegistration"];
    let mut base: Vec<config::Argument> = Vec::new();
    let taints = registration["taints"].items().iter().map(taint_text);
    let taints: Vec<String> = taints.collect();
    if with_taints && !taints.is_empty() {
        base.push(("register-with-taints".into(), taints.join(",")));
    }
    if config.node() != context.process.host_name().to_lowercase() {
        base.push(("hostname-override".into(), config.node()));
    }
    base.sort();
    let own = config::arguments(&registration["kubeletExtraArgs"]);
    base.retain(|(name, _)| !own.iter().any(|(other, _)| other == name));
    let all: Vec<String> =
        base.into_iter().chain(own).map(|(name, value)| format!("--{name}={value}")).collect();
    format!("KUBELET_KUBEADM_ARGS={}\n", golang::quote::quote(all.join(" ").as_bytes()))
}

async fn write_variables(
    context: &Context,
    config: &Config,
    folder: &str,
    with_taints: bool,
) -> Outcome {
    let path = format!("{folder}/{VARIABLES}");
    let text =
        format!("[kubelet-start] Writing kubelet environment file with flags to file \"{path}\"");
    context.say(text).await?;
    context.write(&path, variables(context, config, with_taints), 0o644)
}

/// Writes the node-specific configuration.
async fn write_own(context: &Context, config: &Config, folder: &str) -> Outcome {
    write_one(context, folder, "instance-config.yaml", &own(config)).await
}

fn own(config: &Config) -> String {
    format!("containerRuntimeEndpoint: \"{}\"\n", config.socket())
}

/// Writes the shared kubelet configuration, patched with the node-specific one.
pub(crate) async fn write_shared(context: &Context, config: &Config, folder: &str) -> Outcome {
    let mut whole = config.kubelet.clone();
    merge(&mut whole, &yaml::read(&own(config)).unwrap_or(Value::Null));
    let text = "[patches] Applied patch of type \"application/strategic-merge-patch+json\" to \
                target \"kubeletconfiguration\"";
    context.say(text).await?;
    write_one(context, folder, CONFIGURATION, &yaml::write(&whole)).await
}

async fn write_one(context: &Context, folder: &str, name: &str, text: &str) -> Outcome {
    let path = format!("{folder}/{name}");
    let said = format!("[kubelet-start] Writing kubelet configuration to file \"{path}\"");
    context.say(said).await?;
    context.write(&path, text, 0o644)
}

/// All files of a control plane's kubelet.
pub(crate) async fn write(context: &Context, config: &Config, folder: &str) -> Outcome {
    write_variables(context, config, folder, false).await?;
    write_own(context, config, folder).await?;
    write_shared(context, config, folder).await
}

/// Writes the kubelet's files on a joining node. A worker registers with its taints.
pub(crate) async fn write_joining(
    context: &Context,
    config: &Config,
    folder: &str,
    with_taints: bool,
) -> Outcome {
    write_own(context, config, folder).await?;
    write_shared(context, config, folder).await?;
    write_variables(context, config, folder, with_taints).await
}

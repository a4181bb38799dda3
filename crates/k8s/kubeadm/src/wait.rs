//! Waits for the kubelet and the control plane components (`util/apiclient/wait.go`).
//!
//! kubeadm probes each component directly. An unreachable controller manager or scheduler still
//! counts as healthy once its mirror pod is ready.

use apimachinery::ResourceExt;
use golang::duration::format_ns;

use crate::api::{Client, poll};
use crate::config::Config;
use crate::context::{Context, MANIFESTS_DIR};
use crate::failure::{Outcome, WrapErr};
use crate::kubeconfig;
use crate::manifests::{API_SERVER, CONTROLLER_MANAGER, SCHEDULER, container_command};

const KUBELET_HELP: &str = "
Unfortunately, an error has occurred, likely caused by:
\t- The kubelet is not running
\t- The kubelet is unhealthy due to a misconfiguration of the node in some way (required cgroups disabled)

If you are on a systemd-powered system, you can try to troubleshoot the error with the following commands:
\t- 'systemctl status kubelet'
\t- 'journalctl -xeu kubelet'

";

/// The elapsed time, formatted as a Go duration.
fn format_elapsed(context: &Context, since_us: u64) -> String {
    let us = context.process.kernel.now_us() - since_us;
    format_ns(i64::try_from(us).unwrap_or(0) * 1_000)
}

fn format_timeout(limit_us: u64) -> String {
    format_ns(i64::try_from(limit_us).unwrap_or(0) * 1_000)
}

/// The kubelet's health endpoint; port 0 disables it.
fn kubelet_endpoint(config: &Config) -> (&str, u64) {
    let host = config.kubelet["healthzBindAddress"].as_str().unwrap_or("127.0.0.1");
    (host, config.kubelet["healthzPort"].as_u64().unwrap_or(10_248))
}

pub(crate) fn kubelet_url(config: &Config) -> String {
    let (host, port) = kubelet_endpoint(config);
    format!("http://{host}:{port}/healthz")
}

/// Waits until the kubelet is healthy.
pub(crate) async fn for_kubelet(context: &Context, config: &Config) -> Outcome {
    let (host, port) = kubelet_endpoint(config);
    if port == 0 {
        let text = "[kubelet-check] Skipping the kubelet health check because the healthz port is \
                    set to 0";
        return Ok(context.print_line(text).await?);
    }
    let url = kubelet_url(config);
    let limit_us = config.timeout_us("kubeletHealthCheck");
    let text = format!(
        "[kubelet-check] Waiting for a healthy kubelet at {url}. This can take up to {}",
        format_timeout(limit_us)
    );
    context.print_line(text).await?;
    let since_us = context.process.kernel.now_us();
    let client = Client::insecure_from_url(context, &format!("http://{host}:{port}"))?;
    let done = poll(context, limit_us, async || Ok(client.get("/healthz").await?)).await;
    let negation = if done.is_ok() { "" } else { "not " };
    let after = format_elapsed(context, since_us);
    context
        .print_line(format!("[kubelet-check] The kubelet is {negation}healthy after {after}"))
        .await?;
    if done.is_err() {
        context.print(KUBELET_HELP).await?;
        let why = format!(
            "The HTTP call equal to 'curl -sSL {url}' returned error: Get \"{url}\": dial tcp \
             {host}:{port}: connect: connection refused\n"
        );
        return Err(why.into());
    }
    Ok(())
}

/// A component's health endpoint, from its manifest.
fn health_endpoint(
    context: &Context,
    config: &Config,
    name: &str,
) -> Outcome<(String, &'static str)> {
    let (host_flag, mut host, port, path) = match name {
        API_SERVER => ("advertise-address", config.advertise_address(), config.port(), "livez"),
        CONTROLLER_MANAGER => ("bind-address", "127.0.0.1".into(), 10_257, "healthz"),
        _ => ("bind-address", "127.0.0.1".into(), 10_259, "livez"),
    };
    let mut port = port.to_string();
    let manifest = kubeconfig::read(context, &format!("{MANIFESTS_DIR}/{name}.yaml"));
    let manifest = manifest.wrap_err(&format!("failed to read manifest for \"{name}\""))?;
    for argument in container_command(&manifest) {
        match argument.trim_start_matches('-').split_once('=') {
            Some((flag, value)) if flag == host_flag => host = value.into(),
            Some(("secure-port", value)) => port = value.into(),
            _ => {}
        }
    }
    Ok((format!("{host}:{port}"), path))
}

/// Whether one of them is healthy now.
async fn check_health(
    context: &Context,
    admin: &Client,
    config: &Config,
    name: &str,
    place: &str,
    path: &str,
) -> Outcome {
    if name == API_SERVER {
        admin.get(&format!("/{path}")).await?;
        return Ok(());
    }
    let own = Client::insecure_from_url(context, &format!("https://{place}"))?;
    let why = match own.get(&format!("/{path}")).await {
        Ok(_) => return Ok(()),
        Err(why) => why,
    };
    let pod =
        admin.get_object("Pod", "kube-system", &format!("{name}-{}", config.node_name())).await?;
    let mut conditions = pod["status"]["conditions"].items().iter();
    if conditions.any(|condition| condition["type"] == "Ready" && condition["status"] == "True") {
        Ok(())
    } else {
        Err(why.into())
    }
}

/// Waits until all control plane components are healthy.
pub(crate) async fn for_control_plane(
    context: &Context,
    config: &Config,
    admin: &Client,
) -> Outcome {
    let limit_us = config.timeout_us("controlPlaneComponentHealthCheck");
    let text = format!(
        "[control-plane-check] Waiting for healthy control plane components. This can take up to \
         {}",
        format_timeout(limit_us)
    );
    context.print_line(text).await?;
    let mut waiting = Vec::new();
    for name in [API_SERVER, CONTROLLER_MANAGER, SCHEDULER] {
        let (place, path) = health_endpoint(context, config, name)?;
        let text = format!("[control-plane-check] Checking {name} at https://{place}/{path}");
        context.print_line(text).await?;
        waiting.push((name, place, path));
    }
    let since_us = context.process.kernel.now_us();
    let mut last = None;
    while !waiting.is_empty() {
        let mut left = Vec::new();
        for (name, place, path) in waiting {
            match check_health(context, admin, config, name, &place, path).await {
                Ok(()) => {
                    let after = format_elapsed(context, since_us);
                    let text = format!("[control-plane-check] {name} is healthy after {after}");
                    context.print_line(text).await?;
                }
                Err(why) => {
                    let error_prefix = format!("{name} check failed at https://{place}/{path}");
                    last = Some(why.wrap_err(&error_prefix));
                    left.push((name, place, path));
                }
            }
        }
        waiting = left;
        if waiting.is_empty() {
            break;
        }
        if context.process.kernel.now_us() - since_us >= limit_us {
            let after = format_elapsed(context, since_us);
            for (name, _, _) in &waiting {
                let text = format!("[control-plane-check] {name} is not healthy after {after}");
                context.print_line(text).await?;
            }
            context.print(control_plane_help(&config.cri_socket())).await?;
            return Err(last.unwrap_or_else(|| "the control plane is not healthy".into()));
        }
        context.process.kernel.sleep_us(500_000).await;
    }
    Ok(())
}

fn control_plane_help(socket: &str) -> String {
    format!(
        "
A control plane component may have crashed or exited when started by the container runtime.
To troubleshoot, list all containers using your preferred container runtimes CLI.
Here is one example how you may list all running Kubernetes containers by using crictl:
\t- 'crictl --runtime-endpoint {socket} ps -a | grep kube | grep -v pause'
\tOnce you have found the failing container, you can inspect its logs with:
\t- 'crictl --runtime-endpoint {socket} logs CONTAINERID'

"
    )
}

/// The config hash of a component's static pod, which changes with its manifest.
pub(crate) async fn static_pod_hash(
    context: &Context,
    config: &Config,
    admin: &Client,
    name: &str,
) -> Outcome<String> {
    let pod = format!("{name}-{}", config.node_name());
    let attempt = async || -> Outcome<String> {
        let pod = admin.get_object("Pod", "kube-system", &pod).await?;
        let hash = &pod["metadata"]["annotations"]["kubernetes.io/config.hash"];
        Ok(hash.text().into())
    };
    let error_prefix = format!(
        "failed to obtain static Pod hash for component {name} on Node {}",
        config.node_name()
    );
    poll(context, config.timeout_us("upgradeManifests"), attempt).await.wrap_err(&error_prefix)
}

/// Waits until a component's static pod has a hash other than `before`.
pub(crate) async fn for_hash_change(
    context: &Context,
    config: &Config,
    admin: &Client,
    name: &str,
    before: &str,
) -> Outcome {
    let pod = format!("{name}-{}", config.node_name());
    let limit_us = config.timeout_us("upgradeManifests");
    let attempt = async || -> Outcome {
        let pod = admin.get_object("Pod", "kube-system", &pod).await?;
        if pod["metadata"]["annotations"]["kubernetes.io/config.hash"] == before {
            Err(format!(
                "static Pod hash for component {name} on Node {} did not change after {}",
                config.node_name(),
                format_timeout(limit_us)
            )
            .into())
        } else {
            Ok(())
        }
    };
    poll(context, limit_us, attempt).await
}

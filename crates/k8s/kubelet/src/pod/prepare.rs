//! Prepares a container: its image, command, environment and mounts.

use std::rc::Rc;

use apimachinery::{ResourceExt, Value};

use super::{BACKOFF_MAX_US, BACKOFF_US, PodWorker, resync_delay_us, security};
use crate::containers::{ContainerConfig, Image};
use crate::node::Node;
use crate::volumes::{self, SetupError};

/// The time it takes to pull an image.
const PULL_US: u64 = 800_000;
/// A new pod is synced again sooner, since its sandbox has just been created.
const FIRST_RESYNC_US: u64 = 1_000_000;

impl PodWorker {
    /// Pulls the image. The error is the time of the next attempt.
    pub(super) async fn pull_image(
        self: &Rc<Self>,
        node: &Node,
        name: &str,
        reference: &str,
        attempt: u32,
    ) -> Result<Image, u64> {
        let kernel = node.kernel();
        let (due_us, pause_us) = self.backoffs.borrow().get(name).copied().unwrap_or_default();
        let pulled = Image::pull(reference);
        if let Err(refusal) = &pulled
            && self.has_pull_failed(name)
            && kernel.now_us() < due_us
        {
            let text = format!("Back-off pulling image \"{reference}\"");
            node.record_event(self, name, "BackOff", &text);
            node.record_event(self, name, "Failed", "Error: ImagePullBackOff");
            let text = format!("{text}: ErrImagePull: {}", refusal.kubelet_message());
            self.set_waiting(name, "ImagePullBackOff", &text);
            return Err(kernel.now_us() + resync_delay_us(node));
        }
        if let Ok(image) = &pulled
            && node.has_image(&image.name)
        {
            if attempt == 0 {
                let text = format!(
                    "Container image \"{reference}\" already present on machine and can be accessed by the pod"
                );
                node.record_event(self, name, "Pulled", &text);
            }
            return Ok(image.clone());
        }
        node.record_event(self, name, "Pulling", &format!("Pulling image \"{reference}\""));
        let since_us = kernel.now_us();
        kernel.sleep_us(PULL_US).await;
        match pulled {
            Ok(image) => {
                node.add_image(&image.name);
                let took = golang::duration::format_ns(
                    (kernel.now_us() - since_us).try_into().unwrap_or(0) * 1_000,
                );
                let text = format!(
                    "Successfully pulled image \"{reference}\" in {took} ({took} including waiting). Image size: {} bytes.",
                    image.size()
                );
                node.record_event(self, name, "Pulled", &text);
                Ok(image)
            }
            Err(refusal) => {
                let why = refusal.kubelet_message();
                let text = format!("Failed to pull image \"{reference}\": {why}");
                node.record_event(self, name, "Failed", &text);
                node.record_event(self, name, "Failed", "Error: ErrImagePull");
                let pause_us = if self.has_pull_failed(name) {
                    (pause_us * 2).min(BACKOFF_MAX_US)
                } else {
                    BACKOFF_US
                };
                let look_us =
                    if pause_us == BACKOFF_US { FIRST_RESYNC_US } else { resync_delay_us(node) };
                self.set_waiting(name, "ErrImagePull", &why);
                let now_us = kernel.now_us();
                self.backoffs.borrow_mut().insert(name.into(), (now_us + pause_us, pause_us));
                Err(now_us + look_us)
            }
        }
    }

    /// Whether the last pull for this container failed.
    fn has_pull_failed(&self, name: &str) -> bool {
        self.waiting_reason(name).is_some_and(|(reason, _)| reason.contains("ImagePull"))
    }

    pub(super) async fn build_container_config(
        &self,
        node: &Node,
        pod: &Value,
        container_spec: &Value,
        image: Image,
        attempt: u32,
    ) -> Result<ContainerConfig, SetupError> {
        let env = volumes::container_env(&node.api, pod, container_spec).await?;
        let words = |field: &str| -> Vec<String> {
            let words = container_spec[field].items().iter().filter_map(Value::as_str);
            words.map(|word| volumes::expand_variables(word, &env)).collect()
        };
        let command = words("command");
        let args = words("args");
        // `args` replace the image's command, unless they start with a flag for its program.
        let words = match (command.is_empty(), args.is_empty()) {
            (true, true) => image.entrypoint(),
            (true, false) if args[0].starts_with('-') => {
                image.entrypoint().into_iter().take(1).chain(args).collect()
            }
            _ => command.into_iter().chain(args).collect(),
        };
        let volumes = self.volumes.borrow().clone().unwrap_or_default();
        let Some(sandbox) = self.sandbox.borrow().clone() else {
            return Err(SetupError {
                reason: "CreateContainerError",
                message: "the pod is gone".into(),
            });
        };
        let mut mounts = volumes::container_mounts(&volumes, container_spec, &env)?;
        mounts.extend(volumes::etc_hosts_mount(&**node.kernel(), pod, &self.ip()));
        Ok(ContainerConfig {
            mounts,
            user: security::resolve_user(pod, container_spec)?,
            attributes: security::process_attributes(pod, container_spec),
            host_name: volumes::host_name(&**node.kernel(), pod),
            name: container_spec["name"].text().into(),
            cwd: container_spec["workingDir"].text().into(),
            pod: sandbox,
            image,
            argv: words,
            env,
            attempt,
        })
    }
}

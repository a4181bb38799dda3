//! A container's user, groups, read-only mounts and network, from its security contexts
//! (`kuberuntime/security_context.go`). Every image's own user is root.

use apimachinery::{ResourceExt, Value};
use posix::{Access, Attributes, User, path};

use crate::volumes::{SetupError, as_u32};

/// A setting of the container, or else of its pod.
fn effective_setting<'v>(pod: &'v Value, container: &'v Value, field: &str) -> &'v Value {
    container["securityContext"].get(field).unwrap_or(&pod["spec"]["securityContext"][field])
}

pub(super) fn resolve_user(pod: &Value, container: &Value) -> Result<User, SetupError> {
    let [user, group] =
        ["runAsUser", "runAsGroup"].map(|it| as_u32(effective_setting(pod, container, it)));
    let why = match user {
        None => "container has runAsNonRoot and image will run as root",
        Some(0) => "container's runAsUser breaks non-root policy",
        Some(_) => "",
    };
    if why.is_empty() || *effective_setting(pod, container, "runAsNonRoot") != true {
        return Ok(User { id: user.unwrap_or(0), group: group.unwrap_or(0) });
    }
    let message = format!(
        "{why} (pod: \"{}_{}({})\", container: {})",
        pod.name(),
        pod.namespace(),
        pod.uid(),
        container["name"].text()
    );
    Err(SetupError { reason: "CreateContainerConfigError", message })
}

pub(super) fn process_attributes(pod: &Value, container: &Value) -> Attributes {
    let spec = &pod["spec"];
    let mut attributes = Attributes::default();
    let context = &spec["securityContext"];
    let groups = std::iter::once(&context["fsGroup"]).chain(context["supplementalGroups"].items());
    attributes.groups = groups.filter_map(as_u32).collect();
    attributes.has_private_network = spec["hostNetwork"] != true;
    if container["securityContext"]["readOnlyRootFilesystem"] == true {
        attributes.restrictions =
            vec![("/".into(), Access::ReadOnly), ("/dev".into(), Access::ReadWrite)];
    }
    for mount in container["volumeMounts"].items() {
        // Volumes that the kubelet fills are always read-only.
        let takes_writes = |volume: &Value| {
            volume["name"] == mount["name"]
                && (volume["hostPath"].is_object() || volume["emptyDir"].is_object())
        };
        let is_writable =
            mount["readOnly"] != true && spec["volumes"].items().iter().any(takes_writes);
        let access = if is_writable { Access::ReadWrite } else { Access::ReadOnly };
        attributes.restrictions.push((path::normalise(b"/", mount["mountPath"].text()), access));
    }
    attributes
}

//! Selects the pod and container for `exec`, `attach` and `logs`.

use apimachinery::{ResourceExt, Value};

use crate::client::{Request, encode_query};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::targets::Target;

/// The pod itself, or the first one of a controller or a service.
pub(super) async fn first_for_target(context: &Context, target: Target) -> Outcome<Target> {
    let is_pod = target.resource.kind == "Pod";
    let mut pods = all_for_target(context, target).await?;
    let count = pods.len();
    let pod = pods.remove(0);
    if !is_pod && count > 1 && context.path.ends_with("logs") {
        context.eprint(format!("Found {count} pods, using pod/{}\n", pod.name)).await?;
    }
    Ok(pod)
}

/// Every pod of a controller or a service; there is at least one.
pub(super) async fn all_for_target(context: &Context, target: Target) -> Outcome<Vec<Target>> {
    if target.resource.kind == "Pod" {
        return Ok(vec![target]);
    }
    let selector = match &target.object["spec"]["selector"] {
        selector if selector["matchLabels"].is_object() => &selector["matchLabels"],
        selector => selector,
    };
    let pairs = selector.as_object().into_iter().flatten();
    let pairs = pairs.map(|(name, value)| format!("{name}={}", value.text()));
    let labels = pairs.collect::<Vec<_>>().join(",");
    if labels.is_empty() {
        return Err(format!("no pods of {} are known", target.error_subject()).into());
    }
    let client = context.client().await?;
    let resource = client.resource_by_name(context, "pods").await?;
    let path = format!(
        "{}{}",
        resource.path(&target.namespace),
        encode_query(&[("labelSelector", &labels)])
    );
    let list = client.fetch_object(Request::get(path)).await?;
    let pod = |object: &Value| Target {
        resource: resource.clone(),
        namespace: target.namespace.clone(),
        name: object.name().into(),
        object: object.clone(),
        ..Target::default()
    };
    match list["items"].items().iter().map(pod).collect::<Vec<_>>() {
        pods if pods.is_empty() => Err("timed out waiting for the condition".into()),
        pods => Ok(pods),
    }
}

/// The names of a pod's containers, in the order in which they start.
pub(super) fn container_names(pod: &Target) -> Vec<String> {
    let names = |field: &str| {
        let all = pod.object["spec"][field].items().iter();
        all.filter_map(|container| container["name"].as_str()).map(String::from).collect::<Vec<_>>()
    };
    [names("initContainers"), names("containers"), names("ephemeralContainers")].concat()
}

/// The named container. Defaults to the one in the default-container annotation, or else the pod's
/// first.
pub(super) async fn select_container(
    context: &Context,
    pod: &Target,
    name: &str,
) -> Outcome<String> {
    let spec = &pod.object["spec"];
    let names = |field: &str, note: &str| -> Vec<String> {
        let all = spec[field].items().iter();
        let names = all.filter_map(|container| container["name"].as_str());
        names.map(|name| format!("{name}{note}")).collect()
    };
    let own = names("containers", "");
    let others = [names("initContainers", " (init)"), names("ephemeralContainers", " (ephem)")];
    let all = [&own[..], &others.concat()].concat();
    let is_there = |name: &str| all.iter().any(|other| other.split(' ').next() == Some(name));
    if !name.is_empty() {
        return if is_there(name) {
            Ok(name.into())
        } else {
            Err(Failure::Text(format!(
                "container {name} is not valid for pod {} out of: {}",
                pod.name,
                all.join(", ")
            )))
        };
    }
    let annotation = "kubectl.kubernetes.io/default-container";
    let wanted = pod.object["metadata"]["annotations"].get(annotation).and_then(Value::as_str);
    if let Some(name) = wanted.filter(|name| is_there(name)) {
        return Ok(name.into());
    }
    let Some(first) = own.first() else { return Err("pod has no containers".into()) };
    if all.len() > 1 && !context.flags.bool("quiet") {
        let text = format!("Defaulted container \"{first}\" out of: {}\n", all.join(", "));
        context.eprint(text).await?;
    }
    Ok(first.clone())
}

//! Computes a pod's status: its phase, conditions and container states.

use apimachinery::{ResourceExt, Value};
use client_go::format_timestamp;
use serde_json::json;

use crate::containers::{Container, State};
use crate::pod::PodWorker;

/// Whether a pod's status has the condition `Ready`.
pub(crate) fn is_ready(status: &Value) -> bool {
    status["conditions"].items().iter().any(|it| it["type"] == "Ready" && it["status"] == "True")
}

/// The current status. Timestamps of unchanged parts are kept from `old`, the server's copy.
pub(crate) fn pod_status(pod: &PodWorker, old: &Value, now_us: u64) -> Value {
    let object = pod.object();
    let spec = &object["spec"];
    let of = |field: &str| -> Vec<Value> {
        spec[field]
            .items()
            .iter()
            .map(|container_spec| container_status(pod, container_spec))
            .collect()
    };
    let starting = of("initContainers");
    let main = of("containers");
    let is_initialized = starting.iter().all(|it| it["state"]["terminated"]["exitCode"] == 0);
    let is_ready = !main.is_empty() && main.iter().all(|it| it["ready"] == true);
    let phase = phase(spec, &starting, &main, pod.is_terminating.get() && !pod.is_static);
    let is_running = phase == "Running";
    let conditions = [
        ("PodReadyToStartContainers", pod.has_sandbox()),
        ("Initialized", is_initialized),
        ("Ready", is_ready && is_running),
        ("ContainersReady", is_ready && is_running),
        ("PodScheduled", true),
    ];
    let reason = match phase {
        "Succeeded" => "PodCompleted",
        _ if !is_initialized => "ContainersNotInitialized",
        _ => "ContainersNotReady",
    };
    let unready: Vec<&str> =
        main.iter().filter(|it| it["ready"] != true).map(|it| it["name"].text()).collect();
    let condition = |(kind, is_true): (&str, bool)| {
        let wanted = if is_true { "True" } else { "False" };
        let known = old["conditions"]
            .items()
            .iter()
            .find(|old| old["type"] == kind && old["status"] == wanted);
        let since = known.map_or_else(
            || format_timestamp(now_us).into(),
            |known| known["lastTransitionTime"].clone(),
        );
        let mut new_condition = json!({ "type": kind, "status": wanted, "lastProbeTime": null, "lastTransitionTime": since });
        if !is_true && kind != "PodReadyToStartContainers" {
            new_condition["reason"] = reason.into();
            if phase != "Succeeded" && kind != "Initialized" {
                new_condition["message"] =
                    format!("containers with unready status: [{}]", unready.join(" ")).into();
            }
        }
        new_condition
    };
    let mut status = json!({
        "phase": phase,
        "conditions": conditions.into_iter().map(condition).collect::<Vec<_>>(),
        "containerStatuses": main,
        "hostIP": pod.host_ip,
        "hostIPs": [{ "ip": pod.host_ip }],
        "qosClass": qos_class(spec),
        "startTime": format_timestamp(pod.since_us),
    });
    if !starting.is_empty() {
        status["initContainerStatuses"] = starting.into();
    }
    let ip = pod.ip();
    if !ip.is_empty() {
        status["podIP"] = ip.clone().into();
        status["podIPs"] = json!([{ "ip": ip }]);
    }
    status
}

/// The pod's phase. A terminating pod (`is_over`) restarts no containers.
fn phase(spec: &Value, starting: &[Value], main: &[Value], is_over: bool) -> &'static str {
    let is = |it: &Value, state: &str| !it["state"][state].is_null();
    let restarts = spec["restartPolicy"].as_str().unwrap_or("Always");
    let has_failed =
        |it: &&Value| is(it, "terminated") && it["state"]["terminated"]["exitCode"] != 0;
    if restarts == "Never" && starting.iter().any(|it| has_failed(&it)) {
        return "Failed";
    }
    if starting.iter().any(|it| it["state"]["terminated"]["exitCode"] != 0) {
        return "Pending";
    }
    let has_begun = |it: &Value| !is(it, "waiting") || it["lastState"]["terminated"].is_object();
    if !main.iter().all(has_begun) {
        return "Pending";
    }
    let all_ended = main.iter().all(|it| is(it, "terminated"));
    match (all_ended, main.iter().find(has_failed)) {
        (true, None) if is_over || restarts != "Always" => "Succeeded",
        (true, Some(_)) if is_over || restarts == "Never" => "Failed",
        _ => "Running",
    }
}

/// The QoS class: `Guaranteed` if every container's limits equal its requests.
fn qos_class(spec: &Value) -> &'static str {
    let all = || spec["containers"].items().iter().chain(spec["initContainers"].items());
    let has = |it: &Value, field: &str| {
        it["resources"][field].as_object().is_some_and(|map| !map.is_empty())
    };
    let is_fixed = |it: &Value| {
        let limits = &it["resources"]["limits"];
        let requests = &it["resources"]["requests"];
        let same = |name: &str| {
            !limits[name].is_null() && (requests[name].is_null() || requests[name] == limits[name])
        };
        same("cpu") && same("memory")
    };
    if !all().any(|it| has(it, "limits") || has(it, "requests")) {
        "BestEffort"
    } else if all().all(is_fixed) {
        "Guaranteed"
    } else {
        "Burstable"
    }
}

fn terminated_state(container: &Container) -> Option<Value> {
    let State::Exited { code, finished_us, reason, message } = &*container.state.borrow() else {
        return None;
    };
    let mut state = json!({
        "containerID": format!("containerd://{}", container.id), "exitCode": code, "finishedAt": format_timestamp(*finished_us),
        "reason": reason, "startedAt": format_timestamp(container.started_us),
    });
    if !message.is_empty() {
        state["message"] = message.clone().into();
    }
    Some(state)
}

fn container_status(pod: &PodWorker, container_spec: &Value) -> Value {
    let name = container_spec["name"].text();
    let all = pod.container_instances(name);
    let (newest, before) = match &all[..] {
        [] => (None, None),
        [one] => (Some(one), None),
        [.., before, newest] => (Some(newest), Some(before)),
    };
    let mut last = before.and_then(|it| terminated_state(it));
    let state = match (newest, pod.waiting_reason(name)) {
        // An exited container that is waiting to restart.
        (Some(it), Some((reason, message))) if !it.is_running() => {
            last = terminated_state(it);
            json!({ "waiting": waiting_state(&reason, &message) })
        }
        (Some(it), _) => match terminated_state(it) {
            Some(state) => json!({ "terminated": state }),
            None => json!({ "running": { "startedAt": format_timestamp(it.started_us) } }),
        },
        (None, Some((reason, message))) => json!({ "waiting": waiting_state(&reason, &message) }),
        (None, None) if pod.is_initializing() => {
            json!({ "waiting": { "reason": "PodInitializing" } })
        }
        (None, None) => json!({ "waiting": { "reason": "ContainerCreating" } }),
    };
    let probed =
        newest.filter(|it| it.is_running()).map(|it| pod.probe_status(&it.id)).unwrap_or_default();
    let mut status = json!({
        "name": name,
        "image": newest.map_or(container_spec["image"].text(), |it| &it.config.image.name),
        "imageID": newest.map_or("", |it| &it.config.image.name),
        "lastState": last.map_or_else(|| json!({}), |last| json!({ "terminated": last })),
        "ready": probed.is_ready,
        "restartCount": newest.map_or(0, |it| it.config.attempt),
        "started": probed.has_started,
        "state": state,
    });
    if let Some(newest) = newest {
        status["containerID"] = format!("containerd://{}", newest.id).into();
    }
    status
}

fn waiting_state(reason: &str, message: &str) -> Value {
    match message {
        "" => json!({ "reason": reason }),
        _ => json!({ "reason": reason, "message": message }),
    }
}

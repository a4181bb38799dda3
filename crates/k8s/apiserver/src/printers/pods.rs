//! A pod's row. Its status summarises the states of its containers.

use apimachinery::age::parse_time;
use apimachinery::{ResourceExt, Value};

use super::{NONE, RowSource, text_or};

/// Restart totals over a pod's containers.
#[derive(Default)]
struct RestartStats {
    restarts: i64,
    /// When a restarted container last terminated.
    last_s: Option<i64>,
}

impl RestartStats {
    fn add(&mut self, container: &Value) {
        self.restarts += container["restartCount"].int();
        let ended = &container["lastState"]["terminated"]["finishedAt"];
        self.last_s = self.last_s.max(ended.as_str().and_then(parse_time));
    }
}

pub(super) fn pod_cells(of: &RowSource<'_>) -> Vec<Value> {
    let status = of.status;
    let conditions = status["conditions"].items();
    let mut reason = text_or(&status["reason"], status["phase"].text()).to_string();
    let is_gated = |it: &Value| it["type"] == "PodScheduled" && it["reason"] == "SchedulingGated";
    if conditions.iter().any(is_gated) {
        reason = "SchedulingGated".into();
    }
    let sidecars: Vec<&str> = of.spec["initContainers"]
        .items()
        .iter()
        .filter(|own| own["restartPolicy"] == "Always")
        .map(|own| own["name"].text())
        .collect();
    let total = of.spec["containers"].items().len() + sidecars.len();

    let mut ready = 0;
    let mut all = RestartStats::default();
    let mut lasting = RestartStats::default();
    let mut is_beginning = false;
    for (at, container) in status["initContainerStatuses"].items().iter().enumerate() {
        all.add(container);
        let is_sidecar = sidecars.contains(&container["name"].text());
        if is_sidecar {
            lasting.add(container);
        }
        let is_started = is_sidecar && container["started"] == true;
        if !(has_succeeded(container) || is_started) {
            let count = of.spec["initContainers"].items().len();
            reason = init_status(&container["state"], at, count);
            is_beginning = true;
            break;
        }
        ready += i64::from(!has_succeeded(container) && container["ready"] == true);
    }
    if !is_beginning || is_condition_true(conditions, "Initialized") {
        all = lasting;
        let containers = status["containerStatuses"].items();
        containers.iter().for_each(|container| all.add(container));
        let is_running = |own: &&Value| {
            own["ready"] == true
                && own["state"]["running"].is_object()
                && container_reason(own).is_none()
        };
        let running = containers.iter().filter(is_running).count();
        ready += i64::try_from(running).unwrap_or(0);
        // The first container with a reason takes precedence.
        if let Some(word) = containers.iter().find_map(container_reason) {
            reason = word;
        }
        let failed = |own: &&Value| own["state"]["terminated"]["exitCode"].int() != 0;
        if reason == "Completed" {
            if running > 0 && is_condition_true(conditions, "Ready") {
                reason = "Running".into();
            } else if let Some(word) = containers.iter().find(failed).and_then(container_reason) {
                reason = word;
            } else if running > 0 {
                reason = "NotReady".into();
            }
        }
    }
    let is_done = ["Succeeded", "Failed"].contains(&status["phase"].text());
    if of.is_terminating() && status["reason"] == "NodeLost" {
        reason = "Unknown".into();
    } else if of.is_terminating() && !is_done {
        reason = "Terminating".into();
    }

    let restarts = match all.last_s {
        Some(last_s) if all.restarts != 0 => {
            format!(
                "{} ({} ago)",
                all.restarts,
                apimachinery::age::human_duration(of.now_s - last_s)
            )
        }
        _ => all.restarts.to_string(),
    };
    let gates = of.spec["readinessGates"].items();
    let open = gates
        .iter()
        .filter(|gate| is_condition_true(conditions, gate["conditionType"].text()))
        .count();
    let gates = if gates.is_empty() { NONE.into() } else { format!("{open}/{}", gates.len()) };
    vec![
        format!("{ready}/{total}").into(),
        reason.into(),
        restarts.into(),
        of.age(),
        text_or(&status["podIPs"][0]["ip"], text_or(&status["podIP"], NONE)).into(),
        text_or(&of.spec["nodeName"], NONE).into(),
        text_or(&status["nominatedNodeName"], NONE).into(),
        gates.into(),
    ]
}

fn is_condition_true(conditions: &[Value], kind: &str) -> bool {
    conditions.iter().find(|own| own["type"] == kind).is_some_and(|own| own["status"] == "True")
}

/// Whether a container has exited successfully.
fn has_succeeded(container: &Value) -> bool {
    let ended = &container["state"]["terminated"];
    ended.is_object() && ended["exitCode"].int() == 0
}

/// The status of a pod that is running its init containers.
fn init_status(state: &Value, at: usize, count: usize) -> String {
    let waits = state["waiting"]["reason"].text();
    if state["terminated"].is_object() {
        format!("Init:{}", termination_reason(&state["terminated"]))
    } else if !waits.is_empty() && waits != "PodInitializing" {
        format!("Init:{waits}")
    } else {
        format!("Init:{at}/{count}")
    }
}

/// The reason why a container is waiting or has terminated.
fn container_reason(container: &Value) -> Option<String> {
    let state = &container["state"];
    let waits = state["waiting"]["reason"].text();
    if waits.is_empty() {
        state["terminated"].is_object().then(|| termination_reason(&state["terminated"]))
    } else {
        Some(waits.into())
    }
}

fn termination_reason(ended: &Value) -> String {
    match (ended["reason"].text(), ended["signal"].int()) {
        ("", 0) => format!("ExitCode:{}", ended["exitCode"].int()),
        ("", signal) => format!("Signal:{signal}"),
        (reason, _) => reason.into(),
    }
}

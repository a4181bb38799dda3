//! Rows of workload kinds.

use apimachinery::age::{human_duration, parse_time};
use apimachinery::{ResourceExt, Value};

use super::{
    NONE, RowSource, UNSET, count_items, format_int_or_string, format_labels, format_selector,
    join_texts,
};

pub(super) fn cells(kind: &str, of: &RowSource<'_>) -> Option<Vec<Value>> {
    let RowSource { spec, status, .. } = *of;
    let number = |value: &Value| -> Value { value.int().into() };
    let replicas = || {
        vec![
            number(&spec["replicas"]),
            number(&status["replicas"]),
            number(&status["readyReplicas"]),
        ]
    };
    let ready = || format!("{}/{}", status["readyReplicas"].int(), spec["replicas"].int());
    let (mut cells, template, chosen) = match kind {
        "Deployment" => {
            let counts = [number(&status["updatedReplicas"]), number(&status["availableReplicas"])];
            let cells = [ready().into()].into_iter().chain(counts).chain([of.age()]);
            let chosen = match format_selector(&spec["selector"]) {
                nothing if nothing == NONE => String::new(),
                chosen => chosen,
            };
            (cells.collect(), &spec["template"], Some(chosen))
        }
        "ReplicaSet" => {
            let cells = replicas().into_iter().chain([of.age()]);
            (cells.collect(), &spec["template"], Some(format_selector(&spec["selector"])))
        }
        "ReplicationController" => {
            let cells = replicas().into_iter().chain([of.age()]);
            (cells.collect(), &spec["template"], Some(format_labels(&spec["selector"])))
        }
        "StatefulSet" => (vec![ready().into(), of.age()], &spec["template"], None),
        "DaemonSet" => {
            let counts = [
                "desiredNumberScheduled",
                "currentNumberScheduled",
                "numberReady",
                "updatedNumberScheduled",
                "numberAvailable",
            ];
            let nodes = format_labels(&spec["template"]["spec"]["nodeSelector"]);
            let cells = counts.into_iter().map(|name| number(&status[name]));
            let cells = cells.chain([nodes.into(), of.age()]).collect();
            (cells, &spec["template"], Some(format_selector(&spec["selector"])))
        }
        "Job" => (job_cells(of), &spec["template"], Some(format_selector(&spec["selector"]))),
        "CronJob" => {
            let jobs = &spec["jobTemplate"]["spec"];
            (cron_job_cells(of), &jobs["template"], Some(format_selector(&jobs["selector"])))
        }
        "PodTemplate" => {
            let template = &of.object["template"];
            let labels = format_labels(template.labels());
            (Vec::new(), template, Some(labels))
        }
        "ControllerRevision" => {
            let cells =
                vec![controller_name(of.object).into(), number(&of.object["revision"]), of.age()];
            return Some(cells);
        }
        "PodDisruptionBudget" => {
            let limit = |value: &Value| {
                if value.is_null() { "N/A".into() } else { format_int_or_string(value) }
            };
            let cells = vec![
                limit(&spec["minAvailable"]).into(),
                limit(&spec["maxUnavailable"]).into(),
                number(&status["disruptionsAllowed"]),
                of.age(),
            ];
            return Some(cells);
        }
        _ => return None,
    };
    let containers = template["spec"]["containers"].items();
    let all = |field: &str| join_texts(containers.iter().map(|own| own[field].text()), ",").into();
    cells.extend([all("name"), all("image")]);
    cells.extend(chosen.map(Value::from));
    Some(cells)
}

fn job_cells(of: &RowSource<'_>) -> Vec<Value> {
    let RowSource { spec, status, .. } = *of;
    let done = status["succeeded"].int();
    let at_once = spec["parallelism"].int();
    let completions = match spec["completions"].as_i64() {
        Some(wanted) => format!("{done}/{wanted}"),
        None if at_once > 1 => format!("{done}/1 of {at_once}"),
        None => format!("{done}/1"),
    };
    let time = |field: &str| status[field].as_str().and_then(parse_time);
    let duration = time("startTime")
        .map(|begun_s| human_duration(time("completionTime").unwrap_or(of.now_s) - begun_s))
        .unwrap_or_default();
    let has = |kind: &&str| {
        let condition = status["conditions"].items().iter().find(|own| own["type"] == *kind);
        condition.is_some_and(|own| own["status"] == "True")
    };
    let word = if has(&"Complete") {
        "Complete"
    } else if has(&"Failed") {
        "Failed"
    } else if of.is_terminating() {
        "Terminating"
    } else {
        let others = ["Suspended", "FailureTarget", "SuccessCriteriaMet"];
        others.into_iter().find(has).unwrap_or("Running")
    };
    vec![word.into(), completions.into(), duration.into(), of.age()]
}

fn cron_job_cells(of: &RowSource<'_>) -> Vec<Value> {
    let RowSource { spec, status, .. } = *of;
    let suspended = match spec["suspend"].as_bool() {
        None => UNSET,
        Some(true) => "True",
        Some(false) => "False",
    };
    let last = &status["lastScheduleTime"];
    let last = if last.is_null() { NONE.into() } else { of.time_since(last) };
    vec![
        spec["schedule"].clone(),
        spec["timeZone"].as_str().unwrap_or(NONE).into(),
        suspended.into(),
        count_items(&status["active"]).into(),
        last.into(),
        of.age(),
    ]
}

/// `daemonset.apps/kube-proxy`.
fn controller_name(object: &Value) -> String {
    let owners = object["metadata"]["ownerReferences"].items();
    let Some(owner) = owners.iter().find(|owner| owner["controller"] == true) else {
        return NONE.into();
    };
    let kind = owner["kind"].text().to_lowercase();
    let group = owner["apiVersion"].text().split_once('/').map(|(group, _)| format!(".{group}"));
    format!("{kind}{}/{}", group.unwrap_or_default(), owner["name"].text())
}

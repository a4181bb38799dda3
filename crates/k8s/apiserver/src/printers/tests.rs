//! Compares rows with a real `kubectl get`, and covers states that a healthy cluster never shows.

use apimachinery::Value;
use serde_json::json;

use super::{columns, rows};
use crate::tests::measured;

const NOW_S: i64 = 1_800_000_000;
/// The values were dumped after the tables were printed. In between, a pod moved and the server
/// restarted.
const CHANGED: [&str; 3] = ["nginx", "nginx-r4ddr", "apiserver-wlv32tlttr4jl3gtroqexyxapa"];

/// An object's cells with their column headers.
fn row(object: &Value) -> Vec<(String, String)> {
    let heads = columns(object["kind"].as_str().unwrap()).into_iter();
    let (_, cells) = rows(std::slice::from_ref(object), true, NOW_S).remove(0);
    heads
        .map(|column| column.name.to_uppercase())
        .zip(cells.iter().map(super::format_int_or_string))
        .collect()
}

/// One line of a table, with its headers.
struct Line {
    kind: String,
    cells: Vec<(String, String)>,
}

/// All tables of a transcript.
fn parse_tables(text: &str) -> Vec<Line> {
    let mut word = "";
    let mut heads = Vec::new();
    let mut lines = Vec::new();
    for line in text.lines() {
        if let Some(command) = line.strip_prefix("$ kubectl ") {
            let command = if command.contains("custom-columns") { "" } else { command };
            word = command.strip_prefix("get ").and_then(|it| it.split(' ').next()).unwrap_or("");
            heads.clear();
        } else if line.is_empty() {
            heads.clear();
        } else if ["NAME", "LAST SEEN"].iter().any(|head| line.starts_with(head)) {
            let begins = (0..line.len()).filter(|at| {
                let before = line[..*at].chars().rev().take(2);
                !line[*at..].starts_with(' ') && before.collect::<String>().trim().is_empty()
            });
            let begins = begins.filter(|at| *at != 1);
            heads = begins.map(|at| (at, line[at..].split("  ").next().unwrap())).collect();
        } else if !heads.is_empty() && !word.is_empty() {
            let end = |at: usize| heads.get(at + 1).map_or(line.len(), |(end, _)| *end);
            let cell = |(at, (begins, head)): (usize, &(usize, &str))| {
                (head.to_string(), line[*begins..end(at)].trim().to_string())
            };
            let mut cells: Vec<(String, String)> = heads.iter().enumerate().map(cell).collect();
            let mut kind = word.to_string();
            if let Some((before, name)) = cells[0].1.clone().split_once('/') {
                (kind, cells[0].1) = (before.into(), name.into());
            }
            lines.push(Line { kind, cells });
        }
    }
    lines
}

#[test]
fn rows_are_those_of_a_real_cluster() {
    let objects = measured::objects();
    let mut objects: Vec<Value> = objects.into_iter().map(|(_, object)| object).collect();
    let text = test_support::read_recording("data/golden/kubectl-1.36.txt");
    let kept = |cells: &[(String, String)]| -> Vec<(String, String)> {
        let passing = ["AGE", "LAST SEEN", "NAMESPACE", "LABELS"];
        cells.iter().filter(|(head, _)| !passing.contains(&head.as_str())).cloned().collect()
    };
    let mut same = 0;
    let mut wrong = Vec::new();
    let mut known = std::collections::BTreeSet::new();
    for line in parse_tables(&text) {
        let of_kind =
            apimachinery::resources::find(apimachinery::resources::builtin(), line.kind.as_str());
        let Some(of_kind) = of_kind else { continue };
        let name = line.cells.iter().find(|(head, _)| head == "NAME").map(|(_, name)| name);
        let namespace = line.cells.iter().find(|(head, _)| head == "NAMESPACE").map(|(_, it)| it);
        let is_meant = |object: &&mut Value| {
            object["kind"] == of_kind.kind.as_str()
                && name.is_none_or(|name| object["metadata"]["name"] == name.as_str())
                && namespace.is_none_or(|it| object["metadata"]["namespace"] == it.as_str())
        };
        let wanted = kept(&line.cells);
        let found: Vec<Vec<(String, String)>> = objects
            .iter_mut()
            .filter(is_meant)
            .map(|object| {
                let mut row = row(object);
                row.retain(|(head, _)| wanted.iter().any(|(wanted, _)| wanted == head));
                row
            })
            .collect();
        if found.contains(&wanted) {
            known.insert(of_kind.kind.clone());
            same += 1;
        } else if !found.is_empty() && name.is_none_or(|name| !CHANGED.contains(&name.as_str())) {
            wrong.push(format!("{} {wanted:?}\nis not {:?}", line.kind, found.last()));
        }
    }
    assert!(wrong.is_empty(), "{same} are right\n{}", wrong.join("\n"));
    assert_eq!(
        (same, known.len()),
        (92, 18),
        "rows and kinds that were there to compare: {known:?}"
    );
}

/// A real server also shows only name and age for these.
const PLAIN: [&str; 4] = ["ClusterRole", "CustomResourceDefinition", "LimitRange", "Role"];

#[test]
fn every_kind_has_its_columns() {
    let stored = apimachinery::resources::builtin().iter().filter(|it| !it.directory.is_empty());
    let kinds: std::collections::BTreeSet<&str> = stored.map(|it| it.kind.as_str()).collect();
    let has_own = |kind: &&str| columns(kind)[1].name != "Created At";
    let (own, plain): (Vec<&str>, Vec<&str>) = kinds.into_iter().partition(has_own);
    println!("{} kinds have columns of their own: {}", own.len(), own.join(", "));
    println!("{} have name and age: {}", plain.len(), plain.join(", "));
    assert_eq!(plain, PLAIN);
}

/// An object's cells, joined with `|`.
fn cells(object: Value) -> String {
    let cells: Vec<String> = row(&object).into_iter().map(|(_, cell)| cell).collect();
    cells.join("|")
}

#[test]
fn pod_status_shows_the_blocking_reason() {
    let ended =
        |code: i64, reason: &str| json!({ "terminated": { "exitCode": code, "reason": reason } });
    let waiting = |reason: &str| json!({ "waiting": { "reason": reason } });
    let running = json!({ "running": { "startedAt": "2027-01-15T07:00:00Z" } });
    let ready = json!([{ "type": "Ready", "status": "True" }]);
    for (phase, init, states, more, word) in [
        ("Pending", json!([]), vec![], json!({}), "0/1|Pending"),
        (
            "Pending",
            json!([]),
            vec![waiting("ContainerCreating")],
            json!({}),
            "0/1|ContainerCreating",
        ),
        (
            "Pending",
            json!([]),
            vec![waiting("ImagePullBackOff")],
            json!({}),
            "0/1|ImagePullBackOff",
        ),
        (
            "Running",
            json!([]),
            vec![waiting("CrashLoopBackOff")],
            json!({}),
            "0/1|CrashLoopBackOff",
        ),
        (
            "Running",
            json!([]),
            vec![running.clone()],
            json!({ "conditions": ready }),
            "1/1|Running",
        ),
        ("Succeeded", json!([]), vec![ended(0, "Completed")], json!({}), "0/1|Completed"),
        ("Failed", json!([]), vec![ended(1, "Error")], json!({}), "0/1|Error"),
        ("Failed", json!([]), vec![ended(137, "")], json!({}), "0/1|ExitCode:137"),
        ("Failed", json!([]), vec![], json!({ "reason": "Evicted" }), "0/1|Evicted"),
        ("Pending", json!([running]), vec![waiting("PodInitializing")], json!({}), "0/1|Init:0/1"),
        ("Pending", json!([ended(1, "Error")]), vec![], json!({}), "0/1|Init:Error"),
        (
            "Pending",
            json!([waiting("CrashLoopBackOff")]),
            vec![],
            json!({}),
            "0/1|Init:CrashLoopBackOff",
        ),
    ] {
        let state = |state: &Value| json!({ "name": "a", "state": state, "ready": !state["running"].is_null(), "restartCount": 0 });
        let init: Vec<Value> = init.as_array().unwrap().iter().map(state).collect();
        let init_specs: Vec<Value> = init.iter().map(|_| json!({ "name": "a" })).collect();
        let mut status = more.clone();
        status["phase"] = phase.into();
        status["initContainerStatuses"] = init.into();
        status["containerStatuses"] = states.iter().map(state).collect();
        let pod = json!({
            "kind": "Pod",
            "metadata": { "name": "p", "creationTimestamp": "2027-01-15T08:00:00Z" },
            "spec": { "containers": [{ "name": "c" }], "initContainers": init_specs },
            "status": status,
        });
        let row = format!("p|{word}|0|0s|<none>|<none>|<none>|<none>");
        assert_eq!(cells(pod.clone()), row);
        let mut leaving = pod;
        leaving["metadata"]["deletionTimestamp"] = "2027-01-15T08:00:00Z".into();
        let is_done = ["Succeeded", "Failed"].contains(&phase);
        assert_eq!(cells(leaving).contains("|Terminating|"), !is_done);
    }
}

#[test]
fn restart_count_shows_the_time_of_the_last_restart() {
    let ended = json!({ "terminated": { "exitCode": 1, "finishedAt": "2027-01-15T07:59:07Z" } });
    let container = json!({
        "name": "c", "ready": true, "restartCount": 8, "state": { "running": {} }, "lastState": ended,
    });
    let pod = json!({
        "kind": "Pod",
        "metadata": { "name": "p", "creationTimestamp": "2027-01-15T05:00:00Z" },
        "spec": { "containers": [{ "name": "c" }], "nodeName": "node01" },
        "status": { "phase": "Running", "podIP": "10.0.0.7", "containerStatuses": [container] },
    });
    assert_eq!(cells(pod), "p|1/1|Running|8 (53s ago)|3h|10.0.0.7|node01|<none>|<none>");
}

#[test]
fn unrecorded_kinds_follow_the_upstream_printers() {
    let born = "2027-01-15T07:58:30Z";
    for (mut object, row) in [
        (
            json!({ "kind": "Service", "spec": { "type": "LoadBalancer", "clusterIP": "10.96.0.9", "ports": [
                { "port": 80, "nodePort": 31_868, "protocol": "TCP" },
            ] } }),
            "x|LoadBalancer|10.96.0.9|<pending>|80:31868/TCP|90s|<none>",
        ),
        (
            json!({ "kind": "Node", "metadata": { "labels": { "node-role.kubernetes.io/control-plane": "" } },
                "spec": { "unschedulable": true },
                "status": { "conditions": [{ "type": "Ready", "status": "Unknown" }],
                    "nodeInfo": { "kubeletVersion": "v1.37.2" } } }),
            "x|NotReady,SchedulingDisabled|control-plane|90s|v1.37.2|<none>|<none>|<unknown>|<unknown>|<unknown>",
        ),
        (
            json!({ "kind": "PersistentVolumeClaim", "spec": { "volumeName": "pv1", "storageClassName": "fast" },
                "status": { "phase": "Bound", "accessModes": ["ReadWriteOnce"], "capacity": { "storage": "1Gi" } } }),
            "x|Bound|pv1|1Gi|RWO|fast|<unset>|90s|<unset>",
        ),
        (
            json!({ "kind": "Job", "spec": { "completions": 3, "template": {} },
                "status": { "succeeded": 1, "startTime": "2027-01-15T07:59:00Z" } }),
            "x|Running|1/3|60s|90s|||<none>",
        ),
        (
            json!({ "kind": "CronJob", "spec": { "schedule": "* * * * *", "suspend": false } }),
            "x|* * * * *|<none>|False|0|<none>|90s|||<none>",
        ),
        (
            json!({ "kind": "HorizontalPodAutoscaler", "spec": { "minReplicas": 1, "maxReplicas": 4,
                "scaleTargetRef": { "kind": "Deployment", "name": "web" }, "metrics": [{ "type": "Resource",
                    "resource": { "name": "cpu", "target": { "averageUtilization": 80 } } }] } }),
            "x|Deployment/web|cpu: <unknown>/80%|1|4|0|90s",
        ),
        (
            json!({ "kind": "ResourceQuota", "status": {
                "hard": { "limits.cpu": "2", "pods": "10" }, "used": { "pods": "3" } } }),
            "x|pods: 3/10|limits.cpu: 0/2|90s",
        ),
        (
            json!({ "kind": "PodDisruptionBudget", "spec": { "maxUnavailable": "25%" } }),
            "x|N/A|25%|0|90s",
        ),
        (
            json!({ "kind": "StorageClass", "provisioner": "a/b", "metadata": { "annotations": {
            "storageclass.kubernetes.io/is-default-class": "true" } } }),
            "x (default)|a/b|Delete|Immediate|false|90s",
        ),
        (json!({ "kind": "LimitRange" }), "x|2027-01-15T07:58:30Z"),
    ] {
        object["metadata"]["name"] = "x".into();
        object["metadata"]["creationTimestamp"] = born.into();
        assert_eq!(cells(object), row);
    }
}

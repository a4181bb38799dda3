//! The containers of a pod or template: images, ports, state, probes, environment, mounts.

use apimachinery::Value;
use golang::quote::quote;

use super::page::Page;
use super::resources;
use super::time::date;
use super::value::{fields, int, items, show, text, texts, truth};

/// The differences between describing a pod and describing a template.
pub(super) struct Setting<'a> {
    /// The pod, for resolving `fieldRef` values.
    pub(super) pod: Option<&'a Value>,
    pub(super) statuses: &'a Value,
    /// The extra indent of a template. Container names get half of it.
    pub(super) space: &'a str,
}

pub(super) fn describe(page: &mut Page, title: &str, containers: &Value, setting: &Setting<'_>) {
    let containers = items(containers);
    let none = if containers.is_empty() { " <none>" } else { "" };
    page.line(0, format!("{}{title}:{none}", setting.space));
    for container in containers {
        let name = text(&container["name"]);
        let status = items(setting.statuses).iter().find(|status| status["name"] == name);
        let indent = if setting.space.is_empty() { "" } else { " " };
        page.line(1, format!("{indent}{name}:"));
        basics(page, container, status);
        for (title, field) in [("Command", "command"), ("Args", "args")] {
            let words = texts(&container[field]);
            if !words.is_empty() {
                page.line(2, format!("{title}:"));
                let lines = words.into_iter().flat_map(|word| word.split('\n'));
                lines.for_each(|line| page.line(3, line));
            }
        }
        if let Some(status) = status {
            state(page, "State", &status["state"]);
            if !status["lastState"]["terminated"].is_null() {
                state(page, "Last State", &status["lastState"]);
            }
            page.field(2, "Ready", truth(&status["ready"]));
            page.field(2, "Restart Count", int(&status["restartCount"]));
        }
        requirements(page, 2, &container["resources"]);
        for (title, field) in [
            ("Liveness", "livenessProbe"),
            ("Readiness", "readinessProbe"),
            ("Startup", "startupProbe"),
        ] {
            if !container[field].is_null() {
                page.field(2, title, probe(&container[field]));
            }
        }
        environment(page, container, setting.pod);
        mounts(page, container);
    }
}

fn basics(page: &mut Page, container: &Value, status: Option<&Value>) {
    if let Some(status) = status {
        page.field(2, "Container ID", text(&status["containerID"]));
    }
    page.field(2, "Image", text(&container["image"]));
    if let Some(status) = status {
        page.field(2, "Image ID", text(&status["imageID"]));
    }
    for (title, field) in [("Port", "containerPort"), ("Host Port", "hostPort")] {
        let ports = items(&container["ports"]).iter().map(|port| {
            let number = format!("{}/{}", int(&port[field]), text(&port["protocol"]));
            match text(&port["name"]) {
                "" => number,
                name => format!("{number} ({name})"),
            }
        });
        match &ports.collect::<Vec<_>>()[..] {
            [] => page.field(2, title, "<none>"),
            [port] => page.field(2, title, port),
            ports => page.field(2, &format!("{title}s"), ports.join(", ")),
        }
    }
    let profile = &container["securityContext"]["seccompProfile"];
    if !profile.is_null() {
        page.field(2, "SeccompProfile", text(&profile["type"]));
        if profile["type"] == "Localhost" {
            page.field(3, "LocalhostProfile", text(&profile["localhostProfile"]));
        }
    }
}

fn state(page: &mut Page, title: &str, state: &Value) {
    let (running, waiting, ended) = (&state["running"], &state["waiting"], &state["terminated"]);
    if !running.is_null() {
        page.field(2, title, "Running");
        page.field(3, "Started", date(&running["startedAt"]));
    } else if ended.is_null() || !waiting.is_null() {
        page.field(2, title, "Waiting");
        if !text(&waiting["reason"]).is_empty() {
            page.field(3, "Reason", text(&waiting["reason"]));
        }
    } else {
        page.field(2, title, "Terminated");
        for (title, field) in [("Reason", "reason"), ("Message", "message")] {
            if !text(&ended[field]).is_empty() {
                page.field(3, title, text(&ended[field]));
            }
        }
        page.field(3, "Exit Code", int(&ended["exitCode"]));
        if int(&ended["signal"]) > 0 {
            page.field(3, "Signal", int(&ended["signal"]));
        }
        page.field(3, "Started", date(&ended["startedAt"]));
        page.field(3, "Finished", date(&ended["finishedAt"]));
    }
}

/// Limits and requests.
pub(super) fn requirements(page: &mut Page, level: usize, requirements: &Value) {
    for (title, field) in [("Limits", "limits"), ("Requests", "requests")] {
        if fields(&requirements[field]).next().is_some() {
            page.line(level, format!("{title}:"));
        }
        for (name, amount) in fields(&requirements[field]) {
            page.field(level + 1, name, resources::canonical(amount));
        }
    }
}

fn probe(probe: &Value) -> String {
    let number = |field: &str| int(&probe[field]);
    let numbers = format!(
        "delay={}s timeout={}s period={}s successThreshold={} failureThreshold={}",
        number("initialDelaySeconds"),
        number("timeoutSeconds"),
        number("periodSeconds"),
        number("successThreshold"),
        number("failureThreshold"),
    );
    let (http, tcp, grpc) = (&probe["httpGet"], &probe["tcpSocket"], &probe["grpc"]);
    if !probe["exec"].is_null() {
        let command = match &probe["exec"]["command"] {
            Value::Null => "[]".into(),
            command => show(command),
        };
        return format!("exec {command} {numbers}");
    }
    if !http.is_null() {
        let (host, path) = (text(&http["host"]), text(&http["path"]));
        let host = if host.contains(':') { format!("[{host}]") } else { host.to_string() };
        let port = show(&http["port"]);
        let scheme = match text(&http["scheme"]).to_lowercase() {
            scheme if scheme.is_empty() => scheme,
            scheme => scheme + ":",
        };
        let slash = if path.is_empty() || path.starts_with('/') { "" } else { "/" };
        return format!("http-get {scheme}//{host}:{port}{slash}{path} {numbers}");
    }
    if !tcp.is_null() {
        return format!("tcp-socket {}:{} {numbers}", text(&tcp["host"]), show(&tcp["port"]));
    }
    if !grpc.is_null() {
        return format!("grpc <pod>:{} {} {numbers}", int(&grpc["port"]), text(&grpc["service"]));
    }
    format!("unknown {numbers}")
}

fn environment(page: &mut Page, container: &Value, pod: Option<&Value>) {
    let sources = items(&container["envFrom"]);
    if !sources.is_empty() {
        page.line(2, "Environment Variables from:");
    }
    for source in sources {
        let (kind, from) = match &source["configMapRef"] {
            Value::Null => ("Secret", &source["secretRef"]),
            from => ("ConfigMap", from),
        };
        let prefix = match text(&source["prefix"]) {
            "" => String::new(),
            prefix => format!(" with prefix '{prefix}'"),
        };
        let optional = from["optional"] == true;
        page.line(3, format!("{}\t{kind}{prefix}\tOptional: {optional}", text(&from["name"])));
    }
    let variables = items(&container["env"]);
    page.line(2, if variables.is_empty() { "Environment:\t<none>" } else { "Environment:" });
    for variable in variables {
        let (name, from) = (text(&variable["name"]), &variable["valueFrom"]);
        if from.is_null() {
            for (index, line) in text(&variable["value"]).split('\n').enumerate() {
                let name = if index == 0 { format!("{name}:") } else { String::new() };
                page.line(3, format!("{name}\t{line}"));
            }
            continue;
        }
        let (field, resource) = (&from["fieldRef"], &from["resourceFieldRef"]);
        if !field.is_null() {
            let path = text(&field["fieldPath"]);
            let value = pod.map(|pod| field_ref_value(pod, path)).unwrap_or_default();
            page.line(3, format!("{name}:\t{value} ({}:{path})", text(&field["apiVersion"])));
        } else if !resource.is_null() {
            let value = resources::of_container(container, resource);
            page.line(3, format!("{name}:\t{value} ({})", text(&resource["resource"])));
        } else {
            let (from, words) = match &from["secretKeyRef"] {
                Value::Null => (&from["configMapKeyRef"], "of config map"),
                from => (from, "in secret"),
            };
            let (key, object) = (text(&from["key"]), text(&from["name"]));
            let optional = from["optional"] == true;
            let value =
                format!("<set to the key '{key}' {words} '{object}'>\tOptional: {optional}");
            page.line(3, format!("{name}:\t{value}"));
        }
    }
}

/// The value of a downward API `fieldRef`, for the fields that kubectl resolves.
fn field_ref_value(pod: &Value, path: &str) -> String {
    let metadata = &pod["metadata"];
    let map = |field: &str| {
        let pairs = fields(&metadata[field]);
        let lines = pairs.map(|(key, value)| format!("{key}={}", quote(text(value).as_bytes())));
        lines.collect::<Vec<_>>().join("\n")
    };
    match path {
        "metadata.name" | "metadata.namespace" | "metadata.uid" => {
            text(&metadata[&path["metadata.".len()..]]).into()
        }
        "metadata.labels" => map("labels"),
        "metadata.annotations" => map("annotations"),
        _ => {
            let one = path.strip_prefix("metadata.").and_then(|path| path.strip_suffix("']"));
            let one = one.and_then(|path| path.split_once("['"));
            one.map(|(field, key)| text(&metadata[field][key]).to_string()).unwrap_or_default()
        }
    }
}

fn mounts(page: &mut Page, container: &Value) {
    let sorted = |list: &'static str, key: &'static str| {
        let mut entries: Vec<&Value> = items(&container[list]).iter().collect();
        entries.sort_by_key(|entry| text(&entry[key]));
        entries
    };
    let mounts = sorted("volumeMounts", "mountPath");
    let none = if mounts.is_empty() { "\t<none>" } else { "" };
    page.line(2, format!("Mounts:{none}"));
    for mount in mounts {
        let access = if mount["readOnly"] == true { "ro" } else { "rw" };
        let part = match text(&mount["subPath"]) {
            "" => String::new(),
            path => format!(",path={}", quote(path.as_bytes())),
        };
        let (path, name) = (text(&mount["mountPath"]), text(&mount["name"]));
        page.line(3, format!("{path} from {name} ({access}{part})"));
    }
    let devices = sorted("volumeDevices", "devicePath");
    if !devices.is_empty() {
        page.line(2, format!("Devices:{none}"));
    }
    for device in devices {
        page.line(3, format!("{} from {}", text(&device["devicePath"]), text(&device["name"])));
    }
}

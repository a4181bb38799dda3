//! The containers of a pod or template: images, ports, state, probes, environment, mounts.

use apimachinery::{ResourceExt, Value};
use golang::quote::quote;

use super::description::Description;
use super::resources;
use super::time::format_date;
use super::value::{format_bool, format_value, sorted_fields, string_list};

/// The differences between describing a pod and describing a template.
pub(super) struct DescribeOptions<'a> {
    /// The pod, for resolving `fieldRef` values.
    pub(super) pod: Option<&'a Value>,
    pub(super) statuses: &'a Value,
    /// The extra indent of a template. Container names get half of it.
    pub(super) indent: &'a str,
}

pub(super) fn describe(
    page: &mut Description,
    title: &str,
    containers: &Value,
    setting: &DescribeOptions<'_>,
) {
    let containers = containers.items();
    let none = if containers.is_empty() { " <none>" } else { "" };
    page.write_line(0, format!("{}{title}:{none}", setting.indent));
    for container in containers {
        let name = container["name"].text();
        let status = setting.statuses.items().iter().find(|status| status["name"] == name);
        let indent = if setting.indent.is_empty() { "" } else { " " };
        page.write_line(1, format!("{indent}{name}:"));
        write_basic_info(page, container, status);
        for (title, field) in [("Command", "command"), ("Args", "args")] {
            let words = string_list(&container[field]);
            if !words.is_empty() {
                page.write_line(2, format!("{title}:"));
                let lines = words.into_iter().flat_map(|word| word.split('\n'));
                lines.for_each(|line| page.write_line(3, line));
            }
        }
        if let Some(status) = status {
            write_state(page, "State", &status["state"]);
            if !status["lastState"]["terminated"].is_null() {
                write_state(page, "Last State", &status["lastState"]);
            }
            page.write_field(2, "Ready", format_bool(&status["ready"]));
            page.write_field(2, "Restart Count", status["restartCount"].int());
        }
        write_resources(page, 2, &container["resources"]);
        for (title, field) in [
            ("Liveness", "livenessProbe"),
            ("Readiness", "readinessProbe"),
            ("Startup", "startupProbe"),
        ] {
            if !container[field].is_null() {
                page.write_field(2, title, format_probe(&container[field]));
            }
        }
        write_env(page, container, setting.pod);
        write_mounts(page, container);
    }
}

fn write_basic_info(page: &mut Description, container: &Value, status: Option<&Value>) {
    if let Some(status) = status {
        page.write_field(2, "Container ID", status["containerID"].text());
    }
    page.write_field(2, "Image", container["image"].text());
    if let Some(status) = status {
        page.write_field(2, "Image ID", status["imageID"].text());
    }
    for (title, field) in [("Port", "containerPort"), ("Host Port", "hostPort")] {
        let ports = container["ports"].items().iter().map(|port| {
            let number = format!("{}/{}", port[field].int(), port["protocol"].text());
            match port["name"].text() {
                "" => number,
                name => format!("{number} ({name})"),
            }
        });
        match &ports.collect::<Vec<_>>()[..] {
            [] => page.write_field(2, title, "<none>"),
            [port] => page.write_field(2, title, port),
            ports => page.write_field(2, &format!("{title}s"), ports.join(", ")),
        }
    }
    let profile = &container["securityContext"]["seccompProfile"];
    if !profile.is_null() {
        page.write_field(2, "SeccompProfile", profile["type"].text());
        if profile["type"] == "Localhost" {
            page.write_field(3, "LocalhostProfile", profile["localhostProfile"].text());
        }
    }
}

fn write_state(page: &mut Description, title: &str, state: &Value) {
    let running = &state["running"];
    let waiting = &state["waiting"];
    let ended = &state["terminated"];
    if !running.is_null() {
        page.write_field(2, title, "Running");
        page.write_field(3, "Started", format_date(&running["startedAt"]));
    } else if ended.is_null() || !waiting.is_null() {
        page.write_field(2, title, "Waiting");
        if !waiting["reason"].text().is_empty() {
            page.write_field(3, "Reason", waiting["reason"].text());
        }
    } else {
        page.write_field(2, title, "Terminated");
        for (title, field) in [("Reason", "reason"), ("Message", "message")] {
            if !ended[field].text().is_empty() {
                page.write_field(3, title, ended[field].text());
            }
        }
        page.write_field(3, "Exit Code", ended["exitCode"].int());
        if ended["signal"].int() > 0 {
            page.write_field(3, "Signal", ended["signal"].int());
        }
        page.write_field(3, "Started", format_date(&ended["startedAt"]));
        page.write_field(3, "Finished", format_date(&ended["finishedAt"]));
    }
}

/// Limits and requests.
pub(super) fn write_resources(page: &mut Description, level: usize, requirements: &Value) {
    for (title, field) in [("Limits", "limits"), ("Requests", "requests")] {
        if sorted_fields(&requirements[field]).next().is_some() {
            page.write_line(level, format!("{title}:"));
        }
        for (name, amount) in sorted_fields(&requirements[field]) {
            page.write_field(level + 1, name, resources::format_quantity(amount));
        }
    }
}

fn format_probe(probe: &Value) -> String {
    let number = |field: &str| probe[field].int();
    let numbers = format!(
        "delay={}s timeout={}s period={}s successThreshold={} failureThreshold={}",
        number("initialDelaySeconds"),
        number("timeoutSeconds"),
        number("periodSeconds"),
        number("successThreshold"),
        number("failureThreshold"),
    );
    let http = &probe["httpGet"];
    let tcp = &probe["tcpSocket"];
    let grpc = &probe["grpc"];
    if !probe["exec"].is_null() {
        let command = match &probe["exec"]["command"] {
            Value::Null => "[]".into(),
            command => format_value(command),
        };
        return format!("exec {command} {numbers}");
    }
    if !http.is_null() {
        let host = http["host"].text();
        let path = http["path"].text();
        let host = if host.contains(':') { format!("[{host}]") } else { host.to_string() };
        let port = format_value(&http["port"]);
        let scheme = match http["scheme"].text().to_lowercase() {
            scheme if scheme.is_empty() => scheme,
            scheme => scheme + ":",
        };
        let slash = if path.is_empty() || path.starts_with('/') { "" } else { "/" };
        return format!("http-get {scheme}//{host}:{port}{slash}{path} {numbers}");
    }
    if !tcp.is_null() {
        return format!(
            "tcp-socket {}:{} {numbers}",
            tcp["host"].text(),
            format_value(&tcp["port"])
        );
    }
    if !grpc.is_null() {
        return format!("grpc <pod>:{} {} {numbers}", grpc["port"].int(), grpc["service"].text());
    }
    format!("unknown {numbers}")
}

fn write_env(page: &mut Description, container: &Value, pod: Option<&Value>) {
    let sources = container["envFrom"].items();
    if !sources.is_empty() {
        page.write_line(2, "Environment Variables from:");
    }
    for source in sources {
        let (kind, from) = match &source["configMapRef"] {
            Value::Null => ("Secret", &source["secretRef"]),
            from => ("ConfigMap", from),
        };
        let prefix = match source["prefix"].text() {
            "" => String::new(),
            prefix => format!(" with prefix '{prefix}'"),
        };
        let optional = from["optional"] == true;
        page.write_line(
            3,
            format!("{}\t{kind}{prefix}\tOptional: {optional}", from["name"].text()),
        );
    }
    let variables = container["env"].items();
    page.write_line(2, if variables.is_empty() { "Environment:\t<none>" } else { "Environment:" });
    for variable in variables {
        let name = variable["name"].text();
        let from = &variable["valueFrom"];
        if from.is_null() {
            for (index, line) in variable["value"].text().split('\n').enumerate() {
                let name = if index == 0 { format!("{name}:") } else { String::new() };
                page.write_line(3, format!("{name}\t{line}"));
            }
            continue;
        }
        let field = &from["fieldRef"];
        let resource = &from["resourceFieldRef"];
        if !field.is_null() {
            let path = field["fieldPath"].text();
            let value = pod.map(|pod| field_ref_value(pod, path)).unwrap_or_default();
            page.write_line(3, format!("{name}:\t{value} ({}:{path})", field["apiVersion"].text()));
        } else if !resource.is_null() {
            let value = resources::resource_field_value(container, resource);
            page.write_line(3, format!("{name}:\t{value} ({})", resource["resource"].text()));
        } else {
            let (from, words) = match &from["secretKeyRef"] {
                Value::Null => (&from["configMapKeyRef"], "of config map"),
                from => (from, "in secret"),
            };
            let key = from["key"].text();
            let object = from["name"].text();
            let optional = from["optional"] == true;
            let value =
                format!("<set to the key '{key}' {words} '{object}'>\tOptional: {optional}");
            page.write_line(3, format!("{name}:\t{value}"));
        }
    }
}

/// The value of a downward API `fieldRef`, for the fields that kubectl resolves.
fn field_ref_value(pod: &Value, path: &str) -> String {
    let metadata = &pod["metadata"];
    let map = |field: &str| {
        let pairs = sorted_fields(&metadata[field]);
        let lines = pairs.map(|(key, value)| format!("{key}={}", quote(value.text().as_bytes())));
        lines.collect::<Vec<_>>().join("\n")
    };
    match path {
        "metadata.name" | "metadata.namespace" | "metadata.uid" => {
            metadata[&path["metadata.".len()..]].text().into()
        }
        "metadata.labels" => map("labels"),
        "metadata.annotations" => map("annotations"),
        _ => {
            let one = path.strip_prefix("metadata.").and_then(|path| path.strip_suffix("']"));
            let one = one.and_then(|path| path.split_once("['"));
            one.map(|(field, key)| metadata[field][key].text().to_string()).unwrap_or_default()
        }
    }
}

fn write_mounts(page: &mut Description, container: &Value) {
    let sorted = |list: &'static str, key: &'static str| {
        let mut entries: Vec<&Value> = container[list].items().iter().collect();
        entries.sort_by_key(|entry| entry[key].text());
        entries
    };
    let mounts = sorted("volumeMounts", "mountPath");
    let none = if mounts.is_empty() { "\t<none>" } else { "" };
    page.write_line(2, format!("Mounts:{none}"));
    for mount in mounts {
        let access = if mount["readOnly"] == true { "ro" } else { "rw" };
        let part = match mount["subPath"].text() {
            "" => String::new(),
            path => format!(",path={}", quote(path.as_bytes())),
        };
        let path = mount["mountPath"].text();
        let name = mount["name"].text();
        page.write_line(3, format!("{path} from {name} ({access}{part})"));
    }
    let devices = sorted("volumeDevices", "devicePath");
    if !devices.is_empty() {
        page.write_line(2, format!("Devices:{none}"));
    }
    for device in devices {
        page.write_line(
            3,
            format!("{} from {}", device["devicePath"].text(), device["name"].text()),
        );
    }
}

//! The control plane's static pods in `/etc/kubernetes/manifests` (`phases/controlplane`,
//! `phases/etcd`). [`arguments`] builds their command lines.

mod arguments;

use apimachinery::{ResourceExt, Value, yaml};
use serde_json::{Map, json};

use crate::config::{Argument, Config, EXTERNAL_FILES, string_list};
use crate::context::{Context, KUBERNETES_DIR};
use crate::failure::Outcome;

pub(crate) const API_SERVER: &str = "kube-apiserver";
pub(crate) const CONTROLLER_MANAGER: &str = "kube-controller-manager";
pub(crate) const SCHEDULER: &str = "kube-scheduler";
pub(crate) const ETCD: &str = "etcd";
pub(crate) const CONTROL_PLANE: [&str; 3] = [API_SERVER, CONTROLLER_MANAGER, SCHEDULER];

/// Directories that the system's CA certificates may link into. They are mounted if they exist.
const CA_DIRS: [&str; 5] = [
    "/etc/pki/ca-trust",
    "/etc/pki/tls/certs",
    "/etc/ca-certificates",
    "/usr/share/ca-certificates",
    "/usr/local/share/ca-certificates",
];

/// A probe's failure threshold and timing.
struct ProbeTiming {
    failures: u64,
    delay_s: u64,
    period_s: u64,
}

const LIVENESS: ProbeTiming = ProbeTiming { failures: 8, delay_s: 10, period_s: 10 };
const READINESS: ProbeTiming = ProbeTiming { failures: 3, delay_s: 0, period_s: 1 };

/// A component's health endpoint.
struct HealthEndpoint {
    host: String,
    port: u64,
    scheme: &'static str,
}

impl HealthEndpoint {
    fn build_probe(&self, path: &str, timing: &ProbeTiming) -> Value {
        let mut probe = json!({
            "failureThreshold": timing.failures,
            "httpGet": { "path": path, "port": "probe-port", "scheme": self.scheme },
            "periodSeconds": timing.period_s,
            "timeoutSeconds": 15,
        });
        if timing.delay_s > 0 {
            probe["initialDelaySeconds"] = timing.delay_s.into();
        }
        // A component that listens on all interfaces is probed at the pod's IP.
        if !["0.0.0.0", "::", ""].contains(&self.host.as_str()) {
            probe["httpGet"]["host"] = self.host.as_str().into();
        }
        probe
    }
}

/// A host path mounted into a container.
struct Mount {
    name: String,
    host_path: String,
    path: String,
    is_read_only: bool,
    kind: String,
}

impl Mount {
    fn new(name: &str, path: &str, is_read_only: bool, kind: &str) -> Mount {
        let name = name.to_string();
        let kind = kind.to_string();
        let path = path.to_string();
        Mount { name, host_path: path.clone(), path, is_read_only, kind }
    }

    fn directory(name: &str, path: &str) -> Mount {
        Mount::new(name, path, true, "DirectoryOrCreate")
    }
}

/// The value of a flag that the configuration sets.
fn find_argument(arguments: &[Argument], name: &str) -> Option<String> {
    arguments.iter().rev().find(|(own, _)| own == name).map(|(_, value)| value.clone())
}

fn health_endpoint(config: &Config, name: &str) -> HealthEndpoint {
    let own = arguments::extra_args(config, name);
    let local = || "127.0.0.1".to_string();
    match name {
        API_SERVER => HealthEndpoint {
            host: config.advertise_address(),
            port: config.port(),
            scheme: "HTTPS",
        },
        CONTROLLER_MANAGER | SCHEDULER => HealthEndpoint {
            host: find_argument(&own, "bind-address").unwrap_or_else(local),
            port: if name == SCHEDULER { 10_259 } else { 10_257 },
            scheme: "HTTPS",
        },
        _ => {
            let url = find_argument(&own, "listen-metrics-urls").unwrap_or_default();
            let url = url.split(',').next().unwrap_or_default();
            let (scheme, place) = url.split_once("://").unwrap_or_default();
            let (host, port) = place.rsplit_once(':').unwrap_or((place, ""));
            HealthEndpoint {
                host: if host.is_empty() { local() } else { host.into() },
                port: port.parse().unwrap_or(2_381),
                scheme: if scheme == "https" { "HTTPS" } else { "HTTP" },
            }
        }
    }
}

fn mounts(context: &Context, config: &Config, name: &str) -> Vec<Mount> {
    let dir = config.certificates_dir();
    let kubeconfig = |file: &str| {
        Mount::new("kubeconfig", &format!("{KUBERNETES_DIR}/{file}"), true, "FileOrCreate")
    };
    let mut mounts = match name {
        ETCD => vec![
            Mount::new("etcd-data", &config.etcd_data_dir(), false, "DirectoryOrCreate"),
            Mount::new("etcd-certs", &format!("{dir}/etcd"), false, "DirectoryOrCreate"),
        ],
        SCHEDULER => vec![kubeconfig("scheduler.conf")],
        _ => {
            let mut mounts = vec![
                Mount::directory("ca-certs", "/etc/ssl/certs"),
                Mount::directory("k8s-certs", &dir),
            ];
            let existing = CA_DIRS.into_iter().filter(|path| context.exists(path));
            mounts
                .extend(existing.map(|path| Mount::directory(&path[1..].replace('/', "-"), path)));
            if name == CONTROLLER_MANAGER {
                mounts.push(kubeconfig("controller-manager.conf"));
            } else if let Some(external) = config.external_etcd() {
                let mut dirs: Vec<&str> = EXTERNAL_FILES
                    .iter()
                    .filter_map(|field| Some(external[field].as_str()?.rsplit_once('/')?.0))
                    .collect();
                dirs.sort_unstable();
                for (at, dir) in dirs.into_iter().enumerate() {
                    if !mounts.iter().any(|mount| dir.starts_with(&mount.path)) {
                        mounts.push(Mount::directory(&format!("etcd-certs-{at}"), dir));
                    }
                }
            }
            mounts
        }
    };
    let extra = arguments::component_config(config, name)["extraVolumes"].as_array().cloned();
    for volume in extra.unwrap_or_default() {
        let text = |field: &str| volume[field].string();
        mounts.retain(|mount| mount.name != text("name"));
        mounts.push(Mount {
            name: text("name"),
            host_path: text("hostPath"),
            path: text("mountPath"),
            is_read_only: volume["readOnly"] == true,
            kind: text("pathType"),
        });
    }
    if name != ETCD {
        mounts.sort_by(|a, b| a.name.cmp(&b.name));
    }
    mounts
}

/// Variables that the configuration sets, by name.
fn extra_envs(config: &Config, name: &str) -> Vec<Value> {
    let all = arguments::component_config(config, name)["extraEnvs"].as_array().cloned();
    let mut all = all.unwrap_or_default();
    all.sort_by_key(|variable| variable["name"].to_string());
    all
}

/// The pod of a program of the control plane.
pub(crate) fn build_static_pod(context: &Context, config: &Config, name: &str) -> Value {
    let health = health_endpoint(config, name);
    let (alive, ready) = match name {
        CONTROLLER_MANAGER => ("/healthz", None),
        _ => ("/livez", Some("/readyz")),
    };
    // etcd's startup probe checks readiness; the others check liveness.
    let started = if name == ETCD { "/readyz" } else { alive };
    let start_s = config.timeout_us("controlPlaneComponentHealthCheck") / 1_000_000;
    let starting = ProbeTiming { failures: start_s.div_ceil(10), delay_s: 10, period_s: 10 };
    let (cpu, memory) = match name {
        API_SERVER => ("250m", None),
        CONTROLLER_MANAGER => ("200m", None),
        _ => ("100m", (name == ETCD).then_some("100Mi")),
    };
    let mut requests = json!({ "cpu": cpu });
    if let Some(memory) = memory {
        requests["memory"] = memory.into();
    }
    let mounts = mounts(context, config, name);
    let inside = |mount: &Mount| {
        let mut inside = json!({ "mountPath": mount.path, "name": mount.name });
        if mount.is_read_only {
            inside["readOnly"] = true.into();
        }
        inside
    };
    let outside = |mount: &Mount| {
        json!({
            "hostPath": { "path": mount.host_path, "type": mount.kind },
            "name": mount.name,
        })
    };
    let mut volumes: Vec<&Mount> = mounts.iter().collect();
    volumes.sort_by(|a, b| a.name.cmp(&b.name));
    let mut container = json!({
        "command": arguments::command_line(context, config, name),
        "image": config.image(name),
        "imagePullPolicy": "IfNotPresent",
        "livenessProbe": health.build_probe(alive, &LIVENESS),
        "name": name,
        "ports": [{ "containerPort": health.port, "name": "probe-port", "protocol": "TCP" }],
        "resources": { "requests": requests },
        "startupProbe": health.build_probe(started, &starting),
        "volumeMounts": mounts.iter().map(inside).collect::<Vec<_>>(),
    });
    if let Some(ready) = ready {
        container["readinessProbe"] = health.build_probe(ready, &READINESS);
    }
    let variables = extra_envs(config, name);
    if !variables.is_empty() {
        container["env"] = variables.into();
    }
    let mut metadata = json!({
        "labels": { "component": name, "tier": "control-plane" },
        "name": name,
        "namespace": "kube-system",
    });
    let annotation = match name {
        API_SERVER => Some(("kube-apiserver.advertise-address.endpoint", api_endpoint(config))),
        ETCD => Some(("etcd.advertise-client-urls", arguments::client_url(config))),
        _ => None,
    };
    if let Some((name, value)) = annotation {
        let name = format!("kubeadm.kubernetes.io/{name}");
        metadata["annotations"] = Map::from_iter([(name, Value::from(value))]).into();
    }
    json!({
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": metadata,
        "spec": {
            "containers": [container],
            "hostNetwork": true,
            "priority": 2_000_001_000,
            "priorityClassName": "system-node-critical",
            "securityContext": { "seccompProfile": { "type": "RuntimeDefault" } },
            "volumes": volumes.into_iter().map(outside).collect::<Vec<_>>(),
        },
        "status": {},
    })
}

/// `172.30.1.2:6443`.
pub(crate) fn api_endpoint(config: &Config) -> String {
    format!("{}:{}", config.advertise_address(), config.port())
}

/// Writes a component's manifest into a directory.
pub(crate) fn write(context: &Context, config: &Config, dir: &str, name: &str) -> Outcome {
    let pod = yaml::write(&build_static_pod(context, config, name));
    context.write_file(&format!("{dir}/{name}.yaml"), pod, 0o600)
}

/// The program and its flags in a manifest.
pub(crate) fn container_command(manifest: &Value) -> Vec<String> {
    string_list(&manifest["spec"]["containers"][0]["command"])
}

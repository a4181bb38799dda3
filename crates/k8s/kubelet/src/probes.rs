//! Startup, liveness and readiness probes (`pkg/kubelet/prober`).
//!
//! Programs that the lab implements are really probed; stub services always pass. Left out: gRPC
//! probes, and lifecycle hooks.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use apimachinery::{ResourceExt, Value};
use certs::{ConnectError, start_handshake};
use pki::handshake::ClientConfig;
use posix::{CallResult, Process};
use prost::Message;
use proto::Metadata;
use proto::http::{METHOD, Request, Response};

use crate::containers::{Container, exec};

/// A container's probe results.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ProbeStatus {
    pub(crate) has_started: bool,
    pub(crate) is_ready: bool,
}

/// By containers' ids.
pub(crate) type Results = RefCell<BTreeMap<String, ProbeStatus>>;

/// Why a probe failed.
type ProbeError = String;

/// A probe and its settings.
struct Probe<'c> {
    spec: &'c Value,
    period_us: u64,
    failures_max: u64,
}

impl<'c> Probe<'c> {
    fn from_container(container: &'c Value, name: &str) -> Option<Probe<'c>> {
        let spec = Some(&container[name]).filter(|spec| spec.is_object())?;
        let number = |field: &str, fallback: u64| {
            spec[field].as_u64().filter(|n| *n > 0).unwrap_or(fallback)
        };
        Some(Probe {
            spec,
            period_us: number("periodSeconds", 10) * 1_000_000,
            failures_max: number("failureThreshold", 3),
        })
    }

    fn initial_delay_us(&self) -> u64 {
        self.spec["initialDelaySeconds"].as_u64().unwrap_or(0) * 1_000_000
    }
}

/// A probe outcome that the pod worker must handle.
pub(crate) enum ProbeEvent {
    /// A probe failed; record an event.
    Unhealthy(String),
    /// This kind of probe reached its failure threshold; restart the container.
    Failed(&'static str),
    Changed,
}

/// Probes a container until it exits, and reports changes.
pub(crate) async fn run_probes(
    process: Process,
    container_spec: Value,
    container: Rc<Container>,
    ip: String,
    results: Rc<Results>,
    on_event: impl Fn(ProbeEvent),
) {
    let kernel = process.kernel.clone();
    let set = |change: &dyn Fn(&mut ProbeStatus)| {
        let before = results.borrow().get(&container.id).copied().unwrap_or_default();
        let mut after = before;
        change(&mut after);
        if after != before {
            results.borrow_mut().insert(container.id.clone(), after);
            on_event(ProbeEvent::Changed);
        }
    };
    if let Some(startup) = Probe::from_container(&container_spec, "startupProbe") {
        kernel.sleep_us(startup.initial_delay_us()).await;
        let mut failures = 0;
        while let Err(why) =
            probe_with_timeout(&process, &startup, &container_spec, &container, &ip).await
        {
            if !container.is_running() {
                return;
            }
            on_event(ProbeEvent::Unhealthy(format!("Startup probe failed: {why}")));
            failures += 1;
            if failures >= startup.failures_max {
                return on_event(ProbeEvent::Failed("startup"));
            }
            kernel.sleep_us(startup.period_us).await;
        }
    }
    set(&|it| it.has_started = true);
    let liveness = Probe::from_container(&container_spec, "livenessProbe");
    let readiness = Probe::from_container(&container_spec, "readinessProbe");
    if readiness.is_none() {
        set(&|it| it.is_ready = true);
    }
    let started_us = kernel.now_us();
    let due = |probe: &Option<Probe<'_>>| {
        probe.as_ref().map(|probe| started_us + probe.initial_delay_us())
    };
    let mut live_us = due(&liveness);
    let mut ready_us = due(&readiness);
    let mut not_live = 0;
    let mut not_ready = 0;
    while container.is_running() {
        let Some(next_us) = live_us.into_iter().chain(ready_us).min() else { return };
        kernel.clock().sleep_until_us(next_us).await;
        if !container.is_running() {
            return;
        }
        if let (Some(probe), Some(due_us)) =
            (&readiness, ready_us.filter(|due_us| *due_us <= next_us))
        {
            ready_us = Some(due_us + probe.period_us);
            match probe_with_timeout(&process, probe, &container_spec, &container, &ip).await {
                Ok(()) => {
                    not_ready = 0;
                    set(&|it| it.is_ready = true);
                }
                Err(why) if container.is_running() => {
                    not_ready += 1;
                    on_event(ProbeEvent::Unhealthy(format!("Readiness probe failed: {why}")));
                    if not_ready >= probe.failures_max {
                        set(&|it| it.is_ready = false);
                    }
                }
                Err(_) => return,
            }
        }
        if let (Some(probe), Some(due_us)) =
            (&liveness, live_us.filter(|due_us| *due_us <= next_us))
        {
            live_us = Some(due_us + probe.period_us);
            match probe_with_timeout(&process, probe, &container_spec, &container, &ip).await {
                Ok(()) => not_live = 0,
                Err(why) if container.is_running() => {
                    not_live += 1;
                    on_event(ProbeEvent::Unhealthy(format!("Liveness probe failed: {why}")));
                    if not_live >= probe.failures_max {
                        return on_event(ProbeEvent::Failed("liveness"));
                    }
                }
                Err(_) => return,
            }
        }
        // A probe may have taken longer than its period.
        let now_us = kernel.now_us();
        live_us = live_us.map(|due_us| due_us.max(now_us));
        ready_us = ready_us.map(|due_us| due_us.max(now_us));
    }
}

async fn probe_with_timeout(
    process: &Process,
    probe: &Probe<'_>,
    container_spec: &Value,
    container: &Container,
    ip: &str,
) -> Result<(), ProbeError> {
    let seconds = probe.spec["timeoutSeconds"].as_u64().filter(|s| *s > 0).unwrap_or(1);
    let attempt = probe_once(process, probe.spec, container_spec, container, ip);
    let mut attempt = std::pin::pin!(attempt);
    let mut limit = std::pin::pin!(process.kernel.sleep_us(seconds * 1_000_000));
    std::future::poll_fn(|cx| {
        if let std::task::Poll::Ready(answer) = attempt.as_mut().poll(cx) {
            return std::task::Poll::Ready(answer);
        }
        limit.as_mut().poll(cx).map(|()| {
            Err("context deadline exceeded (Client.Timeout exceeded while awaiting headers)".into())
        })
    })
    .await
}

async fn probe_once(
    process: &Process,
    probe: &Value,
    container_spec: &Value,
    container: &Container,
    ip: &str,
) -> Result<(), ProbeError> {
    if probe["exec"].is_object() {
        let words: Vec<String> = probe["exec"]["command"]
            .items()
            .iter()
            .filter_map(Value::as_str)
            .map(String::from)
            .collect();
        let running = exec(&process.kernel, container, &words).map_err(|missing| missing.text())?;
        return match running.run().await.status() {
            0 => Ok(()),
            _ => Err(String::new()),
        };
    }
    if container.config.image.is_stub() {
        return Ok(());
    }
    let get = &probe["httpGet"];
    let target = if get.is_object() { get } else { &probe["tcpSocket"] };
    let Some(port) = resolve_port(&target["port"], container_spec) else { return Ok(()) };
    let host = Some(target["host"].text()).filter(|host| !host.is_empty()).unwrap_or(ip);
    let address = format!("{host}:{port}");
    let is_secure = get["scheme"].text() == "HTTPS";
    let path = Some(get["path"].text()).filter(|path| !path.is_empty()).unwrap_or("/");
    let url = format!("{}://{address}{path}", if is_secure { "https" } else { "http" });
    let refused = || format!("Get \"{url}\": dial tcp {address}: connect: connection refused");
    let mut metadata = Metadata::default();
    if is_secure {
        // The kubelet does not verify the certificate.
        metadata.tls_session = match start_handshake(process, &address).await {
            Ok(server) => server.finish(process, &ClientConfig::default()).await.ok(),
            Err(ConnectError::NoTls) => None,
            Err(ConnectError::Refused) => return Err(refused()),
            Err(_) => return Err(format!("Get \"{url}\": EOF")),
        };
    }
    let headers = vec![proto::http::Header::new("User-Agent", "kube-probe/1.37")];
    let request =
        Request { method: "GET".into(), target: path.into(), headers, ..Request::default() };
    match process.kernel.call(&address, METHOD, metadata, request.encode_to_vec().into()).await {
        CallResult::Refused => Err(refused()),
        _ if !get.is_object() => Ok(()),
        CallResult::Reply(Ok(answer)) => match Response::decode(answer).map(|answer| answer.status)
        {
            Ok(200..400) => Ok(()),
            Ok(status) => Err(format!("HTTP probe failed with statuscode: {status}")),
            Err(_) => Err(format!("Get \"{url}\": EOF")),
        },
        _ => Err(format!("Get \"{url}\": EOF")),
    }
}

/// A number, or the name of one of the container's ports.
fn resolve_port(port: &Value, container_spec: &Value) -> Option<u64> {
    let name = port.as_str();
    let named = || {
        container_spec["ports"].items().iter().find(|own| own["name"].as_str() == name)?["containerPort"]
            .as_u64()
    };
    port.as_u64().or_else(|| name?.parse().ok()).or_else(named)
}

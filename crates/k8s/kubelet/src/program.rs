//! The kubelet's entry point and sync loop.

use std::pin::pin;
use std::rc::Rc;
use std::task::Poll;

use client_go::{Api, Informers};
use posix::{Exit, Notify, Process, ToolResult};

use crate::bootstrap;
use crate::config::Config;
use crate::klog::log;
use crate::manifests::Manifests;
use crate::node::Node;
use crate::{report, server};

/// The polling interval of the static pod directory.
const POLL_US: u64 = 1_000_000;

const START_US: u64 = 20_000;

/// Stops the kubelet's tasks however the program exits.
struct ShutdownGuard(Rc<Node>);

impl Drop for ShutdownGuard {
    fn drop(&mut self) {
        report::unregister(&self.0);
        self.0.shut_down();
    }
}

pub(crate) async fn run(process: Process) -> ToolResult {
    if process.text_arguments().first().is_some_and(|word| word == "--version") {
        return process.print("Kubernetes v1.37.2\n").await.map(|()| 0);
    }
    let mut config = Config::load(&process).await?;
    let kernel = process.kernel.clone();
    if config.node_ip.is_empty() {
        config.node_ip = kernel.resolve(&config.name).unwrap_or_else(|| "127.0.0.1".into());
    }
    let containers = crate::containers::runtime(&*kernel);
    // containerd may have been started at the same moment.
    kernel.sleep_us(START_US).await;
    if containers.servers.get() == 0 {
        let text = "failed to run Kubelet: validate service connection: validate CRI v1 runtime API for endpoint \
                    \"unix:///run/containerd/containerd.sock\": rpc error: code = Unavailable desc = connection error: \
                    desc = \"transport: Error while dialing: dial unix /run/containerd/containerd.sock: connect: no such \
                    file or directory\"";
        process.note_failure(posix::FailureKind::Runtime, text);
        log(&process, 'E', "run.go:72", "command failed", &[("err", text)]).await;
        return Ok(1);
    }
    log(&process, 'I', "server.go:525", "Kubelet version", &[("kubeletVersion", "v1.37.2")]).await;
    bootstrap::ensure_serving_cert(&process, &config);
    let mut manifests = Manifests::default();
    if config.is_standalone() {
        if let Some(webhook) = config.webhook {
            let text =
                format!("failed to run Kubelet: no client provided, cannot use webhook {webhook}");
            log(&process, 'E', "run.go:72", "command failed", &[("err", &text)]).await;
            return Ok(1);
        }
        log(&process, 'I', "server.go:655", "Standalone mode, no API client", &[]).await;
        return run_standalone(&process, &config, &mut manifests).await.map(|()| 0);
    }
    if bootstrap::is_needed(&process, &config).await? {
        run_standalone(&process, &config, &mut manifests).await?;
    }
    let server =
        client_go::Flags::new(&[("master", &config.master), ("kubeconfig", &config.kubeconfig)]);
    let server = server.client_config(&process).await?;
    let api = Rc::new(Api::new(kernel.clone(), &server, crate::node::NAME));
    if config.name != process.host_name() {
        api.set_node(&config.name);
    }
    let notify = Rc::new(Notify::default());
    let node = Node::new(process.clone(), config.clone(), api.clone(), &notify);
    let running = ShutdownGuard(node.clone());
    server::start(&node).await.map_err(|()| Exit(1))?;
    let _followed = Informers::new(&api, &[&node.pods]);
    node.spawn(node.clone().run_heartbeats());
    node.spawn(node.clone().send_updates());
    let certificate = server.client_certificate().filter(|_| config.rotates_certificates);
    node.spawn(bootstrap::rotate_certificate(process.clone(), config, api.clone()));
    process.proc.notify_ready();
    let expiry = async {
        match certificate {
            Some(certificate) => {
                bootstrap::wait_for_fatal_expiry(&process, certificate, &api).await
            }
            None => std::future::pending().await,
        }
    };
    sync_until(&running.0, &mut manifests, expiry).await;
    Ok(1)
}

/// Runs static pods without an API server: for ever in standalone mode, and otherwise until the TLS
/// bootstrap completes, since the API server may be one of them.
async fn run_standalone(
    process: &Process,
    config: &Config,
    manifests: &mut Manifests,
) -> Result<(), Exit> {
    let offline_api =
        Api::new(process.kernel.clone(), &client_go::Config::default(), crate::node::NAME);
    let notify = Rc::new(Notify::default());
    let running =
        ShutdownGuard(Node::new(process.clone(), config.clone(), Rc::new(offline_api), &notify));
    server::start(&running.0).await.map_err(|()| Exit(1))?;
    process.proc.notify_ready();
    let certificate = async {
        if config.is_standalone() {
            std::future::pending().await
        } else {
            bootstrap::run(process, config).await
        }
    };
    sync_until(&running.0, manifests, certificate).await;
    Ok(())
}

/// Runs the sync loop until `end` completes.
async fn sync_until(node: &Rc<Node>, manifests: &mut Manifests, end: impl Future<Output = ()>) {
    let mut end = pin!(end);
    let mut pods = pin!(sync_loop(node, manifests));
    std::future::poll_fn(|cx| match end.as_mut().poll(cx) {
        Poll::Pending => pods.as_mut().poll(cx),
        ready => ready,
    })
    .await
}

/// The sync loop. Never returns.
async fn sync_loop(node: &Rc<Node>, manifests: &mut Manifests) {
    let process = &node.process;
    let dir = &node.config.static_pod_dir;
    let runtime = node.runtime.clone();
    let notify = node.notify.clone();
    node.spawn(async move {
        let mut before = runtime.notify.generation();
        loop {
            runtime.notify.notified_since(before).await;
            before = runtime.notify.generation();
            notify.notify_all();
        }
    });
    report::register(node);
    let mut look_us = 0;
    loop {
        let before = node.notify.generation();
        if !dir.is_empty() && process.kernel.now_us() >= look_us {
            manifests.poll(process, dir, &node.config.name).await;
            node.manifest_files.replace(manifests.files());
            look_us = process.kernel.now_us() + POLL_US;
        }
        node.sync_pods(&manifests.pods());
        node.wait_for_change(&node.notify, before, Some(look_us).filter(|_| !dir.is_empty())).await;
        node.pods.throttle(&*process.kernel).await;
    }
}

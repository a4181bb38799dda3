//! `kube-controller-manager`. Its controllers run concurrently, and each reconciles again whenever
//! any watched object changes.

use std::rc::Rc;
use std::task::Poll;

use client_go::{Api, Flags, HealthServer, Informers, Store, TaskGroup, wait_for_cache_sync};
use posix::{LocalFuture, Notify, Process, ToolResult};

use crate::certificates::Authority;
use crate::election::{Candidate, Election};
use crate::state::ControllerState;
use crate::{
    accounts, bootstrap_signer, certificates, cronjobs, daemonsets, deployments, endpoints,
    garbage_collector, jobs, namespaces, nodeipam, nodes, podgc, replicasets, role_aggregation,
    statefulsets, tainteviction, tokens,
};

/// The informer caches and the controllers' in-memory state.
pub(crate) struct Stores {
    pub(crate) accounts: Rc<Store>,
    pub(crate) cronjobs: Rc<Store>,
    pub(crate) daemonsets: Rc<Store>,
    pub(crate) deployments: Rc<Store>,
    /// CSINode objects.
    pub(crate) csi_nodes: Rc<Store>,
    pub(crate) endpoints: Rc<Store>,
    pub(crate) jobs: Rc<Store>,
    pub(crate) leases: Rc<Store>,
    pub(crate) config_maps: Rc<Store>,
    pub(crate) state: ControllerState,
    pub(crate) namespaces: Rc<Store>,
    pub(crate) nodes: Rc<Store>,
    pub(crate) pods: Rc<Store>,
    pub(crate) replicasets: Rc<Store>,
    pub(crate) csrs: Rc<Store>,
    pub(crate) revisions: Rc<Store>,
    pub(crate) roles: Rc<Store>,
    pub(crate) secrets: Rc<Store>,
    pub(crate) services: Rc<Store>,
    pub(crate) slices: Rc<Store>,
    pub(crate) statefulsets: Rc<Store>,
}

const NAME: &str = "kube-controller-manager";
/// The health check port.
const PORT: u16 = 10257;
/// Flags that end with a dash have no effect here.
const FLAGS: &[&str] = &[
    "allocate-node-cidrs",
    "authentication-kubeconfig-",
    "authorization-kubeconfig-",
    "bind-address",
    "client-ca-file-",
    "cluster-cidr",
    "cluster-name-",
    "cluster-signing-cert-file",
    "cluster-signing-key-file",
    "controllers",
    "kubeconfig",
    "leader-elect",
    "master",
    "node-monitor-grace-period",
    "requestheader-client-ca-file-",
    "root-ca-file",
    "secure-port",
    "service-account-private-key-file-",
    "service-cluster-ip-range",
    "use-service-account-credentials",
];
/// The resync period, which detects timeouts such as expired node leases.
const RESYNC_US: u64 = 5_000_000;

pub(crate) async fn run(process: Process) -> ToolResult {
    let flags = Flags::parse(&process, FLAGS).await?;
    let address = flags.client_config(&process).await?;
    let _health = HealthServer::serve(&process, &flags, PORT).await?;
    let api = Rc::new(Api::new(process.kernel.clone(), &address, NAME));
    if flags.get("leader-elect") == Some("false") {
        return run_controllers(&process, &flags, api).await;
    }
    let candidate = Candidate {
        name: NAME,
        component: NAME,
        lost_location: "controllermanager.go:413",
        lost_message: "leaderelection lost/stopped",
        release_on_cancel: false,
    };
    let election = Election::new(&process, &api, candidate);
    election.acquire(&process).await?;
    match election.run_as_leader(&process, run_controllers(&process, &flags, api)).await? {
        Some(status) => Ok(status),
        None => election.log_leadership_lost(&process).await,
    }
}

/// The controllers themselves, which never end.
async fn run_controllers(process: &Process, flags: &Flags, api: Rc<Api>) -> ToolResult {
    let notify = Rc::new(Notify::default());
    // Lease renewals are too frequent to trigger reconciles. The resync detects expired leases.
    let quiet = Rc::new(Notify::default());
    let stores = Stores {
        accounts: Store::new("v1", "ServiceAccount", &notify),
        cronjobs: Store::new("batch/v1", "CronJob", &notify),
        daemonsets: Store::new("apps/v1", "DaemonSet", &notify),
        deployments: Store::new("apps/v1", "Deployment", &notify),
        csi_nodes: Store::new("storage.k8s.io/v1", "CSINode", &notify),
        endpoints: Store::new("v1", "Endpoints", &notify),
        jobs: Store::new("batch/v1", "Job", &notify),
        leases: Store::new("coordination.k8s.io/v1", "Lease", &quiet),
        config_maps: Store::new("v1", "ConfigMap", &notify),
        state: ControllerState::new(process, flags).await?,
        namespaces: Store::new("v1", "Namespace", &notify),
        nodes: Store::new("v1", "Node", &notify),
        pods: Store::new("v1", "Pod", &notify),
        replicasets: Store::new("apps/v1", "ReplicaSet", &notify),
        csrs: Store::new("certificates.k8s.io/v1", "CertificateSigningRequest", &notify),
        revisions: Store::new("apps/v1", "ControllerRevision", &notify),
        roles: Store::new("rbac.authorization.k8s.io/v1", "ClusterRole", &notify),
        secrets: Store::new("v1", "Secret", &notify),
        services: Store::new("v1", "Service", &notify),
        slices: Store::new("discovery.k8s.io/v1", "EndpointSlice", &notify),
        statefulsets: Store::new("apps/v1", "StatefulSet", &notify),
    };
    let all = [
        &stores.accounts,
        &stores.cronjobs,
        &stores.daemonsets,
        &stores.deployments,
        &stores.csi_nodes,
        &stores.endpoints,
        &stores.jobs,
        &stores.config_maps,
        &stores.namespaces,
        &stores.nodes,
        &stores.pods,
        &stores.replicasets,
        &stores.csrs,
        &stores.revisions,
        &stores.roles,
        &stores.secrets,
        &stores.services,
        &stores.slices,
        &stores.statefulsets,
    ];
    let _followed = Informers::new(&api, &[&all[..], &[&stores.leases]].concat());
    wait_for_cache_sync(&notify, &all).await;
    wait_for_cache_sync(&quiet, &[&stores.leases]).await;
    accounts::reconcile(&api, &stores).await;
    let root_ca = namespaces::read_root_ca(process.files(), flags.get("root-ca-file"));
    let flag = |name: &str| flags.get(name).unwrap_or_default();
    let certificate = flag("cluster-signing-cert-file");
    let key = flag("cluster-signing-key-file");
    let signer = Authority::load(process.files(), certificate, key);
    let grace = flags.get("node-monitor-grace-period").unwrap_or(nodes::GRACE);
    let Ok(grace_ns) = golang::duration::parse_ns(grace) else {
        let text =
            format!("Error: invalid argument {grace:?} for \"--node-monitor-grace-period\" flag\n");
        process.eprint(text).await?;
        return Ok(1);
    };
    let grace_s = grace_ns / 1_000_000_000;
    let site = Rc::new(ControllerContext { api, notify, stores, root_ca, signer, grace_s });
    let mut running = TaskGroup::new(process.kernel.clone());
    CONTROLLERS.iter().for_each(|controller| running.spawn(site.clone().run(*controller)));
    let is_on = |names: [&str; 2]| flag("controllers").split(',').any(|it| names.contains(&it));
    if is_on(bootstrap_signer::NAMES) {
        running.spawn(
            site.clone().run(|it| Box::pin(bootstrap_signer::reconcile(&it.api, &it.stores))),
        );
    }
    if is_on(tokens::NAMES) {
        running.spawn(site.run(|it| Box::pin(tokens::reconcile(&it.api, &it.stores))));
    }
    std::future::pending().await
}

/// The context shared by all controllers.
struct ControllerContext {
    api: Rc<Api>,
    notify: Rc<Notify>,
    stores: Stores,
    /// The root CA certificate published to pods.
    root_ca: String,
    signer: Option<Authority>,
    /// The node monitor grace period.
    grace_s: i64,
}

/// Runs one reconcile pass.
type Controller = fn(&ControllerContext) -> LocalFuture<'_, ()>;

const CONTROLLERS: [Controller; 18] = [
    |it| Box::pin(accounts::reconcile(&it.api, &it.stores)),
    |it| Box::pin(namespaces::reconcile(&it.api, &it.stores)),
    |it| Box::pin(namespaces::create_default_accounts(&it.api, &it.stores)),
    |it| Box::pin(namespaces::publish_root_ca(&it.api, &it.stores, &it.root_ca)),
    |it| Box::pin(deployments::reconcile(&it.api, &it.stores)),
    |it| Box::pin(replicasets::reconcile(&it.api, &it.stores)),
    |it| Box::pin(daemonsets::reconcile(&it.api, &it.stores)),
    |it| Box::pin(statefulsets::reconcile(&it.api, &it.stores)),
    |it| Box::pin(jobs::reconcile(&it.api, &it.stores)),
    |it| Box::pin(cronjobs::reconcile(&it.api, &it.stores)),
    |it| Box::pin(nodes::reconcile(&it.api, &it.stores, it.grace_s)),
    |it| Box::pin(nodeipam::reconcile(&it.api, &it.stores)),
    |it| Box::pin(tainteviction::reconcile(&it.api, &it.stores)),
    |it| Box::pin(podgc::reconcile(&it.api, &it.stores)),
    |it| Box::pin(certificates::reconcile(&it.api, &it.stores, it.signer.as_ref())),
    |it| Box::pin(endpoints::reconcile(&it.api, &it.stores)),
    |it| Box::pin(garbage_collector::reconcile(&it.api, &it.stores)),
    |it| Box::pin(role_aggregation::reconcile(&it.api, &it.stores)),
];

impl ControllerContext {
    /// Runs a controller's reconcile loop.
    async fn run(self: Rc<Self>, controller: Controller) {
        loop {
            let before = self.notify.generation();
            controller(&self).await;
            self.wait_for_change(before).await;
            self.stores.pods.throttle(&*self.api.kernel).await;
        }
    }

    /// Resolves on the first change after ring count `before`, or at the next resync.
    async fn wait_for_change(&self, before: u64) {
        let clock = self.api.kernel.clock();
        let mut changed = std::pin::pin!(self.notify.notified_since(before));
        let mut timer = std::pin::pin!(clock.sleep_until_us(clock.now_us() + RESYNC_US));
        std::future::poll_fn(|cx| match changed.as_mut().poll(cx) {
            Poll::Pending => timer.as_mut().poll(cx),
            ready => ready,
        })
        .await;
    }
}

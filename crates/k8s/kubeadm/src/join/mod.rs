//! `kubeadm join`: adds a worker or control plane node (`cmd/join.go`) in phases, each also
//! available as a subcommand.
//!
//! It finds the cluster ([`discovery`]), fetches the shared configuration, and starts the kubelet
//! ([`node`]), which requests a certificate with a token (TLS bootstrap) and writes `kubelet.conf`.
//! [`control_plane`] has the phases that workers skip, and [`phases`] lists all of them. With
//! `--dry-run` the cluster is only read, and files go to a temporary directory. Left out: patches.

mod config;
mod control_plane;
mod discovery;
mod node;
mod phases;

use std::cell::RefCell;
use std::rc::Rc;

use apimachinery::{ResourceExt, Value};

pub(crate) use phases::{FLAGS, PHASES};

use crate::api::Client;
use crate::config::{Config, string_list};
use crate::context::{ADMIN_KUBECONFIG, Context};
use crate::dry_run;
use crate::failure::{Outcome, WrapErr};
use crate::init::Checks;
use crate::workflow::{self, Phase};

const WORKER_DONE: &str = "
This node has joined the cluster:
* Certificate signing request was sent to apiserver and a response was received.
* The Kubelet was informed of the new secure connection details.

Run 'kubectl get nodes' on the control-plane to see this node join the cluster.

";
const CONTROL_PLANE_DONE: &str = "
This node has joined the cluster and a new control plane instance was created:

* Certificate signing request was sent to apiserver and approval was received.
* The Kubelet was informed of the new secure connection details.
* Control plane label and taint were applied to the new node.
* The Kubernetes control plane instances scaled up.
* A new etcd member was added to the local/stacked etcd cluster.

To start administering your cluster from this node, you need to run the following as a regular user:

\tmkdir -p $HOME/.kube
\tsudo cp -i /etc/kubernetes/admin.conf $HOME/.kube/config
\tsudo chown $(id -u):$(id -g) $HOME/.kube/config

Run 'kubectl get nodes' to see this node join the cluster.

";

/// The state shared by all phases. Data from the cluster is fetched on first use.
pub(crate) struct Join {
    context: Rc<Context>,
    /// `JoinConfiguration`.
    join: Value,
    /// The output directory of a dry run.
    dry_run_dir: Option<String>,
    /// The bootstrap kubeconfig from discovery.
    kubeconfig: RefCell<Option<Value>>,
    config: RefCell<Option<Config>>,
}

impl Join {
    async fn new(context: Rc<Context>) -> Outcome<Join> {
        let join = config::load(&context).await?;
        let dry_run_dir = if context.flags.bool("dry-run") || join["dryRun"] == true {
            let variable = "KUBEADM_JOIN_DRYRUN_DIR";
            let name = "kubeadm-join-dryrun";
            Some(dry_run::create_dir(&context, variable, name).await?)
        } else {
            None
        };
        let kubeconfig = RefCell::default();
        let config = RefCell::default();
        Ok(Join { context, join, dry_run_dir, kubeconfig, config })
    }

    fn is_control_plane(&self) -> bool {
        !self.join["controlPlane"].is_null()
    }

    fn is_dry_run(&self) -> bool {
        self.dry_run_dir.is_some()
    }

    /// The dry-run directory if there is one, otherwise `own`.
    fn output_dir(&self, own: &str) -> String {
        self.dry_run_dir.clone().unwrap_or_else(|| own.into())
    }

    fn preflight_checks(&self) -> Checks<'_> {
        let mut ignored = self.context.flags.slice("ignore-preflight-errors");
        ignored.extend(string_list(&self.join["nodeRegistration"]["ignorePreflightErrors"]));
        Checks::new(&self.context, ignored.iter().map(|name| name.to_lowercase()).collect())
    }

    /// The kubeconfig that discovery has found.
    async fn kubeconfig(&self) -> Outcome<Value> {
        let known = self.kubeconfig.borrow().clone();
        if let Some(known) = known {
            return Ok(known);
        }
        let found =
            discovery::discover_kubeconfig(&self.context, &self.join, self.is_dry_run()).await?;
        self.kubeconfig.replace(Some(found.clone()));
        Ok(found)
    }

    /// A client with the bootstrap credentials.
    async fn bootstrap_client(&self) -> Outcome<Client> {
        let client = Client::from_kubeconfig(&self.context, &self.kubeconfig().await?)?;
        Ok(client.dry_run_if(&self.context, self.is_dry_run()))
    }

    /// A client with the admin's credentials.
    fn admin_client(&self) -> Outcome<Client> {
        let error_prefix = "couldn't create Kubernetes client";
        Client::from_file(&self.context, ADMIN_KUBECONFIG).wrap_err(error_prefix)
    }

    /// The cluster's configuration, adapted to this node.
    async fn config(&self) -> Outcome<Config> {
        let known = self.config.borrow().clone();
        if let Some(known) = known {
            return Ok(known);
        }
        let found = self.read_config().await?;
        self.config.replace(Some(found.clone()));
        Ok(found)
    }

    async fn read_config(&self) -> Outcome<Config> {
        let context = &*self.context;
        let join = &self.join;
        let client = self.bootstrap_client().await?;
        context
            .print(
                "[preflight] Reading configuration from the \"kubeadm-config\" ConfigMap in \
                 namespace \"kube-system\"...\n[preflight] Use 'kubeadm init phase upload-config \
                 kubeadm --config your-config-file' to re-upload it.\n",
            )
            .await?;
        let error_prefix = "failed to get config map";
        let cluster =
            client.config_map_entry("kube-system", "kubeadm-config", "ClusterConfiguration").await;
        let kubelet = client.config_map_entry("kube-system", "kubelet-config", "kubelet").await;
        let cluster = cluster
            .wrap_err(error_prefix)
            .wrap_err("unable to fetch the kubeadm-config ConfigMap")?;
        let endpoint = &join["controlPlane"]["localAPIEndpoint"];
        let address = endpoint["advertiseAddress"].string();
        let kubelet = kubelet.wrap_err(error_prefix)?;
        let mut config = Config::from_cluster(context, &cluster, &kubelet, &address)?;
        config.init["nodeRegistration"] = join["nodeRegistration"].clone();
        if !endpoint.is_null() {
            config.init["localAPIEndpoint"] = endpoint.clone();
            config.check_address()?;
        }
        Ok(config)
    }

    /// The configuration, with the certificate directory redirected in a dry run.
    async fn config_with_cert_dir(&self) -> Outcome<Config> {
        let mut config = self.config().await?;
        if let Some(dir) = &self.dry_run_dir {
            config.cluster["certificatesDir"] = dir.as_str().into();
        }
        Ok(config)
    }
}

/// Runs all phases.
pub(crate) async fn join(context: Rc<Context>) -> Outcome {
    let join = Join::new(context.clone()).await?;
    let mut skipped = context.flags.slice("skip-phases");
    if skipped.is_empty() {
        skipped = string_list(&join.join["skipPhases"]);
    }
    workflow::check_phase_names(PHASES, &skipped)?;
    workflow::run(PHASES, "", &join, &skipped).await?;
    let done = if join.is_control_plane() { CONTROL_PLANE_DONE } else { WORKER_DONE };
    let is_external = join.config.borrow().as_ref().is_some_and(|it| it.external_etcd().is_some());
    let member = "* A new etcd member was added to the local/stacked etcd cluster.";
    Ok(context.print(done.replace(member, if is_external { "" } else { member })).await?)
}

/// Runs one phase and its subphases. `above` is its parent's full name with a trailing slash.
pub(crate) async fn run_phase(
    context: Rc<Context>,
    phase: &'static Phase<Join>,
    above: &str,
) -> Outcome {
    let join = Join::new(context).await?;
    workflow::run(std::slice::from_ref(phase), above, &join, &[]).await
}

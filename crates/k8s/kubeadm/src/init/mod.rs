//! `kubeadm init`: creates a control plane in phases, each also available as a subcommand
//! (`cmd/init.go`, `cmd/phases/init`).
//!
//! [`phases`] lists them; [`local`] has those that write files and start the kubelet, [`cluster`]
//! those that talk to the new API server. With `--dry-run`, files go to a temporary directory. Left
//! out: patches and feature gates.

mod cluster;
mod local;
mod phases;
mod preflight;

use std::borrow::Cow;
use std::cell::RefCell;
use std::rc::Rc;

pub(crate) use cluster::{ca_cert_hash, join_command, mark_control_plane};
pub(crate) use local::create_etcd_data_dir;
pub(crate) use phases::{FLAGS, PHASES};
pub(crate) use preflight::{Checks, announce_image_pull, ignored_checks};

use apimachinery::ResourceExt;

use crate::certificates::generate;
use crate::config::{Config, string_list};
use crate::context::Context;
use crate::dry_run;
use crate::failure::Outcome;
use crate::workflow::{self, Phase};

/// The state shared by all phases.
pub(crate) struct Init {
    pub(crate) context: Rc<Context>,
    pub(crate) config: Config,
    /// The CA is external.
    is_external_ca: bool,
    /// The key that encrypts the shared certificates; empty until there is one.
    certificate_key: RefCell<String>,
    /// The output directory of a dry run.
    dry_run_dir: Option<String>,
}

impl Init {
    pub(crate) async fn new(context: Rc<Context>) -> Outcome<Init> {
        let config = Config::load(&context).await?;
        ignored_checks(&context, &config)?;
        config.check_address()?;
        let is_external_ca = generate::is_external_ca(&context, &config)?;
        let certificate_key = config.init["certificateKey"].text();
        let certificate_key = RefCell::new(certificate_key.into());
        let is_dry = context.flags.bool("dry-run") || config.init["dryRun"] == true;
        let dry_run_dir = if is_dry {
            let variable = "KUBEADM_INIT_DRYRUN_DIR";
            let name = "kubeadm-init-dryrun";
            Some(dry_run::create_dir(&context, variable, name).await?)
        } else {
            None
        };
        Ok(Init { context, config, is_external_ca, certificate_key, dry_run_dir })
    }

    fn is_dry_run(&self) -> bool {
        self.dry_run_dir.is_some()
    }

    /// The dry-run directory if there is one, otherwise `own`.
    fn output_dir(&self, own: &str) -> String {
        self.dry_run_dir.clone().unwrap_or_else(|| own.into())
    }

    /// The configuration, with the certificate directory redirected in a dry run.
    fn config_with_cert_dir(&self) -> Cow<'_, Config> {
        let Some(dir) = &self.dry_run_dir else { return Cow::Borrowed(&self.config) };
        let mut config = self.config.clone();
        config.cluster["certificatesDir"] = dir.as_str().into();
        Cow::Owned(config)
    }

    /// Where the kubeconfigs are.
    fn kubeconfig_dir(&self) -> String {
        if let Some(dir) = &self.dry_run_dir {
            return dir.clone();
        }
        match self.context.flags.text("kubeconfig-dir") {
            "" => crate::context::KUBERNETES_DIR.into(),
            dir => dir.trim_end_matches('/').into(),
        }
    }

    /// The admin's kubeconfig.
    fn admin_kubeconfig(&self) -> String {
        if let Some(dir) = &self.dry_run_dir {
            return format!("{dir}/admin.conf");
        }
        match self.context.flags.text("kubeconfig") {
            "" => crate::context::ADMIN_KUBECONFIG.into(),
            path => path.into(),
        }
    }

    fn skipped_phases(&self) -> Vec<String> {
        let mut skipped = self.context.flags.slice("skip-phases");
        if skipped.is_empty() {
            skipped = string_list(&self.config.init["skipPhases"]);
        }
        for (addon, phase) in [("dns", "addon/coredns"), ("proxy", "addon/kube-proxy")] {
            if self.config.cluster[addon]["disabled"] == true {
                skipped.push(phase.into());
            }
        }
        skipped
    }
}

/// Runs all phases.
pub(crate) async fn init(context: Rc<Context>) -> Outcome {
    let mut init = Init::new(context.clone()).await?;
    context
        .print_line(format!("[init] Using Kubernetes version: {}", init.config.version()))
        .await?;
    let skipped = init.skipped_phases();
    workflow::check_phase_names(PHASES, &skipped)?;
    // An add-on that is skipped now is not wanted later either.
    for (phase, addon) in [("addon/coredns", "dns"), ("addon/kube-proxy", "proxy")] {
        if skipped.iter().any(|name| name == phase || name == "addon") {
            init.config.cluster[addon]["disabled"] = true.into();
        }
    }
    workflow::run(PHASES, "", &init, &skipped).await
}

/// Runs one phase and its subphases. `above` is its parent's full name with a trailing slash.
pub(crate) async fn run_phase(
    context: Rc<Context>,
    phase: &'static Phase<Init>,
    above: &str,
) -> Outcome {
    let init = Init::new(context).await?;
    workflow::run(std::slice::from_ref(phase), above, &init, &[]).await
}

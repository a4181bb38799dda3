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

pub(crate) use cluster::{authority_hash, join_command, mark};
pub(crate) use local::data_dir;
pub(crate) use phases::{FLAGS, PHASES};
pub(crate) use preflight::{Checks, ignored, pulling};

use apimachinery::ResourceExt;

use crate::certificates::make;
use crate::config::{Config, texts};
use crate::context::Context;
use crate::dry_run;
use crate::failure::Outcome;
use crate::workflow::{self, Phase};

/// The state shared by all phases.
pub(crate) struct Init {
    pub(crate) context: Rc<Context>,
    pub(crate) config: Config,
    /// The CA is external.
    is_external: bool,
    /// The key that encrypts the shared certificates; empty until there is one.
    certificate_key: RefCell<String>,
    /// The output directory of a dry run.
    dry_folder: Option<String>,
}

impl Init {
    pub(crate) async fn new(context: Rc<Context>) -> Outcome<Init> {
        let config = Config::load(&context).await?;
        ignored(&context, &config)?;
        config.check_address()?;
        let is_external = make::is_external(&context, &config)?;
        let certificate_key = config.init["certificateKey"].text();
        let certificate_key = RefCell::new(certificate_key.into());
        let is_dry = context.flags.bool("dry-run") || config.init["dryRun"] == true;
        let dry_folder = match is_dry {
            true => {
                let (variable, name) = ("KUBEADM_INIT_DRYRUN_DIR", "kubeadm-init-dryrun");
                Some(dry_run::folder(&context, variable, name).await?)
            }
            false => None,
        };
        Ok(Init { context, config, is_external, certificate_key, dry_folder })
    }

    fn is_dry(&self) -> bool {
        self.dry_folder.is_some()
    }

    /// The dry-run directory if there is one, otherwise `own`.
    fn folder(&self, own: &str) -> String {
        self.dry_folder.clone().unwrap_or_else(|| own.into())
    }

    /// The configuration, with the certificate directory redirected in a dry run.
    fn with_certificates(&self) -> Cow<'_, Config> {
        let Some(folder) = &self.dry_folder else { return Cow::Borrowed(&self.config) };
        let mut config = self.config.clone();
        config.cluster["certificatesDir"] = folder.as_str().into();
        Cow::Owned(config)
    }

    /// Where the kubeconfigs are.
    fn kubeconfigs(&self) -> String {
        if let Some(folder) = &self.dry_folder {
            return folder.clone();
        }
        match self.context.flags.text("kubeconfig-dir") {
            "" => crate::context::KUBERNETES.into(),
            folder => folder.trim_end_matches('/').into(),
        }
    }

    /// The admin's kubeconfig.
    fn admin(&self) -> String {
        if let Some(folder) = &self.dry_folder {
            return format!("{folder}/admin.conf");
        }
        match self.context.flags.text("kubeconfig") {
            "" => crate::context::ADMIN.into(),
            path => path.into(),
        }
    }

    fn skipped(&self) -> Vec<String> {
        let mut skipped = self.context.flags.slice("skip-phases");
        if skipped.is_empty() {
            skipped = texts(&self.config.init["skipPhases"]);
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
    context.say(format!("[init] Using Kubernetes version: {}", init.config.version())).await?;
    let skipped = init.skipped();
    workflow::check_names(PHASES, &skipped)?;
    // An add-on that is skipped now is not wanted later either.
    for (phase, addon) in [("addon/coredns", "dns"), ("addon/kube-proxy", "proxy")] {
        if skipped.iter().any(|name| name == phase || name == "addon") {
            init.config.cluster[addon]["disabled"] = true.into();
        }
    }
    workflow::run(PHASES, "", &init, &skipped).await
}

/// Runs one phase and its subphases. `above` is its parent's full name with a trailing slash.
pub(crate) async fn phase(
    context: Rc<Context>,
    phase: &'static Phase<Init>,
    above: &str,
) -> Outcome {
    let init = Init::new(context).await?;
    workflow::run(std::slice::from_ref(phase), above, &init, &[]).await
}

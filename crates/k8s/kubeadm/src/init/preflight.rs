//! Preflight checks (`preflight/checks.go`).
//!
//! Left out: checks of CPUs, memory, swap and the kernel, which the lab's
//! machines would always pass.

use super::Init;
use crate::config::{Config, ErrorList, string_list};
use crate::context::{Context, MANIFESTS_DIR};
use crate::failure::Outcome;
use crate::kubelet;
use crate::manifests::{API_SERVER, CONTROLLER_MANAGER, ETCD, SCHEDULER};

const NO_RUNTIME: &str = "could not connect to the container runtime: failed to create new CRI runtime \
    service: validate service connection: validate CRI v1 runtime API for endpoint \
    \"unix:///var/run/containerd/containerd.sock\": rpc error: code = Unavailable desc = connection error: \
    desc = \"transport: Error while dialing: dial unix /var/run/containerd/containerd.sock: connect: no such \
    file or directory\"";

/// The lower-case names of the checks whose errors are only warnings.
pub(crate) fn ignored_checks(context: &Context, config: &Config) -> Outcome<Vec<String>> {
    let mut names = context.flags.slice("ignore-preflight-errors");
    names.extend(string_list(&config.init["nodeRegistration"]["ignorePreflightErrors"]));
    let mut names: Vec<String> = names.iter().map(|name| name.to_lowercase()).collect();
    names.sort();
    names.dedup();
    let mut faults = ErrorList::default();
    if names.len() > 1 && names.iter().any(|name| name == "all") {
        let why = "don't specify individual checks if 'all' is used";
        faults.add_invalid("ignore-preflight-errors", &names.join(","), why);
    }
    faults.into_result()?;
    Ok(names)
}

/// Running checks. Warnings are printed immediately, errors at the end.
pub(crate) struct Checks<'c> {
    context: &'c Context,
    ignored: Vec<String>,
    errors: String,
}

impl<'c> Checks<'c> {
    pub(crate) fn new(context: &'c Context, ignored: Vec<String>) -> Checks<'c> {
        Checks { context, ignored, errors: String::new() }
    }

    async fn warn(&self, name: &str, text: &str) -> Outcome {
        Ok(self.context.process.eprint(format!("\t[WARNING {name}]: {text}\n")).await?)
    }

    pub(crate) async fn add_error(&mut self, name: &str, text: &str) -> Outcome {
        let name_small = name.to_lowercase();
        if self.ignored.iter().any(|ignored| *ignored == "all" || *ignored == name_small) {
            return self.warn(name, text).await;
        }
        self.errors.push_str(&format!("\t[ERROR {name}]: {text}\n"));
        Ok(())
    }

    pub(crate) async fn finish(&mut self) -> Outcome {
        if self.errors.is_empty() {
            return Ok(());
        }
        let text = format!(
            "[preflight] Some fatal errors occurred:\n{}[preflight] If you know what you are \
             doing, you can make a check non-fatal with `--ignore-preflight-errors=...`\n",
            std::mem::take(&mut self.errors)
        );
        self.context.process.eprint(text).await?;
        Err("preflight checks failed".into())
    }

    pub(crate) async fn check_root_user(&mut self) -> Outcome {
        if !self.context.process.user.is_root() {
            self.add_error("IsPrivilegedUser", "user is not running as root").await?;
        }
        self.finish().await
    }

    async fn check_port_free(&mut self, port: u64) -> Outcome {
        let number = u16::try_from(port).unwrap_or(0);
        if self.context.process.kernel.listen(&format!(":{number}")).is_err() {
            self.add_error(&format!("Port-{port}"), &format!("Port {port} is in use")).await?;
        }
        Ok(())
    }

    pub(crate) async fn check_file_absent(&mut self, path: &str) -> Outcome {
        if self.context.exists(path) {
            let name = format!("FileAvailable-{}", path.replace('/', "-"));
            self.add_error(&name, &format!("{path} already exists")).await?;
        }
        Ok(())
    }

    async fn check_dir_empty(&mut self, path: &str) -> Outcome {
        let full = self.context.process.absolute_path(path);
        self.context.process.kernel.fetch_data_dirs(std::slice::from_ref(&full)).await;
        if self.context.process.files().list(&full).is_ok_and(|names| !names.is_empty()) {
            let name = format!("DirAvailable-{}", path.replace('/', "-"));
            self.add_error(&name, &format!("{path} is not empty")).await?;
        }
        Ok(())
    }

    /// The checks for a control plane node. For the first one they include the general node checks.
    pub(crate) async fn check_control_plane(&mut self, config: &Config, is_first: bool) -> Outcome {
        for port in [config.port(), 10_259, 10_257] {
            self.check_port_free(port).await?;
        }
        for name in [API_SERVER, CONTROLLER_MANAGER, SCHEDULER, ETCD] {
            self.check_file_absent(&format!("{MANIFESTS_DIR}/{name}.yaml")).await?;
        }
        if is_first {
            self.check_node(&config.node_name()).await?;
        }
        if let Some(external) = config.external_etcd() {
            // A joining node may not have the client certificate yet.
            if is_first {
                for why in crate::etcd::check_external(self.context, external).await {
                    self.add_error("ExternalEtcdVersion", &why).await?;
                }
            }
            return self.finish().await;
        }
        for port in [2_379, 2_380] {
            self.check_port_free(port).await?;
        }
        self.check_dir_empty(&config.etcd_data_dir()).await?;
        self.finish().await
    }

    /// The checks for every node.
    pub(crate) async fn check_node(&mut self, node: &str) -> Outcome {
        if self.context.run_program(&["crictl", "version"]).await != 0 {
            self.add_error("CRI", NO_RUNTIME).await?;
        }
        if self.context.process.kernel.resolve(node).is_none() {
            let text = format!("hostname \"{node}\" could not be reached");
            self.warn("Hostname", &text).await?;
            let text = format!("hostname \"{node}\": lookup {node}: no such host");
            self.warn("Hostname", &text).await?;
        }
        if !kubelet::has_service(self.context) {
            self.warn("Service-kubelet", "kubelet service does not exist").await?;
        } else if self.context.run_program(&["systemctl", "is-enabled", "kubelet"]).await != 0 {
            let text =
                "kubelet service is not enabled, please run 'systemctl enable kubelet.service'";
            self.warn("Service-kubelet", text).await?;
        }
        self.check_port_free(10_250).await
    }
}

pub(super) async fn run(init: &Init) -> Outcome {
    let context = &init.context;
    let config = &init.config;
    context.print_line("[preflight] Running pre-flight checks").await?;
    let mut checks = Checks::new(context, ignored_checks(context, config)?);
    checks.check_root_user().await?;
    checks.check_control_plane(config, true).await?;
    announce_image_pull(context, init.is_dry_run()).await
}

pub(crate) async fn announce_image_pull(context: &Context, is_dry: bool) -> Outcome {
    if is_dry {
        let text = "[preflight] Would pull the required images (like 'kubeadm config images pull')";
        return Ok(context.print_line(text).await?);
    }
    let text = "[preflight] Pulling images required for setting up a Kubernetes cluster\n\
                [preflight] This might take a minute or two, depending on the speed of your \
                internet connection\n[preflight] You can also perform this action beforehand using \
                'kubeadm config images pull'";
    Ok(context.print_line(text).await?)
}

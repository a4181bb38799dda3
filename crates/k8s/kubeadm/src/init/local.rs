//! Phases that write files on this machine and start its kubelet.

use apimachinery::kubeconfig::first_user;
use apimachinery::yaml;
use serde_json::json;

use super::Init;
use crate::certificates::{find_spec, generate};
use crate::config::{self, Config};
use crate::context::{Context, KUBERNETES_DIR, MANIFESTS_DIR};
use crate::failure::{Outcome, WrapErr};
use crate::{dry_run, kubeconfig, kubelet, manifests};

pub(super) async fn announce_certificates_dir(init: &Init) -> Outcome {
    let dir = init.config_with_cert_dir().certificates_dir();
    Ok(init.context.print_line(format!("[certs] Using certificateDir folder \"{dir}\"")).await?)
}

pub(super) async fn generate_certificate(init: &Init, name: &str) -> Outcome {
    generate::ensure_certificate(&init.context, &init.config_with_cert_dir(), find_spec(name)).await
}

pub(super) async fn generate_service_account_key(init: &Init) -> Outcome {
    if init.is_external_ca {
        return Ok(init.context.print_line("[certs] Using existing sa keys").await?);
    }
    generate::ensure_service_account_key(&init.context, &init.config_with_cert_dir()).await
}

pub(super) async fn announce_kubeconfig_dir(init: &Init) -> Outcome {
    let dir = init.kubeconfig_dir();
    Ok(init.context.print_line(format!("[kubeconfig] Using kubeconfig folder \"{dir}\"")).await?)
}

pub(super) async fn write_kubeconfig(init: &Init, file: &str) -> Outcome {
    if init.is_external_ca {
        let text = format!("[kubeconfig] External CA mode: Using user provided {file}");
        return Ok(init.context.print_line(text).await?);
    }
    for spec in kubeconfig::specs_for_file(file) {
        let config = init.config_with_cert_dir();
        kubeconfig::write(&init.context, &config, &init.kubeconfig_dir(), spec).await?;
    }
    Ok(())
}

/// Creates etcd's data directory with mode 0700.
pub(crate) fn create_etcd_data_dir(context: &Context, config: &Config) -> Outcome {
    let data_dir = config.etcd_data_dir();
    if context.exists(&data_dir) {
        Ok(())
    } else {
        context
            .make_dir(&data_dir, 0o700)
            .wrap_err(&format!("failed to create etcd directory \"{data_dir}\""))
    }
}

pub(super) async fn write_etcd_manifest(init: &Init) -> Outcome {
    let context = &init.context;
    let dir = init.output_dir(MANIFESTS_DIR);
    if init.config.external_etcd().is_some() {
        return Ok(());
    }
    if init.is_dry_run() {
        let data_dir = init.config.etcd_data_dir();
        let text = format!("[etcd] Would ensure that \"{data_dir}\" directory is present");
        context.print_line(text).await?;
    } else {
        create_etcd_data_dir(context, &init.config)?;
    }
    let text = format!("[etcd] Creating static Pod manifest for local etcd in \"{dir}\"");
    context.print_line(text).await?;
    manifests::write(context, &init.config, &dir, manifests::ETCD)?;
    if init.is_dry_run() {
        dry_run::print_file(context, &dir, &format!("{MANIFESTS_DIR}/etcd.yaml")).await
    } else {
        Ok(())
    }
}

pub(super) async fn announce_manifest_dir(init: &Init) -> Outcome {
    let dir = init.output_dir(MANIFESTS_DIR);
    Ok(init.context.print_line(format!("[control-plane] Using manifest folder \"{dir}\"")).await?)
}

pub(super) async fn write_manifest(init: &Init, name: &str) -> Outcome {
    let text = format!("[control-plane] Creating static Pod manifest for \"{name}\"");
    init.context.print_line(text).await?;
    manifests::write(&init.context, &init.config, &init.output_dir(MANIFESTS_DIR), name)
}

pub(super) async fn start_kubelet(init: &Init) -> Outcome {
    if let Some(dir) = &init.dry_run_dir {
        return kubelet::write_init_files(&init.context, &init.config, dir).await;
    }
    kubelet::stop(&init.context).await?;
    kubelet::write_init_files(&init.context, &init.config, kubelet::DIR).await?;
    kubelet::start(&init.context).await
}

/// Points the kubelet's kubeconfig at its rotatable client certificate, once that exists.
pub(super) async fn enable_cert_rotation(init: &Init) -> Outcome {
    let context = &init.context;
    let own = config::parse_extra_args(&init.config.init["nodeRegistration"]["kubeletExtraArgs"]);
    let dir = own.iter().rev().find(|(name, _)| name == "cert-dir");
    let dir = dir.map_or(format!("{}/pki", kubelet::DIR), |(_, dir)| dir.clone());
    let current = format!("{dir}/kubelet-client-current.pem");
    if !context.exists(&current) {
        return Ok(());
    }
    let path = format!("{}/kubelet.conf", init.output_dir(KUBERNETES_DIR));
    let text = format!(
        "[kubelet-finalize] Updating \"{path}\" to point to a rotatable kubelet client certificate \
         and key"
    );
    context.print_line(text).await?;
    let mut kubeconfig = kubeconfig::read(context, &path)?;
    *first_user(&mut kubeconfig) = json!({ "client-certificate": current, "client-key": current });
    context.write_file(&path, yaml::write(&kubeconfig), 0o600)?;
    if !init.is_dry_run() {
        context.run_program(&["systemctl", "restart", "kubelet"]).await;
    }
    Ok(())
}

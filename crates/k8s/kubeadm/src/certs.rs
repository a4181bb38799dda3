//! `kubeadm certs`: expiry checks and renewal.

use std::rc::Rc;

use crate::api::Client;
use crate::certificates::{expiration, renew};
use crate::config::Config;
use crate::context::Context;
use crate::copy_certs;
use crate::failure::Outcome;
use crate::objects::format_output;

/// The configuration from the cluster if it is reachable, else from flags, a file or the defaults.
async fn load_config(context: &Context, prefix: &str, quiet: bool) -> Outcome<Config> {
    let file = match context.flags.text("kubeconfig") {
        "" => crate::context::ADMIN_KUBECONFIG,
        path => path,
    };
    let client = match context.flags.text("config") {
        "" => Client::from_file(context, file).ok(),
        _ => None,
    };
    let Some(client) = client else { return Config::load(context).await };
    let print = async |text: &str| if quiet { Ok(()) } else { context.print_line(text).await };
    print(&format!(
        "[{prefix}] Reading configuration from the \"kubeadm-config\" ConfigMap in namespace \
         \"kube-system\"..."
    ))
    .await?;
    print(&format!(
        "[{prefix}] Use 'kubeadm init phase upload-config kubeadm --config your-config-file' to \
         re-upload it."
    ))
    .await?;
    if let Ok(mut config) = crate::upgrade::fetch_config(context, &client).await {
        print("").await?;
        if context.flags.changed("cert-dir") {
            config.cluster["certificatesDir"] = context.flags.text("cert-dir").into();
        }
        return Ok(config);
    }
    print(&format!(
        "[{prefix}] Error reading configuration from the Cluster. Falling back to default \
         configuration\n"
    ))
    .await?;
    Config::load(context).await
}

pub(crate) async fn check_expiration(context: Rc<Context>) -> Outcome {
    let output = context.flags.text("experimental-output").to_string();
    let is_text = ["", "text"].contains(&output.as_str());
    let config = load_config(&context, "check-expiration", !is_text).await?;
    let text = if is_text {
        expiration::format_table(&context, &config)?
    } else {
        format_output(&expiration::to_json(&context, &config)?, &output)?
    };
    Ok(context.print(text).await?)
}

pub(crate) async fn renew_all(context: Rc<Context>) -> Outcome {
    let config = load_config(&context, "renew", false).await?;
    for one in renew::managed_certificates(&config) {
        renew::renew(&context, &config, one).await?;
    }
    let text = "\nDone renewing certificates. You must restart the kube-apiserver, \
                kube-controller-manager, kube-scheduler and etcd, so that they can use the new \
                certificates.";
    Ok(context.print_line(text).await?)
}

pub(crate) async fn renew_one(context: Rc<Context>, name: &str) -> Outcome {
    let config = load_config(&context, "renew", false).await?;
    for one in renew::all().into_iter().filter(|one| one.name() == name) {
        renew::renew(&context, &config, one).await?;
    }
    Ok(())
}

pub(crate) async fn print_certificate_key(context: Rc<Context>) -> Outcome {
    Ok(context.print_line(copy_certs::new_key(&context)).await?)
}

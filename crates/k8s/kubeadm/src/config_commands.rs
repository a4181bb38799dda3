//! `kubeadm config` and `kubeadm version`.

use std::rc::Rc;

use apimachinery::yaml;
use serde_json::json;

use crate::config::{Config, RESET, UPGRADE, VERSION, join_configuration};
use crate::context::Context;
use crate::failure::{Outcome, WrapErr};
use crate::objects::format_output;

/// Placeholder build information for a source build, as in the lab's kubectl.
const COMMIT: &str = "0000000000000000000000000000000000000000";
const BUILT: &str = "1970-01-01T00:00:00Z";
const GO: &str = "go1.26.8";

pub(crate) async fn print_init_defaults(context: Rc<Context>) -> Outcome {
    let config = Config::example();
    let mut documents = vec![yaml::write(&config.init), yaml::write(&config.cluster)];
    let kinds = context.flags.slice("component-configs");
    let known =
        [("KubeletConfiguration", &config.kubelet), ("KubeProxyConfiguration", &config.proxy)];
    if let Some(kind) = kinds.iter().find(|kind| !known.iter().any(|(name, _)| name == kind)) {
        return Err(format!(
            "\"{kind}\" is not one of the component configs: [KubeProxyConfiguration \
             KubeletConfiguration]"
        )
        .into());
    }
    let wanted = known.into_iter().filter(|(name, _)| kinds.iter().any(|kind| kind == name));
    documents.extend(wanted.map(|(_, document)| yaml::write(document)));
    Ok(context.print(documents.join("---\n")).await?)
}

pub(crate) async fn print_join_defaults(context: Rc<Context>) -> Outcome {
    let node = context.process.host_name().to_lowercase();
    Ok(context.print(yaml::write(&join_configuration(&node))).await?)
}

pub(crate) async fn print_reset_defaults(context: Rc<Context>) -> Outcome {
    Ok(context.print(RESET).await?)
}

pub(crate) async fn print_upgrade_defaults(context: Rc<Context>) -> Outcome {
    Ok(context.print(UPGRADE).await?)
}

pub(crate) async fn list_images(context: Rc<Context>) -> Outcome {
    let config =
        Config::load(&context).await.wrap_err("could not convert cfg to an internal cfg")?;
    let images = config.images();
    let output = context.flags.text("experimental-output");
    if ["", "text"].contains(&output) {
        return Ok(context.print_line(images.join("\n")).await?);
    }
    let object = json!({
        "apiVersion": "output.kubeadm.k8s.io/v1alpha3",
        "images": images,
        "kind": "Images",
    });
    Ok(context.print(format_output(&object, output)?).await?)
}

pub(crate) async fn print_version(context: Rc<Context>) -> Outcome {
    let fields = [
        ("major", "1"),
        ("minor", "37"),
        ("gitVersion", VERSION),
        ("gitCommit", COMMIT),
        ("gitTreeState", "clean"),
        ("buildDate", BUILT),
        ("goVersion", GO),
        ("compiler", "gc"),
        ("platform", "linux/amd64"),
    ];
    let text = match context.flags.text("output") {
        "short" => format!("{VERSION}\n"),
        "" => format!(
            "kubeadm version: &version.Info{{Major:\"1\", Minor:\"37\", EmulationMajor:\"\", \
             EmulationMinor:\"\", MinCompatibilityMajor:\"\", MinCompatibilityMinor:\"\", \
             GitVersion:\"{VERSION}\", GitCommit:\"{COMMIT}\", GitTreeState:\"clean\", \
             BuildDate:\"{BUILT}\", GoVersion:\"{GO}\", Compiler:\"gc\", \
             Platform:\"linux/amd64\"}}\n"
        ),
        "json" => {
            // In the order of Go's fields.
            let lines: Vec<String> =
                fields.iter().map(|(name, value)| format!("    \"{name}\": \"{value}\"")).collect();
            format!("{{\n  \"clientVersion\": {{\n{}\n  }}\n}}\n", lines.join(",\n"))
        }
        "yaml" => {
            let all: serde_json::Map<String, _> =
                fields.iter().map(|(name, value)| (name.to_string(), (*value).into())).collect();
            yaml::write(&json!({ "clientVersion": all })) + "\n"
        }
        other => return Err(format!("invalid output format: {other}").into()),
    };
    Ok(context.print(text).await?)
}

//! `kubeadm config` and `kubeadm version`.

use std::rc::Rc;

use apimachinery::yaml;
use serde_json::json;

use crate::config::{Config, RESET, UPGRADE, VERSION, join_defaults};
use crate::context::Context;
use crate::failure::{Outcome, While};
use crate::objects::printed;

/// Placeholder build information for a source build, as in the lab's kubectl.
const COMMIT: &str = "0000000000000000000000000000000000000000";
const BUILT: &str = "1970-01-01T00:00:00Z";
const GO: &str = "go1.26.8";

pub(crate) async fn print_init(context: Rc<Context>) -> Outcome {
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
    Ok(context.out(documents.join("---\n")).await?)
}

pub(crate) async fn print_join(context: Rc<Context>) -> Outcome {
    let node = context.process.host_name().to_lowercase();
    Ok(context.out(yaml::write(&join_defaults(&node))).await?)
}

pub(crate) async fn print_reset(context: Rc<Context>) -> Outcome {
    Ok(context.out(RESET).await?)
}

pub(crate) async fn print_upgrade(context: Rc<Context>) -> Outcome {
    Ok(context.out(UPGRADE).await?)
}

pub(crate) async fn images(context: Rc<Context>) -> Outcome {
    let config =
        Config::load(&context).await.while_doing("could not convert cfg to an internal cfg")?;
    let images = config.images();
    let output = context.flags.text("experimental-output");
    if ["", "text"].contains(&output) {
        return Ok(context.say(images.join("\n")).await?);
    }
    let object = json!({
        "apiVersion": "output.kubeadm.k8s.io/v1alpha3",
        "images": images,
        "kind": "Images",
    });
    Ok(context.out(printed(&object, output)?).await?)
}

pub(crate) async fn version(context: Rc<Context>) -> Outcome {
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
    Ok(context.out(text).await?)
}

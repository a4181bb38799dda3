//! `kubectl version`: prints the client and server versions.

use apimachinery::Value;
use serde_json::json;

use crate::client::Request;
use crate::context::Context;
use crate::failure::{Failure, Outcome};

const CLIENT: &str = "v1.37.2";
const KUSTOMIZE: &str = "v5.8.1";

fn client_version() -> Value {
    json!({
        "major": "1",
        "minor": "37",
        "gitVersion": CLIENT,
        "gitCommit": "0000000000000000000000000000000000000000",
        "gitTreeState": "clean",
        "buildDate": "1970-01-01T00:00:00Z",
        "goVersion": "go1.26.8",
        "compiler": "gc",
        "platform": "linux/amd64",
    })
}

pub(super) async fn run(context: &Context) -> Outcome {
    if !context.args.is_empty() {
        let words = context.args.join(" ");
        return Err(Failure::Text(format!("extra arguments: [{words}]")));
    }
    let output = context.flags.text("output");
    if !["", "yaml", "json"].contains(&output) {
        return Err(r#"--output must be 'yaml' or 'json'"#.into());
    }
    let mut versions = json!({"clientVersion": client_version(), "kustomizeVersion": KUSTOMIZE});
    // Print the client version even if the server is unreachable.
    let mut failure = None;
    if !context.flags.bool("client") {
        match server_version(context).await {
            Ok(version) => versions["serverVersion"] = version,
            Err(why) => failure = Some(why),
        }
    }
    match output {
        "yaml" => context.print(apimachinery::yaml::write(&versions) + "\n").await?,
        "json" => {
            context
                .print(apimachinery::json::marshal_indent(&versions).replace("    ", "  ") + "\n")
                .await?
        }
        _ => {
            let mut text = format!("Client Version: {CLIENT}\nKustomize Version: {KUSTOMIZE}\n");
            if let Some(version) = versions["serverVersion"]["gitVersion"].as_str() {
                text.push_str(&format!("Server Version: {version}\n"));
            }
            context.print(text).await?;
        }
    }
    failure.map_or(Ok(()), Err)
}

async fn server_version(context: &Context) -> Outcome<Value> {
    context.client().await?.fetch_object(Request::get("/version?timeout=32s")).await
}

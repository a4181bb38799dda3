//! `kubectl version`: prints the client and server versions.

use apimachinery::Value;
use serde_json::json;

use crate::client::Request;
use crate::context::Context;
use crate::failure::{Failure, Outcome};

const CLIENT: &str = "v1.37.2";
const KUSTOMIZE: &str = "v5.8.1";

fn client() -> Value {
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
    if !context.words.is_empty() {
        let words = context.words.join(" ");
        return Err(Failure::Text(format!("extra arguments: [{words}]")));
    }
    let output = context.flags.text("output");
    if !["", "yaml", "json"].contains(&output) {
        return Err(r#"--output must be 'yaml' or 'json'"#.into());
    }
    let mut versions = json!({"clientVersion": client(), "kustomizeVersion": KUSTOMIZE});
    // Print the client version even if the server is unreachable.
    let mut failure = None;
    if !context.flags.bool("client") {
        match server(context).await {
            Ok(version) => versions["serverVersion"] = version,
            Err(why) => failure = Some(why),
        }
    }
    match output {
        "yaml" => context.out(apimachinery::yaml::write(&versions) + "\n").await?,
        "json" => {
            context
                .out(apimachinery::json::indented(&versions).replace("    ", "  ") + "\n")
                .await?
        }
        _ => {
            let mut text = format!("Client Version: {CLIENT}\nKustomize Version: {KUSTOMIZE}\n");
            if let Some(version) = versions["serverVersion"]["gitVersion"].as_str() {
                text.push_str(&format!("Server Version: {version}\n"));
            }
            context.out(text).await?;
        }
    }
    failure.map_or(Ok(()), Err)
}

async fn server(context: &Context) -> Outcome<Value> {
    context.client().await?.object(Request::get("/version?timeout=32s")).await
}

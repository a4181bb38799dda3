//! Commands that query the server itself: `api-resources`, `api-versions`, `cluster-info`, `auth
//! can-i`, `auth whoami`.

use apimachinery::ResourceExt;
use golang::tabwriter::Columns;
use serde_json::json;

use crate::client::{Request, Resource};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::output::Printer;

pub(super) async fn api_resources(context: &Context) -> Outcome {
    let flags = &context.flags;
    if !context.args.is_empty() {
        let words = context.args.join(" ");
        return Err(context.usage_error(format!("unexpected arguments: [{words}]")));
    }
    let output = flags.text("output");
    let sort_by = flags.text("sort-by");
    if !["", "name", "kind"].contains(&sort_by) {
        return Err("--sort-by accepts only name or kind".into());
    }
    if !["", "wide", "name"].contains(&output) {
        return match output {
            "json" | "yaml" | "kyaml" => {
                Err(Failure::unsupported(format!("api-resources -o {output}")))
            }
            _ => Err(crate::output::unknown_format_error(output, "json,kyaml,name,wide,yaml")),
        };
    }
    let client = context.client().await?;
    let discovery = if flags.bool("cached") {
        client.discovery(context).await?
    } else {
        client.discover(context, 1).await?
    };
    let verbs = flags.slice("verbs");
    let categories = flags.slice("categories");
    let is_shown = |resource: &&Resource| {
        !resource.verbs.is_empty()
            && (!flags.changed("api-group") || resource.group == flags.text("api-group"))
            && (!flags.changed("namespaced") || resource.is_namespaced == flags.bool("namespaced"))
            && verbs.iter().all(|verb| resource.verbs.contains(verb))
            && categories.iter().all(|category| resource.categories.contains(category))
    };
    let mut shown: Vec<&Resource> = discovery.preferred_resources().filter(is_shown).collect();
    let key = |resource: &Resource| match sort_by {
        "name" => resource.name.clone(),
        "kind" => resource.kind.clone(),
        _ => resource.group.clone(),
    };
    shown.sort_by(|a, b| key(a).cmp(&key(b)).then(a.name.cmp(&b.name)));
    let mut text = String::new();
    if output == "name" {
        text = shown.iter().map(|resource| resource.full_name() + "\n").collect();
        return context.print(text).await;
    }
    let wide = output == "wide";
    if !flags.bool("no-headers") {
        text.push_str("NAME\tSHORTNAMES\tAPIVERSION\tNAMESPACED\tKIND");
        text.push_str(if wide { "\tVERBS\tCATEGORIES\n" } else { "\n" });
    }
    for resource in shown {
        let Resource { name, kind, is_namespaced, .. } = resource;
        let short = resource.short_names.join(",");
        let version = resource.api_version();
        text.push_str(&format!("{name}\t{short}\t{version}\t{is_namespaced}\t{kind}"));
        if wide {
            let verbs = resource.verbs.join(",");
            let categories = resource.categories.join(",");
            text.push_str(&format!("\t{verbs}\t{categories}"));
        }
        text.push('\n');
    }
    context.print(Columns::new(6, 3).align(&text)).await
}

pub(super) async fn api_versions(context: &Context) -> Outcome {
    if !context.args.is_empty() {
        let words = context.args.join(" ");
        return Err(context.usage_error(format!("unexpected arguments: [{words}]")));
    }
    let discovery = context.client().await?.discover(context, 0).await.map_err(|failure| {
        format!("couldn't get available api versions from server: {}", failure.text())
    })?;
    let mut versions: Vec<String> = Vec::new();
    for group in &discovery.groups {
        let slash = if group.name.is_empty() { "" } else { "/" };
        versions.extend(
            group.versions.iter().map(|version| format!("{}{slash}{version}\n", group.name)),
        );
    }
    versions.sort();
    context.print(versions.concat()).await
}

pub(super) async fn cluster_info(context: &Context) -> Outcome {
    let client = context.client().await?;
    let selector = "labelSelector=kubernetes.io%2Fcluster-service%3Dtrue";
    let path = format!("/api/v1/namespaces/kube-system/services?{selector}");
    let services = match client.fetch_object(Request::get(path)).await {
        Ok(services) => services,
        Err(failure) if failure.has_reason("NotFound") => json!({}),
        Err(failure) => {
            let help = "\nTo further debug and diagnose cluster problems, use 'kubectl cluster-info dump'.\n";
            context.print(help).await?;
            return Err(failure);
        }
    };
    let url = client.url();
    let mut text = format!("Kubernetes control plane is running at {url}\n");
    for service in services["items"].items() {
        let metadata = &service["metadata"];
        let labels = service.labels();
        let name = metadata["name"].text();
        let title = labels["kubernetes.io/name"].as_str().unwrap_or(name);
        let port = service["spec"]["ports"][0]["name"].as_str();
        let port = port.map(|port| format!(":{port}")).unwrap_or_default();
        let path = format!("/api/v1/namespaces/kube-system/services/{name}{port}/proxy");
        text.push_str(&format!("{title} is running at {url}{path}\n"));
    }
    text.push_str(
        "\nTo further debug and diagnose cluster problems, use 'kubectl cluster-info dump'.\n",
    );
    context.print(text).await
}

pub(super) async fn can_i(context: &Context) -> Outcome {
    let flags = &context.flags;
    if flags.bool("list") {
        return Err(Failure::unsupported("auth can-i --list"));
    }
    let (namespace, _) = context.namespace()?;
    let [verb, resource_arg, names @ ..] = &context.args[..] else {
        return Err("you must specify two arguments: verb resource or verb resource/resourceName.\nSee 'kubectl auth can-i \
                    -h' for help and examples."
            .into());
    };
    let scope = if flags.bool("all-namespaces") { "" } else { &namespace };
    let client = context.client().await?;
    let spec = if resource_arg.starts_with('/') {
        json!({"nonResourceAttributes": {"verb": verb, "path": resource_arg}})
    } else {
        let (kind, name) = resource_arg.split_once('/').unwrap_or((resource_arg, ""));
        let name = names.first().map_or(name, String::as_str);
        let (group, resource) = match client.resource_by_name(context, kind).await {
            _ if kind == "*" => (String::new(), kind.to_string()),
            Ok(resource) => (resource.group, resource.name),
            Err(Failure::Text(_)) => {
                let text = format!("Warning: the server doesn't have a resource type '{kind}'\n\n");
                context.eprint(text).await?;
                (String::new(), kind.to_string())
            }
            Err(failure) => return Err(failure),
        };
        json!({"resourceAttributes": {
            "namespace": scope, "verb": verb, "group": group, "resource": resource, "name": name,
            "subresource": flags.text("subresource"),
        }})
    };
    let review = json!({
        "kind": "SelfSubjectAccessReview", "apiVersion": "authorization.k8s.io/v1", "spec": spec,
    });
    let path = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
    let answer = client.fetch_object(Request::with_body("POST", path, &review)).await?;
    let status = &answer["status"];
    let allowed = status["allowed"] == true;
    let mut text = String::from(if allowed { "yes" } else { "no" });
    let reasons = ["reason", "evaluationError"].iter().filter_map(|field| status[*field].as_str());
    for reason in reasons.filter(|reason| !allowed && !reason.is_empty()) {
        text.push_str(&format!(" - {reason}"));
    }
    if !flags.bool("quiet") {
        context.print(text + "\n").await?;
    }
    if allowed { Ok(()) } else { Err(Failure::Silent(1)) }
}

pub(super) async fn whoami(context: &Context) -> Outcome {
    let client = context.client().await?;
    let review = json!({"kind": "SelfSubjectReview", "apiVersion": "authentication.k8s.io/v1"});
    let path = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
    let answer = client.fetch_object(Request::with_body("POST", path, &review)).await?;
    if !context.flags.text("output").is_empty() {
        return Printer::new(context, "").await?.print(context, &answer).await;
    }
    let user = &answer["status"]["userInfo"];
    let name = user["username"].text();
    let groups = user["groups"].items().iter();
    let groups: Vec<&str> = groups.filter_map(|group| group.as_str()).collect();
    let mut text = format!("ATTRIBUTE\tVALUE\nUsername\t{name}\n");
    if !groups.is_empty() {
        text.push_str(&format!("Groups\t[{}]\n", groups.join(" ")));
    }
    context.print(Columns::new(6, 3).align(&text)).await
}

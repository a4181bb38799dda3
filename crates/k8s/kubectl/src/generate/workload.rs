//! `create deployment`, `create job` and `create cronjob`.

use apimachinery::Value;
use cobra::pflag::{Kind, Spec};
use serde_json::json;

use super::object::{metadata, required_name, set_unless_empty};
use super::{Generator, GeneratorArgs};

pub(super) const DEPLOYMENT: Generator = Generator {
    name: "deployment",
    aliases: &["deploy"],
    usage: "deployment NAME --image=image -- [COMMAND] [args...]",
    flags: &[
        Spec::new("image", Kind::Slice, "", "Images to run, each in a container of its own.")
            .required(),
        Spec::new("port", Kind::Int, "-1", "A port that the first container listens on."),
        Spec::new("replicas", Kind::Int, "1", "How many pods there are to be.").short('r'),
    ],
    generate: deployment,
};

pub(super) const JOB: Generator = Generator {
    name: "job",
    aliases: &[],
    usage: "job NAME --image=image [--from=cronjob/name] -- [COMMAND] [args...]",
    flags: &[
        Spec::new("image", Kind::Text, "", "The image to run."),
        Spec::new(
            "from",
            Kind::Text,
            "",
            "A cron job whose template is used, such as cronjob/tidy.",
        ),
    ],
    generate: job,
};

pub(super) const CRONJOB: Generator = Generator {
    name: "cronjob",
    aliases: &["cj"],
    usage: "cronjob NAME --image=image --schedule='0/5 * * * ?' -- [COMMAND] [args...]",
    flags: &[
        Spec::new("image", Kind::Text, "", "The image to run.").required(),
        Spec::new("schedule", Kind::Text, "", "When to run it, as cron has it.").required(),
        Spec::new("restart", Kind::Text, "", "When to start it again: OnFailure or Never."),
    ],
    generate: cronjob,
};

fn deployment(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let name = required_name(args, DEPLOYMENT.name)?;
    let images = args.flags.slice("image");
    if images.len() > 1 && !args.trailing.is_empty() {
        return Err("cannot specify multiple --image options and command".into());
    }
    let mut containers: Vec<Value> = images
        .iter()
        .map(|image| container(&container_name(image), image, args.trailing))
        .collect();
    let port = args.flags.int("port");
    if let Some(first) = containers.first_mut()
        && port >= 0
    {
        first["ports"] = json!([{"containerPort": port}]);
    }
    let labels = json!({"app": name});
    let mut metadata = metadata(name, args.namespace);
    metadata["labels"] = labels.clone();
    Ok(vec![json!({
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": metadata,
        "spec": {
            "replicas": args.flags.int("replicas"),
            "selector": {"matchLabels": labels},
            "strategy": {},
            "template": {"metadata": {"labels": labels}, "spec": {"containers": containers}},
        },
        "status": {},
    })])
}

fn container(name: &str, image: &str, command: &[String]) -> Value {
    let mut container = json!({"name": name, "image": image, "resources": {}});
    set_unless_empty(&mut container, "command", json!(command));
    container
}

/// The container name for an image: its last path component. If that has to be sanitised, it gets a
/// five-character suffix, which is random in kubectl and a hash of the image here.
fn container_name(image: &str) -> String {
    const LETTERS: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";
    let last = image.rsplit('/').next().unwrap_or_default();
    let bare = last.split([':', '@']).next().unwrap_or_default();
    if !bare.contains(['_', '.']) {
        return bare.to_string();
    }
    let digest = pki::Digest::Sha256.compute(image.as_bytes());
    let suffix =
        digest.iter().take(5).map(|byte| char::from(LETTERS[usize::from(*byte) % LETTERS.len()]));
    format!("{}-{}", bare.replace(['_', '.'], "-"), suffix.collect::<String>())
}

fn job(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let name = required_name(args, JOB.name)?;
    let image = args.flags.text("image");
    let from = args.flags.text("from");
    if image.is_empty() == from.is_empty() {
        return Err("either --image or --from must be specified".into());
    }
    if !from.is_empty() && !args.trailing.is_empty() {
        return Err("cannot specify --from and command".into());
    }
    Ok(vec![json!({
        "apiVersion": "batch/v1",
        "kind": "Job",
        "metadata": metadata(name, args.namespace),
        "spec": job_spec(name, image, args.trailing, "Never"),
        "status": {},
    })])
}

fn cronjob(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let name = required_name(args, CRONJOB.name)?;
    let restart = match args.flags.text("restart") {
        "" => "OnFailure",
        restart => restart,
    };
    Ok(vec![json!({
        "apiVersion": "batch/v1",
        "kind": "CronJob",
        "metadata": metadata(name, args.namespace),
        "spec": {
            "schedule": args.flags.text("schedule"),
            "jobTemplate": {
                "metadata": {"name": name},
                "spec": job_spec(name, args.flags.text("image"), args.trailing, restart),
            },
        },
        "status": {},
    })])
}

fn job_spec(name: &str, image: &str, command: &[String], restart: &str) -> Value {
    json!({"template": {
        "metadata": {},
        "spec": {"containers": [container(name, image, command)], "restartPolicy": restart},
    }})
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn containers_are_named_after_their_images() {
        assert_eq!(container_name("registry.example:5000/shop/web:1.4"), "web");
        assert_eq!(container_name("web@sha256:11"), "web");
        let changed = container_name("shop/big_web");
        assert!(changed.starts_with("big-web-") && changed.len() == "big-web-".len() + 5);
    }
}

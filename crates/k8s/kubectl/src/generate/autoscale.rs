//! `kubectl autoscale`: generates a HorizontalPodAutoscaler (`autoscaling/v2`) for an existing
//! object.

use apimachinery::{ResourceExt, Value};
use cobra::pflag::{Kind, Spec};
use serde_json::json;

use super::GeneratorArgs;
use super::object::{metadata, set_unless_empty};
use crate::quantity::Quantity;

/// Its own flags, without those that all generators share and those that name files.
pub(crate) const FLAGS: &[Spec] = &[
    Spec::new("min", Kind::Int, "-1", "The fewest pods."),
    Spec::new("max", Kind::Int, "-1", "The most pods.").required(),
    Spec::new("cpu", Kind::Text, "", "How much of the processors pods shall use: 70%, or 500m."),
    Spec::new("cpu-percent", Kind::Int, "-1", "The same in percent (deprecated)."),
    Spec::new("memory", Kind::Text, "", "How much memory pods shall use: 60%, or 200Mi."),
    Spec::new("name", Kind::Text, "", "The autoscaler's name, if it is not the object's."),
];

/// Validates the flags before the target is fetched.
pub(crate) fn check_flags(args: &GeneratorArgs<'_>) -> Result<(), String> {
    let [min, max] = ["min", "max"].map(|flag| args.flags.int(flag));
    if max < 1 {
        return Err(format!("--max=MAXPODS is required and must be at least 1, max: {max}"));
    }
    if max < min {
        return Err(format!(
            "--max=MAXPODS must be larger or equal to --min=MINPODS, max: {max}, min: {min}"
        ));
    }
    if args.flags.int("cpu-percent") > 0 && !args.flags.text("cpu").is_empty() {
        return Err("--cpu-percent and --cpu are mutually exclusive".into());
    }
    build_metrics(args).map(|_| ())
}

/// The autoscaler for `target`, an object of that resource (`deployments`).
pub(crate) fn autoscaler(
    target: &Value,
    resource: &str,
    args: &GeneratorArgs<'_>,
) -> Result<Value, String> {
    const SCALABLE: [&str; 4] =
        ["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet"];
    let version = target["apiVersion"].string();
    let kind = target["kind"].string();
    if !SCALABLE.contains(&&kind[..]) {
        // In this message a core group version has a leading slash.
        let version = if version.contains('/') { version } else { format!("/{version}") };
        return Err(format!(
            "cannot autoscale a {kind}: could not find scale subresource for {version}, \
             Resource={resource} in discovery information"
        ));
    }
    let target_name = target.name().to_string();
    let name = match args.flags.text("name") {
        "" => &target_name,
        name => name,
    };
    let mut spec = json!({
        "maxReplicas": args.flags.int("max"),
        "scaleTargetRef": {"apiVersion": version, "kind": kind, "name": target_name},
    });
    let min = args.flags.int("min");
    set_unless_empty(&mut spec, "minReplicas", json!(min.max(0)));
    set_unless_empty(&mut spec, "metrics", json!(build_metrics(args)?));
    Ok(json!({
        "apiVersion": "autoscaling/v2",
        "kind": "HorizontalPodAutoscaler",
        "metadata": metadata(name, args.namespace),
        "spec": spec,
        "status": {"currentMetrics": null, "desiredReplicas": 0},
    }))
}

fn build_metrics(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let mut metrics = Vec::new();
    let mut add = |name: &str, target: Value| {
        metrics.push(json!({"resource": {"name": name, "target": target}, "type": "Resource"}));
    };
    let percent = args.flags.int("cpu-percent");
    if percent > 0 {
        add("cpu", json!({"averageUtilization": percent, "type": "Utilization"}));
    }
    for (name, unit) in [("cpu", "m"), ("memory", "Mi")] {
        let text = args.flags.text(name);
        if !text.is_empty() {
            add(name, parse_metric_target(name, text.trim(), unit)?);
        }
    }
    Ok(metrics)
}

/// Parses a metric target: `70%` is a utilisation of the request, `500m` a quantity, and a bare
/// number a quantity in `unit`.
fn parse_metric_target(name: &str, text: &str, unit: &str) -> Result<Value, String> {
    if text.is_empty() {
        return Err("empty input".into());
    }
    if let Some(percent) = text.strip_suffix('%') {
        let share = golang::number::parse_int(percent, 10).map(u32::try_from);
        return match share {
            Ok(Ok(share)) if i32::try_from(share).is_ok() => {
                Ok(json!({"averageUtilization": share, "type": "Utilization"}))
            }
            _ => Err(format!("invalid percentage value: {percent}")),
        };
    }
    let is_bare = text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    let amount = if is_bare { format!("{text}{unit}") } else { text.to_string() };
    match Quantity::parse(&amount) {
        Ok(amount) => Ok(json!({"averageValue": amount.to_string(), "type": "AverageValue"})),
        Err(_) => Err(format!("invalid resource {name} value: {text}")),
    }
}

//! The row of a HorizontalPodAutoscaler: each metric with its target.

use apimachinery::{ResourceExt, Value};

use super::{NONE, RowSource, UNKNOWN, UNSET, join_truncated, text_or};

/// The number of metrics listed before the rest are summarised.
const SHOWN_MAX: usize = 2;

pub(super) fn autoscaler_cells(of: &RowSource<'_>) -> Vec<Value> {
    let RowSource { spec, status, .. } = *of;
    let target = &spec["scaleTargetRef"];
    let min_replicas = spec["minReplicas"].as_i64().map(|min_replicas| min_replicas.to_string());
    let now = status["currentMetrics"].items();
    let measures = spec["metrics"].items().iter().enumerate();
    let measures: Vec<String> = measures
        .map(|(at, spec)| format_metric(spec, now.get(at).unwrap_or(&Value::Null)))
        .collect();
    let measures =
        if measures.is_empty() { NONE.into() } else { join_truncated(&measures, SHOWN_MAX, ", ") };
    vec![
        format!("{}/{}", target["kind"].text(), target["name"].text()).into(),
        measures.into(),
        min_replicas.unwrap_or_else(|| UNSET.into()).into(),
        spec["maxReplicas"].int().into(),
        status["currentReplicas"].int().into(),
        of.age(),
    ]
}

fn format_metric(spec: &Value, status: &Value) -> String {
    let kind = spec["type"].text();
    let field = match kind {
        "External" => "external",
        "Pods" => "pods",
        "Object" => "object",
        "Resource" => "resource",
        "ContainerResource" => "containerResource",
        _ => return "<unknown type>".into(),
    };
    let spec = &spec[field];
    let now = &status[field]["current"];
    let target = &spec["target"];
    let has_average = !target["averageValue"].is_null();
    match kind {
        "Pods" => {
            let now = text_or(&now["averageValue"], UNKNOWN);
            format!("{now}/{}", text_or(&target["averageValue"], "0"))
        }
        "External" | "Object" => {
            let (name, after) =
                if has_average { ("averageValue", " (avg)") } else { ("value", "") };
            format!("{}/{}{after}", text_or(&now[name], UNKNOWN), text_or(&target[name], "0"))
        }
        _ if has_average => {
            let now = text_or(&now["averageValue"], UNKNOWN);
            format!("{}: {now}/{}", spec["name"].text(), target["averageValue"].text())
        }
        _ => {
            let percent = |value: &Value, other: &str| {
                value.as_i64().map_or_else(|| other.into(), |value| format!("{value}%"))
            };
            let now = percent(&now["averageUtilization"], UNKNOWN);
            let wanted = percent(&target["averageUtilization"], "<auto>");
            format!("{}: {now}/{wanted}", spec["name"].text())
        }
    }
}

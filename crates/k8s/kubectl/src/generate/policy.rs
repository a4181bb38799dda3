//! `create namespace`, `create quota`, `create poddisruptionbudget` and `create priorityclass`.

use apimachinery::Value;
use cobra::pflag::{Kind, Spec};
use serde_json::{Map, json};

use super::object::{
    int_or_string, metadata, parse_label_selector, required_name, set_unless_empty,
};
use super::{Generator, GeneratorArgs};
use crate::quantity::Quantity;

pub(super) const NAMESPACE: Generator = Generator {
    name: "namespace",
    aliases: &["ns"],
    usage: "namespace NAME [--dry-run=server|client|none]",
    flags: &[],
    generate: |input| {
        let metadata = metadata(required_name(input, NAMESPACE.name)?, None);
        Ok(vec![json!({
            "apiVersion": "v1", "kind": "Namespace", "metadata": metadata, "spec": {}, "status": {},
        })])
    },
};

pub(super) const QUOTA: Generator = Generator {
    name: "quota",
    aliases: &["resourcequota"],
    usage: "quota NAME [--hard=key1=value1,key2=value2] [--scopes=Scope1,Scope2] \
            [--dry-run=server|client|none]",
    flags: &[
        Spec::new("hard", Kind::Text, "", "Upper limits: resource=quantity, separated by commas."),
        Spec::new("scopes", Kind::Text, "", "Which objects count, separated by commas."),
    ],
    generate: quota,
};

pub(super) const BUDGET: Generator = Generator {
    name: "poddisruptionbudget",
    aliases: &["pdb"],
    usage: "poddisruptionbudget NAME --selector=SELECTOR --min-available=N [--dry-run=server|client|none]",
    flags: &[
        Spec::new("min-available", Kind::Text, "", "How many pods, or what percentage, must stay."),
        Spec::new(
            "max-unavailable",
            Kind::Text,
            "",
            "How many pods, or what percentage, may be gone.",
        ),
        Spec::new("selector", Kind::Text, "", "Labels of the pods, key=value."),
    ],
    generate: disruption_budget,
};

pub(super) const PRIORITY_CLASS: Generator = Generator {
    name: "priorityclass",
    aliases: &["pc"],
    usage: "priorityclass NAME --value=VALUE --global-default=BOOL [--dry-run=server|client|none]",
    flags: &[
        Spec::new("value", Kind::Int, "0", "The priority."),
        Spec::new(
            "global-default",
            Kind::Bool,
            "false",
            "Whether pods without a class have this one.",
        ),
        Spec::new("description", Kind::Text, "", "What the class is for."),
        Spec::new(
            "preemption-policy",
            Kind::Text,
            "PreemptLowerPriority",
            "Whom its pods may drive out.",
        ),
    ],
    generate: priority_class,
};

fn quota(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let name = required_name(args, QUOTA.name)?;
    let mut spec = json!({});
    set_unless_empty(&mut spec, "hard", parse_resource_limits(args.flags.text("hard"))?);
    let scopes = args.flags.text("scopes");
    if !scopes.is_empty() {
        let scopes: Vec<&str> = scopes.split(',').collect();
        if scopes.contains(&"") {
            return Err("invalid resource quota scope \"\"".into());
        }
        spec["scopes"] = json!(scopes);
    }
    let metadata = metadata(name, args.namespace);
    Ok(vec![json!({
        "apiVersion": "v1", "kind": "ResourceQuota", "metadata": metadata, "spec": spec, "status": {},
    })])
}

/// Parses `cpu=2,memory=4Gi`. Also used by `set resources`.
pub(crate) fn parse_resource_limits(spec: &str) -> Result<Value, String> {
    let mut limits = Map::new();
    for pair in spec.split(',').filter(|_| !spec.is_empty()) {
        match pair.split('=').collect::<Vec<_>>()[..] {
            [resource, amount] => {
                let amount = Quantity::parse(amount)?.to_string();
                limits.insert(resource.into(), json!(amount));
            }
            _ => {
                return Err(format!("Invalid argument syntax {pair}, expected <resource>=<value>"));
            }
        }
    }
    Ok(Value::Object(limits))
}

fn disruption_budget(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let name = required_name(args, BUDGET.name)?;
    let [selector, min_available, max_unavailable] =
        ["selector", "min-available", "max-unavailable"].map(|flag| args.flags.text(flag));
    let is_amount = |text: &str| {
        let digits = text.strip_suffix('%').unwrap_or(text);
        !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
    };
    let (field, amount) = match (min_available, max_unavailable) {
        _ if selector.is_empty() => return Err("a selector must be specified".into()),
        ("", "") => return Err("one of min-available or max-unavailable must be specified".into()),
        (min_available, "") if is_amount(min_available) => ("minAvailable", min_available),
        ("", max_unavailable) if is_amount(max_unavailable) => ("maxUnavailable", max_unavailable),
        (_, "") => return Err("invalid format specified for min-available".into()),
        ("", _) => return Err("invalid format specified for max-unavailable".into()),
        _ => return Err("min-available and max-unavailable cannot be both specified".into()),
    };
    let selector = parse_label_selector(selector)?;
    Ok(vec![json!({
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "metadata": metadata(name, args.namespace),
        "spec": {field: int_or_string(amount), "selector": selector},
        "status": {
            "currentHealthy": 0, "desiredHealthy": 0, "disruptionsAllowed": 0, "expectedPods": 0,
        },
    })])
}

fn priority_class(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let mut object = json!({
        "apiVersion": "scheduling.k8s.io/v1",
        "kind": "PriorityClass",
        "metadata": metadata(required_name(args, PRIORITY_CLASS.name)?, None),
        "preemptionPolicy": args.flags.text("preemption-policy"),
        "value": args.flags.int("value"),
    });
    set_unless_empty(&mut object, "globalDefault", json!(args.flags.bool("global-default")));
    set_unless_empty(&mut object, "description", json!(args.flags.text("description")));
    Ok(vec![object])
}

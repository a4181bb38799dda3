//! ClusterRole aggregation: a role gets the rules of all roles that its selectors match
//! (`pkg/controller/clusterroleaggregation`).

use apimachinery::selector::Selector;
use apimachinery::{ResourceExt, Value};
use client_go::Api;
use serde_json::json;

use crate::manager::Stores;

const NAME: &str = "clusterrole-aggregation-controller";

pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let api = api.for_component(NAME);
    let seen = &stores.state.aggregated_changes;
    let changes = stores.roles.change_count();
    if seen.get() == changes {
        return;
    }
    let mut is_done = true;
    for role in stores.roles.all().into_iter().filter(|role| !role["aggregationRule"].is_null()) {
        let rules = aggregate_rules(&role, stores);
        if role["rules"].items() != rules {
            is_done = false;
            stores
                .state
                .retries
                .run_with_backoff(&api, NAME, &role, apply_rules(&api, stores, &role, rules))
                .await;
        }
    }
    if is_done {
        seen.set(changes);
    }
}

async fn apply_rules(api: &Api, stores: &Stores, role: &Value, rules: Vec<Value>) {
    let wanted = json!({
        "apiVersion": "rbac.authorization.k8s.io/v1",
        "kind": "ClusterRole",
        "metadata": { "name": role.name() },
        "rules": rules,
    });
    let target = format!("{}?fieldManager={NAME}&force=true", stores.roles.path(role));
    if let Ok(role) = api.apply(&target, &wanted).await {
        stores.roles.cache_object(role);
    }
}

/// The rules of all selected roles in name order, without duplicates.
fn aggregate_rules(role: &Value, stores: &Stores) -> Vec<Value> {
    let selectors = role["aggregationRule"]["clusterRoleSelectors"].as_array();
    let mut rules: Vec<Value> = Vec::new();
    for selector in selectors.into_iter().flatten() {
        let Ok(selector) = Selector::from_label_selector(selector) else { continue };
        // The store has them in the order of their names.
        for part in stores.roles.all() {
            if part.name() == role.name() || !selector.matches(part.labels()) {
                continue;
            }
            for rule in part["rules"].items() {
                if !rules.contains(rule) {
                    rules.push(rule.clone());
                }
            }
        }
    }
    rules
}

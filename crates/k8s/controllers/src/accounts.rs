//! Creates the controllers' service accounts (`controller-manager/pkg/clientbuilder`).
//!
//! With `--use-service-account-credentials` each controller uses its own account, created before it
//! starts. Accounts exist for all upstream controllers, including those that the lab lacks. A
//! deleted account is recreated.

use std::task::Poll;

use apimachinery::Value;
use client_go::{Api, Flags};
use posix::LocalFuture;
use serde_json::json;

use crate::manager::Stores;

const NAME: &str = "controller-client-builder";
const NAMESPACE: &str = "kube-system";
const ACCOUNTS: [&str; 35] = [
    "attachdetach-controller",
    "certificate-controller",
    "clusterrole-aggregation-controller",
    "cronjob-controller",
    "daemon-set-controller",
    "deployment-controller",
    "device-taint-eviction-controller",
    "disruption-controller",
    "endpoint-controller",
    "endpointslice-controller",
    "endpointslicemirroring-controller",
    "ephemeral-volume-controller",
    "expand-controller",
    "generic-garbage-collector",
    "horizontal-pod-autoscaler",
    "job-controller",
    "legacy-service-account-token-cleaner",
    "namespace-controller",
    "node-controller",
    "persistent-volume-binder",
    "pod-garbage-collector",
    "pv-protection-controller",
    "pvc-protection-controller",
    "replicaset-controller",
    "replication-controller",
    "resource-claim-controller",
    "resourcequota-controller",
    "root-ca-cert-publisher",
    "service-account-controller",
    "service-cidrs-controller",
    "statefulset-controller",
    "ttl-after-finished-controller",
    "ttl-controller",
    "validatingadmissionpolicy-status-controller",
    "volumeattributesclass-protection-controller",
];
/// Controllers that run only if `--controllers` names them, with their accounts.
const ON_DEMAND: [(&str, &str); 2] =
    [("bootstrapsigner", "bootstrap-signer"), ("tokencleaner", "token-cleaner")];

/// The accounts that the flags require.
pub(crate) fn required_accounts(flags: &Flags) -> Vec<&'static str> {
    if flags.get("use-service-account-credentials") != Some("true") {
        return Vec::new();
    }
    let named = flags.get("controllers").unwrap_or_default();
    let is_named = |(name, _): &(&str, &str)| named.split(',').any(|own| own == *name);
    let more = ON_DEMAND.into_iter().filter(is_named).map(|(_, account)| account);
    ACCOUNTS.into_iter().chain(more).collect()
}

/// Creates the missing accounts concurrently, using the controller manager's own identity.
pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let is_missing = |name: &&&str| stores.accounts.get(NAMESPACE, name).is_none();
    let missing: Vec<Value> =
        stores.state.accounts.iter().filter(is_missing).map(build_account).collect();
    let mut left: Vec<LocalFuture<'_, ()>> = Vec::new();
    for account in &missing {
        let work = stores.accounts.create(api, account);
        left.push(Box::pin(stores.state.retries.run_with_backoff(api, NAME, account, work)));
    }
    std::future::poll_fn(|cx| {
        left.retain_mut(|work| work.as_mut().poll(cx).is_pending());
        if left.is_empty() { Poll::Ready(()) } else { Poll::Pending }
    })
    .await;
}

fn build_account(name: &&str) -> Value {
    json!({
        "apiVersion": "v1", "kind": "ServiceAccount", "metadata": { "name": name, "namespace": NAMESPACE },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accounts_are_for_the_controllers_that_the_flags_start() {
        let count = |flags: &[(&str, &str)]| required_accounts(&Flags::new(flags)).len();
        assert_eq!(count(&[("controllers", "*,tokencleaner")]), 0);
        let own = ("use-service-account-credentials", "true");
        assert_eq!(count(&[own]), ACCOUNTS.len());
        assert_eq!(count(&[own, ("controllers", "*,tokencleaner")]), ACCOUNTS.len() + 1);
    }
}

//! Rows of RBAC, admission, flow control and certificate kinds.

use apimachinery::age::human_duration;
use apimachinery::{ResourceExt, Value};

use super::{NONE, RowSource, UNSET, count_items, format_labels, join_texts, text_or};

pub(super) fn cells(kind: &str, of: &RowSource<'_>) -> Option<Vec<Value>> {
    let RowSource { object, spec, .. } = *of;
    let cells = match kind {
        "RoleBinding" | "ClusterRoleBinding" => {
            let role = format!(
                "{}/{}",
                object["roleRef"]["kind"].text(),
                object["roleRef"]["name"].text()
            );
            let subjects = object["subjects"].items();
            let named = |kind: &str| {
                let own = subjects.iter().filter(|own| own["kind"] == kind);
                join_texts(own.map(|own| own["name"].text()), ", ").into()
            };
            let accounts = subjects.iter().filter(|own| own["kind"] == "ServiceAccount");
            let accounts: Vec<String> = accounts
                .map(|own| format!("{}/{}", own["namespace"].text(), own["name"].text()))
                .collect();
            vec![role.into(), of.age(), named("User"), named("Group"), accounts.join(", ").into()]
        }
        "FlowSchema" => {
            let dangling =
                of.status["conditions"].items().iter().find(|own| own["type"] == "Dangling");
            vec![
                spec["priorityLevelConfiguration"]["name"].text().into(),
                spec["matchingPrecedence"].int().into(),
                text_or(&spec["distinguisherMethod"]["type"], NONE).into(),
                of.age(),
                dangling.map_or("?", |own| own["status"].text()).into(),
            ]
        }
        "PriorityLevelConfiguration" => {
            let limited = &spec["limited"];
            let queuing = &spec["limited"]["limitResponse"]["queuing"];
            let number = |of: &Value, field: &str| {
                if of.is_null() { NONE.into() } else { Value::from(of[field].int()) }
            };
            vec![
                spec["type"].clone(),
                number(limited, "nominalConcurrencyShares"),
                number(queuing, "queues"),
                number(queuing, "handSize"),
                number(queuing, "queueLengthLimit"),
                of.age(),
            ]
        }
        "MutatingWebhookConfiguration" | "ValidatingWebhookConfiguration" => {
            vec![count_items(&object["webhooks"]).into(), of.age()]
        }
        "ValidatingAdmissionPolicy" | "MutatingAdmissionPolicy" => {
            let rules = if kind.starts_with('V') { "validations" } else { "mutations" };
            let of_kind = &spec["paramKind"];
            let name = if of_kind.is_null() {
                UNSET.into()
            } else {
                format!("{}/{}", of_kind["apiVersion"].text(), of_kind["kind"].text())
            };
            vec![count_items(&spec[rules]).into(), name.into(), of.age()]
        }
        "ValidatingAdmissionPolicyBinding" | "MutatingAdmissionPolicyBinding" => {
            let given = &spec["paramRef"];
            let name = match given["name"].text() {
                "" => UNSET.into(),
                name => format!("{}/{name}", text_or(&given["namespace"], "*")),
            };
            vec![spec["policyName"].clone(), name.into(), of.age()]
        }
        "CertificateSigningRequest" => {
            let duration = spec["expirationSeconds"].as_i64().map(human_duration);
            vec![
                of.age(),
                text_or(&spec["signerName"], NONE).into(),
                spec["username"].text().into(),
                duration.unwrap_or_else(|| NONE.into()).into(),
                csr_condition(of.status).into(),
            ]
        }
        "ClusterTrustBundle" => vec![text_or(&spec["signerName"], NONE).into()],
        "PodCertificateRequest" => {
            let words = ["Issued", "Denied", "Failed"];
            let mut conditions =
                of.status["conditions"].items().iter().map(|own| own["type"].text());
            let state = conditions.rfind(|word| words.contains(word)).unwrap_or("Pending");
            let fields = ["podName", "serviceAccountName", "nodeName", "signerName"];
            let annotations = format_labels(&spec["unverifiedUserAnnotations"]);
            let fields = fields.into_iter().map(|field| spec[field].text().into());
            fields.chain([state.into(), annotations.into()]).collect()
        }
        _ => return None,
    };
    Some(cells)
}

/// The condition column of a CertificateSigningRequest.
fn csr_condition(status: &Value) -> String {
    let has = |kind: &str| status["conditions"].items().iter().any(|own| own["type"] == kind);
    let word = if has("Denied") {
        "Denied"
    } else if has("Approved") {
        "Approved"
    } else {
        "Pending"
    };
    let is_issued = !status["certificate"].text().is_empty();
    let more = [("Failed", has("Failed")), ("Issued", is_issued)];
    let more = more.into_iter().filter(|(_, is)| *is).map(|(word, _)| word);
    join_texts([word].into_iter().chain(more), ",")
}

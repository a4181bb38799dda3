//! Builds the `FailedScheduling` message (`framework.FitError`, `defaultpreemption`).
//!
//! Left out: preemption itself. Where it would help, the message contains `not in this lab`.

use apimachinery::{ResourceExt, Value};

use crate::filters::rejection_reason;
use crate::noderesources::insufficient_resources;

/// The reasons why nodes rejected one pod.
#[derive(Default)]
pub(crate) struct Diagnosis {
    nodes: usize,
    reasons: Vec<String>,
    /// Why preempting lower-priority pods would not help.
    after_preemption: Vec<String>,
    has_victims: bool,
}

impl Diagnosis {
    /// Whether the pod fits on a node with the pods in `node_pods`. If not, records why.
    pub(crate) fn check_fit(&mut self, node: &Value, node_pods: &[&Value], pod: &Value) -> bool {
        let reasons = |other_pods: &[&Value]| match rejection_reason(node, pod) {
            Some(why) => vec![why.into()],
            None => insufficient_resources(node, other_pods, pod),
        };
        self.nodes += 1;
        let now = reasons(node_pods);
        if now.is_empty() {
            return true;
        }
        self.reasons.extend(now);
        let priority = |pod: &Value| pod["spec"]["priority"].int();
        let mut staying = node_pods.to_vec();
        staying.retain(|other| priority(other) >= priority(pod));
        let then = if !reasons(&[]).is_empty() {
            vec!["Preemption is not helpful for scheduling".into()]
        } else if staying.len() == node_pods.len() {
            vec!["No preemption victims found for incoming pod".into()]
        } else {
            reasons(&staying)
        };
        self.has_victims |= then.is_empty();
        self.after_preemption.extend(then);
        false
    }

    pub(crate) fn message(&self, pod: &Value) -> String {
        if self.nodes == 0 {
            return "no nodes available to schedule pods".into();
        }
        let preemption = if pod["spec"]["preemptionPolicy"] == "Never" {
            "not eligible due to preemptionPolicy=Never.".into()
        } else if self.has_victims {
            "not in this lab.".into()
        } else {
            self.format_reason_counts(&self.after_preemption)
        };
        format!("{} preemption: {preemption}", self.format_reason_counts(&self.reasons))
    }

    /// Sorted as texts, with their counts in front.
    fn format_reason_counts(&self, reasons: &[String]) -> String {
        let count = |why: &String| reasons.iter().filter(|it| *it == why).count();
        let mut texts: Vec<String> =
            reasons.iter().map(|why| format!("{} {why}", count(why))).collect();
        texts.sort();
        texts.dedup();
        format!("0/{} nodes are available: {}.", self.nodes, texts.join(", "))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_message_includes_the_preemption_result() {
        let pod = |cpu: &str, priority: i64| json!({"spec": {"priority": priority, "containers": [{"resources": {"requests": {"cpu": cpu}}}]}});
        let ready = json!({"type": "Ready", "status": "True"});
        let node = json!({"status": {"allocatable": {"cpu": "2"}, "conditions": [ready]}});
        let mut polite = pod("1", 5);
        polite["spec"]["preemptionPolicy"] = json!("Never");
        for (new, end) in [
            (pod("3", 5), "1 Preemption is not helpful for scheduling."),
            (pod("1", 0), "1 No preemption victims found for incoming pod."),
            (pod("2", 5), "preemption: 0/1 nodes are available: 1 Insufficient cpu."),
            (pod("1", 5), "preemption: not in this lab."),
            (polite, "preemption: not eligible due to preemptionPolicy=Never."),
        ] {
            let mut diagnosis = Diagnosis::default();
            assert!(!diagnosis.check_fit(&node, &[&pod("1", 0), &pod("1", 9)], &new));
            let message = diagnosis.message(&new);
            assert!(message.ends_with(end), "{message}");
        }
    }
}

//! The headline of a Kubernetes session: its most important problem, or else a summary.

use kube_health::{Subject, Tone, etcd};

use super::model::Model;
use super::tiles::Context;
use primitives::plural;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Headline {
    pub text: String,
    pub detail: String,
    pub tone: Tone,
}

pub(super) fn headline(context: &Context, model: &Model) -> Headline {
    let Context { health, language } = *context;
    let Some(problem) = health.problem() else {
        let text = language.say("The control plane is healthy").into();
        return Headline { text, detail: summary(context, model), tone: Tone::Good };
    };

    let clusters = crate::clusters(health.frame).iter().filter(|it| it.is_running()).count();
    let detail = if problem.subject == Subject::Voters && clusters > 1 {
        language.fill("{0} separate clusters", &[&clusters])
    } else {
        language.translate(&problem.detail)
    };
    Headline { text: language.translate(&problem.text), detail, tone: problem.tone }
}

fn summary(context: &Context, model: &Model) -> String {
    let language = context.language;
    let nodes = model.nodes().filter(|node| node.kubelet.is_up).count() as u64;
    let nodes = language.fill(plural(nodes, "{0} node", "{0} nodes"), &[&nodes]);
    let pending = context.health.reports.api_server().map_or(0, |server| server.unscheduled_pods);
    let mut pods =
        context.format_pod_count(model.nodes().map(|node| node.pod_count).sum::<u32>() + pending);
    if pending > 0 {
        pods = language.fill("{0} ({1} Pending)", &[&pods, &pending]);
    }
    let keys = context
        .format_key_count(etcd::leader(context.health.frame).map_or(0, |leader| leader.keys));
    language.fill("{0}, {1}, {2} in etcd", &[&nodes, &pods, &keys])
}

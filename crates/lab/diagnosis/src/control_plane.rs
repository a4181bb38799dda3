//! Explains the [`Problem`] that the Kubernetes headline shows, and the workloads that are not ready.

use kube_health::{Health, Problem, Reports, Subject};
use primitives::Status;
use timeline::facts::{Facts, HostId, Member, MemberIndex, MemberState};
use world_view::kubernetes::control_plane::{Component, Connection, RunState};
use world_view::kubernetes::storage::CachedObject;
use world_view::{Frame, HostView, LinkView, MACHINE_LOST_REASON, MemberView, PeerView};

use crate::kubectl::{Query, root};
use crate::machines::routes;
use crate::machines::{
    API_SERVER, ETCD, Finding, KUBELET, Machine, Machines, Program, clients, data, expiry, peers,
    pods,
};
use crate::servers::{diagnose_server, first_findings, static_pods};
use crate::{Diagnosis, LinkState, ProcessState, fill, say};

pub(crate) fn explain(draft: &mut Diagnosis<'_, '_>) {
    draft.out.question = say("What is wrong with the control plane?");
    let all = draft.machines;
    let has_lost_machine = draft.facts.members.iter().any(|it| it.has_lost_machine);
    if all.iter().all(|it| it.service(API_SERVER).is_none()) && !has_lost_machine {
        return draft.cannot_tell(say("No machine has an API server"));
    }

    let machines = all.iter().map(|it| it.kubernetes.clone()).collect();
    let reports = Reports { machines, data_dirs: draft.facts.data_dirs.clone() };
    let frame = present_frame(all);

    let Some(Problem { subject, text, detail, .. }) =
        Health { reports: &reports, frame: &frame }.problem()
    else {
        return draft.conclude(say("The control plane is healthy"));
    };

    draft.preface = Some(text);
    if subject != Subject::Installation && !draft.tell(find_causes(all, &subject)) {
        draft.conclude(detail);
        draft.cannot_tell(say("The lab cannot tell more"));
    }
}

fn find_causes(all: &Machines<'_>, subject: &Subject) -> Vec<Finding> {
    let on_all =
        |diagnose: &dyn Fn(Machine<'_>) -> Vec<Finding>| all.iter().flat_map(diagnose).collect();
    // This also covers the members without a program: those of lost machines, and the lab's own.
    let members =
        || MemberIndex::of(&all.facts.members).flat_map(|at| diagnose_member(all, at)).collect();

    match *subject {
        Subject::Installation => Vec::new(),
        Subject::Component(Component::Etcd) => first_findings(&[
            &|| on_all(&|it| diagnose_component(it, Component::Etcd)),
            &members,
            &|| on_all(&|it| Vec::from_iter(it.service(ETCD).and_then(data::explain_empty_start))),
        ]),
        Subject::Component(component) => on_all(&|it| diagnose_component(it, component)),
        Subject::Instance(host, component) => diagnose_component(all.get(host), component),
        Subject::Voters => members(),
        Subject::Node(ref node) => on_all(&|it| diagnose_node(it, node)),
        Subject::Pods => on_all(&|it| clients::explain_job(it, true)),
    }
}

/// Why the Pods or the Nodes that a request has shown are not ready, or are missing.
pub(crate) fn explain_workloads(query: Query<'_>) -> Vec<Finding> {
    let all = query.server.machine.all;
    let cached = &query.server.machine.inspection().storage.cached;
    let under = |resource: &str, path: &str| {
        let prefix = format!("{}/{resource}/{path}", root(query.server));
        cached.iter().filter(move |it| it.key.starts_with(&prefix))
    };
    let without = |component: Component| {
        let runs =
            |it: Machine<'_>| it.service(component.program()).is_some_and(Program::is_running);
        let findings = all.iter().flat_map(|it| diagnose_component(it, component));
        findings
            .filter(|_| !all.iter().any(runs))
            .chain(data::explain_stale_cache(query.server))
            .collect::<Vec<_>>()
    };
    let on_node = |node: &str| Vec::from_iter(all.iter().flat_map(|it| diagnose_node(it, node)));

    let resource =
        query.lookup.directory.trim_end_matches('/').rsplit('/').next().unwrap_or_default();
    let mut findings = Vec::new();
    match resource {
        "minions" => {
            return under(resource, query.path())
                .flat_map(|it| &it.unready_on)
                .flat_map(|it| on_node(it))
                .collect();
        }
        "componentstatuses" => {
            return static_pods(all).flat_map(|(_, it)| diagnose_server(it)).collect();
        }
        "pods" => findings.extend(
            static_pods(all)
                .filter(|(path, _)| path.starts_with(query.path()))
                .flat_map(|(_, it)| diagnose_server(it)),
        ),
        "deployments" | "replicasets" | "daemonsets" | "jobs" | "cronjobs" => {}
        _ => return findings,
    }

    for pod in under("pods", query.path()) {
        let Some(node) = &pod.unready_on else { continue };
        let machine = all.iter().find(|it| it.name() == node);
        findings.extend(first_findings(&[
            &|| if node.is_empty() { without(Component::Scheduler) } else { on_node(node) },
            &|| {
                Vec::from_iter(machine.and_then(|it| pods::explain_ordinary_pod(it.service(ETCD)?)))
            },
            &|| machine.map(|it| clients::explain_job(it, true)).unwrap_or_default(),
        ]));
    }
    let lacks_pods = |owner: &CachedObject| {
        let path = owner.key.split_once("/deployments/").map_or("", |(_, path)| path);
        under("pods", &format!("{path}-")).next().is_none()
    };
    if under("deployments", query.path()).any(lacks_pods) {
        findings.extend(without(Component::ControllerManager));
    }
    findings
}

fn diagnose_member(all: &Machines<'_>, member: MemberIndex) -> Vec<Finding> {
    let state = &all.facts.now.members[member];
    let mut lists = all.running_members().map(|at| &all.known(at).peers).peekable();
    let is_voter =
        lists.peek().is_none() || lists.flatten().any(|it| it.id == state.id && !it.is_learner);

    match state.process {
        _ if !is_voter => Vec::new(),
        ProcessState::Running if state.leader == state.id => peers::explain_peers(all, member),
        ProcessState::Running => peers::explain_quorum(all, member),
        _ => {
            let name = &all.facts.members[member].name;
            let text = fill("So the member {0} does not answer", &[name]);
            let reword = |it| Finding { text: text.clone(), is_implied: true, ..it };
            peers::explain_quorum(all, member).into_iter().map(reword).collect()
        }
    }
}

fn diagnose_component(machine: Machine<'_>, component: Component) -> Vec<Finding> {
    let server = machine.service(component.program());
    let Some(server) = server.filter(|it| it.is_meant_to_run() || it.is_typed()) else {
        return Vec::new();
    };
    let report = machine.kubernetes.components.iter().find(|it| it.component == component);
    let state = report.map_or(&RunState::Down, |it| &it.state);
    let connection = report.and_then(|it| it.connection.as_ref());
    match component {
        Component::ApiServer => {
            first_findings(&[&|| Vec::from_iter(data::explain_stale_cache(server)), &|| {
                diagnose_process(server, state, None)
            }])
        }
        Component::Etcd if *state == RunState::Paused => {
            server.member().map(|it| diagnose_member(machine.all, it)).unwrap_or_default()
        }
        _ => diagnose_process(server, state, connection),
    }
}

fn diagnose_node(machine: Machine<'_>, node: &str) -> Vec<Finding> {
    // Where a host runs several kubelets, a report cannot be matched with its process.
    match (&machine.kubernetes.kubelets[..], machine.service(KUBELET)) {
        ([report], Some(kubelet)) if report.node == node => {
            diagnose_process(kubelet, &report.state, report.connection.as_ref())
        }
        ([], _) if machine.name() == node => {
            let text = fill(
                "The machine {0} has no `/etc/kubernetes/kubelet.conf`, so it has to join the cluster again",
                &[&node],
            );
            vec![Finding::new(node, LinkState::Missing, text)]
        }
        _ => Vec::new(),
    }
}

/// `connection` is the one to the API server.
fn diagnose_process(
    server: Program<'_>,
    state: &RunState,
    connection: Option<&Connection>,
) -> Vec<Finding> {
    match connection {
        _ if *state == RunState::Paused => {
            let text =
                fill("{0} is paused by a signal, and SIGCONT resumes it", &[&server.label()]);
            vec![Finding::new(&server.label(), LinkState::Down, text)]
        }
        _ if server.name == KUBELET && expiry::explain_kubelet(server).is_some() => {
            diagnose_server(server)
        }
        Some(Connection { endpoints, is_broken: true }) if server.is_running() => {
            endpoints.iter().filter_map(|it| routes::explain_unreachable(server, it)).collect()
        }
        _ if server.is_typed()
            && !server.is_running()
            && server.run.code.is_none()
            && server.member().is_none() =>
        {
            let text = fill("{0} ran until a signal ended it", &[&server.label()]);
            vec![Finding::new(&server.label(), LinkState::Down, text)]
        }
        _ => diagnose_server(server),
    }
}

/// The parts of the page's frame that [`Health`] reads.
fn present_frame(all: &Machines<'_>) -> Frame {
    let Facts { members, now, .. } = all.facts;
    let host = |it: Machine<'_>| HostView {
        name: it.name().into(),
        address: it.address.clone(),
        ..HostView::default()
    };
    let name = |member: MemberIndex| members[member].name.clone();
    let cut =
        |&(from, to)| LinkView { from: name(from), to: name(to), cut: true, ..LinkView::default() };
    Frame {
        hosts: all.iter().map(host).collect(),
        members: members
            .iter()
            .zip(&now.members)
            .map(|(known, state)| member_view(all, known, state))
            .collect(),
        links: now.cuts.iter().map(cut).collect(),
        ..Frame::default()
    }
}

fn member_view(all: &Machines<'_>, known: &Member, state: &MemberState) -> MemberView {
    let peers = known.peers.iter().map(|it| PeerView {
        id: it.id,
        name: it.name.clone(),
        learner: it.is_learner,
    });
    let leader = known.peers.iter().find(|it| it.id == state.leader);
    let has_network = !all.get(HostId::FIRST).address.is_empty();
    MemberView {
        name: known.name.clone(),
        machine: if has_network { all.get(known.machine).name() } else { "" }.into(),
        id: state.id,
        cluster_id: state.cluster_id,
        peers: peers.collect(),
        status: match state.process {
            ProcessState::Running => Status::Running,
            ProcessState::Paused => Status::Paused,
            _ => Status::Stopped,
        },
        reason: if known.has_lost_machine { MACHINE_LOST_REASON } else { "" }.into(),
        role: state.role,
        term: state.term,
        leader: leader.map(|it| it.name.clone()).unwrap_or_default(),
        keys: known.keys,
        ..MemberView::default()
    }
}

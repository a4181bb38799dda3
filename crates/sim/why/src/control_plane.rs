//! Explains the [`Problem`] that the Kubernetes headline shows.

use kube_report::control_plane::{Component, Connection, RunState};
use primitives::Status;
use timeline::facts::{Facts, HostId, Member, MemberIndex, MemberState};
use world_view::{Frame, HostView, LinkView, MACHINE_LOST_REASON, MemberView, PeerView};

use crate::diagnosis::routes::{self, API_SERVER_FLAGS};
use crate::diagnosis::{
    API_SERVER, Finding, KUBELET, Machine, Machines, Program, clients, data, peers,
};
use crate::draft::Draft;
use crate::health::{Health, Problem, Reports, Subject};
use crate::servers::{diagnose_machine, diagnose_server, first_findings};
use crate::{LinkState, ProcessState, fill};

pub(crate) fn explain(draft: &mut Draft<'_>) {
    draft.out.question = fill("What is wrong with the control plane?", &[]);
    let all = draft.machines.clone();
    let has_lost_machine = draft.facts.members.iter().any(|it| it.has_lost_machine);
    if all.iter().all(|it| it.service(API_SERVER).is_none()) && !has_lost_machine {
        return draft.cannot_tell(fill("No machine has an API server", &[]));
    }

    let machines = all.iter().map(|it| it.kubernetes.clone()).collect();
    let reports = Reports { machines, data_dirs: draft.facts.data_dirs.clone() };
    let frame = present_frame(&all);

    let Some(Problem { subject, text, detail, .. }) =
        Health { reports: &reports, frame: &frame }.problem()
    else {
        // A restore that is not in use, or an edit that has had no effect, breaks nothing.
        draft.preface = Some(fill("The control plane is healthy", &[]));
        draft.tell(all.iter().flat_map(diagnose_machine).collect());
        return;
    };

    draft.preface = Some(text);
    if subject != Subject::Installation && !draft.tell(find_causes(&all, &subject)) {
        draft.conclude(detail);
        draft.cannot_tell(fill("The lab cannot tell more", &[]));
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
        Subject::Component(Component::Etcd) => {
            first_findings(&[&|| on_all(&|it| diagnose_component(it, Component::Etcd)), &members])
        }
        Subject::Component(component) => on_all(&|it| diagnose_component(it, component)),
        Subject::Instance(host, component) => diagnose_component(all.get(host), component),
        Subject::Voters => members(),
        Subject::Node(ref node) => on_all(&|it| diagnose_node(it, node)),
        Subject::Pods => on_all(&|it| clients::explain_job(it, true)),
    }
}

fn diagnose_member(all: &Machines<'_>, member: MemberIndex) -> Vec<Finding> {
    let state = &all.facts.now.members[member];
    let mut lists = all
        .facts
        .members
        .iter()
        .zip(&all.facts.now.members)
        .filter(|it| it.1.process.is_alive())
        .map(|it| &it.0.peers)
        .peekable();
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
            first_findings(&[&|| Vec::from_iter(explain_stale_cache(server)), &|| {
                diagnose_process(server, state, None)
            }])
        }
        Component::Etcd if *state == RunState::Paused => {
            server.member().map(|it| diagnose_member(machine.all, it)).unwrap_or_default()
        }
        _ => diagnose_process(server, state, connection),
    }
}

fn explain_stale_cache(server: Program<'_>) -> Option<Finding> {
    let member = routes::reached_members(server, &API_SERVER_FLAGS).next()?;
    data::explain_stale_cache(server, server.machine.all.member_program(member)?)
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

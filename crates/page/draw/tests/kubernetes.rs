//! The Kubernetes headline, and the diagram's layout for each topology and pane size.

use draw::kubernetes::{Diagram, GroupKind, Model, Rect, Reports, Shape, Tone, layout};
use primitives::{Language, Role, Status};
use world_view::kubernetes::control_plane::{
    ApiServerReport, Component, ComponentReport, Connection, DataDirReport, EmptyStart,
    KubeletReport, MachineReport, PODS_MAX, PodReport, PodState, RunState, Source,
};
use world_view::{Frame, HostView, LinkView, MemberView, PeerView};

const SIZES: [(f64, f64); 18] = [
    (372.0, 200.0),
    (372.0, 170.0),
    (1330.0, 166.0),
    (1330.0, 150.0),
    (555.0, 610.0),
    (372.0, 232.0),
    (960.0, 190.0),
    (1330.0, 190.0),
    (555.0, 190.0),
    (770.0, 190.0),
    (745.0, 480.0),
    (540.0, 480.0),
    (1330.0, 600.0),
    (1880.0, 310.0),
    (1240.0, 330.0),
    (372.0, 300.0),
    (372.0, 100.0),
    (372.0, 60.0),
];

#[derive(Clone, Default)]
struct Session {
    reports: Reports,
    frame: Frame,
}

fn connection(endpoint: &str) -> Option<Connection> {
    Some(Connection { endpoints: vec![endpoint.into()], is_broken: false })
}

fn component(component: Component) -> ComponentReport {
    ComponentReport {
        component,
        state: RunState::Running,
        restarts: 0,
        source: Source::Manifest(format!("/etc/kubernetes/manifests/{}.yaml", component.program())),
        mounts: vec!["/var/lib/etcd".into()],
        connection: match component {
            Component::Etcd => None,
            Component::ApiServer => connection("127.0.0.1:2379"),
            _ => connection("172.30.1.2:6443"),
        },
    }
}

fn kubelet(node: &str, pods: usize) -> KubeletReport {
    let pod =
        |number| PodReport { state: PodState::Running, name: format!("default/web-{number}") };
    KubeletReport {
        node: node.into(),
        state: RunState::Running,
        connection: connection("cluster-endpoint:6443"),
        pods: (0..pods.min(PODS_MAX)).map(pod).collect(),
        pod_count: pods as u32,
        failing_pods: 0,
    }
}

impl Session {
    /// A healthy cluster. Without external members, each control plane has its own.
    fn new(control_planes: usize, external: usize, workers: usize, pods: usize) -> Session {
        let mut session = Session::default();
        for number in 1..=control_planes {
            let name = format!("controlplane0{number}");
            let own =
                Component::ALL.into_iter().filter(|it| external == 0 || *it != Component::Etcd);
            session.add_machine(&name, own.map(component).collect(), vec![kubelet(&name, 5)]);
        }
        for number in 1..=external {
            session.add_machine(
                &format!("etcd-{number}"),
                vec![component(Component::Etcd)],
                Vec::new(),
            );
        }
        for number in 1..=workers {
            let name = format!("node0{number}");
            session.add_machine(&name, Vec::new(), vec![kubelet(&name, pods)]);
        }
        let machines = &mut session.reports.machines;
        let members = &mut session.frame.members;
        let nodes = machines.iter().flat_map(|it| &it.kubelets).map(|it| (it.node.clone(), true));
        let server = ApiServerReport { nodes: Some(nodes.collect()), ..ApiServerReport::default() };
        machines[..control_planes].iter_mut().for_each(|it| it.api_server = Some(server.clone()));
        let peers: Vec<_> =
            members.iter().map(|it| PeerView { id: it.id, ..PeerView::default() }).collect();
        members.iter_mut().for_each(|member| member.peers = peers.clone());
        session
    }

    fn add_machine(
        &mut self,
        name: &str,
        components: Vec<ComponentReport>,
        kubelets: Vec<KubeletReport>,
    ) {
        let index = self.frame.hosts.len() as u16;
        let address = format!("172.30.{}.2", index + 1);
        self.frame.hosts.push(HostView { name: name.into(), address, ..HostView::default() });
        if components.iter().any(|it| it.component == Component::Etcd) {
            self.frame.members.push(MemberView {
                name: name.into(),
                machine: name.into(),
                id: u64::from(index) + 1,
                status: Status::Running,
                role: if self.frame.members.is_empty() { Role::Leader } else { Role::Follower },
                leader: "controlplane01".into(),
                keys: 345,
                ..MemberView::default()
            });
            self.reports.data_dirs.push(DataDirReport {
                machine: index,
                path: Some("/var/lib/etcd".into()),
                member: name.into(),
                has_data: true,
                ..DataDirReport::default()
            });
        }
        self.reports.machines.push(MachineReport {
            components,
            kubelets,
            ..MachineReport::default()
        });
    }

    /// Three members and two kubelets on one host, as in the scene `api-server`.
    fn on_one_host() -> Session {
        let mut session = Session::new(1, 3, 2, 2);
        session.frame.hosts = vec![HostView { name: "client".into(), ..HostView::default() }];
        session.frame.members.iter_mut().for_each(|member| member.machine.clear());
        session.reports.machines.truncate(1);
        let machine = &mut session.reports.machines[0];
        machine.kubelets = vec![kubelet("node01", 2), kubelet("node02", 2)];
        machine.api_server = Some(ApiServerReport::default());
        session
    }

    /// `--data-dir` was changed to the restored directory, but the volume was not.
    fn restarted_empty() -> Session {
        let mut session = Session::new(1, 0, 2, 3);
        let dirs = &mut session.reports.data_dirs;
        dirs.push(DataDirReport { member: String::new(), keys: Some(345), ..dirs[0].clone() });
        dirs[0].path = Some("/run/containerd/c1/rootfs/var/lib/etcd-restored".into());
        dirs[0].empty_start = Some(EmptyStart { keys_before: Some(345) });
        session.frame.members[0].keys = 14;
        session.reports.machines[0].databases = vec![("/var/lib/etcd-restored".into(), Some(351))];
        session.edit_api_server(|server| server.is_cache_stale = true);
        session
    }

    fn edit_api_server(&mut self, change: impl Fn(&mut ApiServerReport)) {
        self.reports.machines.iter_mut().flat_map(|it| &mut it.api_server).for_each(change);
    }

    fn set_run_state(&mut self, machine: usize, component: Component, state: RunState) {
        let machine = &mut self.reports.machines[machine];
        if component == Component::ApiServer {
            machine.api_server = None;
        }
        for report in machine.components.iter_mut().filter(|it| it.component == component) {
            (report.state, report.connection, report.restarts) = (state.clone(), None, 4);
        }
    }

    fn lose_machine(&mut self, machine: usize) {
        self.reports.machines[machine] = MachineReport::default();
        let member = &mut self.frame.members[machine];
        (member.status, member.reason) = (Status::Stopped, world_view::MACHINE_LOST_REASON.into());
    }

    fn model(&self) -> Model {
        Model::new(&self.reports, &self.frame, Language::ENGLISH)
    }

    fn headline(&self) -> String {
        let headline = self.model().headline;
        format!("{} / {}", headline.text, headline.detail)
    }
}

fn texts(diagram: &Diagram) -> Vec<&str> {
    let shapes = diagram.groups.iter().flat_map(|group| &group.shapes);
    shapes
        .filter_map(|it| if let Shape::Text(text, _) = it { Some(&*text.text) } else { None })
        .collect()
}

#[test]
fn the_headline_reports_the_most_important_problem() {
    let mut session = Session::new(1, 0, 2, 3);
    assert_eq!(
        session.headline(),
        "The control plane is healthy / 3 nodes, 11 pods, 345 keys in etcd"
    );
    session.reports.machines[1].kubelets[0].state = RunState::Down;
    assert!(session.headline().starts_with("The kubelet on node01 is down"));
    session.edit_api_server(|server| server.nodes.iter_mut().for_each(|nodes| nodes[1].1 = false));
    assert_eq!(session.headline(), "node01 is not ready / Its kubelet is not running");
    session.set_run_state(0, Component::Scheduler, RunState::Down);
    assert_eq!(session.headline(), "The scheduler is down / New pods stay Pending");
    session.set_run_state(0, Component::ApiServer, RunState::Waiting("CrashLoopBackOff".into()));
    assert_eq!(
        session.headline(),
        "The API server is down / kubectl will fail; running pods keep running"
    );
    assert!(
        texts(&layout(&session.model(), 960.0, 190.0))
            .iter()
            .any(|it| it.starts_with("CrashLoopBackOff") && it.contains('4'))
    );
    session.set_run_state(0, Component::Etcd, RunState::Down);
    session.frame.members[0].status = Status::Stopped;
    assert!(session.headline().starts_with("etcd is down"));
    session.lose_machine(0);
    assert!(session.headline().starts_with("The control plane is lost"));
}

#[test]
fn three_control_planes_survive_one_failure_but_not_two() {
    let mut session = Session::new(3, 0, 1, 3);
    session.set_run_state(1, Component::Scheduler, RunState::Standby);
    assert_eq!(session.model().headline.tone, Tone::Good);
    session.lose_machine(2);
    assert!(
        session
            .headline()
            .starts_with("2 of 3 etcd members are reachable / Kubernetes still works")
    );
    let from = "controlplane01".into();
    let to = "controlplane02".into();
    session.frame.links.push(LinkView { from, to, cut: true, ..LinkView::default() });
    assert!(texts(&layout(&session.model(), 1330.0, 190.0)).contains(&"its etcd has no quorum"));
    assert!(
        session.headline().starts_with("etcd has lost quorum / 1 of 3 members reachable, 2 needed")
    );
}

#[test]
fn an_empty_etcd_is_reported_until_the_keys_are_back() {
    let mut session = Session::restarted_empty();
    assert!(session.headline().starts_with("etcd restarted empty: 345 \u{2192} 14 keys"));
    let diagram = layout(&session.model(), 960.0, 190.0);
    for text in [
        "running, cache is stale",
        ":2379",
        "leader \u{b7} 14 keys",
        "empty directory",
        "inside the container",
        "/var/lib/etcd-restored",
        "351 keys \u{b7} not mounted",
        "345 keys \u{b7} not in use",
    ] {
        assert!(texts(&diagram).contains(&text), "{text} is not in {:?}", texts(&diagram));
    }
    session.frame.members[0].keys = 340;
    session.reports.data_dirs[0].path = Some("/var/lib/etcd-restored".into());
    assert!(session.headline().starts_with("The API server's cache is stale"));
    session.edit_api_server(|server| server.is_cache_stale = false);
    assert_eq!(session.model().headline.tone, Tone::Good);
}

fn overlap(one: &Rect, other: &Rect) -> bool {
    one.x < other.right()
        && other.x < one.right()
        && one.y < other.bottom()
        && other.y < one.bottom()
}

fn contains(outer: &Rect, inner: &Rect) -> bool {
    let is_within_x = outer.x <= inner.x && inner.right() <= outer.right();
    is_within_x && outer.y <= inner.y && inner.bottom() <= outer.bottom()
}

/// Descriptions of everything that is cut off, or covered by something else.
fn layout_defects(diagram: &Diagram) -> Vec<String> {
    let pane = Rect { x: 0.0, y: 0.0, width: diagram.width, height: diagram.height };
    let mut found = vec![];
    let mut boxes = vec![];
    let mut tiles = vec![];
    let mut marks = vec![];
    let mut lines = vec![];
    for group in &diagram.groups {
        let mut outer = pane;
        for shape in &group.shapes {
            let (rect, name) = match shape {
                Shape::Outline(rect) | Shape::Pod(rect, ..) => (*rect, &group.tooltip),
                Shape::Text(text, _) => (text.bounds(), &text.text),
                Shape::Line(points) => {
                    lines.extend(points.windows(2).map(|ends| {
                        let (x, y) = ends[0];
                        let (to_x, to_y) = ends[1];
                        let width = (to_x - x).abs();
                        let height = (to_y - y).abs();
                        Rect { x: x.min(to_x), y: y.min(to_y), width, height }
                    }));
                    continue;
                }
                Shape::Arrowhead(_) => continue,
            };
            if !contains(&outer, &rect) || name.ends_with('\u{2026}') {
                found.push(format!("{name} is cut off"));
            }
            match (shape, group.kind) {
                (Shape::Outline(_), GroupKind::Machine) => boxes.push((rect, name)),
                (Shape::Outline(_), _) => tiles.push((rect, name)),
                _ => marks.push((rect, name)),
            }
            if let Shape::Outline(rect) = shape {
                outer = *rect;
            }
        }
    }
    for all in [&boxes, &tiles, &marks] {
        for (index, (rect, name)) in all.iter().enumerate() {
            let covered = all[..index].iter().filter(|(other, _)| overlap(rect, other));
            found.extend(covered.map(|(_, other)| format!("{name} covers {other}")));
        }
    }
    let crossed =
        tiles.iter().chain(&marks).filter(|(rect, _)| lines.iter().any(|line| overlap(rect, line)));
    found.extend(crossed.map(|(_, name)| format!("a line crosses {name}")));
    let is_split =
        |rect: &Rect| boxes.iter().any(|(it, _)| overlap(it, rect) && !contains(it, rect));
    found.extend(
        tiles.iter().filter(|it| is_split(&it.0)).map(|it| format!("{} leaves its box", it.1)),
    );
    found
}

#[test]
fn nothing_overlaps_or_is_cut_off_in_any_topology_or_pane() {
    let mut broken = Session::new(3, 0, 1, 3);
    broken.lose_machine(2);
    broken.set_run_state(0, Component::ApiServer, RunState::Waiting("CrashLoopBackOff".into()));
    broken.reports.machines[0].components[2].source = Source::MissingManifest(String::new());
    broken.reports.machines[3].kubelets[0].state = RunState::Restarting;
    let mut bare = Session::new(0, 0, 3, 0);
    bare.reports.machines.fill(MachineReport::default());
    assert!(bare.headline().starts_with("There is no control plane"));
    let mut found = Vec::new();
    for (name, session) in [
        ("kubeadm", Session::new(1, 0, 2, 3)),
        ("one node", Session::new(1, 0, 0, 0)),
        ("many pods", Session::new(1, 0, 2, 500)),
        ("many workers", Session::new(1, 0, 8, 3)),
        ("three control planes", Session::new(3, 0, 1, 3)),
        ("external etcd", Session::new(1, 1, 1, 3)),
        ("three external members", Session::new(1, 3, 2, 3)),
        ("one host", Session::on_one_host()),
        ("empty etcd", Session::restarted_empty()),
        ("broken", broken),
        ("before kubeadm init", bare),
    ] {
        for (width, height) in SIZES {
            let diagram = layout(&session.model(), width, height);
            assert!(!diagram.groups.is_empty());
            let defects = layout_defects(&diagram).into_iter().take(3);
            found.extend(defects.map(|it| format!("{name} at {width}x{height}: {it:?}")));
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
fn hundreds_of_pods_are_counted_and_the_squares_are_bounded() {
    let diagram = layout(&Session::new(1, 0, 1, 500).model(), 960.0, 190.0);
    assert!(texts(&diagram).contains(&"500 pods"));
    let worker = diagram.groups.iter().find(|group| group.kind == GroupKind::Node).unwrap();
    let squares = worker.shapes.iter().filter(|shape| matches!(shape, Shape::Pod(..))).count();
    assert!((50..=PODS_MAX).contains(&squares), "{squares}");
}

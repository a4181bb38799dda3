//! The most important problem of a Kubernetes cluster.
//!
//! Causes come before their effects, so a stopped etcd is reported and not the API server that it
//! takes down.

use primitives::{Sentence, fill, plural, texts};
use timeline::facts::HostId;
use world_view::kubernetes::control_plane::{
    CONTAINER_ROOTS, Component, ComponentReport, RunState,
};

use crate::{Condition, Health, Tone, count_keys, describe_pod, etcd, has_broken_connection};

#[derive(Clone, Debug, PartialEq)]
pub struct Problem {
    pub subject: Subject,
    pub tone: Tone,
    pub text: Sentence,
    pub detail: Sentence,
}

/// The part that has a problem, which is where the search for its cause begins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    /// No control plane has been installed.
    Installation,
    /// No instance of it works.
    Component(Component),
    /// The cluster works without this instance.
    Instance(HostId, Component),
    /// etcd has a quorum, but not all of its voters.
    Voters,
    Node(String),
    Pods,
}

impl Problem {
    fn new(subject: Subject, tone: Tone, words: [&'static str; 2]) -> Problem {
        let [text, detail] = words.map(|it| fill(it, &[]));
        Problem { subject, tone, text, detail }
    }
}

const ETCD: Subject = Subject::Component(Component::Etcd);
const API_SERVER: Subject = Subject::Component(Component::ApiServer);

fn is_cut_off(report: &ComponentReport) -> bool {
    has_broken_connection(report) && report.state != RunState::Paused
}

impl<'a> Health<'a> {
    /// `None` if the cluster is healthy.
    pub fn problem(self) -> Option<Problem> {
        let checks = [
            Self::check_control_plane,
            Self::check_etcd,
            Self::check_data_loss,
            Self::check_api_server,
            Self::check_controllers,
            Self::check_voters,
            Self::check_instances,
            Self::check_nodes,
            Self::check_pods,
        ];
        checks.iter().find_map(|check| check(self))
    }

    fn instances(self, component: Component) -> impl Iterator<Item = &'a ComponentReport> {
        let all = self.reports.machines.iter().flat_map(|machine| &machine.components);
        all.filter(move |report| report.component == component)
    }

    fn has_connected_instance(self, component: Component, state: &RunState) -> bool {
        self.instances(component).any(|it| it.state == *state && !has_broken_connection(it))
    }

    fn check_control_plane(self) -> Option<Problem> {
        let mut control_planes = self.hosts().filter(|it| it.is_control_plane).peekable();
        if control_planes.peek().is_none() {
            let words = texts(["There is no control plane", "Run kubeadm init to create one"]);
            return Some(Problem::new(Subject::Installation, Tone::Plain, words));
        }
        let words =
            texts(["The control plane is lost", "kubectl will fail; running pods keep running"]);
        control_planes.all(|it| it.is_lost).then(|| Problem::new(ETCD, Tone::Bad, words))
    }

    fn check_etcd(self) -> Option<Problem> {
        let frame = self.frame;
        if etcd::leader(frame).is_some() {
            return None;
        }

        let running = frame.members.iter().filter(|member| etcd::is_running(member));
        let Some(member) = running.max_by_key(|member| etcd::reachable_voters(frame, member))
        else {
            let effect = texts("The API server cannot read or write; running pods keep running");
            let mut states = self.instances(Component::Etcd).map(|it| &it.state);
            return Some(
                if states.any(|it| matches!(it, RunState::Starting | RunState::Running)) {
                    Problem::new(ETCD, Tone::Warn, [texts("etcd is starting"), effect])
                } else {
                    Problem::new(ETCD, Tone::Bad, [texts("etcd is down"), effect])
                },
            );
        };
        if etcd::has_quorum(frame, member) {
            let words = texts(["etcd is electing a leader", "Requests wait until it has one"]);
            return Some(Problem::new(ETCD, Tone::Warn, words));
        }

        let text = fill("etcd has lost quorum", &[]);
        let detail = fill(
            "{0} of {1} members reachable, {2} needed; kubectl will fail",
            &[
                &etcd::reachable_voters(frame, member),
                &etcd::voter_count(member),
                &etcd::quorum(member),
            ],
        );
        Some(Problem { subject: ETCD, tone: Tone::Bad, text, detail })
    }

    fn check_data_loss(self) -> Option<Problem> {
        let leader = etcd::leader(self.frame)?;
        let text = match etcd::detect_data_loss(self.reports, leader)?.keys_before {
            Some(before) => fill("etcd restarted empty: {0} \u{2192} {keys}", &[&before]),
            None => fill("etcd restarted empty: {keys}", &[]),
        };
        let text = text.with("keys", count_keys(leader.keys));

        let dir = self.reports.data_dirs.iter().find(|dir| dir.member == leader.name)?;
        let detail = match dir.path.as_ref()? {
            path if path.starts_with(CONTAINER_ROOTS) => {
                fill("Its data directory is inside the container", &[])
            }
            path => fill("It found no data in {0}", &[path]),
        };
        Some(Problem { subject: ETCD, tone: Tone::Bad, text, detail })
    }

    fn check_api_server(self) -> Option<Problem> {
        if self.has_connected_instance(Component::ApiServer, &RunState::Running) {
            let words = texts([
                "The API server's cache is stale",
                "etcd's revision went backwards; restart the API server",
            ]);
            let is_stale = self.reports.api_server()?.is_cache_stale;
            return is_stale.then(|| Problem::new(API_SERVER, Tone::Warn, words));
        }

        let servers = || self.instances(Component::ApiServer);
        if let Some(server) = servers().find(|it| is_cut_off(it)) {
            let endpoints = server.connection.as_ref()?.endpoints.join(", ");
            let text = fill("The API server cannot reach etcd", &[]);
            let detail = fill("No connection to {0}; kubectl will fail", &[&endpoints]);
            return Some(Problem { subject: API_SERVER, tone: Tone::Bad, text, detail });
        }

        let effect = texts("kubectl will fail; running pods keep running");
        Some(if servers().any(|it| it.state == RunState::Starting) {
            Problem::new(API_SERVER, Tone::Warn, [texts("The API server is starting"), effect])
        } else {
            Problem::new(API_SERVER, Tone::Bad, [texts("The API server is down"), effect])
        })
    }

    /// The scheduler and the controller manager, each of which needs one active instance.
    fn check_controllers(self) -> Option<Problem> {
        let scheduler = texts([
            "The scheduler is down",
            "The scheduler cannot reach the API server",
            "The scheduler is waiting for its lease",
            "New pods stay Pending",
        ]);
        let controller_manager = texts([
            "The controller manager is down",
            "The controller manager cannot reach the API server",
            "The controller manager is waiting for its lease",
            "Deployments create no pods, and failed nodes go unnoticed",
        ]);

        let check = |component, [down, cut_off, waiting, effect]: [&'static str; 4]| {
            let (tone, text) = if self.has_connected_instance(component, &RunState::Running) {
                return None;
            } else if self.has_connected_instance(component, &RunState::Standby) {
                (Tone::Warn, waiting)
            } else if self.instances(component).any(is_cut_off) {
                (Tone::Bad, cut_off)
            } else {
                (Tone::Bad, down)
            };
            Some(Problem::new(Subject::Component(component), tone, [text, effect]))
        };
        let problems = [
            // Without the controller manager, there are no new pods for the scheduler.
            check(Component::ControllerManager, controller_manager),
            check(Component::Scheduler, scheduler),
        ];
        problems.into_iter().flatten().min_by_key(|problem| problem.tone)
    }

    fn check_voters(self) -> Option<Problem> {
        let leader = etcd::leader(self.frame)?;
        let up = etcd::reachable_voters(self.frame, leader);
        let voters = etcd::voter_count(leader);
        let text = fill("{0} of {1} etcd members are reachable", &[&up, &voters]);
        let detail = if up == etcd::quorum(leader) {
            fill("Kubernetes still works, but etcd cannot survive another failure", &[])
        } else {
            fill("Kubernetes still works, and etcd can survive another failure", &[])
        };
        (up < voters).then_some(Problem {
            subject: Subject::Voters,
            tone: Tone::Warn,
            text,
            detail,
        })
    }

    /// The failures of single components and directories, which the control plane survives.
    fn check_instances(self) -> Option<Problem> {
        let mut problems = Vec::new();
        for host in self.hosts().filter(|it| !it.is_lost && !it.view.address.is_empty()) {
            let mut check = |component, name, Condition { tone, mut states, note, .. }| {
                let text = fill("{part} on {0}: {state}", &[&host.view.name]);
                let text = text.with("part", name).with("state", states.remove(0));
                let detail = note.unwrap_or_else(|| fill("Kubernetes still works", &[]));
                let subject = Subject::Instance(host.id, component);
                problems.push(Problem { subject, tone, text, detail });
            };

            for component in Component::ALL {
                let is_expected = if component == Component::Etcd {
                    host.has_etcd
                } else {
                    host.is_control_plane
                };
                if is_expected {
                    let name = Sentence::verbatim(component.program());
                    check(component, name, self.component(&host, component));
                }
            }
            if let Some((mut names, condition)) = self.data_dir(&host) {
                check(Component::Etcd, names.remove(0), condition);
            }
        }

        let worst =
            problems.into_iter().filter(|it| it.tone < Tone::Good).min_by_key(|it| it.tone)?;
        Some(Problem { tone: Tone::Warn, ..worst })
    }

    fn check_nodes(self) -> Option<Problem> {
        let missing = self.missing_kubelets();
        let nodes = missing.iter().map(|it| (&it.node, self.kubelet(it)));
        let nodes = self.kubelets().map(|it| (&it.node, self.kubelet(it))).chain(nodes);
        let faulty = Vec::from_iter(nodes.filter(|(_, kubelet)| kubelet.tone < Tone::Good));
        let (node, kubelet) = faulty.iter().min_by_key(|(node, kubelet)| {
            (self.is_node_ready(node) != Some(false), kubelet.tone)
        })?;

        let [text, detail] = match self.is_node_ready(node) {
            Some(false) if !kubelet.is_up => {
                texts(["{0} is not ready", "Its kubelet is not running"])
            }
            Some(false) if kubelet.is_broken => {
                texts(["{0} is not ready", "Its kubelet cannot reach the API server"])
            }
            Some(false) => texts(["{0} is not ready", "No new pods are scheduled on it"]),
            _ if !kubelet.is_up => {
                texts(["The kubelet on {0} is down", "No pods start or stop on that node"])
            }
            _ if kubelet.is_broken => {
                texts(["{0} cannot reach the API server", "Its pods keep running"])
            }
            _ => texts([
                "{0} is not registered as a node",
                "A kubelet registers its node when it starts",
            ]),
        };
        let detail = match faulty.len() {
            1 => fill(detail, &[]),
            count => fill("{0} nodes have problems", &[&count]),
        };
        let subject = Subject::Node(String::clone(node));
        Some(Problem { subject, tone: kubelet.tone, text: fill(text, &[node]), detail })
    }

    fn check_pods(self) -> Option<Problem> {
        let mut pods = self.kubelets().flat_map(|it| &it.pods).map(describe_pod);
        let detail = Sentence::verbatim(&pods.find(|(tone, _)| *tone == Tone::Bad)?.1);
        let count: u32 = self.kubelets().map(|kubelet| kubelet.failing_pods).sum();
        let text =
            fill(plural(count.into(), "{0} pod is failing", "{0} pods are failing"), &[&count]);
        Some(Problem { subject: Subject::Pods, tone: Tone::Warn, text, detail })
    }
}

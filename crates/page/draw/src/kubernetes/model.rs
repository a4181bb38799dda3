//! The diagram's content: machines, tiles and nodes with their words and colours.

pub use kube_health::Tone;
use kube_health::{Health, Host, KUBERNETES, Reports};
use world_view::Frame;
use world_view::kubernetes::control_plane::{Component, KubeletReport};

use super::headline::{Headline, headline};
use super::tiles::{self, Context};
use primitives::Language;

/// A component or a directory. Texts are listed from the longest wording to the shortest.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Tile {
    /// The value of `data-component`.
    pub(super) id: &'static str,
    pub(super) names: Vec<String>,
    pub(super) states: Vec<String>,
    pub(super) tone: Tone,
    /// Its manifest or unit, and its connection.
    pub(super) notes: Vec<String>,
    /// It accepts requests, or does its work.
    pub(super) is_up: bool,
    /// Its connection to its server does not work.
    pub(super) is_broken: bool,
    /// The port that it connects to, such as `:2379`. Empty if that is unknown.
    pub(super) port: String,
}

impl Tile {
    pub(super) fn name(&self) -> &str {
        self.names.first().map_or("", String::as_str)
    }

    pub(super) fn state(&self) -> &str {
        self.states.first().map_or("", String::as_str)
    }

    /// The tooltip: its name and state, then one note per line.
    pub(super) fn tooltip(&self) -> String {
        let notes: String = self.notes.iter().flat_map(|note| ["\n", note]).collect();
        format!("{}: {}{notes}", self.name(), self.state())
    }
}

/// A kubelet and its pods.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Node {
    pub(super) name: String,
    /// The machine that it runs on; empty if that is unknown.
    pub(super) machine: String,
    pub(super) kubelet: Tile,
    /// The colour and tooltip of each pod that the kubelet has named.
    pub(super) pods: Vec<(Tone, String)>,
    pub(super) pod_count: u32,
    /// Such as `3 pods`. Empty if the machine has not joined.
    pub(super) pods_text: String,
}

impl Node {
    /// The kubelet as a tile, whose state need not repeat its name.
    pub(super) fn kubelet_tile(&self) -> Tile {
        let mut tile = self.kubelet.clone();
        tile.states.retain(|state| !state.contains(self.kubelet.name()));
        tile
    }
}

/// A machine of the control plane or of an external etcd cluster.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Machine {
    pub(super) name: String,
    pub(super) address: String,
    /// The API server, the scheduler and the controller manager. `None` if it only runs etcd.
    pub(super) kubernetes: Option<[Tile; 3]>,
    /// Several only where all members share one host.
    pub(super) etcd: Vec<Tile>,
    pub(super) data_dir: Option<Tile>,
    pub(super) unused_dirs: Vec<Tile>,
    pub(super) node: Option<Node>,
    pub(super) is_lost: bool,
    pub(super) is_only_host: bool,
}

impl Machine {
    /// The only host is named `client`, which would read as if all its components called etcd.
    pub(super) fn title(&self) -> &str {
        if self.is_only_host { "Kubernetes" } else { &self.name }
    }

    pub(super) fn api_server(&self) -> Option<&Tile> {
        self.kubernetes.as_ref().map(|[api_server, ..]| api_server)
    }

    /// Its components, in the order of a request's path.
    pub(super) fn components(&self) -> impl Iterator<Item = &Tile> {
        let controllers = self.kubernetes.iter().flat_map(|tiles| &tiles[1..]);
        self.api_server().into_iter().chain(&self.etcd).chain(controllers)
    }
}

/// Everything that the diagram and the headline show.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Model {
    pub headline: Headline,
    pub(super) language: Language,
    pub(super) kubectl: Tile,
    /// The name that several API servers share.
    pub(super) endpoint: Option<Tile>,
    /// The control planes, then the machines that only run etcd.
    pub(super) machines: Vec<Machine>,
    pub(super) workers: Vec<Node>,
}

impl Model {
    pub fn new(reports: &Reports, frame: &Frame, language: Language) -> Model {
        let health = Health { reports, frame };
        let context = Context { health, language };
        let mut model = Model { language, ..Model::default() };

        let mut missing = health.missing_kubelets();
        for host in health.hosts() {
            let own = missing.extract_if(.., |it| it.node == host.view.name).next();
            model.add_machine(&context, &host, own.as_ref());
        }
        model.machines.sort_by_key(|machine| machine.kubernetes.is_none());
        model.workers.extend(missing.iter().map(|report| context.build_node("", report)));

        let up = model.api_servers().filter(|tile| tile.is_up).count();
        let total = model.api_servers().count();
        model.kubectl = context.kubectl_tile(up > 0);
        model.endpoint = context.endpoint_tile(up, total);
        model.headline = headline(&context, &model);
        model
    }

    fn add_machine(&mut self, context: &Context, host: &Host, missing: Option<&KubeletReport>) {
        let kubelets = missing.into_iter().chain(&host.report.kubelets);
        let mut nodes = Vec::from_iter(kubelets.map(|it| context.build_node(&host.view.name, it)));
        if !host.is_control_plane && !host.has_etcd {
            if nodes.is_empty() {
                nodes.push(context.unjoined_node(host.view));
            }
            return self.workers.append(&mut nodes);
        }

        let is_only_host = host.view.address.is_empty();
        let tile = |component| context.component_tile(host, component);
        let mut machine = Machine {
            name: host.view.name.clone(),
            address: host.view.address.clone(),
            kubernetes: host.is_control_plane.then(|| KUBERNETES.map(tile)),
            node: (!is_only_host).then(|| nodes.pop()).flatten(),
            is_lost: host.is_lost,
            is_only_host,
            ..Machine::default()
        };
        if host.has_etcd {
            machine.etcd.push(tile(Component::Etcd));
            machine.data_dir = context.data_dir_tile(host);
            machine.unused_dirs = context.unused_dir_tiles(host);
        }

        self.machines.push(machine);
        self.workers.append(&mut nodes);
        if is_only_host {
            let etcd =
                context.health.frame.members.iter().map(|member| context.lab_member_tile(member));
            let name = tiles::ETCD.into();
            let etcd = etcd.collect();
            self.machines.push(Machine { name, etcd, ..Machine::default() });
        }
    }

    pub(super) fn api_servers(&self) -> impl Iterator<Item = &Tile> {
        self.machines.iter().filter_map(Machine::api_server)
    }

    /// All nodes, including those of the control plane.
    pub(super) fn nodes(&self) -> impl Iterator<Item = &Node> {
        self.machines.iter().filter_map(|machine| machine.node.as_ref()).chain(&self.workers)
    }

    /// The text alternative: one sentence per machine and worker.
    pub fn descriptions(&self) -> Vec<String> {
        let describe = |tile: &Tile| format!("{}: {}", tile.name(), tile.state());
        let node = |node: &Node| format!("{}. {}", describe(&node.kubelet_tile()), node.pods_text);
        let machine = |machine: &Machine| {
            let tiles = machine.components().chain(&machine.data_dir).chain(&machine.unused_dirs);
            let parts: Vec<String> =
                tiles.map(describe).chain(machine.node.as_ref().map(node)).collect();
            format!("{} {}. {}", machine.name, machine.address, parts.join(". "))
        };
        let workers = self.workers.iter().map(|it| format!("{}. {}", it.name, node(it)));
        let connections = self.language.say(
            "kubectl, the kubelets, the scheduler and the controller manager connect to the API server. Only the API server connects to etcd.",
        );
        self.machines.iter().map(machine).chain(workers).chain([connections.into()]).collect()
    }
}

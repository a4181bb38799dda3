//! The tile of each component, directory and node: its condition, its names and its tooltip.

use kube_health::{Condition, Health, Host, Tone, count_keys, describe_pod};
use world_view::kubernetes::control_plane::{
    CONTAINER_ROOTS, Component, ComponentReport, Connection, KubeletReport, RunState, Source,
};
use world_view::{HostView, MemberView};

use super::model::{Node, Tile};
use primitives::{Language, plural, texts};

pub(super) const ETCD: &str = "etcd";

/// The inputs of a model.
pub(super) struct Context<'a> {
    pub(super) health: Health<'a>,
    pub(super) language: Language,
}

fn to_strings(texts: &[&str]) -> Vec<String> {
    texts.iter().map(|text| String::from(*text)).collect()
}

impl Context<'_> {
    fn translate_all(&self, english: &[&str]) -> Vec<String> {
        english.iter().map(|text| self.language.say(text).into()).collect()
    }

    pub(super) fn format_key_count(&self, count: u64) -> String {
        self.language.translate(&count_keys(count))
    }

    pub(super) fn format_pod_count(&self, count: u32) -> String {
        self.language.fill(plural(count.into(), "{0} pod", "{0} pods"), &[&count])
    }

    pub(super) fn kubectl_tile(&self, has_server: bool) -> Tile {
        Tile {
            id: "kubectl",
            names: to_strings(&["kubectl"]),
            states: self.translate_all(texts(&["you"])),
            notes: self
                .translate_all(texts(&["kubectl connects to the API server, never to etcd."])),
            is_broken: !has_server,
            ..Tile::default()
        }
    }

    /// The kubelets' endpoint, if it is a name for several API servers.
    pub(super) fn endpoint_tile(&self, up: usize, total: usize) -> Option<Tile> {
        let kubelets = self.health.reports.machines.iter().flat_map(|machine| &machine.kubelets);
        let mut endpoints = kubelets.flat_map(|it| &it.connection).flat_map(|it| &it.endpoints);
        let endpoint = endpoints.find(|it| it.starts_with(char::is_alphabetic) && total > 1)?;
        let note = texts("The control planes share this name. Clients try each of its addresses.");
        Some(Tile {
            id: "endpoint",
            names: to_strings(&[endpoint, endpoint.split(':').next().unwrap_or_default()]),
            states: vec![self.language.fill("{0} of {1} up", &[&up, &total])],
            notes: self.translate_all(&[note]),
            tone: if up == 0 { Tone::Bad } else { Tone::Plain },
            ..Tile::default()
        })
    }

    fn connection_note(&self, connection: &Connection) -> String {
        let text = if connection.is_broken {
            texts("No response from {0}")
        } else {
            texts("Connects to {0}")
        };
        self.language.fill(text, &[&connection.endpoints.join(", ")])
    }

    fn component_notes(&self, report: &ComponentReport) -> Vec<String> {
        let language = self.language;
        let mut notes = vec![match &report.source {
            Source::Manifest(path) => language.fill("Static pod manifest: {0}", &[path]),
            Source::MissingManifest(path) => language.fill("{0} does not exist", &[path]),
            Source::InvalidManifest(path, error) => {
                language.fill("The kubelet cannot use {0}: {1}", &[path, error])
            }
            Source::Unit(unit) => language.fill("systemd unit: {0}", &[unit]),
            Source::Shell => language.say("Started from a shell").into(),
        }];
        notes.extend(report.connection.as_ref().map(|it| self.connection_note(it)));
        if report.state == RunState::Standby {
            notes.push(language.say("It does not hold the leader election lease.").into());
        }
        if report.restarts > 0 {
            notes.push(language.fill("Restarts: {0}", &[&report.restarts]));
        }
        notes
    }

    fn tile(&self, id: &'static str, names: Vec<String>, condition: &Condition) -> Tile {
        let Condition { tone, is_up, is_broken, .. } = *condition;
        let states = condition.states.iter().map(|it| self.language.translate(it)).collect();
        let notes = condition.note.iter().map(|it| self.language.translate(it)).collect();
        Tile { id, names, states, tone, notes, is_up, is_broken, port: String::new() }
    }

    pub(super) fn component_tile(&self, host: &Host, component: Component) -> Tile {
        let names = to_strings(match component {
            Component::ApiServer => &["kube-apiserver", "apiserver"],
            Component::Etcd => &[ETCD],
            Component::Scheduler => &["kube-scheduler", "scheduler"],
            Component::ControllerManager => &["controller-manager", "controllers"],
        });
        let mut tile =
            self.tile(component.program(), names, &self.health.component(host, component));
        if let Some(report) = host.component(component) {
            tile.notes.splice(..0, self.component_notes(report));
            let endpoint = report.connection.as_ref().and_then(|it| it.endpoints.first());
            tile.port = endpoint.and_then(|it| it.get(it.rfind(':')?..)).unwrap_or_default().into();
        }
        tile
    }

    /// A member that the lab itself runs, in a session without machines.
    pub(super) fn lab_member_tile(&self, member: &MemberView) -> Tile {
        let tile = self.tile(ETCD, vec![member.name.clone()], &self.health.member(member));
        Tile { notes: member.client_urls.clone(), ..tile }
    }

    pub(super) fn data_dir_tile(&self, host: &Host) -> Option<Tile> {
        let (names, condition) = self.health.data_dir(host)?;
        let names = names.iter().map(|it| self.language.translate(it)).collect();
        Some(self.tile("data-dir", names, &condition))
    }

    /// A machine's other directories that hold a database.
    pub(super) fn unused_dir_tiles(&self, host: &Host) -> Vec<Tile> {
        let Some(etcd) = host.component(Component::Etcd) else { return Vec::new() };
        let known = || self.health.reports.data_dirs.iter().filter(|dir| dir.machine == host.id.0);
        let is_known = |path: &String| known().any(|dir| dir.path.as_ref() == Some(path));
        let written = host.report.databases.iter().filter(|(path, _)| !is_known(path));
        let left = known().filter(|dir| dir.has_data && Some(*dir) != host.data_dir);
        let left = left.filter_map(|dir| Some((dir.path.as_ref()?, dir.keys)));
        let unused = written.map(|(path, keys)| (path, *keys)).chain(left);
        let unused = unused.filter(|(path, _)| !path.starts_with(CONTAINER_ROOTS));
        unused.map(|(path, keys)| self.unused_dir_tile(path, keys, &etcd.mounts)).collect()
    }

    fn unused_dir_tile(&self, path: &str, keys: Option<u64>, mounts: &[String]) -> Tile {
        let is_below = |mount: &String| {
            let rest = path.strip_prefix(mount.as_str());
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
        };
        let state = if mounts.is_empty() || mounts.iter().any(is_below) {
            self.language.say("not in use")
        } else {
            self.language.say("not mounted")
        };
        let with_keys = keys.map(|keys| format!("{} \u{b7} {state}", self.format_key_count(keys)));
        Tile {
            id: "unused-dir",
            names: to_strings(&[path, path.rsplit('/').next().unwrap_or_default()]),
            states: with_keys.into_iter().chain([state.into()]).collect(),
            notes: self.translate_all(texts(&[
                "This directory holds an etcd database that etcd does not use.",
            ])),
            ..Tile::default()
        }
    }

    pub(super) fn build_node(&self, machine: &str, report: &KubeletReport) -> Node {
        let has_unit = |host: &HostView| host.services.iter().any(|it| it.0 == "kubelet.service");
        let unit =
            self.health.frame.hosts.iter().find(|host| host.name == machine && has_unit(host));
        let unit = unit.map(|_| self.language.fill("systemd unit: {0}", &[&"kubelet.service"]));
        let connection = report.connection.as_ref().map(|it| self.connection_note(it));
        let mut kubelet =
            self.tile("kubelet", to_strings(&["kubelet"]), &self.health.kubelet(report));
        kubelet.notes.extend(unit.into_iter().chain(connection));
        Node {
            name: report.node.clone(),
            machine: machine.into(),
            kubelet,
            pods: report.pods.iter().map(describe_pod).collect(),
            pod_count: report.pod_count,
            pods_text: self.format_pod_count(report.pod_count),
        }
    }

    /// A machine on which neither `kubeadm init` nor `kubeadm join` has run.
    pub(super) fn unjoined_node(&self, host: &HostView) -> Node {
        let states = self.translate_all(texts(&["not in a cluster", "not joined"]));
        let kubelet =
            Tile { id: "kubelet", names: to_strings(&["kubelet"]), states, ..Tile::default() };
        Node { name: host.name.clone(), machine: host.name.clone(), kubelet, ..Node::default() }
    }
}

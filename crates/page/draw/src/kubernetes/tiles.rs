//! Chooses the words and the colour of each component, directory and node.

use frame::control_plane::{
    ApiServerReport, CONTAINER_ROOTS, Component, ComponentReport, Connection, DataDirReport,
    KubeletReport, MachineReport, PodReport, PodState, RunState, Source,
};
use frame::{Frame, HostView, MemberView, Role, Status};

use super::model::{Node, Tile, Tone};
use super::{Reports, etcd};
use crate::{Language, plural, texts};

pub(super) const ETCD: &str = "etcd";

/// The inputs of a model.
pub(super) struct Context<'a> {
    pub(super) reports: &'a Reports,
    pub(super) frame: &'a Frame,
    pub(super) language: Language,
}

pub(super) fn has_broken_connection(report: &ComponentReport) -> bool {
    report.connection.as_ref().is_some_and(|connection| connection.is_broken)
}

fn to_strings(texts: &[&str]) -> Vec<String> {
    texts.iter().map(|text| String::from(*text)).collect()
}

fn unstarted_tile(component: Component) -> Tile {
    let names = to_strings(match component {
        Component::ApiServer => &["kube-apiserver", "apiserver"],
        Component::Etcd => &[ETCD],
        Component::Scheduler => &["kube-scheduler", "scheduler"],
        Component::ControllerManager => &["controller-manager", "controllers"],
    });
    Tile { id: component.program(), names, ..Tile::default() }
}

impl Context<'_> {
    fn translate_all(&self, english: &[&str]) -> Vec<String> {
        english.iter().map(|text| self.language.say(text).into()).collect()
    }

    pub(super) fn format_key_count(&self, count: u64) -> String {
        self.language.fill(plural(count, "{0} key", "{0} keys"), &[&count])
    }

    pub(super) fn format_pod_count(&self, count: u32) -> String {
        self.language.fill(plural(count.into(), "{0} pod", "{0} pods"), &[&count])
    }

    /// `None` if no API server knows the node.
    pub(super) fn is_node_ready(&self, node: &str) -> Option<bool> {
        self.reports.nodes()?.iter().find(|(name, _)| name == node).map(|(_, is_ready)| *is_ready)
    }

    fn has_api_server(&self) -> bool {
        self.reports.api_server().is_some()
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
        let kubelets = self.reports.machines.iter().flat_map(|machine| &machine.kubelets);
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

    pub(super) fn lost_tile(&self, component: Component) -> Tile {
        let states = self.translate_all(texts(&["lost with its machine", "lost"]));
        Tile { states, tone: Tone::Bad, is_broken: true, ..unstarted_tile(component) }
    }

    /// The words for a state that needs no further context.
    fn describe_run_state(&self, state: &RunState, restarts: u32) -> (Tone, Vec<String>) {
        let (tone, english): (Tone, &[&str]) = match state {
            RunState::Running => (Tone::Good, texts(&["running"])),
            RunState::Standby => (Tone::Plain, texts(&["standby"])),
            RunState::Starting => (Tone::Warn, texts(&["starting"])),
            RunState::Paused => (Tone::Bad, texts(&["paused"])),
            RunState::Restarting => (Tone::Warn, texts(&["restarting"])),
            RunState::Waiting(_) => (Tone::Bad, texts(&["failing"])),
            RunState::Down => (Tone::Bad, texts(&["down"])),
        };
        let mut states = self.translate_all(english);
        if let RunState::Waiting(reason) = state {
            states.insert(0, reason.clone());
        }
        if restarts > 0 && matches!(state, RunState::Waiting(_) | RunState::Restarting) {
            let text = plural(restarts.into(), "{0}, {1} restart", "{0}, {1} restarts");
            let long = self.language.fill(text, &[&states[0], &restarts]);
            states.splice(0..0, [long, format!("{} \u{d7}{restarts}", states[0])]);
        }
        (tone, states)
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

    pub(super) fn component_tile(
        &self,
        component: Component,
        report: Option<&ComponentReport>,
        server: Option<&ApiServerReport>,
    ) -> Tile {
        let Some(report) = report else {
            let (tone, states) = self.describe_run_state(&RunState::Down, 0);
            return Tile { tone, states, is_broken: true, ..unstarted_tile(component) };
        };
        let is_server = component == Component::ApiServer;
        let is_up = matches!(report.state, RunState::Running | RunState::Standby);
        let is_stale = is_server && server.is_some_and(|server| server.is_cache_stale);
        let is_cut_off = has_broken_connection(report)
            || is_up && !self.has_api_server() && component != Component::Etcd;
        let words = |tone, english: &[&str]| (tone, self.translate_all(english));
        let (tone, states) = match &report.source {
            Source::InvalidManifest(..) if is_up => words(
                Tone::Warn,
                texts(&["running, manifest invalid", "manifest invalid", "invalid"]),
            ),
            Source::InvalidManifest(..) => {
                words(Tone::Bad, texts(&["manifest invalid", "invalid"]))
            }
            Source::MissingManifest(_) => {
                words(Tone::Bad, texts(&["manifest missing", "no manifest", "missing"]))
            }
            _ if report.state == RunState::Paused => self.describe_run_state(&report.state, 0),
            _ if is_cut_off && is_server => {
                words(Tone::Bad, texts(&["cannot reach etcd", "no etcd"]))
            }
            _ if is_cut_off => words(
                Tone::Warn,
                texts(&["cannot reach the API server", "no API server", "no API"]),
            ),
            _ if is_stale => {
                words(Tone::Warn, texts(&["running, cache is stale", "cache is stale", "stale"]))
            }
            _ => self.describe_run_state(&report.state, report.restarts),
        };
        let mut notes = self.component_notes(report);
        if is_stale {
            notes.extend(self.translate_all(texts(&[
                "etcd's revision went backwards, so the watch cache misses changes.",
            ])));
        }
        let endpoint = report.connection.as_ref().and_then(|it| it.endpoints.first());
        let port = endpoint.and_then(|it| it.get(it.rfind(':')?..)).unwrap_or_default().into();
        let is_broken = is_cut_off || !is_up;
        Tile { states, tone, notes, is_up, is_broken, port, ..unstarted_tile(component) }
    }

    /// Marks an API server whose only etcd is a member on its own machine that has no quorum. Its
    /// connection works, but every request fails.
    pub(super) fn check_local_etcd(
        &self,
        tile: &mut Tile,
        report: Option<&ComponentReport>,
        member: &MemberView,
    ) {
        let connection = report.and_then(|report| report.connection.as_ref());
        let is_local =
            connection.is_some_and(|it| it.endpoints.iter().all(|at| at.starts_with("127.")));
        if is_local
            && tile.tone == Tone::Good
            && etcd::is_running(member)
            && !etcd::has_quorum(self.frame, member)
        {
            tile.states = self.translate_all(texts(&["its etcd has no quorum", "no quorum"]));
            tile.tone = Tone::Warn;
        }
    }

    /// Adds the member's role and key count to the tile of a running etcd process.
    pub(super) fn etcd_tile(&self, process: Tile, member: Option<&MemberView>) -> Tile {
        if process.tone != Tone::Good {
            return process;
        }
        let Some(member) = member.filter(|member| etcd::is_running(member)) else {
            let (tone, states) = self.describe_run_state(&RunState::Starting, 0);
            return Tile { tone, states, is_up: false, ..process };
        };
        let (tone, role) = match member.role {
            _ if !etcd::has_quorum(self.frame, member) => (Tone::Bad, texts("no quorum")),
            Role::Leader => (Tone::Good, texts("leader")),
            _ if member.leader.is_empty() => (Tone::Warn, texts("no leader")),
            Role::Learner => (Tone::Good, texts("learner")),
            _ => (Tone::Good, texts("follower")),
        };
        let role = self.language.say(role);
        let keys = self.format_key_count(member.keys);
        let states = vec![format!("{role} \u{b7} {keys}"), role.into()];
        let has_lost_data = etcd::detect_data_loss(self.reports, member).is_some();
        Tile { states, tone: if has_lost_data { Tone::Bad } else { tone }, ..process }
    }

    /// A member that the lab itself runs, in a session without machines.
    pub(super) fn lab_member_tile(&self, member: &MemberView) -> Tile {
        let state = match member.status {
            Status::Running => RunState::Running,
            Status::Paused => RunState::Paused,
            Status::Stopped | Status::Crashed => RunState::Down,
        };
        let (tone, states) = self.describe_run_state(&state, 0);
        let names = vec![member.name.clone()];
        let notes = member.client_urls.clone();
        let is_up = etcd::is_running(member);
        let tile = Tile { names, states, tone, notes, is_up, ..unstarted_tile(Component::Etcd) };
        self.etcd_tile(tile, Some(member))
    }

    /// The directory that a machine's member uses, and the other ones that hold a database.
    pub(super) fn dir_tiles(
        &self,
        index: u16,
        machine: &MachineReport,
        etcd: Option<&ComponentReport>,
        member: Option<&MemberView>,
    ) -> (Option<Tile>, Vec<Tile>) {
        let known = || self.reports.data_dirs.iter().filter(|dir| dir.machine == index);
        let used = member.and_then(|member| known().find(|dir| dir.member == member.name));
        let is_known = |path: &String| known().any(|dir| dir.path.as_ref() == Some(path));
        let written = machine.databases.iter().filter(|(path, _)| !is_known(path));
        let left = known().filter(|dir| dir.has_data && Some(*dir) != used);
        let left = left.filter_map(|dir| Some((dir.path.as_ref()?, dir.keys)));
        let unused = written.map(|(path, keys)| (path, *keys)).chain(left);
        let unused = unused.filter(|(path, _)| !path.starts_with(CONTAINER_ROOTS));
        let mounts = etcd.map_or(&[][..], |etcd| &etcd.mounts);
        let unused = unused.map(|(path, keys)| self.unused_dir_tile(path, keys, mounts)).collect();
        (used.zip(member).map(|(dir, member)| self.used_dir_tile(dir, member, mounts)), unused)
    }

    fn used_dir_tile(&self, dir: &DataDirReport, member: &MemberView, mounts: &[String]) -> Tile {
        let has_lost_data = etcd::detect_data_loss(self.reports, member).is_some();
        let is_running = member.status == Status::Running || member.status == Status::Paused;
        let tile = |tone, names, states: &[&str], note: &str| Tile {
            id: "data-dir",
            names,
            states: self.translate_all(states),
            tone,
            notes: self.translate_all(&[note]),
            ..Tile::default()
        };
        let note = texts("The directory on this machine that holds etcd's data.");
        match &dir.path {
            None => tile(
                Tone::Bad,
                self.translate_all(texts(&["deleted directory", "deleted"])),
                texts(&["files are still open", "still open"]),
                texts("etcd loses its data when it exits."),
            ),
            Some(path) if path.starts_with(CONTAINER_ROOTS) => tile(
                Tone::Bad,
                self.translate_all(if has_lost_data {
                    texts(&["empty directory", "empty"])
                } else {
                    texts(&["temporary directory", "temporary"])
                }),
                texts(&["inside the container", "in the container", "container"]),
                texts(
                    "No volume is mounted at --data-dir, so etcd loses its data at every restart.",
                ),
            ),
            Some(path) => {
                let (tone, states): (Tone, &[&str]) = match (is_running, dir.has_data) {
                    _ if has_lost_data => (Tone::Bad, texts(&["was empty at start", "was empty"])),
                    (false, false) => (Tone::Warn, texts(&["empty"])),
                    (false, true) => (Tone::Plain, texts(&["last used by etcd", "last used"])),
                    _ if mounts.is_empty() => (Tone::Plain, texts(&["data directory", "in use"])),
                    _ => (Tone::Plain, texts(&["data directory (hostPath)", "hostPath"])),
                };
                tile(tone, path_names(path), states, note)
            }
        }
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
            names: path_names(path),
            states: with_keys.into_iter().chain([state.into()]).collect(),
            notes: self.translate_all(texts(&[
                "This directory holds an etcd database that etcd does not use.",
            ])),
            ..Tile::default()
        }
    }

    pub(super) fn build_node(&self, machine: &str, report: &KubeletReport) -> Node {
        let is_up = report.state == RunState::Running;
        let connection = report.connection.as_ref();
        let is_cut_off = connection.is_none_or(|it| it.is_broken) || !self.has_api_server();
        let (tone, states): (Tone, &[&str]) =
            match (&report.state, self.is_node_ready(&report.node)) {
                (RunState::Paused, _) => (Tone::Bad, texts(&["kubelet paused", "paused"])),
                (RunState::Restarting, _) => {
                    (Tone::Bad, texts(&["kubelet restarting", "restarting"]))
                }
                _ if !is_up => (Tone::Bad, texts(&["kubelet down", "down"])),
                _ if is_cut_off => {
                    (Tone::Warn, texts(&["cannot reach the API server", "no API server", "no API"]))
                }
                (_, Some(false)) => (Tone::Bad, texts(&["node not ready", "not ready"])),
                (_, None) if self.reports.nodes().is_some() => {
                    (Tone::Warn, texts(&["node not registered", "unregistered"]))
                }
                _ => (Tone::Good, texts(&["kubelet running", "running"])),
            };
        let has_unit = |host: &HostView| host.services.iter().any(|it| it.0 == "kubelet.service");
        let unit = self.frame.hosts.iter().find(|host| host.name == machine && has_unit(host));
        let unit = unit.map(|_| self.language.fill("systemd unit: {0}", &[&"kubelet.service"]));
        let kubelet = Tile {
            id: "kubelet",
            names: to_strings(&["kubelet"]),
            states: self.translate_all(states),
            tone,
            notes: unit.into_iter().chain(connection.map(|it| self.connection_note(it))).collect(),
            is_up,
            is_broken: !is_up || is_cut_off,
            port: String::new(),
        };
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

/// A path, then its last component alone.
fn path_names(path: &str) -> Vec<String> {
    to_strings(&[path, path.rsplit('/').next().unwrap_or_default()])
}

/// The states are Kubernetes' own words, which are not translated.
fn describe_pod(pod: &PodReport) -> (Tone, String) {
    let (tone, state) = match &pod.state {
        PodState::Failing(reason) => (Tone::Bad, reason.as_str()),
        PodState::Starting => (Tone::Warn, "NotReady"),
        PodState::Terminating => (Tone::Warn, "Terminating"),
        PodState::Running => (Tone::Good, "Running"),
        PodState::Completed => (Tone::Plain, "Completed"),
    };
    (tone, format!("{}: {state}", pod.name))
}

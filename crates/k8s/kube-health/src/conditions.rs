//! The condition of each component, member, data directory and node.

use primitives::{Role, Sentence, Status, fill, plural, texts};
use world_view::MemberView;
use world_view::kubernetes::control_plane::{
    CONTAINER_ROOTS, Component, KubeletReport, PodReport, PodState, RunState, Source,
};

use crate::{Health, Host, etcd, has_broken_connection};

/// A colour's meaning, from the most to the least urgent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tone {
    Bad,
    Warn,
    Good,
    /// Neither healthy nor faulty, such as a standby.
    #[default]
    Plain,
}

impl Tone {
    /// The CSS class, and the value of `data-tone`.
    pub fn as_str(self) -> &'static str {
        match self {
            Tone::Bad => "bad",
            Tone::Warn => "warn",
            Tone::Good => "good",
            Tone::Plain => "plain",
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Condition {
    pub tone: Tone,
    /// From the longest wording to the shortest.
    pub states: Vec<Sentence>,
    pub note: Option<Sentence>,
    /// It accepts requests, or does its work.
    pub is_up: bool,
    /// It has no working connection to its server.
    pub is_broken: bool,
}

const NO_API_SERVER: &[&str] = texts(&["cannot reach the API server", "no API server", "no API"]);

impl Condition {
    fn new(tone: Tone, states: &[&'static str]) -> Condition {
        let states = states.iter().map(|state| fill(state, &[])).collect();
        Condition { tone, states, ..Condition::default() }
    }

    fn of_process(state: &RunState, restarts: u32) -> Condition {
        let mut condition = match state {
            RunState::Running => Condition::new(Tone::Good, texts(&["running"])),
            RunState::Standby => Condition::new(Tone::Plain, texts(&["standby"])),
            RunState::Starting => Condition::new(Tone::Warn, texts(&["starting"])),
            RunState::Paused => Condition::new(Tone::Bad, texts(&["paused"])),
            RunState::Restarting => Condition::new(Tone::Warn, texts(&["restarting"])),
            RunState::Waiting(_) => Condition::new(Tone::Bad, texts(&["failing"])),
            RunState::Down => Condition::new(Tone::Bad, texts(&["down"])),
        };

        let states = &mut condition.states;
        if let RunState::Waiting(reason) = state {
            states.insert(0, Sentence::verbatim(reason));
        }
        if restarts > 0 && matches!(state, RunState::Waiting(_) | RunState::Restarting) {
            let long = plural(restarts.into(), "{state}, {0} restart", "{state}, {0} restarts");
            let counted = [long, "{state} \u{d7}{0}"];
            let counted = counted.map(|it| fill(it, &[&restarts]).with("state", states[0].clone()));
            states.splice(0..0, counted);
        }
        condition
    }
}

pub fn count_keys(count: u64) -> Sentence {
    fill(plural(count, "{0} key", "{0} keys"), &[&count])
}

impl Health<'_> {
    pub fn component(self, host: &Host<'_>, component: Component) -> Condition {
        let process = self.process(host, component);
        let member = host.member.filter(|member| etcd::is_running(member));
        let connection = host.component(component).and_then(|it| it.connection.as_ref());
        let is_local =
            connection.is_some_and(|it| it.endpoints.iter().all(|at| at.starts_with("127.")));

        match (component, member) {
            _ if process.tone != Tone::Good => process,
            (Component::Etcd, Some(member)) => self.member(member),
            (Component::Etcd, None) => Condition::of_process(&RunState::Starting, 0),
            // Its connection works, but every request fails.
            (Component::ApiServer, Some(own)) if is_local && !etcd::has_quorum(self.frame, own) => {
                let states = texts(&["its etcd has no quorum", "no quorum"]);
                Condition { is_up: true, ..Condition::new(Tone::Warn, states) }
            }
            _ => process,
        }
    }

    /// A component as its own machine sees it.
    fn process(self, host: &Host<'_>, component: Component) -> Condition {
        let Some(report) = host.component(component) else {
            let lost: &[&str] = texts(&["lost with its machine", "lost"]);
            let states = if host.is_lost { lost } else { texts(&["down"]) };
            return Condition { is_broken: true, ..Condition::new(Tone::Bad, states) };
        };
        let is_server = component == Component::ApiServer;
        let is_up = matches!(report.state, RunState::Running | RunState::Standby);
        let is_stale =
            is_server && host.report.api_server.as_ref().is_some_and(|it| it.is_cache_stale);
        let is_cut_off = has_broken_connection(report)
            || is_up && self.reports.api_server().is_none() && component != Component::Etcd;

        let condition = match &report.source {
            Source::InvalidManifest(..) if is_up => Condition::new(
                Tone::Warn,
                texts(&["running, manifest invalid", "manifest invalid", "invalid"]),
            ),
            Source::InvalidManifest(..) => {
                Condition::new(Tone::Bad, texts(&["manifest invalid", "invalid"]))
            }
            Source::MissingManifest(_) => {
                Condition::new(Tone::Bad, texts(&["manifest missing", "no manifest", "missing"]))
            }
            _ if report.state == RunState::Paused => Condition::of_process(&report.state, 0),
            _ if is_cut_off && is_server => {
                Condition::new(Tone::Bad, texts(&["cannot reach etcd", "no etcd"]))
            }
            _ if is_cut_off => Condition::new(Tone::Warn, NO_API_SERVER),
            _ if is_stale => Condition::new(
                Tone::Warn,
                texts(&["running, cache is stale", "cache is stale", "stale"]),
            ),
            _ => Condition::of_process(&report.state, report.restarts),
        };
        let note = is_stale.then(|| {
            fill("etcd's revision went backwards, so the watch cache misses changes.", &[])
        });
        Condition { note, is_up, is_broken: is_cut_off || !is_up, ..condition }
    }

    pub fn member(self, member: &MemberView) -> Condition {
        match member.status {
            Status::Running => {}
            Status::Paused => return Condition::of_process(&RunState::Paused, 0),
            Status::Stopped | Status::Crashed => return Condition::of_process(&RunState::Down, 0),
        }

        let (tone, role) = match member.role {
            _ if !etcd::has_quorum(self.frame, member) => (Tone::Bad, texts("no quorum")),
            Role::Leader => (Tone::Good, texts("leader")),
            _ if member.leader.is_empty() => (Tone::Warn, texts("no leader")),
            Role::Learner => (Tone::Good, texts("learner")),
            _ => (Tone::Good, texts("follower")),
        };
        let has_lost_data = etcd::detect_data_loss(self.reports, member).is_some();
        let tone = if has_lost_data { Tone::Bad } else { tone };
        let [long, role] = ["{role} \u{b7} {keys}", role].map(|it| fill(it, &[]));
        let long = long.with("role", role.clone()).with("keys", count_keys(member.keys));
        Condition { tone, states: vec![long, role], is_up: true, ..Condition::default() }
    }

    /// The directory of a machine's member: its names, from the longest to the shortest, and its condition.
    pub fn data_dir(self, host: &Host<'_>) -> Option<(Vec<Sentence>, Condition)> {
        let dir = host.data_dir?;
        let member = host.member?;
        let etcd = host.component(Component::Etcd)?;
        let has_lost_data = etcd::detect_data_loss(self.reports, member).is_some();
        let is_alive = matches!(member.status, Status::Running | Status::Paused);

        let (names, condition, note) = match &dir.path {
            None => (
                texts(["deleted directory", "deleted"]).map(|it| fill(it, &[])),
                Condition::new(Tone::Bad, texts(&["files are still open", "still open"])),
                texts("etcd loses its data when it exits."),
            ),
            Some(path) if path.starts_with(CONTAINER_ROOTS) => {
                let names = if has_lost_data {
                    texts(["empty directory", "empty"])
                } else {
                    texts(["temporary directory", "temporary"])
                };
                let states = texts(&["inside the container", "in the container", "container"]);
                let note = texts(
                    "No volume is mounted at --data-dir, so etcd loses its data at every restart.",
                );
                (names.map(|it| fill(it, &[])), Condition::new(Tone::Bad, states), note)
            }
            Some(path) => {
                let (tone, states): (Tone, &[&str]) = match (is_alive, dir.has_data) {
                    _ if has_lost_data => (Tone::Bad, texts(&["was empty at start", "was empty"])),
                    (false, false) => (Tone::Warn, texts(&["empty"])),
                    (false, true) => (Tone::Plain, texts(&["last used by etcd", "last used"])),
                    _ if etcd.mounts.is_empty() => {
                        (Tone::Plain, texts(&["data directory", "in use"]))
                    }
                    _ => (Tone::Plain, texts(&["data directory (hostPath)", "hostPath"])),
                };
                let names = [path, path.rsplit('/').next().unwrap_or_default()];
                let note = texts("The directory on this machine that holds etcd's data.");
                (names.map(Sentence::verbatim), Condition::new(tone, states), note)
            }
        };
        Some((names.into(), Condition { note: Some(fill(note, &[])), ..condition }))
    }

    pub fn kubelet(self, report: &KubeletReport) -> Condition {
        let is_up = report.state == RunState::Running;
        let is_cut_off = report.connection.as_ref().is_none_or(|it| it.is_broken)
            || self.reports.api_server().is_none();
        let (tone, states): (Tone, &[&str]) =
            match (&report.state, self.is_node_ready(&report.node)) {
                (RunState::Paused, _) => (Tone::Bad, texts(&["kubelet paused", "paused"])),
                (RunState::Restarting, _) => {
                    (Tone::Bad, texts(&["kubelet restarting", "restarting"]))
                }
                _ if !is_up => (Tone::Bad, texts(&["kubelet down", "down"])),
                _ if is_cut_off => (Tone::Warn, NO_API_SERVER),
                (_, Some(false)) => (Tone::Bad, texts(&["node not ready", "not ready"])),
                (_, None) if self.reports.nodes().is_some() => {
                    (Tone::Warn, texts(&["node not registered", "unregistered"]))
                }
                _ => (Tone::Good, texts(&["kubelet running", "running"])),
            };
        Condition { is_up, is_broken: !is_up || is_cut_off, ..Condition::new(tone, states) }
    }
}

/// The states are Kubernetes' own words, which are not translated.
pub fn describe_pod(pod: &PodReport) -> (Tone, String) {
    let (tone, state) = match &pod.state {
        PodState::Failing(reason) => (Tone::Bad, reason.as_str()),
        PodState::Starting => (Tone::Warn, "NotReady"),
        PodState::Terminating => (Tone::Warn, "Terminating"),
        PodState::Running => (Tone::Good, "Running"),
        PodState::Completed => (Tone::Plain, "Completed"),
    };
    (tone, format!("{}: {state}", pod.name))
}

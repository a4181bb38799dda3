//! The writes that one cause led to, as steps: who wrote, and why.
//!
//! A cause is a command, a node that stopped reporting, or a restore. Each step's sentence follows from
//! its writes' requests and objects. Components work at the same time, so the steps are in the order of
//! their last revisions, and each shows the store at that revision.

use std::collections::{BTreeMap, BTreeSet};

use primitives::{Language, Micros, plural, texts};
use world_view::kubernetes::{ObjectSummary, WriteKind, WriteView};

use super::ROOT;
use super::causes::WriteGroup;
use super::index::KeyIndex;
use super::resources::ObjectKey;
use super::writes::{Writer, is_event, is_lease};
use crate::Caption;

/// A restore interrupts the writes for longer than this. Concurrent ones are reordered by less.
const RESTORE_GAP_US: Micros = 500_000;
/// After a pause of this length, the same action gets a new step.
const WAVE_GAP_US: Micros = 2_000_000;
/// A larger step of the revision is that of `--bump-revision`.
const BUMP_MIN: i64 = 50_000;
/// The kinds whose directory is not their name in lower case with an `s`, and the common ones.
const KINDS: [(&str, &str); 18] = [
    ("minions", "Node"),
    ("services/specs", "Service"),
    ("services/endpoints", "Endpoints"),
    ("controllers", "ReplicationController"),
    ("pods", "Pod"),
    ("deployments", "Deployment"),
    ("replicasets", "ReplicaSet"),
    ("daemonsets", "DaemonSet"),
    ("statefulsets", "StatefulSet"),
    ("jobs", "Job"),
    ("cronjobs", "CronJob"),
    ("configmaps", "ConfigMap"),
    ("secrets", "Secret"),
    ("namespaces", "Namespace"),
    ("serviceaccounts", "ServiceAccount"),
    ("endpointslices", "EndpointSlice"),
    ("ipaddresses", "IPAddress"),
    ("events", "Event"),
];

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chain {
    /// The time of its first write, which identifies it.
    pub start_us: Micros,
    /// The command line, or else a sentence.
    pub cause: String,
    pub is_command: bool,
    pub steps: Vec<Step>,
}

pub type Step = crate::Step<Writes>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Writes {
    /// In the order of their revisions. For a restore, these are the writes that were undone.
    pub writes: Vec<WriteView>,
    /// The keys that the title is about.
    pub subjects: BTreeSet<String>,
    pub(super) action: Action,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    Create,
    Delete,
    Terminate,
    Bind,
    ScaleUp,
    ScaleDown,
    Ready,
    NotReady,
    Update,
    Status,
    /// A restore has taken the key away, has brought it back, or has brought an older value back.
    Vanish,
    Return,
    Revert,
}

impl Writes {
    fn new(action: Action, writes: Vec<WriteView>) -> Writes {
        let subjects = writes.iter().map(|it| it.key.clone()).collect();
        Writes { writes, subjects, action }
    }

    fn into_step(self, caption: Caption) -> Step {
        Step { time_us: self.last_write().written_us, caption, picture: self }
    }

    /// Whether its writes were undone by a restore.
    pub fn is_restore(&self) -> bool {
        matches!(self.action, Action::Vanish | Action::Return | Action::Revert)
    }

    /// The write after which the step shows the store.
    pub fn last_write(&self) -> &WriteView {
        &self.writes[self.writes.len() - 1]
    }
}

fn is_restore_between(earlier: &WriteView, later: &WriteView) -> bool {
    later.written_us > earlier.written_us + RESTORE_GAP_US
        && is_break(earlier.revision, later.revision)
}

/// Sorts writes that are in order of time by revision, between one restore and the next.
pub(super) fn in_revision_order(writes: &[WriteView]) -> Vec<&WriteView> {
    let mut all = Vec::from_iter(writes);
    for part in all.chunk_by_mut(|earlier, later| !is_restore_between(earlier, later)) {
        primitives::sort_by(part, |one, other| one.revision.cmp(&other.revision));
    }
    all
}

/// Whether only a restore can lead from one revision to the other.
pub fn is_break(earlier: i64, later: i64) -> bool {
    !(0..BUMP_MIN).contains(&(later - earlier))
}

/// The key of each written object's owner.
pub fn owners(writes: &[WriteView]) -> impl Iterator<Item = (Vec<u8>, Vec<u8>)> {
    writes.iter().filter_map(|write| Some((write.key.clone().into(), owner_key(write)?.into())))
}

pub(super) fn owner_key(write: &WriteView) -> Option<String> {
    let (kind, name) = write.object.owner.as_ref()?;
    let (directory, _) = KINDS.iter().find(|it| it.1 == kind)?;
    Some(match ObjectKey::parse(&write.key).namespace {
        _ if kind == "Node" => format!("{ROOT}{directory}/{name}"),
        namespace => format!("{ROOT}{directory}/{namespace}/{name}"),
    })
}

/// All chains, the oldest first. `groups` are those of `writes`, and `keys` are the present ones.
pub fn chains(
    writes: &[WriteView],
    groups: &[WriteGroup],
    keys: &KeyIndex,
    language: &Language,
) -> Vec<Chain> {
    let log = Log { writes, language };
    let commands = groups.iter().filter(|it| !it.is_truncated);
    let mut all: Vec<Chain> =
        commands.filter_map(|it| log.chain(it.line.clone()?, true, &it.writes)).collect();
    let background: Vec<&WriteView> =
        groups.iter().filter(|it| it.line.is_none()).flat_map(|it| &it.writes).collect();
    for (at, write) in background.iter().enumerate() {
        let node = ObjectKey::parse(&write.key);
        if node.resource == "minions"
            && write.part == "node-controller"
            && log.action(write) == Action::NotReady
        {
            let cause = language.fill("{0} stopped reporting", &[&node.name]);
            all.extend(log.chain(cause, false, &node_failure(&background[at..], node.name)));
        }
    }
    all.extend(log.restore(keys));
    all.sort_by_key(|chain| chain.start_us);
    all
}

/// The writes about a failed node, its Pods, their owners and their replacements, until it is ready.
fn node_failure(writes: &[&WriteView], node: &str) -> Vec<WriteView> {
    let mut keys = BTreeSet::from([format!("{ROOT}minions/{node}")]);
    let mut chosen = Vec::new();
    for write in writes.iter().filter(|it| !is_lease(&it.key)) {
        let object = ObjectKey::parse(&write.key);
        if object.resource == "minions"
            && object.name == node
            && write.object.is_ready == Some(true)
        {
            break;
        }
        let owner = owner_key(write);
        let subject = object.name.rsplit_once('.').filter(|_| is_event(&write.key)).map(|it| it.0);
        let is_related = keys.contains(&write.key)
            || write.object.node == node
            || (write.kind == WriteKind::Create
                && owner.as_ref().is_some_and(|it| keys.contains(it)))
            || subject.is_some_and(|name| keys.iter().any(|it| ObjectKey::parse(it).name == name));
        if is_related {
            keys.extend(owner.into_iter().chain([write.key.clone()]));
            chosen.push((*write).clone());
        }
    }
    chosen
}

struct Log<'a> {
    writes: &'a [WriteView],
    language: &'a Language,
}

impl Log<'_> {
    /// The object before a write, if the log reaches back to it.
    fn before(&self, write: &WriteView) -> Option<&ObjectSummary> {
        let order = |it: &WriteView| (it.written_us, it.revision);
        let earlier = &self.writes[..self.writes.partition_point(|it| order(it) < order(write))];
        earlier.iter().rfind(|it| it.key == write.key).map(|it| &it.object)
    }

    fn action(&self, write: &WriteView) -> Action {
        let after = &write.object;
        let before = self.before(write);
        let was_ready = before.and_then(|it| it.is_ready);
        let replicas = before.and_then(|it| it.replicas).zip(after.replicas);
        let is_status = write.request.ends_with("/status");
        match write.kind {
            WriteKind::Create => Action::Create,
            WriteKind::Delete => Action::Delete,
            _ if write.request.ends_with("/binding") => Action::Bind,
            _ if after.is_terminating
                && !is_status
                && before.is_none_or(|it| !it.is_terminating) =>
            {
                Action::Terminate
            }
            _ if replicas.is_some_and(|(old, new)| old < new) => Action::ScaleUp,
            _ if replicas.is_some_and(|(old, new)| old > new) => Action::ScaleDown,
            _ if after.is_terminating && is_status => Action::Status,
            _ if is_status && after.is_ready == Some(true) && was_ready != Some(true) => {
                Action::Ready
            }
            _ if is_status && after.is_ready == Some(false) && was_ready == Some(true) => {
                Action::NotReady
            }
            _ if is_status
                && after.is_ready == Some(false)
                && before.is_none()
                && write.part == "node-controller" =>
            {
                Action::NotReady
            }
            _ if is_status => Action::Status,
            _ => Action::Update,
        }
    }

    /// The last write with which the Deployment controller moves replicas between the ReplicaSets of
    /// one Deployment, if it does.
    fn rollout_end<'w>(&self, writes: &[&'w WriteView]) -> Option<&'w WriteView> {
        let own = writes
            .iter()
            .filter(|it| it.part == "deployment-controller" && resource(it) == "replicasets");
        let with = |actions: &'static [Action]| {
            own.clone().filter(move |it| actions.contains(&self.action(it)))
        };
        let has_sibling = |old: &&WriteView| {
            with(&[Action::Create, Action::ScaleUp])
                .any(|new| new.key != old.key && new.object.owner == old.object.owner)
        };
        with(&[Action::ScaleDown]).any(has_sibling).then_some(())?;
        with(&[Action::Create, Action::ScaleUp, Action::ScaleDown]).next_back().copied()
    }

    /// A step for each writer's action on one resource, within a wave. Events and a component's
    /// bookkeeping join the step of the write before them.
    ///
    /// In a rollout, each decision of the Deployment controller is a wave, together with the writes
    /// of Pods that follow it. Only the first and the last Pods to become ready have their own steps.
    fn chain(&self, cause: String, is_command: bool, writes: &[WriteView]) -> Option<Chain> {
        let mut writes = in_revision_order(writes);
        writes.retain(|it| !is_lease(&it.key));
        let rollout_end = self.rollout_end(&writes);
        // Each step has the position of its last write.
        let mut steps: Vec<(usize, Writes)> = Vec::new();
        let mut wave_start = 0;
        // The step of the latest write that a title is about, and that write's time.
        let mut latest: Option<(usize, Micros)> = None;
        for (position, write) in writes.iter().copied().enumerate() {
            let action = self.action(write);
            let is_component =
                !matches!(Writer::from_program(&write.program), Writer::Client | Writer::Direct);
            let is_folded = rollout_end.is_some_and(|end| {
                let is_first = steps.iter().rev().skip(1).all(|it| it.1.action != Action::Ready);
                resource(write) == "pods"
                    && !(action == Action::Ready && (is_first || write.revision > end.revision))
            });
            let is_minor = is_folded
                || is_event(&write.key)
                || matches!(action, Action::Update | Action::Status);
            if let Some((at, _)) = latest.filter(|_| is_component && is_minor) {
                steps[at].0 = position;
                steps[at].1.writes.push(write.clone());
                continue;
            }

            if latest.is_some_and(|(_, us)| us + WAVE_GAP_US < write.written_us) {
                wave_start = steps.len();
            } else if rollout_end.is_some() {
                wave_start = steps.len().saturating_sub(1);
            }
            let is_own = |at: &usize| {
                let step = &steps[*at].1;
                let first = &step.writes[0];
                (step.action, &first.program, &first.part, resource(first))
                    == (action, &write.program, &write.part, resource(write))
            };
            let mut own = (wave_start..steps.len()).find(is_own);
            if own.take_if(|at| steps[*at].1.subjects.contains(&write.key)).is_some() {
                wave_start = steps.len();
            }
            let at = own.unwrap_or_else(|| {
                steps.push((position, Writes::new(action, Vec::new())));
                steps.len() - 1
            });
            steps[at].0 = position;
            steps[at].1.writes.push(write.clone());
            steps[at].1.subjects.insert(write.key.clone());
            latest = Some((at, write.written_us));
        }

        primitives::sort_by(&mut steps, |one, other| one.0.cmp(&other.0));
        let mut steps = Vec::from_iter(steps.into_iter().map(|it| self.describe(it.1)));
        if rollout_end.is_some() {
            self.describe_rollout(&mut steps);
        }
        Some(Chain { start_us: writes.first()?.written_us, cause, is_command, steps })
    }

    /// An old Pod is said to go because of a new one only if enough new ones have become ready.
    fn describe_rollout(&self, steps: &mut [Step]) {
        let language = self.language;
        // The new Pods that are ready, and have not replaced an old one yet.
        let mut unmatched = 0;
        let mut new_key = None;
        for step in steps {
            let first = &step.picture.writes[0];
            let before = self.before(first).and_then(|it| it.replicas);
            let fewer = before.zip(first.object.replicas).map_or(0, |(old, new)| old - new);
            match step.picture.action {
                _ if first.part != "deployment-controller" => {}
                Action::Create | Action::ScaleUp => {
                    if new_key.replace(first.key.clone()).as_ref() != Some(&first.key) {
                        unmatched = 0;
                    }
                    step.caption.detail = language
                        .say("The ReplicaSet controller then creates the missing Pods.")
                        .into();
                }
                Action::ScaleDown if (1..=unmatched).contains(&fewer) => {
                    unmatched -= fewer;
                    step.caption.detail = format!("{}.", step.caption.title);
                    let title = plural(
                        fewer.unsigned_abs(),
                        "A new Pod is ready, so {0} old Pod may go",
                        "New Pods are ready, so {0} old Pods may go",
                    );
                    step.caption.title = language.fill(title, &[&fewer]);
                }
                _ => {
                    step.caption.detail = language
                        .say("The ReplicaSet controller then deletes the surplus Pods.")
                        .into()
                }
            }
            let is_new =
                |it: &&WriteView| self.action(it) == Action::Ready && owner_key(it) == new_key;
            unmatched += step.picture.writes.iter().filter(is_new).count() as i64;
        }
    }

    fn writer(&self, step: &Writes) -> String {
        let write = &step.writes[0];
        let is_elsewhere = |it: &WriteView| {
            it.program == write.program
                && it.machine != write.machine
                && step.subjects.contains(&it.key)
        };
        let language = self.language;
        match Writer::from_program(&write.program) {
            Writer::Client => write.program.clone(),
            Writer::Direct => language.fill("A direct etcd client", &[]),
            Writer::Scheduler => language.fill("The scheduler", &[]),
            Writer::Server => language.fill("The API server", &[]),
            Writer::Kubelet if step.writes.iter().any(is_elsewhere) => {
                language.fill("The kubelets", &[])
            }
            Writer::Kubelet => language.fill("The kubelet on {0}", &[&write.machine]),
            Writer::Controller if write.part.contains("garbage-collector") => {
                language.fill("The garbage collector", &[])
            }
            Writer::Controller => {
                let name = write.part.trim_end_matches("-controller");
                let kind =
                    KINDS.iter().find(|it| it.1.eq_ignore_ascii_case(&name.replace('-', "")));
                language.fill("The {0} controller", &[&kind.map_or(name, |it| it.1)])
            }
        }
    }

    /// `Pod web-1`, or `3 Pods`.
    fn objects(&self, step: &Writes) -> String {
        let object = ObjectKey::parse(&step.writes[0].key);
        let kind = KINDS.iter().find(|it| it.0 == object.resource).map(|it| it.1);
        match (step.subjects.len(), kind) {
            (1, Some(kind)) => format!("{kind} {}", object.name),
            (1, None) => format!("{}/{}", object.resource, object.name),
            (count, Some(kind)) if !kind.ends_with('s') => format!("{count} {kind}s"),
            (count, _) => format!("{count} {}", object.resource),
        }
    }

    fn describe(&self, step: Writes) -> Step {
        let write = &step.writes[0];
        let is_client = matches!(Writer::from_program(&write.program), Writer::Client);
        let is_pod = resource(write) == "pods";
        let is_node = resource(write) == "minions";
        let is_collector = write.part.contains("garbage-collector");
        let [title, detail] = texts(match step.action {
            _ if write.program.is_empty() && step.action != Action::Delete => {
                ["{0} wrote {1}", "It bypassed the API server and all its checks."]
            }
            Action::Create if is_pod && write.object.node.is_empty() => {
                ["{0} created {1}", "A Pod is created without a node, and starts as Pending."]
            }
            Action::Create if is_client => [
                "{0} created {1}",
                "Only the API server talks to etcd. All other components watch the API server.",
            ],
            Action::Create if write.object.owner.is_some() => {
                ["{0} created {1}", "It watches the owner, and creates what is missing."]
            }
            Action::Create => ["{0} created {1}", ""],
            Action::Delete if is_collector => {
                ["{0} deleted {1}", "It deletes objects whose owner is gone."]
            }
            Action::Delete if is_pod && write.program == "kubelet" => {
                ["{0} deleted {1}", "The containers have stopped, so the key can go."]
            }
            Action::Delete => ["{0} deleted {1}", ""],
            Action::Terminate => [
                "{0} marked {1} for deletion",
                "A key first gets a `deletionTimestamp`, and goes once the cleanup is done.",
            ],
            Action::Bind => [
                "{0} chose a node for {1}",
                "It sets `nodeName`. That node's kubelet watches for it.",
            ],
            Action::ScaleUp => {
                ["{0} scaled {1} up", "It changed only the desired number of replicas."]
            }
            Action::ScaleDown => {
                ["{0} scaled {1} down", "It changed only the desired number of replicas."]
            }
            Action::Ready => [
                "{0} reported {1} as ready",
                "The status is part of the object, so each report rewrites its key.",
            ],
            Action::NotReady if is_node => {
                ["{0} marked {1} as not ready", "Its kubelet had stopped renewing its lease."]
            }
            Action::NotReady => ["{0} marked {1} as not ready", ""],
            Action::Status => [
                "{0} updated the status of {1}",
                "The status is part of the object, so each report rewrites its key.",
            ],
            _ => ["{0} changed {1}", ""],
        });
        let title = self.language.fill(title, &[&self.writer(&step), &self.objects(&step)]);
        step.into_step(Caption { title, detail: self.language.say(detail).into() })
    }

    /// The latest restore, which shows as a break in the revisions, with the writes that it undid.
    fn restore(&self, keys: &KeyIndex) -> Option<Chain> {
        let at = self.writes.windows(2).rposition(|it| is_restore_between(&it[0], &it[1]))?;
        let (before, after) = self.writes.split_at(at + 1);
        let mut last: BTreeMap<&str, &WriteView> =
            before.iter().map(|it| (it.key.as_str(), it)).collect();
        after.iter().for_each(|write| _ = last.remove(write.key.as_str()));
        let mut undone: Vec<&WriteView> = last
            .into_values()
            .filter(|it| it.key.starts_with(ROOT) && !is_lease(&it.key))
            .collect();
        undone.sort_by_key(|it| (is_event(&it.key), it.revision));
        let action = |write: &WriteView| match (write.kind, keys.get(write.key.as_bytes())) {
            (WriteKind::Delete, None) => None,
            (WriteKind::Delete, Some(_)) => Some(Action::Return),
            (_, None) => Some(Action::Vanish),
            (_, Some(entry)) => (entry.mod_revision < write.revision).then_some(Action::Revert),
        };
        let step = |wanted: Action| {
            let writes: Vec<WriteView> =
                undone.iter().copied().filter(|it| action(it) == Some(wanted)).cloned().collect();
            let count = writes.len() as u64;
            let (title, detail) = match wanted {
                Action::Vanish => (
                    plural(count, "{0} key vanished", "{0} keys vanished"),
                    texts(
                        "The restored data is older than these keys. Nothing deleted them, so no watcher was told.",
                    ),
                ),
                Action::Return => (
                    plural(count, "{0} deleted key is back", "{0} deleted keys are back"),
                    texts("The writes since the snapshot are lost, deletions too."),
                ),
                _ => (
                    plural(
                        count,
                        "{0} key has an older value again",
                        "{0} keys have an older value again",
                    ),
                    texts("The writes since the snapshot are lost, deletions too."),
                ),
            };
            let title = self.language.fill(title, &[&count]);
            let caption = Caption { title, detail: self.language.say(detail).into() };
            (count > 0).then(|| Writes::new(wanted, writes).into_step(caption))
        };
        let steps: Vec<Step> =
            [Action::Vanish, Action::Return, Action::Revert].into_iter().filter_map(step).collect();
        let cause = self.language.fill("etcd was restored to an earlier state", &[]);
        (!steps.is_empty()).then(|| Chain {
            start_us: after[0].written_us,
            cause,
            is_command: false,
            steps,
        })
    }
}

fn resource(write: &WriteView) -> &str {
    ObjectKey::parse(&write.key).resource
}

impl Chain {
    pub fn write_count(&self) -> usize {
        self.steps.iter().map(|step| step.picture.writes.len()).sum()
    }
}

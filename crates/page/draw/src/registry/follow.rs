//! The writes that one cause led to, as steps: who wrote, and why.
//!
//! A cause is a command, a node that stopped reporting, or a restore. Each step's sentence follows from
//! its writes' requests and objects.

use std::collections::{BTreeMap, BTreeSet};

use frame::Micros;
use frame::kubernetes::{ObjectSummary, WriteKind, WriteView};

use super::ROOT;
use super::causes::WriteGroup;
use super::index::KeyIndex;
use super::resources::ObjectKey;
use super::squares::Mark;
use super::writes::{Writer, is_event, is_lease};
use crate::{Language, plural, texts};

/// A restore interrupts the writes for longer than this. Concurrent ones are reordered by less.
const RESTORE_GAP_US: Micros = 500_000;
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

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    pub title: String,
    pub detail: String,
    /// The one that the title is about comes first. For a restore, these are the writes that were undone.
    pub writes: Vec<WriteView>,
    action: Action,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Action {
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
    /// A restore has taken the key away, or has brought an older value back.
    Vanish,
    Revert,
}

/// Whether only a restore can lead from one revision to the other.
pub fn is_break(earlier: i64, later: i64) -> bool {
    !(0..BUMP_MIN).contains(&(later - earlier))
}

/// The key of each written object's owner.
pub fn owners(writes: &[WriteView]) -> impl Iterator<Item = (Vec<u8>, Vec<u8>)> {
    writes.iter().filter_map(|write| Some((write.key.clone().into(), owner_key(write)?.into())))
}

fn owner_key(write: &WriteView) -> Option<String> {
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

    /// A step for each writer's action on one resource. Events, and a component's bookkeeping, join a
    /// step of their writer.
    fn chain(&self, cause: String, is_command: bool, writes: &[WriteView]) -> Option<Chain> {
        let is_same_writer = |one: &WriteView, other: &WriteView| {
            (&one.program, &one.part) == (&other.program, &other.part)
        };
        let mut steps: Vec<Step> = Vec::new();
        let mut minor: Vec<(&WriteView, Action)> = Vec::new();
        let add = |steps: &mut Vec<Step>, write: &WriteView, action: Action| {
            let is_own = |it: &&mut Step| {
                it.action == action
                    && is_same_writer(&it.writes[0], write)
                    && resource(&it.writes[0]) == resource(write)
            };
            match steps.iter_mut().find(is_own) {
                Some(step) => step.writes.push(write.clone()),
                None => steps.push(Step {
                    title: String::new(),
                    detail: String::new(),
                    writes: vec![write.clone()],
                    action,
                }),
            }
        };
        for write in writes.iter().filter(|it| !is_lease(&it.key)) {
            let action = self.action(write);
            let is_component =
                !matches!(Writer::from_program(&write.program), Writer::Client | Writer::Direct);
            if is_component
                && (is_event(&write.key) || matches!(action, Action::Update | Action::Status))
            {
                minor.push((write, action));
            } else {
                add(&mut steps, write, action);
            }
        }
        steps.iter_mut().for_each(|step| self.describe(step));
        for (write, action) in minor {
            let own =
                || steps.iter().enumerate().filter(|(_, it)| is_same_writer(&it.writes[0], write));
            let earlier = own().rfind(|(_, it)| it.writes[0].written_us <= write.written_us);
            match earlier.or(own().next()).map(|it| it.0) {
                Some(at) => steps[at].writes.push(write.clone()),
                None => {
                    add(&mut steps, write, action);
                    steps.last_mut().into_iter().for_each(|step| self.describe(step));
                }
            }
        }
        steps.sort_by_key(|step| (step.writes[0].written_us, step.writes[0].revision));
        Some(Chain { start_us: steps.first()?.writes[0].written_us, cause, is_command, steps })
    }

    fn writer(&self, writes: &[WriteView]) -> String {
        let write = &writes[0];
        let language = self.language;
        match Writer::from_program(&write.program) {
            Writer::Client => write.program.clone(),
            Writer::Direct => language.fill("A direct etcd client", &[]),
            Writer::Scheduler => language.fill("The scheduler", &[]),
            Writer::Server => language.fill("The API server", &[]),
            Writer::Kubelet if writes.iter().any(|it| it.machine != write.machine) => {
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
    fn objects(&self, writes: &[WriteView]) -> String {
        let object = ObjectKey::parse(&writes[0].key);
        let kind = KINDS.iter().find(|it| it.0 == object.resource).map(|it| it.1);
        match (writes.iter().map(|it| &it.key).collect::<BTreeSet<_>>().len(), kind) {
            (1, Some(kind)) => format!("{kind} {}", object.name),
            (1, None) => format!("{}/{}", object.resource, object.name),
            (count, Some(kind)) if !kind.ends_with('s') => format!("{count} {kind}s"),
            (count, _) => format!("{count} {}", object.resource),
        }
    }

    fn describe(&self, step: &mut Step) {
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
                ["{0} created {1}", "A new Pod has no node yet, so it is Pending."]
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
                "The key stays, with a `deletionTimestamp`, until the cleanup is done.",
            ],
            Action::Bind => [
                "{0} chose a node for {1}",
                "It only writes `nodeName`. That node's kubelet watches for it.",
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
        step.title =
            self.language.fill(title, &[&self.writer(&step.writes), &self.objects(&step.writes)]);
        step.detail = self.language.say(detail).into();
    }

    /// The latest restore, which shows as a break in the revisions, with the writes that it undid.
    fn restore(&self, keys: &KeyIndex) -> Option<Chain> {
        let is_break = |pair: &[WriteView]| {
            pair[1].written_us > pair[0].written_us + RESTORE_GAP_US
                && is_break(pair[0].revision, pair[1].revision)
        };
        let (before, after) = self.writes.split_at(self.writes.windows(2).rposition(is_break)? + 1);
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
            (_, None) => Some(Action::Vanish),
            (_, Some(entry)) => (entry.mod_revision < write.revision).then_some(Action::Revert),
        };
        let step = |wanted: Action| {
            let writes: Vec<WriteView> =
                undone.iter().copied().filter(|it| action(it) == Some(wanted)).cloned().collect();
            let count = writes.len() as u64;
            let (title, detail) = if wanted == Action::Vanish {
                (
                    plural(count, "{0} key vanished", "{0} keys vanished"),
                    texts(
                        "The restored data is older than these keys. Nothing deleted them, so no watcher was told.",
                    ),
                )
            } else {
                (
                    plural(
                        count,
                        "{0} key has an older value again",
                        "{0} keys have an older value again",
                    ),
                    texts("The writes since the snapshot are lost, deletions too."),
                )
            };
            let detail = self.language.say(detail).into();
            (count > 0).then(|| Step {
                title: self.language.fill(title, &[&count]),
                detail,
                writes,
                action: wanted,
            })
        };
        let steps: Vec<Step> =
            [Action::Vanish, Action::Revert].into_iter().filter_map(step).collect();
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
        self.steps.iter().map(|step| step.writes.len()).sum()
    }

    /// Each key of the chain, as it is after the step with this index.
    pub fn marks(&self, shown: usize) -> BTreeMap<Vec<u8>, Mark> {
        let mut marks = BTreeMap::new();
        let all = || {
            self.steps
                .iter()
                .enumerate()
                .flat_map(|(at, step)| step.writes.iter().map(move |it| (at, step, it)))
        };
        for (at, step, write) in all() {
            let is_removal = step.action == Action::Vanish
                || (write.kind == WriteKind::Delete && step.action != Action::Revert);
            let is_new = write.kind == WriteKind::Create
                && !matches!(step.action, Action::Vanish | Action::Revert);
            let mark = marks.entry(write.key.clone().into_bytes()).or_insert(if is_new {
                Mark::Absent
            } else {
                Mark::Present
            });
            *mark = match (at == shown, is_removal) {
                _ if at > shown => *mark,
                (true, true) => Mark::Deleted,
                (true, false) => Mark::Written,
                (false, true) => Mark::Absent,
                (false, false) => Mark::Present,
            };
        }
        marks
    }
}

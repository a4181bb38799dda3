//! Groups the write log by the command that caused each write.
//!
//! Kubernetes does not record causes, so they are inferred:
//!
//! - A write by a client such as kubectl or etcdctl belongs to the command that was running.
//! - A write by a component belongs to the same group as the latest write to a related object in
//!   the last [`REACTION_US`]. See [`is_reaction_to`] for what is related.
//! - All other writes are background activity, and so are heartbeats.
//!
//! A deletion carries no object, and so no `ownerReferences`. Related objects are therefore
//! recognised by the names that controllers generate.

use primitives::Micros;
use world_view::kubernetes::{WRITES_MAX, WriteKind, WriteView};

use super::resources::ObjectKey;
use super::writes::{Writer, is_lease};

/// The longest delay between a write and a reaction. It covers a pod's default grace period.
pub const REACTION_US: Micros = 45_000_000;
/// The endpoint controllers react to a pod at once, and their objects do not share its name.
const ENDPOINTS_US: Micros = 500_000;
/// The API server sees a direct write through its watch, possibly after the command has ended.
const WATCH_DELAY_US: Micros = 100_000;

/// The resources whose objects are named `OWNER-SUFFIX`, with the resource of their owner.
const OWNERS: [(&str, &str); 10] = [
    ("replicasets", "deployments"),
    ("pods", "replicasets"),
    ("pods", "controllers"),
    ("pods", "daemonsets"),
    ("pods", "statefulsets"),
    ("pods", "jobs"),
    ("controllerrevisions", "daemonsets"),
    ("controllerrevisions", "statefulsets"),
    ("jobs", "cronjobs"),
    ("endpointslices", "services/specs"),
];

/// A command line that the user has run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Command {
    pub id: u64,
    pub line: String,
    pub start_us: Micros,
    /// `None` while it runs.
    pub end_us: Option<Micros>,
}

/// The writes of one command, or the background writes between two commands.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WriteGroup {
    /// The id of its command, or of the command that it follows.
    pub id: u64,
    /// `None` for background writes.
    pub line: Option<String>,
    /// Its first writes may have left the log.
    pub is_truncated: bool,
    pub writes: Vec<WriteView>,
}

/// Groups writes, which must be in order of time. Lease renewals are left out unless `has_leases`.
pub fn group_writes(
    writes: &[WriteView],
    commands: &[Command],
    has_leases: bool,
) -> Vec<WriteGroup> {
    let mut groups: Vec<WriteGroup> = Vec::new();
    // The earlier writes, with their command.
    let mut earlier: Vec<(&WriteView, ObjectKey, Option<&Command>)> = Vec::new();
    let mut newest_id = 0;
    let mut last_caused_us = None;
    for write in writes {
        let writer = Writer::from_program(&write.program);
        let is_lease = is_lease(&write.key);
        if is_lease && !has_leases {
            continue;
        }
        let object = ObjectKey::parse(&write.key);
        let is_recent = |us: Micros| us + REACTION_US >= write.written_us;
        let is_heartbeat = is_lease || writer == Writer::Kubelet && object.resource == "minions";
        let command = match writer {
            Writer::Client | Writer::Direct => running_command(write, commands),
            _ if is_heartbeat || !last_caused_us.is_some_and(is_recent) => None,
            _ => {
                let mut recent = earlier.iter().rev().take_while(|it| is_recent(it.0.written_us));
                let cause = recent.find(|it| is_reaction_to(write, writer, &object, it.0, &it.1));
                cause.and_then(|it| it.2)
            }
        };
        if !is_lease {
            earlier.push((write, object, command));
        }
        last_caused_us = command.map(|_| write.written_us).or(last_caused_us);
        let id = command.map_or(newest_id, |command| command.id);
        let at =
            groups.iter().rposition(|it| it.id == id && it.line.is_some() == command.is_some());
        let at = at.unwrap_or_else(|| {
            newest_id = id;
            groups.push(WriteGroup {
                id,
                line: command.map(|it| it.line.clone()),
                ..WriteGroup::default()
            });
            groups.len() - 1
        });
        groups[at].writes.push(write.clone());
    }
    if let Some((oldest, ..)) = earlier.first().filter(|_| earlier.len() >= WRITES_MAX) {
        for group in &mut groups {
            let command = commands.iter().find(|it| it.id == group.id);
            group.is_truncated = command.is_none_or(|it| it.start_us < oldest.received_us);
        }
    }
    groups
}

/// The command that ran when a client wrote. Among several, it prefers one that names the program,
/// then the one that started last.
fn running_command<'c>(write: &WriteView, commands: &'c [Command]) -> Option<&'c Command> {
    let is_direct = write.program.is_empty();
    let (program, delay_us) =
        if is_direct { ("etcdctl", WATCH_DELAY_US) } else { (write.program.as_str(), 0) };
    let ran = |it: &&Command| {
        it.start_us < write.received_us
            && it.end_us.is_none_or(|us| write.received_us <= us + delay_us)
    };
    commands.iter().filter(ran).max_by_key(|it| (it.line.contains(program), it.start_us))
}

/// Whether a component's write can be a reaction to an earlier write. That is so for a write to:
/// the same object; its owner or dependent; a pod that it replaces; the subject of an Event; the
/// Service or pods behind endpoints; and the namespace that is being filled or emptied.
fn is_reaction_to(
    write: &WriteView,
    writer: Writer,
    own: &ObjectKey,
    earlier: &WriteView,
    other: &ObjectKey,
) -> bool {
    if own.resource == "events" && write.kind != WriteKind::Delete {
        // Events about cluster-scoped objects are in the namespace `default`.
        let is_near = other.namespace == own.namespace || other.namespace.is_empty();
        return is_near && own.name.rsplit_once('.').is_some_and(|it| it.0 == other.name);
    }
    if own == other {
        return true;
    }
    if writer != Writer::Controller {
        return false;
    }
    if other.resource == "namespaces" && other.name == own.namespace {
        return write.part == "namespace-controller"
            || matches!(own.resource, "serviceaccounts" | "configmaps");
    }
    if own.namespace != other.namespace {
        return false;
    }
    match (own.resource, other.resource) {
        ("services/endpoints", "services/specs") => own.name == other.name,
        ("services/endpoints" | "endpointslices", "pods") => {
            earlier.written_us + ENDPOINTS_US >= write.received_us
        }
        ("pods", "pods") => {
            write.kind == WriteKind::Create
                && base_name(own).is_some()
                && base_name(own) == base_name(other)
        }
        // The garbage collector reacts only to owners.
        _ => owns(other, own) || owns(own, other) && write.part != "generic-garbage-collector",
    }
}

/// The name without its generated suffix.
fn base_name<'k>(object: &ObjectKey<'k>) -> Option<&'k str> {
    object.name.rsplit_once('-').map(|it| it.0)
}

/// The keys that an owner could have, going by the name that a controller has generated.
pub(crate) fn possible_owners(key: &str) -> impl Iterator<Item = String> {
    let object = ObjectKey::parse(key);
    let owners = OWNERS.iter().filter(move |it| it.0 == object.resource);
    owners.filter_map(move |(_, resource)| {
        Some(format!("{}{resource}/{}/{}", super::ROOT, object.namespace, base_name(&object)?))
    })
}

fn owns(owner: &ObjectKey, dependent: &ObjectKey) -> bool {
    dependent.name.starts_with(owner.name)
        && base_name(dependent) == Some(owner.name)
        && OWNERS.contains(&(dependent.resource, owner.resource))
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Micros = 1_000_000;

    /// Groups lines of `SECOND WRITER PATH`. A path that starts with `+` is created.
    fn grouped(commands: &[(&str, u64, u64)], log: &str) -> Vec<(String, Vec<u64>)> {
        let write = |line: &str| {
            let words: Vec<&str> = line.split_whitespace().collect();
            let us = words[0].parse::<u64>().expect("a time") * SECOND;
            let (program, part) = match words[1] {
                part if part.ends_with("-controller") => ("kube-controller-manager", part),
                program => (program, ""),
            };
            WriteView {
                key: format!("/registry/{}", words[2].trim_start_matches('+')),
                kind: if words[2].starts_with('+') { WriteKind::Create } else { WriteKind::Update },
                program: program.into(),
                part: part.into(),
                received_us: us,
                written_us: us,
                ..WriteView::default()
            }
        };
        let command = |(line, start, end): &(&str, u64, u64)| Command {
            id: start + 1,
            line: line.to_string(),
            start_us: start * SECOND,
            end_us: Some(end * SECOND),
        };
        let writes: Vec<WriteView> = log.lines().map(write).collect();
        let groups = group_writes(&writes, &commands.iter().map(command).collect::<Vec<_>>(), true);
        let seconds =
            |group: &WriteGroup| group.writes.iter().map(|it| it.written_us / SECOND).collect();
        groups.iter().map(|it| (it.line.clone().unwrap_or_default(), seconds(it))).collect()
    }

    #[test]
    fn reactions_belong_to_the_command_and_unrelated_writes_do_not() {
        let log = "1 kubectl +deployments/default/web
            2 deployment-controller +replicasets/default/web-79
            3 kubelet leases/kube-node-lease/node01
            4 replicaset-controller +pods/default/web-79-a
            5 replicaset-controller replicasets/default/web-api-55
            7 kubectl +secrets/default/web
            9 kube-scheduler pods/default/web-79-a
            10 kubelet +events/default/web-79-a.18c
            11 kubelet pods/shop/web-79-a
            12 replicaset-controller replicasets/default/web-79
            13 deployment-controller deployments/default/web
            90 kubelet pods/default/web-79-a";
        let expected = [
            ("create".to_string(), vec![1, 2, 4, 9, 10, 12, 13]),
            (String::new(), vec![3, 5]),
            ("secret".to_string(), vec![7]),
            (String::new(), vec![11, 90]),
        ];
        assert_eq!(grouped(&[("create", 0, 1), ("secret", 6, 8)], log), expected);
    }

    #[test]
    fn a_replacement_pod_belongs_to_the_deletion_but_a_node_status_to_nothing() {
        let log = "1 kubectl minions/node01
            2 kubectl pods/default/web-79-a
            3 replicaset-controller +pods/default/web-79-b
            4 kubelet minions/node01
            5 kubelet pods/default/web-79-c";
        let expected = [("drain".to_string(), vec![1, 2, 3]), (String::new(), vec![4, 5])];
        assert_eq!(grouped(&[("drain", 0, 9)], log), expected);
    }

    #[test]
    fn a_command_in_another_terminal_does_not_take_the_write() {
        let commands = [("kubectl apply -f .", 0, 5), ("sleep 9", 1, 10)];
        let groups = grouped(&commands, "2 kubectl +configmaps/default/a");
        assert_eq!(groups, [("kubectl apply -f .".to_string(), vec![2])]);
    }
}

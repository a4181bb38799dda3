//! Simulated users, each at a separate console, who create and change objects with `kubectl` and
//! track the acknowledged values.
//!
//! No user touches another's objects and no name is reused. Each object therefore has a small set
//! of possible values: one after a response, and more while a request's outcome is unknown.

use std::collections::{BTreeMap, BTreeSet};

use lab::OpCount;
use lab::{Lab, Micros};

use super::super::rng::Rng;
use super::checks::{Object, find_unreconciled, value_json_path};
use super::control_plane::ControlPlane;

/// Timeout for a command.
pub(super) const TIMEOUT_US: Micros = 70_000_000;
const REPLICAS_MAX: u64 = 4;
/// Maximum objects per user.
const OBJECTS_MAX: usize = 8;

/// An object that a user has tried to create.
#[derive(Clone, Debug)]
struct TrackedObject {
    resource: &'static str,
    namespace: String,
    name: String,
    /// Its possible values. `None` means that it does not exist.
    possible_values: BTreeSet<Option<u64>>,
    /// The value of a create that got no response and may still take effect.
    in_flight_create: Option<u64>,
    /// It or its namespace is being deleted. The delete is retried until it succeeds.
    is_deleting: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Verb {
    Create(u64),
    Read,
    Change(u64),
    /// A rollout restart.
    Restart(u64),
    Delete,
}

impl Verb {
    fn name(self) -> &'static str {
        match self {
            Verb::Create(_) => "create",
            Verb::Read => "get",
            Verb::Change(_) => "change",
            Verb::Restart(_) => "restart",
            Verb::Delete => "delete",
        }
    }
}

/// A command that has not ended.
#[derive(Clone, Debug)]
struct PendingCommand {
    exec: u64,
    object_index: usize,
    verb: Verb,
    since_us: Micros,
    is_interrupted: bool,
}

struct User {
    console: String,
    rng: Rng,
    pause_us: Micros,
    next_us: Micros,
    objects: Vec<TrackedObject>,
    pending: Option<PendingCommand>,
    /// A counter for unique names and values.
    number: u64,
}

pub(super) struct Users {
    all: Vec<User>,
    ops: BTreeMap<&'static str, OpCount>,
    refusals: BTreeMap<String, u64>,
    failures: Vec<String>,
    is_finishing: bool,
}

impl TrackedObject {
    fn kubectl_command(&self, verb: Verb) -> String {
        let TrackedObject { resource, namespace, name, .. } = self;
        let place = if namespace.is_empty() { String::new() } else { format!(" -n {namespace}") };
        let patch = |kind: &str, patch: String| {
            format!("kubectl patch {resource} {name}{place} --type={kind} -p '{patch}'")
        };
        match (verb, *resource) {
            (Verb::Create(value), "configmap") => {
                format!("kubectl create configmap {name}{place} --from-literal=value={value}")
            }
            (Verb::Create(value), "service") => {
                format!("kubectl create service clusterip {name}{place} --tcp={value}:80")
            }
            (Verb::Create(value), "deployment") => {
                format!("kubectl create deployment {name}{place} --image=nginx --replicas={value}")
            }
            (Verb::Create(_), _) => format!("kubectl create {resource} {name}"),
            (Verb::Read, "namespace") => {
                format!("kubectl get namespace {name} -o name > /dev/null")
            }
            (Verb::Read, _) => {
                format!(
                    "kubectl get {resource} {name}{place} -o jsonpath='{{{}}}'",
                    value_json_path(resource)
                )
            }
            (Verb::Change(value), "configmap") => {
                patch("merge", format!(r#"{{"data":{{"value":"{value}"}}}}"#))
            }
            (Verb::Change(value), "service") => patch(
                "json",
                format!(r#"[{{"op":"replace","path":"/spec/ports/0/port","value":{value}}}]"#),
            ),
            (Verb::Change(value), _) => {
                format!("kubectl scale {resource} {name}{place} --replicas={value}")
            }
            (Verb::Restart(value), _) => patch(
                "strategic",
                format!(
                    r#"{{"spec":{{"template":{{"metadata":{{"annotations":{{"again":"{value}"}}}}}}}}}}"#
                ),
            ),
            (Verb::Delete, _) => format!("kubectl delete {resource} {name}{place} --wait=false"),
        }
    }

    fn describe(&self) -> String {
        format!("{} {}/{}", self.resource, self.namespace, self.name)
    }

    /// Processes a response. The error explains why it is impossible.
    fn record_response(&mut self, verb: Verb, output: &str) -> Result<(), String> {
        match verb {
            Verb::Create(value) => self.possible_values = BTreeSet::from([Some(value)]),
            Verb::Read if self.resource == "namespace" => {
                if !self.possible_values.iter().any(Option::is_some) {
                    return Err("it is there and was deleted".into());
                }
            }
            Verb::Read => {
                let value = output.trim().parse().ok();
                if !self.possible_values.contains(&value) {
                    return Err(format!("it is '{output}' and may be {:?}", self.possible_values));
                }
            }
            Verb::Restart(_) => {}
            Verb::Change(value) => {
                // If the value was unchanged, nothing was written and a pending request may still
                // apply.
                if !self.possible_values.remove(&Some(value)) {
                    self.possible_values.clear();
                }
                self.possible_values.insert(Some(value));
            }
            Verb::Delete => {
                // A pending create may still arrive after the delete.
                self.possible_values = [None, self.in_flight_create].into_iter().collect();
                self.is_deleting = true;
            }
        }
        Ok(())
    }

    /// Processes a request whose outcome is unknown.
    fn record_unknown_outcome(&mut self, verb: Verb) {
        match verb {
            Verb::Create(value) => {
                self.possible_values.insert(Some(value));
                self.in_flight_create = Some(value);
            }
            Verb::Change(value) => {
                self.possible_values.insert(Some(value));
            }
            Verb::Delete => {
                self.possible_values.insert(None);
            }
            Verb::Read | Verb::Restart(_) => {}
        }
    }
}

impl User {
    fn new(seed: u64, number: u64, plane: &ControlPlane) -> User {
        let mut rng = Rng::for_client(seed, 1_000 + number);
        User {
            console: plane.console_name(number),
            pause_us: rng.pick(&[100_000, 500_000, 2_000_000]),
            rng,
            next_us: 0,
            objects: Vec::new(),
            pending: None,
            number: number * 1_000,
        }
    }

    fn next_number(&mut self) -> u64 {
        self.number += 1;
        self.number
    }

    /// One of the user's namespaces that certainly exists, or `default`.
    fn pick_namespace(&mut self) -> String {
        let certain = |it: &&TrackedObject| {
            it.resource == "namespace" && !it.is_deleting && !it.possible_values.contains(&None)
        };
        let own: Vec<String> =
            self.objects.iter().filter(certain).map(|it| it.name.clone()).collect();
        if own.is_empty() || self.rng.roll_percent(40) {
            "default".into()
        } else {
            self.rng.pick(&own.iter().collect::<Vec<_>>()).clone()
        }
    }

    fn next_value(&mut self, resource: &str) -> u64 {
        match resource {
            "deployment" => self.rng.below(REPLICAS_MAX + 1),
            _ => self.next_number(),
        }
    }

    /// Chooses the next object and operation.
    fn choose_operation(&mut self) -> (usize, Verb) {
        let alive: Vec<usize> =
            (0..self.objects.len()).filter(|at| !self.objects[*at].is_deleting).collect();
        if alive.is_empty() || alive.len() < OBJECTS_MAX && self.rng.roll_percent(35) {
            let resource =
                self.rng.pick(&["configmap", "deployment", "deployment", "service", "namespace"]);
            let namespace =
                if resource == "namespace" { String::new() } else { self.pick_namespace() };
            let name = format!("{}-{}", &resource[..2], self.next_number());
            let possible_values = BTreeSet::from([None]);
            self.objects.push(TrackedObject {
                resource,
                namespace,
                name,
                possible_values,
                in_flight_create: None,
                is_deleting: false,
            });
            let value = self.next_value(resource);
            return (self.objects.len() - 1, Verb::Create(value));
        }
        let at = self.rng.pick(&alive);
        let resource = self.objects[at].resource;
        let value = self.next_value(resource);
        let verb = match (self.rng.below(10), resource) {
            (0 | 1, _) => Verb::Delete,
            (2..=4, _) | (_, "namespace") => Verb::Read,
            (5, "deployment") => Verb::Restart(self.next_number()),
            _ => Verb::Change(value),
        };
        (at, verb)
    }

    /// An object whose deletion has not been acknowledged.
    fn pending_deletion(&self) -> Option<usize> {
        self.objects.iter().position(|it| {
            it.is_deleting && it.possible_values.len() > 1 && it.in_flight_create.is_none()
        })
    }
}

impl Users {
    pub(super) fn new(seed: u64, plane: &ControlPlane) -> Users {
        let count = Rng::for_client(seed, 1_000).in_range(2, 5);
        Users {
            all: (1..=count).map(|number| User::new(seed, number, plane)).collect(),
            ops: BTreeMap::new(),
            refusals: BTreeMap::new(),
            failures: Vec::new(),
            is_finishing: false,
        }
    }

    /// From now on the users only finish their pending work.
    pub(super) fn finish(&mut self) {
        self.is_finishing = true;
    }

    pub(super) fn are_finishing(&self) -> bool {
        self.is_finishing
    }

    pub(super) fn are_busy(&self) -> bool {
        self.all.iter().any(|user| user.pending.is_some() || user.pending_deletion().is_some())
    }

    /// Each idle user enters the next command.
    pub(super) fn start_commands(&mut self, lab: &mut Lab, plane: &ControlPlane) {
        let now = lab.now();
        for user in &mut self.all {
            if let Some(pending) = &mut user.pending {
                if now - pending.since_us > TIMEOUT_US && !pending.is_interrupted {
                    pending.is_interrupted = true;
                    let _ = lab
                        .try_apply(lab::SessionInput::Interrupt { host: user.console.to_string() });
                }
                continue;
            }
            if now < user.next_us {
                continue;
            }
            let (object_index, verb) = match user.pending_deletion() {
                Some(object_index) => (object_index, Verb::Delete),
                None if self.is_finishing => continue,
                None => user.choose_operation(),
            };
            let wanted = &mut user.objects[object_index];
            if verb == Verb::Delete {
                wanted.is_deleting = true;
            }
            let kubectl = user.rng.pick(&plane.kubectl.iter().collect::<Vec<_>>());
            let line = wanted.kubectl_command(verb).replacen("kubectl", kubectl, 1);
            if let Ok(exec) = lab.try_exec(&user.console, &line) {
                user.pending = Some(PendingCommand {
                    exec,
                    object_index,
                    verb,
                    since_us: now,
                    is_interrupted: false,
                });
            }
        }
    }

    /// Processes the finished commands.
    pub(super) fn handle_results(&mut self, now: Micros, ended: &mut BTreeMap<u64, (i32, String)>) {
        for user in &mut self.all {
            let Some(pending) = user.pending.clone() else { continue };
            let Some((code, output)) = ended.remove(&pending.exec) else { continue };
            user.pending = None;
            user.next_us = now + user.rng.below(user.pause_us);
            let count = self.ops.entry(pending.verb.name()).or_default();
            let wanted = &mut user.objects[pending.object_index];
            let result = if code == 0 {
                count.done += 1;
                wanted.record_response(pending.verb, &output)
            } else if output.contains("(NotFound)") {
                count.failed += 1;
                if wanted.possible_values.contains(&None) {
                    if pending.verb == Verb::Delete {
                        wanted.record_response(Verb::Delete, "")
                    } else {
                        Ok(())
                    }
                } else {
                    Err("it is not there".into())
                }
            } else {
                count.unknown += 1;
                let why = output.lines().last().unwrap_or_default();
                *self.refusals.entry(why.to_string()).or_default() += 1;
                wanted.record_unknown_outcome(pending.verb);
                Ok(())
            };
            if let Err(why) = result {
                let text =
                    format!("objects: {}: {why} ({:?} at {now})", wanted.describe(), pending.verb);
                self.failures.push(text);
            }
            // Deleting a namespace deletes its objects.
            if pending.verb == Verb::Delete && wanted.resource == "namespace" {
                let name = wanted.name.clone();
                for inside in user.objects.iter_mut().filter(|it| it.namespace == name) {
                    inside.is_deleting = true;
                    inside.possible_values = BTreeSet::from([None]);
                }
            }
        }
    }

    pub(super) fn take_failures(&mut self) -> Vec<String> {
        let mut failures = std::mem::take(&mut self.failures);
        for user in self.all.iter().filter(|user| user.pending.is_some()) {
            failures.push(format!("liveness: {} waits for kubectl", user.console));
        }
        failures
    }

    /// Compares the existing objects with the acknowledged values.
    pub(super) fn check_objects(&self, objects: &[Object]) -> Vec<String> {
        let mut failures = Vec::new();
        for wanted in self.all.iter().flat_map(|user| &user.objects) {
            let is_it = |it: &&Object| {
                it.kind.eq_ignore_ascii_case(wanted.resource)
                    && (it.namespace == wanted.namespace || wanted.namespace.is_empty())
                    && it.name == wanted.name
            };
            let actual = objects.iter().find(is_it);
            let is_right = match actual {
                None => wanted.possible_values.contains(&None),
                Some(_) if wanted.resource == "namespace" => {
                    wanted.possible_values.iter().any(Option::is_some)
                }
                Some(object) => wanted.possible_values.contains(&object.value.parse().ok()),
            };
            if !is_right {
                failures.push(format!(
                    "objects: {} is {:?} and may be {:?}",
                    wanted.describe(),
                    actual.map(|object| &object.value),
                    wanted.possible_values
                ));
            }
        }
        failures.extend(find_unreconciled(objects));
        failures
    }

    pub(super) fn op_counts(&self) -> BTreeMap<&'static str, OpCount> {
        self.ops.clone()
    }

    pub(super) fn refusal_counts(&self) -> BTreeMap<String, u64> {
        self.refusals.clone()
    }
}

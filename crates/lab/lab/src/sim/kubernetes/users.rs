//! Simulated users, each at a separate console, who create and change objects with `kubectl` and
//! track the acknowledged values.
//!
//! No user touches another's objects and no name is reused. Each object therefore has a small set
//! of possible values: one after a response, and more while a request's outcome is unknown.

use std::collections::{BTreeMap, BTreeSet};

use super::super::rng::Rng;
use super::checks::{Object, undone, value_of};
use super::control_plane::ControlPlane;
use crate::clients::OpCount;
use crate::{Lab, Micros};

/// Timeout for a command.
pub(super) const TIMEOUT_US: Micros = 70_000_000;
const REPLICAS_MAX: u64 = 4;
/// Maximum objects per user.
const OBJECTS_MAX: usize = 8;

/// An object that a user has tried to create.
#[derive(Clone, Debug)]
struct Wanted {
    resource: &'static str,
    namespace: String,
    name: String,
    /// Its possible values. `None` means that it does not exist.
    may_be: BTreeSet<Option<u64>>,
    /// The value of a create that got no response and may still take effect.
    on_its_way: Option<u64>,
    /// It or its namespace is being deleted. The delete is retried until it succeeds.
    is_over: bool,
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
struct Asked {
    exec: u64,
    at: usize,
    verb: Verb,
    since_us: Micros,
    is_interrupted: bool,
}

struct Person {
    console: String,
    rng: Rng,
    pause_us: Micros,
    next_us: Micros,
    objects: Vec<Wanted>,
    asked: Option<Asked>,
    /// A counter for unique names and values.
    number: u64,
}

pub(super) struct People {
    all: Vec<Person>,
    ops: BTreeMap<&'static str, OpCount>,
    refusals: BTreeMap<String, u64>,
    failures: Vec<String>,
    is_finishing: bool,
}

impl Wanted {
    fn line(&self, verb: Verb) -> String {
        let Wanted { resource, namespace, name, .. } = self;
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
                    value_of(resource)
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
    fn answered(&mut self, verb: Verb, output: &str) -> Result<(), String> {
        match verb {
            Verb::Create(value) => self.may_be = BTreeSet::from([Some(value)]),
            Verb::Read if self.resource == "namespace" => {
                if !self.may_be.iter().any(Option::is_some) {
                    return Err("it is there and was deleted".into());
                }
            }
            Verb::Read => {
                let value = output.trim().parse().ok();
                if !self.may_be.contains(&value) {
                    return Err(format!("it is '{output}' and may be {:?}", self.may_be));
                }
            }
            Verb::Restart(_) => {}
            Verb::Change(value) => {
                // If the value was unchanged, nothing was written and a pending request may still
                // apply.
                if !self.may_be.remove(&Some(value)) {
                    self.may_be.clear();
                }
                self.may_be.insert(Some(value));
            }
            Verb::Delete => {
                // A pending create may still arrive after the delete.
                self.may_be = [None, self.on_its_way].into_iter().collect();
                self.is_over = true;
            }
        }
        Ok(())
    }

    /// Processes a request whose outcome is unknown.
    fn unanswered(&mut self, verb: Verb) {
        match verb {
            Verb::Create(value) => {
                self.may_be.insert(Some(value));
                self.on_its_way = Some(value);
            }
            Verb::Change(value) => {
                self.may_be.insert(Some(value));
            }
            Verb::Delete => {
                self.may_be.insert(None);
            }
            Verb::Read | Verb::Restart(_) => {}
        }
    }
}

impl Person {
    fn new(seed: u64, number: u64, plane: &ControlPlane) -> Person {
        let mut rng = Rng::of_client(seed, 1_000 + number);
        Person {
            console: plane.console(number),
            pause_us: rng.pick(&[100_000, 500_000, 2_000_000]),
            rng,
            next_us: 0,
            objects: Vec::new(),
            asked: None,
            number: number * 1_000,
        }
    }

    fn next_number(&mut self) -> u64 {
        self.number += 1;
        self.number
    }

    /// One of the user's namespaces that certainly exists, or `default`.
    fn namespace(&mut self) -> String {
        let certain =
            |it: &&Wanted| it.resource == "namespace" && !it.is_over && !it.may_be.contains(&None);
        let own: Vec<String> =
            self.objects.iter().filter(certain).map(|it| it.name.clone()).collect();
        if own.is_empty() || self.rng.percent(40) {
            "default".into()
        } else {
            self.rng.pick(&own.iter().collect::<Vec<_>>()).clone()
        }
    }

    fn value(&mut self, resource: &str) -> u64 {
        match resource {
            "deployment" => self.rng.below(REPLICAS_MAX + 1),
            _ => self.next_number(),
        }
    }

    /// Chooses the next object and operation.
    fn choose(&mut self) -> (usize, Verb) {
        let alive: Vec<usize> =
            (0..self.objects.len()).filter(|at| !self.objects[*at].is_over).collect();
        if alive.is_empty() || alive.len() < OBJECTS_MAX && self.rng.percent(35) {
            let resource =
                self.rng.pick(&["configmap", "deployment", "deployment", "service", "namespace"]);
            let namespace = if resource == "namespace" { String::new() } else { self.namespace() };
            let name = format!("{}-{}", &resource[..2], self.next_number());
            let may_be = BTreeSet::from([None]);
            self.objects.push(Wanted {
                resource,
                namespace,
                name,
                may_be,
                on_its_way: None,
                is_over: false,
            });
            let value = self.value(resource);
            return (self.objects.len() - 1, Verb::Create(value));
        }
        let at = self.rng.pick(&alive);
        let resource = self.objects[at].resource;
        let value = self.value(resource);
        let verb = match (self.rng.below(10), resource) {
            (0 | 1, _) => Verb::Delete,
            (2..=4, _) | (_, "namespace") => Verb::Read,
            (5, "deployment") => Verb::Restart(self.next_number()),
            _ => Verb::Change(value),
        };
        (at, verb)
    }

    /// An object whose deletion has not been acknowledged.
    fn unfinished(&self) -> Option<usize> {
        self.objects
            .iter()
            .position(|it| it.is_over && it.may_be.len() > 1 && it.on_its_way.is_none())
    }
}

impl People {
    pub(super) fn new(seed: u64, plane: &ControlPlane) -> People {
        let count = Rng::of_client(seed, 1_000).within(2, 5);
        People {
            all: (1..=count).map(|number| Person::new(seed, number, plane)).collect(),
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
        self.all.iter().any(|person| person.asked.is_some() || person.unfinished().is_some())
    }

    /// Each idle user enters the next command.
    pub(super) fn act(&mut self, lab: &mut Lab, plane: &ControlPlane) {
        let now = lab.now();
        for person in &mut self.all {
            if let Some(asked) = &mut person.asked {
                if now - asked.since_us > TIMEOUT_US && !asked.is_interrupted {
                    asked.is_interrupted = true;
                    let _ = lab.interrupt(&person.console);
                }
                continue;
            }
            if now < person.next_us {
                continue;
            }
            let (at, verb) = match person.unfinished() {
                Some(at) => (at, Verb::Delete),
                None if self.is_finishing => continue,
                None => person.choose(),
            };
            let wanted = &mut person.objects[at];
            if verb == Verb::Delete {
                wanted.is_over = true;
            }
            let kubectl = person.rng.pick(&plane.kubectl.iter().collect::<Vec<_>>());
            let line = wanted.line(verb).replacen("kubectl", kubectl, 1);
            if let Ok(exec) = lab.exec(&person.console, &line) {
                person.asked = Some(Asked { exec, at, verb, since_us: now, is_interrupted: false });
            }
        }
    }

    /// Processes the finished commands.
    pub(super) fn hear(&mut self, now: Micros, ended: &mut BTreeMap<u64, (i32, String)>) {
        for person in &mut self.all {
            let Some(asked) = person.asked.clone() else { continue };
            let Some((code, output)) = ended.remove(&asked.exec) else { continue };
            person.asked = None;
            person.next_us = now + person.rng.below(person.pause_us);
            let count = self.ops.entry(asked.verb.name()).or_default();
            let wanted = &mut person.objects[asked.at];
            let result = if code == 0 {
                count.done += 1;
                wanted.answered(asked.verb, &output)
            } else if output.contains("(NotFound)") {
                count.failed += 1;
                if wanted.may_be.contains(&None) {
                    if asked.verb == Verb::Delete {
                        wanted.answered(Verb::Delete, "")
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
                wanted.unanswered(asked.verb);
                Ok(())
            };
            if let Err(why) = result {
                let text =
                    format!("objects: {}: {why} ({:?} at {now})", wanted.describe(), asked.verb);
                self.failures.push(text);
            }
            // Deleting a namespace deletes its objects.
            if asked.verb == Verb::Delete && wanted.resource == "namespace" {
                let name = wanted.name.clone();
                for inside in person.objects.iter_mut().filter(|it| it.namespace == name) {
                    inside.is_over = true;
                    inside.may_be = BTreeSet::from([None]);
                }
            }
        }
    }

    pub(super) fn take_failures(&mut self) -> Vec<String> {
        let mut failures = std::mem::take(&mut self.failures);
        for person in self.all.iter().filter(|person| person.asked.is_some()) {
            failures.push(format!("liveness: {} waits for kubectl", person.console));
        }
        failures
    }

    /// Compares the existing objects with the acknowledged values.
    pub(super) fn judge(&self, objects: &[Object]) -> Vec<String> {
        let mut failures = Vec::new();
        for wanted in self.all.iter().flat_map(|person| &person.objects) {
            let is_it = |it: &&Object| {
                it.kind.eq_ignore_ascii_case(wanted.resource)
                    && (it.namespace == wanted.namespace || wanted.namespace.is_empty())
                    && it.name == wanted.name
            };
            let there = objects.iter().find(is_it);
            let is_right = match there {
                None => wanted.may_be.contains(&None),
                Some(_) if wanted.resource == "namespace" => {
                    wanted.may_be.iter().any(Option::is_some)
                }
                Some(object) => wanted.may_be.contains(&object.value.parse().ok()),
            };
            if !is_right {
                failures.push(format!(
                    "objects: {} is {:?} and may be {:?}",
                    wanted.describe(),
                    there.map(|object| &object.value),
                    wanted.may_be
                ));
            }
        }
        failures.extend(undone(objects));
        failures
    }

    pub(super) fn ops(&self) -> BTreeMap<&'static str, OpCount> {
        self.ops.clone()
    }

    pub(super) fn refusals(&self) -> BTreeMap<String, u64> {
        self.refusals.clone()
    }
}

//! Diagnoses the present state of the machines, by following what a request needs: the client's
//! files, the route, a listener, its process, its configuration, TLS, a quorum and the data.
//!
//! A broken link is a [`Finding`]. Each has a condition that was checked against the machines'
//! [inspections](why_data::inspection); where none holds, there is no finding. The history of the files
//! then says which input broke the link.

pub(crate) mod clients;
mod connections;
mod corrections;
pub(crate) mod data;
pub(crate) mod encryption;
mod endpoint;
pub(crate) mod expiry;
mod files;
mod finding;
pub(crate) mod identity;
pub(crate) mod joins;
pub(crate) mod kubeadm;
pub(crate) mod links;
pub(crate) mod oversights;
mod paths;
pub(crate) mod peers;
pub(crate) mod pending;
pub(crate) mod pods;
mod program;
mod repair;
pub(crate) mod restores;
pub(crate) mod routes;
pub(crate) mod services;
mod settings;
mod starts;
mod stores;
pub(crate) mod tls;
mod trial;

use std::cell::{Cell, OnceCell, RefCell};
use std::ops::Deref;

use primitives::Micros;
use timeline::facts::{
    ClusterState, Facts, Fault, HostId, KeyChange, Member, MemberIndex, MemberState, TypedLine,
    Write, WriteFact, WriteKind, WriteOrigin,
};
use world_view::kubernetes::storage::{KeyEvent, Lookup};

pub use connections::survey_connections;
pub(crate) use finding::{Finding, Fix};
pub(crate) use program::{API_SERVER, ETCD, KUBELET, Program};
pub(crate) use repair::Plan;
pub use stores::survey_stores;
pub use trial::judge_repair;

use why_data::inspection::{Author, Execution, Inspection, ShellLine};

/// A failed service can lead to another, which can lead back to it.
const DEPTH_MAX: u8 = 4;

/// All machines. There is always at least one.
pub(crate) struct Machines<'f> {
    pub(crate) facts: &'f Facts,
    inspections: Vec<Inspection>,
    /// The API servers' creations and deletions of keys.
    pub(crate) object_writes: Vec<WriteFact>,
    /// The facts without the writes of other clusters, if there are any.
    pub(crate) own_facts: OnceCell<Facts>,
    pub(crate) plan: RefCell<Plan>,
    depth: Cell<u8>,
}

#[derive(Clone, Copy)]
pub(crate) struct Machine<'m> {
    pub(crate) all: &'m Machines<'m>,
    pub(crate) index: HostId,
}

impl Deref for Machine<'_> {
    type Target = Inspection;

    fn deref(&self) -> &Inspection {
        self.inspection()
    }
}

impl<'f> Machines<'f> {
    pub(crate) fn inspect(facts: &'f Facts) -> Machines<'f> {
        let decode =
            |at| primitives::decode(facts.inspections.get(at).map_or(&[][..], Vec::as_slice));
        let inspections = (0..facts.machines.len().max(1)).map(|at| decode(at).unwrap_or_default());
        let mut inspections: Vec<Inspection> = inspections.collect();

        // A remote command belongs to the line whose `ssh`, `scp` or `exec` was running at the time.
        let is_remote =
            |it: &&Execution| ["ssh", "scp"].contains(&&*it.program) || it.verb() == "exec";
        let executions = inspections.iter().flat_map(|it| &it.executions).filter(is_remote);
        let spans = Vec::from_iter(executions.filter_map(|it| {
            Some((it.began_us..=it.ended_us.unwrap_or(Micros::MAX), it.author.line()?.clone()))
        }));
        for Inspection { executions, changes, .. } in &mut inspections {
            for run in executions.iter_mut() {
                run.is_remote = run.author == Author::Remote;
                let failure = run.failure.as_ref().map(|it| it.text.clone());
                run.error =
                    failure.unwrap_or_else(|| causes::error_line(&run.program, &run.error_text));
            }
            let executions = executions.iter_mut().map(|it| (it.began_us, &mut it.author));
            for (time_us, author) in
                executions.chain(changes.iter_mut().map(|it| (it.time_us, &mut it.author)))
            {
                let running = spans.iter().filter(|(span, _)| span.contains(&time_us));
                let latest = running.max_by_key(|(span, _)| span.start());
                if let Some((_, line)) = latest.filter(|_| *author == Author::Remote) {
                    *author = Author::Line(line.clone());
                }
            }
        }
        let mut all = Machines {
            facts,
            inspections,
            object_writes: Vec::new(),
            own_facts: OnceCell::new(),
            plan: RefCell::default(),
            depth: Cell::new(0),
        };
        all.object_writes = all.find_object_writes();
        all
    }

    fn find_object_writes(&self) -> Vec<WriteFact> {
        let reports = || self.inspections.iter().map(|it| &it.storage);
        let requests =
            Vec::from_iter(reports().flat_map(|it| &it.lookups).filter(|it| it.method == "DELETE"));

        // A Pod is deleted only after its grace period, and a namespace takes its objects with it.
        let deleter = |key: &str, time_us: Micros| {
            let creations =
                reports().flat_map(|it| &it.events).filter(|it| it.exists && it.key == key);
            let created_us =
                || creations.clone().map(|it| it.time_us).filter(|it| *it < time_us).max();
            let covers = |it: &&&Lookup| {
                let name = &it.key[it.directory.len()..];
                let is_within =
                    it.directory.ends_with("/namespaces/") && key.rsplit('/').nth(1) == Some(name);
                it.time_us <= time_us
                    && (it.key == key || is_within)
                    && Some(it.time_us) > created_us()
            };
            let request = requests.iter().filter(covers).min_by_key(|it| it.time_us)?;
            let runs = self.facts.runs.iter().filter(|it| it.client.is_kubectl);
            let mut runs = runs.filter(|it| it.began_us <= request.time_us);
            Some(runs.rfind(|it| self.get(it.machine).name() == request.machine)?.line.clone())
        };
        let to_fact = |event: &KeyEvent| {
            let key = event.key.as_bytes().into();
            let change = KeyChange {
                key,
                value: Vec::new(),
                value_bytes: 0,
                create_revision: 0,
                version: event.exists.into(),
                lease: 0,
            };
            let line = (!event.exists).then(|| deleter(&event.key, event.time_us)).flatten();
            WriteFact {
                write: Write {
                    index: 0,
                    digest: 0,
                    revision: event.revision,
                    size_bytes: 0,
                    kind: WriteKind::Keys,
                    changes: vec![change],
                    has_more: false,
                },
                cluster_id: 0,
                leader: MemberIndex::at(0),
                origin: line.map_or(WriteOrigin::Other, WriteOrigin::Command),
                state: ClusterState { time_us: event.time_us, ..ClusterState::default() },
            }
        };
        reports().flat_map(|it| &it.events).map(to_fact).collect()
    }

    /// What a member was started with, and its list.
    pub(crate) fn known(&self, member: MemberIndex) -> &'f Member {
        &self.facts.members[member]
    }

    pub(crate) fn state(&self, member: MemberIndex) -> &'f MemberState {
        &self.facts.now.members[member]
    }

    pub(crate) fn running_members(&self) -> impl Iterator<Item = MemberIndex> + Clone {
        MemberIndex::of(&self.facts.now.members).filter(|at| self.state(*at).process.is_alive())
    }

    /// The last `member add` that gave a member this ID.
    fn addition(&self, member: u64) -> Option<&'f WriteFact> {
        let mut writes = self.facts.writes.iter();
        writes.rfind(|it| matches!(it.write.kind, WriteKind::MemberAdd { id, .. } if id == member))
    }

    /// The positions of some of the world's faults.
    fn faults(&self, is_wanted: impl Fn(&Fault) -> bool) -> Vec<usize> {
        (0..self.facts.faults.len()).filter(|at| is_wanted(&self.facts.faults[*at])).collect()
    }

    pub(crate) fn get(&self, index: HostId) -> Machine<'_> {
        Machine { all: self, index: index.min(HostId(self.inspections.len() as u16 - 1)) }
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = Machine<'_>> {
        HostId::all().take(self.inspections.len()).map(|index| self.get(index))
    }

    /// All recorded runs of programs.
    pub(crate) fn runs(&self) -> impl Iterator<Item = Program<'_>> {
        self.iter().flat_map(Machine::runs)
    }

    /// The program behind a run of etcdctl or kubectl.
    pub(crate) fn program_of(&self, run: &timeline::facts::Run) -> Option<Program<'_>> {
        self.get(run.machine).runs().rfind(|it| it.run.pid == run.pid)
    }

    pub(crate) fn lines(&self) -> impl Iterator<Item = &ShellLine> {
        self.inspections.iter().flat_map(|it| &it.lines)
    }

    /// What the shell has reported about a line.
    pub(crate) fn shell_line(&self, line: Option<&TypedLine>) -> Option<&ShellLine> {
        self.lines().find(|it| Some(&it.typed) == line)
    }

    /// The program behind a member. `None` for one that the lab runs itself.
    pub(crate) fn member_program(&self, member: MemberIndex) -> Option<Program<'_>> {
        let known = self.facts.members.get(usize::from(member))?;
        let machine = self.get(known.machine);
        let own = machine.runs().filter(|it| it.name == ETCD && it.member() == Some(member));
        let own = own.max_by_key(|it| (it.is_running(), it.run.began_us))?;
        // A later start of the same service may have failed before it became a member.
        Some(if own.is_running() || own.is_typed() {
            own
        } else {
            machine.service(ETCD).unwrap_or(own)
        })
    }

    /// Whether the program that is being explained is the one that was asked about.
    fn is_first_link(&self) -> bool {
        self.depth.get() <= 1
    }

    /// Follows a link to another program, unless the chain is too long already.
    fn follow(&self, explain: impl FnOnce() -> Vec<Finding>) -> Vec<Finding> {
        let depth = self.depth.get();
        if depth == DEPTH_MAX {
            return Vec::new();
        }
        self.depth.set(depth + 1);
        let findings = explain();
        self.depth.set(depth);
        findings
    }
}

impl<'m> Machine<'m> {
    pub(crate) fn inspection(self) -> &'m Inspection {
        &self.all.inspections[usize::from(self.index)]
    }

    pub(crate) fn name(self) -> &'m str {
        self.all.facts.machines.get(usize::from(self.index)).map_or("?", String::as_str)
    }

    pub(crate) fn runs(self) -> impl DoubleEndedIterator<Item = Program<'m>> {
        self.inspection().executions.iter().map(move |run| Program::of_run(self, run))
    }

    /// The address at which its own programs can listen.
    fn own_address(self) -> &'m str {
        Some(&*self.inspection().address).filter(|it| !it.is_empty()).unwrap_or("127.0.0.1")
    }

    /// Its wall clock in seconds.
    fn clock_s(self) -> i64 {
        ((self.epoch_us + self.all.facts.now.time_us) / 1_000_000).cast_signed()
    }
}

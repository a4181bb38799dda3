//! A small test cluster that drives `Member::turn` in virtual time, with a minimal network and
//! disks.
//!
//! Messages take 5 ms, a sync takes 2 ms, and each clock ticks every 100 ms. Nothing is random, so
//! every run of a test is identical. Members trace a digest of their state after every entry, and a
//! mismatch at the same index fails the test.

pub(crate) mod build;
pub(crate) mod disk;
pub(crate) mod http;
pub(crate) mod tables;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use member::{
    CallId, Input, Join, Member, MemberConfig, MemberInfo, MemberStatus, Micros, Output,
    PeerConfig, Profile, TICK_US, Trace,
};
use primitives::MessageKind;
use proto::etcdserverpb::{MemberAddRequest, MemberAddResponse};
use proto::{Metadata, Status, method};

use disk::Disk;

const LATENCY_US: Micros = 5_000;
const SYNC_US: Micros = 2_000;
/// A second of virtual time.
pub(crate) const S: Micros = 1_000_000;

/// One member: its process, disk and configuration.
pub(crate) struct TestMember {
    pub(crate) id: u64,
    pub(crate) config: MemberConfig,
    pub(crate) disk: Disk,
    pub(crate) member: Member,
    pub(crate) running: bool,
    /// How its last process exited, unless it was killed.
    pub(crate) exit: Option<Output>,
    pub(crate) sync_us: Micros,
    /// The inputs that have arrived since it was paused.
    backlog: Option<Vec<Input>>,
    /// The process generation; inputs sent to an earlier one are dropped.
    generation: u64,
}

struct ScheduledInput {
    member_index: usize,
    generation: u64,
    input: Input,
}

/// The members, the network between them, and the clients.
pub(crate) struct TestCluster {
    pub(crate) members: Vec<TestMember>,
    pub(crate) now: Micros,
    queue: BTreeMap<(Micros, u64), ScheduledInput>,
    next_event: u64,
    next_call: CallId,
    calls: BTreeMap<CallId, usize>,
    answers: BTreeMap<CallId, Result<Bytes, Status>>,
    messages: BTreeMap<CallId, VecDeque<Bytes>>,
    /// Partitioned links, as (from, to).
    partitions: BTreeSet<(usize, usize)>,
    /// The messages that wait on held links, by (from, to).
    held: BTreeMap<(usize, usize), VecDeque<(MessageKind, Input)>>,
    pub(crate) snapshots_sent: u32,
    digests: BTreeMap<u64, u64>,
    compares_digests: bool,
    /// Maps the fuzzer's stream numbers to call ids.
    streams: BTreeMap<CallId, CallId>,
    /// A member may end with a fatal error without ending the test.
    pub(crate) allows_fatal: bool,
}

fn peer_url(at: usize) -> String {
    format!("http://10.0.0.{}:2380", at + 1)
}

pub(crate) fn member_name(at: usize) -> String {
    format!("m{}", at + 1)
}

impl TestCluster {
    /// A cluster of this size with a leader and every member started and published.
    pub(crate) fn new(members: usize) -> TestCluster {
        TestCluster::with_config(members, |_| {})
    }

    /// The same with flags that `set` sets on every member.
    pub(crate) fn with_config(members: usize, set: impl Fn(&mut MemberConfig)) -> TestCluster {
        let mut lab = TestCluster::unstarted(members, set);
        (0..members).for_each(|at| lab.start(at));
        lab.settle();
        lab
    }

    /// Members that have not been started.
    pub(crate) fn unstarted(members: usize, set: impl Fn(&mut MemberConfig)) -> TestCluster {
        let peers = |at| PeerConfig { name: member_name(at), peer_urls: vec![peer_url(at)] };
        let initial_cluster: Vec<PeerConfig> = (0..members).map(peers).collect();
        let nodes = (0..members).map(|at| {
            let mut config = MemberConfig {
                name: member_name(at),
                initial_cluster: initial_cluster.clone(),
                advertise_client_urls: vec![format!("http://10.0.0.{}:2379", at + 1)],
                profile: Profile::V3_5,
                digest_every_entries: 1,
                epoch_us: 1_700_000_000 * S,
                seed: 1,
                ..MemberConfig::default()
            };
            set(&mut config);
            let token = &config.initial_cluster_token;
            let own = &config.initial_cluster[at].peer_urls;
            TestMember::new(member::id::member_id(own, token, None), config)
        });
        TestCluster {
            members: nodes.collect(),
            now: 0,
            queue: BTreeMap::new(),
            next_event: 0,
            next_call: 1,
            calls: BTreeMap::new(),
            answers: BTreeMap::new(),
            messages: BTreeMap::new(),
            partitions: BTreeSet::new(),
            held: BTreeMap::new(),
            snapshots_sent: 0,
            digests: BTreeMap::new(),
            compares_digests: true,
            streams: BTreeMap::new(),
            allows_fatal: false,
        }
    }

    fn schedule_input(&mut self, at: Micros, member_index: usize, input: Input) {
        let generation = self.members[member_index].generation;
        self.queue
            .insert((at, self.next_event), ScheduledInput { member_index, generation, input });
        self.next_event += 1;
    }

    /// Delivers an input to a member now.
    pub(crate) fn deliver_input(&mut self, member_index: usize, input: Input) {
        self.schedule_input(self.now, member_index, input);
    }

    pub(crate) fn start(&mut self, at: usize) {
        let node = &mut self.members[at];
        assert!(!node.running, "{} runs", node.config.name);
        (node.running, node.exit, node.generation) = (true, None, node.generation + 1);
        let input =
            Input::Start { config: Box::new(node.config.clone()), disk: node.disk.contents() };
        self.schedule_input(self.now, at, input);
        // Offset the clocks so that members do not act in lockstep.
        self.schedule_input(self.now + TICK_US + at as Micros * 7_000, at, Input::Tick);
    }

    /// SIGKILL: unsynced writes are lost.
    pub(crate) fn kill(&mut self, at: usize) {
        self.members[at].disk.crash();
        self.members[at].member = Member::new();
        self.on_exit(at);
    }

    fn on_exit(&mut self, at: usize) {
        let node = &mut self.members[at];
        (node.running, node.generation) = (false, node.generation + 1);
        let peer = node.id;
        for other in 0..self.members.len() {
            if other != at && self.members[other].running {
                self.schedule_input(self.now + LATENCY_US, other, Input::PeerLost { peer });
            }
        }
    }

    pub(crate) fn restart(&mut self, at: usize) {
        self.kill(at);
        self.start(at);
    }

    /// SIGTERM, until the process is gone.
    pub(crate) fn stop(&mut self, at: usize) {
        self.deliver_input(at, Input::Stop);
        self.run_until(5 * S, |lab| !lab.members[at].running);
    }

    /// Partitions two members from each other.
    pub(crate) fn partition(&mut self, one: usize, other: usize) {
        self.partitions.extend([(one, other), (other, one)]);
    }

    /// Partitions this member from all others.
    pub(crate) fn isolate(&mut self, at: usize) {
        (0..self.members.len())
            .filter(|other| *other != at)
            .for_each(|other| self.partition(at, other));
    }

    pub(crate) fn heal(&mut self) {
        self.partitions.clear();
    }

    /// Keeps the messages that are sent on a link from now on.
    pub(crate) fn hold(&mut self, from: usize, to: usize) {
        self.held.insert((from, to), VecDeque::new());
    }

    /// Delivers a held link's messages, up to and including the first of this kind.
    pub(crate) fn release_up_to(&mut self, from: usize, to: usize, kind: MessageKind) {
        let waiting = self.held.get_mut(&(from, to)).expect("the link is held");
        let last = waiting.iter().position(|(found, _)| *found == kind).expect("such a message");
        for (_, input) in Vec::from_iter(waiting.drain(..=last)) {
            self.deliver_input(to, input);
        }
        self.run_for(1_000);
    }

    /// Delivers all held messages, and holds no more.
    pub(crate) fn release_all(&mut self) {
        for ((_, to), waiting) in std::mem::take(&mut self.held) {
            waiting.into_iter().for_each(|(_, input)| self.deliver_input(to, input));
        }
    }

    /// SIGSTOP.
    pub(crate) fn pause(&mut self, at: usize) {
        self.members[at].backlog = Some(Vec::new());
    }

    /// SIGCONT: the member gets one overdue tick and everything that has arrived, in one turn.
    pub(crate) fn resume(&mut self, at: usize) {
        let backlog = self.members[at].backlog.take().expect("it is paused");
        self.run_turn(at, backlog);
    }

    /// Runs all events of the next instant.
    fn step(&mut self) {
        let Some(((time, _), _)) = self.queue.first_key_value() else { return };
        self.now = *time;
        let mut due: BTreeMap<usize, Vec<Input>> = BTreeMap::new();
        while let Some(entry) = self.queue.first_entry()
            && entry.key().0 == self.now
        {
            let ScheduledInput { member_index, generation, input } = entry.remove();
            if generation == self.members[member_index].generation
                && self.members[member_index].running
            {
                due.entry(member_index).or_default().push(input);
            }
        }
        for (member_index, inputs) in due {
            self.run_turn(member_index, inputs);
        }
    }

    fn run_turn(&mut self, at: usize, inputs: Vec<Input>) {
        if let Some(backlog) = &mut self.members[at].backlog {
            return backlog.extend(inputs);
        }
        for input in &inputs {
            match input {
                Input::Tick => self.schedule_input(self.now + TICK_US, at, Input::Tick),
                Input::DiskDone { op } => self.members[at].disk.complete(*op),
                _ => {}
            }
        }
        for output in self.members[at]
            .member
            .step(self.now, inputs)
            .into_iter()
            .filter_map(member::Effect::into_output)
        {
            self.handle_output(at, output);
        }
    }

    fn handle_output(&mut self, at: usize, output: Output) {
        match output {
            Output::Peer { to, bytes, label } => {
                self.snapshots_sent += u32::from(label.kind == MessageKind::Snapshot);
                let other = self.members.iter().position(|node| node.id == to);
                if let Some(other) = other.filter(|other| !self.partitions.contains(&(at, *other)))
                {
                    let input = Input::Peer { from: self.members[at].id, bytes };
                    match self.held.get_mut(&(at, other)) {
                        Some(waiting) => waiting.push_back((label.kind, input)),
                        None => self.schedule_input(self.now + LATENCY_US, other, input),
                    }
                }
            }
            Output::Message { call, message } => {
                self.messages.entry(call).or_default().push_back(message);
            }
            Output::Reply { call, result, .. } => {
                let before = self.answers.insert(call, result);
                assert!(before.is_none(), "call {call} was answered twice: {before:?}");
            }
            Output::Disk { op, ops } => {
                self.members[at].disk.issue(op, ops);
                if op > 0 {
                    let done_us = self.now + self.members[at].sync_us;
                    self.schedule_input(done_us, at, Input::DiskDone { op });
                }
            }
            Output::Trace(Trace::State { index, digest }) if self.compares_digests => {
                let known = *self.digests.entry(index).or_insert(digest);
                assert_eq!(known, digest, "members differ after entry {index}");
            }
            Output::Trace(_) => {}
            end @ (Output::Exited | Output::Removed | Output::Fatal(_)) => {
                let fatal = matches!(end, Output::Fatal(_));
                assert!(self.allows_fatal || !fatal, "{}: {end:?}", self.members[at].config.name);
                if !fatal {
                    // A graceful exit completes all pending writes.
                    self.members[at].disk.complete(u64::MAX);
                }
                self.members[at].exit = Some(end);
                self.on_exit(at);
            }
        }
    }

    /// Advances virtual time by `time_us`.
    pub(crate) fn run_for(&mut self, time_us: Micros) {
        let end = self.now + time_us;
        while self.queue.first_key_value().is_some_and(|((time, _), _)| *time <= end) {
            self.step();
        }
        self.now = end;
    }

    /// Runs until the condition holds, which must happen within `limit_us`.
    pub(crate) fn run_until(&mut self, limit_us: Micros, is_so: impl Fn(&TestCluster) -> bool) {
        let end = self.now + limit_us;
        while !is_so(self) {
            assert!(self.now < end && !self.queue.is_empty(), "it did not come to that");
            self.step();
        }
    }

    /// Runs until all running members follow one leader, have applied its whole log, and are idle.
    pub(crate) fn settle(&mut self) {
        self.run_until(30 * S, |lab| {
            let running = || lab.members.iter().filter(|node| node.running);
            let leader = lab.leader_if_any().map(|at| lab.status(at));
            leader.is_some_and(|leader| {
                leader.applied == leader.last_index
                    && running().all(|node| {
                        let status = node.member.status();
                        status.leader == leader.leader && status.applied == leader.applied
                    })
            })
        });
        // Names and the cluster's version are put into the log after a moment.
        self.run_for(6 * S);
    }

    pub(crate) fn status(&self, at: usize) -> MemberStatus {
        self.members[at].member.status()
    }

    /// Forgets the digests, for tests that rewrite the log.
    pub(crate) fn forget_digests(&mut self) {
        self.digests.clear();
    }

    /// From here on members may differ.
    pub(crate) fn disable_digest_checks(&mut self) {
        self.compares_digests = false;
    }

    /// Assigns a new call id to this fuzzer stream number.
    pub(crate) fn assign_stream_id(&mut self, call: &mut CallId) {
        let real = self.new_call_id(0);
        self.streams.insert(*call, real);
        *call = real;
    }

    /// Replaces a fuzzer stream number with its current call id.
    pub(crate) fn resolve_stream_id(&mut self, call: &mut CallId) {
        *call = self.streams.get(call).copied().unwrap_or(*call);
    }

    /// The leader of the newest term.
    pub(crate) fn leader_if_any(&self) -> Option<usize> {
        let leads = |at: &usize| {
            self.members[*at].running && self.status(*at).leader == self.members[*at].id
        };
        (0..self.members.len()).filter(leads).max_by_key(|at| self.status(*at).term)
    }

    pub(crate) fn leader(&self) -> usize {
        self.leader_if_any().expect("there is a leader")
    }

    /// Some member that does not lead.
    pub(crate) fn follower(&self) -> usize {
        let leader = self.leader();
        (0..self.members.len())
            .find(|at| *at != leader && self.members[*at].running)
            .expect("there are more members")
    }
}

/// Clients.
impl TestCluster {
    /// Calls a member and waits for the response.
    pub(crate) fn call<R: prost::Message + Default>(
        &mut self,
        at: usize,
        method: &str,
        request: &impl prost::Message,
    ) -> Result<R, Status> {
        self.call_as(&Metadata::default(), at, method, request)
    }

    /// The same with metadata.
    pub(crate) fn call_as<R: prost::Message + Default>(
        &mut self,
        metadata: &Metadata,
        at: usize,
        method: &str,
        request: &impl prost::Message,
    ) -> Result<R, Status> {
        let call = self.begin_call_as(metadata, at, method, request);
        self.await_response(call)
    }

    /// Starts a call without waiting.
    pub(crate) fn begin_call(
        &mut self,
        at: usize,
        method: &str,
        request: &impl prost::Message,
    ) -> CallId {
        self.begin_call_as(&Metadata::default(), at, method, request)
    }

    pub(crate) fn begin_call_as(
        &mut self,
        metadata: &Metadata,
        at: usize,
        method: &str,
        request: &impl prost::Message,
    ) -> CallId {
        let call = self.new_call_id(at);
        let method = method.to_owned();
        let metadata = metadata.clone();
        let request = request.encode_to_vec().into();
        self.deliver_input(at, Input::Call { call, method, metadata, request });
        call
    }

    pub(crate) fn new_call_id(&mut self, at: usize) -> CallId {
        let call = self.next_call;
        self.next_call += 1;
        self.calls.insert(call, at);
        call
    }

    /// Waits for an answer; 30 s are enough for everything.
    pub(crate) fn await_response<R: prost::Message + Default>(
        &mut self,
        call: CallId,
    ) -> Result<R, Status> {
        self.run_until(30 * S, |lab| lab.answers.contains_key(&call));
        self.poll_response(call).expect("it has been answered")
    }

    /// The answer, if there is one by now.
    pub(crate) fn poll_response<R: prost::Message + Default>(
        &mut self,
        call: CallId,
    ) -> Option<Result<R, Status>> {
        let decode = |bytes: Bytes| R::decode(bytes).expect("the answer's type");
        self.answers.get(&call).map(|answer| answer.clone().map(decode))
    }

    pub(crate) fn cancel(&mut self, call: CallId) {
        let at = self.calls[&call];
        self.deliver_input(at, Input::CancelCall { call });
    }

    /// Opens a stream.
    pub(crate) fn open_stream(&mut self, at: usize, method: &str) -> CallId {
        self.open_stream_as(&Metadata::default(), at, method)
    }

    pub(crate) fn open_stream_as(
        &mut self,
        metadata: &Metadata,
        at: usize,
        method: &str,
    ) -> CallId {
        let call = self.new_call_id(at);
        let method = method.to_owned();
        let metadata = metadata.clone();
        self.deliver_input(at, Input::Open { call, method, metadata });
        call
    }

    /// A client's message on a stream.
    pub(crate) fn send_message(&mut self, call: CallId, message: &impl prost::Message) {
        let at = self.calls[&call];
        self.deliver_input(at, Input::Message { call, message: message.encode_to_vec().into() });
    }

    pub(crate) fn close_send(&mut self, call: CallId) {
        let at = self.calls[&call];
        self.deliver_input(at, Input::CloseSend { call });
    }

    /// Waits briefly, then returns the stream's messages since the last call.
    pub(crate) fn receive_messages<M: prost::Message + Default>(&mut self, call: CallId) -> Vec<M> {
        let encoded = self.receive_bytes(call).into_iter();
        encoded.map(|bytes| M::decode(bytes).expect("the message's type")).collect()
    }

    /// The same, undecoded.
    pub(crate) fn receive_bytes(&mut self, call: CallId) -> Vec<Bytes> {
        self.run_for(S / 2);
        self.messages.remove(&call).unwrap_or_default().into()
    }
}

/// Members added at run time.
impl TestCluster {
    /// Calls `member add` and creates the new member, without starting it.
    pub(crate) fn add_member(
        &mut self,
        endpoint: usize,
        is_learner: bool,
    ) -> Result<usize, Status> {
        let new = self.members.len();
        let request = MemberAddRequest { peer_ur_ls: vec![peer_url(new)], is_learner };
        let added: MemberAddResponse =
            self.call(endpoint, method::cluster::MEMBER_ADD, &request)?;
        self.register_member(added);
        Ok(new)
    }

    /// Creates an added member.
    fn register_member(&mut self, added: MemberAddResponse) {
        let new = self.members.len();
        let members = added.members.iter().map(|member| MemberInfo {
            id: member.id,
            peer_urls: member.peer_ur_ls.clone(),
            is_learner: member.is_learner,
            name: member.name.clone(),
            client_urls: member.client_ur_ls.clone(),
        });
        let id = added.member.expect("the new member").id;
        let cluster_id = added.header.expect("a header").cluster_id;
        let config = MemberConfig {
            name: member_name(new),
            advertise_client_urls: vec![format!("http://10.0.0.{}:2379", new + 1)],
            join: Some(Join { id, cluster_id, members: members.collect() }),
            ..self.members[0].config.clone()
        };
        self.members.push(TestMember::new(id, config));
    }

    /// Tries to add a learner, and starts it if that succeeds within a second.
    pub(crate) fn try_join(&mut self, endpoint: usize) {
        let new = self.members.len();
        let request = MemberAddRequest { peer_ur_ls: vec![peer_url(new)], is_learner: true };
        let call = self.begin_call(endpoint, method::cluster::MEMBER_ADD, &request);
        self.run_for(S);
        if let Some(Ok(added)) = self.poll_response::<MemberAddResponse>(call) {
            self.register_member(added);
            self.start(new);
        }
    }

    /// Adds a member, starts it and waits for the cluster to settle.
    pub(crate) fn join(&mut self, endpoint: usize, is_learner: bool) -> usize {
        let new = self.add_member(endpoint, is_learner).expect("the new member is let in");
        self.start(new);
        self.settle();
        new
    }
}

impl TestMember {
    fn new(id: u64, config: MemberConfig) -> TestMember {
        TestMember {
            id,
            config,
            disk: Disk::default(),
            member: Member::new(),
            running: false,
            exit: None,
            sync_us: SYNC_US,
            backlog: None,
            generation: 0,
        }
    }
}

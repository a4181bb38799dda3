//! A single-member cluster of the lab's etcd, on files that a test can read and modify. Its virtual
//! clock advances only while the caller waits for something.
//!
//! Left out: network and disk faults.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use member::{DiskFile, DiskOp, Input, Member, MemberConfig, Output, PeerConfig, TICK_US};
use prost::Message;
use proto::etcdserverpb::{SnapshotRequest, SnapshotResponse};
use proto::{Metadata, Profile, Status, method};

/// A data directory: bytes by their path in it.
pub type Files = BTreeMap<String, Vec<u8>>;

/// Virtual time that a disk operation takes.
const DISK_US: u64 = 100;
/// Virtual time after which an answer counts as missing.
const TIMEOUT_US: u64 = 20_000_000;
/// Virtual time in which a new leader publishes its name and sets the cluster's version.
const SETTLING_US: u64 = 6_000_000;

/// A running member. Its methods panic if the member hits a fatal error or a wait times out.
pub struct SingleMember {
    member: Member,
    files: Files,
    now: u64,
    next_tick: u64,
    calls: u64,
    /// Disk operations under way.
    pending_disk_ops: Vec<u64>,
    /// Unread messages of open streams, by call ID.
    unread: BTreeMap<u64, VecDeque<Bytes>>,
}

impl SingleMember {
    /// The configuration of a single member.
    pub fn config(profile: Profile) -> MemberConfig {
        let own = PeerConfig { name: "m1".into(), peer_urls: vec!["http://127.0.0.1:2380".into()] };
        MemberConfig {
            name: "m1".into(),
            initial_cluster: vec![own],
            advertise_client_urls: vec!["http://127.0.0.1:2379".into()],
            profile,
            seed: 1,
            epoch_us: lab::EPOCH_US,
            ..MemberConfig::default()
        }
    }

    /// Starts a member on these files and waits until it leads and has published its attributes.
    pub fn start(config: MemberConfig, files: Files) -> SingleMember {
        let mut solo = SingleMember::start_without_waiting(config, files);
        solo.wait_until_leader();
        let until = solo.now + SETTLING_US;
        while solo.now < until {
            solo.step();
        }
        solo
    }

    /// A member that has read these files and done nothing else.
    pub fn start_without_waiting(config: MemberConfig, files: Files) -> SingleMember {
        let disk = files.iter().map(|(path, bytes)| DiskFile {
            path: path.clone(),
            bytes: Bytes::copy_from_slice(bytes),
        });
        let start = Input::Start { config: Box::new(config), disk: disk.collect() };
        let mut solo = SingleMember {
            member: Member::new(),
            files,
            now: 0,
            next_tick: TICK_US,
            calls: 0,
            pending_disk_ops: Vec::new(),
            unread: BTreeMap::new(),
        };
        solo.run_turn(vec![start]);
        solo
    }

    /// Waits until it leads.
    pub fn wait_until_leader(&mut self) {
        while self.member.status().role != primitives::Role::Leader {
            assert!(self.now < TIMEOUT_US, "our member does not lead");
            self.step();
        }
    }

    /// Advances virtual time by `time_us` and runs the ticks that fall due.
    pub fn advance_time(&mut self, time_us: u64) {
        self.now += time_us;
        while self.now >= self.next_tick {
            self.step();
        }
    }

    /// Runs the next event: pending disk completions, or else a tick.
    pub fn step(&mut self) -> Vec<Output> {
        if !self.pending_disk_ops.is_empty() {
            self.now += DISK_US;
            let done = std::mem::take(&mut self.pending_disk_ops);
            return self.run_turn(done.into_iter().map(|op| Input::DiskDone { op }).collect());
        }
        self.now = self.now.max(self.next_tick);
        self.next_tick += TICK_US;
        self.run_turn(vec![Input::Tick])
    }

    /// Gives the member these inputs now.
    pub fn run_turn(&mut self, inputs: Vec<Input>) -> Vec<Output> {
        let effects = self.member.step(self.now, inputs);
        let outputs = Vec::from_iter(effects.into_iter().filter_map(member::Effect::into_output));
        for output in &outputs {
            match output {
                Output::Disk { op, ops } => {
                    ops.iter().for_each(|op| apply_disk_op(&mut self.files, op));
                    self.pending_disk_ops.extend(Some(*op).filter(|op| *op != 0));
                }
                Output::Message { call, message } => {
                    if let Some(unread) = self.unread.get_mut(call) {
                        unread.push_back(message.clone());
                    }
                }
                Output::Fatal(reason) => panic!("our member cannot go on: {reason}"),
                _ => {}
            }
        }
        outputs
    }

    /// Makes a unary call and returns the encoded response.
    ///
    /// # Errors
    /// The status that the member returned.
    pub fn call(
        &mut self,
        method: &str,
        metadata: &Metadata,
        request: &[u8],
    ) -> Result<Bytes, Status> {
        self.calls += 1;
        let call = self.calls;
        let mut outputs = self.run_turn(vec![Input::Call {
            call,
            method: method.to_owned(),
            metadata: metadata.clone(),
            request: Bytes::copy_from_slice(request),
        }]);
        let late = self.now + TIMEOUT_US;
        loop {
            for output in outputs {
                match output {
                    Output::Reply { call: answered, result, .. } if answered == call => {
                        return result;
                    }
                    _ => {}
                }
            }
            assert!(self.now < late, "our member does not answer {method}");
            outputs = self.step();
        }
    }

    /// Opens a stream with its first message and returns the call ID.
    pub fn open_stream(&mut self, method: &str, metadata: &Metadata, message: Vec<u8>) -> u64 {
        self.calls += 1;
        let call = self.calls;
        self.unread.insert(call, VecDeque::new());
        let method = method.to_owned();
        let metadata = metadata.clone();
        self.run_turn(vec![
            Input::Open { call, method, metadata },
            Input::Message { call, message: message.into() },
        ]);
        call
    }

    /// The next message of a stream that was opened; waits for it.
    pub fn next_message(&mut self, call: u64) -> Bytes {
        let late = self.now + TIMEOUT_US;
        loop {
            if let Some(message) = self.unread.get_mut(&call).and_then(VecDeque::pop_front) {
                return message;
            }
            assert!(self.now < late, "our stream is silent");
            self.step();
        }
    }

    /// Closes a stream and discards any further messages.
    pub fn close_stream(&mut self, call: u64) {
        self.unread.remove(&call);
        self.run_turn(vec![Input::CancelCall { call }]);
    }

    /// The snapshot file, as `etcdctl snapshot save` writes it.
    pub fn snapshot(&mut self, metadata: &Metadata) -> Vec<u8> {
        let request = SnapshotRequest::default().encode_to_vec();
        let call = self.open_stream(method::maintenance::SNAPSHOT, metadata, request);
        let pieces = self.unread.remove(&call).unwrap_or_default();
        let pieces = pieces.into_iter().filter_map(|piece| SnapshotResponse::decode(piece).ok());
        pieces.flat_map(|piece| piece.blob).collect()
    }

    /// Its files as they are now.
    pub fn files(&self) -> &Files {
        &self.files
    }

    /// Stops the member as with SIGTERM and returns its files.
    pub fn stop(mut self) -> Files {
        let mut outputs = self.run_turn(vec![Input::Stop]);
        while !outputs.contains(&Output::Exited) {
            outputs = self.step();
        }
        self.files
    }

    /// Stops the member as with SIGKILL, after pending disk writes complete.
    pub fn kill(mut self) -> Files {
        while !self.pending_disk_ops.is_empty() {
            self.step();
        }
        self.files
    }
}

fn apply_disk_op(files: &mut Files, op: &DiskOp) {
    match op {
        DiskOp::Append { path, bytes } => {
            files.entry(path.clone()).or_default().extend_from_slice(bytes);
        }
        DiskOp::Sync { .. } => {}
        DiskOp::Replace { path, bytes } => {
            files.insert(path.clone(), bytes.to_vec());
        }
        DiskOp::ReplaceAround { path, kept, bytes } => {
            let file = files.get_mut(path).expect("a member keeps what it wrote");
            *file =
                insert_kept_range(&file[kept.start as usize..kept.end as usize], bytes, kept.start);
        }
        DiskOp::Truncate { path, len } => {
            files.entry(path.clone()).or_default().truncate(*len as usize);
        }
        DiskOp::Rename { from, to } => {
            let bytes = files.remove(from).expect("a member renames what it wrote");
            files.insert(to.clone(), bytes);
        }
        DiskOp::Remove { path } => {
            files.remove(path);
        }
    }
}

/// Inserts `kept` into `bytes` at offset `start`.
fn insert_kept_range(kept: &[u8], bytes: &[u8], start: u64) -> Vec<u8> {
    let (head, tail) = bytes.split_at(start as usize);
    [head, kept, tail].concat()
}

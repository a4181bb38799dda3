//! The connections between members, in the role of `rafthttp`.
//!
//! A member dials each peer. Like rafthttp's streams, messages travel on the connection that their
//! receiver has dialled, so a fault in front of a member's URL stops what that member sends. If that
//! connection is down they take the sender's own, like rafthttp's pipeline: that is how a leader
//! reaches a lagging member that does not know it yet. Messages are dropped while there is no
//! connection, and raft sends them again. A snapshot goes only to the peer's own URL, so it waits
//! until that can be dialled.

mod dial;
mod handshake;
mod join;
mod link;

pub(crate) use dial::Dialer;
pub(crate) use handshake::Acceptor;
pub(crate) use join::{bootstrap, join};

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use actor::MemberEvent;
use bytes::Bytes;
use member::{Input, MemberInfo, PeerLabel};
use primitives::MessageKind;
use proto::Release;
use tokio::task::AbortHandle;

use crate::driver::{Event, EventSender};
use link::Queue;

/// How long a member waits before it dials a peer again.
const REDIAL_INTERVAL: Duration = Duration::from_millis(100);
const EARLY_MESSAGES_MAX: usize = 8;

/// This member, as its connections need it.
struct LocalMember {
    id: u64,
    cluster_id: OnceLock<u64>,
    release: Release,
    dialer: Dialer,
    events: EventSender,
}

impl LocalMember {
    fn cluster_id(&self) -> u64 {
        self.cluster_id.get().copied().unwrap_or(0)
    }

    fn report_change(&self, peer: u64, change: ConnectionChange) {
        self.events.send(Event::Peer(PeerEvent { peer, change }));
    }
}

pub(crate) struct PeerEvent {
    peer: u64,
    change: ConnectionChange,
}

enum ConnectionChange {
    Dialled(Arc<Queue>),
    Accepted(Arc<Queue>),
    Closed(Arc<Queue>),
    /// The reason, as a line for the log.
    DialFailed(Box<MemberEvent>),
}

#[derive(Default)]
struct Peer {
    dial_task: Option<DialTask>,
    dialled: Option<Arc<Queue>>,
    accepted: Option<Arc<Queue>>,
    failure: Option<Box<MemberEvent>>,
    /// The messages that wait for the first dial. Raft would repeat its own, but the initial
    /// corruption check asks only once.
    early_messages: Option<Vec<Bytes>>,
    /// The latest snapshot message, while there is no dialled connection for it.
    snapshot: Option<Bytes>,
}

impl Peer {
    fn send_greeting(&mut self, queue: &Queue, greeting: &[u8]) {
        queue.push(greeting);
        self.early_messages.take().iter().flatten().for_each(|message| queue.push(message));
    }
}

/// The task that keeps a connection to a peer open. Dropping it closes that connection.
struct DialTask {
    urls: Vec<String>,
    task: AbortHandle,
}

impl Drop for DialTask {
    fn drop(&mut self) {
        self.task.abort();
    }
}

pub(crate) struct Peers {
    local: Arc<LocalMember>,
    peers: BTreeMap<u64, Peer>,
    /// The ids in the last member list.
    listed: BTreeSet<u64>,
    /// The member's announcement of its version, with which every connection begins.
    greeting: Bytes,
}

impl Peers {
    pub(crate) fn new(id: u64, release: Release, dialer: Dialer, events: EventSender) -> Peers {
        let local =
            Arc::new(LocalMember { id, cluster_id: OnceLock::new(), release, dialer, events });
        Peers { local, peers: BTreeMap::new(), listed: BTreeSet::new(), greeting: Bytes::new() }
    }

    pub(crate) fn acceptor(&self) -> Acceptor {
        Acceptor(self.local.clone())
    }

    /// Must be called before any connection is made.
    pub(crate) fn start(&self, cluster_id: u64) {
        self.local.cluster_id.get_or_init(|| cluster_id);
    }

    /// The ids of the member and of its cluster.
    pub(crate) fn local_ids(&self) -> (u64, u64) {
        (self.local.id, self.local.cluster_id())
    }

    /// Dials these members, or their new URLs.
    pub(crate) fn add(&mut self, members: &[MemberInfo]) {
        for member in members.iter().filter(|member| member.id != self.local.id) {
            let peer = self.peers.entry(member.id).or_default();
            if peer.dial_task.as_ref().is_none_or(|dialling| dialling.urls != member.peer_urls) {
                let urls = member.peer_urls.clone();
                let task = tokio::spawn(keep_dialling(self.local.clone(), member.id, urls.clone()));
                peer.dial_task = Some(DialTask { urls, task: task.abort_handle() });
                (peer.dialled, peer.failure) = (None, None);
                peer.early_messages = peer.accepted.is_none().then(Vec::new);
            }
        }
    }

    /// Follows a new member list. A joining member replays old lists, so a peer is dropped only when
    /// it leaves the list.
    pub(crate) fn set_members(&mut self, members: &[MemberInfo]) {
        let listed: BTreeSet<u64> = members.iter().map(|member| member.id).collect();
        for id in self.listed.difference(&listed) {
            if let Some(peer) = self.peers.get_mut(id) {
                (peer.dial_task, peer.dialled, peer.failure) = (None, None, None);
            }
        }
        self.listed = listed;
        self.add(members);
    }

    pub(crate) fn send(&mut self, to: u64, bytes: Bytes, label: &PeerLabel) {
        match self.peers.get_mut(&to) {
            Some(Peer { accepted: Some(queue), .. }) if label.kind != MessageKind::Snapshot => {
                queue.push(&bytes)
            }
            Some(Peer { dialled: Some(queue), .. }) => queue.push(&bytes),
            Some(peer) if label.kind == MessageKind::Snapshot => {
                peer.snapshot = peer.accepted.is_some().then(|| bytes.clone());
            }
            Some(Peer { early_messages: Some(early), .. }) if early.len() < EARLY_MESSAGES_MAX => {
                early.push(bytes.clone());
            }
            _ => {}
        }
        if label.kind == MessageKind::LinkHeartbeat && !bytes.is_empty() {
            self.greeting = bytes;
        }
    }

    /// Records a change of a connection, and returns the member's input if the peer is now lost.
    pub(crate) fn handle_event(
        &mut self,
        PeerEvent { peer: id, change }: PeerEvent,
    ) -> Option<Input> {
        let peer = self.peers.entry(id).or_default();
        match change {
            ConnectionChange::Dialled(queue) if !queue.is_closed() => {
                peer.send_greeting(&queue, &self.greeting);
                if let Some(snapshot) = peer.snapshot.take() {
                    queue.push(&snapshot);
                }
                (peer.dialled, peer.failure) = (Some(queue), None);
            }
            ConnectionChange::Dialled(_) => {}
            ConnectionChange::Accepted(queue) => {
                peer.send_greeting(&queue, &self.greeting);
                peer.accepted = Some(queue);
            }
            ConnectionChange::DialFailed(log_event) => {
                (peer.failure, peer.early_messages) =
                    (peer.dial_task.is_some().then_some(log_event), None);
            }
            ConnectionChange::Closed(queue) => {
                let is_it = |open: &mut Arc<Queue>| Arc::ptr_eq(open, &queue);
                let was_used =
                    peer.dialled.take_if(is_it).or(peer.accepted.take_if(is_it)).is_some();
                peer.snapshot.take_if(|_| peer.accepted.is_none());
                if peer.dial_task.is_none() && peer.accepted.is_none() {
                    self.peers.remove(&id);
                }
                return was_used.then_some(Input::PeerLost { peer: id });
            }
        }
        None
    }

    /// The prober's lines: why each unreachable peer cannot be dialled.
    pub(crate) fn dial_failures(&self) -> impl Iterator<Item = MemberEvent> {
        self.peers.values().filter_map(|peer| peer.failure.as_deref().cloned())
    }

    /// Resolves once all queued messages have been written.
    pub(crate) async fn flush(&self) {
        let queues =
            || self.peers.values().flat_map(|peer| peer.dialled.iter().chain(&peer.accepted));
        while !queues().all(|queue| queue.is_idle()) {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }
}

async fn keep_dialling(local: Arc<LocalMember>, peer: u64, urls: Vec<String>) {
    for url in urls.iter().cycle() {
        match handshake::dial(&local, peer, url).await {
            Ok(socket) => link::run(&local, peer, socket, ConnectionChange::Dialled).await,
            Err(log_event) => local.report_change(peer, ConnectionChange::DialFailed(log_event)),
        }
        tokio::time::sleep(REDIAL_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn early_messages_are_sent_once_after_the_greeting() {
        let mut peer = Peer { early_messages: Some(vec![Bytes::from("hash?")]), ..Peer::default() };
        let first = Queue::default();
        let second = Queue::default();
        peer.send_greeting(&first, b"hello");
        peer.send_greeting(&second, b"hello");
        assert_eq!(first.take_messages(), ["hello", "hash?"]);
        assert_eq!(second.take_messages(), ["hello"]);
    }
}

//! The queries that etcd sends its peers before starting without a WAL (`bootstrap.go` and
//! `cluster_util.go` in `etcdserver`): whether it is already bootstrapped or, with
//! `--initial-cluster-state existing`, the cluster's members and version.
//!
//! etcd sends them over HTTP before raft starts, with the same certificates, host names and clock
//! as later peer connections. Here the world answers from the members' traces and rejects the same
//! cases as etcd. Not modelled: the time spent waiting for an unresponsive peer or a leaderless
//! cluster.

use std::collections::BTreeMap;

use actor::firewall::Verdict;
use member::join::{self, OutOfRange};
use member::{ClusterVersion, MemberInfo};
use proto::Profile;

use crate::slot::{MemberSlot, Process};
use crate::{
    ActorId, BootstrapQuery, IncompatibleVersion, MemberEvent, MemberIndex, Micros, World,
};
use actor::authority;

impl World {
    /// Determines the identity of a member that starts without a WAL.
    ///
    /// # Errors
    /// Returns etcd's fatal message if the member cannot bootstrap or join.
    #[cold]
    pub(crate) fn bootstrap_from_peers(
        &mut self,
        time: Micros,
        actor: MemberIndex,
    ) -> Result<(), String> {
        let slot = &self.members[actor];
        if slot.disk.has_wal() {
            return Ok(());
        }
        let MemberSlot { id: own_id, joins, config, .. } = slot;
        let own_id = *own_id;
        let joins = *joins;
        // Ask only the peers in `--initial-cluster`, never a removed member that is unaware of its
        // removal.
        let urls = join::peer_urls(config);
        let peer = urls
            .iter()
            .find_map(|url| self.query_peer_url(time, actor, BootstrapQuery::Members, 0, url));
        let peer = peer.map(|at| &self.members[at]);
        if !joins {
            return join::check_not_bootstrapped(own_id, peer.map_or(&[], |peer| &peer.membership));
        }
        let cluster = peer.map(|peer| (peer.cluster_id, peer.membership.clone()));
        let slot = &self.members[actor];
        let join = join::validate(&slot.config, &slot.host_names, cluster)?;
        if !self.is_compatible_with_cluster(time, actor, join.id, &join.members) {
            return Err(join::INCOMPATIBLE.into());
        }
        let slot = &mut self.members[actor];
        slot.id = join.id;
        slot.config.join = Some(join);
        Ok(())
    }

    /// The member that answers at a peer URL. If none does, a joining member logs the error.
    fn query_peer_url(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        question: BootstrapQuery,
        peer: u64,
        url: &str,
    ) -> Option<MemberIndex> {
        let error = match self.connect_to_peer(actor, url) {
            Ok(at) => match self.dial(time, actor, at, url) {
                None => return Some(at),
                Some(fault) => {
                    let error = fault.dialer.clone();
                    self.log_rejection(time, actor, at, fault);
                    error
                }
            },
            Err(error) => error,
        };
        if self.members[actor].joins {
            let event = MemberEvent::Unanswered { question, peer, url: url.into(), error };
            self.notify_event(time, actor, event);
        }
        None
    }

    /// The member that runs at a URL, or why there is no connection.
    pub(crate) fn connect_to_peer(
        &self,
        actor: MemberIndex,
        url: &str,
    ) -> Result<MemberIndex, String> {
        let slot = &self.members[actor];
        let authority = authority(url);
        let (host, port) = authority.rsplit_once(':').unwrap_or((authority, ""));
        let address = slot.host_names.get(host).map_or(host, String::as_str);
        let is_number = address == "localhost" || address.parse::<core::net::IpAddr>().is_ok();
        if self.has_network() && !is_number {
            return Err(format!("dial tcp: lookup {host}: no such host"));
        }
        let address = address.replace("localhost", "127.0.0.1");
        let found = if self.has_network() {
            self.peer_at(slot, url)
        } else {
            // Without a network, a member may listen at a URL other than the one set by `etcdctl
            // member update`.
            let runs = |peer: &MemberSlot| peer.process.is_alive() && has_peer_url(peer, url);
            self.members.iter().position(runs).map(MemberIndex::at)
        };
        let timeout = || Err(format!("dial tcp {address}:{port}: i/o timeout"));
        let is_parted =
            |a: ActorId, b: ActorId| self.network.is_cut(a, b) || self.network.is_cut(b, a);
        let machine = self.resolve_address(slot.machine, &format!("{address}:{port}"));
        let verdict = machine.map(|(on, socket)| self.connection_verdict(slot.machine, on, socket));
        match (found.filter(|_| verdict != Some(Verdict::Reject)), machine) {
            _ if verdict == Some(Verdict::Drop) => timeout(),
            (Some(at), _) if is_parted(ActorId::from(actor), ActorId::from(at)) => timeout(),
            (Some(at), _) if self.members[at].process == Process::Paused => {
                Err("context deadline exceeded (Client.Timeout exceeded while awaiting headers)"
                    .into())
            }
            (Some(at), _) if at != actor && !self.members[at].membership.is_empty() => Ok(at),
            (None, None) => timeout(),
            (None, Some((machine, _))) if is_parted(slot.machine.actor(), machine.actor()) => {
                timeout()
            }
            _ => Err(format!("dial tcp {address}:{port}: connect: connection refused")),
        }
    }

    /// `isCompatibleWithCluster`: at least one peer answers, and every reported version is in the
    /// allowed range.
    fn is_compatible_with_cluster(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        id: u64,
        members: &[MemberInfo],
    ) -> bool {
        let others: Vec<&MemberInfo> = members.iter().filter(|member| member.id != id).collect();
        let mut versions: BTreeMap<u64, ClusterVersion> = BTreeMap::new();
        for peer in &others {
            if let Some(at) = self.query_peer(time, actor, BootstrapQuery::Version, peer) {
                versions.insert(peer.id, self.members[at].cluster_version.clone());
            }
        }
        let profile = self.members[actor].config.profile;
        let goes_back = profile >= Profile::V3_5
            && others
                .iter()
                .find_map(|peer| self.query_peer(time, actor, BootstrapQuery::Downgrade, peer))
                .is_some_and(|at| self.members[at].cluster_version.goes_back);
        let checked = join::check_versions(profile, &versions, goes_back);
        if let Err(Some(OutOfRange { peer, cluster, from, to })) = checked {
            let version = IncompatibleVersion::of_minors(cluster, from, to);
            self.notify_event(time, actor, MemberEvent::Unfit { peer, version });
        }
        checked.is_ok()
    }

    /// Asks a member at each of its URLs.
    fn query_peer(
        &mut self,
        time: Micros,
        actor: MemberIndex,
        question: BootstrapQuery,
        peer: &MemberInfo,
    ) -> Option<MemberIndex> {
        peer.peer_urls
            .iter()
            .find_map(|url| self.query_peer_url(time, actor, question, peer.id, url))
    }
}

/// Whether the peer was started with this URL or has it in the member list.
fn has_peer_url(peer: &MemberSlot, url: &str) -> bool {
    let known = peer.membership.iter().find(|member| member.id == peer.id);
    let known = known.into_iter().flat_map(|member| &member.peer_urls);
    peer.config.peer_urls().iter().chain(known).any(|own| authority(own) == authority(url))
}

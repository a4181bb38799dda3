//! Membership changes, and their effect on quorum and fault tolerance.

use crate::cluster::clusters;
use crate::member::peer_name;
use primitives::{Language, plural, texts};
use world_view::{Frame, PeerView};

/// One member that was added, promoted or removed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MembershipChange {
    cluster: u64,
    id: u64,
    before: Vec<PeerView>,
    after: Vec<PeerView>,
}

impl MembershipChange {
    /// The change that the first cluster has applied between two frames, if any.
    pub fn between_frames(before: &Frame, after: &Frame) -> Option<MembershipChange> {
        let old = clusters(before);
        let new = clusters(after);
        let old = old.first()?;
        let new = new.first()?;
        // Without a leader, member lists only differ because members replay their logs.
        let applied = old.leader()?.applied;
        let has_progressed = new.members.iter().any(|member| member.applied >= applied);
        if old.id != new.id || old.peers.is_empty() || new.peers.is_empty() || !has_progressed {
            return None;
        }
        let is_in = |peers: &[PeerView], peer: &PeerView| {
            peers.iter().any(|other| (other.id, other.learner) == (peer.id, peer.learner))
        };
        let mut all = new.peers.iter().chain(old.peers);
        let id = all.find(|peer| !is_in(old.peers, peer) || !is_in(new.peers, peer))?.id;
        Some(MembershipChange {
            cluster: new.id,
            id,
            before: old.peers.into(),
            after: new.peers.into(),
        })
    }

    /// The change and its effect. `frame` supplies the name of a member that has started since.
    pub fn describe(&self, frame: &Frame, language: &Language) -> String {
        let [old, new] =
            [&self.before, &self.after].map(|peers| peers.iter().find(|p| p.id == self.id));
        let started = frame.members.iter().find(|member| member.id == self.id);
        // The frame's peers have the name with which a member was added.
        let listed = frame.members.iter().flat_map(|it| &it.peers).find(|peer| peer.id == self.id);
        let name =
            started.map(|member| member.name.clone()).or(listed.or(new).or(old).map(peer_name));
        let action = texts(match (old, new) {
            (None, Some(peer)) if peer.learner => "Added learner {0}",
            (None, _) => "Added member {0}",
            (_, None) => "Removed {0}",
            _ => "Promoted {0}",
        });
        let action = language.fill(action, &[&name.unwrap_or_default()]);
        let [was, voters] = [&self.before, &self.after]
            .map(|peers| peers.iter().filter(|p| !p.learner).count() as u64);
        let old_quorum = was / 2 + 1;
        let quorum = voters / 2 + 1;
        if was == voters {
            return language.fill("{0}: quorum stays {1} of {2}.", &[&action, &quorum, &voters]);
        }
        // Voters that are down or cut off have used up a part of the tolerance.
        let clusters = clusters(frame);
        let own = clusters.iter().find(|cluster| cluster.id == self.cluster);
        let up = own.map_or(0, |cluster| cluster.available_voters()) as u64;
        let old_spare = was.saturating_sub(old_quorum);
        let spare = up.saturating_sub(quorum);
        let tolerance = match spare {
            _ if old.is_none() && started.is_none() => {
                texts("and it counts as down until it starts")
            }
            0 => texts("survives no failure"),
            _ if spare == old_spare && up == voters => {
                plural(spare, "still survives {0} failure", "still survives {0} failures")
            }
            _ => plural(spare, "now survives {0} failure", "now survives {0} failures"),
        };
        let tolerance = language.fill(tolerance, &[&spare]);
        let effect = texts(if old_quorum == quorum {
            "{0}. {1}: quorum stays {3}, {4}."
        } else {
            "{0}. {1}: quorum {2} \u{2192} {3}, {4}."
        });
        let voters = language.fill(plural(voters, "{0} voter", "{0} voters"), &[&voters]);
        language.fill(effect, &[&action, &voters, &old_quorum, &quorum, &tolerance])
    }
}

//! The sentences of Raft's classic demonstrations.

use primitives::texts;

use super::Classic;

impl Classic {
    /// Its title, and its conclusion after the last move.
    pub fn describe(self) -> [&'static str; 2] {
        texts(match self {
            Classic::Election => [
                "An election",
                "A leader needs only a quorum. It does not wait for the other members.",
            ],
            Classic::SplitVote => {
                ["A split vote", "Random election timeouts make a second split vote unlikely."]
            }
            Classic::RefusedVote => [
                "A refused vote",
                "A member that lacks a committed entry cannot get a quorum of votes.",
            ],
            Classic::TwoLeaders => [
                "Two leaders in different terms",
                "Both believe that they lead, but only the one with a quorum can commit.",
            ],
            Classic::DeposedLeader => [
                "A deposed leader",
                "The old leader could not commit x=1, so no acknowledged write is lost.",
            ],
            Classic::CatchingUp => [
                "Catching up",
                "The leader finds the last entry that both have, and sends everything after it.",
            ],
            Classic::LogRepair => [
                "Repairing a conflicting log",
                "The leader's log wins a conflict. Only uncommitted entries are overwritten.",
            ],
            Classic::Figure8 => [
                "Figure 8 of the Raft paper",
                "A quorum of copies commits an entry only if it is from the leader's current term.",
            ],
            Classic::Figure8Safe => [
                "Figure 8, the safe ending",
                "Committing an entry of its own term lets a leader commit all earlier ones.",
            ],
        })
    }

    /// The headline before the first move, and after each. On a slide, each fits into one line.
    pub fn headlines(self) -> &'static [&'static str] {
        texts(match self {
            Classic::Election => &[
                "Five members have no leader",
                "m1 times out first and asks for votes in term 2",
                "m2 votes for m1, which now has two of five votes",
                "m3's vote makes a quorum, so m1 is the leader",
                "m1 commits its first entry with m2 and m3",
            ],
            Classic::SplitVote => &[
                "Four members have no leader, and a quorum is three",
                "m1 times out and asks for votes in term 2",
                "m3 times out too, before m1's request arrives",
                "m2 hears from m1 first and votes for it",
                "m4 votes for m3, so each candidate has two votes",
                "m1 loses, because m3 and m4 have already voted",
                "m3 loses too, so term 2 has no leader",
                "This time m2 times out first, and starts term 3",
                "m2 is the only candidate, and wins term 3",
            ],
            Classic::RefusedVote => &[
                "m3 lacks two committed entries",
                "m3 times out first and asks for votes",
                "m1 refuses, because its own log is newer",
                "m2 refuses too, so m3 loses the election",
                "m1 times out and asks for votes in term 4",
                "m1 has every committed entry, and wins with m3's vote",
            ],
            Classic::TwoLeaders => &[
                "A partition has left the leader with only m2",
                "m3 gets no heartbeats, and starts an election",
                "m3 wins term 2, while m1 still leads term 1",
                "A client sends x=1 to the old leader, m1",
                "x=1 reaches only two of five members, and is not committed",
                "A client sends x=2 to the new leader, m3",
                "x=2 reaches three of five members, and is committed",
            ],
            Classic::DeposedLeader => &[
                "m1 has missed an election, and believes that it still leads",
                "A client sends x=1 to the old leader, m1",
                "m2 rejects the entry, because term 1 is over",
                "m1 sees the higher term in the reply, and steps down",
                "The new leader, m2, sends heartbeats",
                "m2's entry overwrites x=1 in m1's log",
            ],
            Classic::CatchingUp => &[
                "m3 was down, and the leader does not know how much it lacks",
                "A client sends x=1, which becomes entry 5",
                "m1 commits entry 5 with m2, without waiting for m3",
                "m3 rejects entry 5, because it lacks entry 4",
                "m1 goes back to entry 3, which m3 accepts",
                "m3 now has entry 3, so it accepts entry 4",
                "With entry 5, m3 has caught up",
            ],
            Classic::LogRepair => &[
                "m1 has two entries of term 2 that no other member has",
                "m3 wins term 4 with m2's vote",
                "m3 commits its new entry 6 with m2",
                "m1 rejects entry 6, because its entry 5 is from another term",
                "m1 takes the leader's entry 4, and deletes its own 4 and 5",
                "The logs now match up to entry 4, so m1 accepts entry 5",
                "With entry 6, all three logs are equal",
            ],
            Classic::Figure8 => &[
                "m1 has copied entry 2 only to m2",
                "m1 crashes before entry 2 reaches a quorum",
                "m5 wins term 3 with the votes of m3 and m4",
                "m5 appends a different entry 2",
                "m5 crashes before its entry reaches another member",
                "m1 restarts as a follower",
                "m1 cannot win term 3, in which m3 and m4 voted for m5",
                "m1 tries again, and wins term 4",
                "Entry 2 is now on a quorum, but m1 does not commit it",
                "m1 appends entry 3, its first of term 4",
                "m1 crashes again",
                "m5 restarts, and still has its own entry 2",
                "m5 cannot win term 4, in which m2 and m3 voted for m1",
                "m1 restarts as a follower",
                "m5 wins term 5, because its log is newer than its voters'",
                "m5 overwrites entry 2, although it was on a quorum",
            ],
            Classic::Figure8Safe => &[
                "Entry 2 is now on a quorum, but m1 does not commit it",
                "This time m1 stays up, and sends heartbeats",
                "Entry 3 reaches a quorum, and commits entry 2 with it",
                "m1 crashes again",
                "m5 cannot win term 4, which has had a leader",
                "m5 loses term 5 too, because m2 and m3 have newer logs",
            ],
        })
    }
}

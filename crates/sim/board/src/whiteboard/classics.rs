//! The classic demonstrations of Raft, as drawn logs and the moves that real members play from them.

use super::logs::Logs;
use crate::{Command, Move, Rule};
use session_input::SessionInput;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Classic {
    Election,
    SplitVote,
    RefusedVote,
    TwoLeaders,
    DeposedLeader,
    CatchingUp,
    LogRepair,
    /// Panels (a) to (d).
    Figure8,
    /// Panel (e), which also follows (c).
    Figure8Safe,
}

impl Classic {
    pub const ALL: [Classic; 9] = [
        Classic::Election,
        Classic::SplitVote,
        Classic::RefusedVote,
        Classic::TwoLeaders,
        Classic::DeposedLeader,
        Classic::CatchingUp,
        Classic::LogRepair,
        Classic::Figure8,
        Classic::Figure8Safe,
    ];

    /// Its name in a link, its logs, and its moves.
    fn script(self) -> [&'static str; 3] {
        match self {
            Classic::Election => [
                "election",
                "1 commit=1 / 1 commit=1 / 1 commit=1 / 1 commit=1 / 1 commit=1",
                "timeout m1; vote m1 m2; vote m1 m3; exchange m1 m2,m3",
            ],
            Classic::SplitVote => [
                "split-vote",
                "1 commit=1 / 1 commit=1 / 1 commit=1 / 1 commit=1",
                "timeout m1; timeout m3; vote m1 m2; vote m3 m4; vote m1 m3,m4; vote m3 m1,m2; \
                 timeout m2; vote m2 m1,m4",
            ],
            Classic::RefusedVote => [
                "refused-vote",
                "1 1 2 commit=3 / 1 1 2 commit=3 / 1 term=2 commit=1",
                "timeout m3; vote m3 m1; vote m3 m2; timeout m1; vote m1 m3",
            ],
            Classic::TwoLeaders => [
                "two-leaders",
                "1 leader commit=1 / 1 commit=1 / 1 commit=1 / 1 commit=1 / 1 commit=1",
                "timeout m3; vote m3 m4,m5; put m1 x=1; exchange m1 m2; put m3 x=2; exchange m3 m4,m5",
            ],
            Classic::DeposedLeader => [
                "deposed-leader",
                "1 leader term=1 commit=1 / 1 2 leader commit=2 / 1 2 commit=2",
                "put m1 x=1; deliver m1 m2 append; deliver m2 m1 append-reply; heartbeat m2; \
                 exchange m2 m1",
            ],
            Classic::CatchingUp => [
                "catching-up",
                "1 1 2 2 leader commit=4 / 1 1 2 2 commit=4 / 1 1 term=2 commit=2",
                "put m1 x=1; exchange m1 m2; reply m1 m3 append; reply m1 m3 append; \
                 reply m1 m3 append; reply m1 m3 append",
            ],
            Classic::LogRepair => [
                "log-repair",
                "1 1 2 2 2 commit=3 / 1 1 2 3 3 commit=5 / 1 1 2 3 3 commit=5",
                "elect m3 m2; exchange m3 m2; reply m3 m1 append; reply m3 m1 append; \
                 reply m3 m1 append; reply m3 m1 append",
            ],
            Classic::Figure8 => [
                "figure-8",
                "1 2 leader commit=1 / 1 2 commit=1 / 1 term=2 commit=1 / 1 term=2 commit=1 / 1 term=2 commit=1",
                "crash m1; elect m5 m3,m4; put m5 x=3; crash m5; restart m1; elect m1 m2,m3; \
                 elect m1 m2,m3; exchange m1 m2,m3; put m1 x=4; crash m1; restart m5; \
                 elect m5 m2,m3,m4; restart m1; elect m5 m2,m3,m4; exchange m5 m1,m2,m3,m4",
            ],
            Classic::Figure8Safe => [
                "figure-8-safe",
                "1 2 4 leader commit=1 / 1 2 commit=1 / 1 2 commit=1 / 1 term=3 commit=1 / 1 3 term=3 commit=1",
                "heartbeat m1; exchange m1 m2,m3; crash m1; elect m5 m2,m3,m4; elect m5 m2,m3,m4",
            ],
        }
    }

    /// The id of its puzzle.
    pub fn id(self) -> String {
        format!("{}classic-{}", super::ID_PREFIX, self.script()[0])
    }

    pub fn logs(self) -> Logs {
        Logs::parse(self.script()[1]).expect("a test plays every scene")
    }

    /// In Figure 8, a new leader appends no empty entry.
    pub(super) fn rules_off(self) -> Vec<Rule> {
        Vec::from_iter((self == Classic::Figure8).then_some(Rule::EmptyEntry))
    }

    /// The partition in which it plays.
    pub(super) fn cut(self) -> Option<SessionInput> {
        crate::input_for_line("lab cut 'm1,m2|m3,m4,m5'")
            .ok()
            .filter(|_| self == Classic::TwoLeaders)
    }

    pub(super) fn moves(self) -> Vec<Move> {
        let parse = |words: &str| match Command::parse_line(&format!("lab {}", words.trim())) {
            Ok(Command::Move(played)) => played,
            _ => unreachable!("a test plays every scene"),
        };
        self.script()[2].split(';').map(parse).collect()
    }
}

//! Runs raft-rs against the datadriven tests of etcd's raft: quorums, configuration changes,
//! interactions.
//!
//! raft-rs is configured and driven as in the member. `raft_tables/known.rs` lists, with reasons,
//! the features that raft-rs lacks and the cases in which the two differ.

mod confchange;
mod datadriven;
mod env;
mod expect;
mod interaction;
mod known;
mod notation;
mod quorum;
mod report;
mod store;

use report::{OutcomeChecker, assert_no_mismatches, load_tables};

#[test]
#[ignore = "needs external test tables"]
fn majority_and_joint_quorums_match_etcd() {
    let mut wrong = Vec::new();
    for dir in ["quorum", "raft-rs-quorum"] {
        let tables = load_tables(dir);
        for (file, cases) in &tables {
            let mut judge = OutcomeChecker::new(file, known::QUORUM);
            cases.iter().for_each(|case| judge.check_case(case, quorum::run(case)));
            wrong.extend(judge.finish(""));
        }
    }
    assert_no_mismatches(wrong);
}

#[test]
#[ignore = "needs external test tables"]
fn configurations_change_like_etcds() {
    let tables = load_tables("confchange");
    let mut wrong = Vec::new();
    for (file, cases) in &tables {
        let mut members = confchange::Members::new();
        let mut judge = OutcomeChecker::new(file, known::CONFCHANGE);
        cases.iter().for_each(|case| judge.check_case(case, members.run(case)));
        wrong.extend(judge.finish(""));
    }
    assert_no_mismatches(wrong);
}

#[test]
#[ignore = "needs external test tables"]
fn node_interactions_match_etcd() {
    let tables = load_tables("interaction");
    let mut wrong = Vec::new();
    for (file, cases) in &tables {
        if let Some(reason) = known::unsupported_reason(file) {
            println!("{file}: none of {} cases ran, cannot express: {reason}", cases.len());
            continue;
        }
        let mut interaction = interaction::Interaction::default();
        let mut judge = OutcomeChecker::new(file, known::INTERACTION);
        cases.iter().for_each(|case| judge.check_case(case, interaction.run(case)));
        let end = if interaction.panicked {
            "not reached"
        } else {
            judge.check_final_states(&interaction.state_mismatches())
        };
        let levels = &interaction.levels;
        let exact = levels.exact;
        let same = levels.same_content;
        let set_up = levels.set_up;
        let more =
            format!(" (exact {exact}, same content {same}, set-up {set_up}); end states {end}");
        wrong.extend(judge.finish(&more));
    }
    assert_no_mismatches(wrong);
}

/// Reproduces the panic that `confchange_v1_remove_leader.txt` found, and the member's workaround.
#[test]
fn a_leader_that_removed_itself_must_step_down_before_it_commits_more() {
    // `bar` is proposed before the removal is applied, and acknowledged after it.
    const ROOM: &[&str] = &[
        "add-nodes 3 voters=(1,2,3) index=2",
        "campaign 1",
        "stabilize",
        "propose-conf-change 1 v1=true\nr1",
        "process-ready 1",
        "stabilize 2",
        "propose 1 bar",
        "stabilize 1",
        "stabilize",
        "campaign 2",
        "stabilize",
        "raft-state",
    ];
    let text: String = ROOM.iter().map(|directive| format!("{directive}\n----\n\n")).collect();
    let cases = datadriven::parse(&text).expect("a table");
    let last_lines = |steps_down| {
        let mut env = env::Env { removed_leaders_step_down: steps_down, ..Default::default() };
        let run = || cases.iter().map(|case| env.run(case)).last().expect("an answer").lines;
        std::panic::catch_unwind(std::panic::AssertUnwindSafe(run)).ok()
    };
    assert_eq!(last_lines(false), None, "raft-rs no longer panics: its entry in the list can go");
    let lines = last_lines(true).expect("no panic");
    assert_eq!(
        lines,
        [
            "1: StateFollower (Non-Voter) Term:1 Lead:0",
            "2: StateLeader (Voter) Term:2 Lead:2",
            "3: StateFollower (Voter) Term:2 Lead:2",
        ]
    );
}

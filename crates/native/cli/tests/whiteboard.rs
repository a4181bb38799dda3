//! The whiteboard's answers, compared with real members and with published exam answers.

use board::whiteboard::{
    Answers, Goal, Invariant, Kind, LEVELS, Log, Logs, Possibility, Question, generate, name,
};
use board::{Board, Command, Move, Property, RequestState};
use lab::manual::Game;
use primitives::SplitMix64;
use test_support::{daily_shares, sample};

use crate::support::{etcd_lab, run};

fn ask(text: &str) -> Answers {
    Answers::new(&Logs::parse(text).expect(text))
}

fn start(logs: &Logs, goal: Option<Goal>) -> (Game, Vec<Move>) {
    let puzzle = Question { kind: Kind::Play(goal), logs: logs.clone() }.to_puzzle();
    (Game::new(&puzzle.start()).unwrap_or_else(|error| panic!("{logs}: {error}")), puzzle.solution)
}

fn play(text: &str, commands: &str) -> Board {
    let (mut game, _) = start(&Logs::parse(text).expect(text), None);
    for words in commands.split("; ") {
        let command = Command::parse_line(&format!("lab {words}")).expect(words);
        game.play(&command).unwrap_or_else(|refusal| panic!("{words}: {refusal}"));
    }
    game.board()
}

fn play_random_move(game: &mut Game, random: &mut SplitMix64) {
    let mut offers = game.board().offers;
    // Without this choice, the many messages in flight would leave few elections and writes.
    let verbs = [
        "elect",
        "elect",
        "put",
        "reply",
        "reply",
        "reply",
        "deliver",
        "exchange",
        "restart",
        "crash",
        "heartbeat",
        "timeout",
        "duplicate",
        "sync",
    ];
    let verb = verbs[random.below(verbs.len() as u64) as usize];
    offers.retain(|it| it.verb() == verb && *it != Move::DeliverAll);
    if offers.is_empty() {
        return;
    }
    let mut played = offers.swap_remove(random.below(offers.len() as u64) as usize);
    if let Move::Group { peers, .. } = &mut played {
        let kept = peers[0].clone();
        peers.retain(|it| *it == kept || random.below(3) > 0);
    }
    game.play_move(&played).expect("it is on offer");
}

/// Plays every answer about a position on real members.
fn check_answers(logs: &Logs, random: &mut SplitMix64) {
    let answers = Answers::new(logs);
    assert!(
        answers.violations.is_empty() && answers.is_complete,
        "{logs}: {:?}",
        answers.violations
    );
    let reach = |goal| {
        let (mut game, moves) = start(logs, Some(goal));
        for played in &moves {
            game.play_move(played).unwrap_or_else(|refusal| panic!("{logs}: {played}: {refusal}"));
        }
        assert_eq!(game.board().violations().next(), None, "{logs}: {goal:?}");
        game.board().logs()
    };
    for (member, log) in logs.0.iter().enumerate() {
        let has_won = reach(Goal::Elect { member }).0[member].is_leader;
        assert_eq!(has_won, answers.can_win.contains(&member), "{logs}: {}", name(member));
        let Some(index) = (1..=log.entries.len()).find(|it| !answers.is_safe(member, *it)) else {
            continue;
        };
        let after = reach(Goal::Lose { member, index });
        let has_entry = |other: &Log| other.entries.get(index - 1) == log.entries.get(index - 1);
        assert!(
            !after.0.iter().any(has_entry),
            "{logs}: entry {index} of {} in {after}",
            name(member)
        );
    }
    let (mut game, _) = start(logs, None);
    let drawn = (0..logs.0.len()).map(|it| Log { term: Some(logs.term(it)), ..logs.0[it].clone() });
    assert_eq!(game.board().logs(), Logs(drawn.collect()));
    let safe = &logs.0[answers.can_win[0]].entries[..answers.safe_through];
    for _ in 0..40 {
        play_random_move(&mut game, random);
        let now = game.board().logs();
        let is_new_leader = |log: &&Log| {
            log.is_leader && (0..logs.0.len()).all(|it| log.term > Some(logs.term(it)))
        };
        assert!(
            now.0.iter().filter(is_new_leader).all(|log| log.entries.starts_with(safe)),
            "{logs}, then {now}"
        );
    }
    assert_eq!(game.board().violations().next(), None, "{logs}");
}

/// Plays the history of the logs on real members, if the lab has one. Returns the lab's answer.
fn check_history(logs: &Logs) -> Option<bool> {
    let possibility = Answers::new(logs).possibility();
    let Possibility::Possible(plan) = &possibility else { return possibility.is_possible() };
    assert!(plan.start.0.iter().all(|log| *log == Log::default()), "{logs}");
    let puzzle = Question { kind: Kind::Show(None), logs: logs.clone() }.to_puzzle();
    let mut game = Game::new(&puzzle.start()).expect("empty logs");
    for played in &puzzle.solution {
        game.play_move(played).unwrap_or_else(|refusal| panic!("{logs}: {played}: {refusal}"));
    }

    assert_eq!(game.board().violations().next(), None, "{logs}");
    let reached = game.board().logs();
    for (member, (drawn, real)) in logs.0.iter().zip(&reached.0).enumerate() {
        let has_term = drawn.term.is_some() || drawn.is_leader;
        let term = if has_term { Some(logs.term(member)) } else { real.term };
        let has_role = has_term || logs.0.iter().any(|log| log.is_leader);
        let is_leader = if has_role { drawn.is_leader } else { real.is_leader };
        let commit = real.commit.max(drawn.commit);
        let expected = Log { entries: drawn.entries.clone(), term, commit, is_leader, label: None };
        assert_eq!(*real, expected, "{logs}, but the history ends with {reached}");
    }
    Some(true)
}

fn seeds(default: u64) -> std::ops::Range<u64> {
    0..std::env::var("ETCD_LAB_WHITEBOARD_SEEDS")
        .map_or(default, |it| it.parse().expect("a number"))
}

#[test]
fn real_members_play_the_histories_of_three_short_logs() {
    let mut all = vec![Vec::new()];
    for at in 0..15 {
        let terms = all[at].last().copied().unwrap_or(1)..=4;
        all.extend(Vec::from_iter(terms.map(|term| [&all[at][..], &[term]].concat())));
    }
    let triples = (0..35).flat_map(|a| (a..35).flat_map(move |b| (b..35).map(move |c| [b, c, a])));
    let log = |at: usize| Log { entries: all[at].clone(), ..Log::default() };
    let play =
        |triple: [usize; 3]| check_history(&Logs(triple.map(log).into())).expect("an answer");
    let were_played = Vec::from_iter(sample(triples, 29).into_iter().map(play));
    assert!(daily_shares(&were_played, 29).iter().all(|share| share.contains(&&true)));
}

#[test]
fn the_papers_figures_and_the_largest_boards_have_histories() {
    let long =
        Vec::from_iter((0..7).map(|_| "1 ".repeat(15) + &"99 ".repeat(15) + "c30")).join("/");
    let forked = ["1 ".repeat(30), "1 ".repeat(30), "2 ".repeat(30)].join("/");
    for text in [
        "1 1 1 2 3 3 3 3 leader commit=7 / 1 1 1 2 3 / 1 1 1 2 3 3 3 3 / 1 1 / 1 1 1 2 3 3 3",
        "1 2 4 leader / 1 2 / 1 2 / 1 / 1 3",
        "1 1 2 leader / 1 1 commit=2 / 1 term=1",
        "1 2 c1",
        "2 t3 / 2 2 t2 c2 / 2 2 t3",
        "- leader / - / -",
        &long,
        &forked,
    ] {
        assert_eq!(check_history(&ask(text).logs), Some(true), "{text}");
    }
}

#[test]
fn links_to_logs_that_only_their_past_refutes_still_open() {
    let answers = ask("1 1 / 1 2 / 1 3");
    assert!(answers.possibility() == Possibility::Impossible && !answers.can_ask(Kind::Winners));
    assert!(Question::from_id("logs-winners_1-1_1-2_1-3").is_some());
    assert_eq!(play("1 1 / 1 2 / 1 3", "elect m3 m1").members[2].term, 4);
}

#[test]
fn positions_that_real_members_reach_violate_nothing_and_get_true_answers() {
    // With everything that the members know, and as an exam would print them.
    let mut undecided = [0; 2];
    let mut total = 0;
    for seed in seeds(24) {
        let mut random = SplitMix64(seed);
        let (mut game, _) =
            start(&Logs(vec![Log::default(); [3, 5, 4, 2, 7, 5][seed as usize % 6]]), None);
        let members = Vec::from_iter((seed % 4 == 0).then(|| name(0)));
        game.play(&Command::HoldWrites { members }).expect("a member");
        for step in 1..=90 {
            play_random_move(&mut game, &mut random);
            let logs = game.board().logs();
            assert_eq!(Answers::new(&logs).violations, [], "seed {seed}: {logs}");
            if step % 45 == 0 {
                check_answers(&logs, &mut random);
                let bare = |log: &Log| Log { entries: log.entries.clone(), ..Log::default() };
                let bare = Logs(logs.0.iter().map(bare).collect());
                for (logs, undecided) in [logs, bare].iter().zip(&mut undecided) {
                    let answer = check_history(logs);
                    assert_ne!(answer, Some(false), "seed {seed}: {logs}");
                    *undecided += usize::from(answer.is_none());
                }
                total += 1;
            }
        }
    }
    println!("of {total} positions, undecided with terms and commits, and without: {undecided:?}");
}

#[test]
fn generated_questions_survive_their_ids_and_get_true_answers() {
    for seed in seeds(36) {
        let question = generate(seed, seed as usize / 3 % LEVELS);
        assert_eq!(Question::from_id(&question.to_id()).as_ref(), Some(&question));
        if Answers::new(&question.logs).violations.is_empty() {
            check_answers(&question.logs, &mut SplitMix64(seed));
            assert_eq!(check_history(&question.logs), Some(true), "{}", question.logs);
        } else {
            assert_eq!(question.kind, Kind::Violation);
        }
    }
}

#[test]
fn an_entry_that_every_next_winner_has_can_be_lost_in_later_elections() {
    for text in ["1 2 4 / 1 2 4 / 1 5 / 3 / -", "- leader term=2 / 1 term=3 / 1 term=3"] {
        let answers = ask(text);
        assert!(answers.can_win.iter().all(|it| answers.logs.0[*it].entries[0] == 1), "{text}");
        assert_eq!(answers.safe_through, 0, "{text}");
        check_answers(&answers.logs, &mut SplitMix64(1));
    }
    check_answers(&ask("1 2").logs, &mut SplitMix64(1));
    let long =
        ["1 ".repeat(30), "1 ".repeat(30), "1 ".repeat(30), "2 ".repeat(30)].join("/") + "///";
    check_answers(&ask(&long).logs, &mut SplitMix64(1));
}

#[test]
fn each_invariant_is_named() {
    for (text, invariant) in [
        ("1 _ 2", Invariant::NoHoles),
        ("1 3 2", Invariant::TermsNeverDecrease),
        ("1 3 term=2", Invariant::TermsNeverDecrease),
        ("1 1 2 / 1 2 2 / 1", Invariant::LogMatching),
        ("1 2 / 1 1 2 / 1", Invariant::ElectionSafety),
        ("1 leader / 1 leader / 1", Invariant::ElectionSafety),
        ("1 leader term=1 / 1 1 / 1", Invariant::LeaderAppendOnly),
        ("1 leader / 1 1 / 1 1", Invariant::ElectionRestriction),
        ("2 t2 / 1 t2 / 1 t2", Invariant::ElectionRestriction),
        ("1 1 / 1 2 / 1 3", Invariant::ElectionRestriction),
        ("1 c1 t1 / 1 3 / 1 3 / 1 3 / 2", Invariant::LeaderCompleteness),
        ("1 1 commit=2 / 1 / 1", Invariant::LeaderCompleteness),
        ("1 2 commit=2 / 1 2 / 1 3", Invariant::LeaderCompleteness),
        ("1 2 4 commit=1 / 1 2 4 / 1 5 / 3 / -", Invariant::LeaderCompleteness),
    ] {
        assert_eq!(
            Vec::from_iter(ask(text).violations.iter().map(|it| it.invariant)),
            [invariant],
            "{text}"
        );
    }
}

#[test]
fn the_papers_figure_7_has_its_published_answers() {
    let followers = "1 1 1 4 4 5 5 6 6 / 1 1 1 4 / 1 1 1 4 4 5 5 6 6 6 6 / 1 1 1 4 4 5 5 6 6 6 7 7 / \
                     1 1 1 4 4 4 4 / 1 1 1 2 2 2 3 3 3 3 3";
    let answers = ask(&format!("1 1 1 4 4 5 5 6 6 6 leader / {followers}"));
    assert_eq!(
        (answers.logs.term(0), &answers.can_win[..], answers.safe_through),
        (8, &[0, 1, 3, 4][..], 9)
    );
    check_answers(&answers.logs, &mut SplitMix64(1));
}

#[test]
fn a_new_leader_reads_an_old_value_only_without_its_wait() {
    let logs = "1 1 commit=2 / 1 1 commit=1 / 1 1 commit=1";
    let moves = "elect m2 m3; get m2 x";
    assert_eq!(play(logs, moves).requests[0].state, RequestState::Pending);
    for rules in ["commit-before-reads", "commit-before-reads; rule off confirm-reads"] {
        let board =
            play(logs, &format!("rule off {rules}; {moves}; heartbeat m2; reply m2 m3 heartbeat"));
        assert_eq!(board.requests[0].state, RequestState::Done(Some("1.1".into())), "{rules}");
    }
}

#[test]
fn a_drawn_cluster_survives_restarts_and_runs_on_by_itself() {
    let board = play(
        "1 2 leader / 1 commit=1 / -",
        "put m1 x=9; deliver all; flush m2; restart m2; heartbeat m1; deliver all",
    );
    assert!(board.members.iter().all(|it| it.data == [("x".into(), "9".into())]), "{board}");
    assert!(board.violations().all(|it| it.0 != Property::EqualData));
    let why = run(&mut etcd_lab(&[
        "sh",
        "-c",
        "lab manual on; lab logs 1 leader / 1 / 1; lab why leader",
    ]))
    .1;
    assert!(why.contains("It has won no election since its start"), "{why}");
    let script =
        "lab manual on; lab logs 1 2 / 1 3 2 / 1; lab logs 1 / 1; lab logs '1 2 / 1 2 / 1 2'
                  lab manual off; sleep 3; lab settle; etcdctl get x --print-value-only
                  lab kill m3; lab wipe m3; lab start m3";
    let (_, output, errors) = run(&mut etcd_lab(&["sh", "-c", script]));
    assert_eq!(output, "2.2\n", "{errors}");
    for error in
        ["impossible logs: Entry 3 of m2", "one member for each log; it has 3", "not in this lab"]
    {
        assert!(errors.contains(error), "{errors}");
    }
}

#[test]
fn the_json_names_each_violated_invariant() {
    for (logs, name) in [
        ("1,_,1/1/1", "no-holes"),
        ("2,1/-/-", "terms-never-decrease"),
        ("1,1,3/1,2,3/1", "log-matching"),
        ("1,leader,term=2/1,leader,term=2/1", "election-safety"),
        ("1,leader,term=1/1,1/1", "leader-append-only"),
        ("1,2,term=2/1,term=1/1,term=1", "election-restriction"),
        ("1,1,commit=2/1/1", "leader-completeness"),
    ] {
        let (_, report, _) = run(&mut etcd_lab(&["puzzles", "ask", logs, "--json"]));
        assert!(report.contains(&format!("\"{name}\"")), "{logs}: {report}");
    }
}

#[test]
fn the_program_answers_in_json_and_names_the_place_of_a_mistake() {
    let ask = |text: &str| run(&mut etcd_lab(&["puzzles", "ask", text, "--json"]));
    let report: serde_json::Value = serde_json::from_str(&ask("1 1 2 / 1 1 / 1").1).expect("JSON");
    let expected = serde_json::json!({
        "logs": "1 1 2 / 1 1 / 1", "can_happen": "yes", "history": report["history"],
        "violations": [], "can_win": ["m1", "m2"], "safe_through": 2,
    });
    assert_eq!(report, expected);
    let history = report["history"].as_array().expect("commands").iter().flat_map(|it| it.as_str());
    let script = Vec::from_iter(history.chain(["lab board"])).join(" && ");
    let (status, board, errors) = run(&mut etcd_lab(&["sh", "-c", &script]));
    assert!(status == 0 && board.contains("[3 t2 "), "{board}{errors}");
    assert_eq!(ask("1 1 2 /\n1 1\n\n1\n").1, ask("1 1 2 / 1 1 / 1").1);
    assert!(ask("2 1").1.contains(r#""invariant":"terms-never-decrease""#));
    for (text, error) in [
        ("1 1 / 1 x2", "Word 2 in the log of m2, 'x2',"),
        ("1 0", "Word 2 in the log of m1, '0',"),
        ("", "Type the terms"),
        (&"1/".repeat(7), "at most 7 members"),
        (&"1 ".repeat(31), "at most 30 entries"),
    ] {
        let (status, _, errors) = ask(text);
        assert!(status != 0 && errors.contains(error), "{text}: {errors}");
    }
}

#[test]
fn any_text_is_refused_or_printed_back_and_answered() {
    let words = [
        "1", "1", "2", "3", "5", "/", "/", "_", "-", "leader", "t3", "term=0", "commit=1", "c9",
        "\u{e9}", ",", "100",
    ];
    let mut random = SplitMix64(1);
    for _ in 0..20_000 {
        let text = Vec::from_iter(
            (0..random.below(12)).map(|_| words[random.below(words.len() as u64) as usize]),
        )
        .join(" ");
        let Ok(logs) = Logs::parse(&text) else { continue };
        assert_eq!(Logs::parse(&logs.to_string()).as_ref(), Ok(&logs), "{text}");
        let question = Question { kind: Kind::Violation, logs };
        assert_eq!(Question::from_id(&question.to_id()), Some(question), "{text}");
    }
}

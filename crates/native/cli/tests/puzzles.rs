//! Manual mode, the explorer and the puzzles: at a terminal, and through the page's messages.

use board::{
    Board, BoardMember, Command, Event, Move, Property, Puzzle, Refusal, Rule, Verdict, VoteRefusal,
};
use frame::session::{CheckpointReport, Seek};
use frame::{FromLab, LoadKind, ToLab, WorkerReport};
use host_query::Step;
use lab::answers::Answers;
use lab::manual::Game;
use lab::page_server::PageServer;
use lab::{Applied, InProcess, Lab};
use session_format::Session;
use session_input::{Action, SessionInput, SessionLog};
use store_report::KeyQuery;

use crate::support::lessons_dir;
use crate::support::{TempDir, etcd_lab, run, run_line};

fn source(id: &str) -> String {
    std::fs::read_to_string(lessons_dir().join(format!("puzzles/{id}.toml"))).expect(id)
}

fn puzzle(id: &str) -> Puzzle {
    lesson::compile_puzzle(id, &source(id)).expect("it compiles")
}

fn replay(log: &SessionLog) -> InProcess {
    let mut run = InProcess::new(Lab::try_new(log.options.clone()).expect("valid options"));
    assert_eq!(run.replay(log), None);
    run
}

fn open_link(link: &str) -> InProcess {
    replay(&session_format::decode(link).session.expect("a whole link").log_until_moment())
}

/// The conductor's part in manual mode.
struct Conductor {
    run: InProcess,
    answers: Answers,
    sent: Vec<FromLab>,
}

impl PageServer for Conductor {
    fn session(&mut self) -> (&mut Lab, &mut Answers) {
        (self.run.lab_mut(), &mut self.answers)
    }
    fn send(&mut self, message: &FromLab) {
        self.sent.push(primitives::decode(&primitives::encode(message)).expect("it decodes"));
    }
    fn workers(&self) -> Vec<WorkerReport> {
        Vec::new()
    }
    fn checkpoints(&self) -> CheckpointReport {
        CheckpointReport::default()
    }
    fn apply_input(&mut self, input: SessionInput) -> Result<Applied, String> {
        self.run.lab_mut().try_apply(input).map_err(|error| error.message)
    }
    fn on_time_action(&mut self, call: u64, action: &Action) {
        let Action::Run { until_ms } = action else { panic!("{action:?}") };
        self.run.run_until(until_ms * 1000);
        self.send(&FromLab::Acted { call, result: Ok(String::new()) });
    }
    fn on_start(&mut self) {}
    fn on_resume(&mut self) {}
    fn on_seek(&mut self, _: Box<Seek>) {}
    fn on_want_frame(&mut self, _: bool) {}
    fn on_complete(&mut self, _: u64, _: String, _: String, _: u32) {}
    fn on_key_query(&mut self, _: u64, _: &KeyQuery) {}
    fn on_history_query(&mut self, _: u64, _: &member::history::Query) {}
    fn on_begin_step(&mut self, _: u64, _: Option<String>, _: Step) {}
    fn on_evaluate_step(&mut self, _: u64) {}
    fn on_measure(&mut self, _: u64, _: LoadKind, _: u32, _: u32, _: u32) {}
    fn on_measure_barrier(&mut self, _: u64, _: u32) {}
}

impl Conductor {
    fn new(run: InProcess) -> Conductor {
        Conductor { run, answers: Answers::default(), sent: Vec::new() }
    }

    fn play(&mut self, line: &str) -> Result<(), Refusal> {
        let command = Command::parse_line(line).expect(line);
        self.handle_message(ToLab::Manual { call: 1, command });
        match self.sent.pop() {
            Some(FromLab::Acted { result: Ok(_), .. }) => Ok(()),
            Some(FromLab::Refused { refusal, .. }) => Err(refusal),
            other => panic!("{other:?}"),
        }
    }

    fn board(&mut self, puzzle: &Puzzle) -> (Board, Verdict) {
        self.handle_message(ToLab::Board { call: 2, puzzle: Some(Box::new(puzzle.clone())) });
        let Some(FromLab::Board { board, verdict, .. }) = self.sent.pop() else {
            panic!("no board")
        };
        (*board, verdict.expect("a verdict"))
    }
}

#[test]
fn the_page_plays_undoes_wins_and_shares_figure_8() {
    let puzzle = puzzle("figure-8");
    let mut page = Conductor::new(replay(&puzzle.start()));
    let mut boards = Vec::new();
    for played in &puzzle.solution {
        let (board, verdict) = page.board(&puzzle);
        assert_eq!(verdict, Verdict::Open);
        assert!(
            board
                .offers
                .iter()
                .any(|it| (it.verb(), it.member()) == (played.verb(), played.member()))
        );
        // Time that passes between moves must not matter.
        page.run.run_until(page.run.lab().now() + 3_000_000);
        assert_eq!(page.board(&puzzle).0, board);
        boards.push(board);
        page.play(&played.to_string()).expect("a possible move");
    }
    let (board, verdict) = page.board(&puzzle);
    let Verdict::Won(Some(payoff)) = &verdict else { panic!("{verdict:?}") };
    assert_eq!((payoff.move_number, payoff.boards.len()), (6, 7));
    let end = payoff.sequel.last().expect("the later moves");
    assert!(
        end.moves.len() == 9 && end.properties.iter().all(|(_, violation)| violation.is_none())
    );
    let intervention = payoff.boards[6].moves[5].outcomes.last().expect("an outcome");
    assert_eq!(intervention.event, Event::EarlierTermNotCommitted { index: 7 });
    assert!(
        board.moves[5].outcomes.iter().any(|it| it.event == Event::Waived(Rule::CommitOwnTerm))
    );

    let log = page.run.lab().log();
    let link =
        session_format::link::encode(&Session::from_log("puzzle=figure-8".into(), log.clone()));
    let mut shared = Conductor::new(open_link(&link));
    assert_eq!(shared.run.lab().trace_hash(), page.run.lab().trace_hash());
    assert_eq!(shared.board(&puzzle), (board.clone(), verdict));

    let undone = log.until(board.moves[6].moment_before(&log).expect("its input"));
    let mut page = Conductor::new(replay(&undone));
    assert_eq!(page.board(&puzzle).0, boards[6]);
    page.play("lab deliver all").expect("messages are in flight");
    assert_eq!(page.board(&puzzle).1, Verdict::Lost);
}

#[test]
fn an_impossible_move_is_refused_and_changes_nothing() {
    let puzzle = puzzle("late-confirmation");
    let mut page = Conductor::new(replay(&puzzle.start()));
    let before = (page.board(&puzzle), page.run.lab().log());
    for (line, reason) in [
        ("lab crash m1", "this puzzle does not allow that"),
        ("lab elect m2 m3", "this puzzle does not allow that"),
        ("lab rule off compare-logs", "this puzzle does not allow that"),
        ("lab elect m3 m9", "no member named 'm9'"),
        ("lab deliver m2 m1 heartbeat-reply 2", "no message 'm2 m1 heartbeat-reply 2'"),
        ("lab exchange m3 m2", "there is no such message"),
    ] {
        let refusal = page.play(line).expect_err(line).to_string();
        assert!(refusal.starts_with(reason), "{line}: {refusal}");
    }
    assert!(page.run.lab_mut().try_act(&Action::Heal).is_err());
    assert_eq!((page.board(&puzzle), page.run.lab().log()), before);
}

#[test]
fn the_width_of_windows_does_not_change_a_game() {
    let puzzle = puzzle("forgotten-entry");
    let mut page = Conductor::new(replay(&puzzle.start()));
    puzzle.solution.iter().for_each(|played| page.play(&played.to_string()).expect("possible"));
    let mut narrow = InProcess::new(Lab::try_new(puzzle.options).expect("valid options"));
    narrow.set_width_us(1);
    narrow.replay(&page.run.lab().log());
    assert_eq!(narrow.lab().trace_hash(), page.run.lab().trace_hash());
}

#[test]
fn a_terminal_enters_and_leaves_manual_mode() {
    let script = "lab sync m1; lab settle; lab manual on; lab hold-writes m2; lab heartbeat m1
                  lab board | grep -c 'in flight'; lab put m1 x=1; lab exchange m1 m2
                  lab duplicate m1 m3 append; lab drop m1 m3 append 2; lab get m3 x
                  lab duplicate m3 m1 read-index; lab crash m3; lab manual off; lab start m3; sleep 1
                  lab settle; etcdctl get x --print-value-only";
    let (status, output, errors) = run(&mut etcd_lab(&["sh", "-c", script]));
    let expected = "\
m1 sent heartbeats.
0
m1 appended entry 9 (put x=1).
m2 accepted entry 9. m2 waits for its disk before it sends anything.
m1's append message to m3 was duplicated.
m1's append message to m3 was lost.
m3 forwarded the request to m1.
m3 crashed.
1
";
    assert_eq!((status, output.as_str()), (0, expected), "{errors}");
    assert!(
        errors.contains("manual mode is off") && errors.contains("never duplicates"),
        "{errors}"
    );
}

#[test]
fn as_in_the_paper_every_request_from_an_old_term_makes_its_sender_a_follower() {
    for (moves, request) in [
        ("lab put m1 x=1", "append"),
        ("lab heartbeat m1", "heartbeat"),
        ("lab crash m1; lab restart m1; lab timeout m1", "vote"),
    ] {
        let script = format!(
            "lab rule off pre-vote; lab rule off check-quorum; lab manual on; lab timeout m3
             lab vote m3 m2; lab crash m3; lab restart m3; {moves}; lab timeout m2
             lab reply m1 m2 {request}; lab board"
        );
        let (_, output, errors) = run(&mut etcd_lab(&["sh", "-c", &script]));
        assert!(output.contains("m1: follower, term 4"), "{request}: {output}{errors}");
    }
}

#[test]
fn the_built_in_puzzles_are_proved_translated_and_published() {
    let (status, output, _) = run(etcd_lab(&["puzzles", "check"]).arg(lessons_dir()));
    assert_eq!(status, 0, "{output}");
    let mut sources = lesson::Sources::default();
    let all = publish::read(&lessons_dir()).expect("the lessons");
    all.texts()
        .filter(|(path, _)| path.starts_with("puzzles/"))
        .for_each(|(path, text)| sources.add_text(path, text));
    let (files, indexes, _) = publish::build_on(publish::Indexes::default(), &sources);
    let cards = indexes.catalogue.puzzles;
    assert!(cards.len() >= 14 && output.ends_with(&format!("{} passed, 0 failed\n", cards.len())));
    for rule in Rule::ALL {
        assert!(cards.iter().any(|card| card.rules_off == [rule.name()]), "{rule:?}");
    }
    for card in &cards {
        assert_eq!(card.texts[0].language, "en");
        for text in &card.texts {
            let file = files.iter().find(|it| it.name == text.file).expect("its file");
            let puzzle: Puzzle = primitives::decode(&file.bytes).expect("a puzzle");
            assert_eq!((&puzzle.id, &puzzle.text.title), (&card.id, &text.title));
        }
    }
    assert!(cards.iter().any(|card| card.texts.len() >= 3), "no puzzle has its translations");
}

#[test]
fn the_check_reports_each_defect_of_a_puzzle() {
    let dir = TempDir::new("puzzles");
    std::fs::create_dir_all(dir.0.join("puzzles")).expect("a directory");
    let cases = [
        (
            "double-vote",
            "one-leader-per-term)",
            "one-leader)",
            ":4: no property named 'one-leader'",
        ),
        ("double-vote", "\"one-vote-per-term\"", "\"store-vote\"", ": the solution does not meet"),
        (
            "double-vote",
            "lab vote m1 m2",
            "lab sync m1",
            ": move 3, lab sync m1: this puzzle does not",
        ),
        (
            "double-vote",
            "violated(one-leader-per-term)",
            "leaders()==1",
            ": the goal is met before move 4",
        ),
        (
            "two-leaders",
            "\nmoves",
            "\nrules_off = [\"store-vote\"]\nmoves",
            ": the solution also wins",
        ),
        ("late-commit", "\"lab crash m1\",", "", ": delivering every message in order"),
        ("never-committed", "1 1 commit=1 /", "2 1 /", ":2: the logs violate terms-never-decrease"),
        (
            "never-committed",
            "\nrules_off",
            "\nmembers = 5\nrules_off",
            ":2: there are 3 logs, but `members` is 5",
        ),
        ("late-commit", "lab crash m1", "lab crash m4", ": position: lab crash m4: no member"),
    ];
    for (number, (id, from, to, _)) in cases.iter().enumerate() {
        assert!(source(id).contains(from), "{from}");
        dir.write(&format!("puzzles/p{number}.toml"), source(id).replace(from, to));
    }
    let (status, output, _) = run(etcd_lab(&["puzzles", "check"]).arg(&dir.0));
    assert_eq!(status, 1);
    for (number, (.., defect)) in cases.iter().enumerate() {
        assert!(output.contains(&format!("puzzles/p{number}.toml{defect}")), "{defect}\n{output}");
    }
}

/// `cargo xtask soak explore` covers every rule, and many more schedules.
#[test]
fn the_explorer_prints_a_minimal_violation_with_a_link() {
    let (status, output, _) = run_line("explore --schedules 100");
    assert!(status == 0 && output.ends_with("no violation found\n"), "{output}");
    assert_eq!(run_line("explore --list-rules").1.lines().count(), 15);

    let (status, output, _) = run_line("explore --rule-off compare-logs --schedules 1000");
    assert_eq!(status, 1, "{output}");
    let opened = open_link(output.rsplit_once("link: ").expect("a link").1);
    let is_violated =
        |board: Board| board.violations().any(|it| it.0 == Property::CommittedEntriesSurvive);
    assert!(is_violated(opened.lab().world().board()), "{output}");
    let log = opened.lab().log();
    let commands = log.inputs.iter().filter_map(|input| input.what.command());
    let commands: Vec<_> =
        commands.map(|line| Command::parse_line(&line).expect("a command")).collect();
    for left_out in 1..commands.len() {
        assert!(output.contains(&commands[left_out].to_string()));
        let mut game =
            Game::new(&SessionLog { inputs: Vec::new(), ..log.clone() }).expect("a game");
        for (_, command) in commands.iter().enumerate().filter(|(at, _)| *at != left_out) {
            let _ = game.play(command);
        }
        assert!(!is_violated(game.board()), "{} is not needed", commands[left_out]);
    }
}

#[test]
fn a_simulation_with_a_rule_off_fails_and_links_to_its_faults() {
    let (status, output, _) = run_line("sim --seeds 12 --for 10s --rule-off compare-logs");
    assert!(status == 1 && output.contains("--for 10s --rule-off compare-logs\n"), "{output}");
    let link = output.split_whitespace().find(|word| word.contains("#s=")).expect("a link");
    let opened = open_link(link);
    assert_eq!(opened.lab().world().board().rules_off, [Rule::CompareLogs]);
    assert!(opened.lab().record().len() > 1);
}

/// Plays moves in a puzzle, and returns the board and the verdict after them.
fn play_moves(id: &str, moves: &str) -> (Board, Verdict) {
    let puzzle = puzzle(id);
    let mut page = Conductor::new(replay(&puzzle.start()));
    for words in moves.split("; ") {
        page.play(&format!("lab {words}")).unwrap_or_else(|error| panic!("{words}: {error}"));
    }
    page.board(&puzzle)
}

#[test]
fn a_refused_vote_does_not_cite_the_rule_that_is_off() {
    let moves = "timeout m1; timeout m3; vote m1 m2; reply m1 m2 append; vote m3 m2";
    let (board, _) = play_moves("double-vote", moves);
    let refusal = Event::VoteRefused { candidate: "m3".into(), reason: VoteRefusal::OlderLastTerm };
    assert!(board.moves[4].outcomes.iter().any(|it| it.event == refusal), "{:?}", board.moves[4]);
}

#[test]
fn the_replay_of_figure_8_gives_its_reason_in_either_order_of_the_followers() {
    let moves = "restart m1; elect m1 m2,m3; elect m1 m2,m3; reply m1 m3 append; reply m1 m3 append; \
                 reply m1 m2 append; restart m5; elect m5 m3,m4; elect m5 m3,m4";
    let (_, verdict) = play_moves("figure-8", moves);
    let Verdict::Won(Some(payoff)) = &verdict else { panic!("{verdict:?}") };
    let intervention = payoff.boards[6].moves[5].outcomes.last().expect("an outcome");
    assert_eq!(intervention.event, Event::EarlierTermNotCommitted { index: 7 });
}

#[test]
fn a_position_that_cannot_be_won_is_lost_with_a_reason() {
    let figure_8 = "restart m1; elect m1 m2,m3; elect m1 m2,m3; reply m1 m2 append; reply m1 m3 append; \
                    reply m1 m3 append";
    assert_eq!(play_moves("figure-8", figure_8).1, Verdict::Open);
    for (id, moves) in [
        ("figure-8", format!("{figure_8}; deliver m1 m3 append").as_str()),
        ("late-commit", "drop m1 m2 append; drop m1 m3 append"),
        ("stale-read", "elect m2 m3; exchange m2 m1"),
        ("deposed-commit", "reply m1 m4 append"),
    ] {
        assert_eq!(play_moves(id, moves).1, Verdict::Lost, "{id}");
        assert!(!puzzle(id).text.lost.is_empty(), "{id}");
    }
}

#[test]
fn a_win_shows_the_lost_entry_being_overwritten() {
    let moves = Vec::from_iter(
        puzzle("figure-8").solution.iter().map(|it| it.to_string()[4..].to_string()),
    );
    let (board, verdict) = play_moves("figure-8", &moves.join("; "));
    let Verdict::Won(Some(payoff)) = verdict else { panic!("{verdict:?}") };
    let term = |member: &BoardMember| member.log[6].entry.term;
    assert_eq!([term(&board.members[2]), term(&payoff.aftermath[2])], [2, 3]);
}

#[test]
fn each_check_function_of_the_manual_reads_the_board() {
    let mut puzzle = puzzle("late-commit");
    let mut page = Conductor::new(replay(&puzzle.start()));
    for (term, value) in [
        ("member(m1).state", "\"down\""),
        ("member(m2).state", "\"follower\""),
        ("member(m2).term", "2"),
        ("member(m2).last", "4"),
        ("member(m2).commit", "4"),
        ("committed()", "4"),
        ("leaders()", "0"),
        ("request(1)", "\"unknown\""),
        ("log(m1)", "\"1 1 1 2 2\""),
        ("entry(m1,5)", "2"),
        ("entry(m2,5)", "0"),
        ("inflight(m1)", "2"),
    ] {
        for (operator, is_met) in [("==", true), ("!=", false)] {
            puzzle.goal = format!("{term}{operator}{value} && canwin(m2)");
            assert_eq!(matches!(page.board(&puzzle).1, Verdict::Won(_)), is_met, "{}", puzzle.goal);
        }
    }
}

#[test]
fn a_win_with_the_help_of_the_terminal_does_not_count() {
    let mut puzzle = puzzle("cloudflare");
    puzzle.goal = "leader()==\"m2\"".into();
    let mut page = Conductor::new(replay(&puzzle.start()));
    let id = page.run.lab().world().member_id(1);
    let line = format!("etcdctl --endpoints=127.0.0.1:32379 move-leader {id:x}");
    page.run.lab_mut().try_exec("client", &line).expect("a console");
    page.run.run_until(page.run.lab().now() + 500_000);
    page.play("lab deliver all").expect("messages are in flight");
    assert_eq!(page.board(&puzzle).1, Verdict::Void);
}

#[test]
fn no_built_in_puzzle_needs_a_console_but_a_pattern_does() {
    let evaluate_alone = |puzzle: &Puzzle| {
        let game = Game::new(&puzzle.start()).expect("its position");
        lab::manual::is_won_or_lost(game.lab(), puzzle)
    };
    let sources = publish::read(&lessons_dir()).expect("the lessons");
    let files = Vec::from_iter(sources.texts().filter_map(|it| it.0.strip_prefix("puzzles/")));
    assert!(files.len() >= 22);
    for id in files.iter().map(|file| file.trim_end_matches(".toml")) {
        assert_eq!(evaluate_alone(&puzzle(id)), Ok((false, false)), "{id}");
    }

    let custom = Puzzle { goal: "leader() matches /3$/".into(), ..puzzle("first-election") };
    assert_eq!(evaluate_alone(&custom), Err("this session has no console".into()));
    let judge = Lab::try_new(lab::SessionOptions::default()).expect("valid options");
    lab::manual::prove(&judge, &custom, |_| ()).expect("the same solution wins");
}

/// Twenty clicks on any button but Drop. `--nocapture` prints the wins.
#[test]
fn no_puzzle_from_the_fourth_on_is_usually_won_by_random_moves() {
    const GAMES: u64 = 20;
    let judge = Lab::try_new(lab::SessionOptions::default()).expect("valid options");
    let sources = publish::read(&lessons_dir()).expect("the lessons");
    let mut ids = Vec::from_iter(sources.texts().filter_map(|(path, text)| {
        let order: u32 = text.strip_prefix("order = ")?.lines().next()?.parse().ok()?;
        let id = path.strip_prefix("puzzles/")?.trim_end_matches(".toml");
        (!text.contains("\nreplaced = true")).then_some((order, id))
    }));
    ids.sort_unstable();
    let mut cheap: Vec<&str> = Vec::new();
    for (_, id) in &ids[3..] {
        let puzzle = puzzle(id);
        let is_won = |seed: &u64| {
            let mut random = primitives::SplitMix64(*seed);
            let mut game = Game::new(&puzzle.start()).expect("its position");
            let mut was_lost = false;
            (0..20).any(|_| {
                let mut offers = game.board().offers;
                offers.retain(|it| it.verb() != "drop");
                if offers.is_empty() {
                    return false;
                }
                let mut played = offers.swap_remove(random.below(offers.len() as u64) as usize);
                if let Move::Group { peers, .. } = &mut played {
                    let mut chosen = 1 + random.below((1 << peers.len()) - 1);
                    peers.retain(|_| {
                        let is_chosen = chosen % 2 == 1;
                        chosen /= 2;
                        is_chosen
                    });
                }
                game.play_move(&played).expect("it is on offer");
                let (is_won, is_lost) =
                    lab::manual::evaluate(&judge, game.lab(), &puzzle).expect("valid checks");
                assert!(
                    !(was_lost && is_won),
                    "{id} was won after it counted as lost, with seed {seed}"
                );
                was_lost |= is_lost;
                is_won
            })
        };
        let wins = (0..GAMES).filter(is_won).count() as u64;
        println!("{id}: {wins} of {GAMES}");
        cheap.extend((2 * wins >= GAMES).then_some(*id));
    }
    assert!(ids.len() >= 19 && cheap.is_empty(), "{cheap:?}");
}

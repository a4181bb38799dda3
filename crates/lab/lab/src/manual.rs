//! Plays manual mode without a page, and decides puzzles.

use board::{
    Board, BoardMember, Command, GroupAction, MemberAction, Move, Offer, Payoff, PlayedMove,
    Property, Puzzle, Refusal, Verdict,
};
use cluster::{Actor, Console, HostInput, HostOutput, HostQuery, HostReply, Prompt};
use host_query::{Goal, Step};
use judge::is_met_on_board;
use primitives::Role;
use session_input::{SessionInput, SessionLog};

use crate::{InProcess, Lab, LabConfig, Micros};

/// A session in manual mode, with its members in this process.
pub struct Game {
    run: InProcess,
}

/// Stands in for the shell, which a game needs only if the board cannot decide a check.
struct NoConsole;

impl Actor for NoConsole {
    type Input = HostInput;
    type Output = HostOutput;

    fn turn(&mut self, _: Micros, _: Vec<HostInput>) -> Vec<HostOutput> {
        Vec::new()
    }
}

impl Console for NoConsole {
    fn prompts(&self) -> Vec<Prompt> {
        vec![Prompt::default()]
    }

    fn ask(&self, _: HostQuery) -> HostReply {
        HostReply::Judged(Err("this session has no console".into()))
    }
}

impl Game {
    /// Plays the inputs of a [`board::session_log`], in a session without a console.
    ///
    /// # Errors
    /// The options are invalid, or an input is refused.
    pub fn new(log: &SessionLog) -> Result<Game, String> {
        let lab = Lab::from_config(LabConfig::new(log.options.clone()), |_| Box::new(NoConsole));
        Game::in_session(lab.map_err(|error| error.message)?, log)
    }

    /// The same in a new session with the log's options.
    pub fn in_session(lab: Lab, log: &SessionLog) -> Result<Game, String> {
        let mut game = Game { run: InProcess::new(lab) };
        for input in &log.inputs {
            let failure = |error| {
                format!("{}: {error}", SessionInput::command(&input.what).unwrap_or_default())
            };
            game.run.lab_mut().try_apply(input.what.clone()).map_err(failure)?;
            game.finish_command();
        }
        Ok(game)
    }

    pub fn lab(&self) -> &Lab {
        self.run.lab()
    }

    pub fn board(&self) -> Board {
        self.lab().world().board()
    }

    /// Plays a command to its end, without recording it as an input.
    pub fn play(&mut self, command: &Command) -> Result<(), Refusal> {
        self.run.lab_mut().world_mut().play(command)?;
        self.finish_command();
        Ok(())
    }

    pub fn play_move(&mut self, played: &Move) -> Result<(), Refusal> {
        self.play(&Command::Move(played.clone()))
    }

    fn finish_command(&mut self) {
        while self.lab().world().is_playing() && self.run.run_window(Micros::MAX - 1) {}
    }
}

/// Whether the puzzle's goal is met in a session that began with [`Puzzle::start`], and whether it can
/// no longer be met.
///
/// # Errors
/// One of its checks is invalid, or needs a console that the session lacks.
pub fn is_won_or_lost(lab: &Lab, puzzle: &Puzzle) -> Result<(bool, bool), String> {
    evaluate(lab, lab, puzzle)
}

/// `judge` only lends its console, for the checks that the board alone does not decide.
pub fn evaluate(judge: &Lab, lab: &Lab, puzzle: &Puzzle) -> Result<(bool, bool), String> {
    let situation = lab.world().situation();
    let is_met = |check: &str| {
        if let Some(is_met) = is_met_on_board(check, &situation) {
            return Ok(is_met);
        }
        let goals = vec![Goal { check: check.into(), ..Goal::default() }];
        let step = Step { goals, ..Step::default() };
        judge.evaluate_goals(&step, situation.clone()).map(|it| it.goals.iter().any(|it| it.met))
    };
    let is_won = is_met(&puzzle.goal)?;
    let is_lost = puzzle.lost.as_deref().map_or(Ok(false), is_met)?;
    Ok((is_won, is_lost || lab.world().board().offers.is_empty()))
}

/// [`is_won_or_lost`], with the payoff of a win.
#[cold]
pub fn verdict(lab: &Lab, puzzle: &Puzzle) -> Result<Verdict, String> {
    Ok(match is_won_or_lost(lab, puzzle)? {
        (true, _) => {
            let moves = lab.world().board().moves;
            let mut open = puzzle.clone();
            open.offers.extend(["heartbeat", "exchange"].into_iter().flat_map(Offer::parse));
            let mut game = Game::new(&open.start())?;
            moves.iter().for_each(|it| _ = game.play_move(&it.played));
            if !evaluate(lab, game.lab(), puzzle)?.0 {
                return Ok(Verdict::Void);
            }
            let aftermath = aftermath(game).unwrap_or_default();
            Verdict::Won(payoff(puzzle, &moves).map(|it| Box::new(Payoff { aftermath, ..it })))
        }
        (false, true) => Verdict::Lost,
        (false, false) => Verdict::Open,
    })
}

/// See [`Payoff::aftermath`].
fn aftermath(mut game: Game) -> Option<Vec<BoardMember>> {
    let board = game.board();
    board.violations().find(|it| it.0 == Property::CommittedEntriesSurvive)?;
    let leaders = board.members.iter().filter(|it| it.role == Role::Leader);
    let member = &leaders.max_by_key(|it| it.term)?.name;
    _ = game.play_move(&Move::Member { action: MemberAction::Heartbeat, member: member.clone() });
    for peer in &board.members {
        let peers = vec![peer.name.clone()];
        _ = game.play_move(&Move::Group {
            action: GroupAction::Exchange,
            member: member.clone(),
            peers,
        });
    }
    Some(game.board().members)
}

/// Proves that the solution wins, that delivering every message in order does not, and that the
/// solution fails with all rules on. Returns its payoff if a rule is off. `show` gets the starting
/// position and the board after each move, and `judge` is any session with a console.
///
/// # Errors
/// The puzzle's first defect.
pub fn prove(
    judge: &Lab,
    puzzle: &Puzzle,
    mut show: impl FnMut(&Game),
) -> Result<Option<Payoff>, String> {
    let start = |it: &Puzzle| Game::new(&it.start()).map_err(|error| format!("position: {error}"));
    let wins = |mut open: Puzzle, moves: &[Move]| {
        // The puzzle need not offer `deliver`.
        open.offers.extend(Offer::parse("deliver"));
        let mut game = start(&open)?;
        for played in moves {
            if game.play_move(played).is_ok() && evaluate(judge, game.lab(), puzzle)?.0 {
                return Ok(true);
            }
        }
        Ok::<_, String>(false)
    };
    let mut game = start(puzzle)?;
    show(&game);
    for (number, played) in (1..).zip(&puzzle.solution) {
        match evaluate(judge, game.lab(), puzzle)? {
            (true, _) => {
                return Err(format!("the goal is met before move {number} of the solution"));
            }
            (_, true) => return Err(format!("the position counts as lost before move {number}")),
            _ => {}
        }
        game.play_move(played).map_err(|refusal| format!("move {number}, {played}: {refusal}"))?;
        show(&game);
    }
    if !evaluate(judge, game.lab(), puzzle)?.0 {
        return Err("the solution does not meet the goal".into());
    }
    if wins(puzzle.clone(), &[Move::DeliverAll])? {
        return Err("delivering every message in order meets the goal".into());
    }
    if puzzle.rules_off.is_empty() {
        return Ok(None);
    }
    match payoff(puzzle, &game.board().moves) {
        Some(payoff) if !wins(puzzle.with_all_rules_on(), &puzzle.solution)? => Ok(Some(payoff)),
        _ => Err("the solution also wins with all rules on".into()),
    }
}

/// Replays `moves` with all rules on. `None` if that makes no difference.
fn payoff(puzzle: &Puzzle, moves: &[PlayedMove]) -> Option<Payoff> {
    puzzle.rules_off.first()?;
    let mut game = Game::new(&puzzle.with_all_rules_on().start()).ok()?;
    let mut boards = vec![game.board()];
    for (move_number, original) in (1..).zip(moves) {
        let play_on = |mut game: Game| {
            let later = moves[move_number as usize..].iter();
            later.filter_map(|it| game.play_move(&it.played).ok().map(|()| game.board())).collect()
        };
        if let Err(refusal) = game.play_move(&original.played) {
            return Some(Payoff {
                boards,
                move_number,
                refusal: Some(refusal),
                sequel: play_on(game),
                aftermath: Vec::new(),
            });
        }
        boards.push(game.board());
        let replayed = boards.last()?.moves.last()?;
        // A flush differs only in its explanation, because the board does not show the database file.
        let is_flush = matches!(original.played, Move::Member { action: MemberAction::Flush, .. });
        if replayed.position_hash != original.position_hash
            || (is_flush && replayed.outcomes != original.outcomes)
        {
            return Some(Payoff {
                boards,
                move_number,
                refusal: None,
                sequel: play_on(game),
                aftermath: Vec::new(),
            });
        }
    }
    None
}

//! Proves a puzzle file, and describes its solution.

use board::Puzzle;
use lab::{Lab, manual};
use lesson::{Problem, Sources};
use primitives::plural;

/// Returns a line about a puzzle among the sources, and writes its moves to `transcript`.
pub fn prove_file(
    judge: &Lab,
    sources: &Sources,
    file: &str,
    transcript: &mut String,
) -> Result<String, Problem> {
    let proved = prove(judge, &sources.compile_puzzle(file)?, transcript);
    proved.map_err(|text| Problem { file: file.into(), line: 0, text })
}

/// Returns a line about the puzzle, or its first defect.
fn prove(judge: &Lab, puzzle: &Puzzle, transcript: &mut String) -> Result<String, String> {
    let mut number = 0;
    let payoff = manual::prove(judge, puzzle, |game| {
        let board = game.board();
        if let Some(last) = board.moves.last().filter(|_| number > 0) {
            transcript.push_str(&format!("{number}. {}  # {}\n", last.played, last.explanation()));
        }
        if number == 0 || number == puzzle.solution.len() {
            transcript.push_str(&board.to_string());
        }
        number += 1;
    })?;

    let moves = puzzle.solution.len() as u64;
    let summary = format!("{}: {moves} {}", puzzle.id, plural(moves, "move", "moves"));
    let Some(payoff) = payoff else { return Ok(summary) };
    let last = payoff.boards.last().and_then(|board| board.moves.last());
    transcript.extend(
        last.map(|it| format!("With all rules on: {}  # {}\n", it.played, it.explanation())),
    );
    Ok(format!("{summary}; the rule intervenes at move {}", payoff.move_number))
}

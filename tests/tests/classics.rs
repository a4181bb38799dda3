//! Plays Raft's classic demonstrations on real members, and checks each conclusion against them.

use board::{Board, BoardMember};
use draw::classics;
use draw::log::{Content, LogGrid, Mark, NextIndex};
use etcd_lab_tests::course::course;
use lab::manual::Game;
use lesson_data::presentation::Kind;
use primitives::{Language, Role};

use crate::explanation_pictures::draw_step;
use crate::story::{LANGUAGES, find_overlaps, find_overlaps_in};

const LAPTOP: (f64, f64) = (1300.0, 480.0);
/// The logs in panels (a) to (d) of the paper's Figure 8, and in (e).
const FIGURE_8: [&str; 4] = ["12 12 1 1 1", "12 12 1 1 13", "124 12 12 1 13", "13 13 13 13 13"];
const FIGURE_8_E: &str = "124 124 124 1 13";

/// The ids of the scenes, without `classic-`.
fn scenes() -> Vec<&'static str> {
    let all =
        course().presentations.iter().filter(|it| it.kind == Kind::Classic && it.language == "en");
    all.filter_map(|it| it.id.strip_prefix("classic-")).collect()
}

/// The position of each step.
fn play(scene: &str) -> Vec<Board> {
    let script = crate::story::scripts(&format!("classic-{scene}")).next().expect("a part");
    let schedule = script.schedule(false).expect("it has only moves");
    let board = |span: &lesson_data::presentation::Span| {
        Game::new(&schedule.log.until(span.end))
            .unwrap_or_else(|it| panic!("{scene}: {it}"))
            .board()
    };
    schedule.spans.iter().map(board).collect()
}

fn terms(member: &BoardMember) -> Vec<u64> {
    member.log.iter().map(|it| it.entry.term).collect()
}

fn drawn(board: &Board) -> String {
    let log = |member| String::from_iter(terms(member).iter().map(u64::to_string));
    Vec::from_iter(board.members.iter().map(log)).join(" ")
}

fn leaders(board: &Board) -> Vec<(&str, u64)> {
    let leaders = board.members.iter().filter(|it| it.is_up && it.role == Role::Leader);
    leaders.map(|it| (it.name.as_str(), it.term)).collect()
}

fn grid(board: &Board) -> LogGrid {
    draw_step(&classics::replay(board), 0, LAPTOP, &Language::ENGLISH).logs.expect("room").grid
}

#[test]
fn each_scene_ends_as_its_conclusion_says() {
    assert_eq!(scenes().len(), 9);
    for scene in scenes() {
        let boards = play(scene);
        let last = boards.last().expect("a position");
        let logs = Vec::from_iter(last.members.iter().map(terms));
        let commits = Vec::from_iter(last.members.iter().map(|it| it.commit));
        let ever_leads = |name: &str| boards.iter().flat_map(leaders).any(|it| it.0 == name);
        let holds = match scene {
            "election" => leaders(last) == [("m1", 2)] && last.members[4].term == 1,
            "split-vote" => boards.iter().flat_map(leaders).eq([("m2", 3)]),
            "refused-vote" => !ever_leads("m3") && ever_leads("m1"),
            "two-leaders" => leaders(last) == [("m1", 1), ("m3", 2)] && commits == [1, 1, 3, 3, 3],
            "deposed-leader" => leaders(last) == [("m2", 2)] && logs[0] == [1, 2],
            "catching-up" => logs.iter().all(|it| *it == [1, 1, 2, 2, 2]),
            "log-repair" => logs.iter().all(|it| *it == [1, 1, 2, 3, 3, 4]),
            "figure-8" => {
                let has_panel = |panel: &&str| boards.iter().any(|it| drawn(it) == *panel);
                FIGURE_8.iter().all(has_panel) && drawn(last) == FIGURE_8[3] && commits == [1; 5]
            }
            "figure-8-safe" => {
                [&boards[0], last].map(drawn) == [FIGURE_8[2], FIGURE_8_E]
                    && commits[1] == 3
                    && !ever_leads("m5")
            }
            _ => false,
        };
        assert!(holds && last.violations().count() == 0, "{scene:?}:\n{last}");
    }
}

#[test]
fn every_picture_has_the_members_logs_and_no_overlap() {
    let mut found = Vec::new();
    for (scene, board) in
        scenes().into_iter().flat_map(|it| play(it).into_iter().map(move |board| (it, board)))
    {
        let shown = grid(&board);
        for (row, member) in shown.rows.iter().zip(&board.members) {
            let entries = row.cells.iter().filter_map(|it| match &it.content {
                Content::Entry(entry) => Some(entry.term),
                _ => None,
            });
            assert!(entries.eq(terms(member)), "{scene:?}: {row:?}\n{board}");
        }

        let replay = classics::replay(&board);
        let views =
            [(350.0, 560.0), LAPTOP, (1860.0, 720.0)].map(|pane| LANGUAGES.map(|it| (pane, it)));
        for (pane, language) in views.concat() {
            let picture = draw_step(&replay, 0, pane, &language);
            let logs = picture.logs.as_ref().expect("room for the logs").grid.draw(&language);
            // What is shown only under the pointer takes the caption's place.
            let mut groups = Vec::from_iter(logs.parts.into_iter().map(|it| it.items));
            groups.iter_mut().for_each(|it| it.retain(|it| it.class != "note pointed"));
            let overlaps =
                [find_overlaps_in(&picture), find_overlaps(&groups, logs.width, logs.height)];
            found.extend(
                overlaps
                    .concat()
                    .iter()
                    .map(|it| format!("{scene:?} {} {pane:?}: {it}", board.moves.len())),
            );
        }
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn a_rejection_marks_both_entries_and_moves_the_marker_back_and_the_overwrite_follows() {
    let boards = play("log-repair");
    let [rejected, overwritten] = [3, 4].map(|at| grid(&boards[at]));
    let marks = Vec::from_iter(rejected.rows.iter().map(|it| it.cells[4].mark));
    assert_eq!(marks, [Some(Mark::Conflict), None, Some(Mark::Conflict)]);
    // raft-rs skips entry 4, whose term cannot match either.
    assert_eq!(rejected.rows[0].next_index, Some(NextIndex { index: 4, earlier: Some(6) }));
    let replaced = Vec::from_iter(overwritten.rows[0].cells.iter().map(|it| it.replaced_term));
    assert_eq!(replaced[2..6], [None, Some(2), Some(2), None]);
}

#[test]
fn figure_8_ends_with_the_overwritten_entry_struck_out() {
    let last = play("figure-8").pop().expect("a position");
    let rows = grid(&last).rows;
    let replaced = Vec::from_iter(rows.iter().map(|it| it.cells[1].replaced_term));
    assert_eq!(replaced, [Some(2), Some(2), Some(2), None, None]);
}

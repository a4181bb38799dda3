//! Browser tests of manual mode, the puzzles and the drill about linearizability.

use std::fs;

use drills::linearizability::{find_moments, generate};
use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user;
use test_support::sample;

pub(crate) fn wait_for_moves(lab: &LabPage, count: usize) {
    lab.find(format!("[data-testid=board][data-moves='{count}'][data-busy=false]:not([hidden])"))
        .wait();
}

fn open_puzzle(lab: &LabPage, id: &str) {
    lab.open(&format!("?puzzle={id}"));
    lab.find(format!("[data-puzzle={id}][data-verdict=open]")).wait();
}

/// Every built-in puzzle's id and solution.
fn solutions() -> Vec<(String, Vec<String>)> {
    let dir = std::env::var("CARGO_MANIFEST_DIR").expect("cargo sets it") + "/../lessons/puzzles";
    let read = |entry: std::io::Result<fs::DirEntry>| {
        let path = entry.expect("an entry").path();
        let text = fs::read_to_string(&path).expect("a puzzle");
        let list = text.split_once("\nsolution = [").and_then(|(_, rest)| rest.split_once(']'));
        let list = list.expect("a solution").0;
        let moves = list.split('"').skip(1).step_by(2).map(String::from).collect();
        (path.file_stem().expect("a name").to_string_lossy().into_owned(), moves)
    };
    let mut all: Vec<_> = fs::read_dir(dir).expect("the puzzles").map(read).collect();
    all.sort();
    all
}

pub(crate) fn solution(id: &str) -> Vec<String> {
    solutions().into_iter().find(|(known, _)| known == id).expect("a known puzzle").1
}

/// Plays a move with the mouse. A put has the value that the board offers.
pub(crate) fn click_move(lab: &LabPage, line: &str) {
    let before = lab.id("board").attribute("data-moves").and_then(|it| it.parse().ok());
    let before: usize = before.expect("the number of moves");
    // On a phone, the list of moves covers the bottom of the board.
    let click = |css: &str| {
        lab.find(css).wait();
        lab.eval(&format!("document.querySelector({css:?}).scrollIntoView({{block: 'center'}})"));
        lab.find(css).click();
    };
    match line.split(' ').collect::<Vec<_>>()[1..] {
        [verb @ ("elect" | "vote" | "exchange"), member, peers] => {
            click(&format!(".board [data-member={member}] [data-group={verb}]"));
            lab.id("board-play").wait();
            let boxes = peers.split(',').map(|peer| format!("[data-peer={peer}]:not(:checked)"));
            boxes.filter(|css| lab.find(css).count() > 0).for_each(|css| lab.find(&css).click());
            lab.id("board-play").click();
        }
        ["put", member, _] => click(&format!("[data-move^='lab put {member} ']")),
        _ => click(&format!("[data-move='{line}']")),
    }
    wait_for_moves(lab, before + 1);
}

#[test]
fn each_puzzle_is_won_with_the_mouse_and_the_replay_stops_at_the_rule() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    for (id, moves) in sample(solutions(), 10) {
        open_puzzle(&lab, &id);
        moves.iter().for_each(|line| click_move(&lab, line));
        lab.find("[data-verdict=won]").wait();
        if lab.id("puzzle-replay").count() > 0 {
            lab.id("puzzle-replay").click();
            lab.id("puzzle-payoff").wait();
            while lab.find("[data-testid=puzzle-payoff][data-ended=false]").count() > 0 {
                let shown = lab.id("puzzle-payoff").text();
                lab.id("puzzle-replay-next").click();
                lab.wait_until("the next move", || lab.id("puzzle-payoff").text() != shown);
            }
            assert_eq!(lab.find("[data-property][data-violated=true]").count(), 0, "{id}");
        }
        lab.id("puzzle-list").click();
        lab.find(format!("[data-finished=true] > [data-testid=library-puzzle-{id}]")).wait();
    }
    lab.assert_clean();
}

#[test]
fn moves_survive_undo_a_reload_and_a_visit_to_the_playground_and_fit_in_a_link() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    let moves = solution("figure-8");
    let (last, first) = moves.split_last().unwrap();
    open_puzzle(&lab, "figure-8");
    first.iter().for_each(|line| click_move(&lab, line));
    lab.id("board-undo").click();
    wait_for_moves(&lab, first.len() - 1);
    click_move(&lab, &first[first.len() - 1]);
    assert_eq!(lab.id("stage").attribute("data-lanes").as_deref(), Some("1"));
    let overflow =
        "const it = document.querySelector('.board'); return it.scrollWidth - it.clientWidth";
    assert_eq!(lab.eval(overflow), 0);
    lab.reload();
    wait_for_moves(&lab, first.len());
    lab.id("playground-button").click();
    lab.find("[data-board=false]").wait();
    assert_eq!(lab.exec_api("etcdctl put a 1").0, 0);
    lab.eval("history.back()");
    wait_for_moves(&lab, first.len());
    lab.id("puzzle-list").click();
    lab.id("library-puzzle-first-election").click();
    lab.find("[data-puzzle=first-election][data-verdict=open]").wait();
    lab.eval("history.back()");
    lab.id("library-puzzle-first-election").wait_until_visible();
    lab.eval("history.back()");
    wait_for_moves(&lab, first.len());
    click_move(&lab, last);
    lab.find("[data-verdict=won]").wait();
    lab.id("share-button").click();
    lab.id("share-link").wait();
    let link = lab.eval("return document.querySelector('[data-testid=share-link]').value");
    let link = link.as_str().unwrap();
    lab.clear_storage();
    lab.open("?seed=2");
    lab.open(&link[link.find('?').unwrap()..]);
    lab.find("[data-puzzle=figure-8][data-verdict=won]").wait();
    // Opening a solution is not solving the puzzle.
    lab.id("puzzle-list").click();
    lab.find("[data-finished=false] > [data-testid=library-puzzle-figure-8]").wait();
    lab.assert_clean();
}

#[test]
fn an_unknown_puzzle_leads_to_the_list() {
    let lab = LabPage::start();
    lab.open("?puzzle=nothing");
    lab.id("library-puzzle-figure-8").wait();
    assert!(lab.find(".banner").text().contains("There is no puzzle nothing."));
}

#[test]
fn the_playground_enters_manual_mode_and_always_shows_a_rule_that_is_off() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    let leader = user::wait_for_leader(&lab);

    lab.id("manual-on").click();
    wait_for_moves(&lab, 0);
    lab.id("board-rules").click();
    lab.find("[data-setting=confirm-reads]").click();
    lab.find("[data-testid=board-rules-off]:not([hidden])").wait();
    user::tab_to(&lab, &format!("[data-move^='lab put {leader} ']"));
    lab.type_keys(Key::Enter);
    wait_for_moves(&lab, 1);
    lab.find("[data-request='1'][data-state=pending]").wait();
    click_move(&lab, "lab deliver all");
    lab.find("[data-request='1'][data-state=done]").wait();
    lab.id("manual-off").click();
    lab.find("[data-board=false]").wait();
    assert_eq!(lab.exec_api("etcdctl get x --print-value-only"), (0, "1\n".into()));
    lab.wait_until("the bar", || {
        lab.find("[data-testid=manual-bar] > span").text() == "Rules switched off: confirm-reads."
    });
    lab.id("rules-restore").click();
    lab.id("manual-bar").wait_until_gone();
    lab.assert_clean();
}

#[test]
fn a_history_is_decided_by_moving_its_markers_or_by_saying_that_none_fits() {
    let lab = LabPage::start();
    let seed_with = |is_valid| (1..).find(|it| find_moments(&generate(*it)).is_some() == is_valid);
    for is_valid in [true, false] {
        let seed = seed_with(is_valid).unwrap();
        lab.open(&format!("?drill=linearizable&seed={seed}"));
        lab.id("history-check").click();
        lab.find(".histories:not([data-outcome]) .marked").wait();
        let history = generate(seed);
        for (at, slot) in find_moments(&history).into_iter().flatten().enumerate() {
            lab.eval(&format!("document.querySelector('[data-operation=\"{at}\"]').focus()"));
            lab.type_keys(Key::Home);
            (*history[at].slots().start()..slot).for_each(|_| lab.type_keys(Key::Right));
        }
        lab.id(if is_valid { "history-check" } else { "history-none" }).click();
        lab.find("[data-outcome=right]").wait();
    }
    lab.assert_clean();
}

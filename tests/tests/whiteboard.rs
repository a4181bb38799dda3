//! Browser tests of the whiteboard, its questions and the compact board.

use etcd_lab_tests::browser::{Key, LabPage};
use frame::board::whiteboard::{Answers, Question};
use serde_json::json;

use crate::gallery::find_overflows;
use crate::puzzles::{click_move, testid, wait_for, wait_for_moves};

const FIGURE_7: &str = "1,1,1,4,4,5,5,6,6,6,leader/1,1,1,4,4,5,5,6,6/1,1,1,4/1,1,1,4,4,5,5,6,6,6,6/\
                        1,1,1,4,4,5,5,6,6,6,7,7/1,1,1,4,4,4,4/1,1,1,2,2,2,3,3,3,3,3";

fn value(lab: &LabPage, id: &str) -> String {
    let value = lab.eval(&format!("return document.querySelector('{}').value", testid(id)));
    value.as_str().expect("a field").into()
}

fn wait_for_text(lab: &LabPage, text: &str) {
    wait_for(lab, &testid("whiteboard-text"));
    lab.wait_until(text, || value(lab, "whiteboard-text") == text);
}

fn open_link(lab: &LabPage, id: &str) {
    wait_for(lab, &testid(id));
    let link = value(lab, id);
    lab.open(&link[link.find('?').expect("a query")..]);
}

#[test]
fn logs_are_drawn_answered_and_played_and_survive_a_reload() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?logs=1%202+/+1+x");
    wait_for(&lab, &testid("whiteboard-error"));
    assert!(lab.text(&testid("whiteboard-error")).starts_with("Word 2 in the log of m2, 'x',"));
    lab.open("?logs=1+2/1+2/1");
    wait_for_text(&lab, "1 2 / 1 2 / 1");
    lab.click("[data-place=m3-2]");
    lab.click(&testid("whiteboard-term-up"));
    wait_for_text(&lab, "1 2 / 1 2 / 1 3");
    lab.click(&testid("whiteboard-hide"));
    wait_for(&lab, "[data-testid=whiteboard-verdict][hidden]");
    lab.reload();
    wait_for_text(&lab, "1 2 / 1 2 / 1 3");
    lab.click(&testid("whiteboard-make"));
    wait_for(&lab, &testid("question-link"));
    assert_eq!(lab.count(".logs .safe, .logs .chip"), 0);
    lab.click(&testid("whiteboard-hide"));
    lab.wait_until("no questions", || lab.count(&testid("question-link")) == 0);
    lab.click(&testid("whiteboard-hide"));
    wait_for(&lab, &testid("whiteboard-show-loss"));
    let answers = lab.text(&testid("whiteboard-answers"));
    assert!(answers.contains("Yes. m3 lacks it, and can win with the votes of m1."), "{answers}");
    lab.click(&testid("whiteboard-show-loss"));
    for moves in 0..3 {
        wait_for_moves(&lab, moves);
        lab.click(&testid("plan-next"));
    }
    wait_for_moves(&lab, 3);
    for (key, moves) in [(Key::Left, 2), (Key::Right, 3)] {
        lab.type_keys(key);
        wait_for_moves(&lab, moves);
    }
    assert_eq!([lab.count(".logs .term-2"), lab.count(".logs .replaced-term")], [0, 2]);
    lab.click(&testid("whiteboard-moves"));
    wait_for(&lab, ".board-member text.term-3");
    assert_eq!(lab.count(".board-member text.term-2"), 0);
    lab.eval("history.back()");
    wait_for_text(&lab, "1 2 / 1 2 / 1 3");
    lab.click("[data-place=m1-1]");
    lab.click(&testid("whiteboard-term-up"));
    wait_for(&lab, "[data-invariant=log-matching]");
    assert_eq!(lab.count("[data-testid=whiteboard-play]:disabled"), 1);
    lab.assert_clean();
}

#[test]
fn pasted_logs_get_a_history_and_only_certain_answers_are_marked() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?logs=S1:+1;+S2:+1,2;+S3:+1,3");
    wait_for_text(&lab, "S1: 1 / S2: 1 2 / S3: 1 3");
    wait_for(&lab, "[data-can-happen=yes]");
    lab.click(&testid("whiteboard-show-history"));
    let question = Question::from_id("logs-show_1_1-2_1-3").expect("a question");
    let count = question.to_puzzle().solution.len();
    for moves in 0..count {
        wait_for_moves(&lab, moves);
        lab.type_keys(Key::Right);
    }
    wait_for_moves(&lab, count);
    assert_eq!([1, 2, 3].map(|term| lab.count(&format!(".logs text.term-{term}"))), [3, 1, 1]);

    for (logs, outcome) in [("1-1_1-2_1-3", "right"), ("1-3-c1_1-3_2", "unmarked")] {
        lab.open(&format!("?puzzle=logs-violation_{logs}"));
        wait_for(&lab, "[data-option='0']");
        lab.click("[data-option='0']");
        lab.click(&testid("question-check"));
        wait_for(&lab, &format!("[data-testid=question][data-outcome={outcome}]"));
    }
    lab.assert_clean();
}

#[test]
fn a_link_to_a_moment_opens_in_a_tab_that_has_played_the_same_position() {
    let lab = LabPage::start();
    let link = include_str!("../stored/sessions/e466fabf/played.link").trim();
    let link = &link[link.find('?').unwrap()..];
    lab.open(link.split('#').next().unwrap());
    wait_for_moves(&lab, 0);
    click_move(&lab, "lab elect m1 m2");
    // Only the fragment changes, so the browser does not load the page again.
    lab.eval(&format!("location.hash = {}", json!(link.split('#').nth(1))));
    lab.wait_for("the link's leader", |state| state["members"][2]["role"] == "leader");
    lab.assert_clean();
}

#[test]
fn figure_7_fits_the_board_and_its_labels_stay_above_their_cells() {
    const MISALIGNED: &str = "
        const cells = [...document.querySelectorAll('.board-log > .log-grid')].filter((it) => it.checkVisibility());
        const rows = cells.length ? cells : [...document.querySelectorAll('.board-strip > .log-grid')];
        const edges = new Set(rows.map((it) => it.getBoundingClientRect()).map((it) => [it.left, it.right].map(Math.round).join()));
        const names = document.querySelectorAll('.board-strip .short-name').length;
        return [cells.length ? cells.length - 1 : names, edges.size - 1]";
    let lab = LabPage::start();
    for language in ["en", "de", "zh"] {
        lab.open(&format!("?logs={FIGURE_7}&language={language}"));
        wait_for(&lab, &testid("whiteboard-play"));
        for is_played in [false, true] {
            for (width, height) in [(390, 844), (1920, 1080), (1000, 700), (1366, 768)] {
                lab.resize(width, height);
                assert_eq!(find_overflows(&lab), [""; 0], "{language}, {width} px");
                assert!(!is_played || lab.eval(MISALIGNED) == json!([7, 0]), "{width} px");
            }
            if !is_played {
                lab.click(&testid("whiteboard-play"));
                wait_for_moves(&lab, 0);
            }
        }
        let bottom = |css: &str| {
            lab.eval(&format!(
                "return document.querySelector('{css}').getBoundingClientRect().bottom"
            ))
            .as_f64()
        };
        assert!(bottom(".board [data-member=m7]") <= bottom(".board-body"), "{language}");
    }
    lab.assert_clean();
}

#[test]
fn a_teachers_questions_are_assigned_and_answered_by_moves_or_as_impossible() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?logs=1,2/1,2/1");
    wait_for(&lab, &testid("whiteboard-make"));
    lab.click(&testid("whiteboard-make"));
    for (member, question) in [("m1", 1), ("m3", 2), ("m2", 2)] {
        if question == 2 {
            lab.eval("document.querySelector('dialog[open]').close()");
        }
        lab.click(&format!("[data-place={member}-0]"));
        lab.click(&format!("[data-question='{question}']"));
        lab.click(&testid("question-assign"));
        wait_for(&lab, &testid("assign-link"));
    }
    lab.wait_until("three items", || lab.count("[data-testid=assign-items] li") == 3);
    open_link(&lab, "assign-link");
    let open_item = |number: usize| {
        if lab.count("dialog[open]") == 0 {
            lab.click(&testid("assignment-button"));
        }
        wait_for(&lab, &format!("[data-testid=assignment-open-{number}]:enabled"));
        lab.click(&testid(&format!("assignment-open-{number}")));
    };
    wait_for(&lab, "dialog[open]");
    open_item(1);
    wait_for(&lab, "[data-option='0']");
    for (option, outcome) in [(0, "wrong"), (1, "right")] {
        lab.click(&format!("[data-option='{option}']"));
        lab.click(&testid("question-check"));
        wait_for(&lab, &format!("[data-testid=question][data-outcome={outcome}]"));
    }
    open_item(2);
    wait_for(&lab, &testid("puzzle-impossible"));
    lab.click(&testid("puzzle-impossible"));
    wait_for(&lab, &testid("puzzle-won"));
    open_item(3);
    wait_for(&lab, "[data-puzzle^=logs-elect-m2][data-verdict=open]");
    click_move(&lab, "lab elect m2 m3");
    wait_for(&lab, "[data-verdict=won]");
    lab.click(&testid("assignment-button"));
    let count = |outcome: &str| lab.count(&format!("[data-item] [data-outcome={outcome}]"));
    lab.wait_until("the outcomes", || [count("helped"), count("alone")] == [1, 2]);

    lab.click(&testid("assignment-name"));
    lab.type_keys("Ann");
    lab.click(&testid("assignment-hand-in"));
    wait_for(&lab, &testid("assignment-code"));
    let code = value(&lab, "assignment-code");
    lab.eval(&format!("sessionStorage.setItem('etcd-lab.results', '{code} mail')"));
    lab.open("?seed=2");
    for id in ["teach-button", "results-button", "results-by-step"] {
        wait_for(&lab, &testid(id));
        lab.click(&testid(id));
    }
    wait_for(&lab, &testid("results-answers"));
    let wrong = lab.text("[data-testid=results-answers] [data-right=false]");
    assert!(wrong.ends_with("m1") && lab.count("[data-right=true]") == 2, "{wrong}");
    lab.assert_clean();
}

#[test]
fn the_drill_gets_harder_and_counts_as_done() {
    let lab = LabPage::start();
    lab.open("?puzzle=logs-drill");
    for round in 0..8 {
        wait_for(&lab, "[data-testid=question]:not([data-outcome])");
        let id = lab.attribute(&testid("question"), "data-id").expect("an id");
        let question = Question::from_id(&id).expect("a question");
        assert_eq!(question.logs.0.len(), [3, 3, 5, 7][round / 2]);
        let (_, right) = draw::whiteboard::options(
            &Answers::new(&question.logs),
            question.kind,
            &draw::Language::default(),
        );
        right.iter().for_each(|option| lab.click(&format!("[data-option='{option}']")));
        lab.click(&testid("question-check"));
        wait_for(&lab, "[data-outcome=right]");
        lab.click(&testid("question-next"));
    }
    wait_for(&lab, "[data-testid=question-score].good");
    lab.assert_clean();
}

//! Browser tests of the whiteboard, its questions and the compact board.

use board::whiteboard::{Answers, Question};
use etcd_lab_tests::browser::{Key, LabPage};
use serde_json::json;

use crate::gallery::find_overflows;
use crate::puzzles::{click_move, wait_for_moves};

const FIGURE_7: &str = "1,1,1,4,4,5,5,6,6,6,leader/1,1,1,4,4,5,5,6,6/1,1,1,4/1,1,1,4,4,5,5,6,6,6,6/\
                        1,1,1,4,4,5,5,6,6,6,7,7/1,1,1,4,4,4,4/1,1,1,2,2,2,3,3,3,3,3";

fn wait_for_text(lab: &LabPage, text: &str) {
    lab.id("whiteboard-text").wait();
    lab.wait_until(text, || lab.id("whiteboard-text").value() == text);
}

fn open_link(lab: &LabPage, id: &str) {
    lab.id(id).wait();
    let link = lab.id(id).value();
    lab.open(&link[link.find('?').expect("a query")..]);
}

#[test]
fn logs_are_drawn_answered_and_played_and_survive_a_reload() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?logs=1%202+/+1+x");
    lab.id("whiteboard-error").wait();
    assert!(lab.id("whiteboard-error").text().starts_with("Word 2 in the log of m2, 'x',"));
    lab.open("?logs=1+2/1+2/1");
    wait_for_text(&lab, "1 2 / 1 2 / 1");
    lab.find("[data-place=m3-2]").click();
    lab.id("whiteboard-term-up").click();
    wait_for_text(&lab, "1 2 / 1 2 / 1 3");
    lab.id("whiteboard-hide").click();
    lab.find("[data-testid=whiteboard-verdict][hidden]").wait();
    lab.reload();
    wait_for_text(&lab, "1 2 / 1 2 / 1 3");
    lab.id("whiteboard-make").click();
    lab.id("question-link").wait();
    assert_eq!(lab.find(".logs .safe, .logs .chip").count(), 0);
    lab.id("whiteboard-hide").click();
    lab.id("question-link").wait_until_gone();
    lab.id("whiteboard-hide").click();
    lab.id("whiteboard-show-loss").wait();
    let answers = lab.id("whiteboard-answers").text();
    assert!(answers.contains("Yes. m3 lacks it, and can win with the votes of m1."), "{answers}");
    lab.id("whiteboard-show-loss").click();
    for moves in 0..3 {
        wait_for_moves(&lab, moves);
        lab.id("plan-next").click();
    }
    wait_for_moves(&lab, 3);
    for (key, moves) in [(Key::Left, 2), (Key::Right, 3)] {
        lab.type_keys(key);
        wait_for_moves(&lab, moves);
    }
    assert_eq!(
        [lab.find(".logs .term-2").count(), lab.find(".logs .replaced-term").count()],
        [0, 2]
    );
    lab.id("whiteboard-moves").click();
    lab.find(".board-member text.term-3").wait();
    assert_eq!(lab.find(".board-member text.term-2").count(), 0);
    lab.eval("history.back()");
    wait_for_text(&lab, "1 2 / 1 2 / 1 3");
    lab.find("[data-place=m1-1]").click();
    lab.id("whiteboard-term-up").click();
    lab.find("[data-invariant=log-matching]").wait();
    assert_eq!(lab.find("[data-testid=whiteboard-play]:disabled").count(), 1);
    lab.assert_clean();
}

#[test]
fn pasted_logs_get_a_history_and_only_certain_answers_are_marked() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?logs=S1:+1;+S2:+1,2;+S3:+1,3");
    wait_for_text(&lab, "S1: 1 / S2: 1 2 / S3: 1 3");
    lab.find("[data-can-happen=yes]").wait();
    lab.id("whiteboard-show-history").click();
    let question = Question::from_id("logs-show_1_1-2_1-3").expect("a question");
    let count = question.to_puzzle().solution.len();
    for moves in 0..count {
        wait_for_moves(&lab, moves);
        lab.type_keys(Key::Right);
    }
    wait_for_moves(&lab, count);
    assert_eq!(
        [1, 2, 3].map(|term| lab.find(format!(".logs text.term-{term}")).count()),
        [3, 1, 1]
    );

    for (logs, outcome) in [("1-1_1-2_1-3", "right"), ("1-3-c1_1-3_2", "unmarked")] {
        lab.open(&format!("?puzzle=logs-violation_{logs}"));
        lab.find("[data-option='0']").wait();
        lab.find("[data-option='0']").click();
        lab.id("question-check").click();
        lab.find(format!("[data-testid=question][data-outcome={outcome}]")).wait();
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
    for language in test_support::sample(["en", "de", "zh"], 3) {
        lab.open(&format!("?logs={FIGURE_7}&language={language}"));
        lab.id("whiteboard-play").wait();
        for is_played in [false, true] {
            for (width, height) in [(390, 844), (1920, 1080), (1000, 700), (1366, 768)] {
                lab.resize(width, height);
                assert_eq!(find_overflows(&lab), [""; 0], "{language}, {width} px");
                assert!(!is_played || lab.eval(MISALIGNED) == json!([7, 0]), "{width} px");
            }
            if !is_played {
                lab.id("whiteboard-play").click();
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
    for (member, question) in [("m1", 1), ("m3", 2), ("m2", 2)] {
        if question == 2 {
            lab.eval("history.back()");
            lab.id("library").wait_until_gone();
        }
        lab.id("whiteboard-make").click();
        lab.find(format!("[data-place={member}-0]")).click();
        lab.find(format!("[data-question='{question}']")).click();
        lab.id("question-assign").click();
        lab.id("assign-link").wait();
    }
    lab.wait_until("three items", || lab.find("[data-testid=assign-items] li").count() == 3);
    open_link(&lab, "assign-link");
    let open_item = |number: usize| {
        if lab.find("dialog[open]").count() == 0 {
            lab.id("assignment-button").click();
        }
        lab.find(format!("[data-testid=assignment-open-{number}]:enabled")).wait();
        lab.id(&format!("assignment-open-{number}")).click();
    };
    lab.find("dialog[open]").wait();
    open_item(1);
    lab.find("[data-option='0']").wait();
    for (option, outcome) in [(0, "wrong"), (1, "right")] {
        lab.find(format!("[data-option='{option}']")).click();
        lab.id("question-check").click();
        lab.find(format!("[data-testid=question][data-outcome={outcome}]")).wait();
    }
    open_item(2);
    lab.id("puzzle-impossible").wait();
    lab.id("puzzle-impossible").click();
    lab.id("puzzle-won").wait();
    open_item(3);
    lab.find("[data-puzzle^=logs-elect-m2][data-verdict=open]").wait();
    click_move(&lab, "lab elect m2 m3");
    lab.find("[data-verdict=won]").wait();
    lab.id("assignment-button").click();
    let count = |outcome: &str| lab.find(format!("[data-item] [data-outcome={outcome}]")).count();
    lab.wait_until("the outcomes", || [count("helped"), count("alone")] == [1, 2]);

    lab.id("assignment-name").click();
    lab.type_keys("Ann");
    lab.id("assignment-hand-in").click();
    lab.id("assignment-code").wait();
    let code = lab.id("assignment-code").value();
    lab.eval(&format!("sessionStorage.setItem('etcd-lab.results', '{code} mail')"));
    lab.open("?seed=2");
    for id in ["teach-button", "results-button", "results-by-step"] {
        lab.id(id).wait();
        lab.id(id).click();
    }
    lab.id("results-answers").wait();
    let wrong = lab.find("[data-testid=results-answers] [data-right=false]").text();
    assert!(wrong.ends_with("m1") && lab.find("[data-right=true]").count() == 2, "{wrong}");
    lab.assert_clean();
}

#[test]
fn the_drill_gets_harder_and_counts_as_done() {
    let lab = LabPage::start();
    lab.open("?puzzle=logs-drill");
    for round in 0..8 {
        lab.find("[data-testid=question]:not([data-outcome])").wait();
        let id = lab.id("question").attribute("data-id").expect("an id");
        let question = Question::from_id(&id).expect("a question");
        assert_eq!(question.logs.0.len(), [3, 3, 5, 7][round / 2]);
        let (_, right) = draw::whiteboard::options(
            &Answers::new(&question.logs),
            question.kind,
            &primitives::Language::default(),
        );
        right.iter().for_each(|option| lab.find(format!("[data-option='{option}']")).click());
        lab.id("question-check").click();
        lab.find("[data-outcome=right]").wait();
        lab.id("question-next").click();
    }
    lab.find("[data-testid=question-score].good").wait();
    lab.assert_clean();
}

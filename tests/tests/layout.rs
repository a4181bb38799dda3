//! Browser tests of the page's frame: the first screen, the two layouts, detail tabs, maximising
//! and menus.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::locator::testid;
use etcd_lab_tests::user::{enter_ok, has_focus, wait_for_echo, wait_for_leader};
use serde_json::json;

/// An element's left, top, right and bottom edges. All are 0 if it is hidden.
fn element_edges(lab: &LabPage, css: &str) -> [f64; 4] {
    let script = format!(
        "const box = document.querySelector({})?.getBoundingClientRect() ?? new DOMRect();
         return [box.left, box.top, box.right, box.bottom]",
        json!(css)
    );
    serde_json::from_value(lab.eval(&script)).expect("four numbers")
}

fn width(lab: &LabPage, css: &str) -> f64 {
    let [left, _, right, _] = element_edges(lab, css);
    right - left
}

/// Whether a click on the middle of the element would reach it.
fn is_clickable(lab: &LabPage, id: &str) -> bool {
    let [left, top, right, bottom] = element_edges(lab, &testid(id));
    let script = format!(
        "return !!document.elementFromPoint({}, {})?.closest({})",
        (left + right) / 2.0,
        (top + bottom) / 2.0,
        json!(testid(id))
    );
    lab.eval(&script) == json!(true)
}

#[test]
fn the_first_screen_says_what_this_is_and_has_its_controls_in_sight() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("");
    wait_for_leader(&lab);
    let welcome = lab.id("welcome").text();
    assert!(welcome.contains("etcd cluster in your browser") && welcome.contains("Kubernetes"));
    let controls = "playground-button lessons-button drills-button teach-button library-search \
                    share-button header-more door-button more-tabs kill-leader split side-members \
                    side-log side-keys welcome-story welcome-lessons invite-close";
    for control in controls.split_whitespace() {
        assert!(is_clickable(&lab, control), "{control}");
    }
    let image =
        lab.find("meta[property='og:image']").attribute("content").expect("a preview image");
    assert_eq!(
        lab.await_promise("fetch(args[0]).then((r) => r.ok)", vec![json!(image)]),
        json!(true)
    );

    lab.id("invite-close").click();
    lab.id("welcome").wait_until_gone();
    lab.open("");
    assert_eq!(lab.id("welcome").count(), 0, "it stays closed on the next visit");
    lab.assert_clean();
}

fn panes_can_be_rearranged_and_a_detail_tab_never_hides_the_diagram(lab: &LabPage) {
    let stage = testid("stage");
    let terminal = testid("terminal");
    assert!(element_edges(lab, &stage)[2] <= element_edges(lab, &terminal)[0], "side by side");
    lab.id("side-log").click();
    lab.wait_until("the log", || width(lab, ".details") > 0.0);
    assert!(
        element_edges(lab, ".picture")[3] <= element_edges(lab, ".details")[1],
        "the log is below"
    );
    assert!(is_clickable(lab, "member"));
    let place = element_edges(lab, &terminal);
    for tab in ["side-members", "side-inside", "side-metrics", "side-log"] {
        lab.id(tab).click();
        lab.id(tab).and("[aria-pressed=true]").wait();
        assert_eq!(element_edges(lab, &terminal), place, "{tab}");
    }

    lab.id("layout").click();
    lab.wait_until("a wide terminal", || width(lab, &terminal) > 1300.0);
    assert!(
        element_edges(lab, &stage)[3] <= element_edges(lab, &terminal)[1],
        "one above the other"
    );
    assert!(
        element_edges(lab, ".picture")[2] <= element_edges(lab, ".details")[0],
        "the log is beside"
    );
    lab.id("view-cluster").click();
    lab.wait_until("no detail tab", || width(lab, ".details") == 0.0);

    lab.id("maximise-terminal").click();
    lab.wait_until("only the terminal", || width(lab, &stage) == 0.0);
    assert_eq!(enter_ok(lab, "etcdctl put name Alice"), "OK\n");
    lab.id("maximise-terminal").click();
    lab.wait_until("both panes", || width(lab, &stage) > 0.0);
    lab.id("maximise-stage").click();
    lab.wait_until("only the diagram", || width(lab, &terminal) == 0.0);
    lab.type_keys("/");
    lab.wait_until("the terminal, to type in", || has_focus(lab, &testid("console-input")));
}

fn a_menu_closes_after_a_choice_on_escape_and_on_a_click_elsewhere(lab: &LabPage) {
    let open = || lab.find("details.menu[open]").count();
    lab.id("speed").click();
    lab.find("details.menu[open] button:nth-child(4)").click();
    wait_for_echo(lab, "lab speed 5");
    assert_eq!(open(), 0);
    lab.wait_until("the new speed", || lab.id("speed").text() == "5\u{d7}");

    lab.id("step").click();
    lab.id("more-tabs").click();
    assert_eq!(open(), 1, "opening one menu closes the other");
    lab.type_keys(Key::Escape);
    assert_eq!((open(), has_focus(lab, &testid("more-tabs"))), (0, true));
    lab.id("step").click();
    lab.find("header h1").click();
    assert_eq!(open(), 0);
}

#[test]
fn menus_and_panes_open_and_close() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    wait_for_leader(&lab);
    a_menu_closes_after_a_choice_on_escape_and_on_a_click_elsewhere(&lab);
    panes_can_be_rearranged_and_a_detail_tab_never_hides_the_diagram(&lab);
    lab.assert_clean();
}

#[test]
fn a_hidden_tab_keeps_time_and_answers_commands() {
    let lab = LabPage::start_animated();
    lab.open("?seed=1");
    wait_for_leader(&lab);
    // A hidden tab gets no animation frames, so the conductor runs in occasional batches.
    lab.eval("window.requestAnimationFrame = () => 0");
    let before_ms = lab.state()["time_ms"].as_u64().expect("a time");
    std::thread::sleep(std::time::Duration::from_millis(2500));
    assert_eq!(lab.exec_api("etcdctl put name Alice"), (0, "OK\n".to_owned()));
    let after_ms = lab.state()["time_ms"].as_u64().expect("a time");
    assert!(after_ms > before_ms + 1000, "virtual time stopped: {before_ms} to {after_ms} ms");
}

#[test]
fn a_pane_chosen_during_a_lessons_set_up_stays_shown_on_a_phone() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    lab.goto("?lesson=v1&step=end");
    lab.id("quiz-option").wait();
    lab.find("nav.tabs button:last-child").click();
    lab.id("lesson-reset-step").wait_until_gone();
    assert_eq!(lab.find("nav.tabs button:last-child[aria-current]").count(), 1);
    lab.assert_clean();
}

#[test]
fn the_front_page_has_one_first_step_and_resumes_a_returning_learner() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("");
    wait_for_leader(&lab);
    let visible = |css: &str| {
        let script = format!(
            "return [...document.querySelectorAll('{css}')]
                 .filter((it) => it.checkVisibility() && !it.closest('svg, .unseen'))
                 .map((it) => it.dataset.testid ?? it.textContent)"
        );
        serde_json::from_value::<Vec<String>>(lab.eval(&script)).expect("names")
    };
    assert_eq!(visible("button.primary"), ["welcome-story"]);
    let controls = visible("button, select, summary, input, textarea, a[href]");
    assert!(controls.len() <= 27, "{} controls: {controls:?}", controls.len());

    lab.id("welcome-lessons").click();
    lab.wait_until("the home", || {
        lab.find("[data-testid=home-lesson][data-lesson=v1]").count() == 1
    });
    lab.id("home-continue").click();
    crate::lessons::wait_for_step(&lab, "put");
    lab.id("lesson-skip").click();
    crate::lessons::wait_for_step(&lab, "get");
    for query in ["?view=simple", ""] {
        lab.open(query);
        crate::lessons::wait_for_step(&lab, "get");
    }
    lab.assert_clean();
}

#[test]
fn a_command_is_tapped_together_on_a_touch_screen() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    lab.call_cdp("Emulation.setTouchEmulationEnabled", json!({"enabled": true}));
    lab.open("?lesson=v1");
    crate::lessons::wait_for_step(&lab, "put");
    lab.find("nav.tabs button:last-child").click();
    for word in ["etcdctl", "put", "name", "Alice"] {
        let tap = format!(
            "const word = [...document.querySelectorAll('[data-testid=word]')]
                 .find((it) => it.textContent === '{word}' && it.checkVisibility());
             word?.click();
             return !!word"
        );
        lab.wait_until(word, || lab.eval(&tap) == json!(true));
    }
    lab.id("words-run").click();
    lab.wait_until("the pass", || crate::lessons::has_passed(&lab));
    assert_eq!(lab.find("#console-input").attribute("inputmode").as_deref(), Some("none"));
    lab.id("words-keyboard").click();
    lab.wait_until("the keyboard", || lab.find("#console-input").attribute("inputmode").is_none());
    lab.assert_clean();
}

#[test]
fn a_phone_shows_all_of_a_bets_answers_and_the_diagram_that_the_text_points_at() {
    let lab = LabPage::start();
    lab.resize(390, 664);
    lab.open("?lesson=v1");
    crate::lessons::wait_for_step(&lab, "put");
    let covered =
        "return [...document.querySelectorAll('[data-testid=predict-option]')].filter((it) => {
        const { left, bottom } = it.getBoundingClientRect();
        return !it.contains(document.elementFromPoint(left + 20, bottom - 4));
    }).length";
    lab.id("predict-option").wait();
    assert_eq!(lab.eval(covered), 0);
    lab.wait_until("the diagram", || is_clickable(&lab, "member"));
}

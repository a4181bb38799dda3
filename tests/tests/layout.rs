//! Browser tests of the page's frame: the first screen, the two layouts, detail tabs, maximising
//! and menus.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::{enter_ok, has_focus, wait_for_echo, wait_for_leader};
use serde_json::json;

fn testid_selector(testid: &str) -> String {
    format!("[data-testid={testid}]")
}

/// An element's left, top, right and bottom edges. All are 0 if it is hidden.
fn element_edges(lab: &LabPage, css: &str) -> [f64; 4] {
    let script = format!(
        "const box = document.querySelector({}).getBoundingClientRect();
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
fn is_clickable(lab: &LabPage, testid: &str) -> bool {
    let [left, top, right, bottom] = element_edges(lab, &testid_selector(testid));
    let script = format!(
        "return !!document.elementFromPoint({}, {})?.closest({})",
        (left + right) / 2.0,
        (top + bottom) / 2.0,
        json!(testid_selector(testid))
    );
    lab.eval(&script) == json!(true)
}

#[test]
fn the_first_screen_says_what_this_is_and_keeps_its_old_controls_clickable() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("");
    wait_for_leader(&lab);
    let welcome = lab.text(&testid_selector("welcome"));
    assert!(welcome.contains("etcd cluster in your browser") && welcome.contains("Kubernetes"));
    lab.wait_until("the first lesson", || lab.count(&testid_selector("invite")) == 1);
    let controls = "lessons-button drills-button cheats-button honest-button door-button profile \
                    language switch-completion switch-teacher kill-leader split heal-all again \
                    hold-play present side-members side-log side-keys side-events invite \
                    invite-close offer-take offer-close";
    for control in controls.split_whitespace() {
        assert!(is_clickable(&lab, control), "{control}");
    }
    let image = lab.attribute("meta[property='og:image']", "content").expect("a preview image");
    assert_eq!(
        lab.await_promise("fetch(args[0]).then((r) => r.ok)", vec![json!(image)]),
        json!(true)
    );

    lab.click(&testid_selector("invite-close"));
    lab.wait_until("no welcome strip", || lab.count(&testid_selector("welcome")) == 0);
    lab.open("");
    assert_eq!(lab.count(&testid_selector("welcome")), 0, "it stays closed on the next visit");
    lab.assert_clean();
}

fn panes_can_be_rearranged_and_a_detail_tab_never_hides_the_diagram(lab: &LabPage) {
    let stage = testid_selector("stage");
    let terminal = testid_selector("terminal");
    assert!(element_edges(lab, &stage)[2] <= element_edges(lab, &terminal)[0], "side by side");
    lab.click(&testid_selector("side-log"));
    lab.wait_until("the log", || width(lab, ".details") > 0.0);
    assert!(
        element_edges(lab, ".picture")[3] <= element_edges(lab, ".details")[1],
        "the log is below"
    );
    assert!(is_clickable(lab, "member"));

    lab.click(&testid_selector("layout"));
    lab.wait_until("a wide terminal", || width(lab, &terminal) > 1300.0);
    assert!(
        element_edges(lab, &stage)[3] <= element_edges(lab, &terminal)[1],
        "one above the other"
    );
    assert!(
        element_edges(lab, ".picture")[2] <= element_edges(lab, ".details")[0],
        "the log is beside"
    );
    lab.click(&testid_selector("view-cluster"));
    lab.wait_until("no detail tab", || width(lab, ".details") == 0.0);

    lab.click(&testid_selector("maximise-terminal"));
    lab.wait_until("only the terminal", || width(lab, &stage) == 0.0);
    assert_eq!(enter_ok(lab, "etcdctl put name Alice"), "OK\n");
    lab.click(&testid_selector("maximise-terminal"));
    lab.wait_until("both panes", || width(lab, &stage) > 0.0);
    lab.click(&testid_selector("maximise-stage"));
    lab.wait_until("only the diagram", || width(lab, &terminal) == 0.0);
    lab.type_keys("/");
    lab.wait_until("the terminal, to type in", || {
        has_focus(lab, &testid_selector("console-input"))
    });
}

fn a_menu_closes_after_a_choice_on_escape_and_on_a_click_elsewhere(lab: &LabPage) {
    let open = || lab.count("details.menu[open]");
    lab.click(&testid_selector("speed"));
    lab.click("details.menu[open] button:nth-child(4)");
    wait_for_echo(lab, "lab speed 5");
    assert_eq!(open(), 0);
    lab.wait_until("the new speed", || lab.text(&testid_selector("speed")) == "5\u{d7}");

    lab.click(&testid_selector("step"));
    lab.click(&testid_selector("more"));
    assert_eq!(open(), 1, "opening one menu closes the other");
    lab.type_keys(Key::Escape);
    assert_eq!((open(), has_focus(lab, &testid_selector("more"))), (0, true));
    lab.click(&testid_selector("step"));
    lab.click("header h1");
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
    lab.wait_until("the quiz", || lab.count("[data-testid=quiz-option]") > 0);
    lab.click("nav.tabs button:has(+ .reveal)");
    lab.wait_until("the end of the set-up", || lab.count("[data-testid=lesson-reset-step]") == 0);
    assert_eq!(lab.count("nav.tabs button:has(+ .reveal)[aria-current]"), 1);
    lab.assert_clean();
}

#[test]
fn the_simple_view_has_one_first_step_and_resumes_a_returning_learner() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?view=simple&profile=3.7");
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

    lab.click(&testid_selector("welcome-lessons"));
    lab.wait_until("the home", || lab.count("[data-testid=home-lesson][data-lesson=v1]") == 1);
    lab.click(&testid_selector("home-continue"));
    crate::lessons::wait_for_step(&lab, "put");
    lab.click(&testid_selector("lesson-skip"));
    crate::lessons::wait_for_step(&lab, "get");
    for query in ["?view=simple&profile=3.7", ""] {
        lab.open(query);
        crate::lessons::wait_for_step(&lab, "get");
        assert_eq!(lab.attribute(".page", "data-view").as_deref(), Some("simple"));
    }
    lab.assert_clean();
}

#[test]
fn a_command_is_tapped_together_on_a_touch_screen() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    lab.call_cdp("Emulation.setTouchEmulationEnabled", json!({"enabled": true}));
    lab.open("?lesson=v1&view=simple");
    crate::lessons::wait_for_step(&lab, "put");
    lab.click("nav.tabs button:has(+ .reveal)");
    for word in ["etcdctl", "put", "name", "Alice"] {
        let tap = format!(
            "const word = [...document.querySelectorAll('[data-testid=word]')]
                 .find((it) => it.textContent === '{word}' && it.checkVisibility());
             word?.click();
             return !!word"
        );
        lab.wait_until(word, || lab.eval(&tap) == json!(true));
    }
    lab.click(&testid_selector("words-run"));
    lab.wait_until("the pass", || crate::lessons::has_passed(&lab));
    assert_eq!(lab.attribute("#console-input", "inputmode").as_deref(), Some("none"));
    lab.click(&testid_selector("words-keyboard"));
    lab.wait_until("the keyboard", || lab.attribute("#console-input", "inputmode").is_none());
    lab.assert_clean();
}

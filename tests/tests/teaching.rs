//! Browser tests of assignments, their results and the presenter window.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::enter_ok;
use serde_json::{Value, json};

/// A sample of the first version of the result format.
fn sample_result(name: &str) -> Value {
    let root = std::env::var("CARGO_MANIFEST_DIR").expect("cargo sets it");
    json!(
        std::fs::read_to_string(format!("{root}/stored/assignments/1583e09f/{name}"))
            .expect("a sample")
    )
}

fn testid_selector(testid: &str) -> String {
    format!("[data-testid={testid}]")
}

fn wait_for_element(lab: &LabPage, css: &str) {
    lab.wait_until(css, || lab.count(css) > 0);
}

fn click(lab: &LabPage, testid: &str) {
    wait_for_element(lab, &testid_selector(testid));
    lab.click(&testid_selector(testid));
}

fn field_value(lab: &LabPage, testid: &str) -> String {
    wait_for_element(lab, &testid_selector(testid));
    let value =
        lab.eval(&format!("return document.querySelector('{}').value", testid_selector(testid)));
    value.as_str().expect("a value").into()
}

/// The value of an attribute for each matching element.
fn attributes(lab: &LabPage, css: &str, name: &str) -> Value {
    lab.eval(&format!(
        "return [...document.querySelectorAll('{css}')].map(it => it.getAttribute('{name}'))"
    ))
}

/// Assigns the first matching item with a limit of 7 minutes and no hints, and opens the link.
fn assign_and_join(lab: &LabPage, item: &str) {
    click(lab, "teach-button");
    click(lab, "assign-button");
    wait_for_element(lab, item);
    click(lab, "assign-limit");
    lab.type_keys("7");
    click(lab, "assign-hints");
    lab.click(item);
    let link = field_value(lab, "assign-link");
    lab.open(&link[link.find('?').expect("a query")..]);
    wait_for_element(lab, "dialog[open] [data-testid=assignment-open-1]");
    assert_eq!(lab.text("dialog[open] [role=timer]"), "7:00 left");
}

#[test]
fn an_assignment_counts_only_unaided_work_within_its_time() {
    let lab = LabPage::start();
    let open_step =
        |step: &str| wait_for_element(&lab, &format!("[data-step={step}] [data-met=false]"));
    lab.open("?lesson=v1&step=get");
    open_step("get");
    enter_ok(&lab, "etcdctl get name");
    wait_for_element(&lab, "[data-passed=true]");
    assign_and_join(&lab, &testid_selector("assign-v1"));
    click(&lab, "assignment-open-1");
    open_step("put");
    lab.reload();
    open_step("put");
    let help = ["lesson-hint", "lesson-show", "lesson-skip", "lesson-print"]
        .map(testid_selector)
        .join(", ");
    assert_eq!(lab.count(&format!("{help}, .handout .solutions")), 0);
    click(&lab, "present");
    wait_for_element(&lab, &testid_selector("present-bar"));
    lab.type_keys(Key::Right);
    lab.type_keys(Key::Escape);
    wait_for_element(&lab, "[data-presenting=false]");
    // The presenter's key would have made this a step with help.
    enter_ok(&lab, "etcdctl put name Alice");
    click(&lab, "lesson-next");
    open_step("get");
    lab.eval("const now = Date.now; Date.now = () => now() + 8 * 60000");
    wait_for_element(&lab, "dialog[open] [data-testid=assignment-name]");
    lab.exec_api("etcdctl get name");
    wait_for_element(&lab, "[data-step=get][data-passed=true]");
    click(&lab, "assignment-name");
    lab.type_keys("A");
    let code = field_value(&lab, "assignment-code");
    click(&lab, "assignment-leave");
    lab.wait_until("no assignment", || lab.count(&testid_selector("assignment-bar")) == 0);
    click(&lab, "teach-button");
    click(&lab, "results-button");
    wait_for_element(&lab, &testid_selector("results-paste"));
    lab.clear_and_type(
        &testid_selector("results-paste"),
        &format!("Hi,\n> {}\n> {} Bye", &code[..40], &code[40..]),
    );
    click(&lab, "results-add");
    wait_for_element(&lab, "[data-testid=results-row][data-name=A]");
    let outcomes = attributes(&lab, "[data-name=A] [data-outcome]", "data-outcome");
    assert_eq!([&outcomes[0], &outcomes[1]], [&json!("alone"), &json!("not-done")]);
    assert!(lab.text("[data-name=A]").contains("7:00"));
    lab.assert_clean();
}

#[test]
fn an_assigned_exam_runs_with_the_assignments_limit() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    assign_and_join(&lab, "[data-testid^=assign-exam-]");
    click(&lab, "assignment-open-1");
    wait_for_element(&lab, "[data-testid=exam][data-phase=ready]");
    assert_eq!(lab.text(&testid_selector("exam-clock")), "7:00");
    click(&lab, "exam-start");
    wait_for_element(&lab, "[data-testid=exam][data-phase=running]");
    lab.eval("const now = Date.now; Date.now = () => now() + 8 * 60000");
    wait_for_element(&lab, "[data-testid=exam][data-phase=ended]");
    wait_for_element(&lab, "dialog[open] [data-testid=assignment-name]");
    assert!(lab.text(&testid_selector("assignment-item-1")).contains("0 of 100 points"));
    assert_eq!(lab.count(&testid_selector("exam-retake")), 0);
}

#[test]
fn a_second_learner_starts_afresh_and_the_first_finds_their_result_by_name() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    assign_and_join(&lab, &testid_selector("assign-v1"));
    let link = lab.eval("return location.search").as_str().expect("a query").to_string();
    let hand_in_as = |name: &str| {
        click(&lab, "assignment-open-1");
        wait_for_element(&lab, "[data-step=put] [data-met=false]");
        click(&lab, "assignment-button");
        click(&lab, "assignment-name");
        lab.type_keys(name);
        click(&lab, "assignment-hand-in");
        field_value(&lab, "assignment-code")
    };
    let first = hand_in_as("Ann");
    // A write that the browser refuses is not reported as a copy.
    lab.eval("navigator.clipboard.writeText = () => (window.asked = Promise.reject(new Error()))");
    click(&lab, "assignment-copy");
    lab.await_promise("asked.catch(() => new Promise((go) => setTimeout(go, 200, true)))", vec![]);
    assert_eq!(lab.text(&testid_selector("assignment-copy")), "Copy code");
    click(&lab, "assignment-leave");
    lab.open(&link);
    wait_for_element(&lab, "dialog[open] [data-testid=assignment-open-1]");
    assert_eq!(field_value(&lab, "assignment-name"), "");
    assert_eq!(lab.count(&testid_selector("assignment-code")), 0);
    let second = hand_in_as("Bo");
    assert_ne!(first, second);
    click(&lab, "assignment-new-learner");
    lab.wait_until("a fresh start", || lab.count(&testid_selector("assignment-code")) == 0);
    click(&lab, "assignment-earlier");
    for (name, code) in [("ann", first), ("Bo", second)] {
        lab.clear_and_type(&testid_selector("assignment-earlier-name"), name);
        click(&lab, "assignment-earlier-open");
        lab.wait_until(name, || field_value(&lab, "assignment-code") == code);
    }
    lab.assert_clean();
}

#[test]
fn a_hundred_dropped_files_make_a_table_and_bad_ones_are_named() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    click(&lab, "teach-button");
    wait_for_element(&lab, &testid_selector("results-button"));
    let script = "(async () => {
        const [codes, mail] = [args[0].trim().split('\\n'), args[1]];
        const altered = codes[1].replace(/(.{50})(.)/, (_, head, it) => head + (it == 'A' ? 'B' : 'A'));
        const bad = [codes[0], altered, codes[2].slice(0, 60), 'Hello', new Uint8Array(3 << 20), mail];
        const dataTransfer = new DataTransfer();
        [...codes, ...bad].forEach((it, at) => dataTransfer.items.add(new File([it], at + '.txt')));
        const drop = () => new DragEvent('drop', {dataTransfer, bubbles: true, cancelable: true});
        document.querySelector('.library').dispatchEvent(drop());
        const create = URL.createObjectURL;
        URL.createObjectURL = blob => create(window.saved = blob);
        HTMLAnchorElement.prototype.click = () => {};
    })()";
    lab.await_promise(script, vec![sample_result("class.txt"), sample_result("mail.txt")]);
    lab.wait_until("the rows", || lab.count(&testid_selector("results-row")) == 101);
    let reasons =
        ["duplicate", "altered", "truncated", "not-a-result", "too-large", "other-assignment"];
    assert_eq!(attributes(&lab, "[data-reason]", "data-reason"), json!(reasons));
    assert_eq!(lab.text("[data-reason=duplicate]"), "100.txt is a duplicate of 0.txt.");
    click(&lab, "results-csv");
    let csv = lab.await_promise("saved.text()", vec![]);
    let lines: Vec<&str> = csv.as_str().expect("a text").lines().collect();
    assert!(lines.len() == 102 && lines[1].starts_with("\"'=1+1\","), "{:?}", &lines[..2]);
    lab.reload();
    click(&lab, "teach-button");
    click(&lab, "results-button");
    lab.wait_until("the rows again", || lab.count(&testid_selector("results-row")) == 101);
    lab.assert_clean();
}

#[test]
fn results_are_read_from_a_zip_file_a_mail_and_html() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    click(&lab, "teach-button");
    wait_for_element(&lab, &testid_selector("results-button"));
    let root = std::env::var("CARGO_MANIFEST_DIR").expect("cargo sets it");
    let read = |name: &str| {
        std::fs::read(format!("{root}/../crates/course/classroom/tests/data/{name}")).unwrap()
    };
    let mut files =
        ["moodle.zip", "attach.eml", "onlinetext.html"].map(|it| (it, read(it))).to_vec();
    files.push(("cut.zip", read("moodle.zip")[..1000].to_vec()));
    let script = "(async () => {
        const dataTransfer = new DataTransfer();
        for (const [name, bytes] of args[0]) dataTransfer.items.add(new File([new Uint8Array(bytes)], name));
        const drop = new DragEvent('drop', {dataTransfer, bubbles: true, cancelable: true});
        document.querySelector('.library').dispatchEvent(drop);
    })()";
    lab.await_promise(script, vec![json!(files)]);
    lab.wait_until("the rows", || lab.count(&testid_selector("results-row")) == 7);
    // The mail and the HTML each repeat a result of the zip file.
    let reasons = ["duplicate", "duplicate", "damaged-archive"];
    assert_eq!(attributes(&lab, "[data-reason]", "data-reason"), json!(reasons));
    assert_eq!(lab.text("[data-reason=duplicate] b"), "attach.eml/r.txt");
    lab.assert_clean();
}

#[test]
fn the_presenter_window_drives_the_lesson_and_a_blocked_one_is_reported() {
    let lab = LabPage::start();
    lab.open("?lesson=v1");
    wait_for_element(&lab, "[data-step=put] [data-met=false]");
    click(&lab, "present");
    lab.eval("window.realOpen = window.open; window.open = () => null");
    click(&lab, "presenter-button");
    wait_for_element(&lab, ".banner .notice");
    assert!(lab.text(".banner .notice").contains("pop-ups"));
    lab.eval("window.open = (...args) => window.second = realOpen(...args)");
    click(&lab, "presenter-button");
    let find = |testid: &str| {
        format!("window.second?.document.querySelector('{}')", testid_selector(testid))
    };
    let wait_for_text = |testid: &str, text: &str| {
        lab.wait_until(text, || lab.eval(&format!("return {}?.textContent", find(testid))) == text);
    };
    wait_for_text("presenter-solution", "etcdctl put name Alice");
    wait_for_text("presenter-next", "Next: run the solution");
    let press = format!("const it = {}; it.click(); return it.textContent", find("presenter-next"));
    lab.wait_until("the step's last slide", || lab.eval(&press) == "Next: go to the next step");
    wait_for_element(&lab, "[data-lesson=v1][data-step=get]");
    wait_for_text("presenter-solution", "etcdctl get name");
    assert_eq!(lab.eval("return typeof second.etcdlab"), "undefined");
    lab.reload();
    wait_for_element(&lab, "[data-presenting=true]");
    lab.eval("window.second = open('', 'etcd-lab-presenter')");
    wait_for_text("presenter-solution", "etcdctl get name");
    lab.eval("second.close()");
    lab.assert_clean();
}

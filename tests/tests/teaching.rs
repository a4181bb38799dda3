//! Browser tests of assignments, their results and the presenter window.

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::locator::testid;
use etcd_lab_tests::user::enter_ok;
use etcd_lab_tests::user::{choose_file, download};
use serde_json::{Value, json};

/// A sample of the first version of the result format.
fn sample_result(name: &str) -> Value {
    let root = std::env::var("CARGO_MANIFEST_DIR").expect("cargo sets it");
    json!(
        std::fs::read_to_string(format!("{root}/stored/assignments/1583e09f/{name}"))
            .expect("a sample")
    )
}

/// The value of an attribute for each matching element.
fn attributes(lab: &LabPage, css: &str, name: &str) -> Value {
    lab.eval(&format!(
        "return [...document.querySelectorAll('{css}')].map(it => it.getAttribute('{name}'))"
    ))
}

/// Assigns the first matching item with a limit of 7 minutes and no hints, and opens the link.
fn assign_and_join(lab: &LabPage, item: &str) {
    lab.id("teach-button").click();
    lab.id("assign-button").click();
    lab.find(item).wait();
    lab.id("assign-limit").click();
    lab.type_keys("7");
    lab.id("assign-hints").click();
    lab.find(item).click();
    let link = lab.id("assign-link").value();
    lab.open(&link[link.find('?').expect("a query")..]);
    lab.find("dialog[open] [data-testid=assignment-open-1]").wait();
    assert_eq!(lab.find("dialog[open] [role=timer]").text(), "7:00 left");
}

#[test]
fn an_assignment_counts_only_unaided_work_within_its_time() {
    let lab = LabPage::start();
    let open_step = |step: &str| lab.find(format!("[data-step={step}] [data-met=false]")).wait();
    lab.open("?lesson=v1&step=get");
    open_step("get");
    enter_ok(&lab, "etcdctl get name");
    lab.find("[data-passed=true]").wait();
    assign_and_join(&lab, &testid("assign-v1"));
    lab.id("assignment-open-1").click();
    open_step("put");
    lab.reload();
    open_step("put");
    let help = ["lesson-hint", "lesson-show", "lesson-skip", "lesson-print"].map(testid).join(", ");
    assert_eq!(lab.find(format!("{help}, .handout .solutions")).count(), 0);
    // Slides would show the solutions.
    assert_eq!(lab.find("[data-testid=present], [data-testid=lesson-present]").count(), 0);
    enter_ok(&lab, "etcdctl put name Alice");
    crate::lessons::next_step(&lab);
    open_step("get");
    lab.eval("const now = Date.now; Date.now = () => now() + 8 * 60000");
    lab.find("dialog[open] [data-testid=assignment-name]").wait();
    lab.exec_api("etcdctl get name");
    lab.find("[data-step=get][data-passed=true]").wait();
    lab.id("assignment-name").click();
    lab.type_keys("A");
    let code = lab.id("assignment-code").value();
    lab.id("assignment-leave").click();
    lab.id("assignment-bar").wait_until_gone();
    lab.id("teach-button").click();
    lab.id("results-button").click();
    lab.id("results-paste").wait();
    lab.id("results-paste").fill(&format!("Hi,\n> {}\n> {} Bye", &code[..40], &code[40..]));
    lab.id("results-add").click();
    lab.find("[data-testid=results-row][data-name=A]").wait();
    let outcomes = attributes(&lab, "[data-name=A] [data-outcome]", "data-outcome");
    assert_eq!([&outcomes[0], &outcomes[1]], [&json!("alone"), &json!("not-done")]);
    assert!(lab.find("[data-name=A]").text().contains("7:00"));
    lab.assert_clean();
}

#[test]
fn an_assigned_exam_runs_with_the_assignments_limit() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    assign_and_join(&lab, "[data-testid^=assign-exam-]");
    lab.id("assignment-open-1").click();
    lab.find("[data-testid=exam][data-phase=ready]").wait();
    assert_eq!(lab.id("exam-clock").text(), "7:00");
    lab.id("exam-start").click();
    lab.find("[data-testid=exam][data-phase=running]").wait();
    lab.eval("const now = Date.now; Date.now = () => now() + 8 * 60000");
    lab.find("[data-testid=exam][data-phase=ended]").wait();
    lab.find("dialog[open] [data-testid=assignment-name]").wait();
    assert!(lab.id("assignment-item-1").text().contains("0 of 100 points"));
    assert_eq!(lab.id("exam-retake").count(), 0);
}

#[test]
fn a_second_learner_starts_afresh_and_the_first_opens_their_result_only_with_its_code() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    assign_and_join(&lab, &testid("assign-v1"));
    let link = lab.eval("return location.search").as_str().expect("a query").to_string();
    let hand_in_as = |name: &str| {
        lab.id("assignment-open-1").click();
        lab.find("[data-step=put] [data-met=false]").wait();
        lab.id("assignment-button").click();
        lab.id("assignment-name").click();
        lab.type_keys(name);
        let file = download(&lab, &testid("assignment-hand-in"));
        (lab.id("assignment-code").value(), file)
    };
    let (first, _) = hand_in_as("Ann");
    // A write that the browser refuses is not reported as a copy.
    lab.eval("navigator.clipboard.writeText = () => (window.asked = Promise.reject(new Error()))");
    lab.id("assignment-copy").click();
    lab.await_promise("asked.catch(() => new Promise((go) => setTimeout(go, 200, true)))", vec![]);
    assert_eq!(lab.id("assignment-copy").text(), "Copy code");
    lab.id("assignment-leave").click();
    lab.open(&link);
    lab.find("dialog[open] [data-testid=assignment-open-1]").wait();
    assert_eq!(lab.id("assignment-name").value(), "");
    assert_eq!(lab.id("assignment-code").count(), 0);
    let (second, file) = hand_in_as("Bo");
    assert_ne!(first, second);
    lab.id("assignment-new-learner").click();
    lab.id("assignment-code").wait_until_gone();
    lab.id("assignment-earlier").click();
    let show = |text: &str| {
        lab.id("assignment-earlier-name").fill(text);
        lab.id("assignment-earlier-open").click();
    };
    show("Ann");
    lab.find(".earlier-work").wait_for_text("No work on this computer matches");
    show(&first);
    lab.wait_until("the first result", || lab.id("assignment-code").value() == first);
    choose_file(&lab, &testid("assignment-earlier-file"), &file);
    lab.wait_until("the second result", || lab.id("assignment-code").value() == second);
    lab.assert_clean();
}

#[test]
fn a_hundred_dropped_files_make_a_table_and_bad_ones_are_named() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    lab.id("teach-button").click();
    lab.id("results-button").wait();
    let script = "(async () => {
        const [codes, mail] = [args[0].trim().split('\\n'), args[1]];
        const altered = codes[1].replace(/(.{50})(.)/, (_, head, it) => head + (it == 'A' ? 'B' : 'A'));
        const bad = [codes[0], altered, codes[2].slice(0, 60), new Uint8Array(3 << 20), codes[3].padEnd(3 << 20), mail];
        const dataTransfer = new DataTransfer();
        [...codes, ...bad].forEach((it, at) => dataTransfer.items.add(new File([it], at + '.txt')));
        const drop = () => new DragEvent('drop', {dataTransfer, bubbles: true, cancelable: true});
        document.querySelector('.library').dispatchEvent(drop());
        const create = URL.createObjectURL;
        URL.createObjectURL = blob => create(window.saved = blob);
        HTMLAnchorElement.prototype.click = () => {};
    })()";
    lab.await_promise(script, vec![sample_result("class.txt"), sample_result("mail.txt")]);
    lab.wait_until("the rows", || lab.id("results-row").count() == 101);
    let reasons =
        ["duplicate", "altered", "truncated", "not-a-result", "too-large", "other-assignment"];
    assert_eq!(attributes(&lab, "[data-reason]", "data-reason"), json!(reasons));
    assert_eq!(lab.find("[data-reason=duplicate]").text(), "100.txt is a duplicate of 0.txt.");
    lab.id("results-csv").click();
    let csv = lab.await_promise("saved.text()", vec![]);
    let lines: Vec<&str> = csv.as_str().expect("a text").lines().collect();
    assert!(lines.len() == 102 && lines[1].starts_with("\"'=1+1\","), "{:?}", &lines[..2]);
    lab.reload();
    lab.id("teach-button").click();
    lab.id("results-button").click();
    lab.wait_until("the rows again", || lab.id("results-row").count() == 101);
    lab.assert_clean();
}

#[test]
fn results_are_read_from_a_zip_file_a_mail_and_html() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    lab.id("teach-button").click();
    lab.id("results-button").wait();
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
    lab.wait_until("the rows", || lab.id("results-row").count() == 7);
    // The mail and the HTML each repeat a result of the zip file.
    let reasons = ["duplicate", "duplicate", "damaged-archive"];
    assert_eq!(attributes(&lab, "[data-reason]", "data-reason"), json!(reasons));
    assert_eq!(lab.find("[data-reason=duplicate] b").text(), "attach.eml/r.txt");
    lab.assert_clean();
}

#[test]
fn the_presenter_window_drives_the_lesson_and_a_blocked_one_is_reported() {
    let lab = LabPage::start();
    lab.open("?lesson=v1");
    lab.find("[data-step=put] [data-met=false]").wait();
    lab.id("present").click();
    crate::demonstrations::shown_slide(&lab);
    lab.eval("window.realOpen = window.open; window.open = () => null");
    lab.id("presenter-button").click();
    lab.find(".banner .notice").wait();
    assert!(lab.find(".banner .notice").text().contains("pop-ups"));
    lab.eval("window.open = (...args) => window.second = realOpen(...args)");
    lab.id("presenter-button").click();
    let find = |id: &str| format!("window.second?.document.querySelector('{}')", testid(id));
    let wait_for_text = |testid: &str, text: &str| {
        lab.wait_until(text, || lab.eval(&format!("return {}?.textContent", find(testid))) == text);
    };
    wait_for_text("presenter-solution", "etcdctl put name Alice");
    assert!(
        lab.eval(&format!("return /^\\d+:\\d\\d/.test({}.textContent)", find("presenter-clock")))
            == true
    );
    lab.wait_until("the next step", || {
        let is_there = crate::demonstrations::shown_slide(&lab).1 == "get";
        is_there || lab.eval(&format!("{}.click(); return false", find("presenter-next"))) == true
    });
    wait_for_text("presenter-solution", "etcdctl get name");
    assert_eq!(lab.eval("return typeof second.etcdlab"), "undefined");
    lab.reload();
    lab.find("[data-presenting=true]").wait();
    lab.eval("window.second = open('', 'etcd-lab-presenter')");
    wait_for_text("presenter-solution", "etcdctl get name");
    lab.eval("second.close()");
    lab.assert_clean();
}

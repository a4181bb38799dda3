//! The journey of a demonstration: from a session to a link, and from the link to a presentation.

use etcd_lab_tests::locator::testid;
use std::time::Duration;

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::{enter_ok, wait_for_leader, wait_for_new_leader};

/// The query and the fragment of the link in a field.
fn read_link(lab: &LabPage, field: &str) -> String {
    let link = lab.eval(&format!("return document.querySelector('{}').value", testid(field)));
    let link = link.as_str().expect("a link");
    link[link.find('?').expect("a query")..].into()
}

/// The place and the step of the slide, once it is shown.
pub(crate) fn shown_slide(lab: &LabPage) -> (String, String) {
    let bar = lab.find(".present-bar[data-step]:has([data-testid=present-next]:enabled)");
    bar.wait();
    serde_json::from_value(bar.eval("return [it.dataset.place, it.dataset.step]"))
        .expect("two texts")
}

/// Presses a key of the remote, wherever the focus is.
fn turn(lab: &LabPage, key: &str) -> (String, String) {
    shown_slide(lab);
    lab.await_promise(
        &format!(
            "new Promise((done) => {{
                document.body.dispatchEvent(new KeyboardEvent('keydown', {{key: '{key}', bubbles: true}}));
                setTimeout(done, 150, true);
            }})"
        ),
        vec![],
    );
    shown_slide(lab)
}

/// Goes on to a step's first slide.
pub(crate) fn advance_to(lab: &LabPage, step: &str) {
    lab.wait_until(step, || shown_slide(lab).1 == step || turn(lab, "PageDown").1 == step);
}

/// Goes on to a step's last slide.
pub(crate) fn play(lab: &LabPage, step: &str) {
    advance_to(lab, step);
    lab.wait_until("the step's end", || {
        let before = shown_slide(lab);
        let after = turn(lab, "PageDown");
        after == before || (after.1 != step && turn(lab, "PageUp") == before)
    });
}

#[test]
fn a_session_becomes_a_link_that_plays_the_same_however_long_the_teacher_talks() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    let first = wait_for_leader(&lab);
    enter_ok(&lab, "etcdctl put colour red");
    lab.id("share-button").click();
    lab.id("demonstration-make").click();
    lab.id("demonstration-title").fill("<b>Week *6*");
    lab.id("kill-leader").click();
    let second = wait_for_new_leader(&lab, &first);

    lab.reload();
    lab.wait_until("both steps", || lab.id("demonstration-step").count() == 2);
    assert!(
        lab.find("[data-testid=demonstration] [data-testid=link-warning]")
            .text()
            .contains("this computer")
    );
    let link = read_link(&lab, "demonstration-link");
    lab.id("demonstration-share").click();
    lab.id("demonstration-assign").click();
    let items = lab.find("[data-testid=assign-items] li");
    lab.wait_until("the demonstration", || items.count() == 1);
    lab.id("assign-v1").click();
    lab.wait_until("the lesson", || items.count() == 2);
    assert_eq!(lab.id("assign-v1").eval("return it.checked"), true);
    let assignment = read_link(&lab, "assign-link");
    lab.assert_clean();
    // Only one browser is open at a time.
    drop(lab);

    let present = |is_talking: bool| {
        let class = LabPage::start();
        class.resize(1366, 768);
        class.open(&link.replace('#', "&present#"));
        play(&class, "s1");
        assert!(class.find(".present-bar").text().contains("<b>Week *6*"));
        if is_talking {
            class.exec_api("etcdctl put question 1");
            std::thread::sleep(Duration::from_secs(2));
            class.id("lesson-script").click();
            advance_to(&class, "s2");
            class.reload();
        }
        play(&class, "s2");
        assert_eq!(wait_for_new_leader(&class, &first), second);
        class.assert_clean();
        (class.state()["time_ms"].clone(), class.trace_hash())
    };
    assert_eq!(present(false), present(true));

    let learner = LabPage::start();
    learner.open(&assignment);
    assert!(learner.id("assignment-item-1").text().contains("<b>Week *6*"));
    learner.id("assignment-open-2").click();
    learner.wait_until("the built-in lesson", || learner.find("[data-lesson=v1]").count() == 1);
    learner.reload();
    learner.id("assignment-bar").wait();
    built_in_work_goes_to_the_labs_storage_and_the_links_does_not(&learner, &link);
    the_link_becomes_a_draft_again(&learner, &link);
    learner.goto(&link[..link.len() - 20]);
    assert!(learner.id("course-error").text().contains("cut off"));
}

/// The lesson v1 is open in the link's page.
fn built_in_work_goes_to_the_labs_storage_and_the_links_does_not(lab: &LabPage, link: &str) {
    lab.exec_api("etcdctl put name Alice");
    lab.wait_until("the passed step", || lab.find("[data-passed=true]").count() == 1);
    lab.open(link);
    lab.exec_api("etcdctl put colour red");
    lab.wait_until("the link's step", || lab.find("[data-step=s1][data-passed=true]").count() == 1);

    // Older versions stored everything for the link.
    lab.goto("manual/");
    lab.eval(
        "localStorage['etcd-lab.course link:old etcd-lab.lessons'] =
             'etcd-lab progress 1\\nstep v2 old alone\\nstep demo-1 s1 alone\\n'",
    );
    lab.open("?seed=1");
    let steps =
        lab.eval("return etcdlabBoot.stores.shared.getItem('etcd-lab.lessons').match(/^step \\S+ \\S+/gm).sort()");
    assert_eq!(steps, serde_json::json!(["step v1 put", "step v2 old"]));
}

fn the_link_becomes_a_draft_again(lab: &LabPage, link: &str) {
    lab.open(&format!("?draft{}", &link[link.find('#').expect("a fragment")..]));
    lab.wait_until("both steps", || lab.id("demonstration-step").count() == 2);
    assert_eq!(read_link(lab, "demonstration-link"), link);
}

#[test]
fn a_class_is_built_from_parts_and_presented_from_its_link_in_another_browser() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?teach");
    lab.id("copy-logs-classic-election").click();
    lab.find("[data-testid=board][data-moves='0']").wait();
    lab.id("demonstration-step-title").fill("Nobody <b>leads");
    let add = |name: &str| {
        lab.id("demonstration-add").click();
        lab.id(&format!("demonstration-add-{name}")).click();
    };
    add("built-in");
    lab.id("demonstration-choose-c3").click();
    add("exercise");
    lab.id("demonstration-choose-v1").click();
    lab.id("slide-link").wait();
    lab.id("demonstration-up").click();
    lab.reload();
    lab.id("slide-link").wait();
    let link = read_link(&lab, "demonstration-link");
    lab.assert_clean();
    drop(lab);

    let class = LabPage::start();
    class.resize(1280, 720);
    class.open(&link);
    class.id("slide-title").wait_for_text("Nobody <b>leads");
    advance_to(&class, "s1");
    class.id("slide-link").wait();
    advance_to(&class, "three");
    class.find("[data-testid=predict-option][data-option='1']").click();
    class.id("slide-hands-input").fill("11");
    let question = shown_slide(&class);

    // An aside has the terminal beside the members, and the remote leads out of it.
    class.type_keys(Key::Escape);
    class.type_keys("/");
    class.type_line("lab kill m1");
    class
        .find(
            "[data-slide~=terminal][data-slide~=picture] [data-testid=member][data-status=stopped]",
        )
        .wait();
    class.type_keys("half a line");
    class.type_keys(Key::PageDown);
    class.id("predict-option").wait();
    assert_eq!(shown_slide(&class), question);
    assert_eq!(class.state()["members"][0]["status"], "running");
    play(&class, "three");
    assert_eq!(class.find("[data-option='1'] [data-testid=slide-hands]").text(), "11");

    class.type_keys("b");
    class.id("present-blank").wait();
    class.id("present-overview").dispatch_click();
    class.id("overview-slide").click();
    class.id("slide-title").wait_for_text("Nobody <b>leads");
    class.assert_clean();
}

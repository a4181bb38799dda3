//! The journey of a demonstration: from a session to a link, and from the link to a presentation.

use etcd_lab_tests::locator::testid;
use std::time::Duration;

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::user::{enter_ok, wait_for_leader, wait_for_new_leader};

/// The query and the fragment of the link in a field.
fn read_link(lab: &LabPage, field: &str) -> String {
    let link = lab.eval(&format!("return document.querySelector('{}').value", testid(field)));
    let link = link.as_str().expect("a link");
    link[link.find('?').expect("a query")..].into()
}

/// Presses the remote's key, unless the page matches the selector already.
fn press_unless(lab: &LabPage, css: &str) {
    lab.eval(&format!(
        "if (!document.querySelector('{css}'))
             document.body.dispatchEvent(new KeyboardEvent('keydown', {{key: 'ArrowRight', bubbles: true}}))"
    ));
}

/// Goes on to a step, which then waits at its beginning.
pub(crate) fn advance_to(lab: &LabPage, step: &str) {
    let css = format!("[data-step={step}]");
    lab.wait_until(&css, || {
        if lab.state()["held"] == true {
            press_unless(lab, &format!("{css}, [data-step][data-passed=false]"));
        }
        lab.find(&css).count() == 1 && lab.find("[data-testid=present-next]:enabled").count() == 1
    });
    lab.wait_for("the step's beginning", |state| state["held"] == true);
}

/// Goes on to a step, and plays it to its end.
pub(crate) fn play(lab: &LabPage, step: &str) {
    advance_to(lab, step);
    let css = format!("[data-step={step}][data-passed=true]");
    lab.wait_until(&css, || {
        if lab.state()["held"] == true {
            press_unless(lab, &css);
            // A second press before the verdict would play the step again.
            std::thread::sleep(Duration::from_secs(2));
        }
        lab.find(&css).count() == 1
    });
    lab.wait_for("the step's end", |state| state["held"] == true);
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

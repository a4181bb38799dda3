//! Browser tests of a visitor's arrival: the README's first steps, and a page
//! that the browser translates.

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::user::{enter_ok, wait_for_leader, wait_for_new_leader};
use serde_json::json;

/// Like Chrome's translator, keeps replacing text nodes with `<font>` elements. The words stay.
const TRANSLATE: &str = "
    setInterval(() => {
        for (const element of document.querySelectorAll('#app :not(font, svg *, textarea, option)')) {
            for (const node of [...element.childNodes]) {
                if (!(node instanceof Text) || !element.translate) continue;
                node.before(Object.assign(document.createElement('font'), { textContent: node.data }));
                node.remove();
            }
        }
    }, 200)";

#[test]
fn the_readmes_first_steps_end_at_an_explanation() {
    let readme = include_str!("../../README.md");
    let steps = readme.lines().find_map(|line| line.split_once("Or type ")).expect("the steps").1;
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("");
    let first = wait_for_leader(&lab);
    assert_eq!(enter_ok(&lab, steps.split('`').nth(1).expect("a command")), "OK\n");

    for label in steps.split("**").skip(1).step_by(2) {
        let testid = lab.eval(&format!(
            "return [...document.querySelectorAll('.cluster button')]
                 .find((it) => it.checkVisibility() && (it.ariaLabel ?? it.innerText) === {})
                 ?.dataset.testid",
            json!(label)
        ));
        lab.find(format!("[data-testid={}]", testid.as_str().expect(label))).click();
        wait_for_new_leader(&lab, &first);
    }
    lab.id("explanation-title").wait_for_text(&format!("You killed {first}"));
    lab.assert_clean();
}

#[test]
fn a_page_that_the_browser_has_translated_stays_up_to_date() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    let first = wait_for_leader(&lab);
    lab.eval(TRANSLATE);
    lab.find(".headline-text font").wait();
    lab.exec_api(&format!("etcdctl put year `echo 1`; lab kill {first}"));
    let second = wait_for_new_leader(&lab, &first);
    lab.exec_api("true");
    lab.id("headline").wait_for_text(&format!("{second} is the leader"));

    // Each title has other spans than the one before it.
    lab.id("why-cluster").click();
    lab.id("explanation").wait_for_text("etcdctl put year `echo 1`; lab kill");
    for step in 1..=3 {
        lab.find(".explanation-head h2 font").wait();
        let listed = lab.find(format!(".player-steps li:nth-child({step}) button > span")).text();
        assert_eq!(lab.id("explanation-title").text(), listed);
        lab.id("explanation-next").click();
    }
    lab.assert_clean();
}

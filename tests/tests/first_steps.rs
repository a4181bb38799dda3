//! Browser tests of a visitor's arrival: the README's first steps, a site's default view, and a page
//! that the browser translates.

use etcd_lab_tests::browser::{LabPage, dist_dir};
use etcd_lab_tests::mock_host::MockHost;
use etcd_lab_tests::user::{enter_ok, wait_for_leader, wait_for_new_leader};
use serde_json::json;
use site::listen::FIRST_PAGE;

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

fn wait_for_text(lab: &LabPage, testid: &str, text: &str) {
    let css = format!("[data-testid={testid}]");
    lab.wait_until(text, || lab.count(&css) > 0 && lab.text(&css).contains(text));
}

#[test]
fn the_readmes_first_steps_end_at_an_explanation() {
    let readme = include_str!("../../README.md");
    let steps = readme.lines().find_map(|line| line.split_once("Or type ")).expect("the steps").1;
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open(FIRST_PAGE);
    let first = wait_for_leader(&lab);
    assert_eq!(enter_ok(&lab, steps.split('`').nth(1).expect("a command")), "OK\n");

    for label in steps.split("**").skip(1).step_by(2) {
        let testid = lab.eval(&format!(
            "return [...document.querySelectorAll('.cluster button')]
                 .find((it) => it.checkVisibility() && (it.ariaLabel ?? it.innerText) === {})
                 ?.dataset.testid",
            json!(label)
        ));
        lab.click(&format!("[data-testid={}]", testid.as_str().expect(label)));
        wait_for_new_leader(&lab, &first);
    }
    wait_for_text(&lab, "explanation-title", &format!("You killed {first}"));
    lab.assert_clean();
}

#[test]
fn a_sites_default_view_gives_way_to_the_visitors_choice() {
    let host = MockHost::start(&dist_dir());
    let html = String::from_utf8_lossy(&host.site().files["index.html"]).into_owned();
    let html = html.replacen("<html", "<html data-default-view=\"simple\"", 1);
    host.site().files.insert("index.html".into(), html.into_bytes().into());

    let lab = LabPage::from_url(&host.url());
    for (query, view) in [("", "simple"), ("?view=full", "full"), ("?seed=2", "full")] {
        lab.open(query);
        assert_eq!(lab.attribute(".page", "data-view").as_deref(), Some(view), "{query}");
    }
}

#[test]
fn a_page_that_the_browser_has_translated_stays_up_to_date() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    let first = wait_for_leader(&lab);
    lab.eval(TRANSLATE);
    lab.wait_until("the translation", || lab.count(".headline-text font") > 0);
    lab.exec_api(&format!("etcdctl put year `echo 1`; lab kill {first}"));
    let second = wait_for_new_leader(&lab, &first);
    lab.exec_api("true");
    wait_for_text(&lab, "headline", &format!("{second} is the leader"));

    // Each title has other spans than the one before it.
    lab.click("[data-testid=why-cluster]");
    wait_for_text(&lab, "explanation", "etcdctl put year `echo 1`; lab kill");
    for step in 1..=3 {
        lab.wait_until("the translation", || lab.count(".explanation-head h2 font") > 0);
        let listed = lab.text(&format!(".player-steps li:nth-child({step}) button > span"));
        assert_eq!(lab.text("[data-testid=explanation-title]"), listed);
        lab.click("[data-testid=explanation-next]");
    }
    lab.assert_clean();
}

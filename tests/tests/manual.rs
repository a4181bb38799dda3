//! Browser tests of the manual: navigation, search, examples, offline use and the page of errors.

use std::collections::BTreeMap;

use etcd_lab_tests::browser::{Key, LabPage, dist_dir};
use etcd_lab_tests::mock_host::MockHost;
use etcd_lab_tests::user::{enter_line, wait_for_leader};
use serde_json::json;
use test_support::sample;

use crate::offline::wait_for_service_worker;

const SEARCH: &str = "[data-testid=manual-search]";

/// Searches from a page of the manual, and opens the section whose address starts with `url`.
fn search_and_open(lab: &LabPage, query: &str, url: &str) {
    lab.find(SEARCH).fill(query);
    lab.type_keys(Key::Enter + "");
    let result = lab.find(format!("[data-testid=manual-results] a[href^='manual/{url}']"));
    result.wait();
    assert_eq!(lab.id("library-search").value(), query);
    lab.goto(&result.attribute("href").expect("a link"));
    lab.wait_until("the section", || lab.find(":target").count() == 1);
}

/// Runs the page's examples in order, and returns their output.
fn run_examples(lab: &LabPage) -> String {
    let count = lab.find("pre.run").count();
    lab.wait_until("a Run button for each example", || lab.find("etcd-lab-block").count() == count);
    let mut outputs = String::new();
    for at in 0..count {
        let block = format!("document.querySelectorAll('etcd-lab-block')[{at}]");
        let part = |name| format!("{block}.shadowRoot.querySelector('[data-etcd-lab={name}]')");
        let state = || lab.eval(&format!("return {block}.dataset.state"));
        lab.eval(&format!("{}.click()", part("run")));
        lab.wait_until("the example to end", || {
            matches!(state().as_str(), Some("done" | "failed"))
        });
        let output = lab.eval(&format!("return {}.textContent", part("output")));
        let source = lab.eval(&format!("return {block}.previousElementSibling.textContent"));
        let expected = if source.to_string().contains("# fails") { "failed" } else { "done" };
        assert_eq!(state(), expected, "{}: {output}", lab.find("h1").text());
        outputs += output.as_str().unwrap_or_default();
    }
    outputs
}

#[test]
fn help_and_tips_lead_into_the_manual_which_can_be_searched() {
    let lab = LabPage::start();
    lab.open("");
    wait_for_leader(&lab);
    enter_line(&lab, "etcdctl get name --rev=100");
    let tip = "[data-testid=tip-manual][href]";
    lab.wait_until("a tip", || lab.find(tip).count() == 1);
    let section = lab.find(tip).attribute("href").unwrap();
    lab.id("help-button").click();
    lab.wait_until("the help", || lab.id("manual-link").count() == 1);
    lab.goto(&lab.id("manual-link").attribute("href").unwrap());
    lab.find("nav a[href='lessons.html']").click();
    lab.wait_until("the page", || lab.find("h1#writing-a-lesson").count() == 1);
    search_and_open(&lab, "url PARAMETERS", "reference.html#url-parameters");
    lab.goto("manual");
    search_and_open(&lab, "证书", "errors-zh.html");
    lab.goto(&section);
    assert_eq!(lab.find(":target").text(), "required revision is a future revision");
    lab.resize(390, 800);
    assert_eq!(lab.eval("return document.documentElement.scrollWidth <= innerWidth"), true);
    let top = format!("document.querySelector('{SEARCH}').getBoundingClientRect().top");
    assert_eq!(lab.eval(&format!("return scrollY > 500 && {top} >= 0")), true);
    lab.id("manual-menu").click();
    lab.find("nav a[href='cli.html']").click();
    lab.find(".language-console .keyword").wait();
    let texts = lab.eval(
        "const code = document.querySelector('.language-console');
         const texts = [code.textContent];
         navigator.clipboard.writeText = (text) => texts.push(text);
         code.nextElementSibling.click();
         return texts",
    );
    let [shown, copied]: [String; 2] = serde_json::from_value(texts).unwrap();
    let commands: Vec<&str> = shown.lines().filter_map(|line| line.strip_prefix("$ ")).collect();
    assert_eq!(copied, commands.join("\n"));
    lab.assert_clean();
}

/// `runbooks.rs` of the `etcd-lab` package runs every example natively.
#[test]
fn examples_run_at_their_buttons() {
    let dist = dist_dir();
    let json = std::fs::read(dist.join("manual/pages.json")).unwrap();
    let mut pages: BTreeMap<String, String> = serde_json::from_slice(&json).unwrap();
    pages.retain(|_, html| html.contains("<pre class=\"run\""));
    assert!(pages.contains_key("using.html"));
    let lab = LabPage::from_dist(dist);
    for name in sample(pages.keys(), 10) {
        lab.goto(&format!("manual/{name}"));
        let output = run_examples(&lab);
        assert!(!output.is_empty() && !output.contains("command not found"), "{name}: {output}");
        lab.assert_clean();
    }
}

#[test]
fn after_one_page_the_whole_manual_works_offline() {
    let dist = dist_dir();
    let host = MockHost::start(&dist);
    let lab = LabPage::with_service_worker(&host.url());
    lab.goto("manual/glossary.html");
    wait_for_service_worker(&lab);
    host.site().is_down = true;
    lab.goto("manual/");
    search_and_open(&lab, "playing with commands", "puzzles.html#playing-with-commands");
    assert!(run_examples(&lab).contains("m1 committed entry"));
}

/// `error_recipes.rs` checks every entry natively.
#[test]
fn a_link_on_the_page_of_errors_produces_its_message_and_its_fix_works() {
    let lab = LabPage::start();
    lab.goto("manual/errors.html");
    let entries = lab.eval(
        "const all = (css) => [...document.querySelectorAll(css)];
         return all('h3').map((heading, at) => [
             heading.textContent,
             heading.nextElementSibling.textContent.trim(),
             all('[data-testid=reproduce]')[at].getAttribute('href').slice('../'.length),
             all('pre.fix')[at].textContent.trim(),
         ])",
    );
    let entries: Vec<[String; 4]> = serde_json::from_value(entries).unwrap();
    assert!(entries.len() >= 20);
    let mut failures = Vec::new();
    for (at, [heading, message, link, fix]) in sample(&entries, 24).into_iter().enumerate() {
        assert!(message.contains(heading), "{heading}");
        // Opening a link in the running page saves compiling the modules again.
        if at == 0 {
            lab.open(&link.replacen('?', "?workers=0&", 1));
        } else {
            lab.act(json!({"kind": "load", "text": link}));
        }
        let is_drawn = || {
            lab.eval("return [...document.querySelectorAll('.block pre')].map((it) => it.textContent).join('')").as_str().is_some_and(|shown| shown.contains(message))
        };
        lab.wait_until(message, is_drawn);
        lab.act(json!({"kind": "speed", "value": "max"}));
        lab.act(json!({"kind": "play"}));
        let (status, output) = lab.exec_api(&fix.replace("&\n", "& ").replace('\n', " && "));
        if status != 0 || output.contains(message) {
            failures.push(format!("{heading}: the fix prints {output}"));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

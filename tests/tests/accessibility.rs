//! axe-core finds no serious violation on the page: freshly loaded, in use, with each dialog open,
//! on a phone, and in light and dark mode. An injected violation verifies that the check works.

use etcd_lab_tests::browser::{Key, LabPage, TypingData};
use etcd_lab_tests::user;
use serde_json::{Value, json};
use test_support::{sample, sampler};

/// The impact levels that fail the test.
const IMPACTS: [&str; 2] = ["serious", "critical"];

fn axe_script() -> String {
    let path = std::env::var_os(xtask::axe::VARIABLE).expect("`cargo xtask test` names axe-core");
    std::fs::read_to_string(path).expect("axe-core can be read")
}

/// The rules that depend on the colour scheme.
const COLOUR_RULES: [&str; 2] = ["color-contrast", "link-in-text-block"];

/// Returns the page's serious violations of all rules, or only of `rules`. Each has the rule, its
/// help text and the first elements.
fn violations(lab: &LabPage, axe: &str, rules: Option<&[&str]>) -> Vec<String> {
    if lab.eval("return typeof window.axe") != json!("object") {
        lab.eval(axe);
    }
    let mut options = json!({"resultTypes": ["violations"]});
    if let Some(rules) = rules {
        options["runOnly"] = json!(rules);
    }
    let found = lab.await_promise("axe.run(document, args[0])", vec![options]);
    let found = found["violations"].as_array().expect("a list").iter();
    let serious = found.filter(|violation| {
        let text = |name: &str| violation[name].as_str().unwrap_or_default();
        IMPACTS.contains(&text("impact"))
    });
    serious.map(format_violation).collect()
}

fn format_violation(violation: &Value) -> String {
    let nodes = violation["nodes"].as_array().expect("nodes").iter();
    let nodes: Vec<String> = nodes
        .take(4)
        .map(|node| format!("  {}\n    {}", node["html"], node["failureSummary"]))
        .collect();
    format!("{}: {}\n{}", violation["id"], violation["help"], nodes.join("\n"))
}

/// Collects the violations in light and dark mode, labelled with `when` and the scheme.
fn audit_both_schemes(lab: &LabPage, axe: &str, when: &str) -> Vec<String> {
    let mut found = Vec::new();
    for (scheme, rules) in [("dark", Some(&COLOUR_RULES[..])), ("light", None)] {
        let features = json!({"features": [{"name": "prefers-color-scheme", "value": scheme}]});
        lab.call_cdp("Emulation.setEmulatedMedia", features);
        // Pressing a button or switching the scheme starts a short colour transition.
        let moves = "return document.getAnimations().length";
        lab.wait_until("the page to stand still", || lab.eval(moves) == json!(0));
        let violations = violations(lab, axe, rules).into_iter();
        found.extend(violations.map(|text| format!("{when}, {scheme}: {text}")));
    }
    found
}

#[test]
#[ignore = "needs axe-core"]
fn the_page_has_no_serious_violation_in_its_states() {
    let axe = axe_script();
    let mut found = Vec::new();
    for (width, height) in sample([(1366, 768), (390, 844)], 2) {
        // The other size's bet would still be stored.
        let lab = LabPage::start();
        lab.resize(width, height);
        let mut is_sampled = sampler(3);
        let mut audit = |state: &str| {
            if is_sampled() {
                found.extend(audit_both_schemes(&lab, &axe, &format!("{state}, {width} wide")));
            }
        };
        lab.open("?lesson=v1&step=again");
        lab.find("[data-testid=lesson-goals] li").wait();
        lab.id("lesson-hint").click();
        lab.id("predict-option").click();
        audit("lesson");
        lab.id("lesson-leave").click();
        lab.find("[data-testid=catalogue] li").wait();
        audit("catalogue");
        lab.open("?drill=put-value&seed=77");
        lab.find("[data-testid=drill-goals] li").wait();
        audit("drill");
        lab.open("?puzzle=blind-append");
        lab.find("[data-verdict=open]").wait();
        lab.id("puzzle-hint").click();
        audit("puzzle");
        lab.open("?logs=1,2/1,2/1");
        lab.id("logs").wait();
        lab.find("[data-place=m1-0]").click();
        audit("whiteboard");
        lab.open("?drill=linearizable&seed=1");
        lab.id("history-check").click();
        audit("histories");
        lab.await_promise("etcdlabBoot.previewLessons()", vec![]);
        audit("own lessons");
        lab.goto("manual/errors.html");
        audit("manual");
        lab.open("?scene=lost-quorum");
        lab.id("scene").wait();
        audit("scene");
        lab.open("?seed=1");
        lab.exec_api("etcdctl put a 1; etcdctl put a 2; etcdctl del a; etcdctl put b 3");
        lab.id("side-inside").click();
        lab.id("inside-subject").wait();
        audit("inside");
        lab.open("?seed=1");
        audit("fresh");
        lab.exec_api("etcdctl put name Alice; etcdctl get nothing --oops");
        lab.act(json!({"kind": "kill", "member": "m2"}));
        lab.find(user::member_selector("m2")).click();
        audit("in use");
        lab.id("why-member").click();
        lab.find("[data-testid=explanation] svg").wait();
        audit("explanation");
        lab.id("explanation-close").click();
        lab.find(user::member_selector("m1")).click();
        lab.type_keys("y");
        for (name, open) in [
            ("keys", "[data-testid=keys-grid] [data-key=name]"),
            ("keys in order", "[data-testid=keys-sorted]"),
            ("one key", "[data-testid=keys-grid] [data-key=name]"),
        ] {
            lab.find(open).wait();
            if name != "keys" {
                lab.find(open).click();
            }
            audit(name);
        }
        lab.id("key-value").wait();
        if width < 1000 {
            continue;
        }
        lab.id("view-cluster").click();
        lab.id("present").click();
        // Escape has no effect before the page has drawn what it should close.
        lab.find("[data-presenting=true] .picture").wait();
        audit("presenting");
        lab.type_keys(Key::Escape);
        lab.find("[data-presenting=false]").wait();
        for (name, open, content) in [
            ("new cluster", "door-button", "[data-testid=scene-lost-quorum]"),
            ("cheat sheet", "cheats-button", "[data-testid=cheats] tbody button"),
            ("what is real", "honest-button", "[data-testid=measure]"),
            ("your work", "work-button", "[data-testid=work-item]"),
        ] {
            lab.id(open).click();
            lab.wait_until(name, || lab.find(format!("dialog[open] {content}")).count() > 0);
            audit(name);
            lab.type_keys(Key::Escape);
            lab.find("dialog[open]").wait_until_gone();
        }
        lab.id("console-input").click();
        lab.type_keys(TypingData::from("vi notes.txt") + Key::Enter);
        lab.find("[data-testid=editor][open]").wait();
        audit("editor");
        lab.id("editor-close").click();
        lab.id("console-input").click();
        lab.type_keys(TypingData::from("etcdctl member ") + Key::Tab + Key::Tab);
        lab.wait_until("completions", || {
            lab.find("[data-testid=completions] [role=option]").count() > 1
        });
        audit("completions");
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}

#[test]
#[ignore = "needs axe-core"]
fn an_injected_violation_is_found() {
    let axe = axe_script();
    let lab = LabPage::start();
    lab.open("?seed=1");
    lab.eval(
        "const pale = document.createElement('p');
         pale.append('pale');
         pale.style = 'color: #777; background: #888';
         document.querySelector('main').append(document.createElement('button'), pale)",
    );
    let found = |rules| violations(&lab, &axe, rules).join("\n");
    let all = found(None);
    let of_colours = found(Some(&COLOUR_RULES[..]));
    assert!(all.contains("button-name") && all.contains("color-contrast"), "{all}");
    assert!(!of_colours.contains("button-name") && of_colours.contains("contrast"), "{of_colours}");
}

//! The gallery: every view in every place that can show it, checked by `faults.js`.
//!
//! The test run takes a sample. `cargo xtask gallery` takes all cases, and writes contact sheets.

mod cases;
mod lessons;
mod sheets;

use std::collections::BTreeSet;
use std::path::PathBuf;

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::user::{focus_console, wait_for_elected, wait_for_leader};
use serde_json::json;
use test_support::sample;
use xtask::gallery::{DIR_VARIABLE, FILTER_VARIABLE};

use crate::words::select_language;
use cases::{
    Case, KUBERNETES, KUBERNETES_VIEWS, LANGUAGES, Place, SCREENS, TERMINALS, THEMES, VIEWS,
    WINDOWS, pairwise_cases,
};

/// The test run opens every n-th session, with all its cases.
const SAMPLING_STEP: usize = 24;
/// The height that the manual recommends for a frame.
const FRAME_HEIGHT_PX: u32 = 640;
/// The smallest text, as an expression for the checker.
const TEXT_PX_MIN: &str = "12";
const SLIDE_TEXT_PX_MIN: &str = "innerHeight * 0.023";
const SLIDE_WORDS_MAX: usize = 50;

#[derive(Default)]
struct Exhibit {
    name: String,
    is_on_phone: bool,
    /// Its place on the sheets.
    order: (bool, &'static str),
    faults: Vec<String>,
    /// Empty unless sheets are written.
    png_base64: String,
}

/// Evaluates a call of a function in `faults.js`.
fn call_checker(lab: &LabPage, call: &str) -> Vec<String> {
    let script = include_str!("faults.js").replace("\nexport ", "\n");
    // Views that measure themselves need a frame after a change of size.
    let pause = "new Promise((done) => setTimeout(done, 80))";
    let found =
        lab.await_promise(&format!("{pause}.then(() => {{\n{script}\nreturn {call}}})"), vec![]);
    serde_json::from_value(found).expect("a list of texts")
}

/// The visible texts that leave the window, or a painted box around them.
pub(crate) fn find_overflows(lab: &LabPage) -> Vec<String> {
    call_checker(lab, "findOverflows()")
}

/// The faults of a screen that is not one of the gallery's cases.
pub(crate) fn find_faults_of_page(lab: &LabPage) -> Vec<String> {
    call_checker(lab, &format!("findFaults({TEXT_PX_MIN})"))
}

/// The faults of a slide at rest, whose only controls are the answers to a question.
pub(crate) fn find_faults_of_slide(lab: &LabPage) -> Vec<String> {
    let seen = lessons::measure(lab);
    let list = |name: &str| {
        Vec::from_iter(seen[name].as_array().expect(name).iter().filter_map(|it| it.as_str()))
    };
    let words = list("words");
    let controls = list("controls").into_iter().filter(|it| !it.ends_with("-option"));

    let mut faults = call_checker(lab, &format!("findFaults({SLIDE_TEXT_PX_MIN})"));
    faults.extend(controls.map(|it| format!("control: {it}")));
    faults.extend(list("scrolling").iter().map(|it| format!("scrolling: {it}")));
    faults.extend(
        (words.len() > SLIDE_WORDS_MAX)
            .then(|| format!("{} words: {}", words.len(), words.join(" "))),
    );
    faults
}

/// Also presses a button that is in a closed menu, or that this place does not show.
fn press(lab: &LabPage, testid: &str) {
    let css = format!("[data-testid={testid}]:not([aria-disabled=true])");
    lab.find(&css).wait();
    lab.find(&css).dispatch_click();
}

/// Opens the case's session, and gives its views something to show.
fn open_session(lab: &LabPage, case: &Case) {
    let mut query = match case.cluster.lesson.filter(|_| case.place.has_lesson()) {
        Some(lesson) => format!("?lesson={lesson}"),
        None => format!("?seed=1&{}", case.cluster.query),
    };

    query += if case.place == Place::Embedded { "&embed=full" } else { "" };
    lab.resize(1366, 768);
    lab.open(&query);
    if case.place.has_lesson() {
        lab.find("[data-testid=lesson-skip]:enabled").wait();
    }
    // Slides have a cluster of their own, on which the commands are an aside.
    if case.place == Place::PresentedLesson {
        press(lab, "present");
        crate::demonstrations::shown_slide(lab);
    }
    wait_for_elected(lab);

    let line = match case.cluster {
        KUBERNETES => "kubectl create deployment shop --image=nginx --replicas=2 && sleep 2",
        _ => "etcdctl put city Oslo; etcdctl put name Alice; etcdctl put name Bob",
    };
    let (status, output) = lab.exec_api(line);
    assert_eq!(status, 0, "{query}: {output}");
    // The next command ends the replay. Kubernetes' views have a Why? button only after a failure.
    lab.exec_api(if case.cluster == KUBERNETES { "kubectl get pod absent" } else { "true" });
    if case.place == Place::Presenting {
        press(lab, "present");
    }
    // A playground has the tab `/registry`, unless it is embedded.
    let others = usize::from(!case.place.has_lesson() && case.place != Place::Embedded);
    let tabs =
        VIEWS.len() + if case.cluster == KUBERNETES { KUBERNETES_VIEWS.len() } else { others };
    assert_eq!(lab.find(".tab-bar [data-view]").count(), tabs, "cases.rs lists every view");
}

fn set_theme(lab: &LabPage, theme: &str) {
    let features = json!([{"name": "prefers-color-scheme", "value": theme}]);
    lab.call_cdp("Emulation.setEmulatedMedia", json!({"features": features}));
}

/// Returns the test id of the button that closes the case's explanation.
fn show(lab: &LabPage, case: &Case) -> Option<&'static str> {
    let (width, height) = case.window;
    lab.resize(width, if case.place == Place::Embedded { FRAME_HEIGHT_PX } else { height });
    set_theme(lab, case.theme);
    select_language(lab, case.language);

    // A lesson on a phone begins with its text.
    lab.find("nav.tabs button:nth-last-child(2)").eval("it?.click()");
    let diagram = if case.cluster == KUBERNETES { "registry-cluster" } else { "view-cluster" };
    let view = if case.view == "view-cluster" { diagram } else { case.view };
    for tab in [diagram, view] {
        press(lab, tab);
        lab.find(format!("[data-testid={tab}][aria-pressed=true]")).wait();
    }
    match case.view {
        "side-inside" => lab.find(".inside").wait(),
        "registry-map" => lab.find(".tree-row").wait(),
        _ => {}
    }
    if !case.is_explained {
        return None;
    }

    let [open, next, close] = match case.view {
        "side-inside" if case.cluster != KUBERNETES => {
            ["inside-follow", "inside-next", "inside-close"]
        }
        "registry-map" => ["follow-next", "follow-next", "follow-close"],
        view if KUBERNETES_VIEWS.contains(&view) => {
            ["why-command", "explanation-step", "explanation-close"]
        }
        _ => ["why-cluster", "explanation-step", "explanation-close"],
    };
    // A lesson has the gauge's button only on request.
    if open == "why-cluster" {
        lab.id("add-faults").and("[aria-pressed=false]").eval("it?.click()");
        // These views have headlines of their own.
        if ["side-members", "side-inside", "side-keys", "side-connections", "side-data"]
            .contains(&case.view)
        {
            press(lab, diagram);
        }
    }
    press(lab, open);
    press(lab, next);
    Some(close)
}

/// Checks the shown page, and prints its faults.
fn examine(lab: &LabPage, name: String, minimum_px: &str) -> Exhibit {
    let check = || {
        // Replies arrive in order, so this waits for the view's pending queries.
        lab.trace_hash();
        lab.await_promise("new Promise((done) => setTimeout(done, 300, true))", vec![]);
        call_checker(lab, &format!("findFaults({minimum_px})"))
    };
    // Check again after a fault, because the view may not have measured its size yet.
    let faults = if check().is_empty() { Vec::new() } else { check() };
    println!("{name}: {}", if faults.is_empty() { "ok" } else { "FAILED" });
    faults.iter().for_each(|fault| println!("    {fault}"));

    Exhibit { name, faults, png_base64: screenshot(lab), ..Exhibit::default() }
}

/// Empty unless sheets are written.
fn screenshot(lab: &LabPage) -> String {
    let has_sheets = std::env::var_os(DIR_VARIABLE).is_some();
    let shot = has_sheets.then(|| lab.call_cdp("Page.captureScreenshot", json!({})));
    shot.unwrap_or_default()["data"].as_str().unwrap_or_default().into()
}

fn is_wanted(name: &str) -> bool {
    let filter = std::env::var(FILTER_VARIABLE).unwrap_or_default();
    filter.split_whitespace().all(|word| name.contains(word))
}

/// Writes the sheets into a directory of this name, and fails if an exhibit has a fault.
fn finish(name: &str, exhibits: &[Exhibit]) {
    if let Some(dir) = std::env::var_os(DIR_VARIABLE).filter(|_| !exhibits.is_empty()) {
        sheets::write(&LabPage::start(), &PathBuf::from(dir).join(name), exhibits);
    }
    let failed = exhibits.iter().filter(|it| !it.faults.is_empty()).count();
    assert_eq!(failed, 0, "of {} cases have faults", exhibits.len());
}

/// Shows each screen without tabs, and each state of the terminal, in each window. The languages and themes take turns.
fn examine_screens() -> Vec<Exhibit> {
    let mut exhibits = Vec::new();
    let screens = SCREENS.map(|(query, view)| (query, "", &[][..], view.to_string()));
    let terminals = TERMINALS
        .map(|(line, buttons, id)| ("seed=1", line, buttons, format!("[data-testid={id}]")));
    let screens = screens.into_iter().chain(terminals).enumerate();
    for (number, (query, line, buttons, view)) in sample(screens, SAMPLING_STEP) {
        let lab = LabPage::start();
        for (turn, (width, height)) in (number..).zip(WINDOWS) {
            let language = LANGUAGES[turn % LANGUAGES.len()];
            let theme = THEMES[turn % THEMES.len()];
            let title = if line.is_empty() {
                query.replace('/', "_")
            } else {
                format!("terminal {number}")
            };
            let name = format!("{title} {width} {language} {theme}");
            if !is_wanted(&name) {
                continue;
            }

            lab.resize(width, height);
            set_theme(&lab, theme);
            lab.open(&format!("?language={language}&{query}"));
            if !line.is_empty() {
                focus_console(&lab);
                lab.type_line(line);
            }
            buttons.iter().for_each(|button| press(&lab, button));
            lab.find(&view).wait();
            let exhibit = examine(&lab, name, TEXT_PX_MIN);
            exhibits.push(Exhibit { is_on_phone: width < height, order: (true, "~"), ..exhibit });
        }
        lab.assert_clean();
    }
    exhibits
}

#[test]
fn every_view_fits_wherever_it_is_shown() {
    let mut cases = pairwise_cases();
    cases.retain(|case| is_wanted(&case.name()));

    let mut exhibits = examine_screens();
    let sessions = cases.chunk_by(|a, b| (a.place, a.cluster) == (b.place, b.cluster));
    for session in sample(sessions, SAMPLING_STEP) {
        let lab = LabPage::start();
        open_session(&lab, &session[0]);
        for case in session {
            let close = show(&lab, case);
            // The larger minimum is for projectors, so it does not apply to a phone.
            let is_projected = case.place.is_presented() && !case.is_on_phone();
            let minimum_px = if is_projected { SLIDE_TEXT_PX_MIN } else { TEXT_PX_MIN };
            exhibits.push(Exhibit {
                is_on_phone: case.is_on_phone(),
                order: (case.is_explained, case.view),
                ..examine(&lab, case.name(), minimum_px)
            });
            if let Some(close) = close {
                press(&lab, close);
            }
        }
        lab.assert_clean();
    }

    let is_filtered = std::env::var(FILTER_VARIABLE)
        .is_ok_and(|it| ["lesson", "drill", "scenario"].iter().any(|word| it.contains(word)));
    assert!(is_filtered || !exhibits.is_empty(), "no case has the words of the filter");
    finish("views", &exhibits);
}

#[test]
fn each_kind_of_injected_fault_is_found() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    wait_for_leader(&lab);
    let kinds = || {
        let faults = find_faults_of_page(&lab);
        BTreeSet::from_iter(faults.iter().filter_map(|it| Some(it.split_once(':')?.0.to_owned())))
    };
    lab.wait_until("a page without faults", || kinds().is_empty());

    // One coloured button is allowed.
    lab.id("share-button").eval("it.style = 'background: var(--accent)'");
    assert!(kinds().is_empty());
    for (kind, style) in [
        ("clipped", "width: 20px"),
        ("overlap", "translate: 100% 0"),
        ("out of sight", "translate: 0 2000px"),
        ("primary buttons", "background: var(--accent)"),
        ("small text", "font-size: 11px"),
    ] {
        lab.eval(&format!("document.querySelector('[data-testid=kill-leader]').style = '{style}'"));
        assert!(kinds().contains(kind), "{kind}");
    }
}

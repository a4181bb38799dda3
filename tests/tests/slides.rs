//! Browser tests of a teacher's slides: saved pictures, printed steps, frames, and presenting with
//! the two keys of a remote.

use std::collections::BTreeSet;

use board::whiteboard::Classic;
use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::wait_for_leader;
use serde_json::{Value, json};
use test_support::sample;

use crate::gallery::{find_faults_of_page, find_faults_of_slide};
use crate::puzzles::{click_move, solution};

const DEMONSTRATIONS: [&str; 10] = ["c3", "c1", "c2", "c4", "c5", "c6", "c7", "c8", "c9", "c10"];
const PROJECTORS: [(u32, u32); 2] = [(1280, 720), (1920, 1080)];
/// No demonstration needs as many presses in one direction.
const PRESSES_MAX: usize = 120;

/// Saves the picture through a menu, and evaluates `read` on the promise of its `blob`.
fn save(lab: &LabPage, menu: &str, format: &str, read: &str) -> Value {
    lab.eval("window.saved = null; URL.createObjectURL = (blob) => ((saved = blob), 'data:,')");
    lab.find(format!("[data-testid={menu}-picture-{format}]")).click();
    lab.wait_until("the file", || lab.eval("return saved !== null") == true);
    lab.await_promise(read, vec![])
}

/// The texts of the saved SVG file, which must be well-formed and have nothing but SVG.
fn saved_texts(lab: &LabPage, menu: &str) -> Vec<String> {
    // The page's security policy forbids the style sheet with the file's fonts.
    let read = "saved.text().then((text) => {
        const file = new DOMParser().parseFromString(text.replace(/<style>[^<]*<.style>/, ''), 'image/svg+xml');
        if (file.querySelector('parsererror, foreignObject, script, [class]')) return text;
        return [...file.querySelectorAll('text')].map((it) => it.textContent.trim());
    })";
    serde_json::from_value(save(lab, menu, "svg", read)).expect("plain SVG")
}

#[test]
fn each_diagram_is_saved_with_its_texts_and_without_its_controls() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    let leader = wait_for_leader(&lab);
    assert_eq!(lab.exec_api("etcdctl put '<b>&' 1; true").0, 0);
    lab.exec_api("true");

    for (tab, view, text, control) in [
        ("view-cluster", ".picture .member", leader.as_str(), "Kill leader"),
        ("side-members", ".member-cards .figure", "Leader", "Add a learner"),
        ("side-inside", ".inside-keys li", "<b>&", "Defragment"),
    ] {
        lab.id(tab).click();
        lab.find(view).wait();
        let texts = saved_texts(&lab, "stage");
        assert!(texts.iter().any(|it| it == text), "{tab}: {texts:?}");
        assert!(!texts.iter().any(|it| it == control), "{tab}: {texts:?}");
    }

    // A replay's slide is saved as it is, without the terminal's line in the bar.
    lab.open("?lesson=c1");
    lab.find("[data-testid=lesson-skip]:enabled").wait();
    lab.id("lesson-present").click();
    let caption = "[data-slide] .caption:not([hidden])";
    walk(&lab, Key::Right, caption, &mut BTreeSet::new());
    let shown = lab.find(caption).text();
    let texts = saved_texts(&lab, "stage");
    assert_eq!(lab.find(caption).text(), shown);
    assert!(!texts.iter().any(|it| it.contains("client:")), "{texts:?}");

    lab.open("?logs=1,2/1/1,3");
    lab.find(".logs").wait();
    assert!(saved_texts(&lab, "whiteboard").contains(&"m3".into()));
    let colours = "createImageBitmap(saved).then((image) => {
        const canvas = new OffscreenCanvas(image.width, image.height).getContext('2d');
        canvas.drawImage(image, 0, 0);
        return new Set(new Uint32Array(canvas.getImageData(0, 0, image.width, image.height).data.buffer)).size;
    })";
    assert!(save(&lab, "whiteboard", "png", colours).as_u64() > Some(50), "the PNG is blank");
    lab.assert_clean();
}

#[test]
fn a_demonstration_prints_each_step_with_its_outcome() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?lesson=c3&step=two");
    lab.find("[data-testid=lesson-skip]:enabled").wait();
    assert_eq!(lab.exec_api("echo mine > note").0, 0);
    let progress = || lab.stored("lessons");
    let before = progress();
    lab.id("lesson-slides").dispatch_click();
    lab.id("slide").wait();
    lab.find("[data-testid=slides-print]:enabled").wait();

    lab.call_cdp("Emulation.setEmulatedMedia", json!({"media": "print"}));
    // For each step: whether its first slide has a question, and whether any has the command.
    let steps = lab.eval(
        "const slides = [...document.querySelectorAll('.slide')];
         const text = (slide) => atob(slide.querySelector('img').src.split(',')[1]);
         return Object.entries(Object.groupBy(slides, (it) => it.querySelector('h2').textContent)).map(([title, own]) =>
             [title, text(own[0]).includes('?'), own.some((it) => text(it).includes('put bet three'))])",
    );
    assert_eq!(
        steps,
        json!([["One of three fails", true, true], ["One of two fails", true, false]])
    );
    assert_eq!(lab.eval("return document.querySelector('main').offsetHeight"), 0);
    lab.find("[data-presenting=false] [data-step=two][data-passed=false]").wait();
    assert_eq!((lab.exec_api("cat note").1.as_str(), progress()), ("mine\n", before));
    lab.assert_clean();
}

#[test]
fn a_link_and_a_frame_of_a_moment_open_its_tab() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    assert_eq!(lab.exec_api("etcdctl put name Alice").0, 0);
    lab.id("side-log").click();
    lab.id("share-button").dispatch_click();
    lab.id("share-frame").wait();
    let addresses = lab.eval(
        "const value = (id) => document.querySelector(`[data-testid=${id}]`).value;
         const frame = new DOMParser().parseFromString(value('share-frame'), 'text/html').querySelector('iframe');
         return [value('share-link'), frame.src].map((it) => it.slice(it.indexOf('?')))",
    );

    for address in addresses.as_array().expect("two addresses") {
        lab.goto("manual/glossary.html");
        lab.open(address.as_str().expect("an address"));
        lab.find("[data-testid=side-log][aria-pressed=true]").wait();
        lab.wait_until("the entry", || lab.find(".raft-logs").text().contains("name"));
    }
}

#[test]
fn the_whiteboard_is_presented_and_the_keys_hide_and_show_its_answers() {
    let lab = LabPage::start();
    lab.resize(1280, 720);
    lab.open("?logs=1,1/1,2/1,3");
    lab.find(".logs").wait();
    lab.id("whiteboard-present").click();
    lab.find("[data-presenting=true]").wait();
    assert_eq!(find_faults_of_page(&lab), [""; 0]);

    for (key, css) in [
        (Key::Left, "[data-testid=whiteboard-verdict][hidden]"),
        (Key::Right, "[data-can-happen=no]"),
        (Key::Escape, "[data-presenting=false]"),
    ] {
        lab.type_keys(key);
        lab.find(css).wait();
    }
    lab.assert_clean();
}

/// Waits until the slide is at rest, and checks it against the limits. Returns its step, parts and sentences.
fn measure(lab: &LabPage, faults: &mut BTreeSet<String>) -> [String; 3] {
    let read = "const texts = [...document.querySelectorAll('.slide-title, .caption, .slide-output, \
            [data-testid=squares-title], .inside-head h2, .predict:not([hidden]) .right, \
            [data-testid=board-headline], .whiteboard-answers h3')];
        const isShown = (it) => it.checkVisibility({ visibilityProperty: true }) && it.offsetWidth > 1;
        const place = document.querySelector('[data-testid=board], .lesson-body')?.dataset;
        return [place?.step ?? place?.moves ?? '', document.querySelector('.page').dataset.slide,
            texts.filter(isShown).map((it) => it.textContent).join()]";
    lab.await_promise("new Promise((done) => setTimeout(done, 400, true))", vec![]);
    let busy = "[data-testid=present-next]:disabled, [data-testid=board][data-busy=true]";
    lab.find(format!(":root:not([data-pointing], :has({busy})) [data-slide]")).wait();

    // A view may still be moving.
    let found = (0..4).map(|_| find_faults_of_slide(lab)).find(Vec::is_empty);
    let found = found.unwrap_or_else(|| find_faults_of_slide(lab));
    let slide: [String; 3] = serde_json::from_value(lab.eval(read)).expect("a slide");
    faults.extend(found.iter().map(|it| format!("{} ({}): {it}", slide[0], slide[1])));
    slide
}

/// Presses the key until `goal` is shown, and measures every slide on the way.
fn walk(lab: &LabPage, key: Key, goal: &str, faults: &mut BTreeSet<String>) -> Vec<[String; 3]> {
    let mut slides = Vec::new();
    for _ in 0..PRESSES_MAX {
        slides.push(measure(lab, faults));
        if lab.find(goal).count() > 0 {
            return slides;
        }
        lab.type_keys(key);
    }
    panic!("the keys do not lead to {goal}: {slides:#?}");
}

#[derive(Clone, Copy, Debug)]
enum Presentation {
    Demonstration(&'static str),
    Scene(Classic),
    Playground,
    Puzzle(&'static str),
    /// The logs, or none for the first example.
    Whiteboard(&'static str),
}

impl Presentation {
    fn all() -> impl Iterator<Item = Presentation> {
        let others = [
            Self::Playground,
            Self::Puzzle("double-vote"),
            Self::Whiteboard(""),
            Self::Whiteboard("1,1/1,2/1,3"),
        ];
        let demonstrations = DEMONSTRATIONS.map(Self::Demonstration).into_iter();
        demonstrations.chain(Classic::ALL.map(Self::Scene)).chain(others)
    }

    /// Returns the number of a demonstration's steps, which a slide does not list.
    fn begin(self, lab: &LabPage) -> usize {
        let (query, ready) = match self {
            Self::Demonstration(id) => {
                (format!("lesson={id}"), "[data-testid=lesson-skip]:enabled")
            }
            Self::Scene(scene) => (format!("puzzle={}", scene.id()), ".classic"),
            Self::Playground => ("seed=1".into(), ".picture .member"),
            Self::Puzzle(id) => (format!("puzzle={id}&present"), "[data-verdict=open]"),
            Self::Whiteboard(logs) => (format!("logs={logs}"), ".logs"),
        };
        lab.open(&format!("?{query}"));
        lab.find(ready).wait();
        let step_count = lab.find(".marks > li").count();
        match self {
            Self::Scene(_) | Self::Whiteboard(_) => lab.id("whiteboard-present").click(),
            // The board has no such button.
            Self::Puzzle(_) => {}
            _ => lab.id("present").click(),
        }
        step_count
    }

    /// Shows every slide. Where the arrow keys do that, they must also lead back through the same slides.
    fn find_faults(self, lab: &LabPage) -> BTreeSet<String> {
        let step_count = self.begin(lab);
        let mut faults = BTreeSet::new();
        let end_of = |button: &str| format!("[data-testid={button}][aria-disabled=true]");
        let (forwards, beginning) = match self {
            Self::Demonstration(_) => {
                let end = "[data-testid=lesson-finish]:not([hidden])";
                let slides = walk(lab, Key::Right, end, &mut faults);
                let steps = BTreeSet::from_iter(slides.iter().map(|it| &it[0]));
                assert_eq!(steps.len(), step_count + 1, "{slides:#?}");
                let beginning = format!("[data-step={}][data-passed=false]", slides[0][0]);
                (slides, beginning)
            }
            Self::Scene(_) => {
                (walk(lab, Key::Right, &end_of("plan-next"), &mut faults), end_of("plan-back"))
            }
            Self::Whiteboard(_) => {
                let [beginning, end] =
                    ["whiteboard-reveal-back", "whiteboard-reveal-next"].map(end_of);
                walk(lab, Key::Left, &beginning, &mut faults);
                (walk(lab, Key::Right, &end, &mut faults), beginning)
            }
            Self::Playground => {
                wait_for_leader(lab);
                measure(lab, &mut faults);
                return faults;
            }
            Self::Puzzle(id) => {
                measure(lab, &mut faults);
                for line in solution(id) {
                    click_move(lab, &line);
                    measure(lab, &mut faults);
                }
                return faults;
            }
        };

        let mut backwards = walk(lab, Key::Left, &beginning, &mut faults);
        backwards.reverse();
        assert_eq!(backwards, forwards);
        faults
    }
}

#[test]
fn the_arrow_keys_lead_through_each_presentation_and_every_slide_is_within_the_limits() {
    let cases =
        PROJECTORS.into_iter().flat_map(|size| Presentation::all().map(move |it| (it, size)));
    let cases = Vec::from_iter(cases);
    for &(presentation, (width, height)) in sample(&cases, cases.len()) {
        println!("{presentation:?} at {width}");
        let lab = LabPage::start();
        lab.resize(width, height);
        assert_eq!(presentation.find_faults(&lab), BTreeSet::new());
        lab.assert_clean();
    }
}

#[test]
fn a_presented_raft_log_fits_its_tab_and_has_the_newest_entry() {
    let lab = LabPage::start();
    lab.resize(1280, 720);
    lab.open("?seed=1");
    etcd_lab_tests::user::wait_for_leader(&lab);
    lab.exec_api("for key in a b; do etcdctl put $key 1; done");
    lab.id("side-log").click();
    lab.id("present").click();
    lab.find("[data-presenting=true] .raft-logs .log-cell").wait();
    let fits = "const it = document.querySelector('.raft-logs'); \
        return it.scrollWidth <= it.clientWidth && it.textContent.includes('b=1')";
    lab.wait_until("all columns", || lab.eval(fits) == true);
    lab.assert_clean();
}

//! Browser tests of a teacher's slides: saved pictures, printed steps, frames, and presenting with
//! the two keys of a remote.

use std::collections::BTreeSet;

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::course::course;
use etcd_lab_tests::user::wait_for_leader;
use lesson_data::library::is_demonstration;
use lesson_data::presentation::{Content, Kind};
use serde_json::{Value, json};
use test_support::sample;

use crate::demonstrations::shown_slide;
use crate::gallery::{find_faults_of_page, find_faults_of_slide};
use crate::puzzles::{click_move, solution};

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
    let caption = "[data-slide] .in-replay .slide-title";
    walk(&lab, Key::Right, Some(caption), &mut BTreeSet::new());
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
fn a_demonstration_prints_every_slide_and_leaves_the_learners_work_as_it_was() {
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
    let printed = lab.eval(
        "const text = (slide) => atob(slide.querySelector('img').src.split(',')[1]).replace(/<.*?>/gs, '');
         const slides = [...document.querySelectorAll('.slide')];
         return [slides.map((it) => it.querySelector('.slide-place').lastChild.textContent),
             text(slides[0]).includes('?') && text(slides[0]).includes('put bet three'),
             slides.at(-1).querySelector('h2').textContent]",
    );
    let count = printed[0].as_array().map_or(0, Vec::len);
    let places = Vec::from_iter((1..=count).map(|at| format!("{at} of {count}")));
    assert_eq!(printed, json!([places, true, "Summary"]));
    assert_eq!(lab.eval("return document.querySelector('main').offsetHeight"), 0);
    lab.call_cdp("Emulation.setEmulatedMedia", json!({"media": ""}));
    lab.type_keys(Key::Escape);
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
            .slide-words, [data-testid=squares-title], .inside-head h2, \
            [data-testid=board-headline], .whiteboard-answers h3')];
        const isShown = (it) => it.checkVisibility({ visibilityProperty: true }) && it.offsetWidth > 1;
        const { place } = document.querySelector('.present-bar').dataset;
        return [place ?? '', document.querySelector('.page').dataset.slide,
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

/// Presses the key until `goal` is shown, or else until it changes nothing. Measures every slide on the way.
fn walk(
    lab: &LabPage,
    key: Key,
    goal: Option<&str>,
    faults: &mut BTreeSet<String>,
) -> Vec<[String; 3]> {
    let mut slides: Vec<[String; 3]> = Vec::new();
    for _ in 0..PRESSES_MAX {
        let slide = measure(lab, faults);
        if goal.is_none() && slides.last().is_some_and(|it| it[0] == slide[0]) {
            return slides;
        }
        slides.push(slide);
        if goal.is_some_and(|it| lab.find(it).count() > 0) {
            return slides;
        }
        lab.type_keys(key);
    }
    panic!("the keys do not lead to {goal:?}: {slides:#?}");
}

#[derive(Clone, Debug)]
enum Presentation {
    /// Its query, and the number of its steps.
    Slides(String, usize),
    /// The parts of a class that are its own, each with its index and its number of steps.
    Class(&'static str, Vec<(usize, usize)>),
    Playground,
    Puzzle(&'static str),
    /// The logs, or none for the first example.
    Whiteboard(&'static str),
}

impl Presentation {
    fn all() -> Vec<Presentation> {
        let mut all = vec![
            Self::Playground,
            Self::Puzzle("double-vote"),
            Self::Whiteboard(""),
            Self::Whiteboard("1,1/1,2/1,3"),
        ];
        let cards = course().index.lessons.iter().filter(|it| is_demonstration(it));
        all.extend(cards.map(|it| Self::Slides(format!("lesson={}", it.id), it.steps.len())));

        for own in course().presentations.iter().filter(|it| it.language == "en") {
            let steps = own.scripts().map(|it| it.steps.len()).sum();
            let parts = own.parts.iter().enumerate().filter_map(|(at, part)| match &part.content {
                Content::Own(script) => Some((at, script.steps.len())),
                Content::Named(_) => None,
            });
            all.push(match own.kind {
                Kind::Class => Self::Class(&own.id, parts.collect()),
                Kind::Story => Self::Slides(format!("story={}", own.id), steps),
                Kind::Classic => Self::Slides(format!("puzzle=logs-{}", own.id), steps),
            });
        }
        all
    }

    fn begin(&self, lab: &LabPage) {
        let (query, ready) = match self {
            Self::Slides(query, _) => (format!("{query}&present"), ".present-bar[data-step]"),
            Self::Class(id, _) => (format!("class={id}"), ".present-bar[data-step]"),
            Self::Playground => ("seed=1&present".into(), ".picture .member"),
            Self::Puzzle(id) => (format!("puzzle={id}&present"), "[data-verdict=open]"),
            Self::Whiteboard(logs) => (format!("logs={logs}&present"), ".logs"),
        };
        lab.open(&format!("?{query}"));
        lab.find(ready).wait();
    }

    /// Shows every slide. Where the arrow keys do that, they must also lead back through the same slides.
    fn find_faults(&self, lab: &LabPage) -> BTreeSet<String> {
        self.begin(lab);
        let mut faults = BTreeSet::new();
        let end_of = |button: &str| format!("[data-testid={button}][aria-disabled=true]");
        let (forwards, beginning) = match self {
            Self::Slides(_, step_count) => {
                let slides = walk(lab, Key::Right, None, &mut faults);
                let steps = BTreeSet::from_iter(
                    slides.iter().filter_map(|it| Some(it[0].rsplit_once('.')?.0)),
                );
                assert!(steps.len() >= *step_count, "{slides:#?}");
                let place = shown_slide(lab).0;
                lab.reload();
                assert_eq!(shown_slide(lab).0, place, "after a reload");
                (slides, None)
            }
            Self::Class(id, parts) => {
                for (part, steps) in parts {
                    lab.open(&format!("?class={id}&slide={}.{steps}.99", part + 1));
                    assert!(shown_slide(lab).0.starts_with(&format!("{}.{steps}.", part + 1)));
                    walk(
                        lab,
                        Key::Left,
                        Some(&format!("[data-place='{}.1.1']", part + 1)),
                        &mut faults,
                    );
                }
                return faults;
            }
            Self::Whiteboard(_) => {
                let [beginning, end] =
                    ["whiteboard-reveal-back", "whiteboard-reveal-next"].map(end_of);
                walk(lab, Key::Left, Some(&beginning), &mut faults);
                (walk(lab, Key::Right, Some(&end), &mut faults), Some(beginning))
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

        let mut backwards = walk(lab, Key::Left, beginning.as_deref(), &mut faults);
        backwards.reverse();
        assert_eq!(backwards, forwards);
        faults
    }
}

#[test]
fn the_arrow_keys_lead_through_each_presentation_and_every_slide_is_within_the_limits() {
    let cases = PROJECTORS
        .into_iter()
        .flat_map(|size| Presentation::all().into_iter().map(move |it| (it, size)));
    let cases = Vec::from_iter(cases);
    let mut faults = Vec::new();
    for (presentation, (width, height)) in sample(&cases, cases.len()) {
        println!("{presentation:?} at {width}");
        let lab = LabPage::start();
        lab.resize(*width, *height);
        faults.extend(
            presentation
                .find_faults(&lab)
                .iter()
                .map(|it| format!("{presentation:?} at {width}: {it}")),
        );
        lab.assert_clean();
    }
    assert!(faults.is_empty(), "{faults:#?}");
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

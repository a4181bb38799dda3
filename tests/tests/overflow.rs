//! No text of a lesson leaves its box, on a phone, two laptops and a projector, in English and German.
//! The test run plays a sample of the lessons, and `cargo xtask soak page` all of them. The labels of
//! diagrams are checked natively, in `crates/page/draw/tests/layout.rs`.

use std::collections::BTreeSet;

use etcd_lab_tests::browser::{LabPage, in_parallel};
use etcd_lab_tests::sampling::sampling_step;
use etcd_lab_tests::user::dispatch_click;
use frame::Lesson;
use serde_json::json;

use crate::lessons::{course, has_passed, type_lines, wait_for_step};

const SAMPLING_STEP: usize = 55;
/// Lessons spend much of their time waiting, so a long list is shared between a few browsers.
const LESSONS_PER_BROWSER: usize = 40;
/// One script, because the button goes away when the explanation opens by itself.
const CLICK_EXPLAIN: &str = "
    const button = document.querySelector('[data-testid=lesson-explain]');
    button?.click();
    return button !== null";
const SIZES: [(u32, u32); 4] = [(390, 844), (1280, 720), (1920, 1080), (1366, 768)];

/// Lists the visible texts that leave the window, or a painted box around them. An element that
/// scrolls, or cuts its text with an ellipsis, contains it.
const FIND_OVERFLOWS: &str = "
    const found = [];
    const walker = document.createTreeWalker(document.querySelector('.page'), NodeFilter.SHOW_TEXT);
    const range = new Range();
    for (let node; (node = walker.nextNode()); ) {
        const parent = node.parentElement;
        const options = { visibilityProperty: true, opacityProperty: true };
        if (!node.data.trim() || parent.closest('svg, .terminal-screen, .unseen') || !parent.checkVisibility(options)) continue;
        range.selectNode(node);
        const text = range.getBoundingClientRect();
        // A font's box is a little higher than a tight line.
        const slack = parseFloat(getComputedStyle(parent).fontSize) / 3;
        let [checksX, checksY] = [text.width > 0, text.width > 0];
        for (let box = parent; box && (checksX || checksY); box = box.parentElement) {
            const style = getComputedStyle(box);
            if (style.clipPath !== 'none') break;
            checksX &&= !/auto|scroll/.test(style.overflowX) || box.matches('.lesson-step, .library-pane');
            checksX &&= style.textOverflow !== 'ellipsis';
            checksY &&= !/auto|scroll/.test(style.overflowY) && style.webkitLineClamp === 'none';
            const isPainted = style.backgroundColor !== 'rgba(0, 0, 0, 0)' || style.overflowX !== 'visible';
            if (!(isPainted || box.matches('.page')) || /inline$|contents/.test(style.display)) continue;
            const edge = box.getBoundingClientRect();
            if ((checksX && (text.left < edge.left - 1 || text.right > edge.right + 1))
                || (checksY && (text.top < edge.top - slack || text.bottom > edge.bottom + slack))) {
                found.push(`${node.data.trim().slice(0, 40)} leaves ${box.localName}.${box.className}`);
                break;
            }
        }
    }
    return found";

pub(crate) fn find_overflows(lab: &LabPage) -> Vec<String> {
    // Views that measure themselves need a frame after a change of size.
    lab.await_promise("new Promise((done) => setTimeout(done, 80))", vec![]);
    serde_json::from_value(lab.eval(FIND_OVERFLOWS)).expect("a list of texts")
}

fn check_all_sizes(lab: &LabPage, place: &str, found: &mut BTreeSet<String>) {
    // Only the layout is checked, and painting each new size would take as long again.
    lab.eval("document.documentElement.style.clipPath = 'inset(50%)'");
    for (width, height) in SIZES {
        lab.resize(width, height);
        found.extend(find_overflows(lab).iter().map(|text| format!("{place}, {width} px: {text}")));
    }
    lab.eval("document.documentElement.style.clipPath = ''");
}

/// Checks each step with its hints, and again with its explanation or the caption of a replay.
fn check_lesson(lab: &LabPage, lesson: &Lesson, found: &mut BTreeSet<String>) {
    lab.open(&format!("?lesson={}&language={}&view=simple", lesson.id, lesson.language));

    for step in &lesson.steps {
        let place = format!("{} {} ({})", lesson.id, step.id, lesson.language);
        wait_for_step(lab, &step.id);
        if step.prediction.is_some() {
            lab.click("[data-testid=predict-option]");
        }
        step.hints.iter().for_each(|_| dispatch_click(lab, "[data-testid=lesson-hint]"));
        check_all_sizes(lab, &place, found);
        type_lines(lab, &step.solution);
        lab.wait_until(&place, || has_passed(lab));
        check_all_sizes(lab, &place, found);
        if lab.eval(CLICK_EXPLAIN) == json!(true) {
            check_all_sizes(lab, &place, found);
        }
        lab.click("[data-testid=lesson-next]");
    }
    wait_for_step(lab, "end");
    check_all_sizes(lab, &format!("{} end ({})", lesson.id, lesson.language), found);
}

fn check_lessons(lessons: Vec<&Lesson>) -> BTreeSet<String> {
    let lab = LabPage::start_animated();
    let mut found = BTreeSet::new();
    for lesson in lessons {
        let mut own = BTreeSet::new();
        check_lesson(&lab, lesson, &mut own);
        println!("{} ({}): {own:?}", lesson.id, lesson.language);
        found.extend(own);
    }
    lab.eval(
        "const box = document.querySelector('.page').appendChild(document.createElement('p'));
         box.textContent = 'overflowing';
         Object.assign(box.style, { width: '20px', background: 'red' })",
    );
    assert_ne!(json!(find_overflows(&lab)), json!([]), "the check finds an injected overflow");
    found
}

#[test]
fn no_text_of_a_lesson_leaves_its_box() {
    let lessons = course().lessons.iter().flat_map(|compiled| &compiled.lessons);
    // The sample begins with v3 in German, where the longest captions meet the lowest bar.
    let mut lessons: Vec<&Lesson> = lessons.collect();
    let first = lessons.iter().position(|it| it.id == "v3" && it.language == "de");
    lessons.rotate_left(first.expect("there is one"));
    let lessons = Vec::from_iter(lessons.into_iter().step_by(sampling_step(SAMPLING_STEP)));
    let browsers = lessons.len().div_ceil(LESSONS_PER_BROWSER);
    // Dealt out in turn, because the slow lessons on Kubernetes are neighbours.
    let share = |first| Vec::from_iter(lessons.iter().copied().skip(first).step_by(browsers));
    let found = in_parallel((0..browsers).map(share), check_lessons);
    let found = Vec::from_iter(found.into_iter().flatten());
    assert!(found.is_empty(), "{found:#?}");
}

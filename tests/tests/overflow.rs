//! No text of a lesson leaves its box, on a phone, two laptops and a projector, in any language.
//! The test run checks a sample of one lesson's states, and `cargo xtask soak page` all lessons. The
//! labels of diagrams are checked natively, in `crates/page/draw/tests/layout.rs`.

use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};

use etcd_lab_tests::browser::{LabPage, in_parallel};
use lesson_data::Lesson;
use serde_json::json;
use test_support::sampler;

use crate::gallery::find_overflows;
use crate::lessons::{has_passed, sample_lessons, type_lines, wait_for_step};
use crate::words::select_language;

const SAMPLING_STEP: usize = 100;
/// Lessons spend much of their time waiting, so a long list is shared between a few browsers.
const LESSONS_PER_BROWSER: usize = 40;
/// One script, because the button goes away when the explanation opens by itself.
const CLICK_EXPLAIN: &str = "
    const button = document.querySelector('[data-testid=lesson-explain]');
    button?.click();
    return button !== null";
/// Only the layout is checked. Painting each size, and drawing new frames, would take far longer.
const FREEZE: &str = "
    const post = Worker.prototype.postMessage, held = [];
    Worker.prototype.postMessage = function (...all) { held.push(() => post.apply(this, all)); };
    document.documentElement.style.clipPath = 'inset(50%)';
    window.thaw = () => {
        Worker.prototype.postMessage = post;
        held.forEach((send) => send());
        document.documentElement.style.clipPath = '';
    }";
const SIZES: [(u32, u32); 4] = [(390, 844), (1280, 720), (1920, 1080), (1366, 768)];

/// Checks the page in each language and size, and leaves the shown language first in the list.
/// Switching the language costs far less than playing the lesson again.
fn check_page(lab: &LabPage, languages: &mut [&str], place: &str, found: &mut BTreeSet<String>) {
    for (at, language) in languages.iter().enumerate() {
        if at > 0 {
            select_language(lab, language);
            lab.wait_until(language, || {
                lab.find(format!(".lesson-name[lang={language}]")).count() > 0
            });
        }
        for (width, height) in SIZES {
            lab.resize(width, height);
            let describe = |text| format!("{place} ({language}), {width} px: {text}");
            found.extend(find_overflows(lab).into_iter().map(describe));
        }
    }
    languages.rotate_right(1);
}

/// Checks each step with its hints, and again with its explanation or the caption of a replay.
fn check_lesson(lab: &LabPage, translations: &[Lesson], found: &mut BTreeSet<String>) {
    let lesson = &translations[0];
    let mut languages = Vec::from_iter(translations.iter().map(|it| it.language.as_str()));
    let mut is_sampled = sampler(3);
    let mut check = |step: &str| {
        if !is_sampled() {
            return;
        }
        lab.eval(FREEZE);
        check_page(lab, &mut languages, &format!("{} {step}", lesson.id), found);
        lab.eval("thaw()");
    };
    lab.open(&format!("?lesson={}&language=en", lesson.id));
    for step in &lesson.steps {
        wait_for_step(lab, &step.id);
        if step.prediction.is_some() {
            lab.id("predict-option").click();
        }
        step.hints.iter().for_each(|_| lab.id("lesson-hint").dispatch_click());
        check(&step.id);
        type_lines(lab, &step.solution);
        lab.wait_until(&step.id, || has_passed(lab));
        check(&step.id);
        if lab.eval(CLICK_EXPLAIN) == json!(true) {
            check(&step.id);
        }
        crate::lessons::next_step(lab);
    }
    wait_for_step(lab, "end");
    check("end");
}

fn check_lessons(lessons: Vec<&[Lesson]>) -> BTreeSet<String> {
    let lab = LabPage::start();
    let mut found = BTreeSet::new();
    for translations in lessons {
        let id = &translations[0].id;
        let mut own = BTreeSet::new();
        // One lesson's failure must not hide the findings of the others.
        if catch_unwind(AssertUnwindSafe(|| check_lesson(&lab, translations, &mut own))).is_err() {
            own.insert(format!("{id} could not be played to its end"));
        }
        println!("{id}: {own:?}");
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
    let lessons = sample_lessons("v3", SAMPLING_STEP);
    let browsers = lessons.len().div_ceil(LESSONS_PER_BROWSER);
    // Dealt out in turn, because the slow lessons on Kubernetes are neighbours.
    let share = |first| Vec::from_iter(lessons.iter().copied().skip(first).step_by(browsers));
    let found = in_parallel((0..browsers).map(share), check_lessons);
    let found = Vec::from_iter(found.into_iter().flatten());
    assert!(found.is_empty(), "{found:#?}");
}

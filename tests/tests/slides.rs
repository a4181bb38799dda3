//! Browser tests of a teacher's slides: saved pictures, printed steps, frames, and presenting with
//! the two keys of a remote.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::{dispatch_click, wait_for_leader};
use serde_json::{Value, json};
use test_support::sample;

use crate::gallery::find_faults_of_page;

const DEMONSTRATIONS: [&str; 9] = ["c3", "c1", "c2", "c4", "c5", "c6", "c7", "c8", "c9"];
const PROJECTORS: [(u32, u32); 2] = [(1280, 720), (1920, 1080)];
/// No demonstration needs as many presses in one direction.
const PRESSES_MAX: usize = 80;

fn wait_for(lab: &LabPage, css: &str) {
    lab.wait_until(css, || lab.count(css) > 0);
}

/// Saves the picture through a menu, and evaluates `read` on the promise of its `blob`.
fn save(lab: &LabPage, menu: &str, format: &str, read: &str) -> Value {
    lab.eval("window.saved = null; URL.createObjectURL = (blob) => ((saved = blob), 'data:,')");
    lab.click(&format!("[data-testid={menu}-picture]"));
    lab.click(&format!("[data-testid={menu}-picture-{format}]"));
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
    lab.open("?seed=1&view=simple");
    let leader = wait_for_leader(&lab);
    assert_eq!(lab.exec_api("etcdctl put '<b>&' 1; true").0, 0);
    lab.exec_api("true");

    for (tab, view, text, control) in [
        ("view-cluster", ".picture .member", leader.as_str(), "Kill leader"),
        ("side-members", ".member-cards .figure", "Leader", "Add a learner"),
        ("side-inside", ".inside-keys li", "<b>&", "Defragment"),
    ] {
        lab.click(&format!("[data-testid={tab}]"));
        wait_for(&lab, view);
        let texts = saved_texts(&lab, "stage");
        assert!(texts.iter().any(|it| it == text), "{tab}: {texts:?}");
        assert!(!texts.iter().any(|it| it == control), "{tab}: {texts:?}");
    }

    lab.open("?logs=1,2/1/1,3");
    wait_for(&lab, ".logs");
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
    wait_for(&lab, "[data-testid=lesson-skip]:enabled");
    assert_eq!(lab.exec_api("echo mine > note").0, 0);
    let progress = || lab.eval("return localStorage['etcd-lab.lessons']");
    let before = progress();
    dispatch_click(&lab, "[data-testid=lesson-slides]");
    wait_for(&lab, "[data-testid=slide]");
    wait_for(&lab, "[data-testid=slides-print]:enabled");

    lab.call_cdp("Emulation.setEmulatedMedia", json!({"media": "print"}));
    let slides = lab.eval(
        "return [...document.querySelectorAll('.slide')].map((it) => [
             it.querySelector('h2').innerText,
             atob(it.querySelector('img').src.split(',')[1]).includes('Quorum lost'),
             it.querySelector('.slide-stage pre').innerText.includes('put bet three'),
         ])",
    );
    assert_eq!(
        slides,
        json!([["One of three fails", false, true], ["One of two fails", true, false]])
    );
    assert_eq!(lab.eval("return document.querySelector('main').offsetHeight"), 0);
    wait_for(&lab, "[data-presenting=false] [data-step=two][data-passed=false]");
    assert_eq!((lab.exec_api("cat note").1.as_str(), progress()), ("mine\n", before));
    lab.assert_clean();
}

#[test]
fn a_link_and_a_frame_of_a_moment_open_its_tab() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    assert_eq!(lab.exec_api("etcdctl put name Alice").0, 0);
    lab.click("[data-testid=side-log]");
    dispatch_click(&lab, "[data-testid=share-button]");
    wait_for(&lab, "[data-testid=share-frame]");
    let addresses = lab.eval(
        "const value = (id) => document.querySelector(`[data-testid=${id}]`).value;
         const frame = new DOMParser().parseFromString(value('share-frame'), 'text/html').querySelector('iframe');
         return [value('share-link'), frame.src].map((it) => it.slice(it.indexOf('?')))",
    );

    for address in addresses.as_array().expect("two addresses") {
        lab.goto("manual/glossary.html");
        lab.open(address.as_str().expect("an address"));
        wait_for(&lab, "[data-testid=side-log][aria-pressed=true]");
        lab.wait_until("the entry", || lab.text(".raft-logs").contains("name"));
    }
}

#[test]
fn the_whiteboard_is_presented_and_the_keys_hide_and_show_its_answers() {
    let lab = LabPage::start();
    lab.resize(1280, 720);
    lab.open("?logs=1,1/1,2/1,3");
    wait_for(&lab, ".logs");
    lab.click("[data-testid=whiteboard-present]");
    wait_for(&lab, "[data-presenting=true]");
    assert_eq!(find_faults_of_page(&lab), [""; 0]);

    for (key, css) in [
        (Key::Left, "[data-testid=whiteboard-verdict][hidden]"),
        (Key::Right, "[data-can-happen=no]"),
        (Key::Escape, "[data-presenting=false]"),
    ] {
        lab.type_keys(key);
        wait_for(&lab, css);
    }
    lab.assert_clean();
}

/// Presses the key until `goal` is shown, and checks every slide on the way. Returns their steps.
fn walk(lab: &LabPage, key: Key, goal: &str) -> Vec<String> {
    let overflow = "const it = document.querySelector('.lesson-step'); \
        return it.scrollHeight - it.clientHeight";
    let places = "return ['.present-next', '.pane.lesson'].map((css) => { \
        const box = document.querySelector(css).getBoundingClientRect(); \
        return [box.right, box.bottom].map(Math.round) })";
    let mut first_places = None;
    let mut steps = Vec::new();
    for _ in 0..PRESSES_MAX {
        lab.await_promise("new Promise((done) => setTimeout(done, 400, true))", vec![]);
        wait_for(lab, "[data-testid=present-next]:enabled");
        let step = lab.attribute(".lesson-body", "data-step").expect("a step");
        // A view may still be moving.
        let is_sound = || find_faults_of_page(lab).is_empty() && lab.eval(overflow) == 0;
        if !(0..10).any(|_| is_sound()) {
            panic!("{step}: {:?}, {} px too long", find_faults_of_page(lab), lab.eval(overflow));
        }

        let places = lab.eval(places);
        assert_eq!(*first_places.get_or_insert(places.clone()), places, "{step}");

        steps.push(step);
        if lab.count(goal) > 0 {
            steps.dedup();
            return steps;
        }
        lab.type_keys(key);
    }
    panic!("the keys do not lead to {goal}: {steps:?}");
}

#[test]
fn the_arrow_keys_lead_through_each_demonstration_and_back() {
    let cases = PROJECTORS.into_iter().flat_map(|size| DEMONSTRATIONS.map(|id| (id, size)));
    for (id, (width, height)) in sample(cases, 2 * DEMONSTRATIONS.len()) {
        println!("{id} at {width}");
        let lab = LabPage::start();
        lab.resize(width, height);
        lab.open(&format!("?lesson={id}&view=simple"));
        wait_for(&lab, "[data-testid=lesson-skip]:enabled");
        lab.click("[data-testid=present]");

        let forwards = walk(&lab, Key::Right, "[data-testid=lesson-finish]:not([hidden])");
        assert_eq!(forwards.len(), lab.count(".marks > li") + 1, "{forwards:?}");
        let beginning = format!("[data-step={}][data-passed=false]", forwards[0]);
        let mut backwards = walk(&lab, Key::Left, &beginning);
        backwards.reverse();
        assert_eq!(backwards, forwards);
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
    lab.click("[data-testid=side-log]");
    lab.click("[data-testid=present]");
    wait_for(&lab, "[data-presenting=true] .raft-logs .log-cell");
    let fits = "const it = document.querySelector('.raft-logs'); \
        return it.scrollWidth <= it.clientWidth && it.textContent.includes('b=1')";
    lab.wait_until("all columns", || lab.eval(fits) == true);
    lab.assert_clean();
}

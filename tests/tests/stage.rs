//! Browser tests of the main view: layout at all screen sizes, the headline, keyboard focus, and
//! the diagram's animations.

use std::time::Duration;

use etcd_lab_tests::browser::{Key, LabPage, TypingData};
use etcd_lab_tests::user::{self, enter_ok, has_focus, tab_to, wait_for_leader};
use serde_json::{Value, json};
use test_support::sample;

const INPUT: &str = "[data-testid=console-input]";
const HEADLINE: &str = "[data-testid=headline]";

fn input_text(lab: &LabPage) -> Value {
    lab.eval("return document.querySelector('[data-testid=console-input]').value")
}

#[test]
fn a_command_typed_after_any_press_goes_to_the_console() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    wait_for_leader(&lab);
    for (press, command) in [
        ("", "etcdctl get nobody"),
        ("[data-testid=side-log]", "lab status"),
        ("[data-testid=hold-play]", "kubectl get pods"),
        ("[data-testid=hold-play]", "sudo ls"),
        ("[data-testid=side-keys]", "help"),
        ("[data-testid=keys-sorted]", "cat notes"),
    ] {
        if !press.is_empty() {
            lab.find(press).click();
        }
        lab.type_keys(command);
        lab.wait_until(press, || input_text(&lab) == json!(command));
        assert_eq!(lab.find("dialog[open]").count(), 0, "after {press}");
        lab.press_chord(Key::Control, "u");
    }
    // Outside the console, the same letters are shortcuts.
    lab.type_keys(Key::Escape + "e");
    lab.wait_until("the cheat sheet", || lab.find("dialog[open]").count() == 1);
    lab.assert_clean();
}

#[test]
fn lesson_buttons_leave_keyboard_input_to_the_console() {
    let lab = LabPage::start();
    lab.open("?lesson=v1&step=again");
    lab.find(".predict:not([hidden]) [data-testid=predict-option]").wait();
    lab.id("predict-option").click();
    lab.type_keys("lab status");
    lab.wait_until("the line", || input_text(&lab) == json!("lab status"));
    assert_eq!(lab.find("[data-testid=lesson][hidden]").count(), 0);
    lab.type_keys(Key::Enter);
    lab.assert_clean();
}

#[test]
fn a_laptop_shows_a_member_in_full_and_eight_lines_of_the_log() {
    let lab = LabPage::start();
    lab.open("?members=5&seed=1");
    wait_for_leader(&lab);
    lab.resize(1366, 768);
    lab.find("[data-testid=member][data-name=m2]").dispatch_click();
    lab.wait_until("its indexes in the diagram", || {
        lab.find(".picture svg").text().contains("applied ")
    });
    lab.id("side-members").click();
    lab.wait_until("the member", || lab.find(".inspector .facts-list").count() == 1);
    let below = "const facts = document.querySelector('.inspector .facts-list');
        const pane = facts.closest('.pane').getBoundingClientRect();
        return Math.max(0, Math.round(facts.getBoundingClientRect().bottom - pane.bottom))";
    assert_eq!(lab.eval(below), json!(0), "pixels of a member's facts that are cut off");
    // The log is either beside the members or in a separate tab.
    lab.eval("document.querySelector('[data-testid=side-events]')?.click()");
    let lines = "const line = document.querySelector('[data-testid=event-log] li');
        return Math.floor(line.parentNode.clientHeight / line.clientHeight)";
    lab.find("[data-testid=event-log] li").wait();
    lab.wait_until("a log of eight lines", || lab.eval(lines).as_u64() >= Some(8));
}

#[test]
fn the_headline_shows_the_quorums_leader_during_a_partition() {
    let lab = LabPage::start();
    lab.open("?members=5&seed=1");
    wait_for_leader(&lab);
    enter_ok(&lab, "lab cut 'm1,m2|m3,m4,m5'");
    let leads = || lab.find(HEADLINE).text().contains(" is the leader (term ");
    lab.wait_until("a leader of three", || {
        ["m3", "m4", "m5"].iter().any(|name| lab.find(HEADLINE).text().starts_with(name)) && leads()
    });
    let words =
        || lab.eval("return document.querySelector('.region').parentNode.textContent").to_string();
    lab.wait_until("both sides", || {
        words().contains("3 of 5: writes work") && words().contains("2 of 5: no writes")
    });
    // The minority keeps campaigning in ever higher terms.
    for _ in 0..30 {
        assert!(leads(), "{}", lab.find(HEADLINE).text());
        std::thread::sleep(Duration::from_millis(100));
    }
    assert!(
        lab.find(HEADLINE).text().contains("m1, m2 are cut off"),
        "{}",
        lab.find(HEADLINE).text()
    );
    assert_eq!(lab.find("[data-testid=quorum] .long").text(), "Quorum: 3 of 5 connected, 3 needed");
    assert_eq!(lab.find("[data-testid=link][data-cut=true]").count(), 12);
    lab.id("heal-all").click();
    lab.wait_until("one side", || {
        lab.find("[data-testid=link][data-cut=true]").count() == 0
            && lab.find(".region").count() == 0
    });
    lab.assert_clean();
}

/// The heights of the diagram and the console in CSS pixels, and the number of visible console
/// lines.
fn pane_sizes(lab: &LabPage) -> [u64; 3] {
    let sizes = lab.eval(
        "const high = (css) => Math.round(document.querySelector(css).getBoundingClientRect().height);
         const log = document.querySelector('[data-testid=terminal-screen]');
         return [high('.picture'), high('.pane.console'),
                 Math.floor(log.clientHeight / parseFloat(getComputedStyle(log).lineHeight))]",
    );
    serde_json::from_value(sizes).expect("three numbers")
}

#[test]
fn the_diagram_and_console_have_enough_space_at_any_size_and_zoom() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    wait_for_leader(&lab);
    // Phones, tablets, laptops and projectors, in portrait and landscape. 683 x 384 is a laptop at
    // 200% zoom.
    for (width, height) in sample(
        [
            (320, 480),
            (320, 568),
            (360, 640),
            (390, 600),
            (390, 844),
            (412, 915),
            (568, 320),
            (683, 384),
            (768, 432),
            (820, 1180),
            (844, 390),
            (911, 512),
            (960, 540),
            (1024, 600),
            (1280, 720),
            (1366, 768),
            (1920, 1080),
            (2560, 1440),
        ],
        3,
    ) {
        lab.resize(width, height);
        let least_lines = if height >= 600 { 8 } else { 1 };
        let fits = || {
            let [diagram, console, lines] = pane_sizes(&lab);
            diagram >= 120 && console >= 120 && lines >= least_lines
        };
        let seen = format!("{width} x {height}");
        lab.wait_until(&seen, || {
            fits() || lab.eval("return document.readyState") != json!("complete")
        });
        let wide = lab.eval("return document.scrollingElement.scrollWidth").as_u64();
        assert!(wide <= Some(u64::from(width)), "{seen}: {wide:?} wide");
    }
    // Presentation mode on a zoomed page still shows the diagram and the button to leave.
    lab.resize(1366, 768);
    lab.id("present").click();
    lab.resize(683, 384);
    lab.wait_until("a picture to present", || pane_sizes(&lab)[0] >= 120);
    lab.id("present").click();
    lab.wait_until("the page", || lab.find("[data-presenting=false]").count() == 1);
    lab.assert_clean();
}

#[test]
fn a_phone_with_its_keyboard_open_still_shows_every_member() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    lab.open("?seed=1");
    wait_for_leader(&lab);
    lab.find(INPUT).click();
    lab.resize(390, 420);
    lab.wait_until("three members in sight", || {
        let seen = lab.eval(
            "return [...document.querySelectorAll('[data-testid=member] .disc')].filter((disc) => {
                 const { top, bottom, height } = disc.getBoundingClientRect();
                 return height > 24 && top >= 0 && bottom <= innerHeight;
             }).length",
        );
        seen == json!(3)
    });
    assert!(has_focus(&lab, INPUT));
    lab.assert_clean();
}

#[test]
fn tapping_a_member_on_a_phone_shows_its_actions() {
    let lab = LabPage::start();
    lab.resize(390, 844);
    lab.open("?lesson=r1");
    lab.find("[data-testid=lesson-goals] li").wait();
    lab.eval("[...document.querySelectorAll('.tabs button')].find((b) => b.textContent === 'Cluster').click()");
    let first = wait_for_leader(&lab);
    lab.find(user::member_selector(&first)).click();
    lab.id("act-kill").click();
    user::wait_for_status(&lab, &first, "stopped");
    // The Next button is available in the current tab.
    crate::lessons::next_step(&lab);
    lab.wait_until("the next step", || {
        lab.find("[data-testid=lesson] .lesson-body").attribute("data-step").as_deref()
            != Some("kill")
    });
    lab.assert_clean();
}

#[test]
fn a_lessons_key_filter_is_cleared_when_its_step_is_left() {
    let lab = LabPage::start();
    lab.open("?seed=1");
    wait_for_leader(&lab);
    enter_ok(&lab, "for k in name a b c d e; do etcdctl put $k 1 >/dev/null; done");
    lab.id("side-keys").click();
    lab.id("keys-prefix").click();
    lab.type_keys("name");
    let status = || lab.id("keys-status").text();
    lab.wait_until("the matching keys", || status().starts_with("1 of 6 keys in m"));
    let prefix = || lab.id("keys-prefix").eval("return it?.value");
    // Either leave the lesson or switch to the lesson list.
    for way in ["lesson-leave", "lessons-button"] {
        lab.open("?lesson=v1&step=get");
        lab.id("keys-status").wait_for_text("1 of 1 key");
        lab.id(way).click();
        lab.id("playground-button").click();
        lab.id("side-keys").click();
        lab.wait_until("no filter", || prefix() == json!(""));
    }
    lab.assert_clean();
}

#[test]
fn the_log_stays_at_its_end_when_its_pane_changes() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    wait_for_leader(&lab);
    lab.id("side-log").click();
    enter_ok(&lab, "for k in a b c d e f; do etcdctl put $k 1 >/dev/null; done");
    let wait_for_entry = |content: &str| {
        let newest = format!(
            "const log = document.querySelector('[data-testid=logs]');
            const last = [...log.querySelectorAll('text')].findLast((it) => it.textContent === '{content}');
            const box = last?.getBoundingClientRect();
            return box?.width > 0 && box.right <= log.getBoundingClientRect().right + 1"
        );
        lab.wait_until(content, || lab.eval(&newest) == json!(true));
    };
    wait_for_entry("f=1");
    enter_ok(&lab, "for k in g h i j k l m; do etcdctl put $k 1 >/dev/null; done");
    for (width, height) in [(1366, 768), (900, 700), (1500, 800)] {
        lab.resize(width, height);
        wait_for_entry("m=1");
    }
    // Switch to another tab and back.
    lab.id("side-members").click();
    enter_ok(&lab, "etcdctl put z 1");
    lab.id("side-log").click();
    wait_for_entry("z=1");
    lab.assert_clean();
}

#[test]
fn a_write_is_replayed_in_order_without_blocking_the_console() {
    let lab = LabPage::start_animated();
    lab.open("?seed=1");
    wait_for_leader(&lab);
    // Let the bootstrap entries commit, so that the put is the only uncommitted entry.
    enter_ok(&lab, "sleep 1");
    // The clock follows the frames. On a busy machine, the replay would otherwise skip steps, and Yew
    // would pause in the middle of a render.
    lab.eval(
        "let now = Date.now();
         Date.now = () => now;
         (function tick() { now += 17; requestAnimationFrame(tick) })()",
    );
    // On each change, record the step, the client's state and the number of uncommitted entries.
    lab.eval(
        "window.moments = [];
         new MutationObserver(() => {
             const step = document.querySelector('[data-testid=caption] b').textContent;
             const call = [...document.querySelectorAll('.flight text')].some((it) => it.textContent === 'OK') ? 'ok' : 'open';
             const now = `${step} ${call} ${document.querySelectorAll('.picture .pending.cell').length}`;
             if (step && moments.at(-1) !== now) moments.push(now);
         }).observe(document.querySelector('[data-testid=stage]'), {subtree: true, childList: true, characterData: true, attributes: true})",
    );
    let top = "return document.querySelector('.picture').getBoundingClientRect().toJSON()";
    let before = lab.eval(top);
    assert_eq!(enter_ok(&lab, "etcdctl put name Alice"), "OK\n");
    lab.wait_until("the entry on its way", || {
        lab.find(".picture svg").text().contains("name=Alice")
    });
    assert_eq!(lab.eval(top), before, "the caption does not move the diagram");
    lab.wait_until("the replay's end", || lab.find("[data-testid=caption][hidden]").count() == 1);
    let moments: Vec<String> = serde_json::from_value(lab.eval("return moments")).expect("texts");
    let at = |moment: &str| moments.iter().position(|seen| seen == moment);
    let order = [
        "Replay 1/4 open 0",
        "Replay 2/4 open 1",
        "Replay 3/4 open 3",
        "Replay 3/4 open 2",
        "Replay 4/4 ok 0",
    ]
    .map(at);
    assert!(order[0].is_some() && order.is_sorted(), "{moments:?}");
    assert!(moments.iter().all(|seen| !seen.contains("ok") || seen.contains("4/4")), "{moments:?}");
    // The next command ends the replay at once, and has no replay of its own to repeat.
    lab.id("again").click();
    lab.wait_until("the replay again", || lab.find(".picture .payload.request").count() == 1);
    assert_eq!(enter_ok(&lab, "echo now"), "now\n");
    lab.wait_until("the present", || {
        lab.find(".picture .call.ok").count() == 1 && !lab.id("again").exists()
    });
    // A membership change is replayed too, and then its effect on quorum stays.
    // A step is too short to poll for on a busy machine, so record the gauge during the first.
    lab.eval(
        "new MutationObserver(() => {
             const text = (css) => document.querySelector(css).textContent;
             if (text('[data-testid=caption]').includes('sent the request')) window.early ??= text('.gauge .long');
         }).observe(document.querySelector('[data-testid=stage]'), {subtree: true, childList: true, characterData: true})",
    );
    enter_ok(&lab, "etcdctl member add m4 --peer-urls=http://127.0.0.1:42380");
    let caption = || lab.id("caption").text();
    lab.wait_until("its effect", || caption().contains("4 voters: quorum 2 \u{2192} 3"));
    assert_eq!(lab.find("[data-testid=quorum] .long").text(), "Quorum: 3 of 4 up, 3 needed");
    assert_eq!(lab.eval("return window.early"), json!("Quorum: 3 of 3 up, 2 needed"));
    lab.assert_clean();
}

#[test]
fn pane_sizes_can_be_changed_and_survive_a_reload() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?seed=1");
    let width = || {
        lab.eval("return Math.round(document.querySelector('.pane.cluster').getBoundingClientRect().width)").as_u64()
    };
    let before = width();
    tab_to(&lab, ".splitter.of-stage");
    lab.type_keys(TypingData::from("") + Key::Right + Key::Right + Key::Right);
    // Three steps of 2% each. Rendering may lag behind them.
    let percent = || lab.find(".splitter.of-stage").attribute("aria-valuenow");
    lab.wait_until("all three steps", || percent().as_deref() == Some("62"));
    lab.wait_until("a wider stage", || width() > before);
    let after = width();
    lab.open("?seed=1");
    lab.wait_until("the same width", || width() == after);
    assert_eq!(percent().as_deref(), Some("62"));
    lab.assert_clean();
}

/// A presenter uses only the two keys of a remote and types nothing.
#[test]
fn a_demonstration_is_shown_with_a_remote() {
    let lab = LabPage::start();
    lab.open("?lesson=c1");
    lab.wait_until("the question", || lab.find(".predict:not([hidden])").count() == 1);
    lab.id("present").click();
    let turn = |key: Key, place: &str| {
        lab.type_keys(key);
        lab.find(format!("[data-place='{place}']")).wait();
        crate::demonstrations::shown_slide(&lab);
    };
    turn(Key::Left, "1.1.1");
    assert_eq!(lab.eval("return document.querySelector('header').offsetHeight"), json!(0));
    let leads = wait_for_leader(&lab);
    turn(Key::Right, "1.1.2");
    assert_ne!(wait_for_leader(&lab), leads);
    assert_ne!(wait_for_leader(&lab), "m2", "the wrong answer must not come true");
    assert_eq!(lab.find(".answers .right").count(), 0, "its answer comes after the replay");
    let time_ms = lab.state()["time_ms"].clone();

    turn(Key::Down, "1.1.3");
    turn(Key::PageUp, "1.1.2");
    lab.find(".in-replay").wait();
    crate::demonstrations::play(&lab, "who");
    assert_eq!(
        (lab.find(".answers .right").count(), &lab.state()["time_ms"]),
        (1, &time_ms),
        "time has stood still"
    );
    turn(Key::PageDown, "1.2.1");
    assert!(!lab.id("again").exists(), "the election is not replayed again");
    lab.type_keys(Key::Escape);
    lab.wait_until("the page", || lab.find("[data-presenting=false]").count() == 1);
    lab.assert_clean();
}

#[test]
fn the_layout_does_not_shift_and_no_message_is_drawn_twice() {
    let lab = LabPage::start_animated();
    // Record every position of the diagram, from the first frame on.
    let source = "window.tops = [];
        const look = () => {
            const picture = window.etcdlab && document.querySelector('.picture svg');
            const top = picture?.getBoundingClientRect().top;
            if (picture && window.tops.at(-1) !== top) window.tops.push(top);
            requestAnimationFrame(look);
        };
        look();";
    lab.call_cdp("Page.enable", json!({}));
    lab.call_cdp("Page.addScriptToEvaluateOnNewDocument", json!({ "source": source }));
    lab.open("");
    wait_for_leader(&lab);
    lab.id("welcome-story").wait();
    lab.id("try-command").wait();
    assert_eq!(lab.eval("return window.tops.length"), json!(1));
    // At `auto` speed, the request and the response are each animated once.
    lab.act(json!({"kind": "speed", "value": "auto"}));
    lab.eval(
        "window.flown = [];
         new MutationObserver(() => {
             const titles = [...document.querySelectorAll('.flight title')].map((t) => t.textContent);
             const now = titles.filter((title) => title.includes('client re')).join();
             if (window.flown.at(-1) !== now) window.flown.push(now);
         }).observe(document.querySelector('.picture'), {subtree: true, childList: true})",
    );
    assert_eq!(enter_ok(&lab, "etcdctl put name Alice"), "OK\n");
    lab.wait_until("the response", || lab.find(".picture .call.ok").count() == 1);
    let message_titles: Vec<String> =
        serde_json::from_value(lab.eval("return flown")).expect("titles");
    let message_titles: Vec<String> =
        message_titles.into_iter().filter(|now| !now.is_empty()).collect();
    assert_eq!(message_titles, ["client to m1: client request", "m1 to client: client reply"]);
    // The leader's heartbeats can be hidden.

    lab.id("show-heartbeats").click();
    lab.find(".flight").wait_until_gone();
    lab.eval("window.seen = 0; setInterval(() => { seen += document.querySelectorAll('.flight').length; }, 20)");
    std::thread::sleep(Duration::from_millis(600));
    assert_eq!(lab.eval("return seen"), json!(0));
}

//! Browser tests of the timeline: rewinding, stepping backwards, branches and their comparison.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::locator::testid;
use etcd_lab_tests::user::{self, tab_to, wait_for_leader, wait_for_new_leader};
use serde_json::{Value, json};

const SLIDER: &str = "[data-testid=timeline-slider]";

/// A paused session whose first leader was killed halfway.
struct LeaderKillSession {
    first_leader: String,
    kill_ms: u64,
    end_ms: u64,
    /// The trace hash at the end.
    hash: String,
}

fn time_ms(lab: &LabPage) -> u64 {
    lab.state()["time_ms"].as_u64().expect("a time")
}

fn kill_the_leader(lab: &LabPage) -> LeaderKillSession {
    lab.open("?seed=1");
    // Slow enough that a busy machine does not run past the times that the test pauses at.
    lab.act(json!({"kind": "speed", "value": 0.05}));
    // Loading the page takes an unknown time, and a kill in the past would start a branch.
    let kill_ms = (time_ms(lab) / 1000 + 5) * 1000;
    let end_ms = 2 * kill_ms;
    lab.act(json!({"kind": "seek", "time_ms": kill_ms}));
    let first_leader = wait_for_leader(lab);
    lab.id("kill-leader").click();
    lab.wait_for("the click to resume time", |state| state["held"] == false);
    lab.act(json!({"kind": "run", "until_ms": end_ms}));
    wait_for_new_leader(lab, &first_leader);
    let is_drawn = format!("{SLIDER}[aria-valuemax='{end_ms}'] [data-kind=fault]");
    lab.wait_until("the fault's marker", || lab.find(&is_drawn).count() == 1);
    LeaderKillSession { first_leader, kill_ms, end_ms, hash: lab.trace_hash() }
}

/// A point on an element, as shares of its width and height.
fn point_on_element(lab: &LabPage, css: &str, across: f64, down: f64) -> Value {
    lab.eval(&format!(
        "const box = document.querySelector({css:?}).getBoundingClientRect();
         return {{x: box.left + box.width * {across}, y: box.top + box.height * {down}}}"
    ))
}

/// Presses at the first point, moves through the others and releases.
fn drag(lab: &LabPage, is_touch: bool, points: &[Value]) {
    let send = |touch: &str, mouse: &str, at: &Value| {
        if is_touch {
            let points = if touch == "touchEnd" { json!([]) } else { json!([at]) };
            lab.call_cdp("Input.dispatchTouchEvent", json!({"type": touch, "touchPoints": points}))
        } else {
            lab.call_cdp(
            "Input.dispatchMouseEvent",
            json!({"type": mouse, "x": at["x"], "y": at["y"], "button": "left", "clickCount": 1}),
        )
        }
    };
    send("touchStart", "mousePressed", &points[0]);
    points[1..].iter().for_each(|at| drop(send("touchMove", "mouseMoved", at)));
    send("touchEnd", "mouseReleased", &points[points.len() - 1]);
}

/// Waits until both sides of the comparison show the session's time.
fn wait_for_equal_clocks(lab: &LabPage) {
    lab.wait_until("both sides at the same time", || {
        lab.find(format!("[data-testid=comparison-side][data-time-ms='{}']", time_ms(lab))).count()
            == 2
    });
}

/// Checks the comparison of the two outcomes at the end, and that the first branch is unchanged.
fn check_outcomes(lab: &LabPage, first: &str, end_ms: u64, hash: &str) {
    lab.act(json!({"kind": "run", "until_ms": end_ms + 500}));
    wait_for_equal_clocks(lab);
    let side =
        |name: &str| lab.find(format!("[data-testid=comparison-side][data-name={name}]")).text();
    assert!(side("A").contains(&format!("A: kill {first}")), "{}", side("A"));
    assert!(side("B").contains(&format!("B: partition {first}")), "{}", side("B"));
    let down = |name: &str| lab.find(format!(".comparison [data-name={name}] .disc.down")).count();
    assert_eq!((down("A"), down("B")), (1, 0));
    lab.act(json!({"kind": "seek", "time_ms": end_ms, "branch": "A"}));
    assert_eq!(lab.trace_hash(), hash, "the branch changed its parent");
    assert_eq!(lab.state()["end_ms"], end_ms, "the comparison extended the other branch");
    wait_for_equal_clocks(lab);
    assert_eq!((down("A"), down("B")), (1, 0));
    lab.assert_clean();
}

fn rewind_and_compare_with_a_pointer(is_touch: bool) {
    let lab = LabPage::start();
    if is_touch {
        lab.resize(390, 844);
        lab.call_cdp("Emulation.setTouchEmulationEnabled", json!({"enabled": true}));
    }
    let LeaderKillSession { first_leader, kill_ms, end_ms, hash } = kill_the_leader(&lab);
    let press = |css: &str| drag(&lab, is_touch, &[point_on_element(&lab, css, 0.5, 0.5)]);
    // The pointer leaves the timeline on the way.
    let path = [(0.9, 0.8), (0.6, 0.8), (0.5, -3.0), (0.4, -3.0)];
    drag(&lab, is_touch, &path.map(|(across, down)| point_on_element(&lab, SLIDER, across, down)));
    lab.wait_for("the time under the pointer", |state| {
        state["time_ms"]
            .as_u64()
            .is_some_and(|time_ms| time_ms.abs_diff(end_ms * 4 / 10) < end_ms / 100)
    });
    lab.wait_until("the way back", || {
        lab.find("[data-testid=back-to-now]:not([hidden])").count() == 1
    });
    assert_eq!(lab.find("[data-kind=fault]").count(), 1, "the future stays on the timeline");

    press("[data-kind=fault]");
    lab.wait_until("the moment before the kill", || time_ms(&lab) == kill_ms);
    user::wait_for_status(&lab, &first_leader, "running");
    press(&testid("split"));
    lab.wait_for("time to run in a new branch", |it| it["branch"] == "B" && it["held"] == false);
    lab.wait_until("the divider", || lab.id("fork-divider").count() == 1);
    let divider = lab.eval("return document.querySelector('.fork-divider').textContent");
    assert_eq!(divider, format!("rewound to {}.000 s, new branch B", kill_ms / 1000));
    press(&testid("compare"));
    check_outcomes(&lab, &first_leader, end_ms, &hash);
}

#[test]
fn a_mouse_rewinds_branches_and_compares() {
    rewind_and_compare_with_a_pointer(false);
}

#[test]
fn a_finger_rewinds_branches_and_compares() {
    rewind_and_compare_with_a_pointer(true);
}

#[test]
fn a_comparison_marks_different_keys_and_explains_the_clicked_side() {
    let lab = LabPage::start();
    lab.open("?seed=2&profile=3.4&v2=1");
    wait_for_leader(&lab);
    let write = |name: &str| {
        let line = format!("ETCDCTL_API=2 etcdctl set /old {name}; etcdctl put {name} 1; sleep 1");
        assert_eq!(lab.exec_api(&line).0, 0);
        time_ms(&lab)
    };
    let fork_ms = time_ms(&lab);
    let end_ms = write("apple");
    lab.act(json!({"kind": "seek", "time_ms": fork_ms}));
    lab.act(json!({"kind": "play"}));
    let end_ms = end_ms.max(write("banana"));
    lab.id("compare").click();
    lab.act(json!({"kind": "run", "until_ms": end_ms + 500}));
    wait_for_equal_clocks(&lab);

    let in_a = |css: &str| format!("[data-testid=comparison-side][data-name=A] {css}");
    lab.find(in_a(&testid("compare-keys"))).click();
    lab.find(in_a("[data-key='/old'][data-differs=true]")).wait();
    lab.find(in_a(&testid("compare-log"))).click();
    lab.find(in_a(&testid("why-entry"))).wait();
    lab.eval(&format!(
        "[...document.querySelectorAll({})].pop().dispatchEvent(new MouseEvent('click', {{bubbles: true}}))",
        json!(in_a(&testid("why-entry")))
    ));
    lab.wait_until("A's put", || lab.id("explanation").text().contains("apple"));
    assert_eq!(lab.state()["branch"], "main");
    lab.assert_clean();
}

#[test]
fn the_keyboard_rewinds_branches_and_compares() {
    let lab = LabPage::start();
    let LeaderKillSession { first_leader, kill_ms, end_ms, hash } = kill_the_leader(&lab);
    tab_to(&lab, SLIDER);
    for (key, expected_ms) in
        [(Key::Left, end_ms - 100), (Key::Home, 0), (Key::End, end_ms), (Key::Left, end_ms - 100)]
    {
        lab.type_keys(key);
        lab.wait_until(&format!("{expected_ms} ms"), || time_ms(&lab) == expected_ms);
    }
    // The markers before the end: the election, the fault, and the command that caused it.
    (0..3).for_each(|_| lab.press_chord(Key::Shift, "\u{e012}"));
    lab.wait_until("the moment before the kill", || time_ms(&lab) == kill_ms);
    user::wait_for_status(&lab, &first_leader, "running");
    let others: Vec<&str> =
        ["m1", "m2", "m3"].into_iter().filter(|it| *it != first_leader).collect();
    lab.type_keys("/");
    user::enter_ok(&lab, &format!("lab cut '{first_leader}|{}'", others.join(",")));
    assert_eq!(lab.id("terminal-branch").text(), "branch B");
    tab_to(&lab, SLIDER);
    lab.type_keys("B");
    check_outcomes(&lab, &first_leader, end_ms, &hash);
    lab.type_keys("b");
    lab.wait_for("the next branch", |state| state["branch"] == "B");
    let next = "return document.querySelector('.fork-divider')?.nextElementSibling.textContent";
    lab.wait_until("the divider to survive the seek", || {
        lab.eval(next).to_string().contains("lab cut")
    });
}

#[test]
fn a_step_back_and_a_step_forward_return_to_the_same_hash() {
    let lab = LabPage::start();
    let LeaderKillSession { end_ms, .. } = kill_the_leader(&lab);
    for unit in ["event", "message", "commit", "election"] {
        let step = |back: bool| {
            lab.act(json!({"kind": "step", "what": unit, "back": back}));
            (time_ms(&lab), lab.trace_hash())
        };
        lab.act(json!({"kind": "seek", "time_ms": end_ms}));
        let backwards = [step(true), step(true), step(true), step(true)];
        assert!(backwards.windows(2).all(|pair| pair[1].0 < pair[0].0), "{unit}: {backwards:?}");
        for expected in backwards[..3].iter().rev() {
            assert_eq!(&step(false), expected, "{unit}");
        }
    }
    lab.act(json!({"kind": "seek", "time_ms": 0}));
    let refusal =
        lab.try_await_promise("etcdlab.act({kind: 'step', what: 'commit', back: true})", vec![]);
    assert_eq!(refusal, Err("Error: There is no earlier commit.".into()));

    // Unlike a click, the page API leaves time paused.
    lab.act(json!({"kind": "seek", "time_ms": 3_000}));
    lab.act(json!({"kind": "kill", "member": "m1"}));
    lab.trace_hash();
    assert_eq!((time_ms(&lab), lab.state()["held"].clone()), (3_000, json!(true)));
    lab.assert_clean();
}

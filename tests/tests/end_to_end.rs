//! End-to-end tests of the page: a put, a leader failure and a partition, by mouse and by keyboard.
//! Also covers invalid input, invalid URL parameters, small screens and old browsers.

use etcd_lab_tests::browser::{Key, LabPage};
use etcd_lab_tests::user::{
    console_blocks, endpoint, enter_line, enter_ok, member_selector, member_table, tab_to,
    wait_for_echo, wait_for_leader, wait_for_new_leader, wait_for_result, wait_for_status,
};
use serde_json::{Value, json};

const MEMBERS: [&str; 3] = ["m1", "m2", "m3"];

/// The `lab cut` command that the page echoes when it isolates one member.
fn isolate_command(name: &str) -> String {
    let others: Vec<&str> = MEMBERS.into_iter().filter(|other| *other != name).collect();
    format!("lab cut '{name}|{}'", others.join(","))
}

fn has_equal_commits(state: &Value) -> bool {
    let members = state["members"].as_array().expect("a list of members");
    members.iter().all(|m| m["status"] == "running" && m["commit"] == members[0]["commit"])
}

/// Asserts through the console that each of these members returns the value.
fn assert_value(lab: &LabPage, names: &[&str], key: &str, value: &str) {
    for name in names {
        let get = format!("etcdctl --endpoints={} get {key}", endpoint(name));
        assert_eq!(enter_ok(lab, &get), format!("{key}\n{value}\n"), "{get}");
    }
}

/// Asserts that a put through the isolated leader times out and one through the new leader
/// succeeds.
fn assert_only_the_majority_writes(lab: &LabPage, cut_off: &str, new_leader: &str) {
    let put = format!("etcdctl --endpoints={} put name Bob", endpoint(cut_off));
    let (status, output) = enter_line(lab, &put);
    assert_eq!(status, 1, "{put}: {output}");
    assert!(output.ends_with("Error: context deadline exceeded\n"), "{put}: {output}");
    let put = format!("etcdctl --endpoints={} put name Carol", endpoint(new_leader));
    assert_eq!(enter_ok(lab, &put), "OK\n");
}

fn assert_healed(lab: &LabPage) {
    enter_ok(lab, "lab settle");
    lab.wait_for("equal commit indexes", has_equal_commits);
    assert_value(lab, &MEMBERS, "name", "Carol");
    lab.id("side-members").dispatch_click();
    lab.wait_until("equal rows in the table of members", || {
        let rows = member_table(lab);
        rows.len() == 3 && rows.iter().all(|row| row[3..7] == rows[0][3..7])
    });
    assert_eq!(lab.state()["violations"], json!([]));
    assert!(lab.id("invariants").text().starts_with("0 violations"));
    lab.assert_clean();
}

#[test]
fn leader_failure_restart_and_partition_work_by_mouse() {
    let lab = LabPage::start_animated();
    lab.open("");
    let first = wait_for_leader(&lab);
    assert_eq!(enter_ok(&lab, "etcdctl put name Alice"), "OK\n");
    assert_eq!(enter_ok(&lab, "etcdctl get name"), "name\nAlice\n");

    lab.find(member_selector(&first)).click();
    lab.id("act-kill").click();
    wait_for_echo(&lab, &format!("lab kill {first}"));
    wait_for_status(&lab, &first, "stopped");
    let second = wait_for_new_leader(&lab, &first);
    enter_ok(&lab, "lab speed 5");
    let others: Vec<&str> = MEMBERS.into_iter().filter(|name| *name != first).collect();
    assert_value(&lab, &others, "name", "Alice");
    let get = format!("etcdctl --endpoints={} get name", endpoint(&first));
    let (status, output) = enter_line(&lab, &get);
    assert!(status == 1 && output.contains("Error: "), "a dead member answered: {output}");

    lab.id("act-start").click();
    wait_for_echo(&lab, &format!("lab start {first}"));
    enter_ok(&lab, "lab settle");
    lab.wait_for("equal commit indexes", has_equal_commits);
    assert_value(&lab, &[&first], "name", "Alice");

    lab.find(member_selector(&second)).click();
    lab.id("act-isolate").click();
    wait_for_echo(&lab, &isolate_command(&second));
    let third = wait_for_new_leader(&lab, &second);
    assert_only_the_majority_writes(&lab, &second, &third);
    lab.id("heal-all").click();
    wait_for_echo(&lab, "lab heal");
    lab.type_keys(Key::Escape);
    assert_healed(&lab);
}

/// Enters a line using only the keyboard: `/` focuses the console and Escape leaves it.
fn enter_by_keys(lab: &LabPage, line: &str) -> (i64, String) {
    let before = console_blocks(lab).len();
    lab.type_keys("/");
    lab.type_line(line);
    let answer = wait_for_result(lab, before, line);
    lab.type_keys(Key::Escape);
    answer
}

/// The key that selects a member.
fn member_shortcut(name: &str) -> String {
    name.trim_start_matches('m').to_owned()
}

#[test]
fn leader_failure_restart_and_partition_work_by_keyboard() {
    let lab = LabPage::start();
    lab.open("?seed=3");
    let first = wait_for_leader(&lab);
    assert_eq!(enter_by_keys(&lab, "lab speed 5"), (0, String::new()));
    let all = "--endpoints=127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379";
    let put = format!("etcdctl {all} put name Alice");
    assert_eq!(enter_by_keys(&lab, &put), (0, "OK\n".to_owned()));

    // Using the tab order: focus the member, Enter, focus its action, Enter.
    tab_to(&lab, &member_selector(&first));
    lab.type_keys(Key::Enter);
    tab_to(&lab, "[data-testid=act-kill]");
    lab.type_keys(Key::Enter);
    wait_for_echo(&lab, &format!("lab kill {first}"));
    wait_for_status(&lab, &first, "stopped");
    let second = wait_for_new_leader(&lab, &first);
    let get = format!("etcdctl --endpoints={} get name", endpoint(&second));
    assert_eq!(enter_by_keys(&lab, &get), (0, "name\nAlice\n".to_owned()));

    // Using shortcuts: a digit selects the member and a letter runs the action.
    lab.type_keys(Key::Escape);
    lab.type_keys(member_shortcut(&first));
    lab.type_keys("s");
    wait_for_echo(&lab, &format!("lab start {first}"));
    assert_eq!(enter_by_keys(&lab, "lab settle"), (0, String::new()));
    lab.wait_for("equal commit indexes", has_equal_commits);
    let get = format!("etcdctl --endpoints={} get name", endpoint(&first));
    assert_eq!(enter_by_keys(&lab, &get), (0, "name\nAlice\n".to_owned()));

    lab.type_keys(member_shortcut(&second));
    lab.type_keys("i");
    wait_for_echo(&lab, &isolate_command(&second));
    let third = wait_for_new_leader(&lab, &second);
    let put = format!("etcdctl --endpoints={} put name Bob", endpoint(&second));
    let (status, output) = enter_by_keys(&lab, &put);
    assert_eq!(status, 1, "{output}");
    assert!(output.ends_with("Error: context deadline exceeded\n"), "{output}");
    let put = format!("etcdctl --endpoints={} put name Carol", endpoint(&third));
    assert_eq!(enter_by_keys(&lab, &put), (0, "OK\n".to_owned()));
    lab.type_keys("h");
    wait_for_echo(&lab, "lab heal");
    lab.type_keys(Key::Escape);
    assert_healed(&lab);
}

fn keys_pause_step_and_play_and_arrows_recall_history(lab: &LabPage) {
    let time = || lab.state()["time_ms"].as_u64().expect("a time");
    lab.type_keys(" ");
    lab.wait_for("a hold", |state| state["held"] == true);
    let held_at = time();
    std::thread::sleep(std::time::Duration::from_millis(150));
    assert_eq!(time(), held_at, "time passes while it is held");
    lab.type_keys(".");
    lab.wait_for("a step", |state| {
        state["held"] == true && state["time_ms"].as_u64() > Some(held_at)
    });
    assert!(time() <= held_at + 500, "a step from {held_at} to {} ms", time());
    lab.type_keys(" ");
    lab.wait_for("play", |state| state["held"] == false);

    assert_eq!(enter_by_keys(lab, "echo one"), (0, "one\n".to_owned()));
    assert_eq!(enter_by_keys(lab, "echo two"), (0, "two\n".to_owned()));
    let before = console_blocks(lab).len();
    lab.type_keys("/");
    lab.type_keys(Key::Up + Key::Up + Key::Enter);
    assert_eq!(wait_for_result(lab, before, "echo one"), (0, "one\n".to_owned()));
}

fn animated_messages_do_not_steal_the_focus(lab: &LabPage) {
    for css in ["[data-testid=link][data-from=m1][data-to=m2]", "[data-testid=member]"] {
        tab_to(lab, css);
        lab.eval("window.focused = document.activeElement");
        // Heartbeats appear and disappear ten times a second.
        std::thread::sleep(std::time::Duration::from_millis(600));
        let kept = lab.eval("return focused.isConnected && document.activeElement === focused");
        assert_eq!(kept, json!(true), "{css} was made anew while it had the focus");
    }
}

fn pressing_a_link_partitions_it_and_pressing_again_heals_it(lab: &LabPage) {
    tab_to(lab, "[data-testid=link][data-from=m1][data-to=m2]");
    lab.type_keys(Key::Enter);
    wait_for_echo(lab, "lab cut 'm1|m2'");
    let cut = "[data-testid=link][data-cut=true]";
    lab.wait_until("both directions cut", || lab.find(cut).count() == 2);
    lab.type_keys(Key::Enter);
    wait_for_echo(lab, "lab heal");
    lab.find(cut).wait_until_gone();
    lab.find("[data-testid=link][data-from=m1][data-to=m3]").click();
    wait_for_echo(lab, "lab cut 'm1|m3'");
    lab.wait_until("both directions cut", || lab.find(cut).count() == 2);
    lab.id("heal-all").click();
    wait_for_echo(lab, "lab heal");
    lab.find(cut).wait_until_gone();
}

#[test]
fn keys_pause_the_animated_diagram_and_work_its_links() {
    let lab = LabPage::start_animated();
    lab.open("");
    wait_for_leader(&lab);
    keys_pause_step_and_play_and_arrows_recall_history(&lab);
    animated_messages_do_not_steal_the_focus(&lab);
    pressing_a_link_partitions_it_and_pressing_again_heals_it(&lab);
    lab.assert_clean();
}

#[test]
fn invalid_input_prints_the_tools_error_and_the_console_still_works() {
    let lab = LabPage::start();
    lab.open("");
    wait_for_leader(&lab);
    enter_ok(&lab, "lab speed 5");
    for (line, status, message) in [
        ("nosuch", 127, "bash: nosuch: command not found\n"),
        (
            "etcdctl put",
            128,
            "Error: put command needs 1 argument and input from stdin or 2 arguments\n",
        ),
        (
            "etcdctl get",
            128,
            "Error: get command needs one argument as key and an optional argument as range_end\n",
        ),
        ("etcdctl gte a", 1, "Error: unknown command \"gte\" for \"etcdctl\"\n"),
        ("etcdctl get a --nosuch", 1, "Error: unknown flag: --nosuch\n"),
        ("etcdctl get a -w", 1, "Error: flag needs an argument: 'w' in -w\n"),
        ("etcdctl --endpoints=127.0.0.1:9 get a", 1, "Error: context deadline exceeded\n"),
        ("etcdctl --endpoints=nowhere:2379 get a", 1, "Error: context deadline exceeded\n"),
        ("lab kill m9", 1, "lab: no member named 'm9'\n"),
        ("lab fly", 1, "lab: unknown command 'fly'; see 'lab help'\n"),
        ("lab kill", 1, "lab: kill needs a member\n"),
        ("cat nosuch", 1, "cat: nosuch: No such file or directory\n"),
    ] {
        let (code, output) = enter_line(&lab, line);
        assert_eq!(code, status, "{line}: {output}");
        assert!(output.contains(message), "{line}: {output}");
    }
    assert_eq!(enter_ok(&lab, "echo alive"), "alive\n");
    assert_eq!(lab.exec_api("false").0, 1);
    let refused = lab.try_await_promise("window.etcdlab.act({kind: 'kill', member: 'm9'})", vec![]);
    assert_eq!(refused, Err("Error: no member named 'm9'".to_owned()));
    lab.assert_clean();
}

#[test]
fn invalid_url_parameters_are_reported_and_the_lab_still_runs() {
    let lab = LabPage::start();
    lab.open("?members=99&seed=x&profile=9&workers=many");
    wait_for_leader(&lab);
    let banner = lab.find(".banner").text();
    for error_text in [
        "members=99 is not a number from 1 to 7; using 3.",
        "seed=x is not a whole number; using seed 1.",
        "profile=9 is not known (3.3, 3.4, 3.5, 3.6, 3.7); using 3.7.",
        "workers=many is neither 0 nor 1; using 1.",
    ] {
        assert!(banner.contains(error_text), "{error_text} is not in: {banner}");
    }
    let state = lab.state();
    assert_eq!(state["seed"], 1);
    assert_eq!(state["members"].as_array().map(Vec::len), Some(3));
    lab.find(".banner .notice button").click();
    lab.wait_until("one complaint less", || lab.find(".banner .notice").count() == 3);
    lab.assert_clean();
}

#[test]
fn state_lists_the_members_as_soon_as_ready_resolves_and_act_changes_them() {
    let lab = LabPage::start();
    lab.goto("?members=5");
    lab.wait_until("window.etcdlab", || lab.eval("return !!window.etcdlab") == json!(true));
    let names = "etcdlab.ready.then(() => etcdlab.state().members.map((member) => member.name))";
    assert_eq!(lab.await_promise(names, vec![]), json!(["m1", "m2", "m3", "m4", "m5"]));

    lab.act(json!({"kind": "kill", "member": "m2"}));
    lab.act(json!({"kind": "upgrade", "member": "m2", "release": "3.5"}));
    lab.act(json!({"kind": "start", "member": "m2"}));
    lab.wait_for("the new release", |state| {
        state["members"][1]["version"].to_string().contains("3.5.")
    });
    lab.act(json!({"kind": "cut-one-way", "from": ["m1"], "to": ["m2"]}));
    assert!(lab.exec_api("lab status").1.contains("cut links: m1>m2"));
    lab.act(json!({"kind": "clock", "machine": "client", "by_s": 86400}));
    assert_eq!(lab.exec_api("date +%F").1, "2026-01-02\n");
}

/// Opens the page after running a script that removes a browser feature.
fn open_without_feature(lab: &LabPage, script: &str) {
    lab.call_cdp("Page.addScriptToEvaluateOnNewDocument", json!({"source": script}));
    lab.goto("");
}

#[test]
fn a_browser_without_webassembly_or_workers_gets_a_readable_page() {
    for missing in ["WebAssembly", "Worker"] {
        let lab = LabPage::start();
        open_without_feature(&lab, &format!("delete globalThis.{missing};"));
        lab.wait_until("the message", || {
            lab.find("#failure").text().contains("The lab cannot start here")
        });
        let text = lab.find("#failure").text();
        assert!(text.contains("WebAssembly") && text.contains("workers"), "{missing}: {text}");
        assert!(text.contains("Firefox") && text.contains("Safari"), "{missing}: {text}");
        assert!(lab.cross_origin_requests().is_empty());
    }
}

#[test]
fn an_old_browser_is_told_which_releases_the_lab_needs() {
    let lab = LabPage::start();
    open_without_feature(&lab, "CSS.supports = () => false;");
    lab.wait_until("the notice", || lab.find("#old-browser").text().contains("Firefox 126"));
    lab.find("#old-browser button").click();
    assert_eq!(lab.find("#old-browser, #failure:not([hidden])").count(), 0);

    // Imitate browsers that support only classic workers: they never read the `type` option.
    open_without_feature(
        &lab,
        "const Real = Worker;
         globalThis.Worker = function (url, options) { return new Real(url, {name: options.name}); };",
    );
    let page_text = || lab.eval("return document.body.innerText").to_string();
    lab.wait_until("the message", || page_text().contains("no module workers"));
}

#[test]
fn on_a_phone_nothing_is_wider_than_the_screen_and_the_console_can_be_used() {
    let lab = LabPage::start_animated();
    lab.resize(390, 844);
    lab.open("?seed=1");
    let first = wait_for_leader(&lab);
    let fits = || {
        let widths = lab.eval("return [document.scrollingElement.scrollWidth, innerWidth]");
        assert!(widths[0].as_u64() <= widths[1].as_u64(), "wider than the screen: {widths}");
        assert_eq!(widths[1], 390);
    };
    fits();
    lab.find(member_selector(&first)).click();
    for tab in ["side-log", "side-keys", "side-members", "side-events", "view-cluster"] {
        lab.id(tab).click();
        lab.wait_until(tab, || {
            lab.find(format!("[data-testid={tab}][aria-pressed=true]")).count() == 1
        });
        fits();
    }
    for pane in ["Cluster", "Terminal"] {
        let tab = lab.eval(&format!(
            "return [...document.querySelectorAll('.tabs button')]
                 .findIndex((tab) => tab.textContent === {})",
            json!(pane)
        ));
        let at = tab.as_i64().filter(|at| *at >= 0).unwrap_or_else(|| panic!("no tab {pane}")) + 1;
        lab.find(format!(".tabs button:nth-child({at})")).click();
        let current = format!(".tabs button:nth-child({at})[aria-current=page]");
        lab.wait_until(pane, || lab.find(&current).count() == 1);
        fits();
    }
    assert_eq!(enter_ok(&lab, "etcdctl put name Alice"), "OK\n");
    let table = enter_ok(
        &lab,
        "etcdctl --endpoints=127.0.0.1:2379,127.0.0.1:22379 endpoint status -w table",
    );
    assert!(table.contains("\u{2502} 127.0.0.1:22379 \u{2502}"), "{table}");
    fits();
    lab.assert_clean();
}

#[test]
fn measuring_throughput_in_the_tab_does_not_affect_the_session() {
    let lab = LabPage::start_animated();
    lab.open("");
    lab.act(json!({"kind": "run", "until_ms": 3000}));
    let before = (lab.state()["events"].clone(), lab.trace_hash());
    lab.id("honest-button").click();
    let figure = || lab.id("puts-per-second").text();
    lab.wait_until("a panel that has not measured yet", || figure() == "not measured yet");
    lab.id("measure").click();
    lab.wait_until("a figure", || figure().ends_with(" puts/s"));
    let figure = figure();
    let digits: String = figure.chars().filter(char::is_ascii_digit).collect();
    assert!(digits.parse::<u64>().expect("a number") > 100, "{figure}");
    println!("the honest panel says: {figure}");
    lab.type_keys(Key::Escape);
    lab.find("dialog[open]").wait_until_gone();
    assert_eq!((lab.state()["events"].clone(), lab.trace_hash()), before);
    lab.assert_clean();
}

//! Browser tests of `jq`, a separate wasm module that is fetched on first use.

use etcd_lab_tests::browser::{Key, LabPage, dist_dir};
use etcd_lab_tests::incomplete_copy::IncompleteCopy;
use etcd_lab_tests::user::{enter_line, enter_ok, focus_console, wait_for_leader, wait_for_result};
use serde_json::json;

fn is_jq_module(name: &str) -> bool {
    name.starts_with("jq-")
}

/// Enters each line and checks its exit status and output.
fn assert_outputs(lab: &LabPage, lines: &[(&str, i64, &str)]) {
    for (line, status, output) in lines {
        assert_eq!(enter_line(lab, line), (*status, (*output).to_owned()), "{line}");
    }
}

fn the_first_use_fetches_one_more_file_and_the_next_ones_none(lab: &LabPage) {
    assert_eq!(enter_ok(lab, "which jq"), "/usr/bin/jq\n");
    enter_ok(lab, "etcdctl put name Alice");
    // Completing the command name does not need the module.
    lab.type_keys("jq");
    lab.type_keys(Key::Tab);
    let typed = "return document.querySelector('[data-testid=console-input]').value";
    lab.wait_until("a completed name", || lab.eval(typed) == json!("jq "));
    lab.press_chord(Key::Control, "u");
    let before = lab.requested_files();
    assert!(!before.iter().any(|name| is_jq_module(name)), "it weighs on every start: {before:?}");

    let value = "etcdctl get name -w json | jq -r '.kvs[0].value' | base64 -d";
    assert_eq!(enter_ok(lab, value), "Alice");
    let after = lab.requested_files();
    let more = &after[before.len()..];
    assert!(more.len() == 1 && is_jq_module(&more[0]) && more[0].ends_with(".wasm"), "{more:?}");

    enter_ok(lab, "echo '{\"b\":[1,{\"c\":\"x y\"}],\"a\":null}' > o");
    assert_outputs(
        lab,
        &[
            ("jq -c '{a, n: (.b | length)}' o", 0, "{\"a\":null,\"n\":2}\n"),
            ("jq -r '.b[1].c' o", 0, "x y\n"),
            ("jq .b[0] o", 0, "1\n"),
            ("jq '.b[1]' o", 0, "{\n  \"c\": \"x y\"\n}\n"),
            ("X=$(jq .b[0] o); echo $((X + 1))", 0, "2\n"),
            ("jq -n '$ENV.HOME, (now | floor == now)'", 0, "\"/root\"\nfalse\n"),
            (
                "jq '.b | .c' o",
                5,
                "jq: error (at <stdin>:1): Cannot index array with string \"c\"\n",
            ),
            ("jq '.b[' o", 3, "jq: error: syntax error in program\n"),
            (
                "jq 'nope(1)' o",
                3,
                "jq: error: nope/1 is not defined at <top-level>, line 1:\nnope(1)\njq: 1 compile error\n",
            ),
            ("echo nope | jq .", 4, "parse error: Invalid literal at line 2, column 0\n"),
        ],
    );
    assert_eq!(lab.requested_files().len(), after.len(), "it is fetched once");
}

fn a_jq_program_that_exceeds_its_limits_does_not_affect_the_lab(lab: &LabPage) {
    let trapped = "jq: error: the program needs more memory than it can have\n";
    assert_outputs(
        lab,
        &[
            ("jq -n '[repeat(1)]'", 5, "jq: error: the program takes too many steps\n"),
            (
                "jq -n '\"a\" * 3000000000'",
                5,
                "jq: error: the program makes a value of more than 16 MiB\n",
            ),
            ("jq -n 1", 0, "1\n"),
            // A value of such a depth overflows the stack when it is printed or dropped.
            ("jq -n 'reduce range(300000) as $i (0; [.])'", 1, trapped),
            ("jq -n 2", 0, "2\n"),
            (
                "jq -n 'reduce range(300000) as $i (0; [.]) | length' || jq -n 3",
                0,
                &format!("{trapped}3\n"),
            ),
            ("etcdctl put name Alice", 0, "OK\n"),
        ],
    );
    let (status, output) = enter_line(lab, "jq -n 'def f: 1 + f; f'");
    assert!(status != 0 && output.starts_with("jq: error: the program n"), "{status} {output}");
    assert_eq!(enter_ok(lab, "jq -n '\"x\" * 100 | length'"), "100\n");
    assert_eq!(lab.requested_files().iter().filter(|name| is_jq_module(name)).count(), 1);
}

#[test]
fn jq_is_fetched_once_and_keeps_its_limits() {
    let lab = LabPage::start();
    lab.open("");
    wait_for_leader(&lab);
    the_first_use_fetches_one_more_file_and_the_next_ones_none(&lab);
    a_jq_program_that_exceeds_its_limits_does_not_affect_the_lab(&lab);
    lab.assert_clean();
}

#[test]
fn a_failed_module_fetch_is_reported_and_retried() {
    let dist = dist_dir();
    let page = IncompleteCopy::without_prefix(&dist, "jq-");
    assert_eq!(page.missing_names.len(), 3, "{:?}", page.missing_names);
    let lab = LabPage::from_dist(page.dir.clone());
    lab.open("");
    wait_for_leader(&lab);
    let line = "echo '{\"a\":1}' >> o; jq .a o";
    focus_console(&lab);
    lab.type_line(line);
    lab.wait_until("the reason", || lab.find("#download-reason").text() == "(HTTP status 404)");
    page.restore_missing();
    assert_eq!(wait_for_result(&lab, 0, line), (0, "1\n".into()));
    let log = lab.take_console_log();
    assert!(log.iter().all(|line| line.contains("/jq-")), "{log:?}");
}

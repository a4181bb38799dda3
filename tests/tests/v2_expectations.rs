//! Checks the v2 etcdctl on a three-member cluster against expectations from etcd's own tests, read
//! from an external file. Each row runs in a fresh session. Members are stopped with `lab stop`.

use lab::{InProcess, Lab, SessionOptions};
use serde_json::Value;

const COMMAND_US_MAX: u64 = 60_000_000;

fn start_session() -> InProcess {
    let options = SessionOptions { seed: 1, v2: true, ..SessionOptions::with_profile("3.4") };
    let mut session = InProcess::new(Lab::try_new(options).expect("a session"));
    session.run_to_first_leader(60_000_000).expect("a leader");
    session.run_until(session.lab().now() + 1_000_000);
    session
}

/// Status and output of a console line.
fn exec(session: &mut InProcess, line: &str) -> (i32, String) {
    let until = session.lab().now() + COMMAND_US_MAX;
    session.exec(line, until).unwrap_or_else(|| panic!("{line} does not end"))
}

fn command_line(argv: &Value) -> String {
    let words = argv.as_array().expect("words").iter();
    let quoted = words.map(|word| format!("'{}'", word.as_str().expect("a word")));
    format!("ETCDCTL_API=2 etcdctl {}", quoted.collect::<Vec<_>>().join(" "))
}

/// Returns the mismatch, if any. Each expected text must be on a later line than the previous one.
fn find_mismatch(step: &Value, code: i32, output: &str) -> Option<String> {
    let mut lines = output.lines();
    let texts = step["expect_lines_in_order"].as_array().into_iter().flatten();
    for text in texts.chain(step.get("expect_substring")).chain(step.get("line_contains")) {
        let text = text.as_str().expect("a text");
        if !lines.any(|line| line.contains(text)) {
            return Some(format!("no line with {text:?}"));
        }
    }
    let fails = step["exit_nonzero"].as_bool().unwrap_or(false);
    (fails != (code != 0)).then(|| format!("status {code}"))
}

/// Runs one case and returns the number of steps and the mismatches.
fn run_case(case: &Value) -> (usize, Vec<String>) {
    let mut session = start_session();
    let mut wrong = Vec::new();
    let steps = case["steps"].as_array().expect("steps");
    for step in steps {
        let (line, (code, output)) = if let Some(member) = step["stop_member"].as_u64() {
            let line = format!("lab stop m{}", member + 1);
            let ended = exec(&mut session, &line);
            (line, ended)
        } else if let Some(name) = step["as"].as_str() {
            let line = format!("{} > {name} 2>&1 &", command_line(&step["spawn"]));
            exec(&mut session, &line);
            exec(&mut session, "sleep 0.5");
            continue;
        } else if let Some(name) = step["expect"].as_str() {
            let line = format!("sleep 0.5; cat {name}");
            let ended = exec(&mut session, &line);
            (line, ended)
        } else {
            let line = command_line(&step["argv"]);
            let ended = exec(&mut session, &line);
            (line, ended)
        };
        if let Some(why) = find_mismatch(step, code, &output) {
            wrong.push(format!("{}: {line}: {why} in\n{output}", case["src"]));
        }
    }
    (steps.len(), wrong)
}

#[test]
#[ignore = "needs external test tables"]
fn etcdctl_v2_meets_the_expectations_of_upstream_tests() {
    let text = test_support::read_external("etcdctl/ctl_v2_expectations.jsonl");
    let rows = text.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON"));
    let mut cases = 0;
    let mut steps = 0;
    let mut wrong = Vec::new();
    for case in rows.filter(|row| row.get("steps").is_some()) {
        let (played, errors) = run_case(&case);
        cases += 1;
        steps += played;
        wrong.extend(errors);
    }
    println!("ctl_v2_expectations: {cases} cases, {steps} steps, {} differ", wrong.len());
    assert!(cases >= 9 && steps >= 25, "only {cases} cases, {steps} steps");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

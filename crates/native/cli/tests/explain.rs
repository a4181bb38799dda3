//! `etcd-lab explain`.

use serde_json::{Value, json};

use crate::support::{TempDir, etcd_lab, run};

/// The exit status and the JSON for a file with these bytes.
fn explain(bytes: impl AsRef<[u8]>) -> (i32, Value) {
    let dir = TempDir::new("explain");
    dir.write("file", bytes);
    let (status, output, errors) =
        run(etcd_lab(&["explain", "--json", "file"]).current_dir(&dir.0));
    (status, serde_json::from_str(&output).unwrap_or_else(|_| panic!("{errors}")))
}

fn results(report: &Value) -> Value {
    json!([report["starts"], report["local_put"], report["remote_put"]])
}

fn lines_with(report: &Value, level: &str) -> Vec<u64> {
    let lines = report["lines"].as_array().expect("lines").iter();
    lines.filter(|it| it["level"] == level).filter_map(|it| it["number"].as_u64()).collect()
}

#[test]
fn the_results_are_those_of_real_etcd_however_the_file_is_saved() {
    for row in test_support::read_recording("data/own-files/truth.tsv").lines().skip(1) {
        let cells = Vec::from_iter(row.split('\t'));
        let text = test_support::read_recording(&format!("data/own-files/{}", cells[0]));
        let (status, report) = explain(&text);
        let expected = Vec::from_iter(cells[1..4].iter().map(|it| *it == "true"));
        assert_eq!(results(&report), json!(expected), "{}: {report:#}", cells[0]);

        let works = !expected.contains(&false);
        let line = cells[4].parse().expect("a line");
        let marked = lines_with(&report, if works { "warning" } else { "fault" });
        assert!(line == 0 || marked.contains(&line), "{}: {report:#}", cells[0]);
        assert_eq!(status, i32::from(!works), "{}", cells[0]);
        if cells[0].starts_with("03") {
            assert!(report.to_string().contains("Line 6 of"), "{report:#}");
            assert_eq!(explain(format!("\u{feff}{}", text.replace('\n', "\r\n"))).1, report);
        }
    }
}

#[test]
fn each_form_of_file_gets_its_results_and_its_marks() {
    let mut failures = Vec::new();
    for case in include_str!("explain/cases.txt").split("\n=== ").skip(1) {
        let (head, marked) = case.split_once('\n').unwrap_or((case, ""));
        let (status, report) = explain(marked.replace(" <F", "").replace(" <W", ""));
        let expected = Vec::from_iter(head[..3].chars().map(|it| (it != '?').then_some(it == 'y')));
        let has_marks = [(" <F", "fault"), (" <W", "warning")].iter().all(|(mark, level)| {
            let mut lines = (1..).zip(marked.lines()).filter(|it| it.1.ends_with(mark));
            lines.all(|it| lines_with(&report, level).contains(&it.0))
        });
        let expected_status =
            if head.starts_with('?') { 3 } else { i32::from(marked.contains(" <F")) };
        if results(&report) != json!(expected) || !has_marks || status != expected_status {
            failures.push(format!("{head}: {report:#}"));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn a_large_file_is_refused() {
    let dir = TempDir::new("explain");
    dir.write("file", vec![b'#'; (256 << 10) + 1]);
    let (status, _, errors) = run(etcd_lab(&["explain", "file"]).current_dir(&dir.0));
    assert_eq!(
        (status, &*errors),
        (2, "etcd-lab explain: file: the file is larger than the limit of 256 KiB\n")
    );
}

#[test]
fn help_gives_each_flag_its_default_and_its_meaning() {
    let (_, help, _) = run(&mut etcd_lab(&["sh", "--profile", "3.5", "-c", "etcd --help"]));
    assert!(
        help.contains("\n  --snapshot-count '100000'\n    The number of applied entries"),
        "{help}"
    );
    assert!(help.contains("--enable-v2 ") && !help.contains("--feature-gates"), "{help}");
}

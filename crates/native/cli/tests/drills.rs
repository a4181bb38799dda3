//! `etcd-lab drills`: the built-in drills pass their mutations and cover both APIs, a teacher's own
//! drills are checked in the same way, and a drill can be done at a prompt.

use std::collections::BTreeSet;
use std::io::Write;
use std::process::Stdio;

use test_support::sample;

use crate::support::{TempDir, check_lessons, etcd_lab, run, run_line};

const OWN_DRILL: &str = r#"[[drill]]
id = "count"
title = "Count"
topic = "ranges"
task = "List the keys under `{p}`."
hint = "Use a prefix."
solution = "etcdctl get {p} --prefix --keys-only"
[[drill.goal]]
text = "They are listed"
check = "received(Range, prefix={p}, keys_only)"
[[drill.wrong]]
typed = "etcdctl get {p}"
reason = "the request is for the single key"
"#;

/// A directory with one file of drills.
fn course_with(name: &str, drills: &str) -> TempDir {
    let dir = TempDir::new(name);
    std::fs::create_dir(dir.0.join("drills")).expect("a new directory");
    dir.write("drills/own.toml", drills);
    dir
}

fn try_drill(args: &[&str], typed: &str) -> (i32, String) {
    let mut command = etcd_lab(&["drills", "try"]);
    let mut child =
        command.args(args).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("it starts");
    child.stdin.take().expect("a pipe").write_all(typed.as_bytes()).expect("it reads its input");
    let output = child.wait_with_output().expect("it ends");
    (output.status.code().expect("an exit status"), String::from_utf8_lossy(&output.stdout).into())
}

/// These two releases have every subcommand between them. `cargo xtask soak lessons` takes all.
#[test]
fn drills_pass_their_equivalents_and_fail_their_changes() {
    for (first, release) in ["3.5", "3.7"].into_iter().enumerate() {
        // Each release takes other drills.
        let mut ids =
            Vec::from_iter(prover::drills::built_in_drills().iter().map(|it| it.id.as_str()));
        ids.rotate_left(first);
        let ids = sample(ids, 8).join(" ");
        let (code, text, errors) =
            run_line(&format!("drills check --seed 1 --profile {release} {ids}"));
        assert!(code == 0 && text.contains(" equivalents"), "{text}{errors}");
    }
}

#[test]
fn every_subcommand_and_flag_has_a_drill_or_a_reason() {
    let (code, text, errors) = run_line("drills coverage");
    assert_eq!(code, 0, "{text}{errors}");
    let uncovered =
        BTreeSet::from_iter(text.lines().filter_map(|it| it.strip_prefix("no drill: ")));

    let rows = include_str!("drills_left_out.tsv").lines().filter(|line| !line.starts_with('#'));
    let excused = BTreeSet::from_iter(rows.map(|row| row.split_once('\t').expect("a reason").0));
    assert_eq!(Vec::from_iter(uncovered.difference(&excused)), [""; 0].each_ref(), "have no drill");
    assert_eq!(Vec::from_iter(excused.difference(&uncovered)), [""; 0].each_ref(), "have a drill");
}

#[test]
fn mutations_find_a_goal_that_is_too_lax_or_judges_spelling() {
    let check = "received(Range, prefix={p}, keys_only)";
    let excuse = "excuses = { \"get: drop --keys-only\" = \"Values do no harm.\" }\n[[drill.goal]]";
    for (edits, finding) in [
        (&[][..], "1 passed, 0 failed"),
        (&[("the request is for", "etcd received")], "a wrong way fails otherwise"),
        (&[(", keys_only", "")], "the change \"get: drop --keys-only\" passes"),
        (&[(", keys_only", ""), ("[[drill.goal]]", excuse)], "1 of them excused"),
        (
            &[(check, "received(Range, prefix={p}, keys_only) && ran(/get .* --prefix/)")],
            "the equivalent \"flags first\" fails",
        ),
        (&[("hint =", "hnit =")], "own.toml:6: unknown field `hnit`"),
        (&[(check, "received(Range, prefix {p})")], "is not a condition"),
    ] {
        let text =
            edits.iter().fold(OWN_DRILL.to_string(), |text, (from, to)| text.replace(from, to));
        let dir = course_with("own-drills", &text);
        let mut command = etcd_lab(&["drills", "check", "--seed=1", "--profile=3.5", "--lessons"]);
        let (_, output, errors) = run(command.arg(&dir.0));
        assert!(format!("{output}{errors}").contains(finding), "{finding}: {output}{errors}");
    }

    let dir = course_with("own-drills", &OWN_DRILL.replace("[[drill.goal]]", excuse));
    let (code, output, _) = run(etcd_lab(&["drills", "check", "--lessons"]).arg(&dir.0));
    assert!(code == 1 && output.contains("no mutation needs the excuse"), "{output}");
}

#[test]
fn a_drill_file_can_have_any_name_and_none_is_left_out_silently() {
    let dir = course_with("drill-file-names", OWN_DRILL);
    let names = ["01-leases", "week_2", "Week2", "Woche 3.1", "第四周"];
    for (number, name) in names.iter().enumerate() {
        let drill = OWN_DRILL.replace("\"count\"", &format!("\"own-{number}\""));
        dir.write(&format!("drills/{name}.toml"), drill);
    }
    dir.write("drills/ideas.toml", "todo = 'leases'");
    let list = || run(etcd_lab(&["drills", "try", "--lessons"]).arg(&dir.0));
    let (code, listed, errors) = list();
    assert_eq!((code, listed.matches("own-").count()), (0, names.len()), "{listed}{errors}");
    assert!(errors.contains("ideas.toml: not read"), "{errors}");

    dir.write("drills/own copy.toml", OWN_DRILL);
    dir.write("drills/Draft.toml", "[[drill]]\nid =");
    let (code, _, errors) = list();
    for finding in ["own copy.toml: another file", "Draft.toml:2: "] {
        assert!(code == 2 && errors.contains(finding), "{finding}: {errors}");
    }
}

#[test]
fn the_check_of_a_course_runs_its_drills() {
    let drill = OWN_DRILL.replace("hint =", "releases = ['3.7']\nhint =");
    let fault = "drills/own.toml:1: drill count (profile 3.7, seed 1): ";
    for (from, to, status, finding) in [
        ("", "", 0, "1 drill was run, 0 problems\n".into()),
        (" --keys-only", "", 1, format!("{fault}its solution does not pass")),
        ("get {p}\"", "get {p} --keys-only --prefix\"", 1, format!("{fault}a wrong way passes")),
        ("hint =", "setup = 'etcdctl putt a 1; ls'\nhint =", 1, format!("{fault}its set-up fails")),
        ("single key", "moon", 0, "0 problems, 1 warning\n".into()),
    ] {
        let dir = course_with("course-drills", &drill.replace(from, to));
        let (code, text) = check_lessons(&dir.0, &[]);
        assert!(code == status && text.contains(&finding), "{to}: {text}");
    }
}

#[test]
fn a_teachers_exam_can_consist_of_drills() {
    let dir = course_with("drill-exam", OWN_DRILL);
    std::fs::create_dir_all(dir.0.join("exams/quiz")).expect("a new directory");
    let exam = "minutes = 5\npass_percent = 50\ndrills = [\"count\"]\ntitle.en = \"Q\"\nsummary.en = \"Q\"\n";
    dir.write("exams/quiz/exam.toml", exam);
    let (code, text) = check_lessons(&dir.0, &[]);
    assert!(code == 0 && text.contains("exams/quiz/count seed 5"), "{text}");

    dir.write("exams/quiz/exam.toml", exam.replace("count", "cuont"));
    let (code, text) = check_lessons(&dir.0, &[]);
    assert!(code == 1 && text.contains("exam.toml:3: there is no drill cuont"), "{text}");
}

#[test]
fn a_transaction_can_be_typed_line_by_line_at_the_prompt() {
    let requests = "\nput /config/mail/29 quick\nput /config/mail/41 open\n\n\n";
    for typed in
        [format!("etcdctl txn <<END\n{requests}END\n"), format!("etcdctl txn -i\n{requests}")]
    {
        let (code, text) = try_drill(&["txn-both"], &typed);
        assert!(code == 0 && text.contains("The usual way:"), "{text}");
    }
}

#[test]
fn a_right_first_step_gets_no_feedback_and_a_destroyed_task_can_be_reset() {
    let (_, text) = try_drill(&["lease-put"], "etcdctl lease grant 600\n");
    assert!(text.contains("[    ]") && !text.contains("not yet"), "{text}");

    let (_, text) = try_drill(&["del-one"], "etcdctl del / --prefix\nreset\netcdctl version\n");
    let (destroyed, again) = text.split_once("Reset the drill").expect("the offer");
    assert!(destroyed.contains("etcd 3.7") && again.contains("is still there"), "{text}");
}

#[test]
fn feedback_is_about_the_latest_attempt_and_has_its_error() {
    let last_feedback = |typed: &str| {
        let (_, text) = try_drill(&["lease-put"], typed);
        text.lines().rfind(|it| it.contains("not yet")).unwrap_or_default().to_owned()
    };
    let attempts = [
        ("etcdctl put /config/mail/13 orbit\n", "has no lease"),
        ("etcdctl lease grant --ttl 600\n", "unknown flag: --ttl"),
        ("cat /missing\n", "No such file or directory"),
    ];
    for (first, _) in attempts {
        for (second, reason) in attempts {
            let feedback = last_feedback(&format!("{first}{second}"));
            assert!(feedback.contains(reason), "{first}{second}{feedback}");
        }
    }
}

#[test]
fn sequences_find_a_goal_that_two_wrong_answers_meet() {
    let lax = "received(Range, prefix={p}) && received(Range, keys_only)";
    let drill = OWN_DRILL.replace("received(Range, prefix={p}, keys_only)", lax)
        + "[[drill.wrong]]\ntyped = 'etcdctl get {p} --prefix'\nreason = 'keys'\n\
           [[drill.wrong]]\ntyped = 'etcdctl get {k} --keys-only'\nreason = 'key'\n";
    let dir = course_with("drill-sequences", &drill);
    let mut command = etcd_lab(&["drills", "check", "--sequences", "--profile=3.7", "--lessons"]);
    let (code, output, _) = run(command.arg(&dir.0));
    assert!(code == 1 && output.contains("two wrong ways add up to a pass"), "{output}");
}

#[test]
fn a_set_has_five_drills_and_a_summary() {
    let (code, text) = try_drill(&["--set"], &"hint\nskip\n".repeat(5));
    assert!(code == 1 && text.contains("Drill 5 of 5"), "{text}");
    assert_eq!(text.split_once("Summary").expect("a summary").1.matches("skipped").count(), 5);
}

#[test]
fn no_word_of_a_look_ups_task_hints_or_feedback_is_its_answer() {
    let lookups = prover::drills::built_in_drills().iter().filter(|it| it.is_lookup());
    let lookups =
        lookups.filter(|it| it.goals.len() == 1 && it.topic != ::drills::Topic::Kubernetes);
    for pattern in lookups {
        let (_, start) = try_drill(&[&pattern.id], "");
        let (code, text) = try_drill(&[&pattern.id], "echo x\nhint\nhint\n");
        assert_eq!(code, 1, "{text}");

        // The task itself may list the choices, such as the names of the members.
        let split = |text: &str| {
            BTreeSet::from_iter(
                text.split([' ', '\n', '`', ',']).map(|it| it.trim_end_matches('.').to_string()),
            )
        };
        let said = split(&text);
        let asked = split(&start);
        let guesses = said.difference(&asked).filter(|word| !word.contains('\''));
        let typed = String::from_iter(guesses.map(|word| format!("echo '{word}'\n")));
        assert_eq!(try_drill(&[&pattern.id], &typed).0, 1, "{}: {text}", pattern.id);
    }
}

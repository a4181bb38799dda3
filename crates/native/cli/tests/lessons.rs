//! `etcd-lab lessons check` reports each injected mistake with its file and line, and exits with
//! status 1.

use std::path::Path;

use crate::support::{TempDir, check_lessons, etcd_lab, lessons_dir, run};

/// Like [`check_lessons`], and asserts that replaying each attempt, as on Windows, gives the same result.
fn check_forked_and_replayed(dir: &Path, words: &[&str]) -> (i32, String) {
    let (code, text, _) =
        run(etcd_lab(&["lessons", "check"]).args(words).arg(dir).env("ETCD_LAB_NO_FORK", "1"));
    let forked = check_lessons(dir, words);
    assert_eq!(forked, (code, text));
    forked
}

#[test]
fn forking_and_replaying_give_the_same_report() {
    let (code, text) = check_forked_and_replayed(&lessons_dir(), &["--lesson", "v1"]);
    assert_eq!(code, 0, "{text}");
}

/// The files of a one-step lesson, which a test can modify.
struct TestLesson {
    manifest: String,
    text: String,
    /// Empty for none.
    fixture: String,
}

pub(crate) const INDEX: &str =
    "[[track]]\nid = \"t\"\ntitle = { en = \"T\" }\nlessons = [\"x1\"]\n";

pub(crate) const MANIFEST: &str = r#"minutes = 1
members = 1

[[step]]
id = "put"
settle_s = 2
solution = "etcdctl put a 1"
right = ["etcdctl put -- a 1", "printf 1 | etcdctl put a"]

[[step.goal]]
name = "stored"
check = 'key(a)==1'

[[step.wrong]]
way = "etcdctl put a 2"
reason = "key a is 2"

[[step.wrong]]
way = "etcdctl get a"
reason = "key a does not exist"
"#;

pub(crate) const TEXT: &str = "# Title

About it.

## step put: Store

Store 1 under `a`.

### goal stored

The key `a` holds 1.

### hint

One.

### hint

`etcdctl put KEY VALUE`

### hint

```sh
etcdctl put a 1
```

### after

Done.

```run
etcdctl get a
```

## quiz

### question

What?

- [ ] x
- [x] y

Because.

## debrief

Well done.
";

impl TestLesson {
    fn new() -> TestLesson {
        TestLesson { manifest: MANIFEST.into(), text: TEXT.into(), fixture: String::new() }
    }

    fn with_manifest_edit(from: &str, to: &str) -> TestLesson {
        assert!(MANIFEST.contains(from), "{from}");
        TestLesson { manifest: MANIFEST.replacen(from, to, 1), ..TestLesson::new() }
    }

    fn with_text_edit(from: &str, to: &str) -> TestLesson {
        assert!(TEXT.contains(from), "{from}");
        TestLesson { text: TEXT.replacen(from, to, 1), ..TestLesson::new() }
    }

    /// Exit status and output, without the directory's name.
    fn check(&self, name: &str) -> (i32, String) {
        self.check_with(name, &[])
    }

    fn check_with(&self, name: &str, words: &[&str]) -> (i32, String) {
        let temporary = TempDir::new(name);
        let dir = temporary.0.clone();
        std::fs::create_dir_all(dir.join("x1")).expect("a directory");
        let files = [
            ("index.toml", INDEX),
            ("x1/lesson.toml", self.manifest.as_str()),
            ("x1/en.md", self.text.as_str()),
            ("fixtures/few.txt", self.fixture.as_str()),
        ];
        std::fs::create_dir_all(dir.join("fixtures")).expect("a directory");
        for (path, text) in files {
            std::fs::write(dir.join(path), text).expect("a file");
        }
        // Operating systems and editors leave files like these behind. The check must ignore them.
        for path in [
            ".DS_Store",
            "Thumbs.db",
            "x1/.en.md.swp",
            "x1/._en.md",
            "x1/picture.png",
            "x1/notes.md",
            "x1/en.md~",
        ] {
            std::fs::write(dir.join(path), [0xff, 0xfe]).expect("a file");
        }
        let (code, output) = check_forked_and_replayed(&dir, words);
        (code, output.replace(&format!("{}/", dir.display()), ""))
    }
}

#[test]
fn a_good_lesson_passes() {
    let (code, text) = TestLesson::new().check("good");
    assert_eq!(code, 0, "{text}");
    assert!(text.contains("1 step,    3 right and   2 wrong ways,  1 shown"), "{text}");
}

/// The fixture's keys are written first, then the start script runs, then the first step begins.
#[test]
fn the_fixture_and_the_start_script_run_before_the_first_step() {
    let with = "\nmembers = 1\nfixture = \"few\"\nstart = \"etcdctl del /f/2\\nexport X=1\"\n";
    let mut lesson = TestLesson::with_manifest_edit("\nmembers = 1\n", with);
    let check =
        "check = 'key(a)==1 && count(/f/)==2 && key(\"/f/it_s, so\")==\"a b\" && env(X)==1'";
    lesson.manifest = lesson.manifest.replacen("check = 'key(a)==1'", check, 1);
    lesson.fixture = "# few\n/f/1\tone\n/f/2\ttwo\n/f/it_s, so\ta b\n".into();
    let (code, text) = lesson.check("fixture");
    assert_eq!(code, 0, "{text}");
}

#[test]
fn mistakes_are_reported_with_file_and_line() {
    let start = "\nstart = \"etcdctl put a 1\"\n";
    for (name, lesson, finding) in [
        (
            "start",
            TestLesson::with_manifest_edit("\nmembers = 1\n", &format!("\nmembers = 1{start}")),
            "x1/lesson.toml:6: step put: the step passes before anything is done",
        ),
        (
            "solution",
            TestLesson::with_manifest_edit(
                "\"etcdctl put a 1\"\nright = [",
                "\"etcdctl get a\"\nright = [\"etcdctl put a 1\", ",
            ),
            "x1/lesson.toml:5: step put: the solution does not pass: key a does not exist",
        ),
        (
            "right",
            TestLesson::with_manifest_edit("\"etcdctl put -- a 1\"", "\"etcdctl put a 3\""),
            "x1/lesson.toml:5: step put: a right way does not pass: etcdctl put a 3: key a is 3, not 1",
        ),
        (
            "wrong",
            TestLesson::with_manifest_edit("\"etcdctl put a 2\"", "\"etcdctl put a '1'\""),
            "x1/lesson.toml:15: a wrong way passes: etcdctl put a '1'",
        ),
        (
            "check",
            TestLesson::with_manifest_edit("'key(a)==1'", "'key(a==1'"),
            "x1/lesson.toml:12: the check of goal stored is invalid: column 9: expected `,`",
        ),
        (
            "endless",
            TestLesson::with_manifest_edit("\"etcdctl put -- a 1\"", "\"sleep 1000\""),
            "x1/lesson.toml:5: step put: a right way fails: does not end: sleep 1000",
        ),
        (
            "why",
            TestLesson::with_manifest_edit("settle_s = 2", "why = \"entry 999\""),
            "x1/lesson.toml:5: step put: after the solution, `lab why entry 999` has no answer",
        ),
        (
            "goal",
            TestLesson::with_text_edit("### goal stored\n\nThe key `a` holds 1.\n\n", ""),
            "x1/en.md:5: goal stored of step put has no text",
        ),
        (
            "shown",
            TestLesson::with_text_edit("etcdctl get a\n", "etcdctl gte a\n"),
            "x1/en.md:31: these commands exit with status 1",
        ),
        (
            "fails",
            TestLesson::with_text_edit("```run\n", "```run fails\n"),
            "x1/en.md:31: these commands succeed, but the block is marked `run fails`",
        ),
    ] {
        let (code, text) = lesson.check(name);
        assert_eq!(code, 1, "{name}: {text}");
        assert!(text.lines().any(|line| line.starts_with(finding)), "{name}: {text}");
    }
}

#[test]
fn a_missed_standard_is_a_warning_and_fails_only_with_strict() {
    let long = "word ".repeat(130);
    for (lesson, finding) in [
        (
            TestLesson::with_manifest_edit("key a is 2", "the moon is full"),
            "x1/lesson.toml:15: warning: a wrong way fails with \"key a is 2, not 1\", expected \"the moon is full\"",
        ),
        (
            TestLesson::with_manifest_edit("reason = \"key a is 2\"", ""),
            "x1/lesson.toml:15: warning: `reason` should be",
        ),
        (
            TestLesson::with_manifest_edit("settle_s = 2", "why = \"alarm\""),
            "x1/lesson.toml:5: warning: step put: after the solution, `lab why alarm` has fewer",
        ),
        (
            TestLesson::with_text_edit("Store 1 under `a`.", "Try `etcdctl get b`."),
            "x1/en.md:7: warning: no way runs `etcdctl get b`",
        ),
        (
            TestLesson::with_text_edit("Store 1 under `a`.", &long),
            "x1/en.md:5: warning: this step has 135 words",
        ),
    ] {
        // With `--lesson`, the unread files do not fail the check.
        for (words, status) in [(&["--lesson", "x1"][..], 0), (&["--lesson", "x1", "--strict"], 1)]
        {
            let (code, text) = lesson.check_with("standard", words);
            assert_eq!(code, status, "{text}");
            assert!(text.lines().any(|line| line.starts_with(finding)), "{text}");
        }
    }
}

#[test]
fn a_draft_with_only_a_task_a_goal_and_a_solution_is_run() {
    let draft = |solution: &str| TestLesson {
        manifest: format!(
            "minutes = 1\n[[step]]\nid = 'put'\nsolution = '{solution}'\n\
             [[step.goal]]\nname = 'stored'\ncheck = 'key(a)==1'\n"
        ),
        text: "# Title\n## step put: Store\nStore it.\n### goal stored\nIt is stored.\n".into(),
        ..TestLesson::new()
    };
    let (code, text) = draft("etcdctl put a 1").check("draft");
    assert!(code == 0 && text.ends_with("1 lesson was run, 0 problems, 7 warnings\n"), "{text}");
    let (code, text) = draft("etcdctl put a 2").check("draft");
    assert!(code == 1 && text.contains("the solution does not pass"), "{text}");
}

#[test]
fn the_starter_passes_the_strict_check_and_overwrites_nothing() {
    let dir = TempDir::new("starter");
    let start = || run(etcd_lab(&["lessons", "new", "a/mine"]).current_dir(&dir.0));
    assert_eq!(start().0, 0);
    let (code, text) = check_lessons(&dir.0.join("a/mine"), &["--strict"]);
    assert!(code == 0 && text.contains("1 lesson was run"), "{text}");

    dir.write("a/mine/first/en.md", "mine");
    let (code, _, errors) = start();
    assert!(code == 2 && errors.contains("a/mine is not empty"), "{errors}");
    assert_eq!(dir.read("a/mine/first/en.md"), b"mine");
}

#[test]
fn a_step_that_passes_by_waiting_must_declare_it() {
    let manifest = |waits: &str| {
        let check = "check = 'key(a)==1 || seconds()>=1'";
        let text = MANIFEST.replacen("check = 'key(a)==1'", check, 1);
        // If waiting passes the step, its wrong ways pass too.
        let text = text.replacen("settle_s = 2", &format!("settle_s = 2{waits}"), 1);
        TestLesson { manifest: text, ..TestLesson::new() }
    };
    let (_, text) = manifest("").check("waits-not");
    assert!(text.contains("the step passes before anything is done"), "{text}");
    let (_, text) = manifest("\nwaits = true").check("waits");
    assert!(!text.contains("before anything"), "{text}");
    assert!(text.contains("a wrong way passes: etcdctl put a 2"), "{text}");
}

/// A right way or an example block of the first step makes the second step impossible.
#[test]
fn a_way_that_blocks_the_next_step_is_reported() {
    let step = &MANIFEST[MANIFEST.find("[[step]]").expect("a step")..];
    let second = step
        .replace("\"put\"", "\"more\"")
        .replace("key(a)", "key(b)")
        .replace("etcdctl put a", "etcdctl put b")
        .replace("etcdctl put -- a", "etcdctl put -- b")
        .replace("key a", "key b")
        .replace("etcdctl get a", "etcdctl get b");
    let text_at = TEXT.find("## step").expect("a step");
    let text_end = TEXT.find("## quiz").expect("a quiz");
    let more = TEXT[text_at..text_end].replace("step put", "step more");
    let more = more.replace(" a 1", " b 1").replace("get a", "get b").replace("`a`", "`b`");
    let text = TEXT.replacen("## quiz", &format!("{more}## quiz"), 1);
    let both = TestLesson { manifest: format!("{MANIFEST}\n{second}"), text, ..TestLesson::new() };
    let (code, output) = both.check("two");
    assert_eq!(code, 0, "{output}");

    let mut blocked = TestLesson { text: both.text.clone(), ..TestLesson::new() };
    blocked.manifest =
        both.manifest.replacen("\"etcdctl put -- a 1\"", "\"etcdctl put a 1\\nlab stop m1\"", 1);
    let (code, output) = blocked.check("blocked");
    let way =
        "step put: after the right way etcdctl put a 1 ⏎ lab stop m1, step more cannot be done";
    assert!(code == 1 && output.contains(way), "{output}");

    let text = both.text.replacen("```run\netcdctl get a", "```run\nlab stop m1", 1);
    let (code, output) = TestLesson { text, ..both }.check("shown-blocks");
    let shown = "step put: after the examples in its text, step more cannot be done";
    assert!(code == 1 && output.contains(shown), "{output}");
}

#[test]
fn hints_and_dead_ends_must_hold_after_their_way_and_only_then() {
    for (kind, check, way, finding) in [
        ("hint", "key(a)==2", "etcdctl put a 2", " 0 problems"),
        ("dead_end", "healthy()==0", "lab stop m1", " 0 problems"),
        ("hint", "absent(a)", "etcdctl get a", "hint x holds before anything is done"),
        ("hint", "key(a)", "etcdctl put a 2", "hint x holds after the solution"),
        ("hint", "ran(/printf/)", "printf 2", "hint x holds after the right way printf"),
        ("hint", "key(a)==3", "etcdctl put a 2", "toml:24: hint x: the check does not hold"),
        ("dead_end", "key(a)==2", "etcdctl put a 2", "dead end x: the solution still passes"),
    ] {
        let heading = format!("### {} x\n\nLook.\n\n### after", kind.replace('_', " "));
        let mut lesson = TestLesson::with_text_edit("### after", &heading);
        lesson.manifest +=
            &format!("\n[[step.{kind}]]\nname = 'x'\ncheck = '{check}'\nway = '{way}'\n");
        let (_, text) = lesson.check("conditions");
        assert!(text.contains(finding), "{check}: {text}");
    }
}

#[test]
fn any_command_of_a_start_script_that_fails_is_reported_with_its_output() {
    for (start, report) in [
        (
            "cat /nothing\\nls",
            "`cat /nothing` exited with status 1\n    cat: /nothing: No such file",
        ),
        ("etcdctl putt b 1; ls", "in `etcdctl putt b 1; ls`, etcdctl exited with status"),
        (
            "cat /nothing || true\\n[ -f a ] && rm a\\nuntil ls a; do cat a; touch a; done\\netcdctl watch a\\n^C",
            "",
        ),
    ] {
        let manifest = format!("members = 1\nstart = \"{start}\"");
        let lesson = TestLesson::with_manifest_edit("members = 1", &manifest);
        let (code, text) = lesson.check_with("start-fails", &["--quick"]);
        let problem = format!("x1/lesson.toml:3: the start script fails:\n  {report}");
        assert!(
            if report.is_empty() { code == 0 } else { code == 1 && text.contains(&problem) },
            "{text}"
        );
    }
}

#[test]
fn a_link_into_the_lab_must_name_something_that_exists() {
    let sound = "?lesson=x1&step=put ?lesson=v1 ./?incident=quota&seed=2 ?exam=cka ?puzzle=figure-8 \
                 ?drill=put-value ?scene=kubeadm ?story=2 ?seed=3 ?course=https://a.example/&lesson=b";
    let dead = "?lesson=nosuch ?lesson=x1&step=nosuch ?incident=nosuch ?exam=nosuch ?puzzle=nosuch \
                ?drill=nosuch ?scene=nosuch ?story=nosuch";
    let links = sound.split(' ').chain(dead.split(' ')).flat_map(|url| ["[a](", url, ") "]);
    let lesson = TestLesson::with_text_edit("Well done.", &String::from_iter(links));
    let (code, text) = lesson.check_with("links", &["--quick"]);
    let reported = text.lines().filter_map(|it| it.strip_prefix("x1/en.md:48: the link to `"));
    let reported = Vec::from_iter(reported.filter_map(|it| it.split('`').next()));
    assert_eq!((code, reported.join(" ")), (1, dead.into()), "{text}");
}

#[test]
fn an_unknown_lesson_or_step_is_an_error() {
    let (code, _) = check_lessons(&lessons_dir(), &["--lesson", "nothing"]);
    assert_eq!(code, 2);
    let (code, _) = check_lessons(&lessons_dir(), &["--lesson", "v1", "--step", "nothing"]);
    assert_eq!(code, 2);
    let (code, text) = check_lessons(&lessons_dir(), &["--lesson", "v1", "--step", "put"]);
    assert_eq!(code, 0, "{text}");
    assert!(text.contains(" 1 step,"), "{text}");
}

/// Whether `lessons try` passes a script.
fn passes(id: &str, script: &str) -> bool {
    let dir = TempDir::new(&id.replace('/', "-"));
    dir.write("script", script);
    let input = std::fs::File::open(dir.0.join("script")).expect("it was written");
    let (code, text, errors) =
        run(etcd_lab(&["lessons", "try", id]).arg(lessons_dir()).stdin(input));
    assert!(text.contains("met: "), "{text}{errors}");
    code == 0
}

/// The pauses move the spike against the leader's check of its quorum.
#[test]
fn the_tuned_leader_of_h7_survives_a_short_spike_at_any_moment() {
    let dir = TempDir::new("spikes");
    dir.write(
        "script",
        "for n in $(seq 15); do sleep 0.$((n * 37 % 90 + 10)); sh stall.sh 3; done",
    );
    let input = std::fs::File::open(dir.0.join("script")).expect("it was written");
    let mut attempt = etcd_lab(&["lessons", "try", "h7", "--step", "failover"]);
    let (_, text, errors) = run(attempt.arg(lessons_dir()).stdin(input));
    assert_eq!(text.matches("was not replaced within 3 s").count(), 15, "{text}{errors}");
}

#[test]
fn a_task_is_graded_once_it_has_settled_after_its_last_command() {
    let task = "exams/cka/quota";
    let solution = "etcdctl compact $(etcdctl get x -w json | jq .header.revision) --physical\n\
        etcdctl defrag --cluster; etcdctl alarm disarm\n\
        etcdctl put /imports/prices < /root/prices.csv\n";
    // The member needs a moment to rejoin, and the `sleep` is longer than `settle_s`.
    assert!(passes(
        task,
        &format!("{solution}sleep 5; ssh etcd-1 systemctl restart --no-block etcd")
    ));
    assert!(!passes(task, &format!("{solution}sleep 1\netcdctl del /imports/prices")));
}

#[test]
fn an_incident_is_resolved_while_a_command_runs() {
    let fix = "ssh client systemctl disable --now stock-export\n\
        etcdctl compact $(etcdctl get x -w json | jq .header.revision)\n\
        etcdctl defrag --cluster; etcdctl alarm disarm";
    assert!(passes("incidents/quota", &format!("{fix}; sleep 20; systemctl stop orders-app")));
}

#[test]
fn the_summary_counts_a_scenario_once() {
    let words = ["--lesson", "exams/cks/tls-policy", "--seeds", "1-2", "--quick"];
    let (_, text) = check_lessons(&lessons_dir(), &words);
    assert!(text.ends_with("\n1 lesson was run, 0 problems\n"), "{text}");
}

#[test]
fn a_prediction_is_proved_by_the_output_of_its_experiment() {
    let check = |experiment: &str, options: &[&str]| {
        let dir = TempDir::new("experiment");
        std::fs::create_dir_all(dir.0.join("x1")).expect("a directory");
        let question =
            "### predict\n\nWhat is stored?\n\n- [x] `1`\n- [ ] `OK`\n\nBecause.\n\n### goal";
        dir.write("index.toml", INDEX);
        dir.write("x1/en.md", TEXT.replacen("### goal", question, 1));
        let solution = format!("{experiment}\nsolution = \"etcdctl put a 1\\netcdctl get a\"");
        dir.write("x1/lesson.toml", MANIFEST.replace("solution = \"etcdctl put a 1\"", &solution));
        check_lessons(&dir.0, &[&["--quick"], options].concat())
    };
    for (experiment, status, message) in [
        ("{ command = 'get', output = '1' }", 0, " 0 problems"),
        ("{ check = 'key(a)==1' }", 0, " 0 problems"),
        ("{ command = 'get', output = '2' }", 1, "does not show the experiment's result"),
        ("{ command = 'del', output = '1' }", 1, "does not show the experiment's result"),
        ("{ check = 'members()==1' }", 1, "holds before anything is done"),
        ("{ command = 'get' }", 1, "experiment"),
    ] {
        let (code, text) = check(&format!("experiment = {experiment}"), &["--strict"]);
        assert!(code == status && text.contains(message), "{experiment}: {text}");
    }
    let (code, text) = check("", &[]);
    assert!(code == 0 && text.contains("nothing proves the answer"), "{text}");
    assert_eq!(check("", &["--strict"]).0, 1);
}

#[test]
fn an_offered_experiment_must_settle_the_prediction_after_each_right_way() {
    let check = |offer: &str, options: &[&str]| {
        let dir = TempDir::new("offer");
        std::fs::create_dir_all(dir.0.join("x1")).expect("a directory");
        let question = "### predict\n\nIs it there?\n\n- [x] No\n- [ ] Yes\n\nBecause.\n\n### goal";
        dir.write("index.toml", INDEX);
        dir.write("x1/en.md", TEXT.replacen("### goal", question, 1));
        // Only before the put does `del a` print 0.
        let solution = format!(
            "experiment = {{ command = 'del', output = '^0'{offer} }}\n\
             solution = \"etcdctl del a\\netcdctl put a 1\""
        );
        dir.write("x1/lesson.toml", MANIFEST.replace("solution = \"etcdctl put a 1\"", &solution));
        check_lessons(&dir.0, options)
    };

    let (code, text) = check("", &[]);
    assert_eq!((code, text.matches("etcdctl del a does not settle").count()), (0, 2), "{text}");
    assert_eq!(check("", &["--strict"]).0, 1);
    for offer in [", offer = 'etcdctl del b'", ", offer = ''"] {
        let (code, text) = check(offer, &["--strict"]);
        assert_eq!(code, 0, "{text}");
    }
}

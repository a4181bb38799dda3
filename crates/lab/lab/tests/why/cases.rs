//! One session for each kind of cause, from `cases.txt`.

use lab::SessionOptions;
use session_input::MachineOptions;

use super::{Line, Lines, Script};

const PAUSE_US: u64 = 4_000_000;

#[derive(Default)]
struct Case {
    script: Script,
    causes: Lines,
    /// The causes, and the faults that do no harm.
    optional: Lines,
    phrases: Vec<String>,
}

/// Takes the machines and the commands from a scene of the course.
fn load_scene(script: &mut Script, name: &str) {
    let scene = match name {
        "certificates" => include_str!("../../../../../lessons/scenes/certificates.toml"),
        "systemd-cluster" => include_str!("../../../../../lessons/scenes/systemd-cluster.toml"),
        _ => panic!("unknown scene: {name}"),
    };
    script.setup = scene.split("\"\"\"").nth(1).expect("a script").replace("\\\\", "\\");
    let machine = |table: &str| {
        let values: Vec<&str> = table.split('"').collect();
        MachineOptions { name: values[1].into(), address: values[3].into(), has_etcd: true }
    };
    script.options.machines = scene.split("[[machine]]").skip(1).map(machine).collect();
}

fn parse(text: &str) -> Case {
    let mut case = Case::default();
    let script = &mut case.script;
    script.options = SessionOptions { profile: "3.7".into(), ..SessionOptions::default() };
    for line in text.lines().skip(1).filter(|line| !line.is_empty()) {
        let (word, rest) = line.split_once(' ').expect("a word and its text");
        match word {
            "members" => script.options.members = rest.parse().expect("a number"),
            "seed" => script.options.seed = rest.parse().expect("a number"),
            "quota" => script.options.quota_backend_bytes = rest.parse().expect("a number"),
            "profile" => script.options.profile = rest.into(),
            "scene" => load_scene(script, rest),
            "probe" => script.probe = rest.into(),
            "ask" => script.question = rest.into(),
            "says" => case.phrases.push(rest.into()),
            "now" => script.lines.last_mut().expect("a line before").pause_us = 0,
            "cause" | "harmless" | "run" => {
                case.causes |= u32::from(word == "cause") << script.lines.len();
                case.optional |= u32::from(word != "run") << script.lines.len();
                script.lines.push(Line { text: rest.into(), pause_us: PAUSE_US });
            }
            _ => panic!("unknown word: {line}"),
        }
    }
    case
}

fn test_case(case: &Case) -> Result<(), String> {
    let script = &case.script;
    let mut run = script.run(script.all_lines());
    let answer = run.ask(&script.question);
    let text = run.exec(&format!("lab why {}", script.question)).1;
    let description = script.describe(&mut run);
    let test = || {
        if script.blamed(&run, &answer)? != case.causes {
            return Err(format!("it blames {}", answer["causes"]));
        }
        if let Some(phrase) = case.phrases.iter().find(|phrase| !text.contains(*phrase)) {
            return Err(format!("it does not say: {phrase}"));
        }
        script.test_blame(&run.outcome, case.causes, case.optional)
    };
    test().map_err(|error| format!("{error}\n{description}"))
}

#[test]
fn each_kind_of_cause_is_named_and_proved() {
    let text = include_str!("cases.txt");
    let errors = Vec::from_iter(text.split("\n## ").skip(1).filter_map(|text| {
        let error = test_case(&parse(text)).err()?;
        Some(format!("## {}: {error}", text.lines().next()?))
    }));
    assert!(errors.is_empty(), "{}", errors.join("\n"));
}

#[test]
fn a_question_that_has_no_answer_says_so() {
    let mut run = Script::default().run(0);
    for question in ["", "key nothing", "member m9", "entry 999", "alarm"] {
        let answer = run.ask(question);
        assert_eq!(answer["causes"].as_array().map(Vec::len), Some(0), "{answer}");
        assert!(answer["summary"].as_str().is_some_and(|text| text.len() > 10), "{answer}");
    }
    let (code, text) = run.exec("lab why not");
    assert!(code != 0 && text.contains("not 'not'"), "{text}");
}

#[test]
fn a_wiped_member_that_cannot_start_is_blamed_on_the_wipe_too() {
    let mut run = Script::default().run(0);
    for line in ["lab kill m2", "lab wipe m2", "lab start m2"] {
        run.exec(line);
    }
    let answer = run.ask("member m2");
    let causes = answer["causes"].as_array().expect("a list").iter().map(|it| &it["command"]);
    assert_eq!(Vec::from_iter(causes), ["lab kill m2", "lab wipe m2"]);
}

#[test]
fn an_answer_mentions_what_else_is_wrong_with_its_subject() {
    let lease = "etcdctl put a 1 --lease=$(etcdctl lease grant 5 | cut -d' ' -f2)";
    let slow_disks = "lab disk m2 slow 9s; lab disk m3 slow 9s";
    let id_of = |name| format!("$(etcdctl member list | grep ' {name},' | cut -d, -f1)");
    let addition = "etcdctl member add m4 --peer-urls=http://127.0.0.1:42380";
    let corruption = "etcdctl put a 1; sleep 1; lab corrupt m2";
    let comparison =
        r#"etcdctl put n 9; printf 'value("n") < "10"\n\n\nput b 1\n\n' | etcdctl txn"#;
    for (line, question, phrase) in [
        (format!("{lease}; lab kill m2; lab kill m3; sleep 9"), "key a", "there is none now"),
        (corruption.into(), "key a", "You corrupted the database of m2"),
        (corruption.into(), "member m2", "you corrupted the database of m2"),
        (comparison.into(), "", "compared as bytes"),
        (comparison.into(), "", "only its failure branch"),
        (
            "lab stop m3; sleep 3; etcdctl endpoint health --cluster".into(),
            "",
            "needs every endpoint",
        ),
        (format!("{slow_disks}; etcdctl put a 1; sleep 9"), "leader", "The disk of m2 was slowed"),
        ("etcdctl get a --rev 99".into(), "", "had not reached revision 99"),
        ("etcdctl del a".into(), "", "found no key to delete"),
        (
            format!("sleep 6; etcdctl member remove {}; sleep 6", id_of("m1")),
            "leader",
            "The leader, m1, was removed",
        ),
        (format!("sleep 6; {addition} --learner"), "member m4", "nothing has started etcd for m4"),
        (
            format!("sleep 6; lab kill m3; {addition}"),
            "",
            "3 of the 3 voters must have been connected to m1 for five seconds, counting itself, and only 2 had",
        ),
        (
            format!("sleep 6; lab kill m3; sleep 6; etcdctl member remove {}", id_of("m2")),
            "",
            "only 1 of the remaining 2 voters would be connected, and a quorum would be 2",
        ),
        ("etcdctl member remove 1234".into(), "", "No member of the cluster has that ID"),
        (
            format!("etcdctl --endpoints=127.0.0.1:22379 move-leader {}", id_of("m3")),
            "",
            "m2 is not the leader",
        ),
        ("lab cut 'm1|m2,m3'; sleep 8".into(), "member m1", "The timer of m1 ran out\n"),
        ("lab pause m1; sleep 5; lab resume m1; sleep 2".into(), "member m1", "and stepped down"),
        ("lab disk m1 full; etcdctl put a 1; sleep 5".into(), "", "A later leader"),
        (
            "lab disk m2 slow 6s; lab disk m3 slow 6s; etcdctl put a 1; etcdctl put a 2; sleep 30"
                .into(),
            "leader",
            "was slowed to up to",
        ),
    ] {
        let mut run = Script::default().run(0);
        run.exec(&line);
        let text = run.exec(&format!("lab why {question}")).1;
        assert!(text.contains(phrase), "{line}: {text}");
    }
}

//! A demonstration that is recorded from a real session and saved passes `etcd-lab lessons check`.

use lab::{InProcess, Lab};
use session_format::archive;
use session_format::demonstration::{Part, Question, Words};
use session_input::{Action, ProcessAction, SessionInput};

use crate::support::{TempDir, check_lessons, lessons_dir};

/// Records inputs that are eight seconds apart. Each has its terminal, or is a click.
fn record(scene: &str, inputs: Vec<SessionInput>) -> Part {
    let course = publish::read(&lessons_dir()).expect("the built-in lessons").compile();
    let found = course.index.scenes.into_iter().find(|it| it.name == scene).unwrap_or_default();
    let mut session = InProcess::new(Lab::try_new(found.options.clone()).expect("valid options"));
    session.run_to_first_leader(60_000_000).expect("a leader");
    if let Some(script) = found.opening() {
        session.lab_mut().try_apply(SessionInput::Opening { script }).expect("the scene's script");
    }
    session.run_until(40_000_000);

    let count = inputs.len();
    for input in inputs {
        session.lab_mut().try_apply(input).expect("a valid input");
        session.run_until(session.lab().now() + 8_000_000);
    }
    let mut draft = Part::new(scene, &found.options);
    draft.record(&session.lab().log());
    assert_eq!(draft.steps.len(), count, "{draft:?}");
    draft
}

fn line(host: &str, line: &str) -> SessionInput {
    SessionInput::Exec { host: host.into(), line: line.into() }
}

fn assert_passes(draft: &Part) {
    let words = Words { title: "Title".into(), goal: "Goal.".into(), not_yet: "no.".into() };
    let dir = TempDir::new("demonstration");
    let path = dir.0.join("saved.zip");
    std::fs::write(&path, archive::write(&draft.to_files(&words).expect("complete")))
        .expect("a file");
    let (code, text) = check_lessons(&path, &[]);
    assert_eq!(code, 0, "{text}");
}

#[test]
fn a_raft_session_with_clicks_and_two_terminals() {
    let click =
        |kind, member: &str| SessionInput::Act(Action::Member { kind, member: member.into() });
    let groups = vec![vec!["m1".into()], vec!["m2".into(), "m3".into()]];
    let mut draft = record(
        "",
        vec![
            line("client:1", "etcdctl watch --prefix /"),
            line("client", "etcdctl put '/a b' \"$(echo 'x*[y]')\" | tr O o"),
            SessionInput::Act(Action::Cut { groups }),
            SessionInput::Act(Action::Heal),
            click(ProcessAction::Kill, "m2"),
            click(ProcessAction::Kill, "m3"),
            line("client", "etcdctl put colour blue"),
            click(ProcessAction::Start, "m3"),
            line("client", "cat > f <<'END'\n```\n\n\"\"\"\\\nEND"),
        ],
    );
    draft.merge_with_previous(6);
    let options = vec!["Yes".into(), "No".into()];
    draft.steps[5].question = Some(Question { text: "Well?".into(), options, answer: Some(1) });
    draft.steps[5].shows_why = true;
    assert_passes(&draft);
}

#[test]
fn a_kubernetes_session() {
    let lines =
        ["kubectl create deployment web --image=nginx", "kubectl scale deploy/web --replicas=2"];
    assert_passes(&record("api-server", lines.map(|it| line("client", it)).into()));
}

#[test]
fn a_session_on_several_machines() {
    let inputs = [
        ("etcd-1", "sudo systemctl stop etcd"),
        ("client", "hostname"),
        ("etcd-1", "echo \"it's\" $HOME"),
    ];
    assert_passes(&record("systemd-cluster", inputs.map(|(host, it)| line(host, it)).into()));
}

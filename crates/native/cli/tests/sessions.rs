//! Links, session files and exported scripts of sessions that really ran.

use lab::{InProcess, Lab, LabEvent, Micros};
use lesson_data::Scene;
use session_format::file::{self, UploadPolicy};
use session_format::{Session, link, script};
use session_input::editor::{Request, WriteMode};
use session_input::{Action, LineResult, ProcessAction, SessionInput, SessionOptions};

use crate::support::{TempDir, etcd_lab, run};

/// A session in which a user pauses for an irregular time before each input.
struct User {
    cluster: InProcess,
    pause_us: Micros,
    /// The id of the editor that opened last, and its file's text.
    editor: (u64, String),
}

impl User {
    fn new(scene: &Scene, pause_us: Micros) -> User {
        let lab = Lab::try_new(scene.options.clone()).expect("valid options");
        let mut user = User { cluster: InProcess::new(lab), pause_us, editor: Default::default() };
        user.cluster.run_to_first_leader(60_000_000).expect("a leader");
        if let Some(script) = scene.opening() {
            user.send_input(SessionInput::Opening { script });
            while user.cluster.lab().results().is_empty() {
                user.pause();
            }
        }
        user.pause();
        user
    }

    fn pause(&mut self) {
        let now_us = self.cluster.lab().now();
        self.cluster.run_until(now_us + self.pause_us / 2 + now_us * 7_919 % self.pause_us + 1);
        for event in self.cluster.take_events() {
            if let LabEvent::Edit { edit, text, .. } = event {
                self.editor = (edit, text);
            }
        }
    }

    fn send_input(&mut self, input: SessionInput) {
        self.cluster.lab_mut().try_apply(input).expect("the input is accepted");
        self.pause();
    }

    /// Each line is a command, `^C`, a click's `!kill MEMBER`, or an editor's `:s/OLD/NEW/FILE`.
    fn type_lines(&mut self, host: &str, lines: &str) {
        for line in lines.lines().map(str::trim) {
            let host = host.to_string();
            let edit = self.editor.0;
            if let Some(member) = line.strip_prefix("!kill ") {
                self.send_input(SessionInput::Act(Action::Member {
                    kind: ProcessAction::Kill,
                    member: member.into(),
                }));
            } else if let Some(change) = line.strip_prefix(":s/") {
                let [old, new, name] = change.splitn(3, '/').collect::<Vec<_>>()[..] else {
                    return;
                };
                let text = self.editor.1.replace(old, &new.replace("\\n", "\n"));
                let request = Request::Write { name: name.into(), text, mode: WriteMode::Create };
                self.send_input(SessionInput::Editor { host: host.clone(), edit, request });
                self.send_input(SessionInput::Edited { host, edit, text: None });
            } else if line == "^C" {
                self.send_input(SessionInput::Interrupt { host });
            } else {
                self.send_input(SessionInput::Exec { host, line: line.into() });
            }
        }
    }

    fn session(&self, place: &str) -> Session {
        Session::from_log(place.into(), self.cluster.lab().log())
    }

    /// Runs the exported script and returns its standard output.
    fn run_export(&self, name: &str, scenes: &[Scene]) -> String {
        let dir = TempDir::new(name);
        let script = script::export(&self.cluster.lab().log(), scenes);
        dir.write(script::FILE_NAME, &script);
        let usage = script.lines().nth(1).expect("a usage line");
        let words: Vec<&str> = usage.split_whitespace().skip(2).collect();
        let (status, output, errors) = run(etcd_lab(&words).current_dir(&dir.0));
        assert_eq!((status, errors.as_str()), (0, ""), "{script}\n{output}");
        output
    }
}

fn scene(name: &str) -> Scene {
    let path = format!("{}/../../../lessons/scenes/{name}.toml", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(path).expect("the scene exists");
    let scenes = lesson::compile_scenes(&[(format!("scenes/{name}.toml"), text)].into());
    scenes.ok().and_then(|mut scenes| scenes.pop()).expect("a valid scene").scene
}

fn url(session: &Session) -> String {
    let query = "?seed=1&members=3&profile=3.4";
    format!("https://training.example.org/etcd-lab/{query}#{}", link::encode(session))
}

#[test]
fn ten_minutes_with_a_cluster_fit_in_a_link_that_gives_the_same_hash() {
    let mut user = User::new(&Scene::default(), 10_000_000);
    user.type_lines("client", include_str!("sessions/cluster.txt"));
    let session = user.session("");
    let dir = TempDir::new("link");
    assert!(session.moment.inputs >= 60 && session.moment.time_us > 540_000_000);
    let url = url(&session);
    println!("{} inputs, {} characters", session.moment.inputs, url.len());
    assert!(url.len() < link::SAFE_LENGTH, "{}", url.len());
    dir.write("session.txt", file::encode(&session, UploadPolicy::Omit).text);
    for argument in [url.as_str(), "session.txt"] {
        let (status, output, errors) =
            run(etcd_lab(&["trace", "--link", argument]).current_dir(&dir.0));
        assert_eq!((status, errors.as_str()), (0, ""));
        assert!(output.ends_with(&format!("trace-hash: {}\n", user.cluster.lab().trace_hash())));
    }
}

#[test]
fn sixty_commands_with_kubernetes_fit_in_a_link() {
    let mut user = User::new(&scene("kubeadm"), 500_000);
    user.type_lines("client", include_str!("sessions/kubernetes.txt"));
    let mut log = user.cluster.lab().log();
    // Simulating ten minutes would take too long, and only the number of digits matters.
    (0..).zip(&mut log.inputs).for_each(|(index, it)| it.time_us = it.time_us * 19 + index * index);
    log.end_us *= 20;
    let url = url(&Session::from_log("scene=kubeadm".into(), log.clone()));
    println!("{} inputs, {} characters", log.inputs.len(), url.len());
    assert!(log.inputs.len() >= 60 && url.len() < link::SAFE_LENGTH, "{}", url.len());
}

#[test]
fn trace_names_the_first_differing_command_and_refuses_a_damaged_link() {
    let mut user = User::new(&Scene::default(), 500_000);
    user.type_lines("client", "echo one\necho two\necho three");
    let mut session = user.session("");
    session.branches[0].log.results.extend([1, 2].map(|index| (index, LineResult::default())));
    let url = url(&session);
    let (status, output, errors) = run(&mut etcd_lab(&["trace", "--link", &url]));
    assert!(
        status == 0 && output.contains("trace-hash") && errors.ends_with(": echo two\n"),
        "{errors}"
    );
    for (bad, cause) in [(&url[..url.len() - 9], "truncated"), ("https://example.org/", "neither")]
    {
        let (status, output, errors) = run(&mut etcd_lab(&["trace", "--link", bad]));
        assert!(status == 2 && output.is_empty() && errors.contains(cause), "{errors}");
    }
}

#[test]
fn an_exported_script_repeats_clicks_keys_editors_and_other_terminals() {
    let options = SessionOptions { members: 5, ..SessionOptions::default() };
    let mut user = User::new(&Scene { options, ..Scene::default() }, 2_000_000);
    user.type_lines("client:1", "etcdctl watch name");
    user.type_lines("client", "NAME='it is'\netcdctl put name \"$NAME\"\n!kill m4");
    user.type_lines("client:1", "^C");
    user.type_lines("client", "for i in 1 2; do\necho loop $i\ndone\necho 'never\n^C");
    user.type_lines("client", "while true; do sleep 100; done\n^C\nread answer\nyes\necho $answer");
    user.type_lines(
        "client",
        "echo old > f\nvi f\n:s/old/EOF\\nnew/f\ncat f\nlab status | grep m4",
    );
    let output = user.run_export("script", &[]);
    for part in ["PUT\nname\nit is\n", "loop 1\nloop 2\nyes\nEOF\nnew\n", "m4"] {
        assert!(output.contains(part), "{part:?} is not in {output}");
    }
    assert!(!output.lines().last().unwrap().contains("running"), "{output}");
}

#[test]
fn an_exported_script_follows_logins_and_other_machines() {
    let scenes = [scene("one-machine"), scene("three-machines")];
    let mut user = User::new(&scenes[1], 2_000_000);
    user.type_lines("controller-1", "cd /etc\nX=7\necho $(hostname) $PWD $X");
    user.type_lines("client", "ssh controller-2\nhostname\nsudo systemctl edit --full etcd");
    let text = user.editor.1.replace("Description=etcd", "Description=edited");
    user.send_input(SessionInput::Edited {
        host: "client".into(),
        edit: user.editor.0,
        text: Some(text),
    });
    user.type_lines("client", "grep Description /etc/systemd/system/etcd.service\nexit\nhostname");
    user.type_lines("client", "useradd -m bob\nsu - bob\nwhoami\nexit\nssh nowhere");
    user.type_lines("client", "ssh -l root controller-0\nsudo -i\nhostname\nexit\nexit");
    user.type_lines("client", "read -s secret\n^C\nlab run 9000s; echo $((SECONDS < 8000))");
    let output = user.run_export("machines", &scenes);
    let logins =
        "controller-1 /etc 7\ncontroller-2\nDescription=edited\nclient\nbob\ncontroller-0\n";
    assert_eq!(output, format!("{logins}1\n"));
}

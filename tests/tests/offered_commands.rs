//! A view's command has the same effect in every state in which a user can leave the terminal.

use draw::members::{etcdctl_for, memberships};
use draw::offered::{Origin, Terminals};
use host_query::command_line::put_edited_value;
use lab::{InProcess, Lab, SessionOptions};
use primitives::Language;
use world_view::Frame;

use crate::built_in_scene;

const SECOND_US: u64 = 1_000_000;

fn frame(run: &InProcess) -> Frame {
    run.lab().frame(&run.statuses(), 0)
}

/// Enters a line in the first terminal, where it need not end.
pub(crate) fn enter(run: &mut InProcess, line: &str) {
    run.lab_mut().try_exec("client", line).expect("the terminal");
    run.run_until(run.lab().now() + SECOND_US);
}

/// Runs a command as the page does.
pub(crate) fn run_offered(run: &mut InProcess, line: &str, origin: Origin) -> (i32, String) {
    let frame = frame(run);
    let open = frame.hosts.iter().map(|it| (it.name.as_str(), it.busy)).collect();
    let terminals = Terminals { frame: &frame, open, has_upload: false };
    let (host, line) = terminals.place(&frame.hosts[0].name, line, origin);
    let ended = run.exec_on(&host, &line, run.lab().now() + 600 * SECOND_US);
    ended.unwrap_or_else(|| panic!("{line} does not end"))
}

/// The output of a command that succeeds.
fn press(run: &mut InProcess, line: &str, origin: Origin) -> String {
    let (code, output) = run_offered(run, line, origin);
    assert_eq!(code, 0, "{line}: {output}");
    output
}

/// Runs the commands of the views Inside, /registry and Members on the last member.
fn check_buttons(run: &mut InProcess, state: &str) {
    let has_kubeadm = run.lab().options().kubernetes;
    let before = frame(run);
    let member = before.members.last().expect("a member");
    let etcdctl =
        |arguments| etcdctl_for(&before, has_kubeadm, &member.name, arguments).expect("a command");

    let defragmented = press(run, &etcdctl("defrag"), Origin::View);
    assert!(defragmented.contains(&member.client_endpoint), "{state}: {defragmented}");
    let first = etcdctl_for(&before, has_kubeadm, &before.members[0].name, "endpoint status");
    let status = press(run, &first.expect("a command"), Origin::View);
    assert!(status.contains(&before.members[0].client_endpoint), "{state}: {status}");
    press(run, &put_edited_value(&etcdctl(""), "edited", state, false), Origin::View);
    assert!(press(run, &etcdctl("get edited"), Origin::View).contains(state), "{state}");
    assert_eq!(frame(run).hosts[0].etcdctl_env, before.hosts[0].etcdctl_env, "{state}");
}

/// The command with which the view Members removes the first member.
fn removal(run: &InProcess) -> String {
    let has_kubeadm = run.lab().options().kubernetes;
    let report = crate::membership_report(run);
    let facts = crate::facts(run, 0);
    let view = memberships(&frame(run), &report, &facts, has_kubeadm, &Language::ENGLISH).remove(0);
    let mut commands = view.forecasts.iter().map(|it| &it.command);
    commands.find(|it| it.contains("member remove")).expect("a removal").clone()
}

#[test]
fn buttons_work_in_the_playground_whatever_is_exported_or_running() {
    for (profile, state) in [
        ("3.7", "true"),
        ("3.7", "export ETCDCTL_ENDPOINTS=127.0.0.1:22379"),
        ("3.4", "export ETCDCTL_API=2"),
        ("3.3", "export ETCDCTL_API=2 ETCDCTL_ENDPOINTS=http://127.0.0.1:22379"),
        ("3.5", "export ETCDCTL_CACERT=/none ETCDCTL_DISCOVERY_SRV=example.org"),
        ("3.7", "etcdctl put note"),
        ("3.7", "etcdctl watch a"),
        ("3.6", "etcdctl user add root:pw; etcdctl auth enable; export ETCDCTL_USER=root:pw\ncat"),
    ] {
        let options = SessionOptions { profile: profile.into(), ..SessionOptions::default() };
        let mut run = InProcess::new(Lab::try_new(options).expect("good options"));
        run.run_until(10 * SECOND_US);
        enter(&mut run, state);
        check_buttons(&mut run, state);
        let removal = removal(&run);
        assert!(
            press(&mut run, &removal, Origin::View).contains("removed from cluster"),
            "{state}"
        );
    }
}

#[test]
fn buttons_work_on_machines_after_ssh_and_with_certificates_exported() {
    let certificates =
        "export ETCDCTL_CACERT=/etc/kubernetes/pki/etcd/ca.crt ETCDCTL_ENDPOINTS=x:1";
    for (scene, states) in [
        ("kubeadm", &[certificates, "ssh node01", "cat"][..]),
        ("systemd-cluster", &["true", "ssh etcd-2", "read -s word"]),
    ] {
        let mut run = start_scene(scene);
        for state in states {
            enter(&mut run, state);
            check_buttons(&mut run, state);
        }
    }
}

fn start_scene(name: &str) -> InProcess {
    let scene = built_in_scene(name);
    let mut run = InProcess::new(Lab::try_new(scene.options.clone()).expect("good options"));
    let script = scene.opening().expect("a script");
    assert_eq!(run.exec(&script, 600 * SECOND_US).map(|it| it.0), Some(0), "{name}");
    run
}

#[test]
fn a_tip_keeps_the_users_settings_unless_its_flag_shadows_them() {
    let mut run = InProcess::new(Lab::try_new(SessionOptions::default()).expect("good options"));
    run.run_until(5 * SECOND_US);
    enter(&mut run, "export ETCDCTL_ENDPOINTS=127.0.0.1:32379");
    assert!(press(&mut run, "etcdctl endpoint status", Origin::Tip).contains(":32379"));
    let corrected = "etcdctl --endpoints 127.0.0.1:22379 endpoint status";
    assert!(press(&mut run, corrected, Origin::Tip).contains(":22379"));
}

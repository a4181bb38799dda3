//! Compares the page's statements about membership with simulated clusters: each forecast with the
//! outcome of its command, and "survives N failures" with the effect of N and N + 1 failures.

use draw::Language;
use draw::members::{Forecast, Membership, Outcome, is_settling, memberships, without_removed};
use frame::{Frame, SessionOptions, Status};
use lab::{InProcess, Lab};

use crate::built_in_scene;

const ADD_LEARNER: &str = "etcdctl member add m4 --learner --peer-urls=http://127.0.0.1:42380";
const START_M4: &str = "etcd --name m4 --data-dir m4.etcd --initial-cluster-state existing \
    --initial-cluster m1=http://127.0.0.1:2380,m2=http://127.0.0.1:22380,m3=http://127.0.0.1:32380,m4=http://127.0.0.1:42380 \
    --listen-client-urls http://127.0.0.1:42379 --advertise-client-urls http://127.0.0.1:42379 \
    --listen-peer-urls http://127.0.0.1:42380 --initial-advertise-peer-urls http://127.0.0.1:42380 \
    > m4.log 2>&1 &";

/// The number of members, and the lines that lead to a situation.
const SITUATIONS: [(u32, &[&str]); 12] = [
    (1, &[]),
    (3, &[]),
    (3, &["lab kill m1"]),
    (3, &["lab kill m2; lab kill m3"]),
    (3, &["lab cut 'm1|m2,m3'"]),
    (3, &["lab pause m3"]),
    (3, &["etcdctl member add m4 --peer-urls=http://127.0.0.1:42380"]),
    (3, &[ADD_LEARNER]),
    (3, &[ADD_LEARNER, START_M4]),
    (3, &[ADD_LEARNER, START_M4, "lab kill m3"]),
    (5, &["lab kill m5"]),
    (5, &["lab kill m4; lab kill m5"]),
];

fn frame(run: &InProcess) -> Frame {
    run.lab().frame(&run.statuses(), 0)
}

fn membership(run: &InProcess) -> Membership {
    let has_kubeadm = run.lab().options().kubernetes;
    memberships(&frame(run), has_kubeadm, &Language::ENGLISH).remove(0)
}

/// Runs a line, and waits until the connections are stable again.
fn exec(run: &mut InProcess, line: &str) -> (i32, String) {
    let result = run.exec(line, run.lab().now() + 600_000_000).expect("it ends");
    run.run_until(run.lab().now() + 9_000_000);
    result
}

fn start(options: SessionOptions, lines: &[&str]) -> InProcess {
    let mut run = InProcess::new(Lab::new(options).expect("good options"));
    exec(&mut run, "true");
    for line in lines {
        let (code, output) = exec(&mut run, line);
        assert_eq!(code, 0, "{line}: {output}");
    }
    run
}

/// Whether a write succeeds on any running member.
fn can_write(run: &mut InProcess) -> bool {
    let running = frame(run).members.into_iter().filter(|it| it.status == Status::Running);
    running
        .into_iter()
        .any(|it| exec(run, &format!("etcdctl --endpoints={} put a b", it.client_endpoint)).0 == 0)
}

/// Runs the forecast's command and checks its outcome, and the headline and member count after it.
fn check_command(run: &mut InProcess, forecast: &Forecast, context: &str) {
    let (code, output) = exec(run, &forecast.command);
    let context = format!("{context}: {forecast:?}: {output}");
    let detail = draw::headline(&frame(run), &Language::ENGLISH).detail;
    match forecast.outcome {
        Outcome::Refused(error) => assert!(code != 0 && output.contains(error), "{context}"),
        Outcome::NoQuorum => assert!(code == 0 && membership(run).quorum_count == 0, "{context}"),
        Outcome::Survives(0) => assert!(code == 0 && !detail.contains("can survive"), "{context}"),
        Outcome::Survives(spare) => {
            assert!(
                code == 0 && detail.contains(&format!("survive {spare} failure")),
                "{context}{detail}"
            );
        }
    }
    let view = membership(run);
    let all = frame(run);
    let started = view.voters.iter().chain(&view.learners).filter(|card| card.name.is_some());
    let shown = without_removed(&all).unwrap_or(all).members;
    let expected = started.count();
    // A removed member that is cut off never learns of it, and keeps running.
    let is_partitioned = context.contains("lab cut");
    assert!(
        shown.len() == expected || (is_partitioned && shown.len() == expected + 1),
        "{context}"
    );
}

fn check_forecasts(profile: &str) {
    let mut refusals = 0;
    for (seed, (members, lines)) in (1..).zip(SITUATIONS) {
        let options =
            SessionOptions { seed, members, profile: profile.into(), ..Default::default() };
        let run = start(options.clone(), lines);
        assert!(!is_settling(&frame(&run)));
        for forecast in membership(&run).forecasts {
            let mut run = start(options.clone(), lines);
            let context = format!("{lines:?}");
            check_command(&mut run, &forecast, &context);
            let spare = match forecast.outcome {
                Outcome::Survives(spare) => spare,
                Outcome::NoQuorum => {
                    assert!(!can_write(&mut run), "{context}: {forecast:?}");
                    continue;
                }
                Outcome::Refused(_) => {
                    refusals += 1;
                    continue;
                }
            };
            for (failures, card) in membership(&run).voters.iter().take(spare + 1).enumerate() {
                assert!(can_write(&mut run), "{context}: {forecast:?} after {failures} failures");
                exec(&mut run, &format!("lab kill {}", card.name.as_ref().expect("it runs")));
            }
            assert!(!can_write(&mut run), "{context}: {forecast:?} survives more");
        }
    }
    assert!(refusals > 10, "only {refusals} refusals were checked");
}

#[test]
fn forecasts_come_true_in_etcd_3_4() {
    check_forecasts("3.4");
}

#[test]
fn forecasts_come_true_in_etcd_3_7() {
    check_forecasts("3.7");
}

#[test]
fn a_forecasts_command_works_with_several_control_planes() {
    let scene = built_in_scene("kubeadm-ha");
    let mut run = start(scene.options.clone(), &[&scene.script]);
    let view = membership(&run);
    assert_eq!((view.voters.len(), view.quorum_count), (3, 3));
    check_command(&mut run, view.forecasts.last().expect("a removal"), "kubeadm");
    assert_eq!(membership(&run).voters.len(), 2);
}

#[test]
fn an_alarm_outranks_a_healthy_quorum() {
    let options = SessionOptions { quota_backend_bytes: 65_536, ..Default::default() };
    let mut run = start(options, &[]);
    let (code, _) = exec(
        &mut run,
        "while etcdctl put k $(printf '%9000s' x | tr ' ' y); do :; done; etcdctl put a b",
    );
    let alarms = run.look(&Default::default()).expect("a member runs").alarms;
    let headline =
        draw::headline(&frame(&run), &Language::ENGLISH).with_alarms(&alarms, &Language::ENGLISH);
    assert!(code != 0 && headline.is_bad && headline.text.contains("NOSPACE"), "{headline:?}");
}

//! The writes that one command causes in Kubernetes, and tab completion for it, in the scene
//! `api-server`.

use host::{Host, HostOptions};
use host_query::Completion;
use lab::{InProcess, Lab, SessionOptions, WorldOptions};
use world_view::kubernetes::{KubeQuery, KubeReply, ServerView, WriteKind, WriteView};

pub(crate) const SCENE: &str = include_str!("../../../../lessons/scenes/api-server.toml");
const UNTIL_US: u64 = 120_000_000;

pub(crate) fn run(session: &mut InProcess, line: &str) -> String {
    let until = session.lab().now() + UNTIL_US;
    let (code, output) = session.exec(line, until).expect("it ends");
    assert_eq!(code, 0, "{line}: {output}");
    output
}

fn session() -> InProcess {
    session_from_scene(SCENE)
}

/// A session with `part` of the scene's script replaced by `other`.
pub(crate) fn patched_session(part: &str, other: &str) -> InProcess {
    assert!(SCENE.contains(part), "{part}");
    session_from_scene(&SCENE.replacen(part, other, 1))
}

pub(crate) fn session_from_scene(scene: &str) -> InProcess {
    let start = scene.split("start = \"\"\"\n").nth(1).and_then(|rest| rest.split("\"\"\"").next());
    let start = start.expect("the scene has a script").to_string();
    let options =
        SessionOptions { profile: "3.7".into(), kubernetes: true, ..SessionOptions::default() };
    let lab = Lab::from_config(
        lab::LabConfig { world: WorldOptions::new(1), ..lab::LabConfig::new(options) },
        |mut it| {
            it.files.insert("/root/start.sh".into(), start.clone().into());
            Box::new(Host::new(HostOptions { terminal: false, ..it }))
        },
    );
    let mut session = InProcess::new(lab.expect("good options"));
    session.run_to_first_leader(UNTIL_US).expect("a first leader");
    run(&mut session, "source start.sh");
    session
}

pub(crate) fn server_view(session: &InProcess) -> ServerView {
    let replies = session.lab().ask_kubernetes(&primitives::encode(&KubeQuery::Server));
    match primitives::decode(&replies[0]) {
        Ok(KubeReply::Server(view)) => view,
        other => panic!("no API server: {other:?}"),
    }
}

/// `replicaset-controller`, or the program where it has no parts.
fn writer_name(write: &WriteView) -> &str {
    if write.part.is_empty() { &write.program } else { &write.part }
}

#[test]
fn a_deployment_has_the_same_writers_as_in_a_real_cluster() {
    let mut session = session();
    let before = server_view(&session).writes.iter().map(|write| write.revision).max().unwrap_or(0);
    run(&mut session, "kubectl create deployment nginx --image=nginx --replicas=2");
    run(&mut session, "kubectl wait --for=condition=Available deployment/nginx; sleep 2");
    let view = server_view(&session);
    let own = |write: &&WriteView| write.revision > before && write.key.contains("/default/nginx");
    let writes: Vec<&WriteView> = view.writes.iter().filter(own).collect();
    // A real 1.36 made 30 such writes.
    println!("{} writes", writes.len());
    assert!((25..=35).contains(&writes.len()), "{} writes", writes.len());
    let of = |directory: &str, write_kind: WriteKind| -> Vec<&str> {
        let prefix = format!("/registry/{directory}/");
        let own = writes.iter().filter(|it| it.key.starts_with(&prefix) && it.kind == write_kind);
        own.map(|write| writer_name(write)).collect()
    };
    assert_eq!(of("deployments", WriteKind::Create), ["kubectl"]);
    assert_eq!(of("replicasets", WriteKind::Create), ["deployment-controller"]);
    assert_eq!(of("pods", WriteKind::Create), ["replicaset-controller"; 2]);
    assert!(of("deployments", WriteKind::Update).iter().all(|by| *by == "deployment-controller"));
    assert!(of("replicasets", WriteKind::Update).iter().all(|by| *by == "replicaset-controller"));
    // Each pod gets a node, waits for its containers, and runs.
    let pod = writes.iter().find(|it| it.key.starts_with("/registry/pods/")).expect("a pod");
    let of_pod: Vec<&str> =
        writes.iter().filter(|it| it.key == pod.key).map(|it| writer_name(it)).collect();
    assert_eq!(of_pod, ["replicaset-controller", "kube-scheduler", "kubelet", "kubelet"]);
    // Both kubelets run on the machine `client`, and the server checks no tokens.
    let kubelets = writes.iter().filter(|it| it.program == "kubelet");
    assert!(kubelets.map(|it| &it.machine).all(|node| node.starts_with("node0")));
    assert!(writes.iter().all(|it| it.user.is_empty()));
    let first: Vec<&str> = writes.iter().take(2).map(|write| writer_name(write)).collect();
    assert_eq!(first, ["kubectl", "deployment-controller"]);
    assert!(writes.is_sorted_by_key(|write| write.revision));
    assert_eq!(writes[0].request, "POST /apis/apps/v1/namespaces/default/deployments");
    assert!(writes.iter().all(|it| it.received_us <= it.sent_us && it.sent_us < it.written_us));
    // The components coordinate through watches.
    let watches = |program: &str, directory: &str| {
        let prefix = format!("/registry/{directory}");
        view.callers.iter().any(|it| it.program == program && it.watches.contains(&prefix))
    };
    assert!(watches("kube-scheduler", "pods") && watches("kube-controller-manager", "replicasets"));
}

fn candidate_texts(session: &InProcess, line: &str) -> Vec<String> {
    let Completion { candidates, .. } = session.complete(line, line.len() as u32);
    candidates.into_iter().map(|candidate| candidate.text).collect()
}

#[test]
fn tab_completes_kubernetes_programs_and_objects() {
    let mut session = session();
    run(
        &mut session,
        "kubectl create configmap apple; kubectl create secret generic app -n kube-system",
    );
    for (line, expected) in [
        ("kubec", &["kubectl "][..]),
        ("kubectl ro", &["rollout "]),
        ("kubectl rollout rest", &["restart "]),
        ("kubectl get config", &["configmaps "]),
        ("kubectl get cm ap", &["apple "]),
        ("kubectl get cm/ap", &["cm/apple "]),
        ("kubectl -n kube-system delete secret a", &["app "]),
        ("kubectl get secret a", &[]),
        ("kubectl get cm -n kube-s", &["kube-system "]),
        ("kubectl get cm -oya", &[]),
        ("kubectl get cm -o ya", &["yaml "]),
        ("kubectl get cm --output=js", &["--output=json ", "--output=jsonpath="]),
        ("kubectl get cm --all-n", &["--all-namespaces "]),
        ("kubectl describe node node0", &["node01 ", "node02 "]),
        ("kubectl bogus a", &[]),
        ("kubeadm token cr", &["create "]),
        ("kubeadm init --upl", &["--upload-certs "]),
        ("crictl p", &["pods ", "ps ", "pull "]),
        ("crictl ps --sta", &["--state="]),
    ] {
        assert_eq!(candidate_texts(&session, line), expected, "{line}");
    }
}

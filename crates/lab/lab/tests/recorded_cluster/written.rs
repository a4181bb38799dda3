//! Each command must cause the same writes as in the recording: the same keys, each created,
//! updated and deleted in the same order, with and without the API server's watch cache.

use std::collections::BTreeMap;

use lab::InProcess;
use world_view::kubernetes::WriteKind;

use super::normalisation::Normaliser;
use crate::registry;

/// The recording's sections in order, each with its command.
const SECTIONS: &[(&str, &str)] = &[
    (
        "kubectl create deployment nginx",
        "kubectl create deployment nginx --image=nginx --replicas=2",
    ),
    ("kubectl expose deployment nginx", "kubectl expose deployment nginx --port=80"),
    ("kubectl scale deployment nginx", "kubectl scale deployment nginx --replicas=3"),
    ("CRD+CR", "kubectl apply -f crontab.yaml; sleep 1; kubectl apply -f my-cron.yaml"),
    ("create namespace", "kubectl create namespace team-a"),
    (
        "create configmap, label, label again",
        "kubectl create configmap cfg -n team-a; for n in 1 2; do kubectl label configmap cfg a=b -n team-a; done",
    ),
    ("delete namespace", "kubectl delete namespace team-a"),
    ("delete 1 pod", "kubectl delete $(kubectl get pods -o name | tail -1)"),
];

/// The container-stop event that the recording's stub kubelets did not write.
const KILLING: &str =
    "\n1709 CREATE v1 0 /registry/events/default/nginx-7f8fbb96d-8kngj.18e9eae900000000";

/// Creates the commands' input files and pre-pulls the image.
const SETUP: &str = r#"crictl pull nginx
cat > crontab.yaml <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: crontabs.stable.example.com }
spec:
  group: stable.example.com
  names: { kind: CronTab, plural: crontabs, singular: crontab }
  scope: Namespaced
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
END
cat > my-cron.yaml <<END
apiVersion: stable.example.com/v1
kind: CronTab
metadata: { name: my-cron }
END
"#;

/// Prefixes of derived objects, whose number of updates depends on how changes are batched.
const DERIVED_PREFIXES: [&str; 4] =
    ["/deployments/", "/replicasets/", "/endpoints/", "/endpointslices/"];

/// For each normalised key, the sequence of operations on every key that maps to it.
type Writes = BTreeMap<String, Vec<Vec<WriteKind>>>;

fn add_write(writes: &mut BTreeMap<String, Vec<WriteKind>>, key: &str, write_kind: WriteKind) {
    let write_kinds = writes.entry(key.into()).or_default();
    let follows = DERIVED_PREFIXES.iter().any(|directory| key.contains(directory));
    if !follows || write_kind != WriteKind::Update || write_kinds.last() != Some(&write_kind) {
        write_kinds.push(write_kind);
    }
}

fn normalise_writes(writes: BTreeMap<String, Vec<WriteKind>>) -> Writes {
    let normaliser = Normaliser::new();
    let mut normalised = Writes::new();
    for (key, write_kinds) in writes {
        // An event's name contains its timestamp.
        let key = match key.rsplit_once('.') {
            Some((object, _)) if key.contains("/events/") => object,
            _ => &key,
        };
        normalised
            .entry(normaliser.normalise_lines(key, false).concat())
            .or_default()
            .push(write_kinds);
    }
    normalised
        .values_mut()
        .for_each(|all| all.sort_by_key(|write_kinds| format!("{write_kinds:?}")));
    normalised
}

/// `1488 CREATE v1 1054 /registry/deployments/default/nginx`
fn recorded_writes(section: &str) -> Writes {
    let mut writes = BTreeMap::new();
    for line in section.lines().skip(1) {
        let words: Vec<&str> = line.split_whitespace().collect();
        let write_kind = match words[1] {
            "CREATE" => WriteKind::Create,
            "UPDATE" => WriteKind::Update,
            _ => WriteKind::Delete,
        };
        add_write(&mut writes, words[4], write_kind);
    }
    normalise_writes(writes)
}

fn actual_writes(session: &mut InProcess, command: &str) -> Writes {
    let newest = |session: &InProcess| {
        registry::server_view(session).writes.iter().map(|write| write.revision).max().unwrap_or(0)
    };
    let before = newest(session);
    registry::run(session, &format!("{command}; sleep 8"));
    let mut own = registry::server_view(session).writes;
    own.retain(|write| write.revision > before && !write.key.contains("leases/"));
    own.sort_by_key(|write| write.revision);
    let mut writes = BTreeMap::new();
    own.iter().for_each(|write| add_write(&mut writes, &write.key, write.kind));
    normalise_writes(writes)
}

fn assert_writes_match(scene: &str) {
    let text = test_support::read_recording("data/golden/write-sequences.txt");
    let mut session = registry::session_from_scene(scene);
    registry::run(&mut session, &format!("{SETUP}sleep 3"));
    let mut wrong = Vec::new();
    for (title, command) in SECTIONS {
        let section = text.split("== ").find(|section| section.starts_with(title));
        let mut section = section.expect("it is recorded").trim_end().to_string();
        if *title == "delete 1 pod" {
            section.push_str(KILLING);
        }
        let recorded = recorded_writes(&section);
        let written = actual_writes(&mut session, command);
        let keys: std::collections::BTreeSet<&String> =
            recorded.keys().chain(written.keys()).collect();
        for key in keys.into_iter().filter(|key| recorded.get(*key) != written.get(*key)) {
            wrong.push(format!(
                "{title}: {key}\n-{:?}\n+{:?}",
                recorded.get(key),
                written.get(key)
            ));
        }
    }
    assert_eq!(text.matches("== ").count(), SECTIONS.len());
    assert!(wrong.is_empty(), "{} keys are written otherwise:\n{}", wrong.len(), wrong.join("\n"));
}

#[test]
fn a_command_writes_the_same_as_on_a_real_server() {
    assert_writes_match(registry::SCENE);
}

#[test]
fn a_command_writes_the_same_without_a_watch_cache() {
    let flag = "kube-apiserver --watch-cache=false ";
    let scene = registry::SCENE.replace("kube-apiserver ", flag);
    assert!(scene.contains(flag));
    assert_writes_match(&scene);
}

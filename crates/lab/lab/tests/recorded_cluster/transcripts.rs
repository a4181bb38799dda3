//! Replays every kubectl command of both transcripts in order on a kubeadm cluster, and compares
//! the output.

use host::transcript;

use super::normalisation::Normaliser;
use crate::kubeadm::Session;

const SCENE: &str = include_str!("../../../../../lessons/scenes/kubeadm.toml");
const MACHINES: [(&str, &str); 3] =
    [("controlplane", "172.30.1.2"), ("node01", "172.30.2.2"), ("node02", "172.30.3.2")];

/// Sets up the transcripts' initial state.
const SETUP: &str = include_str!("before.sh");

/// Unrecorded commands that ran between recorded ones. Each runs before the step whose command and
/// output start with the given text.
const UNRECORDED_COMMANDS: &[(&str, &str)] = &[
    (
        "kubectl rollout status deployment/web",
        "until kubectl rollout status deployment/web --watch=false | grep -q '2 out of 4'; do sleep 0.1; done",
    ),
    ("kubectl get pods --show-labels", "sleep 5"),
    (
        "kubectl replace -f cm.yaml",
        "kubectl get cm app -o yaml > cm.yaml; kubectl label cm app changed=yes; kubectl label cm app changed-",
    ),
    ("kubectl create -f cm.yaml", "sed -i '/resourceVersion\\|uid/d' cm.yaml"),
    // The history is compacted every five minutes.
    ("kubectl get --raw '/api/v1/configmaps?resourceVersion=2&", "sleep 590"),
    ("kubectl get pods\n", "sleep 3"),
    ("timeout 15 kubectl get pods", "lab pause controlplane"),
    ("kubectl get --raw /healthz/etcd\nok", "lab resume controlplane"),
];

/// Wording that differs between 1.36 and 1.37, or between the recording's stub kubelets and a real
/// one.
const REWORDED: &[(&str, &str)] = &[
    (" #success=", " successThreshold="),
    (" #failure=", " failureThreshold="),
    (
        "    DownwardAPI:             true\n    Optional:                false\n",
        "    DownwardAPI:             true\n",
    ),
    ("already present on machine", "already present on machine and can be accessed by the pod"),
];

/// Commands whose output is expected to differ, with the reason and the full diff. Recorded lines
/// have a `-`.
const KNOWN_DIFFERENCES: &[(&str, &str, &str)] = &[
    (
        "kubectl get events --sort-by=.lastTimestamp | head -8",
        "a line was taken out of the recording",
        "\
+AGE  Normal  RegisteredNode  node/controlplane  Node controlplane event: Registered Node controlplane in Controller
",
    ),
    (
        "kubectl get crd",
        "1.37 has more columns",
        "\
-NAME   CREATED AT
-crontabs.stable.example.com   TIME
+NAME   SCOPE   VERSIONS   CREATED AT
+crontabs.stable.example.com   Namespaced   v1(storage)   TIME
",
    ),
    (
        "kubectl get --raw '/readyz?verbose'",
        "the recorded server was built with another list of checks",
        "\
+[+]etcd ok
+[+]etcd-readiness ok
-[+]poststarthook/storage-readiness ok
-[+]poststarthook/apiservice-wait-for-first-sync ok
",
    ),
    (
        "kubectl describe pod etcd-controlplane -n kube-system | head -60",
        "the recording had no containers",
        "\
-    Container ID:
+    Container ID:  containerd://ID
-    Image ID:
+    Image ID:  registry.k8s.io/etcd:VERSION
",
    ),
    (
        "kubectl describe pod nginx-7f8fbb96d-jwq9c",
        "the recording had no containers, and its kubelets another order",
        "\
-    Container ID:
+    Container ID:  containerd://ID
-    Image ID:
+    Image ID:  docker.io/library/nginx:latest
-  PodScheduled   True
+  PodScheduled   True
",
    ),
    (
        "kubectl describe node node01 | head -40",
        "another machine",
        "\
-  cpu:  1
+  cpu:  2
-  memory:  2030096Ki
+  memory:  4028920Ki
-  cpu:  1
-  ephemeral-storage:  17714302132
-  memory:  1927696Ki
+  cpu:  2
+  ephemeral-storage:  17714302157
+  memory:  3926520Ki
-  Machine ID:  x
-  System UUID:  x
-  Boot ID:  x
+  Machine ID:
+  System UUID:
+  Boot ID:
",
    ),
    (
        "kubectl exec etcd-controlplane -n kube-system -- etcdctl version",
        "the recording had no containers",
        "\
-? 1
+? 0
-error: Internal error occurred: unable to upgrade connection: empty server response
+etcdctl version: 3.7.4
+API version: 3.7
",
    ),
    (
        "kubectl api-resources",
        "1.37 has more",
        "\
+clustertrustbundles   - certificates.k8s.io/v1   false   ClusterTrustBundle
+podcertificaterequests   - certificates.k8s.io/v1   true   PodCertificateRequest
+devicetaintrules   - resource.k8s.io/v1   false   DeviceTaintRule
+storageversionmigrations   - storagemigration.k8s.io/v1   false   StorageVersionMigration
",
    ),
    (
        "kubectl api-versions",
        "1.37 has one more; the older form of autoscalers is not in this lab",
        "\
-autoscaling/v1
+storagemigration.k8s.io/v1
",
    ),
    (
        "kubectl get --raw '/api/v1/pods?limit=2' | python3 -c 'import json,sys,base64;d=json.load(sys.stdin);\
print(d[\"metadata\"]);t=d[\"metadata\"][\"continue\"];print(base64.urlsafe_b64decode(t+\"=\"*(-len(t)%4)))'",
        "there is no python in this lab",
        ANY_DIFFERENCE,
    ),
    (
        "timeout 3 kubectl get --raw '/api/v1/configmaps?watch=1&resourceVersion=2'",
        "the recording only tells about its output",
        ANY_DIFFERENCE,
    ),
    (
        "kubectl get cm garbage",
        "1.37 says what is wrong at length",
        "\
-Error from server: illegal base64 data at input byte 4
+Error from server (InternalError): Internal error occurred: StorageError: corrupt object, Code: 7, Key: \
/configmaps/default/garbage, ResourceVersion: 0, AdditionalErrorMsg: object not decodable revision=N: illegal base64 \
data at input byte 4
",
    ),
    (
        "kubectl get cm",
        "1.37 says what is wrong at length",
        "\
-Error from server: illegal base64 data at input byte 4
+Error from server (StorageReadError): failed to read one or more configmaps from the storage: StorageError: corrupt \
object, Code: 7, Key: /registry/configmaps/default/garbage, ResourceVersion: 0, AdditionalErrorMsg: object not decodable \
revision=N: illegal base64 data at input byte 4
",
    ),
    (
        "kubectl get --raw /readyz/etcd",
        "the recorded server was built with another list of checks",
        "\
-Error from server (NotFound): the server could not find the requested resource
+Error from server (InternalError): an error on the server (\"internal server error: error getting data from etcd: context \
deadline exceeded\") has prevented the request from succeeding
",
    ),
];

/// Any difference will do.
const ANY_DIFFERENCE: &str = "";

/// A command of a transcript.
struct Step {
    line: usize,
    command: String,
    status: i32,
    output: String,
}

/// `$ command`, its output as it is, `[rc=1]` where it has failed, and an empty line.
fn parse_steps(text: &str) -> Vec<Step> {
    let mut steps = Vec::new();
    let mut line = 1;
    let text = text.strip_suffix('\n').unwrap_or(text);
    for part in format!("\n{text}").split("\n$ ").skip(1) {
        let (command, output) = part.split_once('\n').unwrap_or((part, ""));
        let failed = output.rsplit_once("[rc=").and_then(|(output, status)| {
            Some((output, status.trim_end().strip_suffix(']')?.parse().ok()?))
        });
        let (output, status) = failed.unwrap_or((output, 0));
        steps.push(Step { line, command: command.into(), status, output: output.into() });
        line += part.matches('\n').count() + 1;
    }
    steps
}

/// Replaces the recorded pod name in a command with the matching pod's name here.
fn substitute_pod_name(session: &mut Session, command: &str) -> String {
    const RECORDED: &str = "nginx-7f8fbb96d-jwq9c";
    if !command.contains(RECORDED) {
        return command.into();
    }
    let find = "kubectl get pods -l app=nginx --field-selector spec.nodeName=node01 -o name";
    let pods = session.run_ok(find);
    let pod = pods.lines().next().and_then(|pod| pod.strip_prefix("pod/")).expect("one is there");
    command.replace(RECORDED, pod)
}

/// The diff: missing recorded lines with `-`, and unexpected lines with `+`.
fn format_diff(recorded: Vec<String>, status: i32, came: &[String], own_status: i32) -> String {
    let step = transcript::Step { status, output: recorded, ..transcript::Step::default() };
    let diff =
        transcript::diff_step(&step, own_status, &(came.join("\n") + "\n"), "").unwrap_or_default();
    let lines = diff.lines().filter(|line| line.starts_with(['-', '+']));
    lines.map(|line| format!("{}\n", line.trim_end())).collect()
}

#[test]
fn every_command_is_answered_as_by_a_real_cluster() {
    let transcripts = ["kubectl-1.36.txt", "kubectl-errors-and-tampering.txt"];
    let steps = transcripts
        .map(|name| parse_steps(&test_support::read_recording(&format!("data/golden/{name}"))));
    let mut session = Session::from_scene(SCENE, &MACHINES);
    session.run_ok(SETUP);
    let normaliser = Normaliser::new();
    let mut same = 0;
    let mut wrong = Vec::new();
    for (name, steps) in transcripts.iter().zip(steps) {
        for Step { line, command, status, output } in steps {
            let whole = format!("{command}\n{output}");
            for (_, step_between) in
                UNRECORDED_COMMANDS.iter().filter(|(before, _)| whole.starts_with(before))
            {
                session.run(step_between);
            }
            let entered = substitute_pod_name(&mut session, &command);
            let (own_status, own_output) = session.run(&entered);
            let output = REWORDED.iter().fold(output, |text, (old, new)| text.replace(old, new));
            let is_cut = command.contains("| head");
            let recorded = normaliser.normalise_lines(&output, is_cut);
            let came = normaliser.normalise_lines(&own_output, is_cut);
            let differs = format_diff(recorded, status, &came, own_status);
            let excuse = KNOWN_DIFFERENCES.iter().find(|(known, ..)| *known == command);
            match excuse {
                None if differs.is_empty() => same += 1,
                Some(_) if differs.is_empty() => {
                    wrong.push(format!("$ {command}\nfits, and needs no excuse\n"))
                }
                Some((_, why, excused)) if [differs.as_str(), ANY_DIFFERENCE].contains(excused) => {
                    println!("otherwise: {command}: {why}")
                }
                _ => wrong.push(format!("{name}:{line}: $ {command}\n{differs}")),
            }
        }
    }
    assert!(
        wrong.is_empty(),
        "{} commands are answered otherwise:\n\n{}",
        wrong.len(),
        wrong.join("\n")
    );
    assert!(same >= 80, "only {same} answers are the same");
}

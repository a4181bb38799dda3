//! The behaviour of controllers over time in a kubeadm cluster.

use world_view::kubernetes::WriteView;

use crate::kubeadm::{ETCDCTL, MANIFESTS, Session};

/// Prints the controller manager's errors.
const PRINT_ERRORS: &str = "crictl logs $(crictl ps --name kube-controller-manager -q) 2>&1 | \
                          grep 'Unhandled Error' | grep -v 'service account kube-system/coredns'";

/// Writes of controllers since that revision, without leases.
fn controller_writes_since(session: &Session, since: i64) -> Vec<WriteView> {
    let mut writes = session.writes();
    writes.retain(|write| {
        let is_own = write.program == "kube-controller-manager" && !write.key.contains("leases/");
        is_own && write.revision > since
    });
    writes
}

fn latest_revision(session: &Session) -> i64 {
    session.writes().iter().map(|write| write.revision).max().unwrap_or(0)
}

#[test]
fn pods_are_evicted_when_they_no_longer_tolerate_a_taint() {
    let mut session = Session::new();
    session.run_ok("kubectl create deployment web --image=nginx --replicas=4");
    session.run_ok("kubectl rollout status deployment web --timeout=60s");
    let on = |session: &mut Session, node: &str| {
        let table = session.run_ok("kubectl get pods -o wide --no-headers");
        let rows = table.lines().filter(|row| row.contains(node));
        rows.map(|row| row.split_whitespace().nth(2).expect("a status").to_string())
            .collect::<Vec<_>>()
    };
    assert_eq!(on(&mut session, "node01"), ["Running"; 2]);
    session.run_ok("kubectl taint node node01 x=y:NoExecute; sleep 40");
    assert!(on(&mut session, "node01").is_empty());
    assert_eq!(on(&mut session, "node02"), ["Running"; 4]);
    let count_events = "kubectl get events | grep -c 'TaintManagerEviction.*Marking for deletion Pod default/web-'";
    assert_eq!(session.run_ok(count_events), "2\n");
    // After that there is nothing left to reconcile.
    let before = latest_revision(&session);
    session.run_ok("sleep 60");
    let later = controller_writes_since(&session, before);
    assert!(later.is_empty(), "{later:?}");

    // A node is unreachable after 50 s of silence, and its pods are evicted 300 s later.
    session.run_ok("kubectl taint node node01 x-; ssh node02 systemctl stop kubelet; sleep 330");
    assert_eq!(on(&mut session, "node02"), ["Running"; 4]);
    session.run_ok("sleep 60; kubectl wait --for=condition=Available deployment/web --timeout=60s");
    assert_eq!(on(&mut session, "node01"), ["Running"; 4]);
    // No kubelet is running there to confirm their termination.
    assert_eq!(on(&mut session, "node02"), ["Terminating"; 4]);
    assert_eq!(session.run(PRINT_ERRORS).1, "");
}

#[test]
fn a_forbidden_request_is_logged_and_retried_with_backoff() {
    let mut session = Session::new();
    let account = "system:controller:replicaset-controller";
    session.run_ok(&format!("kubectl delete clusterrolebinding {account}"));
    session.run_ok("kubectl create deployment web --image=nginx; sleep 120");
    let complaints = session.run_ok(PRINT_ERRORS);
    let why = "failed with pods is forbidden: User \\\"system:serviceaccount:kube-system:replicaset-controller\\\" cannot \
               create resource \\\"pods\\\"";
    assert!(
        complaints.lines().all(|line| line.contains("err=\"sync \\\"default/web-")),
        "{complaints}"
    );
    assert!(complaints.contains(why), "{complaints}");
    let count = complaints.lines().count();
    assert!((3..=16).contains(&count), "{count}:\n{complaints}");
    session.run_ok(&format!(
        "kubectl create clusterrolebinding again --clusterrole={account} \
         --serviceaccount=kube-system:replicaset-controller"
    ));
    session.run_ok("kubectl wait --for=condition=Available deployment/web --timeout=180s");
}

#[test]
fn endpoints_resolve_named_ports_and_are_deleted_with_the_service() {
    let mut session = Session::new();
    session.run_ok(
        "cat > web.yaml <<END
apiVersion: v1
kind: Pod
metadata: { name: web, labels: { app: web } }
spec: { containers: [{ name: web, image: nginx, ports: [{ name: http, containerPort: 8080 }] }] }
---
apiVersion: v1
kind: Pod
metadata: { name: old, labels: { app: web } }
spec: { containers: [{ name: web, image: nginx, ports: [{ name: http, containerPort: 8000 }] }] }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80, targetPort: http }] }
END
kubectl apply -f web.yaml
kubectl wait --for=condition=Ready pod/web pod/old --timeout=60s; sleep 3",
    );
    let endpoints = "kubectl get endpoints web 2> /dev/null -o jsonpath='{.subsets[*].ports[*].port}' | tr ' ' '\\n' | sort";
    assert_eq!(session.run_ok(endpoints).trim(), "8000\n8080");
    let own = "kubectl get endpointslices -l kubernetes.io/service-name=web";
    let slices = format!("{own} -o jsonpath='{{.items[*].ports[*].port}}' | tr ' ' '\\n' | sort");
    assert_eq!(session.run_ok(&slices).trim(), "8000\n8080");
    session.run_ok("kubectl delete pod old; sleep 3");
    assert_eq!(session.run_ok(&slices).trim(), "8080");
    // An empty slice shows that the service has no endpoints.
    session.run_ok("kubectl delete pod web; sleep 3");
    assert_eq!(session.run_ok(&format!("{own} -o name")).lines().count(), 1);
    assert_eq!(session.run_ok(&slices).trim(), "");

    session.run_ok("kubectl delete service web; sleep 3");
    session.assert_prints("kubectl get endpoints web", "endpoints \"web\" not found");
    session.assert_prints(own, "No resources found");
    // The controller leaves the API server's own endpoints alone.
    session.run_ok("kubectl get endpoints kubernetes");
}

#[test]
fn pods_of_a_deleted_node_are_garbage_collected() {
    let mut session = Session::new();
    session.run_ok("kubectl create deployment web --image=nginx --replicas=4");
    session.run_ok("kubectl rollout status deployment web --timeout=60s");
    session.run_ok("ssh node02 systemctl stop kubelet; kubectl delete node node02; sleep 30");
    let count_pods = "kubectl get pods -A -o wide | grep -c node02";
    // The node may come back soon, so its pods are kept.
    assert_ne!(session.run_ok(count_pods), "0\n");
    session.run_ok("sleep 60");
    assert_eq!(session.run(count_pods), (1, "0\n".into()));
    for object in ["lease node02 -n kube-node-lease", "csinode node02"] {
        session.assert_prints(&format!("kubectl get {object}"), "\"node02\" not found");
    }
    session.run_ok("kubectl rollout status deployment web --timeout=60s");
    session.run_ok("ssh node02 systemctl start kubelet; sleep 20");
    assert_eq!(session.run(PRINT_ERRORS).1, "");
}

#[test]
fn a_stalled_rollout_fails_at_its_progress_deadline() {
    let mut session = Session::new();
    session.run_ok(
        "kubectl create deployment web --image=nginx; kubectl rollout status deployment web",
    );
    session
        .run_ok("kubectl patch deployment web -p '{\"spec\": {\"progressDeadlineSeconds\": 100}}'");
    session.run_ok("kubectl set image deployment web nginx=ngnix; sleep 30");
    let of_deployment = |session: &Session| {
        let mut writes = session.writes();
        writes.retain(|write| write.key == "/registry/deployments/default/web");
        writes.len()
    };
    let before = of_deployment(&session);
    session.run_ok("sleep 50");
    assert_eq!(of_deployment(&session), before);
    let begun_us = session.now();
    let (status, output) = session.run("kubectl rollout status deployment web");
    assert_eq!(status, 1, "{output}");
    assert!(
        output.ends_with("error: deployment \"web\" exceeded its progress deadline\n"),
        "{output}"
    );
    assert!((10_000_000..40_000_000).contains(&(session.now() - begun_us)));
    let progressing = "-o jsonpath='{.status.conditions[?(@.type==\"Progressing\")].reason}'";
    assert_eq!(
        session.run_ok(&format!("kubectl get deployment web {progressing}")),
        "ProgressDeadlineExceeded"
    );
    // A fix takes effect without delay.
    session.run_ok("kubectl set image deployment web nginx=nginx; sleep 3; kubectl rollout status deployment web");
}

#[test]
fn each_node_gets_a_pod_cidr() {
    let mut session = Session::new();
    let parts = "-o jsonpath='{range .items[*]}{.metadata.name} {.spec.podCIDR} {.spec.podCIDRs}{\"\\n\"}{end}'";
    assert_eq!(
        session.run_ok(&format!("kubectl get nodes {parts}")),
        "controlplane 10.244.0.0/24 [\"10.244.0.0/24\"]\nnode01 10.244.1.0/24 [\"10.244.1.0/24\"]\n\
         node02 10.244.2.0/24 [\"10.244.2.0/24\"]\n"
    );
}

#[test]
fn each_controller_has_its_account_before_it_begins() {
    let mut session = Session::new();
    let mut create_revision = |key: &str| -> u64 {
        let line = format!(
            "{ETCDCTL} get /registry/{key} -w fields | grep CreateRevision | grep -o '[0-9]*$'"
        );
        session.run_ok(&line).trim().parse().expect("a revision")
    };
    let lease = create_revision("leases/kube-system/kube-controller-manager");
    let first_work = create_revision("configmaps/default/kube-root-ca.crt");
    for account in ["attachdetach-controller", "node-controller", "token-cleaner"] {
        let account = create_revision(&format!("serviceaccounts/kube-system/{account}"));
        assert!(lease < account && account < first_work, "{lease} {account} {first_work}");
    }
    // The controller manager itself recreates a deleted account.
    let before = latest_revision(&session);
    session.run_ok("kubectl delete serviceaccount node-controller -n kube-system; sleep 3");
    let again = controller_writes_since(&session, before);
    let key = "/registry/serviceaccounts/kube-system/node-controller";
    let again: Vec<&str> =
        again.iter().filter(|write| write.key == key).map(|write| write.part.as_str()).collect();
    assert_eq!(again, [""]);
}

#[test]
fn aggregated_cluster_roles_get_their_rules() {
    let mut session = Session::new();
    let rules = "kubectl get clusterrole view -o jsonpath='{.rules[*].resources}'";
    session.assert_prints(rules, "configmaps");
    session.run_ok("kubectl create clusterrole ovens --verb=get --resource=csinodes");
    let label = "rbac.authorization.k8s.io/aggregate-to-view=true";
    session.run_ok(&format!("kubectl label clusterrole ovens {label}; sleep 1"));
    session.assert_prints(rules, "csinodes");
}

#[test]
fn a_pod_is_pending_until_a_node_fits_its_requests() {
    let mut session = Session::new();
    assert!(!session.run_ok("kubectl get events -A").contains("Insufficient"));
    assert!(
        !session.run_ok("kubectl get events -A | grep kube-proxy").contains("FailedScheduling")
    );
    session.run_ok("kubectl create deployment big --image=nginx --replicas=0");
    session.run_ok("kubectl set resources deployment big --requests=cpu=1500m");
    session.run_ok("kubectl scale deployment big --replicas=3; sleep 10");
    let phases = "kubectl get pods --no-headers -o custom-columns=:.status.phase | sort";
    assert_eq!(session.run_ok(phases), "Pending\nRunning\nRunning\n");
    session.assert_prints("kubectl get events", "0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 Insufficient cpu. preemption: 0/3 nodes are \
         available: 1 Preemption is not helpful for scheduling, 2 No preemption victims found for incoming pod.\n");
    let with =
        |phase: &str| format!("kubectl get pods --field-selector status.phase={phase} -o name");
    let waiting = session.run_ok(&with("Pending"));
    // Orphan the pods so that the deleted one is not replaced.
    session.run_ok("kubectl delete deployment,replicaset --all --cascade=orphan");
    session.run_ok(&format!("kubectl delete $({} | head -1); sleep 10", with("Running")));
    session.assert_prints(&with("Running"), &waiting);
}

#[test]
fn a_daemon_set_pod_stays_on_a_node_tainted_no_schedule() {
    let mut session = Session::new();
    session.run_ok("kubectl create deployment logs --image=nginx --dry-run=client -o yaml | \
                sed -e s/Deployment/DaemonSet/ -e /replicas/d -e /strategy/d | kubectl create -f -; sleep 10");
    let counts = "kubectl get ds logs -o jsonpath='{.status.desiredNumberScheduled} {.status.numberMisscheduled}'";
    assert_eq!(session.run_ok(counts), "2 0");
    let pods = session.run_ok("kubectl get pods -o name");
    session.run_ok("kubectl taint node node01 old:NoSchedule; sleep 10");
    assert_eq!(session.run_ok("kubectl get pods -o name"), pods);
    assert_eq!(session.run_ok(counts), "1 1");
    session.run_ok("kubectl taint node node01 old:NoExecute; sleep 10");
    assert_eq!(session.run_ok(counts), "1 0");
}

#[test]
fn a_new_node_has_a_minute_until_it_is_unreachable() {
    let mut session = Session::new();
    session.run_ok(r#"echo '{"apiVersion":"v1","kind":"Node","metadata":{"name":"new"}}' | kubectl create -f -"#);
    let taint = "kubectl get node new -o jsonpath='{.spec.taints[0].key}'";
    assert_eq!(session.run_ok(&format!("sleep 10; {taint}")), "node.kubernetes.io/not-ready");
    assert_eq!(session.run_ok(&format!("sleep 60; {taint}")), "node.kubernetes.io/unreachable");
}

/// The outputs are those of kubectl and kube-apiserver 1.34.3, also without a controller manager.
#[test]
fn waiting_commands_survive_a_restart_of_the_api_server() {
    const WAITING: &str = "Waiting for deployment spec update to be observed...\n";
    const DONE: &str = "deployment \"web\" successfully rolled out\n0\n";
    let mut session = Session::new();
    for line in [
        &format!("mv {MANIFESTS}/kube-controller-manager.yaml .; sleep 30"),
        "kubectl create deployment web --image=nginx; kubectl create cm f",
        r#"kubectl patch cm f -p '{"metadata":{"finalizers":["a.b/c"]}}'"#,
        r#"start() { { kubectl $2; echo $?; } > $1 2>&1 & }"#,
        "start rollout 'rollout status deploy/web'",
        "start short 'rollout status deploy/web --timeout=30s'",
        "start wait 'wait --for=condition=Available deploy/web --timeout=5m'",
        "start delete 'delete cm f'; sleep 5",
        &format!("mv {MANIFESTS}/kube-apiserver.yaml .; sleep 30; ! kubectl get nodes"),
        &format!("mv kube-apiserver.yaml {MANIFESTS}; sleep 30"),
        "start after 'rollout status deploy/web'; sleep 5",
        r#"kubectl patch deploy web --subresource=status -p '{"status":{"observedGeneration":1,
           "replicas":1,"updatedReplicas":1,"readyReplicas":1,"availableReplicas":1,
           "conditions":[{"type":"Available","status":"True"}]}}'"#,
        r#"kubectl patch cm f -p '{"metadata":{"finalizers":null}}'; wait"#,
    ] {
        session.run_ok(line);
    }
    let files = ["rollout", "after", "short", "wait", "delete"];
    assert_eq!(
        files.map(|file| session.run_ok(&format!("cat {file}"))),
        [
            &format!("{WAITING}{WAITING}{DONE}"),
            &format!("{WAITING}{DONE}"),
            &format!("{WAITING}error: timed out waiting for the condition\n1\n"),
            "deployment.apps/web condition met\n0\n",
            "configmap \"f\" deleted from default namespace\n0\n",
        ]
    );
}

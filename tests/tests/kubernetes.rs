//! Browser test of a Kubernetes cluster: runs the commands of the course notes in order, breaks and
//! repairs the API server, and restores deleted objects from a backup. The diagram and the headline
//! must follow each step.

use etcd_lab_tests::browser::LabPage;
use serde_json::json;

const ETCDCTL: &str = "kubectl exec etcd-controlplane -n kube-system -- etcdctl \
                       --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/server.crt \
                       --key=/etc/kubernetes/pki/etcd/server.key";
const MANIFESTS: &str = "/etc/kubernetes/manifests";

/// Runs each line and checks its exit code and that its output contains the text.
fn assert_outputs(lab: &LabPage, lines: &[(&str, i64, &str)]) {
    for (line, code, text) in lines {
        let line = line.replace("ETCDCTL", ETCDCTL).replace("MANIFESTS", MANIFESTS);
        let (ended, output) = lab.exec_api(&line);
        assert_eq!(ended, *code, "{line}: {output}");
        assert!(output.contains(text), "{line}: {text} is missing in\n{output}");
    }
}

fn wait_for_headline(lab: &LabPage, text: &str) {
    lab.wait_until(text, || {
        lab.find("[data-testid=headline] .headline-text").text().starts_with(text)
    });
}

/// Waits until a tile of the diagram, with its tooltip, contains the text.
fn wait_for_tile_text(lab: &LabPage, component: &str, text: &str) {
    let script =
        format!("return document.querySelector('[data-component={component}]')?.textContent");
    lab.wait_until(text, || lab.eval(&script).as_str().is_some_and(|shown| shown.contains(text)));
}

#[test]
fn course_notes_api_server_repair_and_backup_restore_work() {
    let lab = LabPage::start();
    lab.resize(1366, 768);
    lab.open("?scene=kubeadm");
    wait_for_headline(&lab, "The control plane is healthy");
    wait_for_tile_text(&lab, "kube-apiserver", "/etc/kubernetes/manifests/kube-apiserver.yaml");
    wait_for_tile_text(&lab, "data-dir", "/var/lib/etcd");
    lab.wait_until("both workers", || {
        lab.find("[data-testid=kube-node][data-tone=good]").count() == 2
    });
    assert!(!lab.id("kill-leader").exists());
    lab.act(json!({"kind": "speed", "value": "max"}));
    assert_outputs(
        &lab,
        &[
            ("kubectl get pods -n kube-system", 0, "etcd-controlplane "),
            ("kubectl get pods -A", 0, "NAMESPACE     NAME "),
            // etcd rejects clients without a certificate.
            (
                "kubectl exec etcd-controlplane -n kube-system -- etcdctl get / --prefix --keys-only",
                1,
                "context deadline exceeded",
            ),
            (
                "kubectl exec etcd-controlplane -n kube-system etcdctl get / --prefix -keys-",
                1,
                "unknown flag: --prefix",
            ),
            ("ETCDCTL get / --prefix --keys-only", 0, "\n\n/registry/minions/controlplane\n\n"),
            ("ETCDCTL get /registry/apiregistration.k8s.io/apiservices/v1. --keys-only", 0, "/v1."),
            // The current etcd image has no shell.
            (
                "kubectl exec etcd-controlplane -n kube-system -- sh -c \"ETCDCTL_API=3 etcdctl get / \\\n--prefix\"",
                1,
                "exec: \"sh\": executable file not found in $PATH",
            ),
            ("ls MANIFESTS", 0, "etcd.yaml\nkube-apiserver.yaml\n"),
            ("ls /etc/kubernetes/pki/etcd", 0, "ca.crt"),
        ],
    );
    assert_outputs(
        &lab,
        &[
            (
                "sed -i 's/127.0.0.1:2379/127.0.0.1:2399/' MANIFESTS/kube-apiserver.yaml; sleep 60",
                0,
                "",
            ),
            // The connection is refused, or hangs while the API server waits for etcd.
            ("kubectl get nodes", 1, "to the server"),
            ("crictl ps -a --name kube-apiserver", 0, "Exited"),
            (
                "crictl logs $(crictl ps -a --name kube-apiserver --state exited -q | head -1)",
                0,
                "dial tcp 127.0.0.1:2399: connect: connection refused",
            ),
        ],
    );
    // The API server cycles through starting, waiting for etcd and CrashLoopBackOff. Starting is only
    // a warning, so the text and the tone must be read together.
    let failure = "return document.querySelector('[data-testid=headline][data-tone=bad] .headline-text')?.textContent";
    lab.wait_until("the headline to report the API server's failure", || {
        lab.eval(failure).as_str().is_some_and(|text| text.starts_with("The API server"))
    });
    assert_outputs(
        &lab,
        &[
            (
                "sed -i 's/127.0.0.1:2399/127.0.0.1:2379/' MANIFESTS/kube-apiserver.yaml; sleep 30",
                0,
                "",
            ),
            ("kubectl wait --for=condition=Ready nodes --all", 0, "node/node02 condition met"),
        ],
    );
    assert_outputs(
        &lab,
        &[
            (
                "kubectl create namespace shop && kubectl create deployment web --image=nginx -n shop",
                0,
                "",
            ),
            ("sleep 5; ETCDCTL snapshot save /var/lib/etcd/yesterday.db", 0, "Snapshot saved"),
            ("mv /var/lib/etcd/yesterday.db . && kubectl delete namespace shop", 0, "deleted"),
            ("kubectl get namespace shop", 1, "namespaces \"shop\" not found"),
            (
                "etcdutl snapshot restore yesterday.db --data-dir /var/lib/etcd-restored --bump-revision 1000000000 \
             --mark-compacted",
                0,
                "restored snapshot",
            ),
            ("sed -i '/--data-dir/s/$/-restored/' MANIFESTS/etcd.yaml; sleep 20", 0, ""),
        ],
    );
    wait_for_headline(&lab, "etcd restarted empty: ");
    wait_for_tile_text(&lab, "data-dir", "inside the container");
    wait_for_tile_text(&lab, "unused-dir", "not mounted");
    assert_outputs(
        &lab,
        &[
            ("sed -i '/--data-dir/s/-restored//' MANIFESTS/etcd.yaml", 0, ""),
            (
                "sed -i 's#path: /var/lib/etcd$#path: /var/lib/etcd-restored#' MANIFESTS/etcd.yaml; sleep 60",
                0,
                "",
            ),
            (
                "kubectl wait --for=condition=Available deployment/web -n shop --timeout=60s",
                0,
                "condition met",
            ),
        ],
    );
    wait_for_headline(&lab, "The control plane is healthy");
    wait_for_tile_text(&lab, "data-dir", "/var/lib/etcd-restored");
    lab.find("[data-testid=kube-node][data-machine=node02]").click();
    lab.wait_until("node02's terminal", || lab.id("terminal").text().contains("node02:~$"));
    lab.assert_clean();
}

//! A store filled to its quota by events: the resulting errors and the recovery, in the scene
//! `kubeadm`.

use crate::kubeadm::{MANIFESTS, Session};

const ETCDCTL: &str = "etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt \
                       --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";
const FULL: &str = "etcdserver: mvcc: database space exceeded";
/// Generates two megabytes of events.
const EVENTS: &str = "message=$(printf '%040000d' 0)
for n in $(seq 50); do cat <<END
---
apiVersion: v1
kind: Event
metadata: { generateName: noise., namespace: default }
involvedObject: { kind: Pod, name: noise, namespace: default }
reason: BackOff
message: \"$message\"
type: Warning
END
done > events.yaml";

#[test]
fn a_store_full_of_events_is_emptied_and_nothing_else_is_lost() {
    let mut session = Session::new();
    session.run_ok("kubectl create configmap kept --from-literal=v=1");
    session.run_ok(&format!(
        "size=$({ETCDCTL} endpoint status -w json | jq '.[0].Status.dbSize')
sed -i \"s/watch-progress-notify-interval=5s/quota-backend-bytes=$((size + 1000000))/\" {MANIFESTS}/etcd.yaml; sleep 30
kubectl wait --for=condition=Ready nodes --all --timeout=60s"
    ));
    let names = "kubectl get namespaces,configmaps,secrets,serviceaccounts,deployments,pods -A -o name | sort";
    let before = session.run_ok(names);
    session.run_ok(EVENTS);
    session.assert_prints(
        "kubectl create -f events.yaml",
        &format!("Error from server: error when creating \"events.yaml\": {FULL}"),
    );
    session.assert_prints(&format!("{ETCDCTL} alarm list"), "alarm:NOSPACE");
    session.assert_prints(&format!("{ETCDCTL} endpoint health"), "Active Alarm(s): NOSPACE");
    session.assert_prints(
        "kubectl create configmap more",
        &format!("error: failed to create configmap: {FULL}"),
    );
    // Reads are unaffected.
    assert_eq!(session.run_ok("kubectl get configmap kept -o jsonpath={.data.v}"), "1");
    let log = |name: &str| {
        format!("crictl logs $(crictl ps -a --name {name} -q | tail -1) 2>&1 | grep -v '^I'")
    };
    session.assert_prints(
        &log("kube-apiserver"),
        &format!("rpctypes.EtcdError{{code:0x8, desc:\\\"{FULL}\\\"}}: {FULL}\" logger=\"UnhandledError\""),
    );
    // Leases cannot be renewed either, so the controller manager loses its leadership.
    session.assert_prints(
        &format!("sleep 20; {}", log("kube-controller-manager")),
        &format!(
            "\"Failed to update lease\" err=\"{FULL}\" lock=\"kube-system/kube-controller-manager\""
        ),
    );
    session.assert_prints(&log("kube-controller-manager"), "\"leaderelection lost/stopped\"");

    // Requests that need no space still succeed.
    session.run_ok("kubectl delete events --all > /dev/null");
    session.run_ok(&format!(
        "{ETCDCTL} compact $({ETCDCTL} endpoint status -w json | jq '.[0].Status.header.revision')"
    ));
    session.assert_prints("kubectl create configmap more", FULL);
    session.run_ok(&format!("{ETCDCTL} defrag && {ETCDCTL} alarm disarm"));
    session.run_ok("kubectl create configmap more && kubectl delete configmap more");
    session.run_ok("sleep 60; kubectl wait --for=condition=Ready nodes --all --timeout=120s");
    assert_eq!(session.run_ok(names), before);
    session.run_ok("kubectl create deployment web --image=nginx");
    session.run_ok("kubectl wait --for=condition=Available deployment/web --timeout=120s");
}

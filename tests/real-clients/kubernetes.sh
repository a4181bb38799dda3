#!/usr/bin/env bash
# Runs a Deployment on a real Kubernetes control plane and three etcd processes, and kills etcd's
# leader twice: kubernetes.sh ETCD
# kube-apiserver, kube-controller-manager, kube-scheduler and kubectl must be on the PATH.
source "$(dirname "$0")/cluster.sh"
export KUBECONFIG=$work/kubeconfig KUBECACHEDIR=$work/cache

# post N PATH JSON: calls member N through etcd's HTTP gateway.
post() { curl -sf -m 20 "$(client_url "$1")/v3/$2" -d "$3"; }
field() { sed -n "s/.*\"$1\":\"\{0,1\}\([0-9]*\).*/\1/p"; }

find_leader() {
  local status
  for leader in 1 2 3; do
    status=$(post $leader maintenance/status '{}') || continue
    [ "$(field leader <<< "$status")" != "$(field member_id <<< "$status")" ] || return 0
  done
  return 1
}

kill_leader() {
  wait_for "a leader" find_leader
  echo "Killing the leader, member $leader"
  { kill -9 "${member_pids[leader]}" && wait "${member_pids[leader]}"; } 2> /dev/null || true
}

restart_killed_member() {
  echo "Restarting member $leader"
  start_member "$leader"
  wait_for "member $leader" is_healthy "$leader"
}

# There is no kubelet, so this reports the scheduled pods as ready.
mark_pods_ready() {
  local pod ready='{"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}'
  for pod in $(kubectl get pods -o name --field-selector=spec.nodeName=node-1,status.phase=Pending); do
    kubectl patch "$pod" --subresource=status -p "$ready"
  done
}

# Deleting a pod takes two writes. If the leader dies between them, a kubelet repeats the second.
finish_deletions() {
  kubectl get pods -o jsonpath='{.items[?(@.metadata.deletionTimestamp)].metadata.name}' |
    xargs -r kubectl delete pod --ignore-not-found --wait=false
}

# has_pods COUNT IMAGE: exactly these pods exist, and the Deployment reports them as available.
has_pods() {
  local pods status
  mark_pods_ready
  finish_deletions
  pods=$(kubectl get pods --no-headers \
    -o custom-columns=:.spec.nodeName,:.status.phase,:.spec.containers[0].image | uniq -c | xargs)
  status=$(kubectl get deployment web \
    -o jsonpath='{.status.replicas} {.status.updatedReplicas} {.status.availableReplicas}')
  echo "pods: $pods; replicas, updated and available: $status"
  [ "$pods" = "$1 node-1 Running $2" ] && [ "$status" = "$1 $1 $1" ]
}

expect_pods() {
  wait_for "$1 pods of $2" has_pods "$1" "$2"
  tail -1 last-attempt.log
}

require_free_ports 6443
start_cluster "$1" 3
bash "$examples/kube-apiserver.sh" "$(client_url 1),$(client_url 2),$(client_url 3)" \
  > kube-apiserver.log 2>&1 &
wait_for "the API server" test -s certs/apiserver.crt
wait_for "the API server" kubectl get --raw /readyz

# A component exits if it cannot renew its lease in time, which a busy machine can cause by itself.
component=(--kubeconfig=kubeconfig --secure-port=0
  --leader-elect-lease-duration=90s --leader-elect-renew-deadline=60s)
# Without a kubelet's heartbeats, the node lifecycle controller would evict the pods.
kube-controller-manager "${component[@]}" --controllers='*,-node-lifecycle-controller' \
  > kube-controller-manager.log 2>&1 &
kube-scheduler "${component[@]}" > kube-scheduler.log 2>&1 &

kubectl create -f - << 'END'
apiVersion: v1
kind: Node
metadata: {name: node-1}
status:
  capacity: {cpu: "8", memory: 8Gi, pods: "110"}
  conditions: [{type: Ready, status: "True"}]
END
kubectl taint node node-1 node.kubernetes.io/not-ready-
# Pods with a grace period would wait for a kubelet to confirm their deletion.
kubectl create -f - << 'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  strategy: {rollingUpdate: {maxSurge: 50%}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 0
      containers: [{name: web, image: "web:1"}]
END
expect_pods 3 web:1

kubectl scale deployment web --replicas=10
kill_leader
expect_pods 10 web:1
restart_killed_member

kubectl set image deployment web web=web:2
kill_leader
expect_pods 10 web:2
restart_killed_member

kubectl scale deployment web --replicas=4
expect_pods 4 web:2
kubectl rollout undo deployment web
expect_pods 4 web:1
wait_for "the API server" kubectl get --raw /readyz

revision=$(post 1 kv/range '{"key":"AA=="}' | field revision)
for n in 1 2 3; do
  wait_for "member $n to reach revision $revision" post $n maintenance/hashkv "{\"revision\":$revision}"
  hashes[n]=$(field hash < last-attempt.log)
done
echo "Hashes at revision $revision: ${hashes[*]}"
[ -n "${hashes[1]}" ] && [ "${hashes[1]}" = "${hashes[2]}" ] && [ "${hashes[1]}" = "${hashes[3]}" ] ||
  fail "the members' hashes differ"
[ "$(jobs -pr | wc -l)" = 6 ] || fail "a member or a Kubernetes component has exited"

# A lost leader explains broken connections, timeouts and cancelled requests, but no other error.
from_storage='etcd-client|etcdserver|mvcc|rpc error|watch chan error|cacher.*(error|fail)|corrupt|inconsistent|panic'
explained='code = (Unavailable|Canceled|DeadlineExceeded)|etcdserver: (request timed out|leader changed|no leader)'
grep -iE "$from_storage" kube-apiserver.log > storage.log || true
if grep -vE "$explained" storage.log; then fail "the API server logged these storage errors"; fi
echo "The API server logged $(wc -l < storage.log) storage errors, all explained by the lost leaders:"
{ grep -oE "$explained" storage.log || true; } | sort | uniq -c

# args: --profile 3.6 --members 1
# source: own output
PEERS=n1=http://127.0.0.1:4180,n2=http://127.0.0.1:4280,n3=http://127.0.0.1:4380
up() { n=$1; shift; etcd --name n$n --data-dir d$n --listen-client-urls http://127.0.0.1:4${n}79 --advertise-client-urls http://127.0.0.1:4${n}79 --listen-peer-urls http://127.0.0.1:4${n}80 --initial-advertise-peer-urls http://127.0.0.1:4${n}80 --initial-cluster $PEERS "$@" >> log$n 2>&1 & }
export ETCDCTL_ENDPOINTS=127.0.0.1:4179
for n in 1 2 3; do up $n --metrics extensive; done; sleep 8
for n in 1 2 3; do lab disk n$n slow 800ms; done
for i in 1 2 3 4 5 6; do etcdctl put a $i > /dev/null & etcdctl get a > /dev/null; sleep 1; done
cat log? | jq -r 'select(.level == "warn") | .msg' | grep 'too long\|request stats' | grep -v ReadIndex | sort -u
for n in 1 2 3; do lab disk n$n heal; done
lab kill n3; etcdctl --command-timeout 9s put a b > /dev/null 2>&1; sleep 6
for n in 1 2; do curl -s 127.0.0.1:4${n}79/metrics; done > metrics
for name in etcd_server_slow_apply_total etcd_network_peer_sent_failures_total etcd_network_disconnected_peers_total \
  etcd_network_peer_round_trip_time_seconds_sum etcd_disk_backend_commit_duration_seconds_sum grpc_server_handling_seconds_sum; do
  grep "^$name" metrics | awk -v name=$name '{sum += $2} END {print name, (sum > 0)}'
done
grep ^etcd_network_active_peers metrics | cut -d' ' -f2 | sort | tr '\n' ' '; echo

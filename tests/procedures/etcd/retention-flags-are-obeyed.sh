# args: --profile 3.6 --members 1
# source: own output
U="--listen-client-urls http://127.0.0.1:4179 --advertise-client-urls http://127.0.0.1:4179 --listen-peer-urls http://127.0.0.1:4180"
export ETCDCTL_ENDPOINTS=127.0.0.1:4179
etcd $U --snapshot-count 2 --max-snapshots 2 > log 2>&1 &
sleep 2; value=$(head -c 100000 /dev/zero | tr '\0' x)
for i in $(seq 15); do etcdctl put a $value > /dev/null; done; etcdctl compact 16
kill $!; wait $! 2> /dev/null; ls default.etcd/member/snap | grep -c 'snap$'
etcd $U --bootstrap-defrag-threshold-megabytes 1 > log 2>&1 &
sleep 2; grep -o 'finished defragmenting directory' log
etcd $U --corrupt-check-time 1s --experimental-corrupt-check-time 1s 2>&1 | jq -r .error

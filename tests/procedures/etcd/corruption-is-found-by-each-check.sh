# args: --profile 3.7 --members 1
# source: own output
PEERS=n1=http://127.0.0.1:4180,n2=http://127.0.0.1:4280,n3=http://127.0.0.1:4380
up() { n=$1; shift; etcd --name n$n --data-dir d$n --listen-client-urls http://127.0.0.1:4${n}79 --advertise-client-urls http://127.0.0.1:4${n}79 --listen-peer-urls http://127.0.0.1:4${n}80 --initial-advertise-peer-urls http://127.0.0.1:4${n}80 --initial-cluster $PEERS "$@" >> log$n 2>&1 & }
export ETCDCTL_ENDPOINTS=127.0.0.1:4179
CHECKS="--feature-gates=InitialCorruptCheck=true,CompactHashCheck=true --compact-hash-check-time 2s"
up 1 $CHECKS; up 2 $CHECKS; up 3 $CHECKS; sleep 4
lab corrupt n3
etcdctl put a 1; etcdctl compact 2; sleep 3; etcdctl alarm list
cat log? | grep -c 'successfully checked hash on whole cluster'
etcdctl put a good; sleep 1; lab corrupt n3
ETCDCTL_ENDPOINTS=127.0.0.1:4379 etcdctl get a --print-value-only
etcdctl compact 3; sleep 3
id=$(ETCDCTL_ENDPOINTS=127.0.0.1:4379 etcdctl endpoint status -w fields | awk '/MemberID/ {print $3}')
etcdctl alarm list | sed "s/$id/N3/"
cat log? | grep -o 'Detected compaction hash mismatch' | sort -u
# The damage is in the file, and the initial check keeps the member out.
etcdctl put b 1 2>&1 | tail -n 1; etcdctl alarm disarm > /dev/null; etcdctl put b 1; kill $!; wait $! 2> /dev/null
up 3 $CHECKS; wait $!; echo "status $?"
tail -n 3 log3 | jq -r .msg

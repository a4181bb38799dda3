# args: --profile 3.4 --members 1
# source: own output
PEERS=n1=http://127.0.0.1:4180,n2=http://127.0.0.1:4280,n3=http://127.0.0.1:4380
up() { n=$1; shift; etcd --name n$n --data-dir d$n --listen-client-urls http://127.0.0.1:4${n}79 --advertise-client-urls http://127.0.0.1:4${n}79 --listen-peer-urls http://127.0.0.1:4${n}80 --initial-advertise-peer-urls http://127.0.0.1:4${n}80 --initial-cluster $PEERS "$@" >> log$n 2>&1 & }
export ETCDCTL_ENDPOINTS=127.0.0.1:4179
up 1 --snapshot-count 10; one=$!; sleep 8; up 2 --logger zap; sleep 3; up 3 --log-level warn; sleep 7
for i in 1 2 3 4 5 6 7 8; do etcdctl put a $i > /dev/null; done
etcdctl compact 3; etcdctl defrag; etcdctl snapshot save s.db > /dev/null 2>&1
kill -9 $!; wait $! 2> /dev/null; sleep 1; etcdctl member add n4 --peer-urls http://127.0.0.1:4480 2>&1 | tail -n 1
kill $one; wait $one 2> /dev/null
grep ' | ' log1 | cut -d' ' -f3- | sed -E 's/[0-9a-f]{14,16}/ID/g; s/[0-9]+/N/g' | grep -v transfer | sort -u
grep -o 'is starting a new election\|sent MsgVote request\|elected leader' log1 | sort -u
jq -r .msg log2 | grep -x 'starting local member\|peer became active' | sort -u
grep -c ' I | ' log3

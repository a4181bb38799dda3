# args: --profile 3.4 --members 1
# source: own output
PEERS=n1=http://127.0.0.1:4180,n2=http://127.0.0.1:4280,n3=http://127.0.0.1:4380
up() { n=$1; shift; etcd --name n$n --data-dir d$n --listen-client-urls http://127.0.0.1:4${n}79 --advertise-client-urls http://127.0.0.1:4${n}79 --listen-peer-urls http://127.0.0.1:4${n}80 --initial-advertise-peer-urls http://127.0.0.1:4${n}80 --initial-cluster $PEERS "$@" >> log$n 2>&1 & }
export ETCDCTL_ENDPOINTS=127.0.0.1:4179
up 1 --experimental-corrupt-check-time 2s; up 2 --experimental-corrupt-check-time 2s; sleep 4; up 3; sleep 3
etcdctl put a good; sleep 1
kill $!; wait $! 2> /dev/null
up 3 --experimental-initial-corrupt-check; sleep 3; grep -o 'succeeded on initial corruption checking.*' log3
kill $!; wait $! 2> /dev/null; lab corrupt n3
up 3 --experimental-initial-corrupt-check; wait $!; echo "status $?"; tail -n 1 log3 | cut -d' ' -f3-
etcdctl alarm list
up 3; sleep 5; etcdctl alarm list
grep -o 'alarm CORRUPT raised by peer' log1 | sort -u

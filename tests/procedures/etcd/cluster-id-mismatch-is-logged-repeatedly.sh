# args: --profile 3.5 --members 1
# source: own output
PEERS=n1=http://127.0.0.1:4180,n2=http://127.0.0.1:4280,n3=http://127.0.0.1:4380
up() { n=$1; shift; etcd --name n$n --data-dir d$n --listen-client-urls http://127.0.0.1:4${n}79 --advertise-client-urls http://127.0.0.1:4${n}79 --listen-peer-urls http://127.0.0.1:4${n}80 --initial-advertise-peer-urls http://127.0.0.1:4${n}80 --initial-cluster $PEERS "$@" >> log$n 2>&1 & }
export ETCDCTL_ENDPOINTS=127.0.0.1:4179
up 1; up 2; up 3 --initial-cluster-token other; sleep 16
[ $(grep -c 'request cluster ID mismatch' log1) -ge 3 ] && echo repeated

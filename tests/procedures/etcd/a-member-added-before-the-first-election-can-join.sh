# args: --profile 3.4 --members 1
# source: own output
up() { n=$1; shift; etcd --name m$n --data-dir d$n --listen-client-urls http://127.0.0.1:4${n}79 --advertise-client-urls http://127.0.0.1:4${n}79 --listen-peer-urls http://127.0.0.1:4${n}80 --initial-advertise-peer-urls http://127.0.0.1:4${n}80 "$@" > log$n 2>&1 & }
up 1 --initial-cluster m1=http://127.0.0.1:4180; sleep 0.02
etcdctl --endpoints 127.0.0.1:4179 member add m2 --peer-urls http://127.0.0.1:4280 > /dev/null
up 2 --initial-cluster m1=http://127.0.0.1:4180,m2=http://127.0.0.1:4280 --initial-cluster-state existing
sleep 8; grep -o 'incompatible with.*' log2; etcdctl --endpoints 127.0.0.1:4279 put a b

# args: --profile 3.7 --members 1
# source: documentation etcd's etcdserver/txn/util.go
U="--listen-client-urls http://127.0.0.1:4179 --advertise-client-urls http://127.0.0.1:4179 --listen-peer-urls http://127.0.0.1:4180 --initial-advertise-peer-urls http://127.0.0.1:4180 --initial-cluster default=http://127.0.0.1:4180"
etcd --data-dir d $U --warning-apply-duration 1ns > log 2>&1 &
sleep 3; etcdctl --endpoints 127.0.0.1:4179 put a b
grep -o 'apply request took too long' log | sort -u
kill $!

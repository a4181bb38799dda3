# args: --scene one-machine
# source: recorded etcd 3.7.4
# A member restarted at a new address without member update still serves, because it dials its peers itself (real 3.5.1 and 3.7.4).
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
start() { etcd --name m$1 --data-dir d$1 --listen-peer-urls http://127.0.0.$2:2380 --initial-advertise-peer-urls http://127.0.0.$2:2380 \
  --listen-client-urls http://127.0.0.$2:2379 --advertise-client-urls http://127.0.0.$2:2379 \
  --initial-cluster m1=http://127.0.0.1:2380,m2=http://127.0.0.2:2380,m3=http://127.0.0.3:2380 > log$1 2>&1 & }
start 1 1; start 2 2; start 3 3; sleep 8
kill $!; wait $!
start 3 4; sleep 10
etcdctl --endpoints 127.0.0.4:2379 put a b 2>&1 | tail -n 1
kill -9 $(jobs -p)

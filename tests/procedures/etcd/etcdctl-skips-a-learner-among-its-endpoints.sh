# args: --profile 3.7 --members 1
# source: documentation etcd's client/v3/retry_interceptor.go
etcdctl member add m2 --learner --peer-urls http://127.0.0.1:22380 > /dev/null
etcd --name m2 --initial-cluster-state existing --initial-cluster m1=http://127.0.0.1:2380,m2=http://127.0.0.1:22380 --initial-advertise-peer-urls http://127.0.0.1:22380 --listen-peer-urls http://127.0.0.1:22380 --listen-client-urls http://127.0.0.1:22379 --advertise-client-urls http://127.0.0.1:22379 > log 2>&1 &
sleep 5
etcdctl --endpoints 127.0.0.1:22379,127.0.0.1:2379 put a 1 2> /dev/null
etcdctl --endpoints 127.0.0.1:22379 put a 2 2>&1 | tail -n 1

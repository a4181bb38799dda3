# args: --profile 3.7 --members 1
# source: documentation etcd's client/v3/retry_interceptor.go
etcdctl member add m2 --learner --peer-urls http://127.0.0.1:22380 > /dev/null; lab start m2; sleep 5
for n in 1 2 3 4; do etcdctl --endpoints 127.0.0.1:22379,127.0.0.1:2379 put a $n 2> /dev/null; done
etcdctl --endpoints 127.0.0.1:22379 put a b 2>&1 | tail -n 1

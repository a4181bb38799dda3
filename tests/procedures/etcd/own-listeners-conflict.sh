# args: --scene one-machine
# source: documentation etcd 3.5.21, server/embed/etcd.go
# Listeners of any kind conflict, unless two client URLs spell one address alike.
get() { wget -qO- https://github.com/etcd-io/etcd/releases/download/v$1/etcd-v$1-linux-amd64.tar.gz | tar xz; mv etcd-v$1-linux-amd64 $1; }
get 3.5.21
try() { timeout 3 3.5.21/etcd --data-dir d --advertise-client-urls http://127.0.0.1:2379 --listen-client-urls "$@" > log 2>&1; echo $? $(grep -o 'listen tcp [^"]*' log | sort -u); }
try http://localhost:2379,http://127.0.0.1:2379
try http://127.0.0.1:2380
try http://127.0.0.1:2379 --listen-metrics-urls http://0.0.0.0:2379
try http://127.0.0.1:2379,http://127.0.0.1:2379
try 'http://127.0.0.1:2379,http://[::1]:2379'
try http://127.0.0.1:2379,http://10.240.0.10:2379

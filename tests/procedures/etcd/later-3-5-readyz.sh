# args: --scene one-machine
# source: documentation etcd's changelog for 3.5.11
# etcd has served /livez and /readyz since 3.5.11.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.5.16/etcd-v3.5.16-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.5.16-linux-amd64:$PATH
etcd --data-dir d > log 2>&1 &
sleep 3
for path in livez readyz; do curl -s -o /dev/null -w "$path %{http_code}\n" http://127.0.0.1:2379/$path; done
kill $!

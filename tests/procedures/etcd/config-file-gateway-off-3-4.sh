# args: --scene one-machine
# source: recorded etcd 3.4.23
# etcd 3.4 with a configuration file has no HTTP gateway unless the file turns it on.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.4.23/etcd-v3.4.23-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.4.23-linux-amd64:$PATH
printf 'name: a\ndata-dir: d\n' > etcd.yml
for line in '' 'enable-grpc-gateway: true'; do
  echo "$line" >> etcd.yml
  etcd --config-file etcd.yml > log 2>&1 &
  sleep 3; curl -s -o /dev/null -w '%{http_code}\n' http://127.0.0.1:2379/v3/cluster/member/list -d '{}'
  kill $!; wait
done

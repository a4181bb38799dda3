# args: --scene one-machine
# source: recorded etcd 3.7.4
# If an empty variable makes --name swallow the next flag, the default initial cluster is invalid and etcd exits (real 3.3.15, 3.5.1 and 3.7.4).
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
timeout 4 etcd --name $UNSET --data-dir=data > log 2>&1; echo "status $?"

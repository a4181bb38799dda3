# args: --scene one-machine
# source: recorded etcd 3.4.23
# In etcd 3.4 a configuration file has no default compaction mode, so a retention of 1h alone stops the start.
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.4.23/etcd-v3.4.23-linux-amd64.tar.gz | tar xz
PATH=$PWD/etcd-v3.4.23-linux-amd64:$PATH
printf 'name: a\ndata-dir: d\nauto-compaction-retention: 1h\n' > etcd.yml
timeout 3 etcd --config-file etcd.yml > log 2>&1; echo "rc $?"
grep -o 'unsupported compaction mode' log | sort -u

# args: --scene one-machine
# source: recorded etcd 3.7.4
# Offline defragmentation renames a new file over the database, so after root ran it the service's user cannot open it (real 3.4.23, 3.5.1 and 3.7.4).
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
cd /tmp
mkdir -m 777 work; cd work
runuser -u nobody -- timeout 4 etcd --data-dir data > log 2>&1
etcdutl defrag --data-dir data 2> /dev/null
stat -c %U data/member/snap/db
runuser -u nobody -- timeout 4 etcd --data-dir data > log 2>&1; echo "status $?"
grep -m 1 '^panic' log

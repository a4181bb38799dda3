# args: --scene one-machine
# source: recorded etcd 3.7.4
# etcd exits with status 1 if it may not open a WAL file (real 3.4.23, 3.5.1 and 3.7.4).
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
cd /tmp
mkdir -m 777 work; cd work
runuser -u nobody -- timeout 4 etcd --data-dir data > log 2>&1
chown root data/member/wal/*.wal
runuser -u nobody -- timeout 4 etcd --data-dir data > log 2>&1; echo "status $?"
grep -o -m 1 'wal: permission denied' log

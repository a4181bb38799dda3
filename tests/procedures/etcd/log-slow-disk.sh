# args: --scene three-machines
# source: own output
for n in 0 1 2; do ssh controller-$n systemctl start etcd --no-block < /dev/null; done; sleep 5
lab disk controller-1 slow 3s > /dev/null
for i in 1 2 3; do etcdctl put a $i > /dev/null 2>&1; sleep 5; done; sleep 10
ssh controller-1 journalctl -u etcd --no-pager < /dev/null | grep -o 'slow fdatasync' | sort -u

# args: --scene three-machines
# source: documentation scp(1)
# scp from another machine copies the database as it is now, not as a command last saw it there.
for n in 0 1 2; do ssh controller-$n systemctl start etcd --no-block; done; sleep 8
ssh controller-0 ls /var/lib/etcd/member/snap/db
for i in 1 2 3 4 5; do etcdctl put k$i v > /dev/null; done; sleep 2
scp controller-0:/var/lib/etcd/member/snap/db copy.db
etcdutl snapshot status copy.db -w json 2> /dev/null | jq .revision

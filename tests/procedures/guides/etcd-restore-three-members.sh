# args: --scene three-machines
# source: own output
# Disaster recovery as on etcd.io: one snapshot, restored on every member under a new token.
for n in 0 1 2; do ssh -n controller-$n systemctl start etcd --no-block; done; sleep 3
etcdctl put saved yes
ssh -n controller-0 'etcdctl snapshot save /tmp/backup-$(date +%F).db' 2> /dev/null | grep -c saved
scp -p 'controller-0:/tmp/backup-*.db' snapshot.db
etcdutl snapshot status snapshot.db -w json | jq .revision
etcdctl put lost yes
for n in 0 1 2; do ssh -n controller-$n systemctl stop etcd; done
peers=$(for n in 0 1 2; do echo controller-$n=http://$(getent hosts controller-$n | cut -d ' ' -f 1):2380; done | paste -s -d ,)
for n in 0 1 2; do
  scp snapshot.db controller-$n:~/
  ssh controller-$n peers=$peers bash -s <<'END'
mv /var/lib/etcd /var/lib/etcd.old
etcdutl snapshot restore snapshot.db --data-dir /var/lib/etcd --name $(hostname) --initial-cluster $peers \
  --initial-advertise-peer-urls http://$(ip route get 1 | awk '{print $7; exit}'):2380 \
  --initial-cluster-token restored --bump-revision 1000000000 --mark-compacted 2> /dev/null
systemctl start etcd --no-block
END
done
for n in 0 1 2; do until nc -z controller-$n 2379; do sleep 1; done; done; sleep 3
etcdctl get '' --prefix
etcdctl endpoint status -w json | jq -c 'map(.Status.header.revision)'

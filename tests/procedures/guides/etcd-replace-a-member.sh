# args: --scene three-machines
# source: own output
# A member loses its disk and is replaced, as in etcd.io's page on membership.
for n in 0 1 2; do ssh -n controller-$n systemctl start etcd --no-block; done; sleep 7
etcdctl put kept yes
ssh -n controller-2 'systemctl stop etcd; rm -r /var/lib/etcd'
export ETCDCTL_ENDPOINTS=controller-0:2379,controller-1:2379
sleep 6
etcdctl member remove $(etcdctl member list | grep controller-2 | cut -d , -f 1)
etcdctl member add controller-2 --peer-urls=http://10.240.0.12:2380 | grep STATE
ssh -n controller-2 "sed -i 's/state new/state existing/' /etc/systemd/system/etcd.service; systemctl daemon-reload; systemctl start etcd"
ssh -n controller-2 'etcdctl get kept --consistency s; netstat -ltn | grep -c :23'
etcdctl member list | cut -d , -f 2,3 | sort

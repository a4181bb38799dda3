# args: --scene three-machines
# source: own output
for n in 0 1 2; do ssh controller-$n systemctl start etcd --no-block; done; sleep 5
on() { ssh controller-2 "$@"; }
own() { ETCDCTL_ENDPOINTS=10.240.0.12:2379 etcdctl --command-timeout 2s "$@"; }
own watch a > events &
own lock held sleep 5 &
sleep 1
on 'iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT
iptables -A INPUT -p tcp -m multiport --dports 2379,2380 -j DROP'
sleep 10
echo "peers and running clients keep their connections"
lab status | grep '^cut'
ETCDCTL_ENDPOINTS=10.240.0.10:2379 etcdctl put a 1; sleep 1; xargs < events
wait %2; echo "lock $?"; ETCDCTL_ENDPOINTS=10.240.0.10:2379 etcdctl get --prefix held | wc -l
echo "a new client does not get through"
own get a 2>&1 | grep -oE '^1|deadline exceeded' | head -n 1
echo "the restart of a peer ends only its own connections"
ssh controller-0 systemctl restart etcd; sleep 5; lab status | grep '^cut'
echo "without the first rule, the remaining connections are cut"
on iptables -D INPUT 1; sleep 10; lab status | grep '^cut'
ETCDCTL_ENDPOINTS=10.240.0.10:2379 etcdctl put a 2; sleep 1; xargs < events

# args: --scene three-machines
# source: own output
for n in 0 1 2; do ssh controller-$n systemctl start etcd --no-block < /dev/null; done; sleep 5
on() { ssh controller-2 "$@" < /dev/null; }
put() { ETCDCTL_ENDPOINTS=10.240.0.12:2379 etcdctl --command-timeout 2s put a b 2>&1 | grep -oE '^OK|connection refused|deadline exceeded' | head -n 1; }
echo "a member with a closed peer port is not heard until it restarts"
on iptables -A INPUT -p tcp --dport 2380 -j DROP; sleep 10; put; lab status | grep '^cut'
on systemctl restart etcd; sleep 10; put
on iptables -A OUTPUT -p tcp --dport 2380 -j DROP; sleep 10; put; lab status | grep '^cut'
echo "lab heal leaves the rules in place"
lab heal; sleep 10; put
on iptables -F; sleep 10; put
echo "the client port"
on iptables -A INPUT -p tcp --dport 2379 -j REJECT; curl -s 10.240.0.12:2379/health; echo "curl $?"
on iptables -I INPUT -p tcp --dport 2379 -j DROP; curl -s -m 2 10.240.0.12:2379/health; echo "curl $?"
on iptables -F; put

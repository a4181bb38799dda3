# args: --scene three-machines
# source: own output
for n in 0 1 2; do ssh controller-$n systemctl start etcd --no-block < /dev/null; done; sleep 5
found() { for n in 0 1 2; do ssh controller-$n journalctl -u etcd --no-pager < /dev/null; done | grep -oE "$1" | sort -u; }
lab clock controller-2 +5s; sleep 6; found '"clock-drift":"[^"]*"'
for n in 0 1 2; do ssh controller-$n systemctl restart etcd < /dev/null; sleep 2; done
found 'received signal|leadership transfer (starting|finished)|local server is not leader|restarting local member'
lab cut 'controller-0|controller-1|controller-2'; sleep 12
found 'stepped down to follower|lost leader|became pre-candidate|dial tcp 10.240.0.10:2380: i/o timeout'
lab heal; sleep 5; etcdctl downgrade enable 3.5 > /dev/null; sleep 12
found 'The server is ready to downgrade|"from":"3.6","to":"3.5"'

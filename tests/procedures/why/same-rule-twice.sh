# args: --scene systemd-growing
# source: own output
# The same firewall rule was added twice.
ssh etcd-1 iptables -A INPUT -p tcp --dport 2379 -j DROP
ssh etcd-1 iptables -A INPUT -p tcp --dport 2379 -j DROP
etcdctl put a 1 > /dev/null 2>&1
lab why --json > why.json
jq -r '.repair[]?' why.json > repair.sh; source repair.sh > /dev/null 2>&1
printf 'no repair, or it works: '; { jq -e '.repair == null' why.json > /dev/null || etcdctl put a 1 > /dev/null 2>&1; } && echo yes || echo no

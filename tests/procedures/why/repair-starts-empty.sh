# args: --scene systemd-growing
# source: own output
# Halfway through a move of the data directory: the unit names the new place, and the data is in the old.
etcdctl put orders 5
ssh etcd-1 systemctl stop etcd
ssh etcd-1 "sed -i 's|/var/lib/etcd |/data/etcd |' /etc/systemd/system/etcd.service"
etcdctl get orders > /dev/null 2>&1
lab why --json > why.json
jq -r '.repair[]?' why.json > repair.sh; source repair.sh > /dev/null 2>&1
printf 'no repair, the key is served, or the loss is announced: '
{ jq -e '.repair == null' why.json > /dev/null || jq -e '.destroys != null' why.json > /dev/null || etcdctl get orders | grep -q orders; } && echo yes || echo no

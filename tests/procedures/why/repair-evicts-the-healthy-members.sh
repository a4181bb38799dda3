# args: --scene systemd-cluster
# source: own output
# A stopped member has been prepared for a forced start, but the other two work.
etcdctl put a 1
ssh etcd-3 systemctl stop etcd
ssh etcd-3 'echo ETCD_FORCE_NEW_CLUSTER=true > /etc/default/etcd'
etcdctl endpoint health > /dev/null 2>&1
lab why --json > why.json
jq -r '.repair[]?' why.json > repair.sh; source repair.sh > /dev/null 2>&1
printf 'members: '; etcdctl member list 2> /dev/null | wc -l
ssh etcd-1 etcdctl put b 2 2>&1 | tail -1

# args: --scene systemd-cluster
# source: own output
# The second disable changes nothing.
ssh etcd-3 systemctl disable -q etcd
ssh etcd-3 sudo systemctl disable -q etcd
ssh etcd-3 reboot > /dev/null 2>&1
sleep 20
etcdctl endpoint health > /dev/null 2>&1
lab why --json | jq -r '.causes[].command'

# args: --scene systemd-cluster
# source: own output
# The second stop changes nothing.
ssh etcd-3 systemctl stop etcd
sleep 5
ssh etcd-3 sudo systemctl stop etcd
etcdctl endpoint health > /dev/null 2>&1
lab why --json > why.json
jq -r '.causes[].command' why.json

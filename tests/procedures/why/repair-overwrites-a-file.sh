# args: --scene kubeadm
# source: own output
# A copy in the manifests' directory hides an edit. An older copy of the same name is in /root.
echo 'the older copy' > /root/etcd.yaml.bak
cp /etc/kubernetes/manifests/etcd.yaml /etc/kubernetes/manifests/etcd.yaml.bak
sed -i 's|snapshot-count=10000|snapshot-count=5000|' /etc/kubernetes/manifests/etcd.yaml
sleep 40
lab why --json > why.json
jq -r '.repair[]?' why.json > repair.sh; source repair.sh > /dev/null 2>&1
printf 'the file is kept, or the loss is announced: '; { jq -e '.destroys != null' why.json > /dev/null || grep -q 'older copy' /root/etcd.yaml.bak; } && echo yes || echo no

# args: --scene one-machine
# source: own output
# The data directory lacks its last part. Other programs' files must keep their owner.
apt-get install -y etcd-server etcd-client > /dev/null 2>&1
mkdir /var/lib/shop; echo 1 > /var/lib/shop/orders
echo ETCD_DATA_DIR=/var/lib >> /etc/default/etcd
systemctl restart etcd > /dev/null 2>&1
lab why --json > why.json
jq -r '.repair[]?' why.json > repair.sh; source repair.sh > /dev/null 2>&1
stat -c %U /var/lib/shop/orders

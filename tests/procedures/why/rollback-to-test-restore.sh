# args: --scene systemd-growing
# source: own output
# A backup is tested in a spare directory. Later, a mistyped data directory makes etcd start empty.
etcdctl put old 1
ssh etcd-1 'etcdctl snapshot save /root/s.db; etcdutl snapshot restore /root/s.db --data-dir /var/lib/restore-test' > /dev/null 2>&1
etcdctl put new 2
ssh etcd-1 "sed -i 's|/var/lib/etcd |/var/lib/etcd2 |' /etc/systemd/system/etcd.service; systemctl daemon-reload; systemctl restart etcd"
etcdctl get new
lab why --json > why.json
jq -r '.repair[]?' why.json > repair.sh; source repair.sh > /dev/null 2>&1
printf 'no repair, or the newest write is back: '; { jq -e '.repair == null' why.json > /dev/null || etcdctl get new | grep -q new; } && echo yes || echo no

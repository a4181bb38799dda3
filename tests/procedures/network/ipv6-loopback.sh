# args: --scene systemd-growing
# source: own output
# [::1] is an address of its own, and the only one of IPv6.
unit=/etc/systemd/system/etcd.service
ssh etcd-1 "etcdctl --endpoints '[::1]:2379' get a" > /dev/null 2>&1; echo "[::1] before: $?"
ssh etcd-1 "sed -i 's|http://127.0.0.1:2379|http://[::1]:2379|' $unit; systemctl daemon-reload; systemctl restart etcd"
ssh etcd-1 "ss -tlnH | grep ::1; netstat -tln | grep ::1; ip address show lo | grep inet"
ssh etcd-1 "etcdctl --endpoints '[::1]:2379' put a 1; curl -s 'http://[::1]:2379/health'; echo"
ssh etcd-1 etcdctl get a > /dev/null 2>&1; echo "127.0.0.1 afterwards: $?"
lab why --json | jq -r '.causes[].command' | grep -c ::1
ssh etcd-1 "sed -i 's|::1|2001:db8::5|' $unit; systemctl daemon-reload; systemctl restart etcd" 2> /dev/null
ssh etcd-1 "journalctl -u etcd | grep -o 'listen tcp .* address' | tail -1"

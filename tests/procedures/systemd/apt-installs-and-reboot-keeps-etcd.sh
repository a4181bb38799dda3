# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
apt-get update -qq; apt-get install -y jq golang-cfssl git; echo $?
apt install -y etcd; etcd --version | head -n 1; stat -c '%U %a' /var/lib/etcd; ls /var/lib/etcd
echo ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 >> /etc/default/etcd
echo ETCD_ADVERTISE_CLIENT_URLS=http://10.240.0.10:2379 >> /etc/default/etcd
service etcd restart; etcdctl --endpoints 10.240.0.10:2379 put kept yes; apt-mark hold etcd-server; apt-mark unhold etcd-server
unit manual.service '[Service]' 'ExecStart=/bin/sleep 1000'; systemctl start manual
sleep 999 & touch /run/x /tmp/x; echo '@reboot touch /tmp/booted' | crontab -
iptables -A INPUT -p tcp --dport 2379 -j DROP; reboot; sleep 5
systemctl is-active etcd manual; pgrep -c sleep; ls /run /tmp; etcdctl get kept --print-value-only
journalctl -u etcd -b -1 -n 1 -o cat; journalctl --list-boots | wc -l
apt-get remove -y etcd-server | tail -n 1; systemctl is-active etcd; ls /var/lib/etcd /etc/default/etcd
apt-get purge -y etcd-server | tail -n 1; ls /var/lib/etcd /etc/default/etcd; grep -c etcd /etc/passwd; ls multi-user.target.wants

# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
unit a.service '[Service]' 'ExecStart=/bin/sleep 1000' PrivateTmp=true DynamicUser=no LimitNOFILE=65536 MemoryMax=2G
systemctl start a; echo $? $(systemctl is-active a)
unit a.timer '[Timer]' 'OnCalendar=02:00 Europe/Berlin'; systemctl start a.timer
unit b.service '[Service]' 'ExecStart=/usr/bin/docker run etcd'; systemctl start b
unit c.socket '[Socket]' ListenStream=2379; systemctl start c.socket

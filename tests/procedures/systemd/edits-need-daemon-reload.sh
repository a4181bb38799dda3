# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
say() { unit $1.service '[Service]' Type=oneshot "ExecStart=/bin/sh -c 'echo $2 > /tmp/said'" '[Install]' WantedBy=multi-user.target; }
start() { systemctl start $1; cat /tmp/said; }
# An inactive unit that nothing refers to is read again at each use.
say free old; start free; say free new; start free
say kept old; systemctl -q enable kept; say kept new; start kept
systemctl show kept -p NeedDaemonReload; systemctl daemon-reload; start kept
unit gone.service '[Service]' 'ExecStart=/bin/sleep 1000'
systemctl start gone; rm gone.service; systemctl daemon-reload
systemctl show gone -p LoadState,ActiveState; systemctl stop gone; systemctl status gone

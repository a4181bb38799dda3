# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
unit a.service '[Service]' Type=oneshot SyslogLevel=notice 'ExecStart=/bin/printf "<3>bad\\nplain\\n"'
unit b.service '[Service]' Type=oneshot SyslogLevelPrefix=no 'ExecStart=/bin/echo <3>kept' 'ExecStart=/bin/logger -t inner Inside'
systemctl start a; systemctl start b; sleep 100
logger -p user.warning -t backup Disk full; echo piped | logger
journalctl -p err -o cat; journalctl -p notice..warning -o cat
journalctl -u 'b*' --lines 4 -o cat; journalctl -n 1 --no-hostname
journalctl --since '1 min ago' -g 'disk|nothing' -o json | jq -c '[.PRIORITY, .SYSLOG_IDENTIFIER, .MESSAGE]'
journalctl _SYSTEMD_UNIT=a.service -b 0 -ro cat
journalctl -b -1; journalctl etcd; journalctl -o nice; journalctl --lines=x

# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
daemon() { unit $1.service '[Unit]' "${@:2}" '[Service]' 'ExecStart=/bin/sleep 1000'; }
job() { unit $1.service '[Unit]' "${@:3}" '[Service]' Type=oneshot "ExecStart=/bin/sh -c '$2'"; }
states() { echo "$*:" $(systemctl is-active "$@"); }
job slow 'sleep 2; echo slow >> /tmp/order'
job first 'sleep 3; echo first >> /tmp/order' Before=slow.service
job last 'echo last >> /tmp/order' 'Wants=slow.service first.service nosuch.service network-online.target' After=slow.service
systemctl start last; cat /tmp/order
job alert 'echo alerted'; job cheer 'echo cheered'
job broken 'exit 1' OnFailure=alert.service; job fine true OnSuccess=cheer.service
daemon needy Requires=broken.service After=broken.service
systemctl start needy fine; sleep 1; journalctl -t sh -o cat | sort
daemon lost Requires=nosuch.service; systemctl start lost; echo $?
daemon base PropagatesStopTo=pushed.service; daemon pushed; daemon pulled StopPropagatedFrom=base.service
daemon part PartOf=base.service; daemon bound BindsTo=base.service; daemon old BindTo=base.service
daemon picky Requisite=base.service; systemctl start picky
systemctl start bound old part pushed pulled; states base
before=$(systemctl show -P MainPID part); systemctl restart base; sleep 1
[ $before != $(systemctl show -P MainPID part) ] && states part
systemctl kill base; sleep 1; states base bound old part
systemctl start base; daemon rival Conflicts=base.service; systemctl start rival; states rival base part pushed pulled
daemon x Requires=y.service After=y.service; daemon y After=x.service; systemctl start x
daemon shy RefuseManualStart=yes RefuseManualStop=yes; systemctl start shy 2>&1 | head -n 1
unit all.target '[Unit]' Wants=shy.service; systemctl start all.target; states all.target shy
systemctl stop shy 2> /dev/null; echo $?

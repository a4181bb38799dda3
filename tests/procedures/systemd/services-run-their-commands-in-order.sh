# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
svc() { unit $1.service '[Service]' "${@:2}"; }
show() { echo $1: $(systemctl show $1 -P "${2:-Result,ActiveState}"); }
svc all ExecCondition=/bin/true 'ExecStartPre=/bin/echo pre' 'ExecStart=/bin/sleep 1000' 'ExecStartPost=/bin/echo post' \
  'ExecReload=/bin/echo reload' 'ExecStop=/bin/kill $MAINPID' 'ExecStopPost=/bin/echo ${SERVICE_RESULT} ${EXIT_STATUS}'
systemctl start all; systemctl reload all; service all stop; journalctl -u all -o cat; systemctl reload all
svc skipped ExecCondition=/bin/false 'ExecStart=/bin/sleep 1000'; systemctl start skipped; show skipped ActiveState
three='ExecStart=/bin/sh -c "exit 3"'
svc fine "$three" SuccessExitStatus=3 RemainAfterExit=yes
svc prevented "$three" Restart=always RestartPreventExitStatus=3
svc forced "$three" RestartForceExitStatus=3 RestartSec=1 StartLimitBurst=2 StartLimitInterval=1min
unit endless.service '[Unit]' StartLimitIntervalSec=0 '[Service]' "$three" Restart=always
svc limited 'ExecStart=/bin/sleep 1000' RuntimeMaxSec=1
systemctl start fine prevented forced endless limited; sleep 3
show fine; show prevented; show forced NRestarts; show endless SubState; show limited; systemctl stop endless
svc slow Type=oneshot TimeoutSec=1 'ExecStart=/bin/sleep 1000'; systemctl start slow 2> /dev/null; show slow
svc mute Type=notify TimeoutStartSec=1 'ExecStart=/bin/sleep 1000'; systemctl start mute 2> /dev/null; show mute
stubborn='ExecStart=/bin/sh -c "trap \"\" TERM; sleep 77; true"'
svc other "$stubborn" KillSignal=SIGHUP; systemctl start other; systemctl stop other; show other
svc spared "$stubborn" TimeoutStopSec=1 SendSIGKILL=no; systemctl start spared; systemctl stop spared; pgrep -cf '^sleep 77'
svc tidy Type=oneshot 'ExecStart=/bin/sh -c "sleep 88 &"'; systemctl start tidy; pgrep -cf '^sleep 88'
svc untidy Type=oneshot KillMode=process 'ExecStart=/bin/sh -c "sleep 88 &"'; systemctl start untidy; sleep 1; pgrep -cf '^sleep 88'
# A wrapper's child may report readiness only with NotifyAccess=all.
apt-get -qq install etcd-server > /dev/null 2>&1; systemctl stop etcd
for access in main all; do
  svc wrapped Type=notify NotifyAccess=$access TimeoutStartSec=5 'ExecStart=/bin/sh -c "etcd --data-dir /tmp/d; true"'
  systemctl daemon-reload; systemctl start wrapped 2> /dev/null; show wrapped
done

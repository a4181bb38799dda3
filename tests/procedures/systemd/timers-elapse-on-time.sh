# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
date -s '2026-03-02 01:59:00' > /dev/null
unit 'mark@.service' '[Service]' Type=oneshot 'ExecStart=/bin/sh -c "echo %i $$(date +%%T) >> /tmp/marks"'
timer() { unit $1.timer '[Timer]' Unit=mark@$1.service "${@:2}"; systemctl start $1.timer; }
timer nightly 'OnCalendar=Mon..Fri 02:00' Persistent=true
timer once OnActiveSec=10 RemainAfterElapse=no
timer boot OnBootSec=0 OnUnitActiveSec=45
timer startup OnStartupSec=0 OnUnitInactiveSec=70
sleep 100; sort /tmp/marks; systemctl is-active once.timer; systemctl stop boot.timer startup.timer
systemctl list-timers; systemctl status nightly.timer -n 0
# A persistent timer catches up, and setting the clock makes a timer elapse.
systemctl stop nightly.timer; date -s '2026-03-04 12:00' > /dev/null; systemctl start nightly.timer; sleep 1
date -s '2026-03-05 01:59:58' > /dev/null; sleep 5; grep nightly /tmp/marks
timer spread OnCalendar=03:00 RandomizedDelaySec=50min FixedRandomDelay=yes
systemctl show spread.timer -P NextElapseUSecRealtime | grep -v 03:00:00 | cut -c 1-18
unit orphan.timer '[Timer]' OnCalendar=daily; systemctl start orphan.timer
unit cronish.timer '[Timer]' 'OnCalendar=0 2 * * *'; systemd-analyze verify cronish.timer
systemd-analyze calendar --iterations=2 'Sat,Sun 0/12:00'

# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
mkdir /srv/full /srv/none; echo x > /srv/full/a.db; touch /srv/empty; ln -s full /srv/link
try() { unit c.service '[Unit]' "$@" '[Service]' Type=oneshot 'ExecStart=/bin/touch /tmp/ran'; rm -f /tmp/ran
  systemctl start c 2> /dev/null; echo -n " $?$(ls /tmp/ran 2> /dev/null)"; }
check() { echo -n $1; try Condition$1=$2; try Condition$1=$3; try Condition$1=!$3; try Assert$1=$2; try Assert$1=$3; echo; }
check PathExists /srv/empty /nope
check PathExistsGlob '/srv/*/*.db' '/srv/none/*'
check PathIsDirectory /srv/none /srv/empty
check PathIsSymbolicLink /srv/link /srv/full
check DirectoryNotEmpty /srv/full /srv/none
check FileNotEmpty /srv/full/a.db /srv/empty
check FileIsExecutable /usr/bin/ls /srv/empty
check Host 'controller-*' worker
echo -n triggers; try 'ConditionPathExists=|/nope' 'ConditionPathExists=|/srv'; try 'ConditionPathExists=|/nope'
try ConditionPathExists=/nope ConditionHost=; echo

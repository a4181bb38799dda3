# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
run() { unit $1.service '[Service]' Type=oneshot SyslogIdentifier=$1 "${@:2}"; systemctl start $1; journalctl -t $1 -o cat; }
run split "Environment=\"O=--name 'a b'\" G=hi GONE=1" UnsetEnvironment=GONE \
  'ExecStart=printf <%%s> $O ${O} \$G x$G $GONE ${GONE} $$ \x41 \;'
run literal 'Environment=G=hi' 'ExecStart=:/bin/echo ${G}' 'ExecStart=@/bin/echo zero one'
run specifiers 'ExecStart=/bin/echo %n %N %U %E %S %H 100%%'
run home 'ExecStart=/bin/sh -c "echo home=$$HOME"'
printf '\357\273\277A=1\rexport B=2\r\nC="x" # c\nD=4\r\n' > /etc/default/a.env
echo D=5 > /etc/default/b.env
run files 'EnvironmentFile=/etc/default/*.env' 'ExecStart=/bin/echo ${A},${B},${C},${D}'
journalctl -u files -p err -o cat | tail -n 1
run missing EnvironmentFile=/nope ExecStart=/bin/true 2>&1 | head -n 1
printf '[Service]\nType=oneshot\nExecStart=/bin/echo\302\240a\n' > nbsp.service
systemctl start nbsp 2> /dev/null; systemctl show -P ExecMainStatus nbsp
printf '[Service]\rType=oneshot\rExecStart=/bin/echo one \\\\\r two\r' > doubled.service
systemctl start doubled; journalctl -u doubled -o cat | grep '^one\|Missing'
printf '[Unit]\nDescription=caf\351\n[Service]\nExecStart=/bin/true\n' > latin.service
systemctl start latin 2>&1 | head -n 1

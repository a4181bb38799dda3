# args: --scene scratch
# source: own output
try() { "$@" < /dev/null; echo "rc $?"; }
ssh -n -o StrictHostKeyChecking=no -i key controller-0 -t -- printf %s "$(printf '\377')" | xxd -p
mkdir .ssh; printf 'Host db\n  HostName controller-1\nHost *\n  BatchMode yes\n' > .ssh/config
try ssh db hostname
try ssh -o User=nobody db true
try ssh -o Port=2222 db true
try ssh -q -p 2222 db true
try ssh -o ProxyJump=controller-0 db true
lab cut 'client|controller-2' > /dev/null; s=$SECONDS
try scp -o ConnectTimeout=4 .ssh/config controller-2:
echo "$((SECONDS - s)) s"

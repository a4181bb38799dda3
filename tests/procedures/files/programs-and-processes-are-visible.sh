# args: --scene three-machines
# source: own output
test -x "$(command -v jq)" && /usr/bin/id -un
mv /usr/bin/etcdctl /root/client; etcdctl version; ./client version | head -n 1 | cut -d. -f1
ln -s /root/client /usr/local/bin/etcdctl; which etcdctl; chmod -x client; ./client; echo $?
useradd -r job; sudo -u job A=1 sleep 100 & sleep 2
ps -o user,comm,etimes -p $!; ps -C sleep -o args=; pgrep -u job -l | cut -d' ' -f2; ps -p 99999 > /dev/null; echo $?
tr '\0' '\n' < /proc/$!/environ | grep '^A='; kill $!; wait; test -e /proc/$! || echo gone
ssh controller-0 'systemctl start etcd --no-block; sleep 1' < /dev/null; lab disk controller-0 full
ssh controller-0 df /var/lib/etcd < /dev/null | awk '{print $4, $5}'
tc qdisc show; echo $?

# args: --scene three-machines
# source: own output
ip -4 -o addr show; ip -br a; ip route; ip route get 1 | awk '{print $7; exit}'; ip addr show eth1
ip link set eth0 down
getent hosts controller-1 10.240.0.12; getent hosts nobody; echo "rc $?"; getent passwd 0; getent group root
ssh -n controller-0 'systemctl start etcd --no-block; sleep 2; netstat -tlnp | grep -v :22; netstat -lt | grep 2380'
nc -zv controller-0 2378-2379; echo "rc $?"; nc -z -w 1 controller-1 2379; echo "rc $?"

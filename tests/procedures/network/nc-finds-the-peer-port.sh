# args: --scene three-machines
# source: own output
for n in 0 1 2; do ssh -n controller-$n systemctl start etcd --no-block; done; sleep 3
nc -zv 10.240.0.10 2379-2381
timeout 1 bash -c '< /dev/tcp/10.240.0.11/2380' && echo open

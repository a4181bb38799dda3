etcdctl get color --print-value-only
etcdctl --endpoints=127.0.0.1:32379 --dial-timeout=1s --command-timeout=1s get color 2> /dev/null; echo "status $?"

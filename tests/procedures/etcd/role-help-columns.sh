# args: --members 1 --profile 3.7
# source: recorded etcd 3.7.4
# The descriptions of subcommands start in one column (real 3.7.4).
etcdctl role --help | grep -oE '^  (add|grant-permission) +' | awk '{print length($0)}' | sort -u | wc -l

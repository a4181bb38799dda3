# args: --scene one-machine
# source: recorded tar 1.34
# tar fails on an empty .tar.gz, which curl without -L leaves of a release (GNU tar).
: > etcd.tar.gz
tar xf etcd.tar.gz 2> /dev/null; echo "status $?"

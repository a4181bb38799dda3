# args: --scene one-machine
# source: own output
# A loop that never waits reaches its timeout, and a huge value fails only jq.
timeout 300 bash -c 'while [ ! -f ready ]; do :; done'; echo "status $?"
jq -n '"a" * 3000000000'; echo "status $?"

# args: --scene one-machine
# source: recorded coreutils 9.1, bash 5.2.15
# Another user's directory with mode 700 cannot be listed or entered (GNU coreutils and bash).
cd /tmp
mkdir -m 755 top; cd top; mkdir -m 700 data; touch data/file
runuser -u nobody -- ls data; echo "status $?"
runuser -u nobody -- bash -c 'cd data' 2> /dev/null; echo "status $?"

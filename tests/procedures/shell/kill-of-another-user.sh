# args: --scene one-machine
# source: recorded bash 5.2.15
# An ordinary user cannot signal root's process (Linux, bash).
sleep 60 &
runuser -u nobody -- bash -c "kill $!" 2>&1 | grep -o 'Operation not permitted'
kill -0 $! && echo alive; kill $!

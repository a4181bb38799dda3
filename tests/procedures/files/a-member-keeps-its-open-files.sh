# args: --profile 3.4 --members 1
# source: recorded etcd 3.4.23
mkdir -p /srv/t; cd /srv/t; export ETCDCTL_ENDPOINTS=127.0.0.1:4179
start() { etcd --data-dir $1 --listen-client-urls http://127.0.0.1:4179 --advertise-client-urls http://127.0.0.1:4179 --listen-peer-urls http://127.0.0.1:4180 > log 2>&1 & sleep 3; }
stop() { kill $!; wait $! 2> /dev/null; }
keys() { echo "$1:" $(etcdctl get '' --prefix --keys-only); }
put() { etcdctl put $1 x > /dev/null; }
start d; put a; etcdctl snapshot save s.db > /dev/null 2>&1
mv d moved; put b; test -e d || echo "d stays away"; stop; start moved; keys "writes follow the directory"
mv moved/member moved/member.bak; put c; mv moved/member.bak moved/member; put d; stop; start moved; keys "there and back"
touch moved/member/note; put e; stop; start moved; keys "another file does no harm"
rm -r moved; put f; etcdctl snapshot restore s.db --data-dir moved > /dev/null 2>&1; put g; keys "still the old files"
timeout 2 etcdctl snapshot status moved/member/snap/db > /dev/null 2>&1; test $? != 124 && echo "the new database is not locked"
stop; start moved; keys "restored"
mv moved gone; wait $!; echo "exit $?"; grep -o 'failed to purge snap.* no such file or directory' log | sed 's/db //'

# args: --members 3 --profile 3.7
# source: documentation etcd's server/storage/backend/batch_tx.go
# The database has everything up to the last batch commit, however its member ends.
db() { echo /var/lib/etcd/$1.data/member/snap/db; }
revision() { cp $(db $1) copy; etcdutl snapshot status copy -w json | jq .revision; }
etcdctl put name Alice
sleep 0.2
lab pause m2; revision m2; lab resume m2
lab disk m2 full 100000; etcdctl put name Bob; sleep 0.2; revision m2
lab kill m3; revision m3; lab start m3; sleep 6
etcdctl put name Carol
etcdctl member remove $(etcdctl member list | grep m3 | cut -d, -f1) > /dev/null
sleep 2; revision m3
# A compaction forces a commit.
etcdctl put name Dave; etcdctl compact 5; lab kill m1; revision m1

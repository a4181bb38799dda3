lab cut 'm1,m2|m3'
etcdctl put color green
lab heal
lab stop m3
sleep 3
lab upgrade m3 3.5
lab start m3
lab wait m3
etcdctl --endpoints=127.0.0.1:32379 endpoint status -w json | jq -r '.[0].Status.version'
etcdctl snapshot save /tmp/backup.db 2> /dev/null
etcdctl snapshot restore /tmp/backup.db --data-dir /tmp/restored 2> /dev/null
ls /tmp/restored/member
openssl ecparam -name prime256v1 -genkey -noout -out ca.key
openssl req -x509 -new -key ca.key -subj /CN=etcd-ca -days 30 -out ca.crt
openssl x509 -in ca.crt -noout -subject
exit 3

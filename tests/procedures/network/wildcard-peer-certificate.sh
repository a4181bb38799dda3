# args: --scene three-machines
# source: documentation etcd's listener_tls.go
# A peer passes if the reverse name of its address matches a wildcard in its certificate (isHostInDNS in listener_tls.go; real 3.3.15 and 3.7.4 on loopback).
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout peer.key -out peer.pem -subj /CN=peer -addext 'subjectAltName=DNS:*.db.test' 2> /dev/null
for n in 0 1; do
scp -q peer.pem peer.key controller-$n:
ssh controller-$n "printf '127.0.0.1 localhost\n10.240.0.10 n0.db.test\n10.240.0.11 n1.db.test\n' > /etc/hosts
etcd --name n$n --initial-cluster n0=https://n0.db.test:2380,n1=https://n1.db.test:2380 --initial-advertise-peer-urls https://n$n.db.test:2380 \
 --listen-peer-urls https://10.240.0.1$n:2380 --peer-client-cert-auth --peer-cert-file peer.pem --peer-key-file peer.key --peer-trusted-ca-file peer.pem > log 2>&1 &"
done
sleep 9
ssh controller-0 etcdctl put a b 2>&1 | tail -n 1

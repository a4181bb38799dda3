# args: --scene three-machines
# source: own output
# A connection in one direction is enough for two members, so each case changes all three.
key() { openssl ecparam -name prime256v1 -genkey -out $1.key; }
key ca; openssl req -x509 -new -key ca.key -days 9 -out ca.crt -subj /CN=ca
issue() {
  key $1
  openssl req -new -key $1.key -subj /CN=$1 -out $1.csr
  echo "subjectAltName=$2" > names
  openssl x509 -req -in $1.csr -CA ca.crt -CAkey ca.key -days 9 -extfile names -out $1.crt 2> /dev/null
}
issue peer IP:10.240.0.10,IP:10.240.0.11,IP:10.240.0.12,DNS:peer.example
issue stranger IP:10.9.9.9
start() {
  n=$1; shift; ip=10.240.0.1$n
  scp -q *.crt *.key controller-$n:
  ssh -n controller-$n "pkill -9 etcd; sleep 0.1; etcd --name m$n --data-dir data --listen-client-urls http://$ip:2379 \
    --advertise-client-urls http://$ip:2379 --listen-peer-urls https://$ip:2380 --initial-advertise-peer-urls https://$ip:2380 \
    --initial-cluster m0=https://10.240.0.10:2380,m1=https://10.240.0.11:2380,m2=https://10.240.0.12:2380 $* > log 2>&1 &"
}
unset ETCDCTL_ENDPOINTS
check() { sleep 5; etcdctl --endpoints 10.240.0.12:2379 --command-timeout 2s get k &> /dev/null && echo "$1: quorum" || echo "$1: no quorum"; }
all() { for n in 0 1 2; do start $n "$@"; done; }
tls="--peer-cert-file peer.crt --peer-key-file peer.key --peer-trusted-ca-file ca.crt --peer-client-cert-auth"
dial="--peer-client-cert-file stranger.crt --peer-client-key-file stranger.key"
all $tls; check "valid certificates"
all $tls --peer-cert-allowed-hostname other.example; check "another hostname allowed"
all $tls --peer-cert-allowed-hostname peer.example; check "their hostname allowed"
all $tls $dial --peer-skip-client-san-verification; check "client certificates for another address, not verified"
all $tls $dial; check "client certificates for another address"
for n in 0 1 2; do ssh -n controller-$n 'cp peer.crt stranger.crt; cp peer.key stranger.key'; done
check "files replaced without a restart"
all; check "https without certificates"
all --peer-auto-tls; check "self-signed certificates"

# args: --scene one-machine
# source: own output
# cfssl-certinfo, which guides install with cfssl, works or says that it is not in this lab.
echo '{"CN":"etcd-ca"}' | cfssl gencert -initca - 2> /dev/null | cfssljson -bare ca
cfssl-certinfo -cert ca.pem 2>&1 | grep -q -E 'etcd-ca|not in this lab'; echo "known $?"

# args: --scene hard-way
# source: own output
# Kubernetes the Hard Way, 2025 edition: the download, host names, certificates and etcd.
set -e
wget -q --https-only --timestamping -P downloads -i downloads-amd64.txt
mkdir -p downloads/{client,controller}
release=etcd-v3.6.0-rc.3-linux-amd64
tar -xvf downloads/$release.tar.gz -C downloads/ --strip-components 1 $release/etcdctl $release/etcd
mv downloads/etcdctl downloads/client/; mv downloads/etcd downloads/controller/
chmod +x downloads/{client,controller}/*

while read ip fqdn host subnet; do echo "$ip $fqdn $host"; done < machines.txt > hosts
cat hosts >> /etc/hosts
while read ip fqdn host subnet; do
  scp hosts root@$host:~/
  ssh -n root@$fqdn 'cat hosts >> /etc/hosts; hostname'
done < machines.txt

# The guide's keys have 4096 bits, which takes too long for a test.
openssl genrsa -out ca.key 2048
openssl req -x509 -new -sha512 -noenc -key ca.key -days 3653 -config ca.conf -out ca.crt
for name in admin node-0 node-1 kube-proxy kube-scheduler kube-controller-manager kube-api-server service-accounts; do
  openssl genrsa -out $name.key 1024
  openssl req -new -key $name.key -sha256 -config ca.conf -section $name -out $name.csr
  openssl x509 -req -days 3653 -in $name.csr -copy_extensions copyall -sha256 \
    -CA ca.crt -CAkey ca.key -CAcreateserial -out $name.crt 2>&1 | grep subject
done
for host in node-0 node-1; do
  ssh -n root@$host mkdir /var/lib/kubelet/
  scp ca.crt root@$host:/var/lib/kubelet/
  scp $host.crt root@$host:/var/lib/kubelet/kubelet.crt
  scp $host.key root@$host:/var/lib/kubelet/kubelet.key
  ssh -n root@$host "cd /var/lib/kubelet; openssl verify -CAfile ca.crt -verify_hostname $host kubelet.crt"
done
scp ca.{key,crt} kube-api-server.{key,crt} service-accounts.{key,crt} root@server:~/

scp downloads/controller/etcd downloads/client/etcdctl units/etcd.service root@server:~/
ssh root@server <<'END'
mv etcd etcdctl /usr/local/bin/
mkdir -p /etc/etcd /var/lib/etcd
chmod 700 /var/lib/etcd
cp ca.crt kube-api-server.key kube-api-server.crt /etc/etcd/
mv etcd.service /etc/systemd/system/
systemctl daemon-reload
systemctl enable etcd
systemctl start etcd
etcdctl member list
etcdctl endpoint status -w json | jq -r '.[0].Status.version'
stat -c '%a %n' /etc/etcd/*
END
